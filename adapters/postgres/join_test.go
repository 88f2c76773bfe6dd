package postgres_test

import (
	"bufio"
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// joinDrivers are the drivers with which Command.InTx is tested. SQLite is included here so that all drivers pass the
// same test cases.
var joinDrivers = []string{"sqlite", "postgres", "pgx"}

var shopFiles = fstest.MapFS{
	"fee.yaml": {Data: []byte(`language: 1
procedure: fee
version: 1
title: Fee
legal: {basis: [Statute]}
roles: {desk: Desk, signer: Signer}
loop_policy: {at_most: 1, refuse: Returned once already}
open: {title: File, by: [desk], to: unpaid}
states:
  unpaid: {owner: desk, duty: Take the fee, within: 1 working day, transitions: {pay: {title: Paid, to: paid}}}
  paid:
    owner: signer
    duty: Sign
    within: 1 working day
    transitions: {sign: {title: Sign, to: done}, return: {title: Return, sends_back: true, needs: [reason], to: unpaid}}
  done: {title: Done, outcome: done}
`)},
	"town.yaml": {Data: []byte(`language: 1
district: town
calendar: weekdays
units:
  desk: {title: Desk, officers: {ann: [desk]}}
  office: {title: Office, officers: {ben: [signer]}}
roles: {desk: [desk], signer: [office]}
procedures: {fee: {version: 1}}
`)},
}

// shop simulates a program that embeds the engine and keeps a table of payments in the engine's database.
type shop struct {
	*testing.T
	db       *sql.DB
	store    store.Store
	engine   *engine.Engine
	ann, ben *engine.Client
	calls    *atomic.Int64 // counts the calls of its InTx functions
}

// newDatabase returns the address of an empty database for a driver.
func newDatabase(t *testing.T, driver string) string {
	if driver == "sqlite" {
		return filepath.Join(t.TempDir(), "shop.db")
	}
	return pgtest.Start(t) + "&search_path=public&timezone=Europe/Berlin"
}

func openShop(t *testing.T, driver, address string, isVirtual bool) shop {
	s, ctx := shop{T: t, calls: new(atomic.Int64)}, t.Context()
	var err error
	if driver == "sqlite" {
		s.store, err = sqlite.Open(ctx, sqlite.Config{Path: address, Mode: sqlite.Create, Virtual: isVirtual, Busy: time.Minute})
		s.must(err)
		address += "?_pragma=busy_timeout(60000)"
	}
	s.db, err = sql.Open(driver, address)
	s.must(err)
	if driver != "sqlite" {
		s.store, err = postgres.Open(ctx, postgres.Config{DB: s.db, Mode: postgres.Create, Virtual: isVirtual, Conns: 8})
		s.must(err)
	}
	t.Cleanup(func() { _, _ = s.store.Close(), s.db.Close() })
	_, err = s.db.Exec(`create table if not exists payment (id text primary key, ref text not null,
		replaces text references payment deferrable initially deferred)`)
	s.must(err)
	s.engine, err = engine.Open(ctx, engine.Config{
		Store:     s.store,
		Files:     shopFiles,
		Calendars: procedures.Calendar,
		Language:  "en",
		Builtins:  engine.AllBuiltins(),
	})
	s.must(err)
	s.ann, s.ben = s.engine.As(view.Identity{District: "town", Officer: "ann"}), s.engine.As(view.Identity{District: "town", Officer: "ben"})
	return s
}

func (s shop) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s shop) open() (ref string) {
	r, err := s.ann.OpenCase(s.Context(), engine.Opening{Procedure: "fee"})
	s.must(err)
	return r.Case
}

type txFunc = func(context.Context, *sql.Tx) error

// record returns a function that inserts a payment and then calls then, which may be nil.
func (s shop) record(id, ref string, then txFunc) func(context.Context, *sql.Tx, view.EntryRef) error {
	return func(ctx context.Context, tx *sql.Tx, _ view.EntryRef) error {
		s.calls.Add(1)
		if _, err := tx.ExecContext(ctx, `insert into payment (id, ref) values ($1, $2)`, id, ref); err != nil || then == nil {
			return err
		}
		return then(ctx, tx)
	}
}

