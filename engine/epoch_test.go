package engine_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

var markedNumber = regexp.MustCompile(`^ward-\d{6}-R\d{6}-\d{4}$`)

// wantEpochs fails unless the ward's epochs have these causes, and returns them.
func (c *city) wantEpochs(causes string) []view.Epoch {
	c.t.Helper()
	d, err := c.District(c.t.Context())
	must(c.t, err)
	var got []string
	for _, e := range d.Epochs {
		got = append(got, e.Cause)
	}
	if strings.Join(got, " ") != causes {
		c.t.Fatalf("the epochs are %+v, want %q", d.Epochs, causes)
	}
	return d.Epochs
}

// One backup is restored twice. No number comes twice, and a follower of either lost history is told.
func TestABackupKnowsThatItIsOne(t *testing.T) {
	c := virtualCity(t)
	kept := c.open("")
	first, second := c.backup(backup.Options{}), c.backup(backup.Options{})
	numbers := map[string]bool{kept.Number: true}
	var ends []view.FeedID
	for _, x := range []*city{c, first, second} {
		a := x.open("")
		if numbers[a.Number] || markedNumber.MatchString(a.Number) == (x == c) {
			t.Errorf("number %s after %v", a.Number, numbers)
		}
		numbers[a.Number] = true
		x.caseOf("ward", strings.ToLower(a.Number))
		end, err := x.FeedStart(t.Context(), nil)
		must(t, err)
		ends = append(ends, end)
	}
	epoch := reopen(t, second.store, nil).wantEpochs("restore")[0]
	if epoch.Position != 1 || !epoch.Since.Equal(monday) {
		t.Errorf("the epoch is %+v", epoch)
	}
	for end, shared := range map[view.FeedID]int64{ends[0]: 1, ends[1]: 0} {
		_, err := second.Feed(t.Context(), end, 9)
		if lost, ok := errors.AsType[*engine.LostError](err); !errors.Is(err, engine.ErrGone) || !ok || lost.Shared.Position != shared {
			t.Errorf("after %s: %v", end, err)
		}
	}
	if events, err := second.Feed(t.Context(), view.FeedID{Position: 1}, 9); err != nil || len(events) != 1 || events[0].ID != ends[2].String() {
		t.Errorf("after what survived: %+v, %v", events, err)
	}
	tomorrow := opening("")
	tomorrow.At = monday.AddDate(0, 0, 1)
	if a, err := second.OpenCase(t.Context(), tomorrow); err != nil || a.Number != "ward-260303-0001" {
		t.Errorf("the next day: %s, %v", a.Number, err)
	}
	second.checkAudit()
}

// A machine that replaces a lost one may have a wrong clock. The numbers to mark are those of the
// day on which work really goes on.
func TestARestoreUnderAWrongClock(t *testing.T) {
	now := monday
	clock := func() time.Time { return now }
	c := newCity(t, memory.New(memory.Config{Now: clock}), clock)
	restored := memory.New(memory.Config{Now: clock})
	_, err := backup.Write(t.Context(), c.Engine, restored, backup.Options{})
	must(t, err)
	now = monday.AddDate(-9, 0, 0)
	reopen(t, restored, clock)
	is := reopen(t, restored, clock)
	is.wantEpochs("restore")
	now = monday.AddDate(0, 0, 2)
	time.Sleep(time.Second) // a hold is not checked more often
	o := opening("")
	o.At = time.Time{}
	if a, err := is.OpenCase(t.Context(), o); err != nil || !markedNumber.MatchString(a.Number) {
		t.Errorf("number %s, %v", a.Number, err)
	}
	reopen(t, restored, clock).wantEpochs("restore restore")
}

// swappedStore is a store whose data can be replaced, as by a rollback of its disk.
type swappedStore struct{ store.Store }

// A node that has seen more than its store has left begins an epoch, and goes on working.
func TestANodeNoticesAShorterHistory(t *testing.T) {
	for name, lose := range map[string]func(*city){
		"log":      func(c *city) { c.open("") },
		"register": func(c *city) { c.load(strings.Replace(ward, "binh: [desk]", "em: [desk]", 1)) },
	} {
		t.Run(name, func(t *testing.T) {
			s := &swappedStore{virtualCity(t).store}
			c := reopen(t, s, nil)
			c.open("")
			lose(c)
			earlier := virtualCity(t)
			secret, err := s.Secret(t.Context(), "ward")
			must(t, errors.Join(err, earlier.store.SetSecret(t.Context(), "ward", secret), earlier.Advance(t.Context(), monday)))
			s.Store = earlier.store
			c.open("")
			c.wantEpochs("shrunk")
			if a := c.open(""); !markedNumber.MatchString(a.Number) {
				t.Errorf("number %s", a.Number)
			}
			must(t, c.RunOnce(t.Context()))
			c.checkAudit()
		})
	}
}

