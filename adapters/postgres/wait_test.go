package postgres

import (
	"testing"
	"time"
)

// wantWithin fails the test unless one of five calls returns within a limit. Code that waits for a timeout is late
// every time, whereas a busy machine delays only some calls.
func wantWithin(t *testing.T, limit time.Duration, call func()) {
	t.Helper()
	var took []time.Duration
	for range 5 {
		from := time.Now()
		call()
		spent := time.Since(from)
		if spent < limit {
			return
		}
		took = append(took, spent)
	}
	t.Errorf("the calls took %v, want less than %v", took, limit)
}
