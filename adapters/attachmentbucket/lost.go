package attachmentbucket

import (
	"context"
	"path"

	"github.com/minio/minio-go/v7"

	"github.com/motcua/motcua/engine/store"
)

var _ store.AttachmentLister = (*Bucket)(nil)

// Attached implements [store.AttachmentLister].
func (b *Bucket) Attached(ctx context.Context) (map[string]int64, error) {
	sizes := map[string]int64{}
	options := minio.ListObjectsOptions{Recursive: true}
	if b.prefix != "" {
		options.Prefix = b.prefix + "/"
	}
	for object := range b.client.ListObjectsIter(ctx, b.name, options) {
		if object.Err != nil {
			return nil, unavailable(object.Err)
		}
		// Compare the whole key, because another storage may have a longer prefix that begins with this one.
		name := path.Base(object.Key)
		if store.CheckAttachmentName(name) == nil && object.Key == b.contentKey(name) {
			sizes[name] = object.Size
		}
	}

	// List the markers of unattached uploads last, because Put writes the marker before the content.
	for mark := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.markKey("")}) {
		if mark.Err != nil {
			return nil, unavailable(mark.Err)
		}
		delete(sizes, path.Base(mark.Key))
	}
	return sizes, unavailable(ctx.Err()) // a cancelled listing ends early without an error
}

// SetAside implements [store.AttachmentLister]. It moves the files to keys such as "lost/3fa9…".
func (b *Bucket) SetAside(ctx context.Context, names []string) (location string, err error) {
	folder := path.Join(b.prefix, "lost")
	for _, name := range names {
		if err := store.CheckAttachmentName(name); err != nil {
			return "", err
		}
		to := minio.CopyDestOptions{Bucket: b.name, Object: path.Join(folder, name)}
		from := minio.CopySrcOptions{Bucket: b.name, Object: b.contentKey(name)}
		if _, err := b.writer.CopyObject(ctx, to, from); err != nil {
			return "", unavailable(err)
		}

		// A server can report a failed copy in the body of a successful response, so check before deleting.
		if _, err := b.stat(ctx, to.Object); err != nil {
			return "", unavailable(err)
		}
		if err := b.Remove(ctx, name); err != nil {
			return "", err
		}
	}
	return "s3://" + path.Join(b.name, folder), nil
}
