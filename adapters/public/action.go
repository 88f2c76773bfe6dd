package public

import (
	"errors"
	"net/http"
	"slices"

	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
)

func actionURL(c *applicant.Case, action applicant.Action) string {
	return caseURL(c.Number) + "/actions/" + action.ID
}

// act handles GET and POST for the form of an action: something that the applicant can do in their case, such as
// sending missing documents or withdrawing. The URL holds the action's id. If the action is out of date, act redirects
// to the case's page, which explains that nothing was sent.
func (req *request) act(own *ownCase) error {
	id := req.r.PathValue("id")
	// The ignored argument is an id for detecting a form that is sent twice. Here the action's id already serves that
	// purpose.
	do := func(_ string, input map[string]any) (applicant.Case, error) {
		return own.client.Do(req.ctx(), own.Number, id, input)
	}
	task := &submission{place: own.DistrictTitle, back: req.backToCase(own), client: own.client, send: do}

	var err error
	if action, ok := findAction(&own.Case, id); ok {
		task.title = action.Title
		task.button = req.tr("Confirm and send")
		task.fields = action.Form
		err = req.fillIn(task)
	} else {
		err = req.sendAgain(task)
	}

	// A conflict means that the action was already sent with different answers, or that the case has changed.
	if errors.Is(err, errs.ErrConflict) {
		return req.redirect(caseURL(own.Number) + "?" + staleQuery)
	}
	return err
}

func findAction(c *applicant.Case, id string) (_ applicant.Action, ok bool) {
	actions := slices.Clone(c.Actions)
	for _, asked := range c.Asks {
		actions = append(actions, asked.Actions...)
	}

	i := slices.IndexFunc(actions, func(a applicant.Action) bool { return a.ID == id })
	if i < 0 {
		return applicant.Action{}, false
	}
	return actions[i], true
}

// sendAgain handles a request for an action that the case no longer offers. For example, an applicant presses "send"
// twice to withdraw a case, and the case is already withdrawn when the second request arrives.
//
// sendAgain submits the answers anyway. The engine recognises the repeat, so the applicant sees the same confirmation
// as for the first request. A POST from any other button gets ErrConflict, and a GET is redirected to the case's page.
func (req *request) sendAgain(task *submission) error {
	if req.r.Method != http.MethodPost { // for example, after the browser's Back button
		return req.redirect(task.back.URL)
	}

	given, err := req.readAnswers(task)
	if err != nil {
		return err
	}
	if given.step != stepSend || len(given.problems) > 0 {
		return errs.ErrConflict
	}
	sent, err := task.send(given.formID, given.input(req.lang))
	if err != nil {
		return err
	}
	return req.redirectSent(sent)
}
