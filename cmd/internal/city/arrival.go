package city

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// site is a procedure in a district.
type site struct {
	*district
	*model
}

// unitsOf returns the units that are bound to a role.
func (at site) unitsOf(role string) []string { return at.bound[at.Name][role] }

// scheduleArrivals plans what is filed in a district, day by day.
func (c *City) scheduleArrivals(d *district) {
	var menu []site // each procedure as often as it is filed
	for _, p := range d.file.Procedures {
		m := c.models[p.Name]
		for n := m.frequency(); m.isTopLevel() && n > 0; n-- {
			menu = append(menu, site{d, m})
		}
	}
	if d.quiet || len(menu) == 0 {
		return
	}
	rush := c.between(0, c.Weeks-1) // a week in which twice as much comes
	for day := range 7 * c.Weeks {
		midnight := Start.AddDate(0, 0, day)
		many := c.between(0, 1)
		if d.workingMinutes(midnight, midnight.AddDate(0, 0, 1)) > 0 {
			many = c.between(c.Daily-1, c.Daily+1)
		}
		if day/7 == rush {
			many *= 2
		}
		for range many {
			if at, script, ok := c.drawScript(); ok {
				c.scheduleArrival(at, midnight, script)
			} else {
				c.scheduleArrival(pick(c, menu), midnight, routine)
			}
		}
	}
}

// drawScript draws what somebody is to do in the next case, and where it can be done;
// false when all is to be as usual.
func (c *City) drawScript() (at site, script func(*process), ok bool) {
	if !c.chance(c.Rate + max(c.Rate, c.ControlRate)) {
		return at, nil, false
	}
	k, places := c.draw()
	if len(places) == 0 {
		return at, nil, false
	}
	return pick(c, places), c.scriptFor(k), true
}

// scheduleArrival plans one filing on a day: at a desk in office hours, or online at any
// hour.
func (c *City) scheduleArrival(at site, midnight time.Time, script func(*process)) {
	seconds := time.Duration(c.between(0, 59)) * time.Second
	minutes := at.workingMinutes(midnight, midnight.AddDate(0, 0, 1))
	if slices.Contains(at.Open.By, procedure.ByApplicant) && (minutes == 0 || c.chance(45)) {
		hour := midnight.Add(time.Duration(c.between(6*60, 23*60))*time.Minute + seconds)
		c.schedule(hour, func() { c.openCase(at, engine.Applicant, application{applicant: c.newApplicant()}, script) })
		return
	}
	if desks := at.receptionists(); minutes > 45 && len(desks) > 0 {
		hour, err := at.addWorkingMinutes(midnight, c.between(5, minutes-30))
		if err != nil {
			return // outside the calendar nobody works
		}
		officer := pick(c, desks)
		c.schedule(hour.Add(seconds), func() { c.openCase(at, officer, application{applicant: c.newApplicant()}, script) })
	}
}

// receptionists are the officers who may open a case of a procedure.
func (at site) receptionists() (officers []string) {
	for _, role := range at.Open.By {
		for _, unit := range at.unitsOf(role) {
			officers = append(officers, at.availableOfficers(unit, role)...)
		}
	}
	return officers
}

// application is who applies, which case theirs follows, if any, and what they say of it.
type application struct {
	applicant, follows string
	values             map[string]string
}

// openCase opens a case, trying until what is filed is in order, and begins its life.
func (c *City) openCase(at site, actor string, f application, script func(*process)) {
	f, script = c.withReceiptDate(at, actor, f, script)
	o := engine.Opening{
		Procedure: at.Name, Applicant: f.applicant, Follows: f.follows,
		Command: engine.Command{District: at.district.name, Actor: actor, At: c.now},
	}
	for range maxAttempts {
		c.fillCommand(&o.Command, at, at.Open, at.target(at.Open, ""))
		maps.Copy(o.Values, f.values)
		if c.Contact {
			for _, n := range at.Open.Contact {
				o.Values[n.Name] = c.contact(n.Name)
			}
		}
		answer, refusal, err := c.sendWithRepairs(&o.Command, at, at.Open, func() (engine.Answer, error) { return c.Engine.OpenCase(c.ctx, o) })
		if err != nil {
			c.err = err
			return
		}
		if refusal == nil {
			c.spawn(&process{site: at, id: answer.Case, online: actor == engine.Applicant, applicant: f.applicant}, script)
			return
		}
	}
}

