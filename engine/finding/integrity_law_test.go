package finding_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// On random histories the detectors agree with a naive reader of the whole journal.
func TestWhatAReaderOfTheWholeJournalFinds(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	attachments := []string{"drawings", "title", "consent"}
	rapid.Check(t, func(r *rapid.T) {
		w.c = &casefile.Case{ID: "c1", District: "d1"}
		w.entries = nil
		some := func() []string {
			return rapid.SliceOfNDistinct(rapid.SampledFrom(attachments), 1, 3, rapid.ID).Draw(r, "papers")
		}
		now := at("04/03/2026 08:00")
		put := func(line string) {
			now = now.Add(time.Duration(rapid.IntRange(1, 60).Draw(r, "hours")) * time.Hour)
			w.do(now.In(time.FixedZone("", 7*3600)).Format("02/01/2006 15:04") + " " + line)
		}
		put("desk open floors=2")
		for range rapid.IntRange(1, 14).Draw(r, "moves") {
			switch {
			case w.c.Wait != "":
				put(fmt.Sprintf("applicant supplied %s floors=%d", strings.Join(some(), " "), rapid.SampledFrom([]int{2, 2, 2, 3}).Draw(r, "floors")))
			case rapid.Bool().Draw(r, "ask"):
				put("appraiser ask reason lacks=" + strings.Join(some(), ","))
			case rapid.Bool().Draw(r, "extend"):
				put("appraiser extend reason")
			default:
				put("appraiser apologise reason promised=2027-06-01")
			}
		}
		got := map[string][]int64{}
		for _, f := range w.findings() {
			if _, read := readings[f.Indicator]; read {
				got[f.Indicator] = append(got[f.Indicator], f.Seq)
			}
		}
		want := map[string][]int64{}
		for indicator, proves := range readings {
			for i := range w.entries {
				if proves(w, w.entries[:i], &w.entries[i]) {
					want[indicator] = append(want[indicator], w.entries[i].Seq)
				}
			}
		}
		if !maps.EqualFunc(got, want, slices.Equal) {
			r.Fatalf("found %v, a reader finds %v", got, want)
		}
	})
}

// readings decide for each indicator whether an entry proves it, given all earlier
// entries.
var readings = map[string]func(w *world, past []casefile.Entry, e *casefile.Entry) bool{
	"late-supplement": func(w *world, past []casefile.Entry, e *casefile.Entry) bool {
		if !asked(e) || slices.ContainsFunc(past, func(p casefile.Entry) bool { return asked(&p) }) {
			return false
		}
		day, open := w.calendar.DateOf(w.entries[0].At), 0
		for open < 3 {
			if day++; len(w.calendar.Hours(day)) > 0 {
				open++
			}
		}
		end, err := w.calendar.CloseOf(day.Civil())
		return err == nil && e.At.After(end)
	},
	"piecemeal-supplement": func(_ *world, past []casefile.Entry, e *casefile.Entry) bool {
		first := slices.IndexFunc(past, func(p casefile.Entry) bool { return asked(&p) })
		if !asked(e) || first < 0 {
			return false
		}
		known := map[string]bool{}
		floors := procedure.Value{}
		for i, p := range past {
			for _, d := range p.Data {
				if d.Name == "floors" {
					if i > first && d.Value != floors {
						return false
					}
					floors = d.Value
				}
			}
			for _, d := range p.Documents {
				known[d.Name] = known[d.Name] || i > first
			}
			for _, attachment := range p.Lacks {
				known[attachment] = true
			}
		}
		return slices.ContainsFunc(e.Lacks, func(attachment string) bool { return !known[attachment] })
	},
	"second-apology": func(_ *world, past []casefile.Entry, e *casefile.Entry) bool {
		return since(past, func(p *casefile.Entry) bool { return p.Event == "apologise" }) > 0 && e.Event == "apologise"
	},
	"due-moved": func(_ *world, past []casefile.Entry, e *casefile.Entry) bool {
		late := since(past, func(p *casefile.Entry) bool { return p.Kind == casefile.Expired && p.Deadline.Timer == "legal" }) > 0
		again := since(past, func(p *casefile.Entry) bool { return p.Event == "extend" }) > 0
		return e.Event == "extend" && (again || late)
	},
}

func asked(e *casefile.Entry) bool { return slices.Contains(e.Issued, procedure.SupplementRequest) }

// since counts entries of a kind in the present run of the clock, which begins
// with every arrival at the appraiser's.
func since(past []casefile.Entry, of func(*casefile.Entry) bool) (n int) {
	for i := range past {
		if past[i].To == "check" {
			n = 0
		}
		if of(&past[i]) {
			n++
		}
	}
	return n
}
