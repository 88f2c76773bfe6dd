package annex

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file and the other guess_*.go are the first half of the import. Besides the units of time and the dictionary of
// actors, they know only a few words. A layout that they get wrong is corrected in the worksheet: it gets no new word.

// guess completes a worksheet. It gives a kind to each row without one, and adds the missing meanings, actors and
// deciding steps. The rows of the annex keep the kinds that the officer has given. It returns an error if there are too
// many tables, or if they share too much text.
//
// merged is nil, or has row.merged for each row of a worksheet that was just made of an annex. The catalogue's answers
// replace the guesses, and level is as in [Options].
func (w *Worksheet) guess(merged []uint32, catalogue Catalogue, level string) error {
	catalogue.reuseHeadings(w)
	if !w.guessHeadings() {
		return nil // the rows stay without kinds, so that all are guessed once the officer has marked a heading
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

	// guessRows needs the roles, to tell which steps are the desk's.
	guesser.addActors(entries)
	catalogue.reuseActors(w)

	tables := w.structure(level).tables
	if err := checkTables(tables); err != nil {
		return err
	}
	guesser.guessRows(tables)
	catalogue.reuseRows(w, level)

	// A row that has become a step since may name another actor.
	w.addActors(w.entries())
	for _, t := range w.structure(level).tables {
		t.completeWaits()
		t.completeDecision()
	}
	return nil
}

// guesser gives kinds to the rows of a worksheet that had none. Later rules may change what earlier ones have guessed,
// but none changes a kind that the officer has given.
type guesser struct {
	sheet *Worksheet
	// wasEmpty tells, for each row of the sheet, whether it had no kind.
	wasEmpty []bool
}

func newGuesser(sheet *Worksheet) *guesser {
	g := &guesser{sheet: sheet}
	for _, r := range sheet.Rows {
		g.wasEmpty = append(g.wasEmpty, r.Kind == "")
	}
	return g
}

// isOpen reports whether a row is of a kind so far, and may still become another.
func (g *guesser) isOpen(e *entry, kind Kind) bool { return e.Kind == kind && g.wasEmpty[e.index] }

// guessKeys gives a key to each row of the annex that is guessed for the first time.
func (g *guesser) guessKeys(entries []*entry) {
	for _, e := range entries {
		if !g.wasEmpty[e.index] || e.Line == 0 || e.Key != "" {
			continue
		}

		// The times keep their punctuation, which tells "0,5" from "05".
		parts := []string{i18n.Fold(unnumbered(e.duty)), actorKey(e.actor), e.time()}
		if !e.isParagraph() {
			for _, class := range e.heading.classes() {
				parts = append(parts, e.times[class])
			}
		}
		e.Key = keyOf(strings.ToLower(strings.Join(parts, "|")))
	}
}

// keyOf returns a short hash. It begins with a letter, so that no spreadsheet takes it for a number.
func keyOf(text string) string {
	hash := sha256.Sum256([]byte(text))
	return "k" + hex.EncodeToString(hash[:4])
}

// totalWords matches a cell that begins with "tổng" or "cộng".
//
//i18n:keep vocabulary
var totalWords = pattern(`(?i)^[^\pL\pN]*(?:tổng|cộng)(?:\PL|$)`)

// isTotal reports whether a row with these texts begins like a total, possibly after its number or its amount.
func isTotal(texts []string) bool {
	return slices.ContainsFunc(texts[:min(len(texts), 2)], totalWords().MatchString)
}

// guessStepsAndTotals makes each row without a kind a total, a step or a note. A step names an actor or has a label.
func (g *guesser) guessStepsAndTotals(entries []*entry) {
	for _, e := range entries {
		if e.Kind != "" {
			continue
		}

		// The duty of a step may begin like a total, as "Tổng hợp ý kiến" does, so a label or a recognised actor
		// prevails. Other text in the column of actors does not: a total may have its own words or its amount there.
		namesSomebody := e.actor != "" && !totalWords().MatchString(e.actor)
		switch {
		case e.heading == nil, e.isPageFurniture():
			// Above the first heading no column has a meaning, and the numbers of a page or of the columns name nobody.
			e.Kind = KindNote
		case isTotal(e.filled()) && !e.hasLabel && !(namesSomebody && namesActor(e.actor)):
			e.Kind = KindTotal
		case e.actor != "", e.hasLabel && len(e.filled()) > 1:
			// A label needs a second cell: alone in its row, a text such as "Bước 1: Nhận" has no actor and no time.
			e.Kind = KindStep
		default:
			e.Kind = KindNote
		}
	}
}

// guessTitles finds the titles among the notes before each step that starts the numbering again.
func (g *guesser) guessTitles(entries []*entry) {
	hasTitlesInside := slices.ContainsFunc(entries, isTitleInside)

	var previous *entry // the last step so far
	start := 0          // of the rows since that step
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

	// A last table may have lost all its steps: a heading or a title inside the table then follows the last step. Its
	// title is marked too, so that the report names it as left out. With no step after it, only a number tells that
	// title from the closing lines of the annex.
	rest := entries[start:]
	if slices.ContainsFunc(rest, func(e *entry) bool { return e.Kind == KindHeading || isTitleInside(e) }) {
		for _, title := range titlesAmong(rest, hasTitlesInside, previous == nil) {
			if g.isOpen(title, KindNote) && title.number != "" {
				title.Kind = KindTitle
			}
		}
	}
}

// mayBeTitle reports whether a row is a note or a title. The titles that are marked already take part in the search, so
// that no note beside one is taken for a second.
func mayBeTitle(e *entry) bool { return e.Kind == KindNote || e.Kind == KindTitle }

// isTitleInside reports whether a row looks like a title within a table: it has a number in a cell of its own, and a
// text, but no actor.
func isTitleInside(e *entry) bool {
	isRowOfTable := !e.isParagraph() && len(e.filled()) > 1 && !e.isPageFurniture()
	return mayBeTitle(e) && isRowOfTable && e.duty != "" && beginsWithDigit(e.number)
}

// startsAgain reports whether a step may be the first of a procedure. gap has the rows since the previous step, which
// may be nil. Where steps have no numbers, a total or a heading between them has to show it.
func startsAgain(step, previous *entry, gap []*entry) bool {
	if previous == nil || step.number == "1" {
		return true
	}
	divides := func(e *entry) bool { return e.Kind != KindNote }
	return step.number == "" && previous.number == "" && slices.ContainsFunc(gap, divides)
}

// titlesAmong returns the titles among the rows before a step that starts the numbering again. It may find none, as
// when the step only begins a phase. hasTitlesInside tells whether any row of the annex passes isTitleInside, and
// isFirst that no step stands before the gap.
func titlesAmong(gap []*entry, hasTitlesInside, isFirst bool) []*entry {
	var above []*entry // the lines above the last heading in the gap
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
		// The table may hold only the cases, while their procedure is named above it.
		isParent := func(e *entry) bool { return isNumbered(e) && strings.HasPrefix(inside[0].number, e.number+".") }
		return append(inside, filter(above, isParent)...)

	// Where the titles stand inside, lines above a heading in the middle of a procedure are only a break of the page.
	// Before the first step and after a total, no procedure is under way.
	case len(above) > 0 && (!hasTitlesInside || isFirst || followsTotal):
		// Several numbered lines may all be titles, as those of a procedure and of its first case are. Lines without
		// numbers show no such nesting, so at most one of them is taken.
		if numbered := filter(above, isNumbered); len(numbered) > 0 {
			return numbered
		}
		names := filter(above, (*entry).mayNameProcedure)
		return likeliestTitle(names)

	// The next procedure goes on under the same heading, and its title is a numbered text that is alone in its row.
	case !hasTitlesInside && followsTotal:
		return filter(gap, func(e *entry) bool { return mayBeTitle(e) && isNumbered(e) && len(e.filled()) == 1 })
	}
	return nil
}

