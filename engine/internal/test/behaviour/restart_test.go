package behaviour

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/procedures"
)

// sevens is a constant source of salts, so that entries do not depend on how often a command was prepared.
type sevens struct{}

func (sevens) Read(p []byte) (int, error) { return copy(p, slices.Repeat([]byte{7}, len(p))), nil }

// newTwin makes a store like that of [VirtualCity], and returns a function that starts a node on it. Secrets and salts
// are fixed, so that the same commands give the same entries.
func newTwin(t *testing.T) (start func() *City) {
	c := VirtualCity(t)
	for _, district := range []string{"ward", "police"} {
		Must(t, c.Store.SetSecret(t.Context(), district, slices.Repeat([]byte{7}, 32)))
	}

	config := engine.Config{
		Store:      c.Store,
		Procedures: ProcedureFile,
		Calendars:  procedures.Calendar,
		Random:     sevens{},
		Language:   "vi",
	}
	return func() *City { return OpenCity(t, config) }
}

// playCases takes permits and their children through random commands, of which many are refused. It calls node for each
// command, and for each round of background work.
func playCases(t *testing.T, node func() *City) {
	ctx := t.Context()
	random := rand.New(rand.NewPCG(1, 0))
	var never time.Time // the commands take the clock's time
	inParent := []engine.Command{
		{Event: "pass", Actor: "an"},
		{Event: "consult", Actor: "an"},
		{Event: "sign", Actor: "chi"},
		{Event: "give", Actor: "an"},
		{Event: "withdraw", Actor: "an"},
		because("more", "an", never),
		because("back", "chi", never),
		because(engine.TakeBack, "an", never),
		because(engine.TakeBack, "chi", never),
		because(engine.Reopen, "an", never),
		because(engine.Correct, "an", never, "name", "Lê Thị C"),
		confirm("an", never),
		confirm("chi", never),
	}
	inChild := []engine.Command{
		{Event: "agree", Actor: "dung"},
		because("object", "dung", never),
		because(engine.Reopen, "dung", never),
	}

	now := Monday
	var ids []string
	for step := range 600 {
		// Most commands follow at once, while a transition can still be taken back. A few leave time for the timers.
		now = now.Add(time.Minute)
		if random.IntN(25) == 0 {
			now = now.AddDate(0, 0, 1+random.IntN(3))
		}
		Must(t, node().Advance(ctx, now))

		if step == 60 {
			node().Load(Replaced(Ward, "units:", PowerCut))
		}
		if step%20 == 0 {
			opening := PermitOpening(fmt.Sprint("opening ", step))
			opening.At = never
			opened, err := node().OpenCase(ctx, opening)
			Must(t, err)
			ids = append(ids, opened.Case)
		}

		c := node()
		id := ids[len(ids)-1-random.IntN(min(len(ids), 2))]
		cmd := inParent[random.IntN(len(inParent))]
		if children := c.Row("ward", id).Children; len(children) > 0 && random.IntN(3) == 0 {
			c = c.AtPolice()
			id = children[len(children)-1].ID
			cmd = inChild[random.IntN(len(inChild))]
		}
		cmd.ID = fmt.Sprint("command ", step)
		if _, err := c.Do(ctx, id, cmd); err != nil && !errors.Is(err, errs.ErrRefused) {
			t.Fatalf("step %d, %s: %v", step, cmd.Event, err)
		}
	}
}

