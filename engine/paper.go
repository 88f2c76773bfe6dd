package engine

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Paper is an uploaded file.
type Paper struct {
	// ID is the value for Command.Documents. Anyone who has it can hand the paper in and
	// prove its content, so it must not appear in URLs or logs.
	ID string
	// Type is the media type that its first bytes show, if it is a picture or PDF, which
	// browsers display without running anything. Otherwise it is "application/octet-stream".
	Type string
	Size int64 // in bytes
	// Inline is set if a browser may display it. Otherwise it must be offered as a download.
	Inline bool
}

// PaperFile is an open paper. The caller must close it.
type PaperFile struct {
	Paper
	io.ReadSeekCloser
}

// Receive uploads a paper, whose ID a command then hands in. It reads r to its end, so the
// caller must enforce any size limit; an error of r is returned unchanged, and nothing is
// stored. The file's name in the store reveals nothing of its content. A retried command
// needs no new upload. A paper that no command hands in within a day is removed.
func (e *Engine) Receive(ctx context.Context, r io.Reader) (Paper, error) {
	var p paperID
	if _, err := io.ReadFull(e.config.Random, p.salt[:]); err != nil {
		return Paper{}, fmt.Errorf("cannot generate a salt: %w", err)
	}
	source := &errorReader{Reader: r}
	var head fileHead
	var size int64
	write := func(w io.Writer) (_ string, err error) {
		sum := sha256.New()
		if size, err = io.Copy(io.MultiWriter(w, sum, &head), source); err != nil {
			return "", err
		}
		if size == 0 {
			return "", newError(ErrInvalid, "tệp giấy tờ trống", "the document's file is empty")
		}
		sum.Sum(p.digest[:0])
		return p.name(), nil
	}
	var err error
	if e.node.Papers == nil { // papers are not stored, or this is an AsOf engine
		_, err = write(io.Discard)
	} else {
		err = e.node.Papers.Put(ctx, write)
	}
	if source.err != nil {
		return Paper{}, source.err
	}
	out := Paper{ID: p.String(), Size: size}
	out.Type, out.Inline = head.contentType()
	return out, paperStoreError(err)
}

// paperStoreError converts an error of Config.Papers into an *Error.
func paperStoreError(err error) error {
	if _, known := errors.AsType[*Error](err); known || err == nil {
		return err
	}
	return newError(ErrUnavailable, "không đọc hoặc ghi được nơi giữ giấy tờ", "the document storage cannot be read or written").
		withHint("kiểm tra --papers và ổ đĩa", "check --papers and the disk").withCause(err)
}

// errorReader remembers the error of a reader, to tell it from an error of the paper store.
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
	return "application/octet-stream", false
}

// paperID is the salt and digest from which the journal's commitment to a paper is made.
type paperID struct{ salt, digest [sha256.Size]byte }

// String encodes it for Paper.ID.
func (p *paperID) String() string {
	return base64.RawURLEncoding.EncodeToString(append(p.salt[:], p.digest[:]...))
}

func parsePaperID(text string) (p paperID, ok bool) {
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(b) != len(p.salt)+len(p.digest) {
		return p, false
	}
	copy(p.digest[:], b[copy(p.salt[:], b):])
	return p, true
}

// name returns the name under which the paper is stored.
func (p *paperID) name() string { return node.PaperName(record.Commitment(p.salt[:], p.digest[:])) }

// checkPapers rejects a command with a paper that was not uploaded, was handed in before,
// or is about to be removed. The retry of an accepted command passes.
func (e *Engine) checkPapers(ctx context.Context, r *request) error {
	if e.node.Papers == nil {
		return nil
	}
	for _, name := range sortedKeys(r.cmd.Documents) {
		id, ok := parsePaperID(r.cmd.Documents[name])
		if !ok {
			continue // prepare reports that
		}
		message := bilingual("giấy tờ «"+name+"» chưa gửi lên, hoặc gửi đã quá một ngày",
			"the document «"+name+"» was not uploaded, or was uploaded more than a day ago")
		p, err := e.node.Papers.Open(ctx, id.name())
		if err == nil {
			err = p.Close()
			if !p.Attached && e.config.Now().Sub(p.Stored) < node.PaperLife {
				continue
			}
			if p.Attached {
				message = bilingual("giấy tờ «"+name+"» đã nộp trước đây", "the document «"+name+"» has already been submitted")
			}
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return paperStoreError(err)
		}
		if _, err := e.store.Command(ctx, r.cmd.District, r.id); !errors.Is(err, store.ErrNotFound) {
			return wrap(err)
		}
		return &Error{
			Kind: ErrInvalid, Message: message,
			Hint: bilingual("gửi lại tệp", "upload the file again"),
		}
	}
	return nil
}

