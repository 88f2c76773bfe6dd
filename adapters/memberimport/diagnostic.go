package memberimport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on the number and length of the error messages for one uploaded workbook.
const (
	maxRemarks = 100
	maxQuoted  = 200  // characters quoted from a cell or a name
	maxDetail  = 1000 // characters of a nested message, such as an error from the engine
)

// place is the location that an error message refers to. It is a row of a sheet, or a whole file if line is 0.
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

func (p place) compare(other place) int {
	return cmp.Or(cmp.Compare(p.sheet, other.sheet), p.line-other.line)
}

// remark is one error or warning about an uploaded workbook, with the row that it refers to.
type remark struct {
	place
	message i18n.Text
}

// Remarks is a list of errors or warnings about an uploaded workbook. Each identifies a sheet and row. Use
// [Remarks.Lines] to display them.
type Remarks []remark

// add appends an error or warning about the given place in the workbook, formatted from msg and args. Long texts in
// args are truncated in place. It does nothing if r already has the same remark, or has more than maxRemarks remarks.
func (r *Remarks) add(at place, msg i18n.Msg, args ...any) {
	if r.isOverfull() {
		return
	}

	for i, arg := range args {
		switch text := arg.(type) {
		case string:
			args[i] = shorten(text, maxQuoted)
		case i18n.Text:
			args[i] = i18n.Text{VI: shorten(text.VI, maxDetail), EN: shorten(text.EN, maxDetail)}
		}
	}

	added := remark{at, i18n.T(msg, args...)}
	if !slices.Contains(*r, added) {
		*r = append(*r, added)
	}
}

// isOverfull reports whether r has more remarks than will be displayed. Callers can then stop looking for further
// problems.
func (r Remarks) isOverfull() bool { return len(r) > maxRemarks }

// shorten truncates text to the given number of characters, and appends "…" if it removed anything.
func shorten(text string, letters int) string {
	if start := fmt.Sprintf("%.*s", letters, text); start != text {
		return start + "…"
	}
	return text
}

// texts returns the remarks as messages that begin with their location, sorted by sheet and row. It lists at most
// maxRemarks remarks, and adds a final message if there are more.
func (r Remarks) texts() (texts []i18n.Text) {
	byPlace := func(a, b remark) int { return a.compare(b.place) }
	shown := r[:min(len(r), maxRemarks)]
	for _, each := range slices.SortedStableFunc(slices.Values(shown), byPlace) {
		texts = append(texts, i18n.Join([]i18n.Text{each.text(), each.message}, ": "))
	}
	if r.isOverfull() {
		texts = append(texts, i18n.T("the list is incomplete; only the first %d items are shown", maxRemarks))
	}
	return texts
}

// Lines formats the remarks for display in the given language, one per line, sorted by sheet and row. It lists at most
// 100 remarks, and adds a final line if there are more.
func (r Remarks) Lines(lang i18n.Lang) (lines []string) {
	for _, text := range r.texts() {
		lines = append(lines, text.In(lang))
	}
	return lines
}

// refusal returns the errs.ErrInvalid with which to reject a workbook that has the errors in r. The message has a
// heading, and then one line for each error.
func (r Remarks) refusal() error {
	heading := i18n.T("nothing was loaded; correct the following, and load the workbook again")
	return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Join(slices.Insert(r.texts(), 0, heading), "\n")}
}
