package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// Each invariant about other offices must accept a correct run, and must fail once the test has falsified what the
// invariant observes.
func TestInvariantsOnRequestsAndTransfersBetweenOfficesDetectInjectedFaults(t *testing.T) {
	const (
		opened   = "open case=1 procedure=certificate by=binh place=xa-b\n"
		atWard   = opened + "office case=1.1 by=chi event=agree\n"
		unplaced = "open case=1 procedure=certificate by=binh place=other\noffice case=1.1 by=chi event=agree\n"
		signed   = unplaced + "office case=1 by=binh event=posted\noffice case=1.2 by=city/rang event=enter\noffice case=1 by=chi event=sign\n"
		sentAway = opened + "transfer fault=unacknowledged for=3h case=1 by=binh event=case.transfer district=xa-b\nredeliver\n"
		askedNow = opened + "request case=1 by=an event=request.ask request=water\n"
		answered = askedNow + "office case=1.2 by=chi event=object\n"
		silent   = opened + "office case=1 by=binh event=halt\nwait for=168h\n"
		reopened = `open case=1 procedure=consent by=an
delay fault=stopped for=96h case=1 by=an event=request.ask request=guard due=3 crossing case=1.1 by=city/tam event=object
each after=1.3 case=1.2 by=chi event=agree
delay fault=undelivered for=49h case=1.2 by=chi event=correction.reopen crossing case=1 by=an event=correction.replace result_by=online
`
	)
	for _, c := range []struct {
		name, invariant, script, want string
		plant                         func(w *world)
	}{
		{"a request is lost", "office", atWard, "shows the request", func(w *world) { delete(w.cases, "1.2") }},
		{"a replaced request stays open", "office", atWard + "request case=1 by=an event=request.ask request=at_ward\n", "for one step", func(w *world) {
			w.cases["1.2"].Outcome = ""
		}},
		{"the desk cannot act without a request", "office", atWard, "its desk can act: false", func(w *world) {
			delete(w.cases, "1.2")
			w.cases["1"].Assignee.Office.Request = nil
		}},
		{"a question reaches an earlier request", "opinion", askedNow, "shows the question", func(w *world) {
			w.cases["1.1"].Question = w.cases["1.2"].Question
		}},
		{"an open request gives a file", "opinion", answered, "is no answer", func(w *world) {
			w.cases["1.2"].Outcome = ""
		}},
		{"a successor is lost", "transfer", sentAway, "has the successors []", func(w *world) { delete(w.cases, "1t") }},
		{"a transferred case reopens", "transfer", sentAway, "is open beside", func(w *world) { w.cases["1"].Outcome = "" }},
		{"the facts require more", "required-opinion", signed, "opinion fire", func(w *world) { w.cases["1"].Values["floors"] = int64(3) }},
		{"an opinion is never opened", "required-opinion", signed, "opinion water", func(w *world) { delete(w.cases, "1.1") }},
		{"a punctual step is charged", "budget", atWard, "has a late turn", func(w *world) {
			w.cases["1.1"].Breakdown.Steps[0].Turns = []view.Turn{{UsedSeconds: 1}}
		}},
		{"a reopened answer hides an excess", "lateness", reopened, "lowers the number of late steps", func(w *world) {
			w.invariants["lateness"].(*lateness).lateSteps++ // as before the last step
			for i := range w.cases["1"].Breakdown.Steps {
				w.cases["1"].Breakdown.Steps[i].OverrunSeconds = 0
			}
		}},
		{"a limit runs on", "silence", silent, "within a suspension", func(w *world) {
			w.cases["1.1"].Ended = new(begin.Add(32 * time.Hour))
		}},
		{"a suspension never arrives", "silence", silent, "only 0 of 1", func(w *world) {
			for i, e := range w.cases["1.1"].History {
				if e.Kind == journal.Suspended {
					w.cases["1.1"].History[i].Event = ""
				}
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, []string{c.invariant})
			defer w.close()
			for _, s := range parseScript(c.script) {
				w.play(s)
			}
			if len(w.violations) > 0 {
				t.Fatal("the honest run fails: ", w.violations[0].message)
			}

			c.plant(w)
			w.checkInvariants(invariant.afterStep)
			if len(w.violations) != 1 || !strings.Contains(w.violations[0].message, c.want) {
				t.Errorf("got the violations %v, want one with %q", w.violations, c.want)
			}
		})
	}
}
