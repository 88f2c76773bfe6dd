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
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
)

// cellForm is the editor's form for changing a procedure's fee and time limits without writing YAML. It is used for
// files that list every state and transition, because those do not fit the editor's table of steps.
//
// Decision names the legal decision behind the version, and From is the date on which it takes effect. Timers and
// States hold the time limits.
type cellForm struct {
	Title                        string
	Version, Fee, Decision, From *cellInput
	Timers, States               []*cellInput
	OtherFee                     string
}

// cellInput is one input of a cellForm. It edits the value at Path in the procedure file. The HTML name is valuePrefix
// + Path, and the HTML id is "c-" + Path.
type cellInput struct {
	source.Cell
	Label     string
	Condition string // when a time limit applies, in words; "" if it always applies
	IsInvalid bool

	extensions []source.CellExtension
}

const valuePrefix = "key."

// FitsDateInput reports whether the value is empty or a date such as "2026-03-09". Any other value needs a text input,
// because a browser's date input would discard it.
func (in *cellInput) FitsDateInput() bool {
	day, isDate := calendar.ParseDate(in.Value)
	return in.Value == "" || (isDate && day.String() == in.Value)
}

// addCellForm sets page.Form to a form for editing a procedure's fee and time limits without writing YAML. It also
// links each of page.Diagnostics to the input that it concerns, if any.
//
// Some time limits apply only under a condition. The form takes the wording of each condition from the given compiled
// versions of the procedure, any of which may be nil.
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
		OtherFee: cells.OtherFee.Value,
	}
	for i := range page.Diagnostics {
		diag := &page.Diagnostics[i]
		if diag.Code == "C35" { // the linter's text for "the steps take too long" names states, which the form hides
			diag.Message = req.Tr(
				"The steps together may take longer than this time limit. The time limit still applies, so shorten a step if you can.")
		}
		page.Form.locate(req, diag)
	}
}

// conditionsInWords describes the conditions on a procedure's time limits in the user's language. It returns a map from
// each condition's source expression to its description. It searches all the given versions of the procedure, and skips
// nil elements.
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

// locate finds the form input that a linter diagnostic is about, if any, and sets diag.Cell and diag.Place to link to
// that input. It marks the input as invalid unless diag is only a warning. It also rewords messages that would make no
// sense without seeing the YAML.
func (f *cellForm) locate(req *ui.Request, diag *diagnosticLine) {
	for _, input := range slices.Concat([]*cellInput{f.Version, f.Fee, f.Decision, f.From}, f.Timers, f.States) {
		// A procedure may allow a time limit to be extended, by an amount in a compatible unit. If the units clash, the
		// linter blames the extension. The form has no input for that, so show the error on the limit.
		extension, hasOtherUnit := input.extensionInOtherUnit(diag.Path)
		if hasOtherUnit {
			diag.Message = req.Tr(
				"This time limit can be extended by %s, so it must use the same kind of time unit as that extension. Write the limit in the extension's unit, or press “Edit the YAML” and also change the extension in line %d.",
				extension.Text(), diag.Line)
		}

		// The linter's message for an empty time limit names a YAML key, which the form does not show.
		if input.Value == "" && strings.Contains(input.Path, ".within") && input.contains(diag.Path) && !diag.Warning {
			diag.Message = req.Tr("This time limit is empty. Write a number and a unit, such as “5 working days”.")
		}

		if hasOtherUnit || input.contains(diag.Path) {
			diag.Cell = "c-" + input.Path
			diag.Place = input.Label
			input.IsInvalid = input.IsInvalid || !diag.Warning
			return
		}
	}
}

// contains reports whether a diagnostic with the given YAML path is about this input. A diagnostic about a whole list
// of time limits, such as "timers.legal.within", is about every input in that list.
func (in *cellInput) contains(path string) bool {
	isInside := strings.HasPrefix(path+".", in.Path+".")
	isOfList := strings.HasSuffix(path, ".within") && strings.HasPrefix(in.Path, path+".")
	return isInside || isOfList
}

// extensionInOtherUnit checks the unit of an extension, which is extra time that an officer may add to this input's
// time limit. If the extension at the given YAML path has an incompatible unit, it returns the extension's amount and
// true. For example, 5 working days cannot be added to 10 calendar days.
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

// applyCellForm updates a procedure's YAML with the fee and time limits that the user entered in a [cellForm]. The YAML
// is in the submitted field "text". applyCellForm rewrites that field, and deletes the fields that it has merged. It
// does nothing if no cellForm was submitted.
func applyCellForm(req *ui.Request, form url.Values) error {
	values := map[string]string{}
	for name := range form {
		if path, isCell := strings.CutPrefix(name, valuePrefix); isCell {
			values[path] = form.Get(name)
		}
	}
	if len(values) == 0 { // the editor was showing the table or the YAML
		return nil
	}

	text := []byte(form.Get("text"))
	if source.ReadCells(text, req.Lang) == nil { // such a file is never shown as a form, so the request was altered
		return forms.Unreadable(nil)
	}

	maps.DeleteFunc(form, func(name string, _ []string) bool { return strings.HasPrefix(name, valuePrefix) })
	form.Set("text", string(source.WriteCells(text, values, cellLanguage(form, req.Lang))))
	return nil
}
