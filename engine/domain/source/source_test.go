package source

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

func TestChildProceduresAreLoadedOnceAndOnlyBySlug(t *testing.T) {
	base := string(readFile(t, "../../../procedures/testdata/base.yaml"))
	opens := "    opens:\n" +
		"      one: {procedure: task-opinion, at: desk, with: {question: application}}\n" +
		"      two: {procedure: task-opinion, at: desk, with: {question: application}}\n" +
		"      three: {procedure: \"../../secret\", at: desk}\n"
	text := strings.Replace(base, "    within: Lúc nào", opens+"    within: Lúc nào", 1)
	asked := map[string]int{}
	catalogue := lookupIn(shipped(t))
	_, _, diags := Procedure("x.yaml", []byte(text), func(name string) ([]byte, error) {
		asked[name]++
		return catalogue(name)
	})
	if len(asked) != 1 || asked["task-opinion"] != 1 {
		t.Errorf("asked for %v", asked)
	}
	found := false
	for _, f := range diags {
		found = found || f.Code == "C34" && f.Path == "states.collect.opens.three"
	}
	if !found {
		t.Errorf("no C34 for the child that is no slug: %v", diags)
	}
}

func TestDiagnosticsAreAnErrorUnlessAllAreWarnings(t *testing.T) {
	warnings, _, _ := strings.Cut(string(readFile(t, brokenFolder+"/c36-unused.yaml")), "\x00")
	_, _, diags := Procedure("x.yaml", []byte(warnings), nil)
	if len(diags) != 2 || diags.ErrorCount() != 0 || diags.Err() != nil {
		t.Fatalf("faults of c36-unused.yaml = %v; want 2 warnings and a nil Err", diags)
	}
	_, _, diags = Procedure("x.yaml", readFile(t, brokenFolder+"/c03-several.yaml"), nil)
	err := diags.Err()
	var e *Error
	if diags.ErrorCount() != 3 || !errors.As(err, &e) {
		t.Fatalf("Err of c03-several.yaml = %v; want an *Error of 3 errors", err)
	}
	for _, l := range []i18n.Lang{i18n.VI, i18n.EN} {
		if lines := strings.Split(e.Text().In(l), "\n"); len(lines) != 3 || lines[0] != diags[0].In(l) {
			t.Errorf("lines of the error in %v = %q; want 3, beginning with the first fault", l, lines)
		}
	}
	if err.Error() != e.Text().EN {
		t.Errorf("Error() = %q; want the English text %q", err.Error(), e.Text().EN)
	}
}

func TestRulesHashDoesNotDependOnHowTheFileIsWritten(t *testing.T) {
	base := string(readFile(t, "../../../procedures/testdata/base.yaml"))
	m, _, diags := Procedure("x.yaml", []byte(base), nil)
	if m == nil {
		t.Fatalf("Procedure gave no machine: %v", diags)
	}
	swap := strings.NewReplacer(
		"version: 1\n", "\"version\": 1 # edition\n",
		"legal: {basis: [Nghị định 1]}", "legal:\n    basis:\n    - 'Nghị định 1'",
		"title: Mẫu | Sample", "title: >-\n  Mẫu |\n  Sample",
		"stops: [collect]", "stops: collect",
		"    within: 5 working days\n", "    within:\n    - 5 working days\n",
		"by: [applicant, desk]", "by: [desk, applicant]",
	)
	again, _, diags := Procedure("x.yaml", []byte(swap.Replace(base)), nil)
	if again == nil {
		t.Fatalf("Procedure gave no machine for the rewritten file: %v", diags)
	}
	if again.RulesHash != m.RulesHash || again.TextsHash != m.TextsHash {
		t.Errorf("rules hash %s and %s, texts hash %s and %s", m.RulesHash, again.RulesHash, m.TextsHash, again.TextsHash)
	}
}

func TestIsAmbiguousDetectsScalarsThatYAMLCouldMisread(t *testing.T) {
	for s, want := range map[string]bool{
		"yes": true, "No": true, "ON": true, "off": true, "y": true, "N": true, "true": true, "null": true, "~": true,
		"0123": true, "0o17": true, "0x1F": true, "0b101": true, "1_000": true, "1e3": true, "2.000815": true,
		"1.": true, ".5": true, "+5": true, "-5": true, ".inf": true, "-.INF": true, ".nan": true, "15:00": true,
		"1:30:00": true, "2026-03-01": true, "2026-3-1": true, "2026-03-01T10:00:00Z": true, "=": true, "<<": true,
		"yess": false, "none": false, "5 days": false, "50%": false, "1.2.3": false, "15h00": false, "15:00 sáng": false,
		"2026-03": false, "07:30-11:30": false, "mon-fri": false, "-": true, "0123 Đường": false, "e3": false,
		"same day cut-off 15:00": false, "12/TB-UBND": false, "Điều 5": false,
	} {
		if got := isAmbiguous(s); got != want {
			t.Errorf("isAmbiguous(%q) = %v; want %v", s, got, want)
		}
	}
}

