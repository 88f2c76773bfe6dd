package presenter

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// rulingAction describes the ruling or the revocation of a Ruled entry.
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

// rulingsOfVoidedCase describes the rulings that apply to the account of a replacement, but are not in its journal.
func (c *Case) rulingsOfVoidedCase() []string {
	var inherited []*journal.Entry
	for _, span := range c.Breakdown().Spans {
		isInherited := span.Ruling != nil && !slices.Contains(c.History.Rulings, span.Ruling)
		if isInherited && !slices.Contains(inherited, span.Ruling) {
			inherited = append(inherited, span.Ruling)
		}
	}

	return mapSlice(inherited, func(entry *journal.Entry) string {
		author := c.OfficerAt(entry.Actor, entry.At)
		made := view.FormatTime(entry.At, c.Calendar().Zone())
		return c.tr("%s. %s recorded this on %s, in the history of the voided case.", c.rulingAction(entry), author, made)
	})
}

// RulingPreview says whose excess a ruling or a revocation would change. It needs History.
func (c *Case) RulingPreview(ruling *journal.Ruling) *view.Preview {
	return c.changeOfCharges(chargesOf(c.Breakdown()), chargesOf(c.Breakdown().After(ruling)))
}

// RulingEffects says whose excess the ruling or the revocation of an entry has changed. It needs History.
func (c *Case) RulingEffects(entry *journal.Entry) []view.Effect {
	return c.changeOfCharges(chargesOf(c.Breakdown().Without(entry)), chargesOf(c.Breakdown())).Effects
}

// changeOfCharges has an effect for each party whose excess differs, or one that says that none does.
func (c *Case) changeOfCharges(before, after attribution.Charges) *view.Preview {
	doc := &view.Preview{Dues: []view.MovedDue{}, Confirmers: []view.Person{}}
	isListed := map[attribution.Party]bool{}
	for _, charge := range slices.Concat(before, after) {
		party := charge.Party
		old, changed := timeOf(before, party), timeOf(after, party)
		if old != changed && !isListed[party] {
			isListed[party] = true
			title := c.party(party, c.Now).Title
			doc.Effects = append(doc.Effects, newReplacement(title, c.hours(old), c.hours(changed)))
		}
	}

	if len(doc.Effects) == 0 {
		addEffect(doc, c.tr("Ruling"), c.tr("So far, it does not change anybody's overrun"), "")
	}
	return doc
}

// chargesOf adds up the charges of all rows of an account.
func chargesOf(a *attribution.Breakdown) (all attribution.Charges) {
	for _, row := range a.Rows {
		for _, charge := range row.Charges {
			all.Add(charge.Party, charge.Time)
		}
	}
	return all
}

// timeOf returns the time that is charged to a party.
func timeOf(charges attribution.Charges, party attribution.Party) time.Duration {
	for _, charge := range charges {
		if charge.Party == party {
			return charge.Time
		}
	}
	return 0
}

// addRulingChoices gives the form of a ruling the choices that only the history shows: the officers who have held the
// case, and the rulings that stand.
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

// holdingOfficers returns the officers who have held the case for some time, in the order in which they first did.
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

// OfferRulings says in the description of the case's own account what an officer may rule on, and may revoke.
func (c *Case) OfferRulings(doc *view.TimeBreakdown, officer string) {
	own := c.Breakdown()
	for _, seq := range doc.Rulings {
		if own.CheckRuling(officer, &journal.Ruling{Revokes: seq}) == nil {
			doc.Revocable = append(doc.Revocable, seq)
		}
	}

	zone := c.Calendar().Zone()
	for i, row := range own.Rows {
		if ruling := proposeRuling(own, row, officer); ruling != nil {
			doc.Steps[i].Ruling = map[string]string{
				casefile.RulingFrom:   zone.Local(ruling.From).Format(localMinute),
				casefile.RulingTo:     zone.Local(ruling.To).Format(localMinute),
				casefile.RulingHeldBy: ruling.HeldBy,
			}
		}
	}
}

// localMinute is the layout of a time in a form.
const localMinute = "2006-01-02T15:04"

// proposeRuling returns a ruling on a row that an author may make, or nil. It prefers the period of the whole row, as
// far as its longest holder had the case. But other steps may lie between the visits of a row, and it may have passed
// through units that the author is not above. It then tries single spans, the longest first.
func proposeRuling(a *attribution.Breakdown, row *attribution.Row, author string) *journal.Ruling {
	var proposals []journal.Ruling
	longestFirst := func(x, y *attribution.Span) int { return cmp.Compare(y.Time, x.Time) }
	for _, span := range slices.SortedStableFunc(slices.Values(row.Spans), longestFirst) {
		if a.MayRuleOn(author, span) {
			officer := span.Unruled.Party.Officer
			proposals = append(proposals, journal.Ruling{From: span.From, To: span.To, HeldBy: officer})
		}
	}
	if len(proposals) == 0 { // no span is the author's to rule on
		return nil
	}

	first, last := row.Spans[0], row.Spans[len(row.Spans)-1]
	wholeRow := journal.Ruling{From: first.From, To: last.To, HeldBy: longestAssignee(row)}
	if !coversOtherRow(a, row, &wholeRow) {
		proposals = slices.Insert(proposals, 0, wholeRow)
	}

	for _, ruling := range proposals {
		// A form takes whole minutes. Both ends are rounded inwards, so that the period reaches into no other step. A
		// very short period may vanish in that, and the next proposal is then tried.
		ruling.From = ruling.From.Add(time.Minute - time.Second).Truncate(time.Minute)
		ruling.To = ruling.To.Truncate(time.Minute)
		if ruling.From.Before(ruling.To) && a.CheckRuling(author, &ruling) == nil {
			return &ruling
		}
	}
	return nil
}

// coversOtherRow reports whether a ruling applies to working time of any row but one.
func coversOtherRow(a *attribution.Breakdown, row *attribution.Row, ruling *journal.Ruling) bool {
	isCovered := func(span *attribution.Span) bool { return span.Time > 0 && span.IsCoveredBy(ruling) }
	return slices.ContainsFunc(a.Rows, func(other *attribution.Row) bool {
		return other != row && slices.ContainsFunc(other.Spans, isCovered)
	})
}

// longestAssignee returns the officer who held the case for longest in a row, or "" if none held it in working time.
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
