package editor

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/engine/i18n"
)

// annexTable is the part of a worksheet that the page shows, which is usually one procedure.
type annexTable struct {
	Parts     *forms.Input     // the list of all parts
	Procedure *annex.Procedure // nil if the part belongs to none
	Meanings  []*forms.Input   // of the columns of the annex
	Times     []string         // the titles of the columns of times
	Decides   string           // the name of the radio buttons that choose the deciding step
	Rows      []annexRow
}

// Width returns the number of the table's columns: seven, and one for each of Times.
func (t *annexTable) Width() int { return 7 + len(t.Times) }

// annexRow is a row of the annex, and how it is understood.
type annexRow struct {
	annex.Row
	Index       int          // in the worksheet
	Name        string       // tells it from the others in the labels of its controls
	KindList    *forms.Input // changes its kind
	Text, Actor string       // as written
	Times       []string     // as written, one for each of the table's
	// Role and Office are the titles of those that a step gets. Office is "" for the procedure's own.
	Role, Office string
	WaitList     *forms.Input // nil unless it is a wait
	MayDecide    bool         // it is a step of the table's procedure
	Editor       *rowEditor   // nil unless the user is editing it
}

// rowEditor has an input for each cell of a row.
type rowEditor struct {
	Row          int
	Cells, Marks []*forms.Input // the cells of the annex, and those that say how to read them
	Above        int            // the row after which one is added; -1 for an actor, after which none can be
	IsRemovable  bool           // it is not from the annex
}

// worksheetPart is the rows from first up to, but not including, end.
type worksheetPart struct {
	first, end int
	procedure  *annex.Procedure // to which some of them belong, or nil
}

// maxPartRows bounds the inputs of a form. An annex in which no title was found would otherwise be a single part.
const maxPartRows = 100

// parts divides the rows of the annex, so that each row can be reached even if it belongs to no procedure.
func (v *worksheetView) parts() []worksheetPart {
	procedureOf := map[int]*annex.Procedure{}
	for i := range v.report.Procedures {
		for _, row := range v.report.Procedures[i].Rows {
			procedureOf[row] = &v.report.Procedures[i]
		}
	}

	var parts []worksheetPart
	for i := countActorRows(v.rows); i < len(v.rows); i++ {
		if parts == nil || v.beginsPart(i, &parts[len(parts)-1], procedureOf[i]) {
			parts = append(parts, worksheetPart{first: i})
		}
		part := &parts[len(parts)-1]
		part.end = i + 1
		part.procedure = cmp.Or(part.procedure, procedureOf[i])
	}
	return parts
}

// beginsPart reports whether a row, which may belong to a procedure, no longer fits into the part above it.
func (v *worksheetView) beginsPart(i int, above *worksheetPart, procedure *annex.Procedure) bool {
	isOfAnother := procedure != nil && above.procedure != nil && procedure != above.procedure
	// The titles of parents stay with their first case, and so does a heading that directly follows them.
	isFirstTitle := v.rows[i].Kind == annex.KindTitle && v.rows[i-1].Kind != annex.KindTitle
	return isOfAnother || isFirstTitle || i-above.first >= maxPartRows
}

// chosenPart returns the part that the user has asked for. Otherwise it prefers the first withheld procedure, and then
// the first of all.
func (v *worksheetView) chosenPart(parts []worksheetPart) worksheetPart {
	preferences := []func(worksheetPart) bool{
		func(p worksheetPart) bool {
			return v.focus.hasEdited && p.first <= v.focus.edited && v.focus.edited < p.end
		},
		func(p worksheetPart) bool { return v.focus.hasRow && v.focus.row < p.end },
		func(p worksheetPart) bool { return p.procedure != nil && p.procedure.IsWithheld },
		func(p worksheetPart) bool { return p.procedure != nil },
	}
	for _, isPreferred := range preferences {
		if i := slices.IndexFunc(parts, isPreferred); i >= 0 {
			return parts[i]
		}
	}
	return parts[0]
}

// partList returns the list from which the user chooses a part. The value of a part is its first row.
func (v *worksheetView) partList(parts []worksheetPart, chosen worksheetPart) *forms.Input {
	var values []string
	titles := map[string]string{}
	for _, part := range parts {
		title := v.text(part.first)
		if part.procedure != nil {
			title = cmp.Or(part.procedure.Title, v.tr("A table without a title"))
		}

		value := strconv.Itoa(part.first)
		values = append(values, value)
		titles[value] = i18n.Capitalise(v.rowName(part.first)) + ": " + abridge(title, 24)
	}

	list := &forms.Input{Name: "part", Label: v.tr("Procedure"), Values: []string{strconv.Itoa(chosen.first)}}
	return asList(list, values, func(value string) string { return titles[value] })
}

// rowName returns how the page refers to a row.
func (v *worksheetView) rowName(i int) string {
	if v.rows[i].Line == 0 {
		return v.tr("added row")
	}
	return v.tr("line %d", v.rows[i].Line)
}

