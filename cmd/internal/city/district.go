package city

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// district is a district as the simulated people know it.
type district struct {
	city        *City
	name        string
	quiet       bool
	role        string          // see File
	setUp       func(*district) // see File
	disruptedAt time.Time       // zero if the district has no disruption
	successor   *district       // the ward that continues it after a union
	text        string          // the district file, as edited so far
	file        *organisation.File
	cal         *calendar.Calendar
	client      *engine.Client // the operator, within the district
	timeline    *organisation.Timeline
	units       []organisation.Unit
	vacancies   map[string][]calendar.Pause // by unit

	lastResultNumber int // the last that its book has given to a result
}

// refresh reads the calendar and the organisation from the engine.
func (d *district) refresh(ctx context.Context) error {
	rosters, err := signin.ReadOfficers(ctx, d.city.Engine, d.name)
	if err != nil {
		return err
	}
	d.client = d.city.Engine.Operator().InDistrict(d.name)
	d.timeline = rosters[d.name].Timeline
	d.units = d.timeline.Latest().Units()
	d.cal, err = d.client.Calendar(ctx, "")
	return err
}

func (c *City) findDistrict(name string) *district {
	for _, d := range c.districts {
		if d.name == name {
			return d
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

// officers returns the officers who have a role in a unit.
func (d *district) officers(unit, role string) (officers []string) {
	if u := d.unit(unit); u != nil {
		for _, o := range u.Officers {
			if o.HasRole(role) {
				officers = append(officers, o.ID)
			}
		}
	}
	return officers
}

// availableOfficers returns the officers with a role in a unit who are present or have a substitute.
func (d *district) availableOfficers(unit, role string) []string {
	return slices.DeleteFunc(d.officers(unit, role), func(officer string) bool {
		actor, _ := d.actorFor(officer, d.city.now)
		return actor == ""
	})
}

// actorFor returns who does an officer's work now, and on whose behalf. The actor is the officer, their substitute, or
// "" if both are away.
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

// leaveOf returns the leave that an officer is on, or nil.
func (d *district) leaveOf(officer string, now time.Time) *organisation.Leave {
	today := d.cal.DateOf(now)
	for i := range d.file.Leave {
		leave := &d.file.Leave[i]
		if leave.Officer == officer && leave.From <= today && today <= leave.To {
			return leave
		}
	}
	return nil
}

// absencesOf returns the periods of an officer's leave.
func (d *district) absencesOf(officer string) (periods []calendar.Pause) {
	for _, leave := range d.file.Leave {
		if leave.Officer == officer {
			periods = append(periods, calendar.Pause{From: d.cal.Midnight(leave.From), To: d.cal.Midnight(leave.To + 1)})
		}
	}
	return periods
}

// markVacant records that nobody works in a unit during a period.
func (d *district) markVacant(unit string, from, to time.Time) {
	if d.vacancies == nil {
		d.vacancies = map[string][]calendar.Pause{}
	}
	d.vacancies[unit] = append(d.vacancies[unit], calendar.Pause{From: from, To: to})
}

// isVacant reports whether nobody worked in a unit at an instant.
func (d *district) isVacant(unit string, at time.Time) bool {
	return slices.ContainsFunc(d.vacancies[unit], func(vacancy calendar.Pause) bool {
		return !at.Before(vacancy.From) && !at.After(vacancy.To)
	})
}

// dueAfterVacancy returns a due instant of a unit. If it falls in a vacancy, the unit gets back the time that it lost
// since an instant.
func (d *district) dueAfterVacancy(unit string, since, due time.Time) time.Time {
	for _, v := range d.vacancies[unit] {
		if v.From.Before(due) && !v.To.Before(due) {
			if later, err := d.addWorkingMinutes(v.To, d.workingMinutes(calendar.Later(v.From, since), due)); err == nil {
				return later
			}
		}
	}
	return due
}

// addWorkingMinutes adds at least one working minute to an instant.
func (d *district) addWorkingMinutes(from time.Time, minutes int) (time.Time, error) {
	at, _, err := d.cal.Due(calendar.Limit{N: int64(max(minutes, 1)), Unit: calendar.WorkingMinute}, from, nil)
	return at, err
}

// addWorkingDays adds working days to a date. The number may be negative.
func (d *district) addWorkingDays(date calendar.Date, days int) calendar.Date {
	step := calendar.Date(1)
	if days < 0 {
		step = -1
		days = -days
	}

	for days > 0 && d.cal.Covers(date) {
		date += step
		if isWorkingDay := len(d.cal.Hours(date)) > 0; isWorkingDay {
			days--
		}
	}
	return date
}

func (d *district) workingMinutes(from, to time.Time) int {
	return int(d.cal.Between(from, to) / time.Minute)
}

// newcomers are the officers who may be hired.
var newcomers = []organisation.Officer{
	{ID: "gia-bao", Person: organisation.Person{Name: "Trần Gia Bảo"}},
	{ID: "kim-chi", Person: organisation.Person{Name: "Lê Kim Chi"}},
	{ID: "minh-duc", Person: organisation.Person{Name: "Phạm Minh Đức"}},
	{ID: "ngoc-han", Person: organisation.Person{Name: "Vũ Ngọc Hân"}},
	{ID: "quang-huy", Person: organisation.Person{Name: "Đỗ Quang Huy"}},
	{ID: "thuy-linh", Person: organisation.Person{Name: "Bùi Thùy Linh"}},
	{ID: "tuan-kiet", Person: organisation.Person{Name: "Ngô Tuấn Kiệt"}},
	{ID: "yen-nhu", Person: organisation.Person{Name: "Hồ Yến Như"}},
}

// scheduleStaffChanges schedules one change a week: usually a leave, and every third week a replacement.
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

// grantLeave sends an officer on leave from tomorrow for up to 13 days, with a colleague of the same roles as
// substitute.
func (c *City) grantLeave(d *district) {
	candidates := c.possibleLeaves(d)
	if len(candidates) == 0 {
		return
	}

	leave := pick(c, candidates)
	leave.From = d.cal.DateOf(c.now) + 1
	leave.To = leave.From + calendar.Date(c.between(1, 12))

	item := fmt.Sprintf("{officer: %s, from: %q, to: %q, substitute: %s}",
		leave.Officer, leave.From, leave.To, leave.Substitute)
	d.file.Leave = append(d.file.Leave, leave)
	d.text = addListItem(d.text, "leave", item)
	c.err = c.reload(d)
}

// possibleLeaves returns a leave without dates for each officer who may go and each colleague who could substitute.
func (c *City) possibleLeaves(d *district) (leaves []organisation.Leave) {
	for i := range d.units {
		unit := &d.units[i]
		if len(unit.Officers) < 3 && c.reviewsItself(d, unit.ID) {
			continue // nobody would be left to review the other's work
		}

		for _, officer := range unit.Officers {
			for _, colleague := range unit.Officers {
				canSubstitute := officer.ID != colleague.ID && slices.Equal(officer.Roles, colleague.Roles)
				if canSubstitute && !d.hasLeavePlans(officer.ID) && !d.hasLeavePlans(colleague.ID) {
					leaves = append(leaves, organisation.Leave{Officer: officer.ID, Substitute: colleague.ID})
				}
			}
		}
	}
	return leaves
}

// reviewsItself reports whether a unit holds both a review step and a working step of one procedure.
func (c *City) reviewsItself(d *district, unit string) bool {
	return slices.ContainsFunc(d.file.Procedures, func(p organisation.Procedure) bool {
		var reviews, works bool
		for _, state := range c.models[p.Name].States {
			if !slices.Contains(d.timeline.Latest().BoundUnits(p.Name, state.Owner), unit) {
				continue
			}
			if isReview(state) {
				reviews = true
			} else {
				works = true
			}
		}
		return reviews && works
	})
}

// hasLeavePlans reports whether an officer appears in any leave, as the absentee or as the substitute.
func (d *district) hasLeavePlans(officer string) bool {
	return slices.ContainsFunc(d.file.Leave, func(leave organisation.Leave) bool {
		return leave.Officer == officer || leave.Substitute == officer
	})
}

// replaceOfficer replaces an officer with a newcomer who has the same roles, if one may leave and a newcomer is left.
// Any reassignment of the officer's cases is done by reload, whose error is left in c.err and stops the run.
func (c *City) replaceOfficer(d *district) {
	candidates := d.possibleLeavers()
	if len(candidates) == 0 {
		return
	}

	// A newcomer whose id is in the file already works in the district.
	i := slices.IndexFunc(newcomers, func(o organisation.Officer) bool { return !strings.Contains(d.text, o.ID+": ") })
	if i < 0 {
		return // the district has hired them all
	}
	newcomer := &newcomers[i]
	leaver := pick(c, candidates)

	// The file lists an officer either with roles only, or with a name and a login. The first character of the match
	// is a space or a brace, so that an id which merely ends like the leaver's is left alone.
	post := regexp.MustCompile(`[ {]` + leaver + `: (?:\[|\{name: [^,]+, login: [^,]+,)`)
	d.text = post.ReplaceAllStringFunc(d.text, func(match string) string {
		delimiter := match[:1]
		if strings.HasSuffix(match, "[") {
			return delimiter + newcomer.ID + ": ["
		}
		return delimiter + newcomer.ID + ": {name: " + newcomer.Name + ", login: " + newcomer.ID + ","
	})
	c.err = c.reload(d)
}

// possibleLeavers returns the officers who may be replaced: those in units of three or more who are not the head and
// appear in no leave.
func (d *district) possibleLeavers() (officers []string) {
	for i := range d.units {
		unit := &d.units[i]
		for _, officer := range unit.Officers {
			if len(unit.Officers) > 2 && officer.ID != unit.Head && !d.hasLeavePlans(officer.ID) {
				officers = append(officers, officer.ID)
			}
		}
	}
	return officers
}

// addListItem adds an item to a top-level list in a district file, creating the list if necessary.
func addListItem(text, list, item string) string {
	item = "  - " + item + "\n"
	if before, after, found := strings.Cut(text, "\n"+list+":\n"); found {
		return before + "\n" + list + ":\n" + item + after
	}
	return strings.Replace(text, "\nunits:\n", "\n"+list+":\n"+item+"units:\n", 1)
}

// reload loads the edited district file into the engine. Unless the district has a disruption, it then tries to
// reassign the cases whose officer has left.
func (c *City) reload(d *district) error {
	// The engine's clock may lag behind c.now, and the file must not take effect at that earlier time.
	if err := c.sweep(); err != nil {
		return err
	}

	file := source.File{Name: d.name + ".yaml", Text: []byte(d.text)}
	loaded, err := admin.For(c.Engine.Operator()).LoadDistricts(c.ctx, []source.File{file}, admin.LoadOptions{})
	if err != nil {
		return err
	}
	c.now = c.now.Add(time.Second) // the loaded file applies only to later instants
	if err := d.refresh(c.ctx); err != nil {
		return err
	}

	// handOverLeaversCase would label the unit's later work as ambiguous, but neglect after a disruption must still be
	// found. The scripts of the cases find new officers by themselves; see takeOn.
	if !d.disruptedAt.IsZero() {
		return nil
	}
	for _, moved := range loaded.Districts[0].Reorganised {
		if err := c.handOverLeaversCase(d, moved.Case, moved.To.Unit); err != nil {
			return err
		}
	}
	return nil
}

// handOverLeaversCase tries to reassign a case whose officer has left. It labels the possible side effects as
// ambiguous: the unit may now do quicker work first, and a case that could not be assigned may lie unclaimed.
func (c *City) handOverLeaversCase(d *district, id, unit string) error {
	// The label lasts until well after the end of the simulation, so that it overlaps any later finding about the unit.
	label := Label{
		District:  d.name,
		Indicator: "easy-first",
		Units:     []string{unit},
		From:      c.now,
		To:        Start.AddDate(0, 0, 7*c.Weeks+90),
		Ambiguous: "who had it left the service",
	}
	c.labels = append(c.labels, label)

	isAssigned, err := d.reassign(id, unit)
	if err != nil {
		return err
	}
	if !isAssigned {
		// It is not the unit's fault that no officer has the case, so this label names no unit. An ambiguous label
		// without units excuses a finding whomever that blames.
		label.Case = id
		label.Indicator = "idle"
		label.Units = nil
		c.labels = append(c.labels, label)
	}
	return nil
}

// reassign has the head of a unit assign a case to the last officer who can take it, and reports whether that worked.
func (d *district) reassign(id, unitID string) (bool, error) {
	c := d.city
	unit := d.unit(unitID)
	actor, onBehalfOf := d.actorFor(unit.Head, c.now)
	if actor == "" {
		return false, nil // the unit has no head, or nobody stands in for an absent one
	}

	// Units list their heads first, so going backwards leaves the head as the last resort. The engine decides who may
	// take the case, and a refusal only means that the next officer is tried.
	for _, officer := range slices.Backward(unit.Officers) {
		cmd := engine.Command{
			Event: engine.Assign, Actor: actor, For: onBehalfOf, At: c.now,
			Input: map[string]any{"officer": officer.ID},
		}
		_, refusal, err := c.send(func() (engine.Result, error) { return d.client.Do(c.ctx, id, cmd) })
		if err != nil {
			return false, err
		}
		if refusal == nil {
			return true, nil
		}
	}
	return false, nil
}
