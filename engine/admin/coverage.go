package admin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// Coverage reports where districts differ from the procedure versions, calendar and units that their province
// prescribes, including the differences of version that are only scheduled. It also lists the roles that lack staff. It
// covers all districts, even if the client is limited to one.
//
// If the store has several districts, two rules apply to a district that follows no province:
//
//   - It counts as differing, unless it only oversees other districts.
//   - Its staff are checked only for the operator, or if it is the caller's own district, because reading thousands of
//     districts is slow.
//
// The caller needs [auth.OpProcedureShow].
func (c Client) Coverage(ctx context.Context) (Coverage, error) {
	ctx, call, err := c.begin(ctx, apicall.ConfigLogQuery)
	if err != nil {
		return Coverage{}, err
	}
	if err := call.Rights.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return Coverage{}, err
	}

	all, err := call.TitledDistricts(ctx)
	if err != nil {
		return Coverage{}, err
	}
	survey, err := call.newSurvey(ctx, all)
	if err != nil {
		return Coverage{}, errmap.Wrap(err)
	}

	for _, district := range all {
		err := survey.addDistrict(ctx, district.Metadata)
		if errors.Is(err, errs.ErrUnavailable) {
			survey.addUnreachable(district.District)
		} else if err != nil {
			return Coverage{}, err
		}
	}
	return survey.finish(ctx), nil
}

// survey builds a [Coverage] report by comparing each district in turn with the configuration that its province
// prescribes.
type survey struct {
	call       *call
	now        time.Time
	doc        Coverage
	procedures map[string]i18n.Text      // titles of all published procedures, by name
	exceptions map[[3]string]*Exception  // the differences found so far, keyed by kind, subject and title
	differs    map[string]bool           // IDs of the districts that have at least one difference
	runBy      map[catalogue.Version]int // how many wards run each version
	diverging  map[string]bool           // the procedures in which some ward is scheduled to differ
	vacancies  *vacancyFinder

	versionsInUse map[string]int // by procedure, how many of its versions some district runs
}

// newSurvey starts a [Coverage] report, which lists how districts differ from their province's configuration. Pass it
// the reachable districts, and then call addDistrict for each of them. newSurvey itself adds the unreachable districts
// to the report.
func (c *call) newSurvey(ctx context.Context, all []districtconfig.TitledDistrict) (*survey, error) {
	now, err := c.Districts.Now(ctx)
	if err != nil {
		return nil, err
	}

	s := &survey{
		now:        now,
		call:       c,
		doc:        Coverage{Titles: map[string]string{}, Classes: map[string][]string{}},
		procedures: map[string]i18n.Text{},
		exceptions: map[[3]string]*Exception{},
		differs:    map[string]bool{},
		runBy:      map[catalogue.Version]int{},
		diverging:  map[string]bool{},
		vacancies:  c.newVacancyFinder(),

		versionsInUse: map[string]int{},
	}
	s.vacancies.leaveAt = now
	for _, district := range all {
		s.doc.Titles[district.District] = district.Title
	}
	for _, missing := range c.MissingDistricts() {
		s.doc.Titles[missing.District] = missing.Title
		s.addUnreachable(missing.District)
	}

	published, err := c.Node.Machines.List(ctx)
	if err != nil {
		return nil, err
	}
	for _, listed := range published {
		s.procedures[listed.Name] = listed.Title
		runsIt := func(d districtconfig.TitledDistrict) bool { return d.Run(listed.Name).Version == listed.Version }
		if !slices.ContainsFunc(all, runsIt) {
			continue
		}

		summary, err := c.Node.Machines.Summary(ctx, listed.Name, listed.Version)
		if err != nil {
			return nil, err
		}
		s.vacancies.include(catalogue.Version{Name: listed.Name, Number: listed.Version}, summary.RoleNeeds)
		s.versionsInUse[listed.Name]++
	}
	s.doc.Procedures = len(s.versionsInUse)
	return s, nil
}

// addDistrict adds one district to the [Coverage] report. It records how the district differs from the configuration
// that its province prescribes, and which of its roles lack staff.
//
// A district that is neither a province nor a member of one is reported as independent, unless it only oversees other
// districts or is the only district in the store.
func (s *survey) addDistrict(ctx context.Context, meta *configlog.Metadata) error {
	switch {
	case meta.HasLeft: // relocated to another database
		return nil
	case meta.IsProvince:
		s.doc.Provinces++
	case !meta.IsMember && len(s.doc.Titles) > 1:
		if !meta.OnlyOversees {
			s.add(meta.District, ExceptionIndependent, "", i18n.T("Keeps its own procedures and calendar"))
			s.compareIndependent(meta)
		}
		// There may be thousands of independent districts, and reading their configuration logs takes seconds. That is
		// too long for a page, but not for the operator, whose exit status must be right.
		if !s.call.IsOperator && meta.District != s.call.Who.District {
			return nil
		}
	}

	state, err := s.call.Districts.ConfigLog(ctx, meta.District)
	if err != nil {
		return err
	}
	if meta.IsMember {
		if err := s.compare(ctx, state); err != nil {
			return err
		}
	}

	org := state.Timeline.Latest()
	runs := func(v catalogue.Version) bool { return org.Version(v.Name) == v.Number }
	return s.vacancies.search(ctx, meta.District, org, runs)
}

