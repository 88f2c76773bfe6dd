package behaviour

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

func TestChildCaseOpensInTargetDistrictAndParentResumesWhenItEnds(t *testing.T) {
	t.Run("memory", func(t *testing.T) { openedAndJoined(t, memory.New(memory.Config{Virtual: true})) })
	t.Run("sqlite", func(t *testing.T) {
		s, err := sqlite.Open(t.Context(), sqlite.Config{Path: filepath.Join(t.TempDir(), "city.db"), Mode: sqlite.Create, Virtual: true})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		openedAndJoined(t, s)
	})
}

func openedAndJoined(t *testing.T, s store.Store) {
	c := NewCity(t, s, nil)
	at := Monday.Add(time.Hour)
	parent, child := c.Consult(at)
	v := c.Row("police", child)
	if v.Assignee.Unit != "hq" || !v.Opened.Equal(at) || v.Parent.Case != parent || v.Parent.District != "ward" {
		t.Fatalf("child: %+v", v)
	}
	answered := Monday.Add(26 * time.Hour)
	if _, err := c.InDistrict("police").Do(t.Context(), child, engine.Command{Event: "agree", Actor: "dung", At: answered}); err != nil {
		t.Fatal(err)
	}
	if err := c.Advance(t.Context(), answered.Add(5*time.Hour)); err != nil { // delivered late
		t.Fatal(err)
	}
	journal := c.Entries("ward", parent)
	last := journal[len(journal)-1]
	if EntryKinds(journal) != "opened moved child_ended moved" || !last.Effective.Equal(answered) || last.To != "sign" {
		t.Fatalf("parent: %s, %+v", EntryKinds(journal), last)
	}
	for range 3 { // delivering again changes nothing, also after a restart
		c = AnotherNode(t, c.Store, nil)
		if err := c.RunOnce(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if got := EntryKinds(c.Entries("ward", parent)); got != "opened moved child_ended moved" {
		t.Fatalf("again: %s", got)
	}
	if got := EntryKinds(c.Entries("police", child)); got != "opened moved" {
		t.Fatalf("child again: %s", got)
	}
	c.CheckAudit()
}

func TestChildCaseInheritsParentsPersonalDataButJournalsOnlyItsHash(t *testing.T) {
	c := VirtualCity(t)
	_, child := c.Consult(Monday.Add(time.Hour))
	id := c.Entries("police", child)[0]
	if v := c.CaseOf("police", child).Values; v.Text("about") != "Trần Thị B" {
		t.Fatalf("beside the child: %v", v)
	}
	for _, d := range id.Data {
		if d.Commitment.IsZero() || d.Value != (procedure.Value{}) {
			t.Errorf("in its journal: %+v", d)
		}
	}
}

func TestCommandOnParentCaseFirstAppliesPendingTimeoutOfChildCase(t *testing.T) {
	c := VirtualCity(t)
	parent, child := c.Consult(Monday.Add(time.Hour))
	// Silence counts after two working days, and no sweep has run. The head signs on Friday.
	c.MustDo(parent, "sign", "chi", Monday.AddDate(0, 0, 4))
	if v := c.Row("police", child); v.State != "silent" {
		t.Errorf("child: %s", v.State)
	}
	if got := EntryKinds(c.Entries("ward", parent)); got != "opened moved child_ended moved expired moved" {
		t.Errorf("parent: %s", got)
	}
	c.CheckAudit()
}

func TestCommandOnParentFiresTimerOfChildThatAnotherNodeOpened(t *testing.T) {
	first := VirtualCity(t)
	parent := first.Open("").Case // the first node caches the parent without a child

	second := AnotherNode(t, first.Store, nil)
	second.MustDo(parent, "consult", "an", Monday.Add(time.Hour))
	Must(t, second.RunOnce(t.Context()))
	child := second.Row("ward", parent).Children[0].ID

	first.MustDo(parent, "sign", "chi", Monday.AddDate(0, 0, 4))
	if got := first.Row("police", child).State; got != "silent" {
		t.Errorf("the child is in state %s, want silent", got)
	}
	first.CheckAudit()
}

func TestWithdrawingParentCaseNotifiesAndStopsItsChildCase(t *testing.T) {
	c := VirtualCity(t)
	parent, child := c.Consult(Monday.Add(time.Hour))
	c.MustDo(parent, "withdraw", "applicant", Monday.Add(2*time.Hour))
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if v := c.Row("police", child); v.State != "stopped" || v.Outcome != "withdrawn" {
		t.Errorf("child: %s %s", v.State, v.Outcome)
	}
	if got := EntryKinds(c.Entries("police", child)); got != "opened told moved" {
		t.Errorf("child: %s", got)
	}
	got := EntryKinds(c.Entries("ward", parent))
	if got != "opened moved moved told child_ended" && got != "opened moved moved child_ended told" {
		t.Errorf("parent: %s", got)
	}
	c.CheckAudit()
}

// The police do not run the requested procedure yet. This does not count as a refusal: the request waits, and the child
// opens as soon as the police run the procedure.
func TestChildOpensOnceTargetDistrictAdoptsItsProcedure(t *testing.T) {
	c := VirtualCity(t)
	elsewhere := strings.Replace(Ward, "police:hq", "county:hq", 1)
	c.Load(elsewhere)
	parent := c.Open("").Case
	c.MustDo(parent, "consult", "an", Monday.Add(time.Hour))
	if err := c.Advance(t.Context(), Monday.Add(2*time.Hour)); err != nil {
		t.Fatal(err)
	}
	v := c.Row("ward", parent)
	if v.State != "ask" || !v.Children[0].Open() {
		t.Errorf("parent: %s, %+v", v.State, v.Children)
	}
	c.CheckAudit()
	county := strings.Replace(Police, "district: police", "district: county", 1)
	c.Load(county)
	began := Monday.Add(2 * time.Hour).Add(time.Microsecond)
	if x := c.Row("county", v.Children[0].ID); x.Assignee.Unit != "hq" || x.Opened.Before(began) || x.Opened.After(began.Add(time.Millisecond)) {
		t.Errorf("child: %+v", x)
	}
	cmd := engine.Command{Event: "agree", Actor: "dung", At: Monday.Add(3 * time.Hour)}
	if _, err := c.InDistrict("county").Do(t.Context(), v.Children[0].ID, cmd); err != nil {
		t.Fatal(err)
	}
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if v := c.Row("ward", parent); v.State != "sign" {
		t.Errorf("parent: %s", v.State)
	}
	c.CheckAudit()
}

func TestUndeliverableMessageBlocksNoOthersAndArrivesLater(t *testing.T) {
	c := VirtualCity(t)
	stuck, _ := c.Consult(Monday.Add(time.Hour))
	other, _ := c.Consult(Monday.Add(time.Hour))
	e, err := engine.Open(t.Context(), engine.Config{
		Store:    &corruptCaseStore{Store: c.Store, id: stuck},
		Builtins: engine.AllBuiltins(),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Store.Advance(t.Context(), Monday.AddDate(0, 0, 3)); err != nil { // the children have lapsed
		t.Fatal(err)
	}
	for range 2 {
		if err := e.RunOnce(t.Context()); !errors.Is(err, errs.ErrCorrupt) {
			t.Fatalf("RunOnce: %v", err)
		}
	}
	if got := EntryKinds(c.Entries("ward", other)); got != "opened moved child_ended moved" {
		t.Errorf("the other: %s", got)
	}
	if got := EntryKinds(c.Entries("ward", stuck)); got != "opened moved" {
		t.Errorf("the stuck one: %s", got)
	}
	if err := AnotherNode(t, c.Store, nil).RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := EntryKinds(c.Entries("ward", stuck)); got != "opened moved child_ended moved" {
		t.Errorf("the stuck one, later: %s", got)
	}
	c.CheckAudit()
}

// A failed message is remembered by its position in the log. It must not be forgotten if the retry fails to read that
// position.
func TestUndeliveredMessageIsStillDeliveredAfterFirstRetryFails(t *testing.T) {
	s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := NewCity(t, s, nil)
	parent := c.Open("").Case
	c.MustDo(parent, "consult", "an", Monday.Add(time.Hour))
	for _, op := range []string{"Private", "Log"} { // opening the child, then the retry
		s.Inject(storetest.Fault{Op: op, Call: 1})
		if err := c.RunOnce(t.Context()); !errors.Is(err, errs.ErrUnavailable) {
			t.Fatalf("%s fails: %v", op, err)
		}
	}
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.Row("police", c.Row("ward", parent).Children[0].ID)
}

// A child that has ended takes no corrections. So the notice of its parent's end must not overtake a
// correction, even if the first attempt to deliver that has failed.
func TestCorrectionReachesChildBeforeNoticeOfParentsEnd(t *testing.T) {
	for _, isDeferred := range []bool{false, true} {
		for call, fired := 1, true; fired; call++ {
			s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
			c := NewCity(t, s, nil)
			if isDeferred {
				c.Load(Replaced(Police, "procedures:\n  opinion: {version: 1}", "procedures: {}"))
			}
			parent := c.Open("").Case
			c.MustDo(parent, "consult", "an", march(2, 10))
			Must(t, c.RunOnce(t.Context()))
			expect(c, "", parent, because(engine.Correct, "an", march(2, 11), "name", "Trần Thị C"))
			c.MustDo(parent, "withdraw", "applicant", march(2, 12))

			s.Inject(storetest.Fault{Op: "Private", Call: call})
			if isDeferred {
				_, _ = c.TryLoad(Police, admin.LoadOptions{}) // it may fail, and is repeated below
			}
			_ = c.RunOnce(t.Context())
			fired = s.Fired()
			s.Inject(storetest.Fault{})
			c.Load(Police)
			Must(t, AnotherNode(t, s, nil).RunOnce(t.Context()))

			child := c.CaseOf("police", c.Row("ward", parent).Children[0].ID)
			if got := child.Values.Text("about"); got != "Trần Thị C" {
				t.Fatalf("deferred %v, call %d fails: the child has %q", isDeferred, call, got)
			}
			c.CheckAudit()
		}
	}
}

// An erasure that is queued behind an undeliverable message is carried out again in every pass. RunOnce must not count
// that as progress.
func TestBackgroundPassTerminatesIfErasureIsQueuedBehindUndeliverableMessage(t *testing.T) {
	c := VirtualCity(t)
	parent, child := c.Consult(Monday.Add(time.Hour))
	expect(c, "", parent, because(engine.Correct, "an", time.Time{}, "name", "Trần Thị C"))
	expect(c, "", parent, engine.Command{Event: "withdraw", Actor: "an"})
	expect(c, "", parent, Erasure(engine.KeyReason))
	e, err := engine.Open(t.Context(), engine.Config{
		Store:    &corruptCaseStore{Store: c.Store, id: child},
		Builtins: engine.AllBuiltins(),
		Language: "vi",
	})
	Must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := e.RunOnce(ctx); !errors.Is(err, errs.ErrCorrupt) || ctx.Err() != nil {
		t.Fatalf("RunOnce: %v, and its context: %v", err, ctx.Err())
	}
}

func TestParentShowsActualNumberOfChildCaseOpenedAfterRestore(t *testing.T) {
	c := VirtualCity(t)
	c.Load(Replaced(Police, "answers: [ward]\n", ""))
	parent := c.Open("").Case
	c.MustDo(parent, "consult", "an", Monday.Add(time.Hour))
	Must(t, c.Advance(t.Context(), Monday.Add(2*time.Hour)))
	Must(t, ErrOf(backup.BeginEpoch(t.Context(), c.Engine, "ward")))

	c.Load(Police)
	Must(t, c.Advance(t.Context(), Monday.Add(3*time.Hour)))
	child := c.CaseOf("ward", parent).Children[0]
	if want := c.CaseOf("police", child.ID).Number; child.Number != want {
		t.Errorf("the parent shows %s, want %s", child.Number, want)
	}
}
