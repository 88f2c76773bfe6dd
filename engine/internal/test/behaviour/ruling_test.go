package behaviour

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// ruleOnTuesday returns a ruling about the day after Monday. The more parameter adds pairs of an input name and its
// value.
func ruleOnTuesday(more ...string) engine.Command {
	values := map[string]any{
		"from":           Monday.AddDate(0, 0, 1).Format(time.RFC3339),
		"to":             Monday.AddDate(0, 0, 2).Format(time.RFC3339),
		engine.KeyReason: "Sick note 7",
	}
	for pair := range slices.Chunk(more, 2) {
		values[pair[0]] = pair[1]
	}
	return engine.Command{Event: engine.Rule, Input: values}
}

// excused returns the working time of a case that is excused.
func excused(c view.CaseDetail) (sum time.Duration) {
	for _, span := range c.Breakdown.Spans {
		if span.Party != nil && span.Party.Kind == "excused" {
			sum += time.Duration(span.Seconds) * time.Second
		}
	}
	return sum
}

func isRefusedWith(err error, code casefile.Code) bool {
	refused, ok := errors.AsType[*errs.RefusedError](err)
	return ok && refused.Detail.Code == code
}

// The ruling excuses all of Tuesday, which has 8 working hours.
func TestExcusedDelayStaysExcusedAfterCaseIsReopenedAndReasonIsErased(t *testing.T) {
	l := newLed(t)
	l.MustDo(l.id, "withdraw", "an", time.Time{})
	ruled, err := l.AsOfficer("ward", "tam").Do(t.Context(), l.id, ruleOnTuesday("held_by", "an"))
	Must(t, err)

	l.mustSend("an", engine.Command{Event: engine.Reopen}, "the wrong case")
	l.mustSend("uyen", engine.Command{Event: engine.Confirm}, "")
	l.MustDo(l.id, "withdraw", "an", time.Time{})
	outlastReopening(l.City)
	l.mustSend("uyen", engine.Command{
		Event: engine.Erase,
		Input: map[string]any{"field": engine.KeyReason},
	}, "it named the illness")

	c := l.seenBy("son")
	if !c.History[ruled.Seq-1].Erased || excused(c) != 8*time.Hour {
		t.Errorf("%s are excused by %+v", excused(c), c.History[ruled.Seq-1])
	}
}

func TestDelayRulingWithoutEndOfPeriodIsRefusedNamingMissingField(t *testing.T) {
	l := newLed(t)

	_, err := l.AsOfficer("ward", "tam").Do(t.Context(), l.id, ruleOnTuesday("to", ""))
	if !isRefusedWith(err, casefile.CodeNeeds) || !strings.Contains(err.Error(), "End of the period") {
		t.Errorf("got %v", err)
	}
}

func TestRefusedDelayRulingNamesEachFieldWithUnparsableTime(t *testing.T) {
	l := newLed(t)

	_, err := l.AsOfficer("ward", "tam").Do(t.Context(), l.id, ruleOnTuesday("from", "2026-03-03", "to", "2026-03-04"))
	refused, ok := errors.AsType[*errs.RefusedError](err)
	if !ok || !slices.Equal(refused.Detail.Names, []string{"from", "to"}) {
		t.Errorf("got %v", err)
	}
}

func TestUnitHeadCannotExcuseOrReassignDelayOutsideOwnHierarchy(t *testing.T) {
	l := newLed(t)
	l.Load(strings.Replace(ledWard, "parent: committee, head: hoa", "head: hoa", 1))

	_, err := l.AsOfficer("ward", "hoa").Do(t.Context(), l.id, ruleOnTuesday())
	if !isRefusedWith(err, casefile.CodeNotYours) {
		t.Errorf("on the committee's time: %v", err)
	}
	_, err = l.AsOfficer("ward", "son").Do(t.Context(), l.id, ruleOnTuesday("charge", "archive"))
	if !isRefusedWith(err, casefile.CodeNotYours) {
		t.Errorf("against the archive: %v", err)
	}
}

