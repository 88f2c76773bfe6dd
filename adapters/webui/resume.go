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

// Limits on saved forms. If an officer submits a form after their session has expired, the form is kept in memory while
// they sign in again; see [savedForms]. The limits with "Own" in their names apply to each officer, so that one officer
// cannot use up the shared capacity.
const (
	savedFormLifetime = time.Hour
	maxSavedBytes     = 4 * maxOwnSavedBytes
	maxOwnSavedBytes  = forms.MaxFileBytes + forms.MaxTextBytes
	maxOwnSavedForms  = 16
	savedFormReadTime = time.Minute
)

// resumers lists the forms that are saved if an officer submits them after the session has expired. Each key is a route
// pattern. Its value is the handler that shows the filled-in form again after the officer has signed in.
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

// savedForm is a POST request that an officer sent after their session had expired. It is kept so that the officer can
// sign in again without losing what they typed. The owner field holds the value of the officer's [web.OwnerCookie], and
// route is a key of [resumers].
type savedForm struct {
	owner, contentType string
	route, path, query string
	ref                string // the case in the URL, if the route has one
	size               int64
	body               []byte // nil until the body has been read
	at                 time.Time
}

// savedForms keeps the forms that officers submit after their session has expired, so that signing in again does not
// lose their input. Each form is stored under a random token, and only in this process's memory. A form is accepted
// only from a browser in which an officer was signed in, and is returned only to that officer.
type savedForms struct {
	key     []byte // the HMAC key for web.OwnerCookie
	mu      sync.Mutex
	byToken map[string]*savedForm
}

func newSavedForms() *savedForms {
	return &savedForms{key: []byte(rand.Text()), byToken: map[string]*savedForm{}}
}

// ownerOf returns the value of [web.OwnerCookie] for an officer. The cookie outlives the session, so that the server
// knows whose form it is saving after the session has expired. The value is a pseudonym, so it does not reveal who the
// officer is. It is signed, so that a stranger can neither fill the memory with forms nor have a forged form shown to
// an officer.
func (h *savedForms) ownerOf(who view.Identity) string {
	id := h.sign("officer " + who.District + "/" + who.Officer)
	return id + "." + h.sign("cookie "+id)
}

func (h *savedForms) sign(text string) string {
	mac := hmac.New(sha256.New, h.key)
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// markOwner sets a cookie that identifies the signed-in officer, unless the browser already has it. If the officer's
// session expires and the browser then submits a form, the cookie lets the server save the form for this officer.
func (h *savedForms) markOwner(w http.ResponseWriter, r *http.Request, who view.Identity) {
	if owner := h.ownerOf(who); h.sender(r) != owner {
		web.SetCookie(w, web.OwnerCookie, owner, "/", 0)
	}
}

// sender identifies the officer who last signed in with the request's browser, even if the session has expired. It
// returns the value of [web.OwnerCookie], or "" if the cookie is missing or its signature is invalid.
func (h *savedForms) sender(r *http.Request) string {
	cookie, err := r.Cookie(web.OwnerCookie)
	if err != nil {
		return ""
	}

	id, signature, _ := strings.Cut(cookie.Value, ".")
	if !hmac.Equal([]byte(signature), []byte(h.sign("cookie "+id))) {
		return ""
	}
	return cookie.Value
}

// save keeps a submitted form if the user's session has expired, so that their input is not lost. It is called before a
// redirect to the sign-in page, and returns the URL to open after sign-in.
//
// Only the forms in [resumers] are kept. For these, the URL shows the filled-in form again, or explains that the form
// could not be saved. For any other request, save returns the request's own URL.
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
	// A cookie identifies the form's owner. Without it, the form could come from a stranger, and no officer could
	// retrieve it. A body of unknown length is refused too, because no space can be reserved for it.
	if form.owner == "" || form.size < 0 {
		return lostURL
	}
	token := rand.Text()
	if !h.reserve(token, form) {
		return lostURL
	}

	// Read without holding the lock, because the sender may be slow. Ignore the deadline's error, because not every
	// connection supports deadlines.
	_ = http.NewResponseController(w).SetReadDeadline(form.at.Add(savedFormReadTime))
	body := make([]byte, form.size)
	_, err := io.ReadFull(r.Body, body)

	h.mu.Lock()
	defer h.mu.Unlock()
	form.body = body
	if err != nil { // the returned URL then reports that the form was lost, like lostURL
		delete(h.byToken, token)
	}
	return "/resume/" + token
}

// reserve adds a form under token before the form's body is read, so that its size counts towards the memory limits. It
// returns false and adds nothing if the form would exceed the overall limit or its owner's limits. It first discards
// expired forms.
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

	// Subtract instead of adding, because the client chooses the size, and a sum could overflow.
	fits := form.size <= maxSavedBytes-allBytes && form.size <= maxOwnSavedBytes-ownBytes
	if !fits || ownForms >= maxOwnSavedForms {
		return false
	}
	h.byToken[token] = form
	return true
}

// take removes and returns the form that is saved under token. It returns nil if there is no such form, if the form has
// expired, or if it belongs to another officer.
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

// resumeForm gives an officer back a form that was submitted after their session had expired. The form was saved, and
// the officer has now signed in again.
//
// resumeForm rebuilds the original POST request, including uploaded files, and passes it to the form's handler. It sets
// req.Withheld, which tells the handler to show the filled-in form without acting on it.
func (s *server) resumeForm(req *ui.Request) error {
	form := s.savedForms.take(req.R.PathValue("token"), req.User)
	if form == nil {
		return ui.BadRequest(nil, "your session had ended, and the form that you sent is no longer stored; unless you have already resent the form, fill it in again")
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
