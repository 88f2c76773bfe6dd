package editor

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file applies the form of the annex page to its worksheet. Each control changes the cells that the user could
// also change in the workbook.
//
// An input is named FIELD.ROWS, or cell.ROWS.COLUMN for a cell of the annex. ROWS are indexes into the worksheet that
// the form carries, joined by "-", so one input answers a question for all its rows.

// The fields of a row that an input can change.
const (
	annexFieldAt      = "at"
	annexFieldCell    = "cell"
	annexFieldDecides = "decides" // ROWS decide now, and the value names the rows that shall decide instead
	annexFieldIssues  = "issues"
	annexFieldKind    = "kind"
	annexFieldOwner   = "owner"
	// These two take an office or a role in words, if the lists do not offer it. Inputs are applied in the order of
	// their names, so they prevail over the lists.
	annexFieldTypedAt    = "typed_at"
	annexFieldTypedOwner = "typed_owner"
)

// What a wait waits for, which its owner says.
const (
	waitsForApplicant = string(procedure.WaitsForApplicant)
	waitsForDate      = string(procedure.WaitsForDate)
)

// annexFocus is the place in a worksheet that the user has asked for. The zero value leaves the choice to the page.
type annexFocus struct {
	row       int  // the page shows the part that has this row
	hasRow    bool // row is set
	edited    int  // the row whose cells are shown as inputs
	hasEdited bool // edited is set
	// refused has the inputs of a form whose corrections were refused, so that the page shows them again; otherwise
	// nil.
	refused url.Values
}

// correct applies the posted form to the page's worksheet, and reads the result like an uploaded file. If that is
// refused, the page keeps its report, and the focus is that of the page which sent the form.
func (p *annexPage) correct(ctx context.Context, posted url.Values, options annex.Options) (annexFocus, error) {
	before := p.Report
	draft := newCorrection(before.Worksheet.Rows)
	if inputBytes(posted) > annex.MaxFile {
		return draft.formerFocus(posted), forms.Unreadable(nil)
	}

	draft.apply(posted)
	if draft.acceptsNobody(before.Questions) {
		return draft.formerFocus(posted), ui.BadRequest(nil, "a step does not say who does it; choose a role for that step")
	}

	focus := draft.focus(posted)
	rows := draft.result(posted)
	// A form that changes no row, such as one that only opens another tab, needs no second reading.
	if reflect.DeepEqual(rows, before.Worksheet.Rows) {
		return focus, nil
	}

	if err := p.readRows(ctx, rows, options); err != nil {
		return draft.formerFocus(posted), err
	}
	// If checks are taken off, the rows are read once more, so that the report has their questions as open.
	if reopenChangedFigures(before, p.Report) {
		if err := p.readRows(ctx, p.Report.Worksheet.Rows, options); err != nil {
			p.Report = before // the first reading has replaced it
			return draft.formerFocus(posted), err
		}
	}

	// The reading adds a row for each new actor after those of the known actors. That moves the rows of the annex down,
	// so a focus on one of them moves too.
	actorRows := countActorRows(rows)
	shift := countActorRows(p.Report.Worksheet.Rows) - actorRows
	for _, index := range []*int{&focus.row, &focus.edited} {
		if *index >= actorRows {
			*index += shift
		}
	}
	return focus, nil
}

// inputBytes measures the work that a form's inputs ask for. An input is applied to each of its rows, so a small forged
// form could otherwise fill the memory and keep the server busy.
func inputBytes(posted url.Values) (size int64) {
	for name, values := range posted {
		_, place, isInput := strings.Cut(name, ".")
		if !isInput {
			continue
		}

		joined, column, _ := strings.Cut(place, ".")
		rows := int64(strings.Count(joined, "-") + 1)
		for _, value := range values {
			size += rows * int64(len(column)+len(value))
		}
	}
	return size
}

// readRows is like read, for the rows of a worksheet.
func (p *annexPage) readRows(ctx context.Context, rows []annex.Row, options annex.Options) error {
	content, err := worksheetCSV(&annex.Worksheet{Rows: rows})
	if err != nil {
		return err
	}
	return p.read(ctx, content, options)
}

// reopenChangedFigures unchecks the rows whose checks would accept a time or a sum about which the user was never
// asked, and reports whether there are any. Otherwise a total that was kept once would hide every later slip in a step.
func reopenChangedFigures(before, after *annex.Report) (hasReopened bool) {
	wasAsked := map[string]bool{} // by the text of a question, which quotes its figures
	for _, question := range slices.Concat(before.Questions, before.Answered) {
		wasAsked[question.Text] = true
	}

	for _, question := range after.Answered {
		hasFigures := question.Code == annex.QuestionSum || question.Code == annex.QuestionTime
		if !hasFigures || wasAsked[question.Text] {
			continue
		}

		for _, i := range question.Rows {
			after.Worksheet.Rows[i].IsChecked = false
		}
		hasReopened = true
	}
	return hasReopened
}

