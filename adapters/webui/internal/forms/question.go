package forms

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// A Question is a doubt about what a form would record, with a check box by which the user says that they mean it. The
// engine would accept the form, so a handler must not send it while a question is open.
type Question struct {
	Text, Answer string // the doubt, and the label of the check box
	// Name and Value are those of the check box. Value is what is in doubt, so that a tick does not outlast a change.
	Name, Value string
	IsAnswered  bool
}

// surePrefix starts the name of the check box of a [Question].
const surePrefix = "sure."

// ErrUnanswered is the error for a form that was submitted with an open question.
var ErrUnanswered = &errs.Error{
	Kind:    errs.ErrInvalid,
	Message: i18n.T("nothing was recorded yet; answer the question in the form"),
}

// isOpen reports whether q has yet to be answered. It returns false if q is nil.
func (q *Question) isOpen() bool { return q != nil && !q.IsAnswered }

// newQuestion returns a question about value, and reads its answer from the submitted values in given.
func newQuestion(text, answer, name, value string, given url.Values) *Question {
	name = surePrefix + name
	return &Question{Text: text, Answer: answer, Name: name, Value: value, IsAnswered: given.Get(name) == value}
}

// askAboutDate returns a question if typed, the date or local time in the named input, is probably mistyped. Otherwise
// it returns nil.
func askAboutDate(req *ui.Request, kind timetext.DateKind, name, typed string, given url.Values) *Question {
	day, _, _ := strings.Cut(typed, "T")
	date, ok := calendar.ParseTypedDate(day)
	if !ok {
		return nil
	}
	doubt := kind.Doubt(date, req.Cal.DateOf(req.Now), req.Cal.Zone())
	if doubt.IsZero() {
		return nil
	}
	return newQuestion(req.Tr("%s. Is this the date that you mean?", doubt), req.Tr("Yes, the date is right"), name, typed, given)
}

// doubtDate sets f.Question if the user has entered a new date in f, and it is probably mistyped.
func (f *Field) doubtDate(req *ui.Request, asked *view.FormField, given url.Values) {
	typed := given.Get(f.Name)
	if asked.Format == "" || typed == typedValue(req, asked) {
		return
	}

	kind := timetext.AnyDate
	if asked.IsDeadline {
		kind = timetext.Deadline
	}
	f.Question = askAboutDate(req, kind, f.Key, typed, given)
}

// AskAboutFee returns a question if the submitted form records another total than the fee that is due, or no payment at
// all, or if it takes a payment above what is owed. The result is nil unless asked is the field for such an amount.
func AskAboutFee(req *ui.Request, asked *view.FormField, given url.Values) *Question {
	name := NumberPrefix + asked.Name
	typed := strings.TrimSpace(given.Get(name))
	paid, isAmount := i18n.ParseAmount(cmp.Or(typed, "0"), req.Lang)
	if asked.FeeDue == "" || !given.Has(name) || !isAmount || paid == asked.FeeDue {
		return nil
	}
	total, _ := strconv.ParseInt(paid, 10, 64)
	if least, _ := strconv.ParseInt(asked.Min, 10, 64); 0 < total && total < least { // it is refused in any case
		return nil
	}

	fee := casefile.MoneyText(asked.FeeDue, req.Cal.Zone())
	text := req.Tr("The fee is %s, but you are recording %s as paid. Is that right?", fee, casefile.MoneyText(paid, req.Cal.Zone()))
	switch owed, _ := strconv.ParseInt(asked.FeeDue, 10, 64); {
	case asked.Name == engine.KeyAmount && total < owed:
		return nil
	case asked.Name == engine.KeyAmount:
		text = req.Tr("%s is owed, but you are taking %s. Is that right?", fee, casefile.MoneyText(paid, req.Cal.Zone()))
	case typed == "": // what was paid earlier stays
		text = req.Tr("The fee of %s is not paid in full, and you are recording no payment. Is that right?", fee)
	}
	return newQuestion(text, req.Tr("Yes, that is what was paid"), asked.Name, paid, given)
}

// The answers to the question whether a document has changed since the case was sent back.
const (
	unchanged        = "unchanged"
	correctedOnPaper = "paper"
	correctedAsFile  = "file"
)

// checkReturned sets f.Problem if f is a returned document, and its answer is missing or does not fit its files.
func (f *Field) checkReturned(req *ui.Request) {
	hasFiles := len(f.Kept) > 0
	switch {
	case f.ReturnedName == "":
	case f.ReturnedAs == unchanged && hasFiles:
		f.Problem = req.Tr("You attached a file. Say that the document was corrected, or untick the file.")
	case f.ReturnedAs == correctedAsFile && !hasFiles:
		f.Problem = req.Tr("Attach the corrected file.")
	case f.ReturnedAs == "":
		f.Problem = req.Tr("Say whether this is unchanged or corrected.")
	}
}

// MarkUnanswered reports whether the submitted form leaves one of its questions open. It sets the Problem of each
// returned document that lacks a fitting answer.
func (f *TransitionForm) MarkUnanswered(req *ui.Request) bool {
	isOpen := f.Pending.isOpen() || f.Received.isOpen()
	for i := range f.Fields {
		field := &f.Fields[i]
		field.checkReturned(req)
		isOpen = isOpen || field.Question.isOpen() || field.Problem != ""
	}
	return isOpen
}
