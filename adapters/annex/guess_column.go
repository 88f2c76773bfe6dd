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
	// timeWords matches a text that speaks of a time limit, and timeHeading one that does so near its beginning.
	timeWords   = pattern(`(?i)thời (?:gian|hạn)`)
	timeHeading = pattern(`(?i)^.{0,21}thời (?:gian|hạn)`)
	// leadingAmount matches a cell that begins with a length of time.
	leadingAmount = pattern(`(?i)^(?:` + numberForm + `) ?(?:\([^\d()]+\) ?)?(?:ngày|giờ|phút|tháng)`)
)

// isHeading reports whether a row with these texts names the columns: it has three or more, of which one speaks of the
// time, and none is a number.
func isHeading(texts []string) bool {
	if len(texts) < 3 || !slices.ContainsFunc(texts, timeHeading().MatchString) {
		return false
	}
	isOfStep := func(text string) bool { return stepLabel().MatchString(text) || isTime(text) }
	return !totalWords().MatchString(texts[0]) && !slices.ContainsFunc(texts, isOfStep)
}

// isTime reports whether a cell is a number, or begins with a length of time.
func isTime(cell string) bool {
	return bareNumber().MatchString(cell) || leadingAmount().MatchString(cell)
}

// guessHeadings marks the headings among the rows without a kind, and gives a key to each heading that lacks one. It
// reports whether the worksheet has any heading.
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
		// A heading that was guessed before has its row of KindColumns below it, and is not joined again.
		if i+1 < len(w.Rows) && w.Rows[i+1].Kind == "" {
			current.joinSubheadings(&w.Rows[i+1])
		}
		if current.Key == "" { // a key stays when the cells are corrected, so that the next annex finds the heading
			current.Key = headingKey(current)
		}
	}
	return found
}

// joinSubheadings completes a heading whose cell about the time spans several columns, which the row below names. Each
// of those columns gets both texts, because either may give the unit, and only the lower tells the columns apart.
func (r *Row) joinSubheadings(below *Row) {
	first := slices.IndexFunc(r.Cells, timeHeading().MatchString)
	// A heading that the officer has marked need not speak of the time. Subheadings would begin right under that cell.
	if first < 0 || below.cell(first) == "" {
		return
	}
	// A cell that spans columns has its text only in the first of them, and leaves the others empty.
	end := first + 1
	for r.cell(end) == "" && below.cell(end) != "" {
		end++
	}
	// A single column needs no subheading, and a row with times in these columns is already a row of the table.
	if end == first+1 || slices.ContainsFunc(below.Cells[first:end], isTime) {
		return
	}

	// Elsewhere a row of subheadings is empty, or repeats the cells of the heading that are merged downwards. A row
	// with any other text is taken for a row of the table.
	for column, text := range below.Cells {
		isSpanned := first <= column && column < end
		if !isSpanned && text != "" && text != r.cell(column) {
			return
		}
	}

	spanning := r.Cells[first]
	r.Cells = slices.Concat(r.Cells, make([]string, max(end-len(r.Cells), 0)))
	for column := first; column < end; column++ {
		r.Cells[column] = cleanCell(spanning + " – " + below.Cells[column])
	}

	// With the repeated cells, the row would be taken for a step.
	clear(below.Cells[:first])
	clear(below.Cells[end:])
}

// headingKey returns the same key for headings that have the same words in the same columns.
func headingKey(heading *Row) string {
	var folded []string
	for _, text := range trimCells(heading.Cells) {
		folded = append(folded, i18n.Fold(text))
	}
	return keyOf(strings.Join(folded, "|"))
}

