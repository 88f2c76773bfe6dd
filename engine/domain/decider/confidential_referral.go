package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// An office may learn at any step that a denunciation concerns its own chair, and is then not competent to decide it. A
// procedure usually lets a case be passed on only from its first step. This file has the command that does so from the
// others; see [journal.EventRefer].

// Referral returns the transition that [journal.EventRefer] makes in a case of m. It leads to the first state with the
// outcome [procedure.Transferred]. Referral returns nil if m has no such state.
func Referral(m *procedure.Machine) *procedure.Transition {
	i := slices.IndexFunc(m.States, func(s *procedure.State) bool { return s.Outcome == procedure.Transferred })
	if i < 0 {
		return nil
	}

	command := builtinOption(journal.EventRefer)
	return &procedure.Transition{
		Event:    command.Event,
		Title:    command.Title,
		By:       command.By,
		Needs:    command.Needs,
		Branches: []procedure.Branch{{To: m.States[i].Name}},
		Issues:   []procedure.IssuedDocument{procedure.Notice},
	}
}

func (d *env) checkRefer(now time.Time) error {
	if err := d.checkOpen(now); err != nil {
		return err
	}

	blockage := d.blockageFrom(d.m.State(d.c.State), d.c.ExcludedOfficers())
	if blockage == nil || blockage.WayOut == nil || blockage.WayOut.Event != journal.EventRefer {
		return d.refuse(casefile.CodeNoSuchTransition, textNothingToRefer)
	}
	return nil
}

// authoriseRefer admits only the desk that received the case, which could have passed it on at the first step. An
// assignee could otherwise exclude every other reader, and then end the case unseen.
func (d *env) authoriseRefer(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.received, textMayNotRefer)
}

// refer ends the case, and records that in e. Unlike a declared transition, it waits for no required opinion, because
// the officers who could ask for one may be excluded.
func (d *decider) refer(e *journal.Entry) error {
	referral := Referral(d.m)
	branch := &referral.Branches[0]
	next := transitionPlan{
		route:     route{transition: referral, branch: branch, to: d.m.State(branch.To)},
		departure: d.departureBy(e.Actor, e.For, nil),
	}

	e.Kind = journal.Moved
	e.Issued = append(e.Issued, referral.Issues...)
	if err := d.arrive(e, next); err != nil {
		return err
	}
	return d.emit(e)
}

var (
	textNothingToRefer = i18n.T("this action is only for a confidential case that cannot reach its result because officers are excluded, and whose current step has no action that passes it on")
	textMayNotRefer    = i18n.T("only the receiving unit may pass this case to the competent office")
)
