package shipped_test

import (
	"fmt"
	"log"
	"slices"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
)

func Example() {
	indicatorSet, err := shipped.IndicatorSet("general")
	if err != nil {
		log.Fatal(err)
	}
	isOverdue := func(x finding.Indicator) bool { return x.ID == "overdue" }
	fmt.Println(indicatorSet.Data().Name, slices.ContainsFunc(indicatorSet.Data().Indicators, isOverdue))
	// Output: general true
}
