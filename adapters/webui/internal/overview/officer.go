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
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// officerPage is the template data for an officer's page. It shows the officer's current cases, their work in a period,
// and their overrun.
type officerPage struct {
	ui.Layout
	UnitTitle, OverviewURL string
	Dateline               string
	Name                   string
	Work                   ui.Figure // the number of steps that the officer worked on in the period
	Overrun                string    // the total overrun as a phrase for the headline, or "" if there is none

	Pending, Overdue, StepLate ui.Figure
	Absences                   []string // sentences about the officer's leave, and about covering for others
	Notes                      []string // warnings about charges that include leave

	Periods     ui.PeriodMenu
	ReassignURL string // "" unless the user can reassign the officer's cases
	AbsenceURL  string // "" unless the user can record the officer's leave

	Charts []weekChart
	Steps  []stepWorkRow
	Visits []visitRow
	// Charged lists the cases with the officer's largest overruns. AllCases counts all cases in which the officer had
	// an overrun.
	Charged  []chargedRow
	AllCases ui.Figure
}

// chargedRow is a row on an officer's page for a case in which the officer exceeded a step's time budget.
type chargedRow struct {
	caselist.Row
	IsOwn   bool // whether the case is assigned to the officer now
	Overrun string
}

// maxChargedRows is the maximum number of cases with an overrun that an officer's page lists.
const maxChargedRows = 5

// officerURL returns the URL of an officer's page for a period.
func officerURL(district, officer string, period view.Period) string {
	query := url.Values{"district": {district}, "period": {string(period)}}
	return "/officers/" + url.PathEscape(officer) + "?" + query.Encode()
}

// ShowOfficer serves the page that shows an officer's workload and their work in a period. The "district" query
// parameter defaults to the user's own district.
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

// officerBuilder builds an officer's page from a [report.WorkLog], the report of that officer's work in a period.
type officerBuilder struct {
	*ui.Request
	log *report.WorkLog
	// district and calendar belong to the officer's district, which can differ from the user's.
	district view.District
	calendar *calendar.Calendar
}

// page builds the template data for the officer's page. The caller must add the table of cases with overruns (the
// Charged field), because that table needs another query.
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
		Notes:    log.Notes,

		Periods: b.NewPeriodMenu(log.Period),
		Steps:   b.stepRows(),
		Visits:  b.visitRows(),
		AllCases: b.cases(len(log.Charged), view.Query{
			Report: view.ReportFilter{OverrunIn: log.Period, Charged: log.Officer},
		}),
	}
	page.Work.Text = b.InCases(b.Tr("%d {step|steps}", log.Steps), log.Steps, log.Worked.All)
	page.Charts = b.charts()

	// Keep the district's title if the officer had no unit in the period, or if the unit has since been dissolved.
	if unit := b.district.Unit(log.Unit); unit != nil {
		page.UnitTitle = unit.Title
	}
	if len(log.Charged) > 0 {
		overrun := render.FormatOverrun(log.OverrunSeconds, b.Lang)
		page.Overrun = b.Tr("%[2]s of overrun in %[1]d {case|cases}", len(log.Charged), overrun)
	}

	// If the user is a unit head who may see the officer's worklist, offer a link for reassigning the officer's cases.
	// The reassignment page finds only officers of the user's own district, or of a district merged with it.
	isColleague := !b.IsElsewhere(b.district.District)
	if log.Pending > 0 && isColleague && b.Leads(log.Officer) {
		page.ReassignURL = caselist.ReassignURL(log.Officer)
	}
	if isColleague && b.Client.Can(b.Ctx(), auth.OpLeaveRecord, log.Officer) == nil {
		page.AbsenceURL = ui.BuildURL(ui.AbsencePath, url.Values{"officer": {log.Officer}})
	}
	return page
}

// cases formats the number n, and links it to the list of cases that query selects in the officer's district.
func (b *officerBuilder) cases(n int, query view.Query) ui.Figure {
	return ui.Figure{N: n, Text: ui.GroupDigits(n, b.Lang), URL: caselist.URL(b.district.District, query)}
}

