package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// timeline returns the picture of the case, which follows the corrected history.
func (c *Case) timeline(summary *view.Case) view.Timeline {
	b := timelineBuilder{c: c, use: finding.TimeUseOf(c.History)}
	b.addVoidedPath()
	b.addPath()
	b.addTimeUsed()
	b.addRequests()
	b.addLoops()
	b.addDue(summary)
	b.addHeading()
	if !c.History.Case.Ended() {
		b.Now = c.History.Until
	}
	return b.Timeline
}

// timelineBuilder accumulates a timeline.
type timelineBuilder struct {
	view.Timeline
	c    *Case
	use  finding.TimeUse
	keys []laneKey // in the order of Lanes
}

// laneKey identifies a lane. An office of another district has no unit, and goes by its title.
type laneKey struct {
	unit, title string
	isAsked     bool
}

// laneOf returns the index of a lane, which it adds at first use under the title of that time.
func (b *timelineBuilder) laneOf(key laneKey, at time.Time) int {
	if lane := slices.Index(b.keys, key); lane >= 0 {
		return lane
	}
	title := cmp.Or(key.title, b.c.UnitTitleAt(key.unit, at))
	b.keys = append(b.keys, key)
	b.Lanes = append(b.Lanes, view.TimelineLane{Title: title, Short: shortUnitTitle(title), IsAsked: key.isAsked})
	return len(b.Lanes) - 1
}

// shortUnitTitle drops the generic first words of a unit's title, for narrow screens.
func shortUnitTitle(title string) string {
	//i18n:keep vocabulary
	for _, kind := range []string{"Trung tâm ", "Phòng ", "Tổ ", "Bộ phận ", "Công chức "} {
		if rest, ok := strings.CutPrefix(title, kind); ok {
			return view.Capitalise(rest)
		}
	}
	return title
}

// addVoidedPath adds the segments of the voided cases that this one replaces.
func (b *timelineBuilder) addVoidedPath() {
	for _, x := range b.c.History.Case.InheritedStints() {
		if x.Gap == casefile.Voided {
			b.addTimeVoided(x.From, x.To)
			continue
		}
		s := view.TimelineSegment{From: x.From, To: x.To, Entry: 1, Title: b.c.say("In the voided case")}
		s.Lane = b.laneOf(laneKey{unit: x.Holder.Unit}, x.From)
		if x.IsAsked || x.IsOutside {
			s.Kind = view.SegmentWaiting
		}
		b.Segments = append(b.Segments, s)
	}
}

// addTimeVoided adds the time between a void and the replacement, in the lane of the unit that is charged with it.
func (b *timelineBuilder) addTimeVoided(from, to time.Time) {
	for _, step := range b.use.Steps {
		if slices.ContainsFunc(step.Starts, from.Equal) {
			lane := b.laneOf(laneKey{unit: step.Unit}, from)
			b.Segments = append(b.Segments, view.TimelineSegment{Lane: lane, From: from, To: to, Entry: 1, Title: b.c.say("Voided, and not yet entered again")})
			return
		}
	}
}

// addPath adds the segments.
func (b *timelineBuilder) addPath() {
	h := b.c.History
	var now time.Time
	for i := range h.Entries {
		e := &h.Entries[i]
		m, after, end := h.Machine, h.Case, h.Until
		if i+1 < len(h.Entries) {
			next := &h.Entries[i+1]
			m, after, end = next.Machine, next.Before, next.EffectiveAt()
		}
		now = calendar.Later(now, e.EffectiveAt())
		if e.Kind.ChangesState() || e.Kind == casefile.Supplied { // these may take effect before earlier entries
			now = e.EffectiveAt()
			b.cutPath(now)
		}
		b.addGap(e)
		if after.Ended() {
			continue
		}
		s := view.TimelineSegment{From: now, To: calendar.Later(now, end), Entry: e.Seq}
		s.Lane = b.laneOf(laneKey{unit: after.Holder.Unit}, e.At)
		s.Kind, s.Title = b.status(m, after)
		b.addSegment(s, e.Route, after.Visits == e.Before.Visits)
	}
}

