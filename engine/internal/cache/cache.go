// Package cache keeps values that were read from the store or computed from it, and that can be made
// again at any time.
//
// Every [Cache] belongs to a [Group]. When the store has been rolled back, the node clears its group, so
// no cache serves a value from the lost history and nobody has to keep a list of caches by hand. State
// that cannot be made again, such as a quota, does not belong in a cache.
package cache

import "sync"

// Group is a set of caches that are cleared together. The zero value is an empty group. It is safe for
// concurrent use.
type Group struct {
	mu      sync.Mutex
	members []func() // each clears one cache
	shared  sync.Map // the caches of Shared, by a nil pointer of their type
}

// Add makes caches of other types members of the group, by the functions that clear them. Those must not use the group.
func (g *Group) Add(clearers ...func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.members = append(g.members, clearers...)
}

// Clear removes all values from all caches of the group, in the order in which they joined it.
func (g *Group) Clear() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, clearOne := range g.members {
		clearOne()
	}
}

// Cache maps keys to values. It has no size limit and no expiry: a caller that needs them stores a time
// in the value, or calls [Cache.Clear]. It is safe for concurrent use. All callers get the same value, so
// they must not change what it points to.
type Cache[K comparable, V any] struct {
	values sync.Map
}

// New returns an empty cache that stays in the group for as long as the group exists.
func New[K comparable, V any](g *Group) *Cache[K, V] {
	c := new(Cache[K, V])
	g.Add(c.Clear)
	return c
}

// Shared returns the group's one cache with these types, and creates it on first use. It is for a package
// that has no place of its own in which to keep a cache. V should be a type that the package does not
// export, so that no other package can get the same cache.
func Shared[K comparable, V any](g *Group) *Cache[K, V] {
	var key *Cache[K, V]
	c, ok := g.shared.Load(key)
	if !ok {
		c, _ = g.shared.LoadOrStore(key, New[K, V](g))
	}
	return c.(*Cache[K, V])
}

// Get returns the value of a key, or the zero value and false if the cache has none.
func (c *Cache[K, V]) Get(key K) (value V, ok bool) {
	stored, ok := c.values.Load(key)
	value, _ = stored.(V)
	return value, ok
}

// Put sets the value of a key.
func (c *Cache[K, V]) Put(key K, value V) { c.values.Store(key, value) }

// Delete removes the value of a key, if the cache has one.
func (c *Cache[K, V]) Delete(key K) { c.values.Delete(key) }

// Clear removes all values from this cache.
func (c *Cache[K, V]) Clear() { c.values.Clear() }
