//go:build unix

package source

import (
	"syscall"
	"testing"
	"time"
)

// cpuTime returns how long this process has used the processor. Time spent waiting for other processes does not count.
func cpuTime(t *testing.T) time.Duration {
	t.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
