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
	for _, span := range b.c.History.Case.InheritedStints() {
		if span.Gap == casefile.Voided {
			b.addTimeVoided(span.From, span.To)
			continue
		}

		segment := view.TimelineSegment{From: span.From, To: span.To, Entry: 1, Title: b.c.say("In the voided case")}
		segment.Lane = b.laneOf(laneKey{unit: span.Holder.Unit}, span.From)
		if span.IsAsked || span.IsOutside {
			segment.Kind = view.SegmentWaiting
		}
		b.Segments = append(b.Segments, segment)
	}
}

// addTimeVoided adds the time between a void and the replacement, in the lane of the unit that is charged with it.
func (b *timelineBuilder) addTimeVoided(from, to time.Time) {
	for _, step := range b.use.Steps {
		if !slices.ContainsFunc(step.Starts, from.Equal) {
			continue
		}
		segment := view.TimelineSegment{From: from, To: to, Entry: 1, Title: b.c.say("Voided, and not yet entered again")}
		segment.Lane = b.laneOf(laneKey{unit: step.Unit}, from)
		b.Segments = append(b.Segments, segment)
		return
	}
}

// addPath adds the segments: for each entry that leaves the case open, where the case was until the next one.
func (b *timelineBuilder) addPath() {
	hist := b.c.History
	var start time.Time
	for i := range hist.Entries {
		entry := &hist.Entries[i]
		after := b.c.caseAfter(i)
		machine := hist.Machine
		end := hist.Until
		if i+1 < len(hist.Entries) {
			next := &hist.Entries[i+1]
			machine = next.Machine // the version before next, which is the one after entry
			end = next.EffectiveAt()
		}

		// A segment does not begin before the one that precedes it, even if its entry takes effect earlier.
		start = calendar.Later(start, entry.EffectiveAt())
		if entry.Kind.ChangesState() || entry.Kind == casefile.Supplied {
			// These entries change where the case is or what it waits for. If one takes effect before earlier entries,
			// what was drawn after that instant no longer holds.
			start = entry.EffectiveAt()
			b.cutPath(start)
		}
		b.addGap(entry)
		if after.Ended() {
			continue
		}

		segment := view.TimelineSegment{From: start, To: calendar.Later(start, end), Entry: entry.Seq}
		segment.Lane = b.laneOf(laneKey{unit: after.Holder.Unit}, entry.At)
		segment.Kind, segment.Title = b.status(machine, after)
		b.addSegment(segment, entry.Route, after.Visits == entry.Before.Visits)
	}
}

// addSegment appends a segment. Instead, it prolongs the last one if the segment continues it, or replaces the last one
// if that is a wait in the same lane with the same start.
func (b *timelineBuilder) addSegment(segment view.TimelineSegment, route history.Route, isSameVisit bool) {
	if len(b.Segments) == 0 {
		b.Segments = append(b.Segments, segment)
		return
	}

	last := &b.Segments[len(b.Segments)-1]
	isSameLane := last.Lane == segment.Lane
	switch {
	case isSameVisit && isSameLane && last.Title == segment.Title && last.To.Equal(segment.From):
		// An entry such as a note or a claim does not split the segment. A new visit does, even to the same step.
		last.To = segment.To
	case last.Kind == view.SegmentWaiting && isSameLane && last.From.Equal(segment.From):
		// The wait took no time, as when the answers had already come.
		segment.Returned = last.Returned
		*last = segment
	default:
		// A forward is no return by its route. But lanes are in the order of first use, so one to an earlier lane gives
		// the case back to a unit that had it before, and is drawn as a return.
		isForwardedBack := route == history.Forwarded && segment.Lane < last.Lane
		segment.Returned = route.IsReturn() || isForwardedBack
		b.Segments = append(b.Segments, segment)
	}
}

// cutPath removes the time after an instant.
func (b *timelineBuilder) cutPath(at time.Time) {
	b.Segments = slices.DeleteFunc(b.Segments, func(s view.TimelineSegment) bool { return s.From.After(at) })
	if n := len(b.Segments); n > 0 {
		b.Segments[n-1].To = calendar.Sooner(b.Segments[n-1].To, at)
	}
}

