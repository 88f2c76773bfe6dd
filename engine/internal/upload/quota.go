package upload

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
)

// applicantUploadQuota is how many bytes one applicant may upload in a day, including those that they hand in.
const applicantUploadQuota = 200 << 20

// minUploadShare limits the number of files too: even the smallest file is charged quota/minUploadShare bytes.
const minUploadShare = 512

// uploadLedger has the uploads that count against each sender's quota. It is not a cache: the store does
// not know who sent a file.
type uploadLedger struct {
	mu       sync.Mutex
	bySender map[string]*uploads
	swept    time.Time // when idle senders were last dropped
}

// sweepInterval is how often the ledger drops its idle senders. Every applicant is a sender, so it would otherwise grow
// for as long as the engine runs.
const sweepInterval = time.Hour

// of returns the uploads of a sender who begins another at the time now. They are empty at first.
func (l *uploadLedger) of(sender string, now time.Time) *uploads {
	l.mu.Lock()
	defer l.mu.Unlock()

	if now.Sub(l.swept) >= sweepInterval {
		l.swept = now
		// An upload expires after AttachmentLifetime, so a sender who has begun none for that long can be forgotten.
		maps.DeleteFunc(l.bySender, func(_ string, own *uploads) bool {
			return now.Sub(own.lastBegan) >= txn.AttachmentLifetime
		})
	}

	if l.bySender == nil {
		l.bySender = map[string]*uploads{}
	}
	if l.bySender[sender] == nil {
		l.bySender[sender] = new(uploads)
	}
	l.bySender[sender].lastBegan = now
	return l.bySender[sender]
}

// uploads are the attachments that one sender has sent to this engine, and that still count.
type uploads struct {
	lastBegan time.Time // guarded by the lock of the ledger

	mu   sync.Mutex
	all  []*upload
	used int64 // bytes
}

type upload struct {
	name    string // in the attachment store; "" while it arrives
	began   time.Time
	charged int64 // bytes
}

// receiveWithinQuota is receive for a sender whose uploads may take up quota bytes. An upload counts for a day, but
// an officer's only until a command hands it in.
func (r *Receiver) receiveWithinQuota(
	ctx context.Context, sender string, quota int64, content io.Reader, from uploader,
) (Attachment, error) {
	config := r.Core.Config
	if config.Attachments == nil { // the content is discarded, so it takes no space
		return receive(ctx, content, nil, config.Random, from)
	}

	own := r.ledger.of(sender, config.Now())
	if err := r.releaseUploads(ctx, own, quota, from); err != nil {
		return Attachment{}, err
	}

	arriving := &upload{began: config.Now()}
	own.mu.Lock()
	own.all = append(own.all, arriving)
	own.mu.Unlock()

	charged := &chargingReader{
		source: content, sender: own, upload: arriving, quota: quota,
		isApplicant: from.isApplicant, isDiskLow: r.IsDiskLow,
	}
	stored, err := receive(ctx, charged, config.Attachments, config.Random, from)
	if err != nil { // no command can hand in a failed upload, so what it was charged is given back
		own.release(func(other *upload) bool { return other == arriving })
		return Attachment{}, err
	}

	// With a name, the upload can expire or be found to have been handed in.
	files, _ := Parse(stored.ID) // receive has just made the ID, so it is well formed
	own.mu.Lock()
	defer own.mu.Unlock()
	arriving.name = txn.AttachmentName(files[0].Commitment())
	return stored, nil
}

// releaseUploads drops the uploads that have expired. Once over a quarter of an officer's quota is used, it also
// asks the store which have been handed in, through any engine.
func (r *Receiver) releaseUploads(ctx context.Context, own *uploads, quota int64, from uploader) error {
	now := r.Core.Config.Now()

	// The names are only collected here, so that the store is not asked with the lock held.
	var toCheck []string
	own.release(func(u *upload) bool {
		if u.name == "" {
			return false // it is still arriving
		}
		// The check costs one read of the store for each file, which a sender who is far from the quota is spared.
		if !from.isApplicant && own.used > quota/4 {
			toCheck = append(toCheck, u.name)
		}
		return now.Sub(u.began) >= txn.AttachmentLifetime
	})

	// An upload no longer counts once it has been handed in or removed.
	gone := map[string]bool{}
	for _, name := range toCheck {
		file, err := r.Core.Config.Attachments.Open(ctx, name)
		if errors.Is(err, store.ErrNotFound) {
			gone[name] = true
			continue
		}
		if err != nil {
			return attachment.Wrap(err)
		}

		gone[name] = file.Attached
		_ = file.Close() // none of it was read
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
	source io.Reader
	sender *uploads // all uploads of the sender
	upload *upload
	read   int64 // bytes so far
	quota  int64 // bytes

	isApplicant bool
	isDiskLow   func() bool // may be nil
}

func (c *chargingReader) Read(b []byte) (int, error) {
	n, err := c.source.Read(b)
	c.read += int64(n)

	// One check at the start would let a large upload, or many at once, take the rest of the disk.
	if c.isApplicant && c.isDiskLow != nil && c.isDiskLow() {
		return 0, errs.New(errs.ErrQuota, "files cannot be received online at the moment").
			WithHint("try again later, or bring them to the one-stop desk")
	}

	c.sender.mu.Lock()
	defer c.sender.mu.Unlock()

	more := max(c.read, c.quota/minUploadShare) - c.upload.charged
	isOver := c.sender.used+more > c.quota
	if isOver && c.isApplicant {
		return 0, errs.New(errs.ErrQuota, "you can send at most %d MB or %d files in 24 hours", c.quota>>20, minUploadShare).
			WithHint("try again later, or bring them to the one-stop desk")
	}
	if isOver {
		message := i18n.T("your uploads that have not been submitted yet exceed %d MB or %d files",
			c.quota>>20, minUploadShare)
		hint := i18n.T("submit them, or wait a day until they are removed")
		return 0, &errs.Error{Kind: errs.ErrQuota, Message: message, Hint: hint}
	}
	c.sender.used += more
	c.upload.charged += more
	return n, err
}
