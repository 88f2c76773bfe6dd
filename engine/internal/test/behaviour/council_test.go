package behaviour

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// The tests of this file use the API as a program that embeds the engine does: English councils answer requests for
// information, which the program knows by its own keys.

const informationRequest = `language: 1
procedure: foi
version: 1
title: Request for information
legal: {basis: [Information Act]}
roles: {clerk: Clerk}
data: {subject: {type: string, title: Subject}}
timers: {legal: {title: Time to answer, basis: [Information Act], within: 20 working days}}
open: {title: Receive, by: clerk, needs: [subject], to: search}
states:
  search:
    owner: clerk
    duty: Search the records
    within: 10 working days
    transitions:
      disclose: {title: Disclose, issues: result, to: disclosed}
  disclosed: {title: Disclosed, outcome: done}
`

func councilFile(district string) string {
	return "district: " + district + `
language: 1
province: county
calendar: england
units:
  desk: {title: Records, head: fay, officers: {fay: [clerk], gus: [clerk]}}
roles: {clerk: [desk]}
procedures: {foi: {}}
`
}

// councils is a county whose councils run the procedure foi.
type councils struct{ *City }

// openCouncils opens an engine with the named councils, on Monday 1 June 2026. It overrides config.Files and
// config.Language, and sets defaults for config.Store and config.Builtins.
func openCouncils(t *testing.T, config engine.Config, names ...string) councils {
	files := fstest.MapFS{
		"foi.yaml":     {Data: []byte(informationRequest)},
		"england.yaml": {Data: []byte(readText(t, "../../../examples/first/england.yaml"))},
	}
	for _, name := range names {
		files[name+".yaml"] = &fstest.MapFile{Data: []byte(councilFile(name))}
	}
	config.Files = files
	config.Language = "en"
	if config.Store == nil {
		config.Store = memory.New(memory.Config{Virtual: true})
	}
	if config.Builtins == nil {
		config.Builtins = []string{engine.Transfer, engine.Note, engine.Void}
	}

	c := councils{OpenCity(t, config)}
	c.advanceTo(time.June, 1)
	return c
}

// summerTime returns an hour of a day in 2026, in British Summer Time.
func summerTime(month time.Month, day, hour int) time.Time {
	return time.Date(2026, month, day, hour-1, 0, 0, 0, time.UTC)
}

func (c councils) advanceTo(month time.Month, day int) {
	c.T.Helper()
	Must(c.T, c.Advance(c.T.Context(), summerTime(month, day, 10)))
}

func (c councils) clerk(district string) *engine.Client { return c.AsOfficer(district, "gus") }

func requestFor(key, subject string) engine.Opening {
	return engine.Opening{Procedure: "foi", Key: key, Command: engine.Command{Input: map[string]any{"subject": subject}}}
}

func (c councils) receive(district, key string) engine.Result {
	c.T.Helper()
	opened, err := c.clerk(district).OpenCase(c.T.Context(), requestFor(key, "Potholes"))
	Must(c.T, err)
	return opened
}

// transfer transfers the case with a key, and returns the number of its successor.
func (c councils) transfer(from, key, to string) string {
	c.T.Helper()
	sent, err := c.clerk(from).Do(c.T.Context(), key, engine.Command{Event: engine.Transfer, Input: toDistrict(to)})
	Must(c.T, err)
	return c.CaseOf(to, c.Row(sent.District, sent.Case).TransferredTo.Case).Number
}

// collect returns the cases of an iteration, and its last error.
func collect(cases iter.Seq2[view.ListedCase, error]) (all []view.ListedCase, last error) {
	for listed, err := range cases {
		if err != nil {
			last = err
			continue
		}
		all = append(all, listed)
	}
	return all, last
}

func keysOf(cases []view.ListedCase) (keys []string) {
	for i := range cases {
		keys = append(keys, cases[i].Application.Key)
	}
	return keys
}

