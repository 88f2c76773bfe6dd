package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// procedureFile is the procedure that the benchmarks run. A case can alternate between the states "check" and "supply"
// for ever. To be realistic, the procedure has a case timer, a time limit for each step, and a condition on the case's
// data.
//
//i18n:keep sample
const procedureFile = `language: 1
procedure: bench
version: 1
title: Đo tốc độ | Bench
legal: {basis: [không có | none]}
roles: {desk: Một cửa | Desk, checker: Thẩm định | Checker}
data: {copies: {type: integer, title: Số bản | Copies}}
timers:
  legal: {title: Hạn | Limit, basis: [không có | none], within: 300 working days, starts: check, paused_in: [supply]}
open: {title: Nộp | File, by: desk, needs: [copies], issues: receipt, to: check}
states:
  check:
    owner: checker
    duty: Kiểm tra | Check
    within: 30 working days
    transitions:
      ask: {title: Hỏi thêm | Ask, by: [checker], when: data.copies > 2 && visits.check < 1000000000, to: supply}
      grant: {title: Đồng ý | Grant, to: done}
  supply:
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    within: 60 days
    transitions:
      give: {title: Bổ sung | Supply, by: [desk], to: check}
  done: {title: Xong | Done, outcome: done}
`

// districtFile is the template for the benchmarks' districts. loadDistrict replaces NAME with the district's name.
//
//i18n:keep sample
const districtFile = `language: 1
district: NAME
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk]}}
  office: {title: Phòng | Office, head: binh, officers: {binh: [checker]}}
roles: {desk: [desk], checker: [office]}
procedures: {bench: {version: 1}}
`

// weekdaysDistrictFile is districtFile with a calendar that lasts until 2100. Use it for cases that must have due dates
// on the real clock. The Vietnamese calendar ends within a few years, and cases get no due dates after that.
var weekdaysDistrictFile = strings.Replace(districtFile, "calendar: vietnam", "calendar: weekdays", 1)

// loadDistrict creates or updates the named district. The template is districtFile or a variant of it.
func loadDistrict(ctx context.Context, e *engine.Engine, name, template string) error {
	file := source.File{Name: name + ".yaml", Text: []byte(strings.Replace(template, "NAME", name, 1))}
	_, err := admin.For(e.Operator()).LoadDistricts(ctx, []source.File{file}, admin.LoadOptions{})
	return err
}

// opening returns the command that opens a benchmark case. The named procedure must be procedureFile or a variant of
// it.
func opening(procedure string) engine.Opening {
	return engine.Opening{
		Procedure: procedure,
		Command:   engine.Command{Actor: "an", Input: map[string]any{"copies": "3"}},
	}
}

// fixture holds the engine, the districts and the open cases that a throughput benchmark works on. All rounds of the
// benchmark share the engine, so its cache stays warm, as on a busy server.
type fixture struct {
	db        database
	engine    *engine.Engine
	store     store.Store // the engine's store; it gets new connections for each round
	by        string      // see Options.By
	districts []string
	cases     []benchCase
}

// benchCase is a case that a benchmark moves back and forth between two states. If goroutines share the case, they must
// hold mu to move it.
type benchCase struct {
	mu        sync.Mutex
	district  string
	ref       string // the key, id or number by which commands name the case
	isWaiting bool   // whether the case is in the state "supply" rather than "check"
	isChanged bool   // whether the case has had a transition since the last call of countChanged
}

// openEngine opens an engine for the benchmark procedure, with new connections to the database p. The caller must close
// the returned store. If now is not nil, the engine uses it instead of the real clock.
func openEngine(ctx context.Context, p database, now func() time.Time) (*engine.Engine, store.Store, error) {
	s, err := p.open(ctx)
	if err != nil {
		return nil, nil, err
	}
	c := engine.Config{
		Store: s, Calendars: procedures.Calendar, SystemClock: now,
		Procedures: func(string) ([]byte, error) { return []byte(procedureFile), nil },
		Builtins:   engine.AllBuiltins(),
		Language:   "vi",
	}
	if now != nil {
		c.Skew = -1 // turn off the check that the clock agrees with the database's clock
	}
	e, err := engine.Open(ctx, c)
	if err != nil {
		_ = s.Close()
	}
	return e, s, err
}

// newFixture prepares a throughput benchmark. It creates the given number of districts, spreads opts.Cases open cases
// evenly over them, and runs some transitions as a warm-up.
//
// The fixture's store is closed on return. Call reconnect before using the fixture's engine.
func newFixture(ctx context.Context, opts Options, db database, districts int) (*fixture, error) {
	eng, st, err := openEngine(ctx, db, nil)
	if err != nil {
		return nil, err
	}
	defer st.Close()

	fix := &fixture{db: db, engine: eng, store: st, by: opts.By, cases: make([]benchCase, opts.Cases)}
	for i := range districts {
		name := fmt.Sprintf("bench-%d-%03d", districts, i)
		if err := loadDistrict(ctx, eng, name, weekdaysDistrictFile); err != nil {
			return nil, err
		}
		fix.districts = append(fix.districts, name)
	}

	if err := fix.writeHistory(ctx, eng, opts.History); err != nil {
		return nil, err
	}
	if err := fix.openCases(ctx, eng); err != nil {
		return nil, err
	}

	// Make about one transition per case. Besides warming the engine up, this provides sample rows for the plain-SQL
	// baseline to imitate. The 256 concurrent callers are only for speed.
	for moved := 0; moved < len(fix.cases); {
		load, err := runLoad(ctx, 256, 0, opts.Time, moveRandomCase(ctx, fix.cases, direct(eng)))
		if err != nil {
			return nil, err
		}
		moved += load.total
	}
	return fix, nil
}

