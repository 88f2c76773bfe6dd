package districtconfig

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
)

// HighestVersions maps the name of each of the given procedures to its highest version number. The result is meant for
// [LoadOptions].Offered.
func HighestVersions(published []catalogue.Published) map[string]int {
	highest := map[string]int{}
	for _, version := range published {
		highest[version.Name] = max(highest[version.Name], version.Version)
	}
	return highest
}

// PinVersions fills in the version of each procedure that a district file lists without a version number. It looks the
// versions up by procedure name in the given map. It modifies the file in place, and reports whether it filled in any
// version.
func PinVersions(file *organisation.File, offered map[string]int) (isChanged bool) {
	for _, list := range [][]organisation.Procedure{file.Procedures, file.WardProcedures} {
		for i, listed := range list {
			if listed.Version == 0 && offered[listed.Name] != 0 {
				list[i].Version = offered[listed.Name]
				isChanged = true
			}
		}
	}
	return isChanged
}

// pinnedText returns the text of a valid district file with missing procedure versions filled in from the given map;
// see [PinVersions]. It is used when a file is scheduled for a later date, because a missing version would mean "no
// change" on that date.
func pinnedText(text []byte, offered map[string]int) []byte {
	file := source.District("", text).File
	if !PinVersions(file, offered) {
		return text
	}
	return source.FormatDistrict(file)
}

// fileList is one of the two lists of procedures in a district file. The list "procedures" is for the district itself,
// and "wards.procedures" is for all wards of a province. Its methods work out which versions must start or end, and
// collect those changes in a [Draft].
//
// A list can undo what an earlier file did, but not what an administrator did with a command.
type fileList struct {
	draft *Draft
	path  string
	// districts is where the list applies: the file's own district, or nil for all wards.
	districts []string
	listed    []organisation.Procedure // as written in the file
	// wanted holds the versions to put in force, by procedure name. A listed procedure that is not in wanted stays
	// unchanged.
	wanted map[string]int
}

func (l *fileList) has(name string) bool {
	return slices.ContainsFunc(l.listed, func(p organisation.Procedure) bool { return p.Name == name })
}

// covers reports whether an adoption is for the same districts as l, a list of procedures in a district's file. Such a
// list is either for that district alone, or for all wards of a province. An adoption for only some of the wards
// matches neither kind of list.
func (l *fileList) covers(a configlog.Adoption) bool {
	if l.districts == nil {
		return a.Districts == nil
	}
	return a.Covers(l.draft.StandardOwner)
}

// adoptions returns the periods in which each version of the named procedure is in force, including the unsaved changes
// in l.draft. It returns only the periods that apply to l.districts.
func (l *fileList) adoptions(name string) []configlog.Adoption {
	return slices.DeleteFunc(l.draft.Adoptions(name), func(a configlog.Adoption) bool { return !l.covers(a) })
}

// running returns the version of the named procedure that l.districts would run now if the changes in l.draft were
// saved, or 0 if there is none.
func (l *fileList) running(name string) int { return Running(l.adoptions(name), l.draft.Now).Version }

// isLive reports whether a district's adoption of a procedure is in force or scheduled to start.
func (l *fileList) isLive(a configlog.Adoption) bool { return !a.HasEnded(l.draft.Now) }

// isWithdrawnByHand reports whether a procedure version was withdrawn by an administrator's command, rather than by a
// district file. A file must not put such a version back in force. Version 0 asks about the procedure as a whole.
func (l *fileList) isWithdrawnByHand(name string, version int) bool {
	isOther := func(a configlog.Adoption) bool { return version != 0 && a.Version != version }
	if own := slices.DeleteFunc(l.adoptions(name), isOther); len(own) > 0 {
		last := slices.MaxFunc(own, func(a, b configlog.Adoption) int { return a.Until.Compare(b.Until) })
		return !last.IsOfFile && !slices.ContainsFunc(own, l.isLive)
	}

	// The version never ran in l.districts, but it may have been piloted elsewhere in the province and then withdrawn.
	// Count that too, provided that the pilots were managed by commands rather than by a district file.
	standardOwner := l.draft.StandardOwner
	isOfFile := func(a configlog.Adoption) bool { return a.Version == version && a.IsOfFile }
	return standardOwner.IsWithdrawn(name, version, l.draft.Now) &&
		!slices.ContainsFunc(standardOwner.Adoptions(name), isOfFile)
}

// objection returns the reason why a district file may not ask for the given procedure version, or the zero Text if it
// may. Administrators can also adopt and withdraw versions with a command ("by hand"), and a file cannot undo that. It
// can neither downgrade from a version that a command adopted, nor restore a version that a command withdrew.
func (l *fileList) objection(name string, version int) i18n.Text {
	for _, a := range slices.Backward(l.adoptions(name)) {
		if a.Version > version && !a.IsOfFile && a.IsInForce(l.draft.Now) {
			return i18n.T("version %d of “%s” was adopted by hand, so a file cannot go back to version %d; write the adopted version's number in the file, or withdraw that version first",
				a.Version, name, version)
		}
	}
	if l.isWithdrawnByHand(name, version) {
		return i18n.T("version %d of “%s” was withdrawn by hand, so a file cannot bring it back; write another version's number in the file, or adopt the withdrawn version again by hand",
			version, name)
	}
	return i18n.Text{}
}

// endAbove withdraws all versions of the named procedure above the given one, in the districts that l covers. It
// affects only versions that were put in force by a district's configuration file, because a file cannot undo an
// administrator's command. The given [Ending] supplies the time and reason of the withdrawal; its Matches field is
// ignored.
func (l *fileList) endAbove(name string, version int, ending Ending) error {
	ending.Matches = func(a configlog.Adoption) bool { return l.covers(a) && a.IsOfFile && a.Version > version }
	_, err := l.draft.End(name, ending)
	return err
}

// omit withdraws a procedure that a district file no longer lists. A file cannot undo an administrator's command, so a
// version that was adopted with a command stays in force. The versions below it stay too, as a fallback in case that
// version is withdrawn later.
func (l *fileList) omit(name string) error {
	byHand := 0
	for _, a := range l.adoptions(name) {
		if !a.IsOfFile && a.IsInForce(l.draft.Now) {
			byHand = max(byHand, a.Version)
		}
	}
	return l.endAbove(name, byHand, Ending{At: l.draft.Now})
}

// adopt puts a procedure version in force at the given time, as requested by a district file. If earlier files put
// higher versions in force, this is a downgrade, and those versions are withdrawn as faulty.
//
// An administrator may have scheduled the whole procedure to end, and a file cannot cancel that. The new version then
// gets the same end date, and a warning is added.
func (f *checkedFile) adopt(list *fileList, version catalogue.Published, from time.Time) error {
	adoptions := list.adoptions(version.Name)
	isAdopted := slices.ContainsFunc(adoptions, func(a configlog.Adoption) bool {
		return a.Version == version.Version && list.isLive(a) && (!a.IsOfFile || a.Until.IsZero())
	})

	if !isAdopted {
		next := configlog.Adoption{Version: version.Version, From: from, Districts: list.districts, IsOfFile: true}
		if repeal := ScheduledRepeal(adoptions, from); repeal.Version != 0 {
			next.Until = repeal.Until
			next.EndedBy = repeal.EndedBy
			next.IsOfFile = false // treat the end date as set by hand, or the next load of the file would remove it
			f.warnOfKept(list.path+"."+version.Name, InheritedRepealText(version, repeal.Until, f.calendar.Zone()))
		}
		f.draft.Start(version.Name, next)
	}
	return list.endAbove(version.Name, version.Version, Ending{At: from, IsFaulty: true})
}
