package public

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/view"
)

// maxRadios is the most choices that are shown at once. More become a list that opens.
const maxRadios = 8

// form is a [view.Form] with its answers, ready to be drawn.
type form struct {
	URL      string // where it is posted
	ID       string
	Controls []control
	Problems []link // each leads to its control, unless it concerns the whole form
}

// control is a field with its answer.
type control struct {
	view.FormField
	Kind    string   // which template draws it: file, boxes, radios, select, textarea, or else the type of an input
	Mode    string   // the keyboard that a telephone shows; "" for the usual one
	Input   string   // the name of the input
	Values  []string // what the input holds; for a document, the files that are kept
	Shown   []string // the values, as the page for checking shows them
	Problem string
	AddURL  string // takes the form and shows it again, scrolled to this control
}

// ID returns the id of the control's element.
func (c *control) ID() string { return "field-" + c.Name }

// Value returns the answer of a control that takes only one, or "".
func (c *control) Value() string { return cmp.Or(c.Values...) }

// Has reports whether a choice is among the answers.
func (c *control) Has(value string) bool { return slices.Contains(c.Values, value) }

// IsOptional reports whether the field may stay empty, whatever the other answers are.
func (c *control) IsOptional() bool { return !c.Required && !c.IsConditional }

// newForm returns the form that is posted to address, filled in with the given answers and their problems.
func (req *request) newForm(fields view.Form, address string, given *answers) *form {
	// A form keeps its id while it is filled in, so that an application that is sent twice opens one case. There is
	// none yet on a case's page, or if the posted form was cut off before it.
	drawn := &form{URL: address, ID: cmp.Or(given.formID, rand.Text())}
	if problem := given.problems[""]; problem != "" { // it concerns the whole form
		drawn.Problems = append(drawn.Problems, link{Title: problem})
	}

	for _, field := range fields {
		input := newControl(field)
		input.AddURL = address + "#" + input.ID()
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

// newControl chooses how a field is asked for.
func newControl(field view.FormField) control {
	input := control{FormField: field, Kind: "text", Input: valuePrefix + field.Name}
	switch {
	case field.IsDocument():
		input.Kind = "file"
		input.Input = keptPrefix + field.Name // for the stored files; the template adds the input for new ones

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

	// An input of the type number would silently drop what it cannot read, and follows the browser's language.
	case field.Type == view.TypeInteger:
		input.Mode = "numeric"
		input.Input = numberPrefix + field.Name
	case field.Type == view.TypeNumber:
		input.Mode = "decimal"
		input.Input = numberPrefix + field.Name
	}
	return input
}

// show returns a value of a control as people read it.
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
	if !ok { // an old browser lets people type anything
		return value
	}
	return strings.TrimSpace(timeOfDay + " " + req.tr("day_and_year::%s %d", timetext.ShortDate(date), date.Year()))
}
