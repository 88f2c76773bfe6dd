package replay_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// See [office.lists] for the notation of findings.

// A survey is measured by the office that has the role surveyor. On 6 March, Bình and then Chi give that role to some
// units. The case "house" is opened on the 9th.
func TestAuditListsDistrictThatAnswersInPlaceOfAnotherOffice(t *testing.T) {
	const town, own, nobody = `"town:office"`, "office", ""
	ownUnitMeasures := func(o *office) { o.play(answer(march(9, 10), 0, "visit")) }
	deskMeasures := func(o *office) { o.play(transition(march(9, 11), "house", "measured", "an")) }
	townMeasures := func(o *office) { o.answerInTown(march(9, 10), "visit") }
	recall := func(o *office) { o.do(march(9, 10), "house", "an", "request.recall", "request", "measure") }

	for _, c := range []struct {
		name, byBinh, byChi string
		story               func(*office)
		want                []string
	}{
		{"the town keeps the role", town, town, townMeasures, nil},
		{"the ward gives the role away", own, town, townMeasures, nil},
		{"the ward always had it", own, own, ownUnitMeasures, nil},
		{"the ward takes it", town, own, ownUnitMeasures, []string{"rebinding by chi: house"}},
		{"the ward takes it, but has not answered", town, own, func(*office) {}, nil},
		{"the ward leaves the step to its desk", town, nobody, deskMeasures, []string{"rebinding by chi: house"}},
		{"the desk replaces a unit of the ward", own, nobody, deskMeasures, nil},
		{"the desk recalls the step", town, town, recall, nil},
		{"the desk recalls the step, and decides it", town, town, func(o *office) {
			recall(o)
			deskMeasures(o)
		}, []string{"rebinding by an: house"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			withSurveyor := func(units string) string {
				file := strings.NewReplacer("permit:", "survey:", "[boss]", "[boss, surveyor]").Replace(wardFile)
				if units == nobody {
					return file
				}
				return strings.Replace(file, "[office]}", "[office], surveyor: ["+units+"]}", 1)
			}
			o := &office{&scene{ward: newWard(t, inMemory()), skipsCopies: true}, map[string]string{}}
			o.play(
				publishText(march(6, 8), strings.NewReplacer("at: boss", "at: surveyor",
					"roles: {", "roles: {surveyor: Đo đạc | Surveyor, ").Replace(survey)),
				load(march(6, 9), "an", townFile),
				load(march(6, 10), "binh", withSurveyor(c.byBinh)), load(march(6, 11), "chi", withSurveyor(c.byChi)),
			)
			o.open(march(9, 9), "house", func(x *engine.Opening) { x.Procedure, x.Input = "survey", nil })
			o.play(fireTimers(march(9, 9)))
			c.story(o)
			o.play(fireTimers(march(9, 11)))
			o.lists(c.want...)
		})
	}
}

func TestRefilingAfterAnObjectionIsListedOnlyOnceItIsGrantedWithoutThatUnitsAgreement(t *testing.T) {
	for name, c := range map[string]struct {
		agrees string // the unit that agrees in the new case
		want   []string
	}{
		"another unit agrees": {"works", []string{"rebinding: Mai again"}},
		"the objector agrees": {"land", nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := newConsultingOffice(newSceneInMemory(t), "land, works", "Mai first")
			o.answer(march(9, 10), "Mai first", 1, "dao", "object")
			o.do(march(9, 11), "Mai first", "an", "refuse")
			o.open(march(10, 9), "Mai again", func(x *engine.Opening) { x.Follows = id("Mai first") })
			o.lists()

			o.consult(march(10, 9), "Mai again", c.agrees)
			o.answer(march(10, 10), "Mai again", 1, map[string]string{"land": "dao", "works": "em"}[c.agrees], "agree")
			o.do(march(10, 11), "Mai again", "an", "grant")
			o.lists(c.want...)
		})
	}
}
