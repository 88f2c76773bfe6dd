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
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Receiver stores uploaded files for one engine, and enforces the upload quotas. It is safe for concurrent use, and
// must not be copied.
type Receiver struct {
	Engine     *apicall.Engine
	Quota      int64       // an officer's quota in bytes; see engine.Config.UploadQuota
	IsDiskLow  func() bool // may be nil; see engine.Config.IsDiskLow
	MayDiscard bool        // see engine.Config.DiscardUploads

	ledger uploadLedger
}

// Receive stores an uploaded file, and returns the ID with which a command can submit it. The scope identifies the
// caller, who must be allowed to send commands to cases. The file counts against the quota of the officer or applicant
// who sends it. The operator has no quota.
func (r *Receiver) Receive(ctx context.Context, scope snapshot.Scope, content io.Reader) (Attachment, error) {
	ctx, call, err := apicall.Begin(ctx, scope.WithOutsiders(), apicall.Present)
	if err != nil {
		return Attachment{}, err
	}
	if err := call.Rights.Check(ctx, auth.OpCaseDo, call.Who.District, ""); err != nil {
		return Attachment{}, err
	}

	config := r.Engine.Config
	attachments := config.Attachments
	if attachments == nil && !r.MayDiscard {
		return Attachment{}, errs.New(errs.ErrInvalid, "the file was not saved, because no storage for files is configured").
			WithHint("set Config.Attachments, or Config.DiscardUploads in a simulation")
	}
	if call.IsRewound() { // a client that views a past time is read-only, so discard the content
		attachments = nil
	}

	// Check for an applicant first, because an applicant's call runs with the operator's rights. Each applicant has a
	// separate quota, so that one person cannot use up the quota of a whole portal.
	if call.Applicant.IsSet() {
		from := uploader{person: call.Person(), isApplicant: true}
		return r.receiveWithinQuota(ctx, call.Person(), applicantUploadQuota, content, from)
	}

	// No quota is needed if nothing is stored. The operator has no quota either, because it may upload on behalf of any
	// officer. For the same reason, any caller except an applicant may submit the operator's files.
	if attachments == nil || call.IsOperator {
		return receive(ctx, content, attachments, config.Random, uploader{person: anyUploader})
	}
	sender := call.Who.District + "/" + call.Who.Key()
	return r.receiveWithinQuota(ctx, sender, r.Quota, content, uploader{person: call.Who.Person()})
}

// uploader identifies the person who sends a file.
type uploader struct {
	person      string // who may submit the file with a command, or anyUploader
	isApplicant bool
}

// receive writes an uploaded file to attachments, and returns its ID, size and type. If attachments is nil, the content
// is hashed but not stored. The ID is tied to the uploader, so that [MayHandIn] can later check who may submit the
// file.
//
// receive rejects an empty file, and an applicant's file of an unsupported type. It applies no quota.
func receive(
	ctx context.Context, content io.Reader, attachments store.Attachments, random io.Reader, from uploader,
) (Attachment, error) {
	salt := make([]byte, sha256.Size)
	if _, err := io.ReadFull(random, salt); err != nil {
		return Attachment{}, fmt.Errorf("cannot generate a salt: %w", err)
	}

	// write copies the content, and then returns the name under which to store it. The name depends on the content's
	// digest, so it is not known earlier.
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
		// A failed scan can produce an empty file, which would otherwise count as a required document.
		if received.Size == 0 {
			return "", errs.New(errs.ErrInvalid, "the document's file is empty").WithHint("scan or save it again")
		}

		// An applicant could never submit a file of another type, so storing it would only use up the quota.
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
	if source.err != nil { // report a failure to read the upload as it is, not as a failure of the store
		return Attachment{}, source.err
	}

	received.ID = base64.RawURLEncoding.EncodeToString(slices.Concat(file.Salt, file.Digest))
	return received, attachment.Wrap(err)
}

// errorReader wraps a reader and remembers its last error other than io.EOF. This distinguishes a failure to read an
// upload from a failure to store it.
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

// anyUploader is used as the uploader of the files that the operator uploads. Any caller except an applicant may submit
// such a file.
const anyUploader = ""

// bindSalt ties an uploaded file to its uploader, by mixing the person's identity into the file's random 32-byte salt.
// The result keeps the first half of the salt. Its second half is a hash of the first half and the person.
//
// [MayHandIn] repeats the calculation to check the uploader, so no server needs to remember who sent a file. Nobody can
// tie the file to another person, because the stored file's name depends on the salt.
func bindSalt(salt []byte, person string) []byte {
	nonce := salt[:sha256.Size/2]
	tag := sha256.Sum256(slices.Concat(nonce, []byte(person)))
	return slices.Concat(nonce, tag[:sha256.Size/2])
}

// MayHandIn reports whether a caller may submit an uploaded file with a command. The scope identifies the caller.
//
//   - An applicant may submit only their own uploads.
//   - The operator may submit any file.
//   - Anybody else, such as an officer, may submit their own uploads and the operator's.
func MayHandIn(scope *snapshot.Scope, file record.File) bool {
	isFrom := func(person string) bool { return bytes.Equal(file.Salt, bindSalt(file.Salt, person)) }
	if scope.Applicant.IsSet() { // check this first, because an applicant's call runs with the operator's rights
		return isFrom(scope.Person())
	}
	return scope.IsOperator || isFrom(scope.Who.Person()) || isFrom(anyUploader)
}
