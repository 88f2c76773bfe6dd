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
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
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
	// Case is the id of its case.
	Case string
}

// Receive uploads a paper, whose ID a command then hands in. It reads r to its end, so the
// caller must enforce any size limit; an error of r is returned unchanged, and nothing is
// stored. The file's name in the store reveals nothing of its content. A retried command
// needs no new upload. A paper that no command hands in within a day is removed. A client for
// another instant stores nothing; its id serves [Client.Options] only.
func (c *Client) Receive(ctx context.Context, r io.Reader) (Paper, error) {
	ctx, q, err := c.begin(ctx)
	if err == nil {
		err = q.check(ctx, OpCaseOpen, c.who.District, "")
	}
	if err != nil {
		return Paper{}, err
	}
	papers := c.engine.config.Papers
	if c.isRewound() {
		papers = nil
	}
	return receive(ctx, r, papers, c.engine.config.Random)
}

// receive writes a paper to a store of papers, or nowhere if that is nil.
func receive(ctx context.Context, r io.Reader, papers store.Papers, random io.Reader) (Paper, error) {
	var p paperID
	if _, err := io.ReadFull(random, p.salt[:]); err != nil {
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
	if papers == nil {
		_, err = write(io.Discard)
	} else {
		err = papers.Put(ctx, write)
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
		withHint("kiểm tra thư mục giấy tờ và ổ đĩa", "check the folder of papers and the disk").about(NounDocument).withCause(err)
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
		if _, err := e.store.Command(ctx, r.key.District, r.id); !errors.Is(err, store.ErrNotFound) {
			return wrap(err)
		}
		return &Error{
			Kind: ErrInvalid, Message: message,
			Hint: bilingual("gửi lại tệp", "upload the file again"),
		}
	}
	return nil
}

// Paper opens a paper of a case by the name of its document. It needs the right to read personal
// values. It returns ErrNotFound if there is none, if it was erased, or if its file is not here,
// as in any audit copy.
func (c *Client) Paper(ctx context.Context, ref, name string) (*PaperFile, error) {
	ctx, q, err := c.beginCaseQuery(ctx)
	if err != nil {
		return nil, err
	}
	k, err := q.findOwnCase(ctx, ref, OpCasePersonal)
	if err != nil {
		return nil, err
	}
	current, err := q.loadCase(ctx, k)
	if err != nil {
		return nil, err
	}
	d, err := q.describe(ctx, current)
	if err == nil {
		err = q.requirePrivate(ctx, d)
	}
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(current.Documents, func(doc casefile.Document) bool { return doc.Name == name })
	if i < 0 {
		return nil, newError(ErrNotFound, "hồ sơ không có giấy tờ «"+name+"»", "the case has no document «"+name+"»")
	}
	if isErased(d.Private, current.Documents[i]) {
		return nil, newError(ErrNotFound, "giấy tờ «"+name+"» đã xóa", "the document «"+name+"» was erased")
	}
	file, err := q.openPaperFile(ctx, current.Documents[i].Commitment)
	if err != nil {
		return nil, err
	}
	if file == nil {
		return nil, newError(ErrNotFound, "tệp của giấy tờ «"+name+"» không có ở đây", "the file of the document «"+name+"» is not stored here")
	}
	file.Case = current.ID
	return file, nil
}

// papers lists the papers of a case. Whether one was erased, its type and its size are not personal.
func (c *call) papers(ctx context.Context, d *describe.Case) ([]view.CasePaper, error) {
	info, err := c.backupInfo(ctx)
	private := d.Private
	if err == nil && !d.IsReadable && !info.ForAudit && len(d.File.Documents) > 0 {
		k := keyOf(d.File.District, d.File.ID)
		private, err = c.store.Private(ctx, k.District, k.Case)
	}
	if err != nil {
		return nil, wrap(err)
	}
	papers := make([]view.CasePaper, len(d.File.Documents))
	for i, doc := range d.File.Documents {
		p := &papers[i]
		p.Name, p.Title = doc.Name, d.Labels.Documents[doc.Name].In(d.Lang)
		if p.Erased = !info.ForAudit && isErased(private, doc); p.Erased || info.ForAudit {
			continue
		}
		file, err := c.openPaperFile(ctx, doc.Commitment)
		if file != nil {
			p.Type, p.Size, err = &file.Type, &file.Size, paperStoreError(file.Close())
		}
		if err != nil {
			return nil, err
		}
	}
	return papers, nil
}

// isErased reports whether the private values of a case no longer name a paper.
func isErased(private []store.PrivateValue, doc casefile.Document) bool {
	return !slices.ContainsFunc(private, func(p store.PrivateValue) bool {
		return len(p.Value) > 0 && record.Commitment(p.Salt, p.Value) == doc.Commitment
	})
}

// openPaperFile opens the paper with a commitment. It returns nil if the file is not here.
func (e *Engine) openPaperFile(ctx context.Context, commitment casefile.Commitment) (*PaperFile, error) {
	if e.config.Papers == nil {
		return nil, nil
	}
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
