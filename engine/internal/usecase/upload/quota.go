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
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/store"
)

// applicantUploadQuota is the number of bytes that one applicant may upload in 24 hours. Files count even after they
// have been submitted with a command.
const applicantUploadQuota = 200 << 20

// minUploadShare is the maximum number of files within one quota. The limit is enforced by charging every file at least
// quota/minUploadShare bytes.
const minUploadShare = 512

// uploadLedger tracks, in memory, the uploads that count against each sender's quota. It cannot be rebuilt from the
// store, because the store does not record who sent a file.
type uploadLedger struct {
	mu       sync.Mutex
	bySender map[string]*uploads
	swept    time.Time // when idle senders were last removed
}

// sweepInterval is how often an uploadLedger removes its idle senders. Every applicant who uploads a file is a sender,
// so the ledger would otherwise grow for as long as the engine runs.
const sweepInterval = time.Hour

// of returns the uploads that count against a sender's quota, and creates an empty list for a new sender. Call it when
// the sender begins an upload, because it records the given time as the sender's last activity. It also removes idle
// senders, at most once per sweepInterval.
func (l *uploadLedger) of(sender string, now time.Time) *uploads {
	l.mu.Lock()
	defer l.mu.Unlock()

	if now.Sub(l.swept) >= sweepInterval {
		l.swept = now
		// Uploads expire after AttachmentLifetime, so a sender who has been idle for that long can be forgotten.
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

// uploads holds the files that one sender has uploaded through this engine and that still count against the sender's
// quota.
type uploads struct {
	lastBegan time.Time // when the latest upload began; guarded by uploadLedger.mu

	mu   sync.Mutex
	all  []*upload
	used int64 // the total bytes charged
}

// upload is one file that counts against its sender's quota.
type upload struct {
	name    string // the name in the attachment store, or "" while the file is still arriving
	began   time.Time
	charged int64 // bytes
}

// receiveWithinQuota stores an uploaded file, and charges its size to the sender's quota, which is in bytes. It returns
// ErrQuota if the file does not fit.
//
// A file counts against the quota for 24 hours. Officers are limited only in their unused uploads, so their files stop
// counting once they are submitted with a command.
func (r *Receiver) receiveWithinQuota(
	ctx context.Context, sender string, quota int64, content io.Reader, from uploader,
) (Attachment, error) {
	config := r.Engine.Config
	if config.Attachments == nil { // the content is discarded, so no quota is needed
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
	if err != nil { // refund the charge, because a failed upload cannot be used
		own.release(func(other *upload) bool { return other == arriving })
		return Attachment{}, err
	}

	// Record the stored name, which releaseUploads needs before it can release the upload.
	files, _ := Parse(stored.ID) // receive has just made the ID, so it is well formed
	own.mu.Lock()
	defer own.mu.Unlock()
	arriving.name = txn.AttachmentName(files[0].Commitment())
	return stored, nil
}

// releaseUploads makes room in a sender's quota before a new upload. It stops counting the sender's files that have
// expired.
//
// An officer's files also stop counting once they have been submitted with a command or deleted. Another server may
// have handled that command, so releaseUploads asks the store. It does so only if the officer has used over a quarter
// of the quota.
func (r *Receiver) releaseUploads(ctx context.Context, own *uploads, quota int64, from uploader) error {
	now := r.Engine.Config.Now()

	// Only collect the names here, so that the store is not called with the lock held.
	var toCheck []string
	own.release(func(u *upload) bool {
		if u.name == "" {
			return false // the file is still arriving
		}
		// The check costs one read of the store per file, so skip it while the sender is far from the quota.
		if !from.isApplicant && own.used > quota/4 {
			toCheck = append(toCheck, u.name)
		}
		return now.Sub(u.began) >= txn.AttachmentLifetime
	})

	// An upload no longer counts once it has been submitted or removed.
	gone := map[string]bool{}
	for _, name := range toCheck {
		file, err := r.Engine.Config.Attachments.Open(ctx, name)
		if errors.Is(err, store.ErrNotFound) {
			gone[name] = true
			continue
		}
		if err != nil {
			return attachment.Wrap(err)
		}

		gone[name] = file.Attached
		_ = file.Close() // nothing was read, so the error does not matter
	}
	own.release(func(u *upload) bool { return gone[u.name] })
	return nil
}

// release removes the uploads for which match returns true, so that they no longer count against the sender's quota. It
// calls match with own.mu held.
func (own *uploads) release(match func(*upload) bool) {
	own.mu.Lock()
	defer own.mu.Unlock()

	own.all = slices.DeleteFunc(own.all, match)
	own.used = 0
	for _, u := range own.all {
		own.used += u.charged
	}
}

// chargingReader wraps the content of an upload, and charges the sender's quota as the bytes are read. Charging only at
// the end would let parallel uploads exceed the quota. Read returns ErrQuota if the quota is exceeded, or if the sender
// is an applicant and the disk is nearly full.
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

	// Check on every read. A single check at the start would let a large upload, or many at once, fill the disk.
	if c.isApplicant && c.isDiskLow != nil && c.isDiskLow() {
		return 0, errs.New(errs.ErrQuota, "files cannot be received online at the moment").
			WithHint("try again later, or bring your documents to the one-stop desk")
	}

	c.sender.mu.Lock()
	defer c.sender.mu.Unlock()

	more := max(c.read, c.quota/minUploadShare) - c.upload.charged
	isOver := c.sender.used+more > c.quota
	if isOver && c.isApplicant {
		return 0, errs.New(errs.ErrQuota, "you can send at most %d MB or %d files in 24 hours", c.quota>>20, minUploadShare).
			WithHint("try again later, or bring your documents to the one-stop desk")
	}
	if isOver {
		message := i18n.T("your uploads that have not been submitted yet exceed %d MB or %d files",
			c.quota>>20, minUploadShare)
		hint := i18n.T("submit the uploaded files with a case, or wait a day until they are removed automatically")
		return 0, &errs.Error{Kind: errs.ErrQuota, Message: message, Hint: hint}
	}
	c.sender.used += more
	c.upload.charged += more
	return n, err
}
