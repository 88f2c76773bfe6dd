package attachmentbucket

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/motcua/motcua/engine/store"
)

// version is a version of an object. IDs that begin with "marker" are delete markers.
type version struct{ key, id string }

// versionedBucket answers the S3 requests that list and delete versions. It lists two versions on a page.
type versionedBucket struct {
	mu         sync.Mutex
	versions   []version // newest first
	denyDelete bool
}

func (b *versionedBucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()

	query := r.URL.Query()
	switch {
	case r.Method == http.MethodGet && query.Has("versions"):
		b.list(w, query.Get("prefix"), query.Get("version-id-marker"))
	case r.Method == http.MethodDelete && query.Has("versionId") && !b.denyDelete:
		deleted := version{strings.TrimPrefix(r.URL.Path, "/papers/"), query.Get("versionId")}
		b.versions = slices.DeleteFunc(b.versions, func(v version) bool { return v == deleted })
		w.WriteHeader(http.StatusNoContent)
	default:
		w.WriteHeader(http.StatusForbidden)
	}
}

func (b *versionedBucket) list(w http.ResponseWriter, prefix, after string) {
	rest := slices.DeleteFunc(slices.Clone(b.versions), func(v version) bool { return !strings.HasPrefix(v.key, prefix) })
	rest = rest[slices.IndexFunc(rest, func(v version) bool { return v.id == after })+1:]
	page := rest[:min(2, len(rest))]

	fmt.Fprintf(w, "<ListVersionsResult><IsTruncated>%t</IsTruncated>", len(rest) > len(page))
	for _, v := range page {
		element := "Version"
		if strings.HasPrefix(v.id, "marker") {
			element = "DeleteMarker"
		}
		fmt.Fprintf(w, "<%[1]s><Key>%[2]s</Key><VersionId>%[3]s</VersionId></%[1]s>", element, v.key, v.id)
	}
	if len(rest) > len(page) {
		fmt.Fprintf(w, "<NextKeyMarker>%s</NextKeyMarker><NextVersionIdMarker>%s</NextVersionIdMarker>", page[1].key, page[1].id)
	}
	fmt.Fprint(w, "</ListVersionsResult>")
}

func TestRemoveDeletesEveryVersionEvenUnderDeleteMarkers(t *testing.T) {
	name := strings.Repeat("d4", 32)
	key := "d4/" + name
	unrelated := version{key + ".txt", "9"}
	bucket := &versionedBucket{denyDelete: true, versions: []version{
		{key, "marker-4"}, {key, "3"}, {key, "marker-2"}, {key, "1"}, {key, "null"}, unrelated,
	}}
	server := httptest.NewServer(bucket)
	defer server.Close()
	b, err := New("s3://papers?region=here&endpoint="+server.URL, func(string) string { return "invented" })
	must(t, err)

	if err := b.Remove(t.Context(), name); !errors.Is(err, store.ErrUnavailable) {
		t.Errorf("without the permission to delete versions, Remove returns %v", err)
	}

	bucket.denyDelete = false
	must(t, b.Remove(t.Context(), name))
	if !slices.Equal(bucket.versions, []version{unrelated}) {
		t.Errorf("the bucket still has %v", bucket.versions)
	}
}

// refusingBucket stores objects without versions, and answers every listing of versions with an S3 error.
type refusingBucket struct {
	status int
	code   string
	// afterOnePage delays the error until the second page of a listing.
	afterOnePage bool

	mu   sync.Mutex
	keys map[string]bool
}

func (b *refusingBucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()

	query := r.URL.Query()
	switch {
	case query.Has("versions") && b.afterOnePage && !query.Has("key-marker"):
		fmt.Fprint(w, `<ListVersionsResult><IsTruncated>true</IsTruncated><NextKeyMarker>other</NextKeyMarker>
			<Version><Key>other</Key><VersionId>1</VersionId></Version></ListVersionsResult>`)
	case query.Has("versions") || query.Has("versionId"):
		w.WriteHeader(b.status)
		fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", b.code)
	case r.Method == http.MethodPut:
		b.keys[r.URL.Path] = true
	case r.Method == http.MethodDelete:
		delete(b.keys, r.URL.Path)
		w.WriteHeader(http.StatusNoContent)
	case b.keys[r.URL.Path]:
		w.Header().Set("Last-Modified", "Mon, 02 Mar 2026 08:00:00 GMT")
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func TestUploadNeedsNoVersionsAndErasureOnlyIfTheServerHasThem(t *testing.T) {
	for _, test := range []struct {
		name      string
		bucket    *refusingBucket
		wantError error // of the erasure
	}{
		{"no versions", &refusingBucket{status: 501, code: "NotImplemented"}, nil},
		{"no permission", &refusingBucket{status: 403, code: "AccessDenied"}, store.ErrUnavailable},
		{"another error", &refusingBucket{status: 405, code: "MethodNotAllowed"}, store.ErrUnavailable},
		{"no second page", &refusingBucket{status: 501, code: "NotImplemented", afterOnePage: true}, store.ErrUnavailable},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.bucket.keys = map[string]bool{}
			server := httptest.NewServer(test.bucket)
			defer server.Close()
			b, err := New("s3://papers?region=here&endpoint="+server.URL, func(string) string { return "invented" })
			must(t, err)

			name := strings.Repeat("d4", 32)
			must(t, b.Put(t.Context(), func(io.Writer) (string, error) { return name, nil }))
			must(t, b.Attach(t.Context(), name))
			if len(test.bucket.keys) != 1 {
				t.Errorf("after the upload, the bucket holds %v; want only the content", test.bucket.keys)
			}

			err = b.Remove(t.Context(), name)
			if !errors.Is(err, test.wantError) {
				t.Errorf("Remove returns %v; want %v", err, test.wantError)
			}
			if isGone := len(test.bucket.keys) == 0; isGone != (test.wantError == nil) {
				t.Errorf("after Remove returned %v, the bucket holds %v", err, test.bucket.keys)
			}
		})
	}
}
