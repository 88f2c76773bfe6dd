package finding_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/procedures"
)

// world is one district with one procedure and one case. It also serves as the configuration log that the detectors
// read.
type world struct {
	t            testing.TB
	machine      *procedure.Machine
	calendar     *calendar.Calendar // in force
	calendars    map[string]*calendar.Calendar
	indicatorSet *finding.IndicatorSet
	file         organisation.File // of the district
	org          *organisation.Timeline
	c            *casefile.Case
	entries      []journal.Entry
	followed     map[string][]journal.Entry // the journals of earlier cases, by id
	now          time.Time                  // of the last command
	buf          decider.Decision
}

func (w *world) Calendar(version string) *calendar.Calendar { return w.calendars[version] }
func (w *world) CalendarAt(time.Time) *calendar.Calendar    { return w.calendar }
func (w *world) IndicatorSet(int64) *finding.IndicatorSet   { return w.indicatorSet }

func (w *world) Organisation() *organisation.Timeline { return w.org }

// historyNow returns the history until now, with those of the cases that it replaces.
func (w *world) historyNow() *history.History {
	w.t.Helper()
	h, err := history.Of(w, w.machine, w.entries, w.now)
	if err != nil {
		w.t.Fatal(err)
	}
	if err := history.Link(w.load, h); err != nil {
		w.t.Fatal(err)
	}
	return h
}

// load is a [history.Loader] of the earlier cases.
func (w *world) load(cases []journal.CaseRef) (journals []history.Journal, err error) {
	for _, ref := range cases {
		journals = append(journals, history.Journal{Entries: w.followed[ref.Case], ConfigLog: w, Machine: w.machine})
	}
	return journals, nil
}

// surveyUntil returns the finished survey of the case for a period that ends at a time.
func (w *world) surveyUntil(configLog finding.ConfigLog, end string) *finding.Survey {
	w.t.Helper()
	return w.runSurvey(&finding.Survey{ConfigLog: configLog, To: at(end)})
}

// runSurvey gives survey the entries of the case, finishes it and returns it.
func (w *world) runSurvey(survey *finding.Survey) *finding.Survey {
	w.t.Helper()
	survey.Machine = func(*journal.Entry) (*procedure.Machine, error) { return w.machine, nil }
	for i := range w.entries {
		if err := survey.Add(w.c.ID, &w.entries[i]); err != nil {
			w.t.Fatal(err)
		}
	}
	if err := survey.Finish(); err != nil {
		w.t.Fatal(err)
	}
	return survey
}

// findings returns the findings until now.
func (w *world) findings() []finding.Finding {
	w.t.Helper()
	found := finding.Find(w, w.historyNow())
	for i := range found {
		checkArguments(w.t, &found[i])
	}
	return found
}

var codesReference = sync.OnceValues(func() (string, error) {
	text, err := os.ReadFile("../../../cmd/motcua/docs/reference/codes.md")
	_, section, _ := strings.Cut(string(text), "\n## Findings\n")
	return section, err
})

// checkArguments fails unless a finding that states a condition has every argument that the reference lists.
func checkArguments(t testing.TB, f *finding.Finding) {
	t.Helper()
	section, err := codesReference()
	if err != nil {
		t.Fatal(err)
	}
	_, row, isListed := strings.Cut(section, "\n| `"+f.Indicator+"` | `")
	if !isListed || f.Condition.IsZero() {
		return
	}
	has := map[string]bool{"from": !f.From.IsZero(), "to": !f.To.IsZero(), "parties": len(f.Parties) > 0}
	for _, p := range f.Parties {
		has[string(p.Part)] = true
	}
	row, _, _ = strings.Cut(row, "` |")
	for argument := range strings.SplitSeq(row, "`, `") {
		if !has[argument] {
			t.Errorf("reference/codes.md lists the argument %s, which this finding lacks: %+v", argument, *f)
		}
	}
}

// lookup returns the file of a procedure from testdata or from the catalogue.
func lookup(name string) ([]byte, error) {
	if b, err := os.ReadFile("testdata/" + name + ".yaml"); err == nil {
		return b, nil
	}
	return procedures.Load(name)
}

