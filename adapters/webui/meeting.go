package webui

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// meetingPage is the overview of one district, from which its weekly meeting is run. It keeps what is held now apart
// from whose time it was in the period, and prints on one sheet.
type meetingPage struct {
	cityHead
	Message string // for the group chat, if the URL asks for it

	Charts     []weekChart
	WasOverdue figure // the cases that were overdue at the end of the period, if that is over
	Overdue    []overdueRow
	Queues     []queueRow
	Units      []unitGroup
	Bottleneck *bottleneckLine // nil if no step has excess
	Findings   findingsLine

	Definitions []string
}

// bottleneckLine names the step with the most excess in the period.
type bottleneckLine struct {
	Step, Procedure, Excess string
	URL                     string // of the cases with excess in the step
}

// findingsLine counts the findings that await an answer.
type findingsLine struct {
	// Each figure counts findings, and links to their cases. Families has those families that have any.
	Total    figure
	Families []figure
	Circling figure // the cases that are in a loop

	// Habits belong to no case, and nobody is asked to answer them.
	Habits          []report.UnitHabits
	AreHabitsUnread bool
}

// meetingPage adds the parts of the meeting to the head. An empty overview gets no charts or tables, because rows of
// zeros would suggest that cases were checked.
func (b *cityBuilder) meetingPage(head cityHead, withMessage bool) (meetingPage, error) {
	page := meetingPage{cityHead: head}
	// An overview of several districts gets this page if it is empty, but the message is written for one district.
	if withMessage && len(b.doc.Districts) == 1 {
		page.Message = render.OverviewMessage(*b.doc, b.lang)
	}
	if head.IsEmpty {
		return page, nil
	}

	district, err := b.client.Within(b.doc.Districts[0].District).District(b.ctx())
	if err != nil {
		return meetingPage{}, err
	}
	meeting := meetingBuilder{request: b.request, doc: b.doc, district: &district}

	page.Overdue, err = meeting.overdueRows()
	if err != nil {
		return meetingPage{}, err
	}
	page.Queues, err = meeting.queueRows()
	if err != nil {
		return meetingPage{}, err
	}

	page.Charts = meeting.charts()
	if meeting.isOver(b.doc.Period) {
		page.WasOverdue = meeting.workloadAfter(b.doc.InPeriod).Overdue
	}
	page.Units = meeting.unitGroups()
	page.Bottleneck = meeting.bottleneck()
	page.Findings = meeting.findings()
	page.Definitions = b.definitions()
	return page, nil
}

// meetingBuilder turns the overview of one district into the parts of its page.
type meetingBuilder struct {
	*request
	doc      *report.City
	district *view.District
}

// count returns a number with the link to the list of the district's cases that it counts.
func (b *meetingBuilder) count(n int, query engine.Query) figure {
	return figure{N: n, Text: groupDigits(n, b.lang), URL: casesURL(b.district.District, query)}
}

// excess returns working time with the link to the list of the cases in which it arose. That list is of the overview's
// period unless the query names another.
func (b *meetingBuilder) excess(seconds int64, query engine.Query) figure {
	query.Report.ExcessIn = cmp.Or(query.Report.ExcessIn, b.doc.Period)
	excess := b.count(int(seconds), query)
	excess.Text = b.workingSpan(seconds, b.doc.Workday)
	return excess
}

// workloadCells are the pending cases of a row, and the overdue ones among them.
type workloadCells struct{ Pending, Overdue figure }

// workload links the numbers of a workload to the cases that a query selects, narrowed to the pending and the overdue.
func (b *meetingBuilder) workload(load report.Workload, query engine.Query) workloadCells {
	query.Report.Pending = true
	pending := b.count(load.Pending, query)

	query.ResultOverdue = true
	return workloadCells{Pending: pending, Overdue: b.count(load.ResultOverdue, query)}
}

// charts returns the four charts, whose figures are those of the period. It returns nil if the overview has no weeks,
// as for a period before the district began.
func (b *meetingBuilder) charts() []weekChart {
	if len(b.doc.Weeks) == 0 {
		return nil
	}
	period := b.doc.InPeriod

	received := b.chart(b.say("chart::Received"), "", func(w report.WeekCount) figure {
		return b.count(w.Received, engine.Query{Report: view.ReportFilter{ReceivedIn: w.Week}})
	})

	missed := b.chart(b.say("Missed their due date"), "danger", func(w report.WeekCount) figure {
		return b.count(w.Missed, engine.Query{Report: view.ReportFilter{MissedIn: w.Week}})
	})
	missed.Whole.Text = b.wholeOf(period.OnTime + period.Missed)

	overdue := b.chart(b.say("Overdue, of those pending"), "danger", func(w report.WeekCount) figure {
		return b.workloadAfter(w).Overdue
	})
	if period.Pending > 0 { // otherwise there is no "of N" to show, and no list to link to
		overdue.Whole = b.workloadAfter(period).Pending
		overdue.Whole.Text = b.wholeOf(period.Pending)
	}
	// For a period other than the last bar, chart notes "in the whole period". This figure is no sum over the period,
	// so its note says instead when it was counted.
	if !b.isPeriodLastBar() {
		overdue.Note = b.say("chart::now")
		if b.isOver(b.doc.Period) {
			overdue.Note = b.say("at the end of the period")
		}
	}

	excess := b.chart(b.say("Excess over the time allowed"), "warning", func(w report.WeekCount) figure {
		return b.excess(w.ExcessSeconds, engine.Query{Report: view.ReportFilter{ExcessIn: w.Week}})
	})
	return []weekChart{received, missed, overdue, excess}
}

