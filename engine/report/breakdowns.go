package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"
	"unique"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// periodSums holds the delay statistics for an overview's reporting period, summed by step and by party. A party is
// whoever time is charged to, such as a unit or an outside body.
type periodSums struct {
	steps   map[stepKey]attribution.Amounts
	parties map[unique.Handle[attribution.Party]]*partySum
}

// partySum totals the delay statistics of one party that can be blamed for delay, such as a unit or an outside body.
// The total includes time that was spent outside any step.
type partySum struct {
	party attribution.Party
	attribution.Amounts
	// district is the district whose cases involve the party. If there are several, it is the one that comes first in
	// the report.
	district string
}

// addBreakdowns fills in the parts of the overview that show where the cases' time went: the statistics of each unit,
// the time lost by each unit or outside body, and the slowest steps.
func (o *overview) addBreakdowns(ctx context.Context) error {
	sums := o.sumPeriod()
	if o.activity != nil { // only the overview of a single district knows the current assignees
		o.activity.addAssignees(sums)
	}

	if err := o.addParties(ctx, slices.SortedFunc(maps.Values(sums.parties), compareParties)); err != nil {
		return err
	}
	return o.addBottlenecks(ctx, sums)
}

// sumPeriod sums the daily totals that fall in the reporting period, by step and by party.
func (o *overview) sumPeriod() *periodSums {
	sums := &periodSums{
		steps:   map[stepKey]attribution.Amounts{},
		parties: map[unique.Handle[attribution.Party]]*partySum{},
	}

	lines := map[figureKey]attribution.Amounts{}
	for _, district := range o.districts {
		clear(lines)
		for _, total := range o.totals[district] {
			if !o.period.contains(total.day) {
				continue
			}
			for _, line := range total.lines {
				lines[line.Key] = lines[line.Key].Plus(line.Amounts)
			}
		}

		for key, amounts := range lines {
			// Each line of the statistics covers one party's time in a step, a whole step, or whole cases. The last
			// kind has neither a party nor a step, and is not needed here.
			switch {
			case key.Party != nobody:
				sums.addParty(district, key, amounts)
			case key.Step.Value().step != "":
				sums.steps[key.Step] = sums.steps[key.Step].Plus(amounts)
			}
		}
	}
	return sums
}

// addParty adds delay statistics to the total of one party, key.Party. A party is whoever the time is charged to, such
// as a unit or an outside body. The district parameter says whose cases the statistics come from.
func (s *periodSums) addParty(district string, key figureKey, amounts attribution.Amounts) {
	sum := s.parties[key.Party]
	if sum == nil {
		sum = &partySum{party: key.Party.Value(), district: district}
		s.parties[key.Party] = sum
	}

	sum.Amounts = sum.Plus(amounts)
}

// addParties fills in the overview's list of units ([City.Units]) and its list of who caused how much delay
// ([City.Lost]). sums holds the reporting period's totals for each party, such as a unit or an outside body. Both lists
// are sorted with the largest delay first.
func (o *overview) addParties(ctx context.Context, sums []*partySum) error {
	o.doc.Lost = []view.Charge{}
	o.doc.Units = []UnitCount{}

	for _, sum := range sums {
		var described view.Party
		var err error
		// Only units get a row in Units. Other parties, such as an outside body, can appear only in Lost.
		if sum.party.Unit == "" {
			described, err = o.describeOtherParty(ctx, sum.party, sum.district)
		} else {
			described, err = o.addUnit(ctx, sum)
		}
		if err != nil {
			return err
		}

		if sum.Overrun > 0 { // leave out a party that stayed within its limits
			o.doc.Lost = append(o.doc.Lost, view.Charge{Party: described, Seconds: seconds(sum.Overrun)})
		}
	}

	slices.SortStableFunc(o.doc.Units, func(a, b UnitCount) int { return compareSteps(a.Steps, b.Steps) })
	slices.SortStableFunc(o.doc.Lost, func(a, b view.Charge) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return nil
}

// compareParties orders delay totals by who the time is charged to, such as a unit or an outside body. The order does
// not depend on the reader's language.
func compareParties(x, y *partySum) int {
	a, b := &x.party, &y.party
	return cmp.Or(
		cmp.Compare(a.Unit, b.Unit),
		cmp.Compare(a.District, b.District),
		cmp.Compare(a.Kind, b.Kind),
		cmp.Compare(a.Agency.VI, b.Agency.VI),
		cmp.Compare(a.Agency.EN, b.Agency.EN),
	)
}

// addUnit appends a row with one unit's totals to [City.Units]. It also returns a description of the unit for use in
// [City.Lost]. Both use the title that the unit had at the end of the reporting period.
func (o *overview) addUnit(ctx context.Context, sum *partySum) (view.Party, error) {
	party := sum.party
	district, err := o.District(ctx, party.District)
	if err != nil {
		return view.Party{}, err
	}
	from, to := o.bounds(sum.district)
	end := to.Add(calendar.Tick)
	described := district.Party(party, end)

	unit := UnitCount{
		District:      party.District,
		Unit:          party.Unit,
		Title:         described.Title,
		FormerTitles:  otherTitles(district, party.Unit, described.Title, from, end),
		CurrentTitle:  changedTitle(district, party.Unit, described.Title),
		Steps:         stepsOf(sum.Amounts),
		DistrictTitle: o.described[sum.district].Title(),
	}
	// If the unit belongs to a district that was merged into this one, add that district's title, because both
	// districts may have units of the same name.
	if party.District != sum.district {
		unit.Title += ", " + district.Title()
	}
	o.doc.Units = append(o.doc.Units, unit)

	described.Title = o.doc.UnitLabel(unit).In(o.Lang)
	return described, nil
}

// describeOtherParty returns the display form of a party other than a unit, such as an outside body or the front desk
// of another district. A party is anyone who is responsible for part of the time that a case takes. foundIn is the
// district whose cases involve the party.
func (o *overview) describeOtherParty(
	ctx context.Context, party attribution.Party, foundIn string,
) (view.Party, error) {
	described := o.described[foundIn].Party(party, o.At)
	if party.District == "" {
		return described, nil
	}

	// The party is another district's desk. Look up the title separately, because that district may be outside the
	// overview, or unavailable.
	titles, err := o.TitlesElsewhere(ctx, []string{party.District}, nil)
	if err != nil {
		return view.Party{}, err
	}
	described.Title += " (" + titles[party.District] + ")"
	return described, nil
}

// otherTitles returns the other titles that a unit had during a period, earliest first. It leaves out the given title,
// which the caller already shows. Reports list these titles so that renaming a unit cannot make its figures look like
// another unit's.
func otherTitles(d *presenter.District, id, title string, from, until time.Time) []string {
	titles := []string{}
	for _, inForce := range viewsDuring(d.ConfigLog.Timeline, store.TimeRange{From: from, Until: until}) {
		unit := inForce.Unit(id)
		if unit == nil {
			continue
		}
		if then := unit.Title.In(d.Lang); then != title && !slices.Contains(titles, then) {
			titles = append(titles, then)
		}
	}
	return titles
}

// viewsDuring returns snapshots of a district's organisation: one at the start of period, and one after each change
// during period.
func viewsDuring(org *organisation.Timeline, period store.TimeRange) []*organisation.View {
	views := []*organisation.View{org.At(period.From)}
	for at := org.NextChange(period.From); !at.IsZero() && at.Before(period.Until); at = org.NextChange(at) {
		at = at.Add(calendar.Tick) // a change takes effect just after its timestamp
		views = append(views, org.At(at))
	}
	return views
}