func countActorRows(rows []annex.Row) (count int) {
	for _, row := range rows {
		if row.Kind == annex.KindActor {
			count++
		}
	}
	return count
}

// correction is a worksheet while a form is applied to it.
type correction struct {
	shown []annex.Row // as the form showed them; never changed
	rows  []annex.Row // with the changes so far, at the same indexes
	// decidesInstead maps the ROWS of an input that has moved the decision to those that decide now.
	decidesInstead map[string]string
}

func newCorrection(shown []annex.Row) *correction {
	rows := slices.Clone(shown)
	for i := range rows {
		rows[i].Cells = slices.Clone(rows[i].Cells)
	}
	return &correction{shown: shown, rows: rows, decidesInstead: map[string]string{}}
}

// joinRows returns indexes as the ROWS of an input or a button.
func joinRows(indexes ...int) string {
	texts := make([]string, len(indexes))
	for i, index := range indexes {
		texts[i] = strconv.Itoa(index)
	}
	return strings.Join(texts, "-")
}

// indexes is the inverse of joinRows. It leaves out whatever is no row of the worksheet.
func (c *correction) indexes(joined string) (indexes []int) {
	for text := range strings.SplitSeq(joined, "-") {
		index, err := strconv.Atoi(text)
		if err != nil {
			continue
		}
		if index < len(c.rows) { // "-" separates, so no index is negative
			indexes = append(indexes, index)
		}
	}
	return indexes
}

// index returns the one row that a button names, if it names one.
func (c *correction) index(value string) (index int, ok bool) {
	indexes := c.indexes(value)
	if len(indexes) != 1 {
		return 0, false
	}
	return indexes[0], true
}

// apply makes the changes of all inputs, and then that of the button which confirms or reopens a question.
func (c *correction) apply(posted url.Values) {
	for _, name := range slices.Sorted(maps.Keys(posted)) {
		field, place, _ := strings.Cut(name, ".")
		joined, column, _ := strings.Cut(place, ".")
		for _, value := range posted[name] {
			c.applyInput(field, joined, column, strings.TrimSpace(i18n.Normalise(value)))
		}
	}
	c.dropJoinedDecisions()

	c.confirm(posted.Get("confirm"))
	for _, i := range c.indexes(posted.Get("reopen")) {
		c.rows[i].IsChecked = false
	}
}

// applyInput applies one input to its rows, unless the user has left it as it was shown. The same cell can have an
// input in a question and another in the table, and the untouched one must not undo the other.
func (c *correction) applyInput(field, joined, column, value string) {
	indexes := c.indexes(joined)
	if len(indexes) == 0 { // apply also passes the form's other values, such as its buttons, whose names have no ROWS
		return
	}
	if field == annexFieldDecides { // its value names other rows, which change too
		c.moveDecision(joined, value)
		return
	}

	shown := &c.shown[indexes[0]] // an input for several rows shows the first
	for _, i := range indexes {
		row := &c.rows[i]
		switch {
		case field == annexFieldKind && annex.Kind(value) != shown.Kind:
			c.setKind(i, annex.Kind(value))
		case field == annexFieldAt && value != shown.At:
			row.At = value
		case field == annexFieldOwner && value != shown.Owner:
			row.Owner = value
		case field == annexFieldIssues && value != shown.Issues:
			row.Issues = value
		// The two inputs in words start out empty, so an empty one is untouched.
		case field == annexFieldTypedAt && value != "":
			// NameOf joins words with dashes, but the name of an office has underscores. Words that give no name stay
			// as they are, for the import to refuse, because an empty name would silently clear the office.
			row.At = cmp.Or(strings.ReplaceAll(annex.NameOf(value), "-", "_"), value)
		case field == annexFieldTypedOwner && value != "":
			row.Owner = annex.RoleOf(value)
		case field == annexFieldCell:
			setCell(row, shown, column, value)
		}
	}
}

// maxAnnexColumns bounds the column that an input can name, and so the memory that a forged form can claim. It is
// above what a worksheet may have.
const maxAnnexColumns = 64

// setCell sets a cell of the annex in a row, unless the value is that of the row which its input showed.
func setCell(row, shown *annex.Row, columnText, value string) {
	column, err := strconv.Atoi(columnText)
	if err != nil {
		return
	}
	if column < 0 || column >= maxAnnexColumns || value == cellOf(shown, column) {
		return
	}

	for len(row.Cells) <= column {
		row.Cells = append(row.Cells, "")
	}
	row.Cells[column] = value
}

// cellOf returns a cell of the annex, or "" if the row is shorter.
func cellOf(row *annex.Row, column int) string {
	if column >= len(row.Cells) {
		return ""
	}
	return row.Cells[column]
}

