package behaviour

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

func TestSignedCaseEndsAsLapsedWhenTimeToCollectResultRunsOut(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	v := c.CaseOf("ward", id)
	if v.State != "check" || v.Assignee.Unit != "desk" || v.EarliestDue == nil || Deref(v.Duty) != "Check" {
		t.Fatalf("opened: %+v", v)
	}
	c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
	sign := engine.Command{Event: "sign", Actor: "an", At: Monday.Add(2 * time.Hour)}
	if _, err := c.Do(t.Context(), id, sign); RefusalCode(err) != "not_yours" || !errors.Is(err, errs.ErrRefused) {
		t.Fatalf("a stranger signs: %v", err)
	}
	c.MustDo(id, "sign", "chi", Monday.Add(2*time.Hour))
	if err := c.Advance(t.Context(), Monday.AddDate(0, 0, 20)); err != nil {
		t.Fatal(err)
	}
	v = c.CaseOf("ward", id)
	offersMore := slices.ContainsFunc(v.Next, func(o view.Option) bool {
		return o.Event != engine.AnswerFinding && !journal.IsCorrection(o.Event)
	})
	if v.Outcome != "lapsed" || v.Assignee != nil || offersMore {
		t.Fatalf("after its wait: %+v", v)
	}
	if got := EntryKinds(c.Entries("ward", id)); got != "opened moved moved warned expired moved" { // the applicant is reminded
		t.Fatalf("journal: %s", got)
	}
	c.CheckAudit()
}

func TestACaseOfAnotherDistrictIsNotFound(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	_, err := c.InDistrict("police").Do(t.Context(), id, engine.Command{Event: "pass", Actor: "an", At: Monday})
	if !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("do: %v", err)
	}
	if _, err := c.InDistrict("police").Case(t.Context(), id); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("case: %v", err)
	}
	if _, err := c.InDistrict("nowhere").Do(t.Context(), id, engine.Command{Event: "pass", Actor: "an", At: Monday}); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("no district: %v", err)
	}
	if district, err := c.Operator().Resolve(t.Context(), errs.NounDistrict, engine.Scope{Case: id}, ""); err != nil || district != "ward" {
		t.Errorf("find: %q, %v", district, err)
	}
}

func TestRepeatedCommandReturnsFirstResult(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("the-opening").Case
	again, err := c.OpenCase(t.Context(), PermitOpening("the-opening"))
	if err != nil || again.Case != id || !again.Replayed || again.Seq != 1 {
		t.Fatalf("opened again: %+v, %v", again, err)
	}
	cmd := engine.Command{ID: "the-pass", Event: "pass", Actor: "an", At: Monday.Add(time.Hour)}
	first, err := c.Do(t.Context(), id, cmd)
	if err != nil {
		t.Fatal(err)
	}
	c.MustDo(id, "sign", "chi", Monday.Add(2*time.Hour))
	// neither field counts as part of the command's content
	cmd.At, cmd.IfMatch = Monday.Add(3*time.Hour), c.ETagAt(id, 1)
	second, err := c.Do(t.Context(), id, cmd)
	if err != nil || !second.Replayed || second.Seq != first.Seq || entryOf(second).To != "sign" {
		t.Fatalf("again: %+v, %v", second, err)
	}
	cmd.Actor = "binh"
	if _, err := c.Do(t.Context(), id, cmd); !errors.Is(err, errs.ErrConflict) {
		t.Fatalf("other content: %v", err)
	}
	other := PermitOpening("the-opening")
	other.Input["name"] = "Người khác"
	if _, err := c.OpenCase(t.Context(), other); !errors.Is(err, errs.ErrConflict) {
		t.Fatalf("other name: %v", err)
	}
	if n, err := c.Store.Erase(t.Context(), "ward", uuid.MustParse(id), 1, math.MaxInt64, "name"); n != 1 || err != nil {
		t.Fatalf("Erase = %d, %v; want 1", n, err)
	}
	if again, err := c.OpenCase(t.Context(), other); err != nil || !again.Replayed {
		t.Fatalf("once the name is erased nobody can tell: %+v, %v", again, err)
	}
	if got := EntryKinds(c.Entries("ward", id)); got != "opened moved moved" {
		t.Fatalf("journal: %s", got)
	}
}

