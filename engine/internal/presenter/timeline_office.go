package presenter

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/view"
)

// addStayAtOffice adds to the timeline a span in which another office had the request for the case's steps. It draws
// those steps in the lanes of that office's units, or else one bar in a lane for the whole office. before is the
// previous span that was drawn, or nil.
func (b *timelineBuilder) addStayAtOffice(before, stay *attribution.Span) {
	var segments []view.TimelineSegment
	for _, request := range b.shown.StepsRequestsIn(stay) {
		// A request that cannot be read has no steps to show, and those of a confidential one are not shown with an
		// ordinary case. The steps also show their excess, which the picture without staff must not reveal.
		if b.c.showsStepsOf(request) && !b.hidesStaff {
			segments = append(segments, b.officeSteps(request, stay)...)
		}
	}
	if len(segments) == 0 {
		lane := b.laneOf(laneKey{title: b.c.officeOfSpan(stay), isAsked: true}, stay.To)
		segment := view.TimelineSegment{Lane: lane, From: stay.From, To: stay.To, Title: b.c.stepTitle(stay)}
		segments = append(segments, segment)
	}

	// A return is marked where the case arrives, which is the first segment.
	segments[0].Returned = before != nil && b.isReturn(before, stay, segments[0].Lane)
	for i, segment := range segments {
		segment.Entry = stay.Entry
		b.Lanes[segment.Lane].Used += b.c.History.Calendar.Between(segment.From, segment.To)

		// appendSegment joins adjacent segments that look alike, but two visits must stay apart. The segments of this
		// span all belong to one visit, so only the first can begin a new one.
		isSameVisit := i > 0 || (before != nil && before.Visit == stay.Visit)
		b.Segments = appendSegment(b.Segments, segment, isSameVisit)
	}
}

// officeSteps returns the parts of a request's steps that lie within a span of its case. The request must have an
// Account.
func (b *timelineBuilder) officeSteps(request *attribution.Request, stay *attribution.Span) (segments []view.TimelineSegment) {
	for i := range request.Breakdown.Spans {
		step := &request.Breakdown.Spans[i]
		from := calendar.Later(step.From, stay.From)
		to := calendar.Earliest(step.To, stay.To)
		// The step may lie outside this span. And in a gap, such as the time until a wrong answer was reopened, the
		// request was in no step.
		if !from.Before(to) || step.Visit == nil {
			continue
		}

		// The lane is that of the unit that had the step. The party would also show the office's vacancies and rulings.
		unit := attribution.Party{Kind: attribution.UnitParty, District: request.District, Unit: step.Assignee.Unit}
		lane := b.laneOf(laneKey{party: unit, isAsked: true}, to)
		segment := view.TimelineSegment{Lane: lane, From: from, To: to, Title: b.c.stepTitle(step)}

		// A suspension has no row. The step may have gone over its time only after this part, which is then not marked.
		// If it never did, OverAt is zero, and so marks nothing.
		if row := request.Breakdown.RowOf(step); row != nil && row.OverAt.Before(to) {
			segment.OverAt = row.OverAt
		}
		segments = append(segments, segment)
	}
	return segments
}

// officeOfSpan names the other office at which the case was in a span of a visit.
func (c *Case) officeOfSpan(span *attribution.Span) string {
	return c.officeLabel(span.Assignee.Office, span.Visit.Machine, c.History)
}