// Twenty working days from Monday 1 June end on Monday 29 June, and ten on Monday 15 June.
func TestCaseDeadlineStaysMarkedMissedAfterLateCompletion(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash")
	c.receive("ash", "late")
	c.receive("ash", "punctual")
	want := func(key string, step, result string) {
		t.Helper()
		format := func(d view.Deadline) string {
			return fmt.Sprintf("%s running=%t overdue=%t missed=%t", Deref(d.Due).Format("01-02"), d.Running, d.Overdue, d.Missed)
		}
		for _, got := range []view.Case{c.CaseOf("ash", key).Case, c.FindCases("ash", view.Query{Text: key})[0].Case} {
			if format(got.Step) != step || format(got.Result) != result {
				t.Errorf("%s has the step %q and the result %q, want %q and %q", key, format(got.Step), format(got.Result), step, result)
			}
		}
	}
	const noDeadline = "01-01 running=false overdue=false missed=false"
	disclose := engine.Command{Event: "disclose"}

	want("late", "06-15 running=true overdue=false missed=false", "06-29 running=true overdue=false missed=false")

	c.advanceTo(time.June, 16)
	want("late", "06-15 running=true overdue=true missed=true", "06-29 running=true overdue=false missed=false")
	Must(t, ErrOf(c.clerk("ash").Do(t.Context(), "punctual", disclose)))

	c.advanceTo(time.July, 3)
	want("late", "06-15 running=true overdue=true missed=true", "06-29 running=true overdue=true missed=true")
	Must(t, ErrOf(c.clerk("ash").Do(t.Context(), "late", disclose)))

	want("late", noDeadline, "06-29 running=false overdue=false missed=true")
	want("punctual", noDeadline, "06-29 running=false overdue=false missed=false")
	if timer := c.CaseOf("ash", "late").Timers[0]; timer.Overdue || !timer.Missed {
		t.Errorf("the stopped timer is %+v, want it missed but not overdue", timer.Deadline)
	}
}

func TestExpiryEventsDistinguishStepDeadlineFromCaseDeadline(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash")
	var got []string
	Must(t, c.On(t.Context(), "late", func(_ context.Context, e view.Event) error {
		if e.Entry.Kind == view.EntryExpired && e.Entry.Deadline.Class == view.ClassOverdue {
			got = append(got, fmt.Sprintf("%s step=%t", e.Entry.Deadline.Due.Format("01-02"), e.Entry.Deadline.IsStep))
		}
		return nil
	}))
	c.receive("ash", "A")
	c.advanceTo(time.July, 3)

	if want := []string{"06-15 step=true", "06-29 step=false"}; !slices.Equal(got, want) {
		t.Errorf("the expiries are %q, want %q", got, want)
	}
}

func TestChildCaseTimeoutsCountAsLateStepsNotAsMissedCaseDeadline(t *testing.T) {
	c := VirtualCity(t)
	_, child := c.Consult(Monday)
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 2, 0)))

	request := c.CaseOf("police", child)
	if request.Result.Overdue || request.Result.Missed {
		t.Errorf("the result of a child case is %+v, want it neither overdue nor missed", request.Result)
	}
	expiries := 0
	for _, entry := range request.History {
		if entry.Kind != view.EntryExpired {
			continue
		}
		expiries++
		if !entry.Deadline.IsStep {
			t.Errorf("the expiry of %s is not that of a step", entry.Deadline.Timer)
		}
	}
	if expiries == 0 {
		t.Error("no limit of the child case has expired")
	}
}

func TestTransferFormAlwaysListsPossibleTargetDistricts(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash", "birch")
	c.receive("ash", "A")
	gus := c.clerk("ash")

	seen, err := gus.Case(t.Context(), "A")
	Must(t, err)
	all, err := gus.Options(t.Context(), "A", engine.Command{})
	Must(t, err)
	asked, err := gus.Options(t.Context(), "A", engine.Command{Event: engine.Transfer})
	Must(t, err)

	for source, options := range map[string][]view.Option{"Next": seen.Next, "all options": all.Options, "one option": asked.Options} {
		i := slices.IndexFunc(options, func(o view.Option) bool { return o.Event == engine.Transfer })
		if i < 0 {
			t.Fatalf("%s: there is no transfer", source)
		}
		if got := options[i].Form.Field(engine.KeyDistrict).Choices; len(got) != 1 || got[0].Value != "birch" {
			t.Errorf("%s: the choices are %v, want only birch", source, got)
		}
	}
}

