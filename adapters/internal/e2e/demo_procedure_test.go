package e2e

import (
	"path/filepath"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

func TestReadmePermitLoopsBecomesOverdueAndIsReplayedInABrowser(t *testing.T) {
	browsertest.Chromium(t)
	t.Setenv(envClockShift, clockShift.String())
	permit, err := filepath.Abs(repository + "/procedures/examples/permit/permit.yaml")
	must(t, err)
	site := startServer(t, "--demo", permit, "--calendar", "england")["url"]

	b := browsertest.Start(t)
	b.Open(site + "?lang=en")
	b.Expect("Street café permit", "Nothing is saved.")
	b.Inspect("demo-permit")

	b.Submit("Open a case")
	b.Type("Address", "1 High St")
	b.Submit("Receive")
	b.Expect("19/11/2026 17:00") // seven working days after Tuesday 10 November

	for range 2 {
		b.Submit("Validate")
		b.Submit("Handle this case as inspector")
		b.Submit("+1 day")
		b.Click("Other actions")
		b.Submit("Send back")
		b.Type("Reason", "Check again")
		b.Submit("Confirm")
		b.Submit("Handle this case as clerk")
	}
	b.Expect("In a loop: came back 2 times")

	// It is 09:00 on Thursday 12 November. Eight days and an hour later, the result is one working hour late.
	for _, skip := range []string{"+1 week", "+1 day", "+1 hour"} {
		b.Submit(skip)
	}
	b.Expect("Overdue by 1 h")
	b.Inspect("demo-permit-case")

	b.Submit("Full history")
	b.Submit("Replay entry by entry")
	b.Expect("Entry 1 of", "Check the application")
}
