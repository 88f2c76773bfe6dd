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

// copyAttachments copies the uploaded files that were submitted with the entries of change. If one of those entries is
// damaged, it copies all the case's files, to be safe.
func (c *copier) copyAttachments(ctx context.Context, key store.Key, change *copiedChange) error {
	if !c.copiesFiles() {
		return nil
	}

	documents := change.documents
	if change.isDamaged { // the case's personal values also list its files
		private, err := c.private.of(ctx, key)
		if err != nil {
			return err
		}
		for _, value := range private.values {
			_, listed, _ := record.DecodeFiles(value.Value)
			documents = append(documents, journal.Document{Name: value.Name, Files: listed})
		}
	}

	for _, file := range filesOf(key, documents) {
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
	private, err := c.private.of(ctx, file.key)
	if err != nil {
		return err
	}

	digest, isListed := private.digestOf(file.commitment)
	if !isListed {
		c.files.unlisted[file.commitment] = file
		return nil
	}
	return c.copyFile(ctx, file, digest)
}

// copyFile compares a file with digest in both the source and the destination, and copies it if only the source has it
// intact. A file that is damaged or missing in the source is not an error, but is noted in c.files.bad.
func (c *copier) copyFile(ctx context.Context, file caseFile, digest []byte) error {
	c.files.done[file.commitment] = true
	delete(c.files.unlisted, file.commitment)

	name := txn.AttachmentName(file.commitment)
	inCopy := verifyFile(ctx, c.options.Attachments, name, digest)
	c.files.wasThere = c.files.wasThere || !errors.Is(inCopy, store.ErrNotFound)

	var inSource, err error
	if inCopy == nil {
		inSource = verifyFile(ctx, c.files.source, name, digest)
	} else {
		inSource, err = c.writeFile(ctx, name, digest)
	}
	if err := cmp.Or(ctx.Err(), err); err != nil || inSource == nil {
		return err
	}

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

// writeFile copies the named file to the destination, and reads it back. It checks the source's file while copying it.
// If that file is missing, unreadable or damaged, nothing is stored, and inSource says why. Any other failure is
// returned in err.
func (c *copier) writeFile(ctx context.Context, name string, digest []byte) (inSource, err error) {
	original, inSource := openFile(ctx, c.files.source, name)
	if inSource != nil {
		return inSource, nil
	}
	defer original.Close()

	err = importFile(ctx, c.options.Attachments, name, func(w io.Writer) error {
		to := watchedWriter{to: w}
		err := copyChecked(&to, original, digest)
		if to.err == nil {
			inSource = err
		}
		return err
	})
	if inSource != nil {
		return inSource, nil
	}
	if err != nil {
		return nil, err
	}
	c.result.Attachments++

	err = verifyFile(ctx, c.options.Attachments, name, digest)
	if errors.Is(err, attachment.ErrDamaged) {
		return nil, ErrDiffers
	}
	return nil, err
}

// copyChecked copies content to w, and returns [attachment.ErrDamaged] unless it matches digest or digest is nil.
func copyChecked(w io.Writer, content io.Reader, digest []byte) error {
	if digest == nil {
		_, err := io.Copy(w, content)
		return err
	}
	return attachment.Verify(io.TeeReader(content, w), digest)
}

// watchedWriter remembers a failure to write, so that a full disk is not mistaken for a damaged original.
type watchedWriter struct {
	to  io.Writer
	err error
}

func (w *watchedWriter) Write(p []byte) (n int, err error) {
	n, w.err = w.to.Write(p)
	return n, w.err
}

// importFile stores a file in storage as attached to a case, because otherwise an engine would remove it as unused. The
// file is durable once [copier.finishFiles] has returned.
func importFile(ctx context.Context, storage store.Attachments, name string, write func(io.Writer) error) error {
	if importer, ok := storage.(store.AttachmentImporter); ok {
		return importer.Import(ctx, name, write)
	}

	err := storage.Put(ctx, func(w io.Writer) (string, error) { return name, write(w) })
	if err != nil {
		return err
	}
	return storage.Attach(ctx, name)
}

// verifyFile returns nil if the named file is intact in storage. If digest is nil, any content counts as intact.
func verifyFile(ctx context.Context, storage store.Attachments, name string, digest []byte) error {
	file, err := openFile(ctx, storage, name)
	if err != nil {
		return err
	}
	defer file.Close()

	if digest == nil {
		return nil
	}
	return attachment.Verify(file, digest)
}

// openFile opens the named file. It returns [store.ErrNotFound] if the file is missing or storage is nil.
func openFile(ctx context.Context, storage store.Attachments, name string) (*store.Attachment, error) {
	if storage == nil {
		return nil, store.ErrNotFound
	}
	return storage.Open(ctx, name)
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
	return txn.IgnoreDamage(c.live.Cases.RemoveAttachments(ctx, c.options.Attachments, erased.key, &erased.entry))
}

// finishFiles copies the files that are still unlisted, makes all files durable, and reports the bad files in c.result.
func (c *copier) finishFiles(ctx context.Context) error {
	for _, file := range c.files.unlisted {
		if err := c.copyFile(ctx, file, nil); err != nil {
			return err
		}
	}
	hasFiles := c.result.Attachments > 0 || c.files.wasThere
	if importer, ok := c.options.Attachments.(store.AttachmentImporter); ok && hasFiles {
		if err := importer.Sync(ctx); err != nil {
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
