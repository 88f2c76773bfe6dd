package facts

import (
	"bytes"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

const march, april view.Period = "2026-03", "2026-04"

// shop returns the registration of a household business that the desk has accepted. It is due in three working days.
func (p *province) shop() string { return p.accepted("household-business") }

// finish takes the registration of a household business to its result.
func (p *province) finish(number string) {
	p.t.Helper()
	p.do(number, "ron", "submit", input{"tax_reply": engine.OnPaper})
	p.do(number, "phong", "sign", nil)
	p.do(number, "kim", "issued", nil)
}

// correct sends a correction as Gấm, and has a head confirm it if that is needed.
func (p *province) correct(number, event string, given input) {
	p.t.Helper()
	p.do(number, "gam", event, given)
	if pending := p.show(number).Pending; pending != nil {
		p.do(number, pending.Confirmers[0].ID, engine.Confirm, nil)
	}
}

// overview returns the overview of district, or of all districts if that is "", as of at. The zero time means now.
func (p *province) overview(district string, period view.Period, at time.Time) report.City {
	p.t.Helper()
	query := report.OverviewQuery{Period: period, Changes: true, Rows: true}
	city, err := report.For(p.in(district).At(at)).Overview(p.t.Context(), query)
	p.must(err)
	return city
}

func (p *province) storm(day calendar.Date) {
	p.t.Helper()
	closure := admin.Closure{Districts: []string{hoanKiem}, From: day, Reason: i18n.Verbatim("Storm")}
	_, err := admin.For(p.Operator()).CloseDays(p.t.Context(), closure)
	p.must(err)
}

// threeCounts holds a period's numbers of received, on-time and late applications.
type threeCounts [3]int

func countsOf(c report.Counts) threeCounts { return threeCounts{c.Received, c.OnTime, c.Missed} }

// reportedMarch has two applications of March, of which the second is a day late. It ends on 2 April.
func reportedMarch(t *testing.T) (p *province, punctual, late string) {
	p = newProvince(t, nil)
	punctual = p.shop()
	p.finish(punctual)
	p.at("09/03 09:00")
	late = p.shop() // due on Thursday the 12th
	p.at("13/03 10:00")
	p.finish(late)
	p.at("02/04 09:00")
	return p, punctual, late
}

func TestMonthIsShownAsItWasReportedWithWhatHasChangedSince(t *testing.T) {
	p, punctual, late := reportedMarch(t)
	p.storm(calendar.DateOf(2026, 3, 11))
	p.at("03/04 09:00")

	says(t, p.page(hoanKiem, "anh", "/city?period=2026-03"), "100.0%", "As of today", "!Changed between")
	says(t, p.page(hoanKiem, "anh", "/city?period=2026-03&at=2026-04-01"),
		"50.0%", "As of 01/04/2026 24:00", "Changed between 01/04/2026 24:00 and 03/04/2026 09:00",
		"Received: 2 → 2. On time: 1 → 2. Late: 1 → 0.", late+" Received, late Received, on time Due dates recalculated",
		"02/04/2026 09:00 operator", "under this release's rules", "!"+punctual)
	says(t, p.page(hoanKiem, "anh", "/cases?missed_in=2026-03&at=2026-04-01"), "As of 01/04/2026 24:00", "1 case")
	says(t, p.page(hoanKiem, "anh", "/cases?missed_in=2026-03"), "As of 03/04/2026 09:00", "0 cases")

	var file bytes.Buffer
	p.must(render.Workbook(&file, p.overview(hoanKiem, march, moment("01/04 12:00")), i18n.EN))
	book, err := excelize.OpenReader(&file)
	p.must(err)
	if got, _ := book.GetCellValue("Changed since", "A2"); got != late {
		t.Errorf("the workbook lists %q as changed, want %s", got, late)
	}
	for _, sheet := range book.GetSheetList() {
		printed, err := book.GetHeaderFooter(sheet)
		if err != nil || printed == nil || printed.OddFooter != "&LAs of 01/04/2026 12:00" {
			t.Errorf("the sheet %s is printed with %+v (%v)", sheet, printed, err)
		}
	}
}

func TestChangedCountNamesTheAuthorAndTheConfirmer(t *testing.T) {
	p := newProvince(t, nil)
	p.at("30/03 09:00")
	original := p.shop()
	p.at("30/03 10:00")
	duplicate := p.shop()
	p.finish(duplicate)
	p.at("02/04 09:00")
	p.correct(duplicate, engine.Void, input{"reason": "Entered twice", "duplicate_of": original})

	changes := p.overview(hoanKiem, march, moment("01/04 12:00")).Changes.Cases
	if len(changes) != 1 || len(changes[0].Actions) != 1 {
		t.Fatalf("the changes are %+v", changes)
	}
	change, action := changes[0], changes[0].Actions[0]
	if change.Before != (report.CountedAs{Received: true, OnTime: true}) || change.Now != (report.CountedAs{}) {
		t.Errorf("the case counted as %+v, and counts as %+v", change.Before, change.Now)
	}
	says(t, action.By, "Gấm")
	says(t, action.ConfirmedBy, "Diệp")
}

// The property is checked for each ward and for the province, and between every two of the times at which the counts
// were read. The counts are those that the overview gave at the time, so the list is compared with what was reported.
func TestEarlierCountsAndListedChangesGiveTheLaterCounts(t *testing.T) {
	type scope struct {
		district string
		period   view.Period
	}
	scopes := []scope{{hoanKiem, march}, {hoanKiem, april}, {xuanHuong, march}, {"", march}}

	rapid.Check(t, func(r *rapid.T) {
		walks := []*walk{newWalk(r)}
		p := walks[0].province
		reported := map[time.Time]map[scope]threeCounts{}
		for range testenv.Choose(4, 8) {
			for range 4 {
				walks = stepAtRandom(r, walks)
			}

			now := p.now()
			counts := map[scope]threeCounts{}
			for _, s := range scopes {
				counts[s] = countsOf(p.overview(s.district, s.period, time.Time{}).Total().Counts)
			}
			for _, then := range slices.SortedFunc(maps.Keys(reported), time.Time.Compare) {
				for _, s := range scopes {
					changes := p.overview(s.district, s.period, then).Changes
					if got := applyChanges(r, reported[then][s], changes); got != counts[s] {
						r.Fatalf("%v had %v on %v, and has %v; the changes give %v: %+v",
							s, reported[then][s], then, counts[s], got, changes.Cases)
					}
				}
			}
			reported[now] = counts
			p.must(p.Advance(r.Context(), now.Add(time.Minute))) // so that the next action comes after the report
		}
	})
}

// stepAtRandom opens another application, closes the ward on a past day, or lets time pass and acts on an application.
func stepAtRandom(r *rapid.T, walks []*walk) []*walk {
	w := rapid.SampledFrom(walks).Draw(r, "application")
	switch rapid.IntRange(0, 7).Draw(r, "step") {
	case 0:
		return append(walks, &walk{province: w.province, r: r, cases: []string{w.shop()}})
	case 1:
		w.storm(calendar.Vietnam.Zone().DateOf(w.now()) - calendar.Date(rapid.IntRange(1, 6).Draw(r, "days ago")))
	case 2:
		w.act(func(o *view.Option) bool {
			original := o.Form.Field(engine.KeyDuplicateOf) // a walk has no duplicate
			return (o.Event == engine.Void && (original == nil || !original.Required)) || o.Event == engine.Reissue
		})
		w.act(isEvent(engine.Confirm))
	default:
		w.wait()
		w.act(isWork)
		w.act(isWork)
	}
	return walks
}

// applyChanges works out the later counts by itself, and fails if a change has no cause in its case's journal.
func applyChanges(r *rapid.T, counts threeCounts, changes *report.Changes) threeCounts {
	for _, change := range changes.Cases {
		for sign, as := range map[int]report.CountedAs{-1: change.Before, 1: change.Now} {
			for i, isCounted := range []bool{as.Received, as.OnTime, as.Missed} {
				if isCounted {
					counts[i] += sign
				}
			}
		}
		if change.Before == change.Now || change.Actions[len(change.Actions)-1].Entry == 0 {
			r.Fatalf("this is no change, or has no cause: %+v", change)
		}
	}
	return counts
}

func TestReissuedResultStaysInItsMonthUnlessTheReissueIsLate(t *testing.T) {
	for name, test := range map[string]struct {
		finished           string // when the new result is ready, or "" if it is still awaited on the day of the reissue
		inMarch, inApril   threeCounts
		isPendingAfterward bool // at the end of March
	}{
		"under way": {"", threeCounts{1, 1, 0}, threeCounts{}, false},
		"in time":   {"02/04 15:00", threeCounts{1, 1, 0}, threeCounts{}, false},
		"late":      {"06/04 09:00", threeCounts{1, 0, 0}, threeCounts{0, 0, 1}, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProvince(t, nil)
			p.at("27/03 09:00")
			number := p.birth()
			p.register(number, false, nil)
			p.at("02/04 09:00")
			p.reissue(number)
			if test.finished != "" {
				p.at(test.finished)
				p.register(number, false, nil)
			}

			year := threeCounts{1, test.inMarch[1], test.inApril[2]}
			for period, want := range map[view.Period]threeCounts{march: test.inMarch, april: test.inApril, "2026": year} {
				for _, district := range []string{hoanKiem, ""} {
					if got := countsOf(p.overview(district, period, time.Time{}).Total().Counts); got != want {
						t.Errorf("%s counts %v in %q, want %v", period, got, district, want)
					}
				}
			}

			pending, err := p.in(hoanKiem).Cases(t.Context(), view.Query{Report: view.ReportFilter{PendingAfter: march}})
			p.must(err)
			row := p.overview(hoanKiem, march, time.Time{}).Rows[0]
			if want := test.isPendingAfterward; (len(pending.Cases) > 0) != want || row.IsRemaining != want || row.IsResolved == want {
				t.Errorf("%d cases were pending after March, and the periodic report has %+v", len(pending.Cases), row)
			}
			if carried := p.overview(hoanKiem, april, time.Time{}).Rows; (len(carried) > 0) != test.isPendingAfterward {
				t.Errorf("April's periodic report has %+v", carried)
			}
			p.mustPassAudit()
		})
	}
}

