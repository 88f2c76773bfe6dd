package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// reopenTreeNotices describes the notices of an entry, such as "carry on, suspend".
func reopenTreeNotices(e *journal.Entry) string {
	var words []string
	for _, notice := range e.Notices {
		switch {
		case notice.Reopens:
			words = append(words, "carry on")
		case notice.Change == journal.NoticeSuspends:
			words = append(words, "suspend")
		default:
			words = append(words, "stop")
		}
	}
	return strings.Join(words, ", ")
}

func TestReopenedChildPromptsARollbackAndIsToldWhatItMissedOnlyIfItStillCounts(t *testing.T) {
	type child = casefile.Child
	for _, tt := range []struct {
		name, now        string
		child            child
		parent           string
		proposesRollback bool
		notices          string
	}{
		{"the parent has moved on", "03 09:00", child{}, "open", true, ""},
		{"the child was abandoned", "03 09:00", child{IsDropped: true, Replied: true}, "suspended", false, ""},
		{"a rollback was declined", "03 09:00", child{IsReturnDeclined: true}, "open", false, ""},
		{"the child was told to stop", "03 09:00", child{Replied: true}, "suspended", true, "carry on, suspend"},
		{"the last instant to reopen the parent", "16 17:00", child{Replied: true}, "ended", true, ""},
		{"too late to reopen the parent", "16 17:01", child{}, "ended", false, ""},
	} {
		d := opened(t, "floors=7").commandDecider(tt.now, "engine "+journal.EventChildReopened)
		tt.child.ID, tt.child.EndedSeq, tt.child.Heard = "fire", 3, 2
		d.c.Children, d.c.Seq, d.c.Fold.VisitSeq = []child{tt.child}, 4, 4
		switch tt.parent {
		case "suspended":
			d.c.Suspension.Event = "suspend"
		case "ended":
			d.c.Outcome, d.c.Fold.Ending.Seq, d.c.Assignee = procedure.Done, 4, journal.Assignee{}
			d.c.StepTimer, d.c.Timers = sla.Timer{Stopped: inMarch("02 10:00")}, nil
		}

		for _, seq := range []int64{2, 3} { // the first message is outdated
			d.cmd.Sender = Sender{Case: "fire", Seq: seq}
			if err := d.childReopened(inMarch(tt.now)); err != nil || len(d.out.Entries) != int(seq-2) {
				t.Fatalf("%s: message %d gave %d entries and the error %v", tt.name, seq, len(d.out.Entries), err)
			}
		}
		if e := &d.out.Entries[0]; e.Child.WasActedOn != tt.proposesRollback || reopenTreeNotices(e) != tt.notices {
			t.Errorf("%s: proposes a rollback = %v, with the notices %q; want %v and %q",
				tt.name, e.Child.WasActedOn, reopenTreeNotices(e), tt.proposesRollback, tt.notices)
		}
	}
}

func TestRollbackCanBeConfirmedUntilTheEndOfTheTenthWorkingDay(t *testing.T) {
	d := opened(t, "floors=7").commandDecider("16 17:00", "han correction.confirm")
	d.c.Children = []casefile.Child{{ID: "fire"}}
	d.c.Pending = &casefile.PendingCorrection{At: inMarch("02 10:00")}
	for now, want := range map[string]i18n.Text{
		"16 17:00": textRecalculatedSince, // in time, but this case has no snapshot
		"16 17:01": textReturnTooLate(d.minute(inMarch("16 17:00"))),
	} {
		err := d.confirmRollback(&journal.Entry{At: inMarch(now), Child: journal.RelativeEvent{ID: "fire"}})
		if refusalReason(err) != want.EN {
			t.Errorf("on %s, got %v, want %q", now, err, want.EN)
		}
	}
}

func TestRestoredParentTellsEachChildWhetherItIsNeeded(t *testing.T) {
	type list = []casefile.Child
	open, again := casefile.Child{ID: "first"}, casefile.Child{ID: "second"}
	answered, answeredAgain := casefile.Child{ID: "first", EndedSeq: 2}, casefile.Child{ID: "second", EndedSeq: 3}
	closed := casefile.Child{ID: "first", EndedSeq: 9, IsRecalled: true}
	reopened := casefile.Child{ID: "first", WasReopened: true}
	stopped := casefile.Child{ID: "first", WasReopened: true, Replied: true}
	ended := casefile.Child{ID: "first", WasReopened: true, EndedSeq: 2}

	for _, tt := range []struct {
		name      string
		then, now list
		hasEnded  bool
		want      string
	}{
		{"a later request is open", nil, list{open}, false, "stop"},
		{"a later request has ended", nil, list{closed}, true, ""},
		{"a request was replaced later", list{open}, list{open, again}, false, "carry on, suspend, stop"},
		{"a replaced request was reopened", list{reopened, answeredAgain}, list{open, answeredAgain}, true, "carry on"},
		{"that request was closed", list{reopened, answeredAgain}, list{closed, answeredAgain}, true, "carry on"},
		{"that request has answered", list{reopened, answeredAgain}, list{answered, answeredAgain}, true, ""},
		{"its parent has not ended", list{reopened, answeredAgain}, list{open, answeredAgain}, false, ""},
		{"it had been told to stop", list{stopped, answeredAgain}, list{open, answeredAgain}, true, ""},
		{"it had ended again", list{ended, answeredAgain}, list{open, answeredAgain}, true, ""},
		{"it was never reopened", list{open, answeredAgain}, list{open, answeredAgain}, true, ""},
	} {
		before := &casefile.Case{Seq: 7, Children: tt.then, Suspension: journal.Suspension{Event: "suspend"}}
		d, e := env{c: &casefile.Case{Children: tt.now}}, &journal.Entry{}
		if tt.hasEnded {
			d.c.Outcome, d.c.Fold.Ending.Seq = procedure.Done, 8
		}
		d.notifyOfReopening(e, before)
		if got := reopenTreeNotices(e); got != tt.want {
			t.Errorf("%s: the notices are %q, want %q", tt.name, got, tt.want)
		}
	}
}
