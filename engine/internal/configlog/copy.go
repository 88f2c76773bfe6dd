package configlog

import (
	"cmp"
	"encoding/hex"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// Mark identifies a standard by the last record that changed it. The position alone would not do, because a restored
// register uses positions again.
type Mark struct {
	Position int64  `json:"position"`
	Hash     string `json:"hash"`
}

// Copy is the body of a record of [CopyKind]. It says that the register agrees with a standard.
type Copy struct {
	Mark
	// Effective is when the versions that were recorded with it came into force in the standard, or zero.
	Effective time.Time `json:"effective,omitzero"`
	// Next is when an adoption starts or ends next, or zero.
	Next time.Time `json:"next,omitzero"`
	// At is the instant of the record.
	At time.Time `json:"-"`
}

// HasExpired reports whether an adoption has started or ended since the copy was made.
func (c Copy) HasExpired(now time.Time) bool { return !c.Next.IsZero() && !c.Next.After(now) }

// StandardOwner returns the district whose register has the standard that this one follows: a member's province, or else
// the district itself or its successor.
func (s *State) StandardOwner() string {
	if org := s.Timeline.Latest(); org.Membership() != nil {
		return org.Province()
	}
	return cmp.Or(s.Timeline.Latest().ContinuedBy(), s.District)
}

// StandardOwner is [State.Keeper].
func (m *Metadata) StandardOwner() string {
	if m.IsMember {
		return m.Province
	}
	return cmp.Or(m.ContinuedBy, m.District)
}

// Copy returns the latest copy. If the district has joined, left or merged since, it has only the instant of that.
func (s *State) Copy() Copy { return s.lastCopy }

// MarkFor returns the mark of the standard that the register keeps for a district. Its own lineage has only its
// adoptions to follow.
func (s *State) MarkFor(district string) Mark {
	if s.IsOrContinues(district) {
		return s.adoptedMark
	}
	return s.standardMark
}

// IsBehind reports whether the district has yet to copy something from its keeper. It takes constant time.
func (s *State) IsBehind(standardOwner *State, now time.Time) bool {
	return s.lastCopy.Mark != standardOwner.MarkFor(s.District) || s.lastCopy.HasExpired(now)
}

// IsBehind is [State.IsBehind].
func (m *Metadata) IsBehind(standardOwner *Metadata, now time.Time) bool {
	mark := standardOwner.Adopted
	if m.IsMember {
		mark = standardOwner.Standard
	}
	return m.Copy.Mark != mark || m.Copy.HasExpired(now)
}

// StandardAuthors returns who last changed the standard as a whole, its units and bindings, and its calendar.
func (s *State) StandardAuthors() (last, ofWards, ofCalendar string) {
	return s.standardBy, s.wardsBy, s.calendars[len(s.calendars)-1].by
}

// CaughtUpWith returns the first instant at which the register had the versions that its standard gave it at another.
// The two differ only if a copy was late.
func (s *State) CaughtUpWith(instant time.Time) time.Time {
	for _, late := range slices.Backward(s.datedCopies) {
		if late.Effective.Before(instant) {
			return calendar.Later(instant, late.At.Add(calendar.Tick))
		}
	}
	return instant
}

// addCopy applies a record of CopyKind, or returns why it is invalid.
func (s *State) addCopy(r *Record) (reason i18n.Text) {
	s.lastCopy = Copy{At: r.At}
	reason = r.readBody(&s.lastCopy)
	if !s.lastCopy.Effective.IsZero() {
		s.datedCopies = append(slices.Clip(s.datedCopies), s.lastCopy)
	}
	return reason
}

// noteStandard notes what a record means for the standard that the register keeps or follows.
func (s *State) noteStandard(r *Record) {
	kind := organisation.Kind(r.Kind)
	isOverseer := r.Key == organisation.Administrator || r.Key == organisation.Auditor
	changesWards := kind == organisation.WardsFact || (kind == organisation.BindingFact && isOverseer)
	if changesWards || r.Kind == CalendarKind || r.Kind == AdoptionsKind {
		s.standardMark = Mark{Position: r.Position, Hash: hex.EncodeToString(r.Hash[:])}
		s.standardBy = r.By
	}

	switch {
	case changesWards:
		s.wardsBy = r.By
	case r.Kind == AdoptionsKind:
		s.adoptedMark = s.standardMark
	case kind == organisation.MemberFact: // what a member adopted while it was independent must never return
		s.adoptions = map[string][]Adoption{}
		s.adoptedMark = Mark{}
		s.lastCopy = Copy{At: r.At}
	case kind == organisation.ContinuesFact: // the adoptions of a predecessor cover the district from now on
		s.lastCopy = Copy{At: r.At}
	}
}

// Batch collects the records of one transaction, which may have several authors and instants.
type Batch struct {
	// Records follow the register with which the batch began.
	Records []Record

	end State // enough of the state after Records to chain more
}

// NewBatch returns an empty batch that continues the register.
func (s *State) NewBatch() *Batch { return &Batch{end: *s} }

// Add numbers, links and hashes more records. The error wraps ErrBackdated or ErrLeft.
func (b *Batch) Add(by string, at time.Time, records ...Record) error {
	chained, err := b.end.chain(records, by, at)
	for i := range chained {
		b.end.advanceTo(&chained[i])
	}
	b.Records = append(b.Records, chained...)
	return err
}
