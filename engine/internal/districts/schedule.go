package districts

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// An Override is a scheduled change of version that a draft would keep from taking effect. A district runs the highest
// version that is adopted for it. So if version 2 is scheduled for 1 July and version 3 is adopted in June, version 2
// never starts. A version that starts on 1 July itself replaces the schedule on purpose, and is no Override.
type Override struct {
	Procedure string
	Title     i18n.Text
	// Day is the date of the scheduled change, formatted for a message.
	Day string
	// Ending and Starting are the adoptions that were to be in force before that date and from that date. Either is
	// zero if the procedure was not to run then.
	Ending, Starting configlog.Adoption
	// Version is the version that would run from that date instead.
	Version int
	// IsContinued reports that Version is not new to the district: it runs now, or is the version of Ending.
	IsContinued bool
}

// BlocksVersion reports whether the scheduled change is the start of a higher version.
func (o Override) BlocksVersion() bool { return o.Starting.Version > o.Ending.Version }

// BlocksRepeal reports whether the scheduled change is the end of the procedure.
func (o Override) BlocksRepeal() bool { return o.Starting.Version == 0 }

// Refusal says why the draft is refused, and what to do instead. Administrators also read it in the browser, so it
// names no flag or file.
func (o Override) Refusal() i18n.Text {
	if o.BlocksRepeal() {
		return i18n.T("«%[1]v» is withdrawn as of %[2]s in only some of these districts; put version %[3]d in force separately for those districts and for the others",
			o.Title, o.Day, o.Version)
	}
	return i18n.T("version %[1]d of «%[2]v» is scheduled for %[3]s, but would never start, because version %[4]d has a higher number. To keep both changes, first make your change in a copy of version %[1]d too, and put that copy in force from %[3]s with a number above %[4]d. Then put version %[4]d in force. If the scheduled change is no longer wanted, withdraw version %[1]d instead",
		o.Starting.Version, o.Title, o.Day, o.Version)
}

// Notice says what happens to the scheduled change if the draft is accepted.
func (o Override) Notice() i18n.Text {
	if o.BlocksRepeal() {
		return i18n.T("this cancels the withdrawal of «%v» that was scheduled for %s", o.Title, o.Day)
	}
	return i18n.T("version %d of «%v» was to take effect on %s; version %d now stays in force instead",
		o.Starting.Version, o.Title, o.Day, o.Version)
}

// addOverrides adds the scheduled changes of a procedure that the draft overrides in any district.
func (c *DraftCheck) addOverrides(changed catalogue.Published, now time.Time) {
	name := changed.Name
	zone := c.Before.Zone()
	for _, at := range laterChanges(c.Before.Adoptions(name), now) {
		for _, district := range c.Districts {
			ending := c.Before.AdoptionFor(district, name, at.Add(-calendar.Tick))
			starting := c.Before.AdoptionFor(district, name, at)
			actual := c.After.AdoptionFor(district, name, at)
			isOverridden := actual.Version > starting.Version && actual.From.Before(at)
			if starting.Version == ending.Version || !isOverridden {
				continue
			}

			running := c.Before.AdoptionFor(district, name, now)
			override := Override{
				Procedure:   name,
				Title:       changed.Title,
				Day:         zone.FormatDate(zone.DateOf(at)),
				Ending:      ending,
				Starting:    starting,
				Version:     actual.Version,
				IsContinued: actual.Version == running.Version || actual.Version == ending.Version,
			}
			if !slices.ContainsFunc(c.Overrides, override.isSame) {
				c.Overrides = append(c.Overrides, override)
			}
		}
	}
}

// isSame reports whether two overrides, usually of different districts, are about the same change.
func (o Override) isSame(other Override) bool {
	hasSameVersions := o.Ending.Version == other.Ending.Version && o.Starting.Version == other.Starting.Version
	return o.Procedure == other.Procedure && o.Day == other.Day && o.Version == other.Version && hasSameVersions
}

// laterChanges returns the instants after now at which any of adoptions starts or ends, in ascending order.
func laterChanges(adoptions []configlog.Adoption, now time.Time) (instants []time.Time) {
	for _, adoption := range adoptions {
		instants = append(instants, adoption.From, adoption.Until)
	}
	instants = slices.DeleteFunc(instants, func(at time.Time) bool { return !at.After(now) })
	slices.SortFunc(instants, time.Time.Compare)
	return slices.CompactFunc(instants, time.Time.Equal)
}

// ScheduledRepeal finds the first time after from at which a procedure stops running altogether, because its last
// version is withdrawn. adoptions are those that cover one district. It returns the adoption that ends then, or the
// zero Adoption if the procedure does not run at from or never stops.
func ScheduledRepeal(adoptions []configlog.Adoption, from time.Time) configlog.Adoption {
	last := Running(adoptions, from)
	for last.Version != 0 && !last.Until.IsZero() {
		next := Running(adoptions, last.Until)
		if next.Version == 0 {
			return last
		}
		last = next
	}
	return configlog.Adoption{}
}

// Running returns the adoption with the highest version among those in force at an instant, or the zero Adoption.
func Running(adoptions []configlog.Adoption, at time.Time) (highest configlog.Adoption) {
	for _, adoption := range adoptions {
		if adoption.IsInForce(at) && adoption.Version > highest.Version {
			highest = adoption
		}
	}
	return highest
}

// InheritedRepealText tells the author of an adoption that the new version ends with its procedure.
func InheritedRepealText(version catalogue.Published, until time.Time, zone calendar.Zone) i18n.Text {
	return i18n.T("«%[1]v» will still be withdrawn on %[2]s, so version %[3]d ends then too; to cancel the withdrawal, put that version in force again after it has started",
		version.Title, zone.FormatDate(zone.DateOf(until)), version.Version)
}

// OverruledFiles describes the scheduled district files that name a new version of a procedure, and can no longer put
// it in force because the draft adopts a higher one. after is the result of [Draft.Preview].
func (d *Draft) OverruledFiles(after *configlog.State) (notes []i18n.Text) {
	for _, plan := range d.filePlans {
		check := func(listed organisation.Procedure, without, with int) {
			if without < listed.Version && listed.Version < with {
				notes = append(notes, i18n.T(
					"a district file that is scheduled for %s names version %d of «%s», which will not start, because version %d has a higher number; if its changes are still wanted, schedule them as a new version",
					d.StandardOwner.Zone().FormatDate(plan.Date()), listed.Version, listed.Name, with))
			}
		}

		file := source.District(plan.Name, plan.File).File
		for _, own := range file.Procedures {
			check(own, d.StandardOwner.VersionFor(d.StandardOwner, own.Name, plan.At), after.VersionFor(after, own.Name, plan.At))
		}
		for _, common := range file.WardProcedures {
			check(common, d.StandardOwner.CommonVersion(common.Name, plan.At), after.CommonVersion(common.Name, plan.At))
		}
	}
	return notes
}
