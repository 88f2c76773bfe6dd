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
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Paper is a document that somebody brought.
type Paper struct {
	// ID is what a command carries in Documents. Whoever has it may hand the paper in,
	// and can prove what it was: it belongs in no address and no log.
	ID string
	// Type is what its first bytes show it to be, of those types that browsers show and
	// that run nothing: pictures and PDF. Anything else is "application/octet-stream".
	Type string
	Size int64 // in bytes
	// Inline: a browser may show it in its place. Else it is to be saved as a file.
	Inline bool
}

// PaperFile is an open paper, for the caller to close.
type PaperFile struct {
	Paper
	io.ReadSeekCloser
}

// Receive takes a paper in before the command that hands it in, which carries its ID. It
// reads r to its end, however long that is, and keeps the bytes under a name that tells
// nothing of them. An error of r is returned as it is, and nothing is kept; so limits are
// the caller's. Sent again, a command needs no new paper. One that no command brought
// within a day is thrown away.
func (e *Engine) Receive(ctx context.Context, r io.Reader) (Paper, error) {
	var p paperID
	if _, err := io.ReadFull(e.config.Random, p.salt[:]); err != nil {
		return Paper{}, fmt.Errorf("no randomness for a salt: %w", err)
	}
	from := &errorReader{Reader: r}
	var head fileHead
	var size int64
	write := func(w io.Writer) (_ string, err error) {
		sum := sha256.New()
		if size, err = io.Copy(io.MultiWriter(w, sum, &head), from); err != nil {
			return "", err
		}
		if size == 0 {
			return "", newError(ErrInvalid, "tệp giấy tờ trống", "the document's file is empty")
		}
		sum.Sum(p.digest[:0])
		return p.name(), nil
	}
	var err error
	if e.node.Papers == nil { // nobody keeps any, or somebody only asks
		_, err = write(io.Discard)
	} else {
		err = e.node.Papers.Put(ctx, write)
	}
	if from.err != nil {
		return Paper{}, from.err
	}
	out := Paper{ID: p.String(), Size: size}
	out.Type, out.Inline = head.contentType()
	return out, paperStoreError(err)
}

// paperStoreError gives an error of where papers are kept the kind that callers know it by.
func paperStoreError(err error) error {
	if _, known := errors.AsType[*Error](err); known || err == nil {
		return err
	}
	return newError(ErrUnavailable, "không đọc hoặc ghi được nơi giữ giấy tờ", "where documents are kept cannot be read or written").
		withHint("kiểm tra --papers và ổ đĩa", "look at --papers and the disk").withCause(err)
}

// errorReader keeps the error with which a reader ended before its time.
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

// fileHead is the first bytes of a paper.
type fileHead struct {
	b [12]byte
	n int
}

func (h *fileHead) Write(b []byte) (int, error) {
	h.n += copy(h.b[h.n:], b)
	return len(b), nil
}

// inlineTypes are the types that browsers show and that run nothing, by how their files begin;
// a dot is any byte.
var inlineTypes = []struct{ begins, name string }{
	{"\xff\xd8\xff", "image/jpeg"},
	{"\x89PNG\r\n\x1a\n", "image/png"},
	{"GIF87a", "image/gif"},
	{"GIF89a", "image/gif"},
	{"RIFF....WEBP", "image/webp"},
	{"%PDF-", "application/pdf"},
}

func (h *fileHead) contentType() (name string, inline bool) {
	for _, s := range inlineTypes {
		begins := h.b[:min(len(s.begins), h.n)]
		fits := len(begins) == len(s.begins)
		for i := range begins {
			fits = fits && (begins[i] == s.begins[i] || s.begins[i] == '.')
		}
		if fits {
			return s.name, true
		}
	}
	return "application/octet-stream", false
}

// paperID is what the journal's commitment to a paper is made of.
type paperID struct{ salt, digest [sha256.Size]byte }

// String writes it for a command.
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

// name is that under which the paper is kept.
func (p *paperID) name() string { return node.PaperName(record.Commitment(p.salt[:], p.digest[:])) }

