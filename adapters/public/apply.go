package public

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
)

// apply shows and takes the form of an application.
func (req *request) apply() error {
	offered, err := req.newOfferPage()
	if err != nil {
		return err
	}
	about := offerURL(offered.District.District, offered.Offer.Procedure)
	if offered.ApplyURL == "" { // the offer's page says where to apply instead
		return req.redirect(about)
	}
	if !req.isSignedIn { // a filing may start a legal time limit, so nobody applies anonymously
		return req.askToSignIn(offered)
	}

	err = req.fillIn(&submission{
		title:  offered.Offer.Title,
		place:  offered.District.Title,
		back:   link{req.tr("Documents, fee and time"), about},
		button: req.tr("Send the application"),
		fields: offered.Offer.Form,
		client: req.login,
		send: func(formID string, input map[string]any) (applicant.Case, error) {
			return req.login.Apply(req.ctx(), applicant.Application{
				District:  offered.District.District,
				Procedure: offered.Offer.Procedure,
				Input:     input,
				ID:        formID,
			})
		},
	})

	// The applicant has gone back to a form that opened a case, and has posted it again, to be checked or with other
	// answers.
	if errors.Is(err, errs.ErrConflict) {
		page := errorPage{
			layout: req.newLayout(req.tr("You have already sent this application"), offered.District.Title),
			Advice: req.tr("It is among your cases, with the answers that you sent first. To change them, ask the desk."),
		}
		return req.render(web.Status(web.CodeConflict), "error.html", page)
	}
	return err
}

// askToSignIn leads to the sign-in, and from there to the form of an application.
func (req *request) askToSignIn(offered *offerPage) error {
	address := signInURL(offered.ApplyURL)
	if req.r.Method != http.MethodPost {
		return req.redirect(address)
	}

	// The session has ended while the form was filled in. A redirect would end at the identity provider, and the page's
	// Content-Security-Policy lets no form lead to another site, so the button would seem to do nothing.
	page := errorPage{
		layout:    req.newLayout(req.tr("This has not been sent yet"), offered.District.Title),
		Advice:    req.tr("You are no longer signed in. Please sign in and fill in the form again."),
		SignInURL: address,
	}
	return req.render(web.Status(web.CodeSignedOut), "error.html", page)
}
