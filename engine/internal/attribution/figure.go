package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Whole represents one whole case or step in the fractional fields of [Amounts]. Fractions are stored as integer
// millionths, so that sums are exact and independent of order.
const Whole = 1_000_000

// Figure is one line of the delay statistics that reports add up across cases. An overrun is time used beyond a step's
// time budget. What a line describes depends on which of Step and Party are set:
//
//   - With neither set, it describes whole cases. Count is the number of cases included in comparisons between
//     districts. Over counts the late cases, but only by the fraction of each delay that the district itself caused and
//     that was not excused.
//   - With only Step set, it describes that step. Count is the number of cases that went through it, Over counts those
//     with an overrun there, and Overrun is the total overrun.
//   - With Party set, it describes that party's time in the step. Officers are merged into their units, and Step is ""
//     for time outside any step. Overrun is the time charged to the party. For a unit, Count is how often it worked on
//     the step, counted once per [Row]. Over adds up the unit's fraction of each row's overrun.
type Figure struct {
	Step  string
	Party Party
	Amounts
}

// Amounts holds the counts and times of one line of the delay statistics. Their meaning depends on the line; see
// [Figure].
type Amounts struct {
	Count int64
	// Over counts the late cases or steps. Over and Excused can include fractions, so they are in millionths; see
	// [Whole].
	Over int64
	// Excused sums the fractions of late cases' delay that were excused or caused by an outside body. Refused counts
	// the refused, withdrawn and transferred cases. Both are set only in a Figure that describes whole cases.
	Excused, Refused int64
	Overrun          time.Duration
}

// Plus returns the sum of two amounts.
func (a Amounts) Plus(b Amounts) Amounts {
	return Amounts{
		Count:   a.Count + b.Count,
		Over:    a.Over + b.Over,
		Excused: a.Excused + b.Excused,
		Refused: a.Refused + b.Refused,
		Overrun: a.Overrun + b.Overrun,
	}
}

// countedAdviceEdition is the first version of the engine's rules under which optional requests for another office's
// opinion count in statistics. Under earlier versions, the officer who asked could set a due date that no office could
// meet.
const countedAdviceEdition = 6

// CountsOn returns the day under which the case appears in statistics. For a late case, this is the first due date that
// it missed, so that leaving the case open cannot hide the delay. Otherwise it is the day of the result or ending.
//
// It returns 0 if the case is still in progress and on time. It also returns 0 for a request for an optional opinion
// that was opened under old rules, which let the asker set an impossible due date.
func (a *Breakdown) CountsOn() calendar.Date {
	h := a.history
	isAdvisory := h.Machine != nil && h.Machine.IsAdvisory() // a case read from another system's log has no machine
	switch {
	case isAdvisory && h.Entries[0].Rules < countedAdviceEdition:
		return 0
	case a.IsLate():
		return h.Calendar.DueDate(a.Missed[0].Due)
	case !h.Resolved.IsZero():
		return h.Calendar.DateOf(h.Resolved)
	}
	return 0
}

// IsInRate reports whether the case is included in the on-time rate. It must be an application that had a due date and
// is now either late or resolved.
//
// Requests between offices are excluded, because many quick answers would inflate the rate. A case that was transferred
// elsewhere before its due date is also excluded.
func (a *Breakdown) IsInRate() bool {
	c := a.history.Case
	if !c.CountsAsApplication() || a.CountsOn() == 0 {
		return false
	}
	hadDueDate := slices.ContainsFunc(c.Timers, func(t sla.Timer) bool { return !t.FirstDue.IsZero() })
	return a.IsLate() || (hadDueDate && c.Outcome != procedure.Transferred)
}

// Figures returns the case's contribution to the delay statistics for the day given by [Breakdown.CountsOn]. It is
// based on [Breakdown.ReportedRows], but omits waits for requests (child cases), because each request has figures of
// its own.
//
// The caller must skip confidential cases, and voided cases that are excluded from statistics.
func (a *Breakdown) Figures() []Figure {
	var all figures
	if a.isCompared() {
		all.add("", Party{}, a.caseAmounts())
	}

	for _, row := range a.ReportedRows() {
		if !row.IsAsked() {
			all.addStep(row)
			all.addParties(row)
		}
	}
	return all
}

// ReportedRows returns a.Rows as reports use them: each row keeps only the overrun (time over budget) that contributed
// to a missed due date, either the case's own or that of a child case for which it waited. For example, if signing
// takes 3 hours longer than allowed but the result is on time, the row for signing has no overrun and no charges.
// a.Rows is not modified.
func (a *Breakdown) ReportedRows() []*Row {
	rows := slices.Clone(a.Rows)
	for i, row := range rows {
		if row.Overrun == 0 || a.CountsTowardsLateness(row) {
			continue
		}

		reported := *row
		reported.Charges = row.chargesOfLateRequests()
		reported.Overrun = reported.Charges.Total()
		rows[i] = &reported
	}
	return rows
}

