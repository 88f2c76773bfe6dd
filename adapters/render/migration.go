package render

import (
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// migrationText lists the cases that migrate, and then the reasons for which others stay, with their cases.
func migrationText(migration view.Migration, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.writeMigrationTotals(&migration)
	p.writeMigratedCases(&migration, "")
	if migration.Later > 0 { // a migration must not look like a way to improve the on-time figures
		p.Line("%s", p.Tr("The new version gives more time to %s. The original due dates do not change.", p.Cases(migration.Later)))
	}
	for _, waived := range migration.Waived {
		p.Line("%s", p.Tr("The step «%s» is waived for %s. Each such case gets a finding that names the person who migrated it.", waived.Title, p.Cases(waived.Cases)))
	}

	for _, staying := range migration.Reasons {
		p.Line("%s", p.Tr("Not migrated (%s): %s", strconv.Itoa(staying.Cases), staying.Reason))
		p.writeMigratedCases(&migration, staying.Reason)
	}

	if migration.Advice != "" { // it says what to do with the cases that stay, and is empty if none does
		p.Line("%s", migration.Advice)
	}
	if migration.DryRun {
		p.Line("%s", p.Tr("Nothing was recorded."))
	}
	return p.String() + missingText(migration.Missing, lang)
}

// writeMigrationTotals names the two versions, and counts the cases that migrate and those that stay.
func (p *Printer) writeMigrationTotals(m *view.Migration) {
	p.Line("%s", p.Tr("%s, version %d → version %d", m.Title, m.From, m.To))
	if m.IsUncounted {
		p.Line("%s", p.Tr("The procedure is confidential: all eligible cases are migrated, but only those that you may see are counted here."))
	}

	countsNone := m.Migrated+m.Stayed == 0
	switch {
	case countsNone && m.IsUncounted:
		// There may be cases that the reader cannot see, so do not say that there are none.
	case countsNone:
		p.Line("%s", p.Tr("No open case is on version %d.", m.From))
	case m.DryRun:
		p.Line("%s", p.Tr("%s would be migrated; %d would stay on the current version.", p.Cases(m.Migrated), m.Stayed))
	default:
		p.Line("%s", p.Tr("%s migrated; %d stayed on the old version.", p.Cases(m.Migrated), m.Stayed))
	}
}

// writeMigratedCases writes the cases that stay for a reason, or those that migrate for "".
func (p *Printer) writeMigratedCases(migration *view.Migration, reason string) {
	var rows Table
	for i := range migration.Cases {
		c := &migration.Cases[i]
		if deref(c.Reason) != reason {
			continue
		}

		// Each due date has a row, and only the first of them names the case.
		// Dues is never empty, so no case is left out.
		number := c.Number + textIf(c.AnyOverdue, " "+p.lateMark(c.ResultOverdue))
		cells := []string{number, truncate(c.StateTitle, 30), truncate(c.Assignee.Label(), 30)}
		for _, due := range c.Dues {
			rows.Row(append(cells, due)...)
			cells = make([]string, len(cells))
		}
	}
	p.Table("  ", 4, rows...)
}
