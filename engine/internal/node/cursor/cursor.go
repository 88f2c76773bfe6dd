// Package cursor keeps positions in the logs of districts, and leases on named work.
//
// A [Cursor] is a stored number that only grows. A [Reader] follows a log from its cursor, and handles each entry at
// least once. A [Lease] is a cursor too: it gives one subscription, or other named work, to one node at a time.
//
// The package does not know what an entry means. The lease on a whole district, with its fencing token, is in package
// scheduler.
package cursor

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// Cursor is a number in the store that only grows, and is moved by compare-and-set. It is not safe for
// concurrent use.
type Cursor struct {
	store          store.Store
	district, name string

	loaded  bool  // false until Load, and after a move has failed
	value   int64 // as last read or written
	savedAt time.Time
}

// New returns a cursor of a district that is not loaded yet. Until then its value is 0.
func New(s store.Store, district, name string) *Cursor {
	return &Cursor{store: s, district: district, name: name}
}

// Name returns the name under which the store keeps the cursor.
func (c *Cursor) Name() string { return c.name }

// Value returns the value that was last read or written.
func (c *Cursor) Value() int64 { return c.value }

// SavedAt returns when the cursor was last moved, or zero if it has not been since it was loaded.
func (c *Cursor) SavedAt() time.Time { return c.savedAt }

// IsLoaded reports whether the cursor has been loaded, and no move has failed since.
func (c *Cursor) IsLoaded() bool { return c.loaded }

// Unload makes the next Load read the store, because somebody else may have moved the cursor.
func (c *Cursor) Unload() { c.loaded = false }

// Load reads the cursor from the store unless it is loaded.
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

// MoveTo moves the cursor forward in the store.
func (c *Cursor) MoveTo(ctx context.Context, to int64) error {
	if to <= c.value {
		return nil
	}
	err := c.store.SetCursor(ctx, c.district, c.name, c.value, to)
	return c.Moved(to, err)
}

// Moved records the result of a store call that moves the cursor. A conflict is no error:
// another node has moved the cursor, and the next Load continues from there.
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

// Log says where a district's log ends, and how far its readers have come.
type Log struct {
	District string
	// End is the position of the last entry. Delivered and Summarised are the stored cursors.
	End, Delivered, Summarised int64
	// Renewed is the position of the register that all summaries reflect, or 0 if some may be of an older program.
	Renewed int64
}
