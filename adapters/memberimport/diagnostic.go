package memberimport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on what is said about one upload.
const (
	maxRemarks = 100
	maxQuoted  = 200  // letters of a cell or a name
	maxDetail  = 1000 // letters of a text that may quote several cells, such as an error of the engine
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

func (p place) compare(other place) int {
	return cmp.Or(cmp.Compare(p.sheet, other.sheet), p.line-other.line)
}

// remark is what is wrong at a place, with its remedy.
type remark struct {
	place
	message i18n.Text
}

// Remarks are errors or warnings, each with its sheet, row and remedy.
type Remarks []remark

// add keeps a remark, unless it is a repetition or there are too many. It shortens the texts among args.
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

// isOverfull reports whether there are more remarks than are shown, so that it is useless to look for others.
func (r Remarks) isOverfull() bool { return len(r) > maxRemarks }

// shorten cuts a text after a number of letters.
func shorten(text string, letters int) string {
	if start := fmt.Sprintf("%.*s", letters, text); start != text {
		return start + "…"
	}
	return text
}

// texts returns the remarks in the order of the rows.
func (r Remarks) texts() (texts []i18n.Text) {
	byPlace := func(a, b remark) int { return a.compare(b.place) }
	shown := r[:min(len(r), maxRemarks)]
	for _, each := range slices.SortedStableFunc(slices.Values(shown), byPlace) {
		texts = append(texts, i18n.Join([]i18n.Text{each.text(), each.message}, ": "))
	}
	if r.isOverfull() {
		texts = append(texts, i18n.T("there are more; only %d are listed", maxRemarks))
	}
	return texts
}

// Lines returns one line for each remark, in the order of the rows. After 100, a last line says that there are more.
func (r Remarks) Lines(lang i18n.Lang) (lines []string) {
	for _, text := range r.texts() {
		lines = append(lines, text.In(lang))
	}
	return lines
}

// refusal returns the error for a workbook that has these faults. Its message has a line for each.
func (r Remarks) refusal() error {
	heading := i18n.T("nothing was loaded; correct the following, and load the workbook again")
	return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Join(slices.Insert(r.texts(), 0, heading), "\n")}
}
