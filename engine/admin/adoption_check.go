package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// checkStandard adds to x.problems what refuses the draft of a standard.
func (x *adopter) checkStandard(ctx context.Context, std *standard) error {
	if x.req.Calendar != nil {
		return x.checkCalendar(ctx, std)
	}

	check := districts.DraftCheck{Before: std.StandardOwner, After: std.after, Members: std.followers[1:]}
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
	x.checkOverrides(std, check.Overrides)
	x.checkHidden(std, &check)
	return nil
}

// checkHidden refuses a single version once higher ones are known to hide it in every standard. Its author means to go
// back to it, which the adoption would not do.
func (x *adopter) checkHidden(std *standard, check *districts.DraftCheck) {
	if x.req.Withdraw || x.isList() {
		return
	}

	only := std.changes[0]
	std.hidesSubject = !slices.ContainsFunc(check.Districts, func(district *configlog.State) bool {
		return only.concerns(district) && check.Runs(district, only.Procedure, only.Version)
	})
	isAnswered := slices.ContainsFunc(check.Districts, only.concerns) // its only department may be down
	if isAnswered && !slices.ContainsFunc(x.standards, func(other *standard) bool { return !other.hidesSubject }) {
		x.refuse("no district would run version %d, because a higher version is adopted; to go back, withdraw that version",
			only.Version)
	}
}

// refuse adds a reason for a refusal, once.
func (x *adopter) refuse(msg i18n.Msg, args ...any) {
	why := i18n.T(msg, args...)
	if !slices.Contains(x.doc.Problems, why.In(x.Lang)) {
		x.problems = append(x.problems, why)
		x.doc.Problems = append(x.doc.Problems, why.In(x.Lang))
	}
}

// listUnbound refuses the roles of a procedure that a district must bind, and lists the offices that nobody binds.
func (x *adopter) listUnbound(arrival districts.Arrival, all []*configlog.State) {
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
		if org.Membership() != nil && org.IsDepartment() { // its bindings are in its own file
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
		if title := role.Title.In(x.Lang); len(title) > len(listed.Title) { // a short one may not name the body
			listed.Title = title
		}
	}
}

// withFile adds the file of a procedure to the request for a binding, because the role may just be mistyped there.
func (x *adopter) withFile(why i18n.Text, procedure string) i18n.Text {
	for _, file := range x.req.Files {
		if file.Name != "" && source.ReadHeading(file.Text).Name == procedure {
			return i18n.T("%v; the file %s needs this role", why, file.Name)
		}
	}
	return why
}

// likelyUnit returns the id of the unit with the shortest title that has all the words of a name, or "".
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

// checkCalendar refuses a calendar that a district could not take.
func (x *adopter) checkCalendar(ctx context.Context, std *standard) error {
	if x.req.Withdraw {
		return nil
	}
	start := std.changes[0].at
	current := std.StandardOwner.LatestCalendar()
	before := current.Data()
	after := x.req.Calendar.Data()
	format := current.Zone().FormatDate

	if day := current.DateOf(start); std.hasClock() && !x.req.Calendar.Covers(day) {
		return errs.New(errs.ErrInvalid, "%v does not cover the date %s", x.subjectText(), format(day))
	}
	if day := max(before.From, after.From); !current.Midnight(day).Equal(x.req.Calendar.Midnight(day)) {
		x.refuse("the new calendar has a different time zone from the calendar in force")
	}
	if err := x.checkRange(ctx, std); err != nil {
		return err
	}

	for _, district := range std.followers {
		records, err := districts.Difference(std.after, district, start)
		if err != nil { // its own hours or days off do not fit
			x.refuse("%v: %v", district.Title, i18n.ErrorText(err))
		}

		differs := len(records) > 0 && records[0].Kind == configlog.CalendarKind
		if differs && !x.bringsCalendarTo(district) && !district.IsBehind(std.StandardOwner, std.Now) {
			x.refuse("edition «%s» is in force with other contents; give the changed calendar a new «edition»", after.Edition)
		}
	}
	return nil
}

// checkRange refuses a calendar that takes days away from a district with cases, or that a shorter one is to replace.
func (x *adopter) checkRange(ctx context.Context, std *standard) error {
	adopted := std.changes[0]
	next := x.req.Calendar.Data()
	for _, later := range std.StandardOwner.Adoptions(configlog.BaseCalendar) {
		isOther := districts.CalendarEdition(*later.Calendar) != districts.CalendarEdition(next)
		follows := isOther && later.From.After(adopted.at) && !later.HasEnded(adopted.at)
		if follows && districts.IsShorter(*later.Calendar, next) {
			x.refuse("%v", districts.ShorterFollowsText(*later.Calendar))
		}
	}

	for _, district := range std.followers {
		current := district.LatestCalendar().Data()
		if scheduled := std.StandardOwner.AdoptionFor(district, configlog.BaseCalendar, adopted.at); scheduled.Calendar != nil {
			current = *scheduled.Calendar
		}
		if !adopted.concerns(district) || !districts.IsShorter(next, current) {
			continue
		}

		hasCases, err := x.Districts.HasCases(ctx, district)
		if err != nil {
			return err
		}
		if hasCases || adopted.at.After(std.Now) { // it may have cases by then
			x.refuse("%v", districts.RangeText(current, district.Zone()))
			return nil
		}
	}
	return nil
}
