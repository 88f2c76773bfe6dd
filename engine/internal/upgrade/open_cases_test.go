package upgrade

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// openCasesFolder holds the second database of release 0.2.0, whose cases are open in many conditions.
const openCasesFolder = "testdata/0.2.0/open-cases"

// openCasesReport is what the expected.json of that database has besides the fingerprint and the
// case numbers. Each map is by the name of the case.
type openCasesReport struct {
	Districts map[string]string
	Standings map[string]standing
	// Findings are computed, so a later version may report others. The answers are in the journal, and must stay.
	Findings map[string][]struct{ Answers []givenAnswer }
	// Finish lists the commands with which the release ended every open case after the fixture was saved.
	Finish []struct {
		At                   time.Time
		Case, Officer, Event string
		Values, Documents    map[string]string
	}
}

// standing says where a case is, who holds it, and when it is due.
type standing struct {
	Procedure string
	State     string
	Outcome   *string
	Unit      string
	Officer   *string
	Due       *time.Time
	Overdue   bool
	// Limits has each case clock, and the limit of the step under [procedure.VisitClock].
	Limits map[string]timeLimit
}

// timeLimit is the part of a [view.Clock] that an upgrade must not change.
type timeLimit struct {
	Due, First               *time.Time
	Running, Paused, Overdue bool
}

// givenAnswer is the journal entry in which an officer answered a finding.
type givenAnswer struct {
	Seq           int64
	Officer, Text string
}

// openCases is an installation on the database of open cases, which has cases in two districts.
type openCases struct {
	*installation
	report openCasesReport
}

// TestOpenCasesSurviveAnUpgrade migrates the database of open cases, replays it against its seals, and
// checks that no due date has changed. It then finishes every case. The steps share one database and run in order.
func TestOpenCasesSurviveAnUpgrade(t *testing.T) {
	for _, b := range []backend{sqliteBackend, postgresBackend} {
		t.Run(b.name, func(t *testing.T) {
			if testing.Short() && b.name == postgresBackend.name {
				t.Skip("SKIPPED: -short leaves out PostgreSQL")
			}
			f := loadFixture(t, openCasesFolder, b)
			s := f.migrate(t, f.address)
			must(t, f.replayUnchanged(t, s))

			o := openCases{installation: start(t, f, s)}
			text, err := os.ReadFile(filepath.Join(openCasesFolder, b.name, "expected.json"))
			must(t, err)
			must(t, json.Unmarshal(text, &o.report))

			t.Run("states and due dates", o.checkStandings)
			t.Run("waits", o.checkWaits)
			t.Run("extensions", o.checkExtensions)
			t.Run("receipts", o.checkReceipts)
			t.Run("replacement", o.checkReplacement)
			t.Run("lateness", o.checkLateness)
			t.Run("Saturdays", o.checkSaturdays)
			t.Run("case sent back", o.checkSentBack)
			t.Run("children", o.checkChildren)
			t.Run("answers", o.checkAnswers)
			t.Run("finish", o.finish)

			after, err := f.replay(t, s)
			must(t, err)
			if after.Fingerprint == f.want.Fingerprint {
				t.Error("the second audit saw none of the new entries")
			}
		})
	}
}

func (o openCases) checkStandings(t *testing.T) {
	for name := range o.want.Cases {
		equal(t, name, o.standing(t, name), o.report.Standings[name])
	}
}

func (o openCases) checkWaits(t *testing.T) {
	for name, want := range map[string]string{
		"paused":                "applicant",
		"supplement":            "applicant",
		"posting":               "date",
		"posting-automatic":     "date",
		"objection":             "child",
		"second-round":          "child",
		"second-round-answered": "child",
	} {
		equal(t, "what "+name+" waits for", o.read(t, name).WaitsFor, &want)
	}
	equal(t, "the clock of paused is paused", o.limit(t, "paused", "legal").Paused, true)
	equal(t, "the clock of supplement runs", o.limit(t, "supplement", "legal").Running, false)
	equal(t, "suspended is suspended", o.read(t, "suspended").Suspended, true)
}

func (o openCases) checkExtensions(t *testing.T) {
	for name, want := range map[string][]string{
		"extended":            {"resolution", procedure.VisitClock},
		"extended-clock-only": {"legal"},
	} {
		var extended []string
		for _, e := range o.read(t, name).Journal {
			for _, change := range e.Clocks {
				if change.Kind == string(casefile.TimerExtend) {
					extended = append(extended, change.Name)
				}
			}
		}
		slices.Sort(extended)
		equal(t, "the extended limits of "+name, extended, want)
	}
}

