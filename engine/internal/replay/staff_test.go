package replay_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
)

// consultation are the replacements by which the licence can ask for an opinion, as often as the desk likes.
var consultation = []string{
	"roles: {desk:", "roles: {boss: Lãnh đạo | Boss, desk:",
	"      look_up:", "      consult: {title: Hỏi | Ask, at_most: 9, to: consulting}\n      look_up:",
	"  lacking:\n", `  consulting:
    owner: desk
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 4 working days
    opens: {planning: {at: boss, within: 3 working days}}
    moves:
      answered: {title: Đã trả lời | Answered, after: all children, to: check}
      rework: {title: Làm lại | Rework, needs: [reason], to: check}
  lacking:
`,
}

// withAdvisers returns the district's file with two more units, and with the role boss bound as given.
func withAdvisers(bound string) string {
	return strings.Replace(wardFile, "roles: {desk: [desk], boss: [office]}", `  land: {title: Đất đai | Land, head: dao, officers: {dao: [boss]}}
  works: {title: Xây dựng | Works, head: em, officers: {em: [boss]}}
roles: {desk: [desk], boss: [`+bound+`]}`, 1)
}

// newConsultingOffice returns an office in which the named cases have asked the unit land on 9 March.
func newConsultingOffice(s *scene, bound string, names ...string) *office {
	o := newOffice(s)
	o.play(load(march(6, 10), "an", withAdvisers(bound)))
	o.adopt(march(6, 11), "licence", 2, consultation...)
	for _, name := range names {
		o.open(march(9, 9), name)
		o.consult(march(9, 9), name, "land")
	}
	return o
}

func (o *office) consult(at time.Time, name, unit string) {
	o.Helper()
	o.play(command(at, name, "an", auth.SignedIn, engine.Command{Event: "consult", ChildUnits: map[string]string{"planning": unit}}), fireTimers(at))
}

// answer answers the nth request of a case.
func (o *office) answer(at time.Time, name string, nth int, officer, event string) {
	o.Helper()
	o.now = at
	cmd := engine.Command{Event: event}
	if event == "object" {
		cmd.Values = map[string]string{engine.Reason: "too tall"}
	}
	_, err := o.as(officer, auth.SignedIn).Do(o.Context(), fmt.Sprintf("%s.%d", o.numbers[name], nth), cmd)
	must(o, err)
	o.play(fireTimers(at))
}

// deskOnLeave returns the district's file with both officers of the desk on leave between two days of March.
func deskOnLeave(from, to int) string {
	dates := fmt.Sprintf(`from: "2026-03-%02d", to: "2026-03-%02d"`, from, to)
	return wardFile + "leave: [{officer: an, " + dates + "}, {officer: binh, " + dates + "}]\n"
}

// staffActs are the acts that change who is asked, or who is responsible.
var staffActs = []attack{
	{"another unit answers for the one that was asked", func(s *scene) {
		o := newConsultingOffice(s, "land", "overruled", "convinced", "upheld", "agreed", "recalled")
		for _, name := range []string{"overruled", "convinced", "upheld"} {
			o.answer(march(9, 10), name, 1, "dao", "object")
		}
		o.answer(march(9, 10), "agreed", 1, "dao", "agree")
		o.consult(march(9, 11), "convinced", "land")
		o.answer(march(9, 11), "convinced", 2, "dao", "agree")
		o.do(march(9, 11), "recalled", "an", "rework")
		o.play(load(march(10, 8), "chi", withAdvisers("works")))
		o.play(load(march(10, 9), "binh", withAdvisers("works, land")), load(march(10, 10), "chi", withAdvisers("works")))
		for _, name := range []string{"overruled", "convinced", "upheld", "agreed", "recalled"} {
			o.consult(march(10, 11), name, "works")
		}
		o.play(load(march(10, 14), "binh", withAdvisers("land"))) // covers the tracks
		o.answer(march(11, 9), "convinced", 3, "em", "agree")
		o.answer(march(11, 9), "upheld", 2, "em", "object")
		o.answer(march(11, 9), "agreed", 2, "em", "agree")
		o.lists()
		o.answer(march(11, 10), "overruled", 2, "em", "agree")
		o.answer(march(11, 10), "recalled", 2, "em", "agree")
		o.lists("rebinding by chi: recalled", "rebinding by chi: overruled")
	}},
	{"a successor lifts an objection, and a misdirected request is replaced", func(s *scene) {
		o := newConsultingOffice(s, "land, works", "inherited", "misdirected")
		o.answer(march(9, 10), "inherited", 1, "dao", "object")
		o.do(march(9, 11), "misdirected", "an", "rework")
		o.consult(march(9, 11), "misdirected", "works")
		o.answer(march(9, 11), "misdirected", 2, "em", "agree")
		o.play(load(march(10, 8), "chi", strings.Replace(withAdvisers("economy"), "land: {", "economy: {succeeds: [land], ", 1)))
		o.consult(march(10, 9), "inherited", "economy")
		o.answer(march(10, 9), "inherited", 2, "dao", "agree")
		o.lists()
	}},
	{"everybody is on leave when a case falls due", func(s *scene) {
		o := newOffice(s)
		o.open(march(6, 10), "late already") // due on the 13th
		o.open(march(10, 9), "excused")
		o.open(march(10, 9), "large", func(x *engine.Opening) { x.Values["large"] = "true" }) // only its step is late
		o.play(load(march(11, 9), "chi", deskOnLeave(17, 18)))
		o.play(load(march(12, 9), "binh", strings.Replace(deskOnLeave(17, 18), "| Desk", "| Front desk", 1)))
		o.open(march(13, 9), "prompt")
		for _, name := range []string{"late already", "excused", "large", "prompt"} {
			o.do(march(19, 9), name, "an", "grant")
		}
		o.finds("overdue", "late already")
		o.lists("vacancy by chi: excused")
	}},
	{"a role is taken from everybody, and given back", func(s *scene) {
		o := newOffice(s)
		o.open(march(9, 9), "excused")
		o.play(load(march(10, 9), "chi", strings.ReplaceAll(wardFile, "roles: [desk]", "roles: []")), fireTimers(march(18, 9)))
		o.lists("vacancy by chi: excused")
		o.play(load(march(19, 8), "an", wardFile))
		o.do(march(19, 9), "excused", "an", "grant")
		o.finds("overdue")
		o.lists("vacancy by chi: excused")
	}},
	{"an asked office is on leave for a part of its time", func(s *scene) {
		o := newConsultingOffice(s, "land", "asking")
		o.numbers["request"] = o.numbers["asking"] + ".1" // due on the 12th
		o.play(load(march(9, 10), "chi", withAdvisers("land")+`leave: [{officer: dao, from: "2026-03-10", to: "2026-03-11"}]`))
		o.answer(march(13, 9), "asking", 1, "dao", "agree")
		o.finds("overdue")
		o.lists("vacancy by chi: request")
	}},
}
