package behaviour

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// beesFile is a procedure whose steps add up to 80 office hours. Its total of ten calendar days has only 72 office
// hours if it starts on a Monday morning.
const beesFile = `language: 1
procedure: bees
version: 1
title: Bees
legal: {decision: 15/QĐ-UBND}
follows: one-stop-3
within: 10 ngày
steps:
  examine: {owner: officer@kinh_te, within: 5 ngày, duty: Examine}
  consult: {owner: signer@so_y_te, written: Health, waits_for: agency, within: 2 ngày, duty: Advise}
  review: {owner: head@kinh_te, within: 1 ngày, duty: Review}
  sign: {owner: signer, within: 1 ngày, duty: Sign, decides: true}
  seal: {owner: clerk, within: 1 ngày, duty: Seal}
`

// beesWard is a ward in which the body kinh_te has its head in one unit and its officers in another. No procedure uses
// the body van_hoa yet.
const beesWard = `language: 1
district: ward
title: Ward
calendar: weekdays
units:
  top: {title: Committee, head: an, officers: {an: [signer], em: [clerk], dao: [one_stop]}}
  economy: {title: Economy, parent: top, head: binh, officers: {binh: [head]}}
  farming: {title: Farming, parent: economy, officers: {chi: [officer], cuc: [officer]}}
  culture: {title: Culture, parent: top, head: gia, officers: {gia: [head], ha: [officer]}}
roles: {one_stop: [top], signer: [top], clerk: [top], kinh_te: [economy, farming], van_hoa: [culture]}
procedures: [bees]
`

// beesCase is a case of a variant of beesFile, opened on Monday 2 March 2026 when the office opens.
type beesCase struct {
	*testcity.City
	id  string
	now time.Time
}

func openBees(t *testing.T, file string) *beesCase { return openBeesWith(t, file, nil) }

// openBeesWith is like openBees, but uses the given attachment store, which may be nil.
func openBeesWith(t *testing.T, file string, attachments store.Attachments) *beesCase {
	s := memory.New(memory.Config{Virtual: true})
	c := &beesCase{City: testcity.OpenCity(t, engine.Config{
		Store:       s,
		Attachments: attachments,
		Calendars:   procedures.Calendar,
		Files:       fstest.MapFS{"bees.yaml": {Data: []byte(file)}},
	})}
	_, err := c.TryLoad(beesWard, admin.LoadOptions{})
	testcity.Must(t, err)
	cal, err := c.Calendar(t.Context(), "")
	testcity.Must(t, err)
	c.now = cal.NextOpen(time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC))
	opened, err := c.OpenCase(t.Context(), engine.Opening{Procedure: "bees", Command: engine.Command{Actor: "dao", At: c.now}})
	testcity.Must(t, err)
	c.id = opened.Number
	return c
}

func (c *beesCase) do(actor, event string, cmd engine.Command) view.CaseDetail {
	c.T.Helper()
	cmd.Actor, cmd.Event, cmd.At = actor, event, c.now
	_, err := c.Do(c.T.Context(), c.id, cmd)
	testcity.Must(c.T, err)
	return c.read()
}

func (c *beesCase) read() view.CaseDetail {
	testcity.Must(c.T, c.Advance(c.T.Context(), c.now))
	v, err := c.Case(c.T.Context(), c.id)
	testcity.Must(c.T, err)
	return v
}

func (c *beesCase) found(indicator string) (messages []string) {
	for _, f := range c.read().Findings {
		if f.Indicator == indicator {
			messages = append(messages, f.Message)
		}
	}
	return messages
}

func TestCaseIsOnTimeIfEveryStepKeepsItsTimeBudget(t *testing.T) {
	c := openBees(t, beesFile)
	v := c.read()
	if published := testcity.Deref(v.Dues[0].Published); !strings.Contains(published, "40 working hours") || !strings.Contains(published, "36 working hours") {
		t.Errorf("the published time is not beside the allowed one: %q", published)
	}
	steps := [][3]string{
		{"farming", "chi", "examine"},
		{"top", "dao", "consult"},
		{"economy", "binh", "review"},
		{"top", "an", "sign"},
		{"top", "em", "seal"},
	}
	for _, step := range steps {
		if v.Assignee.Unit != step[0] || v.Decided != nil {
			t.Fatalf("%s is at %s, decided %v", v.State, v.Assignee.Unit, v.Decided)
		}
		c.now = *v.Step.Due
		v = c.do(step[1], step[2], engine.Command{})
	}
	if v.Timers[0].Missed || !testcity.Deref(v.Decided).Equal(c.now) || v.HandedOver != nil {
		t.Errorf("overdue %v, decided %v, handed over %v", v.Timers[0].Missed, v.Decided, v.HandedOver)
	}
	r, err := report.For(c.At(c.now).InLanguage(i18n.EN)).Report(t.Context(), report.ReportQuery{})
	testcity.Must(t, err)
	if got := r.Districts[0].Agencies; len(got) != 1 || got[0] != (report.AgencyWait{Title: "Health", Asked: 1, Waited: 864 * 60}) {
		t.Errorf("the outside body is charged with %+v", got)
	}
}

