package behaviour

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// erring is a ward whose officers work, make mistakes and correct them at random.
type erring struct {
	*City
	r        *rapid.T
	now      time.Time
	cases    []string
	office   string
	officers string
	closures []string
}

func oneOf[T any](w *erring, label string, list ...T) T {
	return rapid.SampledFrom(list).Draw(w.r, label)
}

func (w *erring) must(err error) {
	w.r.Helper()
	if err != nil {
		w.r.Fatal(err)
	}
}

// try sends a command, and reports whether it was accepted.
func (w *erring) try(district, id string, cmd engine.Command) bool {
	cmd.At = w.now
	_, err := w.InDistrict(district).Do(w.r.Context(), id, cmd)
	if _, isRefused := errors.AsType[*errs.RefusedError](err); !isRefused {
		w.must(err)
	}
	w.must(w.RunOnce(w.r.Context()))
	w.r.Logf("%s %s %s %s %v: %v", w.now.Format(time.DateTime), id, cmd.Actor, cmd.Event, cmd.Input, err)
	return err == nil
}

// complete returns the command for an option, with random values in its form.
func (w *erring) complete(actor string, o *view.Option) engine.Command {
	cmd := engine.Command{Event: o.Event, Actor: actor, Input: map[string]any{}}
	for _, f := range o.Form {
		if !f.Required && oneOf(w, "skip "+f.Name, true, false) {
			continue
		}
		switch f.Name {
		case "form", "plan":
			cmd.Input[f.Name] = ScanID
		case "lacks":
			cmd.Input[engine.KeyLacks] = []string{"plan"}
		case "size":
			cmd.Input[f.Name] = oneOf(w, "size", "3", "9")
		case "fee_paid":
			cmd.Input[f.Name] = "50000"
		case "name", engine.KeyReason:
			cmd.Input[f.Name] = "Trần Thị " + oneOf(w, "name", "C", "D")
		case engine.KeyStated:
			last, err := time.Parse(time.RFC3339Nano, f.Max)
			w.must(err)
			cmd.Input[f.Name] = last.Add(-oneOf(w, "before", 0, time.Hour, 30*time.Hour, 100*time.Hour)).Format(time.RFC3339Nano)
		}
	}
	return cmd
}

// act sends a random command that the case offers and whose event passes the filter keep. It reports whether the
// command was accepted.
func (w *erring) act(id string, keep func(event string) bool) bool {
	var commands []engine.Command
	events := map[string]bool{}
	options := map[[2]string]*view.Option{}
	for _, actor := range []string{"binh", "em", "an", "chi", "tam"} {
		doc, err := w.Options(w.r.Context(), id, engine.Command{Actor: actor})
		w.must(err)
		for i := range doc.Options {
			if o := &doc.Options[i]; o.Possible && keep(o.Event) {
				commands, events[o.Event], options[[2]string{actor, o.Event}] = append(commands, engine.Command{Event: o.Event, Actor: actor}), true, o
			}
		}
	}
	if len(commands) == 0 {
		return false
	}
	event := oneOf(w, "event", slices.Sorted(maps.Keys(events))...)
	actor := oneOf(w, "actor", slices.DeleteFunc(commands, func(c engine.Command) bool { return c.Event != event })...).Actor
	return w.try("ward", id, w.complete(actor, options[[2]string{actor, event}]))
}

// licenceWork lists the events of ordinary work on a licence, as opposed to corrections.
var licenceWork = []string{"request", "supplied", "consult", "halt", "sign", "give", "withdraw", engine.Claim, engine.Resume, engine.TakeBack, engine.HandBack}

func (w *erring) work(id string) {
	for _, child := range w.Row("ward", id).Children {
		if child.Open() && oneOf(w, "reply", true, false) {
			w.try("police", child.ID, engine.Command{Event: "agree", Actor: "dung"})
			return
		}
	}
	w.act(id, func(event string) bool {
		return slices.Contains(licenceWork, event)
	})
}

