package public

import (
	"crypto/rand"
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// submission describes a form that an applicant sends to the office. It is either a new application or an action on an
// existing case, such as sending missing documents. Both follow the same sequence: fill in the form, check the answers,
// and send them.
type submission struct {
	title  string // the heading of the form's pages
	place  string // the name of the district
	back   link   // the link back to the procedure's or the case's page
	button string // the label of the send button
	fields view.Form
	client *applicant.Client // used to upload files
	// send submits the answers to the engine. The formID parameter is an idempotency key, which stays the same while
	// one form is filled in and sent.
	send func(formID string, input map[string]any) (applicant.Case, error)
}

// submissionPage is the template data both for a form and for the page on which the applicant checks their answers
// before sending them.
type submissionPage struct {
	layout
	Heading string
	Back    link
	Button  string
	Form    *form
	// IsPosted is set in the response to a POST; see [web.PersonScript].
	IsPosted bool
}

// fillIn handles one request in the sequence by which an applicant fills in a form, checks the answers and sends them.
// A GET shows the empty form. For a POST, the button that was pressed decides whether the answers are checked, sent, or
// shown for editing.
//
// If checking or sending fails, the form is shown again with its answers, files and error messages. If the form is out
// of date or was already sent, fillIn instead returns ErrConflict for the caller to explain.
func (req *request) fillIn(task *submission) error {
	if req.r.Method != http.MethodPost {
		blank := &answers{formID: rand.Text()}
		if len(task.fields) == 0 { // there is nothing to fill in, only to confirm
			return req.renderSubmission(http.StatusOK, "check.html", task, blank)
		}
		return req.renderSubmission(http.StatusOK, "form.html", task, blank)
	}

	given, err := req.readAnswers(task)
	if err != nil {
		return err
	}

	// Do not send answers that already have an error, such as a lost file, because the engine might accept the rest.
	// Show the form again instead. Do the same for the buttons that add a file, remove a file, or go back to editing.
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

// checkingKey is the name of a form field that does not exist. [request.check] adds it to an applicant's answers, so
// that the engine validates them but is sure to refuse the form. It cannot clash with a real field, because field names
// never contain a hyphen.
const checkingKey = "only-checking"

// check validates the applicant's answers without recording anything. It returns nil if they are valid, and otherwise
// the engine's error.
//
// The pages have no validation rules of their own. Instead, check submits the answers with an extra, unknown field,
// which guarantees that the engine refuses them. The refusal lists every invalid field. If it lists only the extra
// field, the answers are valid.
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

// renderChecked shows the page on which the applicant reviews their answers before sending them. It is called after the
// engine has validated the answers. If there is still an error to report, such as a failed upload, it shows the form
// again instead.
func (req *request) renderChecked(task *submission, given *answers) error {
	if len(given.problems) > 0 {
		return req.renderFormAgain(task, given, nil)
	}
	return req.renderSubmission(http.StatusOK, "check.html", task, given)
}

// renderFormAgain redisplays a posted form with the applicant's answers and any error messages. The refusal parameter
// is the engine's error from checking or sending the answers, or nil.
//
// ErrConflict means that the form is out of date or was already sent, so editing it would not help. renderFormAgain
// then renders nothing, and returns that error for the caller to explain.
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

// addProblems converts an error from the engine into messages for the applicant, and records them with the applicant's
// answers. If the error lists invalid fields, each field gets its own message. Any other error becomes one message
// about the whole form.
func (req *request) addProblems(given *answers, fields view.Form, err error) {
	refused, ok := errors.AsType[*errs.RefusedError](err)
	if !ok || len(refused.Fields) == 0 { // a refusal may name no field, as when the step cannot be done online
		given.addProblem("", req.explain(err))
		return
	}

	for _, bad := range refused.Fields {
		field := fields.Field(procedure.FieldOf(bad.Field))
		switch {
		case bad.Field == checkingKey: // added by req.check, not by the applicant
		case field == nil: // for example, the field was removed after the form was shown
			given.addProblem("", req.tr("The form has changed. Please check it and send it again."))
		case bad.Code == casefile.Missing:
			given.addProblem(bad.Field, req.askFor(req.cellOf(field, bad.Field)))
		default:
			given.addProblem(bad.Field, sentence(bad.Detail))
		}
	}
}

// cellOf describes the named cell of the list field, with a title that names its item. It returns field itself if name
// is no such cell.
func (req *request) cellOf(field *view.FormField, name string) *view.FormField {
	cell, isCell := procedure.ParseCell(name)
	column := field.Columns.Field(cell.Column)
	if !isCell || column == nil {
		return field
	}
	column = new(*column)
	column.Title = req.tr("%s: %s", req.tr("%s, no. %d", field.Title, cell.Item), column.Title)
	return column
}

// askFor returns the error message for a required form field that the applicant has left empty.
func (req *request) askFor(field *view.FormField) string {
	switch {
	case field.IsDocument():
		return req.tr("Add a file for “%s”.", field.Title)
	case len(field.Choices) > 0:
		return req.tr("Choose an answer for “%s”.", field.Title)
	}
	return req.tr("Fill in “%s”.", field.Title)
}

func (req *request) renderSubmission(status int, name string, task *submission, given *answers) error {
	page := submissionPage{
		layout:  req.newLayout(task.title, task.place),
		Heading: task.title,
		Back:    task.back,
		Button:  task.button,
		Form:    req.newForm(task.fields, req.r.URL.EscapedPath(), given),
	}
	page.IsPosted = req.r.Method == http.MethodPost
	if len(page.Form.Problems) > 0 { // a screen reader announces the title first
		page.Title = req.tr("Not sent yet: %s", task.title)
	}
	return req.render(status, name, page)
}

func (req *request) redirectSent(c applicant.Case) error {
	return req.redirect(caseURL(c.Number) + "?" + sentQuery)
}
