package console

import (
	"strconv"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// dueView is a date that explains itself.
type dueView struct {
	Title, Limit string
	From, Until  string
	Left         string
	Late, Paused bool
	Words        string    // why there is no date, or which field names it
	Weeks        [][7]day  // the days that were counted
	Days         [7]string // their names
	Proof        string    // where no wall shows it
	Basis        []string
	Changes      []string
	Ended        string // when it stopped, and how early or late that was
	Open         bool
}

// day is a date on the wall calendar of a count. Class is out, start, in, shut or due.
type day struct {
	Class  string
	Number int
	Words  string
}

// mostWeeks is how long a wall calendar may be. Longer counts are told in words.
const mostWeeks = 8

func (v *visit) dues(c *engine.Case, h *history.History, cal *calendar.Calendar) ([]dueView, error) {
	doc, err := view.ShowCaseDues(v.ctx(), v.Engine, v.lang, c.District, c.ID, "")
	if err != nil {
		return nil, err
	}
	var dues []dueView
	for i := range doc.Dues {
		d := &doc.Dues[i]
		x := dueView{Title: d.Title, Late: d.Overdue, Paused: d.Paused, Basis: d.Basis, Open: i == 0 && c.Outcome == ""}
		if d.Name == procedure.VisitClock {
			x.Title = v.say("Hạn của bước này", "This step")
		}
		if d.Explanation != nil {
			x.Words = *d.Explanation
		}
		if d.Due != nil {
			x.Until = view.LongDue(cal, *d.Due).In(v.lang)
			if d.Running && c.Outcome == "" {
				x.Left = view.TimeLeft(cal, *d.Due, v.now).In(v.lang)
			}
		}
		if d.Proof != nil {
			if l, err := calendar.ParseLimit(d.Proof.Limit); err == nil {
				x.Limit = l.Text().In(v.lang)
			}
			x.From = cal.Local(d.Proof.Start).Format("15:04 02/01")
			if x.Weeks = wall(d.Proof, cal, v.lang); x.Weeks == nil {
				x.Proof = d.Proof.Text(v.lang)
			}
			for w := range x.Days {
				x.Days[w] = i18n.ShortWeekday(time.Weekday((w + 1) % 7)).In(v.lang)
			}
		}
		for j := range h.Case.Clocks {
			if k := &h.Case.Clocks[j]; k.Name == d.Name && !k.Active && !k.Stopped.IsZero() && !k.Due.IsZero() {
				x.Ended = v.say("Kết thúc %s, %s", "It ended at %s, %s", cal.Local(k.Stopped).Format("15:04 02/01"), view.TimeSaved(cal, k.Stopped, k.Due).In(v.lang))
			}
		}
		for _, ch := range d.Changes {
			if ch.From != nil && ch.To != nil {
				x.Changes = append(x.Changes, v.say("Mục %d: %s, trước là %s", "Entry %d: %s, before it was %s", ch.Entry, view.LongDue(cal, *ch.To).In(v.lang), view.LongDue(cal, *ch.From).In(v.lang)))
			}
		}
		dues = append(dues, x)
	}
	return dues, nil
}

// wall is the count of a due instant on a wall calendar: whoever doubts the date counts
// along. It is nil where hours are counted, the count is long, or began anew.
func wall(p *calendar.Proof, cal *calendar.Calendar, l i18n.Lang) [][7]day {
	if p.Due == nil || len(p.Runs) != 1 || p.Runs[0].NotCounted == nil {
		return nil
	}
	run := &p.Runs[0]
	start, due := *run.NotCounted, view.DueDate(cal, *p.Due)
	monday := start - calendar.Date((int(start.Weekday())+6)%7)
	if due-monday >= 7*mostWeeks {
		return nil
	}
	var weeks [][7]day
	for first := monday; first <= due; first += 7 {
		var week [7]day
		for i := range week {
			d := first + calendar.Date(i)
			_, _, n := d.Civil()
			week[i] = day{Class: "out", Number: n}
			if d == start {
				week[i].Class, week[i].Words = "start", say(l, "nhận", "start")
			}
			for j := range run.Steps {
				s := &run.Steps[j]
				if d < s.From || d > s.To || d <= start {
					continue
				}
				switch s.Kind {
				case calendar.StepCounted:
					week[i].Class, week[i].Words = "in", strconv.FormatInt(s.SoFar-int64(s.To-d), 10)
				case calendar.StepPaused:
					week[i].Class, week[i].Words = "shut", say(l, "dừng", "stop")
				default:
					week[i].Class, week[i].Words = "shut", say(l, "nghỉ", "off")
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

func duration(microseconds int64) time.Duration {
	return time.Duration(microseconds) * time.Microsecond
}
