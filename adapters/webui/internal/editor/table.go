package editor

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// editorTable is the view of a short file for those who write no YAML. Its inputs are named
// cellPrefix and their key in the file.
type editorTable struct {
	*source.Table
	Rows    []stepRow
	Types   []view.Choice   // of a field
	Waits   []view.Choice   // what a step can wait for
	Sum     string          // of the steps; "" if they cannot be added up
	Order   int             // of the sum against the total
	Decides int             // the number of the deciding step; 0 unless there is exactly one
	Invalid map[string]bool // the cells with an error, by id
}

// stepRow is a step and its number, which is 0 for one that is being added.
type stepRow struct {
	source.TableStep
	Number int
}

const cellPrefix = "cell."

// cellNames are the cells that a fault can lead to, by their path in the file.
var cellNames = map[string]i18n.Text{
	"title":     i18n.T("Title"),
	"code":      i18n.T("National codes"),
	"within":    i18n.T("Total time"),
	"legal":     i18n.T("Legal basis"),
	"fee":       i18n.T("Fee"),
	"procedure": i18n.T("Name in the catalogue"),
	"version":   i18n.T("Version"),
	"steps":     i18n.T("Steps"),
	"documents": i18n.T("Documents"),
	"data":      i18n.T("Fields"),
	"classes":   i18n.T("Classes of districts"),
}

var stepCellNames = map[string]i18n.Text{
	"owner":     i18n.T("actor::Who"),
	"within":    i18n.T("Time"),
	"duty":      i18n.T("Duty"),
	"at":        i18n.T("Other office"),
	"waits_for": i18n.T("step::Wait"),
	"issues":    i18n.T("Issued document"),
}

// waitKinds are the values of waits_for that the table offers.
var waitKinds = []procedure.Named{
	{Name: "", Title: i18n.T("No wait")},
	{Name: string(procedure.WaitsForApplicant), Title: i18n.T("Waits for the applicant")},
	{Name: string(procedure.WaitsForDate), Title: i18n.T("Waits until its time is up")},
}

var fieldTypes = []struct {
	name  procedure.Type
	title i18n.Text
}{
	{procedure.String, i18n.T("Text")},
	{procedure.Integer, i18n.T("Whole number")},
	{procedure.Decimal, i18n.T("Decimal")},
	{procedure.Money, i18n.T("Money")},
	{procedure.Date, i18n.T("Date")},
	{procedure.Instant, i18n.T("Date and time")},
	{procedure.Boolean, i18n.T("Yes or no")},
	{procedure.PersonalNumber, i18n.T("Personal number")},
	{procedure.District, i18n.T("A district of the province")},
}

// addTable shows the file as a table, with an empty row where a step is being added and after the
// documents and the fields. A fault that lies in a cell gets a link to it.
func addTable(req *ui.Request, page *editorPage, cells *source.Table) {
	table := &editorTable{Table: cells, Invalid: map[string]bool{}}
	for i, step := range cells.Steps {
		table.Rows = append(table.Rows, stepRow{TableStep: step, Number: i + 1})
		if step.Decides && cells.Decider != "" { // Decider is empty unless exactly one step decides
			table.Decides = i + 1
		}
	}

	// "add" is the button that inserts a step. A table without steps gets a row anyway, to type the first one into.
	if after, err := strconv.Atoi(req.R.PostForm.Get("add")); err == nil {
		table.insertEmptyStep(after)
	} else if len(table.Rows) == 0 {
		table.insertEmptyStep(0)
	}
	table.Documents = append(table.Documents, source.TableItem{})
	// A new field starts out as personal, the safer default: its values stay out of the journal, and can be erased.
	table.Fields = append(table.Fields, source.TableItem{Type: string(procedure.String), IsPersonal: true})
	for _, fieldType := range fieldTypes {
		title := fieldType.title.In(req.Lang)
		table.Types = append(table.Types, view.Choice{Value: string(fieldType.name), Title: title})
	}
	for _, kind := range waitKinds {
		table.Waits = append(table.Waits, view.Choice{Value: kind.Name, Title: kind.Title.In(req.Lang)})
	}

	if sum, order, ok := cells.Sum(); ok {
		table.Sum = sum.In(req.Lang)
		table.Order = order
	}
	if table.Order > 0 {
		// The steps take longer than the total, and the headline says so. Warning C35, which compares the steps with
		// a timer, would mostly repeat that with the names of states.
		before := len(page.Diagnostics)
		page.Diagnostics = slices.DeleteFunc(page.Diagnostics, func(f diagnosticLine) bool { return f.Code == "C35" })
		page.Warnings -= before - len(page.Diagnostics)
	}

	// The linter tells the author to write the key "decides", which the user of a table does not see.
	if table.Decides == 0 {
		askForDecidingStep(req, page)
	}
	for i := range page.Diagnostics {
		diag := &page.Diagnostics[i]
		diag.Cell, diag.Place = table.locate(diag.Path, req.Lang)
		table.Invalid[diag.Cell] = table.Invalid[diag.Cell] || !diag.Warning
	}
	page.Table = table
}

