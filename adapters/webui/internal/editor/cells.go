package editor

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// cellForm shows the fee and the time limits of a long-form procedure, for users who write no YAML.
type cellForm struct {
	Title                        string
	Version, Fee, Decision, From *cellInput
	Timers, States               []*cellInput
}

// cellInput is one input of a cellForm. Its name is valuePrefix and its path, and its id is "c-" and its path.
type cellInput struct {
	source.Cell
	Label     string
	Condition string // when a time limit applies, in words; "" if it always does
	IsInvalid bool

	extensions []source.CellExtension
}

const valuePrefix = "key."

// FitsDateInput reports whether a browser's date input can hold the value. The browser would discard any other text.
func (in *cellInput) FitsDateInput() bool {
	day, isDate := calendar.ParseDate(in.Value)
	return in.Value == "" || (isDate && day.String() == in.Value)
}

// addCellForm shows the file as a form, and links each fault that lies in an input to that input. The conditions of
// time limits are worded as in versions, the compiled versions of the procedure that the caller has, which may be nil.
func addCellForm(req *ui.Request, page *editorPage, cells *source.Cells, versions ...*view.Procedure) {
	conditions := conditionsInWords(req, versions)
	limitInputs := func(limits []source.LimitCell) (inputs []*cellInput) {
		for _, limit := range limits {
			input := &cellInput{Cell: limit.Cell, Label: limit.Title, extensions: limit.Extensions}
			if limit.When != "" {
				input.Condition = req.Tr("limit::if %s", cmp.Or(conditions[limit.When], limit.When))
			} else if limit.IsFallback {
				input.Condition = req.Tr("limit::otherwise")
			}
			inputs = append(inputs, input)
		}
		return inputs
	}

	page.Form = &cellForm{
		Title:    cells.Title,
		Version:  &cellInput{Cell: cells.Version, Label: req.Tr("Version")},
		Fee:      &cellInput{Cell: cells.Fee, Label: req.Tr("Fee")},
		Decision: &cellInput{Cell: cells.Decision, Label: req.Tr("Decision")},
		From:     &cellInput{Cell: cells.From, Label: req.Tr("In force from")},
		Timers:   limitInputs(cells.Timers),
		States:   limitInputs(cells.States),
	}
	for i := range page.Diagnostics {
		diag := &page.Diagnostics[i]
		if diag.Code == "C35" { // its message has the names of states in the file, which the form does not show
			diag.Message = req.Tr(
				"The steps together may take longer than this time limit. The time limit still applies, so shorten a step if you can.")
		}
		page.Form.locate(req, diag)
	}
}

// conditionsInWords maps the source of each condition on a time limit to its description.
func conditionsInWords(req *ui.Request, versions []*view.Procedure) map[string]string {
	words := map[string]string{}
	add := func(budget procedure.Budget) {
		for _, limit := range budget.Limits {
			if limit.When != nil {
				words[limit.When.Source] = limit.When.Text().In(req.Lang)
			}
		}
	}

	for _, version := range versions {
		if version == nil {
			continue
		}
		for _, timer := range version.Machine.Timers {
			add(timer.Within)
		}
		for _, state := range version.Machine.States {
			add(state.Within)
		}
	}
	return words
}

// locate links a fault to the input that causes it, if there is one, and marks that input.
func (f *cellForm) locate(req *ui.Request, diag *diagnosticLine) {
	for _, input := range slices.Concat([]*cellInput{f.Version, f.Fee, f.Decision, f.From}, f.Timers, f.States) {
		// The linter reports a mismatch of units at the extension, but the user of the form has changed the limit.
		extension, hasOtherUnit := input.extensionInOtherUnit(diag.Path)
		if hasOtherUnit {
			diag.Message = req.Tr(
				"An officer can extend this time limit by %s, so the limit must be in the same kind of unit. Write it in that unit, or press “Edit the YAML” and change the extension in line %d too.",
				extension.Text(), diag.Line)
		}

		// The linter's message about an empty time limit names the key in the file, which the form does not show.
		if input.Value == "" && strings.Contains(input.Path, ".within") && input.contains(diag.Path) && !diag.Warning {
			diag.Message = req.Tr("This time limit is empty. Write a number and a unit, such as «5 working days».")
		}

		if hasOtherUnit || input.contains(diag.Path) {
			diag.Cell = "c-" + input.Path
			diag.Place = input.Label
			input.IsInvalid = input.IsInvalid || !diag.Warning
			return
		}
	}
}

// contains reports whether a fault at path concerns the input. A fault about a whole list of limits, such as
// "timers.legal.within", concerns each of them.
func (in *cellInput) contains(path string) bool {
	isInside := strings.HasPrefix(path+".", in.Path+".")
	isOfList := strings.HasSuffix(path, ".within") && strings.HasPrefix(in.Path, path+".")
	return isInside || isOfList
}

// extensionInOtherUnit returns the amount of the extension at path, if that extends the input's time limit but cannot
// be added to it, as 5 working days cannot be added to 10 days.
func (in *cellInput) extensionInOtherUnit(path string) (amount calendar.Limit, found bool) {
	limit, err := calendar.ParseLimit(in.Value)
	if err != nil {
		return calendar.Limit{}, false
	}
	for _, extension := range in.extensions {
		if extension.Path == path && extension.Amount.Unit.Kind() != limit.Unit.Kind() {
			return extension.Amount, true
		}
	}
	return calendar.Limit{}, false
}

// applyCellForm writes the inputs of a submitted cellForm into the text of the form, and removes them.
func applyCellForm(req *ui.Request, form url.Values) error {
	values := map[string]string{}
	for name := range form {
		if path, isCell := strings.CutPrefix(name, valuePrefix); isCell {
			values[path] = form.Get(name)
		}
	}
	if len(values) == 0 { // the page showed a table or the file
		return nil
	}

	text := []byte(form.Get("text"))
	if source.ReadCells(text, req.Lang) == nil { // the editor sends no inputs with such a text, so the form was altered
		return forms.Unreadable(nil)
	}

	maps.DeleteFunc(form, func(name string, _ []string) bool { return strings.HasPrefix(name, valuePrefix) })
	form.Set("text", string(source.WriteCells(text, values)))
	return nil
}