func TestInternalTasksAreCountedInTheirMonth(t *testing.T) {
	p := newProvince(t, nil)
	assign := func(due string) string {
		return p.openIn(hoanKiem, "assigned-task", "anh", input{"subject": "Survey", "due": due})
	}
	done, cancelled, late := assign("2026-03-30"), assign("2026-03-30"), assign("2026-04-03")
	p.do(done, "anh", "place", input{engine.KeyUnit: "van-hoa"})
	p.do(done, "vy", "take", nil)
	p.do(done, "xuan", "submit", input{"report_text": "Done"})
	p.do(done, "vy", "approve", nil)
	p.do(done, "anh", "accept", nil)
	p.do(cancelled, "anh", "cancel", input{"reason": "Not needed"})
	p.at("06/04 09:00")
	p.do(late, "anh", "cancel", input{"reason": "Too late to help"}) // cancelling hides no lateness

	for period, want := range map[view.Period]report.TaskCount{
		"2026-02": {Ended: 3}, march: {Ended: 3, Done: 1, Cancelled: 1}, april: {Ended: 3, Late: 1},
	} {
		for _, district := range []string{hoanKiem, ""} {
			if diff := cmp.Diff(want, p.overview(district, period, time.Time{}).Total().Tasks); diff != "" {
				t.Errorf("the tasks of %s in %q (-want +got):\n%s", period, district, diff)
			}
		}
	}
	says(t, p.page(hoanKiem, "anh", "/city?period=2026-03"), "In this period: 1 done in time, 0 late, 1 cancelled.")
	p.mustPassAudit()
}

