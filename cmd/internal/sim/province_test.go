package sim

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// keeper is the district that owns the standard, which is the configuration that the wards follow.
const keeper = "province"

// The steps before and after each script of a province.
var (
	provinceFounding = script{"adopt version=1", "found ward=a", "found ward=b", "found ward=c", "wait days=7"}
	provinceEnding   = script{"mend", "work", "settled", "apply", "apply ago=48h", "audit"}
)

// province is one run of a province and its wards: an engine on a store that can fail, and the model to compare it with.
type province struct {
	t   *testing.T
	ctx context.Context
	now time.Time

	// disk never fails. The engine reaches it through faulty.
	disk   store.Store
	faulty *storetest.Faulty
	engine *engine.Engine
	// down is the district that does not answer, or "".
	down string
	// failsOnPurpose is set while a change is meant to fail, because its process is killed or a fault is injected.
	failsOnPurpose bool

	model standardModel
	// centre is the number in the id of the wards' standard unit.
	centre int
	// letters are the applications so far.
	letters []letter
	// hidden is the kind of exception that a planted bug removes from coverage, or "".
	hidden admin.ExceptionKind
}

// playProvince plays a script on an empty store, and returns the first violation, or nil. plant may add a bug.
func playProvince(t *testing.T, steps script, plant func(*province)) (found *violation) {
	disk := memory.New(memory.Config{Virtual: true})
	p := &province{
		t: t, ctx: t.Context(), disk: disk, faulty: storetest.NewFaulty(disk), centre: 1,
		// times of receipt are whole minutes, so they never equal the time of a step
		now:   begin.Add(30 * time.Second),
		model: standardModel{wards: map[string]*wardModel{}},
	}
	if plant != nil {
		plant(p)
	}

	var current step
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case violation:
			cause.message = fmt.Sprintf("%s: %s", current, cause.message)
			found = &cause
		default:
			panic(cause)
		}
	}()

	p.setUp()
	for _, part := range []script{provinceFounding, steps, provinceEnding} {
		for _, current = range part {
			p.pass(time.Minute)
			provinceActions[current.action()](p, current)
		}
	}
	return nil
}

// replayProvince is playProvince with a system clock on which the engine's retries take no time.
func replayProvince(t *testing.T, steps script, plant func(*province)) (found *violation) {
	synctest.Test(t, func(t *testing.T) {
		found = playProvince(t, steps, plant)
		time.Sleep(time.Hour) // the engine's last goroutines end
	})
	return found
}

// setUp publishes the versions of the letter, and loads the province.
func (p *province) setUp() {
	p.pass(0)
	p.restart("")
	operator := admin.For(p.engine.Operator())
	for _, version := range sortedKeys(limitOf) {
		file := p.file("letter", "$VERSION", strconv.Itoa(version), "$DAYS", strconv.Itoa(limitOf[version]))
		p.check(errorOf(operator.Publish(p.ctx, file)))
	}
	p.check(errorOf(operator.LoadDistricts(p.ctx, []source.File{p.file(keeper)}, admin.LoadOptions{})))
}

// restart replaces the engine with one that remembers nothing.
func (p *province) restart(step) {
	p.faulty.Inject(storetest.Fault{})
	eng, err := engine.Open(p.ctx, engine.Config{
		Store: p.faulty, Builtins: engine.AllBuiltins(), Log: slog.New(slog.DiscardHandler),
		Calendars: func(name string) (*calendar.Calendar, error) { return source.Calendar(name, p.file(name).Text) },
		Language:  "vi",
	})
	p.check(err)
	p.engine = eng
	p.faulty.Inject(storetest.Fault{District: p.down})
}

// pass lets time pass without any background work, so that a ward can stay behind for many steps.
func (p *province) pass(d time.Duration) {
	p.now = p.now.Add(d)
	p.check(p.disk.Advance(p.ctx, p.now))
	time.Sleep(time.Minute)
}

// file returns a file of testdata/province, with pairs of old and new texts replaced.
func (p *province) file(name string, replacements ...string) source.File {
	text, err := os.ReadFile(filepath.Join("testdata", "province", name+".yaml"))
	p.check(err)
	return source.File{Name: name + ".yaml", Text: []byte(strings.NewReplacer(replacements...).Replace(string(text)))}
}

// officer returns a client for an officer. Officer IDs end with their district, because merged wards may not have an ID
// in common.
func (p *province) officer(district, name string) *engine.Client {
	return p.engine.As(view.Identity{District: district, Officer: name + "-" + district})
}

func (p *province) administrator() *engine.Client { return p.officer(keeper, "van") }

// fail reports a violation, and does not return.
func (p *province) fail(format string, args ...any) {
	panic(violation{kind: format, message: fmt.Sprintf(format, args...)})
}

// check fails if there is an error.
func (p *province) check(err error) {
	if err != nil {
		panic(violation{kind: err.Error(), message: err.Error()})
	}
}

func errorOf[T any](_ T, err error) error { return err }

// TestProvince plays a script for each of many seeds, and reports each kind of violation once.
func TestProvince(t *testing.T) {
	reported := map[string]bool{}
	for seed := range seeds(t) {
		steps := drawProvinceScript(dice{rand.New(rand.NewPCG(seed, 0))})
		found := replayProvince(t, steps, nil)
		if found == nil || reported[found.kind] {
			continue
		}

		reported[found.kind] = true
		steps = shrink(steps, func(shorter script) bool {
			again := replayProvince(t, shorter, nil)
			return again != nil && again.isLike(*found)
		})
		fmt.Printf("MOTCUA_SIM_SEED=%d fails. Save these lines in testdata/province:\n\n# %s\n%s\n",
			seed, replayProvince(t, steps, nil), steps)
	}
	if len(reported) > 0 {
		t.Fail()
	}
}

// TestProvinceRegressionScriptsViolateNoInvariant plays the scripts that once failed.
func TestProvinceRegressionScriptsViolateNoInvariant(t *testing.T) {
	eachScript(t, "province", func(t *testing.T, steps script) {
		if found := replayProvince(t, steps, nil); found != nil {
			t.Error(found)
		}
	})
}
