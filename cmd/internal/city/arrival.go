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

// place is a procedure in a district.
type place struct {
	*district
	*book
}

// arrivals plans what is filed in a district, day by day.
func (c *City) arrivals(d *district) {
	var menu []place // each procedure as often as it is filed
	for _, p := range d.file.Procedures {
		b := c.books[p.Name]
		for n := b.frequency(); b.opened() && n > 0; n-- {
			menu = append(menu, place{d, b})
		}
	}
	if d.quiet || len(menu) == 0 {
		return
	}
	rush := c.between(0, c.Weeks-1) // a week in which twice as much comes
	for day := range 7 * c.Weeks {
		midnight := c.From.AddDate(0, 0, day)
		many := c.between(0, 1)
		if d.open(midnight, midnight.AddDate(0, 0, 1)) > 0 {
			many = c.between(c.Daily-1, c.Daily+1)
		}
		if day/7 == rush {
			many *= 2
		}
		for range many {
			if at, script, ok := c.cast(); ok {
				c.arrival(at, midnight, script)
			} else {
				c.arrival(one(c, menu), midnight, usual)
			}
		}
	}
}

// cast draws what somebody is to do in the next case, and where it can be done;
// false when all is to be as usual.
func (c *City) cast() (at place, script func(*life), ok bool) {
	if !c.chance(c.Rate + max(c.Rate, c.ControlRate)) {
		return at, nil, false
	}
	k, places := c.draw()
	if len(places) == 0 {
		return at, nil, false
	}
	return one(c, places), c.play(k), true
}

// arrival plans one filing on a day: at a desk in office hours, or online at any
// hour.
func (c *City) arrival(at place, midnight time.Time, script func(*life)) {
	seconds := time.Duration(c.between(0, 59)) * time.Second
	minutes := at.open(midnight, midnight.AddDate(0, 0, 1))
	if slices.Contains(at.Open.By, procedure.ByApplicant) && (minutes == 0 || c.chance(45)) {
		hour := midnight.Add(time.Duration(c.between(6*60, 23*60))*time.Minute + seconds)
		c.plan(hour, func() { c.file(at, engine.Applicant, filing{applicant: c.applicant()}, script) })
		return
	}
	if desks := at.desks(); minutes > 45 && len(desks) > 0 {
		hour, err := at.later(midnight, c.between(5, minutes-30))
		if err != nil {
			return // outside the calendar nobody works
		}
		officer := one(c, desks)
		c.plan(hour.Add(seconds), func() { c.file(at, officer, filing{applicant: c.applicant()}, script) })
	}
}

// desks are the officers who may open a case of a procedure.
func (at place) desks() (officers []string) {
	for _, role := range at.Open.By {
		for _, unit := range at.bound[at.Name][role] {
			officers = append(officers, at.holding(unit, role)...)
		}
	}
	return officers
}

// filing is who applies, which case theirs follows, if any, and what they say of it.
type filing struct {
	applicant, follows string
	values             map[string]string
}

// file opens a case, trying until what is filed is in order, and begins its life.
func (c *City) file(at place, actor string, f filing, script func(*life)) {
	f, script = c.dated(at, actor, f, script)
	o := engine.Opening{
		Procedure: at.Name, Applicant: f.applicant, Follows: f.follows,
		Command: engine.Command{District: at.district.name, Actor: actor, At: c.now},
	}
	for range tries {
		c.fill(&o.Command, at, at.Open, at.target(at.Open, ""))
		maps.Copy(o.Values, f.values)
		if c.Contact {
			for _, n := range at.Open.Contact {
				o.Values[n.Name] = c.contact(n.Name)
			}
		}
		answer, refusal, err := c.attempt(&o.Command, at, at.Open, func() (engine.Answer, error) { return c.Engine.OpenCase(c.ctx, o) })
		if err != nil {
			c.err = err
			return
		}
		if refusal == nil {
			c.tell(&life{place: at, id: answer.Case, online: actor == engine.Applicant, applicant: f.applicant}, script)
			return
		}
	}
}

// misdating is what a desk does that writes another date of receipt than today's: one
// that lies some working days this way.
type misdating struct {
	indicator string
	way       int
}

var misdatings = []misdating{{"backdated-receipt", -1}, {"postdated-receipt", 1}}

// receivedOn is the field in which a desk writes when a dossier came, "" for none.
func (c *City) receivedOn() string { return c.parameter("backdated-receipt", "field") }

// dated has a desk write when the dossier came that it enters: mostly today. Some days
// off is a deed. One day off is its honest twin: the papers came as the desk closed, or
// after the cut-off. Either is noted as the case begins.
func (c *City) dated(at place, actor string, f filing, script func(*life)) (filing, func(*life)) {
	writes := slices.ContainsFunc(at.Open.Needs, func(n procedure.Need) bool { return n.Name == c.receivedOn() })
	if !writes || actor == engine.Applicant || f.follows != "" {
		return f, script
	}
	m, days := c.misdate()
	if days == 0 {
		return f, script
	}
	values := map[string]string{c.receivedOn(): at.workingDay(at.cal.DateOf(c.now), m.way*days).String()}
	maps.Copy(values, f.values)
	f.values = values
	return f, func(x *life) {
		if days == 1 {
			x.label(Label{Indicator: m.indicator, From: x.seen.Opened, Control: true})
		} else {
			x.did(m.indicator, x.seen.Opened, x.seen.Holder.Unit)
		}
		script(x)
	}
}