func (o openCases) checkReceipts(t *testing.T) {
	acceptance := o.entry(t, "accepted", casefile.Moved)
	startsClock := slices.ContainsFunc(acceptance.Clocks, func(c view.TimerChange) bool {
		return c.Name == "legal" && c.Kind == string(casefile.TimerStart)
	})
	equal(t, "the first move of accepted", acceptance.Event, "accept")
	equal(t, "the acceptance starts the clock", startsClock, true)

	confirmation := o.entry(t, "received-earlier", casefile.ReceivedEarlier)
	equal(t, "who asked for the earlier receipt", confirmation.Correction.AskedBy.ID, "binh")
	equal(t, "who confirmed the earlier receipt", confirmation.Actor, "dung")

	// Both cases were accepted at the same time, and 0.2.0 did not move a clock that starts at acceptance.
	equal(t, "the clock of received-earlier", o.limit(t, "received-earlier", "legal"), o.limit(t, "accepted", "legal"))
}

func (o openCases) checkReplacement(t *testing.T) {
	o.entry(t, "voided", casefile.Voided)
	voided := o.read(t, "voided")
	equal(t, "the case that replacement follows", o.read(t, "replacement").Follows, &voided.ID)
	equal(t, "the clock of replacement runs", o.limit(t, "replacement", "resolution").Running, true)
}

func (o openCases) checkLateness(t *testing.T) {
	equal(t, "overdue is open and overdue", o.read(t, "overdue").Overdue, true)
	equal(t, "ended-late has ended", o.read(t, "ended-late").Outcome != nil, true)
	equal(t, "the clock of ended-late was missed", o.limit(t, "ended-late", "legal").Overdue, true)
}

func (o openCases) checkSaturdays(t *testing.T) {
	cal, err := o.eng.Operator().Within("saturday-ward").Calendar(t.Context(), "")
	must(t, err)
	saturday := calendar.DateOf(2026, 11, 14)
	equal(t, "the sessions on Saturday", len(cal.Hours(saturday)), 1)
	equal(t, "the day on which saturday-received was opened", cal.DateOf(o.read(t, "saturday-received").Opened), saturday)

	// Five working days from Thursday 12 November end on Wednesday only if the Saturday counts.
	due := o.limit(t, "saturday-counted", "legal").Due
	if due == nil {
		t.Fatal("saturday-counted has no due date")
	}
	equal(t, "the due date of saturday-counted", cal.DueDate(*due), calendar.DateOf(2026, 11, 18))
}

func (o openCases) checkSentBack(t *testing.T) {
	equal(t, "who claimed sent-back", o.entry(t, "sent-back", casefile.Claimed).Actor, "giang")
	journal := o.read(t, "sent-back").Journal
	equal(t, "the last event of sent-back", journal[len(journal)-1].Event, "send_back")
}

// checkChildren checks the name and the state of each request to another office, in the order of asking.
func (o openCases) checkChildren(t *testing.T) {
	for name, want := range map[string][]string{
		"objection":             {"fire objected", "network asked"},
		"objection-sent-back":   {"fire objected", "network agreed"},
		"objection-silenced":    {"fire objected", "network agreed", "fire silent", "network agreed"},
		"second-round":          {"fire objected", "network asked", "fire asked", "network asked"},
		"second-round-answered": {"fire agreed", "network asked", "fire agreed", "network agreed"},
	} {
		var got []string
		for _, child := range o.read(t, name).Children {
			c, err := o.operator().Case(t.Context(), child.ID)
			must(t, err)
			got = append(got, child.Name+" "+c.State)
		}
		equal(t, "the children of "+name, got, want)
	}
}

// checkAnswers checks that the journals keep every answer, and that the answer about an overdue
// clock still belongs to a finding.
func (o openCases) checkAnswers(t *testing.T) {
	for _, name := range []string{"answered", "answered-step"} {
		e := o.entry(t, name, casefile.Answered)
		got := givenAnswer{Seq: e.Seq, Officer: e.Actor, Text: e.ReasonText}
		var reported []givenAnswer
		for _, f := range o.report.Findings[name] {
			reported = append(reported, f.Answers...)
		}
		equal(t, "the answers of "+name, []givenAnswer{got}, slices.Compact(reported))
	}

	hasAnswer := slices.ContainsFunc(o.read(t, "answered").Findings, func(f view.Finding) bool {
		return f.Indicator == "overdue" && len(f.Answers) > 0
	})
	equal(t, "the overdue finding of answered has an answer", hasAnswer, true)
	o.entry(t, "answered", casefile.AnswerAccepted)
}

