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
	"github.com/motcua/motcua/engine/view"
)

// actingForHeader says for whom a service acts: an officer's id, or applicantPrefix and an applicant's.
// No officer's id has a colon.
const (
	actingForHeader = "Acting-For"
	applicantPrefix = engine.ActorApplicant + ":"
)

// actingForOfficerParam describes that header. It is read before an operation begins, so no input has it.
func actingForOfficerParam() *huma.Param {
	return &huma.Param{
		Name: actingForHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString}, Example: "diep",
		Description: "Only with the token of a service: the id of the officer for whom it acts, which may be percent-encoded. " +
			"Without it, the service does its own tasks",
	}
}

// actingForApplicantParam describes the header in the applicant's operations.
func actingForApplicantParam() *huma.Param {
	return &huma.Param{
		Name: actingForHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString}, Example: "applicant:u-4711",
		Description: "With the token of a service: `applicant:` and the service's own id for the person, which may be percent-encoded. " +
			"Without it, the service reads only districts and offers",
	}
}

// addActingFor returns the sender of a request with the officer whom they say that they act for. The header of an
// anonymous request is ignored. Otherwise only a service may send it, and may not name an applicant, who has operations
// of their own. Beside an error it returns who unchanged, for the log.
func addActingFor(r *http.Request, who view.Identity) (view.Identity, error) {
	hasHeader := len(r.Header.Values(actingForHeader)) > 0
	isAnonymous := who.District == ""
	// An anonymous caller gains nothing from the header, and should hear that they are not signed in, not a denial.
	if !hasHeader || isAnonymous {
		return who, nil
	}
	if who.Service == nil {
		return who, actingForProblem(r, web.CodeDenied, "only a service token can act on behalf of another person")
	}

	id, isApplicant, err := readActingFor(r)
	if err != nil {
		return who, err
	}
	if isApplicant {
		return who, actingForProblem(r, web.CodeDenied, "a service acts for an applicant only under /api/v1/applicant")
	}
	who.Officer = id
	return who, nil
}

// readActingFor returns the id in the request's Acting-For header, or "" if there is no such header. One that is empty,
// malformed or repeated is refused, so that a program's bug does not make it act as somebody else.
func readActingFor(r *http.Request) (id string, isApplicant bool, err error) {
	values := r.Header.Values(actingForHeader)
	if len(values) == 0 {
		return "", false, nil
	}

	id, isApplicant, ok := parseActingFor(values[0])
	if !ok || len(values) > 1 {
		return "", false, actingForProblem(r, web.CodeInvalid,
			"must be the id of one officer, or applicant: followed by the id of one applicant")
	}
	return id, isApplicant, nil
}

// maxActingForID limits the id in an Acting-For header, in bytes before it is decoded.
const maxActingForID = 1000

// parseActingFor returns the id in an Acting-For header, and whether it is an applicant's or an officer's.
func parseActingFor(value string) (id string, isApplicant, ok bool) {
	encoded, isApplicant := strings.CutPrefix(value, applicantPrefix)
	if len(encoded) > maxActingForID {
		return "", false, false
	}
	id, err := url.PathUnescape(encoded)
	if err != nil {
		return "", false, false
	}

	isText := utf8.ValidString(id) && isLegible(id) && strings.TrimSpace(id) != ""
	isReserved := !isApplicant && id == engine.ActorApplicant // the engine would take this officer for the applicant
	return id, isApplicant, isText && !isReserved
}

// actingForProblem returns a problem whose place is the Acting-For header.
func actingForProblem(r *http.Request, code string, msg i18n.Msg, args ...any) error {
	lang := web.Language(r)
	problem := newProblem(code, lang)
	problem.Place = "header." + actingForHeader
	problem.Detail = i18n.T(msg, args...).In(lang)
	return problem
}
