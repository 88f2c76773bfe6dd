package twins

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/test/generate"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func init() { testenv.FixProperties(15) }

// A law plays two roads, and returns how their outcomes differ, or "". If isPlanted is true, one road has a bug.
type law func(r *rapid.T, isPlanted bool) string

// check tests that the law holds, and that it catches its planted bug.
func (l law) check(t *testing.T) {
	t.Run("holds", rapid.MakeCheck(func(r *rapid.T) {
		if difference := l(r, false); difference != "" {
			r.Fatalf("the twins differ:\n%s", difference)
		}
	}))
	t.Run("catches a planted bug", func(t *testing.T) {
		planted := rapid.Custom(func(r *rapid.T) string { return l(r, true) })
		for seed := range 200 {
			if planted.Example(seed) != "" {
				return
			}
		}
		t.Error("200 stories showed no difference")
	})
}

// The two wards are alike. Each has its own fire brigade, and they share the city's police and registry.
const (
	east, west, city = "east", "west", "city"

	wardFile = `language: 1
district: %s
province: province
calendar: vietnam
units:
  board: {title: Board, head: chi, officers: {chi: [signer], dao: [signer]}}
  desk: {title: Desk, parent: board, officers: {an: [one_stop, clerk]}}
  office: {title: Office, parent: board, officers: {binh: [officer]}}
  brigade: {title: Fire brigade, parent: board, officers: {em: [fire]}}
roles:
  {one_stop: desk, clerk: desk, officer: office, signer: board, fire: brigade, police: "city:police", registry: "city:registry"}
procedures: {drawn: {version: 1}, survey: {version: 1}}
`
	cityFile = `language: 1
district: city
answers: [east, west]
calendar: vietnam
units:
  police: {title: Police, head: giang, officers: {giang: [officer]}}
  registry: {title: Registry, head: hoa, officers: {hoa: [officer]}}
roles: {officer: registry}
`
)

// actors lists who may try a command in each district. The first who is not refused sends it.
var actors = map[string][]string{
	east: {"binh", "an", "chi", "em", "dao"},
	west: {"binh", "an", "chi", "em", "dao"},
	city: {"giang", "hoa"},
}

var vietnam = time.FixedZone("+07", 7*60*60)

// world is an engine that runs a drawn procedure. Its cases are named by their numbers.
type world struct {
	*engine.Engine
	r         *rapid.T
	procedure *generate.Procedure
	store     store.Store
	districts []string
	now       time.Time

	leavesFee   bool                        // whether forms leave the fee to the law itself
	openingForm view.Form                   // set by application
	shown       map[string]*view.CaseDetail // what show has read since anything last happened
}

// newWorld returns the city, the ward east and any other wards, at 09:00 on Monday 2 March 2026.
func newWorld(r *rapid.T, fixed generate.Choices, others ...string) *world {
	w := &world{r: r, procedure: generate.NewProcedure(r, fixed), store: memory.New(memory.Config{Virtual: true})}
	r.Log(w.procedure.Text)
	w.Engine = w.newEngine()
	w.advance(testcity.Monday.AddDate(0, 0, -7))

	w.load(city, cityFile)
	for _, ward := range append([]string{east}, others...) {
		w.load(ward, fmt.Sprintf(wardFile, ward))
	}
	w.advance(testcity.Monday)

	if rapid.IntRange(0, 3).Draw(r, "audit") == 3 {
		r.Cleanup(w.audit)
	}
	return w
}

// audit checks that an auditor can repeat every decision of the story.
func (w *world) audit() {
	verdict, err := audit.Replay(context.Background(), w.store, audit.Options{}) // the test's context has ended
	w.must(err)
	if !verdict.OK {
		w.r.Fatalf("audit: %+v", *verdict.FirstDiscrepancy)
	}
}

