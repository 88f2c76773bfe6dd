package presenter

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// rulingAction returns the display text for a journal entry that records or revokes a ruling. A ruling is a unit head's
// decision to excuse a delay or to blame a unit for it. entry.Ruling must not be nil.
func (c *Case) rulingAction(entry *journal.Entry) string {
	ruling := entry.Ruling
	if ruling.Revokes != 0 {
		return c.tr("Ruling revoked") + " (" + finding.Citations([]int64{ruling.Revokes}).In(c.Lang) + ")"
	}

	zone := c.Calendar().Zone()
	period := c.tr("the time from %s to %s", view.FormatTime(ruling.From, zone), view.FormatTime(ruling.To, zone))
	if ruling.HeldBy != "" {
		period = c.tr("%s during which %s was the assignee", period, c.OfficerAt(ruling.HeldBy, ruling.To))
	}
	if ruling.Charge != "" {
		return c.tr("Ruling: %s is charged to %s", period, c.UnitTitleAt(ruling.Charge, entry.At))
	}
	return c.tr("Ruling: %s is excused", period)
}

// rulingsOfVoidedCase returns a note for each ruling that this case has inherited. A ruling is a head's decision on
// who, if anyone, is to blame for a delay.
//
// A case that replaces a voided case inherits its rulings. They affect the new case's time breakdown, but readers
// cannot find them in its journal.
func (c *Case) rulingsOfVoidedCase() []string {
	var inherited []*journal.Entry
	for _, span := range c.Breakdown().Spans {
		isInherited := span.Ruling != nil && !slices.Contains(c.History.Rulings, span.Ruling)
		if isInherited && !slices.Contains(inherited, span.Ruling) {
			inherited = append(inherited, span.Ruling)
		}
	}

	return MapSlice(inherited, func(entry *journal.Entry) string {
		author := c.OfficerAt(entry.Actor, entry.At)
		made := view.FormatTime(entry.At, c.Calendar().Zone())
		return c.tr("%s. %s recorded this on %s, in the history of the voided case.", c.rulingAction(entry), author, made)
	})
}

// RulingPreview shows how a proposed ruling would change the amount of delay that is blamed on each party. In a ruling,
// the head of a unit excuses a delay, blames it on a unit, or revokes an earlier ruling. c.History must be loaded.
func (c *Case) RulingPreview(ruling *journal.Ruling) *view.Preview {
	return c.changeOfCharges(chargesOf(c.Breakdown()), chargesOf(c.Breakdown().After(ruling)))
}

// RulingEffects lists how a recorded ruling changed each unit's or officer's share of the blame for delay. In a ruling,
// a unit's head decides that nobody is to blame for a delay, or that a particular unit is. entry is the ruling's
// journal entry. c.History must be loaded.
//
// For a ruling that is only proposed, use [Case.RulingPreview].
func (c *Case) RulingEffects(entry *journal.Entry) []view.Effect {
	return c.changeOfCharges(chargesOf(c.Breakdown().Without(entry)), chargesOf(c.Breakdown())).Effects
}

// changeOfCharges previews a ruling, in which a unit head decides who is to blame for a delay. before and after give
// each party's share of the delay without and with the ruling. The result has an "old → new" line for each share that
// changes, or a single line saying that none does.
func (c *Case) changeOfCharges(before, after attribution.Charges) *view.Preview {
	doc := &view.Preview{Dues: []view.MovedDue{}, Confirmers: []view.Person{}}
	isListed := map[attribution.Party]bool{}
	for _, charge := range slices.Concat(before, after) {
		party := charge.Party
		old, changed := before.Of(party), after.Of(party)
		if old != changed && !isListed[party] {
			isListed[party] = true
			title := c.party(party, c.Now).Title
			doc.Effects = append(doc.Effects, newReplacement(title, c.hours(old), c.hours(changed)))
		}
	}

	if len(doc.Effects) == 0 {
		addEffect(doc, c.tr("Ruling"), c.tr("So far, this ruling does not change anybody's overrun"), "")
	}
	return doc
}

// chargesOf returns the total overrun that is charged to each party, over all steps of a case. It leaves out the
// overrun that is nobody's.
func chargesOf(a *attribution.Breakdown) (all attribution.Charges) {
	for _, row := range a.Rows {
		for _, charge := range row.Charges {
			if charge.Party.Kind != attribution.ProcedureParty {
				all.Add(charge.Party, charge.Time)
			}
		}
	}
	return all
}

// addRulingChoices fills in the selection fields of the form for a ruling. In a ruling, the head of a unit excuses a
// delay or blames it on a unit. One field lists the officers who have held the case, and another lists the rulings that
// are still in force. c.History must be loaded.
func (c *Case) addRulingChoices(doc *view.Option) {
	for i := range doc.Form {
		switch field := &doc.Form[i]; field.Name {
		case casefile.RulingHeldBy:
			field.Choices = c.holdingOfficers()
		case casefile.RulingRevoke:
			for _, entry := range c.History.Rulings {
				choice := view.Choice{Value: strconv.FormatInt(entry.Seq, 10), Title: c.rulingAction(entry)}
				field.Choices = append(field.Choices, choice)
			}
		}
	}
}