// isOver reports whether a well-formed period has ended.
func (b *meetingBuilder) isOver(period view.Period) bool {
	_, lastDay, _ := period.Dates()
	return lastDay < b.doc.Zone.DateOf(b.doc.Until)
}

// workloadAfter links the workload of a period, which is that at its end or, if it is not over, that of now.
func (b *meetingBuilder) workloadAfter(period report.WeekCount) workloadCells {
	if !b.isOver(period.Week) {
		return b.workload(period.Workload, engine.Query{})
	}
	return workloadCells{
		Pending: b.count(period.Pending, engine.Query{Report: view.ReportFilter{PendingAfter: period.Week}}),
		Overdue: b.count(period.ResultOverdue, engine.Query{
			Report: view.ReportFilter{PendingAfter: period.Week, WasOverdue: true},
		}),
	}
}

// isPeriodLastBar reports whether the period is the last week of the charts. Only then can its figures be compared with
// a usual week.
func (b *meetingBuilder) isPeriodLastBar() bool {
	return b.doc.Period == b.doc.Weeks[len(b.doc.Weeks)-1].Week
}

// chart draws one amount of every week, below that of the period.
func (b *meetingBuilder) chart(title, tone string, figureOf func(report.WeekCount) figure) weekChart {
	var values []weekValue
	texts := map[int64]string{} // by amount
	for _, week := range b.doc.Weeks {
		amount := figureOf(week)
		values = append(values, weekValue{week: week.Week, amount: int64(amount.N), text: amount.Text, url: amount.URL})
		texts[int64(amount.N)] = amount.Text
	}

	chart := b.newWeekChart(title, tone, values)
	chart.Figure = figureOf(b.doc.InPeriod)
	if !b.isPeriodLastBar() {
		chart.Note = b.say("in the whole period")
	} else if usual, ok := usualAmount(values); ok {
		chart.Note = b.say("usually %s", texts[usual])
	}
	return chart
}

// wholeOf returns the end of "6 of 64", or "" where it would read "0 of 0".
func (b *meetingBuilder) wholeOf(n int) string {
	if n == 0 {
		return ""
	}
	return b.say("whole::of %s", groupDigits(n, b.lang))
}

func (b *meetingBuilder) bottleneck() *bottleneckLine {
	if len(b.doc.Bottlenecks) == 0 {
		return nil
	}

	worst := &b.doc.Bottlenecks[0]
	excess := b.excess(worst.ExcessSeconds, engine.Query{
		Procedure: worst.Procedure,
		Report:    view.ReportFilter{Step: worst.Step},
	})
	return &bottleneckLine{
		Step:      worst.Title,
		Procedure: shortTitle(worst.ProcedureTitle),
		Excess:    excess.Text,
		URL:       excess.URL,
	}
}

// findings sums up the overview's unanswered findings, and adds its loops and office habits.
func (b *meetingBuilder) findings() findingsLine {
	line := findingsLine{Circling: b.count(b.doc.Total().Circulating, engine.Query{
		Report: view.ReportFilter{Circulating: true},
	})}
	findings := 0
	cases := map[report.CaseKey]bool{} // one may have findings of several families
	for _, family := range b.doc.Families {
		findings += family.Unanswered
		for _, key := range family.UnansweredCases {
			cases[key] = true
		}

		if family.Unanswered > 0 {
			line.Families = append(line.Families, b.unanswered(&family))
		}
		// Habits are found in units and not in cases, so they are listed apart. The overview omits them if it could not
		// look for them, as when the district's log is corrupt.
		if family.Family == finding.OfficeHabits {
			line.Habits = family.Units
			line.AreHabitsUnread = family.IsOmitted
		}
	}

	line.Total = b.count(findings, engine.Query{Report: view.ReportFilter{FoundIn: b.doc.Period, Unanswered: true}})
	line.Total.Text = b.inCases(b.say("%d unanswered {finding|findings}", findings), findings, len(cases))
	return line
}

// unanswered counts the findings of a family that await an answer.
func (b *meetingBuilder) unanswered(family *report.FamilyCount) figure {
	query := engine.Query{
		Report: view.ReportFilter{FoundIn: b.doc.Period, Family: string(family.Family), Unanswered: true},
	}
	counted := b.count(family.Unanswered, query)
	counted.Text = b.say("%s (%s)", family.Family.Title(), b.inCases(counted.Text, counted.N, len(family.UnansweredCases)))
	return counted
}

// isHome reports whether the district is the user's own.
func (b *meetingBuilder) isHome() bool { return b.district.District == b.home.District }

// heads reports whether the user heads a unit of their own district.
func (req *request) heads(unit view.Unit) bool { return deref(unit.Head) == req.user.Officer }

