package presenter

import (
	"cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// controlSheet returns the official form that accompanies a case from unit to unit. No entry issues it, and it is not
// addressed to the applicant, so it shows the case as it is now.
func (c *Case) controlSheet(form view.SlipForm) view.Slip {
	hist := c.History
	slip := c.newSlip(form, hist.Until)
	slip.Limit = c.limitOf(c.File.Due())
	slip.Received = c.slipTime(hist.Calendar, c.File.CountsFrom())
	slip.FirstReceived = c.receivedBefore(c.File.CountsFrom())
	slip.Due = c.slipDue(hist.Calendar, calendar.Later(c.File.Due().Told, hist.FinalDue()))
	slip.DueTitle = textIf(slip.Due != "", c.stageOf(c.File))
	slip.Office = c.UnitTitleAt(c.History.ReceivingUnit(), c.File.Opened)
	slip.Handovers = c.handovers()
	return slip
}

var timelinessTexts = map[attribution.Timeliness]i18n.Text{
	attribution.HandedOnEarly:  i18n.T("Early"),
	attribution.HandedOnInTime: i18n.T("On time"),
	attribution.HandedOnLate:   i18n.T("prescribed::Late"),
}

// handovers returns the rows of the control sheet, an official form that tracks a case from unit to unit. There is one
// row for each handover, which says who passed the case to whom, when, and whether that was on time.
func (c *Case) handovers() []view.SlipHandover {
	hist := c.History
	periods := hist.HoldingPeriods[history.Units]

	var rows []view.SlipHandover
	for i := 1; i < len(periods); i++ {
		from := &periods[i-1]
		to := &periods[i]
		entry := &hist.Entries[to.Seq-1]
		row := view.SlipHandover{
			From:   c.PartyTitleAt(from.Assignee, to.At),
			Taker:  c.OfficerAt(hist.TakerOf(i)),
			To:     c.PartyTitleAt(to.Assignee, to.At),
			At:     c.slipTime(hist.Calendar, to.At),
			Result: timelinessTexts[c.Breakdown().TimelinessOf(from, to)].In(c.Lang),
			Note:   c.Labels.Events[entry.Event].In(c.Lang),
		}

		if entry.ByOfficer() { // no officer hands the case over if the engine or the applicant made the transition
			row.Giver = c.OfficerAt(entry.Actor, entry.At)
		}

		// If the entry records a visit by the applicant, the case was waiting for them. The step's deadline was then
		// the applicant's, so do not rate the unit as early or late.
		if stated := cmp.Or(hist.CorrectedSupply(entry), entry.StatedSupply()); !stated.IsZero() {
			row.Result = ""
			row.Note += c.tr(" (the applicant came at %s)", c.slipTime(hist.Calendar, stated))
		}
		if c.Breakdown().WasReceivedOverdue(from) {
			row.Note += c.tr(" (received overdue)")
		}
		if to.Return > 0 { // the case was sent back; the returns between two units are numbered
			row.Note += c.tr(" (return %d)", to.Return)
		}
		rows = append(rows, row)
	}
	return rows
}