// compareIndependent adds an exception for each procedure that an independent district runs, if some other district
// runs another version of it. There is no standard to say which of them is right, so each independent one is listed.
func (s *survey) compareIndependent(meta *configlog.Metadata) {
	for name, title := range s.procedures {
		if version := meta.Run(name).Version; version > 0 && s.versionsInUse[name] > 1 {
			s.add(meta.District, ExceptionVersion, fmt.Sprintf("%s@%d", name, version), i18n.T("%v, version %d", title, version))
		}
	}
}

// compare records how a member district differs from the procedure versions, calendar and units that its province
// prescribes. If the member is a ward, compare also counts it in the report's totals.
func (s *survey) compare(ctx context.Context, member *configlog.State) error {
	// The member cannot be compared if its province is unknown, or has already proved unreadable. (That is the only
	// reason for a province to be in s.differs.)
	if s.doc.Titles[member.StandardOwner()] == "" || s.differs[member.StandardOwner()] {
		s.addUnreachable(member.District)
		return nil
	}
	province, err := s.call.Districts.ConfigLog(ctx, member.StandardOwner())
	if err != nil {
		return err
	}

	now := calendar.Later(s.now, province.At) // another node's clock may be ahead
	if member.IsBehind(province, now) || !s.hasStandardUnits(province, member) {
		s.addBehind(member.District)
	}
	s.compareVersions(province, member, now)
	if err := s.compareCalendars(ctx, province.LatestCalendar(), member); err != nil {
		return err
	}

	org := member.Timeline.Latest()
	if !org.IsWard() {
		return nil
	}
	s.doc.Wards++
	if !s.differs[member.District] {
		s.doc.Identical++
	}
	for name := range s.procedures {
		if number := org.Version(name); number > 0 {
			s.runBy[catalogue.Version{Name: name, Number: number}]++
		}
	}
	for _, class := range org.Classes() {
		s.doc.Classes[class] = append(s.doc.Classes[class], member.District)
	}
	return nil
}

// hasStandardUnits reports whether a member district has the units and role assignments that its province prescribes.
// It applies the province's configuration to a copy of the member's configuration, and checks that nothing changes. A
// role assignment that applies to just one procedure always counts as a difference.
func (s *survey) hasStandardUnits(province, member *configlog.State) bool {
	org := member.Timeline.Latest()
	if province.Timeline.Latest().Wards() == nil {
		return false
	}
	file := org.File(member.District, nil)
	file.Procedures = nil // compareVersions checks the procedures
	held := file.Facts()
	file.Follow(organisation.NewMembership(province.District, province.Timeline.Latest(), org.IsDepartment()))

	// The province may assign a role to a unit of district A, although A has since been merged into B. The member then
	// uses a unit of B. Do not count that as a difference.
	wasMerged := func(unit string) bool {
		district, _, isElsewhere := strings.Cut(unit, ":")
		return isElsewhere && s.doc.Titles[district] == ""
	}
	for i, binding := range file.Roles {
		if slices.ContainsFunc(binding.Units, wasMerged) {
			file.Roles[i].Units = org.BoundUnits("", binding.Role)
		}
	}
	return slices.Equal(held, file.Facts()) && !org.BindsByProcedure()
}

// compareVersions checks which procedure versions a member of a province runs, and adds two kinds of difference to the
// [Coverage] report:
//
//   - The member does not run the version that the province has chosen for it.
//   - The member is a ward and runs a different version from the other wards, for example to try out a new version.
//     Departments are not compared in this way, because each has its own procedures.
func (s *survey) compareVersions(province, member *configlog.State, now time.Time) {
	org := member.Timeline.Latest()
	for name, title := range s.procedures {
		version := org.Version(name)
		switch {
		case version != province.VersionFor(member, name, now):
			s.addBehind(member.District)
		case org.IsWard() && version != province.CommonVersion(name, now):
			subject := fmt.Sprintf("%s@%d", name, version)
			s.add(member.District, ExceptionVersion, subject, i18n.T("%v, version %d", title, version))
		}
		if org.IsWard() {
			s.compareSchedule(province, member, name, now)
		}
	}
}

// compareSchedule adds an exception for each later date on which ward begins to differ from the other wards in the
// named procedure, or goes on differing with another version.
func (s *survey) compareSchedule(province, ward *configlog.State, name string, now time.Time) {
	ownVersion := func(at time.Time) int { // 0 if the ward runs the same version as the others
		if version := province.VersionFor(ward, name, at); version != province.CommonVersion(name, at) {
			return version
		}
		return 0
	}

	previous := ownVersion(now)
	for _, at := range districtconfig.LaterChanges(province.Adoptions(name), now) {
		version := ownVersion(at)
		if version != 0 && version != previous {
			date := ward.Zone().DateOf(at)
			title := i18n.T("%v, version %d, from %s", s.procedures[name], version, ward.Zone().FormatDate(date))
			s.add(ward.District, ExceptionVersion, fmt.Sprintf("%s@%d", name, version), title).From = date
			s.diverging[name] = true
		}
		previous = version
	}
}

