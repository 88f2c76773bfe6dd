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
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// editorTable is the editor's table for changing a procedure without writing YAML. It is used for files in the short
// form, which is a plain list of steps. The names of its inputs begin with cellPrefix.
type editorTable struct {
	*source.Table
	Rows    []stepRow
	Types   []view.Choice   // the choices for a field's type
	Waits   []view.Choice   // the choices for what a step waits for
	Sum     string          // the sum of the steps' time limits, or "" if they cannot be added up
	Order   int             // negative, 0 or positive if Sum is below, equal to or above the procedure's time limit
	Decides int             // the number of the step that decides the case; 0 unless there is exactly one
	Invalid map[string]bool // the cells that have an error, by HTML id
}

// stepRow is a step in the editor's table. Number counts from 1, and is 0 for the empty row of a new step.
type stepRow struct {
	source.TableStep
	Number int
	ReadAs string // says in words which rank and division will get the step, or is ""
}

const cellPrefix = "cell."

// cellNames maps top-level YAML keys to their labels in the editor's table, so that a diagnostic can name the cell that
// it concerns.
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

// waitKinds lists the values of a step's "waits_for" key that the editor's table offers.
var waitKinds = []procedure.Named{
	{Name: "", Title: i18n.T("No wait")},
	{Name: string(procedure.WaitsForApplicant), Title: i18n.T("Waits for the applicant")},
	{Name: string(procedure.WaitsForDate), Title: i18n.T("Waits until the step's time limit expires")},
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

// addTable sets page.Table, which shows a procedure file as an editable table of steps. It adds empty rows for entering
// a new document, a new field and, if requested, a new step. It also links each of page.Diagnostics to the cell that it
// concerns, if any.
func addTable(req *ui.Request, page *editorPage, cells *source.Table) {
	table := &editorTable{Table: cells, Invalid: map[string]bool{}}
	for i, step := range cells.Steps {
		table.Rows = append(table.Rows, stepRow{TableStep: step, Number: i + 1, ReadAs: describeOwner(req, step.Owner)})
		if step.Decides && cells.Decider != "" { // Decider is empty unless exactly one step decides
			table.Decides = i + 1
		}
	}

	// The "add" button inserts a step. A table without steps always gets an empty row for the first step.
	if after, err := strconv.Atoi(req.R.PostForm.Get("add")); err == nil {
		table.insertEmptyStep(after)
	} else if len(table.Rows) == 0 {
		table.insertEmptyStep(0)
	}
	table.Documents = append(table.Documents, source.TableItem{})
	// Mark a new field as personal data by default. That is safer, because its values then stay out of the journal and
	// can be erased.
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
		// The steps add up to more than the procedure's time limit, which the page's headline already says. Drop the
		// linter's warning about the same problem, C35.
		before := len(page.Diagnostics)
		page.Diagnostics = slices.DeleteFunc(page.Diagnostics, func(f diagnosticLine) bool { return f.Code == "C35" })
		page.Warnings -= before - len(page.Diagnostics)
	}

	if table.Decides == 0 {
		askForDecidingStep(req, page)
	}
	for i := range page.Diagnostics {
		diag := &page.Diagnostics[i]
		table.askWhetherPersonal(req, diag)
		diag.Cell, diag.Place = table.locate(diag.Path, req.Lang)
		table.Invalid[diag.Cell] = table.Invalid[diag.Cell] || !diag.Warning
	}
	page.Table = table
}

// describeOwner says who will get a step that the role called owner owns. The Who cell shows only the author's own
// words, which the editor may have misread. The result is "" if the step has no owner.
func describeOwner(req *ui.Request, owner string) string {
	rank, _ := procedure.SplitRole(owner)
	switch {
	case owner == "":
		return ""
	case owner != annexDesk && !procedure.IsRank(rank):
		return req.Tr("Goes to: a role of its own, which each district must give to its officers")
	}
	titles := worksheetView{lang: req.Lang, divisions: communeDivisions(req.Lang)}
	return req.Tr("Goes to: %s", titles.roleTitle(owner))
}

