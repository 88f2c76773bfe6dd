package loop_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/loop"
)

// The land office sends a dossier back to the desk twice. Handing over the result at the end is no return.
func Example() {
	history := []loop.Handover{
		{Seq: 1, From: "desk", To: "land"},
		{Seq: 2, From: "land", To: "desk", SendsBack: true},
		{Seq: 3, From: "desk", To: "land"},
		{Seq: 4, From: "land", To: "desk", SendsBack: true},
		{Seq: 5, From: "desk", To: "land"},
		{Seq: 6, From: "land", To: "desk"},
	}
	for i, r := range loop.Returns(history) {
		if r.Number > 0 {
			fmt.Printf("handover %d is return %d, and reverses handover %d\n", history[i].Seq, r.Number, r.Reverses)
		}
	}
	// Output:
	// handover 2 is return 1, and reverses handover 1
	// handover 4 is return 2, and reverses handover 3
}
