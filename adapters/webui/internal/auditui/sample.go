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

// auditedPeriod returns the first and last day of the period from which cases are sampled, as given by the URL
// parameters "from" and "to". They default to the URL's "period" or, without one, to the current month until today. If
// only the last day is given, the first day is the start of its month.
func auditedPeriod(req *ui.Request) (from, to calendar.Date, err error) {
	from, to, hasPeriod := view.Period(req.R.URL.Query().Get("period")).Dates()
	if !hasPeriod {
		to = req.Cal.DateOf(req.Now)
	}
	if to, err = dateParam(req, "to", to); err != nil {
		return 0, 0, err
	}
	if !hasPeriod {
		from, _, _ = view.MonthOf(to).Dates()
	}
	if from, err = dateParam(req, "from", from); err != nil {
		return 0, 0, err
	}

	if to < from {
		zone := req.Cal.Zone()
		return 0, 0, ui.BadRequest(nil, "the period ends on %s, before it begins on %s; correct one of the dates",
			zone.FormatDate(to), zone.FormatDate(from))
	}
	return from, to, nil
}

// dateParam parses the named URL parameter as a date. It returns fallback if the parameter is missing or empty.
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

// ShowSample serves a random sample of the cases that a district opened in a period, for an auditor to check by hand.
// The URL parameter "sample" is the number of cases, and "seed" makes the sample reproducible.
func ShowSample(req *ui.Request) error {
	district, err := auditedDistrict(req)
	if err != nil {
		return err
	}

	params := req.R.URL.Query()
	size, _ := strconv.Atoi(params.Get("sample")) // invalid text gives 0, which the engine rejects
	sample := view.Sampling{Seed: params.Get("seed"), Size: min(size, maxSample)}
	// With "entries=500", only the first 500 entries of the district's log count, so later activity cannot change the
	// sample. An auditor copies the number from a signed checkpoint of that log.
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
	lastDay := zone.Format(query.Opened.Until.Add(-calendar.Tick), "{date}") // Until is exclusive
	page := caselist.Page{Layout: req.NewLayout(req.Tr("A sample of cases"), "/audit")}
	for i := range found.Cases {
		page.Rows = append(page.Rows, caselist.NewRow(req, &found.Cases[i]))
	}
	page.Count = req.Tr("%d {case|cases}", len(page.Rows))
	page.Heading = req.Tr("%s; only cases opened from %s to %s",
		found.Sample.Message().In(req.Lang), firstDay, lastDay)
	return req.Render(http.StatusOK, "caselist/list.html", page)
}

// maxSample is the maximum number of cases in a sample.
const maxSample = 500
