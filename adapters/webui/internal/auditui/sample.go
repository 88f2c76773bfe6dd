package auditui

import (
	"net/http"
	"strconv"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// auditedPeriod returns the first and the last day of the period in the URL. By default it ends today, and begins with
// the month in which it ends.
func auditedPeriod(req *ui.Request) (from, to calendar.Date, err error) {
	to, err = dateParam(req, "to", req.Cal.DateOf(req.Now))
	if err != nil {
		return 0, 0, err
	}
	first, _, _ := view.MonthOf(to).Dates()
	from, err = dateParam(req, "from", first)
	return from, to, err
}

// dateParam returns the date in a parameter of the URL, or fallback if the parameter is empty.
func dateParam(req *ui.Request, name string, fallback calendar.Date) (calendar.Date, error) {
	text := req.R.URL.Query().Get(name)
	if text == "" {
		return fallback, nil
	}
	day, ok := req.Cal.Zone().ParseDate(text)
	if !ok {
		return 0, ui.BadDate(text)
	}
	return day, nil
}

// ShowSample draws a sample of the cases that a district opened in a period.
func ShowSample(req *ui.Request) error {
	district, err := auditedDistrict(req)
	if err != nil {
		return err
	}

	params := req.R.URL.Query()
	size, _ := strconv.Atoi(params.Get("sample")) // text that is no number gives 0, which the engine refuses
	sample := view.Sampling{Seed: params.Get("seed"), Size: min(size, maxSample)}
	// "entries" is a length of the district's log, as a seal states it. The draw reads only the entries up to there, so
	// that later entries do not change the sample.
	if entries := params.Get("entries"); entries != "" {
		if sample.UpTo, err = view.ParsePositions(district + ":" + entries); err != nil {
			return err
		}
	}

	from, to, err := auditedPeriod(req)
	if err != nil {
		return err
	}
	zone, err := req.Engine.Zone(req.Ctx(), district)
	if err != nil {
		return err
	}
	query := view.Query{Report: view.ReportFilter{Sample: &sample}}
	dates := engine.DateFilters{OpenedFrom: from.String(), OpenedUntil: to.String()}
	if err := dates.Apply(&query, zone); err != nil {
		return err
	}

	found, err := caselist.FindCases(req, req.Client.InDistrict(district), query)
	if err != nil {
		return err
	}

	firstDay := zone.Format(query.Opened.From, "{date}")
	lastDay := zone.Format(query.Opened.Until.Add(-calendar.Tick), "{date}") // Until is not part of the range
	page := caselist.Page{Layout: req.NewLayout(req.Tr("A sample of cases"), "/audit")}
	for i := range found.Cases {
		page.Rows = append(page.Rows, caselist.NewRow(req, &found.Cases[i]))
	}
	page.Count = req.Tr("%d {case|cases}", len(page.Rows))
	page.Heading = req.Tr("%s; only cases opened from %s to %s",
		found.Sample.Message().In(req.Lang), firstDay, lastDay)
	return req.Render(http.StatusOK, "caselist/list.html", page)
}

// maxSample is the largest sample that a page shows.
const maxSample = 500
