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
	city        *City
	name        string
	quiet       bool
	role        string             // see File
	setUp       func(*district)    // see File
	disruptedAt time.Time          // when that befalls the district
	successor   *district          // that goes on with it since
	text        string             // of its file
	lastClosure calendar.Date      // when it was closed last, beyond what the file said first
	correctedAt time.Time          // when that was recorded
	oldCal      *calendar.Calendar // until then
	file        *organisation.File
	cal         *calendar.Calendar
	units       []organisation.Unit
	bound       map[string]map[string][]string // units by procedure and role
	vacancies   map[string][]calendar.Pause    // by unit, in which nobody was there
}

// refresh finds out how the district works now.
func (d *district) refresh(ctx context.Context) error {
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

// availableOfficers lists who has a role in a unit and is there, or has somebody in their place.
func (d *district) availableOfficers(unit, role string) []string {
	return slices.DeleteFunc(d.officers(unit, role), func(officer string) bool {
		actor, _ := d.actorFor(officer, d.city.now)
		return actor == ""
	})
}

// officers lists who has a role in a unit.
func (d *district) officers(unit, role string) (officers []string) {
	if u := d.unit(unit); u != nil {
		for _, o := range u.Officers {
			if slices.Contains(o.Roles, role) {
				officers = append(officers, o.ID)
			}
		}
	}
	return officers
}

func (c *City) findDistrict(name string) *district {
	for _, d := range c.districts {
		if d.name == name {
			return d
		}
	}
	return nil
}

// actorFor says who does an officer's work now: themselves, or who stands in for
// them during a leave; "" for nobody.
func (d *district) actorFor(officer string, now time.Time) (actor, onBehalfOf string) {
	l := d.leaveOf(officer, now)
	switch {
	case l == nil:
		return officer, ""
	case d.leaveOf(l.Substitute, now) != nil:
		return "", officer
	}
	return l.Substitute, officer
}

// leaveOf is the leave on which an officer is, or nil.
func (d *district) leaveOf(officer string, now time.Time) *organisation.Leave {
	today := d.cal.DateOf(now)
	i := slices.IndexFunc(d.file.Leave, func(l organisation.Leave) bool { return l.Officer == officer && l.From <= today && today <= l.To })
	if i < 0 {
		return nil
	}
	return &d.file.Leave[i]
}

// addWorkingMinutes is an instant some working minutes on, in office hours.
func (d *district) addWorkingMinutes(from time.Time, minutes int) (time.Time, error) {
	at, _, err := d.cal.Due(calendar.Limit{N: int64(max(minutes, 1)), Unit: calendar.WorkingMinute}, from, nil)
	return at, err
}

// workingMinutes is the working minutes between two instants.
func (d *district) workingMinutes(from, to time.Time) int {
	return int(d.cal.Between(from, to) / time.Minute)
}

// calendarAt is the one that was in force at an instant.
func (d *district) calendarAt(at time.Time) *calendar.Calendar {
	if d.correctedAt.After(at) {
		return d.oldCal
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

// scheduleStaffChanges plans that people go on leave, or leave an office and others come in their
// place.
func (c *City) scheduleStaffChanges(d *district) {
	for week := 1; week < c.Weeks; week++ {
		change := c.grantLeave
		if week%3 == 2 {
			change = c.replaceOfficer
		}
		at := Start.AddDate(0, 0, 7*week).Add(time.Duration(c.between(8*60, 9*60)) * time.Minute)
		c.schedule(at, func() { change(d) })
	}
}

// grantLeave has somebody go on leave from the next day on, for some days or weeks, and a
// colleague of the same roles stand in for them.
func (c *City) grantLeave(d *district) {
	var pairs []organisation.Leave
	for i := range d.units {
		u := &d.units[i]
		if len(u.Officers) < 3 && c.reviewsItself(d, u.ID) {
			continue // nobody would be left to look at the other's work
		}
		for _, o := range u.Officers {
			for _, s := range u.Officers {
				if o.ID != s.ID && slices.Equal(o.Roles, s.Roles) && !d.hasLeavePlans(o.ID) && !d.hasLeavePlans(s.ID) {
					pairs = append(pairs, organisation.Leave{Officer: o.ID, Substitute: s.ID})
				}
			}
		}
	}
	if len(pairs) == 0 {
		return
	}
	l := pick(c, pairs)
	l.From = d.cal.DateOf(c.now) + 1
	l.To = l.From + calendar.Date(c.between(1, 12))
	d.file.Leave = append(d.file.Leave, l)
	d.text = addListItem(d.text, "leave", fmt.Sprintf("{officer: %s, from: %q, to: %q, substitute: %s}", l.Officer, l.From, l.To, l.Substitute))
	c.err = c.reload(d)
}

// reviewsItself reports whether people of a unit look at each other's work.
func (c *City) reviewsItself(d *district, unit string) bool {
	return slices.ContainsFunc(d.file.Procedures, func(p organisation.Procedure) bool {
		looks, does := false, false
		for _, s := range c.models[p.Name].States {
			if slices.Contains(d.bound[p.Name][s.Owner], unit) {
				looks, does = looks || isReview(s), does || !isReview(s)
			}
		}
		return looks && does
	})
}

// hasLeavePlans reports whether somebody is on leave some time, or stands in for others.
func (d *district) hasLeavePlans(officer string) bool {
	return slices.ContainsFunc(d.file.Leave, func(l organisation.Leave) bool { return l.Officer == officer || l.Substitute == officer })
}

// addListItem adds an item to a list in the file of a district, which it may not have yet.
func addListItem(text, list, item string) string {
	item = "  - " + item + "\n"
	if before, after, found := strings.Cut(text, "\n"+list+":\n"); found {
		return before + "\n" + list + ":\n" + item + after
	}
	return strings.Replace(text, "\nunits:\n", "\n"+list+":\n"+item+"units:\n", 1)
}

// replaceOfficer has somebody leave a district's service. Their successor has the same
// roles; what they had claimed is given to others by their head.
func (c *City) replaceOfficer(d *district) {
	var leavers []string
	for i := range d.units {
		u := &d.units[i]
		for _, o := range u.Officers {
			if len(u.Officers) > 2 && o.ID != u.Head && !d.hasLeavePlans(o.ID) {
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
	who, next := pick(c, leavers), &newcomers[i]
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
	if err := c.sweep(); err != nil {
		return err
	}
	loaded, err := c.Engine.Load(c.ctx, d.name+".yaml", []byte(d.text), nil)
	if err != nil {
		return err
	}
	for _, r := range loaded.Reassigned {
		if !d.disruptedAt.IsZero() {
			break // people were told
		}
		// Who was to work on it, or to let it lie, has left: their office may let it lie
		// instead, and do what is quick before what came back.
		ambiguous := Label{District: d.name, Case: r.Case, Indicator: "unclaimed", From: c.now, To: Start.AddDate(0, 0, 7*c.Weeks+90), Ambiguous: "who had it left the service"}
		c.labels = append(c.labels, ambiguous)
		ambiguous.Case, ambiguous.Indicator, ambiguous.Units = "", "easy-first", []string{r.To.Unit}
		c.labels = append(c.labels, ambiguous)
	}
	c.now = c.now.Add(time.Second) // a record takes its time
	return d.refresh(c.ctx)
}

// closureScenarios: days on which an office was closed, recorded before or afterwards.
var closureScenarios = []scenario{
	{"lifted-overdue", closeAfterwards, closeAhead, hasLongClock, nil},
}

// closeAfterwards: a case has just run out of time, when the office finds that it
// was closed that day.
func closeAfterwards(p *process) {
	p.takeOnSomewhere(p.hasDays)
	due := p.firstClockDue()
	p.idlePast(due, 1, 2)
	p.declareClosure(p.cal.DateOf(due().Add(-time.Second)))
}

// closeAhead: everybody knows in time that the office will be closed.
func closeAhead(p *process) {
	p.takeOnSomewhere(p.hasDays)
	p.declareClosure(p.cal.DateOf(p.firstClockDue()().Add(-time.Second)))
}

// declareClosure records that the district is closed on a day. The script is given up where
// that was so lately: no office is closed every week.
func (p *process) declareClosure(day calendar.Date) {
	c, d := p.city, p.district
	p.require(len(d.cal.Hours(day)) > 0 && (d.lastClosure == 0 || day > d.lastClosure+20))
	p.must(c.sweep())
	late := c.overdueTimers(d)
	d.lastClosure, d.correctedAt, d.oldCal, d.text = day, c.now, d.cal, addListItem(d.text, "closures", stormClosure(day))
	p.must(c.reload(d))
	still := c.overdueTimers(d)
	for _, l := range late {
		l.relabel(slices.ContainsFunc(still, func(o overdueTimer) bool { return o.process == l.process && o.clock == l.clock }))
	}
	p.observe()
}

// overdueTimer is a clock of an open case, or its visit, that ran out at an instant.
type overdueTimer struct {
	*process
	clock string
	due   time.Time
}

func (c *City) overdueTimers(d *district) (list []overdueTimer) {
	for _, p := range c.processes {
		if p.district != d || p.state.Outcome != "" {
			continue
		}
		v, err := c.Engine.Case(c.ctx, d.name, p.id)
		if err != nil {
			continue // not there yet
		}
		for _, k := range v.Clocks {
			if k.On && k.Overdue {
				list = append(list, overdueTimer{p, k.Name, k.Due})
			}
		}
		if v.WaitsFor == "" && !v.Due.IsZero() && v.Due.Before(c.now) {
			list = append(list, overdueTimer{p, procedure.VisitClock, v.Due})
		}
	}
	return list
}

// relabel says what becomes of a lateness whose limit was counted again, as its
// office turned out to have been closed. If it is none any more, nobody was late;
// whether anybody left the case alone depends on that day.
func (l overdueTimer) relabel(still bool) {
	c, mark := l.city, []string{"overdue", "missing-apology"}
	if l.clock == procedure.VisitClock {
		mark = []string{"overdue-step"}
	}
	c.labels = slices.DeleteFunc(c.labels, func(o Label) bool {
		return !still && slices.Contains(mark, o.Indicator) && l.covers(&o)
	})
	for i := range c.labels {
		switch o := &c.labels[i]; {
		case still && slices.Contains(mark, o.Indicator) && l.covers(o):
			o.To = c.now // it is said again
		case !still && slices.Contains(needsExpiredLimit, o.Indicator) && l.covers(o):
			o.Ambiguous = closedAfterwards
		}
	}
	if !still && l.clock != procedure.VisitClock {
		l.labelSince("lifted-overdue", l.state.Opened, l.pastUnits...)
	}
}

// covers reports whether a label is of a deed in which the limit ran out.
func (l overdueTimer) covers(o *Label) bool {
	return o.Case == l.id && !o.Control && passes(l.due, o.From, o.To)
}

// needsExpiredLimit are the indicators for which a limit must have run out, but that are not
// taken back when it had not.
var needsExpiredLimit = []string{"empty-step", "idle", "late-pass", "warning-ignored"}

// stormClosure is a closure in the file of a district.
func stormClosure(day calendar.Date) string {
	return `{date: "` + day.String() + `", title: Bão | Storm, basis: [Thông báo của Ủy ban nhân dân]}`
}
