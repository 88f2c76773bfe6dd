package webui

import (
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// dueDetail is a time limit of a case, with the derivation of its due date.
type dueDetail struct {
	Title, Limit string
	From, Due    string
	Left         string
	Tone         string // the class that colours Left
	Paused       bool
	Explanation  string            // why there is no due date, or which field supplies it
	Published    string            // the published time beside the allowed one
	Weeks        [][7]calendarCell // the counted days as a calendar
	Weekdays     [7]string         // its column headings
	Proof        string            // the derivation as text, if there are no Weeks
	HasCounter   bool              // the count passes over a day with counter hours
	Basis        []string
	Changes      []string
	Ended        string // when the clock stopped, and how early or late that was
}

// calendarCell is a day in the calendar of a dueDetail. Class is start, in, shut or due, or
// "" for a day outside the count.
type calendarCell struct {
	Class  string
	Number int
	Label  string
}

// maxWeeks limits that calendar. Longer counts are explained in text.
const maxWeeks = 8

func (req *request) dueDetails(c *view.CaseDetail) (dues []dueDetail) {
	cal := c.Calendar
	for i := range c.Dues {
		d := &c.Dues[i]
		due := dueDetail{Title: d.Title, Paused: d.Paused, Basis: d.Basis}
		if d.Name == procedure.VisitClock {
			due.Title = req.say("This step")
		}
		if d.Explanation != nil {
			due.Explanation = *d.Explanation
		}
		if d.Published != nil {
			due.Published = *d.Published
		}
		if d.Due != nil {
			due.Due = view.LongDue(cal, *d.Due, c.AsOf.At).In(req.lang)
			if d.Running && c.Outcome == nil {
				due.Left = view.TimeLeft(cal, *d.Due, c.AsOf.At).In(req.lang)
			}
		}
		switch {
		case !d.Overdue || due.Left == "":
		case d.Name != procedure.VisitClock && c.ResultOverdue && d.Due.Equal(deref(c.ResultDue)):
			due.Left = view.Uncapitalise(c.Standing(cal, c.AsOf.At).Headline.In(req.lang))
			due.Tone = "danger"
		default:
			due.Tone = "warning"
			due.Left = req.say("step late")
		}
		if d.Name == procedure.VisitClock && c.HasReachedDate(c.AsOf.At) {
			due.Tone = ""
			due.Left = view.Uncapitalise(req.say("Waiting period ended"))
		}
		if d.Proof != nil {
			if l, err := calendar.ParseLimit(d.Proof.Limit); err == nil {
				due.Limit = l.Text().In(req.lang)
			}
			due.From = cal.Zone().Format(d.Proof.Start, "15:04 {day}")
			if due.Weeks = calendarGrid(d.Proof, cal, req.lang); due.Weeks == nil {
				due.Proof = d.Proof.Summary(req.lang)
			}
			due.HasCounter = slices.ContainsFunc(d.Proof.Runs, passesCounterHours)
			for w := range due.Weekdays {
				due.Weekdays[w] = i18n.ShortWeekday(time.Weekday((w + 1) % 7)).In(req.lang)
			}
		}
		if d.Stopped != nil && d.Due != nil {
			due.Ended = req.say("Ended at %s, %s", cal.Zone().Format(*d.Stopped, "15:04 {day}"), view.TimeSaved(cal, *d.Stopped, *d.Due).In(req.lang))
		}
		for _, ch := range d.Changes {
			why := view.Capitalise(ch.Why)
			if ch.From != nil && ch.To != nil {
				why = req.say("%s: now %s, previously %s", why, view.LongDue(cal, *ch.To, c.AsOf.At), view.LongDue(cal, *ch.From, c.AsOf.At))
			}
			due.Changes = append(due.Changes, why)
		}
		dues = append(dues, due)
	}
	return dues
}

// passesCounterHours reports whether a count passes over a day of rest on which the counter is open.
func passesCounterHours(run calendar.RunProof) bool {
	return slices.ContainsFunc(run.Steps, func(s calendar.Step) bool { return s.Kind == calendar.StepRest && !s.Title.IsZero() })
}

// calendarGrid lays out the count of a due date as calendar weeks, so that the user can
// verify it. It returns nil if the limit counts hours, is too long, or was restarted.
func calendarGrid(p *calendar.Proof, cal *calendar.Calendar, l i18n.Lang) [][7]calendarCell {
	if p.Due == nil || len(p.Runs) != 1 || p.Runs[0].NotCounted == nil {
		return nil
	}
	run := &p.Runs[0]
	start, due := *run.NotCounted, cal.DueDate(*p.Due)
	monday := start - calendar.Date((int(start.Weekday())+6)%7)
	if due-monday >= 7*maxWeeks {
		return nil
	}
	var weeks [][7]calendarCell
	for first := monday; first <= due; first += 7 {
		var week [7]calendarCell
		for i := range week {
			d := first + calendar.Date(i)
			_, _, n := d.Civil()
			week[i] = calendarCell{Number: n}
			if d == start {
				week[i].Class, week[i].Label = "start", say(l, "start")
			}
			for j := range run.Steps {
				s := &run.Steps[j]
				if d < s.From || d > s.To || d <= start {
					continue
				}
				switch s.Kind {
				case calendar.StepCounted:
					week[i].Class, week[i].Label = "in", strconv.FormatInt(s.SoFar-int64(s.To-d), 10)
				case calendar.StepPaused:
					week[i].Class, week[i].Label = "shut", say(l, "pause")
				default:
					week[i].Class, week[i].Label = "shut", say(l, "off")
				}
			}
			if d == due {
				week[i].Class = "due"
			}
		}
		weeks = append(weeks, week)
	}
	return weeks
}
