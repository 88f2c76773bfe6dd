package notification

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/outbound"
)

// alertsOfLeave returns the alerts that tell absent officers and their substitutes of the leave that author has added,
// extended or cancelled. before and after are the organisation without and with the change. Nobody is told of their own
// change, or of a leave that is over.
func alertsOfLeave(before, after *organisation.View, author string, today calendar.Date) (alerts []alert) {
	tell := func(officer string, leave organisation.Leave, isCancelled bool) {
		if officer != author && after.IsServing(officer) && leave.To >= today {
			alerts = append(alerts, alert{To: outbound.Recipient{Officer: officer}, Leave: &leave, IsCancelled: isCancelled})
		}
	}

	known, current := before.Leave(), after.Leave()
	for _, leave := range current {
		if !isWithinKnownLeave(leave, known) {
			tell(leave.Officer, leave, false)
			tell(leave.Substitute, leave, false)
		}
	}
	for _, old := range known {
		remains := func(l organisation.Leave) bool {
			return l.Officer == old.Officer && l.From <= old.To && old.From <= l.To
		}
		if !slices.ContainsFunc(current, remains) {
			tell(old.Officer, old, true)
		}
		keepsSubstitute := func(l organisation.Leave) bool { return remains(l) && l.Substitute == old.Substitute }
		if !slices.ContainsFunc(current, keepsSubstitute) {
			tell(old.Substitute, old, true)
		}
	}
	return alerts
}

// isWithinKnownLeave reports whether a leave of absence adds nothing to the leaves that were recorded before. Such a
// leave gives the officer's substitute no new powers, so it needs no security alert.
//
// One of the earlier leaves must have the same officer and substitute, and must include all the dates. It must also
// last all day or have the same hours.
func isWithinKnownLeave(leave organisation.Leave, known []organisation.Leave) bool {
	return slices.ContainsFunc(known, func(old organisation.Leave) bool {
		hasSamePeople := old.Officer == leave.Officer && old.Substitute == leave.Substitute
		coversDays := old.From <= leave.From && leave.To <= old.To
		coversHours := len(old.Hours) == 0 || slices.Equal(old.Hours, leave.Hours)
		return hasSamePeople && coversDays && coversHours
	})
}

// describeLeave words an alert whose Leave is set. nameOf returns the name of an officer.
func describeLeave(a alert, nameOf func(string) string, zone calendar.Zone, lang i18n.Lang) (subject, detail string) {
	p := &i18n.Printer{Lang: lang}
	from, to := zone.FormatDate(a.Leave.From), zone.FormatDate(a.Leave.To)
	isSubstitute := a.To.Officer == a.Leave.Substitute

	switch {
	case isSubstitute && a.IsCancelled:
		return p.Tr("You are no longer a substitute"),
			p.Tr("You no longer stand in for %s from %s to %s.", nameOf(a.Leave.Officer), from, to)
	case isSubstitute:
		return p.Tr("You were named as a substitute"),
			p.Tr("You stand in for %s from %s to %s.", nameOf(a.Leave.Officer), from, to)
	case a.IsCancelled:
		return p.Tr("Your absence was cancelled"), p.Tr("You are no longer recorded as away from %s to %s.", from, to)
	case a.Leave.Substitute == "":
		return p.Tr("Your absence was recorded"), p.Tr("You are recorded as away from %s to %s.", from, to)
	}
	return p.Tr("A substitute was named for you"),
		p.Tr("You are recorded as away from %s to %s. In that time %s may act and sign for you.", from, to, nameOf(a.Leave.Substitute))
}
