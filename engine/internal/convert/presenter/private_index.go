package presenter

import (
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// privateIndexes caches what a [Case] derives from its personal values. Without it, each entry of a history would read
// or hash all those values again.
type privateIndexes struct {
	private []store.PrivateValue            // what Case.Private was when the cache was filled
	byName  map[string]record.PrivateIndex  // see [Case.indexOf]
	named   map[string][]store.PrivateValue // private, grouped by name
	reasons map[int64]string                // see [Case.reasons]
	entries int                             // the length of the journal for which reasons was made
}

// privateIndexes returns c.indexes, after emptying it if c.Private has been replaced or extended.
func (c *Case) privateIndexes() *privateIndexes {
	cached := c.indexes.private
	if len(cached) != len(c.Private) || (len(cached) > 0 && &cached[0] != &c.Private[0]) {
		named := map[string][]store.PrivateValue{}
		for _, value := range c.Private {
			named[value.Name] = append(named[value.Name], value)
		}
		named[anyName] = c.Private
		c.indexes = privateIndexes{private: c.Private, named: named, byName: map[string]record.PrivateIndex{}}
	}
	return &c.indexes
}

// anyName stands for all names in [Case.indexOf].
const anyName = ""

// indexOf returns the index of the values in c.Private that have the given name.
func (c *Case) indexOf(name string) record.PrivateIndex {
	if len(c.Private) == 0 {
		return nil
	}

	cached := c.privateIndexes()
	if cached.byName[name] == nil {
		cached.byName[name] = record.IndexPrivate(cached.named[name])
	}
	return cached.byName[name]
}
