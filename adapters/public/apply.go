package public

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
)

// apply handles GET and POST for the online application form of the procedure that the URL names. Sending the form
// opens a new case. The applicant must be signed in.
func (req *request) apply() error {
	offered, err := req.newOfferPage()
	if err != nil {
		return err
	}
	about := offerURL(offered.District.District, offered.Offer.Procedure)
	if offered.ApplyURL == "" { // no online applications; the procedure's page says where to apply
		return req.redirect(about)
	}
	if !req.isSignedIn { // applying may start a legal time limit, so it cannot be anonymous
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

	// A conflict means that this form has already opened a case. The applicant has gone back and posted it again,
	// either to check it or with different answers.
	if errors.Is(err, errs.ErrConflict) {
		page := errorPage{
			layout: req.newLayout(req.tr("You have already sent this application"), offered.District.Title),
			Advice: req.tr("The application is listed in “My cases”, with the answers that you sent the first time. To change your answers, ask the desk."),
		}
		return req.render(web.Status(web.CodeConflict), "error.html", page)
	}
	return err
}

// askToSignIn responds to a visitor who requests an application form without being signed in. It sends the visitor to
// the sign-in page, which then returns to the form. A GET is redirected, and a POST gets an error page with a link.
func (req *request) askToSignIn(offered *offerPage) error {
	address := signInURL(offered.ApplyURL)
	if req.r.Method != http.MethodPost {
		return req.redirect(address)
	}

	// The session ended while the applicant was filling in the form. Do not redirect: the redirect would end at the
	// identity provider, and the Content-Security-Policy forbids a form to lead to another site. The button would seem
	// to do nothing.
	page := errorPage{
		layout:    req.newLayout(req.tr("This has not been sent yet"), offered.District.Title),
		Advice:    req.tr("You are no longer signed in. Please sign in and fill in the form again."),
		SignInURL: address,
	}
	return req.render(web.Status(web.CodeSignedOut), "error.html", page)
}
