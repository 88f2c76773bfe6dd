package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Whole is one whole case or step in [Amounts]. Fractions are counted in millionths, so that sums are exact and do not
// depend on their order.
const Whole = 1_000_000

// Figure is one line of what cases add to the sums of a period. There are three kinds:
//
//   - The line of the case has no step and no party. Count is its number of cases that are compared between
//     districts, and Over their lateness without the shares that are excused, outside or another district's.
//   - The line of a step has no party. Count is the cases that went through the step, Over those with an excess there,
//     and Excess that excess.
//   - The line of a party has its charges in Excess, with officers merged into their units. For a unit in a step, Count
//     is the rows to which it was party, and Over the sum of its fractions of their excess. A gap has no step.
type Figure struct {
	Step  string
	Party Party
	Amounts
}

// Amounts are the numbers of a [Figure].
type Amounts struct {
	Count int64
	// Over and Excused are in millionths; see [Whole].
	Over int64
	// Excused is the excused and outside shares of late cases, and Refused counts the refused and withdrawn cases. Only
	// the line of the case has them.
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

// countedAdviceEdition is the first rules edition whose advisory requests count in sums. Before it, an asker could give
// a date that no office could meet.
const countedAdviceEdition = 6

// CountsOn returns the day on which the case counts in sums: that of the first due date that it missed, or else that of
// its result or ending. Leaving a late case open therefore hides nothing. It is 0 for a case that does not count yet.
func (a *Breakdown) CountsOn() calendar.Date {
	h := a.history
	isAdvisory := h.Machine != nil && h.Machine.IsAdvisory() // an observed case has no machine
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

// IsInRate reports whether the case counts in the on-time rate by now. Only an application with a due date does, because
// many quick requests would make any rate look good. Sending a case elsewhere in time earns nothing either.
func (a *Breakdown) IsInRate() bool {
	c := a.history.Case
	if !c.CountsAsApplication() || a.CountsOn() == 0 {
		return false
	}
	hadDueDate := slices.ContainsFunc(c.Timers, func(t sla.Timer) bool { return !t.FirstDue.IsZero() })
	return a.IsLate() || (hadDueDate && c.Outcome != procedure.Transferred)
}

// Figures returns what the case adds to the sums of the day of [Account.CountsOn]. It leaves out the waits for
// requests, which count in their own accounts, and any excess that [Account.ReportedRows] drops. The caller must leave
// out a confidential case, and a voided one that counts in no figure.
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

// ReportedRows returns the rows as reports add them up: with only the excess that contributed to a missed due date,
// either the case's own or that of a request for which the case waited. For example, if signing takes 3 hours longer
// than allowed but the result is on time, the row for signing has no excess and no charges. a.Rows is not modified.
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

// chargesOfLateRequests returns the charges of a wait that came through requests which missed their own due dates.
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

// isCompared reports whether the case counts in the comparison of districts: it is an application or a request from
// another district, and was not taken over from paper.
func (a *Breakdown) isCompared() bool {
	h := a.history
	asker := h.Case.Parent.District
	lineage := h.ConfigLog.Organisation().At(h.Case.Opened).Continues()

	isOwnRequest := h.Case.Parent.Case != "" && (asker == h.Case.District || slices.Contains(lineage, asker))
	isBacklog := slices.ContainsFunc(a.Spans, func(s Span) bool { return s.Reason == Backlog })
	return !isOwnRequest && !isBacklog
}

// caseAmounts returns the amounts of the line of the case.
func (a *Breakdown) caseAmounts() Amounts {
	amounts := Amounts{Count: 1}

	// A refusal that waits to be collected has no outcome yet, but the case is settled, and so counts in the sums.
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
		weight := max(share.Time, time.Second) // a case that is late by no working time may have one share of none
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

// millionths returns the fraction that a part is of a total, rounded to the nearest. It uses whole numbers, because an
// audit on another machine must get the figures that are stored.
func millionths(part, total time.Duration) int64 {
	partSeconds, totalSeconds := int64(part/time.Second), max(int64(total/time.Second), 1)
	return (partSeconds*Whole + totalSeconds/2) / totalSeconds
}

// figures has one element for each step and party.
type figures []Figure

// line returns the figure of a step and a party, adding it if needed. The pointer is valid until the next call.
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

// addStep adds a row to the line of its step, in which the case counts once however many rows the step has.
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

// addParties adds a row to the lines of its parties.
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
