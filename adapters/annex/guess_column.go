package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

//i18n:keep vocabulary
var (
	// timeWords matches the Vietnamese for "time" or "time limit" anywhere in a text. timeHeading matches the title of
	// a column of time limits, which has those words near its start.
	timeWords   = pattern(`(?i)thời (?:gian|hạn)`)
	timeHeading = pattern(`(?i)^.{0,21}thời (?:gian|hạn)`)
	// leadingAmount matches a cell that begins with a duration, such as "2 ngày" (2 days).
	leadingAmount = pattern(`(?i)^(?:` + numberForm + `) ?(?:\([^\d()]+\) ?)?(?:ngày|giờ|phút|tháng)`)
)

// isHeading reports whether a row seems to be the header row of a table of steps, given its non-empty cells. A header
// row has at least three cells, one of which is the title of a time column. It contains no step label, number or
// duration, and does not begin with the word for "total".
func isHeading(texts []string) bool {
	if len(texts) < 3 || !slices.ContainsFunc(texts, timeHeading().MatchString) {
		return false
	}
	isOfStep := func(text string) bool { return stepLabel().MatchString(text) || isTime(text) }
	return !totalWords().MatchString(texts[0]) && !slices.ContainsFunc(texts, isOfStep)
}

// isTime reports whether cell is a bare number or begins with a duration, such as "2 ngày" (2 days).
func isTime(cell string) bool {
	return bareNumber().MatchString(cell) || leadingAmount().MatchString(cell)
}

// guessHeadings finds the tables' header rows among the unclassified rows, and sets their kind to KindHeading. It also
// gives each header row a Key, by which a later import recognises the row. It reports whether the worksheet has any
// header row.
func (w *Worksheet) guessHeadings() (found bool) {
	for i := range w.Rows {
		current := &w.Rows[i]
		if current.Kind == "" && isHeading(current.filled()) {
			current.Kind = KindHeading
		}
		if current.Kind != KindHeading {
			continue
		}

		found = true
		// The next row may hold subheadings, so merge them into this header. Skip that if the row already has a kind,
		// because an earlier import has then processed it.
		if i+1 < len(w.Rows) && w.Rows[i+1].Kind == "" {
			current.joinSubheadings(&w.Rows[i+1])
		}
		if current.Key == "" { // keep an existing key, so that a later import finds the row even after corrections
			current.Key = headingKey(current)
		}
	}
	return found
}

// joinSubheadings flattens a two-row table header into its upper row, r. In such a header, one cell about the time
// limit spans several columns, and the row below names each column. For example, "Time (days)" above "Normal" and
// "Remote" becomes "Time (days) – Normal" and "Time (days) – Remote". Both texts are kept, because either can give the
// unit.
//
// It clears the cells of the lower row that repeat the header. If the lower row is not part of the header, it changes
// nothing.
func (r *Row) joinSubheadings(below *Row) {
	first := slices.IndexFunc(r.Cells, timeHeading().MatchString)
	// Subheadings would start directly under the header cell that mentions time. That cell may be missing if the user
	// marked the header row by hand.
	if first < 0 || below.Cell(first) == "" {
		return
	}
	// A cell that spans several columns has its text in the first column, and leaves the others empty.
	end := first + 1
	for r.Cell(end) == "" && below.Cell(end) != "" {
		end++
	}
	// A single column needs no subheadings, and a row that contains durations is a data row.
	if end == first+1 || slices.ContainsFunc(below.Cells[first:end], isTime) {
		return
	}

	// Outside the time columns, a row of subheadings is empty or repeats the merged header cells. Any other text means
	// that this is a data row.
	for column, text := range below.Cells {
		isSpanned := first <= column && column < end
		if !isSpanned && text != "" && text != r.Cell(column) {
			return
		}
	}

	spanning := r.Cells[first]
	r.Cells = slices.Concat(r.Cells, make([]string, max(end-len(r.Cells), 0)))
	for column := first; column < end; column++ {
		r.Cells[column] = cleanCell(spanning + " – " + below.Cells[column])
	}

	// Clear the repeated cells, because otherwise the row would be mistaken for a step.
	clear(below.Cells[:first])
	clear(below.Cells[end:])
}

