package city

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// district is a district as its people know it.
type district struct {
	city      *City
	name      string
	quiet     bool
	habit     string             // the indicator of one that is played here, or the name of an upheaval
	turn      time.Time          // when that befalls the district
	ward      *district          // that goes on with it since
	text      string             // of its file
	shut      calendar.Date      // when it was closed last, beyond what the file said first
	corrected time.Time          // when that was recorded
	was       *calendar.Calendar // until then
	file      *organisation.File
	cal       *calendar.Calendar
	units     []organisation.Unit
	bound     map[string]map[string][]string // units by procedure and role
	gaps      map[string][]calendar.Pause    // by unit, in which nobody was there
}

// settle learns how a loaded district works.
func (c *City) settle(ctx context.Context, f File, file *organisation.File) (*district, error) {
	d := &district{city: c, name: file.District, quiet: f.Quiet, habit: f.Habit, text: string(f.Text), file: file}
	return d, d.learn(ctx)
}

// learn finds out how the district works now.
func (d *district) learn(ctx context.Context) error {
	shown, err := d.city.Engine.District(ctx, d.name)
	if err != nil {
		return err
	}
	d.cal, d.units, d.bound = shown.Calendar, shown.Units, map[string]map[string][]string{}
	for _, r := range shown.Runs {
		d.bound[r.Procedure] = map[string][]string{}
		for _, b := range r.Roles {
			d.bound[r.Procedure][b.Role] = b.Units
		}
	}
	return nil
}

// unit returns a unit of the district, or nil.
func (d *district) unit(id string) *organisation.Unit {
	for i := range d.units {
		if d.units[i].ID == id {
			return &d.units[i]
		}
	}
	return nil
}

// holding lists who has a role in a unit and is there, or has somebody in their place.
func (d *district) holding(unit, role string) []string {
	return slices.DeleteFunc(d.having(unit, role), func(officer string) bool {
		actor, _ := d.hands(officer, d.city.now)
		return actor == ""
	})
}

// having lists who has a role in a unit.
func (d *district) having(unit, role string) (officers []string) {
	if u := d.unit(unit); u != nil {
		for _, o := range u.Officers {
			if slices.Contains(o.Roles, role) {
				officers = append(officers, o.ID)
			}
		}
	}
	return officers
}

func (c *City) district(name string) *district {
	for _, d := range c.districts {
		if d.name == name {
			return d
		}
	}
	return nil
}

// hands says who does an officer's work now: themselves, or who stands in for
// them during a leave; "" for nobody.
func (d *district) hands(officer string, now time.Time) (actor, whom string) {
	l := d.away(officer, now)
	switch {
	case l == nil:
		return officer, ""
	case d.away(l.Substitute, now) != nil:
		return "", officer
	}
	return l.Substitute, officer
}

// away is the leave on which an officer is, or nil.
func (d *district) away(officer string, now time.Time) *organisation.Leave {
	today := d.cal.DateOf(now)
	i := slices.IndexFunc(d.file.Leave, func(l organisation.Leave) bool { return l.Officer == officer && l.From <= today && today <= l.To })
	if i < 0 {
		return nil
	}
	return &d.file.Leave[i]
}

// later is an instant some working minutes on, in office hours.
func (d *district) later(from time.Time, minutes int) (time.Time, error) {
	at, _, err := d.cal.Due(calendar.Limit{N: int64(max(minutes, 1)), Unit: calendar.WorkingMinute}, from, nil)
	return at, err
}

// open is the working minutes between two instants.
func (d *district) open(from, to time.Time) int { return int(d.cal.Between(from, to) / time.Minute) }

// calendar is the one that was in force at an instant.
func (d *district) calendar(at time.Time) *calendar.Calendar {
	if d.corrected.After(at) {
		return d.was
	}
	return d.cal
}

// newcomers are who may join an office, by id.
var newcomers = []organisation.Officer{
	{ID: "gia-bao", Person: organisation.Person{Name: "Trần Gia Bảo"}}, {ID: "kim-chi", Person: organisation.Person{Name: "Lê Kim Chi"}},
	{ID: "minh-duc", Person: organisation.Person{Name: "Phạm Minh Đức"}}, {ID: "ngoc-han", Person: organisation.Person{Name: "Vũ Ngọc Hân"}},
	{ID: "quang-huy", Person: organisation.Person{Name: "Đỗ Quang Huy"}}, {ID: "thuy-linh", Person: organisation.Person{Name: "Bùi Thùy Linh"}},
	{ID: "tuan-kiet", Person: organisation.Person{Name: "Ngô Tuấn Kiệt"}}, {ID: "yen-nhu", Person: organisation.Person{Name: "Hồ Yến Như"}},
}

