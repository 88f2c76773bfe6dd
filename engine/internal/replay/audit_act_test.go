package replay

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// marchHour returns a time in March 2026 in Viet Nam. The 9th is a Monday.
func marchHour(day, hour int) time.Time { return time.Date(2026, 3, day, hour-7, 0, 0, 0, time.UTC) }

func marchDate(day int) calendar.Date { return calendar.DateOf(2026, 3, day) }

// marchCalendar returns a calendar of March 2026 with eight hours from Monday to Friday, except on the closed days.
// alter may be nil.
func marchCalendar(t *testing.T, alter func(*calendar.Data), closed ...int) *calendar.Calendar {
	t.Helper()
	days, _ := calendar.ParseWeekdays("mon-fri")
	hours := []calendar.Session{{From: 8 * 60, To: 12 * 60}, {From: 13 * 60, To: 17 * 60}}
	data := calendar.Data{
		Name: "own", Edition: "1", Offset: calendar.Vietnam, From: marchDate(1), To: marchDate(31),
		Sessions: []calendar.Sessions{{Days: days, Hours: hours}},
	}
	for _, day := range closed {
		data.Closures = append(data.Closures, calendar.Closure{Date: marchDate(day), Title: i18n.Verbatim("Storm")})
	}
	if alter != nil {
		alter(&data)
	}
	cal, err := calendar.New(data)
	if err != nil {
		t.Fatal(err)
	}
	return cal
}

// licenceWithin returns a version of a procedure whose only timer allows some working days.
func licenceWithin(version int, days int64) *procedure.Machine {
	limit := sla.Limit{Limit: calendar.Limit{N: days, Unit: calendar.WorkingDay}}
	within := procedure.Budget{Limits: []procedure.GuardedLimit{{Limit: limit}}}
	return &procedure.Machine{
		Name: "licence", Version: version, RulesHash: strconv.Itoa(version), Title: i18n.Verbatim("Licence"),
		Open: &procedure.Transition{}, Timers: []*procedure.Timer{{Name: "legal", Within: within}},
	}
}

// sketchCase returns the audit, on 31 March, of an open licence that arrived on the 9th at 09:00. It numbers the
// entries but does not replay them, so a test sets the state that it needs.
func sketchCase(t *testing.T, entries ...journal.Entry) *caseAudit {
	t.Helper()
	cal := marchCalendar(t, nil)
	a := &audit{
		Source: &handmadeSource{}, districtScope: newDistrictScope(store.District{Name: "ward"}),
		now: marchHour(31, 9), zone: cal.Zone(), passedRows: map[string][]auditview.AuditRow{},
	}
	a.state = &configlog.State{}

	c := &casefile.Case{District: "ward", Procedure: "licence", Arrived: marchHour(9, 9)}
	ca := &caseAudit{
		audit: a, c: c, m: licenceWithin(1, 5), entries: slices.Clone(entries),
		row:     &store.Row{Number: store.Number{Series: "A-", Count: 1}},
		history: &history.History{ConfigLog: a.state, Case: c, Calendar: cal, Until: a.now},
	}
	for i := range ca.entries {
		ca.entries[i].Seq = int64(i + 1)
		ca.history.Entries = append(ca.history.Entries, history.Entry{Entry: &ca.entries[i], Before: &casefile.Case{}})
	}
	return ca
}

// missLegalLimit makes c a case that has missed its time limit, and returns c.
func missLegalLimit(c *casefile.Case) *casefile.Case {
	c.Timers = []sla.Timer{{Name: "legal", Active: true, Due: marchHour(16, 17), Expired: true}}
	return c
}

// calendarByChi returns the record with which Chi sets a calendar.
func calendarByChi(at time.Time, cal *calendar.Calendar) configlog.Record {
	return configlog.Record{At: at, By: "chi", Kind: configlog.CalendarKind, Key: cal.Version(), Body: cal.JSON()}
}

// sketchConfigLog numbers the records, and makes them the configuration log of the district of ca.
func sketchConfigLog(t *testing.T, ca *caseAudit, records ...configlog.Record) {
	t.Helper()
	for i := range records {
		records[i].Position = int64(i + 1)
	}
	state, err := configlog.Excerpt("ward", records)
	if err != nil {
		t.Fatal(err)
	}
	ca.records, ca.state = records, state
	ca.limitChanges = ca.newLimitChanges()
}