// This tests law 9. It freezes the system clock, because the engine reloads the names of officers after some seconds,
// which would add calls.
func TestACaseCostsAsManyStoreCallsWith168WardsAsWith3(t *testing.T) {
	callsWith := func(t *testing.T, wards int) []string {
		var names []string
		for i := range wards {
			names = append(names, fmt.Sprint("ward-", i))
		}
		counter := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
		c := openCouncils(t, engine.Config{Store: counter}, names...)
		c.receive("ward-0", "A")
		Must(t, ErrOf(c.clerk("ward-0").Case(t.Context(), "A"))) // fills the caches

		counter.Inject(storetest.Fault{})
		seen, err := c.clerk("ward-0").Case(t.Context(), "A")
		Must(t, err)
		i := slices.IndexFunc(seen.Next, func(o view.Option) bool { return o.Event == engine.Transfer })
		if got := len(seen.Next[i].Form.Field(engine.KeyDistrict).Choices); got != wards-1 {
			t.Errorf("%d of %d wards can receive the case, want all others", got, wards)
		}
		return slices.Sorted(slices.Values(counter.Calls()))
	}

	synctest.Test(t, func(t *testing.T) {
		few, many := callsWith(t, 3), callsWith(t, testenv.Choose(24, 168))
		if !slices.Equal(few, many) {
			t.Errorf("the calls are %q with 3 wards, and %q with many", few, many)
		}
	})
}

// Twenty working days end on Wednesday 1 July if they count from 3 June, and on Monday 29 June from 1 June.
func TestBackdatedTimeOfReceiptMovesDueDateOnceConfirmedEvenWithBuiltinCommandsOff(t *testing.T) {
	c := openCouncils(t, engine.Config{Builtins: []string{}}, "ash")
	c.advanceTo(time.June, 3)
	letter := requestFor("A", "Potholes")
	letter.Received = "2026-06-01T11:00"
	letter.Input[engine.KeyReason] = "By post"
	Must(t, ErrOf(c.clerk("ash").OpenCase(t.Context(), letter)))
	if due := c.CaseOf("ash", "A").Result.Due.Format("01-02"); due != "07-01" {
		t.Errorf("before the head confirms, the case is due on %s, want 07-01", due)
	}

	Must(t, ErrOf(c.AsOfficer("ash", "fay").Do(t.Context(), "A", engine.Command{Event: engine.Confirm})))
	if due := c.CaseOf("ash", "A").Result.Due.Format("01-02"); due != "06-29" {
		t.Errorf("after the head has confirmed, the case is due on %s, want 06-29", due)
	}

	correction := engine.Command{
		Event: engine.ReceivedEarlier,
		Input: map[string]any{engine.KeyStated: "2026-06-01T10:30", engine.KeyReason: "By post"},
	}
	if _, err := c.clerk("ash").Do(t.Context(), "A", correction); RefusalCode(err) != "disabled" {
		t.Errorf("a later correction gives %v, want the refusal disabled", err)
	}
	c.CheckAudit()
}

func TestAllCasesIteratorSkipsNoOpenCaseWhenCallerClosesCasesWhileIterating(t *testing.T) {
	c := openCouncils(t, engine.Config{}, "ash")
	want := []string{"A", "B", "C", "D", "E"}
	for i, key := range want {
		c.advanceTo(time.June, 1+i)
		c.receive("ash", key)
	}
	gus := c.clerk("ash")
	open := gus.AllCases(t.Context(), view.Query{Open: true, Limit: 2})

	for listed := range open { // stopping early must not affect the next iteration
		if listed.Application.Key == "C" {
			break
		}
	}
	var got []string
	for listed, err := range open {
		Must(t, err)
		Must(t, ErrOf(gus.Do(t.Context(), listed.ID, engine.Command{Event: "disclose"})))
		got = append(got, listed.Application.Key)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the loop visited %q, want %q", got, want)
	}

	if _, err := collect(gus.AllCases(t.Context(), view.Query{Open: true, Ended: true})); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("an invalid query gives %v, want ErrInvalid", err)
	}
}