// rosters plans that people go on leave, or leave an office and others come in their
// place.
func (c *City) rosters(d *district) {
	for week := 1; week < c.Weeks; week++ {
		change := c.relieve
		if week%3 == 2 {
			change = c.replace
		}
		at := c.From.AddDate(0, 0, 7*week).Add(time.Duration(c.between(8*60, 9*60)) * time.Minute)
		c.plan(at, func() { change(d) })
	}
}

// relieve has somebody go on leave from the next day on, for some days or weeks, and a
// colleague of the same roles stand in for them.
func (c *City) relieve(d *district) {
	var pairs []organisation.Leave
	for i := range d.units {
		u := &d.units[i]
		if len(u.Officers) < 3 && c.checks(d, u.ID) {
			continue // nobody would be left to look at the other's work
		}
		for _, o := range u.Officers {
			for _, s := range u.Officers {
				if o.ID != s.ID && slices.Equal(o.Roles, s.Roles) && !d.onLeave(o.ID) && !d.onLeave(s.ID) {
					pairs = append(pairs, organisation.Leave{Officer: o.ID, Substitute: s.ID})
				}
			}
		}
	}
	if len(pairs) == 0 {
		return
	}
	l := one(c, pairs)
	l.From = d.cal.DateOf(c.now) + 1
	l.To = l.From + calendar.Date(c.between(1, 12))
	d.file.Leave = append(d.file.Leave, l)
	d.text = listed(d.text, "leave", fmt.Sprintf("{officer: %s, from: %q, to: %q, substitute: %s}", l.Officer, l.From, l.To, l.Substitute))
	c.err = c.reload(d)
}

// checks reports whether people of a unit look at each other's work.
func (c *City) checks(d *district, unit string) bool {
	return slices.ContainsFunc(d.file.Procedures, func(p organisation.Procedure) bool {
		looks, does := false, false
		for _, s := range c.books[p.Name].States {
			if slices.Contains(d.bound[p.Name][s.Owner], unit) {
				looks, does = looks || looksOn(s), does || !looksOn(s)
			}
		}
		return looks && does
	})
}

// onLeave reports whether somebody is on leave some time, or stands in for others.
func (d *district) onLeave(officer string) bool {
	return slices.ContainsFunc(d.file.Leave, func(l organisation.Leave) bool { return l.Officer == officer || l.Substitute == officer })
}

// listed adds an item to a list in the file of a district, which it may not have yet.
func listed(text, list, item string) string {
	item = "  - " + item + "\n"
	if before, after, found := strings.Cut(text, "\n"+list+":\n"); found {
		return before + "\n" + list + ":\n" + item + after
	}
	return strings.Replace(text, "\nunits:\n", "\n"+list+":\n"+item+"units:\n", 1)
}

// replace has somebody leave a district's service. Their successor has the same
// roles; what they had claimed is given to others by their head.
func (c *City) replace(d *district) {
	var leavers []string
	for i := range d.units {
		u := &d.units[i]
		for _, o := range u.Officers {
			if len(u.Officers) > 2 && o.ID != u.Head && !d.onLeave(o.ID) {
				leavers = append(leavers, o.ID)
			}
		}
	}
	if len(leavers) == 0 {
		return
	}
	i := slices.IndexFunc(newcomers, func(o organisation.Officer) bool { return !strings.Contains(d.text, o.ID+": ") })
	if i < 0 {
		return
	}
	who, next := one(c, leavers), &newcomers[i]
	post := regexp.MustCompile(`[ {]` + who + `: (?:\[|\{name: [^,]+, login: [^,]+,)`) // with a name, or roles alone
	d.text = post.ReplaceAllStringFunc(d.text, func(s string) string {
		if strings.HasSuffix(s, "[") {
			return s[:1] + next.ID + ": ["
		}
		return s[:1] + next.ID + ": {name: " + next.Name + ", login: " + next.ID + ","
	})
	c.err = c.reload(d)
}

