package finding_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/finding"
)

// The permit is due on 23 March, and half of its time is gone on the 12th.
func TestVoidedAfterHalfTheTime(t *testing.T) {
	for name, c := range map[string]struct {
		asked, confirmed string
		want             []string
	}{
		"before half":        {"11/03/2026 16:00 desk correction.void reason", "11/03/2026 16:00", nil},
		"after half":         {"13/03/2026 09:00 desk correction.void reason", "13/03/2026 10:00", []string{"2,3 13/03/2026 10:00 72h0m0s"}},
		"after the due":      {"24/03/2026 09:00 desk correction.void reason", "24/03/2026 09:00", []string{"4,5 24/03/2026 09:00 128h0m0s"}},
		"the head took long": {"03/03/2026 09:00 desk correction.void reason", "16/03/2026 09:00", nil},
		"a duplicate":        {"13/03/2026 09:00 desk correction.void reason duplicate_of=0001", "13/03/2026 10:00", nil},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play("02/03/2026 09:00 desk open\n" + c.asked + "\n" + c.confirmed + " appraiser correction.confirm")
			w.wantFindings("clock-stopped", c.want...)
		})
	}
}

// Suspending the case first hides nothing, and the time of the suspension does not count.
func TestVoidedWhileSuspended(t *testing.T) {
	for suspended, want := range map[string][]string{"05/05/2026": nil, "18/05/2026": {"held desk/desk"}} {
		w := newWorld(t, "licence", standard(t))
		w.play("04/05/2026 08:00 desk open\n" + suspended + ` 09:00 leader rest reason
			21/05/2026 09:00 desk correction.void reason
			21/05/2026 09:00 expert correction.confirm`)
		w.wantParties("clock-stopped", want...)
	}
}

// Nobody can apologise for a case that has ended, so the unit that ended it by mistake answers for that.
func TestNoApologyWhileEndedByMistake(t *testing.T) {
	for by, want := range map[string][]string{"desk2": {"held desk"}, "applicant": nil} {
		w := newWorld(t, "permit", standard(t))
		w.play("02/03/2026 09:00 desk open\n17/03/2026 09:00 " + by + ` withdraw
			25/03/2026 09:00 desk2 correction.reopen reason
			25/03/2026 09:00 appraiser correction.confirm`)
		w.wantParties("missing-apology", want...)
	}
}

func TestOnlyACorrectionThatPutsTheDateOffOnALaterDayIsASecondPromise(t *testing.T) {
	for _, c := range []struct {
		at, date string
		want     int
	}{
		{"03/03/2026 16:00", "2026-04-08", 0},
		{"03/03/2026 16:00", "2026-04-14", 0},
		{"04/03/2026 06:00", "2026-04-14", 1}, // still 3 March in UTC
		{"04/03/2026 08:00", "2026-04-08", 0},
	} {
		w := newWorld(t, "permit", standard(t))
		w.play(`02/03/2026 09:00 desk open
			02/03/2026 10:00 appraiser claim
			03/03/2026 09:00 appraiser apologise reason promised=2026-04-10
			` + c.at + " appraiser correction.replace reason promised=" + c.date)

		found := slices.DeleteFunc(w.findings(), func(f finding.Finding) bool { return f.Indicator != "missing-apology" })
		if len(found) != c.want {
			t.Errorf("corrected to %s at %s, found %+v", c.date, c.at, found)
		}
	}
}
