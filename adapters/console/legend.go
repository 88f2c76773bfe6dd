package console

import (
	"html/template"
	"net/http"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// legendPage explains how to read a thread: each line style, then a made-up example.
type legendPage struct {
	layout
	Lines                    []legendLine
	WideThread, NarrowThread template.HTML
}

type legendLine struct {
	Drawing template.HTML
	Text    string
}

var lineStyles = []struct {
	kind view.SegmentKind
	late bool
	text i18n.Text
}{
	{view.SegmentClaimed, false, i18n.T("Solid: it is with an officer.")},
	{view.SegmentUnclaimed, false, i18n.T("Hollow: the unit holds it, but nobody has claimed it.")},
	{view.SegmentWaitsForApplicant, false, i18n.T("Dashed: waiting for the applicant, or for a date.")},
	{view.SegmentWaitsForOffice, false, i18n.T("Dotted: waiting for another office.")},
	{view.SegmentSuspended, false, i18n.T("Sparse dots: suspended; the time counts against nobody.")},
	{view.SegmentClaimed, true, i18n.T("Red after the due date mark: this step is late.")},
}

func (req *request) showLegend() error {
	cal := req.cal
	at := func(day, hour, minute int) time.Time {
		return cal.Midnight(calendar.DateOf(2026, time.December, 7) + calendar.Date(day)).Add(time.Duration(hour*60+minute) * time.Minute)
	}
	p := legendPage{layout: req.newLayout(req.say("How to read a case timeline"), "")}
	for _, s := range lineStyles {
		segment := view.TimelineSegment{From: at(0, 8, 0), To: at(0, 17, 0), Kind: s.kind}
		if s.late {
			segment.Due = at(0, 11, 0)
		}
		drawing := render.TimelineLine(cal, segment)
		p.Lines = append(p.Lines, legendLine{template.HTML(drawing), s.text.In(req.lang)})
	}
	due := at(3, 17, 0)
	t := view.Timeline{
		Lanes: []view.TimelineLane{
			{Title: req.say("Front desk"), Short: req.say("Desk")},
			{Title: req.say("legend::Division"), Short: req.say("Division")},
			{Title: req.say("Leaders")},
		},
		Segments: []view.TimelineSegment{
			{Lane: 0, From: at(0, 8, 20), To: at(0, 10, 0), Kind: view.SegmentUnclaimed}, {Lane: 0, From: at(0, 10, 0), To: at(0, 11, 30)},
			{Lane: 1, From: at(0, 11, 30), To: at(1, 9, 0), Kind: view.SegmentUnclaimed}, {Lane: 1, From: at(1, 9, 0), To: at(1, 15, 0)},
			{Lane: 2, From: at(1, 15, 0), To: at(2, 9, 0)}, {Lane: 1, From: at(2, 9, 0), To: at(2, 14, 0), Returned: true},
			{Lane: 2, From: at(2, 14, 0), To: at(2, 16, 0)}, {Lane: 0, From: at(2, 16, 0), To: at(4, 9, 0), Kind: view.SegmentWaitsForApplicant},
		},
		Limits: []view.TimelineLimit{{At: due, Text: req.say("time limit ") + view.LongDue(cal, due, due).In(req.lang)}},
		Result: at(2, 16, 0), ResultText: view.TimeSaved(cal, at(2, 16, 0), due).In(req.lang),
		Findings: []view.TimelineFinding{{Number: 1, Entry: 5, Cites: []int{4}, Lane: 2}},
		Label: req.say(
			"Example: three units, one return, and an early result"),
	}
	for i, s := range t.Segments {
		lane := s.Lane
		if i > 0 {
			lane = t.Segments[i-1].Lane
		}
		t.Entries = append(t.Entries, view.TimelineEntry{Lane: lane, At: s.From, Number: int64(i + 1)})
	}
	t.Entries = append(t.Entries, view.TimelineEntry{Lane: 0, At: at(4, 9, 0), Number: int64(len(t.Segments) + 1)})
	p.WideThread = template.HTML(render.Timeline(&t, cal, render.WideTimeline, req.lang))
	p.NarrowThread = template.HTML(render.Timeline(&t, cal, render.PhoneTimeline, req.lang))
	return req.render(http.StatusOK, "legend.html", p)
}
