package casework

import (
	"cmp"
	"errors"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

// calledEvent takes the place of an event in the form of the button "Called". No transition has a dot in its name.
const calledEvent = "applicant.called"

// newCallList returns the counter's list of the applicants whom no message can reach, with what to tell each. from is
// the URL to return to after a call is recorded.
func newCallList(req *ui.Request, from string) (workList, error) {
	list := workList{Name: "calls", Title: req.Tr("queue::To ring")}
	calls, err := notification.For(req.Client).Calls(req.Ctx())
	if err != nil && !errors.Is(err, errs.ErrDenied) {
		return list, err
	}

	news := map[string]string{}
	for _, call := range calls {
		list.Cases = append(list.Cases, &view.WorklistCase{ID: call.ID, Number: call.Number})
		news[call.ID] = call.News
	}

	shown, err := readWork(req, list.turnTo("/reception", requestedRow(req, &list), counterRows))
	for _, c := range shown {
		row := caselist.NewRow(req, c)
		row = caselist.Row{Anchor: "call-" + row.Anchor, URL: row.URL, Number: row.Number, Applicant: row.Applicant, Title: row.Title}
		addPhone(&row, c)
		row.Duty = news[c.ID]
		row.Remark = describeLacks(req, c.Lacks)
		row.Transition = calledButton(req, &c.Case, from)
		list.Rows = append(list.Rows, row)
	}
	return list, err
}

// callNote asks the reader of a case's page to ring its applicant.
type callNote struct {
	Text   string
	Button *ui.TransitionButton
}

// newCallNote returns the request to ring the applicant of c, or nil if none is needed or the user does not work on c.
func newCallNote(req *ui.Request, c *view.CaseDetail) *callNote {
	mayRing := c.IsReadable && (req.CanReceive() || forms.IsPossible(c.Next, engine.Note))
	news := ui.Deref(c.ApplicantNotification).NewsToRing
	if news == "" || !mayRing {
		return nil
	}
	text := req.Tr("No message can reach the applicant, so please ring: %s. %s.", c.Phone, news)
	return &callNote{Text: text, Button: calledButton(req, &c.Case, "")}
}

// calledButton returns the button that records that the user has rung the applicant of c.
func calledButton(req *ui.Request, c *view.Case, from string) *ui.TransitionButton {
	return &ui.TransitionButton{Case: c.Number, ETag: c.ETag, Event: calledEvent, Title: req.Tr("Called"), From: from}
}

// postCall handles the button "Called". The applicant then counts as told. If the case waits for her, the call is also
// noted in the journal, so that colleagues see how often she was chased. Any other case gets no note, because a note
// counts as work on the case, and would close a head's reminder.
func postCall(req *ui.Request, ref string) error {
	etag := req.R.PostFormValue("etag")
	err := notification.For(req.Client).RecordCall(req.Ctx(), ref, etag)
	if forms.IsRefusal(err) {
		return renderRefusal(req, ref, err)
	}
	if err != nil {
		return err
	}

	c, err := req.Client.Case(req.Ctx(), ref)
	if err != nil {
		return err
	}
	if c.WaitsFor == view.WaitsForApplicant && forms.IsPossible(c.Next, engine.Note) {
		note := engine.Command{Event: engine.Note, IfMatch: etag, For: ui.Deref(forms.FindOption(c.Next, engine.Note).For)}
		note.Input = map[string]any{engine.KeyReason: req.Tr("Called the applicant")}
		if _, err := doOnce(req, ref, note); err != nil {
			return renderRefusal(req, ref, err)
		}
	}

	list, params := ui.ParseListURL(req.R.PostFormValue("from"))
	params.Set(calledParam, c.Number)
	return req.Redirect(cmp.Or(list, ui.CaseURL(c.Number)) + "?" + params.Encode())
}

// calledParam is the URL parameter that names the case about which a call has just been recorded.
const calledParam = "called"
