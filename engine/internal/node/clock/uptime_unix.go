//go:build linux || darwin

package clock

import (
	"time"

	"golang.org/x/sys/unix"
)

// uptime returns a measure of elapsed time that goes on while the machine sleeps. On these systems
// Go's own does not, and a laptop that was closed for the night has not jumped.
func uptime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(sleepingClock, &t) // if it fails, no time seems to pass, and Go's measure is used
	return time.Duration(t.Nano())
}
