package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file decides who may request a correction, and who may confirm or decline it.

// authoriseCorrection returns a refusal unless the actor may request the correction in d.cmd. The string result is the
// officer for whom the actor substitutes, or "" if the actor acts for themselves.
func (d *env) authoriseCorrection(now time.Time) (string, error) {
	by := journal.CorrectionOf(d.cmd.Event).By
	// The assignee may have received documents that the applicant brought later, and so may correct their receipt.
	hasLaterReceipt := journal.HasEffect(d.cmd.Event, journal.MovesReceipt) && len(d.c.Fold.Supplies) > 0
	isNear, why := d.received, textNotReceiver
	if slices.Contains(by, procedure.ByAssignee) || hasLaterReceipt {
		isNear, why = d.receivedOrHolds, textMayNotCorrect
	}
	mayAsk := func(person string) bool {
		isMaker := slices.Contains(by, journal.ByMaker) && person == d.c.Fold.Ending.Actor && d.view.IsServing(person)
		isTaker := slices.Contains(by, journal.ByTaker) && d.mayTakePayment(person)
		return journal.IsOfficer(person) && (isMaker || isTaker || isNear(person))
	}
	if d.cmd.Event == journal.EventVoid && d.isAssignersTask() {
		mayAsk, why = d.received, textAssignerVoids
	}
	return d.unlessAsker(d.requirePrincipal(now, mayAsk, why))
}

// authoriseConfirmer returns a refusal unless the actor may confirm or decline the correction that is awaiting
// approval. The string result is the officer for whom the actor substitutes, or "" if the actor acts for themselves.
//
// Normally the unit's head decides. In a confidential case, another officer with access does; see [env.confirmers].
// Whoever requested the correction may decline it, but may confirm it only if they are a head with no superior.
func (d *env) authoriseConfirmer(now time.Time) (string, error) {
	pending := d.c.Pending
	heads, isTop := d.confirmers(&pending.Correction, now)
	declines := d.cmd.Event == journal.EventDecline

	// When a child case is reopened, the engine itself can request a correction, and sets pending.Child. Such a request
	// has no author who could withdraw it. Once it has expired, let any officer who received or holds the case decline
	// it, so that it does not block other corrections.
	isExpired := pending.Child != "" && now.After(casefile.ReopenUntil(d.cal, pending.At))
	mayAnswer := func(person string) bool {
		if slices.Contains(heads, person) {
			return true
		}
		return isExpired && declines && journal.IsOfficer(person) && d.receivedOrHolds(person)
	}

	// Nor may whoever took the money approve its refund as a head's substitute.
	isOwnTaking := pending.Event == journal.EventRefund && d.c.IsTaker(d.cmd.Actor) && !slices.Contains(heads, d.cmd.Actor)

	if pending.IsBy(d.cmd.Actor) {
		// The requester may not decide as a head's substitute, because then no second person would see the correction.
		// Skip checkNotAsker, which already ran when the correction was requested.
		actsInOwnRight := d.cmd.For == "" && d.view.IsServing(d.cmd.Actor)
		if actsInOwnRight && (isTop || declines) {
			return "", nil
		}
	} else if onBehalfOf, ok := d.findPrincipal(now, mayAnswer); ok && !isOwnTaking {
		return onBehalfOf, d.checkNotAsker(onBehalfOf)
	}

	// The refusal names who could confirm. If there is no head above the requester, that is the requester.
	if isTop {
		heads = []string{pending.By}
	}
	if len(heads) == 0 {
		return "", d.refuseWithoutConfirmer()
	}
	return "", d.refuseWithNames(casefile.CodeNotYours, textNotConfirmer(heads))
}

// refuseWithoutConfirmer returns the refusal for a correction that needs a second person's approval when nobody can
// give it. The message says who is needed: a unit head or, in a confidential case, another officer with access.
func (d *env) refuseWithoutConfirmer() error {
	if d.m.Confidential {
		return d.refuse(casefile.CodeNotYours, textNoSecondReader)
	}
	if len(d.c.Askers) > 0 { // the case answers a request, and a head who made that request may not approve
		return d.refuse(casefile.CodeNotYours, textNoOtherHead)
	}
	return d.refuse(casefile.CodeNotYours, textNoHead)
}

// received reports whether the officer works at the desk that received the case. The officer must have a role that may
// open cases of this procedure, in the receiving unit or a successor of that unit. If no receiving unit is known, as
// when the applicant opened the case, any unit that can open such cases counts.
func (d *env) received(officer string) bool {
	posts := casefile.ReceivingPosts(d.m, d.org, d.c)
	isReceivingUnit := func(unit string) bool {
		return len(posts) == 0 || slices.ContainsFunc(posts, func(post casefile.RoleUnit) bool {
			return post.Unit == unit || slices.Contains(d.view.Successors(post.Unit), unit)
		})
	}

	for _, role := range d.m.Open.By {
		for _, unit := range d.view.BoundUnits(d.m.Name, role) {
			if d.view.HasRole(officer, unit, role) && isReceivingUnit(unit) {
				return true
			}
		}
	}
	return false
}

