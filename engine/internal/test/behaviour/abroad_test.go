package behaviour

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// englishPermit does what Vietnamese law forbids: it asks for papers and apologises without limit.
const englishPermit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Planning Act]}
roles: {desk: Reception, planner: Planner}
documents: {form: Application form, plan: Site plan}
data:
  name: {type: string, personal: true, title: Name}
  cost: {type: money, title: Cost in pounds}
  promised: {type: date, title: New date}
timers:
  legal: {title: Decision period, basis: [Planning Act], within: 8 weeks, starts: [check], stops: [done, withdrawn]}
open: {title: Receive, by: desk, needs: [form, name, cost], issues: receipt, to: check}
everywhere:
  withdraw: {title: Withdraw, by: desk, to: withdrawn}
states:
  check:
    owner: desk
    duty: Check the application
    within: 5 working days
    transitions:
      pass: {title: Pass on, to: assess}
      ask: {title: Ask for papers, needs: [reason, lacks], issues: supplement_request, to: supplement}
  supplement:
    owner: desk
    duty: Follow it up
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Supplied, by: desk, needs: ["plan?"], to: check}
  assess:
    owner: planner
    duty: Decide
    within: 10 working days
    transitions:
      grant: {title: Grant, issues: result, to: done}
      apologise: {title: Apologise, needs: [reason, promised], issues: apology}
      send_back: {title: Send back, sends_back: true, to: check}
  done: {title: Granted, outcome: done}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
`

const englishBorough = `language: 1
district: borough
title: Borough of Anytown
calendar: england
units:
  front: {title: Front office, head: alice, officers: {alice: desk}}
  planning: {title: Planning, head: bob, officers: {bob: planner}}
leave:
  - {officer: bob, from: "2026-06-10", to: "2026-06-10"}
roles: {desk: front, planner: planning}
procedures:
  permit: {version: 1}
