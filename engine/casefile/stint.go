package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// Stint is a period of a voided case in which the same party owed work. The replacement records the stints, so that its
// own journal shows who used the time that it took over. They hold no working time, because the calendar and leave
// may be corrected later.
type Stint struct {
	From, To time.Time
	// Holder held the case or, in a gap, is charged with the time.
	Holder Holder
	// Gap is the kind of the entry that makes the period a [Gap], or Voided for the time between a void and the
	// replacement. A gap has none of the fields below.
	Gap   Kind
	State string
	// IsOutside means that an outside body had the case, or that the desk of another district had the applicant's documents.
	IsOutside bool
	// IsAsked means that the case waited for requests. Asked is the office that answered last, or zero if that office is
	// in another district. Askers is as in its ChildRequest.
	IsAsked bool
	Asked   Holder
	Askers  []string
	// Started, Limit, Pauses and Due are those of the visit, or of the request if that has a limit of its own.
	// Due is zero for a request, and Limit for a visit that lasts until a date.
	Started time.Time
	Limit   calendar.Limit
	Pauses  []calendar.Pause
	Due     time.Time
	// Published is the [PublishedTime] of the step if that excuses the holder.
	Published calendar.Limit
}

// InheritedStints returns the stints of the voided cases that this one replaces, in order, up to its opening. It returns
// none of another district, whose units and officers have other ids.
func (c *Case) InheritedStints() []Stint {
	if c.Predecessor.District != c.District || len(c.Predecessor.Stints) == 0 {
		return nil
	}
	stints := slices.Clone(c.Predecessor.Stints)
	last := len(stints) - 1
	gap := stints[last]
	gap.To = c.Opened
	return appendStint(stints[:last], gap)
}

// stintLog collects from a journal what is needed to divide it into stints.
type stintLog struct {
	turns    []turn
	requests []askedOffice
	refuser  Holder // who held the case when it was last refused
}

// turn is the start of a stint, which replaces whatever seemed to follow. Its Holder is zero if no work is owed.
type turn struct {
	Stint
	seq int64
}

// askedOffice is a request, with the role and the limit that the parent's procedure gives it.
type askedOffice struct {
	ChildRequest
	seq   int64
	at    time.Time
	role  string
	limit calendar.Limit
}

// add notes an entry that has been applied to c. before is who held the case until then.
func (l *stintLog) add(m *procedure.Machine, c *Case, e *Entry, before Holder) {
	if e.Kind == TakenBack {
		l.turns = slices.DeleteFunc(l.turns, func(t turn) bool { return t.seq >= e.TakesBack })
		return
	}
	if e.Migration != nil {
		for i := range l.turns {
			l.turns[i].State = e.Migration.States.Rename(l.turns[i].State)
		}
	}
	if slices.Contains(e.Issued, procedure.Refusal) {
		l.refuser = before
	}
	if e.Kind == Opened {
		for _, x := range c.InheritedStints() {
			l.turns = append(l.turns, turn{Stint: x}, turn{Stint: Stint{From: x.To}})
		}
	}
	l.addRequests(m, e)
	l.addGap(e, before)
	x := stintOf(m, c)
	x.From = calendar.Later(e.EffectiveAt(), e.Gap.To)
	mayPrecede := e.Kind.ChangesState() || e.Kind == Supplied
	if len(l.turns) > 0 && !mayPrecede {
		x.From = calendar.Later(x.From, l.turns[len(l.turns)-1].From)
	}
	l.turns = append(l.turns, turn{x, e.Seq})
}

func (l *stintLog) addRequests(m *procedure.Machine, e *Entry) {
	for _, request := range e.ChildRequests {
		asked := askedOffice{ChildRequest: request, seq: e.Seq, at: e.At}
		if state := m.State(e.To); state != nil {
			for _, child := range state.Opens {
				if child.Name == request.Name {
					asked.role = child.At
					asked.limit = child.Within.Limit
				}
			}
		}
		l.requests = append(l.requests, asked)
	}
}

