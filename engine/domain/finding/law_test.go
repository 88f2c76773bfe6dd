package finding_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// See [world.do] for the notation of stories.

// This is law 5, for every indicator of the standard set. The findings as of an instant are the same whatever has
// happened since, and whether or not the case was swept. The configuration log keeps changing meanwhile.
func TestFindingsAsOfInstantIgnoreLaterEventsAndSweeps(t *testing.T) {
	all := machines(t)
	seen := map[string]int{}
	rapid.Check(t, func(r *rapid.T) {
		w := newWalk(r, rapid.SampledFrom(all).Draw(r, "procedure"))
		for n := rapid.IntRange(2, 25).Draw(r, "steps"); n > 0 || len(w.entries) == 0; n-- {
			w.step()
		}
		if len(w.entries) == 0 {
			r.Skip("every opening was refused")
		}
		n := rapid.IntRange(1, len(w.entries)).Draw(r, "entries then")
		until := w.now
		for n < len(w.entries) && w.entries[n].At.Equal(w.entries[n-1].At) {
			n++
		}
		if n < len(w.entries) {
			gap := int64(w.entries[n].At.Sub(w.entries[n-1].At) / time.Microsecond)
			until = w.entries[n-1].At.Add(time.Duration(rapid.Int64Range(0, gap-1).Draw(r, "after")) * time.Microsecond)
		}
		swept := n // the entries written so far; a later sweep writes the others
		for swept > 1 && w.entries[swept-1].Actor == journal.Engine && w.entries[swept-1].Event != journal.EventRecompute &&
			w.entries[swept-1].Kind != journal.ChildEnded && w.entries[swept-1].Kind != journal.Retracted && rapid.Bool().Draw(r, "not swept") {
			swept--
		}
		if !until.After(w.entries[swept-1].At) { // what is due at the instant of an entry is stored with that entry
			swept = n
		}
		now := w.found(w.entries, until)
		if diff := cmp.Diff(now, w.found(w.entries[:n], until), cmpopts.EquateEmpty()); diff != "" {
			r.Fatalf("what happened since makes a difference: %s", diff)
		}
		if diff := cmp.Diff(now, w.found(w.entries[:swept], until), cmpopts.EquateEmpty()); diff != "" {
			r.Fatalf("it matters who has swept: %s", diff)
		}
		for i := range now {
			seen[now[i].Indicator]++
			if err := checkInvariants(&now[i], w.entries[:n], until); err != nil {
				r.Fatalf("an invariant is broken: %v, in finding %+v", err, now[i])
			}
			says := w.configLog.LatestIndicatorSet().Indicator(now[i].Indicator).Message
			needed := regexp.MustCompile(`\[.*?\]`).ReplaceAllString(strings.ReplaceAll(says.VI+says.EN, "{condition}", now[i].Condition.EN), "")
			for _, place := range regexp.MustCompile(`{\w+}`).FindAllString(needed, -1) {
				if said := now[i].Explain(&indicator.Indicator{Message: i18n.Text{EN: place}}, names{}, i18n.EN); said == "" || said == "0" {
					r.Fatalf("nothing fills %s: %+v", place, now[i])
				}
			}
		}
	})
	t.Log(seen)
}

// found returns the findings of entries until an instant.
func (w *walk) found(entries []journal.Entry, until time.Time) []finding.Finding {
	found, err := finding.Of(w.configLog, w.machine, entries, until)
	if err != nil {
		w.Fatal(err)
	}
	return found
}

// checkInvariants checks the invariants of a finding.
func checkInvariants(f *finding.Finding, entries []journal.Entry, until time.Time) error {
	cited := func(seq int64) bool { return 1 <= seq && seq <= int64(len(entries)) }
	switch {
	case len(f.Evidence) == 0 || !slices.IsSorted(f.Evidence) || len(slices.Compact(slices.Clone(f.Evidence))) != len(f.Evidence) || f.Seq != f.Evidence[len(f.Evidence)-1]:
		return fmt.Errorf("cites %v", f.Evidence)
	case !cited(f.Evidence[0]) || !cited(f.Seq) || f.At.Before(entries[f.Seq-1].At) || f.At.After(until):
		return fmt.Errorf("the entry that proves it does not, at that instant")
	case f.To.Before(f.From) || f.Lost < 0:
		return fmt.Errorf("lost %v", f.Lost)
	case strings.HasPrefix(f.Condition.EN, "{passes}. "): // the sentence about a loop or a long route
		if len(f.Parties) > 0 || f.Lost > 0 {
			return fmt.Errorf("a route names %v and has %v", f.Parties, f.Lost)
		}
	case len(f.Parties) == 0 || slices.ContainsFunc(f.Parties, func(p finding.Party) bool { return p.Part == "" || p.Unit+p.Officer == "" }):
		return fmt.Errorf("nobody has a part in it")
	}
	return nil
}

// names supplies arbitrary display names.
type names struct{}

func (names) Party(p finding.Party) i18n.Text { return i18n.Text{EN: p.Unit + p.Officer} }
func (names) Timer(name string) i18n.Text     { return i18n.Text{EN: name} }
func (names) Zone() calendar.Zone             { return calendar.Zone{} }

func TestComputingFindingsFailsOnJournalWithTwoOpeningEntries(t *testing.T) {
	w := newTask(t)
	w.do("02/03/2026 08:00 office open")
	if found, err := finding.Of(w, w.machine, nil, w.now); len(found) > 0 || err != nil {
		t.Errorf("of no entry: %v, %v", found, err)
	}
	if _, err := finding.Of(w, w.machine, append(w.entries[:1:1], w.entries...), w.now); err == nil {
		t.Error("two openings")
	}
}