// insertEmptyStep inserts an empty row after the step with the given number, counted from 1. If there is no such step,
// the row goes at the end, but before a final "collect" step, in which the applicant gets the result.
func (t *editorTable) insertEmptyStep(after int) {
	if after <= 0 || after > len(t.Rows) {
		after = len(t.Rows)
		if after > 0 && t.Rows[after-1].Name == "collect" {
			after--
		}
	}
	t.Rows = slices.Insert(t.Rows, after, stepRow{})
}

// askForDecidingStep rewords the diagnostics in p that ask the author to mark the step that decides the case. The
// linter's wording refers to the YAML key "decides", which the user of the editor's table never sees.
func askForDecidingStep(req *ui.Request, p *editorPage) {
	for i := range p.Diagnostics {
		if f := &p.Diagnostics[i]; f.Cause == source.CauseDecidingStep {
			f.Path = "steps"
			f.Message = req.Tr("Choose the one step that decides the case.")
		}
	}
}

// askWhetherPersonal rewords diag if it is error C98, because a user of the table ticks a box and writes no YAML.
func (t *editorTable) askWhetherPersonal(req *ui.Request, diag *diagnosticLine) {
	i := slices.IndexFunc(t.Fields, func(field source.TableItem) bool { return diag.Path == "data."+field.Name })
	if diag.Code == "C98" && i >= 0 {
		diag.Message = req.Tr("“%s” seems to be about a person. Tick “personal”, so that its values can be erased, or “not personal” to keep them for good.", t.Fields[i].Title)
	}
}

// locate returns the HTML id and the label of the table cell that edits a YAML path, so that a diagnostic can link to
// the cell. For example, "fee" gives "c-fee" and "Fee". Both results are "" if no cell matches.
func (t *editorTable) locate(path string, lang i18n.Lang) (cell, place string) {
	// A step's cell has the path steps.NAME.COLUMN. The time limits for a class of districts are at within_in.CLASS and
	// steps.NAME.within_in.CLASS. Pad the keys so that indexing a shorter path is safe.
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

	// Check step < 0, because otherwise a path inside a step would match the "steps" key of cellNames.
	if name, isCell := cellNames[keys[0]]; isCell && step < 0 {
		return "c-" + keys[0], name.In(lang)
	}
	if name, isCell := stepCellNames[keys[2]]; isCell && step >= 0 {
		return fmt.Sprint("c-", keys[2], step+1), ui.Tr(lang, "%s, step %d", name.In(lang), step+1)
	}
	return "", ""
}

// IsOwnType reports whether field x has a type that the table's drop-down list does not offer. The list then gets an
// extra option that keeps the type from the YAML.
func (t *editorTable) IsOwnType(x source.TableItem) bool {
	return !forms.HasChoice(t.Types, x.Type)
}

// IsOwnWait reports whether a step has a "waits_for" value that the table's drop-down list does not offer. The list
// then gets an extra option that keeps the value from the YAML.
func (t *editorTable) IsOwnWait(row stepRow) bool { return !forms.HasChoice(t.Waits, row.WaitsFor) }

// IssuesUnknown reports whether a step issues a document that is not in the table's list of documents.
func (t *editorTable) IssuesUnknown(row stepRow) bool {
	isIssued := func(document source.TableItem) bool { return document.Name == row.Issues }
	return row.Issues != "" && !slices.ContainsFunc(t.Documents, isIssued)
}

// ColumnsAfterNumber returns how many columns follow the step number in the table of steps. Five are fixed: office,
// role, time limit, deciding step and buttons. Each class of districts adds a column for its own time limits.
func (t *editorTable) ColumnsAfterNumber() int { return 5 + len(t.Classes) }

