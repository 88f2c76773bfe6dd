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
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
)

// district holds the simulation's own data about one district, including copies of its calendar and staff.
type district struct {
	city        *City
	name        string
	quiet       bool
	role        string          // what a special district tests, such as "flu"; otherwise ""
	setUp       func(*district) // if set, schedules the district's cases instead of random applications
	disruptedAt time.Time       // zero if the district has no disruption
	successor   *district       // the new ward into which this ward has been merged, or nil
	text        string          // the district's YAML file, as edited so far
	file        *organisation.File
	cal         *calendar.Calendar
	client      *engine.Client // acts as the operator, within this district
	timeline    *organisation.Timeline
	units       []organisation.Unit
	vacancies   map[string][]calendar.Pause // by unit

	lastResultNumber int // the last serial number given to a result, such as a permit
}

// refresh reloads the district's calendar, units and officers from the engine. Call it after the district's
// configuration has changed.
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

// unit returns the district's unit with the given ID, or nil if there is none.
func (d *district) unit(id string) *organisation.Unit {
	for i := range d.units {
		if d.units[i].ID == id {
			return &d.units[i]
		}
	}
	return nil
}

// officers returns the IDs of a unit's officers who have the given role, including officers on leave.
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

// availableOfficers returns the IDs of a unit's officers who have the given role and are available now. An officer on
// leave still counts if a substitute can act for them.
func (d *district) availableOfficers(unit, role string) []string {
	return slices.DeleteFunc(d.officers(unit, role), func(officer string) bool {
		actor, _ := d.actorFor(officer, d.city.now)
		return actor == ""
	})
}

// actorFor returns who does an officer's work at the given time. The results are:
//
//   - (officer, "") if the officer is present
//   - (substitute, officer) if the officer is on leave
//   - ("", officer) if the officer is on leave and no substitute is available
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

// leaveOf returns the officer's leave that covers the given time, or nil if the officer is not on leave.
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

// absencesOf returns all periods in which the officer is on leave, each from midnight to midnight.
func (d *district) absencesOf(officer string) (periods []calendar.Pause) {
	for _, leave := range d.file.Leave {
		if leave.Officer == officer {
			periods = append(periods, calendar.Pause{From: d.cal.Midnight(leave.From), To: d.cal.Midnight(leave.To + 1)})
		}
	}
	return periods
}

// markVacant records that nobody works in a unit during a period, so that the simulation does not label that time as
// neglect by the unit.
func (d *district) markVacant(unit string, from, to time.Time) {
	if d.vacancies == nil {
		d.vacancies = map[string][]calendar.Pause{}
	}
	d.vacancies[unit] = append(d.vacancies[unit], calendar.Pause{From: from, To: to})
}

// isVacant reports whether markVacant has recorded that nobody worked in the unit at the given time.
func (d *district) isVacant(unit string, at time.Time) bool {
	return slices.ContainsFunc(d.vacancies[unit], func(vacancy calendar.Pause) bool {
		return !at.Before(vacancy.From) && !at.After(vacancy.To)
	})
}

// dueAfterVacancy postpones a due time by the working time that the unit has lost to vacancies since the given time. A
// vacancy is a period in which nobody worked in the unit. One that begins after the due time does not count.
func (d *district) dueAfterVacancy(unit string, since, due time.Time) time.Time {
	for _, v := range d.vacancies[unit] {
		if v.From.Before(due) && v.To.After(since) {
			lost := d.workingMinutes(calendar.Later(v.From, since), v.To)
			if later, err := d.addWorkingMinutes(due, lost); err == nil {
				due = later
			}
		}
	}
	return due
}

// addWorkingMinutes returns the time that is the given number of working minutes later in the district's calendar. It
// always adds at least one minute. It returns an error if the result is outside the calendar's range.
func (d *district) addWorkingMinutes(from time.Time, minutes int) (time.Time, error) {
	at, _, err := d.cal.Due(calendar.Limit{N: int64(max(minutes, 1)), Unit: calendar.WorkingMinute}, from, nil)
	return at, err
}

// addWorkingDays returns the date that is the given number of working days later, or earlier if the number is negative.
// It stops counting when it leaves the calendar's range.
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

// newcomers lists the invented officers whom a district hires to replace officers who leave.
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

// scheduleStaffChanges schedules one change to the district's staff on each Monday morning after the first week.
// Usually an officer is granted leave. Every third week, an officer is replaced instead.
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

// grantLeave sends a random officer of the district on leave for 2 to 13 days, starting tomorrow. A colleague with the
// same roles becomes the substitute. grantLeave does nothing if no officer can be spared. Any error is stored in c.err.
func (c *City) grantLeave(d *district) {
	candidates := c.possibleLeaves(d)
	if len(candidates) == 0 {
		return
	}

	leave := c.pick(candidates)
	leave.From = d.cal.DateOf(c.now) + 1
	leave.To = leave.From + calendar.Date(c.between(1, 12))

	item := fmt.Sprintf("{officer: %s, from: %q, to: %q, substitute: %s}",
		leave.Officer, leave.From, leave.To, leave.Substitute)
	d.file.Leave = append(d.file.Leave, leave)
	d.text = addListItem(d.text, "leave", item)
	c.err = c.reload(d)
}

