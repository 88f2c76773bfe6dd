package web_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
)

// deadlineRecorder keeps the last deadline for reading, and that for writing.
type deadlineRecorder struct {
	http.ResponseWriter
	deadline, writeDeadline time.Time
}

func (r *deadlineRecorder) SetReadDeadline(deadline time.Time) error {
	r.deadline = deadline
	return nil
}

func (r *deadlineRecorder) SetWriteDeadline(deadline time.Time) error {
	r.writeDeadline = deadline
	return nil
}

// The clock of this test is virtual.
func TestUploadAndDownloadDeadlinesGrowWithSize(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for size, want := range map[int]time.Duration{600: 30 * time.Second, 120 << 10: time.Minute, 8 << 20: 15 * time.Minute} {
			w := &deadlineRecorder{ResponseWriter: httptest.NewRecorder()}
			r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(strings.Repeat("x", size)))
			_, err := io.Copy(io.Discard, web.ReceiveUpload(w, r, 10<<20))
			if got := time.Until(w.deadline); err != nil || got != want {
				t.Errorf("%d bytes may take %v, want %v: %v", size, got, want, err)
			}

			web.ServeDownload(w, r, "a.txt", "text/plain", strings.NewReader(strings.Repeat("x", size)))
			if got := time.Until(w.writeDeadline); got != want {
				t.Errorf("a download of %d bytes may take %v, want %v", size, got, want)
			}
		}
	})
}
