package public_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
)

// newFixtureWithLists returns a ward whose permit lists rooms and trades. The applicant can change the rooms later.
func newFixtureWithLists(t *testing.T) *fixture {
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": strings.NewReplacer(
		"data:\n", `data:
  rooms:
    type: list
    title: Phòng | Rooms
    min: 1
    of:
      use: {type: string, personal: false, title: Công năng | Use}
      size: {type: decimal, title: Diện tích phòng | Size}
      tenant: {type: string, personal: true, optional: true, title: Người thuê | Tenant}
      marks: {type: integer, by: office, title: Điểm | Marks}
  trades: {type: list, title: Thợ | Trades, of: {type: enum, values: {mason: Thợ xây | Mason, roofer: Thợ lợp | Roofer}}}
`,
		`needs: [owner, work, floors, "area?", "begins?", request,`, `needs: [owner, rooms, "trades?", request,`,
		"everywhere:\n", "everywhere:\n  amend: {title: Sửa danh sách phòng | Change the rooms, by: [applicant, desk], needs: [rooms]}\n",
	).Replace(permit)})
	return f
}

func (f *fixture) expectValue(number, name, want string) {
	f.t.Helper()
	if got := f.read(number).Values.Text(name); got != want {
		f.t.Errorf("%s is %s, want %s", name, got, want)
	}
}

func TestApplicantFillsInListAndChangesItLater(t *testing.T) {
	f := newFixtureWithLists(t)
	v := f.visit("hoa")
	form := v.open(permitOffer + "/apply").expectNone("Điểm")
	form.enter("value.owner", "Mai Thị Hoa").enter("cell.rooms.1.use", "Bếp").enter("cell.rooms.1.tenant", "Lan").enter("ticks.trades", "roofer")
	form = v.press(form, "Thêm", file{"file.request", "don.pdf", pdf}).expect(http.StatusOK, "don.pdf")
	form.enter("cell.rooms.2.use", "Kho").enter("number-cell.rooms.2.size", "8")

	form = v.press(form, "Xem lại").expect(http.StatusUnprocessableEntity, "Phòng, số 1: Diện tích phòng")
	if got := fmt.Sprint(form.problems()); got != "[#field-rooms.1.size]" {
		t.Errorf("the problems link to %s, want only the first room's size", got)
	}
	checked := v.press(form.enter("number-cell.rooms.1.size", "12,5"), "Xem lại").expect(http.StatusOK, "Bếp", "12,5", "Thợ lợp")
	sent := v.press(checked, "Nộp hồ sơ")
	f.expectValue(sent.number(), "rooms", "[map[n:1 size:12.5 tenant:Lan use:Bếp] map[n:2 size:8 use:Kho]]")
	f.expectValue(sent.number(), "trades", "[roofer]")

	_, err := f.Operator().Do(t.Context(), sent.number(), engine.Command{Event: "amend", Actor: "an", Input: input{"rooms.1.marks": 7}})
	f.check(err)
	form = v.click(v.open(sent.url.Path), "Sửa danh sách phòng").enter("cell.rooms.1.tenant", "")
	v.press(v.press(form, "Xem lại"), "Xác nhận")
	f.expectValue(sent.number(), "rooms", "[map[marks:7 n:1 size:12.5 use:Bếp] map[n:2 size:8 use:Kho]]")
}

func TestReceiptCodeShowsNoCellOfAList(t *testing.T) {
	f := newFixtureWithLists(t)
	rooms := []input{{"use": "Bếp", "size": 12, "tenant": "Lan Anh"}}
	opened, err := f.Operator().InDistrict("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an", Input: input{"owner": "Mai Thị Hoa", "rooms": rooms, "request": engine.OnPaper},
	}})
	f.check(err)

	v := f.visit("")
	form := v.click(v.scan(f.receiptOf(opened.Number)), "Sửa danh sách phòng").expectNone("Lan Anh", "Bếp")
	v.press(v.press(form.enter("number-cell.rooms.1.size", "14"), "Xem lại").expectNone("Lan Anh"), "Xác nhận")
	f.expectValue(opened.Number, "rooms", "[map[n:1 size:14 tenant:Lan Anh use:Bếp]]")
}

// An item without a number keeps that of an item with the same cells, which would tell that a guess was right.
func TestReceiptCodeCannotTestAGuessAtACell(t *testing.T) {
	f := newFixtureWithLists(t)
	rooms := []input{{"use": "Bếp", "size": 12, "tenant": "Lan Anh"}}
	opened, err := f.Operator().InDistrict("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an", Input: input{"owner": "Mai Thị Hoa", "rooms": rooms, "request": engine.OnPaper},
	}})
	f.check(err)

	holder, err := applicant.WithReceipt(t.Context(), f.Engine, opened.Number, f.receiptOf(opened.Number).Code)
	f.check(err)
	shown, err := holder.Case(t.Context(), opened.Number)
	f.check(err)
	amend := slices.IndexFunc(shown.Actions, func(a applicant.Action) bool { return a.Event == "amend" })
	_, err = holder.Do(t.Context(), opened.Number, shown.Actions[amend].ID, input{"rooms": rooms})
	f.check(err)
	f.expectValue(opened.Number, "rooms", "[map[n:2 size:12 tenant:Lan Anh use:Bếp]]")
}

func TestApplicantAddsRowsInBrowser(t *testing.T) {
	b := newFixtureWithLists(t).browse("hoa")
	scan := filepath.Join(t.TempDir(), "don.pdf")
	if err := os.WriteFile(scan, []byte(pdf), 0o600); err != nil {
		t.Fatal(err)
	}

	b.inspect("list", permitOffer+"/apply")
	b.Type("Họ tên chủ nhà", "Mai Thị Hoa")
	b.Type("Công năng", "Bếp")
	b.Upload("Đơn đề nghị", scan)
	b.Submit("Thêm: Phòng")
	b.Type("Người thuê", "Lan")
	b.Press("Enter") // it must not remove a row
	b.Expect("Chưa gửi được", "Số 2", "don.pdf")
	b.Inspect("public-list-refused")

	b.Submit("Bỏ: Phòng, số 2")
	b.Type("Diện tích phòng", "12,5")
	b.Press("Enter")
	b.Expect("Xem lại trước khi gửi", "Bếp", "12,5")
	b.Inspect("public-list-check")
}
