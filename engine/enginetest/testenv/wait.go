package testenv

import (
	"testing"
	"time"
)

// waitTimeout is long enough for a busy machine. Only a failing test waits this long.
const waitTimeout = 2 * time.Minute

// WaitUntil polls condition until it returns true, and fails the test after two minutes. The string, such as "the
// server to stop", completes the failure message "timed out waiting for ...".
func WaitUntil(t testing.TB, what string, condition func() bool) {
	t.Helper()
	deadline := time.Now().Add(waitTimeout)
	for !condition() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// Receive returns the next value from ch, or the zero value if ch is closed. If nothing arrives within two minutes, it
// fails the test. The string describes the awaited event in the failure message.
func Receive[T any](t testing.TB, what string, ch <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-ch:
	case <-time.After(waitTimeout):
		t.Fatalf("timed out waiting for %s", what)
	}
	return value
}

// WaitFor calls a blocking function, such as the Wait method of a sync.WaitGroup, and fails the test if the call takes
// more than two minutes. The string describes the awaited event in the failure message.
//
// The function runs in another goroutine, so it must not call t.Fatal. After a timeout, that goroutine keeps running.
func WaitFor(t testing.TB, what string, block func()) {
	t.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		block()
	}()
	Receive(t, what, done)
}