// addSegment appends s, or prolongs the last segment if s continues it.
func (b *timelineBuilder) addSegment(s view.TimelineSegment, route history.Route, isSameVisit bool) {
	if n := len(b.Segments); n > 0 {
		last := &b.Segments[n-1]
		if isSameVisit && last.Lane == s.Lane && last.Title == s.Title && last.To.Equal(s.From) {
			last.To = s.To
			return
		}
		if last.Kind == view.SegmentWaiting && last.Lane == s.Lane && last.From.Equal(s.From) { // the answers had already come
			s.Returned = last.Returned
			*last = s
			return
		}
		s.Returned = route.IsReturn() || route == history.Forwarded && s.Lane < last.Lane
	}
	b.Segments = append(b.Segments, s)
}

// cutPath removes the time after an instant.
func (b *timelineBuilder) cutPath(at time.Time) {
	b.Segments = slices.DeleteFunc(b.Segments, func(s view.TimelineSegment) bool { return s.From.After(at) })
	if n := len(b.Segments); n > 0 {
		b.Segments[n-1].To = calendar.Sooner(b.Segments[n-1].To, at)
	}
}

// addGap adds the time that e accounts for in hindsight, if there is any.
func (b *timelineBuilder) addGap(e *history.Entry) {
	if e.HasGapAtOtherDesk() {
		b.addGapAtOtherDesk(e)
		return
	}
	if e.Gap.Holder.IsZero() {
		return
	}
	s := view.TimelineSegment{From: e.Gap.From, To: e.Gap.To, Entry: e.Seq}
	s.Lane = b.laneOf(laneKey{unit: e.Gap.Holder.Unit}, e.At)
	if e.Kind == casefile.ReceivedEarlier {
		s.Title = b.c.say("Received, but not yet entered")
		if len(b.Segments) > 0 { // a voided case may account for some of that time
			s.To = calendar.Sooner(s.To, b.Segments[0].From)
		}
		if s.To.After(s.From) {
			b.Segments = slices.Insert(b.Segments, 0, s)
		}
		return
	}
	s.Title = b.c.say("Until a mistake was put right")
	if !e.StatedSupply().IsZero() {
		s.Title = b.c.say("Received, but not yet entered")
	}
	if e.Gap.Wait != "" {
		s.Kind = view.SegmentPaused
	}
	b.cutPath(s.From)
	b.Segments = append(b.Segments, s)
}

// addGapAtOtherDesk adds the time for which documents lay at the desk of another district, in a lane of that desk.
func (b *timelineBuilder) addGapAtOtherDesk(e *history.Entry) {
	title := b.c.say("The desk that received the case")
	if b.c.unitOfReceiver() != "" {
		title = b.c.desk().Title
	}
	s := view.TimelineSegment{From: e.Gap.From, To: e.Gap.To, Entry: e.Seq, Title: b.c.say("Received, but not yet entered")}
	s.Lane = b.laneOf(laneKey{title: title}, e.At)
	used := b.c.History.Calendar.Between(s.From, s.To)
	b.Lanes[s.Lane].Used += used
	if b.use.IsLate { // as for any other gap
		b.Lanes[s.Lane].Excess += used
		s.OverAt = s.From
	}
	b.cutPath(s.From)
	b.Segments = append(b.Segments, s)
}

// status says what a case was doing.
func (b *timelineBuilder) status(m *procedure.Machine, f *casefile.Case) (view.SegmentKind, string) {
	step := m.State(f.State).Title.In(b.c.Lang)
	step = cmp.Or(step, f.State)
	switch {
	case f.Suspended():
		return view.SegmentPaused, b.c.say("of_case::Suspended")
	case f.Wait == procedure.WaitsForApplicant:
		return view.SegmentPaused, b.c.say("timeline::Waiting for the applicant")
	case f.Wait == procedure.WaitsForDate:
		return view.SegmentPaused, step
	case f.Wait != "", !history.AgencyOf(m, f).IsZero():
		return view.SegmentWaiting, step
	}
	return view.SegmentHeld, step
}

// addTimeUsed gives each holder's lane its time, and marks the segments that went over a limit.
func (b *timelineBuilder) addTimeUsed() {
	for _, step := range b.use.Steps {
		lane := b.laneOf(laneKey{unit: step.Unit, isAsked: step.IsAsked}, step.Starts[0])
		addUse(&b.Lanes[lane], step)
		for i := range b.Segments {
			s := &b.Segments[i]
			isOfStep := slices.ContainsFunc(step.Starts, func(at time.Time) bool { return !at.Before(s.From) && at.Before(s.To) })
			if isOfStep && s.Lane == lane && step.OverAt.Before(s.To) {
				s.OverAt = step.OverAt
			}
		}
	}
}