func TestNearestSuggestsSimilarNameForTypo(t *testing.T) {
	for _, c := range []struct{ name, want string }{
		{"sing", "sign"}, {"colect", "collect"}, {"dutty", "duty"}, {"sign", ""}, {"payment", ""}, {"x", ""}, {"", ""},
		{strings.Repeat("sign", 30), ""},
	} {
		if got := nearest(c.name, []string{"sign", "collect", "duty"}); got != c.want {
			t.Errorf("%q: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTypoHintSuggestsOnlyNamesValidInThatPosition(t *testing.T) {
	base := string(readFile(t, "../../../procedures/testdata/base.yaml"))
	base = strings.Replace(base, "data:\n", "data:\n  visit_on: {type: date, title: Ngày | Date}\n", 1)
	for _, c := range []struct{ old, misspelt, want string }{
		{"after: expiry", "after: until vist_on", "visit_on"},
		{"after: expiry", "after: until legl", ""}, // a timer is no field
		{"after: expiry", "after: expiry of legl", "legal"},
		{"within: 30 days", "within: [{when: floors > 2, within: 9 days}, until vist_on]", "visit_on"},
		{"by: [applicant, desk]", "by: [aplicant, desk]", "applicant"},
		{"owner: signer", "owner: aplicant", ""},
		{"needs: reason,", "needs: reasn,", "reason"},
	} {
		_, _, diags := Procedure("base.yaml", []byte(strings.Replace(base, c.old, c.misspelt, 1)), nil)
		var want i18n.Text
		if c.want != "" {
			want = hintDidYouMean(c.want)
		}
		i := slices.IndexFunc(diags, func(f Diagnostic) bool { return f.Code == "C03" })
		if i < 0 || diags[i].Hint != want {
			t.Errorf("%s: want a C03 that suggests %q:\n%s", c.misspelt, c.want, formatDiagnostics(diags))
		}
	}
}

// A byte order mark, carriage returns and decomposed accents do not change what a file means.
func TestParsingIgnoresBOMLineEndingsAndUnicodeForm(t *testing.T) {
	files := shipped(t)
	for name, b := range files {
		m, _, diags := Procedure(name, b, lookupIn(files))
		if m == nil {
			t.Fatalf("Procedure(%s) gave no machine: %v", name, diags)
		}
		saved := "\ufeff" + strings.ReplaceAll(norm.NFD.String(string(b)), "\n", "\r\n")
		o, _, diags := Procedure(name, []byte(saved), lookupIn(files))
		if o == nil || o.RulesHash != m.RulesHash || o.TextsHash != m.TextsHash {
			t.Errorf("%s is another when saved otherwise: %v", name, diags)
		}
	}
}

// The members of an enum may have titles, which are part of the texts hash but not of the
// rules hash.
func TestEnumChoiceTitlesAffectOnlyTextsHash(t *testing.T) {
	permit := append(rows("5 ngày", "owner: officer"+decides),
		"data: {proposal: {type: enum, values: {grant: Cấp giấy phép | Grant it, refuse: Từ chối | Refuse it}, title: P}}\n"...)
	m, _, diags := Procedure("x.yaml", permit, lookupIn(shipped(t)))
	if m == nil || m.Field("proposal").ValueTitle("refuse").EN != "Refuse it" || strings.Join(m.Field("proposal").Values, " ") != "grant refuse" {
		t.Fatalf("Procedure = %+v, %v; want proposal with the values grant and refuse, the latter titled \"Refuse it\"", m, diags)
	}
	untitled := strings.Replace(string(permit),
		"{grant: Cấp giấy phép | Grant it, refuse: Từ chối | Refuse it}", "[grant, refuse]", 1)
	bare, _, diags := Procedure("x.yaml", []byte(untitled), lookupIn(shipped(t)))
	if bare == nil || bare.RulesHash != m.RulesHash || bare.TextsHash == m.TextsHash || bare.Field("proposal").ValueTitle("refuse").EN != "refuse" {
		t.Errorf("a list of names is another procedure, or has the same words: %v", diags)
	}
}
