package httpapi

import (
	"net/http"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/i18n"
)

// applicantPath is the path, relative to apiPrefix, under which the applicant's operations lie.
const applicantPath = "/applicant"

// isApplicantAPI reports whether the path of a request belongs to the applicant's operations.
func isApplicantAPI(path string) bool { return strings.HasPrefix(path, apiPrefix+applicantPath+"/") }

// identifyPortal records in the request's state the service whose token it has, and the login for which that service
// acts, if any. It refuses an officer's token, and a service that says that it acts for an officer.
func (s *server) identifyPortal(r *http.Request, token string) error {
	who, err := s.Access.AuthenticateToken(r.Context(), token)
	if err != nil {
		return err
	}
	state := stateOf(r)
	state.caller = who // before the checks, so that the log names a caller who is refused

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
	// The id is empty if the request has no Acting-For header. The service can then read only districts and offers.
	if id != "" && !isApplicant {
		return actingForProblem(r, web.CodeDenied, "at this endpoint a service can act only for an applicant; prefix the id with «applicant:»")
	}
	state.login = id
	return nil
}

// applicantClient returns the client of the service that identifyPortal has found, or else of the receipt in the
// request's Basic authentication.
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
