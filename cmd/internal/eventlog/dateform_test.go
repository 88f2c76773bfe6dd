package eventlog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

// lines ignores the line numbers of events in a comparison.
var lines = cmpopts.IgnoreFields(Event{}, "Line")

// A column of times in any format is read correctly, provided that some day is past the
// 12th.
func TestDateFormatIsInferredFromColumn(t *testing.T) {
	layouts := map[string]DateOrder{
		"2006-01-02 15:04:05": "", "2006/01/02 15:04": "", "2006-01-02T15:04:05.000+07:00": "",
		"02/01/2006 15:04": "dd/mm/yyyy", "2.1.2006 15:04:05": "dd/mm/yyyy", "01/02/2006 15:04:05Z": "mm/dd/yyyy", "2006-02-01 15:04": "yyyy/dd/mm",
		"2.1.06 15:04": "dd/mm/yyyy", "1/2/06 3:04 PM": "mm/dd/yyyy", "02-Jan-06 15:04": "dd/mm/yyyy", "15h04 02/01/06": "dd/mm/yyyy",
	}
	rapid.Check(t, func(t *rapid.T) {
		layout := rapid.SampledFrom(sortedKeys(layouts)).Draw(t, "layout")
		end := rapid.SampledFrom([]string{"\n", "\r\n", "\r"}).Draw(t, "line end")
		comma := rapid.SampledFrom([]string{",", ";", "\t", "told"}).Draw(t, "separator")
		var b strings.Builder
		if comma == "told" && end != "\r" {
			b.WriteString("sep=;" + end)
		}
		comma = strings.Replace(comma, "told", ";", 1)
		b.WriteString("case:concept:name" + comma + "time:timestamp" + end)
		var want []time.Time
		for i, n := range rapid.SliceOfN(rapid.IntRange(0, 1e6), 1, 20).Draw(t, "minutes") {
			at := time.Date(2026, 1, 25, 0, n, 0, 0, time.UTC)
			if i == 0 {
				at = time.Date(2026, 1, 25, 8, 0, 0, 0, time.UTC) // which tells the order
			}
			want = append(want, at)
			fmt.Fprintf(&b, "1%s%s%s", comma, at.Format(layout), end)
		}
		traces, log, err := openAll(strings.NewReader(b.String()), "log.csv", Options{})
		if err != nil {
			t.Fatalf("openAll: %v\n%s", err, b.String())
		}
		if log.Dates() != layouts[layout] {
			t.Fatalf("read as %q", log.Dates())
		}
		for i, e := range traces[0].Events {
			got := timeOf(e.Attrs, "time:timestamp")
			if strings.Contains(layout, "+07") {
				got = got.Add(7 * time.Hour)
			}
			if !got.Equal(want[i]) {
				t.Fatalf("%s is read as %v, want %v", e.Attrs[1].Text, got, want[i])
			}
		}
	})
}

func TestAmbiguousDatesAreDayFirstUnlessOrderIsGiven(t *testing.T) {
	const doc = "case:concept:name,time:timestamp,due\n1,02/03/2026 08:00,05/06/2026\n1,nonsense,\n"
	american := DateOrder("mm/dd/yyyy")
	for _, c := range []struct {
		given *DateOrder
		want  string
	}{{nil, "2026-03-02T08:00:00 2026-06-05T00:00:00"}, {&american, "2026-02-03T08:00:00 2026-05-06T00:00:00"}} {
		traces, _, err := openAll(strings.NewReader(doc), "log.csv", Options{Dates: c.given, Deadline: "due"})
		if err != nil {
			t.Fatal(err)
		}
		first, second := traces[0].Events[0], traces[0].Events[1]
		if got := first.Attrs[1].Text + " " + first.Attrs[2].Text; got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
		if second.Line != 3 || second.Attrs[1].Text != "nonsense" {
			t.Errorf("%+v: what cannot be read must stay as it is", second)
		}
	}
}

func TestParseDateOrderAcceptsOnlyKnownOrders(t *testing.T) {
	for in, want := range map[string]DateOrder{"dd/mm/yyyy hh:mm": "dd/mm/yyyy", "M-D-YYYY": "mm/dd/yyyy", "yyyy-mm-dd": "", "yyyy.dd.mm": "yyyy/dd/mm"} {
		if got, ok := ParseDateOrder(in); !ok || got != want {
			t.Errorf("ParseDateOrder(%q) = %q, %v; want %q, true", in, got, ok, want)
		}
	}
	for _, in := range []string{"", "dd/mm", "iso", "dd/yyyy/mm"} {
		if got, ok := ParseDateOrder(in); ok {
			t.Errorf("ParseDateOrder(%q) = %q, true; want false", in, got)
		}
	}
}
