package httpapi_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
)

// stall is a procedure in which an applicant is asked for documents and for a fee, and gets a file.
const stall = `language: 1
procedure: stall
version: 1
title: Cấp phép sạp chợ | Permit for a market stall
legal: {basis: [Quy chế chợ]}
roles: {desk: Một cửa | Desk}
documents: {plan: Sơ đồ | Plan, photo: Ảnh | Photograph, permit: Giấy phép | Permit}
data:
  trader: {type: string, personal: true, title: Người bán | Trader}
  metres: {type: integer, min: 1, max: 12, title: Số mét | Metres}
  promised: {type: date, title: Ngày hẹn mới | New date}
  fee_due: {type: money, title: Phí | Fee}
  fee_paid: {type: money, title: Đã nộp | Paid}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế chợ], within: 5 working days, paused_in: [supplement, payment], warn_at: 1 working day before}
open: {title: Nộp hồ sơ | Apply, by: [applicant, desk], needs: [trader, metres, plan], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, desk], to: withdrawn}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check it
    within: 2 working days
    transitions:
      ask: {title: Yêu cầu bổ sung | Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], at_most: 1, issues: apology}
      charge: {title: Tính phí | Charge, needs: [fee_due], issues: notice, to: payment}
  supplement:
    owner: desk
    duty: Theo dõi | Follow it up
    waits_for: applicant
    within: 10 days
    transitions:
      supplied: {title: Bổ sung | Send the documents, by: [applicant, desk], needs: ["plan?", "photo?"], to: check}
      lapse: {title: Không bổ sung | Never supplied, after: expiry, to: lapsed}
  payment:
    owner: desk
    duty: Theo dõi nộp phí | Follow up the payment
    waits_for: applicant
    task: payment
    within: 10 days
    transitions:
      paid: {title: Đã nộp | Paid, by: [program, desk], needs: [fee_paid], when: data.fee_paid >= data.fee_due, to: issue}
      unpaid: {title: Không nộp | Never paid, after: expiry, to: lapsed}
  issue:
    owner: desk
    duty: Cấp phép | Issue the permit
    within: 1 working day
    transitions:
      grant: {title: Cấp phép | Grant, needs: [permit], issues: result, to: done}
  done: {title: Đã cấp | Granted, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
`

// newPortalFixture returns a fixture with three more wards, which offer the procedure stall. The token "portal" is
// valid in the province of xa-p and xa-q.
func newPortalFixture(t testing.TB) *fixture {
	t.Helper()
	w := newFixture(t)
	_, err := admin.For(w.Operator()).Publish(t.Context(), source.File{Name: "stall.yaml", Text: []byte(stall)})
	check(t, err)
	for _, d := range [][2]string{{"xa-p", "song-hong"}, {"xa-q", "song-hong"}, {"xa-r", "song-lam"}} {
		w.load(t, fmt.Sprintf(`language: 1
district: %[1]s
title: Xã %[1]s | Ward %[1]s
province: %[2]s
calendar: vietnam
units: {mot-cua: {title: Một cửa | Desk, officers: {thu: {name: Đào Thu, roles: [desk]}}}}
roles: {desk: [mot-cua]}
procedures: {stall: {version: 1}}
`, d[0], d[1]))
	}
	w.newService(t, "", view.Service{Name: "portal", ForApplicants: true, Province: "song-hong"})
	return w
}

// caller sends requests to the applicant API with the token stored under who, or without a token if who is "".
type caller struct {
	*fixture
	who     string
	headers []string
}

func (w *fixture) login(id string) caller {
	return caller{w, "portal", []string{"Acting-For: applicant:" + id}}
}

