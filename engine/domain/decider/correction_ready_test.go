package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestResultCanBeReadyNoEarlierThanTheCalendarsFirstDay(t *testing.T) {
	d := env{cal: weekdays(t, "2020-01-01", "2020-01-02")}
	if got := d.earliestReady(at("2020-01-03 09:00")); !got.Equal(at("2020-01-01 00:00")) {
		t.Errorf("the earliest time is %v, want the start of 1 January", got.In(local))
	}
}

func TestTimeOfResultJoinsOnlyTheSendersOwnCorrectionOfTheReceipt(t *testing.T) {
	for actor, want := range map[string]bool{"duc": true, "dao": false} {
		pending := new(casefile.PendingCorrection)
		pending.Event, pending.By = journal.EventReceivedEarlier, "duc"
		d := env{c: &casefile.Case{Pending: pending}, cmd: &Command{Event: journal.EventReadyEarlier, Actor: actor}}
		if got := d.joinsReceipt(); got != want {
			t.Errorf("%s joins duc's request = %v, want %v", actor, got, want)
		}
	}
}

func TestReadyResultStopsOnlyTheTimersThatRanFromThenUntilItsEntry(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept", "submit")
	o.play("10 09:00", "sign")
	o.cal = o.cals[0]
	o.c.Timers = append(o.c.Timers,
		sla.Timer{Name: "restarted", Active: true, Stopped: inMarch("09 15:00")},
		sla.Timer{Name: "stopped then", Stopped: inMarch("09 00:00")},
		sla.Timer{Name: "stopped later", Stopped: inMarch("10 09:01")},
	)

	for ready, want := range map[string]string{
		"08 23:59": "", "09 00:00": "legal", "10 08:59": "legal", "10 09:00": "",
	} {
		d := o.commandDecider("10 10:00", "desk-1-b "+journal.EventReadyEarlier)
		e := d.draft(inMarch("10 10:00"), journal.ReadyEarlier)
		e.Correction = &journal.Correction{Event: journal.EventReadyEarlier, Ready: inMarch(ready)}
		isTooFar := refusalReason(d.readyEarlier(e)) == textReadyTooFar(d.minute(inMarch("10 09:00"))).EN

		var stopped []string
		for _, change := range e.TimerChanges {
			stopped = append(stopped, change.Timer)
		}
		if got := strings.Join(stopped, ", "); got != want || isTooFar != (want == "") {
			t.Errorf("ready on %s: stops %q, and is out of bounds = %v; want it to stop %q", ready, got, isTooFar, want)
		}
	}
}

func TestTimeOfResultMustFollowTheTimersStartAndMakeALateCasePunctual(t *testing.T) {
	started, due := inMarch("09 10:00"), inMarch("09 17:00")
	d := newWorld(t, lean).commandDecider("10 10:00", "duc "+journal.EventReadyEarlier)
	for _, tt := range []struct {
		name, ready, entered string
		isInner              bool
		want                 string
	}{
		{"ready at the start", "09 10:00", "10 09:00", false, ""},
		{"ready before the start", "09 09:59", "10 09:00", false, textReadyBeforeReceipt(d.minute(started)).EN},
		{"entered in time", "09 11:00", "09 16:00", false, textOnTimeAnyway.EN},
		{"only an inner timer was late", "09 11:00", "10 09:00", true, textOnTimeAnyway.EN},
	} {
		timer := sla.Timer{Name: "legal", FirstStarted: started, Started: started, Due: due, Stopped: inMarch(tt.ready)}
		d.c = &casefile.Case{Arrived: inMarch("09 09:00"), Timers: []sla.Timer{timer}}
		if tt.isInner {
			d.c.Timers = append(d.c.Timers, sla.Timer{Name: "total", Active: true, FirstStarted: d.c.Arrived})
		}
		timer.Stopped = inMarch(tt.entered)
		if got := refusalReason(d.checkBecamePunctual(inMarch(tt.ready), []sla.Timer{timer})); got != tt.want {
			t.Errorf("%s: the refusal is %q, want %q", tt.name, got, tt.want)
		}
	}
}