// addGap adds the time that an entry accounts for in hindsight, if a unit or another district's desk had the case then.
func (b *timelineBuilder) addGap(entry *history.Entry) {
	if entry.HasGapAtOtherDesk() {
		b.addGapAtOtherDesk(entry)
		return
	}
	// Either the entry has no gap, or its gap is charged to nobody, as for a backlog, and so has no lane.
	if entry.Gap.Holder.IsZero() {
		return
	}

	segment := view.TimelineSegment{From: entry.Gap.From, To: entry.Gap.To, Entry: entry.Seq}
	segment.Lane = b.laneOf(laneKey{unit: entry.Gap.Holder.Unit}, entry.At)

	// The gap of an earlier receipt goes before the path, and is cut off where that begins.
	if entry.Kind == casefile.ReceivedEarlier {
		segment.Title = b.c.say("Received, but not yet entered")
		if len(b.Segments) > 0 { // a voided case may account for some of that time
			segment.To = calendar.Sooner(segment.To, b.Segments[0].From)
		}
		if segment.To.After(segment.From) {
			b.Segments = slices.Insert(b.Segments, 0, segment)
		}
		return
	}

	// Any other gap replaces the end of the path.
	segment.Title = b.c.say("Until a mistake was put right")
	if !entry.StatedSupply().IsZero() {
		segment.Title = b.c.say("Received, but not yet entered")
	}
	// A wait has the kind that status gives it outside a gap.
	switch procedure.WaitsFor(entry.Gap.Wait) {
	case "":
		segment.Kind = view.SegmentHeld
	case casefile.WaitSuspended, procedure.WaitsForApplicant, procedure.WaitsForDate:
		segment.Kind = view.SegmentPaused
	default:
		segment.Kind = view.SegmentWaiting
	}
	b.cutPath(segment.From)
	b.Segments = append(b.Segments, segment)
}

// addGapAtOtherDesk adds the time for which documents lay at the desk of another district, in a lane of that desk.
func (b *timelineBuilder) addGapAtOtherDesk(e *history.Entry) {
	// The desk has no known title if its district no longer receives for this one.
	desk := b.c.say("The desk that received the case")
	if b.c.unitOfReceiver() != "" {
		desk = b.c.desk().Title
	}
	segment := view.TimelineSegment{
		Lane:  b.laneOf(laneKey{title: desk}, e.At),
		From:  e.Gap.From,
		To:    e.Gap.To,
		Entry: e.Seq,
		Title: b.c.say("Received, but not yet entered"),
	}

	// addTimeUsed finds a lane by its unit, and this lane has none, so its time is counted here.
	lane := &b.Lanes[segment.Lane]
	used := b.c.History.Calendar.Between(segment.From, segment.To)
	lane.Used += used
	// That desk has no allowance of its own, so in a late case all its time counts as excess.
	if b.use.IsLate {
		lane.Excess += used
		segment.OverAt = segment.From
	}

	b.cutPath(segment.From)
	b.Segments = append(b.Segments, segment)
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
			segment := &b.Segments[i]
			isOfStep := slices.ContainsFunc(step.Starts, func(at time.Time) bool {
				return !at.Before(segment.From) && at.Before(segment.To)
			})
			if isOfStep && segment.Lane == lane && step.OverAt.Before(segment.To) {
				segment.OverAt = step.OverAt
			}
		}
	}
}

// addUse adds a step to a lane. Once time was used without a limit, the lane has no allowance.
func addUse(lane *view.TimelineLane, step finding.StepUse) {
	wasUnlimited := lane.Used > lane.Excess && lane.Allowed == 0
	isStepUnlimited := step.Used > 0 && !step.HasLimit

	lane.Used += step.Used
	lane.Excess += step.Excess()
	lane.Allowed += step.Allowed
	if wasUnlimited || isStepUnlimited {
		lane.Allowed = 0
	}
}

