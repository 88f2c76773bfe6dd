package admin

import (
	"slices"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/districts"
)

// inheritRepeal gives next the end that is scheduled for its procedure. For example, if a procedure is withdrawn from
// 1 July, a version that corrects its fee in June ends on 1 July too. If the districts of next do not all have the same
// repeal, next gets no end, and checkOverrides refuses it.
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

// adoptionsByDistrict returns, for each district that next covers, the adoptions of a procedure that cover that
// district. If next is for all wards, it returns one list, without the pilots.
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

// cancels reports whether adopting a version is meant to cancel the scheduled end of the adoption ending. That is so
// if this very version was withdrawn, or if the request names the running version. A file or a decision does not count
// as naming it, because those are often adopted twice.
func (x *adopter) cancels(ending configlog.Adoption, version int, isRunning bool) bool {
	isNamed := len(x.req.Files) == 0 && x.req.Decision == ""
	return (ending.IsFaulty && ending.Version == version) || (isNamed && isRunning)
}

// checkOverrides refuses an adoption that would keep a scheduled version or repeal from taking effect, unless it is
// meant to cancel the repeal. Any other change to a schedule gets a note.
func (x *adopter) checkOverrides(std *standard, overrides []districts.Override) {
	if x.req.Withdraw { // a withdrawal overrides a schedule only by moving the date of an earlier withdrawal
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
