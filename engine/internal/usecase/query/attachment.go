package query

import (
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/upload"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Attachment opens a file that was attached to a case, for download. The ref parameter is the case's id, number or key.
// The caller must be allowed to read the case's personal data, and must close the file.
//
// The name is that of a document, such as "card", or "card.2" for the document's second file. A suffix such as "@5"
// selects the document as it was submitted in journal entry 5.
func Attachment(ctx context.Context, scope snapshot.Scope, ref, name string) (*upload.AttachmentFile, error) {
	ctx, call, err := begin(ctx, scope.WithOutsiders().WithDesks(), apicall.Query)
	if err != nil {
		return nil, err
	}
	key, err := call.Find.Case(ctx, ref, auth.OpCasePersonal)
	if err != nil {
		return nil, err
	}

	current, err := call.LoadCase(ctx, key)
	if err != nil {
		return nil, err
	}
	described, err := call.Read.Describe(ctx, current)
	if err != nil {
		return nil, err
	}
	if err := call.Read.RequirePrivate(ctx, described); err != nil {
		return nil, err
	}

	file, err := call.openNamedFile(ctx, current, described, name)
	if err != nil {
		return nil, err
	}
	file.Case = current.ID
	return file, nil
}

// documentSet holds some documents of one case, together with what is needed to open their files. The field named
// private holds the case's personal data, which includes each document's list of files.
type documentSet struct {
	owner     txn.StoredCase
	documents []journal.Document
	private   []store.PrivateValue
}

// openNamedFile opens one of a case's attached files. The name "card.2" means the second file of the document "card".
// The name "card@5" means that document as it was submitted in journal entry 5. If that entry records another office's
// opinion, the file is read from that office's answer.
//
// The caller passes the case in both its stored and its display form. The display form must have its personal values
// loaded.
func (c reader) openNamedFile(
	ctx context.Context, current txn.StoredCase, described *presenter.Case, name string,
) (*upload.AttachmentFile, error) {
	fileRef, entry, isOfEntry := strings.Cut(name, "@")
	if opinion := c.opinionAnsweredIn(described, entry); opinion != nil {
		return c.openAnswerFile(ctx, opinion, fileRef)
	}

	set := documentSet{owner: current, documents: current.Documents, private: described.Private}
	if isOfEntry { // an entry's documents are recorded only in the journal
		if err := c.Read.AddJournal(ctx, described); err != nil {
			return nil, err
		}
		set.documents = c.documentsOfEntry(described, entry)
	}
	return c.openDocumentFile(ctx, set, fileRef)
}

// documentsOfEntry returns the documents that were submitted in one journal entry. entry is a sequence number as text,
// such as the "5" in the file name "card@5". The result is nil if the journal has no such entry.
//
// It is also nil if the caller is an external program that acts for no officer. Such a program needs only the case's
// current documents.
func (c reader) documentsOfEntry(described *presenter.Case, entry string) []journal.Document {
	seq, _ := strconv.Atoi(entry) // invalid text fails the range check below
	if seq < 1 || seq > len(described.History.Written()) || c.Who.IsOutsider() {
		return nil
	}
	return described.History.Entries[seq-1].Recorded.Documents
}

// openDocumentFile opens one file from a set of documents. The fileRef parameter is a document's name with an optional
// position: "card" is the first file of that document, and "card.2" is the second. If there is no such file, it returns
// an ErrNotFound that says why.
func (c reader) openDocumentFile(ctx context.Context, set documentSet, fileRef string) (*upload.AttachmentFile, error) {
	name, position, hasPosition := strings.Cut(fileRef, ".")
	nth := 1
	if hasPosition {
		nth, _ = strconv.Atoi(position) // invalid text fails the range check below
	}

	i := slices.IndexFunc(set.documents, func(doc journal.Document) bool { return doc.Name == name })
	if i < 0 {
		return nil, errs.New(errs.ErrNotFound, "the case has no document “%s”", name)
	}

	files, _, isKept := record.DecodeFiles(record.Find(set.private, set.documents[i].Commitment))
	switch {
	case !isKept:
		return nil, errs.New(errs.ErrNotFound, "the document “%s” was erased", name)
	case len(files) == 0:
		return nil, errs.New(errs.ErrNotFound, "the document “%s” was received on paper and has no file", name)
	case nth < 1 || nth > len(files):
		count := strconv.Itoa(len(files))
		return nil, errs.New(errs.ErrNotFound, "the document “%s” has only files numbered 1 to %s", name, count)
	}

	wanted := files[nth-1]
	file, err := upload.Open(ctx, c.Config.Attachments, wanted.Commitment(), wanted.Name)
	if err != nil {
		return nil, err
	}
	if file == nil {
		// Log this for the operator, because the case still lists the file and the caller cannot restore it.
		c.Config.Log.WarnContext(ctx, "the file of a document is missing; an audit finds all such files",
			"district", set.owner.District, "case", set.owner.ID, "document", name)
		return nil, errs.New(errs.ErrNotFound, "the file of the document “%s” is not stored here", name)
	}
	if err := c.verifyFile(ctx, set.owner, name, file, wanted.Digest); err != nil {
		_ = file.Close() // report the earlier error instead
		return nil, err
	}

	// Name the download after the case, because the original file name is personal data.
	file.SaveAs = set.owner.Number + "-" + name
	if len(files) > 1 {
		file.SaveAs += "-" + strconv.Itoa(nth)
	}
	file.SaveAs += upload.DownloadExtension(file.Attachment)
	return file, nil
}

// verifyFile returns ErrCorrupt if a file of the named document does not match digest. Otherwise it rewinds the file.
// It reads the whole file before the download begins, because bytes that were sent cannot be taken back.
func (c reader) verifyFile(
	ctx context.Context, owner txn.StoredCase, name string, file io.ReadSeeker, digest []byte,
) error {
	err := attachment.Verify(file, digest)
	if errors.Is(err, attachment.ErrDamaged) {
		c.Config.Log.ErrorContext(ctx, "the file of a document is damaged; a backup names all such files",
			"district", owner.District, "case", owner.ID, "document", name)
		return errs.New(errs.ErrCorrupt, "the file of the document “%s” is damaged: it is not the one that was submitted", name).
			WithHint("ask the operator to copy the file back from a backup")
	}
	if err != nil {
		return attachment.Wrap(err)
	}
	_, err = file.Seek(0, io.SeekStart)
	return attachment.Wrap(err)
}

// documents lists a case's documents and their files for a response. File names and types are personal data, so they
// are included only if described.IsReadable is set. Every caller is told the sizes of the files, and whether a document
// was erased.
func (c reader) documents(ctx context.Context, described *presenter.Case) ([]view.CaseDocument, error) {
	// A database copy made for auditors has no personal data. Do not report its documents as erased.
	backup, err := c.BackupInfo(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	// The sizes require each document's list of files, which is stored with the personal data. That data has not been
	// loaded for a caller who may not see it, so load it here.
	private := described.Private
	if !described.IsReadable && !backup.ForAudit && len(described.File.Documents) > 0 {
		key := record.CaseKey(described.File.District, described.File.ID)
		private, err = store.PrivateOf(ctx, c.Store, key.District, key.Case)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
	}

	documents := described.File.Documents
	listed := make([]view.CaseDocument, len(documents))
	for i, document := range documents {
		files, _, isKept := record.DecodeFiles(record.Find(private, document.Commitment))
		shown := view.CaseDocument{
			Name:    document.Name,
			Title:   described.DocumentTitle(document.Name),
			OnPaper: document.Files == "",
			Erased:  !backup.ForAudit && !isKept,
			Files:   []view.CaseFile{},
		}

		for j, file := range files {
			shownFile, err := c.describeFile(ctx, file, presenter.FileRef(document.Name, j), described.IsReadable)
			if err != nil {
				return nil, err
			}
			shown.Files = append(shown.Files, shownFile)
		}
		if len(shown.Files) > 0 { // no files if received on paper, erased, or in an audit copy
			shown.Type = shown.Files[0].Type
			shown.Size = shown.Files[0].Size
		}
		listed[i] = shown
	}
	return listed, nil
}

// describeFile returns the name, type and size of an attached file, for a response. The ref parameter is the reference
// by which clients download the file. The name and type are personal data, and are set only if mayRead is true. The
// size and type are nil if the file's content is not in storage.
func (c reader) describeFile(ctx context.Context, file record.File, ref string, mayRead bool) (view.CaseFile, error) {
	shown := view.CaseFile{Ref: ref}
	if mayRead && file.Name != "" { // the file may have been uploaded without a name
		shown.Name = &file.Name
	}

	stored, err := upload.Open(ctx, c.Config.Attachments, file.Commitment(), file.Name)
	if err != nil {
		return view.CaseFile{}, err
	}
	if stored == nil {
		return shown, nil
	}
	if err := stored.Close(); err != nil {
		return view.CaseFile{}, attachment.Wrap(err)
	}

	// The client chose the file's name, so its extension may be false. Use stored.Name, which has the correct extension
	// appended if the content is of another type.
	if shown.Name != nil {
		shown.Name = &stored.Name
	}
	shown.Size = &stored.Size
	if mayRead {
		shown.Type = &stored.Type
	}
	return shown, nil
}
