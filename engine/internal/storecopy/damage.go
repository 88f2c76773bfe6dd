package storecopy

import (
	"context"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// NoteDamaged returns the damaged cases of the named districts, or of all, in s. That is the store of n, or a backup
// that was just made of it or restored into it. The background work of n then checks those cases in its own store, and
// raises the alert if they are damaged there.
func NoteDamaged(ctx context.Context, n *node.Node, s store.Store, districts []string) ([]view.DamagedCase, error) {
	heads, err := s.Districts(ctx, districts...)
	if err != nil {
		return nil, err
	}

	var damaged []view.DamagedCase
	for _, head := range heads {
		ids, err := record.AllDamaged(ctx, s, head.Name)
		if err != nil {
			return nil, err
		}

		for _, key := range store.Keys(head.Name, ids) {
			n.Scheduler.NoteDamage(key)
			rows, err := s.Rows(ctx, []store.Key{key})
			if err != nil {
				return nil, err
			}
			damaged = append(damaged, view.DamagedCase{District: head.Name, Number: record.PublicNumber(&rows[0])})
		}
	}
	return damaged, nil
}
