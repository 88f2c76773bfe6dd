package public_test

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// permit has a field of each kind, and may wait for a supplement, a fee and the hand-over.
const permit = `language: 1
procedure: permit
version: 1
title: Cấp giấy phép sửa chữa nhà | Permit to repair a house
legal: {basis: [Luật Xây dựng 2014]}
fee: 75.000 đồng | 75,000 VND
roles: {desk: Một cửa | Desk, signer: Người ký | Signatory}
documents:
  request: {title: Đơn đề nghị | Request, max_size: 1 MB}
  drawing: {title: Bản vẽ | Drawing, help: "Chụp đủ các trang, rõ bốn góc. | Photograph every page, with all four corners."}
  signed: Giấy phép đã ký | Signed permit
data:
  owner: {type: string, personal: true, title: Họ tên chủ nhà | Name of the owner}
  work: {type: enum, title: Việc sửa chữa | Work, values: {roof: Thay mái | New roof, front: Sửa mặt tiền | New front}}
  floors: {type: integer, min: 1, max: 7, title: Số tầng | Floors, help: Kể cả tầng trệt. | Count the ground floor.}
  area: {type: decimal, title: Diện tích sàn | Floor area}
  begins: {type: date, title: Ngày khởi công | First day of work}
  promised: {type: date, title: Ngày hẹn lại | New date}
  fee_due: {type: money, title: Lệ phí phải nộp | Fee due}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Xây dựng 2014], within: 5 working days, starts: [examine], paused_in: [supplement], stops: [collect, refused]}
open: {title: Nộp | File, by: [applicant, desk], needs: [owner, work, floors, "area?", "begins?", request, "drawing?"], issues: receipt, to: examine}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw the application, by: [applicant, desk], except: [collect], to: withdrawn}
states:
  examine:
    owner: desk
    duty: Kiểm tra | Check it
    within: 2 working days
    transitions:
      ask: {title: Yêu cầu bổ sung | Ask for papers, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], at_most: 1, issues: apology}
      charge: {title: Tính lệ phí | Charge the fee, needs: [fee_due], to: payment}
      submit: {title: Trình ký | Submit, to: sign}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  supplement:
    owner: desk
    waits_for: applicant
    duty: Chờ bổ sung | Wait for papers
    within: 30 days
    transitions:
      bring: {title: Bổ sung giấy tờ | Send the documents, by: [applicant, desk], needs: ["drawing?"], to: examine}
  payment:
    owner: desk
    waits_for: applicant
    duty: Nộp lệ phí | Pay the fee
    task: payment
    within: 30 days
    transitions:
      paid: {title: Đã nộp | Paid, by: [program, desk], to: sign}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, needs: [signed], issues: result, to: collect}
  collect:
    owner: desk
    waits_for: applicant
    duty: Trả giấy phép | Hand the permit over
    within: Đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      give: {title: Trả kết quả | Hand over, to: done}
  done: {title: Đã cấp | Issued, outcome: done}
  refused: {title: Đã từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

const ward = `language: 1
district: xa-a
title: Phường An Hòa | An Hoa ward
calendar: vietnam
apply_online: true
units:
  mot-cua:
    title: Bộ phận Một cửa | One-stop desk
    level: commune
    phone: 0900 000 100
    address: 12 phố Chợ
    head: an
    officers: {an: {name: Nguyễn Văn An, roles: [desk]}, binh: {name: Lê Thị Bình, roles: [desk]}}
  lanh-dao: {title: Lãnh đạo | Leaders, level: commune, head: chi, officers: {chi: {name: Phạm Chi, roles: [signer]}}}
