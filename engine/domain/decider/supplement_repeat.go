package decider

import (
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides when the office may repeat a request for documents.
//
// An applicant who answers a request online ends the wait before any officer has seen the files, and a file may turn
// out to be unreadable. The office may then ask again for some or all of the same documents, even if at_most allows no
// further request. We read "ask once" (Decree 61/2018 art. 11, 15 and 17) as forbidding new demands, not the repetition
// of a demand that was not met.
//
//   - A case allows one repeated request, which must come before the office moves the case to another state.
//   - Documents that an officer accepted at the counter cannot be requested again, because the officer could have
//     checked them.
//   - A repeated request affects the timers like any other request. To keep that gain of time visible, the applicant's
//     later transitions no longer count as confirming a postponement of the original due date; see
//     [casefile.OriginalDueLedger].

// mayOnlyRepeat reports whether trans may ask the applicant for documents only as an exception to its at_most limit.
// That limit says how often the office may ask. Once it is reached, the office may still ask again for documents that
// the applicant has just sent online, because a file may turn out to be unreadable.
func mayOnlyRepeat(c *casefile.Case, trans *procedure.Transition) bool {
	if len(c.Fold.Uploaded) == 0 || !hasReachedAtMost(c, trans) {
		return false
	}
	return trans.MayIssue(procedure.SupplementRequest) && trans.AcceptsInput(procedure.NeedLacks)
}

// checkRepeatedRequest checks an exception to the limit (at_most) on how often an applicant may be asked for documents.
// Once the limit is reached, an officer may still ask for documents that the applicant has just sent online, as these
// may have been unreadable. If the command relies on this exception but asks for anything else, it is refused.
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
