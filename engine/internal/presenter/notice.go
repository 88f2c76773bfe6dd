package presenter

import (
	"cmp"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Notice returns the warning for the sender of the command that made an entry, or nil.
func (c *Case) Notice(e *journal.Entry) *string {
	switch e.Kind {
	case journal.CorrectionRequested:
		if heads := c.confirmers(e.At); heads != "" {
			return new(c.tr("Nothing changes until %s confirms", heads))
		}
	case journal.Opened:
		return c.withReceiptNotice(c.openingNotice())
	}
	return nil
}

// ErasureNotice says which other copies of the data an erasure reaches, and which remain. districts are the titles of
// those in which another case of the application has a copy.
func (c *Case) ErasureNotice(districts []string) string {
	var text string
	if c.File.Parent.Case != "" {
		text += c.tr("The parent case is not changed. ")
	}
	if len(c.File.Children) > 0 {
		text += c.tr("The data is also erased in this case's requests and child cases, unless they are in another database. ")
	}
	if c.File.Follows != "" {
		text += c.tr("The earlier case that this one follows has its own copy of the data; erase that too. ")
	}
	if len(districts) > 0 {
		text += c.tr("The case was transferred or replaced, so a copy remains at %s; have it erased there too. ", strings.Join(districts, ", "))
	}
	return text + c.tr("Earlier backups still contain this data; delete or replace them too")
}

// openingNotice warns that the time limits of a new case do not count from its opening, as in a backlog, or else
// that its procedure version has expired. It returns nil if there is nothing to warn of.
func (c *Case) openingNotice() *string {
	zone := c.Calendar().Zone()
	if pending := c.File.Pending; pending != nil {
		from := view.FormatTime(pending.Stated, zone)
		return new(c.tr("The time limits will count from %s once %s confirms", from, c.confirmers(c.Now)))
	}

	voided := &c.File.Predecessor
	if len(voided.Timers) > 0 {
		return new(c.tr("This case replaces a voided one, and takes over its time limits as they stood"))
	}
	if voided.TakesOver(c.Calendar(), c.File.Opened) {
		from := view.FormatTime(voided.ReceivedAt, zone)
		return new(c.tr("This case replaces a voided one, so its time limits count from %s", from))
	}

	notice := orNull(procedure.ExpiryWarning(c.Machine, c.File.Opened, zone).In(c.Lang))
	adoptedAtReceipt := c.ConfigLog.Organisation().VersionsBefore(c.File.Procedure, c.File.Arrived)
	precedesAdoption := c.File.Arrived.Before(c.File.Opened) && len(adoptedAtReceipt) == 0
	if precedesAdoption {
		notice = extendNotice(notice, c.tr("Work that was done on paper does not pause the time limits. If the applicant was asked for documents and has brought them, correct the time of receipt to when they came. If they have not come yet, correct it to the time when this case was entered, and record the request for documents today. If a public notice was already posted, void this case and finish it on paper, because the notice would have to be posted again"))
	}
	return notice
}

// withReceiptNotice adds to the notice of a replacement's opening, which may be nil, which receipt leads to the case.
func (c *Case) withReceiptNotice(notice *string) *string {
	if c.File.Predecessor.Outcome != procedure.Cancelled {
		return notice
	}
	if c.File.Predecessor.ReceivedAt.IsZero() {
		notice = extendNotice(notice, c.tr("This case does not take over the time limits of the earlier one"))
	}
	if c.File.Origin.Case != "" {
		return extendNotice(notice, c.tr("The applicant keeps the first receipt, whose number and code still work"))
	}
	return extendNotice(notice, c.tr("Give the applicant the new receipt: the earlier receipt cannot be used to look up this case"))
}

// WithCalendarNotice adds to a notice, which may be nil, that a limit ends after the calendar does.
func (c *Case) WithCalendarNotice(notice *string) *string {
	if len(c.File.BeyondCalendar()) == 0 {
		return notice
	}

	last := c.Calendar().Zone().FormatDate(c.Calendar().Data().To)
	text := c.tr("A time limit has no due date yet, because the calendar ends on %s; ask an administrator to load a longer one", last)
	return extendNotice(notice, text)
}

// WithVoidedNotice adds to the notice of a replay, which may be nil, that the case has been voided since.
func (c *Case) WithVoidedNotice(notice *string, isFollowed bool) *string {
	if isFollowed {
		return extendNotice(notice, c.tr("This case has since been voided, and another case follows it"))
	}

	name := cmp.Or(c.File.Key, c.Number)
	text := i18n.T("This case has since been voided; to enter the application again, open a new case and link it to «%s» as the earlier case", name)
	return extendNotice(notice, text.In(c.Lang))
}

// extendNotice returns a notice, which may be nil, with one more sentence.
func extendNotice(notice *string, sentence string) *string {
	if notice == nil {
		return &sentence
	}
	return new(*notice + ". " + sentence)
}