// newWorld reads a procedure and binds each of its roles to a unit of that name
// with two officers, "role" and "role2".
func newWorld(t testing.TB, name string, indicatorSet string) *world {
	t.Helper()
	text, err := lookup(name)
	if err != nil {
		t.Fatal(err)
	}
	w := &world{t: t, followed: map[string][]journal.Entry{}}
	var diags source.Diagnostics
	if w.machine, _, diags = source.Procedure(name+".yaml", text, lookup); w.machine == nil {
		t.Fatal(diags.Err())
	}
	if w.calendar, err = procedures.Calendar("vietnam"); err != nil {
		t.Fatal(err)
	}
	w.calendars = map[string]*calendar.Calendar{w.calendar.Version(): w.calendar}
	if w.indicatorSet, err = indicatorsets.Read("framework.yaml", []byte(indicatorSet)); err != nil {
		t.Fatal(err)
	}
	w.file.District = "d1"
	f := &w.file
	for _, role := range w.machine.Roles {
		f.Units = append(f.Units, organisation.Unit{ID: role.Name, Level: "commune", Head: role.Name, Officers: []organisation.Officer{
			{ID: role.Name, Roles: []string{role.Name}}, {ID: role.Name + "2", Roles: []string{role.Name}},
		}})
		f.Roles = append(f.Roles, organisation.Binding{Role: role.Name, Units: []string{role.Name}})
	}
	if w.org, err = (*organisation.Timeline)(nil).With(7, at("01/01/2025 00:00"), calendar.Vietnam.Zone(), f.Facts()); err != nil {
		t.Fatal(err)
	}
	w.c = &casefile.Case{ID: "c1", District: "d1"}
	return w
}

// reorganise records a change of the district.
func (w *world) reorganise(when string, change func(*organisation.File)) {
	w.t.Helper()
	old := w.file.Facts()
	change(&w.file)
	org, err := w.org.With(w.org.Latest().Position()+1, at(when), calendar.Vietnam.Zone(), organisation.Diff(old, w.file.Facts()))
	if err != nil {
		w.t.Fatal(err)
	}
	w.org = org
}

// addBoard puts a unit "board" above all others.
func (w *world) addBoard() {
	w.t.Helper()
	w.reorganise("02/01/2025 00:00", func(f *organisation.File) {
		for i := range f.Units {
			f.Units[i].Parent = "board"
		}
		chair := organisation.Officer{ID: "chair"}
		f.Units = append(f.Units, organisation.Unit{ID: "board", Level: "commune", Head: "chair", Officers: []organisation.Officer{chair}})
	})
}

// at reads a local instant: "02/03/2026 09:00".
func at(s string) time.Time {
	t, err := time.ParseInLocation("02/01/2006 15:04", s, time.FixedZone("", 7*3600))
	if err != nil {
		panic(err)
	}
	return t.UTC()
}

// do executes a command that must be accepted. A line has a local time, an officer, an event and its input:
//
//	04/05/2026 08:00 desk open floors=2 title           The field floors is 2, and the document title is on paper.
//	05/05/2026 09:00 appraiser ask reason lacks=title   A bare "reason" supplies some reason.
//	06/05/2026 09:00 applicant supplied title=scan      A document with a value is a file.
//	07/05/2026 09:00                                    Time passes.
//
// The other inputs are unit, officer, duplicate_of, and stated, as in "stated=04/05/2026_07:00". [newWorld] says who
// works where.
func (w *world) do(line string) {
	w.t.Helper()
	day, rest, _ := strings.Cut(line, " ")
	hour, rest, _ := strings.Cut(rest, " ")
	if err := w.execute(w.command(rest), at(day+" "+hour)); err != nil {
		w.t.Fatalf("executing %q: %v", line, err)
	}
}

// command parses "officer event", followed by documents and key=value pairs. It returns
// nil for an empty line.
func (w *world) command(line string) *decider.Command {
	words := strings.Fields(line)
	if len(words) == 0 {
		return nil
	}
	cmd := &decider.Command{ID: "x", Actor: words[0], Event: words[1], Inputs: []journal.Input{}}
	for _, word := range words[2:] {
		switch key, value, _ := strings.Cut(word, "="); {
		case key == "unit":
			cmd.Unit = value
		case key == "officer":
			cmd.Officer = value
		case key == "duplicate_of":
			cmd.DuplicateOf = value
		case key == "stated":
			cmd.Stated = at(strings.ReplaceAll(value, "_", " "))
		case key == "reason":
			cmd.Inputs = append(cmd.Inputs, journal.Input{Name: key, Commitment: journal.Commitment{1}})
		case key == "lacks":
			cmd.Lacks = strings.Split(value, ",")
		case w.machine.Field(key) != nil:
			g := journal.Input{Name: key, Text: value}
			if w.machine.Field(key).Personal {
				g.Commitment = journal.Commitment{3}
			}
			cmd.Inputs = append(cmd.Inputs, g)
		default:
			document := journal.Document{Name: key, Commitment: journal.Commitment{2}}
			if value != "" { // otherwise the document is on paper
				document.Files = journal.Files(document.Commitment[:])
			}
			cmd.Documents = append(cmd.Documents, document)
		}
	}
	return cmd
}

// execute decides a command and keeps the entries. The error is a refusal.
func (w *world) execute(cmd *decider.Command, now time.Time) error {
	w.t.Helper()
	refused := decider.Decide(w.machine, w.calendar, w.org, w.c, cmd, now, &w.buf)
	w.keep(now)
	return refused
}