// headingKey returns a hash of the words in each column of a header row, ignoring case, accents and punctuation. The
// importer uses it to recognise the same header in other tables and in later imports.
func headingKey(heading *Row) string {
	var folded []string
	for _, text := range trimCells(heading.Cells) {
		folded = append(folded, i18n.Fold(text))
	}
	return keyOf(strings.Join(folded, "|"))
}

// guessColumns guesses what each table column contains, such as the step number, the task or the time limit. It records
// the guess in a new row of KindColumns under each header row that lacks one. Identical header rows get the same guess,
// based on all their tables. It also removes rows of KindColumns that are not under a header row.
func (w *Worksheet) guessColumns() {
	samples := w.samples()

	var rows []Row
	for i, current := range w.Rows {
		// A row of KindColumns loses its header row if the user deletes the header row or changes its kind.
		isStray := current.Kind == KindColumns && (i == 0 || w.Rows[i-1].Kind != KindHeading)
		if !isStray {
			rows = append(rows, current)
		}
		if current.Kind != KindHeading || w.hasColumnsUnder(i) {
			continue
		}

		sample := samples[headingKey(&current)]
		if sample.meanings == nil {
			sample.guessMeanings()
		}
		rows = append(rows, Row{Line: current.Line, Kind: KindColumns, Cells: slices.Clone(sample.meanings)})
	}
	w.Rows = rows
}

// sample is a table's header row together with data rows, from which the importer guesses what each column contains.
type sample struct {
	heading  *Row
	rows     []*Row   // rows with at least three non-empty cells, from all tables with this header
	meanings []string // the guess for each column; nil until guessMeanings is called
}

// maxSample is the maximum number of rows that are examined to guess what a table's columns mean. More rows would take
// longer, and would hardly change the guess.
const maxSample = 2000

// samples groups the worksheet's data rows by their header row, for guessing what each column contains. The map is
// keyed by headingKey, so tables with identical headers share one sample.
func (w *Worksheet) samples() map[string]*sample {
	samples := map[string]*sample{}
	var current *sample
	for i := range w.Rows {
		r := &w.Rows[i]
		switch {
		case r.Kind == KindHeading:
			key := headingKey(r)
			if samples[key] == nil {
				samples[key] = &sample{heading: r}
			}
			current = samples[key]
		case current == nil, r.Kind == KindColumns, len(current.rows) == maxSample:
		case len(r.filled()) >= 3:
			current.rows = append(current.rows, r)
		}
	}
	return samples
}

// share returns the fraction of the sampled rows, from 0 to 1, whose cell in the given column is not empty and passes
// the given test.
func (s *sample) share(column int, test func(string) bool) float64 {
	passed := 0
	for _, r := range s.rows {
		if text := r.Cell(column); text != "" && test(text) {
			passed++
		}
	}
	return float64(passed) / float64(max(len(s.rows), 1))
}

// guessMeanings guesses what each table column contains, and stores the result in s.meanings. It recognises time
// columns by their titles. It recognises the columns for the step number, responsible person and task by their
// contents.
func (s *sample) guessMeanings() {
	width := len(trimCells(s.heading.Cells))
	for _, r := range s.rows {
		width = max(width, len(trimCells(r.Cells)))
	}
	s.meanings = slices.Repeat([]string{MeansNothing}, width)

	// No column title mentions time, as can happen if the user marked the header row by hand. Find the time column by
	// its contents.
	if !slices.ContainsFunc(s.heading.Cells, timeHeading().MatchString) {
		s.guessUnnamedTime()
	}

	var full []int // unclassified columns that have text in most rows
	for column := range width {
		filled := s.share(column, func(string) bool { return true })
		switch {
		// Keep the column that guessUnnamedTime has chosen, because its numbers could be mistaken for step numbers.
		case s.meanings[column] == MeansTime:
		case s.isUnderTimeHeading(column):
			s.guessTime(column)
		case s.share(column, isLabel) > 0.6*filled:
			// Compare with the non-empty cells only, because many rows may have no number.
			s.meanings[column] = MeansNumber
		case filled > 0.5:
			full = append(full, column)
		}
	}
	s.guessActorsAndDuty(full)
}

// guessUnnamedTime finds the column of time limits in a table whose header does not identify one. It marks the
// rightmost column in which most cells are numbers or durations, if there is such a column.
func (s *sample) guessUnnamedTime() {
	for column := range slices.Backward(s.meanings) {
		if s.share(column, isTime) > 0.5 {
			s.meanings[column] = MeansTime
			return
		}
	}
}

