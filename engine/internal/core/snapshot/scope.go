package snapshot

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Scope says who asks, in which language, about which district and as of when. It is a plain value, so a copy shares
// nothing that can change. Only [Source.As] and [Source.Operator] make a usable Scope.
type Scope struct {
	// Who is the caller. For the operator it has only a channel.
	Who Caller
	// IsOperator reports that the caller is the operator, who has every right.
	IsOperator bool
	// Applicant is the applicant for whom the operator acts, if it is set.
	Applicant Applicant
	// Lang is the language of the response.
	Lang i18n.Lang
	// Within is the district that the caller asks about, or "" for all that they may see.
	Within string
	// IsConfined reports that cases are looked up only in the district Within.
	IsConfined bool
	// RewoundTo is the time that the caller asks about, or zero.
	RewoundTo time.Time
	// RewoundToEntry names that time by an entry instead, or is nil.
	RewoundToEntry *EntryRef
	// AdmitsOutsiders is set within the methods that a service may call without an officer.
	AdmitsOutsiders bool
	// AdmitsDesks is set within the methods that a desk may call for the cases it took in for another district.
	AdmitsDesks bool

	source *Source // of the engine that is asked
}

// EntryRef names an entry of a case.
type EntryRef struct {
	// Case is the case's id, number or key, as the caller gave it.
	Case string
	// Seq counts from 1.
	Seq int64
}

// As returns the scope of an officer or a service about their own district, as it is now.
func (s *Source) As(who view.Identity) Scope {
	return Scope{Who: Caller{who}, Lang: s.Config.Language, Within: who.District, source: s.Today}
}

// Operator returns the scope of the operator about all districts, as they are now.
func (s *Source) Operator() Scope {
	scope := s.As(view.Identity{Channel: s.Config.OperatorChannel})
	scope.IsOperator = true
	return scope
}

// Person names whoever asks apart from all others: the applicant if there is one, or else the caller. It
// may be personal.
func (s Scope) Person() string {
	if s.Applicant.IsSet() {
		return s.Applicant.Person()
	}
	return s.Who.Person()
}

// In returns a copy of the scope that asks for a response in a language.
func (s Scope) In(lang i18n.Lang) Scope {
	s.Lang = lang.Known()
	return s
}

// ConfinedTo returns a copy of the scope that is about one district only or, for "", about all.
func (s Scope) ConfinedTo(district string) Scope {
	s.Within = district
	s.IsConfined = district != ""
	return s
}

// Rewound returns a copy of the scope that asks about a time. The zero time and a future time mean now.
func (s Scope) Rewound(to time.Time) Scope {
	s.RewoundTo = calendar.Truncate(to)
	s.RewoundToEntry = nil
	return s
}

// IsRewound reports whether the scope asks about another time.
func (s Scope) IsRewound() bool { return !s.RewoundTo.IsZero() || s.RewoundToEntry != nil }

// WithOutsiders returns a copy for a method that knows what to show to a service that acts for no officer. Every other
// method refuses such a caller.
func (s Scope) WithOutsiders() Scope {
	s.AdmitsOutsiders = s.AdmitsOutsiders || s.Who.IsOutsider()
	return s
}

// WithDesks returns a copy for a method that knows what to show to a receiving desk: an office that takes in
// applications for the other districts of its province. A service never receives for another district.
func (s Scope) WithDesks() Scope {
	s.AdmitsDesks = s.AdmitsDesks || s.Who.Service == nil
	return s
}
