package engine

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// DefaultUploadQuota is the default of Config.UploadQuota, in bytes.
const DefaultUploadQuota = 512 << 20

// minUploadShare is the part of the quota that even the smallest file takes, so that the number of
// files is limited too.
const minUploadShare = 512

// anyUploader is the uploader of the operator's files, which anyone may hand in.
const anyUploader = ""

// bindSalt returns a salt whose second half is a hash of its first and of the uploader. A stored file is
// named after its salt, so nobody can bind it anew, and no engine needs to remember who sent it.
func bindSalt(salt []byte, uploader string) []byte {
	nonce := salt[:sha256.Size/2]
	tag := sha256.Sum256(slices.Concat(nonce, []byte(uploader)))
	return slices.Concat(nonce, tag[:sha256.Size/2])
}

// uploadLedger has the uploads that count against each sender's quota. It is not a cache: the store does
// not know who sent a file.
type uploadLedger struct {
	mu       sync.Mutex
	bySender map[string]*uploads
}

// of returns the uploads of a sender, which are empty at first.
func (l *uploadLedger) of(sender string) *uploads {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.bySender == nil {
		l.bySender = map[string]*uploads{}
	}
	if l.bySender[sender] == nil {
		l.bySender[sender] = new(uploads)
	}
	return l.bySender[sender]
}

// reset gives a sender their whole quota back.
func (l *uploadLedger) reset(sender string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.bySender, sender)
}

// uploads are the attachments that one officer has sent to this engine and no command has handed in.
type uploads struct {
	mu   sync.Mutex
	all  []*upload
	used int64 // bytes
}

type upload struct {
	name    string // in the attachment store; "" while it arrives
	began   time.Time
	charged int64 // bytes
}

// receiveWithinQuota is receive for a sender who may have quota bytes waiting.
func (e *Engine) receiveWithinQuota(ctx context.Context, sender string, quota int64, r io.Reader, uploader string) (Attachment, error) {
	if e.core.Config.Attachments == nil {
		return receive(ctx, r, nil, e.core.Config.Random, uploader)
	}
	own := e.uploads.of(sender)
	if err := e.releaseUploads(ctx, own, quota); err != nil {
		return Attachment{}, err
	}
	u := &upload{began: e.core.Config.Now()}
	own.mu.Lock()
	own.all = append(own.all, u)
	own.mu.Unlock()
	p, err := receive(ctx, &chargingReader{r: r, to: own, upload: u, quota: quota}, e.core.Config.Attachments, e.core.Config.Random, uploader)
	if err != nil {
		own.release(func(other *upload) bool { return other == u })
		return p, err
	}
	files, _ := parseAttachment(p.ID)
	own.mu.Lock()
	defer own.mu.Unlock()
	u.name = txn.AttachmentName(files[0].Commitment())
	return p, nil
}

// releaseUploads drops the uploads that have expired. Once a quarter of the quota is used, it also
// asks the store which have been handed in, through any engine.
func (e *Engine) releaseUploads(ctx context.Context, own *uploads, quota int64) error {
	now := e.core.Config.Now()
	var waiting []string
	own.release(func(u *upload) bool {
		if u.name != "" && own.used > quota/4 {
			waiting = append(waiting, u.name)
		}
		return u.name != "" && now.Sub(u.began) >= txn.AttachmentLife
	})
	gone := map[string]bool{}
	for _, name := range waiting {
		p, err := e.core.Config.Attachments.Open(ctx, name)
		if gone[name] = err != nil || p.Attached; err == nil {
			err = p.Close()
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return attachment.Wrap(err)
		}
	}
	own.release(func(u *upload) bool { return gone[u.name] })
	return nil
}

// release drops the uploads that match. It calls match with the lock held.
func (own *uploads) release(match func(*upload) bool) {
	own.mu.Lock()
	defer own.mu.Unlock()
	own.all = slices.DeleteFunc(own.all, match)
	own.used = 0
	for _, u := range own.all {
		own.used += u.charged
	}
}

// chargingReader charges an upload as it arrives, so that parallel ones cannot evade the quota.
type chargingReader struct {
	r           io.Reader
	to          *uploads
	upload      *upload
	read, quota int64
}

func (c *chargingReader) Read(b []byte) (int, error) {
	n, err := c.r.Read(b)
	c.read += int64(n)
	c.to.mu.Lock()
	defer c.to.mu.Unlock()
	more := max(c.read, c.quota/minUploadShare) - c.upload.charged
	if c.to.used+more > c.quota {
		return 0, &Error{
			Kind:    ErrQuota,
			Message: i18n.T("your uploads that have not been submitted yet exceed %d MB or %d files", c.quota>>20, minUploadShare),
			Hint:    i18n.T("submit them, or wait a day until they are removed"),
		}
	}
	c.to.used = c.to.used + more
	c.upload.charged = c.upload.charged + more
	return n, err
}

// mayHandIn reports whether a file is the caller's to hand in.
func (x executor) mayHandIn(file record.File) bool {
	isFrom := func(uploader string) bool { return bytes.Equal(file.Salt, bindSalt(file.Salt, uploader)) }
	return x.IsOperator || isFrom(x.Who.Person()) || isFrom(anyUploader)
}
