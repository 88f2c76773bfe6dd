// Package attachmentbucket stores the files that are attached to cases in a bucket on an S3-compatible server. The
// motcua command uses it for an s3:// location, and a program that embeds the engine can assign a [Bucket] to
// engine.Config.Attachments:
//
//	attachments, err := attachmentbucket.New("s3://motcua/province?endpoint=https://s3.example", os.Getenv)
//
// Any number of machines and databases may share the bucket. The server must be strongly consistent: every write must
// be visible to all readers immediately.
//
// An attachment has an object key such as "3f/3fa9…". Package folder stores attached files under the same paths, so any
// tool can copy attachments between a folder and a bucket.
//
// A new upload is unattached until a case refers to it. During that time, an empty marker object "new/3fa9…" exists as
// well. Attaching neither copies nor moves the content, so it cannot reappear after it has been erased.
//
// The API of this package may change in any release.
package attachmentbucket

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Attachments = (*Bucket)(nil)

// Bucket implements [store.Attachments] by storing files under one key prefix in an existing S3 bucket. It is safe for
// concurrent use. Its methods return [store.ErrUnavailable] if the server fails, the credentials are wrong or the
// bucket does not exist.
type Bucket struct {
	client *minio.Client
	// writer is the client for uploads. It never retries, because a request that has timed out can still reach the
	// server much later. By then, the copy stored by a retry might have been attached to a case and erased, and the
	// late request would bring it back.
	writer       *minio.Client
	name, prefix string
	exists       atomic.Bool // true once the bucket is known to exist
}

// Retry and timeout settings for S3 requests. They make a request fail within a minute if the server does not respond.
// An upload is tried once, with writeTimeout. Other requests are retried, with answerTimeout for each attempt.
const (
	attempts      = 3
	answerTimeout = 10 * time.Second
	writeTimeout  = 45 * time.Second
)

// New returns a Bucket for an address of the form s3://bucket/prefix?endpoint=URL&region=NAME. It does not connect to
// the server.
//
// New calls getenv, which is usually [os.Getenv], to read the credentials from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY
// and AWS_SESSION_TOKEN. If the address has no region, New reads AWS_REGION. If the address has no endpoint, New reads
// AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL. There is no default endpoint, because a forgotten setting must not send
// attachments to a server abroad.
//
// New returns an [i18n.Error] if the address or the endpoint is invalid. The error does not quote the address, which
// may contain a secret.
func New(address string, getenv func(string) string) (*Bucket, error) {
	location, ok := parseBucketAddress(address)
	if !ok {
		return nil, i18n.NewError("the address must look like s3://bucket/prefix")
	}

	query := location.Query()
	endpoint := cmp.Or(query.Get("endpoint"), getenv("AWS_ENDPOINT_URL_S3"), getenv("AWS_ENDPOINT_URL"))
	region := cmp.Or(query.Get("region"), getenv("AWS_REGION"))
	query.Del("endpoint")
	query.Del("region")
	// Reject credentials and unknown parameters in the address. Ignoring them would let the user believe that they took
	// effect.
	if location.User != nil || len(query) > 0 {
		return nil, i18n.NewError("the S3 address accepts only the parameters endpoint and region; put the credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}

	errNoServer := i18n.NewError("name the S3 server with ?endpoint=https://s3.example, or in AWS_ENDPOINT_URL")
	server, ok := parseEndpoint(endpoint)
	if !ok {
		return nil, errNoServer
	}

	// Creating a client validates the host name without connecting. Replace the error, because it may quote part of the
	// address.
	client, err := newClient(server, region, getenv, attempts, answerTimeout)
	if err != nil {
		return nil, errNoServer
	}
	writer, err := newClient(server, region, getenv, 1, writeTimeout)
	if err != nil {
		return nil, errNoServer
	}
	return &Bucket{client: client, writer: writer, name: location.Host, prefix: strings.Trim(location.Path, "/")}, nil
}

// parseBucketAddress parses an s3:// URL. It returns false unless the host is a valid bucket name without a port.
func parseBucketAddress(address string) (*url.URL, bool) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, false
	}
	return u, u.Scheme == "s3" && s3utils.CheckValidBucketName(u.Hostname()) == nil && u.Port() == ""
}

// parseEndpoint parses the URL of an S3 server. It returns false unless the URL uses HTTP or HTTPS and has neither
// credentials nor a path.
func parseEndpoint(endpoint string) (*url.URL, bool) {
	u, err := url.Parse(endpoint)
	if err != nil {
		return nil, false
	}
	isWeb := u.Scheme == "https" || u.Scheme == "http"
	return u, isWeb && u.User == nil && strings.Trim(u.Path, "/") == ""
}

