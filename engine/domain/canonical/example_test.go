package canonical_test

import (
	"fmt"
	"log"

	"github.com/motcua/motcua/engine/domain/canonical"
)

// This example encodes a frame, and decodes it again. Field 3 has its default value, so it takes no bytes.
func Example() {
	w := canonical.NewWriter(nil)
	w.Text(1, "moved")
	w.Uint(2, 7)
	w.Bool(3, false)
	fmt.Printf("% x\n", w.Bytes())

	r := canonical.NewReader(w.Bytes())
	fmt.Println(r.Text(1), r.Uint(2), r.Bool(3))
	if err := r.Done(); err != nil {
		log.Fatal(err)
	}
	// Output:
	// 01 01 05 6d 6f 76 65 64 02 01 07
	// moved 7 false
}
