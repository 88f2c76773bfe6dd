package snapshot

import (
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Request says who asks, in which language, about which district and as of when. It is a plain value, so a copy shares
// nothing that can change. Only [Source.As] and [Source.Operator] make a usable Request.
type Request struct {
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

// As returns the request of an officer or a service about their own district, as it is now.
func (s *Source) As(who auth.Identity) Request {
	return Request{Who: Caller{who}, Lang: s.Config.Language, Within: who.District, source: s.Today}
}

// Operator returns the request of the operator about all districts, as they are now.
func (s *Source) Operator() Request {
	request := s.As(auth.Identity{Channel: s.Config.OperatorChannel})
	request.IsOperator = true
	return request
}

// Person names whoever sends the request apart from all others: the applicant if there is one, or else the caller. It
// may be personal.
func (r Request) Person() string {
	if r.Applicant.IsSet() {
		return r.Applicant.Person()
	}
	return r.Who.Person()
}

// In returns a copy of the request that asks for a response in a language.
func (r Request) In(lang i18n.Lang) Request {
	r.Lang = lang.Known()
	return r
}

// ConfinedTo returns a copy of the request that is about one district only or, for "", about all.
func (r Request) ConfinedTo(district string) Request {
	r.Within = district
	r.IsConfined = district != ""
	return r
}

// Rewound returns a copy of the request that asks about a time. The zero time and a future time mean now.
func (r Request) Rewound(to time.Time) Request {
	r.RewoundTo = calendar.Truncate(to)
	r.RewoundToEntry = nil
	return r
}

// IsRewound reports whether the request asks about another time.
func (r Request) IsRewound() bool { return !r.RewoundTo.IsZero() || r.RewoundToEntry != nil }