// keep applies the entries of the last decision and appends them to the journal.
func (w *world) keep(now time.Time) {
	w.t.Helper()
	for i := range w.buf.Entries {
		_, e, err := journal.DecodeEntry(journal.EncodeEntry(nil, [32]byte{}, &w.buf.Entries[i]))
		if err != nil {
			w.t.Fatal(err)
		}
		w.entries = append(w.entries, e)
		if err := casefile.Apply(w.c, &e); err != nil {
			w.t.Fatal(err)
		}
	}
	w.now = now
}

// play executes one command per line.
func (w *world) play(lines string) {
	w.t.Helper()
	for line := range strings.Lines(lines) {
		if line = strings.TrimSpace(line); line != "" {
			w.do(line)
		}
	}
}

// wantFindings compares the findings of an indicator. "2,5 19/05/2026 09:00 88h0m0s" cites the entries 2 and 5, is
// dated 19 May at 09:00, and concerns 88 working hours.
func (w *world) wantFindings(id string, want ...string) {
	w.t.Helper()
	var got []string
	for _, f := range w.findings() {
		if f.Indicator != id {
			continue
		}
		when := f.At.In(time.FixedZone("", 7*3600)).Format("02/01/2006 15:04")
		got = append(got, strings.Join([]string{evidence(f.Evidence), when, f.Lost.Truncate(time.Minute).String()}, " "))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Errorf("%s findings (-want +got):\n%s", id, diff)
	}
}

// wantParties compares the parties of an indicator's findings. "held expert/an, received leader" says that the officer
// An of the unit expert held the case, and that the unit leader received it.
func (w *world) wantParties(id string, want ...string) {
	w.t.Helper()
	var got []string
	for _, f := range w.findings() {
		if f.Indicator != id {
			continue
		}
		var parties []string
		for _, p := range f.Parties {
			parties = append(parties, strings.TrimSuffix(string(p.Part)+" "+p.Unit+"/"+p.Officer, "/"))
		}
		got = append(got, strings.Join(parties, ", "))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Errorf("parties of the %s findings (-want +got):\n%s", id, diff)
	}
}

// nothingBut fails on findings of other indicators.
func (w *world) nothingBut(ids ...string) {
	w.t.Helper()
	for _, f := range w.findings() {
		if !slices.Contains(ids, f.Indicator) {
			w.t.Errorf("found %s: %+v", f.Indicator, f)
		}
	}
}

// close corrects the district's calendar at the time recorded, so that the given dates are closed.
func (w *world) close(recorded string, dates ...string) {
	w.t.Helper()
	o := calendar.Overrides{District: "d1"}
	for _, d := range dates {
		date, ok := calendar.ParseDate(d)
		if !ok {
			w.t.Fatalf("no date: %s", d)
		}
		o.Closures = append(o.Closures, calendar.Closure{Date: date, Title: i18n.Text{VI: "Bão", EN: "Storm"}})
	}
	var err error
	if w.calendar, err = w.calendar.WithOverrides(o); err != nil {
		w.t.Fatal(err)
	}
	w.calendars[w.calendar.Version()] = w.calendar
	w.recompute(at(recorded))
}

// recompute records that w.calendar is in force from now, and sweeps the case.
func (w *world) recompute(now time.Time) {
	w.t.Helper()
	var err error
	if w.org, err = w.org.With(w.org.Latest().Position()+1, now.Add(-calendar.Tick), calendar.Vietnam.Zone(), nil); err != nil {
		w.t.Fatal(err)
	}
	if err := decider.DecideIn(w.machine, w, w.org, w.c, nil, now, &w.buf); err != nil {
		w.t.Fatal(err)
	}
	w.keep(now)
}

// follow starts another case of the same applicant that follows the current one.
func (w *world) follow() {
	w.t.Helper()
	var past casefile.PredecessorBuilder
	for i := range w.entries {
		if err := past.Step(&w.entries[i]); err != nil {
			w.t.Fatal(err)
		}
	}

	w.followed[w.c.ID] = w.entries
	id := fmt.Sprintf("c%d", len(w.followed)+1)
	w.c = &casefile.Case{ID: id, District: "d1", Follows: w.c.ID, Predecessor: past.Predecessor(w.machine.Name)}
	w.entries = nil
}

func evidence(seqs []int64) string {
	return strings.Trim(strings.ReplaceAll(fmt.Sprint(seqs), " ", ","), "[]")
}

// standard returns the text of the indicator set that ships with motcua.
func standard(t testing.TB) string {
	t.Helper()
	b, err := os.ReadFile("../../internal/service/indicatorsets/standard.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// wantEqual fails the test if got differs from want. what says what was compared, or in which situation.
func wantEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}
