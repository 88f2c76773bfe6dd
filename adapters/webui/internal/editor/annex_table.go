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

// annexTable is the table in which the user reviews an imported annex. It shows one part of the annex at a time,
// usually one procedure.
type annexTable struct {
	Parts     *forms.Input     // the drop-down list for switching to another part
	Procedure *annex.Procedure // nil if the part has no procedure
	Meanings  []*forms.Input   // a drop-down list for the meaning of each column of the annex
	Times     []string         // the headings of the time limit columns
	Decides   string           // the HTML name of the radio buttons for choosing which step decides the case
	Rows      []annexRow
}

// Width returns the number of columns in the HTML table: seven fixed columns, and one for each element of Times.
func (t *annexTable) Width() int { return 7 + len(t.Times) }

// annexRow is one row of an annexTable. It shows the imported text, and how the importer interpreted that text.
type annexRow struct {
	annex.Row
	Index       int          // the row's index in the worksheet
	Name        string       // how input labels refer to the row, such as "line 12"
	KindList    *forms.Input // the drop-down list for the row's kind, such as step, title or heading
	Text, Actor string       // as written in the imported document
	Times       []string     // as written, one for each element of annexTable.Times
	// Role and Office say who performs a step. Office is "" for the office that runs the procedure.
	Role, Office string
	WaitList     *forms.Input // chooses what the case waits for; nil unless the row is a waiting period
	MayDecide    bool         // whether the row can be chosen as the step that signs the result
	Editor       *rowEditor   // nil unless the user is editing this row
}

// rowEditor holds the form inputs for editing one row of an imported table of procedure steps.
type rowEditor struct {
	Row int
	// Cells holds the inputs for the imported text. Marks holds the inputs for how the row is interpreted, such as its
	// role and office.
	Cells, Marks []*forms.Input
	// Above is the index of the row after which the user can insert a new row. It is -1 if no row can be inserted.
	Above       int
	IsRemovable bool // true for a row that is not in the imported document
}

// worksheetPart is a range of imported rows that the import page shows together. It includes the row at index first,
// and excludes the row at index end.
type worksheetPart struct {
	first, end int
	procedure  *annex.Procedure // the procedure built from these rows, or nil
}

// maxPartRows is the maximum number of imported rows that the page shows at a time, which limits the number of form
// inputs. A document is normally divided at its titles, but it may have none that are recognised.
const maxPartRows = 100

// parts divides the rows of the imported document into the parts that the page shows one at a time. A part is usually
// one procedure. Rows that belong to no procedure are included too, so that the user can correct them.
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

// beginsPart reports whether row i of an imported document starts a new part. The import page shows one part at a time.
// A new part starts at a title, at a different procedure, or when the current part is full.
//
// The caller passes the part that holds row i-1, and the procedure to which row i belongs (nil if none).
func (v *worksheetView) beginsPart(i int, above *worksheetPart, procedure *annex.Procedure) bool {
	isOfAnother := procedure != nil && above.procedure != nil && procedure != above.procedure
	// Keep consecutive titles in one part, such as the title of a procedure and the title of its first variant.
	isFirstTitle := v.rows[i].Kind == annex.KindTitle && v.rows[i-1].Kind != annex.KindTitle
	return isOfAnother || isFirstTitle || i-above.first >= maxPartRows
}

// chosenPart selects which part of the imported document the page shows. It prefers the part with the row that the user
// is editing or has selected. Otherwise it picks the first procedure about which the importer has an unanswered
// question. Failing that, it picks the first procedure, or else the first part.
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

// partList returns the drop-down list for switching between the parts of the imported document. chosen is the part to
// preselect. The value of each option is the index of the part's first row.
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

// rowName returns the label of imported row i, such as "line 12", or "added row" if the user added the row.
func (v *worksheetView) rowName(i int) string {
	if v.rows[i].Line == 0 {
		return v.tr("added row")
	}
	return v.tr("line %d", v.rows[i].Line)
}

// table builds the table in which the user reviews the imported document. The table shows one part of the document,
// usually one procedure. The result is nil if the document has no rows.
func (v *worksheetView) table() *annexTable {
	parts := v.parts()
	if parts == nil {
		return nil
	}

	part := v.chosenPart(parts)
	table := &annexTable{Parts: v.partList(parts, part), Procedure: part.procedure}
	// Use the column headings above the deciding step. If there is no such step, use the headings above the part's last
	// row.
	heading := v.report.Readings[part.end-1].Heading
	var steps []annex.Step
	if part.procedure != nil {
		steps = part.procedure.Steps
	}
	var deciding string // the value of the selected radio button
	for _, step := range steps {
		if step.Decides {
			table.Decides = annexFieldDecides + "." + joinRows(step.Row)
			deciding = v.takeEntered(table.Decides, joinRows(step.Row))
			heading = v.report.Readings[step.Row].Heading // the part's last row may be the next table's heading
		}
	}

	classes := v.addColumns(table, heading)
	for i := part.first; i < part.end; i++ {
		if v.rows[i].Kind == annex.KindColumns { // already shown as table.Meanings
			continue
		}
		row := v.row(i, classes)
		// If the submitted form was refused, keep the user's selection, even though the worksheet does not have it.
		row.Decides = joinRows(i) == deciding
		// The radio buttons choose the deciding step, so only steps get one. KindAlternative rows do not, because the
		// importer merges them into a step. If the part has no procedure, table.Decides is "" and there are no buttons.
		row.MayDecide = row.Kind == annex.KindStep && table.Decides != ""
		table.Rows = append(table.Rows, row)
	}
	return table
}

