package behaviour

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// caseRefusingStore fails every commit to one case.
type caseRefusingStore struct {
	store.Store
	refused atomic.Value // the id of the case
}

func (s *caseRefusingStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if slices.ContainsFunc(changes, func(c store.Change) bool { return s.refused.Load() == c.Row.Case.String() }) {
		return nil, storetest.ErrInjected
	}
	return s.Store.Commit(ctx, changes)
}

func TestOfficerExclusionReachesGrandchildCaseEvenIfChildUpdateFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		texts := PartTexts()
		for name := range texts {
			texts[name] += "confidential: true\n"
		}
		s := &caseRefusingStore{Store: memory.New(memory.Config{})}
		ctx, c := t.Context(), CityOfParts(t, engine.Config{Store: s}, texts)
		time.Sleep(time.Second)
		c.Load(strings.NewReplacer(`police: ["police:hq"]`, "police: [lab]\n  expert: [lab]",
			"procedures:", "procedures:\n  opinion: {version: 1}\n  study: {version: 1}",
			"units:", "units:\n  lab: {title: Giám định | Lab, officers: {kim: [police, expert], lam: [police, expert]}}").Replace(WardWithMail))
		time.Sleep(time.Second)
		parent := c.OpenNow()
		c.Act(parent, "consult", "an")
		Must(t, c.RunOnce(ctx))
		child := c.Row("ward", parent).Children[0].ID
		c.Act(child, "refer", "lam")
		Must(t, c.RunOnce(ctx))
		grandchild, kim := c.Row("ward", child).Children[0].ID, c.AsOfficer("ward", "kim")
		Must(t, ErrOf(kim.Case(ctx, grandchild)))

		s.refused.Store(child)
		Must(t, ErrOf(c.Do(ctx, parent, engine.Command{
			Event: engine.Exclude, Actor: "an",
			Input: map[string]any{"officer": "kim", engine.KeyReason: "because"},
		})))
		if err := c.RunOnce(ctx); !errors.Is(err, storetest.ErrInjected) {
			t.Errorf("the failure is not reported: %v", err)
		}
		if kinds := EntryKinds(c.Entries("ward", grandchild)); !strings.Contains(kinds, "excluded") {
			t.Errorf("the grandchild has the entries %s", kinds)
		}

		s.refused.Store("")
		time.Sleep(time.Minute)
		Must(t, c.RunOnce(ctx))
		if kinds := EntryKinds(c.Entries("ward", child)); !strings.Contains(kinds, "excluded") {
			t.Errorf("the child has the entries %s", kinds)
		}
	})
}
