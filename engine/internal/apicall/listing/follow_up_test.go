package listing_test

import (
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// Each case has had an opinion from the police, and is then left with Binh until it is overdue.
func TestFollowUpListQueryCountDoesNotGrowWithNumberOfCases(t *testing.T) {
	statements := func(cases int) []string {
		ctx := t.Context()
		db := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
		c := NewCity(t, db, nil)
		Must(t, c.Advance(ctx, Monday))

		for range cases {
			id := c.OpenNow()
			c.Act(id, "consult", "binh")
			Must(t, c.RunOnce(ctx))
			opinion := c.Row("ward", id).Children[0].ID
			Must(t, ErrOf(c.AsOfficer("police", "dung").Do(ctx, opinion, engine.Command{Event: "agree"})))
			Must(t, c.RunOnce(ctx))
			c.Act(id, "back", "chi")
		}
		Must(t, c.Advance(ctx, Monday.AddDate(0, 0, 15)))
		Must(t, c.RunOnce(ctx))

		head := c.AsOfficer("ward", "an")
		Must(t, ErrOf(head.Cases(ctx, view.Query{
			Report: view.ReportFilter{FollowUp: true},
		}))) // fills the caches of districts and procedures
		db.Inject(storetest.Fault{})
		found, err := head.Cases(ctx, view.Query{Report: view.ReportFilter{FollowUp: true}})
		Must(t, err)
		if len(found.Cases) != cases {
			t.Fatalf("the head has %d cases to follow up, want %d", len(found.Cases), cases)
		}
		return db.Calls()
	}

	few, many := statements(5), statements(40)
	if len(many) > len(few) {
		t.Errorf("40 cases take %v, but 5 take %v", many, few)
	}
}
