package decider

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

const limitedKiosk = `language: 1
procedure: kiosk
version: 1
title: Kiosk
legal: {basis: [Bylaw 4]}
roles: {desk: Desk}
data:
  seats: {type: integer, title: Seats, min: 2, max: 9}
  sign: {type: string, title: Sign, max: 4, pattern: "[A-Z]+", help: In capitals.}
  story: {type: string, personal: true, title: Story}
  online: {type: boolean, title: Filed online}
  inspect: {type: boolean, title: Needs an inspection, by: office}
  fee_paid: {type: money, title: Paid}
timers:
  legal:
    title: Limit
    basis: [Bylaw 4]
    within:
      - {when: has(data.inspect) && data.inspect, within: 9 working days}
      - {within: 3 working days}
open: {title: Apply, by: [applicant, desk], needs: [seats, online, "sign?", "story?", "inspect?", "fee_paid?"], to: check}
states:
  check: {owner: desk, duty: Check, within: 1 working day, transitions: {grant: {title: Grant, issues: result, to: done}}}
  done: {title: Done, outcome: done}
`

const filingTime = "2026-03-02 09:00"

func TestOpeningRefusesInvalidFieldValuesAndOfficeOnlyFieldsSentByApplicant(t *testing.T) {
	for line, refused := range map[string]string{
		"applicant open seats=2 sign=ABCD":                          "",
		"applicant open seats=9 story=" + strings.Repeat("ệ", 4000): "",
		"applicant open seats=9 story=" + strings.Repeat("e", 4001): "story",
		"applicant open seats=1":                                    "seats",
		"applicant open seats=2 sign=ABCDE":                         "sign",
		"applicant open seats=2 sign=aBC":                           "sign",
		"applicant open seats=2 inspect=true":                       "inspect",
		"applicant open seats=2 fee_paid=5":                         "fee_paid",
		"applicant open seats=2 online=true":                        "online",
		"dao open seats=2 online=false inspect=true fee_paid=5":     "",
		"dao open seats=2 online=false inspect=true for=applicant":  "",
		"dao open seats=10 online=false":                            "seats",
		"dao open seats=2":                                          "online",
	} {
		w := newWorld(t, limitedKiosk)
		if refused == "" {
			w.do(t, filingTime, line)
		} else if refusal := w.refused(t, filingTime, line, casefile.CodeNeeds); !slices.Equal(refusal.Names, []string{refused}) {
			t.Errorf("%.60s: refused for %q, want %s", line, refusal.Names, refused)
		}
	}
}

func TestCorrectingFieldToValueAboveItsMaximumIsRefused(t *testing.T) {
	w := newWorld(t, limitedKiosk)
	w.do(t, filingTime, "dao open seats=2 online=false")
	w.refused(t, filingTime, "dao correction.replace seats=10 reason=typo", casefile.CodeNeeds)
	w.do(t, filingTime, "dao correction.replace seats=9 reason=typo")
}

// An audit decides an entry again from the command that CommandOf rebuilds, and compares the two.
func TestReplayDetectsForgedFieldValuesInApplicantsOpeningEntry(t *testing.T) {
	w := newWorld(t, limitedKiosk)
	honest := *w.do(t, filingTime, "applicant open seats=2 story=private")
	yes := procedure.Value{Type: procedure.Boolean, Int: 1}
	if online := journal.FindFieldValue(honest.Data, "online"); online == nil || online.Value != yes {
		t.Fatalf("the opening has %+v", honest.Data)
	}

	for name, c := range map[string]struct {
		fieldValue journal.FieldValue
		isForged   bool
	}{
		"nothing else":       {journal.FieldValue{Name: "online", Value: yes}, false},
		"filed at the desk":  {journal.FieldValue{Name: "online", Value: procedure.Value{Type: procedure.Boolean}}, true},
		"an office's field":  {journal.FieldValue{Name: "inspect", Value: yes}, true},
		"beyond the maximum": {journal.FieldValue{Name: "seats", Value: procedure.Value{Type: procedure.Integer, Int: 10}}, true},
	} {
		entry := honest
		entry.Data = casefile.Upsert(slices.Clone(honest.Data), c.fieldValue.Name, c.fieldValue, casefile.NameOfFieldValue)

		again := newWorld(t, limitedKiosk)
		err := again.send(t, CommandOf(again.m, again.c, &entry), entry.At)
		_, isRefused := errors.AsType[*casefile.Refusal](err)
		if isFound := isRefused || !slices.Equal(again.journal[0].Data, entry.Data); isFound != c.isForged {
			t.Errorf("%s: found %t: %v", name, isFound, err)
		}
	}
}
