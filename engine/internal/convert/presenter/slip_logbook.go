package presenter

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// LogbookSlip returns an empty logbook, the official printed list of the cases that a district has received. It covers
// the days from first to last, and uses the form that was in force on first. The caller adds a [Case.LogbookRow] for
// each case.
func (d *District) LogbookSlip(first, last calendar.Date) view.Slip {
	form, _ := d.formOf(view.SlipLogbook, first)
	zone := d.Calendar().Zone()
	period := i18n.T("logbook::Cases received on %s", zone.FormatDate(first))
	if last != first {
		period = i18n.T("logbook::Cases received from %s to %s", zone.FormatDate(first), zone.FormatDate(last))
	}
	return view.Slip{SlipForm: form, DistrictTitle: d.Title(), Period: period.In(form.Language)}
}

// LogbookRow returns the case's row in the logbook, the official printed list of the cases that a district has
// received. c.History must be loaded.
func (c *Case) LogbookRow() view.SlipCase {
	cal := c.Calendar()
	day := func(t time.Time) string { return textIf(!t.IsZero(), cal.Zone().Format(t, "{date}")) }
	address, phone, resultBy := c.contact()
	row := view.SlipCase{
		Number:     c.Number,
		Procedure:  c.Machine.Title.In(c.Lang),
		Received:   cal.Zone().FormatDate(cal.DateOf(c.File.CountsFrom())),
		Applicant:  c.Applicant(),
		Contact:    address + textIf(address != "" && phone != "", ", ") + phone,
		ResultBy:   resultBy,
		Decided:    day(c.History.ResultDate()),
		HandedOver: day(c.History.HandedOver()),
	}

	dueDay := func(due time.Time) string {
		if due.IsZero() { // the procedure has no case timer, for example, or states its limit only in words
			return ""
		}
		note := timetext.ProvisionalNote(timetext.IsProvisional(cal, due)).In(c.Lang)
		return cal.Zone().FormatDate(cal.DueDate(due)) + note
	}
	binding := c.History.BindingDue()
	row.Due = dueDay(binding)
	if promised := cmp.Or(c.Successor, c.File).Due().Told; promised.After(binding) && dueDay(promised) != row.Due {
		row.NewDue = dueDay(promised)
		row.IsRecounted = c.Successor == nil && !c.History.HasPromisedAfter(binding)
	}

	if c.File.Ended() {
		ending := casefile.StatusOf(c.Machine, c.File).Title.In(c.Lang)
		// A case that was declined, withdrawn or has lapsed has no decision date, so say in the note when it ended.
		if row.Decided == "" {
			ending += ", " + day(c.endedAt())
		}
		row.Notes = []string{ending}
	} else if c.Ending().IsRefusal {
		// The case stays open until the refusal is collected. Without this note, the decision date would suggest that
		// the application was granted.
		row.Notes = []string{c.tr("Refused")}
	}

	row.Notes = append(row.Notes, c.reissueNotes(day)...)
	if first := dueDay(c.History.DueOfFirstResult()); first != "" && first != row.Due {
		row.Notes = append(row.Notes, c.tr("The first result was due on %s", first))
	}
	if stage := c.stageOf(c.File); stage != "" && row.Due != "" {
		row.Notes = append(row.Notes, c.tr("The due date is only the %s", i18n.Uncapitalise(stage)))
	}
	if c.File.CameByTransfer() {
		row.Notes = append(row.Notes, c.tr("Came by transfer; first received on %s", day(c.firstReceived())))
	}
	if stated := c.History.StatedReceipts(); len(stated) > 0 {
		row.Notes = append(row.Notes, c.tr("Date of receipt: %s", c.whoStated(stated[len(stated)-1].Entry)))
	}
	if stated := c.History.OnPaper; stated != nil {
		row.Notes = append(row.Notes, c.tr("Date of the result: %s", c.whoStated(stated)))
	}

	row.Notes = append(row.Notes, c.numberNotes()...)

	// Of the remaining values, the logbook records only how the result was handed over and paid for.
	for _, field := range c.fields(c.Values()) {
		switch field.Name {
		case procedure.CollectedBy:
			row.Recipient = field.Value
		case procedure.PostalCode:
			row.Notes = append(row.Notes, field.Title+": "+field.Value)
		}
	}
	row.Notes = append(row.Notes, c.feeNotes()...)
	return row
}

// numberNotes returns the logbook's notes on the numbers of the case's results. The withdrawn numbers come first, so
// that the office's series has no gap.
func (c *Case) numberNotes() (notes []string) {
	current := ""
	if !c.File.IsWithdrawn(c.Machine, procedure.ResultNumber) {
		current = c.Values()[procedure.ResultNumber]
	}

	isNoted := map[string]bool{record.NormalResultNumber(current): true}
	for _, number := range c.History.ResultNumbers() {
		text, isKnown := c.textOfFieldValue(&number.FieldValue)
		if normal := record.NormalResultNumber(text); isKnown && !isNoted[normal] {
			isNoted[normal] = true
			notes = append(notes, c.tr("Withdrawn number: %s", text))
		}
	}
	if current != "" {
		notes = append(notes, c.fieldTitle(procedure.ResultNumber)+": "+current)
	}
	return notes
}

// reissueNotes returns the logbook's notes on withdrawn results, because its columns describe only the present one.
func (c *Case) reissueNotes(day func(time.Time) string) (notes []string) {
	var noted time.Time
	for _, wrong := range c.History.WrongHandOvers {
		given := day(wrong.At)
		if recipient := c.PrivateValue(procedure.CollectedBy, wrong.Recipient.Commitment); len(recipient) > 0 {
			given += " (" + string(recipient) + ")"
		}
		notes = append(notes, c.tr("A wrong result was handed over on %s, and withdrawn on %s", given, day(wrong.Withdrawn)))
		noted = wrong.Withdrawn
	}

	if seq := c.History.LastReissue(); seq > 0 && !c.History.Entries[seq-1].At.Equal(noted) {
		notes = append(notes, c.tr("A result was withdrawn on %s, to be issued again", day(c.History.Entries[seq-1].At)))
	}
	return notes
}

// whoStated says when and on whose word a past time was entered. e is the correction that applied that time.
func (c *Case) whoStated(e *journal.Entry) string {
	officer := c.signerAt(e.Actor, e.At)
	if request := e.Correction.Request; request > 0 {
		return c.tr("entered on %s, confirmed by %s", c.dayOf(c.History.Entries[request-1].At), officer)
	}
	return c.tr("entered on %s by %s", c.dayOf(e.At), officer)
}
