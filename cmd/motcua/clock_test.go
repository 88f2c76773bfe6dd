package main

import (
	"os"
	"testing"
	"time"
)

// fixedTime is the morning of an ordinary working day in Viet Nam. It must be in the past: files are dated by the
// machine's clock, and an upload that seems a day old is refused.
var fixedTime = time.Date(2026, time.November, 10, 10, 0, 0, 0, time.FixedZone("", 7*60*60))

// envClockShift names the variable that says how far the program's clock is ahead of the machine's. Only the test
// binary reads it. It is an environment variable so that all the processes of a test agree on the time. Package
// adapters/internal/e2e sets it too.
const envClockShift = "MOTCUA_TEST_CLOCK_SHIFT"

// shiftedNow is the program's wall clock in tests.
func shiftedNow() time.Time {
	shift, _ := time.ParseDuration(os.Getenv(envClockShift)) // zero if it is not set
	return time.Now().Add(shift)
}

// shiftToFixedTime returns the value of envClockShift that sets the program's clock to fixedTime. The clock runs on from there.
func shiftToFixedTime() string { return time.Until(fixedTime).String() }

// fixClock sets the program's clock to fixedTime, in this process and in those that the test starts.
// A test on PostgreSQL cannot use it, because an engine refuses to differ from the database's clock.
func fixClock(t *testing.T) { t.Setenv(envClockShift, shiftToFixedTime()) }