func (l *stintLog) addGap(e *Entry, before Holder) {
	gap := turn{Stint{From: e.Gap.From, Gap: e.Kind}, e.Seq}
	if e.Gap.Wait == "" {
		gap.Holder = e.Gap.Holder
	}
	switch {
	case e.Kind == ReceivedEarlier:
		l.turns = slices.Insert(l.turns, 0, gap)
	case e.HasGapAtOtherDesk():
		gap.Stint = Stint{From: e.Gap.From, Holder: before, IsOutside: true, Started: e.Gap.From, Due: e.Gap.From}
		l.turns = append(l.turns, gap)
	case !e.Gap.Holder.IsZero():
		l.turns = append(l.turns, gap)
	}
}

// stintOf describes who owes work on a case as it stands, without the period.
func stintOf(m *procedure.Machine, c *Case) Stint {
	state := m.State(c.State)
	if state == nil || c.Ended() || c.Suspended() {
		return Stint{}
	}
	x := Stint{
		Holder: Holder{Unit: c.Holder.Unit, Role: c.Holder.Role, Officer: c.Holder.Officer}, State: c.State,
		Started: c.Visit.Started, Pauses: slices.Clone(c.Visit.Pauses), Due: c.Visit.Due,
	}
	switch {
	case !state.Agency.IsZero():
		x.IsOutside = true
	case c.Wait == procedure.WaitsForChild:
		x.IsAsked = true
	case c.Wait != "":
		return Stint{}
	}
	if c.Visit.Limit.Until == "" {
		x.Limit = c.Visit.Limit.Limit
	}
	if published, isExcused := PublishedTime(m, c); isExcused {
		x.Published = published
	}
	return x
}

// stints returns Predecessor.Stints for a case that an officer had voided. If isRefusalCancelled is set, the time since
// the work ended counts like that after any mistaken ending.
func (l *stintLog) stints(c *Case, voidedBy string, isRefusalCancelled bool) []Stint {
	voided := c.Visit.Stopped
	periods := make([]Stint, len(l.turns))
	end := voided
	for i, t := range slices.Backward(l.turns) {
		t.To = end
		end = calendar.Sooner(end, t.From)
		if t.IsAsked {
			l.chargeToRequest(c, &t)
		}
		periods[i] = t.Stint
	}
	var all []Stint
	for _, x := range periods {
		all = appendStint(all, x)
	}
	if isRefusalCancelled && len(all) > 0 {
		all = appendStint(all, Stint{From: all[len(all)-1].To, To: voided, Holder: l.refuser, Gap: Reopened})
	}
	return append(all, Stint{From: voided, Holder: Holder{Officer: voidedBy}, Gap: Voided})
}

// chargeToRequest gives a wait the office and the limit of the request that was answered last.
func (l *stintLog) chargeToRequest(c *Case, t *turn) {
	var awaited *askedOffice
	lastEnd := t.seq
	for i := range l.requests {
		request := &l.requests[i]
		child := c.Child(request.ID)
		if child == nil || request.seq > t.seq {
			continue
		}
		end := cmp.Or(child.EndedSeq, c.Seq+1)
		if end > lastEnd || awaited != nil && awaited.Name == request.Name {
			awaited, lastEnd = request, end
		}
	}
	if awaited == nil {
		return
	}
	if !awaited.InOtherDistrict {
		t.Asked = Holder{Unit: awaited.Unit, Role: awaited.role}
		t.Askers = awaited.Askers
	}
	if awaited.limit.N > 0 {
		t.Started = awaited.at
		t.Limit = awaited.limit
		t.Pauses = nil
		t.Due = time.Time{}
		t.Published = calendar.Limit{}
	}
}

// appendStint appends x, or prolongs the last stint if x continues it. It drops a period in which no work was owed.
func appendStint(all []Stint, x Stint) []Stint {
	if x.Holder == (Holder{}) || !x.To.After(x.From) {
		return all
	}
	if len(all) == 0 {
		return append(all, x)
	}
	last := &all[len(all)-1]
	isSameParty := last.Holder == x.Holder && last.Asked == x.Asked && last.IsAsked == x.IsAsked && last.Gap == x.Gap
	if !isSameParty || !last.Started.Equal(x.Started) || !last.To.Equal(x.From) {
		return append(all, x)
	}
	x.From = last.From
	*last = x
	return all
}
