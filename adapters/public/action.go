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

// act shows and takes the form of an action.
func (req *request) act(own *ownCase) error {
	id := req.r.PathValue("id")
	do := func(_ string, input map[string]any) (applicant.Case, error) { // the action's id makes it idempotent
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

	// The action has been used with other answers, or the office no longer asks the same.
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

// sendAgain answers a request for an action that the case does not have now. If the applicant has pressed the last
// button twice, the second request is a retry, and ends as the first did.
func (req *request) sendAgain(task *submission) error {
	if req.r.Method != http.MethodPost { // as after the browser's Back button
		return req.redirect(task.back.URL)
	}

	given := req.readAnswers(task)
	if given.step != stepSend || len(given.problems) > 0 {
		return errs.ErrConflict
	}
	sent, err := task.send(given.formID, given.input(req.lang))
	if err != nil {
		return err
	}
	return req.redirectSent(sent)
}