// work formats how many steps the officer worked on and in how many cases, such as "12 in 9 cases". The figure links to
// a list of those cases. The query supplies the list's other filters, such as the period.
func (b *officerBuilder) work(steps, cases int, query view.Query) ui.Figure {
	query.Report.Worker = b.log.Officer
	counted := b.cases(steps, query)
	counted.Text = b.InCases(counted.Text, steps, cases)
	return counted
}

// workingDays returns the working days in the report's period, up to and including today.
func (b *officerBuilder) workingDays() (days []calendar.Date) {
	first, last, _ := b.log.Period.Dates() // WorkLog has validated the period
	for day := first; day <= min(last, b.calendar.DateOf(b.Now)); day++ {
		if b.calendar.Covers(day) && len(b.calendar.Hours(day)) > 0 {
			days = append(days, day)
		}
	}
	return days
}

// dateline returns the line that gives the report's dates and the officer's attendance, such as "02/03/2026 to
// 08/03/2026 · present on 4 of 5 working days". An officer who was on leave for only part of a day counts as present.
// Future days are not counted.
func (b *officerBuilder) dateline() string {
	first, last, _ := b.log.Period.Dates() // WorkLog has validated the period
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

// absences returns a sentence for each leave that affected the officer during the report's period. The officer was
// either absent, or covered for an absent colleague. The sentences count only working days up to today.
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
		case count == 0: // the leave includes none of those days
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

// charts returns the four weekly bar charts on an officer's page: steps worked on, cases sent back, cases with an
// overrun, and total overrun. An overrun is time spent beyond a step's time budget.
func (b *officerBuilder) charts() []weekChart {
	log := b.log
	charged := func(n int, period view.Period) ui.Figure {
		return b.cases(n, view.Query{Report: view.ReportFilter{OverrunIn: period, Charged: log.Officer}})
	}

	steps := b.chart(b.Tr("Steps worked on, finished or not"), "", func(w report.OfficerWeek) ui.Figure {
		return b.work(w.Steps, w.Worked.All, view.Query{Report: view.ReportFilter{WorkedIn: w.Week}})
	})
	if median := log.UnitMedianSteps; median != nil { // nil if the officer had no unit in the period
		// A median of whole numbers ends in .0 or .5.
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

// chart builds a bar chart with one bar for each week of the officer's work, and a headline figure for the whole report
// period. The figureOf function extracts the number to plot, and tone sets the colour (see [weekChart]).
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

// chargedRows returns table rows for the cases in which the officer had the largest overruns, up to maxChargedRows. An
// overrun is time spent beyond a step's time budget. The cases are queried again, so that the rows show their current
// assignees.
func (b *officerBuilder) chargedRows(client *engine.Client) (rows []chargedRow, err error) {
	shown := ui.FirstN(b.log.Charged, maxChargedRows)
	if len(shown) == 0 { // a query without IDs would select all cases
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
		if i >= 0 { // a case may be missing, for example if it was damaged after the report was read
			rows = append(rows, b.chargedRow(&found.Cases[i], charged))
		}
	}
	return rows, nil
}

// chargedRow builds the row for a case in which the officer exceeded a step's time budget. If the case is resolved, the
// row says whether it was late, instead of showing the time left.
func (b *officerBuilder) chargedRow(listed *view.ListedCase, charged report.ChargedCase) chargedRow {
	row := chargedRow{Row: caselist.NewRow(b.Request, listed), Overrun: b.Hours(charged.OverrunSeconds)}
	row.IsOwn = ui.Deref(ui.Deref(listed.Assignee).Officer) == b.log.Officer
	if charged.IsPending {
		return row
	}

	row.Tone = ""
	// A transferred case is not resolved, and the row already mentions the transfer.
	if listed.Outcome == view.OutcomeTransferred {
		return row
	}
	row.Left = b.Tr("Resolved on time")
	if charged.IsLate {
		row.Left = b.Tr("Resolved late")
	}
	return row
}