// likeliestTitle returns one of the lines that may name a procedure, or none if there are none.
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

// mayNameProcedure reports whether a line without a number could be a title. A page's number cannot, nor a remark in
// brackets, nor a line that begins by speaking of the time.
func (e *entry) mayNameProcedure() bool {
	statesTime := timeWords().MatchString(firstWords(strings.TrimLeft(e.duty, "-+*• "), 2))
	return !e.isPageFurniture() && !strings.HasPrefix(e.duty, "(") && !statesTime
}

// hasLowerCase reports whether a line is not in capitals, as those that name the annex or a field of work are.
func (e *entry) hasLowerCase() bool { return e.duty != strings.ToUpper(e.duty) }

// filter returns the items that pass a test.
func filter[T any](items []T, test func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !test(item) })
}

// addActors is like [Worksheet.addActors], and keeps g.wasEmpty in step with the rows.
func (g *guesser) addActors(entries []*entry) {
	at, count := g.sheet.addActors(entries)
	g.wasEmpty = slices.Insert(g.wasEmpty, at, make([]bool, count)...)
}

// addActors adds a row with the dictionary's proposal for each actor of a step that has none. It returns where it has
// inserted them, and how many. The entries are those of w, and are out of date afterwards.
func (w *Worksheet) addActors(entries []*entry) (at, count int) {
	isListed := map[string]bool{"": true} // a step that names nobody needs no row
	for _, r := range w.Rows {
		if r.Kind == KindActor {
			isListed[actorKey(r.cell(0))] = true
		}
	}

	var added []Row
	var proposals []proposal // one for each of added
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

	// The actors stand at the top of the worksheet, and the new ones follow those that are there.
	for at < len(w.Rows) && w.Rows[at].Kind == KindActor {
		at++
	}
	w.Rows = slices.Insert(w.Rows, at, added...)
	return at, len(added)
}
