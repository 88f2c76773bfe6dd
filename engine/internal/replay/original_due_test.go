package replay_test

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
)

// See [office.lists] for the notation of findings.

// waits holds the replacements that add two waits to the licence. The wait for a fee pauses the timer, and the wait for
// the tax office does not.
var waits = []string{
	"paused_in: [lacking]", "paused_in: [lacking, paying]",
	"      look_up:", "      charge: {title: Thu phí | Charge, at_most: 1, to: paying}\n" +
		"      refer: {title: Chuyển thuế | Refer, at_most: 1, to: taxing}\n      look_up:",
	"  lacking:\n", `  paying:
    owner: desk
    duty: Chờ nộp phí | Await the fee
    waits_for: applicant
    within: 30 days
    transitions: {paid: {title: Đã nộp | Paid, by: [applicant, desk], to: check}}
  taxing:
    owner: desk
    duty: Chờ cơ quan thuế | Await the tax office
    waits_for: agency
    agency: Cơ quan thuế | Tax office
    within: 1 working day
    transitions: {assessed: {title: Đã có thuế | Assessed, to: check}}
  lacking:
`,
}

// newWaitingOffice returns an office that has received the named cases on 9 March. They are due on the 16th at 17:00.
func newWaitingOffice(s *scene, names ...string) *office {
	o := newOffice(s)
	o.adopt(march(6, 10), "licence", 2, waits...)
	for _, name := range names {
		o.open(march(9, 9), name)
	}
	return o
}

// moveAll makes Bình send the same transition to each of the named cases.
func (o *office) moveAll(at time.Time, event string, names ...string) {
	o.Helper()
	for _, name := range names {
		o.play(transition(at, name, event, "binh"))
	}
}