// correct requests a random correction unless one is pending, and usually confirms or declines it. It checks that this
// hides no lateness.
func (w *erring) correct(id string) {
	late := w.lateness()
	breakdown := w.CaseOf("ward", id).Breakdown
	before := w.Row("ward", id)
	isAnswer := func(event string) bool { return event == engine.Confirm || event == engine.Decline }
	if before.Pending == nil {
		w.act(id, func(event string) bool {
			return journal.IsCorrection(event) && (event != engine.Void || before.Seq%3 == 0)
		})
	}
	switch oneOf(w, "answer", "confirm", "confirm", "confirm", "any", "later") {
	case "confirm":
		w.act(id, func(event string) bool { return event == engine.Confirm })
	case "any":
		w.act(id, isAnswer)
	}
	after := w.Row("ward", id)
	still := w.lateness()
	isCorrected := slices.ContainsFunc(w.Entries("ward", id)[before.Seq:], func(e journal.Entry) bool {
		return e.Correction != nil && !e.Kind.IsAnnotation()
	})
	// Lateness may vanish if the case is voided as a duplicate, or if it is reopened and so gets the closures that were
	// declared after its end.
	mayVanish := (after.Voided || after.Calendar != before.Calendar) && isCorrected
	// Lateness may also vanish if the time of receipt is corrected to a later one, or that of the result to an earlier.
	mayVanish = mayVanish || slices.ContainsFunc(w.Entries("ward", id)[before.Seq:], shortensWork)
	breakdownNow := w.CaseOf("ward", id).Breakdown
	if lateSteps(breakdownNow) < lateSteps(breakdown) && !mayVanish {
		w.r.Fatalf("a late step vanished from the account: %s", EntryKinds(w.Entries("ward", id)))
	}
	if breakdownNow.LateSeconds < breakdown.LateSeconds && !mayVanish {
		w.r.Fatalf("the lateness fell from %d s to %d s: %s", breakdown.LateSeconds, breakdownNow.LateSeconds, EntryKinds(w.Entries("ward", id)))
	}

	mayLoseFinding := mayVanish || areSharesOutgrown(breakdown, breakdownNow)
	for _, x := range late {
		if !slices.Contains(still, x) && !(mayLoseFinding && strings.HasPrefix(x, id)) {
			w.r.Fatalf("%s vanished from the report: %s", x, EntryKinds(w.Entries("ward", id)))
		}
	}
}

func shortensWork(e journal.Entry) bool { return e.PostponesReceipt() || !e.StatedReady().IsZero() }

// areSharesOutgrown reports whether a case has become so much later that the finding "overdue" names nobody in the
// ward, although none of their shares has shrunk. That finding names a party whose share is at least a fifth of the
// total, or at least eight hours.
func areSharesOutgrown(before, after *view.TimeBreakdown) bool {
	was, _ := wardShares(before)
	is, total := wardShares(after)

	for party, share := range was {
		if is[party] < share {
			return false
		}
	}
	for _, share := range is {
		if 5*share >= total || share >= 8*time.Hour {
			return false
		}
	}
	return after.LateSeconds > before.LateSeconds
}

// wardShares returns the shares of the ward's parties by "unit/officer", and the total of everybody's shares.
func wardShares(breakdown *view.TimeBreakdown) (shares map[string]time.Duration, total time.Duration) {
	shares = map[string]time.Duration{}
	for _, share := range breakdown.Shares {
		charged := time.Duration(share.Seconds) * time.Second
		total += charged
		if party := share.Party; Deref(party.District) == "ward" {
			shares[Deref(party.Unit)+"/"+Deref(party.Officer)] += charged
		}
	}
	return shares, total
}

// lateSteps returns the number of steps that overran their own time budget.
func lateSteps(breakdown *view.TimeBreakdown) (n int) {
	for _, row := range breakdown.Steps {
		if row.Step != nil && row.AllowedSeconds != nil && row.OverrunSeconds > 0 {
			n++
		}
	}
	return n
}

