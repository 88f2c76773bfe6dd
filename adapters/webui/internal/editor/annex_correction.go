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
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file applies the corrections that a user posts from the import page to the worksheet, the editable copy of the
// imported tables. Each control changes cells that the user could also edit in the downloaded Excel file.
//
// An input is named FIELD.ROWS, or cell.ROWS.COLUMN for a cell of the imported tables. ROWS is a list of indexes into
// the posted worksheet, joined by "-". For example, the input "owner.3-7" sets the role in rows 3 and 7.

// On the import page, an input is named FIELD.ROWS. For example, "owner.3-7" sets the role in rows 3 and 7 of the
// worksheet. These constants are the values of FIELD. Most correspond to a field of [annex.Row], in which At is the
// office and Owner is the role.
const (
	annexFieldAt   = "at"
	annexFieldCell = "cell"
	// This input chooses the step that signs the procedure's result. For example, posting decides.3=5 changes that step
	// from row 3 to row 5.
	annexFieldDecides = "decides"
	annexFieldIssues  = "issues"
	annexFieldKind    = "kind"
	annexFieldOwner   = "owner"
	// These two inputs take an office or a role as free text, for when the drop-down lists lack it. They override the
	// lists, because inputs are applied in alphabetical order.
	annexFieldTypedAt    = "typed_at"
	annexFieldTypedOwner = "typed_owner"
)

// Values of annex.Row.Owner in a row that describes a waiting period. They say what the case waits for.
const (
	waitsForApplicant = string(procedure.WaitsForApplicant)
	waitsForDate      = string(procedure.WaitsForDate)
)

// annexFocus says which rows of the imported tables the page should show, and which row is being edited. With the zero
// value, the page chooses the rows itself.
type annexFocus struct {
	row       int  // show the part of the worksheet that contains this row
	hasRow    bool // whether row is set
	edited    int  // the row whose cells are shown as inputs
	hasEdited bool // whether edited is set
	// refused holds the posted values if the corrections were refused, so that the page can show them again. Otherwise
	// it is nil.
	refused url.Values
}

// correct applies the user's posted corrections to the worksheet, and runs the importer again to update p.Report. It
// returns the rows that the page should show next.
//
// On error, p.Report is unchanged, and the returned focus restores the user's previous view and input.
func (p *annexPage) correct(ctx context.Context, posted url.Values, options annex.Options) (annexFocus, error) {
	before := p.Report
	draft := newCorrection(before.Worksheet.Rows)
	if inputBytes(posted) > annex.MaxFile {
		return draft.formerFocus(posted), forms.Unreadable(nil)
	}

	draft.apply(posted)
	if draft.acceptsStepWithoutActor(before.Questions) {
		return draft.formerFocus(posted), ui.BadRequest(nil, "a step does not say who does it; choose a role for that step")
	}

	focus := draft.focus(posted)
	rows := draft.result(posted)
	// Do not run the importer again if no row changed, as when the user only switched tabs.
	if reflect.DeepEqual(rows, before.Worksheet.Rows) {
		return focus, nil
	}

	if err := p.readRows(ctx, rows, options); err != nil {
		return draft.formerFocus(posted), err
	}
	// A changed time limit may need the user's approval again. If so, import once more, so that the report asks for it.
	if reopenChangedTimes(before, p.Report) {
		if err := p.readRows(ctx, p.Report.Worksheet.Rows, options); err != nil {
			p.Report = before // undo the first readRows
			return draft.formerFocus(posted), err
		}
	}

	// The worksheet starts with one row for each actor. If the importer has added actors, the later rows have moved
	// down, so move the focus with them.
	actorRows := countActorRows(rows)
	shift := countActorRows(p.Report.Worksheet.Rows) - actorRows
	for _, index := range []*int{&focus.row, &focus.edited} {
		if *index >= actorRows {
			*index += shift
		}
	}
	return focus, nil
}

// inputBytes estimates how many bytes the posted corrections would write into the worksheet. One input can apply to
// many rows: "owner.3-7-9" writes its value three times. The caller limits this size, because a small forged form could
// otherwise exhaust the server's memory and CPU.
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

// readRows runs the importer on a worksheet with the given rows, and replaces p.Report with the result. On error, p is
// unchanged.
func (p *annexPage) readRows(ctx context.Context, rows []annex.Row, options annex.Options) error {
	content, err := worksheetCSV(&annex.Worksheet{Rows: rows})
	if err != nil {
		return err
	}
	return p.read(ctx, content, options)
}

