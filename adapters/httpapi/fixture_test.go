package httpapi_test

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
	"github.com/motcua/motcua/procedures"
)

// extract is a procedure whose forms take values, a document and a reason.
const extract = `language: 1
procedure: extract
version: 1
title: Cấp trích lục | Extract of the register
legal: {basis: [Luật Hộ tịch 2014]}
roles: {desk: Một cửa | Desk, signer: Người ký | Signatory}
documents: {declaration: Tờ khai | Declaration}
data:
  requester: {type: string, personal: true, title: Người yêu cầu | Requester}
  copies: {type: integer, title: Số bản | Copies}
open: {title: Tiếp nhận | Receive, by: desk, needs: [requester, copies, "declaration?"], to: examine}
states:
  examine:
    national_status: 4
    owner: desk
    duty: Tra sổ, trình ký | Look it up, submit for signature
    within: 2 working days
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
      refuse: {title: Từ chối | Refuse, needs: [reason], to: refused}
  sign:
    national_status: 4
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: done}
  done: {national_status: 9, title: Đã cấp | Issued, outcome: done}
  refused: {national_status: 3, title: Từ chối | Refused, outcome: refused}
`

// ward returns a district file. The an parameter is the full name of the officer "an". Both wards of the fixture use
// the same officer IDs for different people. The administrators of xa-a administer both wards.
func ward(name, an string) string {
	return `language: 1
district: ` + name + `
title: Xã ` + name + ` | Ward ` + name + `
calendar: vietnam
units:
  mot-cua: {title: Một cửa | Desk, level: commune, head: an, officers: {an: {name: "` + an + `", roles: [desk]}, binh: {name: Lê Thị Bình, roles: [desk]}}}
  lanh-dao: {title: Lãnh đạo | Leaders, level: commune, head: chi, officers: {chi: {name: Phạm Chi, roles: [signer, administrator]}, dung: {name: Vũ Dung, roles: [auditor]}}}
roles: {desk: [mot-cua], signer: [lanh-dao], administrator: ["xa-a:lanh-dao"]}
procedures: {extract: {version: 1}}
`
}

// fixture is an API server with two wards and an in-memory store. Its clock starts on Monday 16 November 2026 at 9:00.
type fixture struct {
	http.Handler
	*engine.Engine
	people *signin.Access
	tokens map[string]string // by "district/officer"
}

var monday = time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)

func newFixture(t testing.TB, stopping ...chan struct{}) *fixture {
	t.Helper()
	return newFixtureWith(t, func(*engine.Config) {}, stopping...)
}

func newFixtureWith(t testing.TB, configure func(*engine.Config), stopping ...chan struct{}) *fixture {
	t.Helper()
	ctx := t.Context()
	config := engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Plugins:     []engine.Plugin{audit.New()},
		Attachments: folder.NewAttachments(t.TempDir()),
		Random:      rand.NewChaCha8([32]byte{}),
		Procedures:  func(string) ([]byte, error) { return []byte(extract), nil },
		Builtins:    engine.AllBuiltins(),
		Language:    i18n.VI,
	}
	configure(&config)
	eng, err := engine.Open(ctx, config)
	check(t, err)
	check(t, eng.Advance(ctx, monday))
	people, err := signin.New(eng, signin.Config{})
	check(t, err)
	w := &fixture{Engine: eng, people: people, tokens: map[string]string{}}
	for _, d := range [][2]string{{"xa-a", "Nguyễn Văn An"}, {"xa-b", "Trần An"}} {
		name := d[0]
		w.load(t, ward(name, d[1]))
		for _, officer := range []string{"an", "binh", "chi", "dung"} {
			w.tokens[name+"/"+officer] = w.newToken(t, name, officer, 24*time.Hour).Secret
		}
	}
	c := httpapi.Config{Access: people, Log: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))}
	for _, stop := range stopping {
		c.Stopping = stop
	}
	w.Handler, err = httpapi.New(eng, c)
	check(t, err)
	return w
}

// load loads a district file as the operator.
func (w *fixture) load(t testing.TB, file string) {
	t.Helper()
	files := []source.File{{Name: "ward.yaml", Text: []byte(file)}}
	_, err := admin.For(w.Operator()).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	check(t, err)
}

func (w *fixture) newToken(t testing.TB, district, officer string, lifetime time.Duration) authview.Token {
	t.Helper()
	token, err := w.people.Operator(i18n.EN).NewToken(t.Context(), district, officer, lifetime)
	check(t, err)
	return token
}

// invite returns the secret of an invitation that a client issues to an officer of xa-a.
func invite(t testing.TB, by *signin.Client, officer string) string {
	t.Helper()
	invitation, err := by.Invite(t.Context(), "xa-a", officer, "")
	check(t, err)
	link, err := url.Parse(invitation.Address)
	check(t, err)
	return link.Query().Get("invitation")
}

// twoCopies is the body of a request that opens a case of extract.
const twoCopies = `{"procedure": "extract", "input": {"requester": "Đỗ Minh", "copies": "2"}}`

// open opens a case of extract for Đỗ Minh, as An of xa-a.
func (w *fixture) open(t testing.TB) (opened view.CommandResult) {
	t.Helper()
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases",
		`{"procedure": "extract", "applicant": "Đỗ Minh", "input": {"requester": "Đỗ Minh", "copies": "2"}}`).expect(http.StatusCreated, &opened)
	return opened
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// response is a recorded response.
type response struct {
	*httptest.ResponseRecorder
	t testing.TB
}

// send sends a request with the token stored under who, or without a token if who is "". Each header has the form
// "Name: value".
func (w *fixture) send(t testing.TB, who, method, path, body string, headers ...string) response {
	t.Helper()
	var content io.Reader
	if body != "" {
		content = strings.NewReader(body)
	}
	r := httptest.NewRequestWithContext(context.WithoutCancel(t.Context()), method, path, content)
	r.Host = "localhost:8080"
	r.Header.Set("Accept-Language", "en")
	if who != "" {
		r.Header.Set("Authorization", "Bearer "+w.tokens[who])
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	out := httptest.NewRecorder()
	w.ServeHTTP(out, r)
	w.checkDescribed(t, r, out)
	return response{out, t}
}

// sessionHeader signs an officer in and returns the Cookie header.
func (w *fixture) sessionHeader(t testing.TB, district, officer string) string {
	t.Helper()
	secret, _, err := w.people.StartSession(t.Context(), district, officer)
	check(t, err)
	return "Cookie: motcua=" + secret
}

// expect checks the status and decodes the body into each of docs.
func (w response) expect(status int, docs ...any) response {
	w.t.Helper()
	if w.Code != status {
		w.t.Fatalf("status %d, want %d: %s", w.Code, status, w.Body)
	}
	for _, doc := range docs {
		check(w.t, json.Unmarshal(w.Body.Bytes(), doc))
	}
	return w
}
