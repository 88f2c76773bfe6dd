package today

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The terminal shows at most this many rows of the worklists, and of each kind of change.
const (
	maxWorkRows   = 30
	maxChangeRows = 10
)

// maxReminderCodes is the number of cases that a reminder names.
const maxReminderCodes = 5

// printer writes a daily report as plain text.
type printer struct {
	i18n.Printer
	daily *Report
}

// Text returns the report for a terminal. It starts with any doubts about the lists, followed by the counts, as in
// "3 overdue, 7 due today".
func (m *Report) Text(lang i18n.Lang) string {
	p := &printer{i18n.Printer{Lang: lang}, m}
	p.doubts(maxWorkRows)
	p.headline()
	p.worklists()
	if m.DoubtsList() {
		return p.String()
	}

	p.reminders()
	if len(m.Days) > 1 {
		p.changes()
	}
	p.progressIndex()
	return p.String()
}

// headline writes the counts, and below them the place, the time and the lists on which the report rests.
func (p *printer) headline() {
	daily := p.daily
	if len(daily.Overdue) == 0 && daily.mayMissDueCases() { // "0 overdue" would be an all-clear
		p.WriteString(i18n.Join(daily.Headline(), ", ").In(p.Lang))
	} else {
		p.printf("%d overdue, %s", len(daily.Overdue), daily.CountToday().In(p.Lang))
		if n := len(daily.FinishNext); n > 0 {
			p.printf(", %d due %s", n, daily.NextWorkingDayName().In(p.Lang))
		}
	}

	p.WriteString("\n" + daily.dateline(p.Lang) + " " + daily.AsOf.Format("15:04"))
	if n := len(daily.Days); n > 1 {
		p.printf("; %d days of lists, since %s", n, view.ShortDate(daily.Days[0]).In(p.Lang))
	}
	p.WriteByte('\n')
}

// progressIndex writes the estimated points of the progress index, and what each kind of fault has cost.
func (p *printer) progressIndex() {
	index := p.daily.Index
	points := render.FormatPoints(index.Tenths(), p.Lang)
	p.printf("\nProgress index (766): about %s of 20 points, estimated from %d cases", points, index.Total)

	writeCost := func(codes []string, msg i18n.Msg) {
		if n := len(codes); n > 0 {
			p.printf(msg, n, render.FormatPoints(index.Cost(n), p.Lang))
		}
	}
	writeCost(index.LateOpen, "; %d overdue now cost %s")
	writeCost(index.LateEnded, "; %d settled late cost %s")
	writeCost(index.LateGone, "; %d that were overdue when they left the list or began to wait cost %s")
	writeCost(index.Second, "; %d with a second request for documents cost %s")
	p.WriteString(".\n")
}

// doubts writes what is doubted, if anything, and an empty line. Each doubt names at most limit cases.
func (p *printer) doubts(limit int) {
	if texts := p.daily.doubtTexts(p.Lang, limit); len(texts) > 0 {
		p.Line("%s\n- %s\n", p.Say("WARNING: the list is in doubt."), strings.Join(texts, "\n- "))
	}
}

func (p *printer) printf(msg i18n.Msg, args ...any) {
	fmt.Fprint(p, p.Say(msg, args...))
}

// worklists writes the urgent cases of each holder, at most maxWorkRows in all, and counts the rest.
func (p *printer) worklists() {
	room := maxWorkRows
	hidden := 0
	for _, list := range p.daily.Worklists() {
		rows := firstN(list.Rows, room)
		room -= len(rows)
		hidden += len(list.Rows) - len(rows)
		if len(rows) == 0 { // the room is used up, but the remaining lists must still be counted
			continue
		}

		holder := list.Name().In(p.Lang)
		// The name of an officer's list does not give the unit, so add it.
		if list.Officer != "" && list.Unit != "" {
			holder += ", " + list.Unit
		}
		p.Line("\n%s", holder)
		for _, row := range rows {
			// Only an overdue case has an Origin, which keeps its holder from being blamed for a delay that they
			// inherited. Only one that is not overdue has a Deadline, so neither hides the other.
			detail := p.title(row.Code)
			if note := cmp.Or(row.Origin, row.Deadline(p.daily)); !note.IsZero() {
				detail = "(" + note.In(p.Lang) + ") " + detail
			}
			p.row(row.When(p.daily).In(p.Lang), row.Code, detail)
		}
	}
	p.more(hidden)
}

