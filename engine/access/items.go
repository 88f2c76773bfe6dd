package access

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
)

// newNotes returns the items of an engine's store, with methods that return the errors of package errs.
//
// frequent are kinds that are read far more often than written; every writer must name them. On a
// database server Note then keeps a copy for 100 ms, and PutNotes returns only when no engine has one
// of the old value.
func newNotes(host *core.Host, frequent ...string) store.Notes {
	n := &notes{store: host.Store, linger: host.Node.Linger(), copies: map[noteKey]noteCopy{}}
	if n.linger > 0 {
		n.frequent = frequent
	}
	return n
}

type notes struct {
	store    store.Notes
	frequent []string
	linger   time.Duration

	mu     sync.Mutex
	copies map[noteKey]noteCopy
}

type noteKey struct{ kind, district, name string }

// noteCopy is the value of a note, and when its reading began.
type noteCopy struct {
	value  []byte
	readAt time.Time
}

// maxNoteCopies is the number of copies at which all are dropped.
const maxNoteCopies = 4096

func (n *notes) PutNotes(ctx context.Context, district string, all []store.Note) error {
	err := n.store.PutNotes(ctx, district, all)
	if slices.ContainsFunc(all, func(note store.Note) bool { return slices.Contains(n.frequent, note.Kind) }) {
		time.Sleep(n.linger)
	}
	return tenant.Wrap(err)
}

func (n *notes) Note(ctx context.Context, kind, district, name string) ([]byte, error) {
	if !slices.Contains(n.frequent, kind) {
		value, err := n.store.Note(ctx, kind, district, name)
		return value, tenant.Wrap(err)
	}
	k := noteKey{kind, district, name}
	n.mu.Lock()
	known, ok := n.copies[k]
	n.mu.Unlock()
	if ok && time.Since(known.readAt) < n.linger {
		return bytes.Clone(known.value), nil
	}
	began := time.Now()
	value, err := n.store.Note(ctx, kind, district, name)
	if err != nil {
		return nil, tenant.Wrap(err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.copies) == maxNoteCopies {
		clear(n.copies)
	}
	n.copies[k] = noteCopy{bytes.Clone(value), began}
	return value, nil
}

func (n *notes) Notes(ctx context.Context, kind, district string) ([]store.Note, error) {
	all, err := n.store.Notes(ctx, kind, district)
	return all, tenant.Wrap(err)
}
