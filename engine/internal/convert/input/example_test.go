package input_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/internal/convert/input"
)

func ExampleRead() {
	in, err := input.Read(map[string]any{"floors": 2, "owner": []string{"An"}, "lacks": "plan,form", "note": " "})
	if err != nil {
		panic(err)
	}

	for _, key := range in.Keys() {
		fmt.Printf("%s %q\n", key, in[key].Texts)
	}
	// Output:
	// floors ["2"]
	// lacks ["form" "plan"]
	// owner ["An"]
}
