package web

import (
	"io"
	"mime"
	"net/http"
	"time"
)

// ServeDownload sends content as a download with the given file name. Its headers make the browser save the file
// instead of displaying it, so that an untrusted file cannot run scripts on this site.
func ServeDownload(w http.ResponseWriter, r *http.Request, name, mediaType string, content io.ReadSeeker) {
	header := w.Header()
	header.Set("Content-Type", mediaType)
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	ServeFile(w, r, content)
}

// ServeFile sends content in response to r, with support for range requests. The caller must set headers such as
// Content-Type. The usual request timeout does not apply. Instead, the transfer is aborted if the client reads too
// slowly, or after 15 minutes.
func ServeFile(w http.ResponseWriter, r *http.Request, content io.ReadSeeker) {
	LiftTimeLimit(r.Context())
	http.ServeContent(&pacedResponse{ResponseWriter: w, pace: pace{began: time.Now()}}, r, "", time.Time{}, content)
}

// pacedResponse is a ResponseWriter for downloads that cuts off slow clients. Each write extends the connection's write
// deadline in proportion to the bytes sent. Bytes that are still in network buffers count as sent.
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