// newClient returns an S3 client with the credentials that getenv supplies. The client tries each request up to
// maxAttempts times. The timeout limits how long each attempt waits for the response headers.
func newClient(
	server *url.URL, region string, getenv func(string) string, maxAttempts int, timeout time.Duration,
) (*minio.Client, error) {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.ResponseHeaderTimeout = timeout
	transport.DisableCompression = true

	keyID := getenv("AWS_ACCESS_KEY_ID")
	secret := getenv("AWS_SECRET_ACCESS_KEY")
	return minio.New(server.Host, &minio.Options{
		Creds:      credentials.NewStaticV4(keyID, secret, getenv("AWS_SESSION_TOKEN")),
		Secure:     server.Scheme == "https",
		Region:     region,
		Transport:  transport,
		MaxRetries: maxAttempts,
	})
}

// contentKey returns the key of the object that holds an attachment's content.
func (b *Bucket) contentKey(name string) string { return path.Join(b.prefix, name[:2], name) }

// markKey returns the key of an attachment's marker, an empty object that exists until a case refers to the attachment.
func (b *Bucket) markKey(name string) string { return path.Join(b.prefix, "new") + "/" + name }

// Put implements [store.Attachments]. It stores a new upload. The write callback writes the content, and then returns
// the attachment's name. The object key depends on that name, so Put first buffers the content in a temporary file.
func (b *Bucket) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	file, err := os.CreateTemp("", "motcua-attachment-")
	if err != nil {
		return unavailable(err)
	}
	// Unlink the file immediately, so that it is not left behind even after a crash. Windows cannot remove an open
	// file, so there the file is removed after it is closed.
	if err := os.Remove(file.Name()); err != nil {
		defer os.Remove(file.Name())
	}
	defer file.Close()

	name, err := write(file)
	if err != nil {
		return err // not ErrUnavailable, because the uploader may have caused the error
	}
	if err := store.CheckAttachmentName(name); err != nil { // the name becomes part of the object keys
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return unavailable(err)
	}

	// An empty marker object flags the upload as unattached. Write it first, so that Unattached can find anything that
	// an interrupted Put leaves behind.
	if err := b.put(ctx, b.markKey(name), strings.NewReader(""), 0); err != nil {
		return err
	}
	return b.put(ctx, b.contentKey(name), io.NewSectionReader(file, 0, info.Size()), info.Size())
}

// put uploads an object in a single request, with a checksum for the server to verify. It does not retry.
func (b *Bucket) put(ctx context.Context, key string, content io.Reader, size int64) error {
	options := minio.PutObjectOptions{DisableMultipart: true, SendContentMd5: true}
	_, err := b.writer.PutObject(ctx, b.name, key, content, size, options)
	return unavailable(err)
}

// Open implements [store.Attachments]. The content is downloaded as the caller reads it, so ctx must stay valid until
// reading is finished.
func (b *Bucket) Open(ctx context.Context, name string) (*store.Attachment, error) {
	info, err := b.statContent(ctx, name)
	if err != nil {
		return nil, err
	}

	_, err = b.stat(ctx, b.markKey(name))
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	hasMark := err == nil

	content, err := b.client.GetObject(ctx, b.name, info.Key, minio.GetObjectOptions{})
	if err != nil {
		return nil, unavailable(err)
	}
	return &store.Attachment{ReadSeekCloser: content, Size: info.Size, Stored: info.LastModified, Attached: !hasMark}, nil
}

// Attach implements [store.Attachments]. It records that a case refers to the attachment. Each new upload is flagged as
// unattached by an empty marker object under "new/", and Attach deletes that marker.
func (b *Bucket) Attach(ctx context.Context, name string) error {
	if _, err := b.statContent(ctx, name); err != nil {
		return err
	}
	if err := b.remove(ctx, b.markKey(name)); err == nil {
		return nil
	}
	// The marker is empty, so a version of it that stays harms nobody, and must not fail the upload.
	return unavailable(b.client.RemoveObject(ctx, b.name, b.markKey(name), minio.RemoveObjectOptions{}))
}

// Remove implements [store.Attachments]. It deletes the attachment permanently, including all its versions in a
// versioned bucket. It fails if the server has versions but does not list or delete them.
func (b *Bucket) Remove(ctx context.Context, name string) error {
	if err := store.CheckAttachmentName(name); err != nil {
		return err
	}
	if err := b.remove(ctx, b.contentKey(name)); err != nil {
		return err
	}
	return b.remove(ctx, b.markKey(name))
}

