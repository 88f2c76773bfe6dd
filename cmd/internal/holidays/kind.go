package holidays

import (
	"regexp"
	"slices"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// iCalendar has no property that marks a day off. Publishers label an event in its categories, or at the start of its
// description, as in "Observance - Christmas Eve is…".

// These patterns match text that has been normalised by [i18n.Fold].
var (
	observanceLabel = regexp.MustCompile(`observances?$|^(season|clockchange.*|optionalholiday|(ngay)?(le)?kyniem|gedenktag)$`)
	dayOffLabel     = regexp.MustCompile(`^(public|national|bank|federal)holiday|^(ngay)?nghi|dayoff`)
	workingLabel    = regexp.MustCompile(`working(day|saturday|sunday)|workday|lambu|lamviec|dilam`)
	labelEnd        = regexp.MustCompile(`\\[nN]|\\?[,;.(]| [-–] `)
)

var reasonObservance = i18n.T("it is an observance, not a day off")

// hasLabel reports whether the first category of event, or the first phrase of its description, matches label.
func hasLabel(event *ics.VEvent, label *regexp.Regexp) bool {
	return slices.ContainsFunc(event.GetProperties(ics.ComponentPropertyCategories), func(p *ics.IANAProperty) bool {
		first := labelEnd.Split(p.Value, 2)[0]
		return label.MatchString(i18n.Fold(first))
	})
}

// isWorkingDay reports whether event, which begins on start, is a day of the weekend that is worked in exchange for a
// day off. The day off itself often mentions that exchange too, but it falls on a weekday.
func isWorkingDay(event *ics.VEvent, start calendar.Date) bool {
	title := i18n.Fold(titleOf(event))
	isWeekend := start.Weekday() == time.Saturday || start.Weekday() == time.Sunday
	isNamedSo := workingLabel.MatchString(title) && !dayOffLabel.MatchString(title)
	return isWeekend && (isNamedSo || hasLabel(event, workingLabel))
}

// allDayFlag is the property by which Outlook marks an all-day event, which it writes with a time of day.
const allDayFlag = "X-MICROSOFT-CDO-ALLDAYEVENT"

// isAllDay reports whether event has no time of day, runs from one local midnight to another, or has Outlook's mark.
func isAllDay(event *ics.VEvent) bool {
	start, end := valueOf(event, ics.ComponentPropertyDtStart), valueOf(event, ics.ComponentPropertyDtEnd)
	spansMidnights := strings.HasSuffix(start, "T000000") && strings.HasSuffix(end, "T000000") && end > start
	return !strings.Contains(start, "T") || spansMidnights || valueOf(event, allDayFlag) == "TRUE"
}