// overdueRow is an overdue case, with who holds it now and whose time it was.
type overdueRow struct {
	Delay            string // "Overdue by 2 days"
	URL, Name, Title string // Name is the applicant's, or else the number of the case
	Returns          int    // how often it was sent back
	Holder, Step     string
	Reminder         string // who has reminded the holder and when, or why nobody can
	Shares           []shareCell
	Move             *moveButton
}

// shareCell is a party's share of the lateness of a case. Only an officer has a URL.
type shareCell struct{ Title, URL, Percent string }

// The most overdue cases that the meeting shows, and the most shares of each.
const (
	maxOverdueRows = 5
	maxShareCells  = 2
)

// overdueRows returns the cases that have been overdue for longest.
func (b *meetingBuilder) overdueRows() ([]overdueRow, error) {
	// The overview lists the cases with a late step too, after the overdue ones.
	var ids []string
	for _, c := range firstN(b.doc.AnyOverdue, maxOverdueRows) {
		if !c.IsStepLate() {
			ids = append(ids, c.ID)
		}
	}
	if ids == nil { // a query without IDs would select every case
		return nil, nil
	}

	// The overview has neither the applicants nor what the user can do.
	query := engine.Query{IDs: ids, Applicants: true, Details: true}
	found, err := b.findCases(b.client.Within(b.district.District), query)
	if err != nil {
		return nil, err
	}

	// The rows keep the order of the overview, which also has the shares. Its cases that were not asked for above are
	// not in found, and get no row.
	var rows []overdueRow
	for _, overdue := range b.doc.AnyOverdue {
		if i := slices.IndexFunc(found.Cases, func(c view.ListedCase) bool { return c.ID == overdue.ID }); i >= 0 {
			rows = append(rows, b.overdueRow(&found.Cases[i], overdue.Shares))
		}
	}
	return rows, nil
}

func (b *meetingBuilder) overdueRow(c *view.ListedCase, shares []view.Share) overdueRow {
	listed := b.newCaseRow(c)
	holder := deref(c.Holder)
	// The holder is the other office that is doing the step, or else the officer, or else the unit of an unclaimed
	// case. The user's own name is not replaced by "Me", because the page is handed round.
	holderName := cmp.Or(deref(c.AtOffice()).Label, holder.OfficerLabel(), holder.UnitTitle, holder.Unit)

	row := overdueRow{
		Delay:    listed.Left,
		URL:      listed.URL,
		Name:     cmp.Or(listed.Applicant, listed.Number),
		Title:    shortTitle(c.Heading()),
		Returns:  deref(c.Latest.Handover).Return,
		Holder:   holderName,
		Step:     c.StateTitle,
		Reminder: b.reminder(c),
		Move:     b.followUpMove(c),
	}

	for _, share := range firstN(shares, maxShareCells) {
		row.Shares = append(row.Shares, b.shareCell(share))
	}
	return row
}

// reminder says who has reminded the holder of a case and when, or why nobody can. It returns "" otherwise.
func (b *meetingBuilder) reminder(c *view.ListedCase) string {
	// A request in the district itself is a case of its own, whose holder can be reminded.
	if office := c.AtOffice(); office != nil && deref(office.District) != b.district.District {
		return b.say("A reminder cannot be sent from here: call or write to that office.")
	}

	// A case has at most one reminder. Its other prompts are requests for explanations, which the row has no cell for.
	for _, prompt := range c.Prompts {
		if prompt.Kind == casefile.Reminded {
			return view.Capitalise(prompt.Message)
		}
	}
	return ""
}

func (b *meetingBuilder) shareCell(share view.Share) shareCell {
	cell := shareCell{Title: share.Party.Title, Percent: share.PercentText()}
	if share.Party.Officer == nil {
		return cell
	}

	// The share is on the page of its case too, but the officer's page needs the right to their work log.
	officer := *share.Party.Officer
	cell.Title = b.district.OfficerName(officer)
	if b.client.Within(b.district.District).Can(b.ctx(), auth.OpWorkLog, officer) == nil {
		cell.URL = officerURL(b.district.District, officer, b.doc.Period)
	}
	return cell
}

// followUpMove returns what the user can do about a late case, or nil. It offers no second reminder on one day.
func (b *meetingBuilder) followUpMove(c *view.ListedCase) *moveButton {
	isRemindedToday := slices.ContainsFunc(c.Prompts, func(p view.Prompt) bool {
		return p.Kind == casefile.Reminded && c.Calendar.DateOf(p.At) == c.Calendar.DateOf(b.doc.Until)
	})

	switch {
	case isPossible(c.Next, engine.AcceptAnswer):
		return &moveButton{Title: b.say("Read the answer"), FormURL: caseURL(c.Number)}
	case deref(c.Holder).Officer == nil && isPossible(c.Next, engine.Assign):
		return &moveButton{Title: b.say("Assign"), FormURL: formURL(c.Number, engine.Assign)}
	case isRemindedToday || !isPossible(c.Next, engine.Remind):
		return nil
	}
	return &moveButton{Title: b.say("Remind"), FormURL: formURL(c.Number, engine.Remind)}
}
