// Package cursor tracks how far background work has got in a district's log, which lists the journal entries of all the
// district's cases. The scheduler and the subscriptions use it to resume after a restart, and to share work between
// nodes.
//
// A [Cursor] is a stored number that only grows. A [Reader] follows a log from its cursor, and processes each entry at
// least once. A [Lease], which is built on a cursor, gives one subscription or other named task to one node at a time.
//
// The package does not interpret entries. The lease on a whole district, with its fencing token, is in package
// scheduler.
package cursor

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// Cursor is a named number in the store, typically the position up to which a district's log has been processed. It
// only grows, and is updated by compare-and-set, so that several nodes can share it. It is not safe for concurrent use.
type Cursor struct {
	store          store.Store
	district, name string

	loaded  bool  // false until Load, and after a failed update or Unload
	value   int64 // as last read or written
	savedAt time.Time
}

// New returns the named cursor of a district. It does not read the store, so the value is 0 until [Cursor.Load] is
// called.
func New(s store.Store, district, name string) *Cursor {
	return &Cursor{store: s, district: district, name: name}
}

// Name returns the name under which the store keeps the cursor.
func (c *Cursor) Name() string { return c.name }

// Value returns the value that was last read or written.
func (c *Cursor) Value() int64 { return c.value }

// SavedAt returns when c last updated the stored value. It returns the zero time if c has not done so since it was
// loaded.
func (c *Cursor) SavedAt() time.Time { return c.savedAt }

// IsLoaded reports whether c has a usable copy of the stored value. It is false until [Cursor.Load] succeeds, and again
// after a failed update or [Cursor.Unload].
func (c *Cursor) IsLoaded() bool { return c.loaded }

// Unload makes the next [Cursor.Load] read the store again. Call it when another node may have moved the cursor.
func (c *Cursor) Unload() { c.loaded = false }

// Load reads the cursor's value from the store. It does nothing if the cursor is already loaded.
func (c *Cursor) Load(ctx context.Context) error {
	if c.loaded {
		return nil
	}

	value, err := c.store.Cursor(ctx, c.district, c.name)
	if err != nil {
		return err
	}

	c.loaded = true
	c.value = value
	c.savedAt = time.Time{}
	return nil
}

// MoveTo advances the stored cursor to the given position. It does nothing if the cursor is already there or beyond. If
// another node has moved the cursor meanwhile, MoveTo returns nil and marks c as not loaded; see [Cursor.IsLoaded].
func (c *Cursor) MoveTo(ctx context.Context, to int64) error {
	if to <= c.value {
		return nil
	}
	err := c.store.SetCursor(ctx, c.district, c.name, c.value, to)
	return c.Moved(to, err)
}

// Moved updates c after the caller has written the cursor to the store itself, instead of calling [Cursor.MoveTo]. Pass
// the new position and the error from that write.
//
// After any error, c must be loaded again. Moved returns nil for store.ErrConflict, which only means that another node
// moved the cursor first. It returns other errors unchanged.
func (c *Cursor) Moved(to int64, err error) error {
	if err != nil {
		c.loaded = false // the stored value is no longer known
		if errors.Is(err, store.ErrConflict) {
			return nil
		}
		return err
	}

	c.value = to
	c.savedAt = time.Now()
	return nil
}

// Log reports how far background work has got in a district's log, which lists the journal entries of all the
// district's cases.
type Log struct {
	District string
	// End is the position of the last entry. Delivered is the position up to which messages between cases have been
	// delivered. Summarised is the position up to which the case summaries for lists and reports have been updated.
	End, Delivered, Summarised int64
	// Renewed is a position in the district's configuration log, which is separate from the log of journal entries. All
	// case summaries reflect the configuration changes up to that position. It is 0 if some summaries may have been
	// computed by an older release of the engine.
	Renewed int64
}
