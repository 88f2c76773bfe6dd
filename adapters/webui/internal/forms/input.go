package forms

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Inputs builds an HTML form and reads the submitted values in the same pass, so one piece of code handles both GET and
// POST.
//
// It also preserves concurrent changes by other users. A hidden field records what each input originally showed. If the
// user left an input untouched, it takes the latest stored value instead of the submitted one.
type Inputs struct {
	Language i18n.Lang
	Posted   url.Values // the submitted values, or nil if the form is only being shown
	All      []*Input

	req *ui.Request
}

// NewInputs returns a form with no inputs yet. If the request is a POST, it parses the submitted values into Posted.
func NewInputs(req *ui.Request) (Inputs, error) {
	if req.R.Method != http.MethodPost {
		return Inputs{Language: req.Lang, req: req}, nil
	}
	err := Parse(req)
	return Inputs{Language: req.Lang, Posted: req.R.PostForm, req: req}, err
}

// Check returns an [errs.ErrInvalid] error if any input has a Problem or an open Question. Call it after reading all
// the inputs.
func (f *Inputs) Check() error {
	if slices.ContainsFunc(f.All, func(in *Input) bool { return in.Problem != "" }) {
		return ui.BadRequest(nil, "nothing is recorded yet: complete the marked fields")
	}
	if slices.ContainsFunc(f.All, func(in *Input) bool { return in.Question.isOpen() }) {
		return ErrUnanswered
	}
	return nil
}

// Input is one control in a form that [Inputs] builds.
type Input struct {
	Name, Label, Hint string
	// Kind selects the control: "select", "ticks" (check boxes), "districts" (a picker for several districts), "long"
	// (a text area) or an HTML input type such as "date".
	Kind    string
	Choices []view.Choice
	// Folded holds rarely used check boxes, which are shown in a collapsed section.
	Folded []view.Choice
	// Notes maps the value of a choice to a text that is shown below that choice.
	Notes map[string]string
	// Values holds the input's values after the user's changes. Was is the stored value before those changes.
	Values     []string
	Was        string
	IsRequired bool
	Problem    string
	Question   *Question // nil unless the input holds a date that is probably mistyped

	Form *Inputs
}

// WasPrefix starts the name of a hidden input that holds a form control's initial value. For a control named "title",
// that input is "was.title". Comparing the two submitted values reveals whether the user changed the control.
const WasPrefix = "was."

// Add appends an input to the form, and returns it.
func (f *Inputs) Add(in *Input) *Input {
	in.Form = f
	f.All = append(f.All, in)
	return in
}

// Ask adds an input for a single value, and returns the input. kind is an [Input.Kind], such as "text". current is the
// stored value, which the input keeps unless the user has submitted a change.
func (f *Inputs) Ask(name, kind, label, current string) *Input {
	read := func(name string) string { return strings.TrimSpace(i18n.Normalise(f.Posted.Get(name))) }
	value := read(name)
	if value == read(WasPrefix+name) {
		value = current
	}
	return f.Add(&Input{Name: name, Kind: kind, Label: label, Values: []string{value}, Was: current})
}