func (s shop) pay(ref string, then txFunc) error {
	_, err := s.ann.Do(s.Context(), ref, engine.Command{ID: ref, Event: "pay", InTx: s.record(ref, ref, then)})
	return err
}

// plain sends a command without an InTx function. It adds a reason, unless the event is "pay".
func (s shop) plain(c *engine.Client, ref, event string) {
	s.Helper()
	cmd := engine.Command{Event: event}
	if event != "pay" {
		cmd.Input = map[string]any{engine.KeyReason: "As agreed"}
	}
	_, err := c.Do(s.Context(), ref, cmd)
	s.must(err)
}

func (s shop) rows(ref string) (n int) {
	s.must(s.db.QueryRow(`select count(*) from payment where ref = $1`, ref).Scan(&n))
	return n
}

// stored returns the kinds of each case's entries. It counts the entries in the district's log, because a query could
// show an entry that was never stored.
func (s shop) stored() map[string][]journal.Kind {
	kinds := map[string][]journal.Kind{}
	for rec, err := range s.store.Log(s.Context(), "town", 0) {
		s.must(err)
		kinds[rec.Case.String()] = append(kinds[rec.Case.String()], "")
	}
	for ref, list := range kinds {
		c, err := s.ann.Case(s.Context(), ref)
		s.must(err)
		for i := range list {
			list[i] = c.History[i].Kind
		}
	}
	return kinds
}

func run(statement string) txFunc {
	return func(ctx context.Context, tx *sql.Tx) error { _, err := tx.ExecContext(ctx, statement); return err }
}

var errOwn = errors.New("the program's own error")