// wantActLines checks acts, each written as "CHECK by AUTHOR: WHAT". An act that is reported even if it hid no lateness
// begins with "always".
func wantActLines(t *testing.T, name string, acts []act, want ...string) {
	t.Helper()
	var got []string
	for _, found := range acts {
		line := fmt.Sprintf("%s by %s: %s", found.check, found.by, found.what.EN)
		if found.isEvidence {
			line = "always " + line
		}
		got = append(got, line)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: the acts are\n%q, want\n%q", name, got, want)
	}
}

func TestErasuresAndLenientMigrationsAreAlwaysReported(t *testing.T) {
	const migrated = "always migration by an: migrated “licence” from version 1 to 2, "
	migration := func(m journal.Migration, changes ...sla.Change) journal.Entry {
		m.From, m.Version, m.By = 1, 2, "an"
		return journal.Entry{Kind: journal.Migrated, Migration: &m, TimerChanges: changes}
	}
	plain := journal.Migration{}
	longerStep := sla.Change{Timer: sla.StepTimer, Later: true}

	for name, c := range map[string]struct {
		entry  journal.Entry
		isLate bool
		want   []string
	}{
		"an erasure": {
			entry: journal.Entry{Kind: journal.Erased, Actor: "an"},
			want:  []string{"always erasure by an: erased personal values"},
		},
		"waived steps and conditions": {
			entry: migration(journal.Migration{Waived: []string{"check", "sign"}, WaivedConditions: []string{"pay"}}),
			want: []string{
				migrated + "and waived the check of a changed condition in the step “pay”",
				migrated + "and waived the step “check”, “sign”",
			},
		},
		"a longer step in a late case": {
			entry: migration(plain, longerStep), isLate: true,
			want: []string{migrated + "which gave more time to a step of a late case"},
		},
		"a longer step in a punctual case": {entry: migration(plain, longerStep)},
		"a shorter step in a late case":    {entry: migration(plain, sla.Change{Timer: sla.StepTimer}), isLate: true},
		"a longer limit in a late case": {
			entry: migration(plain, sla.Change{Timer: "legal", Later: true}), isLate: true,
		},
		"a longer step that follows from an earlier receipt": {
			entry: migration(journal.Migration{ForReceipt: true}, longerStep), isLate: true,
		},
	} {
		ca := sketchCase(t, c.entry)
		if c.isLate {
			missLegalLimit(ca.c)
		}
		wantActLines(t, name, ca.evidenceActs(), c.want...)
	}
}

func TestCalendarCorrectionIsReportedIfItEndsTheLatenessOfFinishedWork(t *testing.T) {
	const closed = "closure by chi: closed the office, wholly or in part, on 10/03/2026, retroactively"
	ca := sketchCase(t)
	sketchConfigLog(t, ca,
		calendarByChi(marchHour(2, 8), marchCalendar(t, nil)),
		calendarByChi(marchHour(20, 8), marchCalendar(t, nil, 10)),
		configlog.Record{At: marchHour(20, 9), By: "an", Kind: configlog.RevisionKind, Body: "2"},
		calendarByChi(marchHour(23, 8), marchCalendar(t, nil)),
	)

	for name, c := range map[string]struct {
		timer        string
		latestRecord int64
		endsLateness bool
		want         []string
	}{
		"the case":               {"legal", 2, true, []string{closed}},
		"the case is still late": {"legal", 2, false, nil},
		"a step": {
			sla.StepTimer, 2, true, []string{"always " + closed + ", so that a finished step is no longer late"},
		},
		"another record follows the calendar": {"legal", 3, true, []string{closed}},
		"the latest calendar closed no day":   {"legal", 4, true, []string{"closure by chi: corrected the calendar"}},
	} {
		ca.history.Recalculations = []history.Recalculation{
			{Timer: c.timer, Entry: &journal.Entry{ConfigLog: c.latestRecord}, EndsLateness: c.endsLateness},
		}
		wantActLines(t, name, ca.liftingActs(), c.want...)
	}
}

