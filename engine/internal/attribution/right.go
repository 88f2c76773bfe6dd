package attribution

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
)

// CheckRuling returns why an officer may not make a ruling or a revocation at the end of the account's history, or nil.
// The result is meant for [decider.RulingInput]. The engine calls it before Decide, and the audit does so again.
//
// The author must head a unit above every unit that gains or loses time, or above its successors if it was dissolved.
// The head of a top unit may also rule on that unit's own time, and on time that is no unit's of the district, such as
// an outside body's.
func (a *Breakdown) CheckRuling(author string, ruling *journal.Ruling) *casefile.Refusal {
	h := a.history
	if ruling.Revokes != 0 && a.effectiveRuling(ruling.Revokes) == nil {
		return refuseRevocation(h, ruling.Revokes)
	}

	// The spans of a replaced case that cannot be read name no party, so the right to rule on them cannot be checked.
	// Yet the ruling would apply to them as soon as they can be read again.
	terms := a.termsOf(ruling)
	if a.lacksReplaced && terms.From.Before(whole(h.Case.Opened)) {
		return &casefile.Refusal{Code: casefile.CodeTimer, Reason: textReplacedUnread}
	}

	// A correction may have taken all its time from a ruling, which can be revoked all the same.
	parties := a.partiesUnder(terms)
	if len(parties) == 0 && ruling.Revokes == 0 {
		return &casefile.Refusal{Code: casefile.CodeTimer, Reason: a.whyNothingIsUnder(terms)}
	}
	if ruling.Revokes != 0 { // earlier rulings may apply again
		parties = append(parties, a.After(ruling).partiesUnder(terms)...)
	}
	// The terms do not excuse the time but charge it to a unit, which must be within the author's reach too.
	if terms.Charge != "" {
		parties = append(parties, Party{Kind: UnitParty, Unit: terms.Charge})
	}

	org := h.ConfigLog.Organisation().At(h.Until)
	for _, party := range parties {
		if !mayRuleOn(org, author, party) {
			return &casefile.Refusal{Code: casefile.CodeNotYours, Reason: a.whoMayRuleOn(party)}
		}
	}
	return nil
}

// MayRuleOn reports whether an officer may excuse a span, at the end of the account's history.
func (a *Breakdown) MayRuleOn(officer string, span *Span) bool {
	org := a.history.ConfigLog.Organisation().At(a.history.Until)
	return span.hasTimeUnder(&journal.Ruling{From: span.From, To: span.To}) &&
		mayRuleOn(org, officer, span.Unruled.Party) && mayRuleOn(org, officer, span.Party)
}

// IsOnOwnTime reports whether a ruling or a revocation that [Account.CheckRuling] allows is about time for which its
// author held the case, or about that of a unit which they head or belong to, or of any of its officers.
func (a *Breakdown) IsOnOwnTime(author string, ruling *journal.Ruling) bool {
	org := a.history.ConfigLog.Organisation().At(a.history.Until)
	isOwn := func(party Party) bool {
		return party.Officer == author || org.Leads(author, party.Unit) || org.IsMember(author, party.Unit)
	}
	return slices.ContainsFunc(a.partiesUnder(a.termsOf(ruling)), isOwn)
}

// After returns the account as it would be after a ruling or a revocation at the end of its history.
func (a *Breakdown) After(ruling *journal.Ruling) *Breakdown {
	return until(a.history.WithRuling(ruling), a.until)
}

// Without returns the account as it would be without one of the case's rulings or revocations.
func (a *Breakdown) Without(entry *journal.Entry) *Breakdown {
	without := *a.history
	without.Rulings = nil
	for _, e := range a.history.Entries {
		wouldStand := a.effectiveRuling(e.Seq) != nil || e.Seq == entry.Ruling.Revokes
		if wouldStand && e.Seq != entry.Seq {
			without.Rulings = append(without.Rulings, e.Entry)
		}
	}
	return until(&without, a.until)
}

// effectiveRuling returns the ruling of one of the case's entries, or nil if it has none or that has been revoked.
func (a *Breakdown) effectiveRuling(seq int64) *journal.Ruling {
	for _, entry := range a.history.Rulings {
		if entry.Seq == seq {
			return entry.Ruling
		}
	}
	return nil
}

// termsOf returns a ruling itself or, for a revocation, the standing ruling that it revokes.
func (a *Breakdown) termsOf(ruling *journal.Ruling) *journal.Ruling {
	if ruling.Revokes != 0 {
		return a.effectiveRuling(ruling.Revokes)
	}
	return ruling
}

