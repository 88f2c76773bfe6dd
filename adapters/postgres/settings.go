package postgres

import (
	"context"
	"database/sql/driver"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Setting describes one problem with the database server. The problem is usually a configuration setting whose Value
// differs from the Wanted value, but can also be a condition such as a Citus worker that does not respond. The field
// Why explains the consequences.
type Setting struct {
	Name, Value, Wanted string
	Why                 i18n.Text
	// Alarm marks an urgent problem, which gets worse the longer it lasts.
	Alarm bool

	held time.Duration // how long the problem has blocked vacuum, or 0
}

// Text returns a translatable message that gives the setting's current value, its expected value, and why the
// difference matters.
func (s Setting) Text() i18n.Text {
	return i18n.T("%s = %s, expected %s: %s", s.Name, s.Value, s.Wanted, s.Why)
}

// SettingsError is returned when the store refuses a server because of its settings, for example because they could
// lose or corrupt acknowledged commits. The store checks the settings in [Open] and on every new connection. Set
// Config.Unsafe to accept such a server.
type SettingsError struct{ Settings []Setting }

func (e *SettingsError) Error() string { return e.Text().EN }

// Is reports whether target is [store.ErrUnavailable]. The error counts as unavailability because it can also occur in
// a running store, after the server has been restarted with different settings.
func (e *SettingsError) Is(target error) bool { return target == store.ErrUnavailable }

// Text returns a translatable message that lists each offending setting with its value, the wanted value and the
// reason.
func (e *SettingsError) Text() i18n.Text {
	var texts []i18n.Text
	for _, s := range e.Settings {
		texts = append(texts, s.Text())
	}
	return i18n.T("the PostgreSQL server does not meet the requirements: %s", i18n.Join(texts, "; "))
}

// facts maps names to values that were read from the server, such as "fsync" to "on". See readFacts.
type facts map[string]string

// readFacts runs a query on a raw driver connection, and returns its rows as a map. Each row must have two text
// columns, a name and a value. Rows whose value is NULL are omitted.
func readFacts(ctx context.Context, conn driver.QueryerContext, statement string) (facts, error) {
	rows, err := conn.QueryContext(ctx, statement, nil)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	found := facts{}
	row := make([]driver.Value, 2)
	for {
		err := rows.Next(row)
		if err == io.EOF { //nolint:errorlint // a wrapped EOF is a lost connection, not the last row
			return found, nil
		}
		if err != nil {
			return nil, err
		}

		// A value can be NULL, for example for the settings of a missing table. Use %s, because a driver may return
		// text as a string or as a []byte.
		if value := row[1]; value != nil {
			name := fmt.Sprintf("%s", row[0])
			found[name] = fmt.Sprintf("%s", value)
		}
	}
}

// rule is a requirement on one setting of the database server, such as that fsync must be on.
//
// The ok function reports whether the setting's value is acceptable. It also receives the other settings, because some
// requirements depend on them. The fields "wanted" and "why" supply the expected value and the explanation for the
// error message.
type rule struct {
	name, wanted string
	ok           func(value string, f facts) bool
	warn         bool // a violation only causes a warning, and does not fail Open
	why          i18n.Text
}

func equals(wanted string) func(string, facts) bool {
	return func(value string, _ facts) bool { return value == wanted }
}

func noneOf(bad ...string) func(string, facts) bool {
	return func(value string, _ facts) bool { return !slices.Contains(bad, value) }
}

func integer(fits func(int64) bool) func(string, facts) bool {
	return func(value string, _ facts) bool {
		var n int64
		if _, err := fmt.Sscan(value, &n); err != nil {
			return false
		}
		return fits(n)
	}
}

// isDurableCommit reports whether value is a safe setting for synchronous_commit. The value "off" is never safe. The
// value "local" does not wait for standbys, so it is safe only if the server's other settings name no synchronous
// standby.
func isDurableCommit(value string, all facts) bool {
	if value == "local" {
		return all["synchronous_standby_names"] == ""
	}
	return value != "off"
}

func isZeroUnlessCitus(value string, all facts) bool { return value == "0" || all["citus"] == "true" }

func isTrueIfCitus(value string, all facts) bool { return value == "true" || all["citus"] != "true" }

var rules = []rule{
	{
		name: "server_version_num", wanted: "150000", ok: integer(func(n int64) bool { return n >= 150000 }),
		why: i18n.T("motcua is not tested with older versions of PostgreSQL"),
	},
	{
		name: "server_version_num", wanted: "15 … 18", warn: true, ok: integer(func(n int64) bool { return n < 190000 }),
		why: i18n.T("motcua is not tested with this newer version of PostgreSQL"),
	},
	{
		name: "fsync", wanted: "on", ok: equals("on"),
		why: i18n.T("a power cut would lose acknowledged commits"),
	},
	{
		name: "full_page_writes", wanted: "on", ok: equals("on"),
		why: i18n.T("a power cut could leave a data page half written"),
	},
	{
		name: "synchronous_commit", wanted: "on", ok: isDurableCommit,
		why: i18n.T("a commit would be acknowledged before it is on disk"),
	},
	{
		name: "synchronous_commit of a role", wanted: "on", ok: noneOf("off", "local"),
		why: i18n.T("a role or database overrides synchronous_commit, so acknowledged commits could be lost"),
	},
	{
		name: "default_transaction_isolation", wanted: "read committed", ok: equals("read committed"),
		why: i18n.T("the SQL function that saves motcua's data needs the isolation level read committed"),
	},
	{
		name: "pg_is_in_recovery", wanted: "false", ok: equals("false"),
		why: i18n.T("the server is a read-only standby"),
	},
	{
		name: "default_transaction_read_only", wanted: "off", ok: equals("off"),
		why: i18n.T("transactions are read-only, so nothing can be saved"),
	},
	{
		name: "TimeZone", wanted: "UTC", ok: equals("UTC"),
		why: i18n.T("all times are stored in UTC"),
	},
	{
		name: "server_encoding", wanted: "UTF8", ok: equals("UTF8"),
		why: i18n.T("Vietnamese names need UTF8"),
	},
	{
		name: "max_prepared_transactions", wanted: "0", ok: isZeroUnlessCitus,
		why: i18n.T("a forgotten prepared transaction would hold its locks forever; set this to 0, and do not preload Citus, which raises the setting"),
	},
	{
		name: "login of the role", wanted: "true", ok: isTrueIfCitus,
		why: i18n.T("Citus connects to its workers as this role; run alter role motcua_app login"),
	},
	{
		name: "autovacuum", wanted: "on", ok: equals("on"),
		why: i18n.T("tables would grow without limit"),
	},
	{
		name: "track_counts", wanted: "on", ok: equals("on"),
		why: i18n.T("autovacuum needs these statistics"),
	},
	{
		name: "superuser", wanted: "false", ok: equals("false"),
		why: i18n.T("the application must not be a superuser"),
	},
	{
		name: "bypassrls", wanted: "false", ok: equals("false"),
		why: i18n.T("the application must not bypass row level security"),
	},
	{
		name: "owner of the tables", wanted: "false", ok: equals("false"),
		why: i18n.T("the application must not own the tables"),
	},
	{
		name: "UPDATE, journal", wanted: "denied", ok: equals("denied"),
		why: i18n.T("the journal is append-only and written only by the commit function"),
	},
	{
		name: "DELETE, journal", wanted: "denied", ok: equals("denied"),
		why: i18n.T("the journal is append-only and written only by the commit function"),
	},
	{
		name: "autovacuum_naptime", wanted: "10s", warn: true, ok: integer(func(n int64) bool { return n <= 10 }),
		why: i18n.T("indexes bloat between vacuum runs"),
	},
	{
		name: "max_wal_size", wanted: "4GB", warn: true, ok: integer(func(n int64) bool { return n >= 4096 }),
		why: i18n.T("frequent WAL checkpoints slow down writes"),
	},
	{
		name: "checkpoint_timeout", wanted: "15min", warn: true, ok: integer(func(n int64) bool { return n >= 900 }),
		why: i18n.T("frequent WAL checkpoints slow down writes"),
	},
	{
		name: "wal_compression", wanted: "lz4", warn: true, ok: noneOf("off"),
		why: i18n.T("full-page images make up most of the WAL"),
	},
	{
		name: "planner settings of a role", wanted: "none", warn: true, ok: equals("none"),
		why: i18n.T("query planner settings on a database role slow down reports; remove them from the role"),
	},
	{
		name: "settings of motcua.cases", warn: true, ok: equals(casesSettings), wanted: casesSettings,
		why: i18n.T("the table and its indexes bloat without free space in pages and regular vacuuming"),
	},
	{
		name: "settings of motcua.journal", warn: true, ok: equals(journalSettings), wanted: journalSettings,
		why: i18n.T("the table's statistics and visibility map become stale as the table grows"),
	},
	{
		name: "settings of motcua.district", warn: true, ok: equals(districtSettings), wanted: districtSettings,
		why: i18n.T("every commit updates a row of this table, so the table needs these storage settings"),
	},
}

// The table storage parameters that the migrations set. The store warns if the actual parameters differ.
const (
	casesSettings = "autovacuum_vacuum_cost_delay=0, autovacuum_vacuum_scale_factor=0.01, " +
		"autovacuum_vacuum_threshold=1000, fillfactor=70"
	journalSettings  = "autovacuum_analyze_scale_factor=0.02, autovacuum_vacuum_insert_scale_factor=0.02"
	districtSettings = "fillfactor=10"
)

// maxSkew is the largest allowed difference between this machine's clock and the database server's clock.
const maxSkew = 2 * time.Second

// evaluate checks the server's settings against the store's requirements, and returns two lists of violations. The
// first lists settings that make the server unsafe to use. The second lists settings that are only inadvisable.
//
// now is this machine's current time. The server also counts as unsafe if its clock is unreadable, or differs from that
// time by more than maxSkew.
func (f facts) evaluate(now time.Time) (refused, warned []Setting) {
	for _, rule := range rules {
		value := f[rule.name]
		if rule.ok(value, f) {
			continue
		}

		violation := Setting{Name: rule.name, Value: value, Wanted: rule.wanted, Why: rule.why}
		if rule.warn {
			warned = append(warned, violation)
		} else {
			refused = append(refused, violation)
		}
	}

	serverNow, ok := f.clock()
	if !ok || now.Sub(serverNow).Abs() > maxSkew {
		refused = append(refused, Setting{
			Name:   "clock_timestamp()",
			Value:  serverNow.UTC().Format(time.RFC3339Nano),
			Wanted: now.UTC().Format(time.RFC3339Nano) + " ± " + maxSkew.String(),
			Why:    i18n.T("the clocks of this machine and the server differ"),
		})
	}
	return refused, warned
}

// clock returns the server's time at the moment when f was read. If f has no valid time, clock returns the Unix epoch
// and false.
func (f facts) clock() (at time.Time, ok bool) {
	var micros int64
	if _, err := fmt.Sscan(f["clock"], &micros); err != nil {
		return time.UnixMicro(0), false
	}
	return time.UnixMicro(micros), true
}

// Thresholds for anything that keeps PostgreSQL's vacuum from removing dead rows, such as a long transaction.
// [Store.Health] reports the problem once it has lasted for warnAfter, and marks it as urgent after alarmAfter.
const (
	warnAfter  = time.Minute
	alarmAfter = 5 * time.Minute
)

// vacuumBlocker describes something that keeps PostgreSQL's vacuum from removing dead rows, such as a session with an
// old snapshot. It is a row from the SQL function motcua.health.
//
// That function always adds a dummy row whose What field is empty, so that the Seen flag is reported even if there are
// no blockers.
type vacuumBlocker struct {
	What  string           `db:"o_what"`  // the blocker's name
	Since sqlstore.Instant `db:"o_since"` // when the blocking began; NULL for a replication slot or standby
	Holds string           `db:"o_holds"` // for a slot or standby, the oldest transaction that it still needs
	Now   time.Time        `db:"o_now"`   // the server's clock
	Seen  bool             `db:"o_seen"`  // whether other users' sessions are visible; if not, blockers may be missed
}

// Health warns about anything that has kept PostgreSQL's vacuum from removing dead rows for at least a minute. Dead
// rows increasingly slow down timers and commits, so after five minutes the warning has Setting.Alarm set. On Citus,
// Health also checks the workers.
//
// The cause can be a session with an old snapshot, a prepared transaction, a replication slot or a standby. Of the
// sessions and prepared transactions, only the oldest of each kind is reported for each server.
//
// Call Health periodically. PostgreSQL does not say how long a slot or standby has been stuck, so Health times it from
// the first call that noticed it.
func (s *Store) Health(ctx context.Context) ([]Setting, error) {
	var blockers []vacuumBlocker
	if err := s.all(ctx, &blockers, sqlHealth); err != nil {
		return nil, err
	}
	ofWorkers, err := s.workerBlockers(ctx)
	if err != nil {
		return nil, err
	}
	blockers = append(blockers, ofWorkers...)

	s.blockersMu.Lock()
	defer s.blockersMu.Unlock()
	found, stillSeen := evaluateBlockers(blockers, s.blockersSeen)
	s.blockersSeen = stillSeen
	return found, nil
}

// evaluateBlockers returns a warning for each blocker that has kept vacuum from removing dead rows for at least
// warnAfter. It adds a warning if missing privileges may hide other blockers.
//
// Replication slots and standbys have no start time, so firstSeen records when each was first observed. Pass the
// returned map as firstSeen in the next call.
func evaluateBlockers(blockers []vacuumBlocker, firstSeen map[string]time.Time) ([]Setting, map[string]time.Time) {
	var found []Setting
	stillSeen := map[string]time.Time{}
	for _, blocker := range blockers {
		// The row without a name is not a blocker. It only says whether other users' sessions are visible.
		if blocker.What == "" {
			if !blocker.Seen {
				found = append(found, Setting{
					Name:   "pg_read_all_stats",
					Value:  "false",
					Wanted: "true",
					Why:    i18n.T("motcua cannot see whether other users' sessions are blocking vacuum; grant pg_read_all_stats to the schema owner"),
				})
			}
			continue
		}

		// A slot or standby is stuck only while it keeps needing the same old transaction (Holds). Include that
		// transaction in the key, so that any progress restarts the timing.
		since := blocker.Since.Time
		if !blocker.Since.NotNull {
			key := blocker.What + " at " + blocker.Holds
			since = firstSeen[key]
			if since.IsZero() {
				since = blocker.Now
			}
			stillSeen[key] = since
		}

		if held := blocker.Now.Sub(since); held >= warnAfter {
			found = append(found, Setting{
				Name:   blocker.What,
				Value:  held.Truncate(time.Second).String(),
				Wanted: "< " + warnAfter.String(),
				Why:    i18n.T("this holds an old snapshot, which stops vacuum from removing dead rows; terminate it"),
				Alarm:  held >= alarmAfter,
				held:   held,
			})
		}
	}
	return found, stillSeen
}
