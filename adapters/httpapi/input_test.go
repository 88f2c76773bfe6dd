package httpapi_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine/view"
)

func TestRequestResentWithLargeNumberAsStringInsteadOfJSONNumberIsTreatedAsReplay(t *testing.T) {
	w := newFixture(t)
	open := func(copies string) (opened view.CommandResult) {
		body := `{"procedure": "extract", "key": "k", "input": {"requester": ["Đỗ Minh"], "reason": "", "copies": ` + copies + `}}`
		w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", body).expect(http.StatusCreated, &opened)
		return opened
	}

	// A float64 would round this number to an even one.
	first, again := open(`9007199254740993`), open(`"9007199254740993"`)
	if first.Replayed || !again.Replayed || again.ID != first.ID {
		t.Errorf("opened %+v, and then %+v", first, again)
	}
}

func TestCreateCaseAcceptsEventListedByOptionsEndpointAndRejectsOtherEventWith422(t *testing.T) {
	w := newFixture(t)
	var doc view.Options
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases/options", `{"procedure": "extract"}`).expect(http.StatusOK, &doc)

	for event, status := range map[string]int{doc.Options[0].Event: http.StatusCreated, "submit": http.StatusUnprocessableEntity} {
		body := `{"procedure": "extract", "event": "` + event + `", "input": {"requester": "Đỗ Minh", "copies": 1}}`
		w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", body).expect(status)
	}
}

func TestErrorListsEveryInvalidInputWithoutItsValue(t *testing.T) {
	w := newFixture(t)
	const body = `{"procedure": "extract", "input": {"copies": 4711.5, "colour": "crimson", "Đỗ Minh": true}}`
	var problem wire.Problem
	got := w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", body).expect(http.StatusUnprocessableEntity, &problem)

	codes := map[string]string{}
	for _, diag := range problem.FieldErrors {
		codes[diag.Field] = diag.Code
		if diag.Detail == "" {
			t.Errorf("%s has no detail", diag.Field)
		}
	}
	want := map[string]string{"requester": "missing", "copies": "invalid", "colour": "not_accepted", "…": "not_accepted"}
	if problem.Code != "needs" || !maps.Equal(codes, want) {
		t.Errorf("got %s", got.Body)
	}
	for _, sent := range []string{"4711.5", "crimson", "Minh"} {
		if strings.Contains(got.Body.String(), sent) {
			t.Errorf("the problem repeats %s: %s", sent, got.Body)
		}
	}
}

func TestFormValueOutsideInputIsRefusedAsUnknownMember(t *testing.T) {
	w := newFixture(t)
	commands := "/api/v1/cases/" + w.open(t).Number + "/commands"

	var problem wire.Problem
	w.send(t, "xa-a/an", http.MethodPost, commands, `{"event": "note", "officer": "binh"}`).
		expect(http.StatusUnprocessableEntity, &problem)
	if got := problem.FieldErrors; len(got) != 1 || got[0].Place != "body.officer" || got[0].Code != "unknown" {
		t.Errorf("the command is refused with %+v, want body.officer as unknown", got)
	}
}

func TestOpenAPIDescribesWebhookPayload(t *testing.T) {
	var description struct {
		Webhooks map[string]struct {
			Post struct{ RequestBody json.RawMessage }
		}
		Components struct {
			Schemas map[string]struct{ Required []string }
		}
	}
	got := newFixture(t).send(t, "", http.MethodGet, "/api/v1/openapi.json", "")
	check(t, json.Unmarshal(got.Body.Bytes(), &description))

	for name, schema := range map[string]string{"entry": "EntryPost", "epoch": "EpochPost"} {
		body := string(description.Webhooks[name].Post.RequestBody)
		members := strings.Join(description.Components.Schemas[schema].Required, " ")
		if !strings.Contains(body, "#/components/schemas/"+schema) || members != "type timestamp data" {
			t.Errorf("%s has the body %s with the members %q", name, body, members)
		}
	}
}
