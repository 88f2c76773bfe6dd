package casework

import (
	"html/template"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

// picture is the data for the template "picture", a timeline chart that shows where a case spent its time.
type picture struct {
	Heading      string // omitted from the page if empty
	Wide, Narrow template.HTML
	Facts        []string // the chart's content as text, for screen readers
	// HasDelay, HasReturn and HasPresent say what the legend must explain. A delay is red if IsOverdue is set, and
	// otherwise amber.
	HasDelay, HasReturn, HasPresent, IsOverdue bool
}

// newPicture returns the timeline chart of c, or nil if there is nothing to draw. Each bar links to a view of the case
// at the bar's journal entry.
func newPicture(req *ui.Request, c *view.CaseDetail) *picture {
	return DrawPicture(req, c, ui.CaseURL(c.Number)+"?entry=")
}

// DrawPicture draws the timeline chart of c as SVG, once for wide screens and once for phones. It returns nil if there
// is nothing to draw, or the browser has gone.
//
// Each bar links to entryURL followed by the number of the bar's journal entry. If entryURL is "", the bars have no
// links.
func DrawPicture(req *ui.Request, c *view.CaseDetail, entryURL string) *picture {
	timeline := c.Timeline
	timeline.EntryURL = entryURL
	if len(timeline.Segments) == 0 || req.R.Context().Err() != nil {
		return nil
	}

	// Package render escapes the text in its drawings, so they are safe as HTML.
	return &picture{
		Heading: timeline.Heading,
		Facts:   render.TimelineFacts(&timeline, c.Calendar, req.Lang),
		Wide:    template.HTML(render.Timeline(&timeline, c.Calendar, render.WideTimeline, req.Lang)),
		Narrow:  template.HTML(render.Timeline(&timeline, c.Calendar, render.PhoneTimeline, req.Lang)),

		HasDelay:  slices.ContainsFunc(timeline.Segments, func(s view.TimelineSegment) bool { return !s.OverAt.IsZero() }),
		HasReturn: slices.ContainsFunc(timeline.Segments, func(s view.TimelineSegment) bool { return s.Returned }),
		IsOverdue: timeline.IsOverdue,

		HasPresent: slices.ContainsFunc(timeline.Segments, func(s view.TimelineSegment) bool {
			return s.To.Equal(timeline.Now) && s.OverAt.IsZero()
		}),
	}
}

// isLateOrPassedRound reports whether c is late, has gone round in a loop, or shows signs of buck-passing between
// offices. The timeline chart is most useful for such a case, so the page collapses the chart for any other.
func isLateOrPassedRound(c *view.CaseDetail) bool {
	isLate := c.AnyOverdue || c.Timeline.IsOverdue || len(ui.Deref(c.Breakdown).Shares) > 0
	isPassing := func(f view.Finding) bool { return f.Family == finding.BuckPassing }
	return isLate || c.Looping || len(c.Timeline.Loops) > 0 || slices.ContainsFunc(c.Findings, isPassing)
}
