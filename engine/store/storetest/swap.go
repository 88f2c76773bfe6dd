package storetest

import (
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/motcua/motcua/engine/store"
)

// swapping returns a swap of the item "a" from the value seen to value.
func swapping(seen, value string) store.Swap {
	return store.Swap{Item: store.Item{Kind: "task", Name: "a", Value: []byte(value)}, Seen: []byte(seen)}
}

func checkSwap(t testing.TB, s store.Store) {
	enrol(t, s, "d1", "d2")
	swap := func(district string, swaps ...store.Swap) []bool {
		swapped, err := s.SwapItems(ctx, district, swaps)
		ok(t, err)
		return swapped
	}

	// Each swap sees those before it.
	got := swap("d1", swapping("1", "2"), swapping("", "1"), swapping("", "2"), swapping("1", "3"), swapping("1", ""))
	same(t, "swaps", got, []bool{false, true, false, true, false})
	same(t, "swaps in another district", swap("d2", swapping("3", "4")), []bool{false})
	value, err := s.Item(ctx, "task", "d1", "a")
	ok(t, err)
	same(t, "value", string(value), "3")

	same(t, "deletion", swap("d1", swapping("3", ""), swapping("", "5")), []bool{true, true})
}

func raceSwap(t testing.TB, s store.Store) {
	enrol(t, s, "d1")
	ok(t, s.PutItems(ctx, "d1", []store.Item{swapping("", "free").Item}))

	var wins atomic.Int32
	var racers sync.WaitGroup
	for n := range 16 {
		racers.Go(func() {
			swapped, err := s.SwapItems(ctx, "d1", []store.Swap{swapping("free", strconv.Itoa(n))})
			if err != nil {
				t.Error(err)
			} else if swapped[0] {
				wins.Add(1)
			}
		})
	}
	racers.Wait()
	same(t, "winners", wins.Load(), 1)
}
