package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// OnPaper, as a value of Command.Documents, is an officer's statement that the document was received on paper. It
// satisfies a move's needs as a file does.
const OnPaper = "on_paper"

// Attachment is an uploaded file.
type Attachment struct {
	// ID is the value for Command.Documents. Only the uploader can use the ID, unless the uploader is the operator.
	// Anyone who has the ID can prove the attachment's content, so the ID must not appear in URLs or logs.
	ID string
	// Name is the file name given to [Attachment.Named], or "". It is personal data.
	Name string
	// Type is the media type. Pictures and PDFs, which browsers display safely, are detected by
	// their first bytes, and office documents also by name. Any other file is
	// "application/octet-stream".
	Type string
	Size int64 // in bytes
	// Inline is set if a browser may display the file. Otherwise it must be offered as a download.
	Inline bool
}

// Named returns the attachment with a file name, which the new ID includes. Folders and control
// characters are dropped, and only the last 200 characters are kept.
func (a Attachment) Named(name string) Attachment {
	a.ID, _, _ = strings.Cut(a.ID, ".")
	if a.Name = cleanFileName(name); a.Name != "" {
		a.ID += "." + base64.RawURLEncoding.EncodeToString([]byte(a.Name))
	}
	if !a.Inline {
		a.Type = cmp.Or(officeTypes[extension(a.Name)], unknownType)
	}
	return a
}

