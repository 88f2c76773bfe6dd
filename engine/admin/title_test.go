package admin_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

func TestDistrictTitleIsReadFromConfigLogWhenMetadataIsMissing(t *testing.T) {
	ctx := t.Context()
	c := VirtualCity(t)
	c.Load(editedFile(c, func(f *organisation.File) { f.Title = i18n.Verbatim("Honest") }))
	Must(t, kv.Metadata.Delete(ctx, c.Store, "ward", ""))
	for name, city := range map[string]*City{
		"the same node": c,
		"another node":  AnotherNode(t, c.Store, nil),
		"a backup":      c.MustBackUp(backup.Options{}),
		"an audit copy": c.MustBackUp(backup.Options{ForAudit: true}),
	} {
		titles, err := city.Engine.DistrictTitles(ctx)
		Must(t, err)
		if titles["ward"].VI != "Honest" {
			t.Errorf("%s offers %v", name, titles)
		}
	}
	if file := exportedFile(c); !strings.Contains(file, "Honest") {
		t.Errorf("the file has lost its title:\n%s", file)
	}
	c.CheckAudit()
}
