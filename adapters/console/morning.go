package console

import (
	"cmp"
	"fmt"
	"html/template"
	"io"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/thread"
	"github.com/motcua/motcua/engine/watch"
)

// How many rows stand open, so that an ordinary ward fits on one sheet of A4.
// The rest is folded: opened on a screen, counted on paper.
const (
	handRows  = 5  // of one officer
	firstRows = 10 // of the first list
	sheetRows = 16 // of the whole sheet
	fewRows   = 5  // of the changes, however long the first list is
	namedRows = 3  // of a short column
)

// RenderMorning writes what the daily lists tell as a page: one file that loads
// nothing. Every language but English is Vietnamese.
func RenderMorning(w io.Writer, m *watch.Morning, l i18n.Lang) error {
	p := &morningPage{m: view.NewMorning(m), lang: l, axis: thread.ListAxis(m.Calendar, m.Days, m.AsOf)}
	return write(w, "morning.html", l, p.view())
}

// morningPage makes the view of a morning.
type morningPage struct {
	m    view.Morning
	lang i18n.Lang
	axis *thread.Axis
	thin bool // a thread shows days without a list
}

// morningView is all that the page shows, in words and drawings.
type morningView struct {
	Place, Day, Clock string
	Lists             int    // days of which there are lists
	First, Last       string // the first of them, and the one before today's
	Stale             string // the day of the latest list, if that is not today
	Late              bool
	Answer            []string
	Notes             []string // for whoever made the lists
	Head              template.HTML
	Thin              bool
	Hands             []handView
	Folded            handsView // beyond the sheet
	Owed, Soon        int       // letters of apology: of what is late, of what may become so
	Second, Again     fold[dossierView]
	Waiting           fold[dossierView]
	Papers, Unpaid    int // what those that wait for have to bring
	Since             view.MorningChanges
	Changes           []changesView
	Message           string
	Index             indexView
}

// fold is a list of which the first rows stand open.
type fold[T any] struct{ Open, Folded []T }

// Len is how many rows there are.
func (f fold[T]) Len() int { return len(f.Open) + len(f.Folded) }

// folded folds what is over a number of rows, but never one row alone: the line
// that counts it takes the same room.
func folded[T any](rows []T, open int) fold[T] {
	if len(rows) <= open+1 {
		open = len(rows)
	}
	return fold[T]{rows[:open], rows[open:]}
}

// handView is an officer, or a unit, with what is to be finished there.
type handView struct {
	Name, Unit string // Unit is "" where the name is that of the unit
	Rows       fold[dossierView]
}

// handsView are several of them, with the sum of their dossiers.
type handsView struct {
	Hands []handView
	Len   int
}

// dossierView is a dossier in any of the lists; what a list does not show is "".
type dossierView struct {
	Code, Number, Title string
	Class               string // late, now, next
	When                string // "trễ 8 ngày", "từ 23/12"
	Due                 string
	From, To            watch.Holder
	Days                int    // unchanged
	Evidence            string // of a sign to check
	Money               bool
	Thread              template.HTML
}

// changesView is one kind of change since the last list.
type changesView struct {
	Kind  string // signs, returned, still, moved
	Total int
	Above int // of them stand further up already
	Rows  fold[dossierView]
}

type indexView struct {
	Points, Keep string
	Total        int
	Costs        []costView
}

// costView is one reason why dossiers cost points.
type costView struct {
	Kind, Points string
	Codes        []string
}

func (p *morningPage) view() morningView {
	m := p.m
	today := m.Today()
	v := morningView{
		Place: m.PlaceName(), Day: view.LongDate(today).In(p.lang), Clock: m.AsOf.Format("15:04"),
		Lists: len(m.Days), First: p.date(m.Days[0]),
		Late: len(m.Overdue) > 0, Head: template.HTML(p.axis.Header(p.lang)),
		Owed: len(m.Overdue), Soon: len(m.DueToday) + len(m.DueTomorrow),
		Message: m.Message(p.lang), Index: p.index(),
	}
	if latest := m.Days[len(m.Days)-1]; latest != today {
		v.Stale = p.date(latest)
	}
	for _, t := range m.Headline()[:2] {
		v.Answer = append(v.Answer, t.In(p.lang))
	}
	for _, n := range m.Notes {
		v.Notes = append(v.Notes, n.In(p.lang))
	}
	open := 0
	for _, h := range m.Worklists() {
		hand := p.hand(h)
		if len(v.Folded.Hands) > 0 || open+len(hand.Rows.Open) > firstRows {
			v.Folded.Hands = append(v.Folded.Hands, hand)
			v.Folded.Len += hand.Rows.Len()
			continue
		}
		v.Hands, open = append(v.Hands, hand), open+len(hand.Rows.Open)
	}
	v.Second = folded(p.dossiers(m.SecondSupplement), namedRows)
	v.Again = folded(p.dossiers(m.NextIsSecond), namedRows)
	p.waiting(&v)
	if len(m.Days) > 1 {
		last := m.Days[len(m.Days)-2]
		v.Last = i18n.Weekday(last.Weekday()).In(p.lang) + " " + p.date(last)
		p.changes(&v, max(fewRows, sheetRows-open))
	}
	v.Thin = p.thin
	return v
}