// An epoch that the operator declares reaches a node that is already running.
func TestADeclaredEpoch(t *testing.T) {
	c := virtualCity(t)
	c.open("")
	if begun, err := backup.BeginEpoch(t.Context(), reopen(t, c.store, nil).Engine, ""); err != nil || len(begun.Epochs) != 2 {
		t.Fatalf("%+v, %v", begun, err)
	}
	if a := c.open(""); !markedNumber.MatchString(a.Number) {
		t.Errorf("number %s", a.Number)
	}
	c.wantEpochs("declared")
	c.checkAudit()
}

// nodeOn opens an engine on PostgreSQL, and runs it until the test ends.
func nodeOn(t *testing.T, address string) *city {
	t.Helper()
	s, err := postgres.Open(t.Context(), postgres.Config{URL: address, Mode: postgres.Create, Conns: 4})
	must(t, err)
	c := openCity(t, engine.Config{Store: s, Procedures: file, Calendars: procedures.Calendar, Poll: 100 * time.Millisecond, Lease: time.Second})
	var running sync.WaitGroup
	running.Go(func() { _ = c.Run(t.Context()) })
	t.Cleanup(func() {
		running.Wait()
		_ = s.Close()
	})
	return c
}

// persist repeats a command until its outcome is known.
func persist(ctx context.Context, send func() (engine.Result, error)) (engine.Result, error) {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if a, err := send(); !errors.Is(err, engine.ErrUnavailable) || ctx.Err() != nil || time.Now().After(deadline) {
			return a, err
		}
	}
}

// openNow opens a case on a real clock.
func (c *city) openNow(id string) (engine.Result, error) {
	o := opening(id)
	o.At = time.Time{}
	return persist(c.t.Context(), func() (engine.Result, error) { return c.OpenCase(c.t.Context(), o) })
}

// eventually waits for a condition.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("it never happens that %s", what)
		}
	}
}

// pair is two nodes on a server with a standby, and desks that open cases through them.
type pair struct {
	t                *testing.T
	primary, standby *pgtest.Cluster
	nodes            [2]*city

	desks        sync.WaitGroup
	isClosing    atomic.Bool
	acknowledged atomic.Int64
	cases        sync.Map // the id of each case that was acknowledged, by number
}