// insertEmptyStep adds an empty row after the step with a given number or, if there is no such step, at the end but
// before a final hand-over.
func (t *editorTable) insertEmptyStep(after int) {
	if after <= 0 || after > len(t.Rows) {
		after = len(t.Rows)
		if after > 0 && t.Rows[after-1].Name == "collect" { // the hand-over stays last
			after--
		}
	}
	t.Rows = slices.Insert(t.Rows, after, stepRow{})
}

// askForDecidingStep rewords the faults that tell the author of a file to write the key decides.
func askForDecidingStep(req *ui.Request, p *editorPage) {
	for i := range p.Diagnostics {
		if f := &p.Diagnostics[i]; f.Cause == source.CauseDecidingStep {
			f.Path = "steps"
			f.Message = req.Tr("Choose the one step that decides the case.")
		}
	}
}

// locate returns the id and the name of the cell that a path of the file lies in, or "" for both.
func (t *editorTable) locate(path string, lang i18n.Lang) (cell, place string) {
	// The path of a step's cell is steps.NAME.COLUMN. Pad a shorter path, so that it has enough keys.
	// The times of a class are at within_in.CLASS and steps.NAME.within_in.CLASS.
	keys := append(strings.Split(path, "."), "", "", "")
	step := slices.IndexFunc(t.Steps, func(s source.TableStep) bool { return keys[0] == "steps" && s.Name == keys[1] })

	for _, class := range t.Classes {
		switch {
		case keys[0] == "within_in" && keys[1] == class.Name:
			return "c-total-" + class.Name, ui.Tr(lang, "Total time: %s", class.Title)
		case step >= 0 && keys[2] == "within_in" && keys[3] == class.Name:
			return fmt.Sprint("c-in", step+1, "-", class.Name), ui.Tr(lang, "%s, step %d", class.Title, step+1)
		}
	}

	// cellNames has "steps" too, for the steps as a whole. A path within a step of the table must not match that.
	if name, isCell := cellNames[keys[0]]; isCell && step < 0 {
		return "c-" + keys[0], name.In(lang)
	}
	if name, isCell := stepCellNames[keys[2]]; isCell && step >= 0 {
		return fmt.Sprint("c-", keys[2], step+1), ui.Tr(lang, "%s, step %d", name.In(lang), step+1)
	}
	return "", ""
}

// IsOwnType reports whether a field has a type that only the file can choose.
func (t *editorTable) IsOwnType(x source.TableItem) bool {
	return !forms.HasChoice(t.Types, x.Type)
}

// IsOwnWait reports whether a step waits for something that only the file can choose.
func (t *editorTable) IsOwnWait(row stepRow) bool { return !forms.HasChoice(t.Waits, row.WaitsFor) }

// IssuesUnknown reports whether a step issues a document that the file does not declare.
func (t *editorTable) IssuesUnknown(row stepRow) bool {
	isIssued := func(document source.TableItem) bool { return document.Name == row.Issues }
	return row.Issues != "" && !slices.ContainsFunc(t.Documents, isIssued)
}

// ColumnsAfterNumber returns the number of columns of the steps, without that of their numbers: the office, who acts,
// the time, one for each class, the decision and the buttons.
func (t *editorTable) ColumnsAfterNumber() int { return 5 + len(t.Classes) }

