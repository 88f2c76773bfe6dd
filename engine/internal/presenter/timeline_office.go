package presenter

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/view"
)

// addStayAtOffice draws a stay in the timeline chart. A stay is a period during which another office was doing steps of
// the case. The before parameter is the period that was drawn last, or nil.
//
// If the reader may see that office's steps, each step is drawn in the lane (chart row) of the unit that did it.
// Otherwise the stay is a single bar in a lane for the whole office.
func (b *timelineBuilder) addStayAtOffice(before, stay *attribution.Span) {
	var segments []view.TimelineSegment
	for _, request := range b.shown.StepsRequestsIn(stay) {
		// Skip a request (the child case in which the office works) if it is unreadable, or if it is confidential and
		// this case is not. Skip every request if staff details are hidden, because the steps would reveal overruns.
		if b.c.showsStepsOf(request) && !b.hidesStaff {
			segments = append(segments, b.officeSteps(request, stay)...)
		}
	}
	if len(segments) == 0 {
		lane := b.laneOf(laneKey{title: b.c.officeOfSpan(stay), isAsked: true}, stay.To)
		segment := view.TimelineSegment{Lane: lane, From: stay.From, To: stay.To, Title: b.c.stepTitle(stay)}
		segments = append(segments, segment)
	}

	// If the case was sent back to this office, mark the first segment, where the case arrives.
	segments[0].Returned = before != nil && b.isReturn(before, stay, segments[0].Lane)
	for i, segment := range segments {
		segment.Entry = stay.Entry
		b.Lanes[segment.Lane].Used += b.c.History.Calendar.Between(segment.From, segment.To)

		// appendSegment merges adjacent segments that look alike, but separate visits to a state must stay apart. These
		// segments all belong to one visit, so only the first segment can begin a new visit.
		isSameVisit := i > 0 || (before != nil && before.Visit == stay.Visit)
		b.Segments = appendSegment(b.Segments, segment, isSameVisit)
	}
}

// officeSteps returns timeline bars for the steps that another office did for the case. The request parameter is the
// child case in which that office worked, and its Breakdown must not be nil. The stay parameter is the period to draw,
// and the bars are clipped to it.
func (b *timelineBuilder) officeSteps(
	request *attribution.Request, stay *attribution.Span,
) (segments []view.TimelineSegment) {
	for i := range request.Breakdown.Spans {
		step := &request.Breakdown.Spans[i]
		from := calendar.Later(step.From, stay.From)
		to := calendar.Earliest(step.To, stay.To)
		// Skip time outside the period. Also skip time when the request was in no step, as between a wrong answer and
		// the reopening of the request.
		if !from.Before(to) || step.Visit == nil {
			continue
		}

		// Choose the lane by the assigned unit. Using step.Party would reveal the office's vacant posts, and its heads'
		// decisions about who is to blame.
		unit := attribution.Party{Kind: attribution.UnitParty, District: request.District, Unit: step.Assignee.Unit}
		lane := b.laneOf(laneKey{party: unit, isAsked: true}, to)
		segment := view.TimelineSegment{Lane: lane, From: from, To: to, Title: b.c.stepTitle(step)}

		// Mark when the step went over its time limit, unless that happened after this segment. The row holds the
		// step's totals in the request's time breakdown. Its OverAt is zero if the step was on time. Time in which the
		// request was suspended belongs to no row.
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
