// Package attachmentbucket stores the attachments of cases in a bucket of an S3-compatible server. It implements
// [store.Attachments], for engine.Config.Attachments:
//
//	attachments, err := attachmentbucket.New("s3://motcua/province?endpoint=https://s3.example", os.Getenv)
//
// Any number of machines and databases may share the bucket. The server must be strongly consistent: every write must
// be visible to all readers immediately.
//
// The key of an attachment, such as "3f/3fa9…", is its final path in package folder, so any tool can copy a
// folder into a bucket and back. Until a case refers to the attachment, an empty object "new/3fa9…" marks it as
// unattached. Content is never copied or moved, so it cannot reappear after it was erased.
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

// Bucket holds the attachments under one prefix of a bucket, which must exist. It is safe for concurrent use. Its
// methods report a failure of the server, wrong credentials and a missing bucket as [store.ErrUnavailable].
type Bucket struct {
	client *minio.Client
	// writer never retries a request, because an abandoned attempt may still take effect, even after the attachment was
	// erased. The upload fails instead, and content that arrives late stays unattached.
	writer       *minio.Client
	name, prefix string
	exists       atomic.Bool // the bucket has been seen
}

// The limits of a request. If the server does not answer, the request fails within a minute.
const (
	attempts      = 3
	answerTimeout = 10 * time.Second
	writeTimeout  = 45 * time.Second
)

// New returns the attachments at an address of the form s3://bucket/prefix?endpoint=URL&region=NAME. It does not
// connect to the server yet.
//
// getenv supplies the credentials: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN. If the address has
// no endpoint, getenv supplies AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL, and if it has no region, AWS_REGION. There is
// no default endpoint, because a forgotten setting must not send attachments abroad.
//
// New fails if the address or the endpoint is invalid. The error is an [i18n.Error], and does not quote the address,
// which may contain a secret.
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
	// Keys in the address, or a mistyped parameter, are refused so that nobody believes that they have taken effect.
	if location.User != nil || len(query) > 0 {
		return nil, i18n.NewError("the S3 address accepts only the parameters endpoint and region; put the credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}

	errNoServer := i18n.NewError("name the S3 server with ?endpoint=https://s3.example, or in AWS_ENDPOINT_URL")
	server, ok := parseEndpoint(endpoint)
	if !ok {
		return nil, errNoServer
	}

	// The client connects to nothing yet, but checks the host name. Its error is replaced, because it may quote that.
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

// parseBucketAddress parses an s3:// URL, whose host must be the name of a bucket.
func parseBucketAddress(address string) (*url.URL, bool) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, false
	}
	return u, u.Scheme == "s3" && s3utils.CheckValidBucketName(u.Hostname()) == nil && u.Port() == ""
}

// parseEndpoint parses the URL of a server, which must be HTTP or HTTPS, without credentials or a path.
func parseEndpoint(endpoint string) (*url.URL, bool) {
	u, err := url.Parse(endpoint)
	if err != nil {
		return nil, false
	}
	isWeb := u.Scheme == "https" || u.Scheme == "http"
	return u, isWeb && u.User == nil && strings.Trim(u.Path, "/") == ""
}

// newClient returns a client that tries each request up to maxAttempts times, and waits timeout for each answer.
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

// contentKey returns the key of an attachment's content.
func (b *Bucket) contentKey(name string) string { return path.Join(b.prefix, name[:2], name) }

// markKey returns the key of the object that marks an attachment as unattached.
func (b *Bucket) markKey(name string) string { return path.Join(b.prefix, "new") + "/" + name }

// Put implements [store.Attachments]. The content passes through a temporary file, because its key is known only after
// all of it has been written.
func (b *Bucket) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	file, err := os.CreateTemp("", "motcua-attachment-")
	if err != nil {
		return unavailable(err)
	}
	// Remove the file at once, so that not even a crash leaves it behind. Windows cannot remove an open file, so there
	// it is removed after it has been closed.
	if err := os.Remove(file.Name()); err != nil {
		defer os.Remove(file.Name())
	}
	defer file.Close()

	name, err := write(file)
	if err != nil {
		return err // it may be the uploader's fault, so it is not reported as an outage
	}
	if err := store.CheckAttachmentName(name); err != nil { // the keys are built from it
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return unavailable(err)
	}

	// The mark is written first, so that Unattached finds whatever an interrupted Put leaves behind.
	if err := b.put(ctx, b.markKey(name), strings.NewReader(""), 0); err != nil {
		return err
	}
	return b.put(ctx, b.contentKey(name), io.NewSectionReader(file, 0, info.Size()), info.Size())
}

// put writes an object in one request, whose checksum the server verifies.
func (b *Bucket) put(ctx context.Context, key string, content io.Reader, size int64) error {
	options := minio.PutObjectOptions{DisableMultipart: true, SendContentMd5: true}
	_, err := b.writer.PutObject(ctx, b.name, key, content, size, options)
	return unavailable(err)
}

// Open implements [store.Attachments]. The content is fetched as it is read, for as long as ctx lasts.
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

// Attach implements [store.Attachments].
func (b *Bucket) Attach(ctx context.Context, name string) error {
	if _, err := b.statContent(ctx, name); err != nil {
		return err
	}
	return b.remove(ctx, b.markKey(name))
}

// Remove implements [store.Attachments].
func (b *Bucket) Remove(ctx context.Context, name string) error {
	if err := store.CheckAttachmentName(name); err != nil {
		return err
	}
	if err := b.remove(ctx, b.contentKey(name)); err != nil {
		return err
	}
	return b.remove(ctx, b.markKey(name))
}

// remove deletes an object with its earlier versions. In a bucket that keeps versions, a plain
// delete would only hide it.
func (b *Bucket) remove(ctx context.Context, key string) error {
	for {
		info, err := b.stat(ctx, key)
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}

		err = b.client.RemoveObject(ctx, b.name, key, minio.RemoveObjectOptions{VersionID: info.VersionID})
		if err != nil {
			return unavailable(err)
		}
		if info.VersionID == "" { // the bucket keeps no versions
			return nil
		}
	}
}

// Unattached implements [store.Attachments]. It also deletes the marks from before that time that have no content.
func (b *Bucket) Unattached(ctx context.Context, before time.Time) (names []string, err error) {
	for mark := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.markKey("")}) {
		if mark.Err != nil {
			return nil, unavailable(mark.Err)
		}
		name := path.Base(mark.Key)
		// A recent mark may belong to an upload that is still under way, or that a case is about to refer to. An object
		// whose name is not that of an attachment was not written by Put. Both are left alone.
		if !mark.LastModified.Before(before) || store.CheckAttachmentName(name) != nil {
			continue
		}

		_, err := b.statContent(ctx, name)
		if errors.Is(err, store.ErrNotFound) { // an interrupted Put or Remove has left only the mark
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
	// The listing may end without an error if ctx is cancelled, and a partial list must not pass for a complete one.
	if err := ctx.Err(); err != nil {
		return nil, unavailable(err)
	}
	return names, nil
}

// statContent validates the name of an attachment, and describes its content.
func (b *Bucket) statContent(ctx context.Context, name string) (minio.ObjectInfo, error) {
	if err := store.CheckAttachmentName(name); err != nil {
		return minio.ObjectInfo{}, err
	}
	return b.stat(ctx, b.contentKey(name))
}

// stat describes an object, or returns ErrNotFound. The server also answers 404 if the whole bucket is missing, which
// must not be mistaken for an erased attachment. So stat checks for the bucket, until it has found it once.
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

// unavailable wraps an error in ErrUnavailable, unless it is nil.
func unavailable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
}
