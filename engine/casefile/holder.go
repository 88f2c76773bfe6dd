package casefile

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// Holder is who holds a case: a unit in a role and, once the case is claimed, assigned or returned, one of its
// officers. Division and Level are the unit's at the time of the entry. An ended case has the zero Holder.
type Holder struct {
	Unit     string
	Division string
	Level    string
	Role     string
	Officer  string
	// Returned reports that the case came back to Officer because they held it last. Nobody chose that, so their
	// colleagues in the role may still claim, move or forward it.
	Returned bool
}

// IsZero reports whether nobody holds the case.
func (h Holder) IsZero() bool { return h == Holder{} }

// IsLocked reports whether an officer has claimed the case or was assigned it, so that their colleagues cannot work on it.
func (h Holder) IsLocked() bool { return h.Officer != "" && !h.Returned }

// withOfficer returns h locked to an officer, or held by its unit if officer is "".
func (h Holder) withOfficer(officer string) Holder {
	h.Officer = officer
	h.Returned = false
	return h
}

// holderRoleTitle returns the title of the role in which the case is held.
func (d *decider) holderRoleTitle() i18n.Text {
	if d.c.Holder.Role == organisation.AnyRole {
		return d.m.Role(d.m.State(d.c.State).Owner).Title
	}
	return d.m.Role(d.c.Holder.Role).Title
}

// withUnitDetails returns h with its unit's current division and level.
func (d *decider) withUnitDetails(h Holder) Holder {
	if u := d.view.Unit(h.Unit); u != nil {
		h.Division, h.Level = u.Division, u.Level
	}
	return h
}

// assignHolder plans who holds the case in the planned state. It picks the only unit
// bound to the owner role, else the named unit, else the unit that last held the case in
// that role, else, if no person is there to choose, the first bound unit.
func (d *decider) assignHolder(named string) error {
	to := d.plan.to
	if to.Final() {
		d.plan.holder = Holder{}
		if named != "" {
			return d.refuse(CodeNameTheUnit, textNoUnit)
		}
		return nil
	}
	if d.isAskedFromElsewhere() {
		return d.assignAskedUnit(named)
	}
	bound := d.view.BoundUnits(d.m.Name, to.Owner)
	named = d.view.CurrentUnit(named)
	if d.plan.isAutomatic && !slices.Contains(bound, named) {
		named = "" // the parent named a unit that is not bound here
	}
	unit, err := d.pickUnit(bound, named, d.view.CurrentUnit(d.c.fold.lastUnit(to.Owner)), to.Owner)
	if err != nil {
		return err
	}
	d.plan.holder = d.withUnitDetails(Holder{Unit: unit, Role: to.Owner})
	d.returnToOfficer(to)
	if d.plan.isAutomatic {
		return nil
	}
	return d.checkSomebodyIsLeft(d.plan.holder, "")
}

// pickUnit chooses among the units bound to a role.
func (d *decider) pickUnit(bound []string, named, last, role string) (string, error) {
	title := d.m.Role(role).Title
	switch {
	case len(bound) == 0:
		return "", withArg(d.refuse(CodeNameTheUnit, textUnbound(title)), "role", role)
	case named != "" && !slices.Contains(bound, named):
		return "", withArg(d.refuse(CodeNameTheUnit, textNotBound(d.unitTitle(named), title), bound...), "role", role)
	case len(bound) == 1:
		return bound[0], nil
	case named != "":
		return named, nil
	case last != "" && slices.Contains(bound, last):
		return last, nil
	case d.plan.isAutomatic:
		return bound[0], nil
	}
	return "", withArg(d.refuse(CodeNameTheUnit, textNameOne(title), bound...), "role", role)
}

// lastUnit returns the unit that last held the case in a role, or "".
func (f *foldState) lastUnit(role string) string {
	for i := range f.lastUnits {
		if f.lastUnits[i].role == role {
			return f.lastUnits[i].unit
		}
	}
	return ""
}

