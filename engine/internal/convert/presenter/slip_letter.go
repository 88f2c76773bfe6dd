package presenter

import (
	"cmp"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// makeNotice turns slip into the letter that tells the applicant about entry e, such as an invitation or a suspension.
// The letter says what was decided, why, and what the applicant can do.
func (c *Case) makeNotice(slip *view.Slip, e *history.Entry) {
	slip.Title = c.noticeTitle(e)
	slip.Values = c.fields(c.enteredDates(e))
	slip.Reason = cmp.Or(c.noticeReason(e, true), c.lapseReason(e))
	c.addNoticeSigner(slip, e)
	if state := e.Machine.State(c.History.CaseAfter(e.Seq).State); state != nil && asksForFee(state) {
		slip.Fee = c.feeStatement()
	}

	// Give the result's due date only if it has moved, because the applicant could otherwise mistake it for the day on
	// which to come or to pay.
	cal := c.History.Calendar
	before, after := e.Before.Due().Told, c.History.CaseAfter(e.Seq).Due().Told
	extension := e.ResultExtension()
	if isMoved := !before.IsZero() && !after.IsZero() && !before.Equal(after); isMoved && c.Root == nil {
		slip.Before = textIf(c.stageOf(e.Before) == "", c.slipTime(cal, before))
		slip.DueTitle = c.stageOf(c.History.CaseAfter(e.Seq))
	} else if extension == nil {
		slip.Due = ""
	}

	office := cmp.Or(slip.Office, slip.DistrictTitle)
	if slip.Office == "" && cal.Zone().IsVietnam() {
		office = c.tr("prescribed::People's Committee of %s", slip.DistrictTitle)
	}
	desk := slip.Desk.Title + textIf(slip.Desk.Phone != "", " ("+slip.Desk.Phone+")")
	slip.Advice = c.tr("If you have a question or disagree, please contact %s.", desk)

	switch {
	case e.OpensSuccessor():
		slip.Statement = c.tr("%s has taken over your application. You need not apply again.", office)
	case e.Kind == journal.Suspended:
		slip.Statement = c.tr("%s suspends its work on your case.", office) + " " + c.suspensionTerms(e)
	case extension != nil:
		slip.Statement = c.tr("%s extends the time limit for your case by %s.", office, extension.Added.Text())
	case e.Outcome == procedure.Lapsed && c.History.Decided().IsZero():
		slip.Statement = c.tr("%s closes your case without a decision on your application.", office)
		slip.Advice = c.tr("You may apply again. To get back your documents, or if you disagree, please contact %s.", desk)
	case e.Outcome != "":
		slip.Statement = c.tr("%s closes your case: %s.", office, i18n.Uncapitalise(c.titleOfTarget(e.Seq, e.To)))
	default:
		step := i18n.Uncapitalise(c.title(c.Labels.Events, e.Event))
		slip.Statement = c.tr("%s informs you of this step in your case: %s.", office, step)
		if began := c.History.WaitBegan(); began != 0 && began <= e.Seq && c.NeedsApplicant() {
			slip.Advice = c.waitMessage() + " " + slip.Advice
		}
	}
}

// suspensionTerms says how long the suspension that e began can last, and what it does to the due date.
func (c *Case) suspensionTerms(e *history.Entry) string {
	terms := c.tr("The time limit does not run meanwhile. You will be given a new due date when the work resumes.")
	if latest := c.History.CaseAfter(e.Seq).Suspension.Due; !latest.IsZero() {
		return c.tr("The suspension ends by %s at the latest.", c.slipTime(c.History.Calendar, latest)) + " " + terms
	}
	if e.Transition != nil && e.Transition.Suspends != nil && !e.Transition.Suspends.Reason.IsZero() {
		return c.tr("Duration: %s.", i18n.Uncapitalise(e.Transition.Suspends.Reason.In(c.Lang))) + " " + terms
	}
	return terms
}

// addNoticeSigner names who signs the notice that e issued. An officer in the role RankSigner signs their own decision,
// for the whole agency. Otherwise the head of the deciding unit signs.
func (c *Case) addNoticeSigner(slip *view.Slip, e *history.Entry) {
	slip.HeadSigns = true
	slip.Signer = ""
	unit, officer := c.History.ActorOf(e)
	if c.ConfigLog.Timeline.At(e.At).HasRole(officer, unit, procedure.RankSigner) {
		slip.Office = ""
		slip.Signer = c.signerAt(officer, e.At)
		slip.SignerTitle = c.chairTitle(e, unit)
		return
	}
	c.addIssuingUnit(slip, e, cmp.Or(unit, c.History.ReceivingUnit()))
}
