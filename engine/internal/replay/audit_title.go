package replay

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// givenTitle records that a unit was given a title at a certain time.
type givenTitle struct {
	unit  string
	title i18n.Text
	at    time.Time
}

// reportTitles adds a finding to the audit report for each configuration change that gave a unit the current or former
// title of another unit. Statistics are kept by unit ID, but people read the title. Two units that swap their titles
// would therefore seem to have swapped their statistics.
func (a *audit) reportTitles() {
	var given []givenTitle
	for i := range a.records {
		rec := &a.records[i]
		if rec.Kind != string(organisation.UnitFact) {
			continue
		}

		// A record takes effect just after its own time, so rec.At gives the unit as it was before the change.
		before := a.state.Timeline.At(rec.At).Unit(rec.Key)
		org := a.state.Timeline.At(rec.At.Add(calendar.Tick))
		unit := org.Unit(rec.Key)

		// unit is nil if the record removed it. If the district has been merged into another, the units belong to the
		// new district, and their titles are checked in that district's configuration log.
		if unit == nil || org.ContinuedBy() != "" {
			continue
		}
		// Skip a record that changed something other than the title, such as the unit's officers.
		if before != nil && before.Title == unit.Title {
			continue
		}

		// Require a strictly earlier time, because units may be given the same title together, such as the desks of two
		// offices.
		for _, earlier := range slices.Backward(given) {
			if earlier.unit != unit.ID && earlier.at.Before(rec.At) && isSameTitle(earlier.title, unit.Title) {
				what := i18n.T("gave the unit “%s” the title “%v”, which had earlier been given to the unit “%s”", unit.ID, unit.Title, earlier.unit)
				a.reportRecord(auditview.CheckTitle, rec, &tally{}, what)
				break
			}
		}
		given = append(given, givenTitle{unit: unit.ID, title: unit.Title, at: rec.At})
	}
}

// isSameTitle reports whether two titles are equal in Vietnamese or in English, ignoring letter case and the amount of
// white space. An empty text matches nothing.
func isSameTitle(a, b i18n.Text) bool {
	readsAlike := func(a, b string) bool {
		return a != "" && slices.EqualFunc(strings.Fields(a), strings.Fields(b), strings.EqualFold)
	}
	return readsAlike(a.VI, b.VI) || readsAlike(a.EN, b.EN)
}
