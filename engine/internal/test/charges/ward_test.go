// Package charges tests package attribution on cases that a real engine has run. It has only tests.
//
// A test plays a story in the ward of testdata/ward.yaml, and compares lines of text with what became of the case.
// [ward.play] explains the stories, and [describe] the lines of a time breakdown.
package charges

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/procedures"
)

var (
	// licence has a total of 88 working hours, and steps of 8, 32, 16 and 8. Each wait for an office has 24.
	//
	//go:embed testdata/licence.yaml
	licence string
	//go:embed testdata/ward.yaml
	wardFile string
)

// licenceWithArea lets the examiner record a correction, by submitting another area.
var licenceWithArea = edited(licence,
	"documents:", "data: {area: {type: decimal, title: Area}}\ndocuments:",
	"title: Submit,", `title: Submit, needs: ["area?"],`)

// consent is the line with which the province agrees to answer the ward's requests.
const consent = "answers: [ward]\n"

// province is closed on the second Monday, which is the ward's hours 40 to 48.
const province = `language: 1
district: province
calendar: weekdays
closures: [{date: "2026-03-09", title: Flood}]
units:
  highways: {title: Highways, head: son, officers: {son: [officer]}}
roles: {}
procedures: {}
`

// askingProvince is the ward's file with its opinions on roads coming from the province.
var askingProvince = edited(wardFile, "roads: [roads]}\n", `roads: ["province:highways"]}`+"\n")

