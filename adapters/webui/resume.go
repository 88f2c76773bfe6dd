package webui

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/adminui"
	"github.com/motcua/motcua/adapters/webui/internal/casework"
	"github.com/motcua/motcua/adapters/webui/internal/editor"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// Limits on the forms that wait for a sign-in. No one officer can use up the shared capacity.
const (
	savedFormLifetime = time.Hour
	maxSavedBytes     = 4 * maxOwnSavedBytes
	maxOwnSavedBytes  = forms.MaxFileBytes + forms.MaxTextBytes
	maxOwnSavedForms  = 16
	savedFormReadTime = time.Minute
)

// resumers show a withheld form again, by the route to which it was sent. Other forms are not saved.
var resumers = map[string]func(*ui.Request) error{
	"POST /reception":            casework.PostOpening,
	"POST /cases/{case}":         casework.PostCommand,
	"POST /cases/{case}/correct": casework.PostCorrect,
	"POST /admin/storm":          adminui.Administer((*adminui.Administration).CloseDistricts),
	"POST /admin/{change}":       adminui.Administer((*adminui.Administration).Change),
	"POST /many":                 casework.PostBulk,
	"/editor":                    editor.CheckFile,
	"/editor/annex":              editor.ShowAnnex,
	"/editor/walk":               editor.CheckFile,
	"POST /editor/publish":       editor.CheckFile,
	"POST /editor/file":          editor.CheckFile,
}

// savedForm is a form that was sent after its session had ended.
type savedForm struct {
	owner, contentType string
	route, path, query string
	ref                string // the case, if the route has one
	size               int64
	body               []byte // nil while it is being read
	at                 time.Time
}

// savedForms keeps such forms, in this process's memory only, under tokens that cannot be guessed.
// It takes a form only from a browser in which an officer has been signed in, and returns it to
// nobody else.
type savedForms struct {
	key     []byte // signs ownerCookie
	mu      sync.Mutex
	byToken map[string]*savedForm
}

func newSavedForms() *savedForms {
	return &savedForms{key: []byte(rand.Text()), byToken: map[string]*savedForm{}}
}

// ownerCookie says who was last signed in in a browser. It is signed, so a stranger can neither
// fill the memory nor put a form of their own before an officer.
const ownerCookie = "owner"

// ownerOf returns the value of ownerCookie for an officer. It does not reveal who they are.
func (h *savedForms) ownerOf(who view.Identity) string {
	id := h.sign("officer " + who.District + "/" + who.Officer)
	return id + "." + h.sign("cookie "+id)
}

func (h *savedForms) sign(text string) string {
	mac := hmac.New(sha256.New, h.key)
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// markOwner gives ownerCookie to the browser of a signed-in officer.
func (h *savedForms) markOwner(w http.ResponseWriter, r *http.Request, who view.Identity) {
	if owner := h.ownerOf(who); h.sender(r) != owner {
		web.SetCookie(w, ownerCookie, owner, "/", 0)
	}
}

// sender returns the ownerCookie of a request, or "" if it has none that is genuine.
func (h *savedForms) sender(r *http.Request) string {
	cookie, err := r.Cookie(ownerCookie)
	if err != nil {
		return ""
	}

	id, signature, _ := strings.Cut(cookie.Value, ".")
	if !hmac.Equal([]byte(signature), []byte(h.sign("cookie "+id))) {
		return ""
	}
	return cookie.Value
}

// save keeps the form of a request without a session, and returns the address to visit after signing in. If it fails
// to keep the form, that page says so. Only a POST to a route in resumers is kept: any other request just gets its
// own address back.
func (h *savedForms) save(w http.ResponseWriter, r *http.Request) string {
	if r.Method != http.MethodPost || resumers[r.Pattern] == nil {
		return r.URL.RequestURI()
	}

	const lostURL = "/resume/lost"
	form := &savedForm{
		owner:       h.sender(r),
		contentType: r.Header.Get("Content-Type"),
		route:       r.Pattern,
		path:        r.URL.Path,
		query:       r.URL.RawQuery,
		ref:         r.PathValue("case"),
		size:        r.ContentLength,
		at:          time.Now(),
	}
	// Without an owner, the browser has shown no earlier sign-in, so the form could be a stranger's and nobody could
	// take it back. No room can be reserved for a body of unknown length.
	if form.owner == "" || form.size < 0 {
		return lostURL
	}
	token := rand.Text()
	if !h.reserve(token, form) {
		return lostURL
	}

	// Read without the lock, because the sender may be slow. Not every connection supports deadlines.
	_ = http.NewResponseController(w).SetReadDeadline(form.at.Add(savedFormReadTime))
	body := make([]byte, form.size)
	_, err := io.ReadFull(r.Body, body)

	h.mu.Lock()
	defer h.mu.Unlock()
	form.body = body
	if err != nil { // without a form, the address of the token shows the same page as lostURL
		delete(h.byToken, token)
	}
	return "/resume/" + token
}

// reserve makes room for a form before its body is read, and reports whether there was any.
func (h *savedForms) reserve(token string, form *savedForm) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.byToken, func(_ string, old *savedForm) bool { return time.Since(old.at) > savedFormLifetime })

	var allBytes, ownBytes, ownForms int64
	for _, old := range h.byToken {
		allBytes += old.size
		if old.owner == form.owner {
			ownBytes += old.size
			ownForms++
		}
	}

	// The sender states the size, so adding it to a total could overflow.
	fits := form.size <= maxSavedBytes-allBytes && form.size <= maxOwnSavedBytes-ownBytes
	if !fits || ownForms >= maxOwnSavedForms {
		return false
	}
	h.byToken[token] = form
	return true
}

// take removes and returns the form under a token. It returns nil if the officer has none there, or it has expired.
func (h *savedForms) take(token string, who view.Identity) *savedForm {
	h.mu.Lock()
	defer h.mu.Unlock()

	form := h.byToken[token]
	if form == nil || form.owner != h.ownerOf(who) || time.Since(form.at) > savedFormLifetime {
		return nil
	}
	delete(h.byToken, token)
	return form
}

// resumeForm shows a saved form as it was sent, with its files. It records nothing.
func (s *server) resumeForm(req *ui.Request) error {
	form := s.savedForms.take(req.R.PathValue("token"), req.User)
	if form == nil {
		return ui.BadRequest(nil, "the form that you sent after your session ended is no longer stored; if you have not sent it again, go back to it or fill it in again")
	}

	req.R = req.R.Clone(req.Ctx())
	req.R.Method = http.MethodPost
	req.R.URL = &url.URL{Path: form.path, RawQuery: form.query}
	req.R.Body = io.NopCloser(bytes.NewReader(form.body))
	req.R.Header.Set("Content-Type", form.contentType)
	req.R.SetPathValue("case", form.ref)

	req.Withheld = ui.BadRequest(nil, "the session had ended, so nothing is recorded yet; check the form and send it again")
	return resumers[form.route](req)
}
