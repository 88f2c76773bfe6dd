package attachmentbucket

import (
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/s3test"
)

func TestBucketListsOnlyItsAttachedFilesAndSetsThemAside(t *testing.T) {
	ctx, server := t.Context(), s3test.Start(t)
	bucket := server.NewBucket(t)
	put := func(prefix, name string) *Bucket {
		b, err := New("s3://"+bucket+prefix, server.Getenv)
		must(t, err)
		must(t, b.Put(ctx, func(w io.Writer) (string, error) {
			_, err := io.WriteString(w, "scan")
			return name, err
		}))
		return b
	}
	lost, inFlight, foreign := strings.Repeat("a1", 32), strings.Repeat("b2", 32), strings.Repeat("c3", 32)
	must(t, put("/ward/other", foreign).Attach(ctx, foreign))
	put("/ward", inFlight)
	b := put("/ward", lost)
	must(t, b.Attach(ctx, lost))

	if sizes, err := b.Attached(ctx); err != nil || !maps.Equal(sizes, map[string]int64{lost: 4}) {
		t.Fatalf("Attached() = %v, %v", sizes, err)
	}
	if location, err := b.SetAside(ctx, []string{lost}); err != nil || location != "s3://"+bucket+"/ward/lost" {
		t.Fatalf("SetAside() = %q, %v", location, err)
	}
	if sizes, err := b.Attached(ctx); err != nil || len(sizes) > 0 {
		t.Errorf("afterwards, Attached() = %v, %v", sizes, err)
	}
	if keys := server.Keys(t, bucket); !slices.Contains(keys, "ward/lost/"+lost) {
		t.Errorf("the bucket has only %v", keys)
	}
}