// overtakenStore calls overtake just before its first commit, to simulate a concurrent writer.
type overtakenStore struct {
	store.Store
	overtake func()
}

func (s *overtakenStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if overtake := s.overtake; overtake != nil {
		s.overtake = nil
		overtake()
	}
	return s.Store.Commit(ctx, changes)
}

// Tam may excuse the desk's time when the ruling is checked, but no longer when it is committed.
func TestDelayRulingIsRefusedIfConcurrentChangeRemovesCallersAuthority(t *testing.T) {
	for name, overtake := range map[string]func(*led){
		"with a charge to a unit that is not under Tam": func(l *led) {
			Must(t, ErrOf(l.AsOfficer("ward", "son").Do(t.Context(), l.id, ruleOnTuesday("charge", "office"))))
		},
		"with a change of the organisation": func(l *led) {
			moved := strings.Replace(ledWard, "parent: centre, head: uyen", "parent: committee, head: uyen", 1)
			l.Load(strings.Replace(moved, "parent: committee, head: hoa", "parent: centre, head: hoa", 1))
		},
	} {
		l := newLed(t)
		slow := &overtakenStore{Store: l.Store}
		other := OpenCity(t, engine.Config{Store: slow, Procedures: ProcedureFile, Calendars: procedures.Calendar})
		slow.overtake = func() { overtake(l) }

		cmd := ruleOnTuesday()
		cmd.At = Monday.AddDate(0, 0, 14).Add(time.Minute) // later than what overtakes it
		_, err := other.AsOfficer("ward", "tam").Do(t.Context(), l.id, cmd)
		if slow.overtake != nil || !isRefusedWith(err, casefile.CodeNotYours) {
			t.Errorf("ruling in a race %s = %v, want it overtaken and refused as not_yours", name, err)
		}
	}
}

func TestRetriedDelayRulingReturnsOriginalResultEvenAfterCallerLosesAuthority(t *testing.T) {
	l := newLed(t)
	cmd := ruleOnTuesday()
	cmd.ID = "note-7"
	first, err := l.AsOfficer("ward", "tam").Do(t.Context(), l.id, cmd)
	Must(t, err)
	Must(t, ErrOf(l.AsOfficer("ward", "son").Do(t.Context(), l.id, ruleOnTuesday("charge", "office"))))

	again, err := l.AsOfficer("ward", "tam").Do(t.Context(), l.id, cmd)
	if err != nil || !again.Replayed || again.Seq != first.Seq {
		t.Errorf("got %+v: %v", again, err)
	}
}

// openPermitFrom opens a permit in the led ward, with procedures from other files, and lets a week go by.
func openPermitFrom(t *testing.T, files func(name string) ([]byte, error)) (*City, string) {
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Procedures: files, Calendars: procedures.Calendar,
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Police)
	c.Load(ledWard)

	id := c.Open("").Case
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 7)))
	return c, id
}

func TestDelayRulingOnConfidentialCaseGivesNotFoundWithoutReadAccess(t *testing.T) {
	c, id := openPermitFrom(t, confidentialFile)
	if _, err := c.AsOfficer("ward", "son").Do(t.Context(), id, ruleOnTuesday()); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the chair, who is no reader: %v", err)
	}
}

func TestTransitionNamedRuleOverridesBuiltinCommandOfSameName(t *testing.T) {
	c, id := openPermitFrom(t, func(name string) ([]byte, error) {
		text, err := ProcedureFile(name)
		return bytes.Replace(text, []byte("      pass:"), []byte("      rule: {title: Phân xử | Rule}\n      pass:"), 1), err
	})
	if made := c.MustDo(id, engine.Rule, "an", time.Time{}); entryOf(made).Kind != journal.Stayed {
		t.Errorf("the entry is of the kind %s", entryOf(made).Kind)
	}
	if _, err := c.AsOfficer("ward", "son").Do(t.Context(), id, ruleOnTuesday()); !errors.Is(err, errs.ErrRefused) {
		t.Errorf("a ruling in that state: %v", err)
	}
}
