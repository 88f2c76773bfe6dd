package today

import (
	"cmp"
	"math"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxMessageLength is the number of characters after which chat applications cut a message off.
const maxMessageLength = 2000

// ChatMessage returns the report as plain text for a chat group: any doubts about the lists, the place and date, the
// headline, and the cases of each holder. Codes are written in full, because people search for them.
//
// It names as many cases as fit into 2,000 characters, and counts the rest. Overdue cases are the last to lose their
// codes. If even the counts alone do not fit, the message is longer.
func (m *Report) ChatMessage(lang i18n.Lang) (text string) {
	worklists := m.Worklists()
	attempts := []struct{ maxOverdue, maxOthers int }{
		{math.MaxInt, math.MaxInt}, {10, 10}, {5, 5}, {3, 3}, {3, 1}, {3, 0}, {1, 0}, {0, 0},
	}
	for _, attempt := range attempts {
		p := &printer{i18n.Printer{Lang: lang}, m}
		p.doubts(min(attempt.maxOverdue, maxReminderCodes))
		p.Line("%s\n%s.", view.Capitalise(m.dateline(lang)), i18n.Join(m.Headline(), ", ").In(lang))
		p.messageGroup(i18n.T("Overdue"), worklists, view.Overdue, attempt.maxOverdue)
		p.messageGroup(i18n.T("Today"), worklists, view.DueToday, attempt.maxOthers)
		p.messageGroup(m.NextWorkingDayName(), worklists, view.DueTomorrow, attempt.maxOthers)

		text = p.String()
		if utf8.RuneCountInString(text) <= maxMessageLength {
			break
		}
	}
	return text
}

// messageGroup writes the cases of one urgency under a title. Each holder gets a line that names at most limit cases.
func (p *printer) messageGroup(title i18n.Text, worklists []Worklist, urgency view.Urgency, limit int) {
	// An officer who works in two units has two worklists, but gets one line.
	var holders []string
	cases := map[string][]string{}
	for _, list := range worklists {
		holder := list.Name().In(p.Lang)
		for _, row := range list.Rows {
			if row.Urgency != urgency {
				continue
			}
			if cases[holder] == nil {
				holders = append(holders, holder)
			}

			note := row.Deadline(p.daily)
			if urgency == view.Overdue {
				note = cmp.Or(row.Origin, row.When(p.daily))
			}
			cases[holder] = append(cases[holder], withNote(row.Code, note.In(p.Lang)))
		}
	}

	if len(holders) > 0 {
		p.Line("\n%s:", view.Capitalise(title.In(p.Lang)))
	}
	for _, holder := range holders {
		p.Line("- %s: %s", holder, joinCodes(cases[holder], limit, p.Lang))
	}
}
