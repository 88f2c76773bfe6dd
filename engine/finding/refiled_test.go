package finding_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/finding"
)

// A case that ended, and was filed again.
func TestFiledAgain(t *testing.T) {
	for _, x := range []struct {
		name, first, second string
		refiled             string
		unit, officer       string
	}{{
		name: "withdrawn as the day ends, back in seven minutes",
		first: `
			04/03/2026 08:00 desk open
			05/03/2026 08:00 appraiser2 claim
			25/03/2026 16:45 desk withdraw`,
		second:  "25/03/2026 16:52 desk open",
		refiled: "1 25/03/2026 16:52 127h52m0s", unit: "desk", officer: "desk",
	}, {
		name: "withdrawn early",
		first: `
			04/03/2026 08:00 desk open
			06/03/2026 09:00 applicant withdraw`,
		second: "09/03/2026 09:00 desk open",
	}, {
		name: "refused on the last day, a new matter in the summer",
		first: `
			04/03/2026 08:00 desk open
			25/03/2026 16:00 appraiser refuse reason`,
		second: "01/07/2026 09:00 desk open",
	}, {
		name: "withdrawn while papers were awaited",
		first: `
			04/03/2026 08:00 desk open
			05/03/2026 08:00 appraiser ask reason lacks=drawings
			25/03/2026 16:45 applicant withdraw`,
		second: "26/03/2026 09:00 desk open",
	}, {
		name: "closed before it was done",
		first: `
			04/03/2026 08:00 desk open
			20/03/2026 08:00 appraiser submit report
			20/03/2026 10:00 signer sign
			23/03/2026 08:00 desk hand`,
		second:  "24/03/2026 09:00 desk open",
		refiled: "1 24/03/2026 09:00 9h0m0s", unit: "signer",
	}} {
		t.Run(x.name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(x.first)
			w.follow()
			w.play(x.second)
			w.wantFindings("refiled", some(x.refiled)...)
			for _, f := range w.findings() {
				if want := (finding.Party{Part: finding.Held, Unit: x.unit, Officer: x.officer}); f.Parties[0] != want {
					t.Errorf("%v answers, not %v", f.Parties, want)
				}
			}
		})
	}
}

// A limit whose days were all declared closed later had no time, so it was not nearly
// out.
func TestFiledAgainAfterClosedDays(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	w.play(`
		04/03/2026 08:00 desk open
		04/03/2026 08:05 applicant withdraw`)
	var closed []string
	for day := 4; day <= 25; day++ {
		closed = append(closed, fmt.Sprintf("2026-03-%02d", day))
	}
	w.close("05/03/2026 09:00", closed...)
	w.follow()
	w.do("27/03/2026 09:00 desk open")
	w.wantFindings("refiled")
}

func some(s string) []string {
	if s == "" {
		return nil
	}
	return []string{s}
}