// possibleLeaves returns every pair of an officer who could go on leave and a colleague who could substitute. Both must
// be in the same unit, have the same roles, and have no part in another leave. The dates of the returned leaves are not
// set.
func (c *City) possibleLeaves(d *district) (leaves []organisation.Leave) {
	for i := range d.units {
		unit := &d.units[i]
		if len(unit.Officers) < 3 && c.reviewsItself(d, unit.ID) {
			continue // the one remaining officer could not both do the work and review it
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

// reviewsItself reports whether a unit is responsible both for doing work and for reviewing work in the same procedure.
// Such a unit needs two officers present, because an officer may not review their own work.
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

// hasLeavePlans reports whether an officer is named in any past or future leave, either as the absent officer or as the
// substitute.
func (d *district) hasLeavePlans(officer string) bool {
	return slices.ContainsFunc(d.file.Leave, func(leave organisation.Leave) bool {
		return leave.Officer == officer || leave.Substitute == officer
	})
}

// replaceOfficer simulates staff turnover: a random officer leaves the district, and a newcomer takes over the
// officer's roles. It does nothing if no officer can leave, or if all newcomers have been hired. Any error is stored in
// c.err.
func (c *City) replaceOfficer(d *district) {
	candidates := d.possibleLeavers()
	if len(candidates) == 0 {
		return
	}

	// Skip the newcomers who are already in the district's file.
	i := slices.IndexFunc(newcomers, func(o organisation.Officer) bool { return !strings.Contains(d.text, o.ID+": ") })
	if i < 0 {
		return // the district has hired them all
	}
	newcomer := &newcomers[i]
	leaver := c.pick(candidates)

	// The file lists an officer either with roles only, or with a name and a login. Match the space or brace before the
	// ID too, so that a longer ID with the same ending is left alone.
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

// possibleLeavers returns the officers whom the simulation may replace with a newcomer. Such an officer is in a unit of
// three or more, is not its head, and is not named in any leave.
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

// addListItem inserts an item at the start of a top-level list, such as "leave", in a district's YAML file. It creates
// the list if necessary, and returns the edited file.
func addListItem(text, list, item string) string {
	item = "  - " + item + "\n"
	if before, after, found := strings.Cut(text, "\n"+list+":\n"); found {
		return before + "\n" + list + ":\n" + item + after
	}
	return strings.Replace(text, "\nunits:\n", "\n"+list+":\n"+item+"units:\n", 1)
}

// reload loads the district's edited YAML file (d.text) into the engine, and advances simulated time by one second so
// that the changes apply. It then tries to reassign the cases of officers who have left, unless a disruption such as a
// merger is being simulated in the district.
func (c *City) reload(d *district) error {
	// Advance the engine's clock to c.now first, or the file would take effect at an earlier time.
	if err := c.sweep(); err != nil {
		return err
	}

	file := source.File{Name: d.name + ".yaml", Text: []byte(d.text)}
	loaded, err := admin.For(c.Engine.Operator()).LoadDistricts(c.ctx, []source.File{file}, admin.LoadOptions{})
	if err != nil {
		return err
	}
	c.now = c.now.Add(time.Second) // the loaded file applies only to later times
	if err := d.refresh(c.ctx); err != nil {
		return err
	}

	// After a disruption, neglected cases must still be detected. So skip handOverLeaversCase, which makes some later
	// findings about the unit optional. Each case's script finds a new officer instead; see takeOn.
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

// handOverLeaversCase tries to reassign a case whose officer has left the district.
//
// The departure can look like misconduct: the unit may seem to do easy cases first, and the case may lie idle. The
// function therefore adds labels that are marked Ambiguous, meaning that the engine may report these findings but need
// not.
func (c *City) handOverLeaversCase(d *district, id, unit string) error {
	// Make the label last until well after the end of the simulation, so that it overlaps any later finding about the
	// unit.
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
		// Clear Units, so that an "idle" finding for this case is tolerated whichever unit it blames.
		label.Case = id
		label.Indicator = "idle"
		label.Units = nil
		c.labels = append(c.labels, label)
	}
	return nil
}

// reassign has the head of a unit assign a case to one of the unit's officers, and reports whether that succeeded. It
// tries each officer in turn until the engine accepts one.
func (d *district) reassign(id, unitID string) (bool, error) {
	c := d.city
	unit := d.unit(unitID)
	actor, onBehalfOf := d.actorFor(unit.Head, c.now)
	if actor == "" {
		return false, nil // the unit has no head, or the head is away without a substitute
	}

	// Units list their heads first, so go backwards to make the head the last resort.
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
