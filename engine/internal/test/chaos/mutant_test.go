package chaos

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

const (
	lockStep = "into home from district d where d.district_id = a_district for no key update;"
	lookStep = "into home from district d where d.district_id = a_district;"
	keyStep  = "when found then 2"
	// keyAfter is a faulty commit step that looks up the command's key only if the sequence number does not match.
	keyAfter = "when found and v_expect <> coalesce((select c.seq from cases c where c.district_id = a_district and c.case_id = v_case), 0) then 2"
)

// mutants are commit functions with one guard removed: a text of the installed function,
// its replacement, and the complaints to expect. Two of the guards are backed by a
// unique index, which turns lost and doubled changes into failures of whole batches;
// they show only once that index is made non-unique.
//
// There is no mutant without the fence check. Commands fire most of what falls due, so
// a storm meets a write under a lost lease only by luck. The store suite shows that the
// check is there, and TestLogCheckerReportsEachViolatedConsistencyGuarantee that a storm would complain.
var mutants = []struct {
	name, guard, instead string
	plain                string        // an index to make non-unique, and its columns
	lasts                time.Duration // 0 for the usual duration
	complaints           []string
}{
	{
		name: "no lock step", guard: lockStep, instead: lookStep,
		complaints: []string{"duplicate key value", "deadlock detected"},
	},
	{
		name: "no lock step, no index behind it", guard: lockStep, instead: lookStep,
		plain:      "journal_position on motcua.journal (district_id, position)",
		lasts:      8 * time.Second,                                                     // it shows only in the final check, so a short storm will do
		complaints: []string{"follows", "was written under fence", "deadlock detected"}, // the lock holds the fence, too
	},
	{
		name: "key after sequence", guard: keyStep, instead: keyAfter,
		complaints: []string{"duplicate key value"},
	},
	{
		name: "key after sequence, no index behind it", guard: keyStep, instead: keyAfter,
		plain:      "journal_command on motcua.journal (district_id, command_id) where command_id is not null",
		complaints: []string{"then as entry", "made entry"},
	},
}

// Nodes that use their own fast clocks fire timers early. Unlike the other mutants, this one removes a safeguard of the
// engine and not of the store.
func TestNodesNoticeTimersFiredEarlyByFastLocalClock(t *testing.T) {
	s := short(t, pgtest.OwnCluster(t), 1)
	s.lasts, s.blind, s.deck = 6*time.Second, true, []string{"fast clock"}
	broken, err := s.run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	noticed(t, broken, "by the server's clock")
}

// mutate replaces the text guard in the database's commit function with the text instead. It also disables the fast
// path for batches, which would bypass that function.
func mutate(address, guard, instead string) error {
	db, err := sql.Open("postgres", address)
	if err != nil {
		return err
	}
	defer db.Close()
	var text string
	if err := db.QueryRow(`select pg_get_functiondef('motcua.commit'::regproc)`).Scan(&text); err != nil {
		return err
	}
	if n := strings.Count(text, guard); n != 1 {
		return fmt.Errorf("the function holds %d times %q", n, guard)
	}
	if err := pgtest.Exec(address, strings.Replace(text, guard, instead, 1)); err != nil {
		return err
	}
	if err := db.QueryRow(`select pg_get_functiondef('motcua.batch'::regproc)`).Scan(&text); err != nil {
		return err
	}
	return pgtest.Exec(address, strings.Replace(text, "with locked as (", "raise sqlstate 'MC002'; with locked as (", 1))
}

// A short storm must detect each store in mutants, and report the expected broken guarantee.
func TestNodesNoticeSafetyCheckRemovedFromDatabaseSchema(t *testing.T) {
	c := pgtest.OwnCluster(t)
	for i, m := range mutants {
		t.Run(m.name, func(t *testing.T) {
			s := short(t, c, seedOr(t, uint64(i+1)))
			if m.lasts > 0 {
				s.lasts = m.lasts
			}
			s.ignoresComplaints = m.plain != "" // other indexes may complain first, but the logs must show it
			s.mutate = func(address string) error {
				if m.plain != "" {
					index, _, _ := strings.Cut(m.plain, " ")
					if err := pgtest.Exec(address, "drop index motcua."+index+"; create index "+m.plain); err != nil {
						return err
					}
				}
				return mutate(address, m.guard, m.instead)
			}
			broken, err := s.run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			noticed(t, broken, m.complaints...)
		})
	}
}

// noticed fails unless one of the expected complaints was made.
func noticed(t *testing.T, broken []string, complaints ...string) {
	t.Helper()
	if len(broken) == 0 {
		t.Fatal("not noticed")
	}
	for _, b := range broken {
		for _, words := range complaints {
			if strings.Contains(b, words) {
				t.Logf("noticed: %s", b)
				return
			}
		}
	}
	t.Fatalf("noticed, and misnamed: %q", broken)
}