// joinCases test that a payment row and its transition are committed together or not at all. The parameter b of the do
// functions is a second engine on the same database.
var joinCases = []struct {
	name         string
	onlyPostgres bool
	do           func(a, b shop, ref string) error
	want         error
	calls, rows  int // calls is -1 if it may vary
	state        string
}{
	{name: "accepted", calls: 1, rows: 1, state: "paid", do: func(a, _ shop, ref string) error { return a.pay(ref, nil) }},
	{name: "an opening", calls: 1, rows: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		_, err := a.ann.OpenCase(a.Context(), engine.Opening{Procedure: "fee", Command: engine.Command{InTx: a.record(ref, ref, nil)}})
		return err
	}},
	{name: "told its entry", state: "paid", do: func(a, _ shop, ref string) error {
		var got view.EntryRef
		remember := func(_ context.Context, _ *sql.Tx, entry view.EntryRef) error { got = entry; return nil }
		compare := func(r engine.Result, err error) {
			a.must(err)
			if got.District != "town" || got.Case != r.Case || got.Seq != r.Seq || !got.At.Equal(r.At) {
				a.Errorf("InTx received %+v, want entry %d of %s at %s", got, r.Seq, r.Case, r.At)
			}
		}
		compare(a.ann.OpenCase(a.Context(), engine.Opening{Procedure: "fee", Command: engine.Command{InTx: remember}}))
		// The entry of an expired timer comes first in this transaction.
		compare(a.ann.Do(a.Context(), ref, engine.Command{Event: "pay", At: a.nextWeek(), InTx: remember}))
		return nil
	}},
	{name: "refused by the loop policy", want: errs.ErrRefused, state: "paid", do: func(a, _ shop, ref string) error {
		a.plain(a.ann, ref, "pay")
		a.plain(a.ben, ref, "return")
		a.plain(a.ann, ref, "pay")
		_, err := a.ben.Do(a.Context(), ref, engine.Command{Event: "return", Input: map[string]any{engine.KeyReason: "Again"}, InTx: a.record(ref, ref, nil)})
		if !slices.Contains(a.stored()[ref], journal.RefusedByPolicy) {
			a.Error("the refusal is not in the journal")
		}
		return err
	}},
	{name: "refused after a timer fell due", want: errs.ErrRefused, state: "unpaid", do: func(a, _ shop, ref string) error {
		_, err := a.ann.Do(a.Context(), ref, engine.Command{Event: "sign", At: a.nextWeek(), InTx: a.record(ref, ref, nil)})
		if !slices.Contains(a.stored()[ref], journal.Expired) {
			a.Error("the timer's entry was not committed")
		}
		return err
	}},
	{name: "accepted after a timer fell due", calls: 1, rows: 1, state: "paid", do: func(a, _ shop, ref string) error {
		_, err := a.ann.Do(a.Context(), ref, engine.Command{Event: "pay", At: a.nextWeek(), InTx: a.record(ref, ref, nil)})
		if !slices.Contains(a.stored()[ref], journal.Expired) {
			a.Error("the timer's entry was not committed")
		}
		return err
	}},
	{name: "its own error", want: errOwn, calls: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, func(context.Context, *sql.Tx) error { return errOwn })
	}},
	{name: "a retry", calls: 1, rows: 1, state: "paid", do: func(a, _ shop, ref string) error { return cmp.Or(a.pay(ref, nil), a.pay(ref, nil)) }},
	{name: "a retry that hits its own key", calls: 2, rows: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		a.must(a.pay(ref, nil))
		a.plain(a.ann, ref, engine.TakeBack)
		return a.pay(ref, nil)
	}},
	{name: "a retry with a new row", calls: 2, rows: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		a.must(a.pay(ref, nil))
		a.plain(a.ann, ref, engine.TakeBack)
		_, err := a.ann.Do(a.Context(), ref, engine.Command{ID: ref, Event: "pay", InTx: a.record(ref+" again", ref, nil)})
		return err
	}},
	{name: "a conflict", calls: 2, rows: 1, state: "paid", do: func(a, b shop, ref string) error {
		b.plain(b.ann, ref, engine.Note)
		return a.pay(ref, nil)
	}},
	{name: "a conflict and then a refusal", want: errs.ErrRefused, calls: -1, state: "paid", do: func(a, b shop, ref string) error {
		b.plain(b.ann, ref, "pay")
		return a.pay(ref, nil)
	}},
	{name: "eight callers with one id", calls: -1, rows: 1, state: "paid", do: func(a, b shop, ref string) error {
		return race(a, b, ref, 8, func(int) string { return ref })
	}},
	{name: "eight callers with their own ids", calls: -1, rows: 1, state: "paid", do: func(a, b shop, ref string) error {
		return race(a, b, ref, 1, func(i int) string { return fmt.Sprint(ref, i) })
	}},
	{name: "a panic and then a retry", calls: 2, rows: 1, state: "paid", do: func(a, _ shop, ref string) (err error) {
		defer func() {
			if recover() == errOwn {
				err = a.pay(ref, nil)
			}
		}()
		return cmp.Or(a.pay(ref, func(context.Context, *sql.Tx) error { panic(errOwn) }), errors.New("no panic"))
	}},
	// The inner command ignores the function's context, so it waits until the transaction is given up.
	{name: "it calls the engine for the same case", want: context.DeadlineExceeded, calls: 1, state: "paid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, func(context.Context, *sql.Tx) error { a.plain(a.ann, ref, "pay"); return nil })
	}},
	{name: "the caller gives up during a slow statement", want: context.Canceled, calls: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		ctx, cancel := context.WithCancel(a.Context())
		_, err := a.ann.Do(ctx, ref, engine.Command{Event: "pay", InTx: a.record(ref, ref, func(ctx context.Context, tx *sql.Tx) error {
			time.AfterFunc(10*time.Millisecond, cancel)
			return run(`with recursive n (i) as (select 1 union all select i from n) select count(*) from n`)(ctx, tx)
		})})
		return err
	}},
	{name: "it commits", want: errs.ErrInvalid, calls: 1, rows: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, func(_ context.Context, tx *sql.Tx) error { return tx.Commit() })
	}},
	{name: "it rolls back and begins again", want: errs.ErrInvalid, calls: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, run("rollback; begin"))
	}},
	{name: "it violates a deferred constraint", want: errs.ErrInvalid, calls: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, run(`update payment set replaces = 'nothing'`))
	}},
	{name: "it hides an error", onlyPostgres: true, want: errs.ErrInvalid, calls: 1, state: "unpaid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, func(ctx context.Context, tx *sql.Tx) error { _ = run("select 1/0")(ctx, tx); return nil })
	}},
	{name: "it holds up no other case", onlyPostgres: true, calls: 1, rows: 1, state: "paid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, func(context.Context, *sql.Tx) error { a.open(); return nil })
	}},
	{name: "it has the program's session", onlyPostgres: true, calls: 1, rows: 1, state: "paid", do: func(a, _ shop, ref string) error {
		return a.pay(ref, func(ctx context.Context, tx *sql.Tx) error {
			var isOwn bool
			const query = `select current_user = session_user
				and current_setting('TimeZone') = 'Europe/Berlin' and $1::jsonb = '{}'`
			err := tx.QueryRowContext(ctx, query, []byte("{}")).Scan(&isOwn)
			if err == nil && !isOwn {
				return errors.New("it has another role or time zone")
			}
			return err
		})
	}},
	{name: "it changes its session", onlyPostgres: true, calls: 3, rows: 1, state: "paid", do: func(a, _ shop, ref string) error {
		const change = `set search_path = nowhere; set role pg_monitor; set timezone = 'Asia/Tokyo'`
		if err := a.pay(a.open(), run(change+"; commit")); !errors.Is(err, errs.ErrInvalid) {
			return fmt.Errorf("its own commit gave %v", err)
		}
		return cmp.Or(a.pay(a.open(), run(change)), a.pay(ref, nil))
	}},
	{name: "accepted after all that", calls: 1, rows: 1, state: "paid", do: func(a, _ shop, ref string) error { return a.pay(ref, nil) }},
}