func (w *erring) report() report.DistrictReport {
	doc, err := report.For(w.Client).Report(w.r.Context(), report.ReportQuery{})
	w.must(err)
	return doc.Districts[0]
}

// lateness returns the cases for which the report has the finding "overdue".
func (w *erring) lateness() (late []string) {
	for _, f := range w.report().Findings {
		if f.Indicator == "overdue" {
			late = append(late, fmt.Sprint(f.Case, " ", f.Indicator))
		}
	}
	return late
}

func (w *erring) changeConfigLog() {
	switch oneOf(w, "change", "closure", "officer", "office") {
	case "closure":
		day := w.now.AddDate(0, 0, rapid.IntRange(-3, 3).Draw(w.r, "day")).Format(time.DateOnly)
		if closure := `{date: "` + day + `", title: Bão | Storm}`; !slices.Contains(w.closures, closure) {
			w.closures = append(w.closures, closure)
		}
	case "officer":
		w.officers = oneOf(w, "officers", "", ", em: [boss]")
	case "office":
		w.office = "bureau"
	}
	_, err := w.TryLoad(licenceWard(w.office, w.officers, w.closures), admin.LoadOptions{})
	w.must(err)
	w.pass(time.Minute)
}

func (w *erring) pass(d time.Duration) {
	w.now = w.now.Add(d)
	w.must(w.Advance(w.r.Context(), w.now))
}

// checkTime checks that every second from the receipt to the result is in exactly one span.
func (w *erring) checkTime(id string) {
	shown := w.CaseOf("ward", id)
	w.CheckBreakdown(&shown)

	var covered time.Duration
	for _, span := range shown.Breakdown.Spans {
		covered += span.To.Sub(span.From)
	}

	end := w.now
	if shown.Resolved != nil {
		end = *shown.Resolved
	}
	start := w.Row("ward", id).CountsFrom()
	if want := end.Truncate(time.Second).Sub(start.Truncate(time.Second)); covered != want {
		w.r.Fatalf("%s: the spans cover %v of %v: %+v", id, covered, want, shown.Breakdown.Spans)
	}
}

// checkDues checks what each correction of a case did to its timers, and counts the corrections.
func (w *erring) checkDues(id string, seen map[string]int) {
	c, open := &casefile.Case{}, &casefile.Case{} // open is the last state in which the case had not ended
	var ledger casefile.OriginalDueLedger
	for _, e := range w.Entries("ward", id) {
		wasEnded := c.Ended()
		if !wasEnded {
			open = c.Clone()
		}
		w.must(casefile.Apply(c, &e))
		ledger.Step(c, &e)
		x := e.Correction
		if x == nil {
			continue
		}
		if seen[string(e.Kind)]++; e.Kind == journal.Reopened && !x.Stated.IsZero() {
			seen["lapse cancelled"]++
		}
		isConfirmed := x.Request > 0 && e.Actor != x.By && slices.Contains([]string{"an", "chi", "tam"}, e.Actor) || x.Alone && e.Actor == "tam"
		if !isConfirmed && !e.Kind.IsAnnotation() && e.Kind != journal.Corrected {
			w.r.Fatalf("%s: no head confirmed entry %d", id, e.Seq)
		}
		if !wasEnded && hidesLaterDue(&ledger, &e, open, c) {
			w.r.Fatalf("%s: the later due of entry %d is not deducted", id, e.Seq)
		}
		if c.Ended() || slices.ContainsFunc(w.Entries("ward", id)[open.Seq:e.Seq], shortensWork) {
			continue
		}
		isBackdated := c.Arrived.Before(open.Arrived) // by this entry or, if it reopens the case, by one after the end
		for _, name := range []string{"legal", sla.StepTimer} {
			was, is := open.Timer(name), c.Timer(name)
			isLater := !was.Due.IsZero() && (is.Due.IsZero() || is.Due.After(was.Due)) || is.Limit.N > was.Limit.N
			switch {
			case is.FirstDue.After(was.FirstDue) || !isBackdated && !is.FirstDue.Equal(was.FirstDue):
				w.r.Fatalf("%s: entry %d moves the first due of %s from %v to %v", id, e.Seq, name, was.FirstDue, is.FirstDue)
			case was.Expired && (isLater || !is.Expired):
				w.r.Fatalf("%s: entry %d gives the expired %s more time", id, e.Seq, name)
			case isLater && (e.Kind != journal.Corrected || !isConfirmed):
				w.r.Fatalf("%s: entry %d moves the due of %s later, unconfirmed", id, e.Seq, name)
			case isLater:
				seen["later due"]++
			}
		}
	}
}