`

// borough is a district that a test runs in English. It collects every response in shown, so that the test can search
// them for Vietnamese text.
type borough struct {
	*testing.T
	eng   *engine.Engine
	op    *engine.Client
	zone  calendar.Zone
	shown strings.Builder
	log   *strings.Builder
}

func newBorough(t *testing.T, district string) *borough {
	log := new(strings.Builder)
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Language: i18n.EN, Log: slog.New(slog.NewTextHandler(log, nil)),
		Builtins: engine.AllBuiltins(),
	})
	if err != nil {
		t.Fatal(err)
	}
	b, permit := &borough{T: t, eng: eng, op: eng.Operator(), log: log}, source.File{Name: "permit.yaml", Text: []byte(englishPermit)}
	b.see(admin.For(b.op).Lint(t.Context(), permit))
	b.see(admin.For(b.op).Publish(t.Context(), permit))
	b.see(admin.For(b.op).LoadDistricts(t.Context(), []source.File{{Name: "borough.yaml", Text: []byte(district)}}, admin.LoadOptions{}))
	if b.zone, err = eng.Zone(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
	return b
}

// see appends the JSON and the rendered text of a response to b.shown, and returns the text.
func (b *borough) see(doc any, err error) (text string) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
	data, err := json.MarshalIndent(doc, "", " ")
	text, _ = render.TextOf(doc, i18n.EN) // some responses have only JSON
	fmt.Fprintf(&b.shown, "%s\n%s\n%v\n", data, text, err)
	return text
}

func (b *borough) seeError(err error) {
	b.Helper()
	if err == nil {
		b.Fatal("a mistake was accepted")
	}
	b.see(err.Error(), nil)
}

func (b *borough) at(local string) time.Time {
	at, _ := calendar.ParseInstant(local, b.zone)
	return at
}

func (b *borough) open(key, local string) engine.Result {
	b.Helper()
	r, err := b.op.OpenCase(b.Context(), engine.Opening{Procedure: "permit", Key: key, Command: engine.Command{
		Actor: "alice", At: b.at(local),
		Input: map[string]any{"name": "Jo Bloggs", "cost": "25000", "form": engine.OnPaper},
	}})
	if err != nil {
		b.Fatal(err)
	}
	return r
}

func (b *borough) expect(text string, parts ...string) {
	b.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			b.Errorf("no %q in:\n%s", part, text)
		}
	}
}

// work takes a case through loops, requests, apologies and mistakes, and collects the responses of the queries.
func (b *borough) work() {
	ctx := b.Context()
	b.see(b.op.Describe(ctx, b.open("P1", "2026-06-09T00:30")))
	later := map[string]any{"reason": "Busy", "promised": "2026-09-30"}
	ask := engine.Command{
		Actor: "alice", Event: "ask",
		Input: map[string]any{"reason": "Unclear", "lacks": []string{"plan"}},
	}
	supply := engine.Command{Actor: "alice", Event: "supplied", Input: map[string]any{"plan": engine.OnPaper}}
	pass, back := engine.Command{Actor: "alice", Event: "pass"}, engine.Command{Actor: "bob", Event: "send_back"}
	for i, cmd := range []engine.Command{pass, back, pass, back, pass, back, ask, supply, ask, supply, pass, {Actor: "bob", Event: "apologise", Input: later}} {
		cmd.At = b.at("2026-06-15T10:00").AddDate(0, 0, 7*i)
		r, err := b.op.Do(ctx, "P1", cmd)
		b.see(nil, err)
		b.see(b.op.Describe(ctx, r))
		b.see(b.op.Options(ctx, "P1", engine.Command{Actor: cmd.Actor}))
		b.see(b.op.Case(ctx, "P1")) // Bob is named for his returns only until the plan arrives
	}
	for _, values := range []map[string]any{{}, {"name": "Jo", "cost": "a lot"}, {"name": "Jo", "cost": "1", "size": "2"}} {
		for _, typed := range []bool{false, true} {
			_, err := b.op.OpenCase(ctx, engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "alice", Input: values, Localised: typed}})
			b.seeError(err)
		}
	}
	for _, cmd := range []engine.Command{pass, {Actor: "alice", Event: "grant"}, {Actor: "eve", Event: "grant"}, {Actor: "bob", Event: "fly"}} {
		_, err := b.op.Do(ctx, "P1", cmd)
		b.seeError(err)
	}
	_, err := report.For(b.op).Report(ctx, report.ReportQuery{From: "soon"})
	b.seeError(err)
	b.open("P2", "2026-09-01T10:00") // it becomes late outside any loop
	b.see(nil, b.eng.Advance(ctx, b.at("2026-11-02T10:00")))
	b.see(b.op.Case(ctx, "P2"))
	b.see(b.op.Case(ctx, "P1"))
	b.see(b.op.Deadlines(ctx, "P1", ""))
	b.see(b.op.Cases(ctx, view.Query{}))
	b.see(report.For(b.op).Report(ctx, report.ReportQuery{}))
	b.see(report.For(b.op).Overview(ctx, report.OverviewQuery{}))
	b.see(report.For(b.op).WorkLog(ctx, "alice", "2026-06"))
	b.see(b.op.District(ctx))
	b.see(admin.For(b.op).DistrictHistory(ctx))
	b.see(b.op.Procedure(ctx, "permit", 1))
	b.see(b.op.Feed(ctx, view.FeedID{}, 100))
	b.see(audit.For(b.op).Audit(ctx, "", audit.ClientOptions{}))
	b.see(b.op.Do(ctx, "P1", engine.Command{Actor: "alice", Event: "withdraw"}))
	for _, kind := range []view.SlipKind{view.SlipReceipt, view.SlipSupplement, view.SlipApology, view.SlipStop, view.SlipControl} {
		b.see(b.op.Slip(ctx, engine.SlipQuery{Kind: kind, Case: "P1"}))
	}
	logbook, err := b.op.Slip(ctx, engine.SlipQuery{Kind: view.SlipLogbook, From: calendar.DateOf(2026, 6, 9), Until: calendar.DateOf(2026, 6, 10)})
	b.see([]any{logbook, logbook.Cases[0]}, err)
}

var vietnamese = regexp.MustCompile(`(?m)^.*([\x{c0}-\x{d6}\x{d8}-\x{f6}\x{f8}-\x{1b0}\x{1ea0}-\x{1ef9}]|(?i)viet|decree|circular \d|civil code|directive|decision 766|one-stop|the law allows|requested late|\bVND|\+07).*$`)

func TestEnglishWardSeesNoVietnameseText(t *testing.T) {
	t.Parallel()
	b := newBorough(t, englishBorough)
	b.work()
	found := vietnamese.FindAllString(b.shown.String(), -1)
	slices.Sort(found)
	for _, line := range slices.Compact(found) {
		// Some responses give each text in both languages. Their "vi" fields may be Vietnamese, but must not cite
		// Vietnamese law.
		if !strings.Contains(line, `"vi": `) || regexp.MustCompile(`(?i)luật|nghị định|thông tư`).MatchString(line) {
			t.Errorf("an English ward is shown %q, want nothing Vietnamese", line)
		}
	}
	b.expect(b.shown.String(),
		"returned the case to", "“Decision period” ran out on",
		"Due: Tue 04 Aug 2026 24:00", "17:00, Wednesday 30 September 2026", "As of 02/11/2026 10:00")

	// As a control, check that the search does find such texts when the ward uses the Vietnamese calendar.
	b = newBorough(t, strings.Replace(englishBorough, "england", "vietnam", 1))
	b.work()
	b.expect(strings.Join(vietnamese.FindAllString(b.shown.String(), -1), "\n"), "Civil Code", "đồng", "Thông tư", "requested late", "+07:00")
}

// Half past midnight in summer is still the day before in UTC.
func TestCaseDatesFiltersAndScheduledChangesUseLocalDaylightSavingTime(t *testing.T) {
	t.Parallel()
	b, ctx := newBorough(t, englishBorough), t.Context()
	r := b.open("P1", "2026-06-09T00:30")
	b.expect(r.Number, "-260609-")
	b.expect(b.see(b.op.Case(ctx, "P1")), "09/06/2026 00:30", "16/06/2026 17:00", "04/08/2026 24:00")
	for day, want := range map[string]int{"2026-06-08": 0, "2026-06-09": 1} {
		var q view.Query
		b.see(nil, engine.DateFilters{OpenedFrom: day, OpenedUntil: day}.Apply(&q, b.zone))
		if doc, err := b.op.Cases(ctx, q); err != nil || len(doc.Cases) != want {
			t.Errorf("opened on %s: %d, %v", day, len(doc.Cases), err)
		}
	}
	if end, err := timetext.ParseAsOf("2026-10-25", b.zone); err != nil || end.Add(calendar.Tick).Sub(b.at("2026-10-25T00:00")) != 25*time.Hour {
		t.Errorf("the day on which summer time ends lasts until %v, %v", end, err)
	}

	renamed := source.File{Name: "borough.yaml", Text: []byte(strings.Replace(englishBorough, "Anytown", "Newtown", 1))}
	b.see(admin.For(b.op).LoadDistricts(ctx, []source.File{renamed}, admin.LoadOptions{On: calendar.DateOf(2026, 7, 1)}))
	for _, x := range [][2]string{{"2026-06-30T23:59", "Anytown"}, {"2026-07-01T00:01", "Newtown"}} {
		b.see(nil, b.eng.Advance(ctx, b.at(x[0])))
		b.expect(b.see(b.op.Districts(ctx)), x[1])
	}
}

func TestDueDateBeyondEndOfCalendarIsFlaggedInResultAndLog(t *testing.T) {
	t.Parallel()
	b := newBorough(t, englishBorough)
	heard := map[string][]string{}
	b.see(nil, b.eng.On(t.Context(), "dues", func(_ context.Context, e view.Event) error {
		heard[e.Application.Key] = e.BeyondCalendar
		return nil
	}))
	if r := b.open("early", "2035-11-01T10:00"); r.BeyondCalendar != nil {
		t.Errorf("within the calendar: %v", r.BeyondCalendar)
	}
	for range 2 { // the second time it is a replay
		r := b.open("late", "2035-11-15T10:00")
		doc, err := b.op.Describe(t.Context(), r)
		b.expect(b.see(doc, err), "the calendar ends on 31/12/2035")
		if want := []string{"legal"}; !slices.Equal(r.BeyondCalendar, want) || !slices.Equal(doc.BeyondCalendar, want) {
			t.Errorf("result %v, answer %v", r.BeyondCalendar, doc.BeyondCalendar)
		}
	}
	if b.see(nil, b.eng.RunOnce(t.Context())); heard["early"] != nil || !slices.Equal(heard["late"], []string{"legal"}) {
		t.Errorf("events: %v", heard)
	}
	b.expect(b.log.String(), "ends after the calendar", "limits=[legal]")
}