func TestRefusedCommandCanBeRetriedWithSameIDOnceCaseAllowsIt(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	cmd := engine.Command{ID: "sign-it", Event: "sign", Actor: "chi", At: Monday.Add(time.Hour)}
	if _, err := c.Do(t.Context(), id, cmd); RefusalCode(err) != "no_such_transition" {
		t.Fatalf("too early: %v", err)
	}
	c.MustDo(id, "pass", "an", Monday.Add(2*time.Hour))
	cmd.At = Monday.Add(3 * time.Hour)
	if a, err := c.Do(t.Context(), id, cmd); err != nil || a.Replayed || entryOf(a).To != "collect" {
		t.Fatalf("later: %+v, %v", a, err)
	}
}

func TestRefusedCommandStillRecordsDueTimerExpiry(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	_, err := c.Do(t.Context(), id, engine.Command{Event: "sign", Actor: "chi", At: Monday.AddDate(0, 0, 2)})
	if RefusalCode(err) != "no_such_transition" {
		t.Fatal(err)
	}
	journal := c.Entries("ward", id)
	if EntryKinds(journal) != "opened expired" || journal[1].Command != "" {
		t.Fatalf("journal: %s", EntryKinds(journal))
	}
}

func TestIfMatchIgnoresTimerExpiryButDetectsOtherCommands(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	late := Monday.AddDate(0, 0, 2)
	// An expiry that the engine itself wrote does not invalidate the caller's ETag.
	if _, err := c.Do(t.Context(), id, engine.Command{Event: "claim", Actor: "an", IfMatch: c.ETagAt(id, 1), At: late}); err != nil {
		t.Fatal(err)
	}
	_, err := c.Do(t.Context(), id, engine.Command{Event: "pass", Actor: "an", IfMatch: c.ETagAt(id, 1), At: late})
	var r *errs.RefusedError
	if !errors.Is(err, errs.ErrConflict) || !errors.As(err, &r) || len(r.Detail.Since) != 2 ||
		r.Detail.Since[0].Kind != journal.Expired || r.Detail.Since[1].Kind != journal.Claimed {
		t.Fatalf("overtaken: %v, %+v", err, r)
	}
}

func TestRefiledCaseLinksToEndedCaseAndGetsNewTimers(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, "withdraw", "applicant", Monday.Add(time.Hour))
	o := PermitOpening("")
	o.Follows, o.At = id, Monday.AddDate(0, 0, 3)
	a, err := c.OpenCase(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	first, second := c.CaseOf("ward", id), c.CaseOf("ward", a.Case)
	if !slices.Equal(first.Followers, []string{a.Case}) || Deref(second.Follows) != id {
		t.Errorf("links: %v, %q", first.Followers, Deref(second.Follows))
	}
	if first.Outcome != "withdrawn" || first.Timers[0].Running || !second.Timers[0].Due.After(*first.Timers[0].Due) {
		t.Errorf("timers: %+v, %+v", first.Timers, second.Timers)
	}
	o.Follows = "00000000-0000-7000-8000-000000000001"
	if _, err := c.OpenCase(t.Context(), o); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("follows nothing: %v", err)
	}
	c.CheckAudit()
}

