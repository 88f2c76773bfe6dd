package register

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
	// Calendar, Edition and CalendarTitle are those of the calendar in force.
	Calendar      string    `json:"calendar"`
	Edition       string    `json:"edition"`
	CalendarTitle i18n.Text `json:"calendar_title"`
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
	// OneSided are those Overseers whom an officer of this lineage has appointed. They restrict nothing in their own.
	OneSided map[string][]string `json:"one_sided,omitempty"`
	// Bound are the districts whose units it binds as district:unit, sorted. They may include this one.
	Bound []string `json:"bound,omitempty"`
	// Runs are the procedures that it has ever run, sorted by name.
	Runs []Run `json:"runs,omitempty"`
	// Withdrawals are those of [State].
	Withdrawals []Withdrawal `json:"withdrawals,omitempty"`
	// Logins is nil if they are not known. The register has none; see [Metadata.SetLogins].
	Logins []byte `json:"logins,omitempty"`
}

// Run is a procedure in one district.
type Run struct {
	Name string `json:"n"`
	// Version is in force, or 0. If it is 0, Last is the one that was before.
	Version int `json:"v,omitempty"`
	Last    int `json:"last,omitempty"`
	// After is how long after Metadata.Began the version in force was recorded.
	After     time.Duration `json:"after,omitempty"`
	IsAdopted bool          `json:"adopted,omitempty"`
	// Withdrawn is [organisation.Timeline.Withdrawn].
	Withdrawn []int `json:"withdrawn,omitempty"`
	// Tightened is [Tightened] of the latest organisation.
	Tightened map[string][]organisation.TightenedLimit `json:"tightened,omitempty"`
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
		HasLeft:      s.HasLeft(),
		HasLists:     s.hasLists,
		Overseers:    Overseers(org),
		OneSided:     s.oneSidedOverseers(),
		Bound:        boundDistricts(s.Timeline.Facts()),
		Withdrawals:  s.withdrawals,
	}
	if cal := s.LatestCalendar(); cal != nil { // an empty register has none
		meta.setCalendar(cal)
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
		meta.Runs = append(meta.Runs, s.runOf(name, meta.Began))
	}
	return meta
}

// setCalendar sets the fields that describe the calendar in force.
func (m *Metadata) setCalendar(cal *calendar.Calendar) {
	data := cal.Data()
	m.Calendar = data.Name
	m.Edition = data.Edition
	m.CalendarTitle = data.Title

	firstUndecided := data.To + 1
	if len(data.Provisional) > 0 {
		firstUndecided = calendar.DateOf(slices.Min(data.Provisional), time.January, 1)
	}
	m.DecidedUntil = cal.Zone().At(firstUndecided, 0).UTC()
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

// runOf describes a procedure that the district runs or has run. began is the instant of the first record.
func (s *State) runOf(procedure string, began time.Time) Run {
	org := s.Timeline.Latest()
	run := Run{
		Name:      procedure,
		Version:   org.Version(procedure),
		IsAdopted: s.Timeline.Adoption(procedure) != nil,
		Withdrawn: s.Timeline.Withdrawn(procedure),
		Tightened: Tightened(org, procedure),
	}
	if run.Version != 0 {
		run.After = s.Timeline.InForceSince(procedure).Sub(began)
		return run
	}

	// The district no longer runs the procedure, so the list of its versions ends with 0, and the one before that is
	// the last that it ran. The list is empty if the procedure was only ever recorded with version 0.
	if versions := s.Timeline.Versions(procedure); len(versions) > 1 {
		run.Last = versions[len(versions)-2]
	}
	return run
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

// Since returns when the version in force was recorded.
func (m *Metadata) Since(r Run) time.Time { return m.Began.Add(r.After) }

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

// Tightened returns the limits of a procedure that an organisation has shortened, by clock or state, or nil.
func Tightened(org *organisation.View, procedure string) (limits map[string][]organisation.TightenedLimit) {
	for _, name := range org.TightenedNames(procedure) {
		if limits == nil {
			limits = map[string][]organisation.TightenedLimit{}
		}
		limits[name] = org.Tightened(procedure, name)
	}
	return limits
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

// ReportedWithdrawn returns the versions that reports call withdrawn, given the highest published version. There are
// none if only district files have set the version, and the district now runs the highest version or none.
func (r Run) ReportedWithdrawn(highest int) []int {
	runsOlderVersion := r.Version != 0 && r.Version < highest
	if r.IsAdopted || runsOlderVersion {
		return r.Withdrawn
	}
	return nil
}
