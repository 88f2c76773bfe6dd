package twins

import (
	"maps"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/test/generate"
	"github.com/motcua/motcua/engine/view"
)

type input = map[string]any

// application draws what an applicant hands in.
func (w *world) application() engine.Opening {
	opening := engine.Opening{Procedure: generate.Name, Command: engine.Command{Actor: "an"}}
	offered, err := w.in(east).OpeningOptions(w.r.Context(), opening)
	w.must(err)
	w.openingForm = offered.Options[0].Form
	opening.Input = w.fill(w.openingForm)
	return opening
}

// with returns a copy of opening in which field has another value.
func with(opening engine.Opening, field, value string) engine.Opening {
	opening.Input = maps.Clone(opening.Input)
	opening.Input[field] = value
	return opening
}

// fill draws a value for each required field of a form, and for some of the procedure's optional fields.
func (w *world) fill(form view.Form) input {
	given := input{}
	for _, field := range form {
		isOffered := slices.Contains([]string{
			"floors", "kind", "hearing", "street", "tax", "amount", "plan", "rooms", engine.KeyReason, procedure.FeePaid,
		}, field.Name)
		if field.Name == procedure.FeePaid && w.leavesFee {
			continue
		}
		isNeeded := field.Required || field.IsAwaited
		if isNeeded || (isOffered && rapid.Bool().Draw(w.r, "give "+field.Name)) {
			given[field.Name] = w.valueOrList(field)
		}
	}
	return given
}

func (w *world) valueOrList(field view.FormField) any {
	if field.Name != "rooms" {
		return w.value(field)
	}
	rooms := make([]input, rapid.IntRange(0, 3).Draw(w.r, "rooms"))
	for i := range rooms {
		rooms[i] = w.room()
	}
	return rooms
}

// roomCells gives the values of a room's cells. They are few, so that a room which is drawn again is often unchanged.
var roomCells = map[string][]string{
	"use": {"living", "storage"}, "area": {"2", "1", "4"}, "office": {"fire", "police"}, "keeper": {"Lan", "", "Minh"},
}

func (w *world) room() input {
	room := input{}
	for _, column := range slices.Sorted(maps.Keys(roomCells)) {
		room[column] = rapid.SampledFrom(roomCells[column]).Draw(w.r, column)
	}
	return room
}

// otherRooms draws a change to the rooms that c has: a room is added, removed or changed.
func (w *world) otherRooms(c *view.CaseDetail) (rooms []input) {
	for _, room := range c.Values.Records("rooms") {
		rooms = append(rooms, input{"n": room["n"]})
	}
	i := rapid.IntRange(0, len(rooms)).Draw(w.r, "room")
	switch {
	case i == len(rooms):
		return append(rooms, w.room())
	case rapid.Bool().Draw(w.r, "remove"):
		return slices.Delete(rooms, i, i+1)
	}
	maps.Copy(rooms[i], w.room())
	return rooms
}

func (w *world) value(field view.FormField) string {
	switch {
	case field.IsDocument():
		return engine.OnPaper
	case field.Name == procedure.FeePaid && field.FeeDue != "":
		return field.FeeDue
	}

	drawn := generate.Field{Name: field.Name, Type: field.ValueType, Min: field.Min, Max: field.Max}
	if field.Format == view.DateFormat {
		drawn.Type = procedure.Date
	}
	for _, choice := range field.Choices {
		drawn.Choices = append(drawn.Choices, choice.Value)
	}
	return generate.Value(w.r, drawn, w.now)
}

// openingFields are the values of an application that a story may get wrong.
var openingFields = []string{"floors", "kind", "born", "noticed", "hearing", "seen_at"}

// otherValue draws one of the application's fields, and a value for it.
func (w *world) otherValue() (field, value string) {
	field = rapid.SampledFrom(openingFields).Draw(w.r, "field")
	return field, w.value(*w.openingForm.Field(field))
}

// play tells a short story, in which the same things happen to each of the cases. After each step it calls agree, and
// stops if that returns false. It reports whether the story ran to its end.
func (w *world) play(agree func() bool, cases ...string) bool {
	for range rapid.IntRange(0, 7).Draw(w.r, "steps") {
		if !w.step(cases...) || !agree() {
			return false
		}
	}
	return true
}

// step makes one thing happen to each of the cases. It is drawn from what the first of them offers. step reports whether
// all the cases took it alike.
func (w *world) step(cases ...string) bool {
	kinds := []string{"onward", "wait", "work", "onward", "correct", "onward", "pay", "wait", "onward", "work", "day off"}
	return w.stepOf(kinds, cases...)
}

