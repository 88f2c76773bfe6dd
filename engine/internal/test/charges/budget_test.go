package charges

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// Binh gets the case at hour 4, and has 32 hours for it.
func TestReenteredStepIsDueWhenItsHoldersTurnIsUsedUp(t *testing.T) {
	const (
		supplement = "28 binh ask lacks=plan reason\n41 em supplied plan"
		sentBack   = "28 binh submit\n30 chair back reason"
		referred   = "5 binh refer\n15 binh assessed\n16 chair back reason\n17 binh refer"
		consult    = "      consult: {"
	)
	pausing := edited(licence, "stops: [lacking, ", "paused_in: [lacking]\n    stops: [")
	silent := edited(licence, consult, "      silence: {title: Silence, after: expiry, to: sign}\n"+consult)

	for _, c := range []struct {
		name, procedure, story string
		due, allowed           int // in hours
	}{
		{"after a supplement that pauses the timer", pausing, supplement, 49, 32},
		{"after one that restarts it", licence, supplement, 73, 32},
		{"after a return", licence, sentBack, 62, 32},
		{"after two", licence, sentBack + "\n33 binh submit\n34 chair back reason", 66, 32},
		{"after one that was taken back", licence, sentBack + "\n30 chair take_back\n31 chair back reason", 63, 32},
		{"with an earlier extension", licence, "5 binh prolong reason\n" + sentBack, 78, 48},
		{"with a later extension", licence, sentBack + "\n31 binh prolong reason", 78, 48},
		{"with a suspension", licence, "5 binh suspend reason\n10 binh resume\n" + sentBack, 62, 32},
		{"after a reissue", licence, "28 binh submit\n29 chair sign\n30 kim issue\n31 em reissue reason", 63, 32},
		{
			"in a replacement", licence,
			"28 em correction.void reason\n28 head correction.confirm\n28 em open\n29 em pass unit=land", 61, 32,
		},
		{"in a state that ends at expiry", silent, sentBack, 62, 32},
		{"in a wait for an outside body", licence, referred, 41, 24},
		{"at an office for which the desk acts", licenceAtRoads, referred, 41, 24},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, c.procedure, withoutRoads)
			w.play(reachesBinh + "\n" + c.story)
			if got, want := w.history().Case.StepTimer.Due, instant(c.due*60); !got.Equal(want) {
				t.Errorf("the step is due at %v, want %v", got, want.UTC())
			}

			w.advance(c.due * 60)
			a := attribution.Of(w.history())
			turn := a.Spans[len(a.Spans)-1].Turn
			if want := time.Duration(c.allowed) * time.Hour; turn.Used != want || turn.Allowed != want {
				t.Errorf("at its due date the turn has used %v of %v, want all of %v", turn.Used, turn.Allowed, want)
			}
		})
	}
}

func TestRepeatedReferralGivesAnotherOfficeItsWholeTimeLimit(t *testing.T) {
	const again = "%[1]d minh assess in=tax\n%[1]d chair back reason\n%[1]d binh refer"

	t.Run("10, 17 and 6 hours are 9 more than 24, but never late", func(t *testing.T) {
		w := newWard(t, licenceAtRoads, wardFile)
		w.play(reachesBinh + "\n5 binh refer\n" + fmt.Sprintf(again, 15))
		w.play(fmt.Sprintf(again, 32) + "\n38")
		w.want(`
			check 4/8
			examine 1/32
			tax 10
			sign 0/16
			tax 17: procedure 3
			tax 6: procedure 6`)
	})

	t.Run("with an extension from 24 hours to 35", func(t *testing.T) {
		w := newWard(t, licenceAtRoads, wardFile)
		w.play(reachesBinh + "\n5 binh refer\n6 binh request.extend request=tax due=2026-03-06 reason")
		w.play(fmt.Sprintf(again, 35))
		w.wantDue(70)
	})
}

