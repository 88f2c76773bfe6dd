package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/journal"
)

// ruling is a ruling that has not been revoked.
type ruling struct {
	entry *journal.Entry
	// terms are those of the entry, except that the ruling of a replaced case ends with the void.
	terms journal.Ruling
	// district is that of the unit which it charges.
	district string
}

// IsCoveredBy reports whether a ruling applies to some of the span. It applies to no wait that is nobody's time, to no
// wait for requests, whose own journals take their rulings, and to no backlog.
func (s *Span) IsCoveredBy(r *journal.Ruling) bool {
	switch s.Unruled.Reason {
	case Waiting, Asked, Backlog:
		return false
	}

	overlaps := s.From.Before(whole(r.To)) && s.To.After(whole(r.From))
	return overlaps && (r.HeldBy == "" || r.HeldBy == s.Unruled.Party.Officer)
}

// applyRulings splits the spans where rulings begin and end, and gives each its Attribution. Where rulings overlap, the
// later applies.
func applyRulings(spans []Span, rulings []ruling) []Span {
	for i := range spans {
		spans[i].Cause = spans[i].Unruled
	}

	// A replaced case may have got a ruling after its replacement did.
	slices.SortStableFunc(rulings, func(a, b ruling) int { return a.entry.At.Compare(b.entry.At) })
	for _, r := range rulings {
		spans = r.apply(spans)
	}
	return spans
}

// apply returns the spans after one ruling.
func (r ruling) apply(spans []Span) (all []Span) {
	terms := &r.terms
	party := Party{Kind: ExcusedParty}
	if terms.Charge != "" {
		party = Party{Kind: UnitParty, District: r.district, Unit: terms.Charge}
	}

	for _, span := range spans {
		for _, part := range split(span, []time.Time{terms.From, terms.To}) {
			if part.IsCoveredBy(terms) {
				part.Cause = Cause{Reason: Ruled, Party: party}
				part.Ruling = r.entry
			}
			all = append(all, part)
		}
	}
	return all
}