// applyCells writes the cells of a submitted table into the text of its form, and removes them.
func applyCells(req *ui.Request, form url.Values) error {
	if !form.Has(cellPrefix + "title") { // the form shows the file, not the table
		return nil
	}
	table := source.ReadTable([]byte(form.Get("text")), req.Lang)
	if table == nil { // the editor sends cells only with a text that fits a table, so the form was altered
		return forms.Unreadable(nil)
	}

	cells := postedCells(form)
	table.Name = cells.text("procedure", 0)
	table.Version = cells.text("version", 0)
	table.Title = cells.text("title", 0)
	table.Total = cells.text("within", 0)
	table.Fee = cells.text("fee", 0)
	table.Codes = strings.FieldsFunc(cells.text("code", 0), func(r rune) bool { return r == ',' || r == ';' })
	table.Online = cells.isTicked("online", 0)
	table.Basis = strings.Split(cells.text("basis", 0), "\n")
	table.Unverified = strings.Split(cells.text("unverified", 0), "\n")

	table.Documents = cells.items("documents")
	table.Fields = cells.items("data")
	table.Classes = cells.classes()
	table.Steps = cells.steps(table.Classes)

	// A procedure that is still called placeholderName is named after its title, as soon as it has one of its own. It
	// keeps the placeholder if the title yields no name, as when it has no word in Latin letters. The plain skeleton
	// does not fit a table, so its placeholder needs no such rule.
	if table.Name == placeholderName && !isPlaceholderTitle(table.Title) {
		table.Name = cmp.Or(annex.NameOf(table.Title), table.Name)
	}

	maps.DeleteFunc(form, func(name string, _ []string) bool { return strings.HasPrefix(name, cellPrefix) })
	form.Set("text", string(table.File(annex.RoleOf)))
	return nil
}

// postedCells is the form of a submitted table. The inputs of a column share one name, so the index of a value
// is its row.
type postedCells url.Values

// text returns the content of a cell, or "" if the form lacks it.
func (c postedCells) text(key string, row int) string {
	if column := c[cellPrefix+key]; row < len(column) {
		return column[row]
	}
	return ""
}

// isTicked reports whether a row's box is ticked. A browser sends only ticked boxes, so their values name their rows.
func (c postedCells) isTicked(key string, row int) bool {
	return slices.Contains(c[cellPrefix+key], strconv.Itoa(row))
}

// items returns the rows of the documents or of the fields.
func (c postedCells) items(key string) (items []source.TableItem) {
	for i, name := range ui.FirstN(c[cellPrefix+key], forms.MaxParts) {
		items = append(items, source.TableItem{
			Name:       name,
			Title:      c.text(key+".title", i),
			Type:       c.text(key+".type", i),
			IsOptional: c.isTicked(key+".optional", i),
			IsPersonal: c.isTicked(key+".personal", i),
		})
	}
	return items
}

// maxClassColumns bounds the classes that a submitted table is read with, since each has a cell in every step.
const maxClassColumns = 64

// classes returns the rows of the classes.
func (c postedCells) classes() (classes []source.TableClass) {
	for i, name := range ui.FirstN(c[cellPrefix+"classes"], maxClassColumns) {
		classes = append(classes, source.TableClass{
			Name:  name,
			Title: c.text("classes.title", i),
			Total: c.text("within_in."+name, 0),
		})
	}
	return classes
}

// steps returns the rows of the steps, after removing one or moving one up if the user has pressed that button.
func (c postedCells) steps(classes []source.TableClass) (steps []source.TableStep) {
	// The bound limits the work that a forged form can cause. It is far above the steps that a procedure may have.
	for i, name := range ui.FirstN(c[cellPrefix+"steps"], forms.MaxParts/4) {
		withinIn := map[string]string{}
		for _, class := range classes {
			withinIn[class.Name] = c.text("steps.within_in."+class.Name, i)
		}

		steps = append(steps, source.TableStep{
			Name:     name,
			Who:      c.text("steps.owner", i),
			Within:   c.text("steps.within", i),
			Duty:     c.text("steps.duty", i),
			Decides:  c.isTicked("steps.decides", i),
			Office:   c.text("steps.at", i),
			WithinIn: withinIn,
			WaitsFor: c.text("steps.waits_for", i),
			Issues:   c.text("steps.issues", i),
		})
	}

	// pressedRow is -1 unless that button was pressed. The first row cannot move up, and a row beyond the last, which
	// an altered form may name, is ignored.
	if i := c.pressedRow("remove"); i >= 0 && i < len(steps) {
		steps = slices.Delete(steps, i, i+1)
	}
	if i := c.pressedRow("up"); i > 0 && i < len(steps) {
		steps[i-1], steps[i] = steps[i], steps[i-1]
	}
	return steps
}

// pressedRow returns the row in which a button was pressed, or -1.
func (c postedCells) pressedRow(button string) int {
	row, err := strconv.Atoi(c.text(button, 0))
	if err != nil {
		return -1
	}
	return row
}
