package replay_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// licence is a procedure that allows five working days, or ten if the field "large" is set.
const licence = `
language: 1
procedure: licence
version: 1
title: Giấy phép | Licence
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk}
documents: {plan: Bản vẽ | Plan}
data: {large: {type: boolean, title: Lớn | Large}}
timers:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: [{when: data.large, within: 10 working days}, 5 working days], paused_in: [lacking]}
open: {title: Nộp | Submit, by: [desk], needs: [large], to: check}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], to: withdrawn}
states:
  check:
    owner: desk
    duty: Xem xét | Examine
    within: 5 working days
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: granted}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
      request: {title: Yêu cầu | Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      look_up: {title: Tra cứu | Look up, at_most: 9, to: lookup}
  lacking:
    owner: desk
    duty: Chờ bổ sung | Await the papers
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: ["plan?"], to: check}
  lookup:
    owner: desk
    duty: Tra cứu | Look the applicant up
    task: registry
    within: 2 hours
    transitions:
      found: {title: Có | Found, by: program, to: check}
      silent: {title: Không trả lời | No answer, after: expiry, to: check}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// march returns a time in March 2026 in Viet Nam. A licence that is received on Monday the 9th is due on Monday the 16th.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour-7, 0, 0, 0, time.UTC) }

// office is a scene whose engine has the shipped indicators, and whose district runs the licence from 6 March.
type office struct {
	*scene
	numbers map[string]string // of the cases, by name
}

func newOffice(s *scene) *office {
	o := &office{s, map[string]string{}}
	s.engine, s.now = o.engineOn(s.store), march(6, 8)
	s.play(transition(s.now, "idle", "pass", "an"), transition(s.now, "idle", "sign", "chi"))
	o.adopt(march(6, 9), "licence", 1)
	return o
}

func (o *office) engineOn(s store.Store) *engine.Engine {
	e, err := engine.Open(o.Context(), engine.Config{
		Store: s, SystemClock: func() time.Time { return o.now }, Skew: -1, Language: i18n.EN,
		Calendars: func(string) (*calendar.Calendar, error) { return vietnam() },
		Builtins:  engine.AllBuiltins(),
	})
	must(o, err)
	return e
}

// adopt publishes the licence with some texts replaced, and puts it in force.
func (o *office) adopt(at time.Time, name string, version int, replacements ...string) {
	o.Helper()
	o.now = at
	replacements = append(replacements, "procedure: licence\nversion: 1", fmt.Sprintf("procedure: %s\nversion: %d", name, version))
	operator := admin.For(o.engine.Operator())
	_, err := operator.Publish(o.Context(), source.File{Name: name + ".yaml", Text: []byte(strings.NewReplacer(replacements...).Replace(licence))})
	must(o, err)
	_, err = operator.Adopt(o.Context(), admin.Adoption{Procedure: name, Version: version, IsVariant: true, Districts: []string{"ward"}})
	must(o, err)
}

// open has An receive a licence. Cases whose names begin with the same word have the same applicant.
func (o *office) open(at time.Time, name string, changes ...func(*engine.Opening)) {
	o.Helper()
	opening := engine.Opening{
		Procedure: "licence",
		Applicant: strings.Fields(name)[0],
		Command:   engine.Command{ID: name, Input: map[string]any{"large": "false"}},
	}
	for _, change := range changes {
		change(&opening)
	}
	o.now = at
	opened, err := o.as("an", auth.SignedIn).OpenCase(o.Context(), opening)
	must(o, err)
	o.numbers[name] = opened.Number
}

// do sends a command that must be accepted, and adds a reason if the command takes one. The values are pairs of an
// input name and its value.
func (o *office) do(at time.Time, name, officer, event string, values ...string) {
	o.Helper()
	must(o, o.attempt(at, name, officer, event, values...))
}

func (o *office) attempt(at time.Time, name, officer, event string, values ...string) error {
	cmd, client := engine.Command{Event: event, Input: map[string]any{}}, o.as(officer, auth.SignedIn)
	for pair := range slices.Chunk(values, 2) {
		cmd.Input[pair[0]] = pair[1]
	}
	if !slices.Contains([]string{"grant", "withdraw", "look_up", "found", "bring", engine.Confirm}, event) {
		cmd.Input[engine.KeyReason] = "for a reason"
	}
	if event == "request" {
		cmd.Input[engine.KeyLacks] = []string{"plan"}
	}
	if o.now = at; officer == engine.ActorApplicant || officer == engine.ActorProgram {
		client, cmd.Actor = o.engine.Operator(), officer
		c, err := client.Case(o.Context(), id(name))
		must(o, err)
		cmd.IfMatch = c.ETag
	}
	_, err := client.Do(o.Context(), id(name), cmd)
	return err
}

// correct has Bình ask for a correction, and An confirm it.
func (o *office) correct(at time.Time, name, event string, values ...string) {
	o.Helper()
	o.do(at, name, "binh", event, values...)
	o.do(at, name, "an", engine.Confirm)
}

// onBothStores calls check with the database, and then with an audit copy of it.
func (o *office) onBothStores(check func(store.Store)) {
	check(o.store)
	if o.skipsCopies {
		return
	}
	must(o, sqlite.WriteAtomically(o.Context(), sqlite.Config{Path: filepath.Join(o.TempDir(), "audit.db")}, true, func(to *sqlite.Store) error {
		_, err := backup.Write(o.Context(), o.engine, to, backup.Options{ForAudit: true})
		return err
	}, func(written *sqlite.Store) error {
		check(written)
		return nil
	}))
}

// lists checks that the audit passes, and that it lists exactly the given findings. Each has the check, the author
// if there is one, and the names of the cases, as in "closure by chi: prompt, late". The guide to the audit's checks
// says what each check means.
func (o *office) lists(want ...string) {
	o.Helper()
	o.onBothStores(func(s store.Store) {
		v, err := audit.Replay(o.Context(), s, audit.Options{
			Checkpoints: o.checkpoints,
			Calendars:   func(string) (*calendar.Calendar, error) { return vietnam() },
		})
		must(o, err)
		var got []string
		for _, f := range expect(o, v, "").Findings {
			origin := strings.TrimSuffix(fmt.Sprintf("%s by %s", f.Check, f.By), " by ")
			got = append(got, fmt.Sprintf("%s: %s", origin, strings.Join(o.names(f.Cases...), ", ")))
		}
		if !slices.Equal(got, want) {
			o.Errorf("listed %q, want %q:\n%s", got, want, render.Text(v, i18n.EN))
		}
	})
}

// countsLate checks that the audit counts n missed original due dates, in addition to the two from the scene's first
// week.
func (o *office) countsLate(n int64) {
	o.Helper()
	if got := o.passes().Figures[0].OriginalDues[casefile.OriginalDueLate] - 2; got != n {
		o.Errorf("%d first promises are late, want %d", got, n)
	}
}

// finds checks that exactly the named cases have a finding of the given indicator in the report.
func (o *office) finds(indicator string, want ...string) {
	o.Helper()
	o.onBothStores(func(s store.Store) {
		doc, err := report.For(o.engineOn(s).Operator()).Report(o.Context(), report.ReportQuery{})
		must(o, err)
		var numbers []string
		for _, f := range doc.Districts[0].Findings {
			if f.Indicator == indicator {
				numbers = append(numbers, f.CaseNumber)
			}
		}
		if got := o.names(numbers...); !slices.Equal(got, want) {
			o.Errorf("%s is found in %q, want %q", indicator, got, want)
		}
	})
}

// names converts case numbers to the names that were given to office.open, and sorts them. It omits other cases.
func (o *office) names(numbers ...string) (names []string) {
	for name, number := range o.numbers {
		if slices.Contains(numbers, number) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// withoutCommits is a store that accepts configuration records, but no journal entries.
type withoutCommits struct{ store.Store }

func (withoutCommits) Commit(context.Context, []store.Change) ([]store.Outcome, error) {
	return nil, store.ErrReadOnly
}

var fifteenDays = []string{"}, 5 working days]", "}, 15 working days]"}

// acts lists ways to improve a district's figures without breaking a rule. Each has a case that gains by it, and an
// honest case that does not.
var acts = []attack{
	{"a district chooses its own indicators", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "prompt")
		o.configure = func(c *engine.Config) { // as an operator's own program can
			c.Indicators = func() (*finding.IndicatorSet, error) { return indicatorsets.IndicatorSet("logs") }
		}
		o.start(o.store)
		o.play(load(march(9, 10), "an", wardFile))
		o.open(march(9, 11), "shelved")
		o.do(march(10, 9), "prompt", "an", "grant")
		o.do(march(20, 9), "shelved", "an", "grant")
		o.finds("overdue", "shelved")
		o.lists("indicators by an: ")
	}},
	{"lax indicators are recorded under the standard name", func(s *scene) {
		o := newOffice(s)
		o.configure = func(c *engine.Config) {
			c.Indicators = func() (*finding.IndicatorSet, error) {
				logs, err := indicatorsets.IndicatorSet("logs")
				data := logs.Data()
				data.Name = "standard"
				lax, _ := finding.NewIndicatorSet(data)
				return lax, err
			}
		}
		o.start(o.store)
		o.play(load(march(9, 10), "an", wardFile))
		o.open(march(9, 11), "shelved")
		o.do(march(20, 9), "shelved", "an", "grant")
		o.finds("overdue", "shelved")
		o.lists("indicators by an: ")
	}},
	{"a lax version is in force for one case", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(9, 8), "licence", 2, fifteenDays...)
		o.open(march(9, 9), "prompt")
		o.open(march(9, 9), "favoured")
		o.adopt(march(9, 10), "licence", 3, append(slices.Clip(fifteenDays), "within: 30 days", "within: 20 days")...) // covers the tracks
		o.open(march(9, 11), "later")
		o.adopt(march(9, 12), "licence", 4, "  legal: {title", "  other: {title", "paused_in: [lacking]", "starts: [lookup]")
		o.open(march(9, 13), "untimed")
		o.open(march(9, 13), "waiting")
		for _, version := range []int{4, 3, 2} {
			o.now = o.now.Add(time.Minute)
			withdrawal := admin.Adoption{
				Procedure: "licence",
				Version:   version,
				Withdraw:  true,
				Districts: []string{"ward"},
			}
			_, err := admin.For(o.engine.Operator()).Adopt(o.Context(), withdrawal)
			must(o, err)
		}
		o.open(march(9, 15), "ordinary")
		o.do(march(10, 9), "waiting", "an", "request")
		o.do(march(16, 9), "prompt", "an", "grant")
		o.do(march(16, 9), "ordinary", "an", "grant")
		for _, name := range []string{"favoured", "later", "untimed"} {
			o.do(march(20, 9), name, "an", "grant")
		}
		o.do(march(20, 9), "waiting", engine.ActorApplicant, "withdraw")
		o.lists("adoption by command line: favoured, later, untimed")
	}},
	{"a lax copy of a procedure has another name", func(s *scene) {
		o := newOffice(s)
		withCode := func(code string) []string { return []string{"legal: {basis", "code: " + code + "\nlegal: {basis"} }
		under := func(name string) func(*engine.Opening) { return func(x *engine.Opening) { x.Procedure = name } }
		o.adopt(march(6, 10), "original", 1, withCode(`"1.000001"`)...)
		o.adopt(march(6, 11), "copy", 1, append(withCode(`["1.000003", "1.000001"]`), fifteenDays...)...)
		o.adopt(march(6, 12), "other", 1, append(withCode(`"1.000002"`), fifteenDays...)...)
		o.adopt(march(6, 13), "faster", 1, withCode(`"1.000002"`)...)
		o.open(march(9, 9), "prompt", under("copy"))
		o.open(march(9, 9), "favoured", under("copy"))
		o.open(march(9, 9), "unrelated", under("other"))
		o.do(march(16, 9), "prompt", "an", "grant")
		o.do(march(20, 9), "favoured", "an", "grant")
		o.do(march(20, 9), "unrelated", "an", "grant")
		o.lists("adoption by command line: favoured")
	}},
	{"a case is voided as the duplicate of one that awaits collection", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(6, 10), "licence", 2, "to: granted}", "to: ready}", "paused_in:", "stops: [ready], paused_in:", "  granted: {", `  ready:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 30 days
    transitions: {give: {title: Trả | Hand over, to: granted}}
  granted: {`)
		o.open(march(9, 9), "Mai first")
		o.open(march(9, 10), "Mai twice")
		o.do(march(9, 11), "Mai first", "an", "grant")
		o.open(march(11, 8), "Mai anew") // a double would have come by the end of the 10th
		err := o.attempt(march(11, 9), "Mai anew", "binh", engine.Void, engine.KeyDuplicateOf, id("Mai first"))
		if !errors.Is(err, errs.ErrRefused) || !strings.Contains(err.Error(), "was resolved more than one working day before") {
			o.Errorf("voiding a new application as a duplicate: %v", err)
		}
		o.correct(march(11, 9), "Mai twice", engine.Void, engine.KeyDuplicateOf, id("Mai first"))
		o.do(march(11, 10), "Mai anew", "an", "grant") // before the voided case's due date, so it is not listed as a refiling
		o.lists("promise: Mai twice")
	}},
	{"a confidential version takes cases out of the figures", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(9, 8), "licence", 2, "legal: {basis", "confidential: true\nlegal: {basis")
		o.open(march(9, 9), "prompt")
		o.do(march(16, 9), "prompt", "an", "grant")
		o.lists()
		o.open(march(16, 9), "hidden")
		o.do(march(27, 9), "hidden", "an", "grant")
		o.lists("adoption by command line: ") // it is counted, but not named
		s.passes("which made the procedure's cases confidential")
	}},
	{"cases are migrated to a longer limit", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "prompt")
		o.open(march(9, 9), "favoured")
		o.adopt(march(10, 8), "licence", 2, fifteenDays...)
		o.now = march(10, 9)
		_, err := o.engine.Operator().Migrate(o.Context(), engine.Migration{Procedure: "licence", From: 1, To: 2, Reason: "mistyped"})
		must(o, err)
		o.do(march(16, 9), "prompt", "an", "grant")
		o.do(march(20, 9), "favoured", "an", "grant")
		o.lists("promise: favoured", "migration by command line: favoured")
	}},
	{"a closure saves a case, which is then migrated", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "saved")
		o.play(load(march(17, 8), "binh", closedOn("2026-03-10"))) // it was due on the 16th, and is now due today
		o.adopt(march(17, 9), "licence", 2, fifteenDays...)
		migration := engine.Migration{Procedure: "licence", From: 1, To: 2, Reason: "amended"}
		done, err := o.engine.Operator().Migrate(o.Context(), migration)
		must(o, err)
		if done.Migrated != 1 {
			o.Fatalf("%d cases were migrated, want 1", done.Migrated)
		}
		o.do(march(17, 10), "saved", "an", "grant")
		o.lists("promise: saved", "closure by binh: saved")
	}},
	{"days are closed", func(s *scene) {
		o := newOffice(s)
		o.play(load(march(6, 10), "chi", closedOn("2026-03-10")))
		o.open(march(9, 9), "prompt")
		o.open(march(9, 9), "a day late")
		o.open(march(9, 9), "hopeless")
		o.do(march(16, 9), "prompt", "an", "grant")
		o.do(march(17, 9), "a day late", "an", "grant")
		o.open(march(17, 9), "either")
		o.open(march(17, 9), "both")
		o.play(load(march(18, 8), "an", closedOn("2026-03-10", "2026-03-19")), load(march(23, 8), "binh", closedOn("2026-03-10", "2026-03-19", "2026-03-20")))
		o.do(march(25, 9), "either", "an", "grant")
		o.do(march(26, 9), "both", "an", "grant")
		o.do(march(26, 9), "hopeless", "an", "grant")
		o.lists("promise: both, either", "closure by chi: a day late", "closure by an: both, either", "closure by binh: both, either")
	}},
	{"a day is closed after the cases have ended", func(s *scene) {
		o := newOffice(s)
		for _, name := range []string{"prompt", "a day late", "hopeless"} {
			o.open(march(9, 9), name)
		}
		o.open(march(9, 9), "large", func(x *engine.Opening) { x.Input["large"] = "true" }) // only its step is late
		o.do(march(16, 9), "prompt", "an", "grant")
		o.do(march(17, 9), "a day late", "an", "grant")
		o.do(march(17, 9), "large", "an", "grant")
		o.do(march(20, 9), "hopeless", "an", "grant")
		o.play(load(march(23, 8), "binh", closedOn("2026-03-10")), fireTimers(march(23, 9)))
		o.lists("promise: a day late", "closure by binh: a day late", "closure by binh: a day late, large")
		o.finds("overdue", "hopeless")
	}},
	{"a day is closed in advance, together with a day before the case", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "a day late")
		o.play(load(march(10, 8), "binh", closedOn("2026-02-26", "2026-03-12")))
		o.do(march(17, 9), "a day late", "an", "grant")
		s.passes("wholly or in part, on 12/03/2026; cases that would otherwise be late: 1")
	}},
	{"a past day and a coming day of a case are closed together", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "two days late")
		o.play(load(march(11, 8), "binh", closedOn("2026-02-26", "2026-03-10", "2026-03-12")))
		o.do(march(18, 9), "two days late", "an", "grant")
		s.passes("in part, on 10/03/2026, retroactively, and also on 12/03/2026; cases that would otherwise be late: 1")
	}},
	{"a closure is kept from a case that ended late", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "a day late")
		o.do(march(17, 9), "a day late", "an", "grant")
		o.play(fireTimers(march(17, 10)))
		s.engine = o.engineOn(withoutCommits{s.store})
		if o.try(load(march(18, 8), "binh", closedOn("2026-03-10"))) == nil {
			o.Fatal("the closure has reached the case")
		}
		o.now = march(18, 9)
		s.passes("retroactively; cases that would otherwise be late: 1") // a node would still write the entries

		done, err := s.store.Cursor(o.Context(), "ward", "correct")
		must(o, err)
		districts, err := s.store.Districts(o.Context(), "ward")
		must(o, err)
		must(o, s.store.SetCursor(o.Context(), "ward", "correct", done, districts[0].ConfigLog))
		s.isCaught(nil, auditview.CheckRules, "its journal does not record that")
	}},
	{"a district begins with days of its own closed", func(s *scene) {
		s.checkpoints = archive{}
		steps := without(week(), "witness")
		steps[0] = load(steps[0].at, "an", closedOn("2026-03-03"))
		s.rewrite(steps)
		o := newOffice(s)
		o.numbers["late"] = "ward-260302-0002"
		o.lists("closure by an: late")
	}},
	{"a case is withdrawn and filed again", func(s *scene) {
		o := newOffice(s)
		following := func(name string) func(*engine.Opening) {
			return func(x *engine.Opening) { x.Follows = id(name) }
		}
		ended := []struct{ name, by, event string }{
			{"cheat", "binh", "withdraw"},
			{"refused", "an", "refuse"},
			{"quick", "binh", "withdraw"},
			{"own", engine.ActorApplicant, "withdraw"},
			{"back", "binh", "withdraw"},
		}
		for _, x := range ended {
			o.open(march(9, 9), x.name)
		}
		for _, x := range ended {
			o.do(march(12, 9), x.name, x.by, x.event)
		}
		for _, x := range ended[:4] {
			o.open(march(12, 9).Add(5*time.Minute), x.name+" again", following(x.name))
		}
		o.do(march(16, 16), "quick again", "an", "grant")
		o.open(march(17, 9), "back again", following("back"))
		for _, name := range []string{"cheat", "refused", "own", "back"} {
			o.do(march(19, 9), name+" again", "an", "grant")
		}
		o.lists("promise: back, back again, cheat, cheat again, quick, refused again")
	}},
	{"a case is parked at a program's step", func(s *scene) {
		o := newOffice(s)
		for _, name := range []string{"parked", "stuck", "retried", "answered", "unlucky"} {
			o.open(march(9, 9), name)
		}
		for day := 9; day < 13; day++ {
			for _, name := range []string{"parked", "stuck", "retried", "answered"} {
				o.do(march(day, 10), name, "binh", "look_up")
			}
			o.do(march(day, 11), "answered", engine.ActorProgram, "found")
		}
		o.do(march(13, 9), "unlucky", "binh", "look_up")
		o.do(march(13, 9), "retried", "binh", "look_up")
		o.do(march(13, 10), "retried", engine.ActorProgram, "found")
		for _, name := range []string{"parked", "retried", "answered", "unlucky"} {
			o.do(march(16, 9), name, "an", "grant")
		}
		o.now = march(17, 9)
		o.lists()
		o.countsLate(1) // the timer runs on, so only the stuck case has missed its date
	}},
	{"the reason of a refusal is erased", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "refused")
		o.do(march(10, 9), "refused", "binh", "refuse")
		o.lists()
		o.play(command(march(11, 9), "refused", "an", auth.SignedIn, engine.Command{
			Event: engine.Erase,
			Input: map[string]any{"field": engine.KeyReason, engine.KeyReason: "asked to"},
		}))
		o.lists("erasure by an: refused")
	}},
	{"a correction gives time", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(6, 10), "slow", 1, fifteenDays...)
		for _, name := range []string{"corrected", "prompt", "voided", "mistyped", "double", "double again"} {
			o.open(march(9, 9), name)
		}
		o.correct(march(9, 10), "mistyped", engine.Void)
		o.open(march(9, 11), "mistyped again")
		o.correct(march(10, 9), "corrected", engine.Correct, "large", "true")
		o.correct(march(10, 9), "prompt", engine.Correct, "large", "true")
		for _, name := range []string{"prompt", "mistyped again", "double"} {
			o.do(march(16, 9), name, "an", "grant")
		}
		o.correct(march(18, 9), "voided", engine.Void)
		o.open(march(18, 10), "voided again", func(x *engine.Opening) { x.Procedure, x.Follows = "slow", id("voided") })
		o.correct(march(18, 11), "double again", engine.Void, engine.KeyDuplicateOf, id("double"))
		o.do(march(20, 9), "corrected", "an", "grant")
		o.do(march(20, 9), "voided again", "an", "grant")
		o.lists("promise: corrected, mistyped, voided again", "correction by binh: double again")
		o.countsLate(1) // as in reports, the duplicate does not count
	}},
	{"a correction gives time, and the case is then migrated", func(s *scene) {
		o := newOffice(s)
		migrate := func(at time.Time, to int, limits string) {
			o.adopt(at, "licence", to, "10 working days}, 5 working days]", limits)
			o.now = at.Add(time.Hour)
			_, err := o.engine.Operator().Migrate(o.Context(), engine.Migration{Procedure: "licence", From: to - 1, To: to, Reason: "amended"})
			must(o, err)
		}
		for _, name := range []string{"prompt", "corrected", "both", "saved", "saved twice"} {
			o.open(march(9, 9), name) // due on the 16th, and on the 23rd once it is large
			o.correct(march(9, 9), name, engine.Correct, "large", "true")
		}
		migrate(march(10, 8), 2, "12 working days}, 5 working days]") // a large case is due on the 25th
		o.do(march(16, 9), "prompt", "an", "grant")
		o.do(march(20, 9), "corrected", "an", "grant")
		o.do(march(24, 9), "both", "an", "grant")

		// These limits would have come too late for a small case, which was overdue by then.
		migrate(march(24, 10), 3, "20 working days}, 20 working days]")
		o.do(march(25, 9), "saved", "an", "grant")
		o.do(march(27, 9), "saved twice", "an", "grant")
		o.lists("promise: both, corrected, saved, saved twice",
			"migration by command line: both, saved", "migration by command line: saved twice")
	}},
	{"a false receipt chooses the version", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(6, 10), "slow", 1, fifteenDays...)
		o.adopt(march(9, 8), "slow", 2, ", paused_in: [lacking]", "") // no case can migrate to it
		o.now = march(9, 9)
		for _, name := range []string{"kept", "prompt"} {
			opened, err := o.as("binh", auth.SignedIn).OpenCase(o.Context(), engine.Opening{
				Procedure: "slow", Received: "2026-03-06T11:00", Command: engine.Command{Input: map[string]any{"large": "false", engine.KeyReason: "on paper"}},
			})
			must(o, err)
			o.numbers[name] = opened.Number
		}
		finish := func(at time.Time, name string, cmd engine.Command) {
			o.now = at
			_, err := o.as("an", auth.SignedIn).Do(o.Context(), o.numbers[name], cmd)
			must(o, err)
		}
		decline := engine.Command{Event: engine.Decline, Input: map[string]any{engine.KeyReason: "untrue"}}
		finish(march(9, 10), "kept", decline)
		finish(march(9, 10), "prompt", decline)
		finish(march(16, 9), "prompt", engine.Command{Event: "grant"})
		finish(march(20, 9), "kept", engine.Command{Event: "grant"})
		o.lists("adoption by an: kept")
	}},
	{"officials bend the rules of corrections and leave", func(s *scene) {
		o := newOffice(s)
		for _, name := range []string{"honest", "voided", "reopened", "asked", "absent"} {
			o.open(march(9, 9), name)
		}
		if err := o.attempt(march(11, 9), "absent", "binh", engine.ReceivedEarlier, engine.KeyStated, "2026-03-10T09:00"); !errors.Is(err, errs.ErrRefused) {
			o.Errorf("a later receipt: %v", err)
		}
		o.do(march(13, 9), "honest", "an", "grant")
		o.do(march(16, 15), "reopened", "binh", "refuse")
		o.do(march(16, 16), "asked", "binh", "request")
		o.correct(march(18, 9), "voided", engine.Void)
		o.correct(march(18, 9), "reopened", engine.Reopen)
		const leave = `leave: [{officer: an, from: "2026-03-09", to: "2026-03-17"}, {officer: binh, from: "2026-03-09", to: "2026-03-17"}]`
		o.play(load(march(18, 10), "an", wardFile+leave))
		o.do(march(19, 9), "reopened", "an", "grant")
		o.do(march(19, 9), "absent", "an", "grant")
		o.do(march(19, 9), "asked", engine.ActorApplicant, "withdraw")
		o.finds("overdue", "absent", "reopened", "voided")
		o.finds("improper-supplement", "asked")
		o.lists()
	}},
}

// newSceneInMemory returns a scene for a test that does not tamper with the database.
func newSceneInMemory(t *testing.T) *scene {
	s := &scene{ward: newWard(t, inMemory()), skipsCopies: true}
	s.play(week()...)
	return s
}

func newOfficeInMemory(t *testing.T) *office { return newOffice(newSceneInMemory(t)) }

// The copy has the national code of the original, but allows 15 days instead of 5. Under the original, the cases would
// be due on the 16th. A procedure without that code is no copy.
func TestAuditListsLaxCopyOfAProcedureOnlyForCasesThatItSaved(t *testing.T) {
	o := newOfficeInMemory(t)
	withCode := []string{"legal: {basis", "code: \"1.000001\"\nlegal: {basis"}
	o.adopt(march(6, 10), "original", 1, withCode...)
	o.adopt(march(6, 11), "copy", 1, slices.Concat(withCode, fifteenDays)...)
	o.adopt(march(6, 12), "uncoded", 1, fifteenDays...)
	for name, procedure := range map[string]string{"prompt": "copy", "saved": "copy", "unrelated": "uncoded"} {
		o.open(march(9, 9), name, func(x *engine.Opening) { x.Procedure = procedure })
	}
	o.do(march(16, 9), "prompt", "an", "grant")
	o.do(march(20, 9), "saved", "an", "grant")
	o.do(march(20, 9), "unrelated", "an", "grant")
	o.lists("adoption by command line: saved")
}

// The case would be due on the 16th. The correction makes it large, which gives it until the 23rd.
func TestAuditListsCaseSavedByACorrectionOnlyOnceAsAnUnconfirmedPromise(t *testing.T) {
	o := newOfficeInMemory(t)
	o.open(march(9, 9), "saved")
	o.correct(march(10, 9), "saved", engine.Correct, "large", "true")
	o.do(march(20, 9), "saved", "an", "grant")
	o.lists("promise: saved")
}

// All three cases are due on the 16th. One duplicate is voided before that date, and one after it. The early one ended
// without a decision on the office's word, which the check "promise" lists.
func TestAuditListsVoidOfADuplicateAsACorrectionOnlyIfTheDuplicateWasLate(t *testing.T) {
	o := newOfficeInMemory(t)
	for _, name := range []string{"Mai first", "Mai early", "Mai late"} {
		o.open(march(9, 9), name)
	}
	o.correct(march(10, 9), "Mai early", engine.Void, engine.KeyDuplicateOf, id("Mai first"))
	o.do(march(16, 9), "Mai first", "an", "grant")
	o.correct(march(18, 9), "Mai late", engine.Void, engine.KeyDuplicateOf, id("Mai first"))
	o.lists("promise: Mai early", "correction by binh: Mai late")
	o.countsLate(0)
}
