package postgres

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// How long each problem may last before somebody must act.
const (
	stallGrace   = 20 * time.Second // a commit that waits for a standby, a locked district, a worker at fault
	standbyGrace = 5 * time.Minute  // no standby is synchronous
	vacuumGrace  = 30 * time.Minute
)

// passwordNotice is how long before the password of the database's role expires somebody must act.
const passwordNotice = 14 * 24 * time.Hour

const (
	// standbyTimeout is how long a commit may wait for a standby before further writes are refused.
	standbyTimeout = 5 * time.Second
	// standbyMemory is how long a standby that has gone is missed.
	standbyMemory = 24 * time.Hour
	// probeInterval is how often a server with a synchronous standby gets a commit, and probeWait how long Alerts waits for it.
	probeInterval = 10 * time.Second
	probeWait     = 200 * time.Millisecond
)

// watch is what [Store.Alerts] remembers between its calls.
type watch struct {
	mu                  sync.Mutex
	firstSeen           map[string]time.Time // of the troubles that have no start time, by a key
	probedAt, standbyAt time.Time

	isStandbyUnreachable atomic.Bool // as last seen; it needs no lock
}

// Alerts lists the problems of the server that stop writes, endanger them or slow them down: a synchronous standby
// that does not answer or is missing, a district that another session keeps locked, a password that expires, whatever
// blocks vacuum, and on Citus the workers that do not answer or have unsafe settings. With an error it returns those
// that it has found so far.
//
// Call it every few seconds, because most problems are timed from the first call that saw them. If commits wait for a
// standby, it commits an empty message every ten seconds, about 100 bytes of WAL, so that an idle server detects a
// failure too. While that standby is unresponsive, the store then refuses writes at once.
//
// It also asks all hosts of the URL for their timelines, and moves the store to a later one.
//
// Alerts writes nothing else. On Citus it finds no locked district; the engine does, at the first write.
func (s *Store) Alerts(ctx context.Context) (all []view.Alert, err error) {
	s.watch.mu.Lock()
	defer s.watch.mu.Unlock()
	now, seen := s.wall(), map[string]time.Time{}
	// addTimed adds an alert whose Left is its grace. key identifies the trouble from one call to the next.
	addTimed := func(a view.Alert, key string) {
		since, ok := s.watch.firstSeen[key]
		if !ok {
			since = now
		}
		seen[key], a.Left = since, a.Left-now.Sub(since)
		all = append(all, a)
	}

	if c := s.connector; c.primary != nil {
		_ = c.primary.askAll(ctx, c.hosts) // if no host may be used, the next statement says why
	}
	v, err := s.readServer(ctx)
	if err != nil {
		return nil, err
	}
	waited, err := s.waitForStandby(ctx, v, now)
	if err != nil {
		return nil, err
	}
	if waited > 0 {
		all = append(all, view.Alert{What: "write_standby", Left: stallGrace - waited, Cause: standbyUnreachable, Remedy: standbyRemedy})
	}
	if v.standbys > 0 {
		s.watch.standbyAt = now
	}
	if !v.waitsForStandby && now.Sub(s.watch.standbyAt) < standbyMemory {
		addTimed(noSynchronousStandby, "standby")
	}

	var locks []struct {
		Name, XID string
		PID       int64
	}
	if !s.distributed {
		if err := s.all(ctx, &locks, sqlLockedDistricts); err != nil {
			return all, err
		}
	}
	for _, l := range locks {
		addTimed(view.LockAlert(l.Name, stallGrace, fmt.Errorf("the backend with pid %d holds the lock", l.PID)), "lock "+l.Name+" "+l.XID)
	}

	workers, err := s.CheckWorkers(ctx)
	if err != nil {
		return all, err
	}
	for _, w := range workers {
		a := noSynchronousStandby
		if w.Alarm {
			a = view.Alert{What: "worker", Left: stallGrace, Remedy: followTheLog, Cause: i18n.T("A worker of Citus is at fault: %v.", w.Why)}
		}
		a.Err = errors.New(w.Text().EN)
		addTimed(a, w.Name)
	}
	s.watch.firstSeen = seen
	waits, err := askWorkers[standbyWait](ctx, s, sqlWorkerWait)
	if err != nil {
		return all, err
	}
	for _, w := range waits {
		if waited := w.value.duration(); waited > 0 {
			all = append(all, view.Alert{
				What: "worker", Left: stallGrace - waited, Remedy: standbyRemedy, Err: errors.New(w.host),
				Cause: i18n.T("The synchronous standby of a Citus worker does not answer."),
			})
		}
	}

	var passwordEnds []time.Time
	if err := s.all(ctx, &passwordEnds, sqlPasswordEnd); err != nil {
		return all, err
	}
	for _, end := range passwordEnds {
		all = append(all, view.Alert{
			What: "password", Left: end.Sub(now) - passwordNotice,
			Cause:  i18n.T("The server's password for PostgreSQL is valid only until %s.", end.Local().Format(time.DateOnly)),
			Remedy: i18n.T("The operator extends it with alter role … valid until."),
		})
	}

	blockers, err := s.Health(ctx)
	for _, b := range blockers {
		if b.held > 0 {
			all = append(all, view.Alert{
				What: "vacuum", Left: vacuumGrace - b.held, Remedy: followTheLog, Err: errors.New(b.Text().EN),
				Cause: i18n.T("PostgreSQL cannot remove dead rows, and is getting slower."),
			})
		}
	}
	return all, err
}

