package webui

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// correctPage offers the kinds of correction that the user can make to a case. Each says what it
// does to the deadlines before it can be sent.
type correctPage struct {
	layout
	Notice                  *banner
	Name, Number, Applicant string
	CaseURL                 string
	Kinds                   []correctionForm
}

// correctionForm is the form for one kind of mistake.
type correctionForm struct {
	moveForm
	IsOpen bool
	// Field is the value or paper to replace. Until it is chosen, the form has only Choices.
	Field   string
	Choices []correctable
	Current string        // what the first input would replace
	Preview *view.Preview // nil until the input is known
	// Previewed is the preview as one line. It is sent back, to show that the user has seen it.
	Previewed string
}

// correctable is a value or a paper that can be replaced.
type correctable struct{ Title, Value, URL string }

// mistakeKind is a kind of mistake, with the event that puts it right.
type mistakeKind struct {
	event    string
	replaces casefile.FieldKind // set if the user must choose one field of this kind
	title    i18n.Text
}

var mistakeKinds = []mistakeKind{
	{engine.Correct, casefile.ValueField, i18n.T("A value is wrong or missing")},
	{engine.Correct, casefile.DocumentField, i18n.T("A file is wrong or missing")},
	{engine.ReceivedEarlier, "", i18n.T("The case was received earlier")},
	{engine.Void, "", i18n.T("It was entered by mistake, or twice")},
	{engine.Reopen, "", i18n.T("It was ended by mistake")},
}

// correctURL returns the address of a case's corrections. field, if not "", is the value or
// paper to replace.
func correctURL(number, field string) string {
	if field == "" {
		return caseURL(number) + "/correct"
	}
	return caseURL(number) + "/correct?do=" + engine.Correct + "&field=" + url.QueryEscape(field)
}

func (req *request) showCorrect() error {
	c, err := req.client.Case(req.ctx(), req.r.PathValue("case"))
	if err != nil {
		return err
	}
	return req.renderCorrect(http.StatusOK, &c, nil, req.r.URL.Query())
}

// postCorrect makes a correction if the user has seen the preview of this input. Otherwise it
// shows the form again, with that preview.
func (req *request) postCorrect() error {
	if err := req.parseForm(); err != nil {
		return err
	}
	c, err := req.client.Case(req.ctx(), req.r.PathValue("case"))
	if err != nil {
		return err
	}
	form := req.r.PostForm
	option, err := req.tryCorrection(&c, form.Get("do"), form)
	switch err = cmp.Or(req.withheld, err); {
	case req.withheld != nil || isWrongCorrection(err):
		status, notice := req.rejection(err)
		return req.renderCorrect(status, &c, notice, form)
	case err != nil:
		return err
	case option != nil && option.Possible && option.Preview != nil && form.Get("previewed") != oneLine(option.Preview):
		return req.renderCorrect(http.StatusOK, &c, nil, form)
	}
	return req.postCommand() // without a preview it is refused, with the reason
}

// isWrongCorrection is isRefusal for a correction, which may also name an original that does not exist.
func isWrongCorrection(err error) bool { return isRefusal(err) || errors.Is(err, engine.ErrNotFound) }

// effectRow is a line of a preview, with what is replaced and what is said beside it set apart.
type effectRow struct{ Title, Old, Text, Aside string }

func newEffectRow(e view.Effect) effectRow {
	return effectRow{Title: e.Title, Old: e.Old, Text: e.Outcome, Aside: view.Capitalise(e.Aside)}
}

// oneLine returns the value of [correctionForm.Previewed].
func oneLine(p *view.Preview) string {
	type line struct{ title, text string }
	lines := make([]line, len(p.Effects))
	for i, e := range p.Effects {
		lines[i] = line{e.Title, e.Text}
	}
	return fmt.Sprint(lines)
}