// On 12 March at 09:00, the office is declared closed on the 10th and the 12th.
func TestClosureIsReportedIfAnOfficerHadAlreadyWorkedInItsOfficeHours(t *testing.T) {
	for name, c := range map[string]struct {
		actor string
		at    time.Time
		want  int
	}{
		"work on a closed day":               {"an", marchHour(10, 9), 1},
		"work an hour before the closure":    {"an", marchHour(12, 8), 1},
		"work at the instant of the closure": {"an", marchHour(12, 9), 0},
		"work after the closure":             {"an", marchHour(12, 10), 0},
		"work on an open day":                {"an", marchHour(11, 9), 0},
		"work in the evening":                {"an", marchHour(10, 19), 0},
		"an entry by the applicant":          {journal.Applicant, marchHour(10, 9), 0},
	} {
		ca := sketchCase(t, journal.Entry{Actor: c.actor, At: c.at})
		sketchConfigLog(t, ca,
			calendarByChi(marchHour(2, 8), marchCalendar(t, nil)),
			calendarByChi(marchHour(12, 9), marchCalendar(t, nil, 10, 12)),
		)
		if got := len(ca.workedClosureActs()); got != c.want {
			t.Errorf("%s: %d closures are reported, want %d", name, got, c.want)
		}
	}
}

// The case arrived on 9 March, and ended on the 17th at 09:00.
func TestClosureIsExaminedOnlyIfItReachedTheCaseOnADayWhenItWasOpen(t *testing.T) {
	for name, c := range map[string]struct {
		closed         int
		recorded       time.Time
		isRecalculated bool
		want           int
	}{
		"the day before the arrival":           {6, marchHour(5, 9), false, 0},
		"the day of the arrival":               {9, marchHour(5, 9), false, 1},
		"the last day":                         {17, marchHour(5, 9), false, 1},
		"the day after the end":                {18, marchHour(5, 9), false, 0},
		"recorded at the end":                  {10, marchHour(17, 9), false, 0},
		"recorded later":                       {10, marchHour(20, 9), false, 0},
		"recorded later, and moved a due date": {10, marchHour(20, 9), true, 1},
	} {
		ca := sketchCase(t)
		ca.c.Outcome, ca.c.StepTimer.Stopped = procedure.Done, marchHour(17, 9)
		sketchConfigLog(t, ca,
			calendarByChi(marchHour(2, 8), marchCalendar(t, nil)),
			calendarByChi(c.recorded, marchCalendar(t, nil, c.closed)),
		)
		if c.isRecalculated {
			ca.history.Recalculations = []history.Recalculation{{Entry: &journal.Entry{ConfigLog: 2}}}
		}
		if got := len(ca.calendarActs()); got != c.want {
			t.Errorf("%s: %d closures are examined, want %d", name, got, c.want)
		}
	}
}

func TestUndoingClosuresReopensOnlyTheirOwnDays(t *testing.T) {
	ca := sketchCase(t)
	sketchConfigLog(t, ca,
		calendarByChi(marchHour(2, 8), marchCalendar(t, nil)),
		calendarByChi(marchHour(3, 8), marchCalendar(t, nil, 10)),
		calendarByChi(marchHour(4, 8), marchCalendar(t, nil, 10, 11)),
	)
	acts := ca.calendarActs()

	for name, c := range map[string]struct {
		undone []act
		closed []int
	}{
		"the first":  {acts[:1], []int{11}},
		"the second": {acts[1:], []int{10}},
		"both":       {acts, nil},
	} {
		var assumptions decider.Assumptions
		for _, undone := range c.undone {
			undone.undo(&assumptions)
		}
		isOpen := func(day int) bool { return len(assumptions.Calendar.Hours(marchDate(day))) > 0 }
		if closed := slices.DeleteFunc([]int{10, 11}, isOpen); !slices.Equal(closed, c.closed) {
			t.Errorf("without %s, the closed days are %v, want %v", name, closed, c.closed)
		}
	}
}