func cleanFileName(name string) string {
	name = norm.NFC.String(strings.TrimSpace(name[strings.LastIndexAny(name, `/\`)+1:]))
	letters := slices.DeleteFunc([]rune(name), func(r rune) bool { return !unicode.IsGraphic(r) })
	return string(letters[max(0, len(letters)-200):])
}

// extension returns the end of a file's name, such as ".docx", or "" if it has no plain one.
func extension(name string) string {
	ext := strings.ToLower(path.Ext(name))
	if len(ext) < 2 || len(ext) > 9 || strings.Trim(ext[1:], "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
		return ""
	}
	return ext
}

const unknownType = "application/octet-stream"

// officeTypes are the types of documents that a browser saves and never displays, by extension.
var officeTypes = map[string]string{
	".doc":  "application/msword",
	".docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
	".odt":  "application/vnd.oasis.opendocument.text",
	".xls":  "application/vnd.ms-excel",
	".xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
}

// AttachmentFile is an attachment that is open for reading. The caller must close it.
type AttachmentFile struct {
	Attachment
	io.ReadSeekCloser
	// Case is the id of its case.
	Case string
	// SaveAs is the file name for a download, such as "H29-261201-0001-form.docx", or
	// "…-card-2.jpg" for the second of several files. It names no person.
	SaveAs string
}

// Upload stores an attachment, whose ID a command can then refer to. It reads r to its end, so the caller must
// enforce any size limit; an error of r is returned unchanged, and nothing is stored. The file's name in the
// store reveals nothing of its content. A retried command needs no new upload. An attachment that no command
// uses within a day is removed. A client for another time ([Client.At]) stores nothing, and the ID that it
// returns is valid only for [Client.Options]. An officer who exceeds Config.UploadQuota gets ErrQuota.
func (c *Client) Upload(ctx context.Context, r io.Reader) (Attachment, error) {
	ctx, q, err := c.admitOutsiders().begin(ctx, core.Present)
	if err != nil {
		return Attachment{}, err
	}
	if err := q.Rights.Check(ctx, auth.OpCaseDo, q.Who.District, ""); err != nil {
		return Attachment{}, err
	}
	attachments := c.engine.core.Config.Attachments
	if q.IsRewound() {
		attachments = nil
	}
	if attachments != nil && !q.IsOperator {
		return c.engine.receiveWithinQuota(ctx, q.Who.District+"/"+q.Who.Key(), c.engine.uploadQuota, r, q.Who.Person())
	}
	return receive(ctx, r, attachments, c.engine.core.Config.Random, anyUploader)
}

// receive writes an upload to attachments, or discards its content if attachments is nil. Only the uploader may hand
// it in.
func receive(ctx context.Context, r io.Reader, attachments store.Attachments, random io.Reader, uploader string) (Attachment, error) {
	salt := make([]byte, sha256.Size)
	if _, err := io.ReadFull(random, salt); err != nil {
		return Attachment{}, fmt.Errorf("cannot generate a salt: %w", err)
	}
	p := record.File{Salt: bindSalt(salt, uploader)}
	source := &errorReader{Reader: r}
	var head fileHead
	var size int64
	write := func(w io.Writer) (_ string, err error) {
		sum := sha256.New()
		if size, err = io.Copy(io.MultiWriter(w, sum, &head), source); err != nil {
			return "", err
		}
		if size == 0 {
			return "", errs.New(ErrInvalid, "the document's file is empty").WithHint("scan or save it again")
		}
		p.Digest = sum.Sum(nil)
		return txn.AttachmentName(p.Commitment()), nil
	}
	var err error
	if attachments == nil {
		_, err = write(io.Discard)
	} else {
		err = attachments.Put(ctx, write)
	}
	if source.err != nil {
		return Attachment{}, source.err
	}
	out := Attachment{ID: base64.RawURLEncoding.EncodeToString(slices.Concat(p.Salt, p.Digest)), Size: size}
	out.Type, out.Inline = head.contentType()
	return out, attachment.Wrap(err)
}

// errorReader remembers the error of a reader, to tell it from an error of the attachment store.
type errorReader struct {
	io.Reader
	err error
}

func (r *errorReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		r.err = err
	}
	return n, err
}

// fileHead keeps the first bytes written to it.
type fileHead struct {
	b [12]byte
	n int
}

func (h *fileHead) Write(b []byte) (int, error) {
	h.n += copy(h.b[h.n:], b)
	return len(b), nil
}

// inlineTypes are the types that browsers display without running anything, by their magic
// bytes. A dot matches any byte.
var inlineTypes = []struct{ magic, name string }{
	{"\xff\xd8\xff", "image/jpeg"},
	{"\x89PNG\r\n\x1a\n", "image/png"},
	{"GIF87a", "image/gif"},
	{"GIF89a", "image/gif"},
	{"RIFF....WEBP", "image/webp"},
	{"%PDF-", "application/pdf"},
}

func (h *fileHead) contentType() (name string, inline bool) {
	for _, s := range inlineTypes {
		prefix := h.b[:min(len(s.magic), h.n)]
		fits := len(prefix) == len(s.magic)
		for i := range prefix {
			fits = fits && (prefix[i] == s.magic[i] || s.magic[i] == '.')
		}
		if fits {
			return s.name, true
		}
	}
	return unknownType, false
}

// parseAttachment returns the files in a value of Command.Documents; OnPaper has none. The ID of a file
// holds its salt and digest and, after a dot, its name.
func parseAttachment(text string) (files []record.File, ok bool) {
	if text == OnPaper {
		return []record.File{}, true
	}
	for id := range strings.SplitSeq(text, ",") {
		id, encodedName, _ := strings.Cut(strings.TrimSpace(id), ".")
		b, err := base64.RawURLEncoding.Strict().DecodeString(id)
		name, nameErr := base64.RawURLEncoding.Strict().DecodeString(encodedName)
		if err != nil || nameErr != nil || len(b) != 2*sha256.Size {
			return nil, false
		}
		files = append(files, record.File{Salt: b[:sha256.Size], Digest: b[sha256.Size:], Name: cleanFileName(string(name))})
	}
	return files, true
}

// Attachment opens a file of a case. name is the document's name, such as "card", for the first file,
// and "card.2" for the second. "card@4" and "card.2@4" are the files that entry 4 submitted, even if they
// have been replaced or await confirmation; an applicant, or a service that acts for no officer, cannot open these.
// It needs the right to read personal values. It returns ErrNotFound if
// there is no such file, if it was erased, or if it is not stored here, as in an audit copy.
func (c *Client) Attachment(ctx context.Context, ref, name string) (*AttachmentFile, error) {
	ctx, q, err := c.admitOutsiders().admitDesks().begin(ctx, core.CaseQuery)
	if err != nil {
		return nil, err
	}
	k, err := q.Find.OwnCase(ctx, ref, auth.OpCasePersonal)
	if err != nil {
		return nil, err
	}
	current, err := q.LoadCase(ctx, k)
	if err != nil {
		return nil, err
	}
	d, err := q.Read.Describe(ctx, current)
	if err != nil {
		return nil, err
	}
	if err := q.Read.RequirePrivate(ctx, d); err != nil {
		return nil, err
	}
	name, entry, isOfEntry := strings.Cut(name, "@")
	if isOfEntry || q.Who.IsApplicant() {
		if err := q.Read.AddJournal(ctx, d); err != nil {
			return nil, err
		}
	}
	name, place, isLater := strings.Cut(name, ".")
	documents := q.readableDocuments(d)
	if isOfEntry {
		documents = nil
		if seq, _ := strconv.Atoi(entry); seq >= 1 && seq <= len(d.Entries) && !q.Who.IsOutsider() {
			documents = d.Entries[seq-1].Documents
		}
	}
	i := slices.IndexFunc(documents, func(doc casefile.Document) bool { return doc.Name == name })
	if i < 0 {
		return nil, errs.New(ErrNotFound, "the case has no document «%s»", name)
	}
	files, _, isKept := record.DecodeFiles(record.Find(d.Private, documents[i].Commitment))
	nth := 1
	if isLater {
		nth, _ = strconv.Atoi(place)
	}
	switch count := strconv.Itoa(len(files)); {
	case !isKept:
		return nil, errs.New(ErrNotFound, "the document «%s» was erased", name)
	case len(files) == 0:
		return nil, errs.New(ErrNotFound, "the document «%s» was received on paper and has no file", name)
	case nth < 1 || nth > len(files):
		return nil, errs.New(ErrNotFound, "the document «%s» has only the files 1 to %s", name, count)
	}
	file, err := q.openAttachmentFile(ctx, files[nth-1].Commitment(), files[nth-1].Name)
	if err != nil {
		return nil, err
	}
	if file == nil {
		return nil, errs.New(ErrNotFound, "the file of the document «%s» is not stored here", name)
	}
	file.Case, file.SaveAs = current.ID, d.Number+"-"+name
	if len(files) > 1 {
		file.SaveAs += "-" + strconv.Itoa(nth)
	}
	if _, shown, _ := strings.Cut(file.Type, "/"); file.Inline {
		file.SaveAs += "." + strings.Replace(shown, "jpeg", "jpg", 1)
	} else {
		file.SaveAs += extension(file.Name)
	}
	return file, nil
}

// readableDocuments returns the documents of a case that exist for the caller. For an applicant it needs the journal.
func (c call) readableDocuments(d *presenter.Case) []casefile.Document {
	if c.Who.IsApplicant() {
		return d.ApplicantsDocuments()
	}
	return d.File.Documents
}

// documents lists the documents of a case. The names and types of their files are personal data. The sizes of the
// files are not, nor is the fact that a document was erased.
func (c call) documents(ctx context.Context, d *presenter.Case) ([]view.CaseDocument, error) {
	info, err := c.BackupInfo(ctx)
	private := d.Private
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if !d.IsReadable && !info.ForAudit && len(d.File.Documents) > 0 {
		k := record.CaseKey(d.File.District, d.File.ID)
		private, err = c.Store.Private(ctx, k.District, k.Case)
	}
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	documents := c.readableDocuments(d)
	attachments := make([]view.CaseDocument, len(documents))
	for i, doc := range documents {
		p := &attachments[i]
		p.Name, p.Title = doc.Name, d.DocumentTitle(doc.Name)
		files, _, isKept := record.DecodeFiles(record.Find(private, doc.Commitment))
		p.OnPaper = doc.Files == ""
		p.Erased = !info.ForAudit && !isKept
		p.Files = []view.CaseFile{}
		for j, f := range files {
			shown := view.CaseFile{Ref: presenter.FileRef(doc.Name, j)}
			file, err := c.openAttachmentFile(ctx, f.Commitment(), f.Name)
			if d.IsReadable && f.Name != "" {
				shown.Name = &f.Name
			}
			if file != nil {
				shown.Size, err = &file.Size, attachment.Wrap(file.Close())
			}
			if file != nil && d.IsReadable {
				shown.Type = &file.Type
			}
			if err != nil {
				return nil, err
			}
			p.Files = append(p.Files, shown)
		}
		if len(p.Files) > 0 {
			p.Type, p.Size = p.Files[0].Type, p.Files[0].Size
		}
	}
	return attachments, nil
}

// openAttachmentFile opens the file with a commitment and a name. It returns nil if the file is not here.
func (c call) openAttachmentFile(ctx context.Context, commitment casefile.Commitment, name string) (*AttachmentFile, error) {
	if c.Config.Attachments == nil {
		return nil, nil
	}
	p, err := c.Config.Attachments.Open(ctx, txn.AttachmentName(commitment))
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, attachment.Wrap(err)
	}
	var h fileHead
	_, err = io.CopyN(&h, p, int64(len(h.b)))
	if err == nil || errors.Is(err, io.EOF) {
		_, err = p.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, errors.Join(attachment.Wrap(err), p.Close())
	}
	file := &AttachmentFile{Attachment: Attachment{Size: p.Size}, ReadSeekCloser: p}
	file.Type, file.Inline = h.contentType()
	file.Attachment = file.Named(name)
	file.ID = "" // it has been handed in
	return file, nil
}