// edited replaces texts, which are given in pairs. It panics if one is missing.
func edited(text string, pairs ...string) string {
	for pair := range slices.Chunk(pairs, 2) {
		if !strings.Contains(text, pair[0]) {
			panic("the text lacks " + pair[0])
		}
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	return text
}

// The tests tell time in working hours or minutes since Monday 2 March 2026 at 08:00. The office is open from Monday
// to Friday, from 08:00 to 12:00 and from 13:00 to 17:00.
const (
	minutesPerSession = 4 * 60
	minutesPerDay     = 8 * 60
)

// instant returns the start of a working minute, which may be negative.
func instant(minute int) time.Time {
	const weeksBefore = 10 // keeps the divisions positive
	minute += weeksBefore * 5 * minutesPerDay

	day, ofDay := minute/minutesPerDay, minute%minutesPerDay
	if ofDay >= minutesPerSession {
		ofDay += 60
	}
	date := 2 + (day/5-weeksBefore)*7 + day%5
	return time.Date(2026, time.March, date, 8, ofDay, 0, 0, time.FixedZone("", 7*60*60))
}

// tester is what *testing.T and *rapid.T have in common.
type tester interface {
	Context() context.Context
	Helper()
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// ward is a real engine with a virtual clock, and the case that a test is about.
type ward struct {
	t      tester
	engine *engine.Engine
	// id is that of the case, or of its latest replacement.
	id string
}

// newWard loads the files of some districts an hour before the first working hour.
func newWard(t tester, procedure string, files ...string) *ward {
	t.Helper()
	w := &ward{t: t}
	findProcedure := func(name string) ([]byte, error) {
		if name != "licence" {
			return nil, fs.ErrNotExist
		}
		return []byte(procedure), nil
	}

	var err error
	w.engine, err = engine.Open(t.Context(), engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Calendars:  procedures.Calendar,
		Procedures: findProcedure,
		Builtins:   engine.AllBuiltins(),
		Language:   "vi",
	})
	w.must(err)

	w.must(w.engine.Advance(t.Context(), instant(0).Add(-time.Hour)))
	for _, file := range files {
		w.load(file)
	}
	return w
}

// newWardAskingProvince is like [newWard], but the opinions on roads come from the province.
func newWardAskingProvince(t tester, procedure string) *ward {
	t.Helper()
	w := newWard(t, procedure, province, askingProvince)
	w.load(province + consent)
	return w
}

func (w *ward) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("unexpected error: %v", err)
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// load loads the file of a district now.
func (w *ward) load(text string) {
	w.t.Helper()
	file := source.File{Name: "district.yaml", Text: []byte(text)}
	_, err := admin.For(w.engine.Operator()).LoadDistricts(w.t.Context(), []source.File{file}, admin.LoadOptions{})
	w.must(err)
}

// publish publishes a procedure now.
func (w *ward) publish(text string) {
	w.t.Helper()
	_, err := admin.For(w.engine.Operator()).Publish(w.t.Context(), source.File{Name: "new.yaml", Text: []byte(text)})
	w.must(err)
}

// advance moves the clock to a working minute.
func (w *ward) advance(minute int) {
	w.t.Helper()
	w.must(w.engine.Advance(w.t.Context(), instant(minute)))
}

// play runs a story. Each line has a working hour, an officer, an event and its input:
//
//	0 em open                       Em opens the case, or a replacement if there is a case already.
//	4 em pass unit=land             At hour 4, Em takes the transition "pass", and chooses the unit Land.
//	9 binh ask lacks=plan reason    A bare "reason" or "plan" supplies some reason, or the plan on paper.
//	12 lam agree in=fire            The command goes to the latest request that is named "fire".
//	14 chair rule from=5 to=7       The inputs "from", "to" and "stated" are working hours too.
//	15 head correction.confirm      The officer "head" is whichever head may send the command.
//	20.5                            Time passes until hour 20½.
//
// Em and Dao work at the desk. An heads Binh and Cuc in Land, and Giang heads Hai in Works. The chair signs, and Kim
// stamps. Lam answers for Fire, and Minh for Roads.
func (w *ward) play(story string) {
	w.t.Helper()
	for line := range strings.Lines(strings.TrimSpace(story)) {
		hour, command, _ := strings.Cut(strings.TrimSpace(line), " ")
		w.advance(w.minuteOf(hour))
		if command == "" {
			continue
		}
		if err := w.do(command); err != nil {
			w.t.Fatalf("playing %q: %v", strings.TrimSpace(line), err)
		}
	}
}

func (w *ward) minuteOf(hour string) int {
	hours, err := strconv.ParseFloat(hour, 64)
	w.must(err)
	return int(math.Round(hours * 60))
}

// do sends a command, which is a line of [ward.play] without its hour, and delivers what follows from it.
func (w *ward) do(command string) (err error) {
	rest, isByHead := strings.CutPrefix(command, "head ")
	if !isByHead {
		return w.send(command)
	}

	for _, head := range []string{"dao", "an", "giang", "kim", "chair"} {
		err = w.send(head + " " + rest)
		if err == nil {
			break
		}
	}
	return err
}

func (w *ward) send(command string) error {
	ctx := w.t.Context()
	words := strings.Fields(command)
	cmd := engine.Command{Actor: words[0], Event: words[1], Input: map[string]any{}}
	target := journal.CaseRef{District: "ward", Case: w.id}
	procedure := "licence"

	for _, word := range words[2:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "in":
			target = w.request(value)
		case "procedure":
			procedure = value
		case "unit":
			cmd.Input[engine.KeyUnit] = value
		case "officer":
			cmd.Input[engine.KeyOfficer] = value
		case "lacks":
			cmd.Input[engine.KeyLacks] = []string{value}
		case "plan":
			cmd.Input[key] = engine.OnPaper
		case "reason":
			cmd.Input[key] = "See the letter"
		case "stated", "from", "to":
			cmd.Input[key] = instant(w.minuteOf(value)).Format(time.RFC3339)
		default:
			cmd.Input[key] = value
		}
	}

	client := w.engine.Operator().InDistrict(target.District)
	if cmd.Event == "open" {
		cmd.Event = ""
		opened, err := client.OpenCase(ctx, engine.Opening{Procedure: procedure, Follows: w.id, Command: cmd})
		w.id = opened.Case
		return err
	}

	if _, err := client.Do(ctx, target.Case, cmd); err != nil {
		return err
	}
	return w.engine.RunOnce(ctx)
}

// request returns the latest request of a name.
func (w *ward) request(name string) journal.CaseRef {
	for _, child := range slices.Backward(w.history().Case.Children) {
		if child.Name == name {
			return journal.CaseRef{District: cmp.Or(child.District, "ward"), Case: child.ID}
		}
	}
	w.must(errors.New("the case has no request " + name))
	return journal.CaseRef{}
}

// history returns the history of the case until now, with its relatives, as every reader gets it.
func (w *ward) history() *history.History {
	w.t.Helper()
	ctx, call, err := apicall.Begin(w.t.Context(), apicall.Unwrap(w.engine.Operator()), apicall.Query)
	w.must(err)

	c, err := call.Read.Case(ctx, record.CaseKey("ward", w.id))
	w.must(err)
	return c.History
}

// want compares the time breakdown of the case with lines in the format of [describe].
func (w *ward) want(lines string) {
	w.t.Helper()
	wantBreakdown(w.t, attribution.Of(w.history()), lines)
}

