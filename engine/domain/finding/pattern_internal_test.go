package finding

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestUnitFinishesCaseOnlyIfOfficerResolvesItOrHandsItOn(t *testing.T) {
	onward := journal.Handover{From: "land", To: "board"}
	back := journal.Handover{From: "land", To: "desk", ReturnNumber: 1}
	for _, c := range []struct {
		name  string
		entry journal.Entry
		want  bool
	}{
		{"handed on", journal.Entry{Kind: journal.Moved, Actor: "lea", Handover: onward}, true},
		{"sent back", journal.Entry{Kind: journal.Moved, Actor: "lea", Handover: back}, false},
		{"forwarded", journal.Entry{Kind: journal.Forwarded, Actor: "lea", Handover: onward}, false},
		{"moved by a timeout", journal.Entry{Kind: journal.Moved, Actor: journal.Engine, Handover: onward}, false},
	} {
		wantEqual(t, c.name, advances(&history.Entry{Entry: &c.entry}), c.want)
	}
}

// The case has lain at land since 2 March, and has been overtaken 7 times. The entry is made on the 9th.
func TestWorkOnCaseOrNewStepEndsItsNeglect(t *testing.T) {
	for _, c := range []struct {
		name      string
		kind      journal.Kind
		actor, to string
		want      string
	}{
		{"an officer's note", journal.Noted, "lea", "land", "land 9 0"},
		{"the applicant's reply", journal.Moved, journal.Applicant, "land", "land 9 0"},
		{"a warning", journal.Warned, journal.Engine, "land", "land 2 7"},
		{"a forward", journal.Forwarded, "lea", "works", "works 9 0"},
		{"a withdrawal", journal.Moved, journal.Applicant, "", ""},
	} {
		s := searchIn(t, "", journal.Entry{Kind: c.kind, Actor: c.actor, Assignee: journal.Assignee{Unit: c.to}})
		neglected := &queuedCase{history: s.History, touched: march(2, 8), overtaken: 7}
		d := easyFirst{queues: map[string][]*queuedCase{"land": {neglected}}}
		d.observe(&officeScan{history: s.History, entry: &s.Entries[0], now: march(9, 8)})

		var got string
		for unit, queue := range d.queues {
			for _, queued := range queue {
				got += fmt.Sprint(unit, " ", queued.touched.Day(), " ", queued.overtaken)
			}
		}
		wantEqual(t, c.name+": unit, day of last work, times overtaken", got, c.want)
	}
}

// The case has the 40 hours from 2 to 6 March, and 60% of them have passed on Wednesday evening.
func TestCaseIsNeglectedOnceItReachesBothThresholds(t *testing.T) {
	h := &History{Case: &casefile.Case{Timers: []sla.Timer{{Active: true, Started: march(2, 8), Due: march(6, 17)}}}}
	for _, c := range []struct {
		name      string
		overtaken int
		now       time.Time
		want      bool
	}{
		{"both, exactly", 20, march(4, 17), true},
		{"one case short", 19, march(4, 17), false},
		{"one hour short", 20, march(4, 16), false},
	} {
		d, scan := easyFirst{easy: 20, rest: 60}, officeScan{cal: theWard().Hours, now: c.now}
		queued := queuedCase{history: h, touched: march(2, 8), overtaken: c.overtaken}
		wantEqual(t, c.name, d.isNeglected(&scan, &queued), c.want)
	}
}

// The timers started on 2 March at 08:00. It is now the 4th at 17:00.
func TestCaseIsAsHardAsItsLastRunningLimitIsLong(t *testing.T) {
	timer := func(limit sla.Limit, due time.Time) sla.Timer {
		return sla.Timer{Active: true, Limit: limit, Started: march(2, 8), Due: due}
	}
	short := timer(sla.Limit{Limit: workingDays(3)}, march(5, 17))
	long := timer(sla.Limit{Limit: workingDays(5)}, march(9, 17))
	stopped, undated := long, long
	stopped.Active, undated.Due = false, time.Time{}
	type timers = []sla.Timer
	for _, c := range []struct {
		name  string
		state casefile.Case
		hours float64
	}{
		{"the longer limit last", casefile.Case{Timers: timers{short, long}}, 40},
		{"the longer limit first", casefile.Case{Timers: timers{long, short}}, 40},
		{"the longer one stopped", casefile.Case{Timers: timers{short, stopped}}, 24},
		{"a fixed date", casefile.Case{Timers: timers{timer(sla.Limit{Until: "date"}, march(10, 17))}}, 56},
		{"no due date", casefile.Case{Timers: timers{undated}}, 0},
		{"no timer", casefile.Case{}, 0},
		{"waiting", casefile.Case{Timers: timers{long}, Wait: procedure.WaitsForApplicant}, 0},
		{"suspended", casefile.Case{Timers: timers{long}, Suspension: journal.Suspension{Event: "rest"}}, 0},
	} {
		scan := officeScan{cal: theWard().Hours, now: march(4, 17)}
		wantEqual(t, c.name, scan.difficulty(&c.state).Hours(), c.hours)
	}
}
