package cache_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/internal/lib/cache"
)

// The caches of a group are cleared together.
func Example() {
	var group cache.Group
	titles := cache.New[string, string](&group)
	counts := cache.New[string, int](&group)

	titles.Put("hoa-binh", "Hoa Binh")
	counts.Put("hoa-binh", 12)
	fmt.Println(titles.Get("hoa-binh"))
	fmt.Println(counts.Get("hoa-binh"))

	group.Clear() // as after a rollback of the store
	_, hasTitle := titles.Get("hoa-binh")
	_, hasCount := counts.Get("hoa-binh")
	fmt.Println(hasTitle, hasCount)
	// Output:
	// Hoa Binh true
	// 12 true
	// false false
}
