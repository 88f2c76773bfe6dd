package webui

import (
	"net/url"
	"strconv"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// periodMenu chooses the period of the overview, an officer's page or a process map.
type periodMenu struct {
	Title string // of the period shown
	Links []navTab
}

// newPeriodMenu returns links to the same page for some recent weeks, months, quarters and years.
func (req *request) newPeriodMenu(shown view.Period) periodMenu {
	menu := periodMenu{Title: view.Capitalise(shown.Title().In(req.lang))}
	add := func(period view.Period, title string) {
		link := navTab{Title: title, URL: req.urlWith("period", string(period)), Current: period == shown}
		menu.Links = append(menu.Links, link)
		if link.Current { // "Last 4 weeks" says more than the numbers of those weeks
			menu.Title = title
		}
	}

	today := req.cal.DateOf(req.now)
	add(view.WeekOf(today), req.say("This week"))
	add(view.WeekOf(today-7), req.say("Last week"))
	for _, weeks := range []view.Period{view.DefaultPeriod(today), view.WeeksUntil(today, chartWeeks)} {
		add(weeks, req.say("Last %d weeks", len(weeks.Weeks())))
	}

	var longer []view.Period
	year, month, _ := today.Civil()
	for back := range time.Month(12) {
		longer = append(longer, view.MonthOf(calendar.DateOf(year, month-back, 1)))
	}
	for back := range time.Month(4) {
		longer = append(longer, view.QuarterOf(calendar.DateOf(year, month-3*back, 1)))
	}
	longer = append(longer, view.Period(strconv.Itoa(year)), view.Period(strconv.Itoa(year-1)))
	for _, period := range longer {
		add(period, view.Capitalise(period.Title().In(req.lang)))
	}
	return menu
}

// chosenPeriod returns the period that the URL of a report or of a list names, or "" if it names no valid one.
func (req *request) chosenPeriod() view.Period {
	params := req.r.URL.Query()
	for _, name := range append([]string{"period"}, periodNames...) {
		period := view.Period(params.Get(name))
		if _, _, isValid := period.Dates(); isValid {
			return period
		}
	}
	return ""
}

// urlWith returns the address of the same page with another value of one parameter.
func (req *request) urlWith(name, value string) string {
	query := req.r.URL.Query()
	query.Set(name, value)
	return web.WithQuery(req.r, query)
}

// periodURL returns the address of a page for a period, and for a district unless that is "".
func periodURL(path, district string, period view.Period) string {
	query := url.Values{"period": {string(period)}}
	if district != "" {
		query.Set("district", district)
	}
	return buildURL(path, query)
}