func (p *printer) row(status, code, detail string) {
	p.Line("%s", strings.TrimRight(fmt.Sprintf("  %-23s  %s  %s", status, code, detail), " "))
}

func (p *printer) more(n int) {
	if n > 0 {
		p.printf("  and %d more\n", n)
	}
}

// title returns the procedure of a case, shortened to fit a line.
func (p *printer) title(code string) string {
	title := []rune(p.daily.Latest(code).Procedure)
	if len(title) > 48 {
		title = append(title[:47], '…')
	}
	return string(title)
}

// reminders writes the apologies owed and the cases that wait for applicants.
func (p *printer) reminders() {
	daily := p.daily
	p.WriteByte('\n')
	if n := len(daily.Overdue); n > 0 {
		p.printf("Apology letters required: %d. The lists do not show which were sent; please check.\n", n)
	}
	if n := len(daily.FinishToday) + len(daily.FinishNext); n > 0 {
		p.printf("Due soon: %d. If one cannot be finished on time, send its letter today.\n", n)
	}

	writeCodes := func(codes []string, msg i18n.Msg) {
		if len(codes) > 0 {
			p.printf(msg, joinCodes(codes, maxReminderCodes, p.Lang))
		}
	}
	writeCodes(daily.SecondSupplement, "Waiting for documents a second time: %s\n")
	writeCodes(daily.NextIsSecond, "Documents requested once already; another request would be the second: %s\n")
	writeCodes(daily.Waiting, "Waiting for the applicant, not counted as overdue: %s\n")
}

// changes writes the differences from the previous list, so the report must have at least two days.
func (p *printer) changes() {
	changes := p.daily.Changes()
	previous := p.daily.Days[len(p.daily.Days)-2]
	weekday := i18n.Weekday(previous.Weekday()).In(p.Lang)
	p.printf("\nSince the list of %s %s: %d new, %d ended, %d no longer on the list\n",
		weekday, view.ShortDate(previous).In(p.Lang), changes.New, changes.Ended, changes.Gone)

	// A sign is a finding that is only inferred from the lists, so somebody has to check it.
	for _, sign := range firstN(changes.Signs, maxChangeRows) {
		p.row(p.Say("to check"), sign.Code, sign.Evidence().In(p.Lang))
	}
	p.more(len(changes.Signs) - maxChangeRows)

	// Both kinds of move share one limit. Cases that came back go first, because they may be going round in a loop.
	moves := slices.Concat(changes.Returned, changes.Moved)
	for i, move := range firstN(moves, maxChangeRows) {
		how := p.Say("moved")
		if i < len(changes.Returned) {
			how = p.Say("came back")
		}
		p.row(how, move.Code, listedHolder(move.From)+" → "+listedHolder(move.To))
	}
	p.more(len(moves) - maxChangeRows)

	for _, stalled := range firstN(changes.Stalled, maxChangeRows) {
		holder := Holder{Unit: stalled.Unit, Officer: stalled.Officer}
		p.row(p.Say("idle %d days", stalled.Days), stalled.Code, listedHolder(holder))
	}
	p.more(len(changes.Stalled) - maxChangeRows)
}

func listedHolder(h Holder) string {
	return strings.Trim(h.Unit+", "+h.Officer, ", ")
}

func firstN[T any](s []T, n int) []T { return s[:min(len(s), n)] }
