package upgrade

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
)

// The files of a fixture that were copied out of its database.
const (
	backupName        = "backup.db.gz"
	backupAttachments = "backup-attachments"
	auditCopyName     = "audit-copy.db.gz"
	proofName         = "proof.json"
)

// provedCase names the case for which the fixture has a proof. It has steps at another office, which were recalled.
const provedCase = "town/recalled"

// saveCopies writes a backup, an audit copy and a proof into the fixture's folder.
func (g generator) saveCopies() {
	g.saveBackup(backupName, backup.Options{Attachments: folder.NewAttachments(filepath.Join(g.dir, backupAttachments))})
	g.saveBackup(auditCopyName, backup.Options{ForAudit: true})

	options := audit.ProofOptions{Checkpoints: g.checkpoints, Values: []string{engine.ActorApplicant}}
	proof := get(audit.For(g.eng.Operator().InDistrict("town")).Prove(g.ctx, g.want.Cases[provedCase], options))
	check(os.WriteFile(filepath.Join(g.dir, proofName), get(json.Marshal(proof)), 0o644))
}

// saveBackup writes a SQLite file as the command backup does, whatever the store, and compresses it.
func (g generator) saveBackup(name string, options backup.Options) {
	var written backup.Result
	fill := func(to *sqlite.Store) (err error) {
		written, err = backup.Write(g.ctx, g.eng, to, options)
		return err
	}
	verify := func(saved *sqlite.Store) error { return backup.Verify(g.ctx, saved, written) }

	config := sqlite.Config{Path: filepath.Join(g.t.TempDir(), "backup.db"), Virtual: true}
	check(sqlite.WriteAtomically(g.ctx, config, options.ForAudit, fill, verify))
	check(os.WriteFile(filepath.Join(g.dir, name), gzipped(g.t, get(os.ReadFile(config.Path))), 0o644))
}

// openCopy opens the backup or the audit copy of a fixture. Neither may be changed, so neither is migrated.
func (f fixture) openCopy(t *testing.T, name string) store.Store {
	path := sqliteBackend.load(t, gunzip(t, filepath.Join(f.dir, name)))
	s, err := sqlite.Open(t.Context(), sqlite.Config{Path: path, Mode: sqlite.ReadOnly})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

// checkBackup restores the backup into an empty database, which must then have the release's cases and files.
func (f fixture) checkBackup(t *testing.T) {
	f.attachments = t.TempDir()
	restored := &installation{fixture: f, store: f.migrate(t, f.empty(t)), receiver: &receiver{}}
	restored.openEngine(t)

	options := backup.Options{Attachments: folder.NewAttachments(filepath.Join(f.dir, backupAttachments))}
	_, _, err := backup.Restore(t.Context(), restored.eng, f.openCopy(t, backupName), options)
	must(t, err)

	restored.checkStates(t)
	restored.checkConfidentialIndex(t)
	verdict, err := f.replay(t, restored.store)
	must(t, err)
	equal(t, "the attachments", verdict.Attachments, f.want.Attachments)
}

// checkAuditCopy replays the audit copy against the checkpoints, as an inspector does.
func (f fixture) checkAuditCopy(t *testing.T) {
	verdict, err := f.replay(t, f.openCopy(t, auditCopyName))
	must(t, err)
	equal(t, "the fingerprint", verdict.Fingerprint, f.want.Fingerprint)
}

// checkProof verifies the proof against the checkpoints, and then with the checker in Python.
func (f fixture) checkProof(t *testing.T) {
	path := filepath.Join(f.dir, proofName)
	file, err := os.ReadFile(path)
	must(t, err)
	verdict, err := audit.VerifyProof(file, f.checkpoints)
	must(t, err)
	if !verdict.OK || verdict.Number != f.want.Cases[provedCase] {
		t.Errorf("got %+v, want a proof of %s", verdict, f.want.Cases[provedCase])
	}

	python := testenv.Program(t, "python3")
	out, err := exec.CommandContext(t.Context(), python, "-IS", "../../replay/check_proof.py", path).CombinedOutput()
	if err != nil {
		t.Errorf("check_proof.py: %v: %s", err, out)
	}
}