// addUse adds a step to a lane. Once time was used without a limit, the lane has no allowance.
func addUse(lane *view.TimelineLane, step finding.StepUse) {
	isUnlimited := lane.Used > lane.Excess && lane.Allowed == 0 || step.Used > 0 && !step.HasLimit
	lane.Used += step.Used
	lane.Excess += step.Excess()
	lane.Allowed += step.Allowed
	if isUnlimited {
		lane.Allowed = 0
	}
}

func (b *timelineBuilder) addRequests() {
	for _, e := range b.c.History.Entries {
		for _, request := range e.ChildRequests {
			key := laneKey{unit: request.Unit, isAsked: true}
			if request.InOtherDistrict || request.Unit == "" {
				key = laneKey{title: cmp.Or(b.c.childTitle(request.Name, request.Procedure), request.Name), isAsked: true}
			}
			use := b.use.Requests[request.ID]
			s := view.TimelineSegment{Lane: b.laneOf(key, e.At), From: e.At, Entry: e.Seq, OverAt: use.OverAt}
			s.To, s.Title = b.requestStatus(request.ID)
			addUse(&b.Lanes[s.Lane], use)
			b.Requests = append(b.Requests, s)
		}
	}
}

// requestStatus returns until when a request was open, and what became of it.
func (b *timelineBuilder) requestStatus(id string) (time.Time, string) {
	h := b.c.History
	child := h.Case.Child(id)
	isOpen := child == nil || child.Open()
	switch {
	case isOpen && h.Case.Ended():
		return h.FinalEntry().At, b.c.say("timeline::No answer")
	case isOpen:
		return h.Until, b.c.say("timeline::No answer yet")
	case child.IsSilent:
		return child.EndedAt, b.c.say("timeline::No answer")
	}
	return child.EndedAt, b.c.say("timeline::Finished")
}

// addLoops adds the findings of loops, and joins those that overlap.
func (b *timelineBuilder) addLoops() {
	var loops []view.TimelineLoop
	for _, f := range b.c.Found() {
		if finding.IsLoop(f.Indicator) && len(b.Segments) > 0 {
			loops = append(loops, view.TimelineLoop{First: b.segmentOf(f.Cites[0]), Last: b.segmentOf(f.Seq), Returns: f.Count})
		}
	}
	slices.SortStableFunc(loops, func(x, y view.TimelineLoop) int { return cmp.Compare(x.First, y.First) })
	for _, loop := range loops {
		if n := len(b.Loops); n > 0 && loop.First <= b.Loops[n-1].Last {
			loop.First = b.Loops[n-1].First
			loop.Last = max(loop.Last, b.Loops[n-1].Last)
			b.Loops = b.Loops[:n-1]
		}
		// A finding counts the returns to one party, or whole turns, so its frame may hold more of them.
		returns := 0
		for _, s := range b.Segments[loop.First : loop.Last+1] {
			if s.Returned {
				returns++
			}
		}
		loop.Returns = max(loop.Returns, returns)
		b.Loops = append(b.Loops, loop)
	}
}

// segmentOf returns the index of the segment in which the case was after an entry.
func (b *timelineBuilder) segmentOf(seq int64) int {
	for i, s := range slices.Backward(b.Segments) {
		if s.Entry <= seq {
			return i
		}
	}
	return 0
}

// addDue adds the applicant's due date and, once the result is ready, how early or late it was.
func (b *timelineBuilder) addDue(summary *view.Case) {
	h := b.c.History
	b.Due = deref(summary.ResultDue)
	b.IsOverdue = summary.ResultOverdue
	for _, k := range h.Case.Clocks {
		if !k.Active && k.Stopped.Equal(h.Settled) && !k.Due.IsZero() {
			b.Due = k.Due
			b.IsOverdue = k.Due.Before(h.Settled)
			if !b.IsOverdue && endedWithoutResult(h) {
				return
			}
			b.Result = h.Settled
			b.ResultText = view.TimeSaved(h.Calendar, h.Settled, k.Due).In(b.c.Lang)
			return
		}
	}
}

