package public

import (
	"crypto/rand"
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// submission is an application or an action. The applicant fills in its form, checks the answers and sends them.
type submission struct {
	title  string // the heading of its pages
	place  string // the title of the district
	back   link   // to the page that offers it
	button string // the text of the button that sends it
	fields view.Form
	client *applicant.Client // stores its files
	// send gives the input to the engine. formID stays the same while one form is filled in and sent.
	send func(formID string, input map[string]any) (applicant.Case, error)
}

// submissionPage is the form of an errand, or the page for checking its answers.
type submissionPage struct {
	layout
	Heading string
	Back    link
	Button  string
	Form    *form
}

// fillIn takes an errand one step further. A conflict is left to the caller. After any other refusal or failure, the
// form comes back with its answers and files.
func (req *request) fillIn(task *submission) error {
	if req.r.Method != http.MethodPost {
		blank := &answers{formID: rand.Text()}
		if len(task.fields) == 0 { // there is nothing to fill in, only to confirm
			return req.renderSubmission(http.StatusOK, "check.html", task, blank)
		}
		return req.renderSubmission(http.StatusOK, "form.html", task, blank)
	}

	given := req.readAnswers(task)
	var err error
	// Answers with a problem, such as a lost file, are not sent, because the engine might accept the rest. They get
	// the form again, and so does a button that only adds or removes a file, or leads back from the check.
	switch {
	case given.step == stepSend && len(given.problems) == 0:
		var sent applicant.Case
		sent, err = task.send(given.formID, given.input(req.lang))
		if err == nil {
			return req.redirectSent(sent)
		}
	case given.step == stepCheck:
		err = req.check(task, given)
		if err == nil {
			return req.renderChecked(task, given)
		}
	}
	return req.renderFormAgain(task, given, err)
}

// checkingKey is a key that no form has, because a declared name has no hyphen.
const checkingKey = "only-checking"

// check returns the refusal that sending the answers would get for its input, or nil. It sends them with one key too
// many. The engine therefore refuses them and records nothing, and its one refusal lists every other bad input too. So
// the pages need no rules of their own.
func (req *request) check(task *submission, given *answers) error {
	input := given.input(req.lang)
	input[checkingKey] = true
	_, err := task.send(given.formID, input)

	refused, ok := errors.AsType[*errs.RefusedError](err)
	isOtherwiseValid := ok && len(refused.Fields) == 1 && refused.Fields[0].Field == checkingKey
	if isOtherwiseValid {
		return nil
	}
	return err
}

// renderChecked shows answers that the engine would accept, unless a file or a part of the form was lost on the way.
func (req *request) renderChecked(task *submission, given *answers) error {
	if len(given.problems) > 0 {
		return req.renderFormAgain(task, given, nil)
	}
	return req.renderSubmission(http.StatusOK, "check.html", task, given)
}

// renderFormAgain shows the form with its answers, and with what refusal says is wrong. refusal may be nil.
func (req *request) renderFormAgain(task *submission, given *answers, refusal error) error {
	if errors.Is(refusal, errs.ErrConflict) {
		return refusal
	}

	status := http.StatusOK
	switch {
	case refusal != nil:
		_, status = web.Classify(refusal)
		req.addProblems(given, task.fields, refusal)
	case len(given.problems) > 0:
		status = web.Status(web.CodeInvalid)
	}
	return req.renderSubmission(status, "form.html", task, given)
}

// addProblems notes beside each field what a refusal says of it. Any other error concerns the whole form.
func (req *request) addProblems(given *answers, fields view.Form, err error) {
	refused, ok := errors.AsType[*errs.RefusedError](err)
	if !ok || len(refused.Fields) == 0 { // a refusal may blame no input, as when the step cannot be done online
		given.addProblem("", req.explain(err))
		return
	}

	for _, bad := range refused.Fields {
		field := fields.Field(bad.Field)
		switch {
		case bad.Field == checkingKey: // check has added it, so it is no mistake of the applicant's
		case field == nil: // as when the form has lost a field since it was shown
			given.addProblem("", req.tr("The form has changed. Please check it and send it again."))
		case bad.Code == casefile.Missing:
			given.addProblem(field.Name, req.askFor(field))
		default:
			given.addProblem(field.Name, sentence(bad.Detail))
		}
	}
}

// askFor tells the applicant to fill in a field that they have left empty.
func (req *request) askFor(field *view.FormField) string {
	switch {
	case field.IsDocument():
		return req.tr("Add a file for «%s».", field.Title)
	case len(field.Choices) > 0:
		return req.tr("Choose an answer for «%s».", field.Title)
	}
	return req.tr("Fill in «%s».", field.Title)
}

func (req *request) renderSubmission(status int, name string, task *submission, given *answers) error {
	page := submissionPage{
		layout:  req.newLayout(task.title, task.place),
		Heading: task.title,
		Back:    task.back,
		Button:  task.button,
		Form:    req.newForm(task.fields, req.r.URL.EscapedPath(), given),
	}
	if len(page.Form.Problems) > 0 { // a screen reader announces the title first
		page.Title = req.tr("Not sent yet: %s", task.title)
	}
	return req.render(status, name, page)
}

func (req *request) redirectSent(c applicant.Case) error {
	return req.redirect(caseURL(c.Number) + "?" + sentQuery)
}
