package decider

import (
	"os"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go. A due date of 24:00 is written as 00:00 of the next day.

func objectionText(t *testing.T, edits ...string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/procedure/objection.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return edited(t, string(text), edits...)
}

// openObjection opens a case on Monday 2 March. The decision was announced on 16 February, and the hearing is on 26
// March.
func openObjection(t *testing.T, edits ...string) *world {
	t.Helper()
	w := newWorld(t, objectionText(t, edits...))
	w.doAll(t, "02 09:00 duc open announced=2026-02-16 hearing=2026-03-26")
	return w
}

func (w *world) correctValue(t *testing.T, when, value string) {
	t.Helper()
	if err := w.sendConfirmed(t, when, w.cmd("duc "+journal.EventCorrect+" reason=x "+value)); err != nil {
		t.Fatal(err)
	}
}

func TestLimitFromStatedDatePausesAndExtendsAndLimitBeforeItsExpiryFollows(t *testing.T) {
	w := openObjection(t)
	w.due(t, "legal", "2026-05-12 00:00")
	w.due(t, "fire", "2026-05-07 00:00")

	w.doAll(t, "10 10:00 duc ask")
	w.due(t, "fire", "")
	w.doAll(t, "17 10:00 duc back")
	w.due(t, "legal", "2026-05-19 00:00")
	w.due(t, "fire", "2026-05-14 00:00")

	w.doAll(t, "18 10:00 duc extend", "19 10:00 duc redate announced=2026-02-17")
	w.due(t, "legal", "2026-05-27 00:00")
	w.due(t, "fire", "2026-05-22 00:00")
	if first := w.c.Timer("legal").FirstDue; !first.Equal(at("2026-05-12 00:00")) {
		t.Errorf("the original due date is %v, want the end of 11 May", first)
	}
}

func TestLimitBeforeExpiryCountsFromDateThatWasRolledForward(t *testing.T) {
	w := newWorld(t, objectionText(t, "12 weeks from announced", "30 days"))
	w.doAll(t, "05 09:00 duc open announced=2026-02-16 hearing=2026-03-26")
	w.due(t, "legal", "2026-04-07 00:00") // Saturday 4 April is a day off
	w.due(t, "fire", "2026-04-02 00:00")

	w.sweep(t, "2026-04-02 08:00")
	w.correct(t, "2026-04-02 09:00", "2026-04-06")
	w.due(t, "fire", "2026-04-03 00:00")
	if w.c.Timer("fire").Expired {
		t.Error("the limit is still missed, although the closure has postponed it")
	}
}

func TestLimitBeforeDateIncludesItsLastDayAndFollowsTheDate(t *testing.T) {
	w := openObjection(t)
	w.doAll(t, "16 16:00 duc file")
	w.refused(t, "2026-03-17 09:00", "duc file", casefile.CodeGuard)

	w.doAll(t, "17 10:00 duc redate hearing=2026-04-01", "17 11:00 duc file")
	w.due(t, "papers", "2026-03-23 00:00") // a Sunday, which does not move
}

func TestPeriodFromStatedDateMayHaveEndedBeforeReceipt(t *testing.T) {
	for _, test := range []struct {
		limit, announced, due string
		isExpired             bool
	}{
		{"90 days from", "2025-12-04", "2026-03-05 00:00", false},
		{"90 days from", "2025-12-03", "2026-03-04 00:00", true},
		{"6 months from", "2025-09-04", "2026-03-05 00:00", false},
		{"6 months from", "2025-09-03", "2026-03-04 00:00", true},
		{"90 days from", "1970-01-01", "1970-04-02 00:00", true}, // before the calendar begins
		{"until", "2026-02-20", "2026-02-20 17:00", true},
		{"until", "2016-02-19", "2016-02-20 00:00", true},
	} {
		w := newWorld(t, objectionText(t, "20 days from", test.limit))
		w.doAll(t, "04 09:00 duc open hearing=2026-03-26 announced="+test.announced)
		w.due(t, "fresh", test.due)
		if got := w.c.Timer("fresh").Expired; got != test.isExpired {
			t.Errorf("%s %s: expired is %t on 4 March, want %t", test.limit, test.announced, got, test.isExpired)
		}
	}
}

func TestWorkingDaysCannotBeCountedFromBeforeTheCalendar(t *testing.T) {
	w := newWorld(t, objectionText(t, "20 days from", "20 working days from"))
	w.refused(t, "2026-03-02 09:00", "duc open announced=2016-02-16 hearing=2026-03-26", casefile.CodeNeeds)
}

func TestCorrectingMistypedYearRevivesPeriodAndDeadline(t *testing.T) {
	w := newWorld(t, "objection")
	w.doAll(t, "02 09:00 duc open announced=2025-02-16 hearing=2026-03-26")
	w.refused(t, "2026-03-02 10:00", "duc accept", casefile.CodeGuard)

	w.correctValue(t, "02 11:00", "announced=2026-02-16")
	w.doAll(t, "02 12:00 duc accept")
	w.due(t, "fresh", "2026-03-10 00:00")
	w.refused(t, "2026-03-10 09:00", "duc accept", casefile.CodeGuard)
	w.due(t, "legal", "2026-05-12 00:00")
	w.due(t, "fire", "2026-05-07 00:00")
	if legal := w.c.Timer("legal"); w.c.HasMissedLimit() || w.c.Timer("fire").Expired || !legal.FirstDue.Equal(legal.Due) {
		t.Errorf("the mistyped year has left a trace: %+v", w.c.Timers)
	}

	w.correct(t, "2026-03-10 10:00", "2026-05-11")
	if first := w.c.Timer("legal").FirstDue; !first.Equal(at("2026-05-13 00:00")) {
		t.Errorf("after a closure, the original due date is %v, want the end of 12 May", first)
	}
}

func TestDeadlineThatRanOutInTheOfficeIsNotRevivedByWayOfMistypedYear(t *testing.T) {
	w := openObjection(t, "12 weeks", "3 weeks") // due on 9 March
	w.correctValue(t, "12 09:00", "announced=2025-02-16")
	w.correctValue(t, "12 10:00", "announced=2026-03-01")
	if !w.c.HasMissedLimit() || w.c.FirstAvoidableMiss(w.c.At).IsZero() {
		t.Error("two corrections have hidden that the case is late")
	}
}

func TestCorrectedDateThatHasPassedTooExpiresOnItsOwnDay(t *testing.T) {
	w := newWorld(t, "objection")
	w.doAll(t, "02 09:00 duc open announced=2024-12-10 hearing=2026-03-26")
	w.correctValue(t, "10 09:00", "announced=2025-12-10")

	expiry := w.c.Fold.OwnExpiry(w.c.Timer("legal"))
	if want := at("2026-03-05 00:00"); expiry == nil || !expiry.Due.Equal(want) || !w.c.FirstAvoidableMiss(w.c.At).Equal(want) {
		t.Errorf("the recorded expiry is %+v, want the office to have missed 4 March", expiry)
	}
	w.due(t, "fire", "2026-02-28 00:00")
}

func TestCorrectingAnchorMovesRunningLimits(t *testing.T) {
	w := openObjection(t)
	w.correctValue(t, "03 09:00", "announced=2026-02-18 hearing=2026-03-27")
	w.due(t, "legal", "2026-05-14 00:00")
	w.due(t, "fire", "2026-05-09 00:00")
	w.due(t, "papers", "2026-03-18 00:00")
}

// The wait begins on 3 March, so its reminders come at the end of Monday the 9th, and of the 13th and the 18th.
func TestCorrectionDuringWaitLeavesItsRepeats(t *testing.T) {
	w := openObjection(t)
	w.doAll(t, "03 09:00 duc ask")
	w.correctValue(t, "11 09:00", "announced=2026-02-18")
	w.sweep(t, "2026-03-19 09:00")
	if got, last := casefile.CountOf(w.c.EventCounts, "chase"), w.c.Fold.LastTry("chase").At; got != 3 || last.Before(at("2026-03-19 00:00")) {
		t.Errorf("%d reminders, the last at %v; want 3, the last at the end of 18 March", got, last)
	}
}

func TestLimitUntilDayOfYearEndsOnFirstSuchDayAfterItsStart(t *testing.T) {
	for opened, want := range map[string]string{
		"2026-03-10 09:00": "2026-03-31 17:00",
		"2026-03-31 09:00": "2027-03-31 17:00",
		"2026-06-10 09:00": "2027-03-31 17:00",
	} {
		w := newWorld(t, "objection")
		w.do(t, opened, "duc open announced=2026-02-16 hearing=2026-12-01")
		w.due(t, "valid", want)
	}
}

func TestCorrectedReceiptRecountsDayOfYearButNotStatedDate(t *testing.T) {
	w := newWorld(t, objectionText(t, "next 31 March", "next 4 March"))
	w.doAll(t, "05 09:00 duc open announced=2026-02-16 hearing=2026-03-26")
	w.due(t, "valid", "2027-03-04 17:00")

	cmd := w.cmd("duc " + journal.EventReceivedEarlier + " reason=x")
	cmd.Stated = inMarch("03 09:00")
	if err := w.sendConfirmed(t, "05 10:00", cmd); err != nil {
		t.Fatal(err)
	}
	w.due(t, "valid", "2026-03-04 17:00")
	w.due(t, "legal", "2026-05-12 00:00")
}

func TestMigrationRefusesAnotherAnchorOrOtherLeftOutDays(t *testing.T) {
	for _, edit := range [][]string{
		{"12 weeks from announced", "12 weeks from hearing"},
		{"12 weeks from announced", "12 weeks"},
		{"10 days before hearing", "10 days before announced"},
		{"[holidays, 9 March to 11 March]", "[holidays]"},
	} {
		if got := openObjection(t).migrate(t, "03 09:00", objectionText(t, edit...), MigrationInput{}); got != "timer" {
			t.Errorf("from %q to %q: the obstacle is %q, want timer", edit[0], edit[1], got)
		}
	}

	w := openObjection(t)
	if got := w.migrate(t, "03 09:00", objectionText(t, "12 weeks", "13 weeks"), MigrationInput{}); got != "" {
		t.Fatalf("a longer limit from the same date: the obstacle is %q", got)
	}
	w.due(t, "legal", "2026-05-19 00:00")
	w.due(t, "fire", "2026-05-14 00:00")
}

// posted is a procedure whose wait ends on Tuesday 17 March at 24:00, if the case is opened on 2 March.
const posted = `language: 1
procedure: posted
version: 1
title: Posted
legal: {basis: [Act]}
roles: {desk: Desk, fire: Fire}
timers:
  legal: {title: Limit, basis: [Act], within: 5 working days, starts: [decide]}
open: {title: Receive, by: desk, to: posting}
states:
  posting: {owner: desk, duty: Post, waits_for: date, within: 15 days, transitions: {over: {title: Over, after: expiry, to: decide}}}
  decide:
    owner: desk
    duty: Decide
    within: 3 working days
    transitions:
      sign: {title: Sign, to: done}
  done: {title: Done, outcome: done}
`

func afterPosting(t *testing.T, edits ...string) *world {
	t.Helper()
	w := newWorld(t, edited(t, posted, edits...))
	w.doAll(t, "02 09:00 duc open")
	w.sweep(t, "2026-03-18 08:00")
	return w
}

func TestLimitThatStartsAtMidnightExpiryHasExpiredDayAsStartDay(t *testing.T) {
	for limit, want := range map[string]string{
		"3 working days":  "2026-03-20 17:00",
		"2 days":          "2026-03-20 00:00",
		"1 month":         "2026-04-18 00:00",
		"same day":        "2026-03-18 17:00",
		"48 hours":        "2026-03-20 00:00",
		"4 working hours": "2026-03-18 12:00",
	} {
		w := afterPosting(t, "3 working days", limit)
		w.due(t, "visit", want)
		w.due(t, "legal", "2026-03-24 17:00")
	}

	t.Run("automatic transition", func(t *testing.T) {
		w := afterPosting(t, "3 working days", "100 hours", "title: Sign,", "title: Sign, after: 2 days,")
		w.sweep(t, "2026-03-20 08:00")
		if !w.c.Ended() {
			t.Fatal("the case is open on Friday, want it to have ended on Thursday at 24:00")
		}
		if until := w.c.ReopenUntil(w.cal, w.cal); !until.Equal(at("2026-04-02 17:00")) {
			t.Errorf("ReopenUntil() = %v, want the tenth working day after Thursday 19 March", until)
		}
	})
	t.Run("request", func(t *testing.T) {
		w := afterPosting(t, "duty: Decide", "duty: Decide\n    waits_for: child\n    opens: {fire: {at: fire, within: 2 working days}}",
			"title: Sign,", "title: Sign, after: all children,")
		if due := w.c.Children[0].Due; !due.Equal(at("2026-03-19 17:00")) {
			t.Errorf("the opinion is due at %v, want Thursday 19 March", due)
		}
	})
	t.Run("opened at midnight by an officer", func(t *testing.T) {
		w := newWorld(t, posted)
		w.do(t, "2026-03-03 00:00:00.000001", "duc open")
		w.due(t, "visit", "2026-03-19 00:00")
	})
}

func TestLimitThatStartedAtMidnightBeforeEdition11KeepsItsStartDay(t *testing.T) {
	w := newWorld(t, posted)
	w.doAll(t, "02 09:00 duc open")
	if err := DecideUnder(journal.Edition10, w.m, correction{w.cal, w.cal}, w.org, w.c, nil, inMarch("18 08:00"), &w.buf); err != nil {
		t.Fatal(err)
	}
	w.applyEntries(t)
	w.due(t, "visit", "2026-03-23 17:00")

	w.correct(t, "2026-03-18 09:00", "2026-03-19")
	w.due(t, "visit", "2026-03-24 17:00")
	w.due(t, "legal", "2026-03-26 17:00")
}
