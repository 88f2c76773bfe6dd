package postgres

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store/storetest"
)

// commitSQL returns the source of the SQL commit function that the migrations create.
func commitSQL(t testing.TB) (text string) {
	t.Helper()
	if err := fresh(t, false).db.Get(&text, "select pg_get_functiondef('motcua.commit'::regproc)"); err != nil {
		t.Fatal(err)
	}
	return text
}

const (
	lockStep   = "into home from district d where d.district_id = a_district for no key update;"
	lookStep   = "into home from district d where d.district_id = a_district; perform pg_sleep(0.001);"
	replayStep = "perform from journal j where j.district_id = a_district and j.command_id = v_command;"
	sequence   = "create sequence if not exists motcua.wrong_position; grant usage on sequence motcua.wrong_position to public;\n"
)

// keyless drops the journal's unique keys. With them a mutant would fail whole batches, which are
// then repeated one by one under the lock: slow, but correct.
const keyless = `
alter table motcua.journal drop constraint journal_pkey;
create index journal_pkey on motcua.journal (district_id, case_id, seq);
drop index motcua.journal_position;
create index journal_position on motcua.journal (district_id, position);
drop index motcua.journal_command;
create index journal_command on motcua.journal (district_id, command_id) where command_id is not null;`

// hasty shortens the deadlock timeout from one second, because mutants run into deadlocks.
const hasty = `do $$ begin execute format('alter database %I set deadlock_timeout = 10', current_database()); end $$`

// mutants are commit functions that are correct only with a single caller. Each is given as text
// replacements in the real function.
var mutants = map[string][]string{
	"takes no lock":     {lockStep, lookStep},
	"looks, then locks": {lockStep, lookStep + " perform from district d where d.district_id = a_district for no key update;"},
	"asks for replays before it locks": {
		"    home record; ",
		"    asked uuid[] := array(select k.command_id from journal k where k.district_id = a_district and k.command_id = any (c_command));\n" +
			"    home record; ",
		replayStep, "perform where v_command = any (asked);",
	},
	"takes positions from a sequence, without a lock": {lockStep, lookStep, "size := size + 1;", "size := nextval('wrong_position');"},
}

// mutate replaces the commit function of a database with a mutant. The replacements are pairs of old and new text.
func mutate(t testing.TB, address string, replacements []string) {
	t.Helper()
	text := commitSQL(t)
	for i := 0; i < len(replacements); i += 2 {
		changed := strings.Replace(text, replacements[i], replacements[i+1], 1)
		if changed == text {
			t.Fatalf("the function holds no %q", replacements[i])
		}
		text = changed
	}
	if err := pgtest.Exec(address, sequence+text); err != nil {
		t.Fatal(err)
	}
}

// races runs the race checks until one fails, and returns its failures.
func races(t *testing.T, address string) (failures []string) {
	for _, c := range storetest.Races() {
		if strings.Contains(c.Name, "configuration log") {
			continue
		}
		empty(t, address)
		s, err := Open(ctx, Config{URL: address, Conns: 8})
		if err != nil {
			t.Fatal(err)
		}
		byDistrict(s) // avoid the batch function, which relies on the dropped keys
		failures = c.Failures(t, s)
		_ = s.Close()
		if len(failures) > 0 {
			return failures
		}
	}
	return nil
}

// TestRaceChecksCatchMutantsOfCommitFunction shows that the race checks can fail: every mutant fails one, and
// the real function, run the same way, fails none.
func TestRaceChecksCatchMutantsOfCommitFunction(t *testing.T) {
	own := address(fresh(t, false))
	for _, statement := range []string{keyless, hasty} {
		if err := pgtest.Exec(own, statement); err != nil {
			t.Fatal(err)
		}
	}
	mutate(t, own, nil)
	if failures := races(t, own); len(failures) > 0 {
		t.Fatalf("the right function fails: %q", failures)
	}
	for name, replacements := range mutants {
		t.Run(name, func(t *testing.T) {
			mutate(t, own, replacements)
			const attempts = 10 // the wrong interleaving has to happen
			for n := range attempts {
				if failures := races(t, own); len(failures) > 0 {
					t.Logf("noticed in attempt %d: %q", n+1, failures[0])
					return
				}
			}
			t.Fatalf("not noticed in %d attempts", attempts)
		})
	}
}
