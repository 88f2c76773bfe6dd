package districtconfig

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
)

// An Override describes a scheduled change of procedure version that would never take effect if a [Draft] were
// committed.
//
// This can happen because a district always runs the highest version that is in force for it. For example, if version 2
// is scheduled for 1 July and version 3 is adopted in June, version 2 never starts. If version 3 also starts on 1 July,
// the replacement is taken to be deliberate and is not an Override.
type Override struct {
	Procedure string
	Title     i18n.Text
	// Day is the date of the scheduled change, formatted for a message.
	Day string
	// Ending and Starting describe the scheduled change: the version that was to run until Day, and the version that
	// was to run from Day. Either is zero if the procedure was not to run at that time.
	Ending, Starting configlog.Adoption
	// Version is the version that would run from Day instead.
	Version int
	// IsContinued is true if Version is already running, or was to run just before Day anyway. The proposed change then
	// only extends that version's period.
	IsContinued bool
}

// BlocksVersion reports whether o would prevent a scheduled upgrade of the procedure to a higher version.
func (o Override) BlocksVersion() bool { return o.Starting.Version > o.Ending.Version }

// BlocksRepeal reports whether o would prevent a scheduled withdrawal of the whole procedure.
func (o Override) BlocksRepeal() bool { return o.Starting.Version == 0 }

// Refusal returns the error message for a change of procedure version that is refused because it would override a
// scheduled change. The message says what to do instead. It mentions no command-line flag or file, because
// administrators also read it in the browser.
func (o Override) Refusal() i18n.Text {
	if o.BlocksRepeal() {
		return i18n.T("“%[1]v” ends on %[2]s in only some of the selected districts; put version %[3]d in force in two steps: in the districts in which it ends, and then in the rest",
			o.Title, o.Day, o.Version)
	}
	return i18n.T("version %[1]d of “%[2]v” is scheduled for %[3]s, but was written before version %[4]d, and would never start. Make the changes of version %[4]d in a copy of version %[1]d too. Give the copy a number above %[4]d and the legal date %[3]s. Adopt the copy only for the districts that are to get both changes: before version %[4]d, or together with it if the districts are the same. If version %[1]d is no longer wanted, withdraw it",
		o.Starting.Version, o.Title, o.Day, o.Version)
}

// Notice returns the message for a change of procedure version that is accepted although it overrides a scheduled
// change. The message says what happens to the scheduled change.
func (o Override) Notice() i18n.Text {
	if o.BlocksRepeal() {
		return i18n.T("this cancels the end of “%v” that was scheduled for %s", o.Title, o.Day)
	}
	return i18n.T("version %d of “%v” was to take effect on %s; version %d now stays in force instead",
		o.Starting.Version, o.Title, o.Day, o.Version)
}

// addOverrides finds the scheduled changes of a procedure's version that a proposed change would prevent. For example,
// version 2 is scheduled for July, and the proposal puts version 3 in force in June. Version 2 then never starts,
// because the highest version wins. Each prevented change is added to c.Overrides once, even if it affects several
// districts.
func (c *DraftCheck) addOverrides(changed catalogue.Published, now time.Time) {
	name := changed.Name
	zone := c.Before.Zone()
	for _, at := range LaterChanges(c.Before.Adoptions(name), now) {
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

// isSame reports whether o and other describe the same scheduled change. It is used to remove duplicates when a change
// affects several districts.
func (o Override) isSame(other Override) bool {
	hasSameVersions := o.Ending.Version == other.Ending.Version && o.Starting.Version == other.Starting.Version
	return o.Procedure == other.Procedure && o.Day == other.Day && o.Version == other.Version && hasSameVersions
}

// LaterChanges returns the future times at which one of the adoptions starts or ends. The times are sorted and have no
// duplicates.
func LaterChanges(adoptions []configlog.Adoption, now time.Time) (instants []time.Time) {
	for _, adoption := range adoptions {
		instants = append(instants, adoption.From, adoption.Until)
	}
	instants = slices.DeleteFunc(instants, func(at time.Time) bool { return !at.After(now) })
	slices.SortFunc(instants, time.Time.Compare)
	return slices.CompactFunc(instants, time.Time.Equal)
}

// ScheduledRepeal finds out whether a procedure is scheduled to stop running in a district after the given time. The
// adoptions are the periods in which the procedure's versions are in force in that district.
//
// The result is the first adoption that ends with no version to take over. It is the zero Adoption if the procedure
// never stops, or is not running at the given time.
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

// Running finds out which version of a procedure runs at the given time. Each adoption is a period in which one version
// is in force, and the periods may overlap. Running returns the adoption in force that has the highest version, or the
// zero Adoption if none is in force.
func Running(adoptions []configlog.Adoption, at time.Time) (highest configlog.Adoption) {
	for _, adoption := range adoptions {
		if adoption.IsInForce(at) && adoption.Version > highest.Version {
			highest = adoption
		}
	}
	return highest
}

// InheritedRepealText returns a warning for somebody who puts a new version in force while the whole procedure is
// scheduled to be withdrawn at the given time. The warning says that the new version will end then too.
func InheritedRepealText(version catalogue.Published, until time.Time, zone calendar.Zone) i18n.Text {
	return i18n.T("“%[1]v” will still end on %[2]s, so version %[3]d ends then too; to keep the procedure, put that version in force again after it has started",
		version.Title, zone.FormatDate(zone.DateOf(until)), version.Version)
}

// OverruledFiles returns a warning for each upgrade in a scheduled configuration file that the draft would prevent. For
// example, a file upgrades a procedure to version 2 on 1 July, but the draft puts version 3 in force in June. The
// highest version wins, so version 2 never starts.
//
// preview is the configuration log with the draft applied, as returned by [Draft.Preview].
func (d *Draft) OverruledFiles(preview *configlog.State) (notes []i18n.Text) {
	for _, plan := range d.filePlans {
		check := func(listed organisation.Procedure, without, with int) {
			if without < listed.Version && listed.Version < with {
				notes = append(notes, i18n.T(
					"a district file that is scheduled for %s names version %d of “%s”, which will not start, because version %d has a higher number; if the lower version's changes are still wanted, schedule them as a new version",
					d.StandardOwner.Zone().FormatDate(plan.Date()), listed.Version, listed.Name, with))
			}
		}

		file := source.District(plan.Name, plan.File).File
		for _, own := range file.Procedures {
			check(
				own,
				d.StandardOwner.VersionFor(d.StandardOwner, own.Name, plan.At),
				preview.VersionFor(preview, own.Name, plan.At),
			)
		}
		for _, common := range file.WardProcedures {
			check(
				common, d.StandardOwner.CommonVersion(common.Name, plan.At),
				preview.CommonVersion(common.Name, plan.At),
			)
		}
	}
	return notes
}
