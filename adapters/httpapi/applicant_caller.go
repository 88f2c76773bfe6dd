package httpapi

import (
	"net/http"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/i18n"
)

// applicantPath is the path prefix of the API operations for applicants. It is relative to apiPrefix.
const applicantPath = "/applicant"

// isApplicantAPI reports whether path belongs to the API for applicants, under /api/v1/applicant/.
func isApplicantAPI(path string) bool { return strings.HasPrefix(path, apiPrefix+applicantPath+"/") }

// identifyPortal authenticates the bearer token of a request to the API for applicants. The token must belong to a
// service, not to an officer. The service may name an applicant in the Acting-For header, but not an officer.
//
// identifyPortal stores the service and the applicant's ID in the request's [requestState].
func (s *server) identifyPortal(r *http.Request, token string) error {
	who, err := s.Access.AuthenticateToken(r.Context(), token)
	if err != nil {
		return err
	}
	state := stateOf(r)
	state.caller = who // set before the checks, so that the log names the caller even if the request is refused

	if who.Service == nil {
		lang := web.Language(r)
		problem := newProblem(web.CodeDenied, lang)
		problem.Detail = i18n.T("this endpoint accepts only an applicant's receipt or a service token").In(lang)
		return problem
	}

	id, isApplicant, err := readActingFor(r)
	if err != nil {
		return err
	}
	// The id is empty if the request has no Acting-For header. The service can then only list districts and the
	// procedures that they offer.
	if id != "" && !isApplicant {
		return actingForProblem(r, web.CodeDenied, "at this endpoint a service can act only for an applicant; write “applicant:” before the applicant's id")
	}
	state.login = id
	return nil
}

// applicantClient returns the client that executes a request to the API for applicants. There are two ways to
// authenticate:
//
//   - An external program, such as a citizens' portal, sends its token. The client then acts for the applicant whom the
//     program has named.
//   - An applicant sends the case number and the secret code from the receipt that they got when applying. These are
//     the user name and password of Basic authentication. Failed attempts are rate-limited.
func (c *call) applicantClient() (*applicant.Client, error) {
	if service := c.caller.Service; service != nil {
		return applicant.WithLogin(c.engine, service, stateOf(c.r).login), nil
	}

	number, code, hasReceipt := c.r.BasicAuth()
	if !hasReceipt {
		return nil, newProblem(web.CodeSignedOut, c.lang)
	}

	var client *applicant.Client
	err := c.Access.TryReceipt(c.ctx(), number, c.r.RemoteAddr, func() (err error) {
		client, err = applicant.WithReceipt(c.ctx(), c.engine, number, code)
		return err
	})
	return client, err
}