// table returns the part of the worksheet that is on show, or nil if the annex has no rows.
func (v *worksheetView) table() *annexTable {
	parts := v.parts()
	if parts == nil {
		return nil
	}

	part := v.chosenPart(parts)
	table := &annexTable{Parts: v.partList(parts, part), Procedure: part.procedure}
	// The columns are those of the heading above the deciding step. A part without a procedure uses its last row.
	heading := v.report.Readings[part.end-1].Heading
	var steps []annex.Step
	if part.procedure != nil {
		steps = part.procedure.Steps
	}
	var deciding string // the value of the radio button that is on
	for _, step := range steps {
		if step.Decides {
			table.Decides = annexFieldDecides + "." + joinRows(step.Row)
			deciding = v.takeEntered(table.Decides, joinRows(step.Row))
			heading = v.report.Readings[step.Row].Heading // the part may end with the heading of the next
		}
	}

	classes := v.addColumns(table, heading)
	for i := part.first; i < part.end; i++ {
		if v.rows[i].Kind == annex.KindColumns { // table.Meanings stands for it
			continue
		}
		row := v.row(i, classes)
		// The radio buttons show what a refused form had chosen, if anything, and so may differ from the worksheet.
		row.Decides = joinRows(i) == deciding
		// An alternative decides only through its step. In a part without a procedure, table.Decides is "" and no row
		// gets a button.
		row.MayDecide = row.Kind == annex.KindStep && table.Decides != ""
		table.Rows = append(table.Rows, row)
	}
	return table
}

// addColumns adds the meanings of a heading's columns to the table, and the titles of its times. It returns the
// classes that have a column of times.
func (v *worksheetView) addColumns(table *annexTable, heading int) (classes []string) {
	table.Times = []string{v.meaningTitle(annex.MeansTime)}
	meanings := v.meanings(heading)
	if meanings == nil { // as for rows above the first heading
		return nil
	}

	// An annex repeats its heading for each table or page, and one correction holds for the columns rows of all those
	// repetitions. A key stands for the words as published. A repetition with other meanings is left alone.
	alike := []int{heading + 1}
	for i, row := range v.rows {
		isRepeated := i != heading && row.Kind == annex.KindHeading && row.Key == v.rows[heading].Key
		if isRepeated && slices.Equal(v.meanings(i), meanings) {
			alike = append(alike, i+1)
		}
	}

	for column, meaning := range meanings {
		table.Meanings = append(table.Meanings, v.meaningList(alike, column))
		// "time:CLASS" marks the limits for a class of districts, such as remote communes.
		if class, isOfClass := strings.CutPrefix(meaning, annex.MeansTime+":"); isOfClass {
			classes = append(classes, class)
			table.Times = append(table.Times, v.meaningTitle(meaning))
		}
	}
	return classes
}

// row returns a row of the table, with its ordinary time and those of the given classes.
func (v *worksheetView) row(i int, classes []string) annexRow {
	reading := &v.report.Readings[i]
	row := annexRow{Row: v.rows[i], Index: i, Name: v.rowName(i), Text: v.text(i), Editor: v.editor(i)}
	row.KindList = v.kindList([]int{i}, v.tr("Kind, %s", row.Name))

	row.Times = make([]string, 1+len(classes))
	if row.Kind == annex.KindHeading { // Text has all its cells
		return row
	}
	row.Actor = reading.Actor
	row.Times[0] = reading.Time
	for n, class := range classes {
		row.Times[1+n] = reading.TimeIn[class]
	}

	switch {
	case row.Kind == annex.KindWait:
		row.WaitList = v.waitList([]int{i}, v.tr("What it waits for, %s", row.Name))
	case isStepKind(row.Kind):
		row.Role = v.roleTitle(reading.Owner)
		if reading.At != "" {
			row.Office = v.officeTitle(reading.At)
		}
	}
	return row
}

// editor returns the inputs for the cells of a row, or nil unless the user has asked to edit that row.
func (v *worksheetView) editor(i int) *rowEditor {
	if !v.focus.hasEdited || v.focus.edited != i {
		return nil
	}

	row := &v.rows[i]
	rows := []int{i}
	typedOffice := v.field(annexFieldTypedAt, rows, v.tr("Or type another office"), "")
	typedRole := v.field(annexFieldTypedOwner, rows, v.tr("Or type another role"), "")
	if row.Kind == annex.KindActor { // its lists of offices and roles are shown outside the editor
		return &rowEditor{Row: i, Above: -1, Marks: []*forms.Input{typedRole, typedOffice}}
	}

	heading := v.report.Readings[i].Heading
	// A wait that the import has inserted has a line, but no key. Until a heading is marked, no row has a key.
	isInserted := row.Key == "" && heading >= 0
	editor := &rowEditor{Row: i, Above: i, IsRemovable: row.Line == 0 || isInserted}

	// A row may be shorter than its heading, and one that was just added has no cells. It gets an input for each column
	// all the same, and at least one if there is no heading.
	for column := range max(len(row.Cells), len(v.meanings(heading)), 1) {
		editor.Cells = append(editor.Cells, v.cell(rows, column, v.columnTitle(heading, column)))
	}

	// A wait needs no marks here, because its list is in its row of the table.
	switch {
	case row.Kind == annex.KindHeading:
		editor.Above = i + 1 // its columns row must stay next to it
	case row.Kind == annex.KindTitle:
		editor.Marks = []*forms.Input{v.officeList(rows, v.tr("Office that owns the procedure")), typedOffice}
	case isStepKind(row.Kind):
		editor.Marks = []*forms.Input{
			v.roleList(rows, v.tr("Role in this step")),
			typedRole,
			v.officeList(rows, v.tr("Office of this step")),
			typedOffice,
			v.field(annexFieldIssues, rows, v.tr("Intermediate result issued in this step"), row.Issues),
		}
	}
	return editor
}
