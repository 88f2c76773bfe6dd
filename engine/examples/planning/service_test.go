package main

import (
	"context"
	"database/sql"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

const reference = "26/00123/HOU"

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func at(text string) time.Time {
	t, _ := time.Parse(time.RFC3339, text)
	return t
}

// applied returns a service on a virtual clock, with an application of Monday 8 June 2026.
func applied(t *testing.T, c council) *service {
	ctx := t.Context()
	s, err := start(ctx, memory.New(memory.Config{Virtual: true}), c)
	check(t, err)
	check(t, s.engine.Advance(ctx, at("2026-06-08T10:00:00+01:00")))
	check(t, s.apply(ctx, "login-17", reference, demoForm))
	return s
}

func TestOverduePlanningApplicationProducesFindingAndSendsNotification(t *testing.T) {
	ctx, c := t.Context(), demoCouncil()
	var notices []string
	c.notify = func(_ context.Context, _, text string) error { notices = append(notices, text); return nil }
	s := applied(t, c)
	check(t, s.engine.RunOnce(ctx)) // the worker asks the registry

	alice := s.officer("alice@ambridge.gov.uk")
	seen, err := alice.Case(ctx, reference)
	check(t, err)
	if want := at("2026-06-15T17:00:00+01:00"); !seen.EarliestDue.Equal(want) { // closing time, in summer time
		t.Errorf("due %s, want %s", seen.EarliestDue, want)
	}
	_, err = alice.Do(ctx, reference, engine.Command{ID: "form 4711", Event: "validate", IfMatch: seen.ETag})
	check(t, err)

	check(t, s.engine.Advance(ctx, at("2026-07-01T09:00:00+01:00"))) // the consultation has closed
	bob := s.officer("bob@ambridge.gov.uk")
	_, err = bob.Do(ctx, reference, engine.Command{
		Event: "extend",
		Input: map[string]any{"extend-statutory": "2026-08-31", engine.KeyReason: "Agreed with the applicant"},
	})
	check(t, err)

	check(t, s.engine.Advance(ctx, at("2026-09-01T00:00:01+01:00")))
	late, err := bob.Case(ctx, reference)
	check(t, err)
	isMissed := func(f view.Finding) bool { return f.Indicator == "overdue" && *f.Timer == "statutory" }
	if !slices.ContainsFunc(late.Findings, isMissed) || !strings.Contains(notices[len(notices)-1], "Time for a decision") {
		t.Errorf("findings %v, notices %q", late.Findings, notices)
	}
	if due := late.Timers[0].Due; !due.Equal(at("2026-09-01T00:00:00+01:00")) {
		t.Errorf("the extension ends %s", due)
	}
}

func TestCaseAdvancesToValidationWithoutFindingsWhenLandRegistryIsDown(t *testing.T) {
	ctx, c := t.Context(), demoCouncil()
	c.findTitle = func(context.Context, string) (string, error) { return "", errors.New("the registry is down") }
	s := applied(t, c)

	check(t, s.engine.Advance(ctx, at("2026-06-09T10:00:01+01:00")))
	seen, err := s.officer("alice@ambridge.gov.uk").Case(ctx, reference)
	check(t, err)
	if seen.State != "validation" || len(seen.Findings) > 0 {
		t.Errorf("in %s with findings %v", seen.State, seen.Findings)
	}
}

func TestApplicantAccessesOnlyOwnCase(t *testing.T) {
	ctx, s := t.Context(), applied(t, demoCouncil())
	check(t, s.apply(ctx, "login-17", reference, demoForm)) // the form was sent twice
	if _, err := s.applicant("login-18").Case(ctx, reference); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("a neighbour: %v", err)
	}

	jill := s.applicant("login-17")
	own, err := jill.Case(ctx, reference)
	check(t, err)
	if len(own.Actions) != 1 || own.Actions[0].Event != "withdraw" {
		t.Fatalf("she can %+v", own.Actions)
	}
	_, err = jill.Do(ctx, reference, own.Actions[0].ID, nil)
	check(t, err)
}

func TestFeeIsStoredWithItsTransition(t *testing.T) {
	ctx, path := t.Context(), filepath.Join(t.TempDir(), "planning.db")
	db, err := sqlite.Open(ctx, sqlite.Config{Path: path, Mode: sqlite.Create, Virtual: true})
	check(t, err)
	defer db.Close()
	own, err := sql.Open("sqlite", path+"?_pragma=busy_timeout(5000)") // the same file, after the store has created it
	check(t, err)
	defer own.Close()
	_, err = own.ExecContext(ctx, `create table fee (receipt text primary key, case_id text, pence integer)`)
	check(t, err)

	s, err := start(ctx, db, demoCouncil())
	check(t, err)
	check(t, s.engine.Advance(ctx, at("2026-06-08T10:00:00+01:00")))
	check(t, s.apply(ctx, "login-17", reference, demoForm))
	check(t, s.engine.RunOnce(ctx))
	for range 2 { // the form was sent twice
		check(t, s.recordFee(ctx, "alice@ambridge.gov.uk", reference, "R-1", 25800))
	}
	if err := s.recordFee(ctx, "alice@ambridge.gov.uk", reference, "R-2", 25800); !errors.Is(err, errs.ErrRefused) {
		t.Errorf("a second fee: %v", err)
	}

	var paid int
	check(t, own.QueryRowContext(ctx, `select sum(pence) from fee`).Scan(&paid))
	if paid != 25800 {
		t.Errorf("%d pence are recorded, want 25800", paid)
	}
}

func TestServiceRunsOnSQLite(t *testing.T) {
	t.Chdir(t.TempDir())
	runUntilNotified(t, "")
}

func TestServiceRunsOnPostgreSQL(t *testing.T) { runUntilNotified(t, pgtest.Start(t)) }

// runUntilNotified runs the program on the real clock, until the worker's transition has reached the subscriber.
func runUntilNotified(t *testing.T, url string) {
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	c, notices := demoCouncil(), make(chan string, 1)
	c.notify = func(_ context.Context, _, text string) error { notices <- text; stop(); return nil }
	check(t, run(ctx, url, c))
	if close(notices); !strings.Contains(<-notices, "Title found") {
		t.Error("nobody was told that the title was found")
	}
}
