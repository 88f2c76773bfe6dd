package sla_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/sla"
)

// A step gets the rest of a total of 80 hours. The last holder has already had the case for 18.
func ExampleBudget_Allowance() {
	rest := sla.Budget{IsRest: true, Limit: 80 * time.Hour, TotalLeft: 30 * time.Hour}
	fmt.Println(rest.Allowance(0))

	rest.TotalLeft = 5 * time.Hour
	fmt.Println(rest.Allowance(0))
	fmt.Println(rest.Allowance(18 * time.Hour))
	// Output:
	// 30h0m0s
	// 20h0m0s
	// 23h0m0s
}

func TestAllowanceIsInWholeMinutesAndDependsOnTheTotalOnlyForTheRest(t *testing.T) {
	fixed := sla.Budget{Limit: 16 * time.Hour, TotalLeft: 30 * time.Hour}
	checkEqual(t, "Allowance() of a step with its own limit", fixed.Allowance(3*time.Hour), 16*time.Hour)

	overdue := sla.Budget{IsRest: true, Limit: 90 * time.Minute, TotalLeft: -time.Hour}
	checkEqual(t, "Allowance() for the rest of an overdue case", overdue.Allowance(0), 22*time.Minute)
}