func (w *world) load(district, file string) {
	_, err := admin.For(w.Operator()).LoadDistricts(w.r.Context(), []source.File{testcity.DistrictFile(file)}, admin.LoadOptions{})
	w.must(err)
	w.districts = append(w.districts, district)
}

// newEngine starts another server on the world's store.
func (w *world) newEngine() *engine.Engine {
	e, err := engine.Open(w.r.Context(), engine.Config{
		Store: w.store, Procedures: w.procedure.File, Calendars: procedures.Calendar,
		Builtins: engine.AllBuiltins(), Language: i18n.EN, DiscardUploads: true,
		Plugins: []engine.Plugin{notification.New(notification.Config{})},
	})
	w.must(err)
	return e
}

func (w *world) must(err error) {
	w.r.Helper()
	if err != nil {
		w.r.Fatalf("%v", err)
	}
}

// advance moves the clock, fires the timers that are due, and delivers the messages between cases.
func (w *world) advance(to time.Time) {
	w.must(w.Advance(w.r.Context(), to))
	w.now, w.shown = to.In(vietnam), map[string]*view.CaseDetail{}
}

// settle delivers the messages that a command has caused.
func (w *world) settle() {
	w.must(w.RunOnce(w.r.Context()))
	clear(w.shown)
}

func (w *world) in(district string) *engine.Client { return w.Operator().InDistrict(district) }

func (w *world) show(number string) *view.CaseDetail {
	if c := w.shown[number]; c != nil {
		return c
	}
	c, err := w.Operator().Case(w.r.Context(), number)
	w.must(err)
	if len(c.Missing) > 0 {
		w.r.Fatalf("%s does not open whole: %+v", number, c.Missing)
	}
	w.shown[number] = &c
	return &c
}

// open receives an application in a ward, and returns the number of its case.
func (w *world) open(ward string, opening engine.Opening) string {
	opening.Procedure, opening.Actor = generate.Name, "an"
	opened, err := w.in(ward).OpenCase(w.r.Context(), opening)
	w.must(err)
	w.logf("%s: open %v", opened.Number, opening.Input)
	w.settle()
	return opened.Number
}

// do sends a command as the first actor who may. It reports whether anybody could.
func (w *world) do(c *view.Case, event string, given input) bool {
	var refusals []error
	candidates := actors[c.District]
	if c.Task != "" {
		candidates = append(slices.Clone(candidates), engine.ActorProgram)
	}
	for _, actor := range candidates {
		command := engine.Command{Event: event, Actor: actor, Input: given}
		if actor == engine.ActorProgram {
			command.IfMatch = c.ETag
		}
		_, err := w.in(c.District).Do(w.r.Context(), c.ID, command)
		if err == nil {
			w.logf("%s: %s %s %v", c.Number, actor, event, given)
			w.settle()
			return true
		}
		if !errors.Is(err, errs.ErrRefused) && !errors.Is(err, errs.ErrNotFound) { // a confidential case is not found
			w.must(err)
		}
		refusals = append(refusals, err)
	}
	w.logf("%s: nobody may %s %v: %v", c.Number, event, given, refusals[:2])
	return false
}

// correct asks for a correction, and has it confirmed if that is needed. It reports whether the correction was made.
// In every law, a request that still awaits its confirmation must change nothing.
func (w *world) correct(number, event string, given input) bool {
	given[engine.KeyReason] = "A mistake"
	before := w.show(number)
	if !w.do(&before.Case, event, given) {
		return false
	}
	c := w.show(number)
	if changed := differences(factsIn(before), factsIn(c), "next"); c.Pending != nil && changed != "" {
		w.r.Fatalf("the request has an effect before it is confirmed:\n%s", changed)
	}
	if c.Pending == nil || w.do(&c.Case, engine.Confirm, nil) {
		return true
	}
	w.do(&c.Case, engine.Decline, input{engine.KeyReason: "Too late"})
	return false
}

func (w *world) logf(format string, args ...any) {
	w.r.Logf(w.now.Format(time.Stamp)+" "+format, args...)
}
