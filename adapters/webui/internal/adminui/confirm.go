package adminui

import (
	"net/http"
	"strconv"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
)

// This file guards the buttons that have no preview: those that destroy something, and those that issue a secret.

// question is the template data for the page that asks before a button destroys something. Its own button posts to the
// same URL again, with the field "sure" and with Name=Value.
type question struct {
	adminLayout
	Row                 *programRow // the token or webhook in question, or nil
	Lines               []string    // what will be lost
	Name, Value, Submit string
	Action, BackURL     string
}

func (a *Administration) ask(title string, q question) error {
	q.adminLayout = a.newAdminLayout(title)
	q.Action = a.R.URL.RequestURI()
	return a.Render(http.StatusOK, "adminui/question.html", q)
}

// isRepeated reports whether a form that issues a secret may have been sent before, as by a reload. Each secret is
// recorded in a configuration log, so the form carries the log's position in the field "base", as a [change] carries its
// revision. position is the current one.
func (a *Administration) isRepeated(position int64) bool {
	base := a.R.PostForm.Get("base")
	return base != "" && base != strconv.FormatInt(position, 10)
}

// Once wraps the handler of a form that prints invitations, so that reloading them does not replace the printed ones.
func Once(handler func(*Administration) error) func(*Administration) error {
	return func(a *Administration) error {
		if err := forms.Parse(a.Request); err != nil {
			return err
		}
		if !a.isRepeated(a.district.Position) {
			return handler(a)
		}

		page := &changePage{adminLayout: a.newAdminLayout(a.Tr("Invitations"))}
		page.Notice = a.repeatedInvitationNotice()
		return a.Render(web.Status(web.CodeConflict), "adminui/changed.html", page)
	}
}

func (a *Administration) repeatedInvitationNotice() *ui.Banner {
	return &ui.Banner{Text: a.Tr("No new invitation is issued and nobody is signed out, because this form was already sent, or the district has changed since. Printed invitations still work. If you did not get one, start again.")}
}
