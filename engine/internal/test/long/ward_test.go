// Package long checks that the cost of a case grows no faster than its journal.
package long

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

const district = `language: 1
district: ward
calendar: vietnam
units:
  top: {title: Committee, head: chair, officers: {chair: []}}
  desk: {title: Desk, parent: top, head: dana, officers: {dana: [clerk], cleo: [clerk]}}
  site: {title: Inspection, parent: top, head: iris, officers: {iris: [inspector], ivan: [inspector]}}
roles: {clerk: desk, inspector: site}
procedures: {permit: {}}
`

const permit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Building Act]}
roles: {clerk: Clerk, inspector: Inspector}
documents: {plan: {title: Plan}}
data:
  owner_name: {type: string, personal: true, title: Owner}
  floors: {type: integer, title: Floors}
  fee_paid: {type: money, title: Fee paid}
timers: {decision: {title: Decision, basis: [Act], within: 20 working days, paused_in: [supplement]}}
open: {title: Receive, by: clerk, needs: [owner_name, floors, plan], issues: receipt, to: check}
states:
  check:
    owner: clerk
    duty: Check
    within: 2 working days
    forward_to: [inspector]
    transitions:
      halt: {title: Suspend, needs: [reason], suspends: 5 days}
      validate: {title: Validate, to: inspect}
      pay: {title: Take a payment, needs: [fee_paid]}
      attach: {title: Attach a plan, needs: [plan]}
      ask: {title: Ask, needs: [reason, lacks], issues: supplement_request, to: supplement}
  supplement:
    owner: clerk
    duty: Wait for documents
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Supplied, needs: [plan], to: check}
      remind: {title: Reminder, after: every 1 hour, issues: notice}
  inspect:
    owner: inspector
    duty: Inspect
    within: 5 working days
    transitions:
      grant: {title: Grant, issues: result, to: done}
      send_back: {title: Send back, needs: [reason], sends_back: true, to: check}
  done: {title: Done, outcome: done}
`

// key is the key of the ward's long case.
const key = "long"

type input = map[string]any

// ward is a district with one application for a permit.
type ward struct {
	*testcity.City
	files store.Attachments
	now   time.Time
	seq   int64 // the length of the case's journal after the last command

	id, number string
}

// openWard opens an engine on s.
func openWard(t testing.TB, s store.Store, files store.Attachments) *ward {
	return &ward{files: files, City: testcity.OpenCity(t, engine.Config{
		Store: s, Attachments: files, Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
	})}
}

func newWard(t testing.TB) *ward {
	w := openWard(t, memory.New(memory.Config{Virtual: true}), &memory.Attachments{})
	w.now = testcity.Monday
	w.wait(0)
	w.Load(district)

	opened, err := w.OpenCase(t.Context(), engine.Opening{Procedure: "permit", Key: key, Command: engine.Command{
		Actor: "cleo", Input: input{"owner_name": "Âu Văn Một", "floors": 1, "plan": engine.OnPaper},
	}})
	testcity.Must(t, err)
	w.id, w.number = opened.Case, opened.Number
	return w
}

func (w *ward) wait(d time.Duration) {
	w.now = w.now.Add(d)
	testcity.Must(w.T, w.Advance(w.T.Context(), w.now))
}

// do sends a command a minute after the previous one.
func (w *ward) do(officer, event string, given input) {
	w.T.Helper()
	w.now = w.now.Add(time.Minute)
	result, err := w.Do(w.T.Context(), w.id, engine.Command{Event: event, Actor: officer, Input: given, At: w.now})
	testcity.Must(w.T, err)
	w.seq = result.Seq
}

// because returns an input with a reason that no other entry has.
func (w *ward) because() input { return input{"reason": fmt.Sprint("Reason ", w.seq)} }

func (w *ward) with(name string, value any) input {
	given := w.because()
	given[name] = value
	return given
}

// runs holds, for each kind of long case, the commands that are repeated to make one.
var runs = map[string]func(w *ward){
	"notes":    func(w *ward) { w.do("cleo", engine.Note, w.because()) },
	"payments": func(w *ward) { w.do("cleo", "pay", input{"fee_paid": 1000 * (w.seq + 1)}) },
	"returns": func(w *ward) {
		w.do("cleo", "validate", nil)
		w.do("ivan", "send_back", w.because())
	},
	"requests": func(w *ward) {
		w.do("cleo", engine.AskRequest, w.with(engine.KeyRequest, "site"))
		w.do("cleo", engine.RecallRequest, w.with(engine.KeyRequest, "site"))
	},
	"repeats": func(w *ward) {
		w.do("cleo", "ask", w.with(engine.KeyLacks, []string{"plan"}))
		w.now = w.now.Add(24 * time.Hour)
		w.do("cleo", "supplied", input{"plan": engine.OnPaper})
	},
	"supplements": func(w *ward) {
		w.do("cleo", "ask", w.with(engine.KeyLacks, []string{"plan"}))
		w.do("cleo", "supplied", input{"plan": engine.OnPaper})
	},
	"suspensions": func(w *ward) {
		w.do("cleo", "halt", w.because())
		w.do("cleo", engine.Resume, nil)
	},
	"forwards": func(w *ward) {
		w.do("cleo", engine.Forward, w.with(engine.KeyUnit, "site"))
		w.do("ivan", engine.Forward, w.with(engine.KeyUnit, "desk"))
	},
	"assignments": func(w *ward) {
		w.do("dana", engine.Assign, w.with(engine.KeyOfficer, "dana"))
		w.do("dana", engine.Assign, w.with(engine.KeyOfficer, "cleo"))
	},
	"corrections": func(w *ward) {
		w.do("cleo", engine.Correct, w.with("owner_name", fmt.Sprint("Âu Văn ", w.seq)))
		for range 9 {
			w.do("cleo", engine.Correct, w.with("floors", w.seq))
		}
	},
	"refunds": func(w *ward) {
		paid := 1000 * (w.seq + 1)
		w.do("cleo", "pay", input{"fee_paid": paid})
		w.do("cleo", engine.Correct, w.with("fee_paid", paid-500))
		w.do("dana", engine.Confirm, nil)
	},
	"files": func(w *ward) {
		file, err := w.Upload(w.T.Context(), strings.NewReader(fmt.Sprint("%PDF-1.4 ", w.seq)))
		testcity.Must(w.T, err)
		w.do("cleo", "attach", input{"plan": file.ID})
	},
	"undos": func(w *ward) {
		w.do("cleo", "validate", nil)
		w.do("cleo", engine.TakeBack, w.because())
	},
}

// grow repeats run until the case has at least that many entries.
func (w *ward) grow(run func(*ward), entries int64) {
	for w.seq < entries {
		run(w)
	}
	testcity.Must(w.T, w.RunOnce(w.T.Context()))
}
