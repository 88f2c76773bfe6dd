package finding_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
)

// See [world.do] for the notation of stories.

// Nobody can apologise in a case that has ended, so the missing apology is charged to the unit that ended the case by
// mistake.
func TestMissingApologyIsChargedToUnitThatEndedCaseByMistake(t *testing.T) {
	for by, want := range map[string][]string{"desk2": {"held desk"}, "applicant": nil} {
		w := newWorld(t, "permit", standard(t))
		w.play("02/03/2026 09:00 desk open\n17/03/2026 09:00 " + by + ` withdraw
			25/03/2026 09:00 desk2 correction.reopen reason
			25/03/2026 09:00 appraiser correction.confirm`)
		w.wantParties("missing-apology", want...)
	}
}

func TestCorrectingPromisedDateCountsAsSecondApologyOnlyIfPostponedOnLaterDay(t *testing.T) {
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
