package httpapi

import (
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

func TestQueryValueInsideNestedQuotesIsRedactedFromErrorMessage(t *testing.T) {
	c := &call{r: httptest.NewRequest("GET", "/?after=SECRET", nil), operation: &huma.Operation{}}
	for _, message := range []string{`“kein “SECRET””`, `"kein “SECRET”"`, `“kein "SECRET"”`} {
		if got, _ := c.redact(message, nil); strings.Contains(got, "SECRET") {
			t.Errorf("%s became %s", message, got)
		}
	}
}

func TestFilterFieldNameContainingQuoteMarksIsFullyRedactedFromErrorMessage(t *testing.T) {
	const field = "a” SECRET “b"
	c := &call{r: httptest.NewRequest("GET", "/?value="+url.QueryEscape(field+"=1"), nil), operation: &huma.Operation{}}
	if got, _ := c.redact("no field “"+field+"”", nil); got != "no field …" {
		t.Errorf("got %s", got)
	}
}

func TestSafePlaceStripsMalformedIndexFromErrorLocation(t *testing.T) {
	list := &huma.Schema{Items: &huma.Schema{}}
	body := &huma.MediaType{Schema: &huma.Schema{Properties: map[string]*huma.Schema{"districts": list}}}
	content := map[string]*huma.MediaType{"application/json": body}
	c := &call{operation: &huma.Operation{RequestBody: &huma.RequestBody{Content: content}}}

	for place, want := range map[string]string{
		"body.districts[12]":      "body.districts[12]",
		"body.districts[SECRET":   "body",
		"body.districts[1]SECRET": "body",
	} {
		if got := c.safePlace(place); got != want {
			t.Errorf("%s became %s, want %s", place, got, want)
		}
	}
}
