package admin

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// checkStandard checks the changes that [Client.Adopt] has drafted for one province or independent district. It adds
// any reasons for refusing them to x.problems, and any warnings to the response. A nil error therefore does not mean
// that the changes are acceptable.
func (x *adopter) checkStandard(ctx context.Context, std *standard) error {
	if x.req.Calendar != nil {
		return x.checkCalendar(ctx, std)
	}

	check := districtconfig.DraftCheck{Before: std.StandardOwner, After: std.after, Members: std.followers[1:]}
	check.MayShareCode = func(string) bool { return x.req.IsVariant || x.req.Withdraw }
	for _, changed := range std.changes {
		check.Changed = append(check.Changed, changed.published)
	}
	if err := check.Run(ctx, x.Districts, std.Now); err != nil {
		return err
	}

	for _, arrival := range check.Arrivals {
		x.listUnbound(arrival, check.Districts)
	}
	for _, problem := range check.Problems {
		x.doc.IsDuplicate = x.doc.IsDuplicate || problem.IsDuplicate
		x.refuse("%v", problem.Text)
	}
	if warning := check.Warning(); !warning.IsZero() {
		x.note("%v", warning)
	}
	for _, warning := range check.Misdirected {
		x.note("%v", warning)
	}
	x.checkOverrides(std, check.Overrides)
	x.checkNotSuperseded(std, &check)
	return nil
}

// checkNotSuperseded refuses a request to put a procedure version in force if every district would keep running a
// higher version. The caller probably wants to roll back, which requires withdrawing the higher version instead.
//
// Call it once for each province or independent district in the request. It sets std.hidesSubject if the version would
// go unused there, and refuses once that is true for all of them.
func (x *adopter) checkNotSuperseded(std *standard, check *districtconfig.DraftCheck) {
	if x.req.Withdraw || x.isList() {
		return
	}

	only := std.changes[0]
	std.hidesSubject = !slices.ContainsFunc(check.Districts, func(district *configlog.State) bool {
		return only.concerns(district) && check.Runs(district, only.Procedure, only.Version)
	})
	// Refuse only if at least one affected district could be read, because an unreachable district might run the
	// version.
	isAnswered := slices.ContainsFunc(check.Districts, only.concerns)
	if isAnswered && !slices.ContainsFunc(x.standards, func(other *standard) bool { return !other.hidesSubject }) {
		x.refuse("no district would run version %d, because a higher version is adopted; to go back, withdraw the higher version",
			only.Version)
	}
}

// refuse records a reason for refusing the adoption, in both x.problems and the response. Duplicates are ignored.
func (x *adopter) refuse(msg i18n.Msg, args ...any) {
	why := i18n.T(msg, args...)
	if !slices.Contains(x.doc.Problems, why.In(x.Lang)) {
		x.problems = append(x.problems, why)
		x.doc.Problems = append(x.doc.Problems, why.In(x.Lang))
	}
}

