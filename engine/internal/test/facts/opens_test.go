package facts

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// closeOn records that Hoan Kiem was, or will be, closed on day.
func (p *province) closeOn(day calendar.Date) {
	p.t.Helper()
	p.t.Logf("closed on %s", day)
	closure := admin.Closure{Districts: []string{hoanKiem}, From: day, Reason: i18n.Verbatim("Storm")}
	_, err := admin.For(p.Operator()).CloseDays(p.t.Context(), closure)
	p.must(err)
	p.must(p.Advance(p.t.Context(), p.now().Add(time.Minute)))
}

// checkOpens checks that a case opens whole for the operator, and for officer if they may see it. The terminal and the
// HTTP API print what those calls return.
func (p *province) checkOpens(number, officer string) {
	p.t.Helper()
	if missing := p.show(number).Missing; len(missing) > 0 {
		p.t.Fatalf("the operator is told %+v", missing)
	}

	c, err := p.As(view.Identity{District: wardOf(number), Officer: officer}).Case(p.t.Context(), number)
	if !errors.Is(err, errs.ErrNotFound) {
		p.must(err)
	}
	if len(c.Missing) > 0 {
		p.t.Fatalf("%s is told %+v", officer, c.Missing)
	}
}

// isCorrection accepts the corrections that need no other case and no new value.
func isCorrection(option *view.Option) bool {
	needsOriginal := func(field view.FormField) bool { return field.Required && field.Name == engine.KeyDuplicateOf }
	return !slices.ContainsFunc(option.Form, needsOriginal) && slices.Contains([]string{
		engine.ReceivedEarlier, engine.ReadyEarlier, engine.Reissue, engine.Reopen, engine.Void, engine.TakeBack,
	}, option.Event)
}

// openLate receives an application, which often came one or two working days before it is entered.
func (w *walk) openLate() string {
	names := []string{"certified-copy", "certified-copy", "household-business", "civil-status-correction", "first-complaint"}
	name := rapid.SampledFrom(names).Draw(w.r, "procedure")
	a := applications[name]
	opening := engine.Opening{Procedure: name, Command: engine.Command{Actor: a.officer, Input: maps.Clone(a.input)}}
	if came := rapid.SampledFrom([]string{"", "26/02 14:00", "27/02 09:00"}).Draw(w.r, "came"); came != "" {
		opening.Received = moment(came).Format(time.RFC3339)
		opening.Input[engine.KeyReason] = "Power cut"
	}

	opened, err := w.in(hoanKiem).OpenCase(w.r.Context(), opening)
	w.must(err)
	return opened.Number
}

func TestEveryCaseThatTheAuditAcceptsOpens(t *testing.T) {
	steps := []string{"onward", "day off", "correct", "confirm", "onward", "day off", "work", "wait"}
	rapid.Check(t, func(r *rapid.T) {
		w := &walk{province: newProvince(r, nil), r: r, pays: true}
		w.cases = []string{w.openLate()}
		for range 10 {
			switch rapid.SampledFrom(steps).Draw(r, "step") {
			case "work":
				w.act(isWork)
			case "onward": // go as far as a result, where most corrections apply
				for range 6 {
					if w.act(func(option *view.Option) bool { return option.Onward }) == "" {
						break
					}
				}
			case "day off":
				today := w.show(w.current()).Calendar.DateOf(w.now())
				w.closeOn(today + calendar.Date(rapid.IntRange(-6, 3).Draw(r, "day")))
			case "correct":
				w.act(isCorrection)
			case "confirm":
				w.act(isEvent(engine.Confirm))
			case "wait":
				w.wait()
			}
			w.checkOpens(w.current(), rapid.SampledFrom(staff[wardOf(w.current())]).Draw(r, "reader"))
		}
		w.page(hoanKiem, "anh", "/cases/"+w.cases[0])

		verdict, err := audit.Replay(r.Context(), w.store, audit.Options{})
		w.must(err)
		if !verdict.OK {
			r.Fatalf("audit: %+v", *verdict.FirstDiscrepancy)
		}
	})
}

// The copy was received on Thursday 5 March, and so was due that day.
func TestCopyThatWasMadeInAPowerCutOpensAfterALateDayOff(t *testing.T) {
	p := newProvince(t, nil)
	p.at("09/03 08:10")
	given := input{"requester": "Âu Thị Một", "copies": 1, "original": engine.OnPaper, "copy": engine.OnPaper, "reason": "Power cut"}
	opened, err := p.in(hoanKiem).OpenCase(t.Context(), engine.Opening{
		Procedure: "certified-copy", Received: moment("05/03 14:00").Format(time.RFC3339),
		Command: engine.Command{Actor: "gam", Input: given},
	})
	p.must(err)
	number := opened.Number
	p.do(number, "gam", "signed_on_paper", input{"signed_by": "The chair"})
	p.at("09/03 11:00")
	p.closeOn(calendar.DateOf(2026, time.March, 6))
	p.do(number, "gam", engine.ReadyEarlier, input{"stated": moment("05/03 14:10"), "reason": "Power cut"})
	p.do(number, "diep", engine.Confirm, nil)

	p.checkOpens(number, "gam")
	says(t, p.page(hoanKiem, "gam", "/cases/"+number), "Reissue a wrong result")
	if p.show(number).Result.Missed {
		t.Error("the case is late")
	}

	p.do(number, "gam", engine.Reissue, input{"reason": "A seal is missing"})
	p.do(number, "diep", engine.Confirm, nil)
	if c := p.show(number); c.Ended != nil {
		t.Errorf("after the reissue, the case is in the state %q", c.State)
	}
}
