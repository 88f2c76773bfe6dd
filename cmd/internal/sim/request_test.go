package sim

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/view"
)

// The senders of requests other than officers.
const (
	anonymous = ""
	// program is the service doing its own tasks, and applicant the service acting for an applicant.
	program   = "program"
	applicant = "applicant"
)

// request is an HTTP request. The field by names its sender.
type request struct {
	by, method, path string
	header           map[string]string
	// body is sent as a form if it is url.Values, unchanged if it is []byte, and otherwise as JSON.
	body any
}

// response is what the server answered.
type response struct{ *httptest.ResponseRecorder }

func (r response) ok() bool { return r.Code < http.StatusBadRequest }

// decode returns the document of a response, which must be a success.
func decode[T any](w *world, r response) (doc T) {
	if !r.ok() {
		w.fail("a request for a %T gets %d %s", doc, r.Code, r.Body)
	}
	w.check(json.Unmarshal(r.Body.Bytes(), &doc))
	return doc
}

func (w *world) get(by, path string) response {
	return w.send(request{by: by, method: http.MethodGet, path: path})
}

// call sends a request to the API.
func (w *world) call(by, method, path string, body any) response {
	return w.send(request{by: by, method: method, path: "/api/v1" + path, body: body})
}

// send makes a request, and fails on an unexpected server error. An officer whose session has ended signs in again.
func (w *world) send(r request) response {
	_, wasSignedIn := w.sessions[r.by]
	got := w.sendOnce(r)
	if strings.HasPrefix(got.Header().Get("Location"), "/sign-in") {
		got.Code = http.StatusUnauthorized
	}
	if strings.HasSuffix(got.Header().Get("Location"), "?stale") { // that is how a public page reports a conflict
		got.Code = http.StatusConflict
	}
	if got.Code == http.StatusUnauthorized && wasSignedIn {
		delete(w.sessions, r.by)
		return w.send(r)
	}
	awaitsApproval := w.isUnapproved && (r.by == program || r.by == applicant)
	switch {
	case awaitsApproval && got.ok():
		w.fail("a database that is not approved accepts a token")
	case got.Code == http.StatusServiceUnavailable && (awaitsApproval || w.step().action() == "forget"): // the officer must be told first
	case got.Code >= http.StatusInternalServerError:
		lines := strings.Split(strings.TrimSpace(w.log.String()), "\n")
		w.fail("the server fails: %s %s by %q gets %d; it logged %s", r.method, r.path, r.by, got.Code, lines[max(0, len(lines)-2):])
	}
	if got.ok() {
		w.coverage.addRequest(w.step().action(), r)
	}
	return got
}

func (w *world) sendOnce(r request) response {
	contentType, content := "application/json", []byte(nil)
	switch body := r.body.(type) {
	case nil:
	case url.Values:
		contentType, content = "application/x-www-form-urlencoded", []byte(body.Encode())
	case []byte:
		contentType, content = "application/yaml", body
	default:
		content, _ = json.Marshal(body) // the harness sends only plain values
	}
	req := httptest.NewRequestWithContext(w.ctx, r.method, publicURL+r.path, bytes.NewReader(content))
	req.Header.Set("Content-Type", contentType)
	req.Header.Set("Accept-Language", "en")
	for name, value := range r.header {
		req.Header.Set(name, value)
	}
	switch r.by {
	case anonymous:
	case applicant:
		req.Header.Set("Acting-For", "applicant:u-17")
		fallthrough
	case program:
		req.Header.Set("Authorization", "Bearer "+w.serviceToken())
	default:
		req.AddCookie(&http.Cookie{Name: "__Host-motcua", Value: w.session(r.by)})
	}
	if r.method != http.MethodGet {
		w.reseed(r.method + r.path)
	}
	recorder := httptest.NewRecorder()
	w.handler.ServeHTTP(recorder, req)
	return response{recorder}
}

// session returns the secret of an officer's session, or "" if they cannot sign in. It needs no password, whose hash is costly.
func (w *world) session(name string) string {
	if _, ok := w.sessions[name]; !ok {
		who := identityOf(name)
		w.reseed("session of " + name)
		secret, _, err := w.access.StartSession(w.ctx, who.District, who.Officer)
		if err != nil {
			return ""
		}
		w.sessions[name] = secret
	}
	return w.sessions[name]
}

