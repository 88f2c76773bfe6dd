package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// IsAdvisory reports whether the child case asks for an extra opinion, which an officer chose to request in addition to
// the opinions that the procedure prescribes.
func (ch *Child) IsAdvisory() bool { return journal.IsAdvisory(ch.Procedure) }

// IsOpenRequest reports whether child case ch has yet to answer, and c still wants the answer; see [Case.WantsAnswer].
func (c *Case) IsOpenRequest(ch *Child) bool { return ch.Open() && c.WantsAnswer(ch) }

// WantsAnswer reports whether c still has a use for the answer of child case ch, whether or not the answer has arrived.
// It returns false if ch was replaced, abandoned or withdrawn. It also returns false if ch was opened for another
// office to do one of c's steps, and c has since left that step.
func (c *Case) WantsAnswer(ch *Child) bool {
	isOfEarlierVisit := ch.IsSteps && ch.Requested < c.Fold.VisitSeq
	return c.IsCurrent(ch) && !isOfEarlierVisit
}

// Actors identifies the officers behind a transition. Actor is the officer who made it, and Principal is the officer on
// whose behalf it was made. Each is "" if there is no such officer.
type Actors struct{ Actor, Principal string }

// ActorsOf returns the officer who made entry e and the officer on whose behalf it was made. Anybody who is not an
// officer, such as the applicant, is left as "".
func ActorsOf(e *journal.Entry) Actors {
	var m Actors
	if journal.IsOfficer(e.Actor) {
		m.Actor = e.Actor
	}
	if journal.IsOfficer(e.For) {
		m.Principal = e.For
	}
	return m
}

// rememberActors records in f.LastActors the officer who made e, if e is an opening or a transition. The record is
// needed when an automatic transition later asks another office for an opinion. The recorded officer then counts as
// having asked, and so may not give that opinion.
func (f *FoldState) rememberActors(e *journal.Entry) {
	if e.ByOfficer() && (e.Kind == journal.Opened || e.IsTransition()) {
		f.LastActors = ActorsOf(e)
	}
}

// IsAsker reports whether the case is a request for an opinion, made by the given officer. An officer may not answer
// their own request.
func (c *Case) IsAsker(officer string) bool {
	return slices.Contains(c.Askers, officer)
}

// EligibleOfficers returns the IDs of the officers who could work on the case now: those who have the assignee's role
// in the assigned unit. If the case is a request for an opinion, the officers who asked for it are left out. An empty
// result means that the post is vacant.
func (c *Case) EligibleOfficers(org *organisation.View) []string {
	return slices.DeleteFunc(org.OfficersInRole(c.Assignee.Unit, c.Assignee.Role), c.IsAsker)
}
