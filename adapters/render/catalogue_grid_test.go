package render_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestGridOfManyWardsSharesColumnsAndPutsDifferencesFirst(t *testing.T) {
	var wards []string
	for i := range 12 {
		wards = append(wards, fmt.Sprintf("w%02d", i+1))
	}
	runs := func(name string, version int, districts ...string) view.CatalogueVersion {
		ref := view.VersionRef{Procedure: name, Version: version, RulesHash: fmt.Sprintf("%064d", version)}
		return view.CatalogueVersion{VersionRef: ref, Title: name, Districts: districts}
	}
	catalogue := view.Catalogue{
		Procedures: []view.CatalogueVersion{
			runs("birth", 1, wards...), runs("land", 1, "office"), runs("permit", 1, wards[1:]...), runs("permit", 2, "w01"),
		},
		Departments: []string{"office"},
	}

	var doc render.Verification
	doc.Add("motcua.db", catalogue)
	doc.Compare(i18n.EN)
	const want = `The 12 districts differ in 1 of 2 procedures.

  procedure  w02 +10  w01
  permit     v1       v2   DIFFERS
  birth      v1       v1
w02 +10: `
	if got := render.Text(doc, i18n.EN); len(got) < len(want) || got[:len(want)] != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	cells := render.NewCatalogueGrid(&catalogue, i18n.EN).Rows[0].Cells
	if cells[0].IsUnusual || !cells[1].IsUnusual {
		t.Errorf("only the pilot should stand out: %+v", cells)
	}
}
