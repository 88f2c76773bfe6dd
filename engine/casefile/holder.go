package casefile

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Actors that are not officers. An officer of such an id cannot act.
const (
	// Engine acts when something falls due by itself.
	Engine = ""
	// Applicant is the applicant of the case or their representative.
	Applicant = "applicant"
	// Parent is the parent case.
	Parent = "parent"
)

// Holder is who holds a case: a unit in a role, and one of its officers once
// the case is claimed. Division and Level are the unit's at the instant of the
// entry that bears the holder. The zero Holder is nobody: the case has ended.
type Holder struct {
	Unit     string
	Division string
	Level    string
	Role     string
	Officer  string
}

// BackAtWork is when an officer who is away at an instant is at work again, by their
// leave and the calendar; zero when they are there.
func BackAtWork(org *organisation.View, cal *calendar.Calendar, officer string, now time.Time) (back time.Time) {
	for until := org.AwayUntil(officer, now); !until.IsZero(); until = org.AwayUntil(officer, back) {
		back = cal.NextOpen(until.Add(calendar.Tick)).Truncate(time.Minute)
	}
	return back
}

// IsZero reports whether nobody holds the case.
func (h Holder) IsZero() bool { return h == Holder{} }

// look reads the organisation as of an instant.
func (d *decider) look(at time.Time) { d.view = d.org.At(at) }

// placed is the holder with the unit's division and level as they are now.
func (d *decider) placed(h Holder) Holder {
	if u := d.view.Unit(h.Unit); u != nil {
		h.Division, h.Level = u.Division, u.Level
	}
	return h
}

// assignHolder finds who holds the case in the planned state: the only unit bound to
// the owner role; else the one named; else the one that last held the case in
// this role; else, where nobody is there to name one, the first bound.
func (d *decider) assignHolder(named string) error {
	to := d.plan.to
	if to.Final() {
		d.plan.holder = Holder{}
		if named != "" {
			return d.refuse(CodeNameTheUnit, wordsNoUnit)
		}
		return nil
	}
	bound := d.view.BoundUnits(d.m.Name, to.Owner)
	if named = d.view.CurrentUnit(named); d.plan.auto && !slices.Contains(bound, named) {
		named = "" // who ordered the case knew another place
	}
	unit, err := d.pick(bound, named, d.view.CurrentUnit(d.c.memory.desk(to.Owner)), to.Owner)
	if err != nil {
		return err
	}
	d.plan.holder = d.placed(Holder{Unit: unit, Role: to.Owner})
	return nil
}

// pick chooses among the units bound to a role.
func (d *decider) pick(bound []string, named, last, role string) (string, error) {
	title := d.m.Role(role).Title
	switch {
	case len(bound) == 0:
		return "", d.refuse(CodeNameTheUnit, wordsUnbound(title))
	case named != "" && !slices.Contains(bound, named):
		return "", d.refuse(CodeNameTheUnit, wordsNotBound(d.office(named), title), bound...)
	case len(bound) == 1:
		return bound[0], nil
	case named != "":
		return named, nil
	case last != "" && slices.Contains(bound, last):
		return last, nil
	case d.plan.auto:
		return bound[0], nil
	}
	return "", d.refuse(CodeNameTheUnit, wordsNameOne(title), bound...)
}

// desk is the unit that last held the case in a role, "" for none.
func (m *memory) desk(role string) string {
	for i := range m.desks {
		if m.desks[i].role == role {
			return m.desks[i].unit
		}
	}
	return ""
}

// police refuses the return that the loop policy does not allow. The first
// refusal of a pair in a visit is to be recorded.
func (d *decider) police() error {
	policy := d.m.LoopPolicy
	if policy == nil {
		return nil
	}
	h := d.handover(d.plan.holder.Unit, d.plan.branch.SendsBack)
	if h.ReturnNumber <= policy.AtMost {
		return nil
	}
	p := pairOf(h.From, h.To)
	if !slices.ContainsFunc(d.c.memory.policy, func(o pair) bool { return o.of(d.view) == p }) {
		d.plan.refused = h
	}
	return d.refuse(CodeLoopPolicy, policy.Refuse, p.a, p.b)
}