// drawProcedure returns a procedure whose steps have all kinds of limit. Each leads to the next, and back to the first.
func drawProcedure(t *rapid.T) string {
	pick := func(list ...string) string { return rapid.SampledFrom(list).Draw(t, "choice") }

	text, _, _ := strings.Cut(licence, "documents:")
	text += fmt.Sprintf(`data: {office: {type: district, title: Office}}
timers:
  legal: {title: Limit, basis: [Decree 1], within: %s working days, starts: [s0], %s}
open: {title: Receive, by: desk, needs: [office], to: s0}
states:
  away: {owner: desk, duty: Wait, waits_for: agency, within: 2 days, transitions: {come: {title: Come, to: s0}}}
`, pick("60", "12"), pick("", "paused_in: [away]", "stops: [away]"))

	steps := rapid.IntRange(2, 4).Draw(t, "steps")
	for i := range steps {
		limit := pick(
			"9 working hours", "2 working days", "3 days", "30 hours", "same day",
			"8 of 200 working hours", "rest of the total",
		)
		kind := ""
		more := pick(
			"", "prolong#: {title: Prolong, at_most: 2, extends: {legal: 1 working day}}",
			"hold#: {title: Hold, needs: [reason], suspends: 2 days}", "lapse#: {title: Lapse, after: expiry, to: end}",
		)
		if i == 0 {
			more += "\n      leave: {title: Leave, to: away}"
		} else {
			kind = pick("", "", "at: office", "waits_for: agency")
			more += "\n      back#: {title: Back, sends_back: true, to: s0}"
		}
		next := fmt.Sprint("s", i+1)
		if i == steps-1 {
			next = "end"
		}
		text += strings.ReplaceAll(fmt.Sprintf(`  s#:
    owner: desk
    duty: Work
    within: %s
    %s
    transitions:
      next#: {title: Next, to: %s}
      %s
`, limit, kind, next, more), "#", fmt.Sprint(i))
	}
	return text + "  end: {title: End, outcome: done}\n"
}

// punctualBreakdown returns the time breakdown of a case of a generated procedure, in which every due date was met.
func punctualBreakdown(t *rapid.T) *attribution.Breakdown {
	w := newWard(t, drawProcedure(t), wardFile)
	w.play("0 em open office=other")
	loaded := w.history()
	machine, configLog := loaded.Machine, loaded.ConfigLog

	c := &casefile.Case{ID: "punctual", District: "ward"}
	now := instant(0).UTC()
	var journalEntries []journal.Entry
	try := func(event string, inputs ...journal.Input) {
		cmd := &decider.Command{ID: "id", Event: event, Actor: "em", Inputs: inputs}
		if strings.HasPrefix(event, "hold") {
			cmd.Inputs = []journal.Input{{Name: "reason", Commitment: journal.Commitment{1}}}
		}

		var decision decider.Decision
		err := decider.DecideIn(machine, configLog, configLog.Organisation(), c, cmd, now, &decision)
		t.Logf("%v: %s: %v", now, event, err)
		if _, isRefused := errors.AsType[*casefile.Refusal](err); !isRefused {
			w.must(err)
		}
		for _, entry := range decision.Entries {
			w.must(casefile.Apply(c, &entry))
			journalEntries = append(journalEntries, entry)
		}
	}

	try(journal.EventOpen, journal.Input{Name: "office", Text: "other"})
	for range 30 {
		due := calendar.Earliest(c.StepTimer.Due, c.Suspension.Due)
		if total := c.ResultTimer(); total != nil {
			due = calendar.Earliest(due, total.Due)
		}
		early := due.Sub(now) / 7 * time.Duration(rapid.IntRange(0, 7).Draw(t, "sevenths early"))
		now = due.Add(-early.Truncate(calendar.Tick))

		transition := rapid.SampledFrom(machine.State(c.State).Transitions).Draw(t, "move")
		if c.Suspended() {
			try(journal.EventResume)
		} else if transition.Branches[0].To != "end" {
			try(transition.Event)
		}
	}

	h, err := history.Of(configLog, machine, journalEntries, now)
	w.must(err)
	return attribution.Of(h)
}

func TestNobodyIsLateInTimeBreakdownWhenEveryStepMeetsItsDueDate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := punctualBreakdown(t)
		for _, row := range a.Rows {
			for _, turn := range row.Turns {
				if turn.Late() > 0 {
					t.Fatalf("a turn in %s is late by %v:\n%s", row.Step, turn.Late(), strings.Join(describe(a), "\n"))
				}
			}
		}
	})
}