// listUnbound checks, before a district adopts a procedure version, that it has assigned a unit to each of the
// procedure's roles. If a required role has no unit, listUnbound refuses the adoption, and lists the role in
// x.doc.Unbound with a suggested unit.
//
// A role that represents an outside office is optional, because the front desk can record that office's answers. Such a
// role is listed only if none of the given districts has a unit for it.
func (x *adopter) listUnbound(arrival districtconfig.Arrival, all []*configlog.State) {
	org := arrival.District.Timeline.Latest()
	machine := arrival.Machine
	required := source.UnboundRoles(org, machine)
	for _, role := range machine.Roles {
		binds := func(d *configlog.State) bool { return d.Timeline.Latest().BoundUnits(machine.Name, role.Name) != nil }
		isRequired := slices.Contains(required, role.Name)
		if !isRequired && (!machine.IsOffice(role.Name) || slices.ContainsFunc(all, binds)) {
			continue
		}

		name, why := arrival.Unbound(role.Name)
		// A provincial department must assign roles in its own district file, so do not invite the caller to choose a
		// unit for it.
		if org.Membership() != nil && org.IsDepartment() {
			if isRequired {
				x.refuse("%v", why)
			}
			continue
		}

		isSaid := slices.ContainsFunc(x.unbound, why.Equal)
		if isRequired && !isSaid {
			x.unbound = append(x.unbound, why)
			x.problems = append(x.problems, x.withFile(why, machine.Name))
		}
		i := slices.IndexFunc(x.doc.Unbound, func(listed UnboundRole) bool { return listed.Role == name })
		if i < 0 {
			unbound := UnboundRole{Role: name, Title: role.Title.In(x.Lang), IsOffice: !isRequired}
			unbound.Unit = likelyUnit(org, name)
			x.doc.Unbound = append(x.doc.Unbound, unbound)
			continue
		}

		listed := &x.doc.Unbound[i]
		listed.IsOffice = listed.IsOffice && !isRequired
		// Several roles of one office, such as "head@tax" and "officer@tax", share one item in the list. Prefer the
		// longer title, which is more likely to name the office.
		if title := role.Title.In(x.Lang); len(title) > len(listed.Title) {
			listed.Title = title
		}
	}
}

// withFile appends the name of the procedure's file to a message about a role that has no unit. This helps if the role
// is simply misspelt in that file. The message is returned unchanged if the request has no named file for the
// procedure.
func (x *adopter) withFile(why i18n.Text, procedure string) i18n.Text {
	for _, file := range x.req.Files {
		if file.Name != "" && source.ReadHeading(file.Text).Name == procedure {
			return i18n.T("%v; the file %s needs this role", why, file.Name)
		}
	}
	return why
}

// likelyUnit guesses which unit should be given a role, so that the response can suggest it. It splits the role's name
// at underscores, and looks for units whose Vietnamese title contains every word, ignoring case and diacritics. For
// example, "kinh_te" matches "Phòng Kinh tế". It returns the ID of the match with the shortest title, or "" if no unit
// matches.
func likelyUnit(org *organisation.View, name string) string {
	words := strings.Split(name, "_")
	var likely organisation.Unit
	for _, unit := range org.Units() {
		title := i18n.Fold(unit.Title.VI)
		lacksWord := slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(title, word) })
		if !lacksWord && (likely.ID == "" || len(unit.Title.VI) < len(likely.Title.VI)) {
			likely = unit
		}
	}
	return likely.ID
}

// checkCalendar checks a request to put a working calendar in force in one province or independent district. It returns
// ErrInvalid if the calendar does not cover the date on which it would take effect.
//
// Other reasons for refusal are added to x.problems, such as a different time zone, or a calendar that was edited
// without being given a new edition.
func (x *adopter) checkCalendar(ctx context.Context, std *standard) error {
	if x.req.Withdraw {
		return nil
	}
	start := std.changes[0].at
	current := std.StandardOwner.LatestCalendar()
	before := current.Data()
	after := x.req.Calendar.Data()
	format := current.Zone().FormatDate

	if day := current.DateOf(start); std.hasClockStarted() && !x.req.Calendar.Covers(day) {
		return errs.New(errs.ErrInvalid, "%v does not cover the date %s", x.subjectText(), format(day)).
			WithHint("%v", adviceOnHolidays)
	}
	replaced, err := districtconfig.SharedClosures(std.StandardOwner)
	if err != nil {
		return err
	}
	x.noteLostHolidays(replaced, current.DateOf(start))
	if day := max(before.From, after.From); !current.Midnight(day).Equal(x.req.Calendar.Midnight(day)) {
		x.refuse("the new calendar has a different time zone from the calendar in force; give the new calendar the same time zone")
	}
	if err := x.checkRange(ctx, std); err != nil {
		return err
	}

	for _, district := range std.followers {
		records, err := districtconfig.Difference(std.after, district, start)
		if err != nil { // the district's own hours or days off do not fit the new calendar
			x.refuse("%v: %v", district.Title, i18n.ErrorText(err))
		}

		differs := len(records) > 0 && records[0].Kind == configlog.CalendarKind
		if differs && !x.bringsCalendarTo(district) && !district.IsBehind(std.StandardOwner, std.Now) {
			x.refuse("a different calendar is already in force as edition “%s”; set a new value for the key “edition” in the changed calendar", after.Edition)
		}
	}
	return nil
}

