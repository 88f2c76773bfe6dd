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
	Gap Kind
	// State is the state that the case was in.
	State string

	// IsOutside means that an outside body had the case, or that the desk of another district had the applicant's
	// documents.
	IsOutside bool
	// IsAsked means that the case waited for requests. Asked is the office that answered last, or zero if that office
	// is in another district. Askers is as in its ChildRequest.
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

// InheritedStints returns the stints of the voided cases that this one replaces, in order, up to its opening. It
// returns none of another district, whose units and officers have other ids.
func (c *Case) InheritedStints() []Stint {
	if c.Predecessor.District != c.District || len(c.Predecessor.Stints) == 0 {
		return nil
	}

	// The last stint begins with the void and is recorded without an end.
	stints := slices.Clone(c.Predecessor.Stints)
	last := len(stints) - 1
	sinceVoid := stints[last]
	sinceVoid.To = c.Opened
	return appendStint(stints[:last], sinceVoid)
}

// stintLog collects from a journal what is needed to divide it into stints.
type stintLog struct {
	starts   []stintStart
	requests []askedOffice
	refuser  Holder // who held the case when it was last refused
}

// stintStart is a stint whose end is not known yet. It lasts until a later element of the list begins, and one that
// is backdated cuts short those before it. Its Holder is zero if no work is owed.
type stintStart struct {
	Stint
	seq int64 // the entry that began it, or 0 if it is inherited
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
func (l *stintLog) add(m *procedure.Machine, c *Case, entry *Entry, before Holder) {
	if entry.Kind == TakenBack { // time is charged as if the move had not been made
		l.starts = slices.DeleteFunc(l.starts, func(start stintStart) bool { return start.seq >= entry.TakesBack })
		return
	}

	// The stints so far get the state names of the new version, so that one step has one name throughout.
	if entry.Migration != nil {
		for i := range l.starts {
			l.starts[i].State = entry.Migration.States.Rename(l.starts[i].State)
		}
	}
	if slices.Contains(entry.Issued, procedure.Refusal) { // stints charges the refuser if a void cancels the refusal
		l.refuser = before
	}

	// An inherited stint has an end, so a start without a holder follows each.
	if entry.Kind == Opened {
		for _, inherited := range c.InheritedStints() {
			l.starts = append(l.starts, stintStart{Stint: inherited}, stintStart{Stint: Stint{From: inherited.To}})
		}
	}

	l.addRequests(m, entry)
	l.addGap(entry, before)
	l.addStart(stintOf(m, c), entry)
}

// addStart notes the stint that begins with an entry, or after the entry's gap.
func (l *stintLog) addStart(stint Stint, e *Entry) {
	stint.From = calendar.Later(e.EffectiveAt(), e.Gap.To)

	// An entry may be effective before the previous one. That takes time from earlier stints only if it changes the
	// state or ends a wait.
	mayPrecede := e.Kind.ChangesState() || e.Kind == Supplied
	if len(l.starts) > 0 && !mayPrecede {
		stint.From = calendar.Later(stint.From, l.starts[len(l.starts)-1].From)
	}

	l.starts = append(l.starts, stintStart{stint, e.Seq})
}

// addRequests notes the child cases that an entry requests.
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

// addGap notes the [Gap] of an entry, if it has one. before is who held the case until the entry.
func (l *stintLog) addGap(e *Entry, before Holder) {
	gap := stintStart{Stint{From: e.Gap.From, Gap: e.Kind}, e.Seq}
	if e.Gap.Wait == "" { // nobody owes work during a wait
		gap.Holder = e.Gap.Holder
	}

	switch {
	case e.Kind == ReceivedEarlier: // this gap precedes the opening
		l.starts = slices.Insert(l.starts, 0, gap)
	case e.HasGapAtOtherDesk():
		gap.Stint = Stint{From: e.Gap.From, Holder: before, IsOutside: true, Started: e.Gap.From, Due: e.Gap.From}
		l.starts = append(l.starts, gap)
	case !e.Gap.Holder.IsZero():
		l.starts = append(l.starts, gap)
	}
}

// stintOf describes who owes work on a case as it stands, without the period. It returns zero if nobody does.
func stintOf(m *procedure.Machine, c *Case) Stint {
	state := m.State(c.State)
	// The test for nil is a safeguard, because the case is opened and m is its version.
	if state == nil || c.Ended() || c.Suspended() {
		return Stint{}
	}

	// In a wait, work is owed only by an outside body or by the office that has a child case.
	isOutside := !state.Agency.IsZero()
	isAsked := !isOutside && c.Wait == procedure.WaitsForChild
	if c.Wait != "" && !isOutside && !isAsked {
		return Stint{}
	}

	stint := stintOfVisit(c)
	stint.IsOutside = isOutside
	stint.IsAsked = isAsked
	if published, isExcused := PublishedTime(m, c); isExcused {
		stint.Published = published
	}
	return stint
}

// stintOfVisit returns a stint with the holder, the state and the time limit of the current visit.
func stintOfVisit(c *Case) Stint {
	stint := Stint{
		Holder:  Holder{Unit: c.Holder.Unit, Role: c.Holder.Role, Officer: c.Holder.Officer},
		State:   c.State,
		Started: c.Visit.Started,
		Pauses:  slices.Clone(c.Visit.Pauses),
		Due:     c.Visit.Due,
	}
	if c.Visit.Limit.Until == "" {
		stint.Limit = c.Visit.Limit.Limit
	}
	return stint
}

// stints returns Predecessor.Stints for a case that an officer had voided. If isRefusalCancelled is set, the time since
// the work ended counts like that after any mistaken ending.
func (l *stintLog) stints(c *Case, voidedBy string, isRefusalCancelled bool) []Stint {
	voided := c.Visit.Stopped

	// Go backwards, because each period ends at the earliest start among those that were noted after it.
	periods := make([]Stint, len(l.starts))
	end := voided
	for i, start := range slices.Backward(l.starts) {
		start.To = end
		end = calendar.Sooner(end, start.From)
		if start.IsAsked {
			l.chargeToRequest(c, &start)
		}
		periods[i] = start.Stint
	}

	var all []Stint
	for _, period := range periods {
		all = appendStint(all, period)
	}

	// The gap begins where the last stint ends. There may be none, for example if the opening itself refused the case.
	if isRefusalCancelled && len(all) > 0 {
		all = appendStint(all, Stint{From: all[len(all)-1].To, To: voided, Holder: l.refuser, Gap: Reopened})
	}
	return append(all, Stint{From: voided, Holder: Holder{Officer: voidedBy}, Gap: Voided})
}

// chargeToRequest gives a wait the office and the limit of the request that was answered last.
func (l *stintLog) chargeToRequest(c *Case, wait *stintStart) {
	awaited := l.lastAnswered(c, wait.seq)
	if awaited == nil {
		return
	}

	if !awaited.InOtherDistrict {
		wait.Asked = Holder{Unit: awaited.Unit, Role: awaited.role}
		wait.Askers = awaited.Askers
	}

	if hasOwnLimit := awaited.limit.N > 0; hasOwnLimit {
		wait.Started = awaited.at
		wait.Limit = awaited.limit
		wait.Pauses = nil
		wait.Due = time.Time{}
		wait.Published = calendar.Limit{}
	}
}

// lastAnswered returns, of the requests that were open after the entry seq, the one that was answered last, or nil.
// A later request of the same name takes its place.
func (l *stintLog) lastAnswered(c *Case, seq int64) *askedOffice {
	var last *askedOffice
	lastEnd := seq
	for i := range l.requests {
		request := &l.requests[i]
		child := c.Child(request.ID)
		if child == nil || request.seq > seq {
			continue
		}

		end := cmp.Or(child.EndedSeq, c.Seq+1) // an open request ends after all others
		replacesLast := last != nil && last.Name == request.Name
		if end > lastEnd || replacesLast {
			last = request
			lastEnd = end
		}
	}
	return last
}

// appendStint appends next, or prolongs the last stint if next continues it. It drops a period that is empty, or in
// which no work was owed.
func appendStint(all []Stint, next Stint) []Stint {
	if next.Holder == (Holder{}) || !next.To.After(next.From) {
		return all
	}
	if len(all) == 0 {
		return append(all, next)
	}

	last := &all[len(all)-1]
	isSameParty := last.Holder == next.Holder && last.Asked == next.Asked && last.IsAsked == next.IsAsked
	isSameTask := last.Gap == next.Gap && last.Started.Equal(next.Started)
	if !isSameParty || !isSameTask || !last.To.Equal(next.From) {
		return append(all, next)
	}

	next.From = last.From
	*last = next
	return all
}