func (s shop) nextWeek() time.Time {
	now, err := s.engine.Now(s.Context())
	s.must(err)
	return now.AddDate(0, 0, 7)
}

// race has eight callers on two engines pay for a case concurrently. It returns an error unless exactly want of them
// succeed. The others must be refused.
func race(a, b shop, ref string, want int64, id func(int) string) error {
	var wg sync.WaitGroup
	var accepted atomic.Int64
	for i := range 8 {
		wg.Go(func() {
			_, err := []shop{a, b}[i%2].ann.Do(a.Context(), ref, engine.Command{ID: id(i), Event: "pay", InTx: a.record(id(i), ref, nil)})
			if err == nil {
				accepted.Add(1)
			} else if !errors.Is(err, errs.ErrRefused) {
				a.Error(err)
			}
		})
	}
	if wg.Wait(); accepted.Load() != want {
		return fmt.Errorf("%d were accepted", accepted.Load())
	}
	return nil
}

func TestApplicationRowsCommitAtomicallyWithTransition(t *testing.T) {
	for _, driver := range joinDrivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			address := newDatabase(t, driver)
			a, b := openShop(t, driver, address, true), openShop(t, driver, address, true)
			a.must(a.engine.Advance(t.Context(), time.Date(2026, 3, 2, 3, 0, 0, 0, time.UTC)))
			for _, c := range joinCases {
				if c.onlyPostgres && driver == "sqlite" {
					continue
				}
				t.Run(c.name, func(t *testing.T) {
					a.T, b.T = t, t
					ref := a.open()
					a.calls.Store(0)
					err := c.do(a, b, ref)
					seen, readErr := b.ann.Case(t.Context(), ref)
					a.must(readErr)
					calls, rows := int(a.calls.Load()), a.rows(ref)
					if !errors.Is(err, c.want) || calls != c.calls && c.calls >= 0 || rows != c.rows || seen.State != c.state {
						t.Errorf("error %v, %d calls, %d rows, %s; want %v, %d, %d, %s", err, calls, rows, seen.State, c.want, c.calls, c.rows, c.state)
					}
				})
			}
		})
	}
}

func TestStoreThatCannotJoinTransactionFailsBeforeWriting(t *testing.T) {
	refuses := func(t *testing.T, s store.Store) {
		eng, err := engine.Open(t.Context(), engine.Config{
			Store:     s,
			Files:     shopFiles,
			Calendars: procedures.Calendar,
			Builtins:  engine.AllBuiltins(),
		})
		shop{T: t}.must(err)
		opening := engine.Opening{Procedure: "fee", Command: engine.Command{InTx: func(context.Context, *sql.Tx, view.EntryRef) error { panic("called") }}}
		if _, err := eng.As(view.Identity{District: "town", Officer: "ann"}).OpenCase(t.Context(), opening); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("the error is %v", err)
		}
		for range s.Log(t.Context(), "town", 0) {
			t.Error("an entry was written")
		}
	}
	t.Run("memory", func(t *testing.T) { refuses(t, memory.New(memory.Config{})) })
	t.Run("a URL", func(t *testing.T) {
		s, err := postgres.Open(t.Context(), postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create})
		shop{T: t}.must(err)
		defer s.Close()
		refuses(t, s)
	})
}