// write is a request that changes something, with what its author knew when they prepared it.
type write struct {
	request
	step step
	// label names the case that the write opens or changes. The field seen is that case as it was when the write was
	// prepared.
	label string
	seen  *view.CaseDetail
	// offered is the option that the case listed for the completed form, or nil.
	offered *view.Option
	// markers holds the personal values in the write, by field; see [world.marker].
	markers map[string]string
	// base is the district file as its author exported it, and edited is the file that the author sends.
	base, edited facts

	// The remaining fields are set when the write is sent. The index is that of the sending step.
	index      int
	response   response
	isAccepted bool
	// isReplay is set if the server answered that it had accepted the command before.
	isReplay bool
	// caseID and seq name the entry with which a command was acknowledged.
	caseID string
	seq    int64
	// first is the write that this one repeats, or nil.
	first *write
}

// submit sends a write, or keeps it for a later step "send" if its step has the argument hold.
func (w *world) submit(wr *write) {
	if name := wr.step.get("hold"); name != "" {
		w.held[name] = wr
		return
	}
	w.deliver(wr)
}

var warningsPattern = regexp.MustCompile(`"warnings":\[".*?"\]`)

// deliver sends a write, and records what became of it.
func (w *world) deliver(wr *write) {
	var got response
	if wr.step.get("via") == embedded {
		got = w.sendEmbedded(wr)
	} else {
		got = w.sendRehearsed(wr.request)
	}
	wr.index, wr.response, wr.isAccepted, w.sent = w.index, got, got.ok(), append(w.sent, wr)
	if warnings := warningsPattern.FindString(got.Body.String()); isVerbose && (!got.ok() || warnings != "") {
		w.t.Logf("    %s gets %d %.600s", wr.step, got.Code, cmp.Or(warnings, got.Body.String()))
	}
	if !wr.isAccepted || wr.label == "" {
		return
	}
	if next, err := got.Result().Location(); err == nil && got.Code == http.StatusSeeOther { // a page redirects to the case, or to its receipt
		wr.caseID = w.readCase(strings.Split(next.Path, "/")[2]).ID
		wr.seq, _ = strconv.ParseInt(cmp.Or(next.Query().Get("seq"), "1"), 10, 64)
	} else if wr.path == applicationPath {
		wr.caseID, wr.seq = w.readCase(decode[struct{ Number string }](w, got).Number).ID, 1
	} else {
		answer := decode[view.CommandResult](w, got)
		wr.caseID, wr.seq, wr.isReplay = answer.ID, answer.Entry.Seq, answer.Replayed
	}
	if _, ok := w.labels[wr.caseID]; !ok {
		w.labels[wr.caseID] = wr.label
	}
}

// accepted returns the writes that the server has accepted in the current step.
func (w *world) accepted() []*write {
	return filter(w.sent, func(wr *write) bool { return wr.index == w.index && wr.isAccepted })
}

// maybeHeld makes a step prepare its write without sending it, once in n times.
func (w *world) maybeHeld(d dice, n int, s step) step {
	return s.with("hold", d.maybe(n, strconv.Itoa(w.index+2)))
}

func drawHeld(w *world, d dice, s step) (step, bool) {
	name := pick(d, sortedKeys(w.held)...)
	if name == "" {
		return s, false
	}
	// A stale command is most likely to be wrongly accepted once its case has left the state and returned to it.
	seen, now := deref(w.held[name].seen), deref(w.cases[w.held[name].label])
	return s.with("held", name), seen.State == now.State && seen.Seq != now.Seq || d.oneIn(6)
}

// sendHeld sends a write that was prepared earlier.
func (w *world) sendHeld(s step) {
	if wr := w.held[s.get("held")]; wr != nil {
		delete(w.held, s.get("held"))
		w.deliver(wr)
	}
}

// commands returns the accepted writes to a case, without their repeats.
func (w *world) commands(label string) []*write {
	return filter(w.sent, func(wr *write) bool { return wr.caseID != "" && wr.label == label && wr.first == nil })
}

func drawRepeat(w *world, d dice, s step) (step, bool) {
	label := pick(d, sortedKeys(w.cases)...)
	count := len(w.commands(label))
	return s.with("case", label).with("command", 1+d.IntN(max(1, count))), count > 0
}

// repeat sends an accepted command again, as a client does that has not received the response.
func (w *world) repeat(s step) {
	if all := w.commands(s.get("case")); len(all) >= s.number("command") {
		again := *all[s.number("command")-1]
		again.first = all[s.number("command")-1]
		w.deliver(&again)
	}
}

// marker returns a personal value that is unique to the current step and field, so that a search finds it wherever it
// is stored or shown.
func (w *world) marker(field string) string {
	return fmt.Sprintf("secret%d%sx", w.index+1, strings.ReplaceAll(field, "_", ""))
}

var markerPattern = regexp.MustCompile(`secret\d+[a-z]+x`)

// matches returns the distinct matches of a pattern, or of its last group, sorted.
func matches(pattern *regexp.Regexp, text string) []string {
	found := map[string]bool{}
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		found[m[len(m)-1]] = true
	}
	return sortedKeys(found)
}