// Version n is adopted on March n at 09:00. Versions 2 to 4 allow the same time, and 4 and 5 are confidential.
func TestEveryChoiceOfAnEndedCasesVersionIsExaminedLatestFirst(t *testing.T) {
	machines := map[string]*procedure.Machine{}
	var adoptions []adoption
	for i, days := range []int64{5, 10, 10, 10, 15} {
		m := licenceWithin(i+1, days)
		m.Confidential = m.Version >= 4
		machines[m.RulesHash] = m
		rec := &configlog.Record{At: marchHour(m.Version, 9), By: "chi"}
		adoptions = append(adoptions, adoption{record: rec, machine: m, text: i18n.Verbatim("adopted " + m.RulesHash)})
	}

	opened := func(day, hour int, version string) journal.Entry {
		return journal.Entry{
			Seq: 1, Kind: journal.Opened, Actor: "an", At: marchHour(day, hour), To: "check",
			Opening: &journal.Opening{Procedure: "licence", RulesHash: version},
		}
	}
	transferred := opened(2, 10, "1")
	transferred.Actor = journal.Engine
	transferred.Opening.Predecessor = journal.Predecessor{
		Outcome: procedure.Transferred, EarlierCases: make([]journal.EarlierCase, 1),
	}
	replacement := opened(2, 10, "1")
	replacement.Opening.Predecessor.ReceivedAt = marchHour(1, 10)
	decided := func(kind journal.Kind, correction journal.Correction) journal.Entry {
		return journal.Entry{Kind: kind, Actor: "binh", Correction: &correction}
	}
	backdated := decided(journal.ReceivedEarlier, journal.Correction{})
	migrated := func(from, to int, isForReceipt bool) journal.Entry {
		return journal.Entry{Kind: journal.Migrated, Migration: &journal.Migration{
			From: from, Version: to, RulesHash: strconv.Itoa(to), By: "dao", ForReceipt: isForReceipt,
		}}
	}
	const second = "chi: adopted 2; else version 1"

	for name, c := range map[string]struct {
		entries []journal.Entry
		want    []string
	}{
		"the first version":                    {[]journal.Entry{opened(1, 10, "1")}, nil},
		"opened at the instant of an adoption": {[]journal.Entry{opened(2, 9, "1")}, nil},
		"a version with a longer limit":        {[]journal.Entry{opened(2, 10, "2")}, []string{second}},
		"a version with the same limit":        {[]journal.Entry{opened(3, 10, "3")}, []string{second}},
		"an old version with the same limit":   {[]journal.Entry{opened(3, 10, "2")}, []string{second}},
		"an old version from a voided case":    {[]journal.Entry{replacement}, nil},
		"an old version from another district": {[]journal.Entry{transferred}, nil},
		"confidential versions": {[]journal.Entry{opened(5, 10, "5")}, []string{
			"chi: adopted 5; else version 4",
			"chi: adopted 4, which made the procedure's cases confidential and so removed them from the statistics" +
				"; else version 3",
			second,
		}},
		"an old version": {
			[]journal.Entry{opened(2, 10, "1")}, []string{"an: " + textVersionNotInForce.EN + "; else version 2"},
		},
		"an earlier receipt selects an old version": {
			[]journal.Entry{opened(2, 10, "2"), backdated, migrated(2, 1, true)},
			[]string{"binh: " + textVersionOfReceipt.EN + "; else version 2 without entry 2"},
		},
		"the replacement of a voided case is backdated": {
			[]journal.Entry{replacement, backdated},
			[]string{"binh: " + textVersionOfReceipt.EN + "; else version 2 without entry 2"},
		},
		"an earlier receipt is declined": {
			[]journal.Entry{
				replacement,
				decided(journal.CorrectionDeclined, journal.Correction{Event: journal.EventReceivedEarlier}),
			},
			[]string{"binh: " + textVersionKept.EN + "; else version 2"},
		},
		"other corrections select no version": {
			[]journal.Entry{
				replacement,
				decided(journal.ReceivedEarlier, journal.Correction{Supply: 1}),
				decided(journal.CorrectionDeclined, journal.Correction{Event: journal.EventVoid}),
			},
			nil,
		},
		"two migrations": {[]journal.Entry{opened(1, 10, "1"), migrated(1, 2, false), migrated(2, 3, false)}, []string{
			"dao: migrated “licence” from version 2 to 3; else version 2",
			"dao: migrated “licence” from version 1 to 2; else version 1",
		}},
	} {
		ca := sketchCase(t, c.entries...)
		ca.c = &casefile.Case{}
		if err := casefile.Apply(ca.c, &ca.entries[0]); err != nil {
			t.Fatal(err)
		}
		ca.c.Outcome = procedure.Done
		ca.machines = machines
		ca.limitChanges.adoptions = map[string][]adoption{"licence": adoptions}
		for _, entry := range c.entries {
			if entry.Migration != nil {
				ca.former = append(ca.former, machines[strconv.Itoa(entry.Migration.From)])
			}
		}

		var got []string
		for _, found := range ca.versionActs() {
			var assumptions decider.Assumptions
			found.undo(&assumptions)
			line := fmt.Sprintf("%s: %s; else version %d", found.by, found.what.EN, assumptions.Machine.Version)
			for _, seq := range assumptions.Without {
				line += fmt.Sprintf(" without entry %d", seq)
			}
			got = append(got, line)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the acts are\n%q, want\n%q", name, got, c.want)
		}
	}
}

