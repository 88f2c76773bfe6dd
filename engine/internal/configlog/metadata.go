package configlog

import (
	"cmp"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// Metadata is what a question about all districts needs of one register. The registers of a country
// would take seconds to read, and too much memory to keep. It must not be changed.
type Metadata struct {
	District string `json:"district"`
	// Title is [State.Title].
	Title i18n.Text `json:"title,omitzero"`
	// Position is that of the last record. Began and ChangedAt are the instants of the first, and of the last
	// that is more than evidence.
	Position  int64     `json:"position"`
	Began     time.Time `json:"began"`
	ChangedAt time.Time `json:"changed_at"`

	Continues    []string `json:"continues,omitempty"`
	ContinuedBy  string   `json:"continued_by,omitempty"`
	Province     string   `json:"province,omitempty"`
	ApplyOnline  bool     `json:"apply_online,omitempty"`
	OnlyOversees bool     `json:"only_oversees,omitempty"`
	IsDepartment bool     `json:"is_department,omitempty"`
	HasLeft      bool     `json:"has_left,omitempty"`
	HasLists     bool     `json:"has_lists,omitempty"` // the register has records on the external cases of 0.4.0
	IsProvince   bool     `json:"is_province,omitempty"`
	IsMember     bool     `json:"is_member,omitempty"`
	// Standard and Adopted are [State.MarkFor] a member and for the district itself. Copy is [State.Copy].
	Standard Mark `json:"standard,omitzero"`
	Adopted  Mark `json:"adopted,omitzero"`
	Copy     Copy `json:"copy,omitzero"`
	// DecidedUntil is when the first provisional year of the calendar begins, or else when it ends.
	DecidedUntil time.Time `json:"decided_until,omitzero"`
	// LastLoss is when the last epoch began before which work may have been lost, or zero.
	LastLoss time.Time `json:"last_loss,omitzero"`
	// UnapprovedSince is when the epoch began whose approval the district awaits, or zero.
	UnapprovedSince time.Time `json:"unapproved_since,omitzero"`
	// Codes are all that a case number may begin with: the district's name, and each code that it has had.
	Codes []string `json:"codes"`
	// Overseers is [Overseers] of the latest organisation.
	Overseers map[string][]string `json:"overseers,omitempty"`
	// Bound are the districts whose units it binds as district:unit, sorted. They may include this one.
	Bound []string `json:"bound,omitempty"`
	// Runs are the procedures that it has ever run, sorted by name.
	Runs []Run `json:"runs,omitempty"`
	// Logins is nil if they are not known. The register has none; see [Metadata.SetLogins].
	Logins []byte `json:"logins,omitempty"`
}

// Run is a procedure in one district.
type Run struct {
	Name string `json:"n"`
	// Version is in force, or 0.
	Version int `json:"v,omitempty"`
}

// Metadata returns the metadata of the register, without logins.
func (s *State) Metadata() *Metadata {
	org := s.Timeline.Latest()
	meta := &Metadata{
		District:     s.District,
		Title:        s.Title,
		Position:     s.Position,
		Began:        s.Timeline.NextChange(time.Time{}).UTC(),
		ChangedAt:    s.ChangedAt.UTC(),
		Continues:    org.Continues(),
		ContinuedBy:  org.ContinuedBy(),
		Province:     org.Province(),
		ApplyOnline:  org.ApplyOnline(),
		OnlyOversees: org.OnlyOversees(),
		IsDepartment: org.IsDepartment(),
		IsProvince:   org.Wards() != nil,
		IsMember:     org.Membership() != nil,
		Adopted:      s.adoptedMark,
		Copy:         Copy{Mark: s.lastCopy.Mark, Next: s.lastCopy.Next},
		HasLeft:      s.HasLeft(),
		HasLists:     s.hasLists,
		Overseers:    Overseers(org),
		Bound:        boundDistricts(s.Timeline.Facts()),
	}
	if meta.IsProvince {
		meta.Standard = s.standardMark
	}
	if cal := s.LatestCalendar(); cal != nil { // an empty register has none
		meta.DecidedUntil = decidedUntil(cal)
	}

	for _, epoch := range s.epochs {
		if epoch.Cause.IsLoss() {
			meta.LastLoss = epoch.At.UTC()
		}
	}
	if s.AwaitsApproval() {
		meta.UnapprovedSince = s.LastSignOut().At.UTC()
	}

	codes, procedures := s.codesAndProceduresSince(meta.Began)
	meta.Codes = codes
	for _, name := range procedures {
		meta.Runs = append(meta.Runs, Run{Name: name, Version: org.Version(name)})
	}
	return meta
}

// decidedUntil returns [Metadata.DecidedUntil] for a calendar.
func decidedUntil(cal *calendar.Calendar) time.Time {
	data := cal.Data()
	firstUndecided := data.To + 1
	if len(data.Provisional) > 0 {
		firstUndecided = calendar.DateOf(slices.Min(data.Provisional), time.January, 1)
	}
	return cal.Zone().At(firstUndecided, 0).UTC()
}

// codesAndProceduresSince returns [Metadata.Codes], and the sorted names of all the procedures that the district has
// run. began is the instant of the first record.
func (s *State) codesAndProceduresSince(began time.Time) (codes, procedures []string) {
	codeSet := map[string]bool{s.District: true}
	procedureSet := map[string]bool{}
	for change := began; !change.IsZero(); {
		after := change.Add(calendar.Tick) // a change is in force only after its own instant
		org := s.Timeline.At(after)
		codeSet[cmp.Or(org.Code(), s.District)] = true
		for _, name := range org.Procedures() {
			procedureSet[name] = true
		}
		change = s.Timeline.NextChange(after)
	}
	return slices.Sorted(maps.Keys(codeSet)), slices.Sorted(maps.Keys(procedureSet))
}

// Run returns a procedure in the district, or the zero Run if it has never had it.
func (m *Metadata) Run(procedure string) Run {
	compareName := func(run Run, name string) int { return strings.Compare(run.Name, name) }
	i, found := slices.BinarySearchFunc(m.Runs, procedure, compareName)
	if !found {
		return Run{}
	}
	return m.Runs[i]
}

// Overseers returns the units of other districts to which an organisation binds the roles of auditor and
// administrator, by role, or nil.
func Overseers(org *organisation.View) (units map[string][]string) {
	for _, role := range []string{organisation.Auditor, organisation.Administrator} {
		for _, unit := range org.BoundUnits("", role) {
			if isForeign := strings.Contains(unit, ":"); !isForeign {
				continue
			}
			if units == nil {
				units = map[string][]string{}
			}
			units[role] = append(units[role], unit)
		}
	}
	return units
}

// boundDistricts returns the other districts whose units the facts bind to a role, sorted. Such a unit is written
// "DISTRICT:UNIT".
func boundDistricts(facts []organisation.Fact) (districts []string) {
	for _, fact := range facts {
		if fact.Kind != organisation.BindingFact || !strings.Contains(fact.Body, ":") {
			continue
		}
		units, _ := organisation.ParseBody[[]string](fact.Body) // the fold has read it
		for _, unit := range units {
			if district, _, isForeign := strings.Cut(unit, ":"); isForeign {
				districts = append(districts, district)
			}
		}
	}

	slices.Sort(districts)
	return slices.Compact(districts)
}

// SetLogins records the logins of the officers who serve in the district. It does nothing unless names are those to
// which the register commits. It keeps two bytes of each login, which rule out nearly all districts and name nobody.
func (m *Metadata) SetLogins(s *State, names map[string]Name) {
	hasCommitment := func(name Name, commitment string) bool { return name.Commitment() == commitment }
	if !maps.EqualFunc(names, s.names, hasCommitment) {
		return
	}

	for _, id := range s.Timeline.Latest().People() {
		login := names[id].Login
		mark := loginMark(cmp.Or(login, id), login == "")
		m.Logins = append(m.Logins, mark[:]...)
	}
}

// MayHaveLogin reports whether somebody may serve in the district who has a login or, with isID, who has
// that id and no login.
func (m *Metadata) MayHaveLogin(login string, isID bool) bool {
	if m.Logins == nil { // they are not known
		return true
	}

	mark := loginMark(login, isID)
	for i := 0; i+1 < len(m.Logins); i += 2 {
		if [2]byte(m.Logins[i:]) == mark {
			return true
		}
	}
	return false
}

// loginMark returns the two bytes that stand for a login in [Metadata.Logins]: 15 bits of its checksum, and one bit
// that is set if it is an officer's id.
func loginMark(login string, isID bool) [2]byte {
	sum := uint16(crc32.ChecksumIEEE([]byte(login))) &^ 1
	if isID {
		sum |= 1
	}
	return [2]byte{byte(sum >> 8), byte(sum)}
}
