package concurrent_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/internal/concurrent"
)

func ExampleEach() {
	districts := []string{"ba-dinh", "hoa-binh", "tay-ho"}
	var errs concurrent.Errors
	concurrent.Each(len(districts), 2, func(i int) {
		if districts[i] == "hoa-binh" {
			errs.Add(fmt.Errorf("%s does not answer", districts[i]))
		}
	})
	fmt.Println(errs.Join())
	// Output: hoa-binh does not answer
}
