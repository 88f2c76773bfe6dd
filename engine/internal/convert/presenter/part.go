package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// A case can have descendants, but the applicant sees only one case with one number. If a descendant needs something
// from the applicant, that need is shown as if it came from the applicant's own case. Nothing else about the descendant
// is shown.

// Part is a child case that needs something from the applicant, such as a missing document. It may also be a deeper
// descendant, such as a child's child. The applicant follows only the top-level case, so that case lists its parts in
// [Case.Parts]. A Part is always open, and its History is loaded.
type Part struct {
	Case *Case
	// Child is the ID of the first case on the path from the top-level case down to this part. For a child it is the
	// part's own ID, and for a grandchild it is the ID of the part's parent.
	Child string
}

// MayNeedApplicant reports whether an open case lacks documents, or is waiting for the applicant to act.
//
// It is a cheap first check that needs no history. If it returns true, load the history and call [Case.NeedsApplicant],
// which rules out cases where the applicant has only to collect the result.
func MayNeedApplicant(f *casefile.Case) bool {
	awaitsApplicant := f.Wait == procedure.WaitsForApplicant && !f.Supplied
	return !f.Ended() && (len(f.Lacks) > 0 || awaitsApplicant)
}

// NeedsApplicant reports whether the case cannot continue until the applicant does something, such as send documents or
// pay. Collecting the result does not count. c.History must be loaded.
func (c *Case) NeedsApplicant() bool {
	if !MayNeedApplicant(c.File) || c.isPaidUp() {
		return false
	}
	if len(c.File.Lacks) > 0 || c.History.Resolved.IsZero() {
		return true
	}

	return asksBeforeHandOver(c.Machine, c.Machine.State(c.File.State))
}

func (c *Case) isPaidUp() bool { return c.File.IsPaidUp(c.Machine, c.Calendar()) }

// asksBeforeHandOver reports whether the applicant must pay or respond before they can collect the result. It expects a
// state in which the office has finished its work and is waiting for the applicant.
func asksBeforeHandOver(m *procedure.Machine, state *procedure.State) bool {
	leadsOn := func(transition *procedure.Transition) bool {
		return isByApplicant(transition) && m.NextOpenState(transition) != nil
	}
	return state.NationalStatus.NeedsApplicant() || state.IsPayment() || slices.ContainsFunc(state.Transitions, leadsOn)
}

// FirstWaiting returns the case that most urgently needs something from the applicant, such as a missing document. That
// can be c itself or one of its descendants. If none of them needs anything, FirstWaiting returns c.
func (c *Case) FirstWaiting() *Case {
	if all := c.Asking(); len(all) > 0 {
		return all[0]
	}
	return c
}

// addressToRoot rewrites a slip of a child case so that it appears to come from c.Root, the top-level case. The
// applicant knows only the top-level case and its number.
//
// The slip keeps its signer and its list of documents. issued is the time at which the slip was issued.
func (c *Case) addressToRoot(slip *view.Slip, issued time.Time) {
	root := c.Root
	slip.Case = root.Number
	slip.Procedure = root.Machine.Title.In(c.Lang)
	slip.Desk = root.desk()

	// The child's field values would look like the root's, so drop them even if the root cannot be read. Keep the
	// child's applicant and contact details as a fallback, so that the slip has an addressee.
	slip.Values = nil
	if root.IsReadable {
		address, phone, resultBy := root.contact()
		slip.Applicant = cmp.Or(root.Applicant(), slip.Applicant)
		slip.Address = cmp.Or(address, slip.Address)
		slip.Phone = cmp.Or(phone, slip.Phone)
		slip.ResultBy = cmp.Or(resultBy, slip.ResultBy)
		slip.Values = root.entered()
	}

	// A request for documents shows when the application was received, so take that time from the root. Its due date is
	// the applicant's deadline for answering, and stays unchanged.
	if slip.Kind == view.SlipSupplement {
		slip.Received = root.slipTime(root.History.Calendar, root.firstReceived())
		return
	}

	// Other slips show when the result is due. A child case cannot change that date, so take it from the root as it was
	// when the slip was issued.
	due := root.History.CaseAt(issued).Due()
	slip.Due = root.slipDue(root.History.Calendar, due.Told)
	slip.Limit = c.limitOf(due)
}