// ownWordActs lists the ways to gain time that rest only on the district's own statement. A working day has eight
// hours.
var ownWordActs = []attack{
	{"the desk ends a late request for documents", func(s *scene) {
		o := newWaitingOffice(s, "sham", "prompt", "needless")
		o.do(march(10, 9), "prompt", "an", "request")
		for _, name := range []string{"sham", "needless"} {
			o.do(march(13, 9), name, "an", "request")
		}
		o.moveAll(march(16, 9), "supplied", "needless")
		o.moveAll(march(16, 9), "grant", "needless")
		o.moveAll(march(18, 9), "supplied", "sham", "prompt")
		o.moveAll(march(18, 17), "grant", "sham", "prompt")

		o.lists("promise: prompt, sham")
		s.passes("working time added, or charged to another party: 72 h") // waits of six days and of three
	}},
	{"a storm is entered during a wait for documents", func(s *scene) {
		o := newWaitingOffice(s, "prompt", "tardy")
		o.do(march(13, 9), "prompt", "an", "request") // after two of the six days, without those of the storm
		o.do(march(16, 14), "tardy", "an", "request")
		o.play(load(march(17, 9), "chi", closedOn("2026-03-10", "2026-03-11"))) // both would be due on the 18th
		o.moveAll(march(19, 9), "supplied", "prompt", "tardy")
		o.moveAll(march(19, 17), "grant", "prompt", "tardy")

		o.lists("promise: prompt, tardy")
	}},
	{"the desk ends a wait by a withdrawal", func(s *scene) {
		o := newWaitingOffice(s, "parked", "quick", "sham", "prompt")
		o.moveAll(march(10, 9), "charge", "parked", "quick")
		o.do(march(10, 9), "prompt", "an", "request")
		o.do(march(16, 9), "sham", "an", "request")
		o.moveAll(march(16, 17), "withdraw", "quick")
		o.moveAll(march(17, 17), "withdraw", "parked")
		o.moveAll(march(19, 17), "withdraw", "sham", "prompt")

		o.lists("promise: parked, prompt, quick, sham")
	}},
	{"the desk ends a wait for a fee", func(s *scene) {
		o := newWaitingOffice(s, "parked", "parked too", "quick", "confirmed")
		o.moveAll(march(10, 9), "charge", "parked", "parked too", "quick", "confirmed")
		o.moveAll(march(12, 9), "paid", "quick")
		o.moveAll(march(16, 17), "grant", "quick")
		o.moveAll(march(19, 9), "paid", "parked", "parked too")
		c, err := o.engine.Operator().Case(o.Context(), id("confirmed"))
		must(o, err)
		_, err = o.engine.Operator().Do(o.Context(), c.ID, engine.Command{Event: "paid", Actor: engine.ActorApplicant, IfMatch: c.ETag})
		must(o, err)
		o.moveAll(march(19, 17), "grant", "parked", "parked too", "confirmed")

		o.lists("promise: parked, parked too")
	}},
	{"the desk records the answer of an outside body late", func(s *scene) {
		o := newWaitingOffice(s, "blamed", "harmless")
		o.moveAll(march(9, 9), "refer", "blamed", "harmless") // the answer is due on the 10th
		o.moveAll(march(12, 17), "assessed", "harmless")
		o.moveAll(march(12, 17), "grant", "harmless")
		o.moveAll(march(17, 17), "assessed", "blamed")
		o.moveAll(march(17, 17), "grant", "blamed")

		o.countsLate(1)
	}},
	{"leave takes a delay off an officer", func(s *scene) {
		o := newWaitingOffice(s, "shelved", "punctual")
		o.moveAll(march(9, 9), engine.Claim, "shelved", "punctual")
		o.play(load(march(9, 10), "chi", strings.Replace(binhOnLeave(10, 13), ", substitute: an", "", 1)))
		o.moveAll(march(16, 9), "grant", "punctual")
		o.moveAll(march(18, 17), "grant", "shelved")

		o.lists("leave by chi: shelved")
		s.passes("working time added, or charged to another party: 16 h") // the whole overrun, which is less than the leave
	}},
	{"the desk withdraws an overdue case", func(s *scene) {
		o := newWaitingOffice(s, "overdue", "punctual")
		o.moveAll(march(16, 9), "withdraw", "punctual")
		o.moveAll(march(17, 9), "withdraw", "overdue")
		o.lists("promise: punctual")
		o.countsLate(1)
	}},
	{"the holder suspends a case or extends its limit", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(6, 10), "licence", 2, "      look_up:",
			"      rest: {title: Tạm dừng | Suspend, needs: [reason], suspends: 20 working days}\n"+
				"      verify: {title: Xác minh | Verify, needs: [reason], at_most: 2, extends: {legal: 2 working days}}\n      look_up:")
		for _, name := range []string{"suspended", "extended", "needless", "expired"} {
			o.open(march(9, 9), name)
		}
		o.do(march(16, 9), "suspended", "an", "rest")
		for _, name := range []string{"extended", "extended", "needless"} {
			o.do(march(16, 9), name, "an", "verify")
		}
		o.do(march(16, 10), "needless", "an", "grant")
		o.do(march(17, 9), "expired", "an", "verify")
		o.do(march(18, 9), "expired", "an", "grant")
		o.play(transition(march(20, 9), "suspended", "resume", "an"))
		o.do(march(20, 9), "suspended", "an", "grant")
		o.do(march(20, 9), "extended", "an", "grant")

		o.lists("promise: extended, suspended")
		o.countsLate(1)
	}},
	{"a head confirms the later receipt that removes their own lateness", func(s *scene) {
		o := newWaitingOffice(s)
		o.open(march(11, 9), "own")
		o.correct(march(11, 9), "own", engine.ReceivedEarlier, engine.KeyStated, "2026-03-09T09:00") // due on the 16th
		o.play(transition(march(11, 10), "own", engine.Claim, "an"))
		o.correct(march(17, 9), "own", engine.ReceivedEarlier, engine.KeyStated, "2026-03-11T08:00") // due on the 18th
		o.do(march(18, 9), "own", "an", "grant")

		o.lists("promise: own")
		s.passes("working time added, or charged to another party: 16 h")
	}},
	{"an unfinished result is issued in time, and then issued again", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(6, 10), "licence", 2, "to: granted}", "to: ready}",
			"paused_in:", "starts: [check], stops: [ready], paused_in:", "  granted: {", `  ready:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Trả | Hand over, to: granted}
      reissue: {title: Cấp lại | Reissue, needs: [reason], at_most: 1, to: check}
  granted: {`)
		o.open(march(9, 9), "unfinished")
		o.do(march(16, 9), "unfinished", "an", "grant")
		o.do(march(17, 9), "unfinished", "an", "reissue")
		o.do(march(20, 9), "unfinished", "an", "grant")
		o.lists("promise: unfinished", "adoption by command line: unfinished") // version 1 restarts no timer
	}},
	{"a case is granted in time, and the work goes on in another", func(s *scene) {
		o := newWaitingOffice(s, "closed", "done")
		o.moveAll(march(16, 9), "grant", "closed", "done")
		o.open(march(17, 9), "closed again", func(x *engine.Opening) { x.Follows = id("closed") })
		o.open(march(17, 9), "done, and another matter")
		o.lists("receipt by an: closed again")
	}},
	{"an application is held back until after the cut-off", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(6, 10), "licence", 2, "}, 5 working days]", `}, "same day cut-off 15:00"]`)
		o.open(march(9, 15).Add(5*time.Minute), "held")
		o.open(march(9, 15).Add(5*time.Minute), "prompt")
		o.open(march(9, 16), "evening")
		o.moveAll(march(9, 16), "grant", "prompt")
		o.moveAll(march(10, 9), "grant", "held", "evening")
		o.lists("receipt by an: held")
	}},
	{"a withdrawn case is filed again under the same name", func(s *scene) {
		o := newOffice(s)
		o.adopt(march(6, 10), "licence", 2, "data: {", "data: {applicant_name: {type: string, personal: true, title: Tên | Name}, ",
			"needs: [large]", "needs: [large, applicant_name]")
		byName := func(x *engine.Opening) { x.Applicant, x.Input["applicant_name"] = "", "Lê Thị Mai" }
		o.open(march(9, 9), "first", byName)
		o.moveAll(march(16, 9), "withdraw", "first")
		o.open(march(16, 10), "second", byName)
		o.moveAll(march(18, 9), "grant", "second")

		o.lists("promise: first", "refiling: second")
	}},
	{"a step gets more time in a procedure without a case timer", func(s *scene) {
		o := newOffice(s)
		adopt := func(at time.Time, version int, small string) {
			o.adopt(at, "errand", version, "timers:\n  legal:", "#",
				"within: 5 working days", "within: [{when: data.large, within: 10 working days}, "+small+"]")
		}
		adopt(march(6, 10), 1, "5 working days")
		for _, name := range []string{"corrected", "needless", "migrated", "prompt"} {
			o.open(march(9, 9), name, func(x *engine.Opening) { x.Procedure = "errand" })
		}
		o.correct(march(10, 9), "corrected", engine.Correct, "large", "true")
		o.correct(march(10, 9), "needless", engine.Correct, "large", "true")

		adopt(march(11, 9), 2, "7 working days")
		o.now = march(11, 10)
		_, err := o.engine.Operator().Migrate(o.Context(), engine.Migration{Procedure: "errand", From: 1, To: 2, Reason: "amended"})
		must(o, err)
		o.moveAll(march(16, 9), "grant", "needless", "prompt")
		o.moveAll(march(18, 9), "grant", "migrated")
		o.moveAll(march(20, 9), "grant", "corrected")

		o.lists("correction by binh: corrected", "migration by command line: migrated")
	}},
	{"a day on which officers worked is closed afterwards", func(s *scene) {
		o := newWaitingOffice(s, "worked", "untouched")
		o.moveAll(march(10, 9), "grant", "worked")
		o.moveAll(march(11, 9), "grant", "untouched")
		o.play(load(march(12, 9), "chi", closedOn("2026-03-10")))
		o.lists("closure by chi: worked")
	}},
}
