package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// This file says who may ask for a correction, and who may confirm or decline it.

// authoriseCorrection checks that the actor may ask for the correction, and returns whom they act for.
func (d *env) authoriseCorrection(now time.Time) (string, error) {
	rule := ruleOf(d.cmd.Event)
	mayAsk := func(person string) bool { return journal.IsOfficer(person) && rule.mayAsk(d, person) }
	return d.unlessAsker(d.requirePrincipal(now, mayAsk, textMayNotCorrect))
}

// authoriseConfirmer checks that the actor may confirm or decline the pending correction, and returns whom they
// act for.
func (d *env) authoriseConfirmer(now time.Time) (string, error) {
	pending := d.c.Pending
	heads, isTop := d.confirmers(&pending.Correction, now)
	declines := d.cmd.Event == journal.EventDecline

	// A request that names a child is the engine's, and has no author to withdraw it. Once it is too old to be carried
	// out, it must not hold up other requests, so an officer who received or holds the case may decline it.
	isExpired := pending.Child != "" && now.After(casefile.ReopenUntil(d.cal, pending.At))
	mayAnswer := func(person string) bool {
		if slices.Contains(heads, person) {
			return true
		}
		return isExpired && declines && journal.IsOfficer(person) && d.receivedOrHolds(person)
	}

	if pending.IsBy(d.cmd.Actor) {
		// The requester may withdraw the request, but confirm it only if confirmers finds no head above them. They
		// never answer as a head's substitute, because then no second person would see the correction.
		// authoriseCorrection has checked, at the request, that they did not ask for this case as an opinion.
		actsInOwnRight := d.cmd.For == "" && d.view.IsServing(d.cmd.Actor)
		if actsInOwnRight && (isTop || declines) {
			return "", nil
		}
	} else if whom, ok := d.findPrincipal(now, mayAnswer); ok {
		return whom, d.checkNotAsker(whom)
	}

	// The refusal names those who could confirm. With no head above, that is the requester.
	if isTop {
		heads = []string{pending.By}
	}
	if len(heads) == 0 {
		return "", d.refuseWithoutConfirmer()
	}
	return "", d.refuseWithNames(casefile.CodeNotYours, textNotConfirmer(heads))
}

// refuseWithoutConfirmer refuses a correction that nobody could confirm.
func (d *env) refuseWithoutConfirmer() error {
	if d.m.Confidential {
		return d.refuse(casefile.CodeNotYours, textNoSecondReader)
	}
	if len(d.c.Askers) > 0 { // there may well be a head, who is passed over
		return d.refuse(casefile.CodeNotYours, textNoOtherHead)
	}
	return d.refuse(casefile.CodeNotYours, textNoHead)
}

// received reports whether an officer may open such a case in a unit that received this one. If
// no officer opened it, any unit that could have done so counts.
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

// receivedOrHolds reports whether an officer is of the receiving unit, holds the case, heads the
// unit that does or, once the case has ended, heads or is of the unit that held it last.
func (d *env) receivedOrHolds(officer string) bool {
	if d.received(officer) || d.isAssignee(officer) || d.leadsHoldingUnit(officer) {
		return true
	}
	return d.c.Ended() && d.view.IsMember(officer, d.view.CurrentUnit(d.c.Fold.FinalUnit))
}

// confirmers returns who may confirm a correction. Unless the case is confidential, these are heads, the nearest first:
// the head of the unit that holds the case or held it last and, while a head is away and not covered, the next one
// above. A head's own request goes to the heads above them, and isTop reports that there is none. The engine's request
// stays with the unit that it was made in. Whoever asked for this case as an opinion is passed over.
func (d *env) confirmers(asked *journal.Correction, now time.Time) (heads []string, isTop bool) {
	// A head need not be a reader of a confidential case, so any other reader confirms.
	if d.m.Confidential {
		return slices.DeleteFunc(d.secondReaders(asked), d.c.IsAsker), false
	}

	start := cmp.Or(d.c.Assignee.Unit, d.c.Fold.FinalUnit)
	// A pending request of the engine stays with its unit. Otherwise, once the case had gone on to the front desk, the
	// desk's head would decide whether the chair's signature stands. An officer's request has no such unit. It goes by
	// where the case is, and so does a new correction, whose Request is 0.
	if pending := d.c.Pending; pending != nil && pending.Request == asked.Request {
		start = cmp.Or(pending.Unit, start)
	}

	// Walk up from that unit. An officer who heads both a unit and one above it is listed once.
	for unit := d.view.Unit(d.view.CurrentUnit(start)); unit != nil; unit = d.view.Unit(unit.Parent) {
		switch {
		case asked.IsBy(unit.Head): // the heads found so far are the requester's subordinates
			heads = nil
			isTop = true
		case unit.Head != "" && !d.c.IsAsker(unit.Head) && !slices.Contains(heads, unit.Head):
			heads = append(heads, unit.Head)
			isTop = false
		}
	}

	// The list ends with the first head who is present or whose substitute is. It goes on past a head for whom the
	// requester stands in, because they may not confirm their own request. If no head ends it, all of them stay listed.
	for i, head := range heads {
		if d.view.IsCovered(head, now) && !d.view.IsSubstitute(asked.By, head, now) {
			return heads[:i+1], false
		}
	}
	return heads, isTop
}

// Confirmers returns who may confirm c.Pending at the given time: heads, the nearest first, or the other readers of a
// confidential case. A head's substitute may too. If the request is that of a head with none above, it returns the
// requester alone. It returns nil if nothing is pending.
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