// stepOf is like step, but draws from the given kinds of step.
func (w *world) stepOf(kinds []string, cases ...string) bool {
	switch rapid.SampledFrom(kinds).Draw(w.r, "step") {
	case "onward":
		return w.onward(cases...)
	case "work":
		return w.act(w.showAll(cases), isWork)
	case "correct":
		if w.show(cases[0]).Values["rooms"] != nil && rapid.Bool().Draw(w.r, "correct the rooms") {
			rooms := w.otherRooms(w.show(cases[0]))
			return alike(cases, func(number string) bool { return w.correct(number, engine.Correct, input{"rooms": rooms}) })
		}
		field, value := w.otherValue()
		return alike(cases, func(number string) bool { return w.correct(number, engine.Correct, input{field: value}) })
	case "pay":
		amount := rapid.SampledFrom([]int{1, 500, 100_000}).Draw(w.r, "amount")
		return alike(w.showAll(cases), func(c *view.CaseDetail) bool { return w.do(&c.Case, engine.Pay, input{engine.KeyAmount: amount}) })
	case "day off":
		w.closeOn(w.dayNear(), w.districts...)
	default:
		w.wait()
	}
	return true
}

func (w *world) wait() {
	hours := rapid.SampledFrom([]int{1, 7, 24, 24, 3 * 24, 7 * 24, 20 * 24}).Draw(w.r, "hours")
	w.advance(w.now.Add(time.Duration(hours) * time.Hour))
}

func (w *world) dayNear() calendar.Date {
	return calendar.DateOf(w.now.Date()) + calendar.Date(rapid.IntRange(-5, 8).Draw(w.r, "day"))
}

func (w *world) closeOn(day calendar.Date, districts ...string) {
	w.logf("closed on %s", day)
	closure := admin.Closure{Districts: districts, From: day, Reason: i18n.Verbatim("Storm")}
	_, err := admin.For(w.Operator()).CloseDays(w.r.Context(), closure)
	w.must(err)
	w.advance(w.now.Add(time.Minute))
}

// onward has each open request answered. If there is none, it takes the cases one step towards their result, or from the
// signer's desk perhaps back.
func (w *world) onward(cases ...string) bool {
	shown := w.showAll(cases)
	requests := openRequests(shown[0])
	if len(requests) == 0 {
		return w.act(shown, func(o *view.Option) bool {
			return o.Onward || slices.Contains([]string{"send_back", "supplied", "compared", "paid", engine.Resume}, o.Event)
		})
	}

	isAlike := true
	for _, name := range slices.Sorted(maps.Keys(requests)) {
		var children []*view.CaseDetail
		for _, c := range shown {
			if id := openRequests(c)[name]; id != "" {
				children = append(children, w.show(id))
			}
		}
		isAlike = w.act(children, isTransition) && len(children) == len(cases) && isAlike
	}
	return isAlike
}

// openRequests maps the name of each request that c is waiting for to the ID of its child case.
func openRequests(c *view.CaseDetail) map[string]string {
	requests := map[string]string{}
	for _, child := range c.Children {
		if child.State == nil && !child.Replaced && c.Ended == nil {
			requests[child.Name] = child.ID
		}
	}
	return requests
}

func isOnward(o *view.Option) bool { return o.Onward }

func isTransition(o *view.Option) bool { return !o.Builtin && o.Event != "recall" }

// isWork accepts the transitions that leave a case open, and the built-in commands that change its course.
func isWork(o *view.Option) bool {
	builtins := []string{engine.TakeBack, engine.Resume, engine.AskRequest, engine.RecallRequest, engine.Claim}
	return (isTransition(o) && len(o.Ends) == 0) || slices.Contains(builtins, o.Event)
}

// act draws a command that the first of the cases offers and that keep accepts, and sends it to each of them. It reports
// whether they all accepted it, or all refused it.
func (w *world) act(cases []*view.CaseDetail, keep func(*view.Option) bool) bool {
	options := slices.DeleteFunc(slices.Clone(cases[0].Next), func(o view.Option) bool { return !keep(&o) })
	if len(options) == 0 {
		return true
	}
	option := options[rapid.IntRange(0, len(options)-1).Draw(w.r, "option")]
	given := w.fill(option.Form)
	return alike(cases, func(c *view.CaseDetail) bool { return w.do(&c.Case, option.Event, given) })
}

// alike calls do for each of the cases, and reports whether all the results are equal.
func alike[T any](cases []T, do func(T) bool) bool {
	results := map[bool]bool{}
	for _, c := range cases {
		results[do(c)] = true
	}
	return len(results) == 1
}

func (w *world) showAll(cases []string) (shown []*view.CaseDetail) {
	for _, number := range cases {
		shown = append(shown, w.show(number))
	}
	return shown
}
