package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Options describes what can be done to the case, in the order of the procedure's file. Moves
// that lead onward come first, and built-in events last.
func (c *Case) Options(options []decider.Option) []view.Option {
	transitions := c.Definition.Everywhere
	states := c.Definition.States
	// A case that is not opened yet is in no state, and so has no moves of a state.
	if i := slices.IndexFunc(states, func(s procedure.StateDef) bool { return s.Name == c.File.State }); i >= 0 {
		transitions = slices.Concat(states[i].Transitions, transitions)
	}
	transitionIndex := func(event string) int { // len(moves) for an event that is none of these moves
		return indexOrLen(transitions, func(transition procedure.TransitionDef) bool { return transition.Event == event })
	}

	docs := mapSlice(options, func(option decider.Option) view.Option {
		i := transitionIndex(option.Event)
		var needs []procedure.Need // they only give the order of the form's fields
		switch {
		case i < len(transitions):
			needs = withBranchNeeds(transitions[i].Needs, &transitions[i])
		case option.Event == procedure.OpenEvent:
			needs = c.openingNeeds()
		case option.Event == journal.EventCorrect:
			// A correction has the fields in the order of the opening, but its reason comes after them.
			isReason := func(need procedure.Need) bool { return need.Name == procedure.NeedReason }
			needs = slices.DeleteFunc(slices.Clone(c.openingNeeds()), isReason)
		}

		doc := c.option(&option, needs)
		// A step whose first move issues a refusal is taken to carry out what was proposed before it, so that form
		// starts with the proposed reason, if any. Any other move that refuses is left to give a reason of its own.
		if option.Transition != nil && i == 0 && issuesRefusal(option.Transition) {
			doc.Reason = c.proposedReason(c.Entries)
		}
		return doc
	})

	rank := func(o *view.Option) int {
		if o.Onward {
			return transitionIndex(o.Event)
		}
		return len(transitions) + 1 + transitionIndex(o.Event)
	}
	slices.SortStableFunc(docs, func(a, b view.Option) int { return cmp.Compare(rank(&a), rank(&b)) })
	return docs
}

// openingNeeds returns the inputs of the opening in the order of its form. The contact fields
// follow the applicant's name.
func (c *Case) openingNeeds() []procedure.Need {
	needs, name := c.Definition.Open.Needs, c.ApplicantField()
	if i := slices.IndexFunc(needs, func(need procedure.Need) bool { return need.Name == name }); i >= 0 {
		needs = slices.Concat(needs[:i+1], c.Machine.Open.Contact, needs[i+1:])
	}
	return withBranchNeeds(needs, c.Definition.Open)
}

func withBranchNeeds(needs []procedure.Need, trans *procedure.TransitionDef) []procedure.Need {
	for _, b := range trans.Choose {
		needs = slices.Concat(needs, b.Needs)
	}
	return needs
}

// option describes one option, with the fields of its form in the order of needs.
func (c *Case) option(o *decider.Option, needs []procedure.Need) view.Option {
	doc := view.Option{
		Event:    o.Event,
		Title:    o.Title.In(c.Lang),
		Builtin:  o.IsBuiltin(),
		By:       nonNil(o.By),
		For:      orNull(o.For),
		ByTitles: mapSlice(o.By, func(by string) string { return c.actorTitle(o, by) }),
		Form:     c.form(o, needs),
		Possible: o.Refusal == nil,
		IsSpent:  o.IsSpent,
	}

	if o.Refusal != nil {
		doc.Refusal = new(Refusal(o.Refusal, c.Lang))
		doc.Refusal.Machine = c.Machine
	}
	if o.Preview != nil { // only a correction, or the answer to a request for one, has a preview
		doc.Preview = c.preview(o)
	}
	if o.Transition != nil { // a built-in event has no move
		c.classify(&doc, o.Transition)
	}
	// The officers and rulings to choose from are found in History. Without it, the form does not get them.
	if decider.IsRuling(c.Machine, c.File, o.Event) && c.History != nil {
		c.addRulingChoices(&doc)
	}
	return doc
}

