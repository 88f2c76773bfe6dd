package chaos

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// slack is how much earlier an entry's instant may be than the arrival of its command:
// engine.DefaultSkew plus the time to read a clock.
const slack = engine.DefaultSkew + 200*time.Millisecond

// check lets a fresh engine finish what is due, and then checks everything that a storm
// has left.
func (s *storm) check(ctx context.Context) error {
	st, err := s.direct(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	s.audit(ctx, st, "as it was left")
	e, err := engine.Open(ctx, engineOn(engine.Config{Store: st, Language: "vi"}))
	if err != nil {
		return err
	}
	if err := e.RunOnce(ctx); err != nil {
		s.ledger.fault("a fresh engine cannot finish: %v", err)
	}
	now, err := e.Now(ctx)
	if err != nil {
		return err
	}
	if err := e.RunOnce(ctx); err != nil {
		s.ledger.fault("a fresh engine cannot finish: %v", err)
	}
	if n, err := s.queryNumber(ctx, `select count(*) from motcua.cases where wake_at <= $1`, now); err != nil {
		return err
	} else if n > 0 {
		s.ledger.fault("%d cases are still due at %v after a fresh engine has settled", n, now)
	}
	s.audit(ctx, st, "once it is settled")
	b, err := s.read(ctx, st)
	if err != nil {
		return err
	}
	b.checkCommands(s.ledger)
	b.checkChildren(s.ledger)
	s.ledger.checkFences()
	if s.late > 0 && b.late > s.late {
		s.ledger.fault("a timer fired %v late, though other nodes were well", b.late)
	}
	s.logf("seed %d: %d entries of %d cases hold: %d commands, %d by themselves, %d children; the latest was written %v late; %d refused and done",
		s.seed, b.entries, len(b.cases), b.made, b.settled, len(b.orders), b.late.Round(time.Millisecond), b.belied)
	return nil
}

// audit audits the store: every row must agree with the fold of its journal.
func (s *storm) audit(ctx context.Context, st *postgres.Store, when string) {
	v, err := audit.Replay(ctx, st, audit.Options{})
	if err != nil || !v.OK {
		s.ledger.fault("audit %s: %+v %v", when, v.FirstDiscrepancy, err)
	}
}

// logCheck is the result of reading all logs in order.
type logCheck struct {
	ledger  *ledger
	since   time.Time // from then on, nodes were running to fire timers
	entries int
	made    int // entries made by commands
	settled int // entries made by the engine
	belied  int // commands that took effect, but whose retry was refused
	late    time.Duration
	cases   map[string]*caseLog
	places  map[uuid.UUID]entryLocation // of commands
	orders  map[string]int              // how often each child was requested
}

// entryLocation locates an entry.
type entryLocation struct {
	district, caseID string
	seq              int64
}

// caseLog is what the log shows of one case.
type caseLog struct {
	district string
	parent   journal.CaseRef
	seq      int64
	written  time.Time // the last entry, by the server's clock
	visit    int
	outcome  string
	ended    map[string]string // children that ended, and how
	fired    map[string]int64  // the engine's own entries that still hold
}

func newLogCheck(l *ledger, since time.Time) *logCheck {
	return &logCheck{ledger: l, since: since, cases: map[string]*caseLog{}, places: map[uuid.UUID]entryLocation{}, orders: map[string]int{}}
}

func (s *storm) read(ctx context.Context, st *postgres.Store) (*logCheck, error) {
	b := newLogCheck(s.ledger, s.began)
	all, err := st.Districts(ctx)
	if err != nil {
		return nil, err
	}
	for _, d := range all {
		written, err := s.writeTimes(ctx, d.Name)
		if err != nil {
			return nil, err
		}
		position := int64(0)
		for rec, err := range st.Log(ctx, d.Name, 0) {
			if err != nil {
				return nil, err
			}
			if position++; rec.Position != position {
				s.ledger.fault("district %s: position %d follows %d", d.Name, rec.Position, position-1)
				position = rec.Position
			}
			e, err := record.DecodeEntry(rec)
			if err != nil {
				return nil, err
			}
			b.checkEntry(d.Name, rec.Case.String(), &e, written[position])
		}
		if position != d.Log {
			s.ledger.fault("district %s: its log ends at %d, and counts %d", d.Name, position, d.Log)
		}
	}
	return b, nil
}

// checkEntry checks one entry, written at an instant of the server's clock.
func (b *logCheck) checkEntry(district, id string, e *journal.Entry, written time.Time) {
	b.entries++
	c := b.cases[id]
	if c == nil {
		c = &caseLog{district: district, ended: map[string]string{}, fired: map[string]int64{}}
		b.cases[id] = c
	}
	if e.Opening != nil {
		c.parent = e.Opening.Parent
	}
	if c.seq++; e.Seq != c.seq || c.district != district {
		b.ledger.fault("case %s of %s: entry %d follows %d", id, district, e.Seq, c.seq-1)
	}
	if e.At.After(written) {
		b.ledger.fault("case %s of %s: entry %d (%s) of %v was written at %v by the server's clock, %v early",
			id, district, e.Seq, e.Kind, e.At, written, e.At.Sub(written))
	}
	b.late = max(b.late, b.countEngineEntry(id, c, e, written))
	c.written = written
	if e.Command != "" {
		b.made++
		cmd := uuid.MustParse(e.Command)
		if at, twice := b.places[cmd]; twice {
			b.ledger.fault("command %s made entry %d of %s and entry %d of %s", cmd, at.seq, at.caseID, e.Seq, id)
		}
		b.places[cmd] = entryLocation{district, id, e.Seq}
	}
	for i := range e.ChildRequests {
		b.orders[e.ChildRequests[i].ID]++
	}
	if e.Kind == journal.ChildEnded {
		if _, twice := c.ended[e.Child.ID]; twice {
			b.ledger.fault("case %s is told twice that child %s has ended", id, e.Child.ID)
		}
		c.ended[e.Child.ID] = string(e.Child.Outcome)
	}
	// entries after the taken-back transition are cancelled; those still valid are written again
	if e.Kind == journal.TakenBack {
		maps.DeleteFunc(c.fired, func(_ string, seq int64) bool { return seq > e.TakesBack })
	}
	if e.Kind.ChangesState() {
		c.visit++
	}
	if e.Outcome != "" {
		c.outcome = string(e.Outcome)
	}
}

// countEngineEntry counts an entry that the engine wrote for a timer, and checks that the timer fired only once and not
// early. It returns how late the entry was written. The delay counts from the entry's time, or from the commit of the
// previous entry if that was later. For example, a node that is paused while it opens a case commits the opening only
// when it resumes.
func (b *logCheck) countEngineEntry(id string, c *caseLog, e *journal.Entry, written time.Time) time.Duration {
	if e.Command != "" || e.Deadline.Timer == "" {
		return 0
	}
	b.settled++
	what := fmt.Sprint("visit ", c.visit, " ", e.Kind, " ", e.Event, " ", e.Deadline.Timer,
		" run ", e.Deadline.Run, " warning ", e.Deadline.WarningIndex, " due ", e.Deadline.Due.UnixMicro())
	if first, twice := c.fired[what]; twice {
		b.ledger.fault("case %s: entries %d and %d both say: %s", id, first, e.Seq, what)
	}
	c.fired[what] = e.Seq
	if e.Kind == journal.Expired && !e.At.After(e.Deadline.Due) {
		b.ledger.fault("case %s: entry %d of %v says that %v has passed", id, e.Seq, e.At, e.Deadline.Due)
	}
	if e.At.Before(b.since) {
		return 0
	}
	if e.At.Before(c.written) {
		return written.Sub(c.written)
	}
	return written.Sub(e.At)
}

// writeTimes returns when the entries of a log were written, by the server's clock.
func (s *storm) writeTimes(ctx context.Context, district string) (map[int64]time.Time, error) {
	db, err := sql.Open("postgres", s.address)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	const query = `select j.position, j.written_at from motcua.journal j join motcua.district d using (district_id) where d.name = $1`
	rows, err := db.QueryContext(ctx, query, district)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	all := map[int64]time.Time{}
	for rows.Next() {
		var position int64
		var at time.Time
		if err := rows.Scan(&position, &at); err != nil {
			return nil, err
		}
		all[position] = at
	}
	return all, rows.Err()
}

// queryNumber runs a query that returns one number.
func (s *storm) queryNumber(ctx context.Context, query string, args ...any) (n int64, err error) {
	db, err := sql.Open("postgres", s.address)
	if err != nil {
		return 0, err
	}
	defer db.Close()
	err = db.QueryRowContext(ctx, query, args...).Scan(&n)
	return n, err
}

// logSize returns the size of the server's log file.
func (s *storm) logSize() (int64, error) {
	return s.queryNumber(context.Background(), `select size from pg_stat_file(current_setting('data_directory') || '/../log')`)
}

// checkServerLog scans the new part of the server's log for errors that a correct store never
// causes: deadlocks, duplicate keys and crashes.
func (s *storm) checkServerLog() error {
	db, err := sql.Open("postgres", s.address)
	if err != nil {
		return err
	}
	defer db.Close()
	var written []byte // may end within a character
	err = db.QueryRow(`select pg_read_binary_file(current_setting('data_directory') || '/../log', $1, 100000000)`, s.heard).Scan(&written)
	if err != nil {
		return err
	}
	log := string(written[:bytes.LastIndexByte(written, '\n')+1]) // the rest of a line comes the next time
	s.heard += int64(len(log))
	lines := strings.Split(log, "\n")
	for i, line := range lines {
		for _, bad := range []string{"deadlock detected", "duplicate key value", "PANIC"} {
			if strings.Contains(line, bad) {
				s.ledger.fault("the server says: %s", strings.Join(lines[i:min(i+12, len(lines))], "\n"))
			}
		}
	}
	return nil
}
