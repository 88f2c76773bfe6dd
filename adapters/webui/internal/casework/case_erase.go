package casework

import (
	"errors"
	"net/url"
	"slices"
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

// erasableEntries returns the numbers of the entries of c whose note or reason the user may erase.
func erasableEntries(req *ui.Request, c *view.CaseDetail) ([]string, error) {
	option, err := eraseOption(req, c)
	if err != nil {
		return nil, err
	}
	if option == nil {
		return nil, nil
	}

	// There is no entry 0, so the form offers the entries that can be erased instead.
	probe := engine.Command{Event: engine.Erase, Input: map[string]any{engine.KeyField: 0}}
	doc, err := req.Client.Options(req.Ctx(), c.ID, probe)
	if err != nil {
		return nil, err
	}

	var entries []string
	for _, field := range ui.Deref(forms.FindOption(doc.Options, engine.Erase)).Form {
		for _, choice := range field.Choices {
			entries = append(entries, choice.Value)
		}
	}
	return entries, nil
}

// offerErasure links the notes and reasons of the given entries, in the history of c, to the form that erases them.
func (j *Journal) offerErasure(c *view.CaseDetail, entries []string) {
	entries = slices.Sorted(slices.Values(entries))
	for i := range j.Rows {
		row := &j.Rows[i]
		seq := strconv.FormatInt(row.Seq, 10)
		_, mayErase := slices.BinarySearch(entries, seq)
		if mayErase && hasErasableText(&c.History[row.Seq-1]) {
			query := url.Values{"do": {engine.Erase}, erasedEntryParam: {seq}}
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
