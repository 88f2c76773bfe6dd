package replay_test

import (
	"context"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// See [storedData.describe] for the notation of discrepancies.

// watchedData notes how an audit reads its source.
type watchedData struct {
	*storedData
	batches    []int // the number of cases in each read
	willRepeat bool
	damagedAt  int64 // the position at which the log cannot be read, or 0
}

func (s *watchedData) Read(rows []store.Row) ([]replay.StoredCase, error) {
	s.batches = append(s.batches, len(rows))
	return s.storedData.Read(rows)
}

func (s *watchedData) Log(_ string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for _, rec := range s.log {
			if rec.Position <= after {
				continue
			}
			if rec.Position == s.damagedAt {
				yield(rec, &store.CorruptError{Why: i18n.Verbatim("a bad page")})
				return
			}
			if !yield(rec, nil) {
				return
			}
		}
	}
}

func (s *watchedData) WillRepeat() bool { return s.willRepeat }

func (s *watchedData) auditInPages(cases int, entries int64) auditview.Audit {
	s.t.Helper()
	v, err := replay.Audit(s, nil, replay.Config{PageCases: cases, PageEntries: entries})
	must(s.t, err)
	return v
}

func TestFingerprintChangesOnlyWithTheHistory(t *testing.T) {
	w := newWard(t, inMemory())
	w.play(week()...)
	for _, c := range []struct {
		name    string
		step    step
		changes bool
	}{
		{"a checkpoint", witness(march(5, 11)), false},
		{"an entry", transition(march(5, 11), "idle", "pass", "an"), true},
		{"a change of configuration", load(march(5, 13), "an", closedOn("2026-04-10")), true},
	} {
		before := auditOf(t, w.store, nil).Fingerprint
		w.play(c.step)
		if got := auditOf(t, w.store, nil).Fingerprint != before; got != c.changes {
			t.Errorf("%s changes the fingerprint: %t, want %t", c.name, got, c.changes)
		}
	}
}

func TestAuditOfOneCaseListsItsActsAndHasTheHashOfItsLastEntryAsFingerprint(t *testing.T) {
	s := newVariedWard(t).stored(t)
	s.only = "late"
	v, err := s.audit()
	must(t, err)

	journal := s.cases["late"].Journal
	if want := fmt.Sprintf("%x", journal[len(journal)-1].Hash); v.Fingerprint != want {
		t.Errorf("the fingerprint is %s, want %s", v.Fingerprint, want)
	}
	if len(v.Findings) != 1 || v.Findings[0].Check != auditview.CheckRuling {
		t.Errorf("the audit lists %+v, want the case's ruling", v.Findings)
	}
}

// stoppedClock is a store whose real clock shows the given time.
type stoppedClock struct {
	store.Store
	now time.Time
}

func (s stoppedClock) Now(context.Context) (time.Time, bool, error) { return s.now, false, nil }

// On Thursday, "idle" is overdue and "new" is not. The case "good" was on time, and "late" was not.
func TestAuditRecountsTheDistrictsFigures(t *testing.T) {
	w := newWard(t, inMemory())
	w.play(append(week(), open(thursday, "new"))...)
	f := auditOf(t, stoppedClock{w.store, thursday}, nil).Figures[0]

	type counts struct{ cases, open, overdue, inLoop, due, onTime int64 }
	got := counts{f.Cases, f.Open, f.Overdue, f.InLoop, f.Due, f.OnTime}
	if want := (counts{cases: 4, open: 2, overdue: 1, due: 3, onTime: 1}); got != want {
		t.Errorf("the figures are %+v, want %+v", got, want)
	}
}

func TestSizeOfBatchesChangesNoResultOfAnAudit(t *testing.T) {
	w := newVariedWard(t)
	faults := map[string]func(*watchedData){
		"an honest district": func(*watchedData) {},
		"a missing entry":    func(s *watchedData) { s.log = slices.Delete(s.log, 3, 4) },
		"a damaged log":      func(s *watchedData) { s.damagedAt = 3 },
	}
	for name, alter := range faults {
		s := &watchedData{storedData: w.stored(t)}
		alter(s)
		whole, paged := s.auditInPages(0, 0), s.auditInPages(2, 4)
		if !reflect.DeepEqual(paged, whole) || whole.OK != (name == "an honest district") {
			t.Errorf("%s: in small batches the audit gives\n%+v, and in one\n%+v", name, paged, whole)
		}
	}
}

func TestProgressRisesUntilAllIsDone(t *testing.T) {
	w := newWard(t, inMemory())
	w.play(week()...)

	var done, total int64
	_, err := audit.Replay(t.Context(), w.store, audit.Options{Progress: func(now, of int64) {
		if now <= done || now > of {
			t.Errorf("the progress goes from %d to %d of %d", done, now, of)
		}
		done, total = now, of
	}})
	if err != nil || done == 0 || done != total {
		t.Errorf("the audit ends at %d of %d steps: %v", done, total, err)
	}
}