func TestAllCasesEndsWithAnErrorIfADistrictIsUnreachable(t *testing.T) {
	c, faulty := openFaultyCouncils(t)
	c.receive("ash", "A")
	c.receive("birch", "B")

	faulty.Inject(storetest.Fault{District: "birch"})
	got, err := collect(c.Operator().AllCases(t.Context(), view.Query{}))
	if !slices.Equal(keysOf(got), []string{"A"}) || !errors.Is(err, errs.ErrUnavailable) {
		t.Errorf("AllCases gives %q and %v, want A and then ErrUnavailable", keysOf(got), err)
	}
}

func openFaultyCouncils(t *testing.T) (councils, *storetest.Faulty) {
	faulty := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	return openCouncils(t, engine.Config{Store: faulty}, "ash", "birch", "cedar"), faulty
}

func TestTheTransferFormOmitsADistrictThatIsDown(t *testing.T) {
	for _, hangs := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, faulty := openFaultyCouncils(t)
			c.receive("ash", "A")

			faulty.Inject(storetest.Fault{District: "birch", Hang: hangs})
			seen, err := c.clerk("ash").Case(t.Context(), "A")
			Must(t, err)
			i := slices.IndexFunc(seen.Next, func(o view.Option) bool { return o.Event == engine.Transfer })
			if got := seen.Next[i].Form.Field(engine.KeyDistrict).Choices; len(got) != 1 || got[0].Value != "cedar" {
				t.Errorf("hangs=%t: the choices are %v, want only cedar", hangs, got)
			}
		})
	}
}

// slowItems is a store that takes ten seconds to list items.
type slowItems struct{ store.Store }

func (s slowItems) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	select {
	case <-time.After(10 * time.Second):
		return s.Store.Items(ctx, kind, district)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func TestDistrictsFromFilesWaitsForASlowStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := memory.New(memory.Config{Virtual: true})
		openCouncils(t, engine.Config{Store: s}, "ash", "birch")
		server, err := engine.Open(t.Context(), engine.Config{Store: slowItems{s}})
		Must(t, err)

		got, err := admin.DistrictsFromFiles(t.Context(), server)
		if err != nil || !slices.Equal(got, []string{"ash", "birch"}) {
			t.Errorf("DistrictsFromFiles = %q, %v; want ash and birch", got, err)
		}
	})
}

func TestDistrictsFromFilesListsRemainingDistrictsIfOneIsUnreachable(t *testing.T) {
	c, faulty := openFaultyCouncils(t)
	faulty.Inject(storetest.Fault{District: "birch"})

	got, err := admin.DistrictsFromFiles(t.Context(), c.Engine)
	if err != nil || !slices.Equal(got, []string{"ash", "cedar"}) {
		t.Errorf("DistrictsFromFiles = %q, %v; want ash and cedar", got, err)
	}
}

func TestSetStaffWarnsOfAVacantRole(t *testing.T) {
	var logged strings.Builder
	c := openCouncils(t, engine.Config{Log: slog.New(slog.NewTextHandler(&logged, nil))}, "ash")
	logged.Reset()

	Must(t, c.SetStaff(t.Context(), "ash", engine.Staff{}))
	if got := logged.String(); strings.Count(got, "level=WARN") != 1 || !strings.Contains(got, "clerk") {
		t.Errorf("the log has %q, want one warning about the role clerk", got)
	}
	for _, district := range []string{"oak", ""} {
		if err := c.SetStaff(t.Context(), district, engine.Staff{}); !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("SetStaff for the district %q = %v, want ErrNotFound", district, err)
		}
	}
}
