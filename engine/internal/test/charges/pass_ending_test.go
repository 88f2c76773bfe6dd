package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// See [ward.play] for the notation of stories.

// otherWard returns the file of a district that is organised like the ward.
func otherWard(id, more string) string {
	return edited(wardFile, "district: ward", "district: "+id) + more
}

// In each earlier case of the application, Land had it for 20 hours of the 30 that it was allowed. The ward continues
// the district "old". A party of another district is written as "south:land", or as "south:" for all of it.
func TestEndingsThatGetRidOfApplicationArePasses(t *testing.T) {
	type cases = []journal.EarlierCase
	ended := func(district string, outcome procedure.Outcome, by string) journal.EarlierCase {
		return journal.EarlierCase{
			CaseRef: journal.CaseRef{District: district}, Outcome: outcome, EndedBy: by, Unit: "land",
			Since: instant(-31 * 60), HeldFrom: instant(-21 * 60), HeldUntil: instant(-60), Due: instant(-60),
		}
	}
	transferredBy := func(district string) journal.EarlierCase { return ended(district, procedure.Transferred, "an") }
	refusedBy := func(district string) journal.EarlierCase { return ended(district, procedure.Refused, "an") }
	withdrawn := ended("ward", procedure.Withdrawn, "em")
	renewed := withdrawn
	renewed.IsRenewed = true

	const (
		refuse   = "6 binh submit\n7 chair refuse reason\n9 em give"
		transfer = "24 binh case.transfer district=south reason"
	)
	for _, c := range []struct {
		name                    string
		earlier                 cases
		story, passes, verdicts string
	}{
		{
			name: "a withdrawal at the desk", earlier: cases{withdrawn},
			passes: "withdrawal land", verdicts: "passed-on: land held it for 20 hours",
		},
		{
			name: "the first of two withdrawals was measured in the second case", earlier: cases{withdrawn, withdrawn},
			passes: "withdrawal land\nwithdrawal land", verdicts: "ping-pong: land held it for 20 hours",
		},
		{name: "a new document makes a fresh start", earlier: cases{withdrawn, renewed}},
		{name: "the applicant withdrew", earlier: cases{ended("ward", procedure.Withdrawn, journal.Applicant)}},
		{name: "a lapse, and only one refusal", earlier: cases{ended("ward", procedure.Lapsed, "em"), refusedBy("south")}},
		{
			name: "a slow transfer", story: transfer,
			passes: "transfer binh to south:", verdicts: "passed-on: binh held it for 20 hours",
		},
		{
			name: "a transfer there and back", earlier: cases{transferredBy("ward"), transferredBy("south")},
			passes: "transfer land to south:\ntransfer south:land to ward:", verdicts: "ping-pong: names nobody",
		},
		{
			name: "refusals by another district and this one", earlier: cases{refusedBy("south")}, story: refuse,
			passes: "refusal south:\nrefusal ward:",
		},
		{name: "refusals only by this ward", earlier: cases{refusedBy("ward"), refusedBy("old")}, story: refuse},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, otherWard("old", ""), otherWard("south", ""), wardFile+"continues: [old]\n")
			w.play(reachesBinh + "\n" + c.story)
			h := w.history()
			h.Case.Predecessor.EarlierCases = c.earlier

			var routes []string
			for _, p := range passesIn(h) {
				routes = append(routes, routeOf(p))
			}
			wantLines(t, routes, c.passes)
			wantLines(t, verdictsOn(h), c.verdicts)
		})
	}
}
