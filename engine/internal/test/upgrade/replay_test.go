package upgrade

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

// replay decides every entry of a fixture's store again, and compares the history with the release's checkpoints. It
// returns an error for a discrepancy, a district without checkpoints, or a missing attachment.
func (f fixture) replay(t *testing.T, s store.Store) (auditview.Audit, error) {
	audit, err := audit.Replay(t.Context(), s, audit.Options{
		Attachments: f.files(),
		Checkpoints: f.checkpoints,
		Calendars:   procedures.Calendar,
	})
	switch {
	case err != nil:
		return audit, err
	case audit.FirstDiscrepancy != nil:
		return audit, errors.New(audit.FirstDiscrepancy.Message.In(i18n.EN))
	case audit.Checkpoints == nil || audit.Checkpoints.Count == 0 || audit.Checkpoints.Unchecked > 0 || len(audit.Checkpoints.Uncheckpointed) > 0:
		return audit, fmt.Errorf("the seals do not cover every district: %+v", audit.Checkpoints)
	case audit.MissingAttachments > 0:
		return audit, fmt.Errorf("%d attachments are missing", audit.MissingAttachments)
	}

	for _, found := range audit.Findings {
		if found.Check == auditview.CheckIndicators && strings.Contains(found.Message.EN, "“standard”") {
			return audit, fmt.Errorf("the indicators of a release count as a district's own: %s", found.Message.EN)
		}
	}
	return audit, nil
}

// replayUnchanged is replay for a store that has only been migrated. The audit must then read the
// same history and as many attachments as the release's own audit did.
func (f fixture) replayUnchanged(t *testing.T, s store.Store) error {
	audit, err := f.replay(t, s)
	if err == nil && (audit.Fingerprint != f.want.Fingerprint || audit.Attachments != f.want.Attachments) {
		err = fmt.Errorf("got fingerprint %s and %d attachments, want %s and %d", audit.Fingerprint, audit.Attachments, f.want.Fingerprint, f.want.Attachments)
	}
	return err
}

func TestReplayCheckFailsIfFixturesJournalAttachmentsOrCheckpointsAreAltered(t *testing.T) {
	dir := fresh(t, sqliteBackend)
	execute := func(statement string) func(*testing.T, *fixture) {
		return func(t *testing.T, f *fixture) { f.execute(t, f.address, statement) }
	}
	for name, plant := range map[string]func(*testing.T, *fixture){
		"another actor":  execute(`update journal set bytes = unhex(replace(hex(bytes), hex('oanh'), hex('binh')))`),
		"a lost entry":   execute(`delete from journal where position = (select max(position) from journal)`),
		"another value":  execute(`update private set value = cast('Lê Văn Chín' as blob) where name = 'requester'`),
		"no attachments": func(t *testing.T, f *fixture) { must(t, os.RemoveAll(f.attachments)) },
		"no seals":       func(t *testing.T, f *fixture) { f.checkpoints = folder.Checkpoints(t.TempDir()) },
		"the seals of another history": func(t *testing.T, f *fixture) {
			f.checkpoints = folder.Checkpoints(filepath.Join(generate(t, sqliteBackend), "seals"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := loadFixture(t, dir, sqliteBackend)
			plant(t, &f)
			err := f.replayUnchanged(t, f.migrate(t, f.address))
			if err == nil {
				t.Fatal("the replay passed")
			}
			t.Log(err)
		})
	}
}
