package annex

import (
	"slices"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// This file has the limits that stop a malicious file from using unbounded memory or time. Package officefile limits
// the cost of unpacking. After that, the cost is proportional to the number of rows and the amount of text. The
// exception is the rows of one table, which are compared with each other.

// Limits on the size of an imported file. They allow an annex that contains all 2,000 procedures of a province.
const (
	maxRows    = 50_000
	maxTables  = 5000
	maxColumns = 32       // further columns are ignored
	maxCell    = 4000     // characters; longer cells are truncated
	maxText    = 16 << 20 // bytes in all cells together
)

// Limits on the table of one procedure.
const (
	// maxTableRows is the maximum number of rows in a table. It is far more than the limit on steps, to leave room for
	// subheadings, notes and repeated header rows.
	maxTableRows = 300
	// maxClosingNotes is the number of rows of notes that are kept at the end of a table. The limit is needed because
	// pages of blank forms can follow the last table.
	maxClosingNotes = 50
)

// Limits on the size of a [Report].
const (
	// maxListed is the maximum length of the lists of skipped parts and of questions in [Report.Text].
	maxListed = 100
	// maxReason is the maximum length of LeftOut.Why, in characters. The reason can be a compiler error that quotes
	// whole cells.
	maxReason = 1000
)

// isTooLong reports whether t has too many rows to be imported.
func (t *table) isTooLong() bool { return len(t.rows) > maxTableRows }

// dropDistantNotes truncates the notes and header rows at the end of t to maxClosingNotes rows. Pages of blank forms
// can follow the last table of an annex, and would otherwise make that table too long to import.
func (t *table) dropDistantNotes() {
	t.rows = t.rows[:min(len(t.rows), t.ownEnd()+maxClosingNotes)]
}

// textBudget counts the bytes of text that an import has processed, to enforce maxText. Limiting the file size is not
// enough, because some text is duplicated: a merged cell, for example, is copied into each row that it spans.
type textBudget int

// spend adds the lengths of texts to the count. It returns an error if the count then exceeds maxText.
func (b *textBudget) spend(texts []string) error {
	for _, text := range texts {
		*b += textBudget(len(text))
	}
	if *b > maxText {
		return officefile.ErrLarge
	}
	return nil
}

// checkBookSize returns an error if book has too many rows or too much text in total. Hidden sheets count too.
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

// checkTables returns an error if there are too many tables, or if the rows that they share contain too much text. A
// shared row, such as a common header, counts once for each table, because it is copied into each generated procedure.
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

// outsideRows returns the rows elsewhere in the worksheet that are needed to interpret t. Other tables may use the same
// rows, and the result can contain duplicates. The rows are:
//
//   - the titles of the sections that contain t
//   - the column headers that apply to those titles and to t's title
//   - the KindActor rows, which give the office and role for t's steps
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
