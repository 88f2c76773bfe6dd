package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps a confidential case from the officers whom it concerns, starting with its first entry. An exclusion
// that followed the opening would leave them a moment in which to read the case. For the same reason, a later command
// that names an officer, such as a correction of who is accused, excludes that officer in its own commit.

// excludeAtOpening bars the officers whom the command excludes from the case that it opens. Call it after checking the
// actor, who may exclude themselves, and before choosing the assignee. It does nothing if the case is open already.
func (d *decider) excludeAtOpening() error {
	if d.c.Started() {
		return nil
	}

	mayExclude := d.m.Confidential && d.rules().ExcludesAtOpening()
	given := slices.Concat(d.cmd.Excluded, d.cmd.Namesakes)
	switch {
	case !mayExclude && len(given) > 0:
		return d.refuse(casefile.CodeNeeds, textNotConfidential)
	case !mayExclude:
		return nil
	case slices.ContainsFunc(given, d.isStranger):
		return d.refuse(casefile.CodeNeeds, textUnknownConcerned)
	case len(d.cmd.Namesakes) > 0 && !journal.IsOfficer(d.cmd.Actor):
		return d.refuse(casefile.CodeNotYours, textOnlyOfficerDeclares)
	}

	d.c.ExcludeBeforeOpening(slices.Concat(d.c.Predecessor.Excluded, d.newlyExcluded()))
	return nil
}

// isStranger reports whether id belongs to none of the district's current officers.
func (d *env) isStranger(id string) bool { return !d.view.IsServing(id) }

// newlyExcluded returns the value for [journal.Opening.Excluded].
func (d *env) newlyExcluded() []string {
	officers := slices.Clone(d.cmd.Excluded)
	if !journal.IsOfficer(d.cmd.Actor) { // an applicant or a parent case cannot be asked about a namesake
		officers = append(officers, d.cmd.Named...)
	}

	officers = slices.DeleteFunc(officers, func(officer string) bool {
		return d.isStranger(officer) || slices.Contains(d.c.Predecessor.Excluded, officer)
	})
	return slices.Compact(slices.Sorted(slices.Values(officers)))
}

// excludeNamed excludes the officers whom a command on an existing case names and concerns, before the command itself
// is decided. If the command would be refused, it excludes nobody and returns the refusal.
func (d *decider) excludeNamed(now time.Time) error {
	if !d.c.Started() || len(d.cmd.Named)+len(d.cmd.Excluded) == 0 {
		return nil
	}

	// Try the command on a copy first, because the entries of a refused command would still be stored.
	plain := *d.cmd
	plain.Named, plain.Excluded = nil, nil
	trial := d.fork()
	trial.cmd = &plain
	if err := trial.bar(now, journal.Engine, d.namedAndConcerned()...); err != nil {
		return err
	}
	if err := trial.decideCommand(now); err != nil {
		return err
	}

	isUnnamed := func(officer string) bool { return !slices.Contains(d.cmd.Named, officer) }
	if slices.ContainsFunc(d.cmd.Excluded, isUnnamed) {
		return d.refuse(casefile.CodeNeeds, textOnlyNamedExcluded)
	}
	// The trial's case has the exclusions, and its command's entry says for whom the actor acts.
	trial.cmd = d.cmd
	onBehalfOf := d.cmd.For
	if i := slices.IndexFunc(trial.out.Entries, func(e journal.Entry) bool { return e.Actor == d.cmd.Actor }); i >= 0 {
		onBehalfOf = trial.out.Entries[i].For
	}
	if err := trial.checkNamedOfficers(onBehalfOf); err != nil {
		asRefusal(err).State = d.c.State
		return err
	}
	return d.bar(now, journal.Engine, d.namedAndConcerned()...)
}

// namedAndConcerned returns the officers whom a command on an existing case excludes. The actor is never among them,
// because an excluded actor could not go on.
func (d *env) namedAndConcerned() []string {
	return slices.DeleteFunc(slices.Clone(d.cmd.Named), func(officer string) bool {
		isConcerned := slices.Contains(d.cmd.Excluded, officer) || !journal.IsOfficer(d.cmd.Actor)
		return !isConcerned || officer == d.cmd.Actor || d.isStranger(officer)
	})
}

// checkNamedOfficers refuses a command whose values name an officer who is neither excluded nor declared a namesake.
// The actor cannot declare a namesake of themselves, nor of onBehalfOf, the colleague whom they stand in for.
func (d *env) checkNamedOfficers(onBehalfOf string) error {
	reason := textOfficerNamed
	var unanswered []string
	for _, officer := range d.cmd.Named {
		switch {
		case d.c.IsExcluded(officer) || d.isStranger(officer):
		case officer == d.cmd.Actor || officer == onBehalfOf:
			reason = textOpenerNamed
			unanswered = append(unanswered, officer)
		case !slices.Contains(d.cmd.Namesakes, officer):
			unanswered = append(unanswered, officer)
		}
	}

	if len(unanswered) == 0 {
		return nil
	}
	return d.refuse(casefile.CodeOfficerNamed, reason, unanswered...)
}

var (
	textUnknownConcerned    = i18n.T("only a current officer of the district can be excluded or declared a namesake")
	textOnlyNamedExcluded   = i18n.T("this action can exclude only an officer whom it names; to exclude another, use the action “Exclude an officer”")
	textOnlyOfficerDeclares = i18n.T("only an officer can declare a namesake")
	textOfficerNamed        = i18n.T("this confidential case contains the name of an officer; exclude that officer, or declare that the name belongs to somebody else")
	textOpenerNamed         = i18n.T("this confidential case contains your name, or that of the officer for whom you act; let a colleague enter it, or exclude that officer")
)
