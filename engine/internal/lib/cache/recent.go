package cache

import "sync"

// Recent is a size-limited cache that keeps the most recently added values. The caller gives each value a weight, which
// measures its size.
//
// New values go into a "young" generation. When that generation is full, it becomes the "old" generation and the
// previous old one is discarded. The cache therefore holds at most about twice the weight of one generation.
//
// Recent is safe for concurrent use. Cached values are shared between callers, and must not be modified.
type Recent[K comparable, V any] struct {
	generation int // the total weight at which a generation is full

	mu         sync.Mutex
	young, old map[K]V
	weight     int // the total weight of young
}

// NewRecent returns an empty size-limited cache that does not belong to any [Group]. capacity is in the same unit as
// the weights (sizes) passed to [Recent.Put]. The cache keeps at least that much of the newest data, and may hold about
// twice as much.
func NewRecent[K comparable, V any](capacity int) *Recent[K, V] {
	return &Recent[K, V]{generation: capacity}
}

// Get returns the value cached for key, or the zero value and false if there is none. Reading a value does not delay
// its eviction.
func (c *Recent[K, V]) Get(key K) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	value, ok = c.young[key]
	if !ok {
		value, ok = c.old[key]
	}
	return value, ok
}

// Put caches a value under a key, and may evict older values to make room. The weight is the value's size, in the unit
// of the limit that was passed to [NewRecent].
//
// New values go into the "young" map. When that map is full, it replaces the "old" map, whose values are evicted. If
// the key is already in the young map, Put replaces its value and ignores the new weight.
func (c *Recent[K, V]) Put(key K, value V, weight int) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if _, isYoung := c.young[key]; isYoung {
		c.young[key] = value
		return
	}

	if c.young == nil || c.weight >= c.generation {
		c.old = c.young
		c.young = map[K]V{}
		c.weight = 0
	}
	c.young[key] = value
	c.weight += weight
}

// Delete removes the value cached for key, if any.
func (c *Recent[K, V]) Delete(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.young, key)
	delete(c.old, key)
}

// Clear removes all values.
func (c *Recent[K, V]) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.young = nil
	c.old = nil
}