// The district has nine cases.
func TestFailedAuditCountsTheCasesThatItVerifiedAndThoseThatItLeftOut(t *testing.T) {
	w := newVariedWard(t)
	damage := &store.CorruptError{Why: i18n.Verbatim("a bad page")}
	failSlip := func(s *watchedData) { s.cases["slip"].NumberResolves = false }
	addRow := func(s *watchedData, isNew bool) {
		row := store.Row{District: "ward", Case: uuid.MustParse(unknownCase)}
		s.cases["unknown"] = &replay.StoredCase{Row: row, HasMovedOn: isNew}
	}

	for name, x := range map[string]struct {
		alter          func(*watchedData)
		cases, omitted int64
	}{
		"a case fails":                     {failSlip, 8, 1},
		"a case and the log fail":          {func(s *watchedData) { failSlip(s); s.damagedAt = 1 }, 8, 1},
		"a case fails, and another is new": {func(s *watchedData) { failSlip(s); addRow(s, true) }, 8, 1},
		"a case has lost its row":          {func(s *watchedData) { delete(s.cases, "slip") }, 8, 1},
		"a row has no journal":             {func(s *watchedData) { addRow(s, false) }, 9, 1},
		"nothing can be read": {func(s *watchedData) {
			s.damagedAt = 1
			s.onRead = func(method string) error { return map[string]error{"Read": damage}[method] }
		}, 0, 9},
	} {
		s := &watchedData{storedData: w.stored(t)}
		x.alter(s)
		if v := s.auditInPages(0, 0); v.Cases != x.cases || v.Omitted != x.omitted || !v.IsUnverified {
			t.Errorf("%s: %d cases are verified and %d left out, and IsUnverified = %v; want %d, %d and true",
				name, v.Cases, v.Omitted, v.IsUnverified, x.cases, x.omitted)
		}
	}
}

// The audit reads one case at a time, beginning with "again". Its caller will repeat a failed audit, so reading the
// other cases would be wasted.
func TestAuditThatWillBeRepeatedStopsAtItsFirstDiscrepancy(t *testing.T) {
	s := &watchedData{storedData: newVariedWard(t).stored(t), willRepeat: true}
	s.cases["again"].NumberResolves = false
	v := s.auditInPages(1, 0)
	if got := s.describe(v); !matches(got, "again/1: looking up…") || len(s.batches) != 1 || v.IsUnverified {
		t.Errorf("the audit finds %q after %d cases, and IsUnverified = %v; want it to stop at the first",
			got, len(s.batches), v.IsUnverified)
	}
}

func TestAuditSaysWhatCheckpointsProveOnlyIfItHasSomeAndFindsNoDiscrepancy(t *testing.T) {
	w := newVariedWard(t)
	saved := archive{"ward": w.checkpoints["ward"]}
	for name, x := range map[string]struct {
		checkpoints archive
		alter       func(*storedData)
		isCovered   bool
		isOK        bool
	}{
		"two checkpoints":     {saved, func(*storedData) {}, true, true},
		"no checkpoint":       {archive{}, func(*storedData) {}, false, true},
		"a later check fails": {saved, func(s *storedData) { s.summaries++ }, false, false},
	} {
		s := w.stored(t)
		s.checkpoints = x.checkpoints
		x.alter(s)
		v, err := s.audit()
		must(t, err)
		if (v.Checkpoints != nil) != x.isCovered || v.OK != x.isOK || v.IsUnverified == x.isOK {
			t.Errorf("%s: the cover is %+v, OK = %v and IsUnverified = %v; want a cover: %v, and OK = %v",
				name, v.Checkpoints, v.OK, v.IsUnverified, x.isCovered, x.isOK)
		}
	}
}

func TestDamageToTheWholeStoreNamesTheDamagedCaseButNoDistrict(t *testing.T) {
	s := newVariedWard(t).stored(t)
	stray := &store.CorruptError{Case: uuid.MustParse(unknownCase), Why: i18n.Verbatim("a stray row")}
	s.onRead = func(method string) error { return map[string]error{"Check": stray}[method] }

	v, err := s.audit()
	must(t, err)
	if d := v.FirstDiscrepancy; d == nil || d.District != "" || d.Case != unknownCase {
		t.Errorf("the discrepancy is %+v, want one in the stray case, and in no district", d)
	}
}

// The case "good" has the number ward-260302-0001, and its opening is the first entry of the log.
func TestDiscrepancyGivesTheNumberOfItsCase(t *testing.T) {
	w := newVariedWard(t)
	for name, alter := range map[string]func(*storedData){
		"in the journal": func(s *storedData) { s.cases["good"].NumberResolves = false },
		"in the log":     func(s *storedData) { s.log[0].Seq = 0 },
	} {
		s := w.stored(t)
		alter(s)
		v, err := s.audit()
		must(t, err)
		if d := v.FirstDiscrepancy; d == nil || d.Number != "ward-260302-0001" {
			t.Errorf("the discrepancy %s is %+v, want the number ward-260302-0001", name, d)
		}
	}
}

func TestRenamedOfficerIsListedButAnAddedOneIsNot(t *testing.T) {
	s := &scene{ward: newWard(t, inMemory())}
	changed := strings.NewReplacer("Trần Bình", "Trần Thị Bình", "{chi: [boss]}", "{chi: [boss], dao: {name: Đào}}")
	s.play(load(monday, "an", wardFile), open(monday.Add(time.Hour), "good"))
	s.play(load(thursday, "chi", changed.Replace(wardFile)))

	listed := s.passes("name or e-mail changed for binh").Findings
	if len(listed) != 1 || strings.Contains(listed[0].Message.EN, "dao") {
		t.Errorf("the audit lists %+v, want only the change of Bình's name", listed)
	}
}

func TestRulingWhoseReasonWasErasedIsListedAsSuch(t *testing.T) {
	s := &scene{ward: newWard(t, inMemory())}
	s.play(append(week(), excuse(thursday.Add(time.Hour), "late", "chi", monday.Add(day), monday.Add(2*day)))...)
	if listed := s.passes().Findings; len(listed) != 1 || strings.Contains(listed[0].Message.EN, "erased") {
		t.Errorf("before the erasure, the audit lists %+v, want only the ruling, not marked as erased", listed)
	}

	s.play(command(thursday.Add(2*time.Hour), "late", "chi", auth.SignedIn, engine.Command{
		Event: engine.Erase, Input: map[string]any{"field": engine.KeyReason, engine.KeyReason: "asked to"},
	}))
	s.passes("its reason was erased")
}
