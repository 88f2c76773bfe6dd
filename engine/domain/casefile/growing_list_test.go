package casefile_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func init() { testenv.FixProperties(40) }

const chunk = 32 // the number of elements that a list seals at a time

// Copies of a list share memory, but must behave like separate slices.
func TestCopiesOfAGrowingListAreIndependent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		lists, models := []*casefile.GrowingList[int]{{}}, [][]int{nil}
		for step := range rapid.IntRange(1, 30).Draw(t, "steps") {
			i := rapid.IntRange(0, len(lists)-1).Draw(t, "list")
			switch rapid.SampledFrom([]string{"add", "edit", "copy"}).Draw(t, "operation") {
			case "add":
				for n := range rapid.IntRange(1, 2*chunk).Draw(t, "count") {
					casefile.AddToList(lists[i], 100*step+n)
					models[i] = append(models[i], 100*step+n)
				}
			case "edit":
				from := rapid.IntRange(0, len(models[i])).Draw(t, "from")
				casefile.EditList(lists[i], from, func(n *int) bool { return *n%7 == 0 }, func(n *int) { *n++ })
				for j := from; j < len(models[i]); j++ {
					if models[i][j]%7 == 0 {
						models[i][j]++
					}
				}
			case "copy":
				lists = append(lists, &casefile.GrowingList[int]{Sealed: lists[i].Sealed, Tail: slices.Clone(lists[i].Tail)})
				models = append(models, slices.Clone(models[i]))
			}
		}

		for i, list := range lists {
			var forward, backward []int
			for n := range list.All {
				forward = append(forward, *n)
			}
			for n := range list.Backward {
				backward = slices.Insert(backward, 0, *n)
			}
			if !slices.Equal(forward, models[i]) || !slices.Equal(backward, models[i]) {
				t.Fatalf("list %d holds %v, or read backwards %v; want %v", i, forward, backward, models[i])
			}
		}
	})
}
