package adminui

import (
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar/timetext"
)

// clockPage is the template data for the page on which an administrator confirms the date and time. The engine needs
// this confirmation after a suspicious jump of the system clock. Typed is the time that the user entered, if the form
// is being shown again.
type clockPage struct {
	ui.Layout
	Typed  string
	Notice *ui.Banner
}

// ShowClock serves the form on which an administrator confirms the date and time. The engine needs this confirmation
// after a suspicious jump of the system clock. If the engine trusts the clock, ShowClock redirects to the home page.
func ShowClock(req *ui.Request) error {
	if err := req.Client.InDistrict("").Can(req.Ctx(), auth.OpClockConfirm, ""); err != nil {
		return err
	}
	if req.UntrustedClock == nil {
		return req.Redirect("/")
	}
	return renderClock(req, http.StatusOK, nil)
}

func renderClock(req *ui.Request, status int, notice *ui.Banner) error {
	p := clockPage{req.NewLayout(req.Tr("Confirm the date and time"), ""), req.R.PostForm.Get("now"), notice}
	p.MayConfirmClock = false // hide the header's link to this page
	return req.Render(status, "adminui/clock.html", p)
}

// ConfirmClock handles the form on which an administrator enters the current time, after a suspicious jump of the
// system clock. If the entered time matches the system clock, the engine trusts the clock again. Otherwise the form is
// shown again with the error.
func ConfirmClock(req *ui.Request) error {
	if err := forms.Parse(req); err != nil {
		return err
	}

	if err := confirmPostedTime(req); err != nil {
		if code, _ := web.Classify(err); code == web.CodeInvalid {
			status, notice := req.Rejection(err)
			return renderClock(req, status, notice)
		}
		return err
	}
	return req.Redirect("/")
}

func confirmPostedTime(req *ui.Request) error {
	stated, err := timetext.ParseInstant(req.R.PostForm.Get("now"), req.Cal.Zone())
	if err != nil {
		return err
	}
	_, err = admin.For(req.Client).ConfirmClock(req.Ctx(), stated, req.BackUp)
	return err
}