roles: {desk: [mot-cua], signer: [lanh-dao]}
procedures: {permit: {version: 1}}
`

const (
	permitOffer = "/public/districts/xa-a/offers/permit"
	pdf         = "%PDF-1.4\n"
)

// monday is 16 November 2026, 9:00 in Viet Nam.
var monday = time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)

// fixture is the public pages behind the server's middleware, over an engine in memory.
type fixture struct {
	*engine.Engine
	t       *testing.T
	store   store.Store
	handler http.Handler
}

// newFixture returns the pages of one ward, which runs permit.
func newFixture(t *testing.T) *fixture {
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": permit})
	return f
}

func newEmptyFixture(t *testing.T, plugins ...engine.Plugin) *fixture {
	stored := memory.New(memory.Config{Virtual: true})
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: stored, Attachments: &memory.Attachments{},
		Calendars: procedures.Calendar, Procedures: procedures.Load,
		Builtins: engine.AllBuiltins(), Plugins: plugins,
		Language: "vi",
	})
	f := &fixture{Engine: eng, t: t, store: stored}
	f.check(err)
	f.check(eng.Advance(t.Context(), monday))
	f.serve(loginOf)
	return f
}

// loginCookie names the applicant who is signed in. Package httpapi tests the sign-in itself.
const loginCookie = "test-login"

type loginKey struct{}

func loginOf(ctx context.Context) (string, bool) {
	id, ok := ctx.Value(loginKey{}).(string)
	return id, ok
}

// serve starts the pages afresh. login is their Config.Login.
func (f *fixture) serve(login func(context.Context) (string, bool)) {
	access, err := signin.New(f.Engine, signin.Config{})
	f.check(err)
	pages, err := public.New(f.Engine, public.Config{Access: access, Login: login})
	f.check(err)
	server, err := httpapi.New(f.Engine, httpapi.Config{Access: access, Public: pages, Log: slog.New(slog.DiscardHandler)})
	f.check(err)

	f.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if cookie, err := r.Cookie(loginCookie); err == nil {
			r = r.WithContext(context.WithValue(r.Context(), loginKey{}, cookie.Value))
		}
		server.ServeHTTP(w, r)
	})
}

func (f *fixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// load loads a district's file. The beside map has the procedure files that come with it, by name.
func (f *fixture) load(district string, beside map[string]string) {
	f.t.Helper()
	file := source.File{Name: "district.yaml", Text: []byte(district)}
	file.Beside = func(name string) ([]byte, error) {
		if text, ok := beside[name]; ok {
			return []byte(text), nil
		}
		return nil, nil
	}
	_, err := admin.For(f.Operator()).LoadDistricts(f.t.Context(), []source.File{file}, admin.LoadOptions{})
	f.check(err)
}

// input is the input of a command.
type input = map[string]any

// receive opens a case of permit at the desk, and returns its receipt. The applicant wants the result online.
func (f *fixture) receive(owner string) view.ReceiptCode {
	f.t.Helper()
	opened, err := f.Operator().InDistrict("xa-a").OpenCase(f.t.Context(), engine.Opening{
		Procedure: "permit",
		Command: engine.Command{Actor: "an", Input: input{
			"owner": owner, "work": "roof", "floors": 2, "request": engine.OnPaper, "result_by": "online",
		}},
	})
	f.check(err)
	return f.receiptOf(opened.Number)
}

func (f *fixture) receiptOf(number string) view.ReceiptCode {
	f.t.Helper()
	receipt, err := f.Operator().ReceiptCode(f.t.Context(), number)
	f.check(err)
	return receipt
}

func (f *fixture) transition(number, officer, event string, values input) {
	f.t.Helper()
	_, err := f.Operator().Do(f.t.Context(), number, engine.Command{Event: event, Actor: officer, Input: values})
	f.check(err)
}

func (f *fixture) askForDrawing(number string) {
	f.t.Helper()
	f.transition(number, "an", "ask", input{"reason": "Ảnh bản vẽ bị mờ, không đọc được kích thước.", "lacks": "drawing"})
}

// grant issues the result of a case that is being examined, as a file with this content.
func (f *fixture) grant(number, content string) {
	f.t.Helper()
	f.transition(number, "an", "submit", nil)
	f.transition(number, "chi", "sign", input{"signed": f.upload(content)})
}

func (f *fixture) upload(content string) string {
	f.t.Helper()
	file, err := f.Operator().Upload(f.t.Context(), strings.NewReader(content))
	f.check(err)
	return file.ID
}

func (f *fixture) read(number string) view.CaseDetail {
	f.t.Helper()
	c, err := f.Operator().Case(f.t.Context(), number)
	f.check(err)
	return c
}

func (f *fixture) expectState(number, want string) {
	f.t.Helper()
	if got := f.read(number).State; got != want {
		f.t.Errorf("the case is in %s, want %s", got, want)
	}
}