// tryCorrection returns the option of a correction, given the input so far, or nil. Which files
// a paper has changes no preview, so every paper that the form has or will have counts as
// received on paper.
func (req *request) tryCorrection(c *view.CaseDetail, event string, given url.Values) (*view.Option, error) {
	o := engine.Opening{Command: engine.Command{Event: event, For: given.Get("for")}}
	readFields(&o.Command, given)
	readDocuments(&o.Command, given)
	for name := range o.Documents {
		o.Documents[name] = engine.OnPaper
	}
	if offered := findOption(c.Next, event); offered != nil {
		for _, f := range offered.Fields {
			if f.Kind == casefile.DocumentField && (f.Name == given.Get("field") || f.Need == casefile.Required) {
				o.Documents[f.Name] = engine.OnPaper
			}
		}
	}
	doc, err := req.client.Options(req.ctx(), c.ID, o)
	return findOption(doc.Options, event), err
}

// renderCorrect renders the corrections of a case. given chooses the open one, and has its input.
func (req *request) renderCorrect(status int, c *view.CaseDetail, notice *banner, given url.Values) error {
	p := correctPage{
		layout: req.newLayout(req.say("Correct a mistake"), ""), Notice: notice,
		Name: c.Title, Number: externallist.Number(c.Number), Applicant: c.Applicant, CaseURL: caseURL(c.Number),
	}
	for _, kind := range mistakeKinds {
		option := findOption(c.Next, kind.event)
		if option == nil || !option.Possible {
			continue
		}
		form, err := req.newCorrectionForm(c, kind, *option, given)
		if err != nil {
			return err
		}
		if len(form.Fields)+len(form.Choices) > 0 {
			p.Kinds = append(p.Kinds, form)
		}
	}
	if len(p.Kinds) == 1 {
		p.Kinds[0].IsOpen = true
	}
	return req.render(status, "case_correct.html", p)
}

// newCorrectionForm returns the form for a kind of mistake. It is empty if the case has nothing
// of that kind to replace.
func (req *request) newCorrectionForm(c *view.CaseDetail, kind mistakeKind, option view.Option, given url.Values) (f correctionForm, err error) {
	f.moveButton = newMoveButton(&c.Case, &option)
	f.IsOpen = given.Get("do") == kind.event
	f.From, f.Title = "correct", kind.title.In(req.lang)
	if undo := req.undoHandOver(c); undo != nil && kind.event == engine.Reopen {
		f.Title = undo.Title
	}
	if kind.event == engine.ReceivedEarlier {
		f.Current = formatReceived(&c.Case, c.Calendar)
	}
	if kind.replaces != "" {
		for _, x := range option.Fields {
			if x.Kind == kind.replaces && x.Name == given.Get("field") {
				f.Field, f.Current = x.Name, currentValue(c, x.Name)
			} else if x.Kind == kind.replaces {
				f.Choices = append(f.Choices, correctable{x.Title, currentValue(c, x.Name), correctURL(c.Number, x.Name)})
			}
		}
		if f.Field == "" { // a link that names no field opens the choice of a value
			f.IsOpen = f.IsOpen && !given.Has("field") && kind.replaces == casefile.ValueField
			return f, nil
		}
		f.IsOpen = true
	}
	if !f.IsOpen {
		given = nil
	} else if tried, err := req.tryCorrection(c, kind.event, given); tried != nil {
		option = *tried
	} else if !isWrongCorrection(err) { // the banner has the refusal
		return f, err
	}
	if f.Field != "" {
		option.Fields = slices.DeleteFunc(slices.Clone(option.Fields), func(x view.FormField) bool {
			return x.Name != f.Field && x.Kind != casefile.ReasonField
		})
		option.Fields[0].Need = casefile.Required
	}
	option.Title, option.Refusal = f.Title, nil
	req.addFields(&f.moveForm, &option, given)
	if f.Preview = option.Preview; f.Preview != nil {
		f.Previewed = oneLine(f.Preview)
	}
	return f, nil
}

