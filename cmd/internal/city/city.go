package city

import (
	"cmp"
	"container/heap"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// Start is the time at which a simulation starts: Monday 30 November 2026, 00:00 in Viet Nam. The sample districts have
// leave and office closures in the following weeks. [Config.HistoryWeeks] adds weeks before Start.
var Start = time.Date(2026, 11, 29, 17, 0, 0, 0, time.UTC)

// DemoRate is the percentage of cases with misconduct in the demos. See [Config.Rate].
const DemoRate = 25

// workingDay is the length of a working day in minutes.
const workingDay = 8 * 60

// Config configures a simulation.
type Config struct {
	// Store receives the simulated cases. It must have a virtual clock that has not been advanced.
	Store store.Store
	// Attachments stores uploaded documents. If it is nil, their contents are not kept.
	Attachments store.Attachments
	// Procedures returns the YAML file of the named procedure. The default is [World].
	Procedures func(name string) ([]byte, error)
	// Lang is the language in which simulated officers write. The default is Vietnamese.
	Lang i18n.Lang
	// Release is the version of the program, which the audits of the city record.
	Release string
	// Seed determines all random choices, so that a run can be repeated.
	Seed uint64
	// Weeks is the length of the simulation, counted from Start.
	Weeks int
	// StopAt, if set, ends the run at that time. Unlike a smaller Weeks, it does not change the events before that
	// time.
	StopAt time.Time
	// HistoryWeeks, if set, makes the simulation begin that many weeks before Start. The first district then gets a
	// fixed workload with one slow step, instead of random applications. Leave it zero when measuring how well the
	// engine detects misconduct, because reports of those delays would count as false positives.
	HistoryWeeks int
	// Rate is the percentage of cases with misconduct, at most 50. The same percentage of cases are controls, which
	// show lawful behaviour that resembles misconduct.
	//
	// To test a single indicator, put its name in the Only field.
	Rate int
	Only string
	// ControlRate is the percentage of cases that are controls when Rate is 0. Otherwise it matters only if it exceeds
	// Rate, and the two are then averaged: Rate 10 and ControlRate 30 give 20% misconduct and 20% controls.
	ControlRate int
	// Daily is the average number of applications per district and working day. The default is 3.
	Daily int
	// Live prepares the city for a demo, in which real visitors view and change cases while the simulation runs.
	// Applicants give their address and telephone number, and two units regularly send a case back and forth. The
	// simulation makes no staff changes.
	//
	// Visitors are expected from StoryAt, or from the beginning if StoryAt is zero. From then on, a failed event does
	// not stop the run, because a visitor's change may have caused the failure.
	Live bool
	// Log receives the panics that a Live run survives. The default is [slog.Default].
	Log *slog.Logger
	// StoryAt, if set, adds the demo's example case, which [ChooseStory] finds. At that time, the case is overdue and
	// is going back and forth between units. With [DemoDistricts], two further example cases are added.
	//
	// StoryAt needs the sample districts, and must be at least nine working days after Start. Leave it zero when
	// measuring how well the engine detects misconduct, because reports of the example would count as false positives.
	StoryAt time.Time
	// Progress, if set, is called before each event with the number of days simulated so far.
	Progress func(day int)
	// Pace, if set, is called before each event with the event's simulated time. It may block to slow the simulation
	// down. If it returns an error, the run ends with that error.
	Pace func(ctx context.Context, at time.Time) error
}

// Stats counts the commands of a simulation that the engine accepted and refused.
type Stats struct {
	Accepted int
	// Refused counts the refused commands by refusal code.
	Refused map[casefile.Code]int
}

// City is a simulation of districts whose applicants and officers send commands to an engine. Create one with [New],
// and start it with [City.Run]. A City is not safe for concurrent use, but its Engine is.
type City struct {
	Config
	// Engine is the engine that receives the commands. Its random IDs and salts are derived from Seed.
	Engine *engine.Engine

	indicatorSet *finding.IndicatorSet // the standard rules for detecting misconduct
	rng          *rand.Rand            // the random stream of the current event
	districts    []*district           // in the order of the district files
	models       map[string]*model
	queue        eventQueue
	processes    []*process
	deck         []*scenario          // the shuffled scenarios that are still to be drawn
	drawable     map[*scenario][]site // cache for sitesToDraw
	labels       []Label
	lastSweep    time.Time
	now          time.Time
	stats        Stats
	// applicants is the number of applicants invented so far.
	applicants int

	ctx     context.Context // the context that was passed to Run
	err     error           // setting this stops the run
	closing bool            // the simulation has ended, so a process must exit when it wakes
}

// New creates a simulation of the districts that the files describe. It opens an engine on config.Store, publishes the
// districts' procedures, and loads the districts. There must be at least one file. Call [City.Run] to start the
// simulation.
func New(ctx context.Context, config Config, files []File) (*City, error) {
	config.Daily = cmp.Or(config.Daily, 3)
	if config.Procedures == nil {
		config.Procedures = World
	}
	indicatorSet, err := report.IndicatorSet("")
	if err != nil {
		return nil, err
	}

	town := &City{
		Config:       config,
		indicatorSet: indicatorSet,
		rng:          newRand(config.Seed, 0),
		models:       map[string]*model{},
		drawable:     map[*scenario][]site{},
		stats:        Stats{Refused: map[casefile.Code]int{}},
	}
	if err := town.openEngine(ctx); err != nil {
		return nil, err
	}

	parsed, err := town.publishProcedures(ctx, files)
	if err != nil {
		return nil, err
	}

	for i, file := range files {
		// Add a district code, which gives case numbers the official format that visitors expect.
		if town.Live && parsed[i].Code == "" {
			file.Text = fmt.Appendf(slices.Clip(file.Text), "code: H99.12.%02d\n", i)
		}
		if err := town.addDistrict(ctx, file, parsed[i]); err != nil {
			return nil, err
		}
	}

	if isProvince := parsed[0].Wards != nil; isProvince {
		if err := town.adoptCatalogue(ctx); err != nil {
			return nil, err
		}
	}
	for _, d := range town.districts {
		if err := d.refresh(ctx); err != nil {
			return nil, err
		}
	}
	if town.HistoryWeeks > 0 {
		town.districts[0].giveHistory()
	}
	return town, nil
}

// firstDay returns the first simulated day, in days from Start. It is negative if Config.HistoryWeeks is set.
func (c *City) firstDay() int { return -7 * c.HistoryWeeks }

// setUpAt returns the simulated time at which the districts are set up: 09:00 on the Friday before the first week.
func (c *City) setUpAt() time.Time {
	return Start.AddDate(0, 0, c.firstDay()-3).Add(9 * time.Hour)
}

// openEngine opens c.Engine with a random source that is derived from the seed, so that runs are repeatable. It then
// advances the virtual clock to the time at which the districts are set up.
func (c *City) openEngine(ctx context.Context) (err error) {
	key := sha256.Sum256([]byte("ids and salts of seed " + strconv.FormatUint(c.Seed, 10)))
	c.Engine, err = engine.Open(ctx, engine.Config{
		Store:       c.Store,
		Attachments: c.Attachments,
		Random:      &lockedReader{from: rand.NewChaCha8(key)},
		Procedures:  c.Procedures,
		Calendars:   procedures.Calendar,
		Plugins:     []engine.Plugin{&audit.Plugin{Release: c.Release}},
		Builtins:    engine.AllBuiltins(),

		DiscardUploads: c.Attachments == nil,
		Language:       i18n.VI,
	})
	if err != nil {
		return err
	}

	// A virtual clock starts in 1970. Advance it first, because histories and audits show when a district was set up.
	return c.Engine.Advance(ctx, c.setUpAt())
}

// publishProcedures parses the district files, and publishes every procedure that the districts run. It returns the
// parsed files in the same order.
func (c *City) publishProcedures(ctx context.Context, files []File) ([]*organisation.File, error) {
	parsed := make([]*organisation.File, len(files))
	for i, file := range files {
		d := source.District(file.Name, file.Text)
		if err := d.Diagnostics().Err(); err != nil {
			return nil, err
		}
		d.File.Procedures = append(d.File.Procedures, file.played...)
		parsed[i] = d.File

		for _, p := range d.File.Procedures {
			if err := c.publish(ctx, p.Name); err != nil {
				return nil, err
			}
		}
	}
	return parsed, nil
}

// addDistrict loads a district file into the engine, and adds the district to c.districts. A district that runs no
// procedure is only loaded, because it has no cases to simulate.
func (c *City) addDistrict(ctx context.Context, file File, parsed *organisation.File) error {
	operator := admin.For(c.Engine.Operator())
	_, err := operator.LoadDistricts(ctx, []source.File{{Name: file.Name, Text: file.Text}}, admin.LoadOptions{})
	if err != nil {
		return err
	}
	if len(parsed.Procedures) == 0 {
		return nil
	}

	d := &district{
		city:  c,
		name:  parsed.District,
		quiet: file.Quiet,
		role:  file.role,
		setUp: file.setUp,
		text:  string(file.Text),
		file:  parsed,
	}
	c.districts = append(c.districts, d)
	return nil
}

// End returns the simulated time at which the run ends. That is StopAt if it is set, and otherwise 15:00 local time on
// the Friday of the last week.
func (c *City) End() time.Time {
	if !c.StopAt.IsZero() {
		return c.StopAt
	}
	return Start.AddDate(0, 0, 7*c.Weeks-3).Add(15 * time.Hour)
}

// sweepInterval is how often, in simulated time, the engine's background work (such as firing timers) is due. The work
// runs just before the next event; see [City.sweep].
const sweepInterval = 30 * time.Minute

// Run runs the simulation until [City.End], and returns the numbers of accepted and refused commands. It stops early if
// an error occurs. A command that the engine refuses is only counted, and is not an error.
func (c *City) Run(ctx context.Context) (Stats, error) {
	c.ctx = ctx
	// Stop the coroutine of each case, because a sleeping coroutine would otherwise leak.
	defer func() {
		for _, p := range c.processes {
			p.stop()
		}
	}()

	c.scheduleInitialEvents()
	for c.err == nil && c.queue.Len() > 0 {
		next := heap.Pop(&c.queue).(event)
		if next.at.After(c.End()) {
			break
		}
		c.runEvent(next)
	}

	if c.err != nil {
		return Stats{}, c.err
	}
	if err := c.finish(); err != nil {
		return Stats{}, err
	}
	return c.stats, nil
}

// scheduleInitialEvents fills the event queue before the run. It schedules the applications, the staff changes, the
// regular advances of the engine's clock, and the demo's scripted cases. All other events are scheduled by these events
// as they run.
func (c *City) scheduleInitialEvents() {
	shared := c.rng
	for i, d := range c.districts {
		if d.setUp != nil { // the district schedules its own cases
			// Use a separate random stream, so that the other districts are not affected.
			c.rng = newRand(c.Seed, uint64(i))
			d.setUp(d)
			continue
		}
		c.rng = shared
		c.scheduleArrivals(d)
		if !c.Live { // in a demo, only the visitors change the districts
			c.scheduleStaffChanges(d)
		}
	}

	c.rng = shared
	if c.Live {
		c.scheduleQuarrel()
	}
	for day := c.firstDay(); day < 7*c.Weeks; day++ {
		c.scheduleSweeps(day)
	}
	if !c.StoryAt.IsZero() {
		c.scheduleStory()
		c.scheduleLandCase()
		c.scheduleErrand()
		c.scheduleLongTask()
	}
}

// runEvent advances simulated time to the time of an event, and runs the event. Any error is stored in c.err. Once a
// demo is open to visitors, errors of the event itself are ignored, because a visitor's change may have caused them.
func (c *City) runEvent(next event) {
	// Never move the clock back. An earlier event may have advanced it past this event's time.
	c.now = calendar.Later(c.now, next.at)
	if c.Progress != nil {
		c.Progress(int(c.now.Sub(Start.AddDate(0, 0, c.firstDay())) / (24 * time.Hour)))
	}
	c.rng = next.rng

	if c.Pace != nil {
		c.err = c.Pace(c.ctx, c.now)
		if c.err != nil {
			return
		}
	}
	// Advance the engine's clock regularly. Otherwise due timers would not fire, and child cases would not be opened.
	if c.now.Sub(c.lastSweep) >= sweepInterval {
		c.err = c.sweep()
		if c.err != nil {
			return
		}
	}

	if hasVisitors := c.Live && c.now.After(c.StoryAt); hasVisitors {
		c.runLive(next.run)
	} else {
		next.run()
	}
}

// finish advances the engine's clock to the end of the simulation, and completes the labels, which record the
// misconduct that the engine should report.
//
// It first wakes each case's coroutine, which labels the case if it has been idle for too long. It then adds the labels
// that need a case's whole journal, such as "overdue".
func (c *City) finish() error {
	c.now = c.End()
	c.closing = true
	if err := c.sweep(); err != nil {
		return err
	}

	for _, p := range c.processes {
		p.next()
	}
	if c.err == nil {
		c.err = c.labelLateCases()
	}
	if c.err == nil {
		c.labelOvertakenCases()
		c.err = c.Engine.RunOnce(c.ctx) // bring the cached case summaries up to date for reports
	}
	return c.err
}

// scheduleSweeps schedules three advances of the engine's clock on one day, so that timers fire promptly even if no
// other event is near. They happen at 00:01, 12:01 and 17:01, just after the times at which most limits expire. The day
// is counted from Start.
func (c *City) scheduleSweeps(day int) {
	for _, minute := range []int{1, 12*60 + 1, 17*60 + 1} {
		at := Start.AddDate(0, 0, day).Add(time.Duration(minute) * time.Minute)
		c.schedule(at, func() {
			if !c.lastSweep.Equal(c.now) {
				c.err = c.sweep()
			}
		})
	}
}

// sweep advances the engine's clock to c.now. The engine then fires the timers that are due, opens child cases and
// delivers their results.
func (c *City) sweep() error {
	c.lastSweep = c.now
	return c.Engine.Advance(c.ctx, c.now)
}

// sender sends one command to the engine.
type sender func() (engine.Result, error)

// send makes one call to the engine, and counts the outcome in c.stats. If the engine refuses the command, send returns
// the refusal and a nil error, because refusals are normal in a simulation.
func (c *City) send(call sender) (engine.Result, *casefile.Refusal, error) {
	result, err := call()
	var refusal *casefile.Refusal
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok && errors.As(refused, &refusal) {
		c.stats.Refused[refusal.Code]++
		return engine.Result{}, refusal, nil
	}
	if err != nil {
		return engine.Result{}, nil, err
	}
	c.stats.Accepted++
	return result, nil, nil
}

// parameter returns a setting of an indicator. For example, the "after" parameter of "idle" is "5 working days". It
// returns "" if the indicator or the parameter does not exist.
func (c *City) parameter(indicator, name string) string {
	if x := c.indicatorSet.Indicator(indicator); x != nil {
		for _, p := range x.Parameters {
			if p.Name == name {
				return p.Value
			}
		}
	}
	return ""
}

// intParameter returns a numeric setting of an indicator. A percentage such as "60%" gives 60. If the setting is
// missing or is not a number, it returns fallback.
func (c *City) intParameter(indicator, name string, fallback int) int {
	if n, err := strconv.Atoi(strings.TrimSuffix(c.parameter(indicator, name), "%")); err == nil {
		return n
	}
	return fallback
}

// event is an action that is scheduled for a simulated time.
type event struct {
	at  time.Time
	seq int // orders events that have the same time
	rng *rand.Rand
	run func()
}

// schedule queues a function to run at the given simulated time, or now if that time has passed. The function will use
// the random stream that is current when schedule is called.
func (c *City) schedule(at time.Time, run func()) {
	c.queue.scheduled++
	heap.Push(&c.queue, event{calendar.Later(at, c.now), c.queue.scheduled, c.rng, run})
}

// eventQueue is a heap of events, the earliest first.
type eventQueue struct {
	events    []event
	scheduled int
}

func (q *eventQueue) Len() int      { return len(q.events) }
func (q *eventQueue) Swap(i, j int) { q.events[i], q.events[j] = q.events[j], q.events[i] }
func (q *eventQueue) Push(x any)    { q.events = append(q.events, x.(event)) }

func (q *eventQueue) Less(i, j int) bool {
	return cmp.Or(q.events[i].at.Compare(q.events[j].at), cmp.Compare(q.events[i].seq, q.events[j].seq)) < 0
}

func (q *eventQueue) Pop() any {
	last := len(q.events) - 1
	e := q.events[last]
	q.events = q.events[:last]
	return e
}