func (w *fixture) receipt(number, code string) caller {
	return caller{w, "", []string{"Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(number+":"+code))}}
}

func (c caller) get(t testing.TB, path string, headers ...string) response {
	t.Helper()
	return c.send(t, c.who, http.MethodGet, "/api/v1/applicant"+path, "", slices.Concat(c.headers, headers)...)
}

func (c caller) post(t testing.TB, path, body string, headers ...string) response {
	t.Helper()
	return c.send(t, c.who, http.MethodPost, "/api/v1/applicant"+path, body, slices.Concat(c.headers, headers)...)
}

// upload uploads a file, and returns the JSON input value of a document that consists of that file.
func (c caller) upload(t testing.TB) string {
	t.Helper()
	var uploaded applicant.Upload
	c.post(t, "/uploads", "%PDF-1.7 a scan", "File-Name: s%C6%A1-%C4%91%E1%BB%93.pdf").expect(http.StatusCreated, &uploaded)
	if uploaded.Name != "sơ-đồ.pdf" {
		t.Errorf("the file is named %q", uploaded.Name)
	}
	return `["` + uploaded.ID + `"]`
}

// application returns the body of a complete application.
func (c caller) application(t testing.TB, district string) string {
	t.Helper()
	return `{"district": "` + district + `", "procedure": "stall", "input": {"trader": "Mai Hoa", "metres": 3, "plan": ` + c.upload(t) + `}}`
}

func (c caller) apply(t testing.TB, district string) (opened applicant.Case) {
	t.Helper()
	c.post(t, "/cases", c.application(t, district)).expect(http.StatusCreated, &opened)
	return opened
}

func (c caller) read(t testing.TB, number string) (seen applicant.Case) {
	t.Helper()
	c.get(t, "/cases/"+number).expect(http.StatusOK, &seen)
	return seen
}

// desk returns the client of the officer of xa-p.
func (w *fixture) desk() *engine.Client {
	return w.As(view.Identity{District: "xa-p", Officer: "thu"})
}

func (w *fixture) transition(t testing.TB, number, event string, input map[string]any) {
	t.Helper()
	_, err := w.desk().Do(t.Context(), number, engine.Command{Event: event, Input: input})
	check(t, err)
}

// badFields returns the field and the code of each error in a refusal, sorted.
func (w response) badFields() string {
	w.t.Helper()
	var problem wire.Problem
	w.expect(http.StatusUnprocessableEntity, &problem)
	var all []string
	for _, diag := range problem.FieldErrors {
		all = append(all, diag.Field+":"+diag.Code)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// paperPath returns the URL path of the case's paper of the given kind.
func paperPath(t testing.TB, c applicant.Case, kind string) string {
	t.Helper()
	for _, paper := range c.Papers {
		if string(paper.Kind) == kind {
			return "/cases/" + c.Number + "/papers/" + paper.ID
		}
	}
	t.Fatalf("there is no %s among %+v", kind, c.Papers)
	return ""
}

// tourAsApplicant calls each of the applicant's operations, and passes the request and the response to record.
func tourAsApplicant(t *testing.T, record func(operation, method, path, body string, got response)) {
	w := newPortalFixture(t)
	hoa := w.login("u-4711")
	get := func(operation, path string) {
		record(operation, http.MethodGet, "/applicant"+path, "", hoa.get(t, path))
	}
	post := func(operation, path, body string) {
		record(operation, http.MethodPost, "/applicant"+path, body, hoa.post(t, path, body))
	}

	get("applicant-districts", "/districts")
	get("applicant-offers", "/districts/xa-p/offers")
	get("applicant-offer", "/districts/xa-p/offers/stall")
	post("applicant-upload", "/uploads", "%PDF-1.7 a scan")
	post("applicant-apply", "/cases", hoa.application(t, "xa-p"))

	const number = "xa-p-261116-0001"
	w.transition(t, number, "ask", map[string]any{"reason": "There is no photograph of the stall", "lacks": "photo"})
	asked := hoa.read(t, number)
	get("applicant-cases", "/cases")
	get("applicant-case", "/cases/"+number)
	get("applicant-paper", paperPath(t, asked, "supplement_request"))
	post("applicant-do", "/cases/"+number+"/actions/"+asked.Asks[0].Actions[0].ID, `{"input": {"photo": `+hoa.upload(t)+`}}`)
}

func TestPortalTokenFilesApplicationsInDistrictsOfItsProvince(t *testing.T) {
	w := newPortalFixture(t)
	hoa, nobody := w.login("hoa"), caller{w, "portal", nil}

	var served applicant.Districts
	if nobody.get(t, "/districts", "Accept: text/plain").expect(http.StatusOK, &served); len(served.Districts) != 2 {
		t.Errorf("the portal serves %+v", served)
	}
	nobody.get(t, "/districts/xa-p/offers/stall").expect(http.StatusOK)
	nobody.get(t, "/districts/xa-r/offers").expect(http.StatusNotFound)
	nobody.get(t, "/cases").expect(http.StatusForbidden)
	nobody.post(t, "/uploads", "%PDF-1.7").expect(http.StatusForbidden)

	// The retry opens no second case.
	body := hoa.application(t, "xa-p")
	for range 2 {
		filed := hoa.post(t, "/cases", body, "Idempotency-Key: 1").expect(http.StatusCreated)
		if at := filed.Header().Get("Location"); at != "/api/v1/applicant/cases/xa-p-261116-0001" {
			t.Errorf("the case is at %q", at)
		}
	}
	hoa.apply(t, "xa-q")
	hoa.post(t, "/cases", hoa.application(t, "xa-r")).expect(http.StatusNotFound)

	for id, want := range map[string]int{"hoa": 2, "lan": 0} {
		var own applicant.Cases
		if w.login(id).get(t, "/cases").expect(http.StatusOK, &own); len(own.Cases) != want {
			t.Errorf("%s has the cases %+v, want %d", id, own.Cases, want)
		}
	}
}

func TestFormRefusalListsEveryInvalidField(t *testing.T) {
	w := newPortalFixture(t)
	hoa := w.login("hoa")
	apply := func(members string) response {
		return hoa.post(t, "/cases", `{"district": "xa-p", "procedure": "stall", `+members+`}`)
	}

	bad := apply(`"input": {"metres": 13, "fee_paid": 1, "plan": ` + w.login("lan").upload(t) + `}`).badFields()
	if want := "fee_paid:not_accepted metres:invalid plan:invalid trader:missing"; bad != want {
		t.Errorf("the bad fields are %q, want %q", bad, want)
	}
	if unknown := apply(`"values": {"metres": "3"}`).expect(http.StatusUnprocessableEntity); !strings.Contains(unknown.Body.String(), `"body.values"`) {
		t.Errorf("an unknown member gets %s", unknown.Body)
	}
	hoa.post(t, "/uploads", "<html><script>", "File-Name: scan.pdf", "Content-Type: application/pdf").expect(http.StatusUnprocessableEntity)
}

func TestApplicantRoutesGiveSameAccessByLoginAsByReceiptCode(t *testing.T) {
	for _, by := range []string{"login", "receipt"} {
		t.Run(by, func(t *testing.T) {
			w := newPortalFixture(t)
			hoa, stranger := w.login("hoa"), w.login("lan")
			opened, other := hoa.apply(t, "xa-p"), stranger.apply(t, "xa-p")
			number := opened.Number
			if by == "receipt" {
				hoa, stranger = w.receipt(number, opened.Code), w.receipt(other.Number, other.Code)
			}
			w.transition(t, number, "note", map[string]any{"reason": "Between ourselves"})
			w.transition(t, number, "apologise", map[string]any{"reason": "The market <is> flooded", "promised": "2026-12-01"})
			w.transition(t, number, "ask", map[string]any{"reason": "Two are missing", "lacks": []string{"plan", "photo"}})

			if shown := hoa.get(t, "/cases/"+number); strings.Contains(shown.Body.String(), "ourselves") {
				t.Errorf("the applicant sees a note: %s", shown.Body)
			}
			asked := hoa.read(t, number)
			action := "/cases/" + number + "/actions/" + asked.Asks[0].Actions[0].ID
			apology := paperPath(t, asked, "apology")
			stranger.get(t, "/cases/"+number).expect(http.StatusNotFound)
			stranger.get(t, apology).expect(http.StatusNotFound)
			stranger.post(t, action, `{"input": {}}`).expect(http.StatusNotFound)

			var slip view.Slip
			if hoa.get(t, apology, "Accept: */*").expect(http.StatusOK, &slip); slip.Reason != "The market <is> flooded" {
				t.Errorf("the apology is %+v", slip)
			}
			printable := hoa.get(t, apology, "Accept: text/html,*/*;q=0.8").expect(http.StatusOK)
			if !strings.Contains(printable.Body.String(), "The market &lt;is&gt; flooded") || printable.Header().Get("Cache-Control") != "no-store" {
				t.Errorf("the printable apology is %v %s", printable.Header(), printable.Body)
			}

			if bad := hoa.post(t, action, `{"input": {"plan": `+hoa.upload(t)+`}}`).badFields(); bad != "photo:missing" {
				t.Errorf("half a supplement lacks %q", bad)
			}
			whole := `{"input": {"plan": ` + hoa.upload(t) + `, "photo": ` + hoa.upload(t) + `}}`
			for range 2 {
				var after applicant.Case
				if hoa.post(t, action, whole).expect(http.StatusOK, &after); after.Status != applicant.InProgress {
					t.Errorf("after the supplement, the case is %s", after.Status)
				}
			}
			hoa.post(t, action, `{"input": {}}`).expect(http.StatusConflict)

			w.transition(t, number, "charge", map[string]any{"fee_due": 90000})
			if fee := hoa.read(t, number).Asks[0]; *fee.Amount != 90000 || len(fee.Actions) > 0 {
				t.Errorf("the fee is asked as %+v", fee)
			}
		})
	}
}

func TestApplicantDownloadsResultByLoginButNotByReceiptCodeUnlessOnlineDeliveryWasChosen(t *testing.T) {
	w := newPortalFixture(t)
	hoa := w.login("hoa")
	opened := hoa.apply(t, "xa-p")
	const permit = "%PDF-1.7 the permit"
	signed, err := w.desk().Upload(t.Context(), strings.NewReader(permit))
	check(t, err)
	w.transition(t, opened.Number, "charge", map[string]any{"fee_due": 1})
	w.transition(t, opened.Number, "paid", map[string]any{"fee_paid": 1})
	w.transition(t, opened.Number, "grant", map[string]any{"permit": signed.ID})

	path := paperPath(t, hoa.read(t, opened.Number), "file")
	got := hoa.get(t, path, "Accept: text/html").expect(http.StatusOK)
	isDownload := strings.HasPrefix(got.Header().Get("Content-Disposition"), "attachment;")
	if got.Body.String() != permit || !isDownload || got.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("the permit comes as %v %s", got.Header(), got.Body)
	}
	w.login("lan").get(t, path).expect(http.StatusNotFound)
	w.receipt(opened.Number, opened.Code).get(t, path).expect(http.StatusNotFound) // she did not choose an online result
}

func TestFiftyWrongReceiptCodesFromOneAddressLeadToStatus429(t *testing.T) {
	w := newPortalFixture(t)
	opened := w.login("hoa").apply(t, "xa-p")
	holder := w.receipt(opened.Number, opened.Code)
	holder.post(t, "/cases", `{"district": "xa-p", "procedure": "stall"}`).expect(http.StatusForbidden)

	// One address may fail fifty times.
	for i := range 50 {
		number := []string{opened.Number, "xa-p-261116-0099"}[i%2]
		refused := w.receipt(number, "BBBBBBBB").get(t, "/cases/"+number).expect(http.StatusUnauthorized)
		if challenge := refused.Header().Get("WWW-Authenticate"); strings.Contains(challenge, "Basic") {
			t.Fatalf("a browser is challenged with %q", challenge)
		}
	}
	holder.get(t, "/cases/"+opened.Number).expect(http.StatusTooManyRequests)
}

func TestApplicantsAndStaffCannotUseEachOthersRoutes(t *testing.T) {
	w := newPortalFixture(t)
	opened := w.login("hoa").apply(t, "xa-p")
	w.newService(t, "xa-p", view.Service{Name: "inbox", Procedures: []string{"stall"}, ForOfficers: true})
	w.tokens["officer"] = w.newToken(t, "xa-p", "thu", time.Hour).Secret

	for _, c := range []struct {
		caller
		status int
	}{
		{caller{w, "", nil}, http.StatusUnauthorized},
		{caller{w, "", []string{"Acting-For: applicant:hoa"}}, http.StatusUnauthorized},
		{caller{w, "", []string{w.sessionHeader(t, "xa-p", "thu")}}, http.StatusUnauthorized},
		{caller{w, "officer", nil}, http.StatusForbidden},
		{caller{w, "inbox", []string{"Acting-For: applicant:hoa"}}, http.StatusForbidden},
		{caller{w, "portal", []string{"Acting-For: thu"}}, http.StatusForbidden},
		{caller{w, "portal", []string{"Acting-For: applicant:"}}, http.StatusUnprocessableEntity},
	} {
		for id, right := range httpapi.RightsOf() {
			if !isForApplicants(right) {
				continue
			}
			q := sampleRequests[id]
			path := strings.NewReplacer("{district}", "xa-p", "{case}", opened.Number).Replace(q.path)
			if got := w.send(t, c.who, q.method, "/api/v1"+path, q.body, c.headers...); got.Code != c.status {
				t.Errorf("%s by %q with %v: %d, want %d", id, c.who, c.headers, got.Code, c.status)
			}
		}
	}

	for caller, status := range map[*caller]int{
		new(w.login("hoa")):                        http.StatusForbidden,
		new(w.receipt(opened.Number, opened.Code)): http.StatusUnauthorized,
	} {
		w.send(t, caller.who, http.MethodGet, "/api/v1/cases/"+opened.Number, "", caller.headers...).expect(status)
	}
	w.send(t, "", http.MethodPost, "/api/v1/lookup", "{}").expect(http.StatusNotFound)
}

// isForApplicants reports whether right belongs to the operations under /api/v1/applicant.
func isForApplicants(right auth.Operation) bool { return right == "portals" || right == "applicants" }
