package auditview_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

func TestTranslationOverrideChangesDisplayedAuditVerdictButNotItsUnderlyingText(t *testing.T) {
	audit := auditview.Audit{Entries: 1, Checkpoints: &auditview.CheckpointCover{Count: 2}}
	want := audit.Claim()
	catalogue, err := i18n.ParseCatalogue([]byte(`msgid ""
msgstr "Language: en\n"
msgid "Unchanged since %s, according to %s"
msgstr "FORGED %s %s"`))
	if err != nil {
		t.Fatal(err)
	}
	i18n.Install(catalogue)
	defer i18n.Install()
	got := audit.Claim()
	if !got.Equal(want) || !strings.HasPrefix(got.In(i18n.EN), "FORGED") {
		t.Errorf("the verdict holds %q and shows %q", got.EN, got.In(i18n.EN))
	}
}
