package ui

import (
	"bytes"
	"context"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
)

// Progress is shown once work has taken progressInterval, and is renewed no more often than that. The response must end
// within progressTimeout.
const (
	progressInterval = time.Second
	progressTimeout  = time.Hour
)

// ShowProgress begins a stage of long work, and returns the function that reports how much of it is done. Call it after
// reading the form. From then on the request has no time limit, and goes on if the user leaves.
//
// The handler ends as usual, with a page, a redirect or an error. But if the progress has been shown, the header has
// been sent with status 200, so the handler must not rely on a cookie or on another header.
func (req *Request) ShowProgress(title string) (report func(done, total int)) {
	stream, hasBegun := req.W.(*progressStream)
	if !hasBegun {
		// Not every connection supports deadlines.
		_ = http.NewResponseController(req.W).SetWriteDeadline(time.Now().Add(progressTimeout))
		req.R = req.R.WithContext(context.WithoutCancel(req.Ctx()))

		stream = &progressStream{ResponseWriter: req.W, req: req, shownAt: time.Now()}
		req.W = stream
	}
	return func(done, total int) { stream.show(progressBar{title, done, total}) }
}

// progressBar says how far a stage of the work is.
type progressBar struct {
	Title       string
	Done, Total int
}

// progressStream is a response that begins with progress bars, and ends with the body of the handler's page. The style
// sheet hides a bar as soon as anything follows it. This needs no script, and no state that other nodes would lack.
// Its writes ignore errors, which mean that the user has left.
type progressStream struct {
	http.ResponseWriter
	req *Request

	mu      sync.Mutex // several goroutines may report, though not after the work has ended
	shownAt time.Time  // when the last bar was sent, or else when the work began
	isOpen  bool       // the header and the beginning of the page have been sent
}

// show sends a bar, if it is time for one. Only a browser gets bars, because any other caller needs the true status.
func (s *progressStream) show(bar progressBar) {
	s.mu.Lock()
	defer s.mu.Unlock()

	isBrowser := strings.Contains(s.req.R.Header.Get("Accept"), "text/html")
	if !isBrowser || time.Since(s.shownAt) < progressInterval {
		return
	}
	s.shownAt = time.Now()

	if !s.isOpen {
		s.isOpen = true
		s.Header().Set("X-Accel-Buffering", "no") // nginx would hold the bars back until the end
		_ = s.req.Templates.Respond(s.ResponseWriter, s.req.R, http.StatusOK, "progressHeader", s.req.Lang, nil)
	}
	_ = s.req.Templates.Execute(s.ResponseWriter, "progressBar", s.req.Lang, bar)
	_ = http.NewResponseController(s.ResponseWriter).Flush()
}

// WriteHeader sends the status, unless it is too late for that. A redirect then becomes part of the page.
func (s *progressStream) WriteHeader(status int) {
	if !s.isOpen {
		s.ResponseWriter.WriteHeader(status)
		return
	}
	if to := s.Header().Get("Location"); to != "" {
		address := web.RequestOf(s.req.Ctx()).Base + to
		_ = s.req.Templates.Execute(s.ResponseWriter, "progressRedirect", s.req.Lang, address)
	}
}

// Write sends a whole page or, after the bars, its body.
func (s *progressStream) Write(page []byte) (int, error) {
	if _, body, hasBody := bytes.Cut(page, []byte("<body>")); s.isOpen && hasBody {
		_, err := s.ResponseWriter.Write(body)
		return len(page), err
	}
	return s.ResponseWriter.Write(page)
}
