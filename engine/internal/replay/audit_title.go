package replay

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// givenTitle is a title that a unit got at some time.
type givenTitle struct {
	unit  string
	title i18n.Text
	at    time.Time
}

// reportTitles adds the records by which a unit took a title that another unit had, or once had. Figures follow a
// unit's id, but people read its title, so two units that swap their titles seem to have swapped their figures.
func (a *audit) reportTitles() {
	var given []givenTitle
	for i := range a.records {
		rec := &a.records[i]
		if rec.Kind != string(organisation.UnitFact) {
			continue
		}

		// A record takes effect after its own instant.
		before := a.state.Timeline.At(rec.At).Unit(rec.Key)
		org := a.state.Timeline.At(rec.At.Add(calendar.Tick))
		unit := org.Unit(rec.Key)

		// unit is nil if the record has removed it. After a merger the units are those of the new district, whose own
		// register is examined for their titles.
		if unit == nil || org.ContinuedBy() != "" {
			continue
		}
		if before != nil && before.Title == unit.Title { // the record changed something else, such as its officers
			continue
		}

		// Units that get the same title together, such as the desks of two offices, take it from nobody.
		for _, earlier := range slices.Backward(given) {
			if earlier.unit != unit.ID && earlier.at.Before(rec.At) && isSameTitle(earlier.title, unit.Title) {
				what := i18n.T("gave the unit «%s» the title «%v», which the unit «%s» had", unit.ID, unit.Title, earlier.unit)
				a.reportRecord(auditview.CheckTitle, rec, &tally{}, what)
				break
			}
		}
		given = append(given, givenTitle{unit: unit.ID, title: unit.Title, at: rec.At})
	}
}

// isSameTitle reports whether a reader of either language would take two titles for the same.
func isSameTitle(a, b i18n.Text) bool {
	readsAlike := func(a, b string) bool {
		return a != "" && slices.EqualFunc(strings.Fields(a), strings.Fields(b), strings.EqualFold)
	}
	return readsAlike(a.VI, b.VI) || readsAlike(a.EN, b.EN)
}
