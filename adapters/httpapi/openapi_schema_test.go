package httpapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// descriptions.json must match the comments and constants in the source. Every field whose values come from constants
// must have an enum.
func TestOpenAPIDescriptionsFollowTheSourceComments(t *testing.T) {
	testenv.NeedFull(t)

	source := readSource(t)
	all, diags := source.generate(t, source.closedSets())
	for _, diag := range diags {
		t.Error(diag)
	}
	var text bytes.Buffer
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false)
	out.SetIndent("", " ")
	check(t, out.Encode(all))
	if *update {
		check(t, os.WriteFile("descriptions.json", text.Bytes(), 0o644))
		return
	}
	stored, err := os.ReadFile("descriptions.json")
	check(t, err)
	if !bytes.Equal(stored, text.Bytes()) {
		t.Error("descriptions.json is stale; write it anew: MOTCUA_TEST_FULL=1 go test ./adapters/httpapi -run FollowTheSource -update")
	}

	// A query parameter declares its enum in a struct tag, because request validation reads the tag.
	wanted := map[string][]string{}
	for _, set := range source.closedSets() {
		for _, use := range set.uses {
			wanted[use] = sortedText(set.describe().Values)
		}
	}
	for _, o := range readDescription(t).operations() {
		for _, p := range o.Parameters {
			if p.Schema.Type == "boolean" {
				continue // see TestBooleanFiltersAcceptOnlyTrue
			}
			if got, want := sortedText(p.Schema.Enum), wanted["?"+p.Name]; !slices.Equal(got, want) {
				t.Errorf("parameter %s of %s allows %q, but closedSets has %q", p.Name, o.ID, got, want)
			}
		}
	}
}

func sortedText(values []any) (texts []string) {
	for _, v := range values {
		texts = append(texts, fmt.Sprint(v))
	}
	slices.Sort(texts)
	return texts
}

func TestDescriptionGeneratorDetectsInjectedSourceChanges(t *testing.T) {
	testenv.NeedFull(t)
	source := readSource(t,
		"// The outcomes of cases.", `const Mislaid Outcome = "mislaid" // nobody can find it`,
		"OnPause:     onPauseResume,", "", // leaves only an assignment
		"// the id of the case that opened this case as its child, or null", "")
	all, _ := source.generate(t, source.closedSets())
	if d := all["Outcome"]; !slices.Contains(d.Values, "mislaid") || !strings.Contains(d.Description, "`mislaid`: nobody can find it") {
		t.Errorf("Outcome lacks the new constant: %+v", d)
	}
	if p := all["CaseDetail"].Properties["parent"]; p.Description != "" {
		t.Errorf("a field without a comment is described as %q", p.Description)
	}
	for forgotten, field := range map[string]string{
		"journal.Channel":          "view.Entry.Channel",       // has a named type
		"view.TimerChange.Kind":    "view.TimerChange.Kind",    // is converted in a literal with keys
		"view.ProcedureField.Type": "view.ProcedureField.Type", // in a literal without keys
		"calendar.Proof.OnPause":   "calendar.Proof.OnPause",   // in an assignment
		"view.Transition.Issues":   "view.Transition.Issues",   // as a list
		"calendar.Step.Kind":       "calendar.Step.Kind",       // gets untyped constants
	} {
		sets := source.closedSets()
		for i := range sets {
			sets[i].uses = slices.DeleteFunc(sets[i].uses, func(use string) bool { return use == forgotten })
		}
		if _, diags := source.generate(t, sets); len(diags) != 1 || !strings.HasPrefix(diags[0], field+" takes its values from") {
			t.Errorf("without %s, the faults are %q", forgotten, diags)
		}
	}
}

// apiDescription is the part of the OpenAPI description that the tests look into.
type apiDescription struct {
	Paths      map[string]map[string]*apiOperation
	Webhooks   map[string]map[string]*apiOperation
	Components struct{ Schemas map[string]*apiSchema }
}

