package behaviour

import (
	"context"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/internal/apicall"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// busyStore is a store that runs a function after each read of items, before the caller gets the result.
type busyStore struct {
	store.Store
	meanwhile func()
}

func (b *busyStore) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	defer b.meanwhile()
	return b.Store.Items(ctx, kind, district)
}

func (b *busyStore) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	defer b.meanwhile()
	return b.Store.Item(ctx, kind, district, name)
}

func newBusyCity(t *testing.T) (*City, *busyStore) {
	db := &busyStore{Store: memory.New(memory.Config{Virtual: true}), meanwhile: func() {}}
	return NewCity(t, db, nil), db
}

var wardWithEm = Replaced(Ward, "binh: [desk]", "binh: [desk], em: [desk]")

func TestScheduledConfigChangeStoredDuringPollIsStillApplied(t *testing.T) {
	c, db := newBusyCity(t)
	service := apicall.Unwrap(c.Engine).Districts
	Must(t, ErrOf(c.TryLoad(wardWithEm, admin.LoadOptions{On: April})))
	plans, err := service.Plans(t.Context(), "ward")
	Must(t, err)

	// Storing the plan has made the engine due to check for plans. That check finds none, because the plan is dropped
	// first. The plan is stored again before the check ends.
	Must(t, service.DropPlan(t.Context(), &plans[0], plans[0].By))
	db.meanwhile = func() {
		db.meanwhile = func() {}
		Must(t, service.ReplacePlans(t.Context(), nil, plans, plans[0].By))
	}
	Must(t, ErrOf(service.ApplyPlans(t.Context(), Monday)))

	applied, err := service.ApplyPlans(t.Context(), plans[0].At)
	if Must(t, err); !applied {
		t.Error("the plan is not applied on its date")
	}
}

// A rollback of the database can clear the cache of configuration logs at any moment.
func TestDistrictChangeSucceedsWhileCacheIsCleared(t *testing.T) {
	c, db := newBusyCity(t)
	db.meanwhile = apicall.Unwrap(c.Engine).Node.ConfigLogs.ClearCache

	Must(t, ErrOf(admin.For(c.Client).DistrictFile(t.Context())))
	for _, opts := range []admin.LoadOptions{{DryRun: true}, {On: April}, {}} {
		Must(t, ErrOf(c.TryLoad(wardWithEm, opts)))
	}
}
