package attachmentbucket

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/s3test"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestBucketPassesAttachmentSuiteAndLeavesNoObjects(t *testing.T) {
	server := s3test.Start(t)
	open := func(t *testing.T, address string) *Bucket {
		b, err := New(address, server.Getenv)
		must(t, err)
		return b
	}
	wantEmpty := func(t *testing.T, bucket string) {
		if keys := server.Keys(t, bucket); len(keys) > 0 {
			t.Errorf("%v are left behind", keys)
		}
	}
	name := strings.Repeat("d4", 32)
	scan := func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, "scan")
		return name, err
	}

	t.Run("suite", func(t *testing.T) {
		bucket := server.NewBucket(t)
		storetest.RunAttachments(t, open(t, "s3://"+bucket))
		wantEmpty(t, bucket)
	})
	t.Run("no version of an erased paper stays", func(t *testing.T) {
		bucket := server.NewBucket(t)
		must(t, server.Client.EnableVersioning(t.Context(), bucket))
		storetest.RunAttachments(t, open(t, "s3://"+bucket+"/papers"))
		wantEmpty(t, bucket)
	})
	t.Run("prefixes are apart", func(t *testing.T) {
		bucket := server.NewBucket(t)
		other := open(t, "s3://"+bucket+"/tỉnh 1/ab")
		must(t, other.Put(t.Context(), scan))
		storetest.RunAttachments(t, open(t, "s3://"+bucket+"/tỉnh 1/a/"))
		must(t, other.Attach(t.Context(), name))
	})
	t.Run("an interrupted upload is cleared", func(t *testing.T) {
		bucket := server.NewBucket(t)
		b := open(t, "s3://"+bucket)
		must(t, b.put(t.Context(), b.markKey(name), strings.NewReader(""), 0))
		if names, err := b.Unattached(t.Context(), time.Now().Add(time.Minute)); err != nil || len(names) > 0 {
			t.Errorf("Unattached after an interrupted upload = %v, %v; want none", names, err)
		}
		wantEmpty(t, bucket)
	})
	t.Run("content whose answer is lost stays unattached", func(t *testing.T) {
		target, err := url.Parse(server.Getenv("AWS_ENDPOINT_URL"))
		must(t, err)
		var sent atomic.Int64
		proxy := httputil.NewSingleHostReverseProxy(target)
		proxy.ModifyResponse = func(r *http.Response) error {
			if r.Request.Method == http.MethodPut && strings.Contains(r.Request.URL.Path, "/d4/") && sent.Add(1) == 1 {
				r.StatusCode = http.StatusGatewayTimeout
			}
			return nil
		}
		front := httptest.NewServer(proxy)
		defer front.Close()
		b := open(t, "s3://"+server.NewBucket(t)+"?endpoint="+front.URL)
		if err := b.Put(t.Context(), scan); !errors.Is(err, store.ErrUnavailable) || sent.Load() != 1 {
			t.Errorf("sent %d times: %v", sent.Load(), err)
		}
		if names, err := b.Unattached(t.Context(), time.Now().Add(time.Minute)); err != nil || len(names) != 1 {
			t.Errorf("Unattached after the failed Put = %v, %v; want one name", names, err)
		}
	})
	t.Run("a wrong setting is not a missing paper", func(t *testing.T) {
		bucket := server.NewBucket(t)
		stranger, err := New("s3://"+bucket, func(name string) string {
			if name == "AWS_SECRET_ACCESS_KEY" {
				return "wrong"
			}
			return server.Getenv(name)
		})
		must(t, err)
		for i, b := range []*Bucket{
			stranger, open(t, "s3://missing"), open(t, "s3://missing?region=us-east-1"), open(t, "s3://"+bucket+"?endpoint=http://127.0.0.1:1"),
		} {
			_, opening := b.Open(t.Context(), name)
			for _, err := range []error{opening, b.Attach(t.Context(), name), b.Remove(t.Context(), name)} {
				if !errors.Is(err, store.ErrUnavailable) {
					t.Errorf("setting %d: %v", i, err)
				}
			}
		}
	})
}

func TestNewRejectsInvalidAddressesWithoutLeakingSecrets(t *testing.T) {
	for address, want := range map[string]string{
		"s3://papers/a":                                    "name the S3 server",
		"s3://papers?endpoint=s3.example":                  "name the S3 server",
		"s3://papers?endpoint=https://k:secret@s3.example": "name the S3 server",
		"s3://key:secret@papers":                           "AWS_SECRET_ACCESS_KEY",
		"s3://papers?key=secret":                           "AWS_SECRET_ACCESS_KEY",
		"s3://s3.example:9000/papers":                      "s3://bucket/prefix",
		"s3:///papers":                                     "s3://bucket/prefix",
		"gs://papers":                                      "s3://bucket/prefix",
	} {
		_, err := New(address, func(string) string { return "" })
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("New(%q): %v; want an error with %q and without the secret", address, err, want)
		}
	}
}
