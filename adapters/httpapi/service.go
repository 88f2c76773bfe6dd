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

// A service uses the Acting-For header to name the person for whom it acts. The value is either an officer's ID, or
// applicantPrefix followed by an applicant's ID. The two forms cannot be confused, because an officer's ID never
// contains a colon.
const (
	actingForHeader = "Acting-For"
	applicantPrefix = engine.ActorApplicant + ":"
)

// actingForOfficerParam returns the OpenAPI description of the Acting-For header, in which an external program names
// the officer for whom it acts. The description is written by hand, because the header is read by middleware and is not
// part of any handler's input type.
func actingForOfficerParam() *huma.Param {
	return &huma.Param{
		Name: actingForHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString}, Example: "diep",
		Description: "Only with the token of a service: the id of the officer for whom it acts, which may be percent-encoded. " +
			"Without it, the service does its own tasks",
	}
}

// actingForApplicantParam returns the OpenAPI description of the Acting-For header in the API for applicants. An
// external program, such as a citizens' portal, uses this header to name the applicant for whom it acts.
func actingForApplicantParam() *huma.Param {
	return &huma.Param{
		Name: actingForHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString}, Example: "applicant:u-4711",
		Description: "With the token of a service: `applicant:` and the service's own id for the person, which may be percent-encoded. " +
			"Without it, the service reads only districts and offers",
	}
}

// addActingFor applies the Acting-For header to an authenticated caller. A service uses this header to name the officer
// for whom it acts. The result is the caller's identity with Officer set from the header. The header is ignored in an
// anonymous request.
//
// Only a service may send the header. It may not name an applicant here, because applicants have a separate API. On an
// error, the identity is returned unchanged, so that it can still be logged.
func addActingFor(r *http.Request, who view.Identity) (view.Identity, error) {
	hasHeader := len(r.Header.Values(actingForHeader)) > 0
	isAnonymous := who.District == ""
	// Ignore the header for an anonymous caller, who should get "not signed in" rather than "denied".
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
		return who, actingForProblem(r, web.CodeDenied, "a service cannot act for an applicant at this endpoint; use the endpoints under /api/v1/applicant")
	}
	who.Officer = id
	return who, nil
}

// readActingFor returns the ID in the request's Acting-For header, or "" if the header is absent. An external program
// uses this header to name the officer or applicant for whom it acts.
//
// An empty, malformed or repeated header is an error, so that a bug in the program cannot make it act as somebody else.
func readActingFor(r *http.Request) (id string, isApplicant bool, err error) {
	values := r.Header.Values(actingForHeader)
	if len(values) == 0 {
		return "", false, nil
	}

	id, isApplicant, ok := parseActingFor(values[0])
	if !ok || len(values) > 1 {
		return "", false, actingForProblem(r, web.CodeInvalid,
			"must be an officer's id, or “applicant:” followed by an applicant's id")
	}
	return id, isApplicant, nil
}

// maxActingForID is the maximum length of the ID in an Acting-For header, in bytes before percent-decoding.
const maxActingForID = 1000

// parseActingFor parses the value of an Acting-For header, which names the person for whom an external program acts.
// The value is an officer's ID, such as "diep", or an applicant's ID with a prefix, such as "applicant:u-4711". The ID
// is returned percent-decoded and without the prefix. If the value is invalid, ok is false.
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
	isReserved := !isApplicant && id == engine.ActorApplicant // the engine uses this ID to mean the case's applicant
	return id, isApplicant, isText && !isReserved
}

// actingForProblem returns an error response that points to the request's Acting-For header. The message is translated
// into the request's language.
func actingForProblem(r *http.Request, code string, msg i18n.Msg, args ...any) error {
	lang := web.Language(r)
	problem := newProblem(code, lang)
	problem.Place = "header." + actingForHeader
	problem.Detail = i18n.T(msg, args...).In(lang)
	return problem
}
