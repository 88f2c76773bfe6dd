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
	return !f.Ended() && (len(f.Lacks) > 0 || f.Wait == procedure.WaitsForApplicant && !f.Supplied)
}

// NeedsApplicant reports whether the case cannot go on without the applicant. A case that only waits to hand its
// result over needs nothing.
func (c *Case) NeedsApplicant() bool {
	if !MayNeedApplicant(c.File) {
		return false
	}
	return len(c.File.Lacks) > 0 || c.History.Settled.IsZero() || c.Machine.State(c.File.State).NationalStatus.NeedsApplicant()
}

// Waiting returns the case, if it waits for the applicant, and then its Parts, the earliest due first.
func (c *Case) Waiting() (all []*Case) {
	for _, part := range c.Parts {
		all = append(all, part.Case)
	}
	slices.SortStableFunc(all, func(a, b *Case) int { return CompareTimes(a.File.Visit.Due, b.File.Visit.Due) })
	if MayNeedApplicant(c.File) {
		return slices.Insert(all, 0, c)
	}
	return all
}

// FirstWaiting returns the case whose wait the applicant is shown: the first of [Case.Waiting], or else the case itself.
func (c *Case) FirstWaiting() *Case {
	if all := c.Waiting(); len(all) > 0 {
		return all[0]
	}
	return c
}

// addressToRoot makes a slip of a descendant, which was issued at an instant, a slip of the applicant's own case.
// It keeps what is asked or acknowledged, and who signs for it.
func (c *Case) addressToRoot(s *view.Slip, issued time.Time) {
	root := c.Root
	s.Case = root.Number
	s.Procedure = root.Machine.Title.In(c.Lang)
	s.Desk = root.desk()
	s.Values = nil
	if root.IsReadable {
		address, phone, resultBy := root.contact()
		s.Applicant = cmp.Or(root.Applicant(), s.Applicant)
		s.Address = cmp.Or(address, s.Address)
		s.Phone = cmp.Or(phone, s.Phone)
		s.ResultBy = cmp.Or(resultBy, s.ResultBy)
		s.Values = root.entered()
	}
	if s.Kind == view.SlipSupplement {
		s.Received = root.slipTime(root.History.Calendar, root.File.CountsFrom())
		return
	}
	then := root.History.Case // a descendant cannot change the date that the applicant was promised
	for i := range root.History.Entries {
		if e := &root.History.Entries[i]; e.At.After(issued) {
			then = e.Before
			break
		}
	}
	due, limit := PromisedDue(then.Clocks)
	s.Due = root.slipDue(root.History.Calendar, due)
	s.Limit = limit.In(c.Lang)
}
