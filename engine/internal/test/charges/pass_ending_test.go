package charges

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// otherWard returns the file of a district that is organised like the ward.
func otherWard(id, more string) string {
	return edited(wardFile, "district: ward", "district: "+id) + more
}

// In each earlier case, Land had the application for 2 hours of the 3 that it was allowed. The ward continues "old".
func TestEndingsThatGetRidOfApplicationArePasses(t *testing.T) {
	type chain = []journal.EarlierCase
	ended := func(district string, outcome procedure.Outcome, by string) journal.EarlierCase {
		return journal.EarlierCase{
			CaseRef: journal.CaseRef{District: district}, Outcome: outcome, EndedBy: by, Unit: "land",
			Since: instant(-240), HeldFrom: instant(-180), HeldUntil: instant(-60), Due: instant(-60),
		}
	}
	transferredBy := func(district string) journal.EarlierCase { return ended(district, procedure.Transferred, "an") }
	refusedBy := func(district string) journal.EarlierCase { return ended(district, procedure.Refused, "an") }
	withdrawn := ended("ward", procedure.Withdrawn, "em")
	renewed, unheld, unlimited := withdrawn, withdrawn, withdrawn
	renewed.IsRenewed, unheld.Unit, unlimited.Due = true, "", time.Time{}

	const (
		released    = "6 binh release"
		refused     = "6 binh submit\n7 chair refuse reason\n9 em give"
		transferred = "6 binh case.transfer district=south reason"
		byWithdrawn = "withdrawal land 2/3: empty, back"
	)
	histories := map[string]*history.History{}
	for _, story := range []string{"", released, refused, transferred} {
		w := newWard(t, licence, otherWard("old", ""), otherWard("south", ""), wardFile+"continues: [old]\n")
		w.play(reachesBinh + "\n" + story)
		histories[story] = w.history()
	}

	for _, c := range []struct {
		name    string
		earlier chain
		story   string
		want    string
	}{
		{
			"a withdrawal at the desk",
			chain{withdrawn}, released, byWithdrawn + "\nrelease binh to land 2/32: empty, shown",
		},
		{"a withdrawal from a step without a limit", chain{unlimited}, "", "withdrawal land 0/0: empty, back"},
		{
			"two withdrawals",
			chain{withdrawn, withdrawn}, "", "withdrawal land 0/0: empty, judged earlier, back\n" + byWithdrawn,
		},
		{"endings up to a renewal are no passes", chain{withdrawn, renewed, withdrawn}, "", byWithdrawn},
		{"a withdrawal while no unit had the case", chain{unheld}, "", ""},
		{"a withdrawal by the applicant", chain{ended("ward", procedure.Withdrawn, journal.Applicant)}, "", ""},
		{"a lapse, and only one refusal", chain{ended("ward", procedure.Lapsed, "em"), refusedBy("south")}, "", ""},
		{
			"a withdrawal in another district", chain{ended("south", procedure.Withdrawn, "em")}, "",
			"withdrawal south:land 2/3: empty",
		},
		{"a transfer there and back", chain{transferredBy("ward"), transferredBy("south")}, "", `
			transfer land to south: 0/0: empty, judged earlier, back
			transfer south:land to ward: 0/0: empty, judged earlier`},
		{
			"a transfer that did not leave",
			chain{transferredBy("ward")}, "", "transfer land 0/0: empty, judged earlier, back",
		},
		{"this case's transfer", nil, transferred, "transfer binh to south: 2/32: empty, shown"},
		{"a transfer back to the sender", chain{transferredBy("south")}, transferred, `
			transfer south:land to ward: 0/0: empty, judged earlier
			transfer binh to south: 2/32: empty, goes back, shown`},
		{"refusals by two other districts", chain{refusedBy("south"), refusedBy("east")}, "", `
			refusal south: 0/0: empty, judged earlier
			refusal east: 0/0: empty, judged earlier`},
		{"refusals by another district and this one", chain{refusedBy("south")}, refused, `
			refusal south: 0/0: empty, judged earlier
			refusal ward: 0/0: empty, shown`},
		{"refusals only by this ward", chain{transferredBy("south"), refusedBy("ward"), refusedBy("old")}, refused, `
			transfer south:land to ward: 0/0: empty, judged earlier`},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := histories[c.story]
			h.Case.Predecessor.EarlierCases = c.earlier

			var got []string
			for _, p := range passesIn(h) {
				traits := traitsOf(p)
				if p.Shown != 0 {
					traits = append(traits, "shown")
				}
				if p.Back != 0 {
					traits = append(traits, "back")
				}
				held, _ := timeHeld(p)
				got = append(got, routeOf(p)+" "+hours(held)+"/"+hours(p.Allowed)+": "+strings.Join(traits, ", "))
			}
			wantLines(t, got, c.want)
		})
	}
}