// cite makes the draft, which has no more yet than what the command brought,
// the record of a refusal by the loop policy, with the returns it counts.
func (d *decider) cite(e *Entry) error {
	e.Kind, e.Handover = RefusedByPolicy, d.plan.refused
	p := pairOf(e.Handover.From, e.Handover.To)
	for i := range d.c.memory.backs {
		if d.c.memory.backs[i].pair.of(d.view) == p {
			e.Cites = append(e.Cites, d.c.memory.backs[i].seq)
		}
	}
	return d.commit(e)
}

// order orders the children of the planned state whose guards are true.
func (d *decider) order(e *Entry, to *procedure.State) error {
	for _, u := range d.plan.units {
		if !slices.ContainsFunc(to.Opens, func(c procedure.Child) bool { return c.Name == u.Child }) {
			return d.refuse(CodeNameTheUnit, wordsNoUnit)
		}
	}
	for i := range to.Opens {
		ch := &to.Opens[i]
		ok, err := d.holds(ch.When)
		if err != nil {
			return d.guarded(d.plan.move, err)
		}
		if !ok {
			continue
		}
		o := ChildRequest{
			ID: childID(d.c.ID, ch.Name, d.c.Visits+1), Name: ch.Name, Procedure: ch.Procedure, District: d.c.District,
		}
		if ch.At != "" {
			bound := d.view.BoundUnits(d.m.Name, ch.At)
			unit, err := d.pick(bound, d.unitOf(ch.Name), "", ch.At)
			if err != nil {
				return err
			}
			if district, own, ok := strings.Cut(unit, ":"); ok {
				o.District, o.InOtherDistrict, unit = district, true, own
			}
			o.Unit = unit
		}
		d.handDown(&o, ch)
		e.ChildRequests = append(e.ChildRequests, o)
	}
	return nil
}

// unitOf is the unit named for a child.
func (d *decider) unitOf(child string) string {
	for _, u := range d.plan.units {
		if u.Child == child {
			return u.Unit
		}
	}
	return ""
}

// handDown gives an order the data and documents that the child starts with.
func (d *decider) handDown(o *ChildRequest, ch *procedure.Child) {
	for _, p := range ch.With {
		if k := d.facts.datum(p.From); k != nil {
			k := *k
			k.Name = p.To
			o.Data = append(o.Data, k)
			continue
		}
		if k := d.facts.document(p.From); k != nil {
			o.Documents = append(o.Documents, Document{p.To, k.Commitment})
		}
	}
}

// tell lists the open children, to be told of the end.
func (d *decider) tell(e *Entry) {
	for i := range d.c.Children {
		if ch := &d.c.Children[i]; ch.Open() {
			e.Notices = append(e.Notices, ChildNotice{ch.ID, ch.District})
		}
	}
}

// entitled checks that the actor may act under by, and returns for whom: as the
// command says, else, for an officer without the role, the first of those they
// substitute for who has it.
func (d *decider) entitled(by []string, now time.Time) (string, error) {
	return d.acting(now, func(person string) bool { return d.allows(by, person) }, by)
}

// acting finds for whom the actor acts so that ok holds of that person.
func (d *decider) acting(now time.Time, ok func(person string) bool, by []string) (string, error) {
	actor, whom := d.cmd.Actor, d.cmd.For
	switch {
	case actor == Engine:
		return "", d.refuse(CodeNotYours, wordsNotYours(d.m, by))
	case actor == Applicant || actor == Parent:
		if whom == "" && ok(actor) {
			return "", nil
		}
	case whom == Applicant:
		if slices.Contains(by, procedure.ByApplicant) && d.allows(rolesOf(by), actor) {
			return Applicant, nil
		}
	case whom != "":
		if d.view.IsSubstitute(actor, whom, now) && ok(whom) {
			return whom, nil
		}
	case ok(actor):
		return "", nil
	default:
		for _, principal := range d.view.StandsInFor(actor, now) {
			if ok(principal) {
				return principal, nil
			}
		}
	}
	if d.cmd.For == "" && actor != Applicant && actor != Parent && !d.view.IsServing(actor) {
		return "", d.refuseNaming(CodeNotYours, wordsNotServing(actor))
	}
	return "", d.refuse(CodeNotYours, wordsNotYours(d.m, by))
}

