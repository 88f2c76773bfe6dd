package view_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

const addIt = "list it in cmd/motcua/docs/reference/codes.md, and give it a sentence in engine/examples/planning/german.txt"

// matches returns the first group of each match.
func matches(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

func readAll(t *testing.T, pattern string) string {
	files, err := filepath.Glob(pattern)
	testcity.Must(t, err)
	var all strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		testcity.Must(t, err)
		all.Write(text)
	}
	return all.String()
}

// reference returns a section of the reference, and the sorted arguments in the last column of each of its rows.
func reference(t *testing.T, heading string) (section string, rows map[string][]string) {
	_, section, _ = strings.Cut(readAll(t, "../../cmd/motcua/docs/reference/codes.md"), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	rows = map[string][]string{}
	for _, m := range regexp.MustCompile("(?m)^\\| `([^`]+)` .*\\|([^|]*)\\|$").FindAllStringSubmatch(section, -1) {
		rows[m[1]] = slices.Sorted(slices.Values(matches("`(\\w+)`", m[2])))
	}
	return section, rows
}

// compare fails unless the rows of the reference are the wanted ones.
func compare(t *testing.T, rows, want map[string][]string) {
	t.Helper()
	for code, args := range want {
		if listed, ok := rows[code]; !ok || !slices.Equal(listed, slices.Compact(slices.Sorted(slices.Values(args)))) {
			t.Errorf("%s has the arguments %v, and the reference says %v; %s", code, args, listed, addIt)
		}
	}
	for code := range rows {
		if _, ok := want[code]; !ok {
			t.Errorf("the reference lists %s, which does not exist", code)
		}
	}
}

func TestReferenceDocsListEveryRefusalCodeWithItsArguments(t *testing.T) {
	source, want := readAll(t, "../domain/casefile/*.go")+readAll(t, "../domain/decider/*.go"), map[string][]string{}
	for _, code := range matches(`\w +Code = "(\w+)"`, source) {
		want[code] = casefile.RefusalArgs[casefile.Code(code)]
	}
	_, rows := reference(t, "Refusals")
	compare(t, rows, want)
	for _, key := range matches(`withArg\(.*, "(\w+)", .*\)`, source) {
		if !slices.Contains(slices.Concat(slices.Collect(maps.Values(want))...), key) {
			t.Errorf("no code has the argument %s in casefile.RefusalArgs", key)
		}
	}
}

func TestReferenceDocsListEveryBuiltInCommandAndReasonForRefusingMigration(t *testing.T) {
	source := readAll(t, "../domain/decider/*.go")
	for heading, names := range map[string][]string{
		"Built-in commands": journal.BuiltinEvents(),
		"Obstacles to a migration": slices.Concat(matches(`refuseMigration\("(\w+)"`, source),
			matches(`"(\w+)", (?:text|d\.\w+Obstacle)`, readAll(t, "../domain/decider/migrate_check.go"))),
	} {
		want := map[string][]string{}
		for _, name := range names {
			want[name] = nil
		}
		_, rows := reference(t, heading)
		compare(t, rows, want)
	}
}

func TestReferenceListsEveryJournalEntryKindAndField(t *testing.T) {
	section, rows := reference(t, "Entries")
	want := map[string][]string{}
	for _, kind := range matches(`\w +Kind = "(\w+)"`, readAll(t, "../domain/journal/*.go")) {
		want[kind] = rows[kind]
	}
	compare(t, rows, want)
	common := matches("`(\\w+)`", matches("(Any entry may have .*)", section)[0])
	var fields []string
	for f := range reflect.TypeFor[view.Entry]().Fields() {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "-" {
			fields = append(fields, name)
		}
	}
	listed := slices.Concat(append(slices.Collect(maps.Values(rows)), common)...)
	compare(t, map[string][]string{"Entry": slices.Compact(slices.Sorted(slices.Values(listed)))}, map[string][]string{"Entry": fields})

	c := testcity.VirtualCity(t)
	c.Open("")
	c.WorkAtRandom(1, 80)
	for _, id := range c.CaseIDs(view.Query{}) {
		for _, e := range c.CaseOf("ward", id).History {
			var has map[string]any
			text, _ := json.Marshal(e)
			testcity.Must(t, json.Unmarshal(text, &has))
			for field := range has {
				if !slices.Contains(common, field) && !slices.Contains(rows[string(e.Kind)], field) {
					t.Fatalf("an entry of the kind %s has the field %s, which the reference does not list", e.Kind, field)
				}
			}
		}
	}
}

func TestReferenceDocsListEveryFindingTypeWithItsMessageArguments(t *testing.T) {
	inJSON := strings.NewReplacer("{holder}", "{held}", "{sender}", "{sent}", "{returner}", "{returned}",
		"{units}", "{parties}", "{lost}", "{working_seconds}")
	standard, err := indicatorsets.IndicatorSet("standard")
	testcity.Must(t, err)
	_, rows := reference(t, "Findings")
	want := map[string][]string{}
	for _, x := range standard.Data().Indicators {
		switch {
		case strings.Contains(x.Message.String(), "{condition}"):
			want[x.ID] = rows[x.ID] // the tests of package finding compare these arguments with real findings
		case x.Detector != "":
			want[x.ID] = matches(`\{(\w+)\}`, inJSON.Replace(x.Message.String()))
		}
	}
	compare(t, rows, want)
	explained := readAll(t, "../../cmd/motcua/docs/reference/findings.md")
	for id := range want {
		if !strings.Contains(explained, "`"+id+"`") {
			t.Errorf("reference/findings.md does not explain %s", id)
		}
	}
}

// notInJSON says, for each field of a case that its JSON omits, where a program gets the same facts.
var notInJSON = map[string]string{
	"Case.EarliestDueText":     "earliest_due, earliest_due_of and earliest_due_is_provisional",
	"Case.DueRows":             "result, step, wait and timers",
	"Case.DueTitle":            "the title of the timer, in timers",
	"Case.ResultDueText":       "result",
	"CaseDetail.Dues":          "the response of Client.Deadlines",
	"CaseDetail.Timeline":      "it is a drawing of history, timers, children and findings",
	"TimeBreakdown.Notes":      "it is a wording of late_seconds, shares and timers",
	"BreakdownRow.Title":       "step",
	"BreakdownRow.Note":        "it is a wording of the row's other fields",
	"BreakdownRow.Stopped":     "the reasons of the row's spans",
	"BreakdownRow.Spans":       "the spans of the breakdown",
	"BreakdownRow.Requests":    "the breakdown of each of children",
	"BreakdownRow.Ruling":      "the option rule in next, and the spans of the row",
	"BreakdownRow.Limit":       "step, and the response of Client.Procedure",
	"TimeBreakdown.IsPending":  "resolved and ended",
	"TimeBreakdown.Rulings":    "the entries of history",
	"TimeBreakdown.Revocable":  "the option rule in next",
	"Child.ObjectionReason":    "the reason of the answer, in the history of the case or of the child",
	"Span.Text":                "reason and party",
	"Party.Title":              "the response of Client.District has the names",
	"Office.Label":             "it is a wording of title and district",
	"CaseDetail.Calendar":      "the response of Client.Calendar",
	"CaseDetail.ResultSummary": "documents, decided, and what the entries of history have issued",
	"Progress.Calendar":        "zone",
	"AsOf.Zone":                "zone",
	"UntrustedClock.Zone":      "zone",
	"AsOf.Unsettled":           "only the command line shows it",
	"Timer.IsInner":            "step, in the entry of the timer's expiry",
	"Progress.Now":             "as_of",
	"Entry.Brief":              "it is a wording of the entry's other fields",
	"RefusalDetail.Machine":    "the response of Client.Procedure",
	"Case.IsTask":              "internal, in the response of Client.Procedure",
	"Preview.Warnings":         "dues and effects",
	"Effect.Old":               "text",
	"Effect.Outcome":           "text",
	"Effect.Aside":             "text",

	"LinkedCase.DistrictTitle": "district, and the response of Client.Districts",
	"OriginalDue.Message":      "it is a wording of due and status",
	"Postponement.Message":     "it is a wording of its other fields and of the entry",

	"CaseDetail.Papers":           "what the entries of history have issued",
	"Option.Signs":                "only the pages print drafts",
	"Option.PendingWarning":       "pending, in the case",
	"LinkedCase.Due":              "due, in the notice of the transfer",
	"CaseDetail.NeedsReplacement": "the correction in the entry of the void",
	"CaseDetail.Supervision":      "the entries of history, and findings",
	"Option.Stays":                "the transitions of the procedure",
	"Option.Named":                "concerned, in the same response",
	"Option.IsUnanswered":         "the entries of history since the request",

	"ApplicantNotification.NewsToRing": "topic, sent and rejected",
	"MissingPart.Cause":                "no page shows it either; it is in the server's log",
}

func TestEveryCaseDetailFieldIsIncludedInJSONUnlessExplicitlyExempt(t *testing.T) {
	seen := map[reflect.Type]bool{}
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Map:
			visit(typ.Elem())
		case reflect.Struct:
			if seen[typ] || !strings.HasSuffix(typ.PkgPath(), "/view") {
				return
			}
			seen[typ] = true
			for f := range typ.Fields() {
				if name := typ.Name() + "." + f.Name; f.Tag.Get("json") != "-" {
					visit(f.Type)
				} else if notInJSON[name] == "" {
					t.Errorf("only the pages can show %s; give it a JSON name", name)
				}
			}
		}
	}
	visit(reflect.TypeFor[view.CaseDetail]())
}
