package attribution

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// ruling is a unit head's decision about who is to blame for a period of delay in a case: either nobody, or a given
// unit. Revoked rulings are not represented.
type ruling struct {
	entry *journal.Entry
	// terms is a copy of entry.Ruling. If the ruling was inherited from a voided case, its period is cut off at the
	// time of the voiding.
	terms journal.Ruling
	// district is the district of the unit in terms.Charge.
	district string
}

// IsCoveredBy reports whether a ruling applies to at least part of s. In a ruling, a unit head decides which unit, if
// any, is to blame for a period of delay. If r.HeldBy names an officer, the ruling applies only while that officer had
// the case.
//
// Rulings never apply to time for which no office is responsible (the reasons Waiting and Backlog). Nor do they apply
// to a wait for a child case (Asked), because such a ruling must be made in the child case.
func (s *Span) IsCoveredBy(r *journal.Ruling) bool {
	switch s.Unruled.Reason {
	case Waiting, Asked, Backlog:
		return false
	}

	overlaps := s.From.Before(whole(r.To)) && s.To.After(whole(r.From))
	return overlaps && (r.HeldBy == "" || r.HeldBy == s.partyAtTheTime().Officer)
}

// partyAtTheTime returns who was responsible for s, according to what had been recorded by then. Rulings use it, so
// that later leave or a later assignment neither lifts a ruling nor makes it fail its audit.
func (s *Span) partyAtTheTime() Party { return cmp.Or(s.formerParty, s.Unruled.Party) }

// applyRulings sets the Cause of every span, taking account of rulings. In a ruling, a unit head decides who, if
// anybody, is to blame for a period of delay. Where rulings overlap, the most recent wins.
//
// It returns the spans, split wherever a ruling begins or ends. Both spans and rulings are modified.
func applyRulings(spans []Span, rulings []ruling) []Span {
	for i := range spans {
		spans[i].Cause = spans[i].Unruled
	}

	// The rulings may come from two journals: this case's, and that of a voided case which it replaces. They can
	// interleave, so sort them by time.
	slices.SortStableFunc(rulings, func(a, b ruling) int { return a.entry.At.Compare(b.entry.At) })
	for _, r := range rulings {
		spans = r.apply(spans)
	}
	return spans
}

// apply returns a copy of spans with the ruling applied. A ruling decides who is to blame for a period of delay: a
// named unit, or nobody. Spans are split where that period begins and ends.
func (r ruling) apply(spans []Span) (all []Span) {
	terms := &r.terms
	party := Party{Kind: ExcusedParty}
	if terms.Charge != "" {
		party = Party{Kind: UnitParty, District: r.district, Unit: terms.Charge}
	}

	for _, span := range spans {
		for span.From, span.To = range split(span.From, span.To, []time.Time{terms.From, terms.To}) {
			part := span
			if part.IsCoveredBy(terms) {
				part.Cause = Cause{Reason: Ruled, Party: party}
				part.Ruling = r.entry
			}
			all = append(all, part)
		}
	}
	return all
}