// allows reports whether a person may act under by in their own right.
func (d *decider) allows(by []string, person string) bool {
	for _, b := range by {
		switch {
		case person == Applicant || person == Parent:
			if b == person {
				return true
			}
		case b == procedure.ByApplicant || b == procedure.ByParent:
		case b == procedure.ByHolder:
			if d.holding(person) {
				return true
			}
		case d.inRole(person, b):
			return true
		}
	}
	return false
}

// holding reports whether an officer holds the case: the one who claimed it or,
// unclaimed, any of the unit in the holder's role.
func (d *decider) holding(officer string) bool {
	h := d.c.Holder
	return (h.Officer == "" || h.Officer == officer) && h.Unit != "" && d.view.HasRole(officer, h.Unit, h.Role)
}

// inRole reports whether an officer has a role in a unit bound to it.
func (d *decider) inRole(officer, role string) bool {
	for _, unit := range d.view.BoundUnits(d.m.Name, role) {
		if d.view.HasRole(officer, unit, role) {
			return true
		}
	}
	return false
}

// rolesOf leaves the roles proper of by.
func rolesOf(by []string) []string {
	roles := make([]string, 0, len(by))
	for _, b := range by {
		if b != procedure.ByApplicant && b != procedure.ByParent {
			roles = append(roles, b)
		}
	}
	return roles
}

// pairOf is the unordered pair of two units.
func pairOf(a, b string) pair {
	if b < a {
		a, b = b, a
	}
	return pair{a, b}
}

// of is a pair of old names as they are now: units that were succeeded since.
func (p pair) of(org *organisation.View) pair {
	return pairOf(org.CurrentUnit(p.a), org.CurrentUnit(p.b))
}

// last is the last handover between two units, or nil.
func (m *memory) last(org *organisation.View, p pair) (last *path) {
	for i := range m.paths {
		if l := &m.paths[i]; l.pair.of(org) == p && (last == nil || l.seq > last.seq) {
			last = l
		}
	}
	return last
}

// returns is how many returns two units have made.
func (m *memory) returns(org *organisation.View, p pair) int {
	n := 0
	for i := range m.backs {
		if m.backs[i].pair.of(org) == p {
			n++
		}
	}
	return n
}

// pass keeps a handover: the last direction of its pair, and the returns.
func (m *memory) pass(h Handover, seq int64) {
	p := pairOf(h.From, h.To)
	if h.ReturnNumber > 0 {
		m.backs = append(m.backs, back{p, seq})
	}
	for i := range m.paths {
		if l := &m.paths[i]; l.pair == p {
			l.from, l.seq = h.From, seq
			return
		}
	}
	m.paths = append(m.paths, path{p, h.From, seq})
}

// handover is the change of unit from the present holder to another. It is a
// return when the move is marked as one and the last handover between the two
// units, of any kind, went the other way.
func (d *decider) handover(to string, sendsBack bool) Handover {
	from, m := d.c.Holder.Unit, &d.c.memory
	if from == "" || to == "" || from == to {
		return Handover{}
	}
	h := Handover{From: from, To: to}
	p := pairOf(from, to)
	if l := m.last(d.view, p); sendsBack && l != nil && d.view.CurrentUnit(l.from) == to {
		h.ReturnNumber, h.Reverses = m.returns(d.view, p)+1, l.seq
	}
	return h
}
