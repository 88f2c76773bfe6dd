package source

import (
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// CheckNew returns the errors that refuse only a new version. [Parsed.Compile] accepts them, because earlier releases
// have published such files.
//
//   - C78: a negative fee
//   - C98: a field that must say whether it is personal
//   - C99: an ambiguous number
//   - C101: a limit that leaves out every day
//   - C102: a condition of the opening that reads a timer
func (p *Parsed) CheckNew(file string) (diags Diagnostics) {
	report := func(code, path string, args ...string) {
		diags = append(diags, p.locate(file, procedure.Diagnostic{Code: code, Path: path, Args: args}))
	}

	if negativeAmount.MatchString(p.Definition.Fee.EN) {
		report("C78", "fee")
	}
	for _, field := range procedure.WithColumns(p.Definition.Data) {
		if field.LacksPersonal() {
			report("C98", procedure.DeclarationPath(field.Name), procedure.ShownName(field.Name))
		}
	}

	for _, timer := range p.Definition.Timers {
		if timer.Within.NotCounting.LeavesNoDay() {
			report("C101", "timers."+timer.Name+".not_counting")
		}
	}
	for _, state := range p.Definition.States {
		if state.Within.NotCounting.LeavesNoDay() {
			report("C101", "states."+state.Name+".not_counting")
		}
	}

	for _, e := range p.reader.expressions {
		for _, token := range stringOrNumber.FindAllString(e.source, -1) {
			if !i18n.AmbiguousNumber(token, i18n.EN).IsZero() {
				report("C99", e.path, token, strings.Replace(token, ".", "", 1), token+"0")
			}
			if strings.HasPrefix(e.path, "open.") && strings.HasPrefix(token, "clocks.") {
				report("C102", e.path, token)
			}
		}
	}
	return diags.sorted()
}

// expression is a condition or a formula, with the path of its key.
type expression struct{ path, source string }

// stringOrNumber matches a quoted string of CEL, or else a number or a name.
var stringOrNumber = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[\w.]+`)

// negativeAmount matches a fee such as "-5" or "-5.000 đồng". It does not match a longer text, in which the dash
// may begin a list.
var negativeAmount = regexp.MustCompile(`^[-−]\d[\d.,]* ?\pL*$`)
