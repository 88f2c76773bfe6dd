package postgres

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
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
	// standbyMemory is how long the alert about a missing standby lasts after the last one has gone.
	standbyMemory = 24 * time.Hour
	// probeInterval is how often a server with a synchronous standby gets an empty commit, the probe.
	probeInterval = 10 * time.Second
	// probeWait is how long Alerts waits for a probe.
	probeWait = 200 * time.Millisecond
)

// watch is what [Store.Alerts] remembers between its calls.
type watch struct {
	mu        sync.Mutex
	firstSeen map[string]time.Time // of the problems that have no start time, by the key of alertList.addTimed
	probedAt  time.Time            // when the last probe was committed
	standbyAt time.Time            // when a standby was last seen connected

	isStandbyUnreachable atomic.Bool // as last seen; it needs no lock
}

// Alerts lists the problems of the server that stop writes, endanger them or slow them down: a synchronous standby
// that does not answer or is missing, a district that another session keeps locked, a password that expires, whatever
// blocks vacuum, and on Citus the workers that do not answer or have unsafe settings. With an error it returns those
// that it has found so far.
//
// Call it every few seconds, because some problems are timed from the first call that saw them. If commits need a
// standby and no commit is waiting, it commits an empty message at most every ten seconds, about 100 bytes of WAL, so
// that an idle server detects a failure too. Once it has seen a commit wait for more than five seconds, the store
// refuses writes until that wait is over.
//
// Unless the store borrows its connections from a pool, Alerts also asks all hosts of the URL for their timelines, and
// moves the store to a later one.
//
// On Citus it finds no locked district; the engine does, at the first write.
func (s *Store) Alerts(ctx context.Context) ([]adminview.Alert, error) {
	s.watch.mu.Lock()
	defer s.watch.mu.Unlock()
	alerts := &alertList{now: s.wall(), seenBefore: s.watch.firstSeen, seenNow: map[string]time.Time{}}

	// primary is nil if the store borrows its connections from a pool, and so has no hosts to choose among.
	if primary := s.connector.primary; primary != nil {
		_ = primary.askAll(ctx, s.connector.hosts) // if no host may be used, the next statement says why
	}

	if err := s.addStandbyAlerts(ctx, alerts); err != nil {
		return alerts.all, err
	}
	if err := s.addLockAlerts(ctx, alerts); err != nil {
		return alerts.all, err
	}
	if err := s.addWorkerAlerts(ctx, alerts); err != nil {
		return alerts.all, err
	}

	// Every check that uses addTimed has succeeded, so a problem that was not seen again is over.
	s.watch.firstSeen = alerts.seenNow

	if err := s.addWorkerStandbyAlerts(ctx, alerts); err != nil {
		return alerts.all, err
	}
	if err := s.addPasswordAlerts(ctx, alerts); err != nil {
		return alerts.all, err
	}
	err := s.addVacuumAlerts(ctx, alerts)
	return alerts.all, err
}

// alertList collects the alerts of one call of [Store.Alerts].
type alertList struct {
	all []adminview.Alert
	now time.Time

	// seenBefore and seenNow say when each problem was first seen. They hold the problems of the previous call, and
	// those of this one.
	seenBefore, seenNow map[string]time.Time
}

func (l *alertList) add(alert adminview.Alert) { l.all = append(l.all, alert) }

// addTimed adds an alert for a problem that has no start time of its own. alert.Left is the whole grace period, which
// runs from the first call that saw the problem. key identifies the problem from one call to the next.
func (l *alertList) addTimed(alert adminview.Alert, key string) {
	since, ok := l.seenBefore[key]
	if !ok {
		since = l.now
	}
	l.seenNow[key] = since

	alert.Left -= l.now.Sub(since)
	l.add(alert)
}

// addStandbyAlerts reports a synchronous standby that does not answer, and a server whose commits wait for no standby
// although it has or recently had one. The caller holds s.watch.mu.
func (s *Store) addStandbyAlerts(ctx context.Context, alerts *alertList) error {
	current, err := s.readServer(ctx)
	if err != nil {
		return err
	}

	waited, err := s.waitForStandby(ctx, current, alerts.now)
	if err != nil {
		return err
	}
	// A commit waits briefly for a healthy standby too, so the alert is due only once the wait has used up stallGrace.
	if waited > 0 {
		alerts.add(adminview.Alert{
			What:   "write_standby",
			Left:   stallGrace - waited,
			Cause:  standbyUnreachable,
			Remedy: standbyRemedy,
		})
	}

	// A server that runs alone is not expected to have a standby, unless it had one until recently.
	if current.standbys > 0 {
		s.watch.standbyAt = alerts.now
	}
	expectsStandby := alerts.now.Sub(s.watch.standbyAt) < standbyMemory
	if expectsStandby && !current.waitsForStandby {
		alerts.addTimed(noSynchronousStandby, "standby")
	}
	return nil
}

// addLockAlerts reports the districts whose rows are locked. On Citus it finds none.
func (s *Store) addLockAlerts(ctx context.Context, alerts *alertList) error {
	// The statement matches the rows of districts with the locks of one server. On Citus the rows are on the workers,
	// whose locks the coordinator does not list.
	if s.distributed {
		return nil
	}

	var locks []struct {
		Name, XID string
		PID       int64
	}
	if err := s.all(ctx, &locks, sqlLockedDistricts); err != nil {
		return err
	}

	// Every commit locks its district briefly. The key names the transaction, so only one that lasts uses up the grace.
	for _, lock := range locks {
		holder := fmt.Errorf("the backend with pid %d holds the lock", lock.PID)
		alerts.addTimed(adminview.LockAlert(lock.Name, stallGrace, holder), "lock "+lock.Name+" "+lock.XID)
	}
	return nil
}