func TestExtensionMovesDueDateOnlyWithinAllowedAmount(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	before := c.CaseOf("ward", id).Timers[0].Due
	extend := func(timer, amount string) (engine.Result, error) {
		return c.Do(t.Context(), id, Extension(timer, amount))
	}
	if _, err := extend("legal", "4 working days"); RefusalCode(err) != "timer" {
		t.Fatalf("too much: %v", err)
	}
	if _, err := extend("visit", "1 hour"); RefusalCode(err) != "timer" {
		t.Fatalf("no such extension: %v", err)
	}
	if _, err := extend("legal", "2 working days"); err != nil {
		t.Fatal(err)
	}
	if after := c.CaseOf("ward", id).Timers[0].Due; !after.Equal(before.AddDate(0, 0, 2)) {
		t.Errorf("due %s, before %s", after, before)
	}
	c.MustDo(id, "pass", "an", Monday.Add(2*time.Hour))
	if a, err := extend("legal", "2 working days"); err != nil || !a.Replayed {
		t.Errorf("again, from another state: %+v, %v", a, err)
	}
}

func TestExtensionToDateIsAcceptedOnlyWithinAllowedRange(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case // due on Monday 9 March; three working days may be added
	for date, nearest := range map[string]string{"2026-03-09": "2026-03-10", "2026-01-01": "2026-03-10", "2026-03-13": "2026-03-12"} {
		if _, err := c.Do(t.Context(), id, Extension("legal", date)); RefusalCode(err) != "timer" || !strings.Contains(err.Error(), "is "+nearest) {
			t.Errorf("to %s: %v", date, err)
		}
	}
	if _, err := c.Do(t.Context(), id, Extension("legal", "11/3/2026")); RefusalCode(err) != "needs" {
		t.Errorf("a program writes the day first: %v", err)
	}
	typed := Extension("legal", "11/3/2026")
	typed.Localised = true
	r, err := c.Do(t.Context(), id, typed)
	Must(t, err)
	want := time.Date(2026, 3, 11, 10, 0, 0, 0, time.UTC)
	if due := c.CaseOf("ward", id).Timers[0].Due; !due.Equal(want) || entryOf(r).TimerChanges[0].Added.N != 2 {
		t.Errorf("due %s after %+v", due, entryOf(r).TimerChanges)
	}
	c.CheckAudit()
}

func TestCommandWithExplicitTimeRequiresVirtualClock(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	cmd := engine.Command{Event: "pass", Actor: "an"}
	a, err := c.Do(t.Context(), id, cmd) // a command without a time gets the clock's current time
	if err != nil || !a.At.Equal(Monday) {
		t.Errorf("Do without an instant wrote at %v, %v; want %v", a.At, err, Monday)
	}
}

// Running out of case numbers is a conflict, not a failure of the store: a retry would
// not help.
func TestExhaustedDailyCaseNumbersGiveConflict(t *testing.T) {
	testenv.NeedFull(t)
	t.Parallel()
	c := VirtualCity(t)
	o := PermitOpening("")
	o.Applicant = ""
	for i := range store.MaxPerSeries {
		o.Input["name"] = fmt.Sprintf("Applicant %04d", i) // or each opening would examine all the earlier ones
		if _, err := c.OpenCase(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.OpenCase(t.Context(), o); !errors.Is(err, errs.ErrConflict) || errors.Is(err, errs.ErrUnavailable) {
		t.Error(err)
	}
}

// unreadableNames is a store whose items, which hold people's names, cannot be read.
type unreadableNames struct{ store.Store }

func (s unreadableNames) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	if kind != "name" {
		return s.Store.Items(ctx, kind, district)
	}
	return nil, errors.New("connection lost")
}

// If officers' names cannot be read, the result of an accepted command shows their IDs. A query returns the error.
func TestCommandResultFallsBackToIDsIfNamesAreUnreadable(t *testing.T) {
	c := AnotherNode(t, unreadableNames{VirtualCity(t).Store}, nil)
	opened := c.Open("")
	if doc, err := c.Describe(t.Context(), opened); err != nil || doc.Entry.By != "an" {
		t.Errorf("by %q, want the officer's id: %v", doc.Entry.By, err)
	}
	if _, err := c.Case(t.Context(), opened.Case); !errors.Is(err, errs.ErrUnavailable) {
		t.Errorf("the failure of the store is not reported: %v", err)
	}
}

// entryOf returns the entry that a result carries.
func entryOf(result engine.Result) journal.Entry { return apicall.Unwrap(result) }