// remove permanently deletes every version of an object, and its delete markers. A missing object is not an error.
//
// It lists the versions, because an object whose newest version is a delete marker appears not to exist. It deletes
// each by ID, because a plain delete would only add such a marker. A bucket without versioning lists one version, with
// the ID "null".
func (b *Bucket) remove(ctx context.Context, key string) error {
	// Finish the listing first, because each page continues from a version of the previous page.
	versions, err := b.versionsOf(ctx, key)
	if err != nil {
		return unavailable(err)
	}

	// Delete the oldest first, so that an interruption does not uncover a version that a delete marker hid.
	for _, id := range slices.Backward(versions) {
		if err := b.client.RemoveObject(ctx, b.name, key, minio.RemoveObjectOptions{VersionID: id}); err != nil {
			return unavailable(err)
		}
	}
	return nil
}

// versionsOf returns the IDs of an object's versions and delete markers, newest first. A server that answers
// NotImplemented has no versions. The only ID is then "", which stands for the object itself.
func (b *Bucket) versionsOf(ctx context.Context, key string) (ids []string, err error) {
	isFirst := true
	options := minio.ListObjectsOptions{Prefix: key, Recursive: true, WithVersions: true}
	for version := range b.client.ListObjectsIter(ctx, b.name, options) {
		if isFirst && minio.ToErrorResponse(version.Err).Code == minio.NotImplemented {
			return []string{""}, nil
		}
		if version.Err != nil {
			return nil, version.Err
		}
		if version.Key == key {
			ids = append(ids, version.VersionID)
		}
		isFirst = false
	}
	return ids, ctx.Err() // a cancelled listing ends early without an error
}

// Unattached implements [store.Attachments]. It returns the names of the uploads that were stored before the given time
// and that no case refers to.
//
// Each such upload has an empty marker object under "new/", so Unattached lists those markers. It also deletes old
// markers whose content is missing.
func (b *Bucket) Unattached(ctx context.Context, before time.Time) (names []string, err error) {
	for mark := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.markKey("")}) {
		if mark.Err != nil {
			return nil, unavailable(mark.Err)
		}
		name := path.Base(mark.Key)
		// Skip a recent marker, because its upload may be in progress or about to be attached. Also skip an object with
		// an invalid name, which Put cannot have written.
		if !mark.LastModified.Before(before) || store.CheckAttachmentName(name) != nil {
			continue
		}

		_, err := b.statContent(ctx, name)
		if errors.Is(err, store.ErrNotFound) { // an interrupted Put or Remove left only the marker
			if err := b.remove(ctx, mark.Key); err != nil {
				return nil, err
			}
			continue
		}
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	// The listing may end early without an error if ctx is cancelled. Do not return a partial list as if it were
	// complete.
	if err := ctx.Err(); err != nil {
		return nil, unavailable(err)
	}
	return names, nil
}

// statContent validates an attachment's name and returns the metadata of its content object. It returns
// [store.ErrNotFound] if the object does not exist.
func (b *Bucket) statContent(ctx context.Context, name string) (minio.ObjectInfo, error) {
	if err := store.CheckAttachmentName(name); err != nil {
		return minio.ObjectInfo{}, err
	}
	return b.stat(ctx, b.contentKey(name))
}

// stat returns an object's metadata, or [store.ErrNotFound] if the object does not exist.
//
// The server also responds with 404 if the whole bucket is missing, which must not be mistaken for an erased
// attachment. After a 404, stat therefore checks that the bucket exists, unless an earlier check has succeeded.
func (b *Bucket) stat(ctx context.Context, key string) (minio.ObjectInfo, error) {
	info, err := b.client.StatObject(ctx, b.name, key, minio.StatObjectOptions{})
	if err == nil {
		return info, nil
	}
	if minio.ToErrorResponse(err).StatusCode != http.StatusNotFound {
		return minio.ObjectInfo{}, unavailable(err)
	}

	if !b.exists.Load() {
		exists, err := b.client.BucketExists(ctx, b.name)
		if err != nil {
			return minio.ObjectInfo{}, unavailable(err)
		}
		if !exists {
			return minio.ObjectInfo{}, unavailable(fmt.Errorf("there is no bucket %q", b.name))
		}
		b.exists.Store(true)
	}
	return minio.ObjectInfo{}, fmt.Errorf("attachment %.8s: %w", path.Base(key), store.ErrNotFound)
}

// unavailable wraps err in [store.ErrUnavailable]. It returns nil if err is nil.
func unavailable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
}
