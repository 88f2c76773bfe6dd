package webui

import (
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/view"
)

// clockPage asks an administrator for the date and time while the engine doubts the clock.
type clockPage struct {
	layout
	Typed  string
	Notice *banner
}

func (req *request) showClock() error {
	if err := req.client.InDistrict("").Can(req.ctx(), auth.OpClockConfirm, ""); err != nil {
		return err
	}
	if req.untrustedClock == nil {
		return req.redirect("/")
	}
	return req.renderClock(http.StatusOK, nil)
}

func (req *request) renderClock(status int, notice *banner) error {
	p := clockPage{req.newLayout(req.say("Confirm the date and time"), ""), req.r.PostForm.Get("now"), notice}
	p.MayConfirmClock = false // this is the page
	return req.render(status, "adminui/clock.html", p)
}

func (req *request) confirmClock() error {
	if err := req.parseForm(); err != nil {
		return err
	}

	if err := req.confirmPostedTime(); err != nil {
		if code, _ := web.Classify(err); code == web.CodeInvalid {
			return req.renderClock(req.rejection(err))
		}
		return err
	}
	return req.redirect("/")
}

func (req *request) confirmPostedTime() error {
	stated, err := view.ParseInstant(req.r.PostForm.Get("now"), req.cal.Zone())
	if err != nil {
		return err
	}
	_, err = admin.For(req.client).ConfirmClock(req.ctx(), stated, req.BackUp)
	return err
}
