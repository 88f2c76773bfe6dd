package finding_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestImproperDocumentRequestFindingsMatchNaiveImplementationOnRandomCases(t *testing.T) {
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
				brought := some()
				actor := "applicant"
				if slices.ContainsFunc(w.c.Lacks, func(name string) bool { return !slices.Contains(brought, name) }) {
					actor = "desk" // only an officer can accept an incomplete supplement
				}
				put(fmt.Sprintf("%s supplied %s floors=%d", actor, strings.Join(brought, " "), rapid.SampledFrom([]int{2, 2, 2, 3}).Draw(r, "floors")))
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
			if f.Indicator == "improper-supplement" {
				got[f.Indicator] = append(got[f.Indicator], f.Seq)
			}
		}
		want := map[string][]int64{}
		for i := range w.entries {
			past, e := w.entries[:i], &w.entries[i]
			if isImproperRequest(w, past, e) {
				want["improper-supplement"] = []int64{e.Seq} // the episode has one finding
			}
			evidence := func(f finding.Finding) bool {
				return f.Indicator == "missing-apology" && slices.Contains(f.Evidence, e.Seq)
			}
			if apologised(e) && since(past, apologised) > 0 && !slices.ContainsFunc(w.findings(), evidence) {
				r.Fatalf("the second apology in entry %d is not found", e.Seq)
			}
		}
		if !maps.EqualFunc(got, want, slices.Equal) {
			r.Fatalf("found %v, a reader finds %v", got, want)
		}
	})
}

// isImproperRequest reports whether an entry asks for documents again, or after the third working day. Repeating a
// request within 16 working hours of the applicant's upload is proper.
func isImproperRequest(w *world, past []journal.Entry, e *journal.Entry) bool {
	if !asked(e) {
		return false
	}
	if upload := repeatedUpload(past, e); upload != nil {
		return w.calendar.Between(upload.At, e.At) > 16*time.Hour
	}
	if slices.ContainsFunc(past, func(p journal.Entry) bool { return asked(&p) }) {
		return true
	}
	day, open := w.calendar.DateOf(w.entries[0].At), 0
	for open < 3 {
		day++
		if len(w.calendar.Hours(day)) > 0 {
			open++
		}
	}
	end, err := w.calendar.CloseOf(day.Civil())
	return err == nil && e.At.After(end)
}

// repeatedUpload returns the applicant's own supplement for whose documents request asks again. It returns nil if
// request asks for anything else, or if an earlier request has already used the case's one repetition.
func repeatedUpload(past []journal.Entry, request *journal.Entry) *journal.Entry {
	var requested []string
	var supplement *journal.Entry
	for i := range past {
		switch e := &past[i]; {
		case asked(e) && repeatedUpload(past[:i], e) != nil:
			return nil
		case asked(e):
			requested = e.Lacks
		case e.Event == "supplied":
			supplement = e
		}
	}

	isNew := func(name string) bool { return !slices.Contains(requested, name) }
	if supplement == nil || supplement.Actor != journal.Applicant || slices.ContainsFunc(request.Lacks, isNew) {
		return nil
	}
	return supplement
}

func apologised(e *journal.Entry) bool { return e.Event == "apologise" }

func asked(e *journal.Entry) bool { return slices.Contains(e.Issued, procedure.SupplementRequest) }

// since counts the matching entries in the current run of the timer. A run begins whenever the case enters the state
// "check".
func since(past []journal.Entry, of func(*journal.Entry) bool) (n int) {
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