// addColumns sets up the columns of the table in which the user reviews an imported document. It fills in
// table.Meanings and table.Times from the document's row of column headings. The heading parameter is the index of that
// row, or -1 if there is none.
//
// It returns the classes of districts, such as "remote", that have their own column of time limits.
func (v *worksheetView) addColumns(table *annexTable, heading int) (classes []string) {
	table.Times = []string{v.meaningTitle(annex.MeansTime)}
	meanings := v.meanings(heading)
	if meanings == nil { // for example, in rows above the first heading
		return nil
	}

	// A document repeats its headings for each table or page. Find the copies of this heading, so that one correction
	// applies to all of them. Copies have the same Key and the same column meanings. The meanings are stored in the row
	// after each heading, hence the +1.
	alike := []int{heading + 1}
	for i, row := range v.rows {
		isRepeated := i != heading && row.Kind == annex.KindHeading && row.Key == v.rows[heading].Key
		if isRepeated && slices.Equal(v.meanings(i), meanings) {
			alike = append(alike, i+1)
		}
	}

	for column, meaning := range meanings {
		table.Meanings = append(table.Meanings, v.meaningList(alike, column))
		if class, isOfClass := strings.CutPrefix(meaning, annex.MeansTime+":"); isOfClass {
			classes = append(classes, class)
			table.Times = append(table.Times, v.meaningTitle(meaning))
		}
	}
	return classes
}

// row prepares row i of the imported document for display.
//
// A class of districts, such as "remote", can have its own time limits. The result's Times holds the default limit,
// followed by the limit for each of the given classes.
func (v *worksheetView) row(i int, classes []string) annexRow {
	reading := &v.report.Readings[i]
	row := annexRow{Row: v.rows[i], Index: i, Name: v.rowName(i), Text: v.text(i), Editor: v.editor(i)}
	row.KindList = v.kindList([]int{i}, v.tr("Kind, %s", row.Name))

	row.Times = make([]string, 1+len(classes))
	if row.Kind == annex.KindHeading { // Text already holds all the cells of a heading
		return row
	}
	row.Actor = reading.Actor
	row.Times[0] = reading.Time
	for n, class := range classes {
		row.Times[1+n] = reading.TimeIn[class]
	}

	switch {
	case row.Kind == annex.KindWait:
		row.WaitList = v.waitList([]int{i}, v.tr("What the step waits for, %s", row.Name))
	case isStepKind(row.Kind):
		row.Role = v.roleTitle(reading.Owner)
		if reading.At != "" {
			row.Office = v.officeTitle(reading.At)
		}
	}
	return row
}

// editor returns the form inputs for editing row i of the imported document. It returns nil unless the user has asked
// to edit that row.
func (v *worksheetView) editor(i int) *rowEditor {
	if !v.focus.hasEdited || v.focus.edited != i {
		return nil
	}

	row := &v.rows[i]
	rows := []int{i}
	typedOffice := v.field(annexFieldTypedAt, rows, v.tr("Or type another office"), "")
	typedRole := v.field(annexFieldTypedOwner, rows, v.tr("Or type another role"), "")
	if row.Kind == annex.KindActor { // the lists of offices and roles are shown outside the editor
		return &rowEditor{Row: i, Above: -1, Marks: []*forms.Input{typedRole, typedOffice}}
	}

	heading := v.report.Readings[i].Heading
	// The user may remove only rows that did not come from the document:
	//
	//   - rows that the user added, which have Line 0
	//   - rows that the importer added, which have no Key
	//
	// The second test needs a heading, because no row has a Key until the importer has recognised column headings.
	isInserted := row.Key == "" && heading >= 0
	editor := &rowEditor{Row: i, Above: i, IsRemovable: row.Line == 0 || isInserted}

	// Offer an input for every column, even if the row has fewer cells, as a newly added row does. Without a heading,
	// offer at least one input.
	for column := range max(len(row.Cells), len(v.meanings(heading)), 1) {
		editor.Cells = append(editor.Cells, v.cell(rows, column, v.columnTitle(heading, column)))
	}

	// A waiting period needs no inputs here, because the table already shows its drop-down list.
	switch {
	case row.Kind == annex.KindHeading:
		editor.Above = i + 1 // the row of column meanings must stay directly below the heading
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