// A node with warm caches decides each command on the case that its last decision left. A restarted node rebuilds the
// case from the journal.
func TestNodeWritesSameJournalsWithWarmCacheAsAfterRestart(t *testing.T) {
	testenv.NeedFull(t)
	t.Parallel()
	warm := newTwin(t)()
	playCases(t, func() *City { return warm })
	restart := newTwin(t)
	playCases(t, restart)
	cold := restart()

	written := map[journal.Kind]bool{}
	for _, district := range []string{"ward", "police"} {
		cases := warm.Rows(district)
		if got := len(cold.Rows(district)); got != len(cases) {
			t.Fatalf("%s has %d cases on the warm node, and %d on the other", district, len(cases), got)
		}
		for _, file := range cases {
			entries := warm.Entries(district, file.ID)
			if diff := cmp.Diff(entries, cold.Entries(district, file.ID)); diff != "" {
				t.Fatalf("case %s (-warm +restarted):\n%s", file.ID, diff)
			}
			for _, entry := range entries {
				written[entry.Kind] = true
			}
		}
	}

	for _, kind := range []journal.Kind{
		journal.TakenBack, journal.Reopened, journal.ChildEnded, journal.ChildReopened, journal.Notified,
		journal.Expired, journal.Corrected, journal.Recomputed,
	} {
		if !written[kind] {
			t.Errorf("the commands wrote no entry of the kind %v", kind)
		}
	}
	warm.CheckAudit()
}

// claimAndRelease adds pairs of entries to a case, a minute apart.
func claimAndRelease(c *City, id, officer string, pairs int) {
	c.T.Helper()
	for range pairs {
		now, err := c.Now(c.T.Context())
		Must(c.T, err)
		c.MustDo(id, engine.Claim, officer, now.Add(time.Minute))
		c.MustDo(id, engine.Release, officer, time.Time{})
	}
}

// checkAsOnANewNode checks that c shows a case exactly as a new node with empty caches does.
func checkAsOnANewNode(c *City, id string) {
	c.T.Helper()
	shownBy := func(node *City) string {
		text, err := json.MarshalIndent(node.CaseOf("ward", id), "", " ")
		Must(c.T, err)
		return string(text)
	}

	got := shownBy(c)
	want := shownBy(AnotherNode(c.T, c.Store, nil))
	if diff := cmp.Diff(want, got); diff != "" {
		c.T.Errorf("(-new node +this node):\n%s", diff)
	}
}

func TestCachedJournalPicksUpWritesOfAnotherNode(t *testing.T) {
	s := memory.New(memory.Config{Virtual: true})
	seen := storetest.NewFaulty(s)
	c := NewCity(t, seen, nil)
	other := AnotherNode(t, s, nil)
	id := other.Open("").Case
	claimAndRelease(other, id, "an", 40)
	c.CaseOf("ward", id)

	claimAndRelease(other, id, "binh", 2)
	other.Act(id, "pass", "an")
	seen.Inject(storetest.Fault{})
	c.CaseOf("ward", id)
	if calls := seen.Calls(); slices.Contains(calls, "Load") {
		t.Errorf("the node did not keep the journal: %q", calls)
	}
	checkAsOnANewNode(c, id)

	other.Act(id, "back", "chi")
	c.Act(id, "pass", "an")
	checkAsOnANewNode(c, id)
	c.CheckAudit()
}

// The store loses the last entries of a case, and another node writes others in their place.
func TestCachedJournalIsDiscardedAfterDatabaseRollback(t *testing.T) {
	for name, pairs := range map[string]int{"shorter": 1, "as long": 2, "longer": 3} {
		t.Run(name, func(t *testing.T) {
			writer := VirtualCity(t)
			id := writer.Open("").Case
			claimAndRelease(writer, id, "an", 40)
			restored := writer.MustBackUp(backup.Options{})

			s := &SwappedStore{Store: writer.Store}
			c := AnotherNode(t, s, nil)
			claimAndRelease(writer, id, "an", 2)
			c.CaseOf("ward", id)

			Must(t, restored.Advance(t.Context(), Monday.Add(2*time.Hour)))
			claimAndRelease(restored, id, "binh", pairs)
			s.Store = restored.Store
			checkAsOnANewNode(c, id)

			c.Act(id, "pass", "an")
			checkAsOnANewNode(c, id)
			c.CheckAudit()
		})
	}
}
