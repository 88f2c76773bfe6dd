package backoff_test

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/backoff"
)

func ExampleDelay() {
	for _, failures := range []int{1, 2, 3, 10, 11, 1000} {
		fmt.Println(failures, backoff.Delay(5*time.Second, time.Hour, failures))
	}
	// Output:
	// 1 5s
	// 2 10s
	// 3 20s
	// 10 42m40s
	// 11 1h0m0s
	// 1000 1h0m0s
}
