package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// storm is one run of the harness, over a database of its own.
type storm struct {
	cluster           *pgtest.Cluster
	seed              uint64
	lasts             time.Duration
	lease             time.Duration
	longest           time.Duration // the longest pause of a node
	cases             int           // open cases at the start
	deck              []string      // the faults to inject
	victims           int           // how many of the nodes get faults
	late              time.Duration // how late a timer may fire; 0 for no limit
	blind             bool          // nodes do not look at the store's clock
	ignoresComplaints bool          // complaints of the server do not end it early
	mutate            func(address string) error
	logf              func(format string, args ...any)

	address string
	ledger  *ledger
	nodes   []*process
	r       *rand.Rand
	lives   uint64
	began   time.Time
	heard   int64          // bytes of the server's log that were read
	done    map[string]int // how often each fault was injected
	later   sync.WaitGroup // scheduled actions

	server sync.Mutex // held to crash the server, or to keep it up
}

// nodes is the number of nodes.
const nodes = 3

// run creates a city, runs the storm and returns the broken guarantees. The error is a
// failure of the harness itself.
func (s *storm) run(ctx context.Context) (broken []string, err error) {
	name := fmt.Sprintf("storm_%d_%d", s.seed, time.Now().UnixNano())
	if err := pgtest.Exec(s.cluster.Address("postgres"), "create database "+name); err != nil {
		return nil, err
	}
	s.address = s.cluster.Address(name)
	if err := createCity(ctx, s.address, s.cases); err != nil {
		return nil, fmt.Errorf("the city: %w", err)
	}
	if s.mutate != nil {
		if err := s.mutate(s.address); err != nil {
			return nil, err
		}
	}
	if s.heard, err = s.logSize(); err != nil {
		return nil, err
	}
	s.ledger, s.done, s.began = newLedger(), map[string]int{}, time.Now()
	s.r = rand.New(rand.NewPCG(s.seed, 0))
	defer s.close()
	for i := range nodes {
		proxy, err := pgtest.NewProxy(s.address)
		if err != nil {
			return nil, err
		}
		p := &process{name: fmt.Sprint("n", i), proxy: proxy, ledger: s.ledger, lease: s.lease, blind: s.blind}
		s.nodes = append(s.nodes, p)
		if err := s.startNode(p); err != nil {
			return nil, err
		}
	}
	if err := s.injectFaults(ctx); err != nil {
		return nil, err
	}
	s.recoverAndStop(ctx)
	s.logf("seed %d: %v; said %v; %d connections cut", s.seed, s.done, s.ledger.said, s.cuts())
	if faults := s.ledger.broken(); len(faults) > 0 {
		return faults, nil
	}
	if err := s.crash(0); err != nil {
		return nil, err
	}
	if err := s.check(ctx); err != nil {
		return nil, err
	}
	if err := s.checkServerLog(); err != nil {
		return nil, err
	}
	return s.ledger.broken(), nil
}

// startNode starts a node, each time with another seed.
func (s *storm) startNode(p *process) error {
	s.lives++
	return p.start(s.seed*1000 + s.lives)
}

// close kills the nodes, closes their proxies and drops the database.
func (s *storm) close() {
	for _, p := range s.nodes {
		p.kill()
		_ = p.proxy.Close()
	}
	u, err := url.Parse(s.address)
	if err == nil {
		err = pgtest.Exec(s.cluster.Address("postgres"), "drop database "+u.Path[1:]+" with (force)")
	}
	if err != nil {
		s.logf("drop: %v", err)
	}
}

func (s *storm) cuts() (n int) {
	for _, p := range s.nodes {
		n += p.proxy.Cuts()
	}
	return n
}

// crash stops the server in immediate mode, and restarts it a while later.
func (s *storm) crash(down time.Duration) error {
	s.server.Lock()
	defer s.server.Unlock()
	if err := s.cluster.Crash(); err != nil {
		return err
	}
	time.Sleep(down)
	return s.cluster.Start()
}

// direct opens the store without a proxy, once the server is up.
func (s *storm) direct(ctx context.Context) (*postgres.Store, error) {
	s.server.Lock()
	defer s.server.Unlock()
	return postgres.Open(ctx, postgres.Config{URL: s.address, Conns: 4})
}

// stealLeases ends the leases of all districts early, as if their owners had been paused for long. It then takes the
// leases as another node would, and holds them for the duration keep without working. Any later write under an old
// fence breaks a guarantee.
func (s *storm) stealLeases(ctx context.Context, keep time.Duration) error {
	st, err := s.direct(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	s.server.Lock()
	defer s.server.Unlock()
	me := uuid.New()
	got := map[string]int64{}
	for _, d := range districts { // one by one, because commits lock several in a fixed order
		if err := pgtest.Exec(s.address, `update motcua.district set lease_until = clock_timestamp() where name = $1`, d); err != nil {
			s.ledger.fault("the lease of %s cannot be ended: %v", d, err) // a deadlock with a commit
			return nil
		}
		if fence, err := st.Lease(ctx, d, me, keep); err == nil { // else its owner was faster
			got[d] = fence
		}
	}
	all, err := st.Districts(ctx)
	if err != nil {
		return err
	}
	for _, d := range all {
		if fence := got[d.Name]; fence != 0 {
			s.ledger.granted(grant{district: d.Name, fence: fence, log: d.Log})
		}
	}
	return nil
}

var _ store.WallClock = (*postgres.Store)(nil) // nodes go by the server's clock
