package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"
	"unique"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// periodSums adds up the accounts of the cases that count in the period of an overview.
type periodSums struct {
	steps   map[stepKey]attribution.Amounts
	parties map[unique.Handle[attribution.Party]]*partySum
	// largest has, for each step, the district with the most excess in it. Of equal ones it has the first.
	largest map[stepKey]districtOverrun
}

// districtOverrun is the excess of one district in a step.
type districtOverrun struct {
	district string
	overrun  time.Duration
}

// partySum is what one party has in all steps and gaps together.
type partySum struct {
	party attribution.Party
	attribution.Amounts
	// district is that of the overview in whose cases the party first appeared.
	district string
}

// addBreakdowns adds what comes from the accounts of the cases: the units, the time lost and the bottlenecks.
func (o *overview) addBreakdowns(ctx context.Context) error {
	sums := o.sumPeriod()
	if o.activity != nil { // only the overview of a single district has read who holds its cases
		o.activity.addAssignees(sums)
	}

	if err := o.addParties(ctx, slices.SortedFunc(maps.Values(sums.parties), compareParties)); err != nil {
		return err
	}
	return o.addBottlenecks(ctx, sums)
}

// sumPeriod adds up the totals of the period.
func (o *overview) sumPeriod() *periodSums {
	sums := &periodSums{
		steps:   map[stepKey]attribution.Amounts{},
		parties: map[unique.Handle[attribution.Party]]*partySum{},
		largest: map[stepKey]districtOverrun{},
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
			// There are three kinds of lines, which [account.Figure] describes: those of a party, those of a step with
			// all its parties together, and those of whole cases, which no figure here needs.
			switch {
			case key.Party != nobody:
				sums.addParty(district, key, amounts)
			case key.Step.Value().step != "":
				sums.addStep(district, key.Step, amounts)
			}
		}
	}
	return sums
}

// addStep adds all that a district has in one step.
func (s *periodSums) addStep(district string, step stepKey, amounts attribution.Amounts) {
	s.steps[step] = s.steps[step].Plus(amounts)
	if amounts.Overrun > s.largest[step].overrun {
		s.largest[step] = districtOverrun{district: district, overrun: amounts.Overrun}
	}
}

// addParty adds what a party has in one step of a district's cases.
func (s *periodSums) addParty(district string, key figureKey, amounts attribution.Amounts) {
	sum := s.parties[key.Party]
	if sum == nil {
		sum = &partySum{party: key.Party.Value(), district: district}
		s.parties[key.Party] = sum
	}

	sum.Amounts = sum.Plus(amounts)
}

// addParties adds the time that each party has lost, and the units.
func (o *overview) addParties(ctx context.Context, sums []*partySum) error {
	o.doc.Lost = []view.Charge{}
	o.doc.Units = []UnitCount{}

	for _, sum := range sums {
		var described view.Party
		var err error
		// Time is also charged to parties without a unit, such as an outside body, an excused cause or another
		// district's desk. They are left out of the list of units.
		if sum.party.Unit == "" {
			described, err = o.describeOtherParty(ctx, sum.party, sum.district)
		} else {
			described, err = o.addUnit(ctx, sum)
		}
		if err != nil {
			return err
		}

		if sum.Overrun > 0 { // a unit that has kept within its limits has a sum too
			o.doc.Lost = append(o.doc.Lost, view.Charge{Party: described, Seconds: seconds(sum.Overrun)})
		}
	}

	slices.SortStableFunc(o.doc.Units, func(a, b UnitCount) int { return compareSteps(a.Steps, b.Steps) })
	slices.SortStableFunc(o.doc.Lost, func(a, b view.Charge) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return nil
}

// compareParties gives parties an order that does not depend on the reader's language.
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

// addUnit adds a unit, and returns it as a party. Both have its title at the end of the period.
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
	// The unit of a predecessor is shown with that district's title, since merged districts may use the same names.
	if party.District != sum.district {
		unit.Title += ", " + district.Title()
	}
	o.doc.Units = append(o.doc.Units, unit)

	described.Title = o.doc.UnitLabel(unit).In(o.Lang)
	return described, nil
}

// describeOtherParty describes a party that is no unit of the overview's districts.
func (o *overview) describeOtherParty(ctx context.Context, party attribution.Party, foundIn string) (view.Party, error) {
	described := o.described[foundIn].Party(party, o.At)
	if party.District == "" {
		return described, nil
	}

	// It is the desk of another district, which need not be in the overview, nor answer.
	titles, err := o.TitlesElsewhere(ctx, []string{party.District}, nil)
	if err != nil {
		return view.Party{}, err
	}
	described.Title += " (" + titles[party.District] + ")"
	return described, nil
}

// otherTitles returns the titles that a unit had between two instants besides a given one, the earliest first. A unit
// that takes another's title cannot then pass its figures on to it unnoticed.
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

// viewsDuring returns an organisation as it was at the start of a period, and after each change in it.
func viewsDuring(org *organisation.Timeline, period store.TimeRange) []*organisation.View {
	views := []*organisation.View{org.At(period.From)}
	for at := org.NextChange(period.From); !at.IsZero() && at.Before(period.Until); at = org.NextChange(at) {
		at = at.Add(calendar.Tick) // a record takes effect after its own instant
		views = append(views, org.At(at))
	}
	return views
}
