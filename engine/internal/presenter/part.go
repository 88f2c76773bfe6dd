package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// An applicant has one case, one number and one look-up. What a descendant needs from them is shown as if their own
// case needed it, and nothing else of the descendant is shown.

// Part is a current, open descendant of a case that needs something from the applicant. It has its history.
type Part struct {
	*Case
	// Child is the id of the case's own child that is this descendant, or leads to it.
	Child string
}

// MayNeedApplicant reports whether an open case lacks documents, or waits for something that the applicant has not
// supplied yet.
func MayNeedApplicant(f *casefile.Case) bool {
	awaitsApplicant := f.Wait == procedure.WaitsForApplicant && !f.Supplied
	return !f.Ended() && (len(f.Lacks) > 0 || awaitsApplicant)
}

// NeedsApplicant reports whether the case cannot go on without the applicant. A case that only waits to hand its
// result over needs nothing.
func (c *Case) NeedsApplicant() bool {
	if !MayNeedApplicant(c.File) {
		return false
	}
	if len(c.File.Lacks) > 0 || c.History.Resolved.IsZero() {
		return true
	}

	return asksBeforeHandOver(c.Machine, c.Machine.State(c.File.State))
}

// asksBeforeHandOver reports whether the applicant has to pay or answer in a state in which no office owes work.
func asksBeforeHandOver(m *procedure.Machine, state *procedure.State) bool {
	leadsOn := func(transition *procedure.Transition) bool {
		return isByApplicant(transition) && m.NextOpenState(transition) != nil
	}
	return state.NationalStatus.NeedsApplicant() || state.IsPayment() || slices.ContainsFunc(state.Transitions, leadsOn)
}

// FirstWaiting returns the case whose wait the applicant is shown: the first of [Case.Asking], or else the case
// itself.
func (c *Case) FirstWaiting() *Case {
	if all := c.Asking(); len(all) > 0 {
		return all[0]
	}
	return c
}

// addressToRoot makes a slip of a descendant, which was issued at an instant, a slip of the applicant's own case.
// It keeps what is asked or acknowledged, and who signs for it.
func (c *Case) addressToRoot(slip *view.Slip, issued time.Time) {
	root := c.Root
	slip.Case = root.Number
	slip.Procedure = root.Machine.Title.In(c.Lang)
	slip.Desk = root.desk()

	// The slip passes for one of the root, so the descendant's values are dropped even if the root's cannot be read.
	// Its applicant and contact details stay where the root has none to show, so that the slip still has an addressee.
	slip.Values = nil
	if root.IsReadable {
		address, phone, resultBy := root.contact()
		slip.Applicant = cmp.Or(root.Applicant(), slip.Applicant)
		slip.Address = cmp.Or(address, slip.Address)
		slip.Phone = cmp.Or(phone, slip.Phone)
		slip.ResultBy = cmp.Or(resultBy, slip.ResultBy)
		slip.Values = root.entered()
	}

	// A request to supplement keeps its own due date, by which the applicant must answer. Its time of receipt is that
	// of the application, and so the root's, whereas a receipt keeps the time of what it acknowledges.
	if slip.Kind == view.SlipSupplement {
		slip.Received = root.slipTime(root.History.Calendar, root.firstReceived())
		return
	}

	// A descendant cannot change the date that the applicant was promised, so show the root's date at the time of
	// issue. That is the date before the root's next entry or, if there is none, its current one.
	rootThen := root.History.Case
	for i := range root.History.Entries {
		if e := &root.History.Entries[i]; e.At.After(issued) {
			rootThen = e.Before
			break
		}
	}
	due, limit := PromisedDue(rootThen.Timers)
	slip.Due = root.slipDue(root.History.Calendar, due)
	slip.Limit = limit.In(c.Lang)
}
