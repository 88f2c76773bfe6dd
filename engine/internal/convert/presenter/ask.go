package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// statusToPay is the code, in the national list of case statuses, for a case that waits for the applicant to pay.
const statusToPay procedure.NationalStatus = 6

// Asking returns the cases that are waiting for the applicant to do something. These are the descendant cases in
// c.Parts, and c itself if it is waiting too. They are sorted by the applicant's deadline, earliest first.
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

// AskTitle returns a short heading, such as "Pay the fee", that tells the applicant what the case needs from them. Call
// it only for a case that is waiting for the applicant.
func (c *Case) AskTitle() string {
	state := c.Machine.State(c.File.State)
	fee, _ := c.FeeToPay()
	isAnswer := func(transition *procedure.Transition) bool {
		return isByApplicant(transition) && !c.Machine.Withdraws(transition)
	}

	switch {
	case len(c.File.Lacks) > 0:
		return c.tr("Send the missing documents")
	// A fee can be due outside a payment state, and a payment state may have no amount set.
	case fee != nil || state.IsPayment():
		return c.tr("Pay the fee")
	// Do not use the name of this national status, which says what the office does: it "demands a payment".
	case state.NationalStatus == statusToPay:
		return c.tr("Pay the amount that is due")
	// Use the state's title only if it has one of its own. Otherwise Title is a copy of Duty, the description of the
	// work, which is written for officers.
	case state.Title != state.Duty:
		return state.Title.In(c.Lang)
	case state.NationalStatus.NeedsApplicant():
		return c.tr("Send the missing documents")
	case slices.ContainsFunc(state.Transitions, isAnswer):
		return c.tr("Give us your answer")
	default: // the applicant has no transition here, except perhaps to withdraw
		return c.tr("Contact the desk")
	}
}

// AskReason returns the explanation that the office gave the applicant when it last asked for documents or sent a
// formal notice. It looks back only as far as the transition into the case's current state, and returns "" if it finds
// nothing. The reasons given for other transitions are internal, and are never returned.
//
// c.Private must be loaded.
func (c *Case) AskReason() string {
	if request := c.History.Request(); request != nil {
		return c.reasonForApplicant(request)
	}
	return ""
}

// Revocation returns the sequence number of the entry that took back the office's latest request for documents. It
// returns 0 if there is none, or if that is no longer news because the case has a result or needs something else.
func (c *Case) Revocation() int64 {
	if !c.History.Resolved.IsZero() || len(c.Asking()) > 0 {
		return 0
	}
	return c.History.Revocation()
}

// FeeToPay returns what the applicant still has to pay, both as a number and formatted for display. It returns nil
// and "" if the case is not waiting for a payment, or if the amount is not set.
func (c *Case) FeeToPay() (amount *int64, text string) {
	state := c.Machine.State(c.File.State)
	_, isFixed := c.Machine.FixedFee()
	hasAmount := c.File.Value(procedure.FeeDue).Type == procedure.Money || (isFixed && state.IsPayment())
	if !asksForFee(state) || !hasAmount {
		return nil, ""
	}

	owed := c.owed()
	return &owed, c.amount(owed).Text
}

func asksForFee(state *procedure.State) bool {
	return state.IsPayment() || state.NationalStatus == statusToPay
}

// IsAnswer reports whether a transition could be the applicant's reply to what a state asks of them, such as supplying
// documents. Withdrawing the application is not a reply. Nor is a transition that the procedure offers in every state,
// because it has nothing to do with this state's request. c.Definition must be loaded.
func (c *Case) IsAnswer(state *procedure.State, transition *procedure.Transition) bool {
	isOfEvent := func(own procedure.TransitionDef) bool { return own.Event == transition.Event }
	return slices.ContainsFunc(c.Definition.State(state.Name).Transitions, isOfEvent) &&
		!c.Machine.Withdraws(transition)
}

// HasTransitionForApplicant reports whether any state of the case's procedure has a transition that the applicant may
// perform.
func (c *Case) HasTransitionForApplicant() bool { return InvolvesApplicant(c.Machine) }

// InvolvesApplicant is [Case.HasTransitionForApplicant] for a procedure.
func InvolvesApplicant(m *procedure.Machine) bool {
	return slices.ContainsFunc(m.States, func(state *procedure.State) bool {
		return slices.ContainsFunc(state.Transitions, isByApplicant)
	})
}

func isByApplicant(transition *procedure.Transition) bool {
	return slices.Contains(transition.By, procedure.ByApplicant)
}

// CurrentReason returns the explanation to show the applicant with the current status of the case, or "" if there is
// none. The explanation comes from:
//
//   - the refusal, if the application was refused
//   - the closing notice, if the case ended in another way; without a notice, the reason is internal
//   - the latest apology for delay, if the office still has work to do
//
// c.Private must be loaded.
func (c *Case) CurrentReason() string {
	if refusal := c.History.RefusalInForce(); refusal != nil {
		return c.reasonForApplicant(refusal)
	}
	if ending := c.History.Ending(); ending != nil {
		return textIf(ending.Issues(procedure.Notice), c.reasons()[ending.Seq])
	}
	if apology := c.History.Apology(); apology != nil && c.History.Resolved.IsZero() {
		return c.reasons()[apology.Seq]
	}
	return ""
}

// OpeningDocuments lists the documents that an applicant submits to open a case, in the order of the application form.
// A document that is required only under some conditions is marked optional. c.Definition must be loaded.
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

// TimeAllowed describes to an applicant how long the office may take under the procedure, such as "5 working days". If
// the procedure has several deadlines, each is listed with its title. If it has none, the result is "".
func (c *Case) TimeAllowed() string {
	deadlines := slices.DeleteFunc(slices.Clone(c.Machine.Timers), func(k *procedure.Timer) bool { return k.IsPeriod })
	if len(deadlines) == 1 {
		return BudgetForApplicants(deadlines[0].Within).In(c.Lang)
	}

	limits := MapSlice(deadlines, func(timer *procedure.Timer) string {
		return i18n.T("%s: %s", timer.Title, BudgetForApplicants(timer.Within)).In(c.Lang)
	})
	return strings.Join(limits, ". ")
}

// BudgetForApplicants describes a procedure's time limit in words suitable for applicants. A procedure can set
// different limits for different conditions. The text then gives the default limit followed by the others, as in "5
// working days; in some cases 2 working days". The conditions are left out, because they are written for officers.
func BudgetForApplicants(budget procedure.Budget) i18n.Text {
	if len(budget.Limits) == 0 { // the procedure states why there is no limit
		return budget.Reason
	}

	// The last limit is the default. A limit's text may end with a cut-off: the time of day after which a case counts
	// as the next day's. Avoid repeating the default's cut-off in the other limits.
	ordinary := budget.Limits[len(budget.Limits)-1]
	var limits []i18n.Text // limits[0] is the default limit, without its cut-off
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

// guardedLimitForApplicants formats one time limit for applicants, such as "5 working days". It leaves out the guard
// under which the limit applies.
func guardedLimitForApplicants(guarded procedure.GuardedLimit) i18n.Text {
	if guarded.Limit.IsDated() {
		return guarded.Text()
	}
	return limitForApplicants(guarded.Limit)
}