func TestOpenCaseUnderTheOnlyVersionHasNoChoiceOfVersionToExamine(t *testing.T) {
	opening := &journal.Opening{RulesHash: "1"}
	ca := sketchCase(t, journal.Entry{Kind: journal.Opened, At: marchHour(9, 9), Opening: opening})
	ca.machines = map[string]*procedure.Machine{"1": ca.m}
	ca.limitChanges.adoptions = map[string][]adoption{
		"licence": {{record: &configlog.Record{At: marchHour(2, 9)}, machine: ca.m}},
	}
	wantActLines(t, "the version in force", ca.versionActs())
}

func TestChangeOfVersionMattersUnlessAnEndedCaseKeepsItsDeadlines(t *testing.T) {
	type machine = *procedure.Machine
	for name, c := range map[string]struct {
		alter  func(before, after machine)
		isOpen bool
		// matters says whether the case may be late under only one version. isSimulated says whether the old
		// version's timer must be simulated, because the journal does not record when it would have run.
		matters, isSimulated bool
	}{
		"no change":              {func(_, _ machine) {}, false, false, false},
		"the case is still open": {func(_, _ machine) {}, true, true, false},
		"only steps have limits": {func(old, m machine) { old.Timers, m.Timers = nil, nil }, false, true, false},
		"confidentiality":        {func(_, m machine) { m.Confidential = true }, false, true, false},
		"a longer limit":         {func(_, m machine) { m.Timers = licenceWithin(2, 15).Timers }, false, true, false},
		"a renamed timer":        {func(_, m machine) { m.Timers[0].Name = "other" }, false, true, true},
		"a mere period":          {func(_, m machine) { m.Timers[0].IsPeriod = true }, false, true, true},
		"a new pause":            {func(_, m machine) { m.Timers[0].PausedIn = []string{"paying"} }, false, true, true},
	} {
		ca, before, after := sketchCase(t), licenceWithin(1, 5), licenceWithin(2, 5)
		c.alter(before, after)
		if !c.isOpen {
			ca.c.Outcome = procedure.Done
		}
		if got := ca.hasOtherLimits(before, after); got != c.matters {
			t.Errorf("%s: the version matters: %t, want %t", name, got, c.matters)
		}

		var assumptions decider.Assumptions
		underVersion(before, after)(&assumptions)
		if got := len(assumptions.Timers) > 0; got != c.isSimulated {
			t.Errorf("%s: the old timer is simulated: %t, want %t", name, got, c.isSimulated)
		}
	}
}

func TestEqualActsShareALineThatCountsEachCaseOnceAndSumsTheTimeGained(t *testing.T) {
	leave := func(day int, gain time.Duration) act {
		found := evidenceAct(auditview.CheckLeave, &journal.Entry{At: marchHour(day, 9)}, "chi", i18n.Verbatim("leave"))
		found.gain = gain
		return found
	}
	corrected := &journal.Entry{At: marchHour(11, 9)}
	correction := entryAct(auditview.CheckCorrection, corrected, "an", i18n.Verbatim("fix"), nil)

	ca := sketchCase(t)
	for i, acts := range [][]act{
		{leave(12, time.Hour), leave(13, 2*time.Hour)},
		{leave(10, 4*time.Hour), correction},
		{leave(16, 0)},
	} {
		ca.row.Number.Count, ca.acts = int64(3-i), acts
		ca.noteFindings()
	}
	ca.reportActs()

	var got []string
	for _, found := range ca.verdict.Findings {
		got = append(got, fmt.Sprint(found.Message.EN, " ", found.Cases))
	}
	want := []string{
		"10/03/2026 09:00, by “chi”: leave; cases: 3; working time added, or charged to another party: 7 h" +
			" [A-0001 A-0002 A-0003]",
		"11/03/2026 09:00, by “an”: fix; cases that would otherwise be late: 1 [A-0002]",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the findings are\n%q, want\n%q", got, want)
	}
}
