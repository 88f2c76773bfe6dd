//go:build !linux && !darwin

package clock

import "time"

// uptime returns 0, so that Go's own measure of elapsed time is used. On Windows that goes on while
// the machine sleeps.
func uptime() time.Duration { return 0 }