func TestOverviewChargesNoUnitForDelayCausedByExternalAgency(t *testing.T) {
	for _, days := range []int{9, 11} { // the total limit runs out after the body's answer, or before it
		c := openBees(t, beesFile)
		opened := c.now
		c.do("chi", "examine", engine.Command{})
		c.now = opened.AddDate(0, 0, days)
		v := c.do("dao", "consult", engine.Command{})
		for _, step := range [][2]string{{"binh", "review"}, {"an", "sign"}, {"em", "seal"}} {
			c.now = *v.Step.Due
			v = c.do(step[0], step[1], engine.Command{})
		}
		testcity.Must(t, c.RunOnce(t.Context()))
		doc, err := report.For(c.At(c.now)).Overview(t.Context(), report.OverviewQuery{})
		testcity.Must(t, err)
		isCharged := func(unit report.UnitCount) bool { return unit.Over > 0 || unit.OverrunSeconds > 0 }
		if doc.Total().Missed != 1 || slices.ContainsFunc(doc.Units, isCharged) {
			t.Errorf("an answer after %d days: %d late, counted for %+v", days, doc.Total().Missed, doc.Units)
		}
	}
}

func TestMeetingPublishedStepTimeAvoidsBlameEvenIfStepsExceedCaseTimeLimit(t *testing.T) {
	for _, total := range []string{"10 ngày", "9 ngày"} {
		for _, keepsPublished := range []bool{true, false} {
			c := openBees(t, testcity.Replaced(beesFile, "10 ngày", total))
			opened := c.now
			c.now = c.read().Step.Due.Add(time.Minute)
			if !c.read().AnyOverdue {
				t.Errorf("%s: not overdue after the allowed time", total)
			}
			if !keepsPublished {
				c.now = opened.AddDate(0, 0, 8) // 48 working hours, where 40 are published
			}
			c.do("chi", "examine", engine.Command{})
			c.now = opened.AddDate(0, 0, 11) // the total limit runs out while the outside body has the case
			if found := c.found("overdue"); (len(found) == 0) != keepsPublished {
				t.Errorf("%s, published time kept %v: findings %q", total, keepsPublished, found)
			}
		}
	}
}

func TestRefusedApplicationRecordsSeparateDecisionAndHandoverTimes(t *testing.T) {
	c, because := openBees(t, beesFile), engine.Command{Input: map[string]any{"reason": "too near a school"}}
	if _, err := c.Do(t.Context(), c.id, engine.Command{Actor: "ha", Event: "examine", At: c.now}); err == nil {
		t.Error("an officer of another body acted")
	}
	c.do("cuc", "request_supplement", testcity.WithInput(because, engine.KeyLacks, "application"))
	if v := c.do("dao", "supplied", engine.Command{}); v.State != "examine" || testcity.Deref(v.Assignee.Officer) != "cuc" {
		t.Errorf("the supplied case is in %s with %s", v.State, v.Assignee.Label())
	}
	c.do("cuc", "propose_refusal", because)
	c.do("an", "sign_refusal", engine.Command{})
	c.do("em", "seal_refusal", because)
	decided := c.now
	c.now = c.now.Add(time.Hour)
	v := c.do("dao", "give_refusal", engine.Command{})
	if v.Outcome != "refused" || !testcity.Deref(v.Decided).Equal(decided) || !testcity.Deref(v.HandedOver).Equal(c.now) {
		t.Errorf("%s, decided %v, handed over %v", v.State, v.Decided, v.HandedOver)
	}
	c.do("dao", journal.EventReopen, because)
	v = c.do("an", journal.EventConfirm, engine.Command{})
	if v.State != "collect_refusal" || !testcity.Deref(v.Decided).Equal(decided) || v.HandedOver != nil {
		t.Errorf("after the undo: %s, decided %v, handed over %v", v.State, v.Decided, v.HandedOver)
	}
	c.CheckAudit()
}

// The amended table halves the first step to 20 hours and keeps the total. The steps now add up to 60 hours and fit
// within the total, so the first step gets its full 20.
func TestAmendedStepLimitAppliesToOpenCases(t *testing.T) {
	c := openBees(t, beesFile)
	opened := c.now
	amend := strings.NewReplacer("version: 1", "version: 2", "within: 5 ngày", "within: 20 giờ")
	amended := source.File{Name: "bees.yaml", Text: []byte(amend.Replace(beesFile))}
	_, err := admin.For(c.Operator()).Publish(t.Context(), amended)
	testcity.Must(t, err)
	_, err = c.TryLoad(testcity.Replaced(beesWard, "[bees]", "{bees: {version: 2}}"), admin.LoadOptions{})
	testcity.Must(t, err)
	c.now = opened.Add(time.Hour)
	c.read()
	_, err = c.Migrate(t.Context(), engine.Migration{Procedure: "bees", From: 1, To: 2, Reason: "amended"})
	testcity.Must(t, err)
	if v := c.read(); v.Version != 2 || v.Calendar.Between(opened, *v.Step.Due) != 20*time.Hour {
		t.Fatalf("version %d, due %v", v.Version, v.Step.Due)
	}

	// After 30 hours the step is late, but would not have been with the 36 that the first table allows.
	c.now = opened.AddDate(0, 0, 3).Add(7 * time.Hour)
	c.do("chi", "examine", engine.Command{})
	runs := whatIfUnder(c.City, testcity.Replaced(beesFile, "version: 1", "version: 3"))
	want := decider.WhatIfRun{Timer: sla.StepTimer, State: "examine", WasLate: true}
	if !slices.Contains(runs, want) {
		t.Errorf("WhatIf under the first table = %+v, want among them %+v", runs, want)
	}
	c.CheckAudit()
}
