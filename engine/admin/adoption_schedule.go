package admin

import (
	"slices"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/districts"
)

// inheritRepeal keeps a newly adopted version from outliving a scheduled withdrawal of its procedure. For example,
// suppose that a procedure is to be withdrawn on 1 July, and a version that corrects its fee is adopted in June. Then
// inheritRepeal sets next.Until to 1 July, so that the new version ends on that date too.
//
// It does nothing if the request is meant to cancel the withdrawal. It also does nothing if the affected districts have
// different withdrawal dates; checkOverrides then refuses the request.
func (x *adopter) inheritRepeal(std *standard, subj *subject, next *configlog.Adoption) {
	var shared configlog.Adoption
	for i, adoptions := range std.adoptionsByDistrict(subj.Procedure, *next) {
		repeal := districts.ScheduledRepeal(adoptions, next.From)
		isRunning := districts.Running(adoptions, std.Now).Version == next.Version
		if x.cancels(repeal, next.Version, isRunning) || (i > 0 && !repeal.Until.Equal(shared.Until)) {
			return
		}
		shared = repeal
	}
	if shared.Version == 0 {
		return
	}

	next.Until = shared.Until
	next.EndedBy = shared.EndedBy
	x.note("%v", districts.InheritedRepealText(subj.published, next.Until, std.StandardOwner.Zone()))
}

// adoptionsByDistrict returns the existing adoptions of a procedure that a new adoption could conflict with. An
// adoption is a record that puts a version in force, and the next parameter is the new one.
//
// If the new adoption names districts, the result has one list for each of them. Otherwise it applies generally, for
// example to all the wards of a province. The result is then a single list, which omits pilots (adoptions that name
// districts).
func (std *standard) adoptionsByDistrict(procedure string, next configlog.Adoption) (lists [][]configlog.Adoption) {
	if next.Districts == nil {
		isPilot := func(a configlog.Adoption) bool { return a.Districts != nil }
		return append(lists, slices.DeleteFunc(std.Adoptions(procedure), isPilot))
	}

	for _, district := range std.followers {
		if next.Covers(district) {
			isElsewhere := func(a configlog.Adoption) bool { return !a.Covers(district) }
			lists = append(lists, slices.DeleteFunc(std.Adoptions(procedure), isElsewhere))
		}
	}
	return lists
}

// cancels reports whether a request to put a procedure version in force is meant to cancel a scheduled withdrawal. The
// ending parameter records that withdrawal. The isRunning parameter says whether the requested version is already in
// use.
//
// The result is true in two situations:
//
//   - The withdrawal marks the requested version itself as faulty.
//   - The requested version is in use, and the request gives neither files nor the reference of a legal decision. A
//     request that gives either may be only a repeat of the original adoption.
func (x *adopter) cancels(ending configlog.Adoption, version int, isRunning bool) bool {
	isNamed := len(x.req.Files) == 0 && x.req.Decision == ""
	return (ending.IsFaulty && ending.Version == version) || (isNamed && isRunning)
}

// checkOverrides handles the scheduled changes that a newly adopted procedure version would override. For example,
// version 2 is scheduled for July, but never starts if version 3 is adopted in June, because the highest version wins.
//
// It refuses a request that overrides an upgrade. It also refuses one that overrides a withdrawal, unless the request
// is meant to cancel that withdrawal. Any other conflict, including one with a scheduled district file, only adds a
// note to the response.
func (x *adopter) checkOverrides(std *standard, overrides []districts.Override) {
	if x.req.Withdraw { // a withdrawal can only move the date of an earlier withdrawal, which is allowed
		return
	}

	for _, override := range overrides {
		cancelsRepeal := x.cancels(override.Ending, override.Version, override.IsContinued)
		if override.BlocksVersion() || (override.BlocksRepeal() && !cancelsRepeal) {
			x.refuse("%v", override.Refusal())
		} else {
			x.note("%v", override.Notice())
		}
	}
	for _, note := range std.OverruledFiles(std.after) {
		x.note("%v", note)
	}
}
