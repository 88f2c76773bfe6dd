package webui

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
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
	Types   []view.Choice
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
	"title": i18n.T("Title"), "code": i18n.T("National codes"), "within": i18n.T("Total time"),
	"legal": i18n.T("Legal basis"), "fee": i18n.T("Fee"), "procedure": i18n.T("Name in the catalogue"),
	"version": i18n.T("Version"), "steps": i18n.T("Steps"), "documents": i18n.T("Documents"), "data": i18n.T("Fields"),
}

var stepCellNames = map[string]i18n.Text{"owner": i18n.T("actor::Who"), "within": i18n.T("Time"), "duty": i18n.T("Duty")}

var fieldTypes = []struct {
	name  procedure.Type
	title i18n.Text
}{
	{procedure.String, i18n.T("Text")}, {procedure.Integer, i18n.T("Whole number")}, {procedure.Decimal, i18n.T("Decimal")},
	{procedure.Money, i18n.T("Money")}, {procedure.Date, i18n.T("Date")}, {procedure.Instant, i18n.T("Date and time")},
	{procedure.Boolean, i18n.T("Yes or no")}, {procedure.PersonalNumber, i18n.T("Personal number")},
}

// addTable shows the file as a table, with an empty row where a step is being added and after the
// papers and the fields, and leads each fault to its cell.
func (req *request) addTable(p *editorPage, table *source.Table) {
	t := &editorTable{Table: table, Invalid: map[string]bool{}}
	for i, s := range table.Steps {
		t.Rows = append(t.Rows, stepRow{s, i + 1})
		if s.Decides && table.Decider != "" {
			t.Decides = i + 1
		}
	}
	if after, err := strconv.Atoi(req.r.PostForm.Get("add")); err == nil || len(t.Rows) == 0 {
		if after <= 0 || after > len(t.Rows) {
			after = len(t.Rows)
			if after > 0 && t.Rows[after-1].Name == "collect" { // the hand-over stays last
				after--
			}
		}
		t.Rows = slices.Insert(t.Rows, after, stepRow{})
	}
	t.Documents = append(t.Documents, source.TableItem{})
	t.Fields = append(t.Fields, source.TableItem{Type: string(procedure.String), IsPersonal: true})
	for _, x := range fieldTypes {
		t.Types = append(t.Types, view.Choice{Value: string(x.name), Title: x.title.In(req.lang)})
	}
	if sum, order, ok := table.Sum(); ok {
		t.Sum, t.Order = sum.In(req.lang), order
	}
	if t.Order > 0 { // the headline says it, without the names of states
		all := len(p.Faults)
		p.Faults = slices.DeleteFunc(p.Faults, func(f faultLine) bool { return f.Code == "C35" })
		p.Warnings -= all - len(p.Faults)
	}
	if t.Decides == 0 {
		req.askForDecidingStep(p)
	}
	for i := range p.Faults {
		f := &p.Faults[i]
		f.Cell, f.Place = t.locate(f.Path, req.lang)
		t.Invalid[f.Cell] = t.Invalid[f.Cell] || !f.Warning
	}
	p.Table = t
}

// askForDecidingStep rewords the faults that tell the author of a file to write the key decides.
func (req *request) askForDecidingStep(p *editorPage) {
	for i := range p.Faults {
		if f := &p.Faults[i]; f.Cause == source.CauseDecidingStep {
			f.Path = "steps"
			f.Message = req.say("Choose the one step that decides the case.")
		}
	}
}

// locate returns the id and the name of the cell that a path of the file lies in, or "" for both.
func (t *editorTable) locate(path string, lang i18n.Lang) (cell, place string) {
	keys := append(strings.Split(path, "."), "", "")
	i := slices.IndexFunc(t.Steps, func(s source.TableStep) bool { return keys[0] == "steps" && s.Name == keys[1] })
	if name, isCell := cellNames[keys[0]]; isCell && i < 0 {
		return "c-" + keys[0], name.In(lang)
	}
	if name, isCell := stepCellNames[keys[2]]; isCell && i >= 0 {
		return fmt.Sprint("c-", keys[2], i+1), say(lang, "%s, step %d", name.In(lang), i+1)
	}
	return "", ""
}

// IsOwnType reports whether a field has a type that only the file can choose.
func (t *editorTable) IsOwnType(x source.TableItem) bool {
	return !hasChoice(t.Types, x.Type)
}

// applyCells writes the cells of a submitted table into the text of its form, and removes them.
func (req *request) applyCells(form url.Values) error {
	if !form.Has(cellPrefix + "title") {
		return nil
	}
	t := source.ReadTable([]byte(form.Get("text")), req.lang)
	if t == nil {
		return unreadableForm(nil)
	}
	cell := func(key string, row int) string {
		if column := form[cellPrefix+key]; row < len(column) {
			return column[row]
		}
		return ""
	}
	isTicked := func(key string, row int) bool { return slices.Contains(form[cellPrefix+key], strconv.Itoa(row)) }
	items := func(key string) (list []source.TableItem) {
		for i, name := range firstN(form[cellPrefix+key], maxFormParts) {
			list = append(list, source.TableItem{
				Name: name, Title: cell(key+".title", i), Type: cell(key+".type", i),
				IsOptional: isTicked(key+".optional", i), IsPersonal: isTicked(key+".personal", i),
			})
		}
		return list
	}
	t.Name = cell("procedure", 0)
	t.Version = cell("version", 0)
	t.Title = cell("title", 0)
	t.Total = cell("within", 0)
	t.Fee = cell("fee", 0)
	t.Codes = strings.FieldsFunc(cell("code", 0), func(r rune) bool { return r == ',' || r == ';' })
	t.Online = isTicked("online", 0)
	t.Basis = strings.Split(cell("basis", 0), "\n")
	t.Unverified = strings.Split(cell("unverified", 0), "\n")
	t.Documents = items("documents")
	t.Fields = items("data")
	t.Steps = nil
	for i, name := range firstN(form[cellPrefix+"steps"], maxFormParts/4) {
		t.Steps = append(t.Steps, source.TableStep{
			Name: name, Who: cell("steps.owner", i), Within: cell("steps.within", i), Duty: cell("steps.duty", i),
			Decides: isTicked("steps.decides", i),
		})
	}
	if i, err := strconv.Atoi(cell("remove", 0)); err == nil && i >= 0 && i < len(t.Steps) {
		t.Steps = slices.Delete(t.Steps, i, i+1)
	}
	if i, err := strconv.Atoi(cell("up", 0)); err == nil && i > 0 && i < len(t.Steps) {
		t.Steps[i-1], t.Steps[i] = t.Steps[i], t.Steps[i-1]
	}
	if t.Name == placeholderName && !isPlaceholderTitle(t.Title) {
		t.Name = cmp.Or(annex.NameOf(t.Title), t.Name)
	}
	maps.DeleteFunc(form, func(name string, _ []string) bool { return strings.HasPrefix(name, cellPrefix) })
	form.Set("text", string(t.File(annex.RoleOf)))
	return nil
}
