package forms

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Inputs builds a form and reads its answers in one pass. An input that the user left as it was
// shown has the value of today, so it overwrites nothing that somebody else changed meanwhile.
type Inputs struct {
	Language i18n.Lang
	Posted   url.Values // nil if the form is only shown
	All      []*Input
}

// NewInputs begins a form, with the answers of the request if that is a POST.
func NewInputs(req *ui.Request) (Inputs, error) {
	if req.R.Method != http.MethodPost {
		return Inputs{Language: req.Lang}, nil
	}
	err := Parse(req)
	return Inputs{Language: req.Lang, Posted: req.R.PostForm}, err
}

// Check returns an ErrInvalid if any answer has a problem.
func (f *Inputs) Check() error {
	if slices.ContainsFunc(f.All, func(in *Input) bool { return in.Problem != "" }) {
		return ui.BadRequest(nil, "nothing is recorded yet: complete the marked fields")
	}
	return nil
}

// Input is one question of a form.
type Input struct {
	Name, Label, Hint string
	// Kind is "select", "ticks", "districts", "long" or the type of an HTML input.
	Kind    string
	Choices []view.Choice
	// Folded are more choices of check boxes, which are rarely ticked.
	Folded []view.Choice
	// Notes are shown below choices, by their value.
	Notes map[string]string
	// Values are the answer, and Was is what holds without one.
	Values     []string
	Was        string
	IsRequired bool
	Problem    string

	Form *Inputs
}

// WasPrefix begins the name of the hidden input with the value that was shown.
const WasPrefix = "was."

// Add appends an input to the form, and returns it.
func (f *Inputs) Add(in *Input) *Input {
	in.Form = f
	f.All = append(f.All, in)
	return in
}

// Ask adds an input for one value, which is now current.
func (f *Inputs) Ask(name, kind, label, current string) *Input {
	read := func(name string) string { return strings.TrimSpace(i18n.Normalise(f.Posted.Get(name))) }
	value := read(name)
	if value == read(WasPrefix+name) {
		value = current
	}
	return f.Add(&Input{Name: name, Kind: kind, Label: label, Values: []string{value}, Was: current})
}

// AskLines adds an input for a list with one item on each line. It applies only the lines that the user has added or
// removed, because somebody else may have changed the others meanwhile.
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

// Choose adds a list from which one is chosen. none is the title of the empty choice.
func (f *Inputs) Choose(name, label, current, none string, choices []view.Choice) *Input {
	in := f.Ask(name, "select", label, current)
	in.Choices = append([]view.Choice{{Title: none}}, choices...)
	if !in.Offers(in.Value()) {
		in.Values = nil
		in.Refuse("That choice is no longer available; choose again.")
	}
	return in
}

// Tick adds check boxes, of which current are ticked.
func (f *Inputs) Tick(name, label string, current []string, choices []view.Choice) *Input {
	in := f.Add(&Input{Name: name, Kind: "ticks", Label: label, Choices: choices, Was: strings.Join(current, " ")})
	shown := strings.Fields(f.Posted.Get(WasPrefix + name))
	ticked := f.Posted[name]

	// Apply only the boxes that the user has changed. Somebody else may have changed the others meanwhile.
	isUnticked := func(value string) bool { return slices.Contains(shown, value) && !slices.Contains(ticked, value) }
	in.Values = slices.DeleteFunc(slices.Clone(current), isUnticked)
	for _, value := range ticked {
		if !slices.Contains(shown, value) && !in.Has(value) && in.Offers(value) {
			in.Values = append(in.Values, value)
		}
	}
	return in
}

// Confirm adds one check box, and reports whether it is ticked.
func (f *Inputs) Confirm(name, label string, current bool) bool {
	var ticked []string
	if current {
		ticked = []string{"yes"}
	}
	return f.Tick(name, "", ticked, []view.Choice{{Value: "yes", Title: label}}).Has("yes")
}

// Value returns the answer of an input for one value.
func (in *Input) Value() string { return strings.Join(in.Values, "") }

// Has reports whether a choice is among the answers.
func (in *Input) Has(value string) bool { return slices.Contains(in.Values, value) }

// Offers reports whether a value is among the input's Choices.
func (in *Input) Offers(value string) bool {
	return HasChoice(in.Choices, value)
}

// Refuse notes the first problem with a posted answer.
func (in *Input) Refuse(msg i18n.Msg, args ...any) {
	if in.Form.Posted != nil && in.Problem == "" {
		in.Problem = ui.Tr(in.Form.Language, msg, args...)
	}
}

// Fold moves the choices that are neither usual nor ticked to Folded.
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

// Required marks an input as required, and refuses an empty answer.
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

// Date returns the answer as a date, or 0.
func (in *Input) Date() calendar.Date {
	d, ok := calendar.ParseTypedDate(in.Value())
	if !ok && in.Value() != "" {
		in.Refuse("Write the date like 28/12/2026.")
	}
	if !ok {
		return 0
	}
	return d
}

// Hours returns the answer as the hours of a day, in order. It returns nil if the answer is empty or faulty.
func (in *Input) Hours() []calendar.Session {
	if in.Value() == "" {
		return nil
	}

	var hours []calendar.Session
	plain := strings.NewReplacer(" ", "", "–", "-").Replace(in.Value())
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

// Title returns the answer as a title. If it says what old does, it keeps the other language.
func (in *Input) Title(old i18n.Text) i18n.Text {
	if in.Value() == old.In(in.Form.Language) {
		return old
	}
	t, ok := i18n.Parse(in.Value())
	if !ok && in.Value() != "" {
		//i18n:keep sample
		in.Refuse("A | only separates Vietnamese from English: «Một cửa | Desk».")
	}
	return t
}

// DateValue returns a date as an input holds it, or "" for 0.
func DateValue(d calendar.Date) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

// Rows returns the height of a text area, in lines.
func (in *Input) Rows() int { return min(strings.Count(in.Value(), "\n")+4, 24) }
