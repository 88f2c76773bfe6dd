package upload

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Receiver stores the uploads of one engine. It is safe for concurrent use, and must not be copied.
type Receiver struct {
	Core      *core.Engine
	Quota     int64       // Config.UploadQuota
	IsDiskLow func() bool // Config.IsDiskLow

	ledger uploadLedger
}

// Receive stores a file for a caller who may move cases, and charges it to their quota.
func (r *Receiver) Receive(ctx context.Context, scope snapshot.Scope, content io.Reader) (Attachment, error) {
	ctx, call, err := core.Begin(ctx, scope.WithOutsiders(), core.Present)
	if err != nil {
		return Attachment{}, err
	}
	if err := call.Rights.Check(ctx, auth.OpCaseDo, call.Who.District, ""); err != nil {
		return Attachment{}, err
	}

	config := r.Core.Config
	attachments := config.Attachments
	if call.IsRewound() { // a client for another time is read-only
		attachments = nil
	}

	// An applicant's call runs with the operator's rights, so it is told apart first. Each applicant has a quota of
	// their own, so that one cannot use up that of a whole portal.
	if call.Applicant.IsSet() {
		from := uploader{person: call.Person(), isApplicant: true}
		return r.receiveWithinQuota(ctx, call.Person(), applicantUploadQuota, content, from)
	}

	// The quota limits what one sender keeps in the store, so it is pointless if nothing is stored. The operator is the
	// program that runs the engine and may upload for any officer, so it has no quota, and any caller but an applicant
	// may hand in its files.
	if attachments == nil || call.IsOperator {
		return receive(ctx, content, attachments, config.Random, uploader{person: anyUploader})
	}
	sender := call.Who.District + "/" + call.Who.Key()
	return r.receiveWithinQuota(ctx, sender, r.Quota, content, uploader{person: call.Who.Person()})
}

// uploader is who sends a file.
type uploader struct {
	person      string // who may hand it in
	isApplicant bool
}

// receive writes an upload to attachments, or discards its content if attachments is nil. It binds the file to the
// uploader, which [MayHandIn] checks later.
func receive(
	ctx context.Context, content io.Reader, attachments store.Attachments, random io.Reader, from uploader,
) (Attachment, error) {
	salt := make([]byte, sha256.Size)
	if _, err := io.ReadFull(random, salt); err != nil {
		return Attachment{}, fmt.Errorf("cannot generate a salt: %w", err)
	}

	// write copies the content, and only then knows the name to store it under, which depends on its digest.
	var (
		file     = record.File{Salt: bindSalt(salt, from.person)}
		source   = &errorReader{Reader: content}
		detector attachment.TypeDetector
		received Attachment
	)
	write := func(w io.Writer) (storedName string, err error) {
		hash := sha256.New()
		received.Size, err = io.Copy(io.MultiWriter(w, hash, &detector), source)
		if err != nil {
			return "", err
		}
		// A failed scan can leave an empty file, which would otherwise count as the document that a move needs.
		if received.Size == 0 {
			return "", errs.New(errs.ErrInvalid, "the document's file is empty").WithHint("scan or save it again")
		}

		// No document accepts another type from an applicant, so such a file would only take up their quota.
		received.Type, received.Inline = detector.ContentType()
		isItsType := func(accepted procedure.FileType) bool { return accepted.MediaType() == received.Type }
		if from.isApplicant && !slices.ContainsFunc(procedure.FileTypes, isItsType) {
			return "", errs.New(errs.ErrInvalid, "the file is damaged, or of a type that is not accepted").
				WithHint("save it as a PDF or JPEG; on an iPhone, choose Settings, Camera, Formats, Most Compatible, " +
					"and take the photo again")
		}

		file.Digest = hash.Sum(nil)
		return txn.AttachmentName(file.Commitment()), nil
	}

	var err error
	if attachments == nil {
		_, err = write(io.Discard)
	} else {
		err = attachments.Put(ctx, write)
	}
	if source.err != nil { // the caller's reader failed, and the store is not to blame
		return Attachment{}, source.err
	}

	received.ID = base64.RawURLEncoding.EncodeToString(slices.Concat(file.Salt, file.Digest))
	return received, attachment.Wrap(err)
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

// anyUploader is the uploader of the operator's files, which anyone may hand in.
const anyUploader = ""

// bindSalt returns a salt whose second half is a hash of its first and of who sent the file. A stored file is
// named after its salt, so nobody can bind it anew, and no engine needs to remember who sent it.
func bindSalt(salt []byte, person string) []byte {
	nonce := salt[:sha256.Size/2]
	tag := sha256.Sum256(slices.Concat(nonce, []byte(person)))
	return slices.Concat(nonce, tag[:sha256.Size/2])
}

// MayHandIn reports whether a file is the caller's to hand in.
func MayHandIn(scope *snapshot.Scope, file record.File) bool {
	isFrom := func(person string) bool { return bytes.Equal(file.Salt, bindSalt(file.Salt, person)) }
	if scope.Applicant.IsSet() { // the operator acts for them, but lends them none of its rights to files
		return isFrom(scope.Person())
	}
	return scope.IsOperator || isFrom(scope.Who.Person()) || isFrom(anyUploader)
}
