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
	OnlyOversees bool     `json:"only_oversees,omitempty"`
	HasLeft      bool     `json:"has_left,omitempty"`
	HasLists     bool     `json:"has_lists,omitempty"`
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
	// Bound are the other districts whose units it binds, sorted.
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
	t, org := s.Timeline, s.Timeline.Latest()
	meta := &Metadata{
		District: s.District, Title: s.Title, Position: s.Position, ChangedAt: s.ChangedAt.UTC(), Began: t.NextChange(time.Time{}).UTC(),
		Continues: org.Continues(), ContinuedBy: org.ContinuedBy(), Province: org.Province(), OnlyOversees: org.OnlyOversees(),
		HasLeft: s.HasLeft(), HasLists: s.evidence != nil, Overseers: Overseers(org), Bound: boundDistricts(t.Facts()),
		Withdrawals: s.withdrawals,
	}
	if cal := s.LatestCalendar(); cal != nil {
		data := cal.Data()
		end := data.To + 1
		if len(data.Provisional) > 0 {
			end = calendar.DateOf(slices.Min(data.Provisional), time.January, 1)
		}
		meta.Calendar = data.Name
		meta.Edition = data.Edition
		meta.CalendarTitle = data.Title
		meta.DecidedUntil = cal.Zone().At(end, 0).UTC()
	}
	for _, e := range s.epochs {
		if e.Cause.IsLoss() {
			meta.LastLoss = e.At.UTC()
		}
	}
	if s.AwaitsApproval() {
		meta.UnapprovedSince = s.LastSignOut().At.UTC()
	}
	codes := map[string]bool{s.District: true}
	procedures := map[string]bool{}
	for at := meta.Began; !at.IsZero(); at = t.NextChange(at.Add(calendar.Tick)) {
		then := t.At(at.Add(calendar.Tick))
		codes[cmp.Or(then.Code(), s.District)] = true
		for _, name := range then.Procedures() {
			procedures[name] = true
		}
	}
	meta.Codes = slices.Sorted(maps.Keys(codes))
	for _, name := range slices.Sorted(maps.Keys(procedures)) {
		r := Run{Name: name, Version: org.Version(name), IsAdopted: t.Adoption(name) != nil, Withdrawn: t.Withdrawn(name), Tightened: Tightened(org, name)}
		if r.Version != 0 {
			r.After = t.InForceSince(name).Sub(meta.Began)
		} else if ran := t.Versions(name); len(ran) > 1 { // it ends with 0
			r.Last = ran[len(ran)-2]
		}
		meta.Runs = append(meta.Runs, r)
	}
	return meta
}

// Run returns a procedure in the district, or the zero Run if it has never had it.
func (m *Metadata) Run(procedure string) Run {
	if at, found := slices.BinarySearchFunc(m.Runs, procedure, func(r Run, name string) int { return strings.Compare(r.Name, name) }); found {
		return m.Runs[at]
	}
	return Run{}
}

// Since returns when the version in force was recorded.
func (m *Metadata) Since(r Run) time.Time { return m.Began.Add(r.After) }

// Overseers returns the units of other districts to which an organisation binds the roles of auditor and
// administrator, by role, or nil.
func Overseers(org *organisation.View) (units map[string][]string) {
	for _, role := range []string{organisation.Auditor, organisation.Administrator} {
		for _, unit := range org.BoundUnits("", role) {
			if !strings.Contains(unit, ":") {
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

func boundDistricts(facts []organisation.Fact) (districts []string) {
	for _, f := range facts {
		if f.Kind != organisation.BindingFact || !strings.Contains(f.Body, ":") {
			continue
		}
		units, _ := organisation.ParseBody[[]string](f.Body) // the fold has read it
		for _, unit := range units {
			if district, _, isForeign := strings.Cut(unit, ":"); isForeign {
				districts = append(districts, district)
			}
		}
	}
	slices.Sort(districts)
	return slices.Compact(districts)
}

// SetLogins records how those who serve in a register sign in, unless names are not the ones to which it commits.
// It keeps two bytes of each login. That rules out nearly all districts, and names nobody.
func (m *Metadata) SetLogins(s *State, names map[string]Name) {
	if !maps.EqualFunc(names, s.names, func(n Name, commitment string) bool { return n.Commitment() == commitment }) {
		return
	}
	for _, id := range s.Timeline.Latest().People() {
		mark := loginMark(cmp.Or(names[id].Login, id), names[id].Login == "")
		m.Logins = append(m.Logins, mark[:]...)
	}
}

// MayHaveLogin reports whether somebody may serve in the district who has a login or, with isID, who has
// that id and no login.
func (m *Metadata) MayHaveLogin(login string, isID bool) bool {
	mark := loginMark(login, isID)
	for i := 0; i+1 < len(m.Logins); i += 2 {
		if [2]byte(m.Logins[i:]) == mark {
			return true
		}
	}
	return m.Logins == nil
}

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
	if r.IsAdopted || r.Version != 0 && r.Version < highest {
		return r.Withdrawn
	}
	return nil
}