// reopenChangedTimes makes the importer ask again about time limits that have changed since the user accepted them.
// For example, a user may accept a total that differs from the sum of the steps. That acceptance must not also hide a
// later typing mistake in a step.
//
// It compares the importer's reports from before and after the user's latest corrections. If the figures of an answered
// question have changed, it clears IsChecked in that question's rows of after.Worksheet. It reports whether there was
// any such question.
func reopenChangedTimes(before, after *annex.Report) (hasReopened bool) {
	wasAsked := map[string]bool{} // keyed by the question's text, which includes the figures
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

// correction holds the rows of a worksheet while the user's posted changes are applied to them.
type correction struct {
	shown []annex.Row // the rows as the user saw them; never modified
	rows  []annex.Row // the rows with the changes so far, at the same indexes
	// decidesInstead records that the user chose a different step to sign a procedure's result. For example, {"3": "5"}
	// means row 5 instead of row 3. See moveDecision.
	decidesInstead map[string]string
}

func newCorrection(shown []annex.Row) *correction {
	rows := slices.Clone(shown)
	for i := range rows {
		rows[i].Cells = slices.Clone(rows[i].Cells)
	}
	return &correction{shown: shown, rows: rows, decidesInstead: map[string]string{}}
}

// joinRows encodes worksheet row indexes for use in the name or value of a form control. For example, 3 and 7 become
// "3-7".
func joinRows(indexes ...int) string {
	texts := make([]string, len(indexes))
	for i, index := range indexes {
		texts[i] = strconv.Itoa(index)
	}
	return strings.Join(texts, "-")
}

// indexes parses a hyphen-separated list of worksheet row indexes, as written by joinRows. For example, "3-7" gives
// just 3 and 7. It skips any part that is not a number or is out of range.
func (c *correction) indexes(joined string) (indexes []int) {
	for text := range strings.SplitSeq(joined, "-") {
		index, err := strconv.Atoi(text)
		if err != nil {
			continue
		}
		if index < len(c.rows) { // index cannot be negative, because "-" is the separator
			indexes = append(indexes, index)
		}
	}
	return indexes
}

// index parses a form value that holds one worksheet row index. It reports false unless the value contains exactly one
// valid index.
func (c *correction) index(value string) (index int, ok bool) {
	indexes := c.indexes(value)
	if len(indexes) != 1 {
		return 0, false
	}
	return indexes[0], true
}

// apply updates c.rows, the rows of an imported table, from the posted form. It first applies the inputs that edit
// rows, in alphabetical order of their names.
//
// It then handles two buttons for rows that the user was asked to check: "confirm" marks them as checked, and "reopen"
// clears that mark.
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

// applyInput applies one posted input to the worksheet. An input is named FIELD.ROWS or cell.ROWS.COLUMN. For example,
// "owner.3-7" sets the role in rows 3 and 7. field, rowList and column are the parts of that name.
//
// A value that the user left unchanged is ignored. The page can have two inputs for the same cell, and the untouched
// input must not undo the edited one.
func (c *correction) applyInput(field, rowList, column, value string) {
	indexes := c.indexes(rowList)
	if len(indexes) == 0 { // other form values, such as buttons, have no ROWS in their names
		return
	}
	if field == annexFieldDecides { // the value lists other rows, which change too
		c.moveDecision(rowList, value)
		return
	}

	shown := &c.shown[indexes[0]] // an input for several rows displays the value of the first row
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
		// The two free-text inputs start out empty, so an empty value means no change.
		case field == annexFieldTypedAt && value != "":
			// NameOf joins words with dashes, but office names use underscores. If the text gives no name, keep the
			// text so that the importer refuses it. An empty name would silently clear the office.
			row.At = cmp.Or(strings.ReplaceAll(annex.NameOf(value), "-", "_"), value)
		case field == annexFieldTypedOwner && value != "":
			row.Owner = annex.RoleOf(value)
		case field == annexFieldCell:
			setCell(row, shown, column, value)
		}
	}
}

// maxAnnexColumns limits the column index in a posted input, so that a forged form cannot allocate a huge row. The
// limit is higher than any valid worksheet needs.
const maxAnnexColumns = 64

// setCell stores a posted value in row.Cells, and extends the row if necessary. The column index is given as decimal
// text, and an invalid index is ignored.
//
// shown is the same row as it appeared on the form. If the user left the displayed value unchanged, setCell does
// nothing.
func setCell(row, shown *annex.Row, columnText, value string) {
	column, err := strconv.Atoi(columnText)
	if err != nil {
		return
	}
	if column < 0 || column >= maxAnnexColumns || value == shown.Cell(column) {
		return
	}

	for len(row.Cells) <= column {
		row.Cells = append(row.Cells, "")
	}
	row.Cells[column] = value
}