const entriesPerPastCase = 20

// writeHistory adds at least the given number of journal entries, spread over the fixture's districts. It opens new
// cases and runs each to its end, which takes entriesPerPastCase entries.
func (c *fixture) writeHistory(ctx context.Context, e *engine.Engine, entries int) error {
	return inParallel((entries+entriesPerPastCase-1)/entriesPerPastCase, func(i int) error {
		k := benchCase{district: c.districts[i%len(c.districts)]}
		if err := k.open(ctx, e, c.by); err != nil {
			return err
		}
		for range entriesPerPastCase - 2 {
			if err := k.transition(ctx, direct(e)); err != nil {
				return err
			}
		}
		return k.do(ctx, direct(e), "grant", "binh")
	})
}

func (c *fixture) openCases(ctx context.Context, e *engine.Engine) error {
	return inParallel(len(c.cases), func(i int) error {
		c.cases[i].district = c.districts[i%len(c.districts)]
		return c.cases[i].open(ctx, e, c.by)
	})
}

// inParallel calls the given function for each index from 0 to n-1, with up to 256 calls at a time. After a call fails,
// it starts no more calls, waits for those in progress, and returns all their errors joined.
func inParallel(n int, do func(i int) error) error {
	group, failed := errgroup.WithContext(context.Background())
	group.SetLimit(256)

	errs := make([]error, n)
	for i := range n {
		group.Go(func() error {
			if failed.Err() == nil {
				errs[i] = do(i)
			}
			return errs[i]
		})
	}

	_ = group.Wait() // returns only the first of errs
	return errors.Join(errs...)
}

// run measures how many transitions per second the engine makes for the given number of concurrent callers. The two
// durations are the lengths of the warm-up and of the measurement.
//
// Each run uses new connections and closes them afterwards, because PostgreSQL's statistics may omit the work of open
// connections.
func (c *fixture) run(ctx context.Context, callers int, warm, measured time.Duration) (sample, error) {
	st, err := c.db.open(ctx)
	if err != nil {
		return sample{}, err
	}
	defer st.Close()

	reconnect(c.store, st)
	return runLoad(ctx, callers, warm, measured, moveRandomCase(ctx, c.cases, direct(c.engine)))
}

// summarise makes the engine update all outdated case summaries. It returns the number of summaries written and the
// time taken.
//
// It uses new connections and closes them afterwards. The caller can then read the cost from PostgreSQL's statistics,
// which may omit the work of open connections.
func (c *fixture) summarise(ctx context.Context) (l sample, err error) {
	s, err := c.db.open(ctx)
	if err != nil {
		return l, err
	}
	defer s.Close()
	reconnect(c.store, s)
	counting(c.store).summarised = func(rows []store.Summary) { l.total += len(rows) }
	l.duration, err = catchUp(ctx, c.engine)
	return l, err
}

// catchUp runs the engine's pending background work, which updates the cached summaries of changed cases, and returns
// the time taken. The engine would otherwise put this work off until after a short benchmark has finished. Benchmarks
// must count this time too, or they would overstate the sustainable rate.
func catchUp(ctx context.Context, eng *engine.Engine) (time.Duration, error) {
	began := time.Now()
	err := eng.RunOnce(ctx)
	return time.Since(began), err
}

// countChanged returns how many cases have had a transition since its last call. No load may be running.
func (c *fixture) countChanged() (count int) {
	for i := range c.cases {
		if c.cases[i].isChanged {
			count++
		}
		c.cases[i].isChanged = false
	}
	return count
}

// mover sends a command to a benchmark case, either by calling the engine directly or over HTTP.
type mover func(context.Context, *benchCase, engine.Command) error

// direct returns a mover that calls e directly, without HTTP.
func direct(e *engine.Engine) mover {
	return func(ctx context.Context, k *benchCase, cmd engine.Command) error {
		_, err := e.Operator().InDistrict(k.district).Do(ctx, k.ref, cmd)
		return err
	}
}

// moveRandomCase returns a function for [runLoad] to call repeatedly. Each call makes one transition on a random case
// that no other goroutine is using. The given mover sends the command, either directly to the engine or over HTTP.
func moveRandomCase(ctx context.Context, cases []benchCase, do mover) func(int) error {
	return func(int) error {
		k := &cases[rand.IntN(len(cases))]
		for !k.mu.TryLock() {
			k = &cases[rand.IntN(len(cases))]
		}
		defer k.mu.Unlock()
		return k.transition(ctx, do)
	}
}

// keysIssued makes the keys of the benchmarks' cases distinct.
var keysIssued atomic.Int64

// open opens the case with a key, and chooses how later commands name it; see Options.By.
func (k *benchCase) open(ctx context.Context, e *engine.Engine, by string) error {
	keyed := opening("bench")
	keyed.Key = fmt.Sprintf("PP-%07d", keysIssued.Add(1))
	opened, err := e.Operator().InDistrict(k.district).OpenCase(ctx, keyed)
	switch by {
	case "id":
		k.ref = opened.Case
	case "number":
		k.ref = opened.Number
	default:
		k.ref = keyed.Key
	}
	return err
}

// transition makes one transition on the case, and sends the command with the given function. The case alternates
// between the states "check" and "supply", so a benchmark can call transition any number of times.
func (k *benchCase) transition(ctx context.Context, do mover) error {
	event, actor := "ask", "binh"
	if k.isWaiting {
		event = "give"
		actor = "an"
	}

	if err := k.do(ctx, do, event, actor); err != nil {
		return err
	}
	k.isWaiting = !k.isWaiting
	k.isChanged = true
	return nil
}

func (k *benchCase) do(ctx context.Context, do mover, event, actor string) error {
	return do(ctx, k, engine.Command{Event: event, Actor: actor})
}
