package admin_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/organisation"
)

func TestPlantedTitlesAreNotShown(t *testing.T) {
	ctx := t.Context()
	c := VirtualCity(t)
	c.Load(editedFile(c, func(f *organisation.File) { f.Title = i18n.Verbatim("Honest") }))
	forged := i18n.Verbatim("Forged")
	for _, district := range []string{"ward", "phantom"} {
		Must(t, kv.Write(ctx, c.Store, district, kv.Name.JSON("", forged), kv.Lineage.JSON("", forged)))
	}
	Must(t, kv.Outline.Delete(ctx, c.Store, "ward", ""))
	for name, city := range map[string]*City{
		"the same node": c,
		"another node":  AnotherNode(t, c.Store, nil),
		"a backup":      c.MustBackUp(backup.Options{}),
		"an audit copy": c.MustBackUp(backup.Options{ForAudit: true}),
	} {
		titles, err := city.Engine.DistrictTitles(ctx)
		Must(t, err)
		if titles["ward"].VI != "Honest" || !titles["phantom"].IsZero() {
			t.Errorf("%s offers %v", name, titles)
		}
	}
	if file := exportedFile(c); !strings.Contains(file, "Honest") {
		t.Errorf("the file has lost its title:\n%s", file)
	}
	c.CheckAudit()
}
