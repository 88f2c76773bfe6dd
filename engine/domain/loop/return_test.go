package loop_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/loop"
)

func TestRepeatedSendBacksBetweenSameTwoPartiesAreNumberedInSequence(t *testing.T) {
	// "ab" hands over from a to b, and "ab!" also sends back.
	for text, want := range map[string][]int{
		"ab!":             {0},
		"ab ba":           {0, 0},
		"ab ba! ab!":      {0, 1, 2},
		"ab bc ca! ab!":   {0, 0, 0, 0},
		"ab bc cb! ba!":   {0, 0, 1, 1},
		"ab ba ac cb ba!": {0, 0, 0, 0, 0},
		"ab ac ba!":       {0, 0, 1},
		"ac bc ca!":       {0, 0, 1},
	} {
		var history []loop.Handover
		for word := range strings.FieldsSeq(text) {
			history = append(history, loop.Handover{From: word[:1], To: word[1:2], SendsBack: len(word) > 2})
		}

		var got []int
		for _, r := range loop.Returns(history) {
			got = append(got, r.Number)
		}
		if !slices.Equal(got, want) {
			t.Errorf("Returns(%s) has the numbers %v, want %v", text, got, want)
		}
	}
}

func TestReturnMustGoFromTheLastReceiverToTheLastSender(t *testing.T) {
	for _, test := range []struct {
		from, to string
		want     loop.Return
	}{
		{"leader", "clerk", loop.Return{Number: 1, Reverses: 7}},
		{"clerk", "leader", loop.Return{}},
	} {
		var exchange loop.Exchange
		exchange.Add(loop.Handover{Seq: 7, From: "clerk", To: "leader"})
		if got := exchange.Add(loop.Handover{Seq: 8, From: test.from, To: test.to, SendsBack: true}); got != test.want {
			t.Errorf("sending back from %s to %s gives %+v, want %+v", test.from, test.to, got, test.want)
		}
	}
}
