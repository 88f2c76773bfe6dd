package admin_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	. "github.com/motcua/motcua/engine/internal/testcity"
)

func lookBack(t *testing.T, c *engine.Client, draft string) admin.LookBack {
	t.Helper()
	doc, err := admin.For(c).LookBack(t.Context(), engine.File{Name: "draft.yaml", Text: []byte(draft)}, admin.LookBackOptions{})
	Must(t, err)
	return doc
}

// What would have been late is what is late in a city that runs the draft, if people do the same there.
func TestTheLookBackAgreesWithRunningTheDraft(t *testing.T) {
	was := ProcedureTexts["permit"]
	is := Replaced(was, "within: 5 working days,", "within: [{when: data.size > 4, within: 2 working days}, 8 working days],")
	is = Replaced(is, "size: {", "size: {by: applicant, ")
	is = Replaced(is, "Ký | Sign\n    within: 1 working day", "Ký | Sign\n    within: 20 working hours")
	counts := func(doc admin.LookBack, of func(admin.LookBackCount) int) (all []int) {
		for _, l := range slices.Concat([]admin.LookBackLimit{{LookBackCount: doc.LookBackCount}}, doc.Clocks, doc.Steps) {
			all = append(all, l.Cases, of(l.LookBackCount))
		}
		return all
	}
	were, would := func(n admin.LookBackCount) int { return n.WereLate }, func(n admin.LookBackCount) int { return n.WouldBeLate }
	for seed := range uint64(3) {
		a, b := CityRunning(t, was), CityRunning(t, is)
		a.WorkAtRandom(seed, 150)
		b.WorkAtRandom(seed, 150)
		forth, back := lookBack(t, a.Client, is), lookBack(t, b.Client, was)
		if !slices.Equal(counts(forth, would), counts(back, were)) || !slices.Equal(counts(back, would), counts(forth, were)) {
			t.Errorf("seed %d:\n%s\n%s", seed, render.Text(forth, "en"), render.Text(back, "en"))
		}
		if slices.Equal(counts(forth, would), counts(forth, were)) {
			t.Errorf("seed %d: the draft changes nothing, so nothing was shown", seed)
		}
	}
}

func TestTheLookBackSaysWhatItCannotKnow(t *testing.T) {
	c := CityRunning(t, ProcedureTexts["permit"])
	id := c.Open("").Case
	c.MustDo(id, "pass", "an", Monday)
	c.MustDo(id, "sign", "chi", Monday.AddDate(0, 0, 9))
	draft := strings.NewReplacer("to: sign}", "to: seal}", "  sign:\n", "  seal:\n", "Ký | Sign\n", "Đóng dấu | Seal\n", "stops: [collect], paused_in: [ask],", "stops: [collect],").Replace(ProcedureTexts["permit"])
	doc := lookBack(t, c.Client, draft)
	if want := []admin.RemovedMove{{State: "sign", StateTitle: "Sign", Event: "sign", Title: "Sign", Cases: 1}}; !slices.Equal(doc.RemovedMoves, want) {
		t.Errorf("removed: %+v", doc.RemovedMoves)
	}
	for _, want := range []string{
		"1 of 1 case would have been late, against 1", "«Seal» would have taken in the cases of version 1", "without the step «Sign» of version 1",
		"«Limit» starts, pauses or stops at other steps than in version 1", "open cases (1)",
	} {
		if !strings.Contains(render.Text(doc, "en"), want) {
			t.Errorf("no %q in\n%s", want, render.Text(doc, "en"))
		}
	}
}

func TestTheLookBackCountsOnlyWhatTheCallerMaySee(t *testing.T) {
	permit := ProcedureTexts["permit"]
	c := CityRunning(t, permit)
	c.Load(OtherWard)
	c.Open("")
	for who, want := range map[[2]string]int{{"ward", "an"}: 1, {"ward", "em"}: 1, {"ward", "hoa"}: 1, {"other", "an"}: 0} {
		if doc := lookBack(t, c.AsOfficer(who[0], who[1]).Within(""), permit); doc.Cases != want || doc.Districts != 1 {
			t.Errorf("%s counts %d cases in %d wards", who, doc.Cases, doc.Districts)
		}
	}
	for _, client := range []*engine.Client{c.AsOfficer("ward", "gam"), c.AsOfficer("other", "an").Within("ward")} {
		if _, err := admin.For(client).LookBack(t.Context(), engine.File{Text: []byte(permit)}, admin.LookBackOptions{}); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("got %v", err)
		}
	}
	if _, err := admin.For(c.Client).LookBack(t.Context(), engine.File{Text: []byte("language: 2")}, admin.LookBackOptions{}); !errors.Is(err, engine.ErrInvalid) {
		t.Errorf("a faulty draft: %v", err)
	}
	c = CityRunning(t, ConfidentialPermit)
	c.Open("")
	for _, officer := range []string{"an", "em", "hoa"} {
		if doc := lookBack(t, c.AsOfficer("ward", officer), ConfidentialPermit); doc.Cases != 0 {
			t.Errorf("%s counts %d confidential cases", officer, doc.Cases)
		}
	}
}
