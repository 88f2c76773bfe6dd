package report

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

const (
	// maxBottlenecks is the most steps that [City.Bottlenecks] lists.
	maxBottlenecks = 10
	// baselineMonths is how many months before the period a bottleneck is compared with.
	baselineMonths = 5
)

// Bottleneck is a step of a procedure in which the cases of the period went beyond their time, in any district of the
// overview. A wait for requests is not one, because the steps of the requests count instead.
type Bottleneck struct {
	Procedure string `json:"procedure"` // the name of the procedure
	Step      string `json:"step"`      // the name of the state
	StepFigures
	// Verdict compares the share of cases over the limit with that of the five months before the period.
	Verdict Verdict `json:"verdict"`
	// Months has the figures of the step in the same six months as the overview's trend.
	Months []StepMonth `json:"months"`

	// ProcedureTitle and Title name the procedure and the step in the reader's language.
	ProcedureTitle, Title string `json:"-"`
	// Agency is the outside body that the step waits for, or "".
	Agency string `json:"-"`
	// Allowance is the published time of the step. It is "" if there is none, or if it depends on the case.
	Allowance string `json:"-"`
}

// StepFigures add up one step of the cases that count in a period. [Steps] says which those are.
type StepFigures struct {
	Cases int `json:"cases"` // the number of cases that went through the step
	Over  int `json:"over"`  // how many of them took longer in it than they were allowed
	// ExcessSeconds is the working time beyond the allowance in all of them, whoever is charged with it.
	ExcessSeconds int64 `json:"excess_seconds"`
}

// StepMonth has the figures of a step in one month.
type StepMonth struct {
	Month view.Period `json:"month"` // the month, such as "2026-11"
	StepFigures
}

// Trend returns the verdict in words.
func (b Bottleneck) Trend() i18n.Text {
	switch b.Verdict {
	case Worse:
		return i18n.T("trend::worsening")
	case Better:
		return i18n.T("trend::improving")
	case AsExpected:
		return i18n.T("trend::as before")
	}
	return b.Verdict.Title()
}

func stepFiguresOf(sum account.Amounts) StepFigures {
	return StepFigures{Cases: int(sum.Count), Over: int(sum.Over / account.Whole), ExcessSeconds: seconds(sum.Excess)}
}

// addBottlenecks adds the steps with the most excess in the period. figures must reach back to the baseline.
func (o *overview) addBottlenecks(ctx context.Context, ofPeriod map[stepKey]account.Amounts, figures figureSums) error {
	steps := slowestSteps(ofPeriod)
	byMonth := o.monthsOfSteps(steps, figures)
	first, _, _ := o.doc.Period.Dates() // addResults has checked it

	o.doc.Bottlenecks = make([]Bottleneck, len(steps))
	for i, step := range steps {
		var before account.Amounts
		for back := 1; back <= baselineMonths; back++ {
			before = before.Plus(byMonth[monthBefore(first, back)][i])
		}

		bottleneck := &o.doc.Bottlenecks[i]
		*bottleneck = Bottleneck{
			Procedure:   step.Value().procedure,
			Step:        step.Value().step,
			StepFigures: stepFiguresOf(ofPeriod[step]),
			Verdict:     judgeTrend(sampleOf(step, ofPeriod[step]), sampleOf(step, before)),
			Months: mapSlice(o.doc.Trend, func(m MonthCount) StepMonth {
				return StepMonth{Month: m.Month, StepFigures: stepFiguresOf(byMonth[m.Month][i])}
			}),
		}
		if err := o.describeStep(ctx, bottleneck); err != nil {
			return err
		}
	}
	return nil
}

// slowestSteps returns the steps with the most excess, the slowest first.
func slowestSteps(all map[stepKey]account.Amounts) []stepKey {
	steps := slices.DeleteFunc(slices.Collect(maps.Keys(all)), func(step stepKey) bool { return all[step].Excess == 0 })
	slices.SortFunc(steps, func(a, b stepKey) int {
		byExcess := cmp.Compare(all[b].Excess, all[a].Excess)
		x, y := a.Value(), b.Value()
		return cmp.Or(byExcess, cmp.Compare(x.procedure, y.procedure), cmp.Compare(x.step, y.step))
	})
	return steps[:min(len(steps), maxBottlenecks)]
}

// monthsOfSteps adds up the lines of some steps over all districts. A month has the amounts in the order of the steps.
func (o *overview) monthsOfSteps(steps []stepKey, figures figureSums) map[view.Period][maxBottlenecks]account.Amounts {
	byMonth := map[view.Period][maxBottlenecks]account.Amounts{}
	for part := range figures {
		sums := byMonth[part.month]
		for line := range figures.of(part.district, part.month) {
			if line.Key.Party != nobody {
				continue
			}
			if i := slices.Index(steps, line.Key.Step); i >= 0 {
				sums[i] = sums[i].Plus(line.Amounts)
			}
		}
		byMonth[part.month] = sums
	}
	return byMonth
}

// describeStep adds the titles of a bottleneck. They are its names if versionWithStep finds no version with the step.
func (o *overview) describeStep(ctx context.Context, b *Bottleneck) error {
	b.ProcedureTitle = b.Procedure
	b.Title = b.Step

	machine, err := o.versionWithStep(ctx, b.Procedure, b.Step)
	if errors.Is(err, errs.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}

	state := machine.State(b.Step)
	b.ProcedureTitle = machine.Title.In(o.Lang)
	b.Title = state.Title.In(o.Lang)
	b.Agency = state.Agency.In(o.Lang)
	if limits := state.Within.Limits; len(limits) == 1 { // of several limits, the one that applies depends on the case
		b.Allowance = limits[0].Limit.Text().In(o.Lang)
	}
	return nil
}

// versionWithStep returns the latest version of a procedure that has a step, but none later than the districts run. It
// returns an ErrNotFound if there is none, or if it first comes to a version that the store lacks.
func (o *overview) versionWithStep(ctx context.Context, name, step string) (*procedure.Machine, error) {
	version := 0 // if no district runs the procedure any more, this asks for its highest version
	for _, district := range o.described {
		version = max(version, district.Organisation().Version(name))
	}

	for {
		published, err := o.Districts.Procedure(ctx, name, version)
		if err != nil {
			return nil, err
		}
		if published.Machine.State(step) != nil {
			return published.Machine, nil
		}

		// The figures may come from cases of an older version, whose step has since been dropped. The search must stop
		// before version 0, which would ask for the highest version again.
		version = published.Machine.Version - 1
		if version == 0 {
			return nil, errs.ErrNotFound
		}
	}
}

// monthBefore returns the month that is a number of months before that of a day.
func monthBefore(day calendar.Date, months int) view.Period {
	year, month, _ := day.Civil()
	return view.MonthOf(calendar.DateOf(year, month-time.Month(months), 1))
}