// chargesOfLateRequests returns the elements of r.Charges that come from late requests. A request is a child case, and
// is late if it missed its own due date. The result is nil unless r is a row in which the case waited for requests.
func (r *Row) chargesOfLateRequests() (late Charges) {
	for _, charge := range r.Charges {
		isLateSource := func(request *Request) bool {
			return request.Number == charge.Party.Request && request.Breakdown != nil && request.Breakdown.IsLate()
		}
		if slices.ContainsFunc(r.Requests, isLateSource) {
			late = append(late, charge)
		}
	}
	return late
}

// isCompared reports whether the case is included in the statistics that compare districts. Two kinds of case are
// excluded:
//
//   - An internal request: a child case whose parent is in the same district, or in a district that was merged into it.
//   - A backlog case, which began on paper before the district adopted the procedure.
func (a *Breakdown) isCompared() bool {
	h := a.history
	asker := h.Case.Parent.District
	lineage := h.ConfigLog.Organisation().At(h.Case.Opened).Continues()

	isOwnRequest := h.Case.Parent.Case != "" && (asker == h.Case.District || slices.Contains(lineage, asker))
	isBacklog := slices.ContainsFunc(a.Spans, func(s Span) bool { return s.Reason == Backlog })
	return !isOwnRequest && !isBacklog
}

// caseAmounts returns the statistics for the case as a whole, as opposed to those for one of its steps. Refused is 1 if
// the case was refused, withdrawn or transferred.
//
// For a late case, Excused is the fraction of the delay that a head excused or an outside body caused. Over is the
// fraction that remains after also subtracting other districts' delay. Both are in millionths.
func (a *Breakdown) caseAmounts() Amounts {
	amounts := Amounts{Count: 1}

	// A case whose refusal is waiting to be collected has no Outcome yet. It is already resolved, however, and so is
	// counted.
	c := a.history.Case
	awaitsCollectionOfRefusal := !c.Ended() && !a.history.Resolved.IsZero() && a.history.Refusal() != nil
	isWithdrawn := c.Outcome == procedure.Withdrawn || c.IsTransferred()
	if c.Outcome == procedure.Refused || isWithdrawn || awaitsCollectionOfRefusal {
		amounts.Refused = 1
	}
	if !a.IsLate() {
		return amounts
	}

	var total, excused, elsewhere time.Duration
	for _, share := range a.Shares {
		// A case that is late by zero working time may have a single share of zero, so count at least a second.
		weight := max(share.Time, time.Second)
		total += weight
		switch party := share.Party; {
		case party.Kind == ExcusedParty || party.Kind == OutsideParty:
			excused += weight
		case a.isOtherDistrict(party.District):
			elsewhere += weight
		}
	}

	amounts.Excused = millionths(excused, total)
	amounts.Over = Whole - millionths(excused+elsewhere, total)
	return amounts
}

// millionths returns part/total in millionths, rounded to the nearest. For example, 1 hour out of 3 gives 333,333. It
// uses integer arithmetic, because an audit on another machine must reproduce the stored figures exactly.
func millionths(part, total time.Duration) int64 {
	partSeconds, totalSeconds := int64(part/time.Second), max(int64(total/time.Second), 1)
	return (partSeconds*Whole + totalSeconds/2) / totalSeconds
}

// figures accumulates one case's statistics, with one element for each combination of step and party.
type figures []Figure

// line returns the figure for the given step and party, appending an empty one if there is none yet. The pointer is
// valid only until the next call.
func (f *figures) line(step string, party Party) *Figure {
	i := slices.IndexFunc(*f, func(figure Figure) bool { return figure.Step == step && figure.Party == party })
	if i < 0 {
		i = len(*f)
		*f = append(*f, Figure{Step: step, Party: party})
	}
	return &(*f)[i]
}

func (f *figures) add(step string, party Party, amounts Amounts) {
	line := f.line(step, party)
	line.Amounts = line.Plus(amounts)
}

// addStep adds row's overrun (time over budget) to the case's line of statistics for that step. If there is an overrun,
// the line counts one late case: its Over field is set to [Whole], the fixed-point value of 1. The case is counted once
// per step, even if the step has several rows. A row without a step is ignored.
func (f *figures) addStep(row *Row) {
	if row.Step == "" {
		return
	}

	line := f.line(row.Step, Party{})
	line.Count = 1
	line.Overrun += row.Overrun
	if row.Overrun > 0 {
		line.Over = Whole
	}
}

// addParties adds the time of one step or wait to the figures of the parties involved. Each unit that spent time in the
// step is counted once. Each party's figure also gains the overrun (time over budget) that the row charges to it.
// Officers are merged into their units.
func (f *figures) addParties(row *Row) {
	isStepOf := func(p Party) bool { return row.Step != "" && p.Unit != "" }

	var units []Party
	for _, span := range row.Spans {
		if unit := span.Party.WithoutOfficer(); isStepOf(unit) && !slices.Contains(units, unit) {
			units = append(units, unit)
			f.add(row.Step, unit, Amounts{Count: 1})
		}
	}

	for _, charge := range row.Charges.WithoutOfficers() {
		amounts := Amounts{Overrun: charge.Time}
		if isStepOf(charge.Party) {
			amounts.Over = millionths(charge.Time, row.Overrun)
		}
		f.add(row.Step, charge.Party, amounts)
	}
}
