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
	// Get returns the value cached for key, or the zero value and false if there is none. Reading a value does not
	// delay its eviction.
	Get func(key K) (value V, ok bool)
	// Put caches value under key, and may evict older values to make room. weight is the value's size, in the unit of
	// the capacity that was passed to [NewRecent].
	Put func(key K, value V, weight int)
	// Delete removes the value cached for key, if any.
	Delete func(key K)
	// Clear removes all values.
	Clear func()
}

// generations holds the values of a [Recent].
type generations[K comparable, V any] struct {
	generation int // the total weight at which a generation is full

	mu         sync.Mutex
	young, old map[K]weighed[V]
	weight     int // the total weight of young
}

type weighed[V any] struct {
	value  V
	weight int
}

// NewRecent returns an empty size-limited cache that does not belong to any [Group]. capacity is in the same unit as
// the weights (sizes) passed to Put. The cache keeps at least that much of the newest data, and may hold about
// twice as much.
func NewRecent[K comparable, V any](capacity int) *Recent[K, V] {
	c := &generations[K, V]{generation: capacity}
	return &Recent[K, V]{Get: c.get, Put: c.put, Delete: c.delete, Clear: c.clear}
}

func (c *generations[K, V]) get(key K) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	cached, ok := c.young[key]
	if !ok {
		cached, ok = c.old[key]
	}
	return cached.value, ok
}

func (c *generations[K, V]) put(key K, value V, weight int) {
	c.mu.Lock()
	defer c.mu.Unlock()

	replaced, isYoung := c.young[key]
	if !isYoung && (c.young == nil || c.weight >= c.generation) {
		c.old = c.young
		c.young = map[K]weighed[V]{}
		c.weight = 0
	}
	c.young[key] = weighed[V]{value, weight}
	c.weight += weight - replaced.weight
}

func (c *generations[K, V]) delete(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.young, key)
	delete(c.old, key)
}

func (c *generations[K, V]) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.young = nil
	c.old = nil
}
