package annex

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// This file has the limits that keep a hostile file within bounded memory and time. Package officefile bounds the
// unpacking. From there on, the work is in proportion to the rows and the text, except within one table, whose rows
// are tried against each other.

// Limits on a file. A province's 2,000 procedures in one annex would stay within them.
const (
	maxRows       = 50_000
	maxTables     = 5000
	maxColumns    = 32       // the others are ignored
	maxCell       = 4000     // letters; the rest is cut off
	maxText       = 16 << 20 // bytes in all cells together
	maxLine       = 1 << 20  // bytes in a line of delimited text
	maxSeparators = 1 << 20  // in delimited text
)

// Limits on a table.
const (
	// maxTableRows is far above what a procedure of maxSteps has, with its phases, notes and repeated headings.
	maxTableRows = 300
	// maxClosingNotes is how many of the notes at the end of a table belong to it. Pages of forms may follow an annex.
	maxClosingNotes = 50
)

// Limits on a report.
const (
	// maxListed is how many parts that are left out, and how many questions, [Report.Text] lists.
	maxListed = 100
	// maxReason is the most letters of a reason, which may be an error of the compiler that quotes whole cells.
	maxReason = 1000
)

// isTooLong reports whether a table has so many rows that it is left out, without a look at them.
func (t *table) isTooLong() bool { return len(t.rows) > maxTableRows }

// dropDistantNotes ends a table at most maxClosingNotes rows after the last that is no note or heading.
func (t *table) dropDistantNotes() {
	t.rows = t.rows[:min(len(t.rows), t.ownEnd()+maxClosingNotes)]
}

// checkTextSize refuses delimited text that would take too much memory to split.
func checkTextSize(text string) error {
	if strings.Count(text, "\n") > maxRows {
		return officefile.ErrLarge
	}
	for line := range strings.Lines(text) {
		if len(line) > maxLine {
			return officefile.ErrLarge
		}
	}

	// The length of a line does not bound the cells of a row, which quoted line ends can carry through the whole file.
	for _, separator := range separators {
		if strings.Count(text, string(separator)) > maxSeparators {
			return officefile.ErrLarge
		}
	}
	return nil
}

// textBudget counts bytes of text. The size of a file does not bound them, because some of its text is repeated, as
// that of a merged cell is in each of its rows.
type textBudget int

// spend adds some texts. It returns an error once there are more than maxText bytes.
func (b *textBudget) spend(texts []string) error {
	for _, text := range texts {
		*b += textBudget(len(text))
	}
	if *b > maxText {
		return officefile.ErrLarge
	}
	return nil
}

// checkBookSize refuses a file with too many rows or too much text in all its sheets together, including hidden ones.
func checkBookSize(book *officefile.Book) error {
	rows := 0
	var budget textBudget
	for _, sheet := range book.Sheets {
		rows += len(sheet.Rows)
		if rows > maxRows {
			return officefile.ErrLarge
		}
		for _, r := range sheet.Rows {
			if err := budget.spend(r.Cells); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkTables refuses too many tables, and tables that share too much text. A shared row is read again for each table,
// and copied into each procedure.
func checkTables(tables []*table) error {
	if len(tables) > maxTables {
		return i18n.NewError("the file has more than %d tables; split it into several", maxTables)
	}

	var budget textBudget
	for _, t := range tables {
		for _, shared := range t.outsideRows() {
			if err := budget.spend(slices.Concat(shared.Cells, []string{shared.Key, shared.Issues})); err != nil {
				return err
			}
		}
	}
	return nil
}

// outsideRows returns the rows outside a table on which it depends: its parents, their headings and its own, and the
// actor of each row that has one.
func (t *table) outsideRows() []*entry {
	shared := slices.Clone(t.parents)
	for _, e := range slices.Concat(t.parents, []*entry{t.title}) {
		if e.heading != nil {
			shared = append(shared, e.heading, e.heading.columns)
		}
	}
	for _, e := range t.rows {
		if actor := t.actorOf(e); actor != nil {
			shared = append(shared, actor)
		}
	}
	return shared
}
