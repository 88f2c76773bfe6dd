package render

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// maxMessageLength is the number of characters after which chat applications cut a message
// off.
const maxMessageLength = 2000

// message is a text for a chat group: doubts about the lists, a heading, and the urgent cases of each holder. Numbers
// are written in full, because people search for them.
type message struct {
	doubts  func(limit int) []string
	heading []string
	nextDay i18n.Text
	lines   []messageLine
}

// messageLine holds the cases of one holder and one urgency.
type messageLine struct {
	urgency view.Urgency
	holder  string
	cases   []string
}

func (m *message) add(urgency view.Urgency, holder, number, note string) {
	i := slices.IndexFunc(m.lines, func(l messageLine) bool { return l.urgency == urgency && l.holder == holder })
	if i < 0 {
		i = len(m.lines)
		m.lines = append(m.lines, messageLine{urgency: urgency, holder: holder})
	}
	m.lines[i].cases = append(m.lines[i].cases, number+textIf(note != "", " ("+note+")"))
}

// text names as many cases of each line as fit into maxMessageLength, and counts the rest. Overdue cases are the
// last to lose their numbers.
func (m *message) text(lang i18n.Lang) (text string) {
	for _, limits := range [][2]int{{math.MaxInt, math.MaxInt}, {10, 10}, {5, 5}, {3, 3}, {3, 1}, {3, 0}, {1, 0}, {0, 0}} {
		limit := limits[0]
		p := NewPrinter(lang)
		p.writeDoubts(m.doubts(min(limit, maxReminderCodes)))
		p.Line("%s", strings.Join(m.heading, "\n"))
		titles := []string{
			view.Overdue: p.Say("Overdue"), view.StepLate: p.Say("Step late"),
			view.DueToday: p.Say("Today"), view.DueTomorrow: view.Capitalise(m.nextDay.In(lang)),
		}
		for urgency, title := range titles {
			var lines []string
			for _, l := range m.lines {
				if l.urgency == view.Urgency(urgency) {
					lines = append(lines, "- "+l.holder+": "+view.JoinCodes(l.cases, limit, lang))
				}
			}
			if len(lines) > 0 {
				p.Line("\n%s:\n%s", title, strings.Join(lines, "\n"))
			}
			limit = limits[1]
		}
		if text = p.String(); utf8.RuneCountInString(text) <= maxMessageLength {
			break
		}
	}
	return text
}

// ChatMessage returns the daily report as plain text for a chat group: any doubts about the lists, the place
// and date, the headline, and the cases of each holder. If the message would exceed 2,000 characters, it names
// fewer cases and counts the rest.
func ChatMessage(report view.DailyReport, lang i18n.Lang) string {
	m := message{
		doubts:  func(limit int) []string { return report.DoubtTexts(lang, limit) },
		heading: []string{view.Capitalise(dateline(report, lang)), i18n.Join(report.Headline(), ", ").In(lang) + "."},
		nextDay: report.NextWorkingDayName(),
	}
	for _, w := range report.Worklists() {
		for _, r := range w.Rows {
			note := r.Deadline(report)
			if r.Urgency == view.Overdue {
				note = cmp.Or(r.Origin, r.When(report))
			}
			m.add(r.Urgency, w.Name().In(lang), r.Code, note.In(lang))
		}
	}
	return m.text(lang)
}

// OverviewMessage is [ChatMessage] for the own and external cases of one district. The overview must have its urgent
// cases. Nobody is named for an external case whose due date has passed only since its latest list.
func OverviewMessage(v report.City, lang i18n.Lang) string {
	p, sum := NewPrinter(lang), v.Total()
	m := message{nextDay: v.NextWorkingDayName(), doubts: func(int) (all []string) {
		for _, s := range v.Systems {
			all = append(all, s.Doubts...)
		}
		return all
	}}
	counts := p.Say("%s overdue", p.Cases(sum.ResultOverdue)) +
		textIf(sum.StepLate > 0, p.Say(", %d with a late step", sum.StepLate)) +
		textIf(len(v.DueToday) > 0, p.Say(", %d to finish today", len(v.DueToday))) +
		textIf(len(v.DueNext) > 0, p.Say(", %d due %s", len(v.DueNext), m.nextDay.In(lang)))
	m.heading = []string{v.Districts[0].Title + ", " + view.LongDate(v.Zone.DateOf(v.Until)).In(lang), counts + "."}
	if len(v.Systems) > 0 {
		m.heading = append(m.heading, p.Say("This includes the %s.", view.Uncapitalise(v.ListsTitle().In(lang))))
	}
	if more := sum.Overdue - len(v.Overdue); more > 0 {
		m.heading = append(m.heading, p.Say("Only the %d most urgent are below.", len(v.Overdue)))
	}
	name := func(c *view.Case) string {
		holder := deref(c.Holder)
		return view.Worklist{Officer: holder.OfficerLabel(), Unit: holder.UnitTitle}.Name().In(lang)
	}
	for i := range v.Overdue {
		c := &v.Overdue[i]
		holder := name(&c.Case)
		if c.External != nil && !externallist.ListTime(c.Calendar, c.External.Listed).After(c.PassedAt) {
			holder = view.Worklist{IsDoubted: true}.Name().In(lang)
		}
		standing := c.Standing(c.Calendar, v.Until)
		urgency, note := view.Overdue, standing.Headline
		if c.IsStepLate() {
			urgency, note = view.StepLate, standing.Due
		}
		if c.Inherited != nil {
			note = i18n.T("Time lost at %s", c.Inherited.UnitTitle)
		}
		m.add(urgency, holder, c.Number, cmp.Or(deref(c.External).Origin, view.Uncapitalise(note.In(lang))))
	}
	for urgency, cases := range [][]view.Case{view.DueToday: v.DueToday, view.DueTomorrow: v.DueNext} {
		for i := range cases {
			m.add(view.Urgency(urgency), name(&cases[i]), cases[i].Number, "")
		}
	}
	return m.text(lang)
}
