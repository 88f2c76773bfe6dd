package store

import "context"

// Swapper is the part of a [Store] that lets several engines share an [Item], such as the lease of a task.
type Swapper interface {
	// SwapItems applies swaps to a district's items in the given order, in one transaction, and reports for each swap
	// whether it was made. Concurrent calls must list their items in the same order, to avoid deadlocks.
	SwapItems(ctx context.Context, district string, swaps []Swap) (swapped []bool, err error)
}

// Swap is a compare-and-swap. It writes Item only if the stored item still has the value Seen. An empty Seen means that
// there must be no such item, and an empty Item.Value deletes the item. They must not both be empty.
type Swap struct {
	Item
	Seen []byte
}

// CheckSwaps validates the arguments of [Swapper.SwapItems], and returns an ErrInvalid for the first mistake.
func CheckSwaps(district string, swaps []Swap) error {
	for _, swap := range swaps {
		if len(swap.Seen) == 0 && len(swap.Value) == 0 {
			return invalid("the swap of item %q has neither an old nor a new value", swap.Name)
		}
		if err := CheckItems(district, []Item{swap.Item}); err != nil {
			return err
		}
	}
	return nil
}