// applyCells merges the user's edits in the table of steps (see [editorTable]) into the procedure's YAML, which is in
// the "text" field of the submitted form. It then deletes the merged inputs from the form. It does nothing if the form
// has no table.
func applyCells(req *ui.Request, form url.Values) error {
	if !form.Has(cellPrefix + "title") { // the editor was not showing the table
		return nil
	}
	table := source.ReadTable([]byte(form.Get("text")), cellLanguage(form, req.Lang))
	if table == nil { // such a file is never shown as a table, so the request was altered
		return forms.Unreadable(nil)
	}

	cells := postedCells(form)
	hadPlaceholderTitle := isPlaceholderTitle(table.Title)
	table.Name = cells.text("procedure", 0)
	table.Version = cells.text("version", 0)
	table.Title = cells.text("title", 0)
	table.Total = cells.text("within", 0)
	table.Fee = cells.text("fee", 0)
	table.OtherFee = cells.text("fee.other", 0)
	table.Codes = strings.FieldsFunc(cells.text("code", 0), func(r rune) bool { return r == ',' || r == ';' })
	table.Online = cells.isTicked("online", 0)
	table.Basis = strings.Split(cells.text("basis", 0), "\n")
	table.Unverified = strings.Split(cells.text("unverified", 0), "\n")

	table.Documents = cells.items("documents")
	table.Fields = cells.items("data")
	table.Classes = cells.classes()
	table.Steps = cells.steps(table.Classes)

	// Once the author has given a new procedure a title, replace its placeholder name with one derived from the title.
	// NameOf returns "" if the title has no usable characters.
	if table.Name == placeholderName && !isPlaceholderTitle(table.Title) {
		table.Name = cmp.Or(annex.NameOf(table.Title), table.Name)
	}
	// The other language of the placeholder is no translation of the new title, so replace both.
	title := strings.TrimSpace(table.Title)
	if hadPlaceholderTitle && title != "" && !isPlaceholderTitle(title) && !strings.Contains(title, "|") {
		table.Title = title + " | " + title
	}

	maps.DeleteFunc(form, func(name string, _ []string) bool { return strings.HasPrefix(name, cellPrefix) })
	form.Set("text", string(table.File(annex.RoleOf)))
	for _, rule := range table.Lost {
		form.Add("lost", rule.In(req.Lang))
	}
	return nil
}

// postedCells holds the submitted inputs of the editor's table. All inputs in a column have the same name, so the index
// of a value is its row.
type postedCells url.Values

// text returns the submitted value in the given row of the column named key, or "" if there is none.
func (c postedCells) text(key string, row int) string {
	if column := c[cellPrefix+key]; row < len(column) {
		return column[row]
	}
	return ""
}

// isTicked reports whether the check box in the given row of the column named key is ticked. Browsers submit only
// ticked boxes, so each box has its row index as its value.
func (c postedCells) isTicked(key string, row int) bool {
	return slices.Contains(c[cellPrefix+key], strconv.Itoa(row))
}

// items returns the documents or the data fields that the user submitted in the editor's table. The key is "documents"
// or "data".
func (c postedCells) items(key string) (items []source.TableItem) {
	for i, name := range ui.FirstN(c[cellPrefix+key], forms.MaxParts) {
		items = append(items, source.TableItem{
			Name:       name,
			Title:      c.text(key+".title", i),
			Type:       c.text(key+".type", i),
			IsOptional: c.isTicked(key+".optional", i),
			IsPersonal: c.isTicked(key+".personal", i),

			IsNotPersonal: c.isTicked(key+".not_personal", i),
		})
	}
	return items
}

// maxClassColumns is the maximum number of district classes, such as "remote", that are read from a submitted table of
// steps. Each class adds a column of time limits to the table.
const maxClassColumns = 64

// classes returns the classes of districts that the user submitted in the editor's table. A class, such as remote
// districts, has its own time limits.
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

// steps returns the procedure steps that the user submitted in the editor's table, with a time limit for each of the
// given classes of districts. If the user pressed a step's "remove" or "up" button, the result includes that change.
func (c postedCells) steps(classes []source.TableClass) (steps []source.TableStep) {
	// Limit the work that a forged form can cause. The limit is far above the number of steps that a procedure may
	// have.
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

	// Check the bounds, because an altered form can name any row.
	if i := c.pressedRow("remove"); i >= 0 && i < len(steps) {
		steps = slices.Delete(steps, i, i+1)
	}
	if i := c.pressedRow("up"); i > 0 && i < len(steps) {
		steps[i-1], steps[i] = steps[i], steps[i-1]
	}
	return steps
}

// pressedRow returns the index of the table row in which the user pressed a button, or -1 if that button was not
// pressed. button is the button's name, such as "remove".
func (c postedCells) pressedRow(button string) int {
	row, err := strconv.Atoi(c.text(button, 0))
	if err != nil {
		return -1
	}
	return row
}
