package casework

import (
	"html/template"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/view"
)

// picture is the data of the template "picture", which shows where the time of a case went.
type picture struct {
	Heading      string // left out if empty
	Wide, Narrow template.HTML
	Facts        []string // what the drawings show, for screen readers
}

// newPicture draws a case for wide screens and for phones. It returns nil if there is nothing to draw.
func newPicture(req *ui.Request, c *view.CaseDetail) *picture {
	return DrawPicture(req, c, ui.CaseURL(c.Number)+"?entry=")
}

// DrawPicture is newPicture with bars that link to entryURL and the number of their entry. If entryURL is "", they are
// no links.
func DrawPicture(req *ui.Request, c *view.CaseDetail, entryURL string) *picture {
	timeline := c.Timeline
	timeline.EntryURL = entryURL
	if len(timeline.Segments) == 0 {
		return nil
	}

	// Package render escapes the text in its drawings, so they are safe as HTML.
	return &picture{
		Heading: timeline.Heading,
		Facts:   render.TimelineFacts(&timeline, c.Calendar, req.Lang),
		Wide:    template.HTML(render.Timeline(&timeline, c.Calendar, render.WideTimeline, req.Lang)),
		Narrow:  template.HTML(render.Timeline(&timeline, c.Calendar, render.PhoneTimeline, req.Lang)),
	}
}

// isLateOrPassedRound reports whether the picture of a case is worth the room that it takes from the work.
func isLateOrPassedRound(c *view.CaseDetail) bool {
	isLate := c.AnyOverdue || c.Timeline.IsOverdue || len(ui.Deref(c.Breakdown).Shares) > 0
	isPassing := func(f view.Finding) bool { return f.Family == finding.BuckPassing }
	return isLate || len(c.Timeline.Loops) > 0 || slices.ContainsFunc(c.Findings, isPassing)
}