// receivedOrHolds reports whether officer is close enough to the case to request a correction. That is true for an
// officer of the desk that received the case, for the assignee, and for the head of the assigned unit. Once the case
// has ended, the head and all members of the last assigned unit qualify.
func (d *env) receivedOrHolds(officer string) bool {
	if d.received(officer) || d.isAssignee(officer) || d.leadsHoldingUnit(officer) {
		return true
	}
	return d.c.Ended() && d.view.IsMember(officer, d.view.CurrentUnit(d.c.Fold.FinalUnit))
}

// confirmers returns the officers who may confirm the given correction, nearest first. That is normally just the head
// of the unit that has the case, or had it last. The exceptions are:
//
//   - If that head is on leave without a substitute, the next head up is listed too, and so on.
//   - A head's own correction goes to the heads above. If there are none, isTop is true.
//   - In a confidential case, the other officers with access confirm instead.
//   - If the case is a request for an opinion, the officers who asked for it are left out.
//   - A refund goes to a head who has neither asked for it nor taken the money, if the district has one.
func (d *env) confirmers(asked *journal.Correction, now time.Time) (heads []string, isTop bool) {
	if asked.Event == journal.EventRefund {
		if heads := d.approversOfRefund(asked, now); len(heads) > 0 {
			return heads, false
		}
	}
	return d.headsAbove(asked, now, d.c.IsAsker)
}

// approversOfRefund returns the nearest heads who have had no hand in the money, or else those of the district's other
// units. The result is empty if there is no such head.
func (d *env) approversOfRefund(asked *journal.Correction, now time.Time) []string {
	isInvolved := func(head string) bool { return d.c.IsAsker(head) || d.c.IsTaker(head) }
	heads, _ := d.headsAbove(asked, now, isInvolved)
	if len(heads) > 0 || d.m.Confidential {
		return heads
	}

	for _, unit := range d.view.Units() {
		if head := unit.Head; head != "" && !asked.IsBy(head) && !isInvolved(head) && !slices.Contains(heads, head) {
			heads = append(heads, head)
		}
	}
	return heads
}

// headsAbove is confirmers for any correction. It leaves out the officers for whom isBarred is true.
func (d *env) headsAbove(
	asked *journal.Correction, now time.Time, isBarred func(officer string) bool,
) (heads []string, isTop bool) {
	// A head may have no access to a confidential case, so any other officer with access confirms.
	if d.m.Confidential {
		return slices.DeleteFunc(d.secondReaders(asked), isBarred), false
	}

	start := cmp.Or(d.c.Assignee.Unit, d.c.Fold.FinalUnit)
	// The engine itself may request a correction, to roll the case back after a child case was reopened. Start from the
	// unit that had the case then (pending.Unit), even if the case has since moved on.
	if pending := d.c.Pending; pending != nil && pending.Request == asked.Request {
		start = cmp.Or(pending.Unit, start)
	}

	// Walk up from that unit. An officer who heads both a unit and one above it is listed once.
	for unit := d.view.Unit(d.view.CurrentUnit(start)); unit != nil; unit = d.view.Unit(unit.Parent) {
		switch {
		case asked.IsBy(unit.Head): // the heads found so far are the requester's subordinates
			heads = nil
			isTop = true
		case unit.Head != "" && !isBarred(unit.Head) && !slices.Contains(heads, unit.Head):
			heads = append(heads, unit.Head)
			isTop = false
		}
	}

	// Cut the list after the first head who is at work or has a substitute at work. If there is none, return the whole
	// list. A head does not count if the requester is their substitute, because a substitute may not confirm their own
	// request.
	for i, head := range heads {
		if d.view.IsCovered(head, now) && !d.view.IsSubstitute(asked.By, head, now) {
			return heads[:i+1], false
		}
	}
	return heads, isTop
}

// Confirmers returns the officers who, at the given time, may confirm the case's pending correction. It returns nil if
// no correction is pending.
//
// Normally they are unit heads, nearest first. A head's substitute may confirm too, but is not listed. In a
// confidential case, they are the other officers with access. If a head with no superior requested the correction, only
// that head is returned.
func Confirmers(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, now time.Time) []string {
	if c.Pending == nil {
		return nil
	}

	d := env{m: m, org: org, c: c}
	d.setView(now)
	heads, isTop := d.confirmers(&c.Pending.Correction, now)
	if isTop {
		return []string{c.Pending.By}
	}
	return heads
}
