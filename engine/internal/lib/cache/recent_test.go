package cache_test

import (
	"testing"

	"github.com/motcua/motcua/engine/internal/lib/cache"
)

// keysIn returns the keys from 'a' to 'z' that are in the cache.
func keysIn(c *cache.Recent[rune, int]) (keys string) {
	for key := 'a'; key <= 'z'; key++ {
		if _, ok := c.Get(key); ok {
			keys += string(key)
		}
	}
	return keys
}

func TestRecentCacheEvictsEntriesOlderThanTwoGenerations(t *testing.T) {
	for name, x := range map[string]struct {
		put    string
		weight int
		want   string
	}{
		"nothing":                     {"", 1, ""},
		"two full generations":        {"abcdef", 1, "abcdef"},
		"a third drops the first":     {"abcdefg", 1, "defg"},
		"weight counts, not number":   {"abcde", 2, "cde"},
		"heavier than a generation":   {"abc", 10, "bc"},
		"a young key counts once":     {"abcdddddde", 1, "abcde"},
		"an old key that is put anew": {"abcdaef", 1, "adef"},
	} {
		c := cache.NewRecent[rune, int](3)
		for _, key := range x.put {
			c.Put(key, 0, x.weight)
		}
		if got := keysIn(c); got != x.want {
			t.Errorf("%s: it has %q, want %q", name, got, x.want)
		}
	}
}

func TestRecentCacheCountsTheWeightOfAValueThatHasGrown(t *testing.T) {
	c := cache.NewRecent[rune, int](3)
	c.Put('a', 0, 1)
	c.Put('a', 0, 3) // fills the first generation
	c.Put('b', 0, 3)
	c.Put('c', 0, 1)
	if got := keysIn(c); got != "bc" {
		t.Errorf("it has %q, want %q", got, "bc")
	}
}

func TestRecentCacheNeverReturnsOverwrittenOrDeletedValue(t *testing.T) {
	c := cache.NewRecent[rune, int](2)
	for value, key := range "aabaca" { // 'a' is replaced once while it is recent, and once while it is old
		c.Put(key, value, 1)
		if got, ok := c.Get(key); !ok || got != value {
			t.Errorf("%c is %d, want %d", key, got, value)
		}
	}

	c.Delete('a')
	if got := keysIn(c); got != "bc" {
		t.Errorf("after a was deleted from both generations, it has %q", got)
	}

	c.Clear()
	c.Put('z', 0, 1)
	if got := keysIn(c); got != "z" {
		t.Errorf("after it was cleared, it has %q", got)
	}
}
