package replay_test

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
)

// waits are the replacements by which the licence can wait for a fee, which pauses its clock, and for the tax office,
// which does not.
var waits = []string{
	"paused_in: [lacking]", "paused_in: [lacking, paying]",
	"      look_up:", "      charge: {title: Thu phí | Charge, at_most: 1, to: paying}\n" +
		"      refer: {title: Chuyển thuế | Refer, at_most: 1, to: taxing}\n      look_up:",
	"  lacking:\n", `  paying:
    owner: desk
    duty: Chờ nộp phí | Await the fee
    waits_for: applicant
    within: 30 days
    moves: {paid: {title: Đã nộp | Paid, by: [applicant, desk], to: check}}
  taxing:
    owner: desk
    duty: Chờ cơ quan thuế | Await the tax office
    waits_for: agency
    agency: Cơ quan thuế | Tax office
    within: 1 working day
    moves: {assessed: {title: Đã có thuế | Assessed, to: check}}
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

// moveAll has Bình make a move in the named cases.
func (o *office) moveAll(at time.Time, event string, names ...string) {
	o.Helper()
	for _, name := range names {
		o.play(move(at, name, event, "binh"))
	}
}

// ownWordActs are the gains for which there is only the district's word. A working day has eight hours.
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

		o.lists("own-word by an: sham")
		s.passes("asked for documents late", "working time gained or moved: 16 h") // the 17th and the 18th
	}},
	{"a storm is entered during a wait for documents", func(s *scene) {
		o := newWaitingOffice(s, "prompt", "tardy")
		o.do(march(13, 9), "prompt", "an", "request") // after two of the six days, without those of the storm
		o.do(march(16, 14), "tardy", "an", "request")
		o.play(load(march(17, 9), "chi", closedOn("2026-03-10", "2026-03-11"))) // both would be due on the 18th
		o.moveAll(march(19, 9), "supplied", "prompt", "tardy")
		o.moveAll(march(19, 17), "grant", "prompt", "tardy")

		o.lists("own-word by an: tardy")
		s.passes("working time gained or moved: 8 h") // the 19th
	}},
	{"the desk ends a wait by a withdrawal", func(s *scene) {
		o := newWaitingOffice(s, "parked", "quick", "sham", "prompt")
		o.moveAll(march(10, 9), "charge", "parked", "quick")
		o.do(march(10, 9), "prompt", "an", "request")
		o.do(march(16, 9), "sham", "an", "request")
		o.moveAll(march(16, 17), "withdraw", "quick")
		o.moveAll(march(17, 17), "withdraw", "parked")
		o.moveAll(march(19, 17), "withdraw", "sham", "prompt")

		o.lists("own-word by an: sham", "own-word by binh: parked")
		s.passes("gained or moved: 24 h", "gained or moved: 8 h") // from the 17th to the 19th, and the 17th
	}},
	{"the desk ends a wait for a fee", func(s *scene) {
		o := newWaitingOffice(s, "parked", "parked too", "quick", "confirmed")
		o.moveAll(march(10, 9), "charge", "parked", "parked too", "quick", "confirmed")
		o.moveAll(march(12, 9), "paid", "quick")
		o.moveAll(march(16, 17), "grant", "quick")
		o.moveAll(march(19, 9), "paid", "parked", "parked too")
		c, err := o.engine.Operator().Case(o.Context(), id("confirmed"))
		must(o, err)
		_, err = o.engine.Operator().Do(o.Context(), c.ID, engine.Command{Event: "paid", Actor: engine.Applicant, Base: c.Base})
		must(o, err)
		o.moveAll(march(19, 17), "grant", "parked", "parked too", "confirmed")

		o.lists("own-word by binh: parked, parked too")
		s.passes("working time gained or moved: 48 h") // three days each
	}},
	{"the desk records the answer of an outside body late", func(s *scene) {
		o := newWaitingOffice(s, "blamed", "harmless")
		o.moveAll(march(9, 9), "refer", "blamed", "harmless") // the answer is due on the 10th
		o.moveAll(march(12, 17), "assessed", "harmless")
		o.moveAll(march(12, 17), "grant", "harmless")
		o.moveAll(march(17, 17), "assessed", "blamed")
		o.moveAll(march(17, 17), "grant", "blamed")

		o.lists("own-word by binh: blamed")
		s.passes("a wait for «Tax office»", "working time gained or moved: 40 h") // from the 11th to the 17th
	}},
	{"leave takes a delay off an officer", func(s *scene) {
		o := newWaitingOffice(s, "shelved", "punctual")
		o.moveAll(march(9, 9), engine.Claim, "shelved", "punctual")
		o.play(load(march(9, 10), "chi", strings.Replace(binhOnLeave(10, 13), ", substitute: an", "", 1)))
		o.moveAll(march(16, 9), "grant", "punctual")
		o.moveAll(march(18, 17), "grant", "shelved")

		o.lists("leave by chi: shelved")
		s.passes("working time gained or moved: 16 h") // the whole excess, which is less than the leave
	}},
	{"the desk withdraws an overdue case", func(s *scene) {
		o := newWaitingOffice(s, "overdue", "punctual")
		o.moveAll(march(16, 9), "withdraw", "punctual")
		o.moveAll(march(17, 9), "withdraw", "overdue")
		o.lists("own-word by binh: overdue")
	}},
	{"another office is given minutes for its advice", func(s *scene) {
		o := newWaitingOffice(s, "trap", "fair")
		ask := func(name, due string) step {
			input := map[string]any{"request": "office", "due": due, engine.Reason: "in doubt"}
			return command(march(9, 16), name, "an", auth.SignedIn, engine.Command{Event: engine.AskRequest, Input: input})
		}
		o.play(ask("trap", "2026-03-09"), ask("fair", "2026-03-10"), fireTimers(march(9, 16)))
		o.moveAll(march(12, 9), "grant", "trap", "fair")
		o.lists("own-word by an: trap")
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

		o.lists("refiling by binh: second")
		s.passes("under the same name")
	}},
	{"a day on which officers worked is closed afterwards", func(s *scene) {
		o := newWaitingOffice(s, "worked", "untouched")
		o.moveAll(march(10, 9), "grant", "worked")
		o.moveAll(march(11, 9), "grant", "untouched")
		o.play(load(march(12, 9), "chi", closedOn("2026-03-10")))
		o.lists("closure by chi: worked")
	}},
}
