package auth_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/auth"
)

// The table says how far each kind of post may go. Here, it says whose pending work somebody may see.
func Example() {
	for _, right := range auth.Rights {
		if right.Operation == auth.OpWorkList {
			fmt.Println("officer:", right.Officer)
			fmt.Println("head:", right.Head)
			fmt.Println("auditor:", right.Auditor)
			fmt.Println("administrator:", right.Administrator)
		}
	}
	// Output:
	// officer: own
	// head: units
	// auditor: district
	// administrator: none
}
