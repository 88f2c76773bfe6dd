package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

const (
	// maxDetailedProcedures is the largest number of procedures whose forecasts are given in full. For more procedures,
	// only the fees and legal time limits that change are given, so that the result fits a few screens.
	maxDetailedProcedures = 5
	// maxOtherDifferences limits how many differences in documents and steps a period lists.
	maxOtherDifferences = 5
)

// ForecastGroup describes what new cases get in a set of districts after a configuration change.
type ForecastGroup struct {
	Heading        string // as in "New cases in Xã 1, Xã 2"
	DistrictTitles []string
	Periods        []ForecastPeriod
}

// ForecastPeriod describes the version of one procedure from one date.
type ForecastPeriod struct {
	Heading string // as in "Permit, in force from 01/07/2026: version 2 instead of version 1"
	// Lines gives the fee, then the legal time limits, and then any other differences.
	Lines []string
}

// ForecastGroups describes effect.Forecasts in the given language, with one group for each set of districts. The
// procedures whose fee or legal time limit changes come first, and the districts in which nothing changes come last.
func ForecastGroups(effect admin.Effect, lang i18n.Lang) (groups []ForecastGroup) {
	p := NewPrinter(lang)
	forecasts := slices.Clone(effect.Forecasts)
	procedures := slices.Compact(mapSlice(forecasts, func(f admin.Forecast) string { return f.Procedure }))
	isBrief := len(procedures) > maxDetailedProcedures
	slices.SortStableFunc(forecasts, func(a, b admin.Forecast) int { return cmp.Compare(impactOf(b), impactOf(a)) })

	indexOf := map[string]int{}
	for _, forecast := range forecasts {
		key := strings.Join(forecast.Districts, " ")
		if _, isKnown := indexOf[key]; !isKnown {
			indexOf[key] = len(groups)
			heading := p.Tr("New cases in %s", p.places(forecast.DistrictTitles))
			groups = append(groups, ForecastGroup{Heading: heading, DistrictTitles: forecast.DistrictTitles})
		}
		group := &groups[indexOf[key]]
		group.Periods = append(group.Periods, p.forecastPeriods(forecast, isBrief)...)
	}
	return groups
}

// impact ranks a forecast by how much the change matters to applicants.
type impact int

const (
	changesNothing impact = iota
	changesVersion
	changesTerms // a fee or a legal time limit replaces another
)

func impactOf(forecast admin.Forecast) (highest impact) {
	for _, period := range forecast.Periods {
		is, was := period.Terms, period.Otherwise
		if is.Version == was.Version {
			continue
		}
		highest = changesVersion

		hasSameLimits := slices.EqualFunc(is.Limits, was.Limits, func(a, b view.ProcedureTimer) bool {
			return a.Budget.Equal(b.Budget)
		})
		if was.Version != 0 && (is.Fee != was.Fee || !hasSameLimits) {
			return changesTerms
		}
	}
	return highest
}

// forecastPeriods describes the periods of forecast. If isBrief is true, it leaves out the terms that do not change.
func (p *Printer) forecastPeriods(forecast admin.Forecast, isBrief bool) (periods []ForecastPeriod) {
	previous := 0
	for _, period := range forecast.Periods {
		is, was := period.Terms.Version, period.Otherwise.Version
		if is == was && is == previous { // the version neither changes on this date, nor differs from the old schedule
			continue
		}
		previous = is

		shown := ForecastPeriod{Heading: forecast.Title + ", " + p.periodHeading(period, forecast.Zone)}
		if is != 0 && (is != was || !isBrief) {
			shown.Lines = p.termLines(period, isBrief)
		}
		shown.Lines = append(shown.Lines, p.legalDateLines(period, forecast.Zone)...)
		periods = append(periods, shown)
	}
	return periods
}

