package render

import (
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// migrationText formats the result of migrating open cases to another version of their procedure. It lists the cases
// that migrate, followed by the cases that stay on the old version, grouped by reason.
func migrationText(migration view.Migration, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.writeMigrationTotals(&migration)
	p.writeMigratedCases(&migration, "")
	if migration.Later > 0 {
		p.Line("%s", p.Tr("More time is given to %d {case|cases}.", migration.Later))
	}
	if migration.Earlier > 0 {
		p.Line("%s", p.Tr("Less time is left for %d {case|cases}.", migration.Earlier))
	}
	if migration.Later+migration.Earlier > 0 {
		p.Line("%s", p.Tr("Each applicant's receipt still shows the date that was first promised."))
	}
	for _, waived := range migration.Waived {
		p.Line("%s", p.Tr("The step “%s” is waived for %s. Each such case gets a finding that names the person who migrated it.", waived.Title, p.Cases(waived.Cases)))
	}
	for _, waived := range migration.WaivedConditions {
		p.Line("%s", p.Tr("The changed condition in the step “%s” applies to %s. The audit lists each such case with the person who migrated it.", waived.Title, p.Cases(waived.Cases)))
	}

	for _, staying := range migration.Reasons {
		p.Line("%s", p.Tr("Cases not migrated: %s. Reason: %s", strconv.Itoa(staying.Cases), staying.Reason))
		p.writeMigratedCases(&migration, staying.Reason)
	}

	if migration.Advice != "" {
		p.Line("%s", migration.Advice)
	}
	if migration.DryRun {
		p.Line("%s", p.Tr("Nothing was recorded."))
	}
	return p.String() + missingText(migration.Missing, lang)
}

// writeMigrationTotals writes the first lines of a report on migrating cases to another version of their procedure. The
// lines name the two versions, and count the cases that migrate and the cases that stay. For a confidential procedure
// (m.IsUncounted), the counts include only the cases that the reader may see.
func (p *Printer) writeMigrationTotals(m *view.Migration) {
	p.Line("%s", p.Tr("%s, version %d → version %d", m.Title, m.From, m.To))
	if m.ReceivedFrom != 0 {
		p.Line("%s", p.Tr("Cases that were received before %s keep their version, and are not counted here.", formatDate(m.ReceivedFrom)))
	}
	if m.IsUncounted {
		p.Line("%s", p.Tr("The procedure is confidential: all eligible cases are migrated, but only those that you may see are counted here."))
	}

	countsNone := m.Migrated+m.Stayed == 0
	switch {
	case countsNone && m.IsUncounted:
		// There may be cases that the reader cannot see, so do not say that there are none.
	case countsNone && m.ReceivedFrom != 0:
		p.Line("%s", p.Tr("No open case that was received since then is on version %d.", m.From))
	case countsNone:
		p.Line("%s", p.Tr("No open case is on version %d.", m.From))
	case m.DryRun:
		p.Line("%s", p.Tr("%s would be migrated; %d would stay on the current version.", p.Cases(m.Migrated), m.Stayed))
	default:
		p.Line("%s", p.Tr("%s migrated; %d stayed on the old version.", p.Cases(m.Migrated), m.Stayed))
	}
}

// writeMigratedCases writes a table of cases and their due dates, for a report on migrating cases to another version of
// their procedure. If reason is "", the table lists the cases that migrate. Otherwise it lists those that stay on the
// old version for the given reason.
func (p *Printer) writeMigratedCases(migration *view.Migration, reason string) {
	var rows Table
	for i := range migration.Cases {
		c := &migration.Cases[i]
		if deref(c.Reason) != reason {
			continue
		}

		// Write a row for each due date, and name the case only in the first row. Dues is never empty, so every case
		// appears.
		number := c.Number + textIf(c.AnyOverdue, " "+p.lateMark(c.ResultOverdue))
		cells := []string{number, truncate(c.StateTitle, 30), truncate(c.Assignee.Label(), 30)}
		for _, due := range c.Dues {
			rows.Row(append(cells, due)...)
			cells = make([]string, len(cells))
		}
		if c.Fee != "" {
			rows.Row(append(cells, c.Fee)...)
		}
	}
	p.Table("  ", 4, rows...)
}