func (p *morningPage) date(d calendar.Date) string { return view.ShortDate(d).In(p.lang) }

// dossier says what today's list has of a dossier.
func (p *morningPage) dossier(code string) dossierView {
	v := dossierView{Code: code, Number: watch.Number(code)}
	if d := p.m.Latest(code); d != nil {
		v.Title, v.To, v.Money = cmp.Or(d.Procedure, d.Field), watch.Holder{Unit: d.Unit, Officer: d.Officer}, d.Condition == watch.AwaitingPayment
	}
	return v
}

func (p *morningPage) dossiers(codes []string) []dossierView {
	list := make([]dossierView, len(codes))
	for i, code := range codes {
		list[i] = p.dossier(code)
	}
	return list
}

func (p *morningPage) hand(h view.Worklist) handView {
	rows := make([]dossierView, len(h.Rows))
	for i, r := range h.Rows {
		d := p.dossier(r.Code)
		d.Class = [...]string{view.Overdue: "late", view.DueToday: "now", view.DueTomorrow: "next"}[r.Urgency]
		d.When, d.Due, d.Thread = r.When(p.m).In(p.lang), p.date(r.Due.Date), p.path(r.Code)
		if r.Urgency == view.DueToday && r.Due.Clock > 0 {
			d.Due = fmt.Sprintf("%02d:%02d %s", r.Due.Clock/60, r.Due.Clock%60, d.Due)
		}
		rows[i] = d
	}
	v := handView{Name: h.Name().In(p.lang), Rows: folded(rows, handRows)}
	if h.Officer != "" {
		v.Unit = h.Unit
	}
	return v
}

// waiting puts first what has waited for the applicant the longest, as far as
// the lists show.
func (p *morningPage) waiting(v *morningView) {
	type wait struct {
		code  string
		since calendar.Date
	}
	var waits []wait
	for _, code := range p.m.Waiting {
		seen := p.m.Snapshots(code)
		i := len(seen) - 1
		if seen[i].Condition == watch.AwaitingPapers {
			v.Papers++
		} else {
			v.Unpaid++
		}
		for i > 0 && seen[i-1].Condition == seen[i].Condition {
			i--
		}
		waits = append(waits, wait{code, seen[i].Day})
	}
	slices.SortStableFunc(waits, func(a, b wait) int { return cmp.Compare(a.since, b.since) })
	rows := make([]dossierView, len(waits))
	for i, w := range waits {
		rows[i] = p.dossier(w.code)
		switch {
		case len(p.m.Days) == 1:
		case w.since == p.m.Days[0]:
			rows[i].When = say(p.lang, "từ trước %s", "since before %s", p.date(w.since))
		default:
			rows[i].When = say(p.lang, "từ %s", "since %s", p.date(w.since))
		}
	}
	v.Waiting = folded(rows, namedRows)
}

func (p *morningPage) index() indexView {
	x := p.m.Index
	v := indexView{Points: view.FormatPoints(x.Tenths(), p.lang), Total: x.Total, Keep: view.FormatPoints(x.Cost(len(p.m.DueToday)+len(p.m.DueTomorrow)), p.lang)}
	for _, c := range []struct {
		kind  string
		codes []string
	}{{"open", x.LateOpen}, {"ended", x.LateEnded}, {"second", x.Second}} {
		if len(c.codes) > 0 {
			v.Costs = append(v.Costs, costView{c.kind, view.FormatPoints(x.Cost(len(c.codes)), p.lang), c.codes})
		}
	}
	return v
}