// checkRowsMatchTransitions fails the test if a case has a payment without its transition, or the reverse. It returns
// the number of transitions.
func (s shop) checkRowsMatchTransitions() (transitions int) {
	for ref, kinds := range s.stored() {
		moved := len(slices.DeleteFunc(kinds, func(k journal.Kind) bool { return k != journal.Moved }))
		if transitions += moved; s.rows(ref) != moved {
			s.Errorf("case %s has %d moves and %d rows", ref, moved, s.rows(ref))
		}
	}
	return transitions
}

func TestCutConnectionKeepsApplicationRowAndTransitionAtomic(t *testing.T) {
	for driver, commit := range map[string]string{"postgres": "COMMIT\x00", "pgx": "commit\x00"} {
		t.Run(driver, func(t *testing.T) {
			proxy, err := pgtest.NewProxy(newDatabase(t, driver))
			shop{T: t}.must(err)
			defer proxy.Close()
			s, cuts := openShop(t, driver, proxy.URL(), false), 0
			for _, cut := range []struct {
				at  string
				how pgtest.Cut
			}{{"release savepoint", pgtest.CutBeforeSend}, {commit, pgtest.CutEOF}, {commit, pgtest.CutReset}, {commit, pgtest.CutBeforeSend}} {
				ref := s.open()
				proxy.CutOn(cut.at, cut.how, 0)
				if err := s.pay(ref, nil); !errors.Is(err, errs.ErrUnavailable) {
					t.Errorf("cut %d at %q: %v", cut.how, cut.at, err)
				}
				s.must(s.pay(ref, nil))
				cuts++
			}
			if transitions := s.checkRowsMatchTransitions(); transitions != cuts || proxy.Cuts() != cuts {
				t.Errorf("%d moves and %d cuts, want %d", transitions, proxy.Cuts(), cuts)
			}
		})
	}
}

const envShop = "MOTCUA_TEST_SHOP" // the driver and the address, for the process that is killed

func TestKillKeepsApplicationRowAndTransitionAtomic(t *testing.T) {
	if driver, address, isVictim := strings.Cut(os.Getenv(envShop), " "); isVictim {
		s := openShop(t, driver, address, false)
		for range 3 {
			go func() {
				for {
					s.must(s.pay(s.open(), nil))
					fmt.Println("paid")
				}
			}()
		}
		time.Sleep(time.Minute)
		return
	}
	rounds, _ := strconv.Atoi(cmp.Or(os.Getenv("MOTCUA_CRASH_ROUNDS"), "2"))
	for _, driver := range joinDrivers {
		t.Run(driver, func(t *testing.T) {
			address := newDatabase(t, driver)
			s, acknowledged := openShop(t, driver, address, false), 0
			for round := range rounds {
				victim := exec.Command(os.Args[0], "-test.run=^TestKillKeepsApplicationRowAndTransitionAtomic$")
				victim.Env = append(os.Environ(), envShop+"="+driver+" "+address)
				out, err := victim.StdoutPipe()
				s.must(cmp.Or(err, victim.Start()))
				for n, lines := 0, bufio.NewScanner(out); lines.Scan(); n++ {
					if acknowledged++; lines.Text() != "paid" {
						t.Errorf("the child process printed %q, want paid", lines.Text())
					}
					if n == 2+round%5 {
						time.Sleep(time.Duration(round%7) * 300 * time.Microsecond)
						s.must(victim.Process.Kill())
					}
				}
				_ = victim.Wait() // it was killed
			}
			if driver != "sqlite" { // the server may still be committing for the dead process, which has the district's lock
				s.open()
			}
			if transitions := s.checkRowsMatchTransitions(); transitions < acknowledged || acknowledged < rounds {
				t.Errorf("%d moves, and %d were acknowledged", transitions, acknowledged)
			}
		})
	}
}
