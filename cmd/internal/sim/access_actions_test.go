package sim

import (
	"net/http"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

// serviceToken returns the token of the portal of ward A, which files for applicants and looks plots up. The operator
// issues one when it is first needed.
func (w *world) serviceToken() string {
	if w.token == "" {
		service := view.Service{Name: "portal", Procedures: []string{"permit", "survey", "consent"}, Tasks: []string{"lookup"}, ForApplicants: true}
		w.reseed("token")
		token, _ := w.access.Operator(i18n.EN).NewServiceToken(w.ctx, wardA, service, 300*24*time.Hour) // a procedure may be withdrawn
		w.token, w.tokenIssued = token.Secret, w.index
	}
	return w.token
}

func drawToken(_ *world, d dice, s step) (step, bool) {
	return s.with("do", pick(d, "new", "revoke")).with("by", pick(d, "ich", "an")), true
}

// manageToken issues a token to an officer, or revokes the oldest that they can see.
func (w *world) manageToken(s step) {
	if s.get("do") == "new" {
		w.change(s, http.MethodPost, "/tokens", map[string]any{"days": 30})
	} else if got := w.call(s.get("by"), http.MethodGet, "/tokens", nil); got.ok() {
		tokens := decode[authview.Tokens](w, got).Tokens
		if len(tokens) > 0 && w.change(s, http.MethodDelete, "/tokens/"+tokens[0].ID, nil).isAccepted && tokens[0].Service != nil {
			w.token = ""
		}
	}
}

func drawOfficer(w *world, d dice, s step) (step, bool) {
	return s.with("officer", pick(d, append(staffOf(w.districts[wardA], ""), "cuong", "cuong", "cuong")...)), true
}

// invite issues a link with which an officer can set a password.
func (w *world) invite(s step) {
	w.change(s, http.MethodPost, "/invitations", map[string]any{"district": wardA, "officer": s.get("officer")})
}

// chooseNotifications makes an officer choose some topics.
func (w *world) chooseNotifications(s step) {
	settings := map[string]any{"topics": []string{"reminder", "returned", "late"}, "language": "en"}
	w.change(s.with("by", s.get("officer")), http.MethodPut, "/notifications", settings)
}

func drawAudit(_ *world, d dice, s step) (step, bool) {
	return s.with("by", pick(d, cityAuditor, "chi")), true
}

// requestAudit has an auditor or a leader ask for an audit, which the background work then runs.
func (w *world) requestAudit(s step) {
	w.change(s, http.MethodPost, "/districts/"+wardA+"/audits", nil)
	w.coverage.addItems(w) // the queue is empty again by the end of the step
}
