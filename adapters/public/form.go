package public

import (
	"cmp"
	"crypto/rand"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// maxRadios is the largest number of choices that are shown as radio buttons. A field with more choices gets a
// drop-down list.
const maxRadios = 8

// form is the template data for an HTML form: the fields of a [view.Form], with the applicant's answers and any error
// messages.
type form struct {
	URL      string // where the form is posted
	ID       string
	Controls []control
	Problems []link // the error messages; each links to its control, unless it is about the whole form
}

// control is the template data for one field of an HTML form, with its current values and error message.
type control struct {
	view.FormField
	Kind    string   // "file", "boxes", "radios", "select", "textarea", or the type of an <input>, such as "date"
	Mode    string   // the inputmode attribute, which selects a phone's keyboard; "" for the default
	Input   string   // the name attribute of the HTML input
	Values  []string // the raw values; for a document, references to the files uploaded so far
	Shown   []string // Values, formatted for display
	Problem string
	AddURL  string // posting here redisplays the form at this control's label, above its files

	List  *web.List   // nil unless the field is a list, which has inputs of its own
	Items []view.Item // the list's rows, formatted for display
}

// ID returns the id attribute of the control's HTML element.
func (c *control) ID() string { return "field-" + c.Name }

// Value returns the value of a single-valued control, or "" if it is empty.
func (c *control) Value() string { return cmp.Or(c.Values...) }

// Has reports whether value is one of the control's values. The template uses it to mark a choice as selected.
func (c *control) Has(value string) bool { return slices.Contains(c.Values, value) }

// IsOptional reports whether the field may always be left empty, whatever is entered in the other fields.
func (c *control) IsOptional() bool { return !c.Required && !c.IsConditional }

// newForm returns the template data for an HTML form with the given fields. The controls show the applicant's answers
// so far, and any error messages. The address parameter is the URL to which the form is posted.
func (req *request) newForm(fields view.Form, address string, given *answers) *form {
	// Keep the form's id across requests, so that an application that is sent twice opens only one case. Generate an id
	// if there is none yet, as on a case's page or when the POST was cut off before the id.
	drawn := &form{URL: address, ID: cmp.Or(given.formID, rand.Text())}
	if problem := given.problems[""]; problem != "" { // an error about the whole form
		drawn.Problems = append(drawn.Problems, link{Title: problem})
	}

	for _, field := range fields {
		if field.IsList() {
			drawn.Controls = append(drawn.Controls, req.newListControl(drawn, &field, given))
			continue
		}

		input := newControl(field)
		input.AddURL = address + "#" + input.ID() + "-files"
		input.Values = given.values[input.Input]
		for _, value := range input.Values {
			input.Shown = append(input.Shown, req.show(&input, value))
		}

		input.Problem = given.problems[field.Name]
		if input.Problem != "" {
			drawn.Problems = append(drawn.Problems, link{input.Problem, "#" + input.ID()})
		}
		drawn.Controls = append(drawn.Controls, input)
	}
	return drawn
}

// newListControl returns the control for a list, and adds its error messages to drawn.
func (req *request) newListControl(drawn *form, field *view.FormField, given *answers) control {
	list := web.NewList(field, given.values, req.lang)
	for _, name := range slices.Sorted(maps.Keys(given.problems)) {
		if procedure.FieldOf(name) == field.Name {
			drawn.Problems = append(drawn.Problems, link{given.problems[name], "#" + list.Mark(name, given.problems[name])})
		}
	}

	input := control{FormField: *field, List: list}
	for _, choice := range list.Boxes {
		if list.Has(choice.Value) {
			input.Shown = append(input.Shown, choice.Title)
		}
	}
	for _, row := range list.Rows {
		item := view.Item{N: row.N}
		for _, cell := range row.Cells {
			shown := view.Value{Title: cell.Title}
			if cell.Value != "" {
				shown.Value = req.show(&control{FormField: cell.FormField}, cell.Value)
			}
			item.Cells = append(item.Cells, shown)
		}
		if !row.IsNew || item.String() != "" { // a blank row is not sent
			input.Items = append(input.Items, item)
		}
	}
	return input
}

// newControl chooses the HTML control for a form field, such as radio buttons, a date picker or a file input. The
// returned control has no values yet.
func newControl(field view.FormField) control {
	input := control{FormField: field, Kind: "text", Input: valuePrefix + field.Name}
	switch {
	case field.IsDocument():
		input.Kind = "file"
		input.Input = keptPrefix + field.Name // names the files already uploaded; the template adds the file input

	case len(field.Choices) > 0 && field.Type == view.TypeArray: // several may be chosen
		input.Kind = "boxes"
	case len(field.Choices) > maxRadios:
		input.Kind = "select"
	case len(field.Choices) > 0:
		input.Kind = "radios"

	case field.Format == view.DateFormat:
		input.Kind = "date"
	case field.Format == view.DateTimeFormat:
		input.Kind = "datetime-local"
	case field.IsLong:
		input.Kind = "textarea"

	// Numbers use a text input, because <input type="number"> silently drops what it cannot parse, and follows the
	// browser's language instead of the page's.
	case field.Type == view.TypeInteger:
		input.Mode = "numeric"
		input.Input = numberPrefix + field.Name
	case field.Type == view.TypeNumber:
		input.Mode = "decimal"
		input.Input = numberPrefix + field.Name
	}
	return input
}

// show formats one raw value of a form control for display, as on the page where applicants check their answers. It
// returns the name of an uploaded file, the title of a choice, or a date in the page's language. Any other value is
// followed by its unit, if it has one.
func (req *request) show(input *control, value string) string {
	if input.IsDocument() {
		_, name, _ := strings.Cut(value, " ")
		return cmp.Or(name, input.Title)
	}
	if i := slices.IndexFunc(input.Choices, func(c view.Choice) bool { return c.Value == value }); i >= 0 {
		return input.Choices[i].Title
	}
	if input.Format == "" {
		return strings.TrimSpace(value + " " + input.Unit)
	}

	day, timeOfDay, _ := strings.Cut(value, "T")
	date, ok := calendar.ParseDate(day)
	if !ok { // an old browser has no date picker, and accepts any text
		return value
	}
	return strings.TrimSpace(timeOfDay + " " + req.tr("day_and_year::%s %d", timetext.ShortDate(date), date.Year()))
}
