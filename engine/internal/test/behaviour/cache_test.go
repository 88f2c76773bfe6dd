package behaviour

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
)

// A node that was the last to write a case decides the next command without loading the case. Once the node detects
// another writer, it loads the case again for a while.
func TestNodeCachesCaseThatItWroteLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := memory.New(memory.Config{})
		seen := storetest.NewFaulty(s)
		c, other := NewCity(t, seen, nil), AnotherNode(t, s, nil)
		id := c.OpenNow()
		do := func(who *City, event, actor string, want ...string) {
			t.Helper()
			seen.Inject(storetest.Fault{})
			if _, err := who.Do(t.Context(), id, engine.Command{Event: event, Actor: actor}); err != nil {
				t.Fatalf("Do(%s) = %v, want no error", event, err)
			}
			if got := seen.Calls(); !slices.Equal(got, want) {
				t.Errorf("%s: calls %q, want %q", event, got, want)
			}
		}
		do(c, engine.Claim, "an", "Commit")
		do(c, engine.Release, "an", "Commit")
		do(other, engine.Claim, "an")
		do(c, engine.Release, "an", "Load", "Commit") // the cached case would refuse this
		do(other, engine.Claim, "an")
		do(other, engine.Release, "an")
		do(c, engine.Claim, "an", "Commit", "ConfigLog", "Load", "Commit") // the first commit conflicts
		do(c, engine.Release, "an", "Load", "Commit")
		time.Sleep(time.Minute)
		// the node checks for scheduled district files from time to time
		do(c, engine.Claim, "an", "Items", "Load", "Commit")
		do(c, engine.Release, "an", "Commit")
	})
}

func TestResponseToCommandReadsNoJournalAfterWaitsForApplicant(t *testing.T) {
	seen := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	permit := strings.Replace(WithSupplement.Replace(ProcedureTexts["permit"]),
		"needs: [reason, lacks], at_most: 1, issues: supplement_request", "at_most: 3", 1)
	c := CityWith(t, engine.Config{Store: seen}, permit)
	id := c.Open("").Case

	for _, event := range slices.Repeat([]string{"request", "supplied"}, 3) {
		result := c.MustDo(id, event, "an", march(2, 10))
		seen.Inject(storetest.Fault{})
		Must(t, ErrOf(c.Describe(t.Context(), result)))
		if calls := seen.Calls(); slices.Contains(calls, "Load") || slices.Contains(calls, "Journal") {
			t.Fatalf("describing %s calls %q", event, calls)
		}
	}
}

// The node that opened the confidential case has it cached as being at the desk, where Chi may not read it. Another
// node has since passed the case to Chi's unit.
func TestStaleCachedCaseDoesNotDenyAccessToNewlyAuthorisedOfficer(t *testing.T) {
	c := CityRunning(t, ProcedureTexts["permit"]+"confidential: true\n")
	id := c.Open("").Case
	AnotherNode(t, c.Store, nil).MustDo(id, "pass", "an", march(2, 10))
	Must(t, ErrOf(c.AsOfficer("ward", "chi").Do(t.Context(), id, engine.Command{Event: "sign"})))
}

// Another node has migrated the case to a version with a new personal field.
func TestCommandUsesStoredCaseAfterAnotherNodeMigratesCachedOne(t *testing.T) {
	c := StaffedCity(t)
	id := c.Open("").Case
	other := AnotherNode(t, c.Store, nil)
	amend(other, 2, "a new secret")
	migrate(other, 1, 2, true)
	Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{Event: "pass", Actor: "an", Input: map[string]any{"spouse": "Lê Văn C"}})))
	if got := c.CaseOf("ward", id).Values.Text("spouse"); got != "Lê Văn C" {
		t.Errorf("the case has %q", got)
	}
	c.CheckAudit()
}
