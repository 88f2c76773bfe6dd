package source

import (
	"strings"
	"testing"
)

func TestCommonMistakesInShortFileGiveWarnings(t *testing.T) {
	const (
		top      = "level: commune"
		bar      = ", not_by: examine"
		examiner = "owner: officer@kinh_te"
		name     = "data: {who: {type: string, personal: true, title: Name}"
	)
	for label, test := range map[string]struct {
		edits []string
		want  string
	}{
		"neither":                {nil, ""},
		"a field":                {[]string{top, "data: {tree: {type: string, title: Tree}}"}, "C74"},
		"a name of its own":      {[]string{top, name + "}"}, ""},
		"a name at a later step": {[]string{top, name + "}", examiner, examiner + ", needs: [who]"}, "C74"},
		"no bar":                 {[]string{bar, ""}, "C75 examine examine"},
		"an event":               {[]string{bar, "", examiner, examiner + ", event: submit"}, "C75 examine submit"},
		"only heads examine":     {[]string{bar, "", examiner, "owner: clerk"}, "C75 review review"},
		"a role of its own": {
			[]string{bar, "", top, "roles: {vet: Vet}", examiner, "owner: vet"}, "C75 examine examine",
		},
		"another office decides": {[]string{bar, ", at: ministry", top, "roles: {ministry: Ministry}"}, ""},
		"an import":              {[]string{bar, "", top, "annex: rows"}, ""},
	} {
		text := strings.NewReplacer(test.edits...).Replace(example(t, "The short form"))
		machine, _, diags := Lint("", []byte(text), nil)

		var got []string
		for _, diag := range diags {
			got = append(got, diag.Code)
			got = append(got, diag.Args...)
		}
		if machine == nil || diags.Err() != nil || strings.Join(got, " ") != test.want {
			t.Errorf("%s: want the warning %q, got\n%s", label, test.want, formatDiagnostics(diags))
		}
	}
}

func TestStarterProcedureFilesAndReferenceExampleHaveNoLintDiagnostics(t *testing.T) {
	files := []string{example(t, "Other offices, waits and intermediate results")}
	for _, name := range []string{"procedure.en.yaml", "procedure.vi.yaml"} {
		starter := readFile(t, "../../../procedures/skeletons/"+name)
		files = append(files, strings.ReplaceAll(string(starter), "NAME", "starter"))
	}

	for _, file := range files {
		if _, _, diags := Lint("", []byte(file), nil); len(diags) > 0 {
			t.Errorf("%s\ngives\n%s", file, formatDiagnostics(diags))
		}
	}
}
