package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/view"
)

// addStayAtOffice draws a stay in the timeline chart. A stay is a period during which another office was doing steps of
// the case. previous is the period that was drawn last, or nil.
//
// If the reader may see that office's steps, each step is drawn in the lane of the unit that did it. Otherwise the stay
// is a single bar in a lane for the whole office.
func (b *timelineBuilder) addStayAtOffice(previous, stay *attribution.Span) {
	var segments []view.TimelineSegment
	for _, request := range b.shown.StepsRequestsIn(stay) {
		// Each request is a child case in which the office worked. Draw its steps only if the reader may see them. If
		// staff details are hidden, the steps are too, because they would reveal delays.
		if b.c.showsStepsOf(request) && !b.hidesStaff {
			segments = append(segments, b.officeSteps(request, stay)...)
		}
	}
	if len(segments) == 0 {
		lane := b.laneOf(laneKey{title: b.c.officeOfSpan(stay), isAsked: true}, stay.To)
		segment := view.TimelineSegment{Lane: lane, From: stay.From, To: stay.To, Title: b.c.stepTitle(stay)}
		segments = append(segments, segment)
	}
	if !b.hidesStaff {
		b.markLoss(segments, stay.Overrun)
	}

	// If the case was sent back to this office, mark the first segment, where the case arrives.
	segments[0].Returned = previous != nil && b.isReturn(previous, stay, segments[0].Lane)
	for i, segment := range segments {
		segment.Entry = stay.Entry
		b.Lanes[segment.Lane].Used += b.c.History.Calendar.Between(segment.From, segment.To)

		// Let appendSegment merge this segment into the previous one, unless the case entered a state in between (a new
		// visit). That can happen only before the first segment.
		isSameVisit := i > 0 || (previous != nil && previous.Visit == stay.Visit)
		b.Segments = appendSegment(b.Segments, segment, isSameVisit)
	}
}

// markLoss marks lost more working time in segments as charged, from the last segment backwards. The bars of a request
// already show how late the office was, but only the asking case knows that its return changed nothing.
func (b *timelineBuilder) markLoss(segments []view.TimelineSegment, lost time.Duration) {
	for i, segment := range slices.Backward(segments) {
		end := calendar.Later(segment.From, cmp.Or(segment.OverAt, segment.To))
		unmarked := b.c.History.Calendar.Between(segment.From, end)
		if part := min(lost, unmarked); part > 0 {
			segments[i].OverAt = b.shown.OverAt(&attribution.Span{From: segment.From, Time: unmarked, Overrun: part})
			lost -= part
		}
	}
}

// officeSteps returns timeline bars for the steps that another office did for the case. request is the child case in
// which that office worked, and its Breakdown must not be nil. stay is the period to draw, and the bars are clipped to
// it.
func (b *timelineBuilder) officeSteps(
	request *attribution.Request, stay *attribution.Span,
) (segments []view.TimelineSegment) {
	for i := range request.Breakdown.Spans {
		step := &request.Breakdown.Spans[i]
		from := calendar.Later(step.From, stay.From)
		to := calendar.Earliest(step.To, stay.To)
		// Skip time outside the period. Also skip time when the child case was in no step, as between its ending and a
		// reopening.
		if !from.Before(to) || step.Visit == nil {
			continue
		}

		// Choose the lane by the assigned unit. Using step.Party would reveal the office's vacant posts, and its heads'
		// decisions about who is to blame.
		unit := attribution.Party{Kind: attribution.UnitParty, District: request.District, Unit: step.Assignee.Unit}
		lane := b.laneOf(laneKey{party: unit, isAsked: true}, to)
		segment := view.TimelineSegment{Lane: lane, From: from, To: to, Title: b.c.stepTitle(step)}

		// Mark when the step exceeded its time limit, unless that was after this segment. RowOf returns the step's
		// totals, or nil while the request was suspended.
		if row := request.Breakdown.RowOf(step); row != nil && row.OverAt.Before(to) {
			segment.OverAt = row.OverAt
		}
		segments = append(segments, segment)
	}
	return segments
}

// officeOfSpan returns the display name of the other office that was doing the case's work during a span of time.
// span.Visit must not be nil.
func (c *Case) officeOfSpan(span *attribution.Span) string {
	return c.officeLabel(span.Assignee.Office, span.Visit.Machine, c.History)
}
