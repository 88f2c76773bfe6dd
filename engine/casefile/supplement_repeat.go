package casefile

import (
	"slices"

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
//     later moves no longer confirm a missed first promise; see [FirstPromiseLedger].

// recordUploads keeps track of the documents that may be requested again. e must not have been applied yet.
func (c *Case) recordUploads(e *Entry) {
	if e.Kind != Moved && e.Kind != Stayed {
		return
	}
	if c.IsRepeatedRequest(e) {
		c.fold.hasRepeatedRequest = true
	}

	// The applicant's move may stay in the wait, which an automatic move then leaves. The uploads outlast that move,
	// because still no officer has seen them.
	isInWait := c.Wait == procedure.WaitsForApplicant || c.Supplied
	deskTakesIn := isInWait && isOfficer(e.Actor)
	movesOn := !isInWait && e.Kind == Moved
	switch {
	case deskTakesIn, movesOn, c.fold.hasRepeatedRequest:
		c.fold.uploaded = nil
	case e.Actor == Applicant && len(c.Lacks) > 0:
		isUnsent := func(name string) bool { return findDocument(e.Documents, name) == nil }
		c.fold.uploaded = slices.DeleteFunc(slices.Clone(c.Lacks), isUnsent)
	}
}

// IsRepeatedRequest reports whether e only asks again for documents that the applicant has just sent online. A case
// allows one such request despite at_most. c is the case before e.
func (c *Case) IsRepeatedRequest(e *Entry) bool {
	return e.Rules >= deskEdition && slices.Contains(e.Issued, procedure.SupplementRequest) && c.areUploaded(e.Lacks)
}

// areUploaded reports whether documents is not empty, and all of them may be requested again.
func (c *Case) areUploaded(documents []string) bool {
	isOther := func(name string) bool { return !slices.Contains(c.fold.uploaded, name) }
	return len(documents) > 0 && !slices.ContainsFunc(documents, isOther)
}

// mayOnlyRepeat reports whether a move has reached its at_most, but can still repeat a request for documents.
func mayOnlyRepeat(c *Case, mv *procedure.Move) bool {
	if len(c.fold.uploaded) == 0 || !hasReachedAtMost(c, mv) {
		return false
	}
	return mayIssue(mv, procedure.SupplementRequest) && acceptsInput(mv, procedure.NeedLacks)
}

// checkRepeatedRequest refuses a move beyond its at_most, unless its route requests only documents that may be
// requested again.
func (d *env) checkRepeatedRequest(way route) error {
	if !mayOnlyRepeat(d.c, way.move) {
		return nil
	}
	if way.issues(procedure.SupplementRequest) && d.c.areUploaded(d.cmd.Lacks) {
		return nil
	}

	var titles []i18n.Text
	for _, name := range d.c.fold.uploaded {
		titles = append(titles, d.titleOf(name))
	}
	reason := i18n.T("%s; it can be repeated only for what the applicant has just sent: %s",
		textAtMost(way.move), i18n.Join(titles, ", "))
	return d.refuseAtMost(way.move, reason)
}
