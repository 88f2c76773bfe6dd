package overview

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// officerPage shows what an officer holds now, beside their work and their excess in a period.
type officerPage struct {
	ui.Layout
	UnitTitle, OverviewURL string
	Dateline               string
	Name                   string
	Work                   ui.Figure // the steps of the period
	Overrun                string    // the end of the headline, or "" if the officer has no excess

	Pending, Overdue, StepLate ui.Figure
	Absences                   []string // sentences about their leave, and about whom they covered for

	Periods     ui.PeriodMenu
	ReassignURL string // "" unless the user can reassign the officer's cases

	Charts   []weekChart
	Steps    []stepWorkRow
	Visits   []visitRow
	Charged  []chargedRow // the first of those that AllCases counts
	AllCases ui.Figure
}

// chargedRow is a case with an excess of the officer.
type chargedRow struct {
	caselist.Row
	IsOwn   bool // the officer still holds it
	Overrun string
}

// maxChargedRows is the most cases with excess that an officer's page lists.
const maxChargedRows = 5

// officerURL returns the address of an officer's page for a period.
func officerURL(district, officer string, period view.Period) string {
	query := url.Values{"district": {district}, "period": {string(period)}}
	return "/officers/" + url.PathEscape(officer) + "?" + query.Encode()
}

// ShowOfficer shows an officer of the district in the URL, or else of the user's.
func ShowOfficer(req *ui.Request) error {
	params := req.R.URL.Query()
	client := req.Client.InDistrict(cmp.Or(params.Get("district"), req.User.District))

	log, err := report.For(client).WorkLog(req.Ctx(), req.R.PathValue("officer"), params.Get("period"))
	if err != nil {
		return err
	}
	req.NoteDamaged(log.AsOf.Damaged)

	b := officerBuilder{Request: req, log: &log}
	b.district, err = client.District(req.Ctx())
	if err != nil {
		return err
	}
	b.calendar, err = client.Calendar(req.Ctx(), "")
	if err != nil {
		return err
	}

	page := b.page()
	page.Charged, err = b.chargedRows(client)
	if err != nil {
		return err
	}
	return req.Render(http.StatusOK, "overview/officer.html", page)
}

// officerBuilder turns a work log into the parts of its page.
type officerBuilder struct {
	*ui.Request
	log *report.WorkLog
	// district and calendar are the officer's, who need not be in the district of the user.
	district view.District
	calendar *calendar.Calendar
}

// page returns all of the page but Charged, which needs a query of its own.
func (b *officerBuilder) page() officerPage {
	log := b.log
	name := cmp.Or(log.OfficerName, log.Officer)
	page := officerPage{
		Layout:      b.NewLayout(name, "/city"),
		UnitTitle:   b.district.Title,
		OverviewURL: ui.PeriodURL("/city", b.district.District, log.Period),
		Dateline:    b.dateline(),
		Name:        name,
		Work:        b.work(log.Steps, log.Worked.All, view.Query{Report: view.ReportFilter{WorkedIn: log.Period}}),

		Pending: b.cases(log.Pending, view.Query{Officer: log.Officer, Report: view.ReportFilter{Pending: true}}),
		Overdue: b.cases(log.ResultOverdue, view.Query{
			Officer:       log.Officer,
			ResultOverdue: true,
			Report:        view.ReportFilter{Pending: true},
		}),
		StepLate: b.cases(log.StepLate, view.Query{
			Officer: log.Officer,
			Report:  view.ReportFilter{Pending: true, StepLate: true},
		}),
		Absences: b.absences(),

		Periods: b.NewPeriodMenu(log.Period),
		Steps:   b.stepRows(),
		Visits:  b.visitRows(),
		AllCases: b.cases(len(log.Charged), view.Query{
			Report: view.ReportFilter{OverrunIn: log.Period, Charged: log.Officer},
		}),
	}
	page.Work.Text = b.InCases(b.Tr("%d {step|steps}", log.Steps), log.Steps, log.Worked.All)
	page.Charts = b.charts()

	// An officer who had no role in the period has no unit, and a unit may have been dissolved since. The title of the
	// district stands in for it then.
	if unit := b.district.Unit(log.Unit); unit != nil {
		page.UnitTitle = unit.Title
	}
	if len(log.Charged) > 0 {
		overrun := render.FormatOverrun(log.OverrunSeconds, b.Lang)
		page.Overrun = b.Tr("%[2]s of overrun in %[1]d {case|cases}", len(log.Charged), overrun)
	}

	// The page that reassigns cases looks for the officer in the user's own district. So it is offered only for that
	// district and those that a merger joins with it, and only to a head who may see the officer's work list.
	isColleague := !b.IsElsewhere(b.district.District)
	if log.Pending > 0 && isColleague && b.Leads(log.Officer) {
		page.ReassignURL = caselist.ReassignURL(log.Officer)
	}
	return page
}