// misdating is what a desk does that writes another date of receipt than today's: one
// that lies some working days this way.
type misdating struct {
	indicator string
	direction int
}

var misdatings = []misdating{{"backdated-receipt", -1}, {"postdated-receipt", 1}}

// receiptField is the field in which a desk writes when a dossier came, "" for none.
func (c *City) receiptField() string { return c.parameter("backdated-receipt", "field") }

// withReceiptDate has a desk write when the dossier came that it enters: mostly today. Some days
// off is a deed. One day off is its honest twin: the papers came as the desk closed, or
// after the cut-off. Either is noted as the case begins.
func (c *City) withReceiptDate(at site, actor string, f application, script func(*process)) (application, func(*process)) {
	writes := slices.ContainsFunc(at.Open.Needs, func(n procedure.Need) bool { return n.Name == c.receiptField() })
	if !writes || actor == engine.Applicant || f.follows != "" {
		return f, script
	}
	m, days := c.drawMisdating()
	if days == 0 {
		return f, script
	}
	values := map[string]string{c.receiptField(): at.addWorkingDays(at.cal.DateOf(c.now), m.direction*days).String()}
	maps.Copy(values, f.values)
	f.values = values
	return f, func(p *process) {
		if days == 1 {
			p.label(Label{Indicator: m.indicator, From: p.state.Opened, Control: true})
		} else {
			p.labelSince(m.indicator, p.state.Opened, p.state.Holder.Unit)
		}
		script(p)
	}
}

// drawMisdating draws how many working days off a desk writes now. Its luck is its own: what
// it writes changes nobody else's story.
func (c *City) drawMisdating() (m misdating, days int) {
	rng := rand.New(rand.NewPCG(c.Seed, uint64(c.now.UnixNano())))
	m = misdatings[rng.IntN(len(misdatings))]
	cases := 500 // there are other deeds to be done
	if c.Only == m.indicator {
		cases = 100
	}
	switch chance := rng.IntN(cases); {
	case c.Only != "" && c.Only != m.indicator:
	case chance < c.Rate:
		return m, 3 + rng.IntN(3)
	case chance < c.Rate+max(c.Rate, c.ControlRate):
		return m, 1
	}
	return m, 0
}

// addWorkingDays is the one so many working days after a date; before it, if negative.
func (d *district) addWorkingDays(date calendar.Date, days int) calendar.Date {
	step := calendar.Date(1)
	if days < 0 {
		step, days = -1, -days
	}
	for days > 0 && d.cal.Covers(date) {
		if date += step; len(d.cal.Hours(date)) > 0 {
			days--
		}
	}
	return date
}

// maxAttempts is how often somebody tries to get one thing through.
const maxAttempts = 4

// fillCommand gives a command what a move needs, and names units where several are
// bound.
func (c *City) fillCommand(cmd *engine.Command, at site, mv *procedure.Move, to string) {
	cmd.Values, cmd.Documents = map[string]string{}, map[string]string{}
	cmd.Lacks, cmd.Unit, cmd.ChildUnits = nil, "", map[string]string{}
	for _, n := range mv.Needs {
		if !n.Optional || n.Name == procedure.NeedReason || n.Name == c.receiptField() || c.chance(50) {
			c.addInput(cmd, at, n.Name)
		}
	}
	if to == "" {
		return
	}
	s := at.State(to)
	if units := at.unitsOf(s.Owner); len(units) > 1 && c.chance(30) {
		cmd.Unit = pick(c, units)
	}
	for _, child := range s.Opens {
		if units := at.unitsOf(child.At); child.At != "" && len(units) > 1 {
			cmd.ChildUnits[child.Name] = pick(c, units)
		}
	}
}

