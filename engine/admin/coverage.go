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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/organisation"
)

// Coverage compares what each member's register holds with the standard of its province, and lists the exceptions and
// vacancies. It covers all districts, whichever the client's is. An independent district that handles cases is an
// exception unless it is the only district; its vacancies are listed only then, or if it is the caller's own.
//
// The caller needs [auth.OpProcedureShow].
func (c Client) Coverage(ctx context.Context) (Coverage, error) {
	ctx, call, err := c.begin(ctx, core.ConfigLogQuery)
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

// survey builds a [Coverage], one district at a time.
type survey struct {
	*call
	now        time.Time
	doc        Coverage
	procedures map[string]i18n.Text      // the titles of all that are published, by name
	exceptions map[[3]string]*Exception  // by kind, subject and title
	differs    map[string]bool           // by district
	runBy      map[catalogue.Version]int // the number of wards
	vacancies  *vacancyFinder
}

// newSurvey prepares the survey of the districts that answer, and notes those that do not.
func (c *call) newSurvey(ctx context.Context, all []districts.TitledDistrict) (*survey, error) {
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
		vacancies:  c.newVacancyFinder(),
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
	inUse := map[string]bool{}
	for _, listed := range published {
		s.procedures[listed.Name] = listed.Title
		runsIt := func(d districts.TitledDistrict) bool { return d.Run(listed.Name).Version == listed.Version }
		if !slices.ContainsFunc(all, runsIt) {
			continue
		}

		summary, err := c.Node.Machines.Summary(ctx, listed.Name, listed.Version)
		if err != nil {
			return nil, err
		}
		s.vacancies.include(catalogue.Version{Name: listed.Name, Number: listed.Version}, summary.RoleNeeds)
		inUse[listed.Name] = true
	}
	s.doc.Procedures = len(inUse)
	return s, nil
}

// addDistrict adds the exceptions and vacancies of one district.
func (s *survey) addDistrict(ctx context.Context, meta *configlog.Metadata) error {
	switch {
	case meta.HasLeft: // another database has its register now
		return nil
	case meta.IsProvince:
		s.doc.Provinces++
	case !meta.IsMember && len(s.doc.Titles) > 1:
		if !meta.OnlyOversees {
			s.add(meta.District, ExceptionIndependent, "", i18n.T("Keeps its own procedures and calendar"))
		}
		if meta.District != s.Who.District { // a country may have thousands, whose registers would take seconds
			return nil
		}
	}

	state, err := s.Districts.ConfigLog(ctx, meta.District)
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

// compare adds the differences between a member and the standard.
func (s *survey) compare(ctx context.Context, member *configlog.State) error {
	// A province that is not among the districts that answer is not asked again for each of its members.
	if s.doc.Titles[member.StandardOwner()] == "" || s.differs[member.StandardOwner()] {
		s.addUnreachable(member.District)
		return nil
	}
	province, err := s.Districts.ConfigLog(ctx, member.StandardOwner())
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

// hasStandardUnits reports whether a member has the units and bindings of the standard, whatever it says it has copied.
func (s *survey) hasStandardUnits(province, member *configlog.State) bool {
	org := member.Timeline.Latest()
	if province.Timeline.Latest().Wards() == nil {
		return false
	}
	file := org.File(member.District, nil)
	file.Procedures = nil // compareVersions has those
	held := file.Facts()
	file.Follow(organisation.NewMembership(province.District, province.Timeline.Latest(), org.IsDepartment()))

	// A member's binding follows the merger of another office, which the standard may still name.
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

// compareVersions adds the procedures in which a member has not the version that is meant for it, or a ward has not
// that of the other wards. Each department has procedures of its own.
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
	}
}

// compareCalendars compares the working hours of every day, so that it does not matter how a difference came about.
func (s *survey) compareCalendars(ctx context.Context, standard *calendar.Calendar, member *configlog.State) error {
	add := func(subject string, title i18n.Text) { s.add(member.District, ExceptionCalendar, subject, title) }
	own := member.LatestCalendar()
	data := own.Data()
	if edition := districts.CalendarEdition(data); edition != districts.CalendarEdition(standard.Data()) {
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
			if date >= began { // a ward has no use for the hours that the province had before it existed
				add("hours", i18n.T("Other office hours"))
			}
		case occasion.IsZero():
			add(date.String(), i18n.T("%s: does not observe “%v”", day, standardOccasions[date]))
		default:
			add(date.String(), i18n.T("%s: “%v”", day, occasion))
		}
	}
	return nil
}

// differingDays returns the days on which a member has other hours than the standard. It leaves out the past days
// before the receipt of every open case, because they can move no due date any more.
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
	if len(dates) == 0 || dates[0] >= own.DateOf(s.now) { // no case needs to be read
		return dates, nil
	}

	since, err := s.List.OpenSince(ctx, member.District, s.now)
	if err != nil {
		return nil, err
	}
	first, _ := slices.BinarySearch(dates, own.DateOf(since))
	return dates[first:], nil
}

// occasions returns the titles of a calendar's closures and of its days that are worked by swap.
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
	s.add(district, ExceptionBehind, "unreachable", i18n.T("Cannot be compared, because its data or its province’s cannot be read"))
}

// add notes an exception of a district. A repeat changes nothing.
func (s *survey) add(district string, kind ExceptionKind, subject string, title i18n.Text) {
	key := [3]string{string(kind), subject, title.In(s.Lang)}
	exception := s.exceptions[key]
	if exception == nil {
		exception = &Exception{Kind: kind, Subject: subject, Title: title.In(s.Lang)}
		s.exceptions[key] = exception
	}

	if at, isListed := slices.BinarySearch(exception.Districts, district); !isListed {
		exception.Districts = slices.Insert(exception.Districts, at, district)
	}
	s.differs[district] = true
}

// finish returns the response.
func (s *survey) finish(ctx context.Context) Coverage {
	keys := slices.SortedFunc(maps.Keys(s.exceptions), func(a, b [3]string) int { return slices.Compare(a[:], b[:]) })
	s.doc.Exceptions = []Exception{}
	for _, key := range keys {
		s.doc.Exceptions = append(s.doc.Exceptions, *s.exceptions[key])
	}

	for version, wards := range s.runBy {
		if wards == s.doc.Wards {
			s.doc.Common = append(s.doc.Common, s.procedures[version.Name].In(s.Lang))
		}
	}
	slices.Sort(s.doc.Common)

	s.doc.Vacancies = s.vacancies.list(ctx)
	return s.doc
}
