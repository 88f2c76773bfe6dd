package postgres

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store/storetest"
)

// commitSQL is the commit function as the migration makes it.
func commitSQL(t testing.TB) string {
	t.Helper()
	b, err := migrations.ReadFile("migration/00002_function.sql")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(b), "-- +goose StatementBegin\n")
	text, _, _ = strings.Cut(text, "-- +goose StatementEnd")
	return strings.Replace(text, "create function", "create or replace function", 1)
}

const (
	lockStep = "    perform 1 from district d where d.district_id = any (a_district) order by d.district_id for no key update;\n"
	openStep = "        if opens > 0 then\n"
	guard    = "if moved <> wins - opens then"
	sequence = "create sequence if not exists motcua.wrong_position; grant usage on sequence motcua.wrong_position to public;\n"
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
	"locks and reads in one statement": {
		lockStep, "",
		"from district k where k.district_id = u.district_id limit 1) d", "from district k where k.district_id = u.district_id limit 1 for no key update) d",
	},
	"looks, then locks": {
		lockStep, "",
		openStep, "        perform pg_sleep(0.001);\n" + strings.ReplaceAll(lockStep, "    perform", "        perform") + openStep,
		"c.ctid = places[q.n - lo + 1] and c.seq = q.expect", "c.ctid = (select k.ctid from cases k where k.district_id = q.district_id and k.case_id = q.case_id)",
		"q.sweep end, doc = q.doc\n                from (\n                    select u.n,",
		"q.sweep end, doc = q.doc\n                from (\n                    select u.district_id, u.case_id, u.n,",
		"select generate_subscripts(a_district, 1) as n,\n                            unnest(a_expect)",
		"select generate_subscripts(a_district, 1) as n, unnest(a_district) as district_id, unnest(a_case) as case_id,\n                            unnest(a_expect)",
		guard, "if false then",
	},
	"looks, then locks, with its guards": {
		lockStep, "",
		openStep, "        perform pg_sleep(0.001);\n" + strings.ReplaceAll(lockStep, "    perform", "        perform") + openStep,
	},
	"does not hold the district of a change alone": {
		"where d.district_id = a_district[1] for no key update;\n        if a_fence", "where d.district_id = a_district[1];\n        perform pg_sleep(0.001);\n        if a_fence",
	},
	"asks for replays before it locks": {
		"declare\n", "declare\n    asked bigint[];\n",
		lockStep, `asked := array(select u.n from unnest(a_district, a_command) with ordinality u (district_id, command_id, n)
			where exists (select from journal k where k.district_id = u.district_id and k.command_id = u.command_id));` + "\n" + lockStep,
		"when j.seq is not null then 2", "when u.n = any (asked) then 2",
	},
	"takes positions from a sequence, without a lock": {
		lockStep, "",
		"positions[e.change - lo + 1] + e.seq - a_expect[e.change] - 1", "nextval('wrong_position')",
		guard, "if false then",
	},
}

// mutate puts a wrong commit function into a database.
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
		if strings.Contains(c.Name, "register") {
			continue
		}
		empty(t, address)
		s, err := Open(ctx, Config{URL: address, Conns: 8})
		if err != nil {
			t.Fatal(err)
		}
		failures = c.Failures(t, s)
		_ = s.Close()
		if len(failures) > 0 {
			return failures
		}
	}
	return nil
}

// TestRaceChecksCatchWrongShapes shows that the race checks can fail: every mutant fails one, and
// the real function, run the same way, fails none.
func TestRaceChecksCatchWrongShapes(t *testing.T) {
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