type apiOperation struct {
	ID                   string `json:"operationId"`
	Summary, Description string
	Parameters           []struct {
		Name, Description string
		Schema            apiSchema
	}
	Responses map[string]struct {
		Content map[string]struct{ Schema apiSchema }
	}
}

type apiSchema struct {
	Ref         string `json:"$ref"`
	Type        any
	Description string
	Enum        []any
	Properties  map[string]*apiSchema
}

func readDescription(t *testing.T) (d apiDescription) {
	t.Helper()
	newFixture(t).send(t, "", http.MethodGet, "/api/v1/openapi.json", "").expect(http.StatusOK, &d)
	return d
}

func (d apiDescription) operations() (all []*apiOperation) {
	for _, methods := range d.Paths {
		all = slices.AppendSeq(all, maps.Values(methods))
	}
	return all
}

var (
	// quoted matches quoted and parenthesised text, where a Vietnamese term or a JSON name is allowed.
	quoted = regexp.MustCompile("`[^`]*`" + `|"[^"]*"|\([^)]*\)`)
	// goSpeak matches Go identifiers, doc links, nil and command-line flags, which mean nothing to a user of the HTTP
	// API.
	goSpeak = regexp.MustCompile(`\b[A-Z][a-z]+[A-Z]\w*|\b[A-Za-z]{2,}\.[A-Z]\w+|\[\w|\bnil\b| --\w`)
)

// undescribed lists what has no description in English.
func (d apiDescription) undescribed() (diags []string) {
	judge := func(place, text string) {
		switch plain := quoted.ReplaceAllString(text, ""); {
		case text == "":
			diags = append(diags, place+" has no description")
		case strings.ContainsFunc(plain, func(r rune) bool { return r > unicode.MaxASCII && unicode.IsLetter(r) }):
			diags = append(diags, place+" is not described in English")
		case goSpeak.MatchString(plain):
			diags = append(diags, place+" speaks of "+goSpeak.FindString(plain)+", which is not in the API")
		}
	}
	for _, o := range d.operations() {
		judge("the summary of "+o.ID, o.Summary)
		judge(o.ID, o.Description)
		for _, p := range o.Parameters {
			judge(o.ID+"?"+p.Name, p.Description)
		}
	}
	for name, schema := range d.Components.Schemas {
		if schema.Description != "" { // the body of a single operation may have none
			judge(name, schema.Description)
		}
		for key, p := range schema.Properties {
			judge(name+"."+key, p.Description)
		}
	}
	slices.Sort(diags)
	return diags
}

func TestEveryOpenAPIElementIsDescribedInEnglish(t *testing.T) {
	d := readDescription(t)
	if diags := d.undescribed(); len(diags) > 0 {
		t.Fatalf("give a field a comment and run MOTCUA_TEST_FULL=1 go test ./adapters/httpapi -run FollowTheSource -update, or give a parameter a doc tag:\n%s",
			strings.Join(diags, "\n"))
	}
	d.Components.Schemas["Assignee"].Properties["back"].Description = ""
	d.Components.Schemas["Assignee"].Properties["unit"].Description = "See UnitTitle."
	d.Paths["/coverage"]["get"].Parameters[0].Description = ""
	d.Paths["/mine"]["get"].Description = "Việc của một người"
	want := []string{
		"Assignee.back has no description", "Assignee.unit speaks of UnitTitle, which is not in the API",
		"coverage?at has no description", "mine is not described in English",
	}
	if got := d.undescribed(); !slices.Equal(got, want) {
		t.Errorf("the planted faults are %q, want %q", got, want)
	}
}

func TestOpenAPIArraysAreNotNullable(t *testing.T) {
	var nullable []string
	for name, schema := range readDescription(t).Components.Schemas {
		for key, p := range schema.Properties {
			if types, ok := p.Type.([]any); ok && slices.Contains(types, "array") {
				nullable = append(nullable, name+"."+key)
			}
		}
	}
	if len(nullable) > 0 {
		t.Errorf("these arrays are nullable: %q", nullable)
	}
}