// hidesLaterDue reports whether entry e moved the due date of the timer "legal" later, although the ledger has no
// matching postponement attested by the office.
func hidesLaterDue(ledger *casefile.OriginalDueLedger, e *journal.Entry, before, after *casefile.Case) bool {
	was, is := before.Timer("legal"), after.Timer("legal")
	if was == nil || is == nil || was.Due.IsZero() || !is.Due.After(was.Due) {
		return false
	}

	isOfEntry := func(d journal.Postponement) bool {
		return d.Entry == e.Seq && d.To.Equal(is.Due) && d.AttestedBy == journal.AttestedByOffice
	}
	return !slices.ContainsFunc(ledger.OriginalDues, func(p journal.OriginalDue) bool {
		return slices.ContainsFunc(p.Postponements, isOfEntry)
	})
}

// checkListed checks that the lists and the report agree with the rows on which cases are open.
func (w *erring) checkListed(doc *report.DistrictReport) {
	var open []string
	unsettled := 0
	for _, id := range w.cases {
		if c := w.Row("ward", id); !c.Ended() {
			if open = append(open, id); c.State != "collect" {
				unsettled++
			}
		}
	}
	if got := w.CaseIDs(view.Query{Open: true}); !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(open))) {
		w.r.Fatalf("listed as open: %v, want %v", got, open)
	}
	if got := doc.Cases.Due.Open(); got != unsettled {
		w.r.Fatalf("the report has %d open cases, want %d", got, unsettled)
	}
}

// Corrections of every kind are mixed into random histories, which also have child cases and configuration changes. No
// correction may hide lateness or gain time, and the audit must reproduce each one.
func TestRandomCorrectionsNeverHideLatenessOrGainTime(t *testing.T) {
	t.Parallel()
	seen, runs := map[string]int{}, 0
	rapid.Check(t, func(r *rapid.T) {
		w := &erring{City: licenceCity(t), r: r, now: Monday, office: "office", officers: ", em: [boss]"}
		for range 2 {
			o := openLicence(oneOf(w, "size", 3, 9), w.now)
			o.ID = uuid.NewSHA1(uuid.Nil, []byte{byte(len(w.cases))}).String()
			opened, err := w.OpenCase(r.Context(), o)
			w.must(err)
			w.cases = append(w.cases, opened.Case)
		}
		for range 24 {
			switch id := oneOf(w, "case", w.cases...); oneOf(w, "step", "work", "correct", "pass", "work", "correct", "pass", "work", "register") {
			case "work":
				w.work(id)
			case "correct":
				w.correct(id)
			case "pass":
				w.pass(oneOf(w, "time", 25*time.Hour, 73*time.Hour, 3*time.Hour, time.Minute))
			case "register":
				w.changeConfigLog()
			}
		}
		report := w.report()
		for _, id := range w.cases {
			w.checkTime(id)
			w.checkDues(id, seen)
		}
		w.checkListed(&report)
		verdict, err := audit.Replay(r.Context(), w.Store, audit.Options{})
		if w.must(err); !verdict.OK {
			r.Fatalf("audit: %+v", *verdict.FirstDiscrepancy)
		}
		runs++
	})
	t.Log(seen)
	for _, what := range []string{"corrected", "voided", "reopened", "received_earlier", "correction_declined", "lapse cancelled", "later due"} {
		if runs >= 100 && !t.Failed() && seen[what] == 0 {
			t.Errorf("no history has %q: %v", what, seen)
		}
	}
}
