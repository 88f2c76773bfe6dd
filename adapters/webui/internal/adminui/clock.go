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

// clockPage asks an administrator for the date and time while the engine doubts the clock.
type clockPage struct {
	ui.Layout
	Typed  string
	Notice *ui.Banner
}

// ShowClock asks an administrator to confirm the system clock, if it is in doubt.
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
	p.MayConfirmClock = false // this is the page
	return req.Render(status, "adminui/clock.html", p)
}

// ConfirmClock records that the system clock is right, or shows the form again if the posted time is refused.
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