// Document is a paper that was handed in to a case. If several have the same name, it is the last.
type Document struct {
	Name  string
	Title i18n.Text
	// Erased is set if the paper was erased. Otherwise an empty Type means that its file is not here.
	Erased bool
	// Paper describes the file. It has no ID.
	Paper
}

// Documents lists the papers of a case.
func (e *Engine) Documents(ctx context.Context, district, id string) ([]Document, error) {
	var all []Document
	err := e.eachDocument(ctx, district, id, func(d Document, c *PaperFile) error {
		all = append(all, d)
		return c.Close()
	})
	return all, err
}

// OpenPaper opens a paper of a case by the name of its document. It returns ErrNotFound if
// there is none, if it was erased, or if its file is not here, as in any audit copy. It
// does not check who is asking; see [Engine.MayRead].
func (e *Engine) OpenPaper(ctx context.Context, district, id, name string) (*PaperFile, error) {
	backup, err := e.BackupInfo(ctx)
	if err != nil {
		return nil, err
	}
	if backup.ForAudit {
		return nil, newError(ErrNotFound,
			"bản sao này để kiểm tra, không kèm giấy tờ", "this is an audit copy, which contains no documents")
	}
	var found *PaperFile
	message := bilingual("hồ sơ không có giấy tờ «"+name+"»", "the case has no document «"+name+"»")
	err = e.eachDocument(ctx, district, id, func(d Document, c *PaperFile) error {
		switch {
		case d.Name != name:
			return c.Close()
		case d.Erased:
			message = bilingual("giấy tờ «"+name+"» đã xóa", "the document «"+name+"» was erased")
		case c == nil:
			message = bilingual("tệp của giấy tờ «"+name+"» không có ở đây", "the file of the document «"+name+"» is not stored here")
		}
		found = c
		return nil
	})
	if err == nil && found == nil {
		err = &Error{Kind: ErrNotFound, Message: message}
	}
	return found, err
}

// eachDocument opens the papers of a case one by one and passes them to each, which must
// close them. The file is nil if there is none.
func (e *Engine) eachDocument(ctx context.Context, district, id string, each func(Document, *PaperFile) error) error {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return err
	}
	private, err := e.privateValues(ctx, c)
	if err != nil {
		return err
	}
	backup, err := e.BackupInfo(ctx)
	if err != nil {
		return err
	}
	for _, doc := range c.Documents {
		d := Document{Name: doc.Name}
		if def := m.Document(doc.Name); def != nil {
			d.Title = def.Title
		}
		d.Erased = !backup.ForAudit && !slices.ContainsFunc(private, func(p store.PrivateValue) bool {
			return len(p.Value) > 0 && record.Commitment(p.Salt, p.Value) == doc.Commitment
		})
		var content *PaperFile
		if !d.Erased && !backup.ForAudit && e.config.Papers != nil {
			if content, err = e.openPaperFile(ctx, doc.Commitment); err != nil {
				return err
			}
		}
		if content != nil {
			d.Paper = content.Paper
		}
		if err := each(d, content); err != nil {
			return err
		}
	}
	return nil
}

// openPaperFile opens the paper with a commitment. It returns nil if the file is not here.
func (e *Engine) openPaperFile(ctx context.Context, commitment casefile.Commitment) (*PaperFile, error) {
	p, err := e.config.Papers.Open(ctx, node.PaperName(commitment))
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, paperStoreError(err)
	}
	var h fileHead
	_, err = io.CopyN(&h, p, int64(len(h.b)))
	if err == nil || errors.Is(err, io.EOF) {
		_, err = p.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, errors.Join(paperStoreError(err), p.Close())
	}
	c := &PaperFile{Paper: Paper{Size: p.Size}, ReadSeekCloser: p}
	c.Type, c.Inline = h.contentType()
	return c, nil
}

// Close closes the paper. It does nothing for a nil *PaperFile.
func (c *PaperFile) Close() error {
	if c == nil {
		return nil
	}
	return c.ReadSeekCloser.Close()
}
