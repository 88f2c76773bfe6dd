package web

import (
	"io"
	"mime"
	"net/http"
	"time"
)

// ServeDownload sends a file that a browser only saves, so that it cannot run as a page of this site.
func ServeDownload(w http.ResponseWriter, r *http.Request, name, mediaType string, content io.ReadSeeker) {
	header := w.Header()
	header.Set("Content-Type", mediaType)
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	ServeFile(w, r, content)
}

// ServeFile sends a file, or the ranges of it that a request asks for, under the headers that the caller has set. It
// gives up if the receiver does not keep pace.
func ServeFile(w http.ResponseWriter, r *http.Request, content io.ReadSeeker) {
	LiftTimeLimit(r.Context()) // a download may take longer than the limit of a query
	http.ServeContent(&pacedResponse{ResponseWriter: w, pace: pace{began: time.Now()}}, r, "", time.Time{}, content)
}

// pacedResponse is a response whose deadline moves on as it is sent. What waits in the buffers of the network counts as
// sent.
type pacedResponse struct {
	http.ResponseWriter
	pace
}

func (p *pacedResponse) Write(b []byte) (int, error) {
	p.bytes += int64(len(b))
	control := http.NewResponseController(p.ResponseWriter)
	_ = control.SetWriteDeadline(p.deadline()) // not every connection supports deadlines
	return p.ResponseWriter.Write(b)
}