// checkPapers refuses a command with papers that were not received, were handed in before,
// or are about to be thrown away. One that was accepted before is answered all the same.
func (e *Engine) checkPapers(ctx context.Context, r *request) error {
	if e.node.Papers == nil {
		return nil
	}
	for _, name := range sortedKeys(r.cmd.Documents) {
		id, ok := parsePaperID(r.cmd.Documents[name])
		if !ok {
			continue // which is said when the command is prepared
		}
		says := bilingual("giấy tờ «"+name+"» chưa gửi lên, hoặc gửi đã quá một ngày", "the document «"+name+"» was not received, or more than a day ago")
		p, err := e.node.Papers.Open(ctx, id.name())
		if err == nil {
			err = p.Close()
			if !p.Attached && e.config.Now().Sub(p.Stored) < node.PaperLife {
				continue
			}
			if p.Attached {
				says = bilingual("giấy tờ «"+name+"» đã nộp trước đây", "the document «"+name+"» was handed in before")
			}
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return paperStoreError(err)
		}
		if _, err := e.store.Command(ctx, r.cmd.District, r.id); !errors.Is(err, store.ErrNotFound) {
			return wrap(err)
		}
		return &Error{
			Kind: ErrInvalid, Message: says,
			Hint: bilingual("gửi lại tệp", "send the file again"),
		}
	}
	return nil
}

// Document is a paper that was handed in to a case; of several under one name the last.
type Document struct {
	Name  string
	Title i18n.Text
	// Erased: an entry says so. Otherwise, with a Type of "", its file is not here.
	Erased bool
	// Paper is what it is, without an ID.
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

// OpenPaper opens a paper of a case by its name there. It is an ErrNotFound if there is none,
// it was erased, or its file is not here, as in any copy for an audit. The engine does not
// ask who wants it.
func (e *Engine) OpenPaper(ctx context.Context, district, id, name string) (*PaperFile, error) {
	is, err := e.BackupInfo(ctx)
	if err != nil {
		return nil, err
	}
	if is.ForAudit {
		return nil, newError(ErrNotFound,
			"bản sao này để kiểm tra, không kèm giấy tờ", "this copy is for an audit: documents were left out of it")
	}
	var found *PaperFile
	says := bilingual("hồ sơ không có giấy tờ «"+name+"»", "the case has no document «"+name+"»")
	err = e.eachDocument(ctx, district, id, func(d Document, c *PaperFile) error {
		switch {
		case d.Name != name:
			return c.Close()
		case d.Erased:
			says = bilingual("giấy tờ «"+name+"» đã xóa", "the document «"+name+"» was erased")
		case c == nil:
			says = bilingual("tệp của giấy tờ «"+name+"» không có ở đây", "the file of the document «"+name+"» is not here")
		}
		found = c
		return nil
	})
	if err == nil && found == nil {
		err = &Error{Kind: ErrNotFound, Message: says}
	}
	return found, err
}

// eachDocument opens the papers of a case one by one; nil where there is none to open.
func (e *Engine) eachDocument(ctx context.Context, district, id string, each func(Document, *PaperFile) error) error {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return err
	}
	beside, err := e.privateValues(ctx, c)
	if err != nil {
		return err
	}
	is, err := e.BackupInfo(ctx)
	if err != nil {
		return err
	}
	for _, doc := range c.Documents {
		d := Document{Name: doc.Name}
		if def := m.Document(doc.Name); def != nil {
			d.Title = def.Title
		}
		d.Erased = !is.ForAudit && !slices.ContainsFunc(beside, func(p store.PrivateValue) bool {
			return len(p.Value) > 0 && record.Commitment(p.Salt, p.Value) == doc.Commitment
		})
		var content *PaperFile
		if !d.Erased && !is.ForAudit && e.config.Papers != nil {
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

// openPaperFile opens the paper to which an entry commits; nil if it is not here.
func (e *Engine) openPaperFile(ctx context.Context, to casefile.Commitment) (*PaperFile, error) {
	p, err := e.config.Papers.Open(ctx, node.PaperName(to))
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

// Close closes the paper; nil has nothing to close.
func (c *PaperFile) Close() error {
	if c == nil {
		return nil
	}
	return c.ReadSeekCloser.Close()
}