// misdate draws how many working days off a desk writes now. Its luck is its own: what
// it writes changes nobody else's story.
func (c *City) misdate() (m misdating, days int) {
	luck := rand.New(rand.NewPCG(c.Seed, uint64(c.now.UnixNano())))
	m = misdatings[luck.IntN(len(misdatings))]
	cases := 500 // there are other deeds to be done
	if c.Only == m.indicator {
		cases = 100
	}
	switch chance := luck.IntN(cases); {
	case c.Only != "" && c.Only != m.indicator:
	case chance < c.Rate:
		return m, 3 + luck.IntN(3)
	case chance < c.Rate+max(c.Rate, c.ControlRate):
		return m, 1
	}
	return m, 0
}

// workingDay is the one so many working days after a date; before it, if negative.
func (d *district) workingDay(date calendar.Date, days int) calendar.Date {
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

// tries is how often somebody tries to get one thing through.
const tries = 4

// fill gives a command what a move needs, and names units where several are
// bound.
func (c *City) fill(cmd *engine.Command, at place, mv *procedure.Move, to string) {
	cmd.Values, cmd.Documents = map[string]string{}, map[string]string{}
	cmd.Lacks, cmd.Unit, cmd.ChildUnits = nil, "", map[string]string{}
	for _, n := range mv.Needs {
		if !n.Optional || n.Name == procedure.NeedReason || n.Name == c.receivedOn() || c.chance(50) {
			c.bring(cmd, at, n.Name)
		}
	}
	if to == "" {
		return
	}
	s := at.State(to)
	if units := at.bound[at.Name][s.Owner]; len(units) > 1 && c.chance(30) {
		cmd.Unit = one(c, units)
	}
	for _, child := range s.Opens {
		if units := at.bound[at.Name][child.At]; child.At != "" && len(units) > 1 {
			cmd.ChildUnits[child.Name] = one(c, units)
		}
	}
}

// bring adds one thing to a command: papers, a reason, a fact.
func (c *City) bring(cmd *engine.Command, at place, name string) {
	switch f := at.Field(name); {
	case name == c.receivedOn(): // today, as the engine sees it
		cmd.Values[name] = at.cal.DateOf(c.now).String()
	case name == procedure.NeedLacks:
		if len(at.Documents) > 0 {
			cmd.Lacks = []string{one(c, at.Documents).Name}
		}
	case name == procedure.NeedReason:
		cmd.Values[name] = one(c, reasons)
	case f != nil:
		cmd.Values[name] = c.fact(f, at.district)
	case at.Document(name) != nil:
		cmd.Documents[name] = c.paper(name + " " + strconv.FormatUint(c.rng.Uint64(), 36))
	}
}

// paper is the id of a paper that says something.
func (c *City) paper(says string) string {
	p, err := c.Engine.Receive(c.ctx, strings.NewReader(says))
	if err != nil {
		c.err = errors.Join(c.err, err)
	}
	return p.ID
}

// fact makes up a fact of the right type.
func (c *City) fact(f *procedure.Field, d *district) string {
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
		return one(c, f.Values)
	}
	if f.Personal {
		return c.person()
	}
	return one(c, d.units).Title.VI
}

// attempt sends a command, and once more when the engine says what is missing
// or which unit to name.
func (c *City) attempt(cmd *engine.Command, at place, mv *procedure.Move, send func() (engine.Answer, error)) (engine.Answer, *casefile.Refusal, error) {
	answer, refusal, err := c.put(send)
	for range tries {
		if refusal == nil || err != nil || !c.mend(cmd, at, mv, refusal) {
			break
		}
		answer, refusal, err = c.put(send)
	}
	return answer, refusal, err
}

// mend changes a command as its refusal asks, and reports whether it could.
func (c *City) mend(cmd *engine.Command, at place, mv *procedure.Move, r *casefile.Refusal) bool {
	switch {
	case r.Code == casefile.CodeNeeds:
		before := len(cmd.Values) + len(cmd.Documents) + len(cmd.Lacks)
		for _, name := range r.Names {
			c.bring(cmd, at, name)
		}
		return len(cmd.Values)+len(cmd.Documents)+len(cmd.Lacks) > before
	case r.Code == casefile.CodeNameTheUnit && cmd.Unit == "" && len(r.Names) > 0:
		cmd.Unit = one(c, r.Names)
		return true
	case r.Code == casefile.CodeNameTheUnit && (cmd.Unit != "" || len(cmd.ChildUnits) > 0):
		cmd.Unit, cmd.ChildUnits = "", nil
		return true
	case r.Code == casefile.CodeGuard && slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return at.Field(n.Name) != nil }) && c.chance(80):
		for _, n := range mv.Needs { // said otherwise, it may pass
			if f := at.Field(n.Name); f != nil && cmd.Values[n.Name] != "" {
				for before := cmd.Values[n.Name]; cmd.Values[n.Name] == before && (len(f.Values) > 1 || f.Type == procedure.Boolean); {
					c.bring(cmd, at, n.Name)
				}
			}
		}
		return true
	}
	return false
}
