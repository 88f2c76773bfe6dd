package public

import (
	"errors"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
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
	if !req.isSignedIn { // every filing starts a legal time limit, so nobody applies anonymously
		return req.redirect(signInURL(offered.ApplyURL))
	}

	err = req.fillIn(&errand{
		title:  offered.Offer.Title,
		place:  offered.District.Title,
		back:   link{req.say("Documents, fee and time"), about},
		button: req.say("Send the application"),
		fields: offered.Offer.Form,
		client: req.account,
		send: func(formID string, input map[string]any) (applicant.Case, error) {
			return req.account.Apply(req.ctx(), applicant.Application{
				District:  offered.District.District,
				Procedure: offered.Offer.Procedure,
				Input:     input,
				ID:        formID,
			})
		},
	})

	// The applicant has gone back to a form that opened a case, and has sent it again with other answers.
	if errors.Is(err, engine.ErrConflict) {
		page := errorPage{
			layout: req.newLayout(req.say("You have already sent this application"), offered.District.Title),
			Advice: req.say("It is among your cases, with the answers that you sent first. To change them, ask the desk."),
		}
		return req.render(web.Status(web.CodeConflict), "error.html", page)
	}
	return err
}
