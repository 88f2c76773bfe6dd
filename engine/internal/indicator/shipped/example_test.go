package shipped_test

import (
	"fmt"
	"log"
	"slices"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
)

func Example() {
	framework, err := shipped.Framework("general")
	if err != nil {
		log.Fatal(err)
	}
	isOverdue := func(x finding.Indicator) bool { return x.ID == "overdue" }
	fmt.Println(framework.Data().Name, slices.ContainsFunc(framework.Data().Indicators, isOverdue))
	// Output: general true
}
