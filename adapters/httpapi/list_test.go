package httpapi_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// newListFixture returns a fixture whose procedure extract also takes a list of people, which can be amended.
func newListFixture(t *testing.T) *fixture {
	text := strings.NewReplacer(
		"\nopen:", `
  people:
    type: list
    title: People
    of:
      name: {type: string, personal: true, title: Name}
      book: {type: integer, search: true, title: Book}
  kinds: {type: list, title: Kinds, of: {type: enum, search: true, values: [birth, death]}}
everywhere:
  amend: {title: Amend, by: desk, needs: [people]}
open:`,
		`"declaration?"`, "people, kinds",
	).Replace(extract)
	return newFixtureWith(t, func(config *engine.Config) {
		config.Procedures = func(string) ([]byte, error) { return []byte(text), nil }
	})
}

func (w *fixture) openWith(t *testing.T, key, people string) response {
	t.Helper()
	return w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", `{"procedure": "extract", "key": "`+key+`",
		"input": {"requester": "Đỗ Minh", "copies": 1, "kinds": ["death"], "people": `+people+`}}`)
}

func TestListsAreArraysAndAreFoundByTheirColumns(t *testing.T) {
	w := newListFixture(t)
	w.openWith(t, "k", `[{"name": "Lan", "book": 7}, {"name": "Mai", "book": 8}]`).expect(http.StatusCreated)
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases/k/commands",
		`{"event": "amend", "input": {"people": [{"n": 2}, {"name": "Thu", "book": 9}]}}`).expect(http.StatusOK)

	var got struct{ Values map[string]any }
	detail := w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases/k", "").expect(http.StatusOK, &got)
	const want = `[[{"book":8,"n":2,"name":"Mai"},{"book":9,"n":3,"name":"Thu"}],["death"]]`
	if lists, _ := json.Marshal([]any{got.Values["people"], got.Values["kinds"]}); string(lists) != want {
		t.Errorf("the lists are %s, want %s", lists, want)
	}

	// Webhooks post the same events as the feed.
	server := httptest.NewServer(w)
	t.Cleanup(server.Close)
	_, amended := w.follow(t, server.URL, "xa-a/dung", "1").next(t)
	event, _ := json.Marshal(amended)
	if !strings.Contains(string(event), `"people":[2,3]`) {
		t.Errorf("the event lacks the numbers of the items: %s", event)
	}
	if internal := regexp.MustCompile(`\[\d\]/\d`).FindString(detail.Body.String() + string(event)); internal != "" {
		t.Errorf("a response has the stored text %q", internal)
	}

	for filter, want := range map[string]int{"people.book=9": 1, "people.book=7": 0, "kinds=death": 1, "kinds=birth": 0} {
		var found struct{ Cases []view.ListedCase }
		w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases?value="+filter, "").expect(http.StatusOK, &found)
		if len(found.Cases) != want {
			t.Errorf("%s finds %d cases, want %d", filter, len(found.Cases), want)
		}
	}
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases?value=people.name=Mai", "").expect(http.StatusUnprocessableEntity)
}

func TestRefusalOfAListRepeatsNoInput(t *testing.T) {
	w := newListFixture(t)
	for people, place := range map[string]string{
		`[{"name": "Lan", "book": "SECRET"}]`:         "body.input.people.1.book",
		`[{"name": "Lan", "book": 1, "SECRET": "x"}]`: "body.input",
		`[{"name": "Lan", "book": 1, "n": "SECRET"}]`: "body.input.people",
		`[{"name": "SECRET"}]`:                        "body.input.people.1.book",
		`[{"name": ["SECRET"], "book": 1}]`:           "body.input.people",
		`["SECRET"]`:                                  "body.input.people",
	} {
		refused := w.openWith(t, "k", people)
		body := refused.Body.String()
		if refused.Code/100 != 4 || strings.Contains(body, "SECRET") || !strings.Contains(body, `"`+place+`"`) {
			t.Errorf("%s: status %d, want a refusal at %s without the input: %s", people, refused.Code, place, body)
		}
	}
}