// addInput adds one thing to a command: papers, a reason, a fact.
func (c *City) addInput(cmd *engine.Command, at site, name string) {
	switch f := at.Field(name); {
	case name == c.receiptField(): // today, as the engine sees it
		cmd.Values[name] = at.cal.DateOf(c.now).String()
	case name == procedure.NeedLacks:
		if len(at.Documents) > 0 {
			cmd.Lacks = []string{pick(c, at.Documents).Name}
		}
	case name == procedure.NeedReason:
		cmd.Values[name] = pick(c, reasons)
	case f != nil:
		cmd.Values[name] = c.randomValue(f, at.district)
	case at.Document(name) != nil:
		cmd.Documents[name] = c.newPaper(name + " " + strconv.FormatUint(c.rng.Uint64(), 36))
	}
}

// newPaper is the id of a paper that says something.
func (c *City) newPaper(says string) string {
	p, err := c.Engine.Receive(c.ctx, strings.NewReader(says))
	if err != nil {
		c.err = errors.Join(c.err, err)
	}
	return p.ID
}

// randomValue makes up a fact of the right type.
func (c *City) randomValue(f *procedure.Field, d *district) string {
	ahead := c.now.AddDate(0, 0, c.between(8, 40)).Add(time.Duration(d.cal.Offset()) * time.Minute)
	switch f.Type {
	case procedure.Integer:
		return strconv.Itoa(c.between(1, 1+c.between(0, 8)))
	case procedure.Money:
		return strconv.Itoa(1_000_000 * c.between(1, 500))
	case procedure.Boolean:
		return strconv.FormatBool(c.chance(40))
	case procedure.Date:
		return ahead.Format(time.DateOnly)
	case procedure.Instant:
		return ahead.Format(time.DateOnly) + "T09:00"
	case procedure.Enum:
		if c.chance(80) {
			return f.Values[0]
		}
		return pick(c, f.Values)
	}
	if f.Personal {
		return c.randomName()
	}
	return pick(c, d.units).Title.VI
}

// sendWithRepairs sends a command, and once more when the engine says what is missing
// or which unit to name.
func (c *City) sendWithRepairs(cmd *engine.Command, at site, mv *procedure.Move, send func() (engine.Answer, error)) (engine.Answer, *casefile.Refusal, error) {
	answer, refusal, err := c.send(send)
	for range maxAttempts {
		if refusal == nil || err != nil || !c.repair(cmd, at, mv, refusal) {
			break
		}
		answer, refusal, err = c.send(send)
	}
	return answer, refusal, err
}

// repair changes a command as its refusal asks, and reports whether it could.
func (c *City) repair(cmd *engine.Command, at site, mv *procedure.Move, r *casefile.Refusal) bool {
	switch {
	case r.Code == casefile.CodeNeeds:
		before := len(cmd.Values) + len(cmd.Documents) + len(cmd.Lacks)
		for _, name := range r.Names {
			c.addInput(cmd, at, name)
		}
		return len(cmd.Values)+len(cmd.Documents)+len(cmd.Lacks) > before
	case r.Code == casefile.CodeNameTheUnit && cmd.Unit == "" && len(r.Names) > 0:
		cmd.Unit = pick(c, r.Names)
		return true
	case r.Code == casefile.CodeNameTheUnit && (cmd.Unit != "" || len(cmd.ChildUnits) > 0):
		cmd.Unit, cmd.ChildUnits = "", nil
		return true
	case r.Code == casefile.CodeGuard && slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return at.Field(n.Name) != nil }) && c.chance(80):
		for _, n := range mv.Needs { // said otherwise, it may pass
			if f := at.Field(n.Name); f != nil && cmd.Values[n.Name] != "" {
				for before := cmd.Values[n.Name]; cmd.Values[n.Name] == before && (len(f.Values) > 1 || f.Type == procedure.Boolean); {
					c.addInput(cmd, at, n.Name)
				}
			}
		}
		return true
	}
	return false
}