// waitForStandby returns how long the oldest commit has waited for a standby. If none waits, it starts one when a probe
// is due. So an unreachable standby costs one connection of the server, and no more. The caller holds s.watch.mu.
func (s *Store) waitForStandby(ctx context.Context, v server, now time.Time) (time.Duration, error) {
	if !v.waitsForStandby {
		return 0, nil
	}
	waited, err := s.readStandbyWait(ctx)
	if err != nil {
		return waited, err
	}
	if waited == 0 && now.Sub(s.watch.probedAt) >= probeInterval {
		s.watch.probedAt = now
		ctx, cancel := context.WithTimeout(ctx, probeWait)
		defer cancel()
		_, _ = call[string](ctx, s, sqlProbe) // if it waits, the next call sees that
	}
	return waited, nil
}

// standbyWait is the result of sqlStandbyWait. Its times are equal if no commit waits.
type standbyWait struct{ Since, Now time.Time }

func (w standbyWait) duration() time.Duration { return max(0, w.Now.Sub(w.Since)) }

// readStandbyWait returns how long the oldest commit has waited for a standby, and notes whether that is too long.
func (s *Store) readStandbyWait(ctx context.Context) (time.Duration, error) {
	var w standbyWait
	err := s.read(ctx, sqlStandbyWait, nil, func() error {
		t, err := s.db.BeginTxx(ctx, nil)
		if err != nil {
			return err
		}
		defer func() { _ = t.Rollback() }() // undoes the switch of role
		if _, err := t.ExecContext(ctx, sqlAsLogin); err != nil {
			return err
		}
		return t.GetContext(ctx, &w, sqlStandbyWait)
	})
	if err != nil {
		return 0, err
	}
	s.watch.isStandbyUnreachable.Store(w.duration() > standbyTimeout)
	return w.duration(), nil
}

// checkStandby refuses a write while the standby is known to be unreachable. Each write that waits for it keeps a process of
// the server, even after its connection is closed, so a province would soon leave none for reading.
func (s *Store) checkStandby(ctx context.Context) error {
	if !s.watch.isStandbyUnreachable.Load() {
		return nil
	}
	if waited, err := s.readStandbyWait(ctx); err != nil || waited <= standbyTimeout {
		return err
	}
	return fmt.Errorf("%w: the synchronous standby does not answer", store.ErrUnavailable)
}

var (
	standbyUnreachable = i18n.T("Nothing can be saved, because the database's synchronous standby does not answer.")
	standbyRemedy      = i18n.T("The operator restores the standby or its network.")
	followTheLog       = i18n.T("The server's operator reads the server log, which names what to fix.")

	noSynchronousStandby = view.Alert{
		What: "standby", Left: standbyGrace,
		Cause:  i18n.T("No standby of the database is synchronous, so a failover can lose acknowledged work."),
		Remedy: i18n.T("The operator sets synchronous_standby_names once a standby has caught up."),
	}
)
