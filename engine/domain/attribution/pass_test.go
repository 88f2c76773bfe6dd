package attribution_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/loop"
)

// Land forwards the case twice. Entry 6 shows that the second forward changed nothing, and entry 9 brings it back.
// The verdict needs two forwards without work to the same unit, and becomes ping-pong once the case is back.
func TestPassesAreJudgedOnlyOnWhatJournalShowedByThen(t *testing.T) {
	for _, c := range []struct {
		name, secondTo string
		seq            int64
		want           []loop.Verdict
	}{
		{"before it is shown", "works", 5, nil},
		{"once it is shown", "works", 6, []loop.Verdict{loop.PassedOn}},
		{"once it is back", "works", 9, []loop.Verdict{loop.PingPong}},
		{"to another unit", "roads", 9, nil},
	} {
		land := attribution.Participant{Unit: "land"}
		passes := attribution.Passes{
			{Kind: loop.Forward, By: land, IsEmpty: true, Seq: 2, Shown: 2},
			{Kind: loop.Forward, By: land, IsEmpty: true, Seq: 4, Shown: 6, Back: 9},
		}
		passes[0].To = []attribution.Participant{{Unit: "works"}}
		passes[1].To = []attribution.Participant{{Unit: c.secondTo}}

		var got []loop.Verdict
		for _, judgement := range passes.Judge(c.seq) {
			got = append(got, judgement.Verdict)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the verdicts are %v, want %v", c.name, got, c.want)
		}
	}
}
