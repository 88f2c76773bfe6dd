package httpapi

import (
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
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

func TestFileErrorNamesTopLevelKeyButHidesOfficer(t *testing.T) {
	c := &call{r: httptest.NewRequest("PUT", "/", nil), operation: &huma.Operation{RequestBody: &huma.RequestBody{}}}
	c.lang = i18n.EN
	c.bodyTexts = []inputText{{place: "body", text: "units: {desk: {officers: {lan: 1}}}"}}

	for _, test := range []struct{ path, quoted, want string }{
		{"units", "units", "units is missing"},
		{"units", "lan", "… is missing"},
		{"units.desk.officers.lan", "lan", "… is missing"},
	} {
		diag := procedure.Diagnostic{Code: "C04", Path: test.path, Args: []string{test.quoted, "a list"}}
		got := c.fileDiagnostics(&source.Error{Diagnostics: source.Diagnostics{{Diagnostic: diag}}})[0].Detail
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("the error about %q at %s is %q; want it to start with %q", test.quoted, test.path, got, test.want)
		}
	}
}