// addRequests adds a segment for each child case, in the lane of the office that was asked.
func (b *timelineBuilder) addRequests() {
	for _, e := range b.c.History.Entries {
		for _, request := range e.ChildRequests {
			key := laneKey{unit: request.Unit, isAsked: true}
			// The units of other districts are not known here, so a lane without a known unit goes by the child's title.
			if request.InOtherDistrict || request.Unit == "" {
				title := cmp.Or(b.c.childTitle(request.Name, request.Procedure), request.Name)
				key = laneKey{title: title, isAsked: true}
			}

			use := b.use.Requests[request.ID]
			segment := view.TimelineSegment{Lane: b.laneOf(key, e.At), From: e.At, Entry: e.Seq, OverAt: use.OverAt}
			segment.To, segment.Title = b.requestStatus(request.ID)
			addUse(&b.Lanes[segment.Lane], use)
			b.Requests = append(b.Requests, segment)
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
	if len(b.Segments) == 0 { // a loop is a frame around segments
		return
	}

	var loops []view.TimelineLoop
	for _, f := range b.c.Found() {
		if finding.IsLoop(f.Indicator) {
			loop := view.TimelineLoop{First: b.segmentOf(f.Cites[0]), Last: b.segmentOf(f.Seq), Returns: f.Count}
			loops = append(loops, loop)
		}
	}
	slices.SortStableFunc(loops, func(x, y view.TimelineLoop) int { return cmp.Compare(x.First, y.First) })

	for _, loop := range loops {
		if last := len(b.Loops) - 1; last >= 0 && loop.First <= b.Loops[last].Last {
			loop.First = b.Loops[last].First
			loop.Last = max(loop.Last, b.Loops[last].Last)
			b.Loops = b.Loops[:last]
		}

		// A finding counts the returns to one party, or whole rounds, so its frame may contain more returns.
		returns := 0
		for _, segment := range b.Segments[loop.First : loop.Last+1] {
			if segment.Returned {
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

// addDue adds the applicant's due date. If a clock with a due date stopped when the case was settled, it also says how
// early or late that was. A case that ended without a result, such as a cancelled one, gets that only if it was late.
func (b *timelineBuilder) addDue(summary *view.Case) {
	hist := b.c.History
	b.Due = deref(summary.ResultDue)
	b.IsOverdue = summary.ResultOverdue

	i := slices.IndexFunc(hist.Case.Clocks, func(t casefile.Timer) bool {
		return !t.Active && t.Stopped.Equal(hist.Settled) && !t.Due.IsZero()
	})
	if i < 0 {
		return
	}

	// That clock stopped when the case was settled, so its due date is the one to compare with.
	b.Due = hist.Case.Clocks[i].Due
	b.IsOverdue = b.Due.Before(hist.Settled)
	// Calling a case early that produced no result would credit the office with work that it did not do.
	if !b.IsOverdue && endedWithoutResult(hist) {
		return
	}
	b.Result = hist.Settled
	b.ResultText = view.TimeSaved(hist.Calendar, hist.Settled, b.Due).In(b.c.Lang)
}

// endedWithoutResult reports whether a case was withdrawn, cancelled or ended by silence, so that nothing was done
// early.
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
func (b *timelineBuilder) slowestElsewhere() string {
	var slowest view.TimelineLane
	for i, lane := range b.Lanes {
		if b.keys[i].unit == "" && lane.Excess > slowest.Excess {
			slowest = lane
		}
	}
	return slowest.Title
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

// addCause marks the lane of the responsible unit, says how much time it used, and names it in the heading.
func (b *timelineBuilder) addCause(cause *finding.StepUse) {
	c := b.c
	lane := b.laneOf(laneKey{unit: cause.Unit, isAsked: cause.IsAsked}, c.History.Until)
	b.Lanes[lane].IsResponsible = true
	unit := b.Lanes[lane].Title

	day := b.Workday(c.History.Calendar)
	used := view.WorkingSpan(cause.Used, day)
	allowed := view.WorkingSpan(cause.Allowed, day)
	b.Cause = &view.TimelineCause{Unit: unit, Detail: c.say("Used %s, allowed %s", used, allowed)}
	switch {
	case cause.OverAt.IsZero(): // the unit went over no limit of a step
		b.Cause.Summary = c.say("%s: held for %s", unit, used)
		b.Cause.Detail = c.say("It had the case longest before the due date")
	case cause.Excess() == 0: // the unit has used no working time since its limit ran out
		b.Cause.Summary = c.say("%s: its time has run out", unit)
	default:
		b.Cause.Summary = c.say("%s: %s over", unit, view.WorkingSpan(cause.Excess(), day))
	}

	// A step can overrun while the case as a whole is in time, and then no time is said to be lost.
	b.Heading = c.say("A step took too long at %s", b.Cause.Summary)
	if b.use.IsLate {
		b.Heading = c.say("The time was lost at %s", b.Cause.Summary)
	}
}

// timeline returns the picture of an external case. Daily lists show who had it on each day, but neither the limits of
// its steps nor what happened between two lists, so no unit is blamed.
func (d *ExternalCase) timeline(due, now time.Time) view.Timeline {
	cal := d.Calendar()
	var builder timelineBuilder
	builder.Heading = d.say("Who had the case, according to the daily lists")
	builder.Due = due
	if d.Last().Condition.IsOpen() {
		builder.Now = now
		builder.IsOverdue = !due.IsZero() && due.Before(now)
	}

	for _, seen := range d.Seen {
		if !seen.Condition.IsOpen() { // lists may go on naming a case after its end, when nobody has it
			continue
		}

		lane := indexOrLen(builder.Lanes, func(l view.TimelineLane) bool { return l.Title == seen.Unit })
		if lane == len(builder.Lanes) {
			builder.Lanes = append(builder.Lanes, view.TimelineLane{Title: seen.Unit, Short: shortUnitTitle(seen.Unit)})
		}

		// A list stands for its whole day, but today's segment stops at now, and none may end before it begins.
		from := cal.Midnight(seen.Day)
		to := calendar.Later(from, calendar.Sooner(cal.Midnight(seen.Day+1), now))
		if last := len(builder.Segments) - 1; last >= 0 && cal.Between(builder.Segments[last].To, from) == 0 {
			builder.Segments[last].To = from // no working time lies between the two lists, as over a weekend
		}

		segment := view.TimelineSegment{Lane: lane, From: from, To: to, Kind: view.SegmentListed, Title: seen.Status}
		// The time of a wait or a suspension is not the unit's, so it is drawn but not counted as used.
		if seen.Condition.IsWaiting() || seen.Condition == externallist.Suspended {
			segment.Kind = view.SegmentPaused
		} else {
			builder.Lanes[lane].Used += cal.Between(from, to)
		}
		builder.addSegment(segment, history.Designed, true)
	}
	return builder.Timeline
}
