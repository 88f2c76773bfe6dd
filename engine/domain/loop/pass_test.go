package loop_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/loop"
)

func TestJudgeDecidesWhetherHandoversWithoutWorkAmountToBuckPassing(t *testing.T) {
	empty := func(kind loop.Kind, unit, step string, held, allowed time.Duration) loop.Pass {
		by := loop.Party{Unit: unit}
		return loop.Pass{Kind: kind, By: by, IsEmpty: true, Step: step, Held: held * time.Hour, Allowed: allowed * time.Hour}
	}
	prompt := func(kind loop.Kind, unit string) loop.Pass { return empty(kind, unit, "check", 1, 40) }
	back := func(p loop.Pass) loop.Pass {
		p.CameBack = true
		return p
	}
	earlier := func(p loop.Pass) loop.Pass {
		p.IsEarlier = true
		return p
	}

	a, b, c := prompt(loop.Forward, "a"), prompt(loop.Forward, "b"), prompt(loop.Forward, "c")
	brief := empty(loop.Forward, "a", "check", 12, 40)
	slow := empty(loop.Forward, "a", "check", 21, 40)
	inNextStep := empty(loop.Forward, "c", "sign", 1, 40)
	worked := loop.Pass{Kind: loop.Forward, By: loop.Party{Unit: "d"}, Step: "check", CameBack: true}
	advice, supplement := back(prompt(loop.Advice, "a")), back(prompt(loop.Supplement, "a"))
	fromX, fromY := earlier(prompt(loop.Transfer, "x")), earlier(prompt(loop.Transfer, "y"))
	transfer := prompt(loop.Transfer, "a")
	transferBack := transfer
	transferBack.GoesBack = true
	transferInNextStep := empty(loop.Transfer, "y", "sign", 1, 40)
	refusal := back(prompt(loop.Refusal, "x"))
	insisting := prompt(loop.SendBack, "a")
	insisting.Insists = true
	workedInA := loop.Pass{Kind: loop.Advice, By: a.By, Step: "check", Held: 30 * time.Hour}
	returned := prompt(loop.SendBack, "a")
	toB, toC := a, a
	toB.To, toC.To = "b", "c"
	workedInB := loop.Pass{Kind: loop.Forward, By: b.By, Step: "check"}

	// want has the verdict, the unit that is named and the evidence of each judgement.
	for name, test := range map[string]struct {
		passes []loop.Pass
		want   string
	}{
		"half the allowance": {[]loop.Pass{empty(loop.Forward, "a", "check", 20, 40)}, ""},
		"within the grace":   {[]loop.Pass{empty(loop.Forward, "a", "check", 16, 8)}, ""},
		"slow is no loop":    {[]loop.Pass{back(slow)}, "passed-on a [0]"},
		"slow in total":      {[]loop.Pass{brief, empty(loop.Advice, "a", "check", 9, 40)}, "passed-on a [0 1]"},
		"in two steps":       {[]loop.Pass{brief, empty(loop.Advice, "a", "sign", 9, 40)}, ""},
		"twice and back":     {[]loop.Pass{back(brief), brief}, "ping-pong a [0 1]"},
		"twice with work":    {[]loop.Pass{worked, worked}, ""},
		"three with work":    {[]loop.Pass{worked, brief, worked, worked}, "ping-pong d [0 2 3]"},
		"blocked":            {[]loop.Pass{{Kind: loop.Blocked, By: a.By, CameBack: true}}, "ping-pong a [0]"},

		"twice to one unit, and never back": {[]loop.Pass{toB, toB}, "passed-on a [0 1]"},
		"once to each of two units":         {[]loop.Pass{toB, toC}, ""},
		"insisting is no repetition":        {[]loop.Pass{returned, returned, insisting}, "passed-on a [0 1]"},

		"a slow unit's refusal is no evidence":    {[]loop.Pass{slow, prompt(loop.Refusal, "a")}, "passed-on a [0]"},
		"a slow unit's release is no evidence":    {[]loop.Pass{slow, prompt(loop.Release, "a")}, "passed-on a [0]"},
		"a slow unit's insistence is no evidence": {[]loop.Pass{slow, insisting}, "passed-on a [0]"},
		"a slow unit's work is no evidence":       {[]loop.Pass{slow, workedInA}, "passed-on a [0]"},
		"time that led to work is not added":      {[]loop.Pass{brief, workedInA}, ""},
		"another unit's time is not added":        {[]loop.Pass{brief, empty(loop.Advice, "b", "check", 12, 40)}, ""},

		"advice three times":    {[]loop.Pass{advice, advice, advice}, ""},
		"documents three times": {[]loop.Pass{supplement, supplement, supplement}, ""},
		"refused three times":   {[]loop.Pass{refusal, refusal, refusal}, ""},
		"two passers":           {[]loop.Pass{back(a), back(b), back(a), b}, "ping-pong a [0 2]; ping-pong b [1 3]"},
		"only in earlier cases": {[]loop.Pass{earlier(back(transfer)), earlier(transfer)}, ""},
		"repeats an earlier":    {[]loop.Pass{earlier(back(transfer)), transfer}, "ping-pong a [0 1]"},

		"a loop":                  {[]loop.Pass{back(a), b}, "ping-pong [0 1]"},
		"a loop with a slow unit": {[]loop.Pass{back(slow), b}, "ping-pong a [0]"},
		"a loop, then a new step": {[]loop.Pass{back(a), b, inNextStep}, "ping-pong [0 1]"},

		"two refusals are a loop":         {[]loop.Pass{refusal, prompt(loop.Refusal, "y")}, "ping-pong [0 1]"},
		"two transfers are a loop":        {[]loop.Pass{back(transfer), prompt(loop.Transfer, "y")}, "ping-pong [0 1]"},
		"transfers loop across steps":     {[]loop.Pass{back(transfer), transferInNextStep}, "ping-pong [0 1]"},
		"two consultations are no loop":   {[]loop.Pass{advice, prompt(loop.Advice, "b")}, ""},
		"passes of two kinds are no loop": {[]loop.Pass{refusal, b}, ""},
		"a forward after work is no loop": {[]loop.Pass{worked, b}, ""},

		"two forwards":               {[]loop.Pass{a, b}, ""},
		"three forwards":             {[]loop.Pass{a, b, c}, "passed-on [0 1 2]"},
		"three, one of them slow":    {[]loop.Pass{slow, b, c}, "passed-on a [0]"},
		"three with work in between": {[]loop.Pass{a, b, worked, c}, ""},
		"three in two steps":         {[]loop.Pass{a, b, inNextStep}, ""},
		"three transfers":            {[]loop.Pass{fromX, fromY, transfer}, "passed-on [0 1 2]"},
		"the third goes back":        {[]loop.Pass{fromX, fromY, transferBack}, ""},
		"transfers and a forward":    {[]loop.Pass{fromX, fromY, a}, "passed-on [0 1 2]"},
		"the third comes back":       {[]loop.Pass{fromX, fromY, back(a)}, ""},
		"the second follows work":    {[]loop.Pass{a, workedInB, c}, ""},
		"transfers from two steps":   {[]loop.Pass{fromX, transferInNextStep, a}, "passed-on [0 1 2]"},
	} {
		var judgements []string
		for _, judgement := range loop.Judge(test.passes) {
			var indexes []int
			for _, evidence := range judgement.Evidence {
				indexes = append(indexes, evidence.Index)
			}
			subject := strings.TrimSpace(string(judgement.Verdict) + " " + judgement.Party.Unit)
			judgements = append(judgements, fmt.Sprint(subject, " ", indexes))
		}
		if got := strings.Join(judgements, "; "); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// The step allows 40 hours, so it is too long to hold the case for more than 20.
func TestUnitIsBlamedOnlyIfNoneOfItsOwnOfficersIs(t *testing.T) {
	planning, land := loop.Party{Unit: "planning"}, loop.Party{Unit: "land"}
	ann, bob := loop.Party{Unit: "planning", Officer: "ann"}, loop.Party{Unit: "land", Officer: "bob"}
	after30Hours := func(by loop.Party, inPerson time.Duration) loop.Pass {
		return loop.Pass{
			Kind: loop.Forward, By: by, IsEmpty: true,
			Held: 30 * time.Hour, HeldInPerson: inPerson * time.Hour, Allowed: 40 * time.Hour,
		}
	}
	blame := func(party loop.Party, index int, held time.Duration) loop.Judgement {
		evidence := []loop.Evidence{{Index: index, Held: held * time.Hour}}
		return loop.Judgement{Party: party, Verdict: loop.PassedOn, Evidence: evidence}
	}

	for name, test := range map[string]struct {
		passes []loop.Pass
		want   []loop.Judgement
	}{
		"the officer was slow":   {[]loop.Pass{after30Hours(ann, 21)}, []loop.Judgement{blame(ann, 0, 21)}},
		"the officer was prompt": {[]loop.Pass{after30Hours(ann, 20)}, []loop.Judgement{blame(planning, 0, 30)}},
		"another unit's officer was slow": {
			[]loop.Pass{after30Hours(ann, 21), after30Hours(bob, 1)},
			[]loop.Judgement{blame(ann, 0, 21), blame(land, 1, 30)},
		},
	} {
		if got := loop.Judge(test.passes); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: Judge() = %+v, want %+v", name, got, test.want)
		}
	}
}