// classify says in doc what kind of move an option is: whether it leads onward, apologises or asks for documents
// again, and in which states it would end the case without a result.
func (c *Case) classify(doc *view.Option, transition *procedure.Transition) {
	needs := func(name string) bool {
		return slices.ContainsFunc(transition.Needs, func(need procedure.Need) bool { return need.Name == name })
	}
	doc.IsApology = slices.Contains(transition.Issues, procedure.Apology)

	// The national portal counts a second request for documents as late, so the form warns of an earlier one. A case
	// that is described without its History gets no such warning.
	if needs(procedure.NeedLacks) && c.History != nil {
		asksForDocuments := func(e history.Entry) bool { return len(e.Lacks) > 0 }
		if i := slices.IndexFunc(c.History.Entries, asksForDocuments); i >= 0 {
			doc.AskedBefore = c.History.Entries[i].Seq
		}
	}

	canSucceed := false // a branch leaves the case open or gives it a result
	for i := range transition.Branches {
		branch := &transition.Branches[i]
		// This branch refuses the command, so it leads nowhere.
		if !branch.Refuse.IsZero() {
			continue
		}

		to := c.Machine.State(branch.To) // nil if the case stays in its state
		fails := to != nil && to.Final() && to.Outcome != procedure.Done
		if fails && !slices.Contains(doc.Ends, to.Title.In(c.Lang)) {
			doc.Ends = append(doc.Ends, to.Title.In(c.Lang))
		}
		canSucceed = canSucceed || !fails
		doc.Onward = doc.Onward || c.Machine.IsOnward(c.Machine.State(c.File.State), transition, branch)
	}

	// Ends makes the pages warn before the move. That is only for a move that is certain to end the case without a
	// result. A move that records who collected the decision needs no warning, because the decision was made before.
	handsOver := needs(procedure.CollectedBy)
	if canSucceed || handsOver {
		doc.Ends = nil
	}
}

// issuesRefusal reports whether a move, or one of its branches, issues a refusal.
func issuesRefusal(transition *procedure.Transition) bool {
	if slices.Contains(transition.Issues, procedure.Refusal) {
		return true
	}
	return slices.ContainsFunc(transition.Branches, func(b procedure.Branch) bool {
		return slices.Contains(b.Issues, procedure.Refusal)
	})
}

// actorTitle returns the title for an element of Option.By.
func (c *Case) actorTitle(option *decider.Option, by string) string {
	switch role := c.Machine.Role(by); {
	// By lists roles only for a move or a resumption. For any other built-in command it names one of the actors below,
	// even if the procedure has a role of the same name, such as "head".
	case role != nil && (option.Transition != nil || option.Event == journal.EventResume):
		return role.Title.In(c.Lang)
	case by == procedure.ByApplicant:
		return c.tr("the applicant")
	case by == procedure.ByParent:
		return c.tr("the parent case")
	case by == procedure.ByProgram:
		return c.tr("a program")
	case by == decider.ByOfficer:
		return c.tr("any officer with a role in the procedure")
	case by == decider.ByReceiver:
		return c.tr("the receiving unit")
	case by == decider.ByReader:
		return c.tr("anyone with access to the case")
	case by == decider.ByMaker:
		return c.tr("the person who took the action")
	case by == decider.ByRespondent:
		return c.tr("the people whom the finding concerns")
	case by == decider.ByLeader:
		return c.tr("the head of a unit that held the case, or a higher head")
	case by == decider.ByHead:
		return c.tr("the head of the assigned unit")
	// What remains is the holder. Once the case is locked to an officer, their colleagues cannot work on it, and a
	// release is about the officer who has the case, so these name the officer and not the unit.
	case c.File.Assignee.IsLocked(), option.Event == journal.EventRelease:
		return c.tr("the assignee: ") + c.officer(c.File.Assignee.Officer)
	}
	return c.tr("the assigned unit")
}

// Refusal describes why a command is not possible.
func Refusal(refusal *casefile.Refusal, lang i18n.Lang) view.RefusalDetail {
	doc := view.RefusalDetail{
		Code:    refusal.Code,
		Reason:  refusal.Reason.In(lang),
		Names:   refusal.Names,
		Args:    map[string]string{},
		Allowed: refusal.Allowed,
	}

	// The document has each argument that its code declares, even if the refusal has not set it.
	for _, key := range casefile.RefusalArgs[refusal.Code] {
		value := refusal.Args[key]
		switch {
		case key == "text" && refusal.Args["condition"] == "":
			// The procedure has worded the refusal itself, in a branch that refuses or in its loop policy. A false
			// guard has a condition instead, and its reason is the engine's wording.
			value = doc.Reason
		case key == "problem" && value == "":
			value = "invalid" // package casefile names only the other problems, such as "missing"
		}
		doc.Args[key] = value
	}
	return doc
}