// refuseRevocation refuses to revoke an entry that is no standing ruling.
func refuseRevocation(h *history.History, seq int64) *casefile.Refusal {
	if 0 < seq && seq <= int64(len(h.Entries)) {
		if ruling := h.Entries[seq-1].Ruling; ruling != nil && ruling.Revokes == 0 {
			return &casefile.Refusal{Code: casefile.CodeFinal, Reason: i18n.T("that ruling on who is charged for the time has already been revoked")}
		}
	}

	reason := i18n.T("that entry is not a ruling, so it cannot be revoked")
	return &casefile.Refusal{
		Code:   casefile.CodeNeeds,
		Reason: reason,
		Names:  []string{casefile.RulingRevoke},
		Fields: []casefile.FieldError{{Key: casefile.RulingRevoke, Problem: casefile.Invalid, Reason: reason}},
	}
}

// partiesUnder returns whose time a ruling covers, without any ruling and under those that stand, with repetitions.
func (a *Breakdown) partiesUnder(terms *journal.Ruling) (parties []Party) {
	for i := range a.Spans {
		if span := &a.Spans[i]; span.hasTimeUnder(terms) {
			parties = append(parties, span.Unruled.Party, span.Party)
		}
	}
	return parties
}

// whyNothingIsUnder says why a ruling covers no time.
func (a *Breakdown) whyNothingIsUnder(terms *journal.Ruling) i18n.Text {
	// A ruling of another district changes no figure of this case, so it would be no use to ask for one there.
	isLocal := func(request *Request) bool { return !request.InOtherDistrict }
	isWaitForLocalRequest := func(span *Span) bool {
		return span.Reason == Asked && a.RowOf(span) != nil && slices.ContainsFunc(a.RowOf(span).Requests, isLocal)
	}

	// With an officer named, the likelier mistake is that name.
	if terms.HeldBy == "" && len(a.Periods(terms.From, terms.To, isWaitForLocalRequest)) > 0 {
		return textRuleInRequest
	}
	return textCoversNothing
}

// hasTimeUnder is [Span.IsCoveredBy], but false for an empty span, whose party has no time to gain or lose.
func (s *Span) hasTimeUnder(terms *journal.Ruling) bool {
	return s.To.After(s.From) && s.IsCoveredBy(terms)
}

// mayRuleOn reports whether an officer may give time to a party, or take it away.
func mayRuleOn(org *organisation.View, officer string, party Party) bool {
	if party.Kind == ExcusedParty {
		return true
	}
	if unit := org.Unit(party.Unit); unit != nil {
		return casefile.MayRuleOn(org, officer, unit)
	}

	// The time of a dissolved unit takes the right to rule on all its successors.
	if successors := org.Successors(party.Unit); len(successors) > 0 {
		isOutOfReach := func(id string) bool { return !casefile.MayRuleOn(org, officer, org.Unit(id)) }
		return !slices.ContainsFunc(successors, isOutOfReach)
	}

	// What remains is an outside body, the desk of another district, or a unit that was closed without a successor.
	isOwnTop := func(unit organisation.Unit) bool { return unit.Parent == "" && org.IsHead(officer, unit.ID) }
	return slices.ContainsFunc(org.Units(), isOwnTop)
}

// whoMayRuleOn says who may rule on the time of a party.
func (a *Breakdown) whoMayRuleOn(party Party) i18n.Text {
	org := a.history.ConfigLog.Organisation()
	unit := org.UnitAt(party.Unit, a.history.Until)
	switch {
	case unit == nil:
		return i18n.T("only the highest head may decide who is charged for the time of an outside body or of another district")
	case unit.Parent == "":
		return i18n.T("this time belongs to «%s», so only that unit's head may decide who is charged for it", unit.Title)
	}

	// The heads above its successors rule for a dissolved unit, whatever its parent was.
	inForce := org.At(a.history.Until)
	if inForce.Unit(unit.ID) == nil {
		return i18n.T("this time belongs to «%s», so only the head of a higher unit may decide who is charged for it", unit.Title)
	}
	return i18n.T("this time belongs to «%s», so only the head of «%s», or a higher head, may decide who is charged for it",
		unit.Title, inForce.Unit(unit.Parent).Title)
}

var (
	textCoversNothing  = i18n.T("this period contains no time that a ruling can reassign: the case was not open, the case was waiting, or that officer did not hold it")
	textRuleInRequest  = i18n.T("in that period the case was waiting for the answer to a request; make the ruling in the request's own case")
	textReplacedUnread = i18n.T("the period begins in the voided case that this one replaces, whose journal cannot be read now")
)