func TestOverviewDeniesNoResultThatCountsInAnotherMonth(t *testing.T) {
	p := newProvince(t, nil)
	p.at("26/03 09:00")
	number := p.shop() // due on 31 March
	p.at("02/04 09:00")
	p.finish(number)
	says(t, p.page(hoanKiem, "anh", "/city?period=2026-04"), "No application counts in this period's on-time rate.")
}

// The audit's page filters one stored audit of all time, and the terminal audits the period. Both must agree.
func TestAuditOfAMonthListsWhatWasDoneToOlderCases(t *testing.T) {
	p := newProvince(t, nil)
	p.at("30/03 09:00")
	undone, untouched := p.shop(), p.shop()
	p.finish(undone)
	p.finish(untouched)
	moved := p.accepted("civil-status-correction")

	p.at("01/04 10:00")
	p.do(undone, "gam", "give_result", input{"fee_paid": 100000})
	p.correct(undone, engine.Reopen, input{"reason": "Wrong case", engine.KeyNotPaid: true})
	p.correct(moved, engine.ReceivedEarlier, input{"reason": "It came by post", engine.KeyStated: moment("27/03 10:00")})

	for _, audited := range []view.Period{"", april} {
		result, err := audit.For(p.in(hoanKiem)).Audit(t.Context(), "", audit.ClientOptions{Period: audited})
		p.must(err)
		var listed []string
		for _, table := range render.NewAuditDocument(&result.Audit, april, i18n.EN).Districts[0].Explain {
			for _, line := range table.Lines {
				listed = append(listed, line.Case+" "+line.Actions[0].Text)
			}
		}
		want := []string{
			moved + " Receipt moved from 30/03/2026 09:00 to 27/03/2026 10:00",
			undone + " 100,000 VND left the total of 01/04/2026, confirmed by “diep”",
		}
		slices.Sort(want)
		slices.Sort(listed)
		if diff := cmp.Diff(want, listed); diff != "" {
			t.Errorf("April in the audit of %q (-want +got):\n%s", audited, diff)
		}
	}
}
