package testcity

import (
	"cmp"
	"context"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// City is a test fixture that combines an engine, its store and a client. The client has the operator's rights, works
// in the district "ward", and uses English. Methods that do not return an error fail the test T instead.
type City struct {
	*engine.Engine
	*engine.Client
	T     testing.TB
	Store store.Store
}

// VirtualCity returns a test fixture with an in-memory store, a virtual clock, and the districts [Ward] and [Police].
func VirtualCity(t testing.TB) *City {
	return NewCity(t, memory.New(memory.Config{Virtual: true}), nil)
}

// NewCity returns a test fixture that runs on the empty store s, with the districts [Ward] and [Police]. The now
// function is the engine's system clock. If it is nil, the default of [engine.Config] applies.
func NewCity(t testing.TB, s store.Store, now func() time.Time) *City {
	t.Helper()
	c := AnotherNode(t, s, now)
	c.Load(Ward)
	c.Load(Police)
	return c
}

// CityWith returns a test fixture with the districts [Ward] and [Police], using a custom engine configuration. The
// store in config must be empty. The permit parameter is the YAML text to use for the procedure "permit". CityWith
// overrides config.Calendars and config.Procedures.
func CityWith(t testing.TB, config engine.Config, permit string) *City {
	t.Helper()
	config.Calendars = procedures.Calendar
	config.Procedures = func(name string) ([]byte, error) {
		if name == "permit" {
			return []byte(permit), nil
		}
		return ProcedureFile(name)
	}

	c := OpenCity(t, config)
	c.Load(Ward)
	c.Load(Police)
	return c
}

// StaffedCity returns an in-memory test fixture with the districts [StaffedWard] and [Inspectorate], which have
// officers with every kind of permission. Its virtual clock is set to one hour before [Monday].
func StaffedCity(t *testing.T) *City {
	c := AnotherNode(t, memory.New(memory.Config{Virtual: true}), nil)
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Inspectorate)
	c.Load(StaffedWard)
	return c
}

// CityRunning returns an in-memory test fixture with the districts [StaffedWard], [Inspectorate] and [Police]. The
// permit parameter is the YAML text to use for the procedure "permit". The virtual clock is set to one hour before
// [Monday].
func CityRunning(t *testing.T, permit string) *City {
	texts := map[string]string{"permit": permit, "opinion": ProcedureTexts["opinion"]}
	// A procedure and its child must both be confidential, or neither.
	if strings.Contains(permit, "confidential") {
		texts["opinion"] += "confidential: true\n"
	}
	findProcedure := func(name string) ([]byte, error) {
		if text := texts[name]; text != "" {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	}

	c := OpenCity(t, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Calendars:  procedures.Calendar,
		Procedures: findProcedure,
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))

	c.Load(Inspectorate)
	c.Load(StaffedWard)
	c.Load(Police)
	return c
}

// AnotherNode opens an engine on the store s without loading any district, for example to simulate a second server. The
// engine finds its procedures in [ProcedureTexts]. now is the engine's system clock, or nil for the default of
// [engine.Config].
func AnotherNode(t testing.TB, s store.Store, now func() time.Time) *City {
	t.Helper()
	return OpenCity(t, engine.Config{
		Store:       s,
		Procedures:  ProcedureFile,
		Calendars:   procedures.Calendar,
		SystemClock: now,
		Poll:        time.Minute,
	})
}

// OpenCity opens an engine with the given configuration, and returns it as a test fixture without loading any district.
// If config.Builtins is nil, all built-in events are enabled. If config.Attachments is nil, uploads are discarded. The
// default language is Vietnamese.
func OpenCity(t testing.TB, config engine.Config) *City {
	t.Helper()
	if config.Builtins == nil {
		config.Builtins = engine.AllBuiltins()
	}
	config.Language = cmp.Or(config.Language, i18n.VI)
	config.DiscardUploads = config.Attachments == nil
	e, err := engine.Open(t.Context(), config)
	Must(t, err)
	return CityOf(t, e, config.Store)
}

// CityOf wraps an open engine and its store s in a [City].
func CityOf(t testing.TB, e *engine.Engine, s store.Store) *City {
	return &City{Engine: e, Client: e.Operator().InDistrict("ward").InLanguage(i18n.EN), T: t, Store: s}
}

// AsOfficer returns a client that acts as the given signed-in officer, and uses English.
func (c *City) AsOfficer(district, officer string) *engine.Client {
	return c.As(view.Identity{District: district, Officer: officer, Channel: auth.SignedIn}).InLanguage(i18n.EN)
}

// AsOf returns a copy of c whose client shows the data as it was at the given time.
func (c *City) AsOf(at time.Time) *City {
	then := *c
	then.Client = c.At(at)
	return &then
}

// StartRun calls [engine.Engine.Run] in a goroutine. It returns a function that stops the goroutine and waits for it.
func StartRun(t *testing.T, e *engine.Engine) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- e.Run(ctx) }()

	return func() {
		cancel()
		if err := testenv.Receive(t, "the engine to stop", ended); err != nil {
			t.Errorf("run: %v", err)
		}
	}
}

// SwappedStore wraps a store, so that a test can replace the store under a running engine by assigning to the Store
// field. This simulates a database that is rolled back to an earlier state.
type SwappedStore struct{ store.Store }