// compareCalendars adds to the [Coverage] report each way in which a member district's calendar differs from its
// province's calendar. The standard parameter is the province's calendar.
//
// If the member uses a different edition of the calendar, only that is reported. Otherwise the working hours are
// compared day by day, so that a difference is found whatever caused it.
func (s *survey) compareCalendars(ctx context.Context, standard *calendar.Calendar, member *configlog.State) error {
	add := func(subject string, title i18n.Text) { s.add(member.District, ExceptionCalendar, subject, title) }
	own := member.LatestCalendar()
	data := own.Data()
	if edition := districtconfig.CalendarEdition(data); edition != districtconfig.CalendarEdition(standard.Data()) {
		add(edition, i18n.T("%s, edition %s", data.Title, data.Edition))
		return nil
	}

	dates, err := s.differingDays(ctx, standard, member)
	if err != nil {
		return err
	}

	ownOccasions := occasions(own)
	standardOccasions := occasions(standard)
	began := own.DateOf(member.Timeline.NextChange(time.Time{}))
	for _, date := range dates {
		day := own.Zone().FormatDate(date)
		occasion := ownOccasions[date]
		switch {
		case occasion.Equal(standardOccasions[date]):
			if date >= began { // ignore the province's office hours from before the member existed
				add("hours", i18n.T("Other office hours"))
			}
		case occasion.IsZero():
			add(date.String(), i18n.T("%s: does not follow “%v” in the province's calendar", day, standardOccasions[date]))
		default:
			add(date.String(), i18n.T("%s: “%v”", day, occasion))
		}
	}
	return nil
}

// differingDays returns the dates, in order, on which a member district's working hours differ from those in its
// province's standard calendar. It omits past dates from before the oldest open case was received, because those can no
// longer affect a due date.
func (s *survey) differingDays(
	ctx context.Context, standard *calendar.Calendar, member *configlog.State,
) (dates []calendar.Date, err error) {
	own := member.LatestCalendar()
	data := own.Data()
	for date := data.From; date <= data.To; date++ {
		if !slices.Equal(own.Hours(date), standard.Hours(date)) {
			dates = append(dates, date)
		}
	}
	if len(dates) == 0 || dates[0] >= own.DateOf(s.now) { // no past date differs, so avoid reading the cases
		return dates, nil
	}

	since, err := s.call.List.OpenSince(ctx, member.District, s.now)
	if err != nil {
		return nil, err
	}
	first, _ := slices.BinarySearch(dates, own.DateOf(since))
	return dates[first:], nil
}

// occasions returns the titles of a calendar's special days, by date. These are the closures, such as holidays, and the
// days that are worked in exchange for a day off.
func occasions(cal *calendar.Calendar) map[calendar.Date]i18n.Text {
	titles := map[calendar.Date]i18n.Text{}
	for _, worked := range cal.Data().Worked {
		titles[worked.Date] = worked.Title
	}
	for _, closure := range cal.Data().Closures {
		titles[closure.Date] = closure.Title
	}
	return titles
}

func (s *survey) addBehind(district string) {
	s.add(district, ExceptionBehind, "standard", i18n.T("Has not yet received the province's latest standard"))
}

func (s *survey) addUnreachable(district string) {
	s.add(district, ExceptionBehind, "unreachable", i18n.T("Cannot be compared with the province's standard, because the district's or the province's data cannot be read"))
}

// add records one way in which a district differs from its province's configuration. The kind, subject and title
// describe the difference; see [Exception]. Districts with the same difference share one Exception. Repeating a call
// has no effect. The result is the shared Exception.
func (s *survey) add(district string, kind ExceptionKind, subject string, title i18n.Text) *Exception {
	key := [3]string{string(kind), subject, title.In(s.call.Lang)}
	exception := s.exceptions[key]
	if exception == nil {
		exception = &Exception{Kind: kind, Subject: subject, Title: title.In(s.call.Lang)}
		s.exceptions[key] = exception
	}

	if at, isListed := slices.BinarySearch(exception.Districts, district); !isListed {
		exception.Districts = slices.Insert(exception.Districts, at, district)
	}
	s.differs[district] = true
	return exception
}

// finish sorts the collected results and returns the completed report. Call it after all districts have been added.
func (s *survey) finish(ctx context.Context) Coverage {
	keys := slices.SortedFunc(maps.Keys(s.exceptions), func(a, b [3]string) int { return slices.Compare(a[:], b[:]) })
	s.doc.Exceptions = []Exception{}
	for _, key := range keys {
		s.doc.Exceptions = append(s.doc.Exceptions, *s.exceptions[key])
	}

	for version, wards := range s.runBy {
		if wards == s.doc.Wards && !s.diverging[version.Name] {
			s.doc.Common = append(s.doc.Common, s.procedures[version.Name].In(s.call.Lang))
		}
	}
	slices.Sort(s.doc.Common)

	s.doc.Vacancies = s.vacancies.list(ctx)
	return s.doc
}
