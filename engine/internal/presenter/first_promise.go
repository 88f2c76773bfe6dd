package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/view"
)

var firstPromiseTexts = map[casefile.FirstPromiseStatus]i18n.Text{
	casefile.FirstPromiseLate:        i18n.T("The legal due date was missed too."),
	casefile.FirstPromisePending:     i18n.T("The case is still within that promise."),
	casefile.FirstPromiseKept:        i18n.T("That promise was kept."),
	casefile.FirstPromiseConfirmed:   i18n.T("This case has not met it, for reasons that do not rest on the office's word."),
	casefile.FirstPromiseUnconfirmed: i18n.T("This case has not met it, and the added time rests on the word of the office that added it."),
}

var voucherTexts = map[casefile.Voucher]i18n.Text{
	casefile.VouchedByApplicant:     i18n.T("confirmed by the applicant"),
	casefile.VouchedByOtherDistrict: i18n.T("confirmed by another office's answer"),
	casefile.VouchedByProcedure:     i18n.T("as the procedure prescribes"),
	casefile.VouchedByOffice:        i18n.T("on the office's word"),
}

// firstPromise describes the first promise. It is nil if the case has none or has passed it on. It needs History.
func (c *Case) firstPromise() *view.FirstPromise {
	promise := c.History.FirstPromise()
	if promise == nil || promise.Status == "" {
		return nil
	}

	status := firstPromiseTexts[promise.Status]
	isAbandoned := slices.ContainsFunc(promise.Deductions, func(d history.Deduction) bool { return d.IsAll })
	// The date may still lie ahead, and a successor meet it.
	if isAbandoned && promise.Status != casefile.FirstPromiseLate {
		status = i18n.T("This case has ended without a result or a refusal.")
	}

	zone := c.Calendar().Zone()
	due := view.FormatDue(promise.Due, zone)
	doc := &view.FirstPromise{
		Due:        promise.Due,
		Status:     promise.Status,
		Deductions: []view.Deduction{},
		Message:    c.say("The first due date given was %s. %s", due, status),
	}

	for _, deduction := range promise.Deductions {
		entry := &c.History.Entries[deduction.Entry-1]
		at := view.FormatTime(entry.At, zone)
		voucher := voucherTexts[deduction.VouchedBy]
		amount := calendar.DurationText(deduction.Time)
		if deduction.IsAll {
			amount = i18n.T("all the time")
		}

		doc.Deductions = append(doc.Deductions, view.Deduction{
			Entry:     deduction.Entry,
			Seconds:   seconds(deduction.Time),
			VouchedBy: deduction.VouchedBy,
			Message:   c.say("%s, %s: %s deducted, %s.", at, causeOfDeduction(entry), amount, voucher),
		})
	}
	return doc
}

// causeOfDeduction says in a few words what an entry did to move a legal date.
func causeOfDeduction(e *history.Entry) i18n.Text {
	switch {
	case e.Kind == casefile.Opened:
		return i18n.T("Taken over from an earlier case")
	case e.Move != nil:
		return e.Move.Title
	case e.Outcome != "":
		return i18n.T("Ended without a result")
	case e.Kind == casefile.Resumed, e.Kind == casefile.Supplied:
		return i18n.T("End of a wait")
	case e.Kind == casefile.Recomputed:
		return i18n.T("Change of the calendar")
	case e.Kind.IsCorrection():
		return i18n.T("Correction of a mistake")
	}
	return i18n.T("Change of the time limit")
}
