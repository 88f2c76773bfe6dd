// Package cache provides the engine's in-memory caches for values that are read from the store or computed from it.
//
// Every [Cache] belongs to a [Group]. When the database has been rolled back, for example by a restore, the engine
// clears the whole group, so that no cache serves a value from the lost history. State that cannot be recomputed, such
// as a quota, does not belong in a cache.
package cache

import "sync"

// Group is a set of caches that are cleared together, for example after the database has been restored from a backup.
// The zero value is an empty group. It is safe for concurrent use.
type Group struct {
	mu      sync.Mutex
	members []func() // the function that clears each cache
	shared  sync.Map // the caches created by Shared, keyed by a nil *Cache[K, V]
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
// A Cache has no size limit and no expiry. If you need them, store a time in the value or call [Cache.Clear].
type Cache[K comparable, V any] struct {
	values sync.Map
}

// New returns an empty cache and adds it to g. A cache cannot be removed from its group.
func New[K comparable, V any](g *Group) *Cache[K, V] {
	c := new(Cache[K, V])
	g.Add(c.Clear)
	return c
}

// Shared returns the group's single cache with key type K and value type V, creating it on first use. It is for
// packages that have no long-lived struct in which to keep a cache. Use an unexported type for V, so that no other
// package gets the same cache.
func Shared[K comparable, V any](g *Group) *Cache[K, V] {
	var key *Cache[K, V]
	c, ok := g.shared.Load(key)
	if !ok {
		c, _ = g.shared.LoadOrStore(key, New[K, V](g))
	}
	return c.(*Cache[K, V])
}

// Get returns the value cached for key, or the zero value and false if there is none.
func (c *Cache[K, V]) Get(key K) (value V, ok bool) {
	stored, ok := c.values.Load(key)
	value, _ = stored.(V)
	return value, ok
}

// Put caches value under key, replacing any previous value.
func (c *Cache[K, V]) Put(key K, value V) { c.values.Store(key, value) }

// GetOrPut returns the value cached for key. If there is none, it caches and returns value.
func (c *Cache[K, V]) GetOrPut(key K, value V) V {
	stored, _ := c.values.LoadOrStore(key, value)
	return stored.(V)
}

// Delete removes the value cached for key, if any.
func (c *Cache[K, V]) Delete(key K) { c.values.Delete(key) }

// Clear removes all values from this cache.
func (c *Cache[K, V]) Clear() { c.values.Clear() }
