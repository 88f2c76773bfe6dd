package casework

import (
	"errors"
	"net/url"
	"strconv"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// erasedEntryParam is the form field that holds the number of the entry whose text is to be erased.
const erasedEntryParam = forms.ValuePrefix + engine.KeyField

// eraseOption returns the command that erases personal data from c, or nil if the user may not send it. c.Next never
// lists that command.
func eraseOption(req *ui.Request, c *view.CaseDetail) (*view.Option, error) {
	doc, err := req.Client.Options(req.Ctx(), c.ID, engine.Command{Event: engine.Erase})
	if errors.Is(err, errs.ErrDenied) || errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrRefused) {
		return nil, nil // the user may only read the case
	}
	if err != nil {
		return nil, err
	}
	if !forms.IsPossible(doc.Options, engine.Erase) {
		return nil, nil
	}
	return forms.FindOption(doc.Options, engine.Erase), nil
}

// hasErasableText reports whether entry shows a note or reason, other than the permanent reason for an erasure.
func hasErasableText(entry *view.Entry) bool {
	return entry.ReasonText != "" && entry.Kind != view.EntryErased
}

// offerErasure links each note and reason in the history of c to the form that erases it.
func (j *Journal) offerErasure(c *view.CaseDetail) {
	for i := range j.Rows {
		if row := &j.Rows[i]; hasErasableText(&c.History[row.Seq-1]) {
			query := url.Values{"do": {engine.Erase}, erasedEntryParam: {strconv.FormatInt(row.Seq, 10)}}
			row.EraseURL = ui.CaseURL(c.Number) + "?" + query.Encode() + "#do"
		}
	}
}

// eraseTextForm returns the form that erases the text of the entry that query names. It returns nil if there is no such
// text, or if the user may not erase it.
func eraseTextForm(req *ui.Request, c *view.CaseDetail, query url.Values) (*forms.TransitionForm, error) {
	seq, _ := strconv.Atoi(query.Get(erasedEntryParam))
	if seq < 1 || seq > len(c.History) || !hasErasableText(&c.History[seq-1]) {
		return nil, nil
	}
	option, err := eraseOption(req, c)
	if err != nil {
		return nil, err
	}
	if option == nil {
		return nil, nil
	}

	form := &forms.TransitionForm{TransitionButton: forms.NewTransitionButton(&c.Case, option)}
	forms.AddFields(req, form, option, query)
	form.HasNoDraft = true
	form.Warning = req.Tr("This cannot be undone. The entry stays in the history, and so do all other texts. Your reason is kept permanently, so do not name anyone.")
	for i := range form.Fields {
		if field := &form.Fields[i]; field.Key == engine.KeyField {
			field.Choices = []view.Choice{{Value: strconv.Itoa(seq), Title: "“" + c.History[seq-1].ReasonText + "”"}}
		}
	}
	return form, nil
}
