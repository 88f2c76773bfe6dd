package memberbook

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// place is a row of a sheet or, with line 0, a whole file.
type place struct {
	sheet string
	line  int
}

func (p place) text() i18n.Text {
	if p.line == 0 {
		return i18n.Verbatim(p.sheet)
	}
	return i18n.T("%s, row %d", p.sheet, p.line)
}

// remark is what is wrong at a place, with its remedy.
type remark struct {
	place
	message i18n.Text
}

// Remarks are errors or warnings, each with its sheet, row and remedy.
type Remarks []remark

func (r *Remarks) add(at place, msg i18n.Msg, args ...any) {
	*r = append(*r, remark{at, i18n.T(msg, args...)})
}

// texts returns the remarks in the order of the rows.
func (r Remarks) texts() (texts []i18n.Text) {
	byPlace := func(a, b remark) int { return cmp.Or(cmp.Compare(a.sheet, b.sheet), a.line-b.line) }
	for _, each := range slices.Compact(slices.SortedStableFunc(slices.Values(r), byPlace)) {
		texts = append(texts, i18n.Join([]i18n.Text{each.text(), each.message}, ": "))
	}
	return texts
}

// Lines returns one line for each remark, in the order of the rows.
func (r Remarks) Lines(lang i18n.Lang) (lines []string) {
	for _, text := range r.texts() {
		lines = append(lines, text.In(lang))
	}
	return lines
}

// refusal returns the error for a workbook that has these faults. Its message has a line for each.
func (r Remarks) refusal() error {
	heading := i18n.T("nothing was loaded; correct the following, and load the workbook again")
	return &engine.Error{Kind: engine.ErrInvalid, Message: i18n.Join(slices.Insert(r.texts(), 0, heading), "\n")}
}
