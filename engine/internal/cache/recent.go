package cache

import "sync"

// Recent keeps the values that were put last, up to a limit on their total weight. It evicts by generations: when the
// young one is full, it replaces the old one. So it keeps at least the last generation's weight, and at most about
// twice as much. It is safe for concurrent use. All callers get the same value, so they must not change what it points
// to.
type Recent[K comparable, V any] struct {
	generation int // the weight at which a generation is full

	mu         sync.Mutex
	young, old map[K]V
	weight     int // of young
}

// NewRecent returns an empty cache whose generations are full at a weight. It is in no [Group].
func NewRecent[K comparable, V any](generation int) *Recent[K, V] {
	return &Recent[K, V]{generation: generation}
}

// Get returns the value of a key, or the zero value and false if the cache has none.
func (c *Recent[K, V]) Get(key K) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	value, ok = c.young[key]
	if !ok {
		value, ok = c.old[key]
	}
	return value, ok
}

// Put sets the value of a key. A key counts with the weight that it first had in a generation.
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

// Delete removes the value of a key, if the cache has one.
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