// guessColumns puts a row of KindColumns under each heading that lacks one, and removes such a row from under anything
// else. The rows that it adds under equal headings have the same meanings, guessed from the rows under all of them.
func (w *Worksheet) guessColumns() {
	samples := w.samples()

	var rows []Row
	for i, current := range w.Rows {
		// Such a row is left behind when the officer removes its heading, or gives that another kind.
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

// sample is a heading with the rows from which the meanings of its columns are guessed.
type sample struct {
	heading  *Row
	rows     []*Row   // those under the heading and its repetitions that have three or more texts
	meanings []string // nil until they are guessed
}

// maxSample is the most rows of a sample. More would take longer, and hardly change what most cells are.
const maxSample = 2000

// samples returns a sample for each headingKey.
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

// share returns the part of the rows, from 0 to 1, whose cell in a column has a text that passes a test.
func (s *sample) share(column int, test func(string) bool) float64 {
	passed := 0
	for _, r := range s.rows {
		if text := r.cell(column); text != "" && test(text) {
			passed++
		}
	}
	return float64(passed) / float64(max(len(s.rows), 1))
}

// guessMeanings takes each column for what its heading says about the time, or else for what most of its cells are.
func (s *sample) guessMeanings() {
	width := len(trimCells(s.heading.Cells))
	for _, r := range s.rows {
		width = max(width, len(trimCells(r.Cells)))
	}
	s.meanings = slices.Repeat([]string{MeansNothing}, width)

	// A heading that the officer has marked need not speak of the time.
	if !slices.ContainsFunc(s.heading.Cells, timeHeading().MatchString) {
		s.guessUnnamedTime()
	}

	var full []int // the columns that are left, and have a text in most rows
	for column := range width {
		filled := s.share(column, func(string) bool { return true })
		switch {
		case s.meanings[column] == MeansTime: // guessUnnamedTime has chosen it, and its numbers could pass for labels
		case s.isUnderTimeHeading(column):
			s.guessTime(column)
		case s.share(column, isLabel) > 0.6*filled:
			// Only the cells with a text count, because many rows may have no number.
			s.meanings[column] = MeansNumber
		case filled > 0.5:
			full = append(full, column)
		}
	}
	s.guessActorsAndDuty(full)
}

// guessUnnamedTime gives the ordinary times to the last column that mostly has numbers or lengths of time, if any.
func (s *sample) guessUnnamedTime() {
	for column := range slices.Backward(s.meanings) {
		if s.share(column, isTime) > 0.5 {
			s.meanings[column] = MeansTime
			return
		}
	}
}

// isUnderTimeHeading reports whether the heading of a column speaks of the time. Such a heading may span a second
// column, which then has none of its own.
func (s *sample) isUnderTimeHeading(column int) bool {
	if s.heading.cell(column) == "" && column > 0 && s.share(column, isTime) > 0.5 {
		column--
	}
	return timeHeading().MatchString(s.heading.cell(column))
}

// guessTime gives a meaning to a column whose heading speaks of the time. The first is the ordinary time. A later one
// is usually for remote communes, but one with shorter times gives them after a reduction, and so is the one in force.
func (s *sample) guessTime(column int) {
	first := slices.Index(s.meanings, MeansTime)
	switch {
	case first < 0:
		s.meanings[column] = MeansTime
	case s.share(column, isTime) <= 0.3: // it holds remarks on the time
	case s.isShorter(column, first):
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

// isShorter reports whether the times of a column are shorter than those of another more often than they are longer. A
// time of 0 is not compared, because it stands for no other limit.
func (s *sample) isShorter(column, other int) bool {
	otherUnit := unitOfHeading(s.heading.cell(other))
	unit := cmp.Or(unitOfHeading(s.heading.cell(column)), otherUnit)

	balance := 0
	for _, r := range s.rows {
		minutes := readLimit(r.cell(column), unit).counted
		otherMinutes := readLimit(r.cell(other), otherUnit).counted
		if minutes > 0 && otherMinutes > 0 {
			balance += cmp.Compare(minutes, otherMinutes)
		}
	}
	return balance < 0
}

// guessActorsAndDuty gives meanings to the full columns. The one that names actors most often is the actor, and so is
// any that nearly always does, as when the person and the office have a column each. The first other one is the duty.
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

// emptyMergedCells empties the cells that only repeat the one above, with which they are merged, so that a time counts
// once. An actor and a duty stay, because they apply to each of their rows.
//
// merged has an element for each row that came from the annex, with a bit for each such cell. It is nil for a worksheet
// that is read back, which has no merged cells.
func (w *Worksheet) emptyMergedCells(merged []uint32) {
	var heading, columns Row
	for i := 0; i < len(w.Rows) && len(merged) > 0; i++ {
		current := &w.Rows[i]
		if current.Kind == KindColumns { // the annex does not have this row, and so merged has nothing for it
			heading = w.Rows[i-1]
			columns = *current
			continue
		}

		for column, text := range current.Cells {
			isMerged := merged[0]&(1<<column) != 0
			meaning := columns.cell(column)
			// The cells of a heading may reach down into a row of subheadings, where they are no actor and no duty. A
			// row that is itself a heading keeps all its cells, because they name its columns.
			applies := (meaning == MeansActor || meaning == MeansDuty) && text != heading.cell(column)
			if isMerged && !applies && current.Kind != KindHeading {
				current.Cells[column] = ""
			}
		}
		merged = merged[1:]
	}
}