// finish repeats the commands with which the release ended the open cases. It compares no due dates,
// because a case follows this version's rules from its next entry.
func (o openCases) finish(t *testing.T) {
	for _, c := range o.report.Finish {
		must(t, o.eng.Advance(t.Context(), c.At))
		officer := o.eng.As(engine.Identity{District: o.report.Districts[c.Case], Officer: c.Officer})
		_, err := officer.Do(t.Context(), o.want.Cases[c.Case], engine.Command{Event: c.Event, Values: c.Values, Documents: c.Documents})
		if err != nil {
			t.Fatalf("%s on %s: %v", c.Event, c.Case, err)
		}
		must(t, o.eng.RunOnce(t.Context()))
	}
	for _, name := range slices.Sorted(maps.Keys(o.want.Cases)) {
		if c := o.read(t, name); c.Outcome == nil {
			t.Errorf("%s is still open, in %s", name, c.State)
		}
	}
}

// operatorOf returns the operator's client for the district of a case.
func (o openCases) operatorOf(name string) *engine.Client {
	return o.eng.Operator().Within(o.report.Districts[name])
}

// read returns a case of either district by its name in expected.json.
func (o openCases) read(t *testing.T, name string) view.CaseDetail {
	t.Helper()
	c, err := o.operatorOf(name).Case(t.Context(), o.want.Cases[name])
	must(t, err)
	return c
}

// entry returns a case's first journal entry of a kind. It fails the test if there is none.
func (o openCases) entry(t *testing.T, name string, kind casefile.Kind) view.Entry {
	t.Helper()
	journal := o.read(t, name).Journal
	i := slices.IndexFunc(journal, func(e view.Entry) bool { return e.Kind == kind })
	if i < 0 {
		t.Fatalf("%s has no entry of kind %s", name, kind)
	}
	return journal[i]
}

// limit returns one clock of a case. It fails the test if that clock has never run.
func (o openCases) limit(t *testing.T, name, clock string) timeLimit {
	t.Helper()
	l, ok := o.standing(t, name).Limits[clock]
	if !ok {
		t.Fatalf("%s has no clock %s", name, clock)
	}
	return l
}

// standing returns where a case stands, in the form that the generator records.
func (o openCases) standing(t *testing.T, name string) standing {
	t.Helper()
	c := o.read(t, name)
	s := standing{Procedure: c.Procedure, State: c.State, Outcome: c.Outcome, Due: c.Due, Overdue: c.Overdue, Limits: map[string]timeLimit{}}
	if c.Holder != nil {
		s.Unit = c.Holder.Unit
		s.Officer = c.Holder.Officer
	}
	for _, clock := range c.Clocks {
		s.Limits[clock.Name] = timeLimitOf(clock)
	}
	step, err := o.operatorOf(name).Deadlines(t.Context(), c.Number, procedure.VisitClock)
	if errors.Is(err, engine.ErrNotFound) {
		return s
	}
	must(t, err)
	s.Limits[procedure.VisitClock] = timeLimitOf(step.Dues[0].Clock)
	return s
}

func timeLimitOf(c view.Clock) timeLimit {
	return timeLimit{Due: c.Due, First: c.First, Running: c.Running, Paused: c.Paused, Overdue: c.Overdue}
}

// A request that 0.2.0 left open beside its successor is no longer awaited, and is recalled when its parent ends.
func TestASecondRoundFinishesWithoutTheFirst(t *testing.T) {
	f := loadFixture(t, openCasesFolder, sqliteBackend)
	s := f.migrate(t, f.address)
	i := start(t, f, s)
	upgraded, err := i.eng.Now(t.Context())
	must(t, err)
	do := func(name, officer, event string) {
		t.Helper()
		cmd := engine.Command{Event: event}
		if event == "agree" {
			cmd.Documents = map[string]string{"opinion": engine.OnPaper}
		}
		_, err := i.as(officer).Do(t.Context(), f.want.Cases[name], cmd)
		must(t, errors.Join(err, i.eng.RunOnce(t.Context())))
	}

	// This one had all its answers an hour before the upgrade. Its next step begins only now.
	must(t, i.eng.RunOnce(t.Context()))
	answered := i.read(t, "second-round-answered")
	last := answered.Journal[len(answered.Journal)-1]
	equal(t, "what the answered case waits for", answered.WaitsFor, nil)
	if last.Effective != nil || !last.At.Equal(upgraded) {
		t.Errorf("it moved at %v, effective %v, and the upgrade was at %v", last.At, last.Effective, upgraded)
	}

	equal(t, "the objection of the first round stands", i.read(t, "second-round").Children[0].ObjectionStands, true)
	do("second-round.3", "quang", "agree")
	do("second-round.4", "son", "agree")
	for _, name := range []string{"second-round", "second-round-answered"} {
		equal(t, "the first request of "+name, i.read(t, name+".2").State, "asked")
		do(name, "giang", "grant")
		equal(t, "that request after the grant", i.read(t, name+".2").State, "recalled")
	}

	// The silence of 0.2.0 has no mark, so the upgrade revives no objection.
	equal(t, "the silenced objection stands", i.read(t, "objection-silenced").Children[0].ObjectionStands, false)
	_, err = f.replay(t, s)
	must(t, err)
}
