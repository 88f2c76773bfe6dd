package twins

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/generate"
	"github.com/motcua/motcua/engine/view"
)

// A list of three rooms, with requests for each, behaves like three sets of fields and requests that are written out.
//
// The intended differences are in LANGUAGE.md:
//
//   - A changed item is asked about at once. On the other road, an officer therefore sends that request by hand.
//   - After a return, an unchanged item is not asked about again, even if another item has changed or its request runs a
//     procedure. The comparison ends where that makes a difference.
func TestList(t *testing.T) { law(listLaw).check(t) }

func listLaw(r *rapid.T, isPlanted bool) string {
	w := newWorld(r, generate.Choices{"rooms": "list", "short form": "no", "short cut": "no"}, west)
	application := w.application()
	rooms := []input{w.room(), w.room(), w.room()}
	application.Input["rooms"] = rooms
	writtenOut := w.writeOut(application, rooms)
	twins := roomTwins{world: w, listed: w.open(east, application), written: w.open(west, writtenOut)}

	for range rapid.IntRange(1, 9).Draw(r, "steps") {
		if !twins.step(isPlanted) {
			return "only one of the twins took the step"
		}
		listed := w.show(twins.listed)
		submissions := slices.DeleteFunc(slices.Clone(listed.History), func(e view.Entry) bool { return e.Event != "submit" })
		waitsAgain := slices.ContainsFunc(listed.History, func(e view.Entry) bool { return e.Event == engine.AskRequest && e.To != "" })
		hasVisits := w.procedure.Choices["visits"] == "yes"
		if (len(submissions) > 1 && (twins.hasChangedRoom || hasVisits)) || (waitsAgain && hasVisits) {
			return ""
		}
		if difference := differences(w.factsOf(twins.written), asWrittenOut(factsIn(listed))); difference != "" {
			return difference
		}
	}
	return ""
}

// writeOut puts a version without a list in force in the ward west, and returns the application for it.
func (w *world) writeOut(application engine.Opening, rooms []input) engine.Opening {
	choices := generate.Choices{"rooms": "fields"}
	application.Input = maps.Clone(application.Input)
	delete(application.Input, "rooms")
	for i, room := range rooms {
		choices[fmt.Sprint("office of room ", i+1)] = room["office"].(string)
		for _, column := range []string{"use", "area", "keeper"} {
			application.Input[fmt.Sprintf("rooms_%d_%s", i+1, column)] = room[column]
		}
	}

	w.adopt(west, w.procedure.With(w.r, choices))
	return application
}

// roomTwins are two cases with the same rooms.
type roomTwins struct {
	*world
	listed, written string
	hasChangedRoom  bool
}

// step makes one thing happen to both cases, and reports whether they took it alike.
func (t *roomTwins) step(isPlanted bool) bool {
	switch kind := rapid.SampledFrom([]string{"onward", "room", "onward", "other"}).Draw(t.r, "kind of step"); {
	case kind == "room":
		return t.correctRoom(isPlanted)
	case kind == "other":
		return t.stepOf([]string{"wait", "pay", "day off", "correct"}, t.written, t.listed)
	}

	listed, written := t.show(t.listed), t.show(t.written)
	requests := slices.Sorted(maps.Keys(openRequests(listed)))
	if len(requests) == 0 {
		return t.onward(t.listed, t.written)
	}
	for _, name := range requests[:rapid.IntRange(1, len(requests)).Draw(t.r, "answers")] {
		other := openRequests(written)[strings.ReplaceAll(name, ".", "_")]
		if !t.act([]*view.CaseDetail{t.show(openRequests(listed)[name]), t.show(other)}, isTransition) {
			return false
		}
	}
	return true
}

// correctRoom changes the use of one room, if the officers can send a request now.
func (t *roomTwins) correctRoom(isPlanted bool) bool {
	c := t.show(t.listed)
	n := rapid.IntRange(1, 3).Draw(t.r, "room")
	room := c.Values.Records("rooms")[n-1]
	use := map[string]string{"living": "storage", "storage": "living"}[room.Text("use")]
	if c.Decided != nil || c.Ended != nil || c.Suspended {
		return true
	}

	isCorrected := t.correct(t.listed, engine.Correct, input{fmt.Sprintf("rooms.%d.use", n): use})
	if isCorrected != t.correct(t.written, engine.Correct, input{fmt.Sprintf("rooms_%d_use", n): use}) {
		return false
	}
	t.hasChangedRoom = true

	had := factsIn(c)
	isRequired := room.Text("area") != "1" || had[fmt.Sprint("word view.", n)] != ""
	wasAsked := had[fmt.Sprint("request view.", n)] != ""
	if isCorrected && isRequired && wasAsked && !isPlanted { // the bug is a changed item that nobody asks about
		again := input{engine.KeyRequest: fmt.Sprint("view_", n), engine.KeyReason: "The room has changed"}
		return t.do(&t.show(t.written).Case, engine.AskRequest, again)
	}
	return true
}

// asWrittenOut returns f under the names that the fields and requests have if they are written out.
func asWrittenOut(f facts) facts {
	renamed := facts{}
	for key, value := range f {
		if !strings.HasSuffix(key, ".n") && !strings.HasSuffix(key, ".office") {
			renamed[strings.ReplaceAll(key, ".", "_")] = value
		}
	}
	return renamed
}