// cases returns a count with the link to its list.
func (b *officerBuilder) cases(n int, query view.Query) ui.Figure {
	return ui.Figure{N: n, Text: ui.GroupDigits(n, b.Lang), URL: caselist.URL(b.district.District, query)}
}

// work returns a count of the officer's steps with the link to their cases, which a query selects by period and kind.
func (b *officerBuilder) work(steps, cases int, query view.Query) ui.Figure {
	query.Report.Worker = b.log.Officer
	counted := b.cases(steps, query)
	counted.Text = b.InCases(counted.Text, steps, cases)
	return counted
}

// workingDays returns the working days of the period that have begun.
func (b *officerBuilder) workingDays() (days []calendar.Date) {
	first, last, _ := b.log.Period.Dates() // WorkLog has checked it
	for day := first; day <= min(last, b.calendar.DateOf(b.Now)); day++ {
		if b.calendar.Covers(day) && len(b.calendar.Hours(day)) > 0 {
			days = append(days, day)
		}
	}
	return days
}

// dateline gives the dates of the period, and on how many of its working days the officer was not on leave all day.
func (b *officerBuilder) dateline() string {
	first, last, _ := b.log.Period.Dates() // WorkLog has checked it
	zone := b.calendar.Zone()
	dates := b.Tr("dates::%s to %s", zone.FormatDate(first), zone.FormatDate(last))

	days := b.workingDays()
	if len(days) == 0 {
		return dates
	}
	present := 0
	for _, day := range days {
		if leave := b.district.LeaveOn(b.log.Officer, day); leave == nil || len(leave.Hours) > 0 {
			present++
		}
	}
	return dates + " · " + b.Tr("present on %[2]d of %[1]d working {day|days}", len(days), present)
}

// absences describes the officer's leave, and the leave of others for which they were the substitute. It counts the
// working days of the period that have begun.
func (b *officerBuilder) absences() (sentences []string) {
	days := b.workingDays()
	for _, leave := range b.district.Leave {
		count := 0
		for _, day := range days {
			if leave.From <= day && day <= leave.To {
				count++
			}
		}

		isOwn := leave.Officer == b.log.Officer
		switch {
		case count == 0: // the leave touches none of those days
		case isOwn && leave.Substitute != "":
			substitute := b.district.OfficerName(leave.Substitute)
			sentences = append(sentences, b.Tr("Was on leave on %d {day|days}, covered by %s.", count, substitute))
		case isOwn:
			sentences = append(sentences, b.Tr("Was on leave on %d {day|days}, without a substitute.", count))
		case leave.Substitute == b.log.Officer:
			absent := b.district.OfficerName(leave.Officer)
			sentences = append(sentences, b.Tr("Covered for %[2]s on %[1]d {day|days}.", count, absent))
		}
	}
	return sentences
}

