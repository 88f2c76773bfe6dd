package snapshot

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Scope describes an API call: who is calling, in which language, about which district and as of when. It is a plain
// value, and can be copied freely. Create one with [Source.As] or [Source.Operator]; the zero value is not usable.
type Scope struct {
	// Who is the caller. For the operator, only its Channel is set.
	Who Caller
	// IsOperator means that the caller is the server's operator, who has every permission.
	IsOperator bool
	// IsRemote means that the call comes from the pages or the HTTP API.
	IsRemote bool
	// Applicant, if set, is the applicant on whose behalf the operator makes the call.
	Applicant Applicant
	// Lang is the language of the response.
	Lang i18n.Lang
	// Within is the district that the call is about, or "" for all that the caller may see.
	Within string
	// IsConfined means that cases are looked up only in the district named by Within.
	IsConfined bool
	// RewoundTo is the past time that the call asks about, or zero for now.
	RewoundTo time.Time
	// RewoundToEntry, if not nil, gives that time as a journal entry instead.
	RewoundToEntry *EntryRef
	// AdmitsOutsiders is set by the API methods that an external program may call without acting for an officer.
	AdmitsOutsiders bool
	// AdmitsDesks is set by the API methods that a front desk may call for cases that it accepted on behalf of another
	// district.
	AdmitsDesks bool

	source *Source // the source of the engine that is being called
}

// EntryRef identifies one entry in a case's journal.
type EntryRef struct {
	// Case is the case's id, number or key, as the caller gave it.
	Case string
	// Seq is the entry's sequence number, starting at 1.
	Seq int64
}

// As returns the scope for calls by an officer or an external program. The scope is about the caller's own district, at
// the present time, in the default language.
func (s *Source) As(who view.Identity) Scope {
	return Scope{Who: Caller{who}, Lang: s.Config.Language, Within: who.District, source: s.Today}
}

// Operator returns the scope for calls by the server's operator, who has every permission. The scope is about all
// districts, at the present time.
func (s *Source) Operator() Scope {
	scope := s.As(view.Identity{Channel: s.Config.OperatorChannel})
	scope.IsOperator = true
	return scope
}

// Person returns a string that identifies who the call is for: the applicant if there is one, and otherwise the caller.
// The string may contain personal data.
func (s Scope) Person() string {
	if s.Applicant.IsSet() {
		return s.Applicant.Person()
	}
	return s.Who.Person()
}

// In returns a copy of the scope whose responses are in the given language.
func (s Scope) In(lang i18n.Lang) Scope {
	s.Lang = lang.Known()
	return s
}

// ConfinedTo returns a copy of the scope that is limited to one district. If district is "", the copy covers all
// districts.
func (s Scope) ConfinedTo(district string) Scope {
	s.Within = district
	s.IsConfined = district != ""
	return s
}

// Rewound returns a copy of the scope that shows the data as it was at the given time. A zero or future time means now.
func (s Scope) Rewound(to time.Time) Scope {
	s.RewoundTo = calendar.Truncate(to)
	s.RewoundToEntry = nil
	return s
}

// IsRewound reports whether the scope asks about a particular time or journal entry, instead of the present.
func (s Scope) IsRewound() bool { return !s.RewoundTo.IsZero() || s.RewoundToEntry != nil }

// WithOutsiders returns a copy of the scope that accepts calls from an external program acting on its own, rather than
// for an officer. API methods refuse such callers by default. A method calls WithOutsiders to opt in, and must then
// limit what the program sees.
func (s Scope) WithOutsiders() Scope {
	s.AdmitsOutsiders = s.AdmitsOutsiders || s.Who.IsOutsider()
	return s
}

// WithDesks returns a copy of the scope in which a front desk has access to the cases that it accepted for other
// districts. API methods deny that access by default. A method calls WithDesks to opt in, and must then limit what the
// desk sees.
//
// It has no effect for an external program, which never accepts cases for another district.
func (s Scope) WithDesks() Scope {
	s.AdmitsDesks = s.AdmitsDesks || s.Who.Service == nil
	return s
}
