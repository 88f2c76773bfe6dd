package indicator_test

import (
	"encoding/json"
	"fmt"

	"github.com/motcua/motcua/engine/domain/indicator"
)

// A configuration log stores its indicator set as JSON.
func ExampleData() {
	stored := `{"name": "own", "indicators": [{"id": "late", "detector": "overdue", "severity": "serious"}]}`

	var set indicator.Data
	if err := json.Unmarshal([]byte(stored), &set); err != nil {
		fmt.Println(err)
		return
	}
	late := set.Indicators[0]
	fmt.Println(late.ID, late.Detector, late.Severity == indicator.Serious)
	// Output: late overdue true
}
