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

// A case that is transferred keeps whatever bars its result or warns its signer, like one that stays: the objections and
// conditions of other offices, the reasons in its history, and its values.
//
// The intended differences are in cases.md: the new case starts at the first step, with new time limits and requests.
// If it then lapses, no result is left for an objection to bar.
func TestTransfer(t *testing.T) { law(transferLaw).check(t) }

func transferLaw(r *rapid.T, isPlanted bool) string {
	w := newWorld(r, generate.Choices{"confidential": "no", "internal": "no"}, west)
	if rapid.IntRange(0, 5).Draw(r, "own day off") == 5 {
		w.closeOn(w.dayNear(), east)
	}
	application := w.application()
	stayer, leaver := w.open(east, application), w.open(east, application)
	for range rapid.IntRange(0, 2).Draw(r, "start") { // so that many cases have an answer
		w.onward(stayer, leaver)
	}
	w.play(func() bool { return true }, stayer, leaver)

	if !w.do(&w.show(leaver).Case, engine.Transfer, input{engine.KeyDistrict: west, engine.KeyReason: "Yours"}) {
		return ""
	}
	arrived := w.show(leaver).TransferredTo.Number
	if isPlanted { // the bug is a transfer that takes only the application along
		arrived = w.open(west, application)
	}

	want := w.factsOf(stayer).only("value", "word")
	found := differences(want, w.factsOf(arrived).only("value", "word"))

	for _, e := range w.show(stayer).History {
		if e.ReasonText != "" && !slices.Contains(earlierReasons(w.show(arrived)), e.ReasonText) {
			found += fmt.Sprintf("the reason %q cannot be read after the transfer\n", e.ReasonText)
		}
	}

	// The offices that have spoken say no more, and the others agree. That changes no office's word.
	for range 6 {
		c := w.show(arrived)
		if c.Decided != nil || (len(want.only("word")) == 0 && len(c.History) > 1) {
			break
		}
		for _, child := range c.Children {
			if child.State == nil && want["word "+child.Name] == "" {
				w.do(&w.show(child.ID).Case, "agree", nil)
			}
		}
		if len(openRequests(c)) > 0 {
			w.advance(w.now.AddDate(0, 0, 12))
		}
		w.act(w.showAll([]string{arrived}), func(o *view.Option) bool { return o.Onward && o.Form.Field("floors") == nil })
	}
	if slices.ContainsFunc(w.show(stayer).Children, func(c view.Child) bool { return c.ObjectionStands }) {
		if state := w.show(arrived).State; state == "collect" || state == "done" {
			found += "the result was signed against an objection\n"
		}
	}
	var intended []string
	if w.show(arrived).State == "lapsed" {
		intended = []string{"word"}
	}
	return found + differences(want.only("word", "value is_"), w.factsOf(arrived).only("word", "value is_"), intended...)
}

func earlierReasons(c *view.CaseDetail) (texts []string) {
	for _, earlier := range c.EarlierCases {
		for _, e := range earlier.History {
			texts = append(texts, e.ReasonText)
		}
	}
	return texts
}

// An application that is filed again has the values of one that is filed for the first time on that day. The replacement
// of a voided case continues its application, and so has the values of one that was not voided, also after a migration.
// Either shows what other offices have said.
func TestRefiling(t *testing.T) { law(refilingLaw).check(t) }

func refilingLaw(r *rapid.T, isPlanted bool) string {
	w := newWorld(r, generate.Choices{"confidential": "no"}) // whose words stay in the earlier case
	application := w.application()
	twin, first := w.open(east, application), w.open(east, application)
	for range rapid.IntRange(0, 2).Draw(r, "start") {
		w.stepOf([]string{"onward"}, twin, first)
	}
	w.wait()

	isVoided, before := rapid.Bool().Draw(r, "void"), w.factsOf(first)
	if isVoided && rapid.Bool().Draw(r, "migrate") {
		w.migrate(east, w.procedure, w.procedure.Next(r, func(choice string) bool { return choice == "formula of the price" }))
	}
	if isVoided && !w.correct(first, engine.Void, input{}) {
		return ""
	}
	if !isVoided {
		w.act(w.showAll([]string{first}), func(o *view.Option) bool { return o.Event == "withdraw" })
		w.wait()
	}
	if isVoided == isPlanted { // the bug takes one kind of link for the other
		twin = w.open(east, application)
	}

	want := w.factsOf(twin).only("value")
	maps.Copy(want, before.only("word"))
	application.Follows = first
	got := w.factsOf(w.open(east, application)).only("value", "word")
	hasLevy := slices.ContainsFunc(slices.Collect(maps.Keys(before)), func(key string) bool { return strings.HasSuffix(key, ".levy") })
	if hasLevy || before["value tax"] != "" || before["value floors"] != got["value floors"] { // a later step has changed the fee
		return differences(want.only("value is_", "word"), got.only("value is_", "word"))
	}
	return differences(want, got)
}
