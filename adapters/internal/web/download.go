package web

import (
	"io"
	"mime"
	"net/http"
	"time"
)

// TransferTimeout limits an upload or a download, allowing for a telephone's connection.
const TransferTimeout = 15 * time.Minute

// ServeDownload sends a file that a browser only saves, so that it cannot run as a page of this site.
func ServeDownload(w http.ResponseWriter, r *http.Request, name, mediaType string, content io.ReadSeeker) {
	LiftTimeLimit(r.Context()) // a download may take longer than the limit of a query
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Now().Add(TransferTimeout)) // not every connection supports deadlines

	header := w.Header()
	header.Set("Content-Type", mediaType)
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	http.ServeContent(w, r, "", time.Time{}, content)
}
