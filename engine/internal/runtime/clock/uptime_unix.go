//go:build linux || darwin

package clock

import (
	"time"

	"golang.org/x/sys/unix"
)

// uptime reads a monotonic clock that keeps running while the machine sleeps. Go's own monotonic clock stops during
// sleep on these systems, so waking a laptop would look like a jump of the system clock.
func uptime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(sleepingClock, &t) // on failure the result is 0, and callers fall back on Go's clock
	return time.Duration(t.Nano())
}
