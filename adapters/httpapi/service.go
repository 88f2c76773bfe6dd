package httpapi

import (
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// actingForHeader says for whom a service acts: an officer's id, or applicantPrefix and an applicant's.
// No officer's id has a colon.
const (
	actingForHeader = "Acting-For"
	applicantPrefix = engine.Applicant + ":"
)

// actingForParam describes that header. It is read before an operation begins, so no input has it.
func actingForParam() *huma.Param {
	return &huma.Param{
		Name: actingForHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString}, Example: "applicant:u-4711",
		Description: "Only with the token of a service: the id of the officer for whom it acts, or applicant: and the service's own id " +
			"for an applicant. Either id may be percent-encoded. Without it, the service does its own tasks",
	}
}

// addActingFor returns the sender of a request with whom they say that they act for. A header that is
// empty or repeated is refused, so that a program's bug does not make it act as somebody else.
func addActingFor(r *http.Request, who engine.Identity) (engine.Identity, error) {
	values := r.Header.Values(actingForHeader)
	if len(values) == 0 || who.District == "" {
		return who, nil
	}
	problem := func(code string, msg i18n.Msg, args ...any) error {
		p := newProblem(code, web.Language(r))
		p.Place = "header." + actingForHeader
		p.Detail = i18n.T(msg, args...).In(web.Language(r))
		return p
	}
	if who.Service == nil {
		return who, problem(web.CodeDenied, "only the token of a service can act for somebody")
	}
	encoded, isApplicant := strings.CutPrefix(values[0], applicantPrefix)
	id, err := url.PathUnescape(encoded)
	switch {
	case len(values) > 1, len(encoded) > 1000, err != nil, !utf8.ValidString(id), !isLegible(id), strings.TrimSpace(id) == "":
	case isApplicant:
		who.Applicant = id
		return who, nil
	case id != engine.Applicant:
		who.Officer = id
		return who, nil
	}
	return who, problem(web.CodeInvalid, "must be the id of one officer, or applicant: followed by the id of one applicant")
}
