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
	"github.com/motcua/motcua/engine/view/adminview"
)

// Grace periods for [Store.Alerts]. Each says how long a database problem may last before an operator must act.
// stallGrace is for problems that block writes, standbyGrace for a missing synchronous standby, and vacuumGrace for
// anything that keeps vacuum from removing dead rows.
const (
	stallGrace   = 20 * time.Second // a commit waits for a standby, a district is locked, or a Citus worker has failed
	standbyGrace = 5 * time.Minute
	vacuumGrace  = 30 * time.Minute
)

// passwordNotice is how far in advance the operator is warned that the database password will expire.
const passwordNotice = 14 * 24 * time.Hour

const (
	// standbyTimeout is how long a commit may wait for a synchronous standby before the store refuses further writes.
	standbyTimeout = 5 * time.Second
	// standbyMemory is how long Alerts keeps expecting a standby after it last saw one connected.
	standbyMemory = 24 * time.Hour
	// probeInterval is the minimum time between probes. A probe is an empty commit that tests whether the synchronous
	// standby responds.
	probeInterval = 10 * time.Second
	// probeWait is how long Alerts waits for a probe to commit.
	probeWait = 200 * time.Millisecond
)

// watch holds the state that [Store.Alerts] keeps from one call to the next.
type watch struct {
	mu        sync.Mutex
	firstSeen map[string]time.Time // when each current problem was first seen; see alertList.addTimed
	probedAt  time.Time            // when the last test commit was sent; see probeStandby
	standbyAt time.Time            // when a standby was last seen connected

	isStandbyUnreachable atomic.Bool // set by readStandbyWait; not guarded by mu
}

// Alerts checks the database server, and returns an alert for each problem that stops, endangers or slows down writes:
//
//   - A synchronous standby does not respond, or is missing.
//   - A session keeps a district locked. Alerts cannot detect this on Citus, where the engine reports the lock at its
//     next write.
//   - The database password is going to expire.
//   - Something keeps vacuum from removing dead rows.
//   - A Citus worker does not respond, or has unsafe settings.
//
// Call Alerts every few seconds, because some problems are timed from the first call that saw them. If it returns an
// error, it also returns the alerts found so far.
//
// Alerts has side effects. To test a synchronous standby even on an idle server, it commits an empty message (about 100
// bytes of WAL) at most every ten seconds. If it sees a commit wait for a standby for more than five seconds, the store
// refuses writes until that wait is over. If Config.URL lists several hosts, Alerts also checks whether another host
// has been promoted, and switches the store to that host.
func (s *Store) Alerts(ctx context.Context) ([]adminview.Alert, error) {
	s.watch.mu.Lock()
	defer s.watch.mu.Unlock()
	alerts := &alertList{now: s.wall(), seenBefore: s.watch.firstSeen, seenNow: map[string]time.Time{}}

	// Look for a failover. primary is nil if the store uses Config.DB, and so has no hosts to choose from.
	if primary := s.connector.primary; primary != nil {
		_ = primary.askAll(ctx, s.connector.hosts) // if no host is usable, the next statement reports why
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

	// Every check that uses addTimed has now succeeded, so forget the problems that were not seen again.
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

	// seenBefore and seenNow map each problem's key to the time when the problem was first seen. seenBefore has the
	// problems of the previous call of Alerts, and seenNow has the problems of this call.
	seenBefore, seenNow map[string]time.Time
}

func (l *alertList) add(alert adminview.Alert) { l.all = append(l.all, alert) }

// addTimed adds an alert for a problem whose start time the database does not report. The problem is instead timed from
// the first call of [Store.Alerts] that saw it, and key identifies the problem across calls.
//
// Set alert.Left to the problem's whole grace period. addTimed subtracts the time that has elapsed.
func (l *alertList) addTimed(alert adminview.Alert, key string) {
	since, ok := l.seenBefore[key]
	if !ok {
		since = l.now
	}
	l.seenNow[key] = since

	alert.Left -= l.now.Sub(since)
	l.add(alert)
}

// addStandbyAlerts adds alerts for two problems with replication:
//
//   - A commit is waiting for the synchronous standby, which may have failed.
//   - The server has a standby, or recently had one, but commits do not wait for it. A failover could then lose
//     commits.
//
// The caller must hold s.watch.mu.
func (s *Store) addStandbyAlerts(ctx context.Context, alerts *alertList) error {
	current, err := s.readServer(ctx)
	if err != nil {
		return err
	}

	waited, err := s.probeStandby(ctx, current, alerts.now)
	if err != nil {
		return err
	}
	// Commits also wait briefly for a healthy standby, so the alert calls for action only after stallGrace.
	if waited > 0 {
		alerts.add(adminview.Alert{
			What:   "write_standby",
			Left:   stallGrace - waited,
			Cause:  standbyUnreachable,
			Remedy: standbyRemedy,
		})
	}

	// Do not expect a standby on a standalone server, unless a standby was connected recently.
	if current.standbys > 0 {
		s.watch.standbyAt = alerts.now
	}
	expectsStandby := alerts.now.Sub(s.watch.standbyAt) < standbyMemory
	if expectsStandby && !current.waitsForStandby {
		alerts.addTimed(noSynchronousStandby, "standby")
	}
	return nil
}

// addLockAlerts adds an alert for each district whose row is locked by a transaction, which blocks other writes to the
// district. It adds nothing on Citus.
func (s *Store) addLockAlerts(ctx context.Context, alerts *alertList) error {
	// The query joins the district table with the server's own locks. On Citus the rows are on the workers, and the
	// coordinator does not list their locks.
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

	// Every commit locks its district briefly. Include the transaction id in the key, so that the alert becomes due
	// only if a single transaction holds the lock for all of stallGrace.
	for _, lock := range locks {
		holder := fmt.Errorf("the backend with pid %d holds the lock", lock.PID)
		alerts.addTimed(adminview.LockAlert(lock.Name, stallGrace, holder), "lock "+lock.Name+" "+lock.XID)
	}
	return nil
}

// addWorkerAlerts adds an alert for each problem that [Store.CheckWorkers] finds on a Citus worker.
func (s *Store) addWorkerAlerts(ctx context.Context, alerts *alertList) error {
	findings, err := s.CheckWorkers(ctx)
	if err != nil {
		return err
	}

	for _, finding := range findings {
		alert := noSynchronousStandby // the only problem that CheckWorkers reports without Alarm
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

// addWorkerStandbyAlerts adds an alert for each Citus worker on which a commit is waiting for the worker's synchronous
// standby.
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

// addPasswordAlerts adds an alert if the password with which the store logs in to PostgreSQL has an expiry date. The
// alert's Left field is the time until an operator must act, which is two weeks (passwordNotice) before that date.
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
			Remedy: i18n.T("The operator should extend the password with “alter role … valid until”."),
		})
	}
	return nil
}

