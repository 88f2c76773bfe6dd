package storecopy

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// caseFile is an uploaded file, together with a case and a document that refer to it.
type caseFile struct {
	key        store.Key
	document   string
	commitment journal.Commitment
}

// filesOf returns the files of the given documents of one case.
func filesOf(key store.Key, documents []journal.Document) (files []caseFile) {
	for _, document := range documents {
		for _, commitment := range document.Files.List() {
			files = append(files, caseFile{key: key, document: document.Name, commitment: commitment})
		}
	}
	return files
}

// copiedFiles tracks the uploaded files during one backup or restore.
type copiedFiles struct {
	source store.Attachments // nil if the source's storage is unusable, so that all its files count as missing
	done   map[journal.Commitment]bool
	bad    map[journal.Commitment]store.BadFile
	// unlisted holds the files whose digest is no longer among their case's personal values. Usually a later entry
	// records their erasure. The others belong to damaged cases, and are copied unchecked at the end.
	unlisted map[journal.Commitment]caseFile
	wasThere bool // the destination already had one of the files
}

func newCopiedFiles(source store.Attachments) copiedFiles {
	return copiedFiles{
		source:   source,
		done:     map[journal.Commitment]bool{},
		bad:      map[journal.Commitment]store.BadFile{},
		unlisted: map[journal.Commitment]caseFile{},
	}
}

// copiesFiles reports whether uploaded files are copied at all. A copy for auditors gets none.
func (c *copier) copiesFiles() bool {
	return c.from.Attachments != nil && c.options.Attachments != nil && !c.options.ForAudit
}

// copyAttachments copies the uploaded files that were submitted with one journal entry. It takes the entry in both
// stored and decoded form. The decoded form is nil if the entry is damaged; all the case's files are then copied, to be
// safe.
func (c *copier) copyAttachments(ctx context.Context, log *copiedLog, rec store.Record, entry *journal.Entry) error {
	if !c.copiesFiles() {
		return nil
	}

	var documents []journal.Document
	switch {
	case entry == nil: // the case's personal values also list its files
		private, err := store.PrivateOf(ctx, c.from.Store, log.Name, rec.Case)
		if err != nil {
			return err
		}
		for _, value := range private {
			_, listed, _ := record.DecodeFiles(value.Value)
			documents = append(documents, journal.Document{Name: value.Name, Files: listed})
		}
	case entry.Kind != journal.Erased: // in an erasure, Documents lists the files that were erased
		documents = entry.Documents
	}

	for _, file := range filesOf(store.Key{District: log.Name, Case: rec.Case}, documents) {
		if err := c.copyAttachment(ctx, file); err != nil {
			return err
		}
	}
	return nil
}

// copyAttachment looks up a file's digest, and copies the file unless that has been done.
func (c *copier) copyAttachment(ctx context.Context, file caseFile) error {
	if c.files.done[file.commitment] {
		return nil
	}
	private, err := store.PrivateOf(ctx, c.from.Store, file.key.District, file.key.Case)
	if err != nil {
		return err
	}

	for _, value := range private {
		listed, _, _ := record.DecodeFiles(value.Value)
		i := slices.IndexFunc(listed, func(f record.File) bool { return f.Commitment() == file.commitment })
		if i >= 0 {
			return c.copyFile(ctx, file, listed[i].Digest)
		}
	}
	c.files.unlisted[file.commitment] = file
	return nil
}

// copyFile compares a file with digest in both the source and the destination, and copies it if only the source has it
// intact. A file that is damaged or missing in the source is not an error, but is noted in c.files.bad.
func (c *copier) copyFile(ctx context.Context, file caseFile, digest []byte) error {
	c.files.done[file.commitment] = true
	delete(c.files.unlisted, file.commitment)

	name := txn.AttachmentName(file.commitment)
	inSource := verifyFile(ctx, c.files.source, name, digest)
	inCopy := verifyFile(ctx, c.options.Attachments, name, digest)
	if err := ctx.Err(); err != nil {
		return err
	}
	c.files.wasThere = c.files.wasThere || !errors.Is(inCopy, store.ErrNotFound)

	if inSource != nil {
		rows, err := c.from.Store.Rows(ctx, []store.Key{file.key})
		if err != nil {
			return err
		}
		c.files.bad[file.commitment] = store.BadFile{
			District:  file.key.District,
			Number:    rows[0].Number.String(),
			Document:  file.document,
			Name:      name,
			IsDamaged: !errors.Is(inSource, store.ErrNotFound),
			IsInCopy:  inCopy == nil,
		}
		return nil
	}
	if inCopy == nil {
		return nil
	}
	return c.writeFile(ctx, name, digest)
}

// writeFile copies the named file to the destination, and reads it back.
func (c *copier) writeFile(ctx context.Context, name string, digest []byte) error {
	original, err := c.files.source.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) { // it was erased a moment ago
		return nil
	}
	if err != nil {
		return err
	}
	defer original.Close()

	err = c.options.Attachments.Put(ctx, func(w io.Writer) (string, error) {
		_, err := io.Copy(w, original)
		return name, err
	})
	if err != nil {
		return err
	}
	// Mark the file as attached to a case, because otherwise an engine would remove it as unused.
	if err := c.options.Attachments.Attach(ctx, name); err != nil {
		return err
	}
	c.result.Attachments++

	err = verifyFile(ctx, c.options.Attachments, name, digest)
	if errors.Is(err, attachment.ErrDamaged) {
		return ErrDiffers
	}
	return err
}

// verifyFile returns nil if the named file is intact in storage, and [store.ErrNotFound] if it is missing or storage is
// nil. If digest is nil, any content counts as intact.
func verifyFile(ctx context.Context, storage store.Attachments, name string, digest []byte) error {
	if storage == nil {
		return store.ErrNotFound
	}
	file, err := storage.Open(ctx, name)
	if err != nil {
		return err
	}
	defer file.Close()

	if digest == nil {
		return nil
	}
	return attachment.Verify(file, digest)
}

// eraseFiles deletes from the destination the files that an erasure lists, and no longer expects them in the source.
//
// It deletes nothing if the source's district awaits approval. The source may then be a test copy, whose erasures must
// reach neither the original nor its backups.
func (c *copier) eraseFiles(ctx context.Context, erased *erasure) error {
	for _, file := range record.FilesOf(erased.entry.Documents) {
		delete(c.files.bad, file)
		delete(c.files.unlisted, file)
	}

	state, err := c.from.ConfigLogs.Get(ctx, erased.key.District)
	if err != nil || state.AwaitsApproval() {
		return err
	}
	// A file is removed only if no other case uses it. If a damaged case makes that impossible to tell, keep the files.
	// A backup that is made after the repair removes them.
	return ignoreDamage(c.live.Cases.RemoveAttachments(ctx, c.options.Attachments, erased.key, &erased.entry))
}

// finishFiles copies the files that are still unlisted, and reports the bad files in c.result.
func (c *copier) finishFiles(ctx context.Context) error {
	for _, file := range c.files.unlisted {
		if err := c.copyFile(ctx, file, nil); err != nil {
			return err
		}
	}

	for _, bad := range c.files.bad {
		if !bad.IsInCopy {
			c.result.Missing++
		}
		c.result.BadFiles = append(c.result.BadFiles, bad)
	}
	slices.SortFunc(c.result.BadFiles, func(a, b store.BadFile) int {
		return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(a.Document, b.Document), cmp.Compare(a.Name, b.Name))
	})
	return nil
}
