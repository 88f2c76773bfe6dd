package httpapi_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func TestOpenAPIAllowsNewKeysOnlyInResponsesAndEvents(t *testing.T) {
	var d struct {
		Paths      map[string]map[string]struct{ RequestBody, Responses json.RawMessage }
		Webhooks   json.RawMessage
		Components struct{ Schemas map[string]json.RawMessage }
	}
	newFixture(t).send(t, "", http.MethodGet, "/api/v1/openapi.json", "").expect(http.StatusOK, &d)

	reference := regexp.MustCompile(`"#/components/schemas/([^"]+)"`)
	seen := map[bool]map[string]bool{true: {}, false: {}}
	var visit func(text []byte, isRequest bool)
	visit = func(text []byte, isRequest bool) {
		for _, match := range reference.FindAllSubmatch(text, -1) {
			name := string(match[1])
			if seen[isRequest][name] {
				continue
			}
			seen[isRequest][name] = true

			var schema struct{ Type, AdditionalProperties any }
			check(t, json.Unmarshal(d.Components.Schemas[name], &schema))
			if isClosed := schema.AdditionalProperties == false; schema.Type == "object" && isClosed != isRequest {
				t.Errorf("%s: closed is %t, want %t", name, isClosed, isRequest)
			}
			visit(d.Components.Schemas[name], isRequest)
		}
	}

	visit(d.Webhooks, false)
	for _, methods := range d.Paths {
		for _, o := range methods {
			visit(o.RequestBody, true)
			visit(o.Responses, false)
		}
	}
	if !seen[true]["Command"] || !seen[false]["Assignee"] || !seen[false]["EntryPost"] {
		t.Errorf("only these schemas were checked: %v", seen)
	}
}

func TestOpenAPINamesSuitCodeGenerators(t *testing.T) {
	d := readDescription(t)
	for name := range d.Components.Schemas {
		if strings.Contains(name, "-") {
			t.Errorf("the schema name %s has a hyphen", name)
		}
	}
	for _, name := range []string{"entry", "epoch"} {
		if d.Webhooks[name]["post"].ID == "" {
			t.Errorf("the webhook %s has no operation id", name)
		}
	}
}

func TestIfMatchAcceptsETagWithoutQuotes(t *testing.T) {
	w := newFixture(t)
	opened := w.open(t)
	submit := func(etag string) response {
		path := "/api/v1/cases/" + opened.ID + "/commands"
		return w.send(t, "xa-a/an", http.MethodPost, path, `{"event": "submit"}`, "If-Match: "+etag)
	}
	submit(`"` + opened.ETag).expect(http.StatusUnprocessableEntity)
	submit(opened.ETag).expect(http.StatusOK)
	submit(opened.ETag).expect(http.StatusPreconditionFailed)
}
