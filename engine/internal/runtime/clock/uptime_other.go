//go:build !linux && !darwin

package clock

import "time"

// uptime returns 0 on this platform, so that callers fall back on Go's monotonic clock to measure elapsed time. On
// Windows, that clock keeps running while the machine sleeps.
func uptime() time.Duration { return 0 }
