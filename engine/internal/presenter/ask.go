package presenter

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// statusToPay is the national status of a case whose applicant has to pay.
const statusToPay procedure.NationalStatus = 6

// Asking returns the case, if it needs the applicant, and its Parts. The earliest due comes first.
func (c *Case) Asking() []*Case {
	var all []*Case
	if c.NeedsApplicant() {
		all = append(all, c)
	}
	for _, part := range c.Parts {
		all = append(all, part.Case)
	}

	slices.SortStableFunc(all, func(a, b *Case) int { return CompareTimes(a.AwaitedBy(), b.AwaitedBy()) })
	return all
}

// AskTitle says what a case that needs the applicant is waiting for. It is never the duty of the state, which is
// written for officers.
func (c *Case) AskTitle() string {
	state := c.Machine.State(c.File.State)
	fee, _ := c.FeeToPay()
	isAnswer := func(transition *procedure.Transition) bool {
		return isByApplicant(transition) && !c.Machine.Withdraws(transition)
	}

	switch {
	case len(c.File.Lacks) > 0:
		return c.tr("Send the missing documents")
	case fee != nil || state.IsPayment(): // a fee may be due by the national status alone, or have no amount set
		return c.tr("Pay the fee")
	case state.NationalStatus.NeedsApplicant(): // its standard words suit better than a title for officers
		return state.NationalStatus.Text().In(c.Lang)
	case state.Title != state.Duty: // a state without a title has its duty as one
		return state.Title.In(c.Lang)
	case slices.ContainsFunc(state.Transitions, isAnswer):
		return c.tr("Give us your answer")
	default: // the applicant has no move here, except perhaps to withdraw
		return c.tr("Contact the desk")
	}
}

// AskReason returns what the office wrote to the applicant when it last asked them for something in the current state,
// or "". The reason of a move that requests no document and issues no letter is the office's own. It needs Private.
func (c *Case) AskReason() string {
	for _, e := range slices.Backward(journal.WithoutTakenBack(c.Entries)) {
		isRequest := len(e.Lacks) > 0 || slices.Contains(e.Issued, procedure.SupplementRequest)
		if isRequest || slices.Contains(e.Issued, procedure.Notice) {
			return c.reasonForApplicant(&e)
		}
		if e.Kind.ChangesState() { // an earlier request belongs to another wait
			break
		}
	}
	return ""
}

// FeeToPay returns the fee that the case is waiting for, also as people write it. It returns nil and "" unless the
// state waits for a payment and the fee is set.
func (c *Case) FeeToPay() (amount *int64, text string) {
	state := c.Machine.State(c.File.State)
	isPayment := state.IsPayment() || state.NationalStatus == statusToPay
	field := c.Machine.Field(procedure.FeeDue)
	if !isPayment || field == nil || field.Type != procedure.Money {
		return nil, ""
	}

	written := c.Values()[procedure.FeeDue]
	fee, err := strconv.ParseInt(written, 10, 64)
	if err != nil { // the field has no value
		return nil, ""
	}
	return &fee, c.written(procedure.FeeDue, written)
}

// IsAnswer reports whether a move of a state could answer what that state asks of the applicant. One that withdraws
// the case does not, nor does one that the procedure offers everywhere. It needs Definition.
func (c *Case) IsAnswer(state *procedure.State, transition *procedure.Transition) bool {
	isOfEvent := func(own procedure.TransitionDef) bool { return own.Event == transition.Event }
	return slices.ContainsFunc(c.Definition.State(state.Name).Transitions, isOfEvent) && !c.Machine.Withdraws(transition)
}

// HasTransitionForApplicant reports whether the applicant has a move in any state of the case's procedure.
func (c *Case) HasTransitionForApplicant() bool {
	return slices.ContainsFunc(c.Machine.States, func(state *procedure.State) bool {
		return slices.ContainsFunc(state.Transitions, isByApplicant)
	})
}

func isByApplicant(transition *procedure.Transition) bool {
	return slices.Contains(transition.By, procedure.ByApplicant)
}

// LastChange returns the last entry that may have changed what the case asks of the applicant, or what they have been
// shown. The office's notes, assignments and timers that only warn are no such entries. It needs Entries.
func (c *Case) LastChange() *journal.Entry {
	for i := range slices.Backward(c.Entries) {
		switch e := &c.Entries[i]; e.Kind {
		case journal.Moved, journal.Stayed, journal.Supplied, journal.HandedBack,
			journal.TakenBack, journal.Corrected, journal.Reopened, journal.Migrated:
			return e
		}
	}
	return &c.Entries[0]
}

