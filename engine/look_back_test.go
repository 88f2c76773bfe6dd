package engine_test

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// cityRunning returns a city whose ward runs a text of the permit.
func cityRunning(t *testing.T, permit string) *city {
	texts := map[string]string{"permit": permit, "opinion": files["opinion"]}
	if strings.Contains(permit, "confidential") {
		texts["opinion"] += "confidential: true\n"
	}
	c := openCity(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Procedures: func(name string) ([]byte, error) {
		if text := texts[name]; text != "" {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	}})
	must(t, c.Advance(t.Context(), monday.Add(-time.Hour)))
	c.load(inspectorate)
	c.load(staffedWard)
	c.load(police)
	return c
}

func lookBack(t *testing.T, c *engine.Client, draft string) view.LookBack {
	t.Helper()
	doc, err := admin.For(c).LookBack(t.Context(), engine.File{Name: "draft.yaml", Text: []byte(draft)}, admin.LookBackOptions{})
	must(t, err)
	return doc
}

// workAtRandom opens cases and sends them the same commands at the same instants for the same seed.
func (c *city) workAtRandom(seed uint64, commands int) {
	ctx, r := c.t.Context(), rand.New(rand.NewPCG(seed, 0))
	at, err := c.Now(ctx)
	must(c.t, err)
	moves := [][2]string{{"pass", "an"}, {"pass", "an"}, {"consult", "an"}, {"more", "an"}, {"back", "chi"}, {"sign", "chi"}, {"agree", "chi"}, {engine.TakeBack, "an"}}
	var ids []string
	for _, listed := range c.cases("ward", engine.Query{Open: true}) {
		ids = append(ids, listed.ID)
	}
	for i := range commands {
		at = at.Add(time.Duration(r.IntN(2)*r.IntN(500)+1) * time.Minute)
		must(c.t, c.Advance(ctx, at))
		if i%8 == 0 {
			o := opening("")
			o.At, o.Values["size"] = at, fmt.Sprint(r.IntN(10))
			opened, err := c.OpenCase(ctx, o)
			must(c.t, err)
			ids = append(ids, opened.Case)
		}
		move, id := moves[r.IntN(len(moves))], ids[len(ids)-1-r.IntN(min(len(ids), 5+i%2*10))]
		cmd := engine.Command{Event: move[0], Actor: move[1]}
		if cmd.Event == "more" || cmd.Event == "back" {
			cmd.Values = map[string]string{engine.Reason: "so"}
		}
		if _, err := c.Do(ctx, id, cmd); err != nil && !errors.Is(err, engine.ErrRefused) {
			c.t.Fatal(err)
		}
	}
}

// What would have been late is what is late in a city that runs the draft, if people do the same there.
func TestTheLookBackAgreesWithRunningTheDraft(t *testing.T) {
	was := files["permit"]
	is := replaced(was, "within: 5 working days,", "within: [{when: data.size > 4, within: 2 working days}, 8 working days],")
	is = replaced(is, "Ký | Sign\n    within: 1 working day", "Ký | Sign\n    within: 20 working hours")
	counts := func(doc view.LookBack, of func(view.LookBackCount) int) (all []int) {
		for _, l := range slices.Concat([]view.LookBackLimit{{LookBackCount: doc.LookBackCount}}, doc.Clocks, doc.Steps) {
			all = append(all, l.Cases, of(l.LookBackCount))
		}
		return all
	}
	were, would := func(n view.LookBackCount) int { return n.WereLate }, func(n view.LookBackCount) int { return n.WouldBeLate }
	for seed := range uint64(3) {
		a, b := cityRunning(t, was), cityRunning(t, is)
		a.workAtRandom(seed, 150)
		b.workAtRandom(seed, 150)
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
	c := cityRunning(t, files["permit"])
	id := c.open("").Case
	c.do(id, "pass", "an", monday)
	c.do(id, "sign", "chi", monday.AddDate(0, 0, 9))
	draft := strings.NewReplacer("to: sign}", "to: seal}", "  sign:\n", "  seal:\n", "Ký | Sign\n", "Đóng dấu | Seal\n", "stops: [collect], paused_in: [ask],", "stops: [collect],").Replace(files["permit"])
	doc := lookBack(t, c.Client, draft)
	if want := []view.RemovedMove{{State: "sign", StateTitle: "Sign", Event: "sign", Title: "Sign", Cases: 1}}; !slices.Equal(doc.RemovedMoves, want) {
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
	secret := replaced(files["permit"], "version: 1", "version: 1\nconfidential: true")
	c := cityRunning(t, secret)
	c.load(otherWard)
	c.open("")
	for who, want := range map[[2]string]int{{"ward", "an"}: 1, {"ward", "em"}: 1, {"ward", "hoa"}: 0, {"other", "an"}: 0} {
		if doc := lookBack(t, c.as(who[0], who[1]).Within(""), secret); doc.Cases != want || doc.Districts != 1 {
			t.Errorf("%s counts %d cases in %d wards", who, doc.Cases, doc.Districts)
		}
	}
	for _, client := range []*engine.Client{c.as("ward", "gam"), c.as("other", "an").Within("ward")} {
		if _, err := admin.For(client).LookBack(t.Context(), engine.File{Text: []byte(secret)}, admin.LookBackOptions{}); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("got %v", err)
		}
	}
	if _, err := admin.For(c.Client).LookBack(t.Context(), engine.File{Text: []byte("language: 2")}, admin.LookBackOptions{}); !errors.Is(err, engine.ErrInvalid) {
		t.Errorf("a faulty draft: %v", err)
	}
}