var adviceOnHolidays = i18n.T("a new calendar replaces the holidays of every year; to add one year's holidays instead, list them under “closures” in the file of the province or district, and the year under “announced”")

// maxNamedDaysOff is the number of lost days off that a warning names.
const maxNamedDaysOff = 5

// noteLostHolidays warns of the days off in before that the requested calendar turns into working days on or after the
// date start. It also warns of any year, even a past one, that loses all its holidays. Both happen if the new calendar
// was made from a list of only the additional holidays.
func (x *adopter) noteLostHolidays(before []calendar.Closure, start calendar.Date) {
	next := x.req.Calendar
	var years, days []string
	for _, old := range before {
		inYear := func(c calendar.Closure) bool { return c.Date.Year() == old.Date.Year() }
		if !slices.ContainsFunc(next.Data().Closures, inYear) {
			years = districtconfig.AppendNew(years, strconv.Itoa(old.Date.Year()))
		}
		if old.Date >= start && len(old.Hours) == 0 && next.Covers(old.Date) && len(next.Hours(old.Date)) > 0 {
			days = append(days, next.Zone().FormatDate(old.Date)+" ("+old.Title.In(x.Lang)+")")
		}
	}

	if count := len(days); count > 0 {
		if count > maxNamedDaysOff {
			days = append(days[:maxNamedDaysOff], "…")
		}
		x.note("warning: the new calendar turns %d coming {day off into a working day|days off into working days}: %s",
			count, strings.Join(days, ", "))
	}
	if years != nil {
		x.note("the new calendar has no holidays in %s, unlike the current one", strings.Join(years, ", "))
	}
	if days != nil || years != nil {
		x.note("%v", adviceOnHolidays)
	}
}

// checkRange refuses to adopt a calendar if that would shrink the range of dates that a district's calendar covers.
// Time limits cannot be counted outside that range, so cases would lose their due dates. The range may shrink only if
// the district has no cases and the change takes effect now.
//
// It also refuses the calendar if a shorter calendar is already scheduled to replace it.
func (x *adopter) checkRange(ctx context.Context, std *standard) error {
	adopted := std.changes[0]
	next := x.req.Calendar.Data()
	for _, later := range std.StandardOwner.Adoptions(configlog.BaseCalendar) {
		isOther := districtconfig.CalendarEdition(*later.Calendar) != districtconfig.CalendarEdition(next)
		follows := isOther && later.From.After(adopted.at) && !later.HasEnded(adopted.at)
		if follows && districtconfig.IsShorter(*later.Calendar, next) {
			x.refuse("%v", districtconfig.ShorterFollowsText(*later.Calendar))
		}
	}

	for _, district := range std.followers {
		current := district.LatestCalendar().Data()
		if scheduled := std.StandardOwner.AdoptionFor(district, configlog.BaseCalendar, adopted.at); scheduled.Calendar != nil {
			current = *scheduled.Calendar
		}
		if !adopted.concerns(district) || !districtconfig.IsShorter(next, current) {
			continue
		}

		hasCases, err := x.Districts.HasCases(ctx, district)
		if err != nil {
			return err
		}
		if hasCases || adopted.at.After(std.Now) { // a scheduled change may find cases when its date comes
			x.refuse("%v", districtconfig.RangeText(current, district.Zone()))
			return nil
		}
	}
	return nil
}