// addVacuumAlerts adds an alert for each problem found by [Store.Health] that keeps PostgreSQL's vacuum from removing
// dead rows, such as a session with an old snapshot.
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

// probeStandby measures how long the oldest pending commit has been waiting for a synchronous standby. It returns 0
// if no commit is waiting. The caller must hold s.watch.mu.
//
// An idle server has no commits that would reveal a failed standby, so probeStandby also sends an empty commit as a
// probe, at most once per probeInterval. It sends none while a commit is waiting, so that stuck probes tie up at most
// one server connection.
func (s *Store) probeStandby(ctx context.Context, current server, now time.Time) (time.Duration, error) {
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
		_, _ = call[string](ctx, s, sqlProbe) // if the probe gets stuck, the next call sees it waiting
	}
	return waited, nil
}

// standbyWait is the result of sqlStandbyWait. Since is the start of the oldest statement that is waiting for a
// synchronous standby, and Now is the server's time. The two are equal if nothing is waiting.
type standbyWait struct{ Since, Now time.Time }

func (w standbyWait) duration() time.Duration { return max(0, w.Now.Sub(w.Since)) }

// readStandbyWait returns how long the oldest pending commit has been waiting for a synchronous standby, or 0 if no
// commit is waiting. It also records whether the wait exceeds standbyTimeout, in which case checkStandby refuses
// further writes.
func (s *Store) readStandbyWait(ctx context.Context) (time.Duration, error) {
	var wait standbyWait
	err := s.read(ctx, sqlStandbyWait, nil, func() error {
		tx, err := s.db.BeginTxx(ctx, nil)
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback() }() // also undoes the role switch

		// Switch to the database role that the store logged in as. That role may see what the store's other sessions
		// are waiting for.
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

// checkStandby returns an ErrUnavailable while the synchronous standby is known to be unreachable. It is called before
// each write.
//
// A write that waits for the standby occupies a server process, even after its connection is closed. Without this
// check, waiting writes would soon use up the server's connections, and reads would fail too.
func (s *Store) checkStandby(ctx context.Context) error {
	if !s.watch.isStandbyUnreachable.Load() {
		return nil
	}

	// Check again, because the standby may have come back.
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
