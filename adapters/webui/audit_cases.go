package webui

import (
	"net/http"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// inspectionPage lists the cases with a finding, or that went round between two units.
type inspectionPage struct {
	layout
	Heading  string
	Rows     []caseRow
	TableURL string
}

// auditedPeriod returns the first and the last day of the period in the URL. By default it ends today, and begins with
// the month in which it ends.
func (req *request) auditedPeriod() (from, to calendar.Date, err error) {
	to, err = req.dateParam("to", req.cal.DateOf(req.now))
	if err != nil {
		return 0, 0, err
	}
	first, _, _ := view.MonthOf(to).Dates()
	from, err = req.dateParam("from", first)
	return from, to, err
}

// dateParam returns the date in a parameter of the URL, or fallback if the parameter is empty.
func (req *request) dateParam(name string, fallback calendar.Date) (calendar.Date, error) {
	text := req.r.URL.Query().Get(name)
	if text == "" {
		return fallback, nil
	}
	day, ok := req.cal.Zone().ParseDate(text)
	if !ok {
		return 0, badDate(text)
	}
	return day, nil
}

// showInspection lists the cases of a district that had one kind of finding in a period, or went round between two
// units. It sends a page or, for ?format=csv, a CSV file.
func (req *request) showInspection() error {
	district, err := req.auditedDistrict()
	if err != nil {
		return err
	}
	from, to, err := req.auditedPeriod()
	if err != nil {
		return err
	}

	params := req.r.URL.Query()
	doc, err := report.For(req.client.Within(district)).Inspect(req.ctx(), report.InspectionQuery{
		Finding: params.Get("finding"),
		Between: [2]string{params.Get("between"), params.Get("and")},
		From:    from.String(),
		To:      to.String(),
	})
	if err != nil {
		return err
	}
	req.noteDamaged(doc.AsOf.Damaged)

	if params.Get("format") == "csv" {
		req.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		req.w.Header().Set("Content-Disposition", `attachment; filename="`+doc.District+`.csv"`)
		return render.InspectionCSV(req.w, doc, req.lang)
	}

	params.Set("format", "csv")
	page := inspectionPage{
		layout:   req.newLayout(doc.Title, "/audit"),
		Heading:  doc.Heading().In(req.lang),
		TableURL: buildURL(req.r.URL.Path, params),
	}
	for i := range doc.Cases {
		c := &doc.Cases[i]
		page.Rows = append(page.Rows, caseRow{
			URL:    caseURL(c.CaseNumber),
			Number: c.CaseNumber,
			Title:  c.ProcedureTitle,
			Duty:   c.Message,
			Left:   doc.Zone.Format(c.To, "{date}"),
		})
	}
	return req.render(http.StatusOK, "audit_cases.html", page)
}

// showSample draws a sample of the cases that a district opened in a period.
func (req *request) showSample() error {
	district, err := req.auditedDistrict()
	if err != nil {
		return err
	}

	params := req.r.URL.Query()
	size, _ := strconv.Atoi(params.Get("sample")) // text that is no number gives 0, which the engine refuses
	sample := view.Sampling{Seed: params.Get("seed"), Size: min(size, maxSample)}
	// "entries" is a length of the district's log, as a seal states it. The draw reads only the entries up to there, so
	// that later entries do not change the sample.
	if entries := params.Get("entries"); entries != "" {
		if sample.UpTo, err = view.ParsePositions(district + ":" + entries); err != nil {
			return err
		}
	}

	from, to, err := req.auditedPeriod()
	if err != nil {
		return err
	}
	zone, err := req.engine.Zone(req.ctx(), district)
	if err != nil {
		return err
	}
	query := engine.Query{Report: view.ReportFilter{Sample: &sample}}
	dates := engine.DateFilters{OpenedFrom: from.String(), OpenedUntil: to.String()}
	if err := dates.Apply(&query, zone); err != nil {
		return err
	}

	found, err := req.findCases(req.client.Within(district), query)
	if err != nil {
		return err
	}

	firstDay := zone.Format(query.Opened.From, "{date}")
	lastDay := zone.Format(query.Opened.Until.Add(-calendar.Tick), "{date}") // Until is not part of the range
	page := listPage{layout: req.newLayout(req.say("A sample of cases"), "/audit")}
	for i := range found.Cases {
		page.Rows = append(page.Rows, req.newCaseRow(&found.Cases[i]))
	}
	page.Count = req.say("%d {case|cases}", len(page.Rows))
	page.Heading = req.say("%s; only cases opened from %s to %s",
		found.Sample.Message().In(req.lang), firstDay, lastDay)
	return req.render(http.StatusOK, "case_list.html", page)
}

// maxSample is the largest sample that a page shows.
const maxSample = 500