// isUnderTimeHeading reports whether the title of column refers to a time limit. An untitled column of durations uses
// the title to its left, because one title can span two columns.
func (s *sample) isUnderTimeHeading(column int) bool {
	if s.heading.Cell(column) == "" && column > 0 && s.share(column, isTime) > 0.5 {
		column--
	}
	return timeHeading().MatchString(s.heading.Cell(column))
}

// guessTime decides which time limits a column holds, because a table can have several columns of them. Call it for
// each column whose title mentions time, from left to right.
//
// The first such column holds the default limits. Some tables print the limits before and after the government
// shortened them, so a later column with shorter limits becomes the default instead. Any other later column of
// durations is assumed to hold the limits for remote communes.
func (s *sample) guessTime(column int) {
	first := slices.Index(s.meanings, MeansTime)
	switch {
	case first < 0:
		s.meanings[column] = MeansTime
	case s.share(column, isTime) <= 0.3: // the column holds remarks rather than limits
	case s.hasShorterLimits(column, first):
		s.meanings[first] = MeansNothing
		s.meanings[column] = MeansTime
	default:
		meaning := MeansTime + ":remote"
		if slices.Contains(s.meanings, meaning) {
			meaning = fmt.Sprint(meaning, "_", column+1)
		}
		s.meanings[column] = meaning
	}
}

// hasShorterLimits compares the time limits in two columns, row by row. It reports whether the first column's limit is
// shorter more often than it is longer. Rows in which either limit is zero are ignored, because zero means that no
// separate limit applies.
func (s *sample) hasShorterLimits(column, other int) bool {
	otherUnit := unitOfHeading(s.heading.Cell(other))
	unit := cmp.Or(unitOfHeading(s.heading.Cell(column)), otherUnit)

	balance := 0
	for _, r := range s.rows {
		minutes := readLimit(r.Cell(column), unit).counted
		otherMinutes := readLimit(r.Cell(other), otherUnit).counted
		if minutes > 0 && otherMinutes > 0 {
			balance += cmp.Compare(minutes, otherMinutes)
		}
	}
	return balance < 0
}

// guessActorsAndDuty guesses which columns say who does a step (the actor), and which column describes the task (the
// duty). It chooses among the given columns, which have no meaning yet and have text in most rows.
//
// The column that most often names a job title or office is an actor column. So is any column that does so in over 80%
// of rows, because a table may list the person and the office separately. The first remaining column is the duty.
func (s *sample) guessActorsAndDuty(full []int) {
	shares := map[int]float64{}
	for _, column := range full {
		shares[column] = s.share(column, namesActor)
	}
	byShare := func(a, b int) int { return cmp.Compare(shares[a], shares[b]) }

	for _, column := range full {
		switch {
		case column == slices.MaxFunc(full, byShare), shares[column] > 0.8:
			s.meanings[column] = MeansActor
		case !slices.Contains(s.meanings, MeansDuty):
			s.meanings[column] = MeansDuty
		}
	}
}

// emptyMergedCells ensures that a time limit in a cell that spans several rows is counted only once. Reading a document
// copies such a merged cell into each of its rows, and emptyMergedCells clears the copies. It keeps them in the columns
// for who does a step and what the task is, because those apply to every row.
//
// merged has a bitmask for each row of the document. Bit i is set if cell i is merged with the cell above. The slice is
// nil for a saved worksheet, which has no merged cells.
func (w *Worksheet) emptyMergedCells(merged []uint32) {
	var heading, columns Row
	for i := 0; i < len(w.Rows) && len(merged) > 0; i++ {
		current := &w.Rows[i]
		if current.Kind == KindColumns { // the importer added this row, so merged has no element for it
			heading = w.Rows[i-1]
			columns = *current
			continue
		}

		for column, text := range current.Cells {
			isMerged := merged[0]&(1<<column) != 0
			meaning := columns.Cell(column)
			// Keep a copy of the person or the task, unless it repeats the column's title. That happens when a header
			// cell spans down into a row of subheadings. A header row keeps all its cells, because they name the
			// columns.
			applies := (meaning == MeansActor || meaning == MeansDuty) && text != heading.Cell(column)
			if isMerged && !applies && current.Kind != KindHeading {
				current.Cells[column] = ""
			}
		}
		merged = merged[1:]
	}
}
