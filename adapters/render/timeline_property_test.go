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

// anyThread generates an arbitrary thread, however implausible.
func anyThread(t *rapid.T) *view.Timeline {
	now := time.Date(2026, time.December, 1, 1, 0, 0, 0, time.UTC).Add(time.Duration(rapid.IntRange(0, 1e6).Draw(t, "start")) * time.Minute)
	title := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"Tổ Một cửa", `"Phòng" <b>&amp;`, strings.Repeat("Ủy ban nhân dân ", 9)}))
	th := &view.Timeline{Label: title.Draw(t, "label")}
	for range rapid.IntRange(1, 14).Draw(t, "lanes") {
		th.Lanes = append(th.Lanes, view.TimelineLane{Title: title.Draw(t, "title"), Short: title.Draw(t, "short")})
	}
	lane := rapid.IntRange(0, len(th.Lanes)-1)
	pause := rapid.OneOf(rapid.Just(0), rapid.IntRange(0, 600), rapid.IntRange(0, 60*24*90))
	later := func() time.Time { return now.Add(time.Duration(pause.Draw(t, "pause")) * time.Minute) }
	for n := range rapid.IntRange(1, 60).Draw(t, "stretches") {
		s := view.TimelineSegment{Lane: lane.Draw(t, "lane"), From: now, To: later(), Kind: view.SegmentKind(rapid.IntRange(0, 5).Draw(t, "kind")), Returned: rapid.Bool().Draw(t, "returned")}
		if rapid.Bool().Draw(t, "limited") {
			s.Due = later()
		}
		th.Segments = append(th.Segments, s)
		th.Entries = append(th.Entries, view.TimelineEntry{Lane: s.Lane, At: now, Number: int64(n + 1), Refused: n%9 == 8, Toward: lane.Draw(t, "toward")})
		now = s.To
	}
	entry := rapid.IntRange(0, len(th.Entries)-1)
	for range rapid.IntRange(0, 9).Draw(t, "asked") {
		th.Consultations = append(th.Consultations, view.TimelineConsultation{Office: th.Lanes[0], By: lane.Draw(t, "by"), From: th.Entries[entry.Draw(t, "from")].At, To: now})
	}
	for range rapid.IntRange(0, 4).Draw(t, "limits") {
		th.Limits = append(th.Limits, view.TimelineLimit{At: later(), Text: title.Draw(t, "words"), Late: rapid.Bool().Draw(t, "late")})
	}
	for n := range rapid.IntRange(0, 12).Draw(t, "findings") {
		th.Findings = append(th.Findings, view.TimelineFinding{Number: n + 1, Entry: entry.Draw(t, "entry"), Cites: []int{entry.Draw(t, "cited")}, Lane: lane.Draw(t, "marked")})
	}
	if rapid.Bool().Draw(t, "open") {
		th.Now = now
	} else {
		th.Result, th.ResultText = th.Entries[entry.Draw(t, "result")].At, title.Draw(t, "measured")
	}
	return th
}

func TestAnyThreadIsADrawing(t *testing.T) {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		th := anyThread(t)
		parts := len(th.Segments) + len(th.Entries) + len(th.Lanes) + len(th.Consultations) + len(th.Limits) + len(th.Findings)
		for _, size := range []TimelineSize{WideTimeline, PhoneTimeline} {
			svg := Timeline(th, cal, size, i18n.VI)
			if fault := faults(svg); fault != "" {
				t.Fatalf("%s\n%s", fault, svg)
			}
			if most := 1000*parts + 8000; len(svg) > most {
				t.Fatalf("%d bytes for %d parts", len(svg), parts)
			}
		}
	})
}

func TestFaultsAreSeen(t *testing.T) {
	const open, words = `<svg viewBox="0 0 100 50">`, `<text class="name" x="%d" y="%d">abc</text>`
	for want, svg := range map[string]string{
		"":         open + fmt.Sprintf(words+words, 10, 20, 50, 20) + "</svg>",
		"over":     open + fmt.Sprintf(words+words, 10, 20, 30, 25) + "</svg>",
		"outside":  open + fmt.Sprintf(words, 90, 20) + "</svg>",
		"XML":      open,
		"nonsense": `<svg viewBox="0 0 100 50"><path d="M%!v(MISSING)"/></svg>`,
	} {
		if got := faults(svg); got == "" != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", svg, got, want)
		}
	}
}

// faults parses a drawing and describes its defects: labels that overlap or lie outside it, or
// invalid SVG.
func faults(svg string) string {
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
			page = box{0, 0, length(sides[2]), length(sides[3])}
		case "path":
			if strings.Trim(at["d"], "MmLlHhVvz0123456789.- ") != "" {
				return "nonsense: " + at["d"]
			}
		case "text":
			var words string
			if err := d.DecodeElement(&words, &e); err != nil {
				return "no XML: " + err.Error()
			}
			size, class := textSize, " "+at["class"]+" "
			if strings.Contains(class, " figure ") {
				size = numberSize
			}
			long, x, y := textWidth(words, size), length(at["x"]), length(at["y"])
			switch {
			case strings.Contains(class, " mid "):
				x -= long / 2
			case strings.Contains(class, " end "):
				x -= long
			}
			w := written{box{x, y - size*7/10, x + long, y}, words}
			if w.left < -1 || w.right > page.right+1 || w.top < 0 || w.bottom > page.bottom {
				return fmt.Sprintf("%q stands outside: %v of %v", words, w.box, page)
			}
			for _, o := range texts {
				if w.left < o.right && o.left < w.right && w.top < o.bottom && o.top < w.bottom {
					return fmt.Sprintf("%q stands over %q", words, o.words)
				}
			}
			texts = append(texts, w)
		}
	}
}

func length(s string) px {
	v, err := strconv.ParseFloat(s, 64)
	if err != nil {
		panic(err)
	}
	return px(v*10 + 0.5)
}