// addWorkerAlerts reports the findings of [Store.CheckWorkers].
func (s *Store) addWorkerAlerts(ctx context.Context, alerts *alertList) error {
	findings, err := s.CheckWorkers(ctx)
	if err != nil {
		return err
	}

	for _, finding := range findings {
		alert := noSynchronousStandby // the only finding without Alarm
		if finding.Alarm {
			alert = adminview.Alert{
				What:   "worker",
				Left:   stallGrace,
				Cause:  i18n.T("A Citus worker has a problem: %v.", finding.Why),
				Remedy: followTheLog,
			}
		}
		alert.Err = errors.New(finding.Text().EN)
		alerts.addTimed(alert, finding.Name)
	}
	return nil
}

// addWorkerStandbyAlerts reports the workers of Citus on which a commit waits for a standby.
func (s *Store) addWorkerStandbyAlerts(ctx context.Context, alerts *alertList) error {
	answers, err := askWorkers[standbyWait](ctx, s, sqlWorkerWait)
	if err != nil {
		return err
	}

	for _, answer := range answers {
		if waited := answer.value.duration(); waited > 0 {
			alerts.add(adminview.Alert{
				What:   "worker",
				Left:   stallGrace - waited,
				Cause:  i18n.T("The synchronous standby of a Citus worker does not answer."),
				Remedy: standbyRemedy,
				Err:    errors.New(answer.host),
			})
		}
	}
	return nil
}

// addPasswordAlerts reports when the password of the role that logged in expires, if it ever does.
func (s *Store) addPasswordAlerts(ctx context.Context, alerts *alertList) error {
	var expiries []time.Time
	if err := s.all(ctx, &expiries, sqlPasswordEnd); err != nil {
		return err
	}

	for _, expiry := range expiries {
		date := expiry.Local().Format(time.DateOnly)
		alerts.add(adminview.Alert{
			What:   "password",
			Left:   expiry.Sub(alerts.now) - passwordNotice,
			Cause:  i18n.T("The server's password for PostgreSQL is valid only until %s.", date),
			Remedy: i18n.T("The operator should extend the password with «alter role … valid until»."),
		})
	}
	return nil
}

// addVacuumAlerts reports whatever blocks vacuum.
func (s *Store) addVacuumAlerts(ctx context.Context, alerts *alertList) error {
	findings, err := s.Health(ctx)
	if err != nil {
		return err
	}

	for _, finding := range findings {
		if finding.held > 0 { // Health also reports a missing privilege, which blocks nothing
			alerts.add(adminview.Alert{
				What:   "vacuum",
				Left:   vacuumGrace - finding.held,
				Cause:  i18n.T("PostgreSQL cannot remove dead rows, and is getting slower."),
				Remedy: followTheLog,
				Err:    errors.New(finding.Text().EN),
			})
		}
	}
	return nil
}

// waitForStandby returns how long the oldest commit has waited for a standby. If none waits, it starts one when a probe
// is due. So an unreachable standby costs one connection of the server, and no more. The caller holds s.watch.mu.
func (s *Store) waitForStandby(ctx context.Context, current server, now time.Time) (time.Duration, error) {
	if !current.waitsForStandby {
		return 0, nil
	}

	waited, err := s.readStandbyWait(ctx)
	if err != nil {
		return 0, err
	}

	isProbeDue := now.Sub(s.watch.probedAt) >= probeInterval
	if waited == 0 && isProbeDue {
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
	var wait standbyWait
	err := s.read(ctx, sqlStandbyWait, nil, func() error {
		tx, err := s.db.BeginTxx(ctx, nil)
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback() }() // undoes the switch of role

		// The query runs as the role that logged in, because that role may see what its own sessions wait for.
		if _, err := tx.ExecContext(ctx, sqlAsLogin); err != nil {
			return err
		}
		return tx.GetContext(ctx, &wait, sqlStandbyWait)
	})
	if err != nil {
		return 0, err
	}

	waited := wait.duration()
	s.watch.isStandbyUnreachable.Store(waited > standbyTimeout)
	return waited, nil
}

// checkStandby refuses a write while the standby is known to be unreachable. Each write that waits for it keeps a
// process of the server, even after its connection is closed, so a province would soon leave none for reading.
func (s *Store) checkStandby(ctx context.Context) error {
	if !s.watch.isStandbyUnreachable.Load() {
		return nil
	}

	// The standby may have come back since it was last checked.
	waited, err := s.readStandbyWait(ctx)
	if err != nil {
		return err
	}
	if waited > standbyTimeout {
		return fmt.Errorf("%w: the synchronous standby does not answer", store.ErrUnavailable)
	}
	return nil
}

var (
	standbyUnreachable = i18n.T("Nothing can be saved, because the database's synchronous standby does not answer.")
	standbyRemedy      = i18n.T("The operator should restore the standby or its network connection.")
	followTheLog       = i18n.T("The operator should read the server log, which says what to fix.")

	noSynchronousStandby = adminview.Alert{
		What: "standby", Left: standbyGrace,
		Cause:  i18n.T("No standby of the database is synchronous, so a failover can lose acknowledged work."),
		Remedy: i18n.T("The operator should set synchronous_standby_names once a standby has caught up."),
	}
)
