package configlog

import (
	"cmp"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// Metadata is a small summary of a district's configuration, for queries across all districts. Reading the full
// configuration logs of a whole country would take seconds, and caching them would take too much memory. Metadata
// values are shared, and must not be modified.
//
//   - Continues lists the districts that were merged into this one.
//   - ContinuedBy names the district that this one was merged into.
//   - ApplyOnline means that applicants can apply on the server's public web pages.
//   - OnlyOversees means that the district supervises others and runs no procedures.
//   - IsDepartment means that it is an office above the lowest level of government.
//   - HasLeft means that it was relocated to another database.
//   - IsMember means that it takes its configuration from its province.
type Metadata struct {
	District string `json:"district"`
	// Title is the district's display name.
	Title i18n.Text `json:"title,omitzero"`
	// Position is the position of the last record in the configuration log. Began is the time of the first record.
	// ChangedAt is [State.ChangedAt].
	Position  int64     `json:"position"`
	Began     time.Time `json:"began"`
	ChangedAt time.Time `json:"changed_at"`
	// ListedSince is the time of the last change to Title, Continues, ContinuedBy, Province, OnlyOversees or HasLeft.
	// It is zero in the metadata that releases before 0.12.0 stored.
	ListedSince time.Time `json:"listed_since,omitzero"`

	Continues    []string `json:"continues,omitempty"`
	ContinuedBy  string   `json:"continued_by,omitempty"`
	Province     string   `json:"province,omitempty"`
	ApplyOnline  bool     `json:"apply_online,omitempty"`
	OnlyOversees bool     `json:"only_oversees,omitempty"`
	IsDepartment bool     `json:"is_department,omitempty"`
	HasLeft      bool     `json:"has_left,omitempty"`
	IsProvince   bool     `json:"is_province,omitempty"`
	IsMember     bool     `json:"is_member,omitempty"`
	// These version stamps show whether a district has yet to copy a change of shared configuration; see
	// [Metadata.IsBehind].
	//
	//   - Standard: what this district, if it is a province, shares with its members
	//   - Adopted: this district's own choice of procedure versions and calendars
	//   - Copy: what this district last copied
	Standard Mark `json:"standard,omitzero"`
	Adopted  Mark `json:"adopted,omitzero"`
	Copy     Copy `json:"copy,omitzero"`
	// DecidedUntil is the time up to which the calendar's holidays are officially decided.
	DecidedUntil time.Time `json:"decided_until,omitzero"`
	// LastLoss is the time of the latest event that may have lost data, such as a restore or a failover. It is zero if
	// there is none.
	LastLoss time.Time `json:"last_loss,omitzero"`
	// LastOmission is [State.LastOmission].
	LastOmission time.Time `json:"last_omission,omitzero"`
	// UnapprovedSince is the time of a restore or similar event that still awaits an administrator's approval. It is
	// zero if there is none.
	UnapprovedSince time.Time `json:"unapproved_since,omitzero"`
	// Codes lists the possible prefixes of the district's case numbers: its id, and every office code that it has had.
	Codes []string `json:"codes"`
	// Overseers lists, by role, the units of other districts that audit or administer this district.
	Overseers map[string][]string `json:"overseers,omitempty"`
	// Bound lists, in sorted order, the districts named in this district's role assignments. An assignment names a
	// district by giving the role to a unit written as "DISTRICT:UNIT". The list may include this district.
	Bound []string `json:"bound,omitempty"`
	// Runs lists every procedure that the district has ever run, sorted by name.
	Runs []Run `json:"runs,omitempty"`
	// Logins holds two-byte hashes of the officers' logins, or nil if they are unknown; see [Metadata.SetLogins].
	// The JSON key changes whenever the hash does, so that the hashes of an earlier release count as unknown.
	Logins []byte `json:"login_marks,omitempty"`
}

// Run names a procedure that a district runs, or has run in the past.
type Run struct {
	Name string `json:"n"`
	// Version is the version in force, or 0 if the district no longer runs the procedure.
	Version int `json:"v,omitempty"`
	// Since is when the district last began or ceased to run the procedure, in Unix microseconds. It is 0 if that was
	// no later than [Metadata.ListedSince].
	Since int64 `json:"s,omitempty"`
}

// Metadata returns a small summary of the district's configuration, for queries across all districts. The result's
// Logins field is nil, because logins are stored outside the configuration log; see [Metadata.SetLogins].
func (s *State) Metadata() *Metadata {
	org := s.Timeline.Latest()
	meta := &Metadata{
		District:     s.District,
		Title:        s.Title,
		Position:     s.Position,
		Began:        s.Timeline.NextChange(time.Time{}).UTC(),
		ChangedAt:    s.ChangedAt.UTC(),
		LastOmission: s.LastOmission.UTC(),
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
		Overseers:    Overseers(org),
		Bound:        boundDistricts(s.Timeline.Facts()),
	}
	if meta.IsProvince {
		meta.Standard = s.standardMark
	}
	if cal := s.LatestCalendar(); cal != nil { // a district without records has no calendar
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

	meta.addHistory(s)
	return meta
}

// decidedUntil returns the time up to which a calendar's holidays are final. A year is provisional until its holidays
// are officially decided, and the result is local midnight at the start of the first such year. If no year is
// provisional, the result is the end of the calendar's last day.
func decidedUntil(cal *calendar.Calendar) time.Time {
	data := cal.Data()
	firstUndecided := data.To + 1
	if len(data.Provisional) > 0 {
		firstUndecided = calendar.DateOf(slices.Min(data.Provisional), time.January, 1)
	}
	return cal.Zone().At(firstUndecided, 0).UTC()
}

// addHistory sets the fields of m that depend on the district's earlier configurations: Codes, Runs and ListedSince.
// m.Began must already be set.
func (m *Metadata) addHistory(s *State) {
	codes := map[string]bool{s.District: true}
	runSince := map[string]time.Time{} // by procedure
	listedSince := calendar.Later(m.Began, calendar.Later(s.titledAt, s.lastRelocation()))

	before := s.Timeline.At(m.Began)
	for change := m.Began; !change.IsZero(); {
		after := change.Add(calendar.Tick) // a change takes effect just after its own timestamp
		org := s.Timeline.At(after)
		codes[cmp.Or(org.Code(), s.District)] = true
		if !isListedAlike(before, org) {
			listedSince = calendar.Later(listedSince, change)
		}
		for _, name := range slices.Concat(before.Procedures(), org.Procedures()) {
			if _, hasRun := runSince[name]; !hasRun || (before.Version(name) == 0) != (org.Version(name) == 0) {
				runSince[name] = change
			}
		}
		before, change = org, s.Timeline.NextChange(after)
	}

	m.Codes = slices.Sorted(maps.Keys(codes))
	m.ListedSince = listedSince.UTC()
	for _, name := range slices.Sorted(maps.Keys(runSince)) {
		run := Run{Name: name, Version: s.Timeline.Latest().Version(name)}
		if runSince[name].After(listedSince) {
			run.Since = runSince[name].UnixMicro()
		}
		m.Runs = append(m.Runs, run)
	}
}

// isListedAlike reports whether a and b agree in the fields that [Metadata.ListedSince] covers.
func isListedAlike(a, b *organisation.View) bool {
	hasSameMergers := a.ContinuedBy() == b.ContinuedBy() && slices.Equal(a.Continues(), b.Continues())
	return hasSameMergers && a.Province() == b.Province() && a.OnlyOversees() == b.OnlyOversees()
}

// lastRelocation returns the time at which [State.HasLeft] last changed, or the zero time if it never did.
func (s *State) lastRelocation() (at time.Time) {
	hasLeft := false
	for _, epoch := range s.epochs {
		if hasLeft != (epoch.Cause == Left) {
			hasLeft, at = !hasLeft, epoch.At
		}
	}
	return at
}

// OfferedSince returns the time of the last change that decides whether, and under which title, a form offers the
// district as a choice. It covers the fields named at [Metadata.ListedSince], and whether the district runs procedure,
// which may be "". A form as of a later time can use m, and need not replay the district's log.
func (m *Metadata) OfferedSince(procedure string) time.Time {
	if m.ListedSince.IsZero() {
		return m.ChangedAt
	}
	if since := m.Run(procedure).Since; since != 0 {
		return time.UnixMicro(since)
	}
	return m.ListedSince
}

// Run returns the name and current version of a procedure in the district. It returns the zero Run if the district has
// never run the procedure.
func (m *Metadata) Run(procedure string) Run {
	compareName := func(run Run, name string) int { return strings.Compare(run.Name, name) }
	i, found := slices.BinarySearchFunc(m.Runs, procedure, compareName)
	if !found {
		return Run{}
	}
	return m.Runs[i]
}

// Overseers returns the units of other districts that hold the auditor or administrator role in org, such as a
// province's inspectorate. The result maps each role to units of the form "DISTRICT:UNIT". It is nil if there are none.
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

// boundDistricts returns the sorted ids of the districts that are named in a district's role bindings. A binding gives
// a role to units, and names a unit of another district as "DISTRICT:UNIT". The facts are the items of the district's
// configuration.
func boundDistricts(facts []organisation.Fact) (districts []string) {
	for _, fact := range facts {
		if fact.Kind != organisation.BindingFact || !strings.Contains(fact.Body, ":") {
			continue
		}
		units, _ := organisation.ParseBody[[]string](fact.Body) // already validated when the record was applied
		for _, unit := range units {
			if district, _, isForeign := strings.Cut(unit, ":"); isForeign {
				districts = append(districts, district)
			}
		}
	}

	slices.Sort(districts)
	return slices.Compact(districts)
}

// SetLogins fills in m.Logins, so that sign-in can find an officer's district without reading the staff of every
// district. It stores a two-byte hash of each current officer's login, which rules out nearly all districts but
// identifies nobody.
//
// Names and logins are stored outside the configuration log, so the caller supplies them, keyed by officer id.
// SetLogins does nothing unless they match the hashes that the log has recorded.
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

// MayHaveLogin reports whether a current officer of the district may sign in with the given string. It lets sign-in
// skip most districts without reading their staff. Officers without a login sign in with their id; set isID to look for
// those officers instead.
//
// Like a Bloom filter, it can return false positives, so the caller must check the district's staff. It always returns
// true if [Metadata.SetLogins] has not supplied the logins.
func (m *Metadata) MayHaveLogin(login string, isID bool) bool {
	if m.Logins == nil {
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

// loginMark returns the two-byte hash that stands for an officer's login in [Metadata.Logins]. An officer without a
// login signs in with their id; in that case, pass the id and set isID. The upper 15 bits come from the CRC-32 of
// [organisation.FoldLogin], and the lowest bit is isID.
func loginMark(login string, isID bool) [2]byte {
	sum := uint16(crc32.ChecksumIEEE([]byte(organisation.FoldLogin(login)))) &^ 1
	if isID {
		sum |= 1
	}
	return [2]byte{byte(sum >> 8), byte(sum)}
}