// IsTakenUp reports whether an officer or the office's program has acted on the case, and not taken that back.
func (c *Case) IsTakenUp() bool {
	return slices.ContainsFunc(journal.WithoutTakenBack(c.Entries), func(e journal.Entry) bool {
		return e.ByOfficer() || e.Actor == journal.Program || e.OpensSuccessor()
	})
}

// StandingReason returns the reason that the applicant was given for the refusal of the case, in the notice with which
// it ended or, while an office still owes work, for its latest apology. It returns "" if there is none. It needs
// Private.
func (c *Case) StandingReason() string {
	if refusal := c.refusal(); refusal != nil {
		return c.reasonForApplicant(refusal)
	}
	if c.File.Ended() {
		return c.closingReason()
	}
	if !c.History.Resolved.IsZero() {
		return ""
	}

	for _, e := range slices.Backward(c.entriesSinceReissue()) {
		if slices.Contains(e.Issued, procedure.Apology) {
			return c.reasons()[e.Seq]
		}
	}
	return ""
}

// closingReason returns the reason in the notice with which an ended case ended, such as why it was granted only in
// part. It returns "" if the ending issued no notice, because its reason is then the office's own.
func (c *Case) closingReason() string {
	for _, e := range slices.Backward(journal.WithoutTakenBack(c.Entries)) {
		if e.Outcome != "" {
			return textIf(slices.Contains(e.Issued, procedure.Notice), c.reasons()[e.Seq])
		}
	}
	return ""
}

// OpeningDocuments returns the documents of an application, in the order of its form. One that only a branch of the
// opening needs is optional. It needs Definition.
func (c *Case) OpeningDocuments() []procedure.Need {
	var documents []procedure.Need
	for _, need := range c.openingNeeds() {
		isListed := slices.ContainsFunc(documents, func(other procedure.Need) bool { return other.Name == need.Name })
		if isListed || c.Machine.Document(need.Name) == nil {
			continue
		}

		isAlwaysNeeded := slices.Contains(c.Machine.Open.Needs, procedure.Need{Name: need.Name})
		documents = append(documents, procedure.Need{Name: need.Name, Optional: !isAlwaysNeeded})
	}
	return documents
}

// TimeAllowed says in words how long the procedure lets the office take, or returns "" if it has no deadline. If it has
// several, each is given with its title. These are the limits that a receipt states: a district's shorter one is only a
// target for its officers.
func (c *Case) TimeAllowed() string {
	deadlines := slices.DeleteFunc(slices.Clone(c.Machine.Timers), func(k *procedure.Timer) bool { return k.IsPeriod })
	if len(deadlines) == 1 {
		return budgetForApplicants(deadlines[0].Within).In(c.Lang)
	}

	limits := mapSlice(deadlines, func(timer *procedure.Timer) string {
		return i18n.T("%s: %s", timer.Title, budgetForApplicants(timer.Within)).In(c.Lang)
	})
	return strings.Join(limits, ". ")
}

// budgetForApplicants gives the ordinary limit, and then the others. It leaves out their conditions, which are
// written for officers.
func budgetForApplicants(budget procedure.Budget) i18n.Text {
	if len(budget.Limits) == 0 { // the procedure states why there is no limit
		return budget.Reason
	}

	// A cut-off takes a clause of its own, so one that a limit shares with the ordinary limit is explained only once.
	ordinary := budget.Limits[len(budget.Limits)-1]
	var limits []i18n.Text // the first is the ordinary one, without its cut-off
	for _, guarded := range slices.Backward(budget.Limits) {
		if guarded.Limit.CutOff == ordinary.Limit.CutOff {
			guarded.Limit.CutOff = 0
		}
		limit := guardedLimitForApplicants(guarded)
		if !slices.Contains(limits, limit) { // without their conditions, several limits may read the same
			limits = append(limits, limit)
		}
	}
	if len(limits) == 1 {
		return guardedLimitForApplicants(ordinary)
	}

	others := limits[1]
	for _, limit := range limits[2:] {
		others = i18n.T("%s or %s", others, limit)
	}
	return i18n.T("%s; in some cases %s", guardedLimitForApplicants(ordinary), others)
}

// guardedLimitForApplicants formats one limit of an allowance, without its condition.
func guardedLimitForApplicants(guarded procedure.GuardedLimit) i18n.Text {
	if !guarded.UntilTitle.IsZero() { // the limit is no duration, but lasts until the date or time in a field
		return i18n.T("until “%s”", guarded.UntilTitle)
	}
	return limitForApplicants(guarded.Limit)
}
