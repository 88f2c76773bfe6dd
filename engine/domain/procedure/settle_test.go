package procedure

import "testing"

// See [licence] for the procedure that these tests change.

func TestWaitForApplicantSettlesCaseUnlessOfficeWorkCanFollow(t *testing.T) {
	observe := func(l *licence) any {
		l.on(l.check, "skip", "sign") // keeps sign reachable, since pass leads to the wait
		return l.machine().Settles("wait")
	}
	runLicence(t, observe, []licenceCase{
		{"the case can only end", func(l *licence) { l.wait("granted") }, true},
		{"work follows", func(l *licence) { l.wait("sign") }, false},
		{"a transition stays in the wait", func(l *licence) { l.on(l.wait("granted"), "remind", "") }, true},
		{"two waits lead to each other", func(l *licence) {
			l.on(l.wait("granted"), "post", "posted")
			l.work("posted", "wait").WaitsFor = WaitsForApplicant
		}, true},
	})
}
