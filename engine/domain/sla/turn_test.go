package sla_test

import (
	"fmt"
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