// unitPair is an unordered pair of units, with a < b.
type unitPair struct{ a, b string }

func pairOf(a, b string) unitPair {
	if b < a {
		a, b = b, a
	}
	return unitPair{a, b}
}

// current replaces the dissolved units of the pair by their successors.
func (p unitPair) current(org *organisation.View) unitPair {
	return pairOf(org.CurrentUnit(p.a), org.CurrentUnit(p.b))
}

// lastHandover is the latest handover within a pair of units.
type lastHandover struct {
	unitPair
	from string
	seq  int64
}

// unitReturn is one return within a pair of units.
type unitReturn struct {
	unitPair
	seq int64
}

// lastHandoverOf returns the latest handover between two units, or nil.
func (f *foldState) lastHandoverOf(org *organisation.View, p unitPair) (last *lastHandover) {
	for i := range f.handovers {
		if l := &f.handovers[i]; l.unitPair.current(org) == p && (last == nil || l.seq > last.seq) {
			last = l
		}
	}
	return last
}

// countReturns returns the number of returns between two units.
func (f *foldState) countReturns(org *organisation.View, p unitPair) int {
	n := 0
	for i := range f.returns {
		if f.returns[i].unitPair.current(org) == p {
			n++
		}
	}
	return n
}

func (f *foldState) recordHandover(h Handover, seq int64) {
	p := pairOf(h.From, h.To)
	if h.ReturnNumber > 0 {
		f.returns = append(f.returns, unitReturn{p, seq})
	}
	for i := range f.handovers {
		if l := &f.handovers[i]; l.unitPair == p {
			l.from, l.seq = h.From, seq
			return
		}
	}
	f.handovers = append(f.handovers, lastHandover{p, h.From, seq})
}

// newHandover describes the change from the holding unit to another. It is a return if
// the move is marked sends_back and the last handover between the two units, of any
// kind, went the other way.
func (d *decider) newHandover(to string, sendsBack bool) Handover {
	from, f := d.c.Holder.Unit, &d.c.fold
	if from == "" || to == "" || from == to {
		return Handover{}
	}
	h := Handover{From: from, To: to}
	p := pairOf(from, to)
	if l := f.lastHandoverOf(d.view, p); sendsBack && l != nil && d.view.CurrentUnit(l.from) == to {
		h.ReturnNumber = f.countReturns(d.view, p) + 1
		h.Reverses = l.seq
	}
	return h
}

// checkLoopPolicy refuses a return that exceeds the loop policy. It plans to journal the
// first such refusal for each pair of units in a visit.
func (d *decider) checkLoopPolicy() error {
	policy := d.m.LoopPolicy
	if policy == nil {
		return nil
	}
	h := d.newHandover(d.plan.holder.Unit, d.plan.branch.SendsBack)
	if h.ReturnNumber <= policy.AtMost {
		return nil
	}
	p := pairOf(h.From, h.To)
	if !slices.ContainsFunc(d.c.fold.refusedPairs, func(o unitPair) bool { return o.current(d.view) == p }) {
		d.plan.refusedReturn = h
	}
	return withArg(d.refuse(CodeLoopPolicy, policy.Refuse, p.a, p.b), "limit", strconv.Itoa(policy.AtMost))
}

// recordPolicyRefusal turns the draft, which so far holds only the command's input, into
// a RefusedByPolicy entry that cites the earlier returns, and emits it.
func (d *decider) recordPolicyRefusal(e *Entry) error {
	e.Kind, e.Handover = RefusedByPolicy, d.plan.refusedReturn
	p := pairOf(e.Handover.From, e.Handover.To)
	for i := range d.c.fold.returns {
		if d.c.fold.returns[i].unitPair.current(d.view) == p {
			e.Cites = append(e.Cites, d.c.fold.returns[i].seq)
		}
	}
	return d.emit(e)
}
