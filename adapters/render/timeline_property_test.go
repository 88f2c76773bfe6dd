package render

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// anyTimeline generates an arbitrary timeline, however implausible.
func anyTimeline(t *rapid.T) *view.Timeline {
	now := time.Date(2026, time.December, 1, 1, 0, 0, 0, time.UTC).Add(time.Duration(rapid.IntRange(0, 1e6).Draw(t, "start")) * time.Minute)
	title := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"Tổ Một cửa", `"Phòng" <b>&amp;`, strings.Repeat("Ủy ban nhân dân ", 9)}))
	th := &view.Timeline{EntryURL: title.Draw(t, "url"), Heading: title.Draw(t, "heading")}
	for range rapid.IntRange(1, 14).Draw(t, "lanes") {
		minutes := func(name string) time.Duration {
			return time.Duration(rapid.IntRange(0, 1e5).Draw(t, name)) * time.Minute
		}
		th.Lanes = append(th.Lanes, view.TimelineLane{
			Title: title.Draw(t, "title"), Short: title.Draw(t, "short"), IsAsked: rapid.Bool().Draw(t, "asked"),
			Used: minutes("used"), Overrun: minutes("excess"),
		})
	}
	lane := rapid.IntRange(0, len(th.Lanes)-1)
	pause := rapid.OneOf(rapid.Just(0), rapid.IntRange(0, 600), rapid.IntRange(0, 60*24*90))
	later := func() time.Time { return now.Add(time.Duration(pause.Draw(t, "pause")) * time.Minute) }
	for n := range rapid.IntRange(1, 60).Draw(t, "stretches") {
		s := view.TimelineSegment{
			Lane: lane.Draw(t, "lane"), From: now, To: later(), Title: title.Draw(t, "step"), Entry: int64(n),
			Kind: view.SegmentKind(rapid.IntRange(0, 3).Draw(t, "kind")), Returned: rapid.Bool().Draw(t, "returned"),
		}
		if rapid.Bool().Draw(t, "over") {
			s.OverAt = later()
		}
		th.Segments = append(th.Segments, s)
		now = s.To
	}
	segment := rapid.SampledFrom(th.Segments)
	for range rapid.IntRange(0, 9).Draw(t, "requests") {
		r := view.TimelineSegment{Lane: lane.Draw(t, "office"), From: segment.Draw(t, "asking").From, To: now, Title: title.Draw(t, "status")}
		th.Requests = append(th.Requests, r)
	}
	for first := 1; first < len(th.Segments) && rapid.Bool().Draw(t, "loop"); {
		last := rapid.IntRange(first, len(th.Segments)-1).Draw(t, "last")
		th.Loops = append(th.Loops, view.TimelineLoop{First: first, Last: last, Returns: last - first})
		first = last + 1
	}
	th.Due = later()
	th.IsOverdue = rapid.Bool().Draw(t, "overdue")
	if th.IsOverdue {
		th.Due = segment.Draw(t, "due").From
	}
	if rapid.Bool().Draw(t, "open") {
		th.Now = now
	} else {
		th.Result = segment.Draw(t, "result").To
		th.ResultText = title.Draw(t, "measured")
	}
	return th
}

func TestRandomTimelineRendersAsValidSVG(t *testing.T) {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		th := anyTimeline(t)
		parts := len(th.Segments) + len(th.Lanes) + len(th.Requests) + len(th.Loops)
		for _, size := range []TimelineSize{WideTimeline, PhoneTimeline} {
			svg := Timeline(th, cal, size, i18n.VI)
			if diag := diagnostics(svg); diag != "" {
				t.Fatalf("Timeline draws a faulty picture: %s\n%s", diag, svg)
			}
			if !strings.Contains(svg, `<text class="t-due"`) || len(th.Loops) > 0 && !strings.Contains(svg, `<text class="t-looped"`) {
				t.Fatalf("the due date or the loop has no label:\n%s", svg)
			}
			if most := 1000*parts + 8000; len(svg) > most {
				t.Fatalf("%d bytes for %d parts", len(svg), parts)
			}
		}
	})
}

func TestSVGCheckerDetectsOverlapOverflowAndMalformedXML(t *testing.T) {
	const open, words = `<svg viewBox="0 0 100 50">`, `<text class="name" x="%d" y="%d">abc</text>`
	for want, svg := range map[string]string{
		"":         open + fmt.Sprintf(words+words, 10, 20, 50, 20) + "</svg>",
		"over":     open + fmt.Sprintf(words+words, 10, 20, 30, 25) + "</svg>",
		"outside":  open + fmt.Sprintf(words, 90, 20) + "</svg>",
		"XML":      open,
		"nonsense": `<svg viewBox="0 0 100 50"><path d="M%!v(MISSING)"/></svg>`,
	} {
		if got := diagnostics(svg); got == "" != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", svg, got, want)
		}
	}
}

// diagnostics parses a drawing and describes its defects: labels that overlap or lie outside it, or
// invalid SVG.
func diagnostics(svg string) string {
	type written struct {
		box
		words string
	}
	var texts []written
	var page box
	d := xml.NewDecoder(strings.NewReader(svg))
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return ""
		}
		if err != nil {
			return "no XML: " + err.Error()
		}
		e, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		at := map[string]string{}
		for _, a := range e.Attr {
			at[a.Name.Local] = a.Value
		}
		switch e.Name.Local {
		case "svg":
			sides := strings.Fields(at["viewBox"])
			page = box{span{0, length(sides[2])}, span{0, length(sides[3])}}
		case "rect":
			x, y := length(at["x"]), length(at["y"])
			b := box{span{x, x + length(at["width"])}, span{y, y + length(at["height"])}}
			if b.x.length() < 0 || b.y.length() < 0 || !page.contains(b) {
				return fmt.Sprintf("%s lies outside: %v of %v", at["class"], b, page)
			}
		case "path":
			if strings.Trim(at["d"], "MmLlHhVvz0123456789.- ") != "" {
				return "nonsense: " + at["d"]
			}
		case "text":
			var words string
			if err := d.DecodeElement(&words, &e); err != nil {
				return "no XML: " + err.Error()
			}
			width, x, y := textWidth(at["class"], words), length(at["x"]), length(at["y"])
			switch at["text-anchor"] {
			case "middle":
				x -= width / 2
			case "end":
				x -= width
			}
			w := written{box{span{x, x + width}, span{y - 13, y + 4}}, words}
			if !page.contains(w.box) {
				return fmt.Sprintf("%q stands outside: %v of %v", words, w.box, page)
			}
			for _, o := range texts {
				if w.overlaps(o.box) {
					return fmt.Sprintf("%q stands over %q", words, o.words)
				}
			}
			texts = append(texts, w)
		}
	}
}

func length(s string) int {
	v, err := strconv.Atoi(s)
	if err != nil {
		panic(err)
	}
	return v
}
