package city

import (
	"cmp"
	"container/heap"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// Start is when every simulation starts, apart from the history of [Config.HistoryWeeks]: Monday 30 November 2026,
// 00:00 in Viet Nam. In the weeks after it, the sample districts have leave and closures.
var Start = time.Date(2026, 11, 29, 17, 0, 0, 0, time.UTC)

// DemoRate is the Rate of the sample cities that the program shows.
const DemoRate = 25

// workingDay is the length of a working day in minutes.
const workingDay = 8 * 60

// Config configures a simulation.
type Config struct {
	// Store needs a virtual clock that has not started.
	Store store.Store
	// Attachments may be nil; then papers are not kept.
	Attachments store.Attachments
	// Procedures returns the file of a procedure by name. The default is [World].
	Procedures func(name string) ([]byte, error)
	// Seed determines the whole simulation.
	Seed uint64
	// Weeks is the length of the simulation, from Start.
	Weeks int
	// StopAt, if set, ends the run early. Unlike fewer Weeks, it changes nothing that happens before it.
	StopAt time.Time
	// HistoryWeeks, if set, has the sample districts begin so many weeks before Start. Throughout, the first then has
	// a workload of its own with one bottleneck, in place of random arrivals and scenarios. Its delays have no
	// scenario, so a scored city must not set it.
	HistoryWeeks int
	// Rate is the percentage of cases with misconduct, at most 50. As many cases are controls. If Only is set, only the
	// scenario of that indicator is played.
	Rate int
	Only string
	// ControlRate is the percentage of controls if it exceeds Rate. With a Rate of 0 there are only controls.
	ControlRate int
	// Daily is the average number of arrivals per district and working day. The default is 3.
	Daily int
	// Live makes the city one for visitors. Applicants give their address and telephone number, and two units keep
	// sending cases back and forth. Only the visitors change the districts, and no change of theirs stops the city.
	// They arrive at StoryAt, if that is set.
	Live bool
	// StoryAt, if set, adds one scripted application that is overdue and in a loop at that time, for [ChooseStory] to
	// find. It needs the sample districts and nine working days. Its loop has no label, so a scored city must not set it.
	// With [DemoDistricts], it also adds one that has bounced between a ward and the land office.
	StoryAt time.Time
	// Progress, if set, is called with the number of days that have been simulated.
	Progress func(day int)
	// Pace, if set, is called before each event and may block to slow the simulation down. Its error ends the run.
	Pace func(ctx context.Context, at time.Time) error
}

// Stats counts the engine's answers to commands.
type Stats struct {
	Accepted int
	// Refused counts refusals by code.
	Refused map[casefile.Code]int
}

// City is a simulation. It is not safe for concurrent use, but its Engine is.
type City struct {
	Config
	// Engine is the engine that the city drives. Its ids and salts derive from the seed.
	Engine *engine.Engine

	indicatorSet *finding.IndicatorSet // the standard indicators
	rng          *rand.Rand            // the stream of the running event
	districts    []*district           // in the order of the files
	models       map[string]*model
	queue        eventQueue
	processes    []*process
	deck         []*scenario          // see draw
	drawable     map[*scenario][]site // see sitesToDraw
	labels       []Label
	lastSweep    time.Time
	now          time.Time
	stats        Stats
	// applicants counts the applicants so far.
	applicants int

	ctx     context.Context // the context of Run
	err     error           // the error that stops the run
	closing bool            // set by finish: a process that wakes exits
}

// New opens an engine, publishes the procedures that the districts run, and loads the districts.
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
		if town.Live && parsed[i].Code == "" { // visitors expect numbers of the official form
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

// firstDay returns the first day of the simulation, counted from Start.
func (c *City) firstDay() int { return -7 * c.HistoryWeeks }

// setUpAt returns when the districts adopt their procedures: 09:00 on the Friday before the first week.
func (c *City) setUpAt() time.Time {
	return Start.AddDate(0, 0, c.firstDay()-3).Add(9 * time.Hour)
}

// openEngine opens c.Engine, and moves its clock to the time of the set-up.
func (c *City) openEngine(ctx context.Context) (err error) {
	key := sha256.Sum256([]byte("ids and salts of seed " + strconv.FormatUint(c.Seed, 10)))
	c.Engine, err = engine.Open(ctx, engine.Config{
		Store:       c.Store,
		Attachments: c.Attachments,
		Random:      &lockedReader{from: rand.NewChaCha8(key)},
		Procedures:  c.Procedures,
		Calendars:   procedures.Calendar,
		Plugins:     []engine.Plugin{audit.New()},
		Builtins:    engine.AllBuiltins(),
	})
	if err != nil {
		return err
	}

	// A virtual clock starts in 1970, and histories and audits show when a district was set up.
	return c.Engine.Advance(ctx, c.setUpAt())
}

// publishProcedures publishes the procedures that some district files name. It returns the parsed files, in order.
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

// addDistrict loads a district into the engine and, if it runs any procedure, adds it to the simulation.
func (c *City) addDistrict(ctx context.Context, file File, parsed *organisation.File) error {
	operator := admin.For(c.Engine.Operator())
	_, err := operator.LoadDistricts(ctx, []source.File{{Name: file.Name, Text: file.Text}}, admin.LoadOptions{})
	if err != nil {
		return err
	}
	if len(parsed.Procedures) == 0 { // it opens no cases, so there is nothing to play in it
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

// End returns when the simulation ends: at StopAt, or else on the last Friday at 15:00 local time.
func (c *City) End() time.Time {
	if !c.StopAt.IsZero() {
		return c.StopAt
	}
	return Start.AddDate(0, 0, 7*c.Weeks-3).Add(15 * time.Hour)
}

// sweepInterval is how old the last sweep may be when an event runs.
const sweepInterval = 30 * time.Minute

// Run runs the events in time order, until End or until one leaves an error in c.err. A refusal is no such error.
func (c *City) Run(ctx context.Context) (Stats, error) {
	c.ctx = ctx
	// Each process is a coroutine, which would outlive the run if it were left asleep.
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

// scheduleInitialEvents schedules everything that is known before the run. These events schedule all the others.
func (c *City) scheduleInitialEvents() {
	shared := c.rng
	for i, d := range c.districts {
		if d.setUp != nil { // the district schedules its own cases
			c.rng = newRand(c.Seed, uint64(i)) // a stream of its own, so that it draws nothing from the shared one
			d.setUp(d)
			continue
		}
		c.rng = shared
		c.scheduleArrivals(d)
		if !c.Live { // in a live city, only the visitors change the districts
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
	}
}

// runEvent moves the simulation to the time of an event, and runs the event. It leaves a failure in c.err, but a city
// with visitors goes on if the event itself fails.
func (c *City) runEvent(next event) {
	c.now = calendar.Later(c.now, next.at) // reload may have moved the time past the event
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
	// A sweep fires the engine's timers and delivers child cases, so an event must not run long after the last one.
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

// finish moves the clock to the end and wakes every sleeping process, so that each labels the wait that it was in.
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
		c.err = c.Engine.RunOnce(c.ctx) // brings the summaries up to date for reports
	}
	return c.err
}

// scheduleSweeps schedules a day's sweeps just after the hours at which most limits fall due.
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

// sweep moves the engine's clock to now, which fires timers and delivers child cases.
func (c *City) sweep() error {
	c.lastSweep = c.now
	return c.Engine.Advance(c.ctx, c.now)
}

// sender sends one command to the engine.
type sender func() (engine.Result, error)

// send sends a command and counts the answer. A refusal is a result, not an error.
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

// parameter returns a parameter of an indicator, or "" if there is none.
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

// intParameter returns a count or percentage parameter of an indicator, or otherwise if there is none.
func (c *City) intParameter(indicator, name string, otherwise int) int {
	if n, err := strconv.Atoi(strings.TrimSuffix(c.parameter(indicator, name), "%")); err == nil {
		return n
	}
	return otherwise
}

// event is something that is scheduled to happen.
type event struct {
	at  time.Time
	seq int // orders events of the same instant
	rng *rand.Rand
	run func()
}

// schedule schedules run for an instant, or for now if the instant has passed. The event inherits the current random
// stream.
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