// setKind changes the kind of a row, and drops marks that were meant for its former kind.
func (c *correction) setKind(i int, kind annex.Kind) {
	row := &c.rows[i]
	if kind == annex.KindHeading {
		// The rows below may have become notes only for want of this heading, so they are guessed again.
		for below := i + 1; below < len(c.rows) && c.rows[below].Kind == annex.KindNote; below++ {
			c.rows[below].Kind = ""
		}
	}

	// Only a step and an alternative read these marks alike. Another kind could misread them or be refused for them, as
	// a wait is for the role of a step.
	if !isStepKind(row.Kind) || !isStepKind(kind) {
		row.At = ""
		row.Owner = ""
		row.Issues = ""
	}
	if kind == annex.KindWait { // a new wait starts out as one for the applicant, which the user can change in its list
		row.Owner = waitsForApplicant
	}
	row.Kind = kind
	row.Decides = false   // the import proposes a deciding step for a procedure that is left without one
	row.IsChecked = false // it accepted the row as another kind
}

// dropJoinedDecisions takes the decision from the steps above each row that is no longer a title. The steps below that
// row join their procedure, and a procedure has only one deciding step.
func (c *correction) dropJoinedDecisions() {
	isJoined := false
	for i := range slices.Backward(c.rows) {
		switch {
		case c.rows[i].Kind == annex.KindTitle:
			isJoined = false
		case c.shown[i].Kind == annex.KindTitle:
			isJoined = true
		case isJoined:
			c.rows[i].Decides = false
		}
	}
}

// isStepKind reports whether somebody acts in rows of a kind.
func isStepKind(kind annex.Kind) bool { return kind == annex.KindStep || kind == annex.KindAlternative }

// moveDecision takes the decision from some steps and gives it to others.
func (c *correction) moveDecision(from, to string) {
	if to == from {
		return
	}

	for _, i := range c.indexes(from) {
		c.rows[i].Decides = false
	}
	for _, i := range c.indexes(to) {
		c.rows[i].Decides = true
	}
	c.decidesInstead[from] = to
}

// confirm checks the rows of a question. It leaves a row unchecked if the same form corrects it: the correction closes
// the question by itself, and a check would also accept any other doubt about that row unseen.
func (c *correction) confirm(joined string) {
	if instead, isMoved := c.decidesInstead[joined]; isMoved {
		joined = instead
	}

	for _, i := range c.indexes(joined) {
		row := &c.rows[i]
		shown := &c.shown[i]
		hasOtherMarks := row.Kind != shown.Kind || row.At != shown.At || row.Owner != shown.Owner
		hasLostDecision := shown.Decides && !row.Decides
		isCorrected := hasOtherMarks || hasLostDecision || !slices.Equal(row.Cells, shown.Cells)
		needsCheck := row.Kind == annex.KindColumns // a second column of times is asked about whatever it means
		if needsCheck || !isCorrected {
			row.IsChecked = true
		}
	}
}

// acceptsNobody reports whether the form has checked a step that names nobody, instead of saying who does it. The page
// proposes no role for such a step, so the user would accept one unseen.
func (c *correction) acceptsNobody(open []annex.Question) bool {
	isCheckedStep := func(i int) bool { return c.rows[i].Kind == annex.KindStep && c.rows[i].IsChecked }
	return slices.ContainsFunc(open, func(question annex.Question) bool {
		return question.Code == annex.QuestionActor && slices.ContainsFunc(question.Rows, isCheckedStep)
	})
}

// focus returns the place that the form asks for.
func (c *correction) focus(posted url.Values) (focus annexFocus) {
	if !posted.Has("confirm") { // after an answer, the page moves on to a procedure that is still withheld
		focus.row, focus.hasRow = c.index(posted.Get("part"))
	}
	if row, ok := c.index(posted.Get("open")); ok {
		focus = annexFocus{row: row, hasRow: true}
	}

	focus.edited, focus.hasEdited = c.index(posted.Get("edit"))
	if above, ok := c.index(posted.Get("add")); ok {
		focus.edited = above + 1
		focus.hasEdited = true
	}
	return focus
}

// formerFocus returns the place that the form's own page showed, with all that the user has entered there.
func (c *correction) formerFocus(posted url.Values) annexFocus {
	focus := annexFocus{refused: maps.Clone(posted)}
	focus.row, focus.hasRow = c.index(posted.Get("shown_part"))
	focus.edited, focus.hasEdited = c.index(posted.Get("shown_editor"))
	return focus
}

// result returns the corrected rows, with the row that the form adds and without the one that it removes.
func (c *correction) result(posted url.Values) []annex.Row {
	above, isAdding := c.index(posted.Get("add"))
	removed, isRemoving := c.index(posted.Get("remove"))

	rows := make([]annex.Row, 0, len(c.rows)+1)
	for i, row := range c.rows {
		followsRemoved := isRemoving && i-1 == removed
		followsOtherKind := i > 0 && c.rows[i-1].Kind != annex.KindHeading
		hasLostHeading := row.Kind == annex.KindColumns && (followsRemoved || followsOtherKind)
		isRemoved := isRemoving && i == removed
		if !hasLostHeading && !isRemoved {
			rows = append(rows, row)
		}
		if isAdding && i == above {
			rows = append(rows, annex.Row{Kind: annex.KindStep})
		}
	}
	return rows
}
