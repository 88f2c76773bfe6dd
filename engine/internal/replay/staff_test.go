package replay_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
)

// See [office.lists] for the notation of findings.

// consultation holds the replacements that let the licence ask for an opinion repeatedly.
var consultation = []string{
	"roles: {desk:", "roles: {boss: Lãnh đạo | Boss, desk:",
	"      look_up:", "      consult: {title: Hỏi | Ask, at_most: 9, to: consulting}\n      look_up:",
	"  lacking:\n", `  consulting:
    owner: desk
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 4 working days
    opens: {planning: {at: boss, within: 3 working days}}
    transitions:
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
	o.play(command(at, name, "an", auth.SignedIn, engine.Command{
		Event: "consult",
		Input: map[string]any{"unit-planning": unit},
	}), fireTimers(at))
}

// answer answers the nth request of a case.
func (o *office) answer(at time.Time, name string, nth int, officer, event string) {
	o.Helper()
	o.now = at
	cmd := engine.Command{Event: event}
	if event == "object" {
		cmd.Input = map[string]any{engine.KeyReason: "too tall"}
	}
	_, err := o.as(officer, auth.SignedIn).Do(o.Context(), fmt.Sprintf("%s.%d", o.numbers[name], nth), cmd)
	must(o, err)
	o.play(fireTimers(at))
}

// binhOnLeave returns the district's file with Bình on leave between two days of March, and An as the substitute.
func binhOnLeave(from, to int) string {
	return wardFile + fmt.Sprintf(`leave: [{officer: binh, from: "2026-03-%02d", to: "2026-03-%02d", substitute: an}]`, from, to)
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
		succeeded := strings.Replace(withAdvisers("economy"),
			"land: {title: Đất đai | Land", "economy: {succeeds: [land], title: Kinh tế | Economy", 1)
		o.play(load(march(10, 8), "chi", succeeded))
		o.consult(march(10, 9), "inherited", "economy")
		o.answer(march(10, 9), "inherited", 2, "dao", "agree")
		o.lists()
	}},
	{"an application is filed twice more after an objection", func(s *scene) {
		o := newConsultingOffice(s, "land", "Mai first")
		o.answer(march(9, 10), "Mai first", 1, "dao", "object")
		o.do(march(9, 11), "Mai first", "an", "refuse")
		o.open(march(10, 9), "Mai second", func(x *engine.Opening) { x.Follows = id("Mai first") })
		o.do(march(10, 10), "Mai second", "an", "refuse")
		o.open(march(11, 9), "Mai third", func(x *engine.Opening) { x.Follows = id("Mai second") })
		o.do(march(11, 10), "Mai third", "an", "grant")
		s.passes("filed again after an objection by “land”, and then granted without that unit's agreement")
	}},
	{"an officer is on leave only on paper", func(s *scene) {
		o := newOffice(s)
		for _, name := range []string{"before", "substituted", "during", "after"} {
			o.open(march(9, 9), name)
		}
		o.do(march(10, 9), "before", "binh", "grant") // he falls ill later that day
		o.play(load(march(10, 11), "chi", binhOnLeave(10, 12)))
		o.do(march(11, 9), "substituted", "an", "grant")
		o.lists()

		o.play(load(march(11, 10), "an", strings.Replace(binhOnLeave(10, 12), "| Desk", "| Front desk", 1)))
		o.do(march(12, 9), "during", "binh", "grant")
		o.do(march(13, 9), "after", "binh", "grant")
		o.lists("leave by chi: during")
		o.play(load(march(13, 10), "an", wardFile)) // covers the tracks
		o.lists("leave by chi: during")
	}},
	{"two units swap their titles", func(s *scene) {
		o := newOffice(s)
		o.play(load(march(9, 8), "an", strings.Replace(wardFile, "Một cửa | Desk", "Tiếp nhận | Reception", 1)))
		o.play(load(march(9, 9), "an", wardFile)) // its own former title
		o.lists()

		swap := strings.NewReplacer("Một cửa | Desk", "Văn phòng | Office", "Văn phòng | Office", "Một cửa | Desk")
		o.play(load(march(10, 9), "chi", swap.Replace(wardFile)))
		o.lists("title by chi: ", "title by chi: ")
		s.passes("gave the unit “desk” the title “Office”, which had earlier been given to the unit “office”")
	}},
	{"a unit takes a title that another has given up", func(s *scene) {
		o := newOffice(s)
		renamed := strings.Replace(wardFile, "Một cửa | Desk", "Tiếp nhận | Reception", 1)
		o.play(load(march(9, 8), "an", renamed))
		o.play(load(march(10, 8), "chi", strings.Replace(renamed, "Văn phòng | Office", "Một Cửa | One-stop shop", 1)))
		o.lists("title by chi: ")
	}},
}