// periodHeading says when period begins and which version new cases then get, as in "in force from now: version 2
// instead of version 1".
func (p *Printer) periodHeading(period admin.ForecastPeriod, zone calendar.Zone) string {
	from := p.Tr("from now")
	inForce := p.Tr("in force from now")
	if period.From != 0 {
		from = p.Tr("from %s", zone.FormatDate(period.From))
		inForce = p.Tr("in force from %s", zone.FormatDate(period.From))
	}

	is, was := period.Terms.Version, period.Otherwise.Version
	switch {
	case is == 0 && was == 0:
		return from + ": " + p.Tr("not in force, as already scheduled")
	case is == 0:
		return from + ": " + p.Tr("no new case is accepted, because version %d does not apply", was)
	case was == 0:
		return inForce + ": " + p.Tr("version %d", is)
	case is != was:
		return inForce + ": " + p.Tr("version %d instead of version %d", is, was)
	case period.From != 0:
		return from + ": " + p.Tr("version %d stays scheduled", is)
	}
	return from + ": " + p.Tr("version %d stays in force", is)
}

// termLines gives the fee and the legal time limits of period's version, followed by its other differences from the
// version that would otherwise run. A change is worded as in a [ProcedureDiff]. If isBrief is true, a fee or limit that
// stays the same is left out.
func (p *Printer) termLines(period admin.ForecastPeriod, isBrief bool) (lines []string) {
	is, was := period.Terms, period.Otherwise
	var rest []Difference
	if was.Version != 0 && was.Version != is.Version {
		rest = NewProcedureDiff(*was.Procedure, *is.Procedure, p.Lang).Differences
	}
	// The period already has a date, and legalDateLines says so if the legal date is another.
	rest = slices.DeleteFunc(rest, func(d Difference) bool { return d.Path == "legal.from" })

	add := func(path, label, value string, isNew bool) {
		if i := slices.IndexFunc(rest, func(d Difference) bool { return d.Path == path }); i >= 0 {
			lines = append(lines, DifferenceLine(rest[i], p.Lang))
			rest = slices.Delete(rest, i, i+1)
		} else if value != "" && (isNew || !isBrief) {
			lines = append(lines, label+": "+value)
		}
	}
	add("fee", p.Tr("fee"), is.Fee, was.Version == 0)
	for _, limit := range is.Limits {
		isNew := !slices.ContainsFunc(was.Limits, func(old view.ProcedureTimer) bool { return old.Name == limit.Name })
		add("timers."+limit.Name+".within", limit.Title.In(p.Lang), limit.Budget.In(p.Lang), isNew)
	}
	return append(lines, p.otherDifferenceLines(rest, isBrief)...)
}

// otherDifferenceLines lists every difference in how a time limit is counted. Unless isBrief is true, it then lists the
// first few differences in the documents and steps. It only counts the rest, such as a new legal basis.
func (p *Printer) otherDifferenceLines(differences []Difference, isBrief bool) []string {
	var ofTimers, ofWork []Difference
	for _, difference := range differences {
		part, _, _ := strings.Cut(difference.Path, ".")
		isWording := strings.HasSuffix(difference.Path, ".basis") || strings.HasSuffix(difference.Path, ".title")
		switch {
		case isWording:
		case part == "timers":
			ofTimers = append(ofTimers, difference)
		case !isBrief && (part == "documents" || part == "open" || part == "states"):
			ofWork = append(ofWork, difference)
		}
	}

	listed := slices.Concat(ofTimers, firstN(ofWork, maxOtherDifferences))
	if !isBrief && len(differences) == len(listed)+1 { // counting the last one would not save a line
		listed = differences
	}
	lines := mapSlice(listed, func(d Difference) string { return DifferenceLine(d, p.Lang) })
	if unlisted := len(differences) - len(listed); unlisted > 0 {
		lines = append(lines, p.Tr("%d other {difference|differences}", unlisted))
	}
	return lines
}

// legalDateLines returns a warning if the legal date of period's version passed before the version was adopted.
func (p *Printer) legalDateLines(period admin.ForecastPeriod, zone calendar.Zone) []string {
	if period.PassedLegalDate == 0 {
		return nil
	}
	count := 0
	for _, cases := range period.ReceivedSince {
		count += cases
	}
	date := zone.FormatDate(period.PassedLegalDate)
	if count == 0 {
		return []string{p.Tr("its legal date, %s, has passed; no case received since then is open under an earlier version", date)}
	}
	return []string{p.Tr("its legal date, %s, has passed; open cases received since then that keep an earlier version: %s",
		date, FormatCount(count))}
}
