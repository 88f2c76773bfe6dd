package city_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// The two weeks run from Monday 30 November until 15:00 on Friday 11 December.
func TestDemoIncludesOneCaseLoopingBetweenWardAndLandOffice(t *testing.T) {
	files, err := city.DemoDistricts(1) // the second ward then has no other case
	must(t, err)
	config := city.Config{Store: memory.New(memory.Config{Virtual: true}), Seed: 1, Weeks: 2, Daily: 1}
	town, err := city.New(t.Context(), config, files)
	must(t, err)
	town.StoryAt = town.End()
	_, err = town.Run(t.Context())
	must(t, err)

	ward := town.Engine.Operator().InLanguage("en").InDistrict("phuong-xuan-huong")
	list, err := ward.Cases(t.Context(), view.Query{Report: view.ReportFilter{Pending: true, Agency: "Provincial land office"}, Looping: true})
	must(t, err)
	if len(list.Cases) != 1 {
		t.Fatalf("%d cases are in a loop at the land office, want 1", len(list.Cases))
	}

	t.Run("the picture has the office's steps and units", func(t *testing.T) {
		bounced, err := ward.Case(t.Context(), list.Cases[0].ID)
		must(t, err)
		testPictureOfTheLandCase(t, &bounced)
	})

	t.Run("it is pending in the office's row, and in no unit's", func(t *testing.T) {
		week, err := report.For(ward).Overview(t.Context(), report.OverviewQuery{Period: "2026-W50"})
		must(t, err)
		if len(week.Bodies) != 1 || week.Bodies[0].Title != "Provincial land office" || week.Bodies[0].Pending != 1 {
			t.Errorf("the other offices are %+v", week.Bodies)
		}

		atDesk, err := ward.Cases(t.Context(), view.Query{Unit: "do-thi", Report: view.ReportFilter{Pending: true}})
		must(t, err)
		if pending := week.Unit("phuong-xuan-huong", "do-thi").Pending; pending != 0 || len(atDesk.Cases) != 0 {
			t.Errorf("the unit that follows up counts %d, and lists %d", pending, len(atDesk.Cases))
		}
	})
}

// testPictureOfTheLandCase checks the timeline of the case that bounced. The land office is open from 08:00 to 12:00
// and from 13:00 to 17:00. It has 12 hours to check, and 4 to approve.
func testPictureOfTheLandCase(t *testing.T, bounced *view.CaseDetail) {
	picture := bounced.Timeline
	local := func(at time.Time) string { return bounced.Calendar.Local(at).Format("Mon 15:04") }

	var got []string
	var marked time.Duration
	for _, segment := range picture.Segments {
		line := local(segment.From) + " " + segment.Title
		if lane := picture.Lanes[segment.Lane]; lane.IsAsked {
			line += " at " + lane.Title
		}
		if segment.Returned {
			line += ", returned"
		}
		if !segment.OverAt.IsZero() {
			line += ", over"
			marked += bounced.Calendar.Between(segment.OverAt, segment.To)
		}
		got = append(got, line)
	}

	const check = " Check the drawing at Registration (Provincial land office)"
	want := []string{
		"Mon 08:30 Prepare the file",
		"Mon 14:00" + check + ", over", // 5 hours
		"Tue 10:00 Prepare the file, returned",
		"Tue 15:00" + check + ", over",                                          // 18.5 hours
		"Fri 08:30 Approve the map at Directors (Provincial land office), over", // 2.5 hours
		"Fri 11:00 Prepare the file, returned",
		"Fri 15:00" + check + ", over", // 19.5 hours
		"Wed 09:30 Prepare the file, returned",
		"Wed 15:30" + check + ", over", // 15.5 hours
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("picture of the land case (-want +got):\n%s", diff)
	}

	// The four requests take 5, 21, 19.5 and 15.5 hours, and the step allows 16.
	if want := "A step took too long: Registration (Provincial land office) +45 h"; picture.Heading != want {
		t.Errorf("its heading is %q", picture.Heading)
	}
	if marked != 45*time.Hour {
		t.Errorf("its bars mark %v as charged, want 45h", marked)
	}
	if len(picture.Requests) != 0 || len(picture.Loops) != 1 || picture.Loops[0].Returns != 3 {
		t.Errorf("it has the bars %+v beside its path, and the loops %+v", picture.Requests, picture.Loops)
	}
}