// endedWithoutResult reports whether a case was withdrawn, cancelled or ended by silence, so that nothing was done early.
func endedWithoutResult(h *history.History) bool {
	switch h.Case.Outcome {
	case "":
		return false
	case procedure.Withdrawn:
		return h.Decided().IsZero()
	case procedure.Cancelled:
		return true
	}
	return h.FinalEntry().IsSilence
}

// slowestElsewhere returns the title of the lane of another district that went furthest over its time, or "".
func (b *timelineBuilder) slowestElsewhere() (title string) {
	var most time.Duration
	for i, lane := range b.Lanes {
		if b.keys[i].unit == "" && lane.Excess > most {
			title, most = lane.Title, lane.Excess
		}
	}
	return title
}

func (b *timelineBuilder) addHeading() {
	elsewhere := b.slowestElsewhere()
	switch {
	case b.use.Cause != nil:
		b.addCause(b.use.Cause)
	case b.use.IsLate && elsewhere != "":
		b.Heading = b.c.say("Time was lost elsewhere: %s", elsewhere)
	case b.use.IsLate, b.IsOverdue:
		b.Heading = b.c.say("The delay is not charged to any unit here")
	case slices.ContainsFunc(b.Lanes, func(l view.TimelineLane) bool { return l.Excess > 0 }):
		b.Heading = b.c.say("An office elsewhere took longer than it was allowed")
	default:
		b.Heading = b.c.say("No unit has gone over its time")
	}
}

// addCause names the responsible unit.
func (b *timelineBuilder) addCause(cause *finding.StepUse) {
	c := b.c
	lane := b.laneOf(laneKey{unit: cause.Unit, isAsked: cause.IsAsked}, c.History.Until)
	b.Lanes[lane].IsResponsible = true
	unit := b.Lanes[lane].Title
	day := b.Workday(c.History.Calendar)
	used := view.WorkingSpan(cause.Used, day)
	b.Cause = &view.TimelineCause{Unit: unit, Detail: c.say("Used %s, allowed %s", used, view.WorkingSpan(cause.Allowed, day))}
	switch {
	case cause.OverAt.IsZero():
		b.Cause.Summary = c.say("%s: held for %s", unit, used)
		b.Cause.Detail = c.say("It had the case longest before the due date")
	case cause.Excess() == 0: // the office has been closed since
		b.Cause.Summary = c.say("%s: its time has run out", unit)
	default:
		b.Cause.Summary = c.say("%s: %s over", unit, view.WorkingSpan(cause.Excess(), day))
	}
	b.Heading = c.say("A step took too long at %s", b.Cause.Summary)
	if b.use.IsLate {
		b.Heading = c.say("The time was lost at %s", b.Cause.Summary)
	}
}

// timeline returns the picture of an external case. Daily lists show who had it on each day, but neither the limits of
// its steps nor what happened between two lists, so no unit is blamed.
func (d *ExternalCase) timeline(due, now time.Time) view.Timeline {
	cal := d.Calendar()
	var b timelineBuilder
	b.Heading = d.say("Who had the case, according to the daily lists")
	b.Due = due
	if d.Last().Condition.IsOpen() {
		b.Now = now
		b.IsOverdue = !due.IsZero() && due.Before(now)
	}
	for _, seen := range d.Seen {
		if !seen.Condition.IsOpen() {
			continue
		}
		lane := slices.IndexFunc(b.Lanes, func(l view.TimelineLane) bool { return l.Title == seen.Unit })
		if lane < 0 {
			lane = len(b.Lanes)
			b.Lanes = append(b.Lanes, view.TimelineLane{Title: seen.Unit, Short: shortUnitTitle(seen.Unit)})
		}
		s := view.TimelineSegment{Lane: lane, From: cal.Midnight(seen.Day), Kind: view.SegmentListed, Title: seen.Status}
		s.To = calendar.Later(s.From, calendar.Sooner(cal.Midnight(seen.Day+1), now))
		if n := len(b.Segments); n > 0 && cal.Between(b.Segments[n-1].To, s.From) == 0 {
			b.Segments[n-1].To = s.From // no list is missing over a weekend
		}
		if seen.Condition.IsWaiting() || seen.Condition == externallist.Suspended {
			s.Kind = view.SegmentPaused
		} else {
			b.Lanes[lane].Used += cal.Between(s.From, s.To)
		}
		b.addSegment(s, history.Designed, true)
	}
	return b.Timeline
}
