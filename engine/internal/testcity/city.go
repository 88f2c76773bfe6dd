package testcity

import (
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

// City is an engine over a store, with the operator's client for the district "ward", in English.
// Its methods fail the test T on any error that they do not return.
type City struct {
	*engine.Engine
	*engine.Client
	T     testing.TB
	Store store.Store
}

// VirtualCity returns a city with [Ward] and [Police], over a store in memory with a virtual clock.
func VirtualCity(t testing.TB) *City {
	return NewCity(t, memory.New(memory.Config{Virtual: true}), nil)
}

// NewCity opens an engine over the empty store s, and loads [Ward] and [Police].
// The function now is the engine's clock; nil means the default of [engine.Config].
func NewCity(t testing.TB, s store.Store, now func() time.Time) *City {
	t.Helper()
	c := AnotherNode(t, s, now)
	c.Load(Ward)
	c.Load(Police)
	return c
}

// CityWith opens an engine over the empty store of config, and loads [Ward] and [Police].
// The ward runs the given text of the permit.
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

// StaffedCity returns a city with [StaffedWard] and [Inspectorate]. Its virtual clock shows an hour before [Monday].
func StaffedCity(t *testing.T) *City {
	c := AnotherNode(t, memory.New(memory.Config{Virtual: true}), nil)
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Inspectorate)
	c.Load(StaffedWard)
	return c
}

// CityRunning is like [StaffedCity], but also has [Police], and the ward runs the given text of the permit.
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

// AnotherNode opens an engine over s that knows [ProcedureTexts], and loads no district.
// The function now is the engine's clock; nil means the default of [engine.Config].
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

// OpenCity opens an engine with the test's own configuration, and loads no district. Unless the configuration lists
// built-in events, all are on.
func OpenCity(t testing.TB, config engine.Config) *City {
	t.Helper()
	if config.Builtins == nil {
		config.Builtins = engine.AllBuiltins()
	}
	e, err := engine.Open(t.Context(), config)
	Must(t, err)
	return CityOf(t, e, config.Store)
}

// CityOf returns the city of an engine that is already open over s.
func CityOf(t testing.TB, e *engine.Engine, s store.Store) *City {
	return &City{Engine: e, Client: e.Operator().InDistrict("ward").InLanguage(i18n.EN), T: t, Store: s}
}

// AsOfficer returns the client of an officer who has signed in, in English.
func (c *City) AsOfficer(district, officer string) *engine.Client {
	return c.As(view.Identity{District: district, Officer: officer, Channel: auth.SignedIn}).InLanguage(i18n.EN)
}

// AsOf returns a copy of the city whose client reads as of the given time.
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

// SwappedStore is a store whose data a test can replace, as a rollback of its disk would.
type SwappedStore struct{ store.Store }
