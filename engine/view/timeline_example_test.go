package view_test

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/view"
)

// A segment refers to its lane by index.
func ExampleTimeline() {
	morning := time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)
	picture := view.Timeline{
		Lanes: []view.TimelineLane{{Title: "Desk"}, {Title: "Land office"}},
		Segments: []view.TimelineSegment{
			{Lane: 0, Title: "Check", From: morning, To: morning.Add(time.Hour)},
			{Lane: 1, Title: "Appraise", From: morning.Add(time.Hour), To: morning.Add(4 * time.Hour)},
		},
	}

	for _, segment := range picture.Segments {
		fmt.Printf("%s: %s, %v\n", picture.Lanes[segment.Lane].Title, segment.Title, segment.To.Sub(segment.From))
	}
	// Output:
	// Desk: Check, 1h0m0s
	// Land office: Appraise, 3h0m0s
}
