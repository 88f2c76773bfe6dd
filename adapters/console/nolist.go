package console

import (
	"io"

	"github.com/motcua/motcua/engine/i18n"
)

// UnreadableFile is a file that was given for a list of dossiers and is none.
type UnreadableFile struct {
	File    string
	Columns []string  // what stands where headings would; none if there is no table
	Reason  i18n.Text // said where there are no columns to show
}

// RenderUnreadable writes the page that stands where the morning would: what was found,
// what is needed, and how to point at a column that was not known.
func RenderUnreadable(w io.Writer, u UnreadableFile, l i18n.Lang) error {
	return execute(w, "nolist.html", l, struct {
		File, Why string
		Columns   []string
	}{u.File, u.Reason.In(l), u.Columns})
}
