package annex

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file and the guess_*.go files are the first stage of the import, which guesses what each row and column means.
// Apart from time units and job titles, they deliberately recognise only a few Vietnamese words. If they misread a
// layout, the user corrects the worksheet; do not add a keyword for each new layout.

// guess fills in what is missing from the worksheet: the kind of each row, the meaning of each column, who does each
// step, and which step signs the result. It keeps the row kinds that the user has set. It returns an error if the
// tables exceed the size limits.
//
// The catalogue holds the user's corrections from earlier imports, which override the guesses. The merged parameter
// flags the merged cells in each row of a newly read document (see row.merged), and is nil for a saved worksheet. The
// level parameter is the level of government, or "" to infer it.
func (w *Worksheet) guess(merged []uint32, catalogue Catalogue, level string) error {
	catalogue.reuseHeadings(w)
	if !w.guessHeadings() {
		return nil // leave the rows without kinds, so that they are guessed after the user marks a header row
	}
	w.guessColumns()
	catalogue.reuseColumns(w)
	w.emptyMergedCells(merged)

	guesser := newGuesser(w)
	entries := w.entries()
	guesser.guessKeys(entries)
	guesser.guessStepsAndTotals(entries)
	guesser.guessTitles(entries)
	catalogue.reuseTitles(w)

	// Work out the role of each actor first, because guessRows needs to know which steps are done at the front desk.
	guesser.addActors(entries)
	catalogue.reuseActors(w)

	tables := w.structure(level).tables
	if err := checkTables(tables); err != nil {
		return err
	}
	guesser.guessRows(tables)
	catalogue.reuseRows(w, level)

	// Add actors again, because more rows may have become steps.
	w.addActors(w.entries())
	for _, t := range w.structure(level).tables {
		t.completeWaits()
		t.completeDecision()
	}
	return nil
}

// guesser guesses the kind (title, step, note and so on) of each worksheet row that has none. It makes several passes.
// A later pass may revise an earlier guess, but never changes a kind that the user has set.
type guesser struct {
	sheet *Worksheet
	// wasEmpty[i] is true if sheet.Rows[i] had no kind when the guesser was created.
	wasEmpty []bool
}

func newGuesser(sheet *Worksheet) *guesser {
	g := &guesser{sheet: sheet}
	for _, r := range sheet.Rows {
		g.wasEmpty = append(g.wasEmpty, r.Kind == "")
	}
	return g
}

// isOpen reports whether row e has the given kind, and that kind was only guessed. A later pass may revise a guess, but
// not a kind that the user has set.
func (g *guesser) isOpen(e *entry, kind Kind) bool { return e.Kind == kind && g.wasEmpty[e.index] }

// guessKeys sets the Key of each newly imported row to a hash of its words and time limits. A later import uses the key
// to recognise the row, even if the user has corrected its text. Rows that the user added (Line is 0) get no key.
func (g *guesser) guessKeys(entries []*entry) {
	for _, e := range entries {
		if !g.wasEmpty[e.index] || e.Line == 0 || e.Key != "" {
			continue
		}

		// Keep the punctuation in time limits, because "0,5" differs from "05".
		parts := []string{i18n.Fold(unnumbered(e.duty)), actorKey(e.actor), e.time()}
		if !e.isParagraph() {
			for _, class := range e.heading.classes() {
				parts = append(parts, e.times[class])
			}
		}
		e.Key = keyOf(strings.ToLower(strings.Join(parts, "|")))
	}
}

// keyOf returns a short hash of text. The hash starts with a letter, so that spreadsheets do not treat it as a number.
func keyOf(text string) string {
	hash := sha256.Sum256([]byte(text))
	return "k" + hex.EncodeToString(hash[:4])
}

// totalWords matches a cell that begins with "tổng" or "cộng", which both mean "total".
//
//i18n:keep vocabulary
var totalWords = pattern(`(?i)^[^\pL\pN]*(?:tổng|cộng)(?:\PL|$)`)

// isTotal reports whether a row seems to state the total time, given its non-empty cells. The word for "total" can be
// in the first or second cell, because a row number or the duration may come first.
func isTotal(texts []string) bool {
	return slices.ContainsFunc(texts[:min(len(texts), 2)], totalWords().MatchString)
}

