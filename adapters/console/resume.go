package console

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/motcua/motcua/engine"
)

// Limits on the forms that wait for a sign-in. They come from senders who are not signed in.
const (
	heldFormLife = time.Hour
	maxHeldForms = 256
	maxHeldBytes = 128 << 20
)

// ownerCookie says who last used the browser, so that a held form returns to nobody else.
const ownerCookie = "owner"

func ownerOf(who engine.Identity) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(who.District+"/"+who.Officer)))
}

// heldForm is a form that was sent after its session had ended.
type heldForm struct {
	owner, contentType string
	ref                string // the case, or "" for the reception
	body               []byte
	at                 time.Time
}

// heldForms keeps such forms, in memory only, under tokens that cannot be guessed.
type heldForms struct {
	reading sync.Mutex // one body is read at a time, which bounds the memory
	mu      sync.Mutex
	byToken map[string]heldForm
}

// hold keeps the form of a request without a session, and returns the address to visit after
// signing in.
func (h *heldForms) hold(w http.ResponseWriter, r *http.Request) string {
	owner, err := r.Cookie(ownerCookie)
	if err != nil || r.Pattern != "POST /reception" && r.Pattern != "POST /cases/{case}" || !h.reading.TryLock() {
		return r.URL.RequestURI()
	}
	defer h.reading.Unlock()
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(time.Minute)) // not every connection supports deadlines
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxFileBytes))
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.byToken, func(_ string, f heldForm) bool { return time.Since(f.at) > heldFormLife })
	size := len(body)
	for _, f := range h.byToken {
		size += len(f.body)
	}
	if err != nil || size > maxHeldBytes || len(h.byToken) >= maxHeldForms {
		return "/resume/lost"
	}
	if h.byToken == nil {
		h.byToken = map[string]heldForm{}
	}
	token := rand.Text()
	h.byToken[token] = heldForm{owner.Value, r.Header.Get("Content-Type"), r.PathValue("case"), body, time.Now()}
	return "/resume/" + token
}

// take removes and returns the form under a token, if it is the owner's.
func (h *heldForms) take(token, owner string) (heldForm, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.byToken[token]
	if f.owner != owner {
		return heldForm{}, false
	}
	delete(h.byToken, token)
	return f, time.Since(f.at) <= heldFormLife
}

// resumeForm shows a held form as it was sent, with its files. It records nothing.
func (req *request) resumeForm() error {
	f, ok := req.held.take(req.r.PathValue("token"), ownerOf(req.user))
	if !ok {
		return badRequest(nil, "biểu mẫu gửi khi phiên đã hết không còn được giữ; nếu chưa gửi lại, hãy điền lại",
			"the form that was sent after the session had ended is no longer kept; unless it was sent again, fill it in again")
	}
	req.r = req.r.Clone(req.ctx())
	req.r.Method, req.r.Body = http.MethodPost, io.NopCloser(bytes.NewReader(f.body))
	req.r.Header.Set("Content-Type", f.contentType)
	req.r.SetPathValue("case", f.ref)
	req.withheld = badRequest(nil, "phiên làm việc đã hết nên chưa ghi gì; hãy xem lại rồi gửi lần nữa",
		"the session had ended, so nothing is recorded yet; check the form and send it again")
	if f.ref == "" {
		return req.postReception()
	}
	return req.postCommand()
}
