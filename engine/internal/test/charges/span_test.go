package charges

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// Binh has the case on the hours 4 to 10, and Cuc from then until hour 14.
func TestPeriodsAreClippedToRange(t *testing.T) {
	for _, c := range []struct {
		name, last, officer string
		from, to            int
		want                string
	}{
		{"a part of a span", "14", "binh", 6, 20, "6-10"},
		{"a range that begins at its end", "14", "binh", 10, 20, ""},
		{"a range after it", "14", "binh", 11, 20, ""},
		{"a range that ends within a span", "14", "cuc", 0, 12, "10-12"},
		{"a range that outlasts the case", "14 em withdraw", "cuc", 0, 20, "10-14"},
	} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n10 an assign officer=cuc\n" + c.last)

		h := w.history()
		isTheirs := func(span *attribution.Span) bool { return span.Party.Officer == c.officer }
		var got []string
		for _, period := range attribution.Of(h).Periods(instant(c.from*60), instant(c.to*60), isTheirs) {
			got = append(got, workingHour(h, period.From)+"-"+workingHour(h, period.To))
		}
		if got := strings.Join(got, " "); got != c.want {
			t.Errorf("%s: the periods are %q, want %q", c.name, got, c.want)
		}
	}
}

func TestSpanBeforeHandoverIsThatOfFormerHolder(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10 an assign officer=cuc\n14")
	a, handover := attribution.Of(w.history()), instant(10*60)

	for after, want := range map[time.Duration]string{0: "binh", time.Second: "cuc"} {
		if got := a.SpanBefore(handover.Add(after)).Party.Officer; got != want {
			t.Errorf("%v after the handover, the span before is that of %s, want %s", after, got, want)
		}
	}
	if got := a.SpanBefore(instant(0)); got != nil {
		t.Errorf("the span before the opening is %+v, want none", got)
	}
}
