package presenter

import (
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Much of a case's page is derived from its journal only for display. A bug in such a calculation must not keep
// officers from a case whose journal is whole, so the case is shown without that part.

// The parts of a case's page that can be missing.
var (
	PartActions        = i18n.T("the actions")
	PartBreakdown      = i18n.T("the time breakdown")
	PartEarlierHistory = i18n.T("the history before the transfer")
	PartTimeline       = i18n.T("the timeline")

	partDues     = i18n.T("how the due dates were counted")
	partFindings = i18n.T("the findings")
	partResult   = i18n.T("the result and the papers")
)

// addDerivedParts completes doc for [Case.Detail].
func (c *Case) addDerivedParts(doc *view.CaseDetail) {
	c.Derive(partFindings, func() {
		doc.Findings = c.Findings(doc.History)
		doc.FindingGroup = view.FindingGroupOf(doc.Findings)
		c.addSupervision(doc)
	})
	c.Derive(PartBreakdown, func() {
		doc.OriginalDue = c.originalDue()
		doc.Breakdown = c.ownBreakdown()
		for _, span := range c.Breakdown().Spans {
			doc.WorkingMicroseconds += span.Time.Microseconds()
		}
	})
	c.Derive(PartTimeline, func() { doc.Timeline = c.timeline(&doc.Case) })
	c.Derive(partResult, func() {
		doc.ResultSummary = c.Ending()
		doc.Papers = c.printablePapers()
	})
	c.Derive(partDues, func() {
		var err error
		if doc.Dues, err = c.Dues(""); err != nil {
			c.leaveOut(partDues, err)
		}
	})
}

// Derive calls compute, which works out part of the case for display. If compute panics, Derive adds part to
// c.Missing and returns false.
func (c *Case) Derive(part i18n.Text, compute func()) (ok bool) {
	defer func() {
		if cause := recover(); cause != nil {
			c.leaveOut(part, fmt.Errorf("panic: %v\n%s", cause, debug.Stack()))
		}
	}()

	compute()
	return true
}

// LeaveOutAction adds to c.Missing an action whose form could not be built.
func (c *Case) LeaveOutAction(title i18n.Text, cause error) {
	c.leaveOut(i18n.T("the action “%s”", title), cause)
}

// LeaveOutEarlierHistory adds to c.Missing the history of a case from which c was transferred. It logs nothing, because
// the cause lies in another district.
func (c *Case) LeaveOutEarlierHistory(earlier *view.EarlierCase, cause error) {
	message := c.tr("The history of the earlier case %s cannot be read from %s now. It may hold objections, so try again or ask that office before you decide.",
		earlier.Number, earlier.DistrictTitle)
	c.Missing = append(c.Missing, view.MissingPart{Message: message, Cause: cause})
}

// leaveOut adds part to c.Missing and logs cause, unless part is listed already.
func (c *Case) leaveOut(part i18n.Text, cause error) {
	message := c.tr("motcua cannot show this part of the case: %s. Nothing is lost; tell the operator.", part)
	if slices.ContainsFunc(c.Missing, func(known view.MissingPart) bool { return known.Message == message }) {
		return
	}

	c.Missing = append(c.Missing, view.MissingPart{Message: message, Cause: cause})
	if c.Log != nil {
		c.Log.Error("a case is shown without one of its parts",
			"district", c.File.District, "case", c.File.ID, "part", part.In(i18n.EN), "error", cause)
	}
}