// AskLines adds a text area for a list with one item on each line, and returns the input. current is the stored list.
//
// The input's value merges the user's edits with concurrent changes. For example, if the user added line A while
// somebody else removed line B, the value has A but not B.
func (f *Inputs) AskLines(name, label, current string) *Input {
	split := func(text string) []string {
		return strings.FieldsFunc(i18n.Normalise(text), func(r rune) bool { return r == '\n' })
	}
	shown := split(f.Posted.Get(WasPrefix + name))
	latest := split(current)

	in := f.Ask(name, "long", label, current)
	isGone := func(line string) bool { return slices.Contains(shown, line) && !slices.Contains(latest, line) }
	lines := slices.DeleteFunc(split(in.Value()), isGone)
	for _, line := range latest {
		if !slices.Contains(shown, line) && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	in.Values = []string{strings.Join(lines, "\n")}
	return in
}

// Choose adds a drop-down list, and returns the input. A submitted value that is not in the list is marked as an error.
//
// The "current" argument is the stored value. The "none" argument is the title of an extra first choice, whose value is
// empty.
func (f *Inputs) Choose(name, label, current, none string, choices []view.Choice) *Input {
	in := f.Ask(name, "select", label, current)
	in.Choices = append([]view.Choice{{Title: none}}, choices...)
	if !in.Offers(in.Value()) {
		in.Values = nil
		in.Refuse("That choice is no longer available; choose again.")
	}
	return in
}

// Tick adds a group of check boxes, and returns the input. The "current" argument lists the stored values, which must
// not contain spaces. The input's Values is that list with the user's changes applied.
func (f *Inputs) Tick(name, label string, current []string, choices []view.Choice) *Input {
	in := f.Add(&Input{Name: name, Kind: "ticks", Label: label, Choices: choices, Was: strings.Join(current, " ")})
	shown := strings.Fields(f.Posted.Get(WasPrefix + name))
	ticked := f.Posted[name]

	// Apply only the boxes that the user changed, because somebody else may have changed the others meanwhile.
	isUnticked := func(value string) bool { return slices.Contains(shown, value) && !slices.Contains(ticked, value) }
	in.Values = slices.DeleteFunc(slices.Clone(current), isUnticked)
	for _, value := range ticked {
		if !slices.Contains(shown, value) && !in.Has(value) && in.Offers(value) {
			in.Values = append(in.Values, value)
		}
	}
	return in
}

// Confirm adds a single check box and reports whether it is ticked. current is the stored setting, which Confirm
// returns unless the user has changed the box.
func (f *Inputs) Confirm(name, label string, current bool) bool {
	var ticked []string
	if current {
		ticked = []string{"yes"}
	}
	return f.Tick(name, "", ticked, []view.Choice{{Value: "yes", Title: label}}).Has("yes")
}

// Value returns the value of a single-valued input, or "".
func (in *Input) Value() string { return strings.Join(in.Values, "") }

// Has reports whether value is one of the input's selected values.
func (in *Input) Has(value string) bool { return slices.Contains(in.Values, value) }

// Offers reports whether value is one of the input's Choices.
func (in *Input) Offers(value string) bool {
	return HasChoice(in.Choices, value)
}

// Refuse marks the input as invalid, with a message for the user. It does nothing if the input already has a Problem,
// or if the form has not been submitted.
func (in *Input) Refuse(msg i18n.Msg, args ...any) {
	if in.Form.Posted != nil && in.Problem == "" {
		in.Problem = ui.Tr(in.Form.Language, msg, args...)
	}
}

// Fold moves rarely used check boxes from Choices to Folded, so that the page collapses them. A choice stays in Choices
// if it is ticked or isUsual returns true.
func (in *Input) Fold(isUsual func(value string) bool) {
	in.Choices = slices.DeleteFunc(in.Choices, func(c view.Choice) bool {
		isRare := !isUsual(c.Value) && !in.Has(c.Value)
		if isRare {
			in.Folded = append(in.Folded, c)
		}
		return isRare
	})
}

// WithHint sets the input's hint, and returns the input.
func (in *Input) WithHint(text string) *Input {
	in.Hint = text
	return in
}

// Required marks the input as required, and returns it. If the form was submitted with an empty value, Required also
// records an error.
func (in *Input) Required() *Input {
	in.IsRequired = true
	if in.Value() != "" {
		return in
	}

	if in.Choices != nil {
		in.Refuse("Choose one.")
	} else {
		in.Refuse("Fill this in.")
	}
	return in
}

// Date is [Input.AnyDate] for a day in the last month or the coming months, such as a day off. If the user has entered
// any other day, Date sets in.Question.
func (in *Input) Date() calendar.Date {
	if in.Value() != in.Was {
		in.Question = askAboutDate(in.Form.req, timetext.NearDate, in.Name, in.Value(), in.Form.Posted)
	}
	return in.AnyDate()
}

// AnyDate parses the input's value as a date, such as "28/12/2026" or "2026-12-28". It returns 0 if the value is empty
// or invalid, and marks an invalid value as an error.
func (in *Input) AnyDate() calendar.Date {
	d, ok := calendar.ParseTypedDate(in.Value())
	if !ok && in.Value() != "" {
		in.Refuse("Write the date like 28/12/2026.")
	}
	if !ok {
		return 0
	}
	return d
}

// Hours parses the input's value as one day's office hours, such as "08:00-12:00, 13:00-17:00" or "7h30-11h30;
// 13h-17h". The ranges must be in order and must not overlap. Hours returns nil if the value is empty or invalid, and
// marks an invalid value as an error.
func (in *Input) Hours() []calendar.Session {
	if in.Value() == "" {
		return nil
	}

	var hours []calendar.Session
	plain := strings.NewReplacer(" ", "", "–", "-", ";", ",").Replace(strings.ToLower(i18n.Plain(in.Value())))
	plain = typedTime.ReplaceAllStringFunc(plain, func(typed string) string {
		parts := typedTime.FindStringSubmatch(typed)
		hours, _ := strconv.Atoi(parts[1])
		minutes, _ := strconv.Atoi(parts[2]) // 0 if there are none
		return fmt.Sprintf("%02d:%02d", hours, minutes)
	})
	for typed := range strings.SplitSeq(plain, ",") {
		span, ok := calendar.ParseSession(typed)
		startsTooEarly := len(hours) > 0 && span.From < hours[len(hours)-1].To
		if !ok || startsTooEarly {
			in.Refuse("Write the hours like 08:00-12:00.")
			return nil
		}
		hours = append(hours, span)
	}
	return hours
}

// typedTime matches a time of day as offices write it, without spaces: "7:30", "7h30", "7g30", "7giờ30phút" or "17h".
// The groups are the hours and the minutes.
//
//i18n:keep vocabulary
var typedTime = regexp.MustCompile(`\b(\d\d?)(?::|h|giờ|g)(?:(\d\d)(?:phút|p|')?)?`)

// Title parses the input's value as a title in one language or in two, as in "Một cửa | Desk". It marks an invalid
// value as an error.
//
// old is the stored title, which the form shows in only one language. If the user did not change that text, Title
// returns the stored title, so that its translation is not lost.
func (in *Input) Title(old i18n.Text) i18n.Text {
	if in.Value() == old.In(in.Form.Language) {
		return old
	}
	t, ok := i18n.Parse(in.Value())
	if !ok && in.Value() != "" {
		//i18n:keep sample
		in.Refuse("A | only separates Vietnamese from English: “Một cửa | Desk”.")
	}
	return t
}

// DateValue formats d for an HTML date input, such as "2026-12-28". It returns "" if d is 0.
func DateValue(d calendar.Date) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

// Rows returns the height of the input's text area: three more lines than its value has, up to 24.
func (in *Input) Rows() int { return min(strings.Count(in.Value(), "\n")+4, 24) }