// charts returns the four figures of the period, each above its weeks.
func (b *officerBuilder) charts() []weekChart {
	log := b.log
	charged := func(n int, period view.Period) ui.Figure {
		return b.cases(n, view.Query{Report: view.ReportFilter{OverrunIn: period, Charged: log.Officer}})
	}

	steps := b.chart(b.Tr("Steps, finished or not"), "", func(w report.OfficerWeek) ui.Figure {
		return b.work(w.Steps, w.Worked.All, view.Query{Report: view.ReportFilter{WorkedIn: w.Week}})
	})
	if median := log.UnitMedianSteps; median != nil { // nil if the officer had no role in the period, and so no unit
		// A median of whole numbers is whole, or a half.
		text := ui.GroupDigits(int(*median), b.Lang)
		if hasHalf := *median > float64(int64(*median)); hasHalf {
			text = b.Tr("number::%d.%d", int(*median), 5)
		}
		steps.Note = b.Tr("the unit's median is %s", text)
	}

	returns := b.chart(b.Tr("Cases sent back"), "", func(w report.OfficerWeek) ui.Figure {
		return b.work(w.Returns, w.Worked.Returned, view.Query{
			Report: view.ReportFilter{WorkedIn: w.Week, SentBack: true},
		})
	})
	cases := b.chart(b.Tr("Cases with an overrun"), "warning", func(w report.OfficerWeek) ui.Figure {
		return charged(w.Cases, w.Week)
	})
	overrun := b.chart(b.Tr("officer::Overrun"), "warning", func(w report.OfficerWeek) ui.Figure {
		amount := charged(int(w.OverrunSeconds), w.Week)
		amount.Text = render.FormatOverrun(w.OverrunSeconds, b.Lang)
		return amount
	})
	return []weekChart{steps, returns, cases, overrun}
}

// chart draws a figure of each of the log's weeks, below that of the period.
func (b *officerBuilder) chart(title, tone string, figureOf func(report.OfficerWeek) ui.Figure) weekChart {
	log := b.log
	values := make([]weekValue, len(log.Weeks))
	for i, week := range log.Weeks {
		amount := figureOf(week)
		values[i] = weekValue{week: week.Week, amount: int64(amount.N), text: amount.Text, url: amount.URL}
	}

	chart := newWeekChart(b.Request, title, tone, log.Period, values)
	chart.Figure = figureOf(report.OfficerWeek{
		Week:           log.Period,
		Steps:          log.Steps,
		Returns:        log.Returns,
		Cases:          len(log.Charged),
		OverrunSeconds: log.OverrunSeconds,
		Worked:         log.Worked,
	})
	return chart
}

// chargedRows returns the cases in which the officer has the most excess, with who holds each now.
func (b *officerBuilder) chargedRows(client *engine.Client) (rows []chargedRow, err error) {
	shown := ui.FirstN(b.log.Charged, maxChargedRows)
	if len(shown) == 0 { // a query without ids would select all cases
		return nil, nil
	}

	query := view.Query{Applicants: true, Details: true}
	for _, charged := range shown {
		query.IDs = append(query.IDs, charged.ID)
	}
	found, err := caselist.FindCases(b.Request, client, query)
	if err != nil {
		return nil, err
	}

	for _, charged := range shown {
		i := slices.IndexFunc(found.Cases, func(c view.ListedCase) bool { return c.ID == charged.ID })
		if i >= 0 { // the query may leave a case out, such as one that has been damaged since the log was read
			rows = append(rows, b.chargedRow(&found.Cases[i], charged))
		}
	}
	return rows, nil
}

func (b *officerBuilder) chargedRow(listed *view.ListedCase, charged report.ChargedCase) chargedRow {
	row := chargedRow{Row: caselist.NewRow(b.Request, listed), Overrun: b.Hours(charged.OverrunSeconds)}
	row.IsOwn = ui.Deref(ui.Deref(listed.Assignee).Officer) == b.log.Officer
	if charged.IsPending {
		return row
	}

	row.Tone = ""
	if ui.Deref(listed.Outcome) == string(procedure.Transferred) { // the row says so, and nothing was settled
		return row
	}
	row.Left = b.Tr("Resolved on time")
	if charged.IsLate {
		row.Left = b.Tr("Resolved late")
	}
	return row
}