// reload records what the file of a district says now.
func (c *City) reload(d *district) error {
	if err := c.advance(); err != nil {
		return err
	}
	loaded, err := c.Engine.Load(c.ctx, d.name+".yaml", []byte(d.text), nil)
	if err != nil {
		return err
	}
	for _, r := range loaded.Reassigned {
		if !d.turn.IsZero() {
			break // people were told
		}
		// Who was to work on it, or to let it lie, has left: their office may let it lie
		// instead, and do what is quick before what came back.
		doubt := Label{District: d.name, Case: r.Case, Indicator: "unclaimed", From: c.now, To: c.From.AddDate(0, 0, 7*c.Weeks+90), Ambiguous: "who had it left the service"}
		c.labels = append(c.labels, doubt)
		doubt.Case, doubt.Indicator, doubt.Units = "", "easy-first", []string{r.To.Unit}
		c.labels = append(c.labels, doubt)
	}
	c.now = c.now.Add(time.Second) // a record takes its time
	return d.learn(c.ctx)
}

// closures: days on which an office was closed, recorded before or afterwards.
var closures = []conduct{
	{"lifted-overdue", closeAfterwards, closeAhead, slow, nil},
}

// closeAfterwards: a case has just run out of time, when the office finds that it
// was closed that day.
func closeAfterwards(x *life) {
	x.somewhere(x.hasDays)
	due := x.clock()
	x.rests(due, 1, 2)
	x.shut(x.cal.DateOf(due().Add(-time.Second)))
}

// closeAhead: everybody knows in time that the office will be closed.
func closeAhead(x *life) {
	x.somewhere(x.hasDays)
	x.shut(x.cal.DateOf(x.clock()().Add(-time.Second)))
}

// shut records that the district is closed on a day. The script is given up where
// that was so lately: no office is closed every week.
func (x *life) shut(day calendar.Date) {
	c, d := x.city, x.district
	x.need(len(d.cal.Hours(day)) > 0 && (d.shut == 0 || day > d.shut+20))
	x.must(c.advance())
	late := c.late(d)
	d.shut, d.corrected, d.was, d.text = day, c.now, d.cal, listed(d.text, "closures", storm(day))
	x.must(c.reload(d))
	still := c.late(d)
	for _, l := range late {
		l.counted(slices.ContainsFunc(still, func(o lateness) bool { return o.life == l.life && o.clock == l.clock }))
	}
	x.look()
}

// lateness is a clock of an open case, or its visit, that ran out at an instant.
type lateness struct {
	*life
	clock string
	due   time.Time
}

func (c *City) late(d *district) (list []lateness) {
	for _, x := range c.lives {
		if x.district != d || x.seen.Outcome != "" {
			continue
		}
		v, err := c.Engine.Case(c.ctx, d.name, x.id)
		if err != nil {
			continue // not there yet
		}
		for _, k := range v.Clocks {
			if k.On && k.Overdue {
				list = append(list, lateness{x, k.Name, k.Due})
			}
		}
		if v.WaitsFor == "" && !v.Due.IsZero() && v.Due.Before(c.now) {
			list = append(list, lateness{x, procedure.VisitClock, v.Due})
		}
	}
	return list
}

// counted says what becomes of a lateness whose limit was counted again, as its
// office turned out to have been closed. If it is none any more, nobody was late;
// whether anybody left the case alone depends on that day.
func (l lateness) counted(still bool) {
	c, mark := l.city, []string{"overdue", "missing-apology"}
	if l.clock == procedure.VisitClock {
		mark = []string{"overdue-step"}
	}
	c.labels = slices.DeleteFunc(c.labels, func(o Label) bool {
		return !still && slices.Contains(mark, o.Indicator) && l.told(&o)
	})
	for i := range c.labels {
		switch o := &c.labels[i]; {
		case still && slices.Contains(mark, o.Indicator) && l.told(o):
			o.To = c.now // it is said again
		case !still && slices.Contains(pastLimit, o.Indicator) && l.told(o):
			o.Ambiguous = "a day in it was declared closed afterwards"
		}
	}
	if !still && l.clock != procedure.VisitClock {
		l.did("lifted-overdue", l.seen.Opened, l.held...)
	}
}

// told reports whether a label is of a deed in which the limit ran out.
func (l lateness) told(o *Label) bool {
	return o.Case == l.id && !o.Control && passes(l.due, o.From, o.To)
}

// pastLimit are the indicators for which a limit must have run out, but that are not
// taken back when it had not.
var pastLimit = []string{"empty-step", "idle", "late-pass", "warning-ignored"}

// storm is a closure in the file of a district.
func storm(day calendar.Date) string {
	return `{date: "` + day.String() + `", title: Bão | Storm, basis: [Thông báo của Ủy ban nhân dân]}`
}
