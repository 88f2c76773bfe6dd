package decider

import (
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file decides when the office may repeat a request for documents.
//
// An applicant who answers a request online ends the wait before any officer has seen the files, and a file may turn
// out to be unreadable. The office may then ask again for some or all of the same documents, even if at_most allows no
// further request. We read "ask once" (Decree 61/2018 art. 11, 15 and 17) as forbidding new demands, not the repetition
// of a demand that was not met.
//
//   - A case allows one repeated request, which must come before the office moves the case to another state.
//   - Documents that the desk took in cannot be requested again, because an officer could have checked them.
//   - The repeated request stops the timers like any other. So that the office gains no time unseen, the applicant's
//     later moves no longer confirm a missed first promise; see [casefile.OriginalDueLedger].

// mayOnlyRepeat reports whether a move has reached its at_most, but can still repeat a request for documents.
func mayOnlyRepeat(c *casefile.Case, trans *procedure.Transition) bool {
	if len(c.Fold.Uploaded) == 0 || !hasReachedAtMost(c, trans) {
		return false
	}
	return trans.MayIssue(procedure.SupplementRequest) && trans.AcceptsInput(procedure.NeedLacks)
}

// checkRepeatedRequest refuses a move beyond its at_most, unless its route requests only documents that may be
// requested again.
func (d *env) checkRepeatedRequest(way route) error {
	if !mayOnlyRepeat(d.c, way.transition) {
		return nil
	}
	if way.issues(procedure.SupplementRequest) && d.c.AreUploaded(d.cmd.Lacks) {
		return nil
	}

	var titles []i18n.Text
	for _, name := range d.c.Fold.Uploaded {
		titles = append(titles, d.titleOf(name))
	}
	reason := i18n.T("%s; you can ask again only for documents that the applicant has just sent: %s",
		textAtMost(way.transition), i18n.Join(titles, ", "))
	return d.refuseAtMost(way.transition, reason)
}