// currentValue returns a value of a case as people read it, or the names of a paper's files.
func currentValue(c *view.CaseDetail, name string) string {
	if i := slices.IndexFunc(c.Fields, func(v view.Value) bool { return v.Name == name }); i >= 0 {
		return c.Fields[i].Value
	}
	var files []string
	for _, d := range c.Documents {
		for _, file := range d.Files {
			if d.Name == name && file.Name != nil {
				files = append(files, *file.Name)
			}
		}
	}
	return strings.Join(files, ", ")
}

// valueRow is a value of a case, with its last correction.
type valueRow struct {
	name         string
	Title, Value string
	Corrected    string
}

// valueRows returns the values of a case.
func (req *request) valueRows(c *view.CaseDetail) (rows []valueRow) {
	for _, v := range c.Fields {
		rows = append(rows, valueRow{v.Name, v.Title, v.Value, req.lastCorrection(c, v.Name)})
	}
	return rows
}

// lastCorrection says who last corrected a value or paper, and what it was before, or returns "".
func (req *request) lastCorrection(c *view.CaseDetail, name string) string {
	for _, e := range slices.Backward(c.Journal) {
		if e.Kind != casefile.Corrected {
			continue
		}
		for _, change := range e.Correction.Changes {
			if change.Name != name {
				continue
			}
			who := req.say("Corrected by %s on %s.", e.Correction.AskedBy.Name, view.ShortDate(c.Calendar.DateOf(e.At)).In(req.lang))
			if change.Old == "" {
				return who
			}
			return req.say("It was %s. ", change.Old) + who
		}
	}
	return ""
}

// pendingNote is a correction that waits for a head.
type pendingNote struct {
	Heads, Message, Reason string
	Current, Proposed      []documentLink // the files that it would replace, and their replacements
	Preview                *view.Preview
	Refusal                string // why it cannot be confirmed as the case is now
	Moves                  []moveButton
}

// newPendingNote returns the note on the correction that is pending, or nil.
func (req *request) newPendingNote(c *view.CaseDetail) *pendingNote {
	if c.Pending == nil {
		return nil
	}
	var heads []string
	for _, head := range c.Pending.Confirmers {
		heads = append(heads, head.Name)
	}
	note := &pendingNote{Heads: strings.Join(heads, req.say(" or ")), Message: c.Pending.Message, Reason: c.Pending.Reason}
	note.Proposed = entryLinks(c.Number, &c.Journal[c.Pending.Request-1])
	for _, row := range req.documentRows(c) {
		if !slices.ContainsFunc(c.Pending.Changes, func(x view.ValueChange) bool { return x.IsDocument && x.Name == row.name }) {
			continue
		}
		if len(row.Files) == 0 && row.Note != "" {
			note.Current = append(note.Current, documentLink{Title: row.Title + " (" + view.Uncapitalise(row.Note) + ")"})
		}
		for _, file := range row.Files {
			note.Current = append(note.Current, documentLink{row.Title + " (" + file.Title + ")", file.URL})
		}
	}
	if confirm := findOption(c.Next, engine.Confirm); confirm != nil {
		if note.Preview = confirm.Preview; confirm.Possible {
			m := newMoveButton(&c.Case, confirm)
			m.Title, m.Primary = req.say("Confirm"), true
			note.Moves = append(note.Moves, m)
		} else if confirm.Refusal.Code != casefile.CodeNotYours {
			note.Refusal = sentence(confirm.Refusal.Reason)
		}
	}
	if decline := findOption(c.Next, engine.Decline); decline != nil && decline.Possible {
		m := newMoveButton(&c.Case, decline)
		m.Title = req.say("Decline")
		if m.FormURL = formURL(c.Number, engine.Decline); c.Pending.AskedBy.ID == req.user.Officer {
			m.Title = req.say("Withdraw the request")
		}
		note.Moves = append(note.Moves, m)
	}
	return note
}
