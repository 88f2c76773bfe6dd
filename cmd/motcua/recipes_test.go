package main

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/procedures"
)

// The officers of this ward have the names of their roles.
const recipeWard = `language: 1
district: ward
calendar: vietnam
units:
  office: {title: Office, head: chair, officers: {office: [office], chair: [chair]}}
  fire: {title: Fire police, head: fire, officers: {fire: [fire]}}
  parks: {title: Parks office, head: parks, officers: {parks: [parks]}}
  roads: {title: Roads office, head: roads, officers: {roads: [roads]}}
roles: {office: [office], chair: [office], fire: [fire], parks: [parks], roads: [roads]}
procedures: {permit: {version: 1}}
`

// recipe returns the permit of the reference on requests, changed as the recipe with a title says.
func recipe(t *testing.T, title string) string {
	guide := readGuide(t, "docs/reference/requests.md")
	_, file, _ := strings.Cut(guide, "cat > permit.yaml <<'END'\n")
	file, _, _ = strings.Cut(file, "END\n")
	if title == "" {
		return file
	}
	_, text, found := strings.Cut(guide, "- **"+title+".**")
	if !found {
		t.Fatalf("the guide has no recipe %q", title)
	}
	text = regexp.MustCompile(`\n(- |\n)`).Split(text, 2)[0]
	for _, m := range regexp.MustCompile("Replace `(.*?)` with `(.*?)`").FindAllStringSubmatch(text, -1) {
		file = strings.Replace(file, m[1], m[2], 1)
	}
	for _, m := range regexp.MustCompile("this beside `(.*?)`: `(.*?)`").FindAllStringSubmatch(text, -1) {
		file = strings.Replace(file, "      "+m[1]+":", "      "+m[2]+"\n      "+m[1]+":", 1)
	}
	return file
}

// Each story is a list of "OFFICER EVENT". An office answers its latest request. "!" marks a command that must be
// refused, "week" lets a week pass, and "= STATE" gives the state that the permit must be in.
func TestDocumentedConsultationRecipesReachExpectedStateForEachSequenceOfAnswers(t *testing.T) {
	for title, stories := range map[string][]string{
		"": {
			"fire agree, parks agree, week, = consulting, roads agree, chair grant",
			"fire object, parks agree, roads agree, !chair grant, chair rework, office consult, " +
				"!parks agree, !roads agree, = consulting, fire agree, chair grant",
		},
		"The first answer wins": {"roads agree, = granted, !fire object", "parks object, = refused"},
		"Two of three": {
			"fire agree, = consulting, roads agree, chair grant",
			"fire object, roads agree, parks agree, chair grant",
			"fire object, roads agree, parks object, = decide, !chair grant",
			"fire object, roads object, parks object, = decide, !chair grant",
		},
		"An advisory opinion": {"parks object, fire agree, roads agree, chair grant", "parks agree, fire agree, roads object, = decide, !chair grant"},
		"Silence agrees": {
			"fire agree, parks agree, week, chair grant",
			"fire agree, parks agree, roads object, chair rework, office consult, " +
				"!fire agree, !parks agree, = consulting, week, = decide, !chair grant",
		},
		"Overruling with a reason": {"fire object, parks agree, roads agree, !chair grant, chair overrule, = granted"},
	} {
		for _, story := range stories {
			t.Run(title+": "+story, func(t *testing.T) { playRecipe(t, recipe(t, title), story) })
		}
	}
}

func playRecipe(t *testing.T, file, story string) {
	ctx, now := t.Context(), time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(file), nil },
		Builtins:   engine.AllBuiltins(),
		Language:   "vi",
	})
	must(t, err)
	files := []source.File{{Name: "ward.yaml", Text: []byte(recipeWard)}}
	_, err = admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{})
	must(t, err)
	must(t, eng.Advance(ctx, now))
	ward := eng.Operator().InDistrict("ward")
	opened, err := ward.OpenCase(ctx, engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "office"}})
	must(t, err)

	for step := range strings.SplitSeq("office consult, "+story, ", ") {
		permit, err := ward.Case(ctx, opened.Case)
		must(t, err)
		officer, event, _ := strings.Cut(strings.TrimPrefix(step, "!"), " ")
		if officer == "week" {
			now = now.AddDate(0, 0, 8)
			must(t, eng.Advance(ctx, now))
			continue
		}
		if officer == "=" {
			if permit.State != event {
				t.Fatalf("the permit is in %s, and not in %s", permit.State, event)
			}
			continue
		}
		id := permit.ID
		for _, request := range permit.Children {
			if request.Name == officer {
				id = request.ID
			}
		}
		cmd := engine.Command{Event: event, Actor: officer}
		if event == "object" || event == "rework" || event == "overrule" {
			cmd.Input = map[string]any{engine.KeyReason: "see the letter"}
		}
		_, err = ward.Do(ctx, id, cmd)
		if mustFail := step[0] == '!'; mustFail && !errors.Is(err, errs.ErrRefused) || !mustFail && err != nil {
			t.Fatalf("Do of step %s: %v; want a refusal: %t", step, err, mustFail)
		}
		must(t, eng.RunOnce(ctx))
	}
}
