//go:build !unix

package source

import (
	"testing"
	"time"
)

// cpuTime returns the time on the wall clock, which stands in for that of the processor on these systems.
func cpuTime(*testing.T) time.Duration { return time.Duration(time.Now().UnixNano()) }
