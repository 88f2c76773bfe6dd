package indicator_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/domain/indicator"
)

// An indicator set that release 0.4.0 stored may name a detector that no longer exists.
func ExampleWithoutRetired() {
	stored := indicator.Data{Indicators: []indicator.Indicator{
		{ID: "late", Detector: "overdue"},
		{ID: "suspicious", Detector: "too-good"},
	}}

	current, diags := indicator.WithoutRetired(stored)
	for _, kept := range current.Indicators {
		fmt.Println("kept", kept.ID)
	}
	for _, diag := range diags {
		fmt.Println("dropped", diag.Path)
	}
	// Output:
	// kept late
	// dropped indicators.suspicious
}
