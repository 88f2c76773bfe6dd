package twins

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/view"
)

// facts is what twins are compared by. Each key begins with the kind of fact:
//
//	state            the current state
//	value FIELD      a value, typed or computed
//	due TIMER        the due date of a running timer; the step's timer is called "step"
//	request NAME     "open", or the outcome of the current request
//	due request NAME the due date of an open request
//	word NAME        an objection or a condition that stands, with the office's words
//	next EVENT       "possible" for each transition that can be made now
type facts map[string]string

func (w *world) factsOf(number string) facts { return factsIn(w.show(number)) }

func factsIn(c *view.CaseDetail) facts {
	f := facts{"state": c.State}
	for field := range c.Values {
		f["value "+field] = c.Values.Text(field)
	}
	delete(f, "value rooms")
	for _, room := range c.Values.Records("rooms") {
		for column := range room {
			f["value rooms."+room.Text("n")+"."+column] = room.Text(column)
		}
	}

	for _, timer := range slices.Concat(c.Timers, []view.Timer{{Name: "step", Deadline: c.Step}}) {
		if timer.Running && timer.Name != "visit" {
			f["due "+timer.Name] = timeText(timer.Due)
		}
	}

	for _, child := range c.Children {
		switch {
		case child.Replaced:
		case child.State == nil:
			f["request "+child.Name], f["due request "+child.Name] = "open", timeText(child.Due)
		default:
			f["request "+child.Name] = string(child.Outcome)
		}
	}
	for _, child := range slices.Concat(c.EarlierObjections, c.EarlierConditions, c.Children) {
		if child.ObjectionStands {
			f["word "+child.Name] = "objects: " + child.ObjectionReason
		} else if child.ConditionStands {
			f["word "+child.Name] = "agrees if: " + child.Condition
		}
	}

	for _, option := range c.Next {
		if isTransition(&option) && option.Possible {
			f["next "+option.Event] = "possible"
		}
	}
	return f
}

func timeText(at *time.Time) string {
	if at == nil {
		return "none"
	}
	return at.In(vietnam).Format(time.DateTime)
}

// only returns the facts whose keys begin with one of the prefixes.
func (f facts) only(prefixes ...string) facts {
	kept := maps.Clone(f)
	maps.DeleteFunc(kept, func(key, _ string) bool { return !hasPrefix(key, prefixes) })
	return kept
}

// differences lists the facts in which got differs from want, apart from those whose keys begin with one of intended.
func differences(want, got facts, intended ...string) string {
	keys := slices.Concat(slices.Collect(maps.Keys(want)), slices.Collect(maps.Keys(got)))
	slices.Sort(keys)

	var list strings.Builder
	for _, key := range slices.Compact(keys) {
		if want[key] != got[key] && !hasPrefix(key, intended) {
			fmt.Fprintf(&list, "%s is %q, want %q\n", key, got[key], want[key])
		}
	}
	return list.String()
}

func hasPrefix(text string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text, prefix) })
}

// route returns the states through which c has gone, with the time at which it left each.
func route(c *view.CaseDetail) (states []string) {
	for _, e := range c.History[1:] {
		if e.To != "" {
			states = append(states, strings.Replace(e.To, "examine", "check", 1)+" "+timeText(cmp.Or(e.Effective, &e.At)))
		}
	}
	return states
}

// onSameRoute returns a function that reports whether two cases have gone through the same states at the same times.
func (w *world) onSameRoute(a, b string) func() bool {
	return func() bool { return slices.Equal(route(w.show(a)), route(w.show(b))) }
}

// settledDues returns the keys of the due dates of c that nothing may move any more. A missed limit stays missed, and an
// applicant's wait is never shortened (reference/corrections.md, rollout.md). A later turn of a limit in clock hours has
// the working time that the first visit had (reference/due-dates.md).
func (w *world) settledDues(c *view.CaseDetail) (keys []string) {
	hasPassed := func(due *time.Time) bool { return due != nil && due.Before(w.now) }
	for _, timer := range c.Timers {
		if timer.Missed || hasPassed(timer.Due) {
			keys = append(keys, "due "+timer.Name)
		}
	}
	for _, child := range c.Children {
		if hasPassed(child.Due) {
			keys = append(keys, "due request "+child.Name)
		}
	}
	countsClockHours := c.Loops > 0 && slices.Contains(slices.Collect(maps.Values(w.procedure.Choices)), "36 hours")
	if c.Step.Missed || hasPassed(c.Step.Due) || c.WaitsFor == view.WaitsForApplicant || countsClockHours {
		keys = append(keys, "due step")
	}
	return keys
}

// missedDues returns the keys of the due dates that c had missed when a value was last corrected. Those stay missed even
// in the twin that had no mistake.
func missedDues(c *view.CaseDetail) (keys []string) {
	var corrected time.Time
	for _, e := range c.History[1:] {
		if e.Correction != nil || e.Data["is_late"] != nil {
			corrected = e.At
		}
	}
	for _, timer := range slices.Concat(c.Timers, []view.Timer{{Name: "step", Deadline: c.Step}}) {
		if timer.Due != nil && timer.Due.Before(corrected) {
			keys = append(keys, "due "+timer.Name)
		}
	}
	return keys
}

// chosenDues returns the keys of the due dates that may differ because, in one of the twins, a later step has entered
// other values. A limit is chosen when it starts, but a correction or a migration chooses by the values that the case
// has then (LANGUAGE.md).
func chosenDues(twins ...*view.CaseDetail) (keys []string) {
	for _, c := range twins {
		for _, e := range c.History[1:] {
			switch {
			case e.Correction != nil:
			case e.Data["kind"] != nil:
				return []string{"due"}
			case e.Data["floors"] != nil:
				keys = []string{"due legal"}
			}
		}
	}
	return keys
}

// leavesNoTime reports whether the office of c has no working time from now until due.
func (w *world) leavesNoTime(c *view.CaseDetail, due *time.Time) bool {
	return due != nil && (due.Before(w.now) || c.Calendar.Between(w.now, *due) < time.Minute)
}