// guessStepsAndTotals makes a first guess at the kind of each row that has none:
//
//   - A row whose owner says what the case waits for is a wait.
//   - A row that begins with "tổng" (total) is a total, unless it is clearly a step.
//   - A row that says who does the work (the actor), or has a label such as "Bước 1" (step 1), is a step.
//   - Any other row is a note, which later passes may reclassify.
func (g *guesser) guessStepsAndTotals(entries []*entry) {
	for _, e := range entries {
		if e.Kind != "" {
			continue
		}

		// A step's task can also begin with "tổng", as in "Tổng hợp ý kiến" (collate opinions). Unrecognised text in
		// the actor column does not prove that the row is a step, because a total row may have its caption or duration
		// there.
		namesSomebody := e.actor != "" && !totalWords().MatchString(e.actor)
		switch {
		case e.Owner == forApplicant, e.Owner == forDate:
			e.Kind = KindWait
		case e.heading == nil, e.isPageFurniture():
			// Rows above the first header row have no columns to read, and page or column numbers are not steps.
			e.Kind = KindNote
		case isTotal(e.filled()) && !e.hasLabel && !(namesSomebody && namesActor(e.actor)):
			e.Kind = KindTotal
		case e.actor != "", e.hasLabel && len(e.filled()) > 1:
			// A label needs a second cell, because a lone cell such as "Bước 1: Nhận" has no actor or time limit.
			e.Kind = KindStep
		default:
			e.Kind = KindNote
		}
	}
}

// guessTitles finds the rows that are procedure titles, and changes their kind from KindNote to KindTitle. A new
// procedure may begin wherever the step numbering restarts, so it searches the rows just before each such step.
func (g *guesser) guessTitles(entries []*entry) {
	hasTitlesInside := slices.ContainsFunc(entries, isTitleInside)

	var previous *entry // the previous step, or nil
	start := 0          // the index of the first row after that step
	for i, e := range entries {
		if e.Kind != KindStep {
			continue
		}

		gap := entries[start:i]
		if startsAgain(e, previous, gap) {
			for _, title := range titlesAmong(gap, hasTitlesInside, previous == nil) {
				if g.isOpen(title, KindNote) {
					title.Kind = KindTitle
				}
			}
		}
		previous = e
		start = i + 1
	}

	// The last table may have a title but no steps. Mark that title too, so that the report lists it as left out.
	// Accept only a numbered title, because nothing else distinguishes it from the closing lines of the annex.
	rest := entries[start:]
	if slices.ContainsFunc(rest, func(e *entry) bool { return e.Kind == KindHeading || isTitleInside(e) }) {
		for _, title := range titlesAmong(rest, hasTitlesInside, previous == nil) {
			if g.isOpen(title, KindNote) && title.number != "" {
				title.Kind = KindTitle
			}
		}
	}
}

// mayBeTitle reports whether e is a candidate in the search for a procedure's title. Rows already marked as titles are
// included, so that the search does not choose a neighbouring note as a second title.
func mayBeTitle(e *entry) bool { return e.Kind == KindNote || e.Kind == KindTitle }

// isTitleInside reports whether a row looks like a procedure title that is printed inside the table, rather than above
// it. Such a row has a number and a text in separate cells, but has not been classified as a step.
func isTitleInside(e *entry) bool {
	isRowOfTable := !e.isParagraph() && len(e.filled()) > 1 && !e.isPageFurniture()
	return mayBeTitle(e) && isRowOfTable && e.duty != "" && beginsWithDigit(e.number)
}

// startsAgain reports whether a step in an imported table may be the first step of a new procedure. That is so if:
//
//   - it is numbered 1; or
//   - there is no previous step; or
//   - neither it nor the previous step is numbered, and something other than notes lies between them, such as a total.
//
// gap holds the rows between the two steps.
func startsAgain(step, previous *entry, gap []*entry) bool {
	if previous == nil || step.number == "1" {
		return true
	}
	divides := func(e *entry) bool { return e.Kind != KindNote }
	return step.number == "" && previous.number == "" && slices.ContainsFunc(gap, divides)
}

