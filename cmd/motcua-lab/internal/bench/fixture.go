package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// procedureFile is a procedure in which a case can alternate between two states for ever. Like real ones, it has a
// timer, a limit for each visit, and a guard on its data.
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

// districtFile is the template of every district. NAME stands for its name.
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

// weekdaysDistrictFile is for cases that need due dates on the real clock, as those do whose rows the ceiling imitates.
// The national calendar ends within a few years, and gives none after that.
var weekdaysDistrictFile = strings.Replace(districtFile, "calendar: vietnam", "calendar: weekdays", 1)

// loadDistrict loads a district from districtFile, or from a variant of it.
func loadDistrict(ctx context.Context, e *engine.Engine, name, template string) error {
	file := source.File{Name: name + ".yaml", Text: []byte(strings.Replace(template, "NAME", name, 1))}
	_, err := admin.For(e.Operator()).LoadDistricts(ctx, []source.File{file}, admin.LoadOptions{})
	return err
}

// opening opens a case of the procedure above, or of a variant of it.
func opening(procedure string) engine.Opening {
	return engine.Opening{
		Procedure: procedure,
		Command:   engine.Command{Actor: "an", Input: map[string]any{"copies": "3"}},
	}
}

// fixture holds the districts and cases of a load. One engine serves all rounds, so its cache is warm, as on a busy
// node.
type fixture struct {
	db        database
	engine    *engine.Engine
	store     store.Store // the engine's store, reconnected for each round
	districts []string
	cases     []benchCase
}

// benchCase is a case that goes back and forth. Only the holder of mu moves it.
type benchCase struct {
	mu        sync.Mutex
	district  string
	id        string
	isWaiting bool // in the state supply
}

// openEngine opens an engine on a new connection to the database. If now is not nil, it replaces the real clock.
func openEngine(ctx context.Context, p database, now func() time.Time) (*engine.Engine, store.Store, error) {
	s, err := p.open(ctx)
	if err != nil {
		return nil, nil, err
	}
	c := engine.Config{
		Store: s, Calendars: procedures.Calendar, SystemClock: now,
		Procedures: func(string) ([]byte, error) { return []byte(procedureFile), nil },
		Builtins:   engine.AllBuiltins(),
	}
	if now != nil {
		c.Skew = -1 // the database's clock is not compared with ours
	}
	e, err := engine.Open(ctx, c)
	if err != nil {
		_ = s.Close()
	}
	return e, s, err
}

// newFixture loads districts and opens cases in them, round-robin.
func newFixture(ctx context.Context, opts Options, db database, districts int) (*fixture, error) {
	eng, st, err := openEngine(ctx, db, nil)
	if err != nil {
		return nil, err
	}
	defer st.Close() // each round reconnects the store

	fix := &fixture{db: db, engine: eng, store: st, cases: make([]benchCase, opts.Cases)}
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

	// The ceiling runs first, and takes its rows and their sizes from earlier moves of the engine; see typicalTransition.
	// As many moves as there are cases give it a fair sample, and the many callers merely get that done sooner.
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

// writeHistory runs cases to their end until the journals have at least the given number of entries.
func (c *fixture) writeHistory(ctx context.Context, e *engine.Engine, entries int) error {
	return inParallel((entries+entriesPerPastCase-1)/entriesPerPastCase, func(i int) error {
		k := benchCase{district: c.districts[i%len(c.districts)]}
		if err := k.open(ctx, e); err != nil {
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
		return c.cases[i].open(ctx, e)
	})
}

// inParallel calls do for 0 to n-1, up to 256 at a time. After a failure it starts no more calls, waits for the
// calls that are under way, and returns the errors joined.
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

// run measures the engine for one round. It uses new connections, because PostgreSQL counts a session's work at its
// end.
func (c *fixture) run(ctx context.Context, callers int, warm, measured time.Duration) (sample, error) {
	st, err := c.db.open(ctx)
	if err != nil {
		return sample{}, err
	}
	defer st.Close()

	reconnect(c.store, st)
	return runLoad(ctx, callers, warm, measured, moveRandomCase(ctx, c.cases, direct(c.engine)))
}

// summarise has the summaries of the cases that were moved written, and counts them. Like run, it uses new connections.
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

// catchUp writes the summaries that moves have left to do, and returns how long that took. A running engine puts them
// off for longer than a round lasts, so a rate without this time could not be sustained.
func catchUp(ctx context.Context, eng *engine.Engine) (time.Duration, error) {
	began := time.Now()
	err := eng.RunOnce(ctx)
	return time.Since(began), err
}

// mover sends a command, directly or over HTTP.
type mover func(context.Context, *benchCase, engine.Command) error

func direct(e *engine.Engine) mover {
	return func(ctx context.Context, k *benchCase, cmd engine.Command) error {
		_, err := e.Operator().InDistrict(k.district).Do(ctx, k.id, cmd)
		return err
	}
}

// moveRandomCase returns an action that moves a random case that no other caller is moving.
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

func (k *benchCase) open(ctx context.Context, e *engine.Engine) error {
	a, err := e.Operator().InDistrict(k.district).OpenCase(ctx, opening("bench"))
	k.id = a.Case
	return err
}

// transition moves the case to the other of its two states.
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
	return nil
}

func (k *benchCase) do(ctx context.Context, do mover, event, actor string) error {
	return do(ctx, k, engine.Command{Event: event, Actor: actor})
}
