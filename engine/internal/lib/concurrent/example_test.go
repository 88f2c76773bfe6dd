package concurrent_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
)

func ExampleEach() {
	const atOnce = 2
	districts := []string{"ba-dinh", "hoa-binh", "tay-ho"}

	var errs concurrent.Errors
	concurrent.Each(len(districts), atOnce, func(i int) {
		if districts[i] == "hoa-binh" {
			errs.Add(fmt.Errorf("%s does not answer", districts[i]))
		}
	})
	fmt.Println(errs.Join())
	// Output: hoa-binh does not answer
}