// titlesAmong returns those of the given rows that seem to be procedure titles. An imported document can hold many
// procedures, each with numbered steps and often a last row with the total time. The given rows come just before the
// step numbering restarts. The result can be empty, because numbering can also restart within one procedure.
//
// Titles are printed either above a table or as rows inside it; hasTitlesInside is true if the document has any inside.
// isFirst is true if the rows come before the document's first step.
func titlesAmong(gap []*entry, hasTitlesInside, isFirst bool) []*entry {
	var above []*entry // the candidates above the last header row in the gap
	for i, e := range slices.Backward(gap) {
		if e.Kind == KindHeading {
			above = filter(gap[:i], mayBeTitle)
			break
		}
	}
	isNumbered := func(e *entry) bool { return e.number != "" }
	followsTotal := slices.ContainsFunc(gap, func(e *entry) bool { return e.Kind == KindTotal })

	inside := filter(gap, isTitleInside)
	switch {
	case len(inside) > 0:
		// The titles inside the table may be only those of variants, such as 2.1 and 2.2. Also return their parent,
		// title 2, if it stands above the table.
		isParent := func(e *entry) bool { return isNumbered(e) && strings.HasPrefix(inside[0].number, e.number+".") }
		return append(inside, filter(above, isParent)...)

	// Look for titles above the header row. If the document prints its titles inside the tables, text above a header
	// row usually comes from a page break. In such a document, look there only before the first step or after a total.
	case len(above) > 0 && (!hasTitlesInside || isFirst || followsTotal):
		// Several numbered lines can all be titles, as with a procedure and its first variant. Unnumbered lines show no
		// such nesting, so choose at most one.
		if numbered := filter(above, isNumbered); len(numbered) > 0 {
			return numbered
		}
		names := filter(above, (*entry).mayNameProcedure)
		return likeliestTitle(names)

	// A total ended the previous procedure, and the next procedure follows under the same header row. Its title is a
	// numbered text that is alone in its row.
	case !hasTitlesInside && followsTotal:
		return filter(gap, func(e *entry) bool { return mayBeTitle(e) && isNumbered(e) && len(e.filled()) == 1 })
	}
	return nil
}

// likeliestTitle chooses a procedure's title from the candidate lines above its table. It returns a slice of one row,
// or an empty slice if there are no candidates.
//
// It prefers the first line that has lower-case letters. If that line is only a serial number, such as "Procedure no.
// 11", it prefers a line labelled "Tên thủ tục:" (procedure name). If all lines are in capitals, it chooses the last.
func likeliestTitle(names []*entry) []*entry {
	first := slices.IndexFunc(names, (*entry).hasLowerCase)
	if first < 0 {
		return names[max(len(names)-1, 0):]
	}

	if labelled := filter(names, (*entry).isLabelledName); len(labelled) > 0 && names[first].isSerial() {
		return labelled[:1]
	}
	return names[first : first+1]
}

// mayNameProcedure reports whether the row's text could be a procedure's title. It rules out page numbers, remarks in
// parentheses, and lines that begin with the words for a time limit.
func (e *entry) mayNameProcedure() bool {
	statesTime := timeWords().MatchString(firstWords(strings.TrimLeft(e.duty, "-+*• "), 2))
	return !e.isPageFurniture() && !strings.HasPrefix(e.duty, "(") && !statesTime
}

// hasLowerCase reports whether the row's text has any lower-case letters. Lines in capitals usually name the annex or a
// section rather than a procedure.
func (e *entry) hasLowerCase() bool { return e.duty != strings.ToUpper(e.duty) }

// filter returns a new slice of the items for which test returns true.
func filter[T any](items []T, test func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !test(item) })
}

// addActors calls [Worksheet.addActors], which inserts rows that suggest a role for each person named in the steps. It
// keeps g.wasEmpty parallel to the worksheet's rows.
func (g *guesser) addActors(entries []*entry) {
	at, count := g.sheet.addActors(entries)
	g.wasEmpty = slices.Insert(g.wasEmpty, at, make([]bool, count)...)
}

// addActors inserts a KindActor row for each actor that has none yet. An actor is the imported table's wording for who
// does a step. The row suggests an office and a role, so that the user can correct them once for all of the actor's
// steps. addActors returns where it inserted the rows, and how many.
//
// The entries must come from w.entries. They point into w.Rows, so they are invalid after the call.
func (w *Worksheet) addActors(entries []*entry) (at, count int) {
	isListed := map[string]bool{"": true} // a step without an actor needs no row
	for _, r := range w.Rows {
		if r.Kind == KindActor {
			isListed[actorKey(r.Cell(0))] = true
		}
	}

	var added []Row
	var proposals []proposal // parallel to added
	for _, e := range entries {
		key := actorKey(e.actor)
		if !e.isWork() || isListed[key] {
			continue
		}
		isListed[key] = true

		proposals = append(proposals, propose(e.actor))
		added = append(added, Row{Line: e.Line, Key: keyOf(key), Kind: KindActor, Cells: []string{cleanCell(e.actor)}})
	}

	spellOut(proposals)
	for i, proposed := range proposals {
		added[i].At = proposed.at
		added[i].Owner = proposed.owner
	}

	// Insert the new rows after the existing actor rows, which are at the top of the worksheet.
	for at < len(w.Rows) && w.Rows[at].Kind == KindActor {
		at++
	}
	w.Rows = slices.Insert(w.Rows, at, added...)
	return at, len(added)
}