// holdingOfficers returns the officers who have held the case, as choices for a form, in the order in which they first
// held it. It omits an officer who held the case for no time at all.
//
// A head can rule that somebody else is to blame for an officer's delay. holdingOfficers reads Span.Unruled, which
// ignores such rulings.
func (c *Case) holdingOfficers() (choices []view.Choice) {
	isListed := map[string]bool{}
	for _, span := range c.Breakdown().Spans {
		officer := span.Unruled.Party.Officer
		if officer != "" && span.To.After(span.From) && !isListed[officer] {
			isListed[officer] = true
			choices = append(choices, view.Choice{Value: officer, Title: c.OfficerAt(officer, span.To)})
		}
	}
	return choices
}

// OfferRulings adds to doc the rulings that an officer may make or revoke, so that a page can offer those actions. In a
// ruling, a unit's head decides that nobody is to blame for a delay, or that a particular unit is.
//
// It fills in doc.Revocable, and suggests a ruling for each step on which the officer may rule. The breakdown in doc
// must be this case's own, and not that of a child case.
func (c *Case) OfferRulings(doc *view.TimeBreakdown, officer string) {
	own := c.Breakdown()
	for _, seq := range doc.Rulings {
		if own.CheckRuling(officer, &journal.Ruling{Revokes: seq}) == nil {
			doc.Revocable = append(doc.Revocable, seq)
		}
	}

	zone := c.Calendar().Zone()
	for i, row := range own.Rows {
		switch ruling := proposeRuling(own, row, officer); {
		case ruling == nil:
		case changedHands(row): // any default could excuse the wrong person, so the head must state the period
			doc.Steps[i].Ruling = map[string]string{casefile.RulingHeldBy: ""}
		default:
			doc.Steps[i].Ruling = map[string]string{
				casefile.RulingFrom:   zone.Local(ruling.From).Format(localMinute),
				casefile.RulingTo:     zone.Local(ruling.To).Format(localMinute),
				casefile.RulingHeldBy: ruling.HeldBy,
			}
		}
	}
}

// changedHands reports whether the working time of a step was divided among several officers, or includes an officer's
// leave, during which the unit was responsible.
func changedHands(row *attribution.Row) bool {
	longest := longestAssignee(row)
	return slices.ContainsFunc(row.Spans, func(span *attribution.Span) bool {
		officer := span.Unruled.Party.Officer
		isOthers := span.Unruled.Reason == attribution.Leave || (officer != "" && officer != longest)
		return span.Time > 0 && isOthers
	})
}

// localMinute is the layout of a date and time in a form field.
const localMinute = "2006-01-02T15:04"

// proposeRuling returns default values for the form on which a unit head excuses a delay. The author parameter is that
// head, and row is one step of the case's time breakdown. It proposes the first of these periods that the head is
// allowed to excuse:
//
//   - The whole step, counting only the time of the officer who held the case longest. This is skipped if it would also
//     excuse time in another step.
//   - A single interval of the step, longest first.
//
// The result is nil if there is no such period.
func proposeRuling(a *attribution.Breakdown, row *attribution.Row, author string) *journal.Ruling {
	var proposals []journal.Ruling
	longestFirst := func(x, y *attribution.Span) int { return cmp.Compare(y.Time, x.Time) }
	for _, span := range slices.SortedStableFunc(slices.Values(row.Spans), longestFirst) {
		if a.MayRuleOn(author, span) {
			officer := span.Unruled.Party.Officer
			proposals = append(proposals, journal.Ruling{From: span.From, To: span.To, HeldBy: officer})
		}
	}
	if len(proposals) == 0 { // the author may not rule on any span
		return nil
	}

	first, last := row.Spans[0], row.Spans[len(row.Spans)-1]
	wholeRow := journal.Ruling{From: first.From, To: last.To, HeldBy: longestAssignee(row)}
	if !coversOtherRow(a, row, &wholeRow) {
		proposals = slices.Insert(proposals, 0, wholeRow)
	}

	for _, ruling := range proposals {
		// The form accepts only whole minutes. Round both ends inwards, so that the period does not reach into another
		// step. If that leaves nothing, try the next proposal.
		ruling.From = ruling.From.Add(time.Minute - time.Second).Truncate(time.Minute)
		ruling.To = ruling.To.Truncate(time.Minute)
		if ruling.From.Before(ruling.To) && a.CheckRuling(author, &ruling) == nil {
			return &ruling
		}
	}
	return nil
}

// coversOtherRow reports whether a ruling would affect working time outside the given row. A ruling decides who, if
// anybody, is to blame for a period of delay. Each row is one step of a case's time breakdown.
func coversOtherRow(a *attribution.Breakdown, row *attribution.Row, ruling *journal.Ruling) bool {
	isCovered := func(span *attribution.Span) bool { return span.Time > 0 && span.IsCoveredBy(ruling) }
	return slices.ContainsFunc(a.Rows, func(other *attribution.Row) bool {
		return other != row && slices.ContainsFunc(other.Spans, isCovered)
	})
}

// longestAssignee returns the ID of the officer who held the case for the most working time during the given step. It
// returns "" if no officer held the case during working time.
//
// A unit head can later shift the blame for a delay away from the officer who held the case. longestAssignee reads
// Span.Unruled, which ignores such decisions.
func longestAssignee(row *attribution.Row) (longest string) {
	held := map[string]time.Duration{}
	for _, span := range row.Spans {
		if officer := span.Unruled.Party.Officer; officer != "" {
			held[officer] += span.Time
			if held[officer] > held[longest] {
				longest = officer
			}
		}
	}
	return longest
}
