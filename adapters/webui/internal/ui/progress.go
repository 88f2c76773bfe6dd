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

// The first progress bar is sent once the work has taken progressInterval, and updates are at least that far apart.
// progressTimeout is the write deadline for a response that shows progress.
const (
	progressInterval = time.Second
	progressTimeout  = time.Hour
)

// ShowProgress shows a progress bar while a handler does slow work. Call the returned function to update the bar. Read
// the form before calling ShowProgress. If the work has several stages, call ShowProgress once for each.
//
// ShowProgress replaces the request's context with one that has no deadline and is not cancelled if the user leaves.
//
// The handler ends as usual, with a page, a redirect or an error. However, showing a bar sends the HTTP header with
// status 200, so the handler must not rely on setting a cookie or another header.
func (req *Request) ShowProgress(title string) (report func(done, total int)) {
	stream, hasBegun := req.W.(*progressStream)
	if !hasBegun {
		// Ignore the error, because not every connection supports deadlines.
		_ = http.NewResponseController(req.W).SetWriteDeadline(time.Now().Add(progressTimeout))
		req.R = req.R.WithContext(context.WithoutCancel(req.Ctx()))

		stream = &progressStream{ResponseWriter: req.W, req: req, shownAt: time.Now()}
		req.W = stream
	}
	return func(done, total int) { stream.show(progressBar{title, done, total}) }
}

// progressBar is the template data for one update of a progress bar.
type progressBar struct {
	Title       string
	Done, Total int
}

// progressStream is an http.ResponseWriter that streams progress bars, followed by the body of the handler's page. The
// style sheet hides a bar as soon as anything follows it, so only the latest bar is visible. This needs no JavaScript,
// and no state shared between servers.
//
// Errors in writing a bar are ignored, because they mean that the user has left.
type progressStream struct {
	http.ResponseWriter
	req *Request

	mu      sync.Mutex // serialises show; several goroutines may report progress, but not after the work has ended
	shownAt time.Time  // when the last bar was sent, or else when the work began
	isOpen  bool       // whether the HTTP header and the start of the page have been sent
}

// show sends a progress bar to the browser, at most once per progressInterval. Work that ends within the first interval
// gets no bar.
//
// Clients other than browsers get no bars either. Sending a bar fixes the HTTP status at 200, and those clients need
// the real status.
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
		s.Header().Set("X-Accel-Buffering", "no") // otherwise nginx buffers the bars until the end
		_ = s.req.Templates.Respond(s.ResponseWriter, s.req.R, http.StatusOK, "progressHeader", s.req.Lang, nil)
	}
	_ = s.req.Templates.Execute(s.ResponseWriter, "progressBar", s.req.Lang, bar)
	_ = http.NewResponseController(s.ResponseWriter).Flush()
}

// WriteHeader sends the status, unless a progress bar has already sent the HTTP header. In that case it ignores the
// status, and writes any redirect into the page as HTML.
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

// Write sends the handler's page. If progress bars have already begun the HTML document, it sends only what follows the
// page's <body> tag.
func (s *progressStream) Write(page []byte) (int, error) {
	if _, body, hasBody := bytes.Cut(page, []byte("<body>")); s.isOpen && hasBody {
		_, err := s.ResponseWriter.Write(body)
		return len(page), err
	}
	return s.ResponseWriter.Write(page)
}
