package auth_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/auth"
)

// The table Rights says what each kind of post may do. This example prints whose pending work each post may see.
func Example() {
	for _, right := range auth.Rights() {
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