// setKind changes the kind of worksheet row i, for example from a note to a step, and resets the settings that depended
// on the old kind. If the row becomes a heading, the notes directly below it lose their kind, so that the importer
// classifies them again.
func (c *correction) setKind(i int, kind annex.Kind) {
	row := &c.rows[i]
	if kind == annex.KindHeading {
		// The rows below may have been taken for notes only because this heading was not recognised.
		for below := i + 1; below < len(c.rows) && c.rows[below].Kind == annex.KindNote; below++ {
			c.rows[below].Kind = ""
		}
	}

	// Keep these fields only when switching between a step and an alternative step. They mean something else in other
	// kinds of row. For example, Owner is a role in a step, but in a waiting period it says what the case waits for.
	if !isStepKind(row.Kind) || !isStepKind(kind) {
		row.At = ""
		row.Owner = ""
		row.Issues = ""
	}
	if kind == annex.KindWait { // default to waiting for the applicant; the user can change that
		row.Owner = waitsForApplicant
	}
	row.Kind = kind
	row.Decides = false   // if a procedure is left without a deciding step, the importer proposes one
	row.IsChecked = false // the user accepted the row only as its old kind
}

// dropJoinedDecisions ensures that merging two imported procedures does not leave two deciding steps (steps that sign
// the result). Procedures merge when the user changes the title row between them to another kind of row. The function
// then clears Decides in the rows of the upper procedure.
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

// isStepKind reports whether a worksheet row of the given kind describes a task that somebody performs.
func isStepKind(kind annex.Kind) bool { return kind == annex.KindStep || kind == annex.KindAlternative }

// moveDecision changes which imported steps are marked as deciding, that is, as signing the result. Both parameters are
// lists of worksheet row indexes such as "3-7". The first lists the rows that lose the mark, and the second lists the
// rows that get it.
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

// confirm handles the button with which the user answers the importer's question about some rows. It sets IsChecked on
// those rows, so that the importer stops asking. rowList lists the row indexes, as in "3-7".
//
// A row that the user also edited is skipped. The edit already answers the question, and IsChecked would hide any new
// question about the row.
//
// One question asks which step signs the procedure's result. If the user chose a different step, confirm applies to
// that step's rows instead.
func (c *correction) confirm(rowList string) {
	if instead, isMoved := c.decidesInstead[rowList]; isMoved {
		rowList = instead
	}

	for _, i := range c.indexes(rowList) {
		row := &c.rows[i]
		shown := &c.shown[i]
		hasOtherMarks := row.Kind != shown.Kind || row.At != shown.At || row.Owner != shown.Owner
		hasLostDecision := shown.Decides && !row.Decides
		isCorrected := hasOtherMarks || hasLostDecision || !slices.Equal(row.Cells, shown.Cells)
		// Set IsChecked on a KindColumns row (the meanings of a table's columns) even if it was edited. Otherwise the
		// importer would keep asking for as long as a second column of time limits is in use.
		needsCheck := row.Kind == annex.KindColumns
		if needsCheck || !isCorrected {
			row.IsChecked = true
		}
	}
}

// acceptsStepWithoutActor reports whether the user has accepted an imported step without saying who performs it. open
// lists the importer's questions that were unanswered before the form was posted.
//
// The importer asks who performs a step if the imported document names nobody. The page shows no role for such a step,
// so by leaving it unchanged the user would accept a role without seeing it. The caller rejects such a form.
func (c *correction) acceptsStepWithoutActor(open []annex.Question) bool {
	isCheckedStep := func(i int) bool { return c.rows[i].Kind == annex.KindStep && c.rows[i].IsChecked }
	return slices.ContainsFunc(open, func(question annex.Question) bool {
		return question.Code == annex.QuestionActor && slices.ContainsFunc(question.Rows, isCheckedStep)
	})
}

// focus returns which rows the import page should show after the posted form has been applied. It reads these form
// values, each of which is a row index:
//
//   - "part" or "open" shows the part of the worksheet that contains the row.
//   - "edit" opens the row for editing.
//   - "add" means that a new row was inserted below this one, and opens the new row for editing.
//
// It ignores "part" if the form has "confirm", which is the user's answer to a question from the importer.
func (c *correction) focus(posted url.Values) (focus annexFocus) {
	if !posted.Has("confirm") { // after an answer, let the page move on to a procedure that still has questions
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

// formerFocus returns the worksheet rows that the user was viewing when the form was posted, together with the posted
// values. It is used to show the same page again, with the user's input, after the corrections were refused.
func (c *correction) formerFocus(posted url.Values) annexFocus {
	focus := annexFocus{refused: maps.Clone(posted)}
	focus.row, focus.hasRow = c.index(posted.Get("shown_part"))
	focus.edited, focus.hasEdited = c.index(posted.Get("shown_editor"))
	return focus
}

// result returns the corrected worksheet rows, after inserting or deleting a row if the posted form asks for that. The
// form value "add" inserts an empty step below the given row, and "remove" deletes the given row. A row that describes
// a table's columns is dropped if the heading row above it is gone.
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
