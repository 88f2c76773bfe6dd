package indicatorsets_test

import (
	"fmt"
	"log"
	"slices"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
)

func Example() {
	indicatorSet, err := indicatorsets.IndicatorSet("general")
	if err != nil {
		log.Fatal(err)
	}
	isOverdue := func(x finding.Indicator) bool { return x.ID == "overdue" }
	fmt.Println(indicatorSet.Data().Name, slices.ContainsFunc(indicatorSet.Data().Indicators, isOverdue))
	// Output: general true
}
