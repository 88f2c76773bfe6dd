package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Options returns the display data for each action that a user can perform on the case, including its input form.
//
// Transitions that advance the case come first, then the other transitions, and then built-in commands. Within each
// group, transitions keep the order of the procedure's file.
func (c *Case) Options(options []decider.Option) []view.Option {
	transitions := c.Definition.Everywhere
	states := c.Definition.States
	// A case that is not yet opened has no state.
	if i := slices.IndexFunc(states, func(s procedure.StateDef) bool { return s.Name == c.File.State }); i >= 0 {
		transitions = slices.Concat(states[i].Transitions, transitions)
	}
	transitionIndex := func(event string) int { // returns len(transitions) if event is not among them
		return IndexOrLen(transitions, func(transition procedure.TransitionDef) bool {
			return transition.Event == event
		})
	}

	docs := MapSlice(options, func(option decider.Option) view.Option {
		i := transitionIndex(option.Event)
		var needs []procedure.Need // used only to order the form's fields
		switch {
		case i < len(transitions):
			needs = withBranchNeeds(transitions[i].Needs, &transitions[i])
		case option.Event == procedure.OpenEvent:
			needs = c.openingNeeds()
		case journal.HasEffect(option.Event, journal.ReplacesValues):
			// A correction orders its fields like the application form, but with the reason last.
			isReason := func(need procedure.Need) bool { return need.Name == procedure.NeedReason }
			needs = slices.DeleteFunc(slices.Clone(c.openingNeeds()), isReason)
		}

		doc := c.option(&option, needs)
		// If the transition listed first for this step issues a refusal, an earlier step has presumably proposed that
		// refusal. So prefill the form with the proposed reason, also if the desk issues that refusal and hands it
		// over. Any other refusal needs a reason of its own.
		isProposed := i == 0 || procedure.HasNeed(needs, procedure.CollectedBy)
		if option.Transition != nil && isProposed && issuesRefusal(option.Transition) {
			doc.Reason = c.proposedReason(c.File.Seq)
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

// openingNeeds returns the fields and documents that are asked for when a case is opened, in the order of the
// application form. The built-in contact fields, such as the phone number, come right after the applicant's name.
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

// option prepares one action on the case for display. The result has the action's input form and, if the action is not
// possible, the reason. The form's fields are sorted in the order of needs.
func (c *Case) option(o *decider.Option, needs []procedure.Need) view.Option {
	doc := view.Option{
		Event:    o.Event,
		Title:    o.Title.In(c.Lang),
		Builtin:  o.IsBuiltin(),
		By:       NonNil(o.By),
		For:      OrNull(o.For),
		ByTitles: MapSlice(o.By, func(by string) string { return c.actorTitle(o, by) }),
		Form:     c.form(o, needs),
		Possible: o.Refusal == nil,
		IsSpent:  o.IsSpent,
		Access:   c.accessChange(o.Access),
		Findings: c.findingsAskedBy(o.Questions),
	}

	if o.Refusal != nil {
		doc.Refusal = new(Refusal(o.Refusal, c.Lang))
		doc.Refusal.Machine = c.Machine
	}
	if o.Event == journal.EventPayOut && c.File.ApprovedRefund() > 0 {
		doc.Title = c.tr("Pay out the refund of %s", c.amount(c.File.ApprovedRefund()).Text)
	}
	if o.Event == journal.EventTransfer && c.File.ApprovedRefund() > 0 {
		doc.PendingWarning = c.tr("The refund of %s has not been paid out. After a transfer, only the receiving district can make it, and must approve it again.",
			c.amount(c.File.ApprovedRefund()).Text)
	}
	doc.Computed = c.computedValues(o.Computed)
	if o.Preview != nil { // only a correction, or the decision on a requested correction, has a preview
		doc.Preview = c.preview(o)
	}
	if o.Transition != nil { // nil for a built-in command
		c.classify(&doc, o.Transition)
		doc.PendingWarning = c.pendingWarning(o.Transition, doc.Onward)
		c.classifyForOpinions(&doc, o.Transition)
	}
	if o.Event == journal.EventRefer {
		if referral := decider.Referral(c.Machine); referral != nil {
			doc.Ends = []string{c.Machine.State(referral.Branches[0].To).Title.In(c.Lang)}
		}
	}
	// In a ruling, a unit head decides who, if anyone, is to blame for a delay. The form's choices come from c.History,
	// so omit them if that is not loaded.
	if decider.IsRuling(c.Machine, c.File, o.Event) && c.History != nil {
		c.Derive(PartBreakdown, func() { c.addRulingChoices(&doc) })
	}
	return doc
}

// classify sets the fields of doc that tell pages how to present a transition:
//
//   - Onward, if it can advance the case;
//   - IsApology, if it issues an apology for a delay;
//   - AskedBefore, if it asks for missing documents and an earlier entry already did;
//   - Ends, if it is certain to end the case without a result.
func (c *Case) classify(doc *view.Option, transition *procedure.Transition) {
	needs := func(name string) bool {
		return slices.ContainsFunc(transition.Needs, func(need procedure.Need) bool { return need.Name == name })
	}
	doc.Signs = signedSlipOf(transition)
	doc.Stays = !slices.ContainsFunc(transition.Branches, func(b procedure.Branch) bool { return b.To != "" })
	doc.IsUnanswered = c.File.HasUnansweredRequest()
	doc.IsApology = slices.Contains(transition.Issues, procedure.Apology)

	// The national portal counts a case as late after a second request for documents, so let the form warn that there
	// was an earlier request.
	if needs(procedure.NeedLacks) && c.History != nil {
		doc.AskedBefore = c.History.FirstRequest()
	}

	canSucceed := false // whether some branch leaves the case open or gives it a result
	for i := range transition.Branches {
		branch := &transition.Branches[i]
		// This branch rejects the command, so it leads to no state.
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

	// Pages warn the user if doc.Ends is set, so keep it only if the transition is certain to end the case without a
	// result. A transition that merely hands an earlier decision to the applicant needs no warning either.
	handsOver := needs(procedure.CollectedBy)
	if canSucceed || handsOver {
		doc.Ends = nil
	}
}

// issuesRefusal reports whether a transition, or any of its branches, issues a written refusal to the applicant.
func issuesRefusal(transition *procedure.Transition) bool {
	if slices.Contains(transition.Issues, procedure.Refusal) {
		return true
	}
	return slices.ContainsFunc(transition.Branches, func(b procedure.Branch) bool {
		return slices.Contains(b.Issues, procedure.Refusal)
	})
}

// actorTitle returns the display text for one element of option.By, which lists who may perform an action on the case.
// Examples are the title of a role and "the applicant".
func (c *Case) actorTitle(option *decider.Option, by string) string {
	switch role := c.Machine.Role(by); {
	// Treat the name as a role only for a transition or for resuming a suspended case. Other built-in commands use the
	// fixed names below, even if the procedure has a role of the same name, such as "head".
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
	case by == journal.ByReceiver:
		return c.tr("the receiving unit")
	case by == decider.ByReader:
		return c.tr("anyone with access to the case")
	case by == decider.ByAuditor:
		return c.tr("an auditor who does not work on the case")
	case by == journal.ByTaker:
		return c.tr("an officer who takes fees")
	case by == journal.ByMaker:
		return c.tr("the person who took the action")
	case by == decider.ByRespondent:
		return c.tr("the people whom the finding concerns")
	case by == decider.ByLeader:
		return c.tr("the head of a unit that held the case, or a higher head")
	case by == decider.ByHead:
		return c.tr("the head of the assigned unit")
	// Any other value means whoever the case is assigned to. Name the officer instead of the unit if only that officer
	// may work on the case, or if the action releases the case from that officer.
	case c.File.Assignee.IsLocked(), option.Event == journal.EventRelease:
		return c.tr("the assignee: ") + c.officer(c.File.Assignee.Officer)
	}
	return c.tr("the assigned unit")
}

// Refusal converts the reason why a command is not allowed into the form that API responses use, with its message in
// the given language.
func Refusal(refusal *casefile.Refusal, lang i18n.Lang) view.RefusalDetail {
	doc := view.RefusalDetail{
		Code:    refusal.Code,
		Reason:  refusal.Reason.In(lang),
		Names:   refusal.Names,
		Args:    map[string]string{},
		Allowed: refusal.Allowed,
	}

	// Include every argument that the refusal's code declares, even if this refusal has not set it.
	for _, key := range casefile.RefusalArgs[refusal.Code] {
		value := refusal.Args[key]
		switch {
		case key == "text" && refusal.Args["condition"] == "":
			// The "text" argument is a message written by the procedure's author. If the refusal names a failed
			// condition instead, the engine wrote the message, so do not copy it.
			value = doc.Reason
		case key == "problem" && value == "":
			value = "invalid" // package decider sets only more specific problems, such as "missing"
		}
		doc.Args[key] = value
	}
	return doc
}
