package annex

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestLoadCatalogueGivesImportTheProceduresPublishedInEngineStore(t *testing.T) {
	ctx := t.Context()
	eng, err := engine.Open(ctx, engine.Config{
		Store:    memory.New(memory.Config{Virtual: true}),
		Builtins: engine.AllBuiltins(),
		Language: i18n.VI,
	})
	if err != nil {
		t.Fatal(err)
	}
	operator := admin.For(eng.Operator())

	publish := func(file []byte) {
		t.Helper()
		if _, err := operator.Publish(ctx, source.File{Name: "goats.yaml", Text: file}); err != nil {
			t.Fatal(err)
		}
	}
	read := func(annex, decision string) Procedure {
		t.Helper()
		listed, err := eng.Operator().Procedures(ctx)
		if err != nil {
			t.Fatal(err)
		}
		catalogue, err := LoadCatalogue(ctx, listed, 0, eng.Operator().Procedure)
		if err != nil {
			t.Fatal(err)
		}
		report, err := Read(t.Context(), []byte(annex), Options{Lang: i18n.EN, Decision: decision, Catalogue: catalogue})
		if err != nil {
			t.Fatal(err)
		}
		return report.Procedures[0]
	}

	const decision = "15/QĐ-UBND ngày 05/01/2026"
	first := read(goats, decision).Text
	publish(first)

	// The "annex" key is not hashed. Publishing the file without it therefore gives the same definition, and does not
	// replace the stored file.
	file, _, _ := bytes.Cut(first, []byte("annex: |"))
	publish(file)
	if again := read(goats, decision); !again.IsUnchanged || !bytes.Equal(again.Text, first) {
		t.Fatalf("the same annex gives\n%s", again.Text)
	}

	// A version that cites no decision and that no district has adopted is a draft. It uses up a version number, but
	// the import does not base an amendment on it.
	draft := strings.NewReplacer("version: 1", "version: 2\nfee: 5000", `decision: "`+decision+`"`, "basis: [Luật]")
	publish([]byte(draft.Replace(string(first))))

	longer := strings.NewReplacer("3 ngày", "4 ngày", "6 ngày", "7 ngày").Replace(goats)
	next := read(longer, "9/QĐ-UBND ngày 05/01/2027")
	if next.Amends != 1 || !bytes.Contains(next.Text, []byte("version: 3")) || bytes.Contains(next.Text, []byte("fee:")) {
		t.Errorf("amends %d with\n%s", next.Amends, next.Text)
	}
	if len(next.Lost) > 0 {
		t.Errorf("a later decision loses %q", next.Lost)
	}

	// The first annex, imported again, would undo the amendment.
	publish(next.Text)
	older := read(goats, decision)
	if len(older.Lost) != 1 || !strings.Contains(older.Lost[0], "later decision 9/QĐ-UBND") {
		t.Errorf("the older annex loses %q", older.Lost)
	}
}

func TestImportAmendsVersionThatHasStartedByItsDate(t *testing.T) {
	may, july := calendar.DateOf(2026, 5, 5), calendar.DateOf(2026, 7, 1)
	type versions = []view.CatalogueVersion
	var (
		running   = view.CatalogueVersion{IsAdopted: true, Districts: []string{"ward"}}
		scheduled = view.CatalogueVersion{IsAdopted: true, UnderWay: []view.Adoption{{From: july}}}
		replaced  = view.CatalogueVersion{IsAdopted: true}
		dated     = view.CatalogueVersion{Decision: "9/QĐ-UBND"} // not adopted; its file says July
	)
	for name, test := range map[string]struct {
		versions versions
		from     calendar.Date
		want     int
	}{
		"before the schedule": {versions{running, scheduled}, may, 1},
		"on its day":          {versions{running, scheduled}, july, 2},
		"no other":            {versions{scheduled}, may, 1},
		"replaced schedule":   {versions{running, replaced, scheduled}, may, 1},
		"before its own date": {versions{running, dated}, may, 1},
		"on its own date":     {versions{running, dated}, july, 2},
	} {
		for i := range test.versions {
			test.versions[i].Version = i + 1
		}
		find := func(_ context.Context, _ string, version int) (view.Procedure, error) {
			file := fmt.Sprintf("language: 1\nprocedure: well\ntitle: Well\nversion: %d\n", version)
			if test.versions[version-1].Decision != "" {
				file += "legal: {from: '2026-07-01'}\n"
			}
			return view.Procedure{File: []byte(file)}, nil
		}

		catalogue, err := LoadCatalogue(t.Context(), view.Catalogue{Procedures: test.versions}, test.from, find)
		must(t, err)
		if got := catalogue.procedures[0]; got.Version != test.want || got.next != len(test.versions)+1 {
			t.Errorf("%s: version %d amends version %d, want it to amend %d", name, got.next, got.Version, test.want)
		}
	}
}