func wantBreakdown(t tester, a *attribution.Breakdown, lines string) {
	t.Helper()
	checkSums(t, a)
	wantLines(t, describe(a), lines)
}

func wantLines(t tester, got []string, lines string) {
	t.Helper()
	var want []string
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		want = append(want, strings.TrimSpace(line))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\n\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// describe formats a time breakdown in working hours, with a line for each row and a last line if the case is late:
//
//	check 4/8                              The step took 4 of its 8 hours.
//	examine 80/32: binh 28, land 20        Binh is charged 28 hours of the overrun, and the unit Land 20.
//	opinions 74: procedure 50              The row has no budget. What is charged to "procedure" is nobody's.
//	late 8: binh 28 (58%), land 20 (42%)   The case is 8 hours late, and these are the shares.
//
// The row of a gap has its reason in place of the step.
func describe(a *attribution.Breakdown) (lines []string) {
	for _, row := range a.Rows {
		line := cmp.Or(row.Step, string(row.Spans[0].Unruled.Reason)) + " " + hours(row.Used)
		if row.HasBudget {
			line += "/" + hours(row.Allowed)
		}

		var charges []string
		for _, charge := range row.Charges {
			charges = append(charges, nameOf(charge.Party)+" "+hours(charge.Time))
		}
		slices.Sort(charges)
		lines = append(lines, strings.TrimSuffix(line+": "+strings.Join(charges, ", "), ": "))
	}
	if !a.IsLate() {
		return lines
	}

	var shares []string
	for _, share := range a.Shares {
		percent := 100 * float64(share.Fraction) / attribution.Whole
		shares = append(shares, fmt.Sprintf("%s %s (%.0f%%)", nameOf(share.Party), hours(share.Time), percent))
	}
	return append(lines, "late "+hours(a.Lateness)+": "+strings.Join(shares, ", "))
}

// wantSpans compares the spans of the case, each written as "hours step reason party".
func (w *ward) wantSpans(lines string) {
	w.t.Helper()
	var got []string
	for _, span := range attribution.Of(w.history()).Spans {
		line := fmt.Sprintln(hours(span.Time), span.Step(), span.Reason, nameOf(span.Party))
		got = append(got, strings.Join(strings.Fields(line), " "))
	}
	wantLines(w.t, got, lines)
}

func hours(d time.Duration) string { return fmt.Sprint(math.Round(d.Hours()*100) / 100) }

// nameOf returns the most specific name of a party, after its district unless that is the ward.
func nameOf(p attribution.Party) string {
	name := cmp.Or(p.Officer, p.Unit, p.Agency.EN)
	if p.District != "" && p.District != "ward" {
		return p.District + ":" + name
	}
	return cmp.Or(name, string(p.Kind))
}

// checkSums checks the invariants of every time breakdown. The spans have no gap or overlap, and each span that is not
// a wait is in one row. The charges add up exactly to the overrun, and the table of shares to the lateness.
func checkSums(t tester, a *attribution.Breakdown) {
	t.Helper()
	var notInRows time.Duration
	for i, span := range a.Spans {
		if span.To.Before(span.From) || (i > 0 && !span.From.Equal(a.Spans[i-1].To)) {
			t.Errorf("span %d, from %v to %v, does not continue the one before it", i, span.From, span.To)
		}
		if span.Reason != attribution.Waiting {
			notInRows += span.Time
		}
	}

	for _, row := range a.Rows {
		notInRows -= row.Used
		isNegative := func(c attribution.Charge) bool { return c.Time <= 0 }
		if row.Charges.Total() != row.Overrun || slices.ContainsFunc(row.Charges, isNegative) {
			t.Errorf("the step %q has an excess of %v, and the charges %v", row.Step, row.Overrun, row.Charges)
		}
	}
	if notInRows != 0 {
		t.Errorf("the spans have %v more than the rows", notInRows)
	}

	var shared time.Duration
	for _, share := range a.Shares {
		shared += share.Time
	}
	if shared-a.Saved != a.Lateness {
		t.Errorf("the shares are %v and the time to spare is %v, but the lateness is %v", shared, a.Saved, a.Lateness)
	}
	isNobodys := func(s attribution.Share) bool { return s.Party.Kind == attribution.ProcedureParty }
	if a.Saved > 0 && slices.ContainsFunc(a.Shares, isNobodys) {
		t.Errorf("the case had %v to spare, yet some of the shares %v are nobody's", a.Saved, a.Shares)
	}

	for _, request := range a.Requests {
		if request.Breakdown != nil {
			checkSums(t, request.Breakdown)
		}
	}
}
