package testenv

import (
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

// fatalRecorder records a fatal failure, and ends the goroutine as a real test does.
type fatalRecorder struct {
	testing.TB
	message string
}

func (r *fatalRecorder) Fatalf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestWaitHelpersFailTestAfterTwoMinutesAndNameWhatTheyWaitedFor(t *testing.T) {
	waits := map[string]func(t testing.TB, delay time.Duration){
		"WaitUntil": func(t testing.TB, delay time.Duration) {
			start := time.Now()
			WaitUntil(t, "the bus", func() bool { return time.Since(start) >= delay })
		},
		"Receive": func(t testing.TB, delay time.Duration) { Receive(t, "the bus", time.After(delay)) },
		"WaitFor": func(t testing.TB, delay time.Duration) { WaitFor(t, "the bus", func() { time.Sleep(delay) }) },
	}

	for name, wait := range waits {
		for delay, want := range map[time.Duration]string{time.Minute: "", 3 * time.Minute: "timed out waiting for the bus"} {
			synctest.Test(t, func(t *testing.T) {
				recorder := &fatalRecorder{TB: t}
				go wait(recorder, delay)
				time.Sleep(time.Hour)
				synctest.Wait()
				if recorder.message != want {
					t.Errorf("%s for %v fails with %q, want %q", name, delay, recorder.message, want)
				}
			})
		}
	}
}
