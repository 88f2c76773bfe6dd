package loop_test

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/loop"
)

func TestJudge(t *testing.T) {
	empty := func(kind loop.Kind, unit, step string, held, allowed time.Duration) loop.Pass {
		by := loop.Party{Unit: unit}
		return loop.Pass{Kind: kind, By: by, IsEmpty: true, Step: step, Held: held * time.Hour, Allowed: allowed * time.Hour}
	}
	cameBack := func(p loop.Pass) loop.Pass {
		p.CameBack = true
		return p
	}
	brief := empty(loop.Forward, "a", "check", 12, 40)
	worked := loop.Pass{Kind: loop.Forward, By: loop.Party{Unit: "c"}, CameBack: true}

	for name, c := range map[string]struct {
		passes   []loop.Pass
		verdict  loop.Verdict
		evidence []int
	}{
		"half the allowance": {[]loop.Pass{empty(loop.Forward, "a", "check", 20, 40)}, "", nil},
		"within the grace":   {[]loop.Pass{empty(loop.Forward, "a", "check", 16, 8)}, "", nil},
		"slow is no loop":    {[]loop.Pass{cameBack(empty(loop.Forward, "a", "check", 21, 40))}, loop.PassedOn, []int{0}},
		"slow in total":      {[]loop.Pass{brief, empty(loop.Advice, "a", "check", 9, 40)}, loop.PassedOn, []int{0, 1}},
		"in two steps":       {[]loop.Pass{brief, empty(loop.Advice, "a", "sign", 9, 40)}, "", nil},
		"a chain":            {[]loop.Pass{brief, worked, empty(loop.Forward, "b", "check", 1, 40)}, loop.PassedOn, []int{0, 2}},
		"twice and back":     {[]loop.Pass{cameBack(brief), brief}, loop.PingPong, []int{0, 1}},
		"twice with work":    {[]loop.Pass{worked, worked}, "", nil},
		"three with work":    {[]loop.Pass{worked, brief, worked, worked}, loop.PingPong, []int{0, 2, 3}},
		"blocked":            {[]loop.Pass{{Kind: loop.Blocked, CameBack: true}}, loop.PingPong, []int{0}},
	} {
		got := loop.Judge(c.passes)
		var indexes []int
		for _, evidence := range got.Evidence {
			indexes = append(indexes, evidence.Index)
		}
		if got.Verdict != c.verdict || !slices.Equal(indexes, c.evidence) {
			t.Errorf("%s: got %+v, want %q by %v", name, got, c.verdict, c.evidence)
		}
	}
}
