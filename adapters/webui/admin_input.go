package webui

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// inputs builds a form and reads its answers in one pass. An input that the user left as it was
// shown has the value of today, so it overwrites nothing that somebody else changed meanwhile.
type inputs struct {
	language i18n.Lang
	posted   url.Values // nil if the form is only shown
	all      []*input
}

// newInputs begins a form, with the answers of the request if that is a POST.
func (req *request) newInputs() (inputs, error) {
	if req.r.Method != http.MethodPost {
		return inputs{language: req.lang}, nil
	}
	err := req.parseForm()
	return inputs{language: req.lang, posted: req.r.PostForm}, err
}

// check returns an ErrInvalid if any answer has a problem.
func (f *inputs) check() error {
	if slices.ContainsFunc(f.all, func(in *input) bool { return in.Problem != "" }) {
		return badRequest(nil, "nothing is recorded yet: complete the marked fields")
	}
	return nil
}

// input is one question of a form.
type input struct {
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

	form *inputs
}

// wasPrefix begins the name of the hidden input with the value that was shown.
const wasPrefix = "was."

func (f *inputs) add(in *input) *input {
	in.form = f
	f.all = append(f.all, in)
	return in
}

// ask adds an input for one value, which is now current.
func (f *inputs) ask(name, kind, label, current string) *input {
	read := func(name string) string { return strings.TrimSpace(i18n.Normalise(f.posted.Get(name))) }
	value := read(name)
	if value == read(wasPrefix+name) {
		value = current
	}
	return f.add(&input{Name: name, Kind: kind, Label: label, Values: []string{value}, Was: current})
}

// askLines adds an input for a list with one item on each line. It applies only the lines that the user has added or
// removed, because somebody else may have changed the others meanwhile.
func (f *inputs) askLines(name, label, current string) *input {
	split := func(text string) []string {
		return strings.FieldsFunc(i18n.Normalise(text), func(r rune) bool { return r == '\n' })
	}
	shown := split(f.posted.Get(wasPrefix + name))
	latest := split(current)

	in := f.ask(name, "long", label, current)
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

// choose adds a list from which one is chosen. none is the title of the empty choice.
func (f *inputs) choose(name, label, current, none string, choices []view.Choice) *input {
	in := f.ask(name, "select", label, current)
	in.Choices = append([]view.Choice{{Title: none}}, choices...)
	if !in.offers(in.Value()) {
		in.Values = nil
		in.refuse("That choice is no longer available; choose again.")
	}
	return in
}

// tick adds check boxes, of which current are ticked.
func (f *inputs) tick(name, label string, current []string, choices []view.Choice) *input {
	in := f.add(&input{Name: name, Kind: "ticks", Label: label, Choices: choices, Was: strings.Join(current, " ")})
	shown := strings.Fields(f.posted.Get(wasPrefix + name))
	ticked := f.posted[name]

	// Apply only the boxes that the user has changed. Somebody else may have changed the others meanwhile.
	isUnticked := func(value string) bool { return slices.Contains(shown, value) && !slices.Contains(ticked, value) }
	in.Values = slices.DeleteFunc(slices.Clone(current), isUnticked)
	for _, value := range ticked {
		if !slices.Contains(shown, value) && !in.Has(value) && in.offers(value) {
			in.Values = append(in.Values, value)
		}
	}
	return in
}

// confirm adds one check box, and reports whether it is ticked.
func (f *inputs) confirm(name, label string, current bool) bool {
	var ticked []string
	if current {
		ticked = []string{"yes"}
	}
	return f.tick(name, "", ticked, []view.Choice{{Value: "yes", Title: label}}).Has("yes")
}

// Value returns the answer of an input for one value.
func (in *input) Value() string { return strings.Join(in.Values, "") }

// Has reports whether a choice is among the answers.
func (in *input) Has(value string) bool { return slices.Contains(in.Values, value) }

func (in *input) offers(value string) bool {
	return hasChoice(in.Choices, value)
}

// refuse notes the first problem with a posted answer.
func (in *input) refuse(msg i18n.Msg, args ...any) {
	if in.form.posted != nil && in.Problem == "" {
		in.Problem = say(in.form.language, msg, args...)
	}
}

// fold moves the choices that are neither usual nor ticked to Folded.
func (in *input) fold(isUsual func(value string) bool) {
	in.Choices = slices.DeleteFunc(in.Choices, func(c view.Choice) bool {
		isRare := !isUsual(c.Value) && !in.Has(c.Value)
		if isRare {
			in.Folded = append(in.Folded, c)
		}
		return isRare
	})
}

func (in *input) hint(text string) *input {
	in.Hint = text
	return in
}

// required marks an input as required, and refuses an empty answer.
func (in *input) required() *input {
	in.IsRequired = true
	if in.Value() != "" {
		return in
	}

	if in.Choices != nil {
		in.refuse("Choose one.")
	} else {
		in.refuse("Fill this in.")
	}
	return in
}

// date returns the answer as a date, or 0.
func (in *input) date() calendar.Date {
	d, ok := calendar.ParseTypedDate(in.Value())
	if !ok && in.Value() != "" {
		in.refuse("Write the date like 28/12/2026.")
	}
	if !ok {
		return 0
	}
	return d
}

// hours returns the answer as the hours of a day, in order. It returns nil if the answer is empty or faulty.
func (in *input) hours() []calendar.Session {
	if in.Value() == "" {
		return nil
	}

	var hours []calendar.Session
	plain := strings.NewReplacer(" ", "", "–", "-").Replace(in.Value())
	for typed := range strings.SplitSeq(plain, ",") {
		span, ok := calendar.ParseSession(typed)
		startsTooEarly := len(hours) > 0 && span.From < hours[len(hours)-1].To
		if !ok || startsTooEarly {
			in.refuse("Write the hours like 08:00-12:00.")
			return nil
		}
		hours = append(hours, span)
	}
	return hours
}

// title returns the answer as a title. If it says what old does, it keeps the other language.
func (in *input) title(old i18n.Text) i18n.Text {
	if in.Value() == old.In(in.form.language) {
		return old
	}
	t, ok := i18n.Parse(in.Value())
	if !ok && in.Value() != "" {
		//i18n:keep sample
		in.refuse("A | only separates Vietnamese from English: «Một cửa | Desk».")
	}
	return t
}

// dateValue returns a date as an input holds it, or "" for 0.
func dateValue(d calendar.Date) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

// Rows returns the height of a text area, in lines.
func (in *input) Rows() int { return min(strings.Count(in.Value(), "\n")+4, 24) }
