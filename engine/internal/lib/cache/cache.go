// Package cache provides the engine's in-memory caches for values that are read from the store or computed from it.
//
// Every [Cache] belongs to a [Group]. When the database has been rolled back, for example by a restore, the engine
// clears the whole group, so that no cache serves a value from the lost history. State that cannot be recomputed, such
// as a quota, does not belong in a cache.
//
// The operations of [Cache] and [Recent] are fields, because Go compiles the methods of a generic type again in every
// package that can reach the type through a struct.
package cache

import (
	"sync"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
)

// Group is a set of caches that are cleared together, for example after the database has been restored from a backup.
// The zero value is an empty group. It is safe for concurrent use.
type Group struct {
	mu      sync.Mutex
	members []func() // the function that clears each cache

	initShared sync.Once
	shared     concurrent.Map // the caches created by Shared, keyed by a nil *Cache[K, V]
}

// Add registers functions for [Group.Clear] to call. Use it to add caches that were not created by [New]. The functions
// run while the group is locked, so they must not use the group.
func (g *Group) Add(clearers ...func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.members = append(g.members, clearers...)
}

// Clear empties every cache in the group, in the order in which the caches were added.
func (g *Group) Clear() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, clearOne := range g.members {
		clearOne()
	}
}

// Cache is a map that is safe for concurrent use, and that is emptied when its [Group] is cleared. Cached values are
// shared between callers, and must not be modified.
//
// A Cache has no size limit and no expiry. If you need them, store a time in the value or call Clear.
type Cache[K comparable, V any] struct {
	// Get returns the value cached for key, or the zero value and false if there is none.
	Get func(key K) (value V, ok bool)
	// Put caches value under key, replacing any previous value.
	Put func(key K, value V)
	// GetOrPut returns the value cached for key. If there is none, it caches and returns value.
	GetOrPut func(key K, value V) V
	// Delete removes the value cached for key, if any.
	Delete func(key K)
	// Clear removes all values from this cache.
	Clear func()
}

// New returns an empty cache and adds it to g. A cache cannot be removed from its group.
func New[K comparable, V any](g *Group) *Cache[K, V] {
	values := new(sync.Map)
	g.Add(values.Clear)
	return &Cache[K, V]{
		Get: func(key K) (V, bool) {
			stored, ok := values.Load(key)
			value, _ := stored.(V)
			return value, ok
		},
		Put: func(key K, value V) { values.Store(key, value) },
		GetOrPut: func(key K, value V) V {
			stored, _ := values.LoadOrStore(key, value)
			return stored.(V)
		},
		Delete: func(key K) { values.Delete(key) },
		Clear:  values.Clear,
	}
}

// Shared returns the group's single cache with key type K and value type V, creating it on first use. It is for
// packages that have no long-lived struct in which to keep a cache. Use an unexported type for V, so that no other
// package gets the same cache.
func Shared[K comparable, V any](g *Group) *Cache[K, V] {
	g.initShared.Do(func() { g.shared = new(sync.Map) })
	var key *Cache[K, V]
	c, ok := g.shared.Load(key)
	if !ok {
		c, _ = g.shared.LoadOrStore(key, New[K, V](g))
	}
	return c.(*Cache[K, V])
}