func newPair(t *testing.T, settings ...string) *pair {
	p := &pair{t: t, primary: pgtest.OwnCluster(t, settings...)}
	var err error
	p.standby, err = p.primary.NewStandby("synchronous_standby_names = ''")
	must(t, err)
	t.Cleanup(func() { _ = p.standby.Close() })
	second, err := url.Parse(p.primary.Address("postgres"))
	must(t, err)
	both := strings.Replace(p.standby.Address("postgres"), "/postgres?", ","+second.Host+"/postgres?", 1)
	p.nodes = [2]*city{nodeOn(t, both), nodeOn(t, both)}
	p.nodes[0].load(ward)
	p.nodes[0].load(police)
	for desk := range 4 {
		p.desks.Go(func() {
			for i := 0; !p.isClosing.Load(); i++ {
				a, err := p.nodes[desk%2].openNow(fmt.Sprint(desk, " ", i))
				if other, isTaken := p.cases.LoadOrStore(a.Number, a.Case); err != nil || isTaken {
					t.Errorf("number %s of case %s is also that of %v; %v", a.Number, a.Case, other, err)
					return
				}
				p.acknowledged.Add(1)
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	t.Cleanup(p.closeDesks)
	p.work()
	return p
}

// work waits until the desks have opened some more cases.
func (p *pair) work() {
	p.t.Helper()
	enough := p.acknowledged.Load() + 20
	eventually(p.t, "the desks open cases", func() bool { return p.acknowledged.Load() >= enough || p.t.Failed() })
}

func (p *pair) closeDesks() {
	p.isClosing.Store(true)
	p.desks.Wait()
}

// finish checks that both nodes still do their background work, and counts the acknowledged cases that are lost.
func (p *pair) finish() (lost int) {
	p.work()
	p.closeDesks()
	for i, c := range p.nodes {
		a, err := c.openNow(fmt.Sprint("last ", i))
		must(p.t, err)
		c.do(a.Case, "consult", "an", time.Time{})
		eventually(p.t, "a child case is opened", func() bool { return len(c.rows("police")) > i })
	}
	has := map[string]bool{}
	for _, c := range p.nodes[0].rows("ward") {
		has[c.ID] = true
	}
	for _, id := range p.cases.Range {
		if !has[id.(string)] {
			lost++
		}
	}
	p.nodes[0].checkAudit()
	return lost
}

func (p *pair) wantWarnings(n int) {
	p.t.Helper()
	s := p.nodes[0].store.(*postgres.Store)
	if warnings, err := s.CheckStandbys(p.t.Context()); err != nil || len(warnings) != n {
		p.t.Errorf("warnings: %v, %v", warnings, err)
	}
}

func TestNodesFollowAFailoverToASynchronousStandby(t *testing.T) {
	p := newPair(t, "synchronous_standby_names = '*'")
	p.wantWarnings(0)
	must(t, p.primary.Crash())
	must(t, p.standby.Promote())
	if lost := p.finish(); lost > 0 {
		t.Errorf("%d acknowledged cases are lost", lost)
	}
	nodeOn(t, p.standby.Address("postgres")).wantEpochs("")
}

// The standby lacks cases and a district file that the nodes have cached.
func TestNodesFollowAFailoverToALaggingStandby(t *testing.T) {
	p := newPair(t)
	p.wantWarnings(1)
	must(t, p.standby.Stop())
	p.nodes[0].load(strings.Replace(ward, "binh: [desk]", "em: [desk]", 1))
	p.work()
	must(t, p.primary.Crash())
	must(t, p.standby.Start())
	must(t, p.standby.Promote())
	if lost := p.finish(); lost < 20 {
		t.Errorf("only %d cases are lost, so the standby did not lag", lost)
	}
	nodeOn(t, p.standby.Address("postgres")).wantEpochs("failover")
}

func TestADumpThatIsRestoredIsNoticed(t *testing.T) {
	server := pgtest.OwnCluster(t)
	c := nodeOn(t, server.Address("postgres"))
	c.load(ward)
	dump := t.TempDir() + "/dump"
	runTool(t, server, "pg_dump", "--format=custom", "--file", dump, server.Address("postgres"))
	lost, err := c.openNow("")
	must(t, err)
	must(t, pgtest.Exec(server.Address("postgres"), "create database restored"))
	for _, how := range []string{"--exit-on-error", "--clean"} { // into a new database, and then over itself
		runTool(t, server, "pg_restore", how, "--single-transaction", "--dbname", server.Address("restored"), dump)
		s, err := postgres.Open(t.Context(), postgres.Config{URL: server.Address("restored")})
		must(t, err)
		is := reopen(t, s, nil)
		is.wantEpochs("restore")
		a, err := is.openNow("")
		if must(t, errors.Join(err, s.Close())); a.Number == lost.Number || !markedNumber.MatchString(a.Number) {
			t.Errorf("%s: number %s after %s", how, a.Number, lost.Number)
		}
		lost = a
	}
	c.wantEpochs("")
}

// The nodes do not poll, and keep their connections, so the first request must notice by itself.
func TestADumpThatIsRestoredUnderRunningNodes(t *testing.T) {
	ctx, server := t.Context(), pgtest.OwnCluster(t)
	address, dump := server.Address("postgres"), t.TempDir()+"/dump"
	start := func() (*city, *access.Access) {
		s, err := postgres.Open(ctx, postgres.Config{URL: address, Mode: postgres.Create, Conns: 1})
		must(t, err)
		t.Cleanup(func() { _ = s.Close() })
		c := reopen(t, s, nil)
		door, err := access.New(c.Engine, access.Config{})
		must(t, err)
		return c, door
	}
	c, door := start()
	c.load(ward)
	token, err := door.Operator(i18n.EN).NewToken(ctx, "ward", "an", time.Hour)
	must(t, err)
	runTool(t, server, "pg_dump", "--format=custom", "--file", dump, address)
	must(t, door.Operator(i18n.EN).RevokeToken(ctx, "ward", token.ID))
	lost, err := c.openNow("")
	must(t, err)

	runTool(t, server, "pg_restore", "--clean", "--single-transaction", "--dbname", address, dump)
	for _, want := range []error{engine.ErrUnavailable, engine.ErrUnauthenticated} {
		if _, err := door.AuthenticateToken(ctx, token.Secret); !errors.Is(err, want) {
			t.Errorf("a revoked token gets %v, want %v", err, want)
		}
	}

	other, _ := start() // it has not seen how far the log went
	runTool(t, server, "pg_restore", "--clean", "--schema", "motcua", "--dbname", address, dump)
	for _, c := range []*city{other, c} {
		if a, err := c.openNow(""); err != nil || !markedNumber.MatchString(a.Number) {
			t.Errorf("number %s after %s: %v", a.Number, lost.Number, err)
		}
	}
	c.wantEpochs("restore")
}

// A request that was let in before an epoch does not write after it.
func TestARequestEndsWithItsEpoch(t *testing.T) {
	c := virtualCity(t)
	request := engine.WithRegisterCache(t.Context())
	_, err := c.Engine.Officers(request, "ward")
	must(t, err)
	_, err = backup.BeginEpoch(t.Context(), reopen(t, c.store, nil).Engine, "ward")
	must(t, err)
	for range 2 { // the first finds the epoch at its commit, and the second knows it
		if _, err := c.OpenCase(request, opening("")); !errors.Is(err, engine.ErrUnavailable) || len(c.rows("ward")) > 0 {
			t.Fatalf("the request goes on: %v", err)
		}
	}
	c.open("")
}

// runTool runs a program of PostgreSQL.
func runTool(t *testing.T, server *pgtest.Cluster, tool string, args ...string) {
	t.Helper()
	if out, err := exec.Command(server.Tool(tool), args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", tool, err, out)
	}
}
