package pagetest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// fileMaritalStatus opens an application in the sample ward, and makes the given transitions. Each has the form
// "officer event".
func (act *fixture) fileMaritalStatus(actor, applicant string, transitions ...string) string {
	act.t.Helper()
	ctx, ward := act.t.Context(), act.in("phuong-hoan-kiem")
	declaration, err := ward.Upload(ctx, strings.NewReader("%PDF-1.7 "+applicant))
	act.check(err)
	opened, err := ward.OpenCase(ctx, engine.Opening{Procedure: "marital-status-certificate", Command: engine.Command{
		Actor: actor,
		Input: map[string]any{
			"requester":   applicant,
			"purpose":     "marriage",
			"phone":       "0900 000 712",
			"declaration": declaration.ID,
		},
	}})
	act.check(err)
	for _, transition := range transitions {
		var cmd engine.Command
		cmd.Actor, cmd.Event, _ = strings.Cut(transition, " ")
		if cmd.Event == "request_supplement" {
			cmd.Input = map[string]any{engine.KeyReason: "Thiếu giấy"}
			cmd.Input[engine.KeyLacks] = []string{"old_certificate"}
		}
		_, err := ward.Do(ctx, opened.Number, cmd)
		act.check(err)
	}
	return opened.Number
}

// busyCounter is the sample ward at 8:00 on Tuesday 1 December, with a case in each section and one with the signer.
type busyCounter struct {
	*fixture
	online, ready, lacking string
}

func newBusyCounter(t *testing.T) busyCounter {
	act := newEmptyWard(t)
	act.fileMaritalStatus("em", "Lê Thu Hà", "em accept", "nga submit")
	return busyCounter{
		fixture: act,
		online:  act.fileMaritalStatus(engine.ActorApplicant, "Vũ Thu Hương"),
		ready:   act.fileMaritalStatus("em", "Trần Quang Tâm", "em accept", "nga submit", "anh sign", "kim stamped"),
		lacking: act.fileMaritalStatus("em", "Đỗ Đức Tuấn", "em accept", "nga request_supplement"),
	}
}

func (c busyCounter) expectState(number, want string) {
	c.t.Helper()
	got, err := c.Operator().Case(c.t.Context(), number)
	c.check(err)
	if got.State != want {
		c.t.Errorf("%s is in the state %s, want %s", number, got.State, want)
	}
}

// actionMeter counts, across pages, the print dialogues, the clicks, and the keys that type no character.
const actionMeter = `
const countOne = (name) => (sessionStorage[name] = Number(sessionStorage[name] ?? 0) + 1);
window.print = () => countOne("prints");
addEventListener("mousedown", () => countOne("actions"), true);
addEventListener("keydown", (e) => /^(Enter|Tab|Arrow.*)$/.test(e.key) && countOne("actions"), true);
`

// browseMetered returns a browser of the clerk whose pages run actionMeter, and the address to which a sign-in leads.
func (c busyCounter) browseMetered() (*browsertest.Browser, string) {
	b := browsertest.Start(c.t)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, ".js") {
			w.Header().Set("Content-Type", "text/javascript")
			_, _ = io.WriteString(w, actionMeter+c.get("", r.URL.Path).Body.String())
			return
		}
		c.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "em")))
	}))
	c.t.Cleanup(s.Close)
	return b, s.URL + "/?signed-in"
}

func TestCommonCounterTasksTakeFixedNumberOfClicksAndInputsInBothLanguages(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
		t.Run(string(lang), func(t *testing.T) {
			c := newBusyCounter(t)
			b, home := c.browseMetered()
			word := func(vi, en string) string { return map[i18n.Lang]string{i18n.VI: vi, i18n.EN: en}[lang] }
			job := func(name, want string, do func()) {
				b.Open(home + "&lang=" + string(lang))
				b.Eval("sessionStorage.clear()")
				do()
				if got := b.Eval("sessionStorage.actions"); got != want {
					t.Errorf("%s takes %s actions, want %s", name, got, want)
				}
			}
			write := func(text string) {
				b.Eval("new Promise(requestAnimationFrame)") // a page sets its focus when it is first drawn
				b.Press(text)
			}
			find := func(text string) {
				write(text)
				b.Press("Enter")
			}
			job("receiving an application", "4", func() {
				b.Submit(word("Cấp giấy xác nhận tình trạng hôn nhân", "Certificate of marital status"))
				write("Mai Thi Hoa")
				b.Click(word("Kết hôn", "Marriage"))
				b.Click(word("Tờ khai", "Declaration"))
				b.Expect(word("Hẹn trả 17:00 thứ sáu 04/12", "Result due 17:00 Friday 4 Dec"))
				b.Inspect("counter-" + string(lang))
				b.Submit(word("Tiếp nhận, in", "Receive and print"))
				b.Expect("Mai Thi Hoa", "17 giờ 00, thứ sáu ngày 04/12/2026")
				if got := b.Eval("sessionStorage.prints"); got != "1" {
					t.Errorf("the receipt opened %s print dialogues", got)
				}
			})
			job("telling where a case is", "1", func() {
				find("le thu ha")
				b.Expect("Lê Thu Hà", word("Ký giấy xác nhận", "Sign the certificate"), word("Lãnh đạo", "Leader"))
			})
			job("handing over a result", "2", func() {
				find(c.ready)
				b.Submit(word("Trả kết quả", "Hand over"))
				c.expectState(c.ready, "issued")
			})
			job("recording a supplement", "3", func() {
				find("duc tuan")
				b.Inspect("counter-supplement-" + string(lang))
				b.Click(word("Giấy xác nhận đã cấp", "The earlier certificate"))
				b.Submit(word("Xác nhận", "Confirm"))
				b.Expect(word("In giấy hẹn", "Print the receipt"))
				c.expectState(c.lacking, "check")
			})
			job("accepting an online application", "1", func() {
				b.Submit(word("Tiếp nhận", "Accept"))
				c.expectState(c.online, "check")
			})
		})
	}
}

func TestCounterWorksByKeyboardWithoutScripts(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	c := newBusyCounter(t)
	b, home := c.browseMetered()
	b.Scripts(false)
	press := func(control, key string) {
		b.TabTo(control)
		b.Press(key)
	}
	b.Open(home)
	press("Tìm thủ tục", "tinh trang hon nhan")
	b.Press("Enter")
	press("Họ tên", "Mai Thi Hoa")
	press("Kết hôn", "Space")
	press("Tờ khai", "Space")
	press("Tính lại ngày hẹn", "Enter")
	b.Inspect("counter-plain")
	press("Tiếp nhận, in", "Enter")
	b.Expect("Mai Thi Hoa", "17 giờ 00, thứ sáu ngày 04/12/2026")
	press("Sửa sai sót", "Enter")
	b.Expect("Họ tên người yêu cầu")

	b.Open(home)
	press("Đã bổ sung", "Enter")
	press("Giấy xác nhận đã cấp", "Space")
	press("Xác nhận", "Enter")
	c.expectState(c.lacking, "check")
}

// The due date follows an answer that changes the time limit. An update of the inbox, or another page of it, leaves the
// form alone.
func TestReceptionFormUpdatesDueDateLiveAndKeepsInputWhenInboxRefreshes(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	c := newBusyCounter(t)
	b, home := c.browseMetered()
	await := func(text string) {
		b.Eval(fmt.Sprintf(`new Promise((done) => setInterval(() => document.body.innerText.includes(%q) && done(), 20))`, text))
	}
	b.Open(strings.Replace(home, "?signed-in", "reception?procedure=civil-status-correction", 1))
	b.Expect("Chưa tính được ngày hẹn trả")
	b.Click("Bổ sung")
	await("thứ ba 01/12")

	b.Upload("", writePage(t, "scan.pdf", "%PDF-1.7"))
	b.Type("Họ tên", "Mai Thi")
	for i := range 5 {
		now, err := c.Now(t.Context())
		c.check(err)
		c.check(c.Advance(t.Context(), now.Add(time.Minute)))
		c.fileMaritalStatus("em", fmt.Sprint("Owner ", i), "em accept", "nga submit", "anh sign", "kim stamped")
	}
	expect := func(expression, want string) {
		t.Helper()
		if got := b.Eval(expression); got != want {
			t.Errorf("%s is %q, want %q", expression, got, want)
		}
	}

	b.Eval(`document.dispatchEvent(new Event("visibilitychange"))`)
	await("Chờ trả kết quả 6")
	expect(`document.querySelector("#results .row-case a").textContent`, "Trần Quang Tâm")
	b.Press(" Hoa")
	expect("document.activeElement.value", "Mai Thi Hoa")

	b.Type("Số tiền đã thu", "15")
	c.fileMaritalStatus("em", "Owner 5", "em accept", "nga submit", "anh sign", "kim stamped")
	b.Eval(`document.dispatchEvent(new Event("visibilitychange"))`)
	await("Chờ trả kết quả 7")
	b.Press("000")
	expect("document.activeElement.value", "15000")
	expect(`document.activeElement.closest("li").querySelector("a").textContent`, "Trần Quang Tâm")

	b.Click("và 2")
	await("Owner 5")
	expect(`document.querySelector("[name='value.kind']:checked").value`, "addition")
	expect(`document.querySelector("[type=file]").files[0].name`, "scan.pdf")
}

// The two procedures have different fields for the applicant's name.
func TestReceptionFormKeepsTypedNameAndPhoneWhenProcedureIsSwitched(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	b, address := newBusyCounter(t).browse(new("em"))
	expectTyped := func(nameField, name, phone string) {
		t.Helper()
		for field, want := range map[string]string{nameField: name, "phone": phone} {
			if got := b.Eval(`document.querySelector("[name='value.` + field + `']").value`); got != want {
				t.Errorf("%s has %q, want %q", field, got, want)
			}
		}
	}

	b.Open(address + "/reception?procedure=house-construction-permit&lang=en")
	b.Type("Owner", "Mai Thị Hoa")
	b.Type("Telephone", "0900 000 713")
	b.Submit("Certificate of marital status")
	expectTyped("requester", "Mai Thị Hoa", "0900 000 713")

	b.Type("Telephone", "0900 000 714")
	b.Submit("All procedures")
	b.Submit("Construction permit")
	expectTyped("owner_name", "Mai Thị Hoa", "0900 000 714")

	b.Type("Find a procedure", "marital status")
	b.Submit("Find")
	expectTyped("requester", "Mai Thị Hoa", "0900 000 714")

	b.Submit("Counter") // for the next applicant
	expectTyped("requester", "", "")
}

func TestRecordingSupplementWithDocumentsStillMissingIsHeldBack(t *testing.T) {
	c := newBusyCounter(t)
	var warned response
	for _, page := range []string{"/cases/" + c.lacking + "?do=supplied", "/reception?q=" + c.lacking} {
		warned = c.press("em", c.get("em", page), c.lacking, "supplied", nil)
		c.expect(warned, http.StatusUnprocessableEntity, "chưa được đánh dấu hay đính kèm: Giấy xác nhận đã cấp", "rút lại yêu cầu")
		c.expectState(c.lacking, "supplement")
	}
	done := c.press("em", warned, c.lacking, "supplied", url.Values{"paper.old_certificate": {"on"}})
	c.expectState(c.lacking, "check")
	c.expect(done, http.StatusOK, "Quầy một cửa", "Đã ghi “Đã bổ sung”")
}

func TestSignInRedirectsOnlyReceptionClerksToCounterPage(t *testing.T) {
	act := newEmptyWard(t)
	for officer, want := range map[string]string{"em": "/reception", "nga": "/", "anh": "/"} {
		if got := act.get(officer, "/?signed-in").Header().Get("Location"); got != want {
			t.Errorf("%s lands on %q, want %q", officer, got, want)
		}
	}
}

func TestCounterPageShowsCaseCountPerTabAndListsProcedureUsedInLast30DaysFirst(t *testing.T) {
	c := newBusyCounter(t)
	home := c.get("em", "/reception?tab=unknown")
	c.expect(home, http.StatusOK, "Cần làm 1", "Chờ trả kết quả 1", "Chờ bổ sung 1", "Nộp trực tuyến ngày 01/12", `value="desk" checked`)
	results := c.get("em", "/reception?tab=results&from=99")
	c.expect(results, http.StatusOK, `href="tel:0900000712"`)
	empty := c.post("em", "/cases/"+c.ready, url.Values{"do": {"note"}, "etag": {c.etag(c.ready)}, "from": {"/reception"}})
	c.expect(empty, http.StatusUnprocessableEntity, "Quầy một cửa", `name="value.reason"`)
	called := c.press("em", empty, c.ready, "note", url.Values{"value.reason": {"Hẹn chiều nay"}})
	c.expect(called, http.StatusOK, "Chờ trả kết quả 1", "Hẹn chiều nay")
	c.expect(c.get("em", "/reception?q=giay+phep+ruou"), http.StatusOK, `name="procedure" value="alcohol-retail-licence"`)
	c.expect(c.get("em", "/reception?q=zzz"), http.StatusOK, "Không có thủ tục hay hồ sơ nào")

	button := regexp.MustCompile(`class="act quiet" href="/reception\?procedure=([a-z-]+)`)
	for days, wantFirst := range map[int]bool{29: true, 31: false} {
		act := newBusyCounter(t)
		now, err := act.Now(t.Context())
		act.check(err)
		act.check(act.Advance(t.Context(), now.AddDate(0, 0, days)))
		buttons := button.FindAllStringSubmatch(act.get("em", "/reception").text, -1)
		if len(buttons) != 4 || (buttons[0][1] == "marital-status-certificate") != wantFirst {
			t.Errorf("after %d days the buttons are %v", days, buttons)
		}
	}
}

func TestCertifiedCopyCaseIsCompletedInSevenClicks(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	act := newEmptyWard(t)
	act.fileCopy("desk", "") // so that the procedure is among the most used
	officer := "em"
	b, site := act.browse(&officer)
	arrive := func(next string) {
		officer = next
		b.Open(site + "/?signed-in&lang=en")
	}
	click := func(press func(string), name string) {
		b.Eval(`onmousedown = () => { sessionStorage.clicks = Number(sessionStorage.clicks ?? 0) + 1 }`)
		press(name)
	}

	arrive("em")
	click(b.Submit, "Certification of copies")
	b.Eval("new Promise(requestAnimationFrame)") // a page sets its focus when it is first drawn
	b.Press("Mai Thi Hoa")
	b.TabTo("Number of copies")
	b.Press("3")
	click(b.Click, "Tick all required")
	b.Inspect("copy-reception")
	click(b.Submit, "Receive and print")
	b.Expect("2.000 đồng/trang")
	b.Inspect("copy-receipt")
	if sheets := b.Print("copy-receipt"); sheets != 1 {
		t.Errorf("the receipt takes %d sheets", sheets)
	}
	click(b.Submit, "Submit for signature")
	arrive("anh")
	click(b.Submit, "Sign")
	arrive("kim")
	click(b.Submit, "Stamped")

	arrive("em")
	b.Expect("Hand over at the desk", "2,000 VND a page")
	b.Inspect("copy-hand-over")
	b.TabTo("Amount paid")
	b.Press("6000")
	click(b.Submit, "Hand over")
	if got := b.Eval("sessionStorage.clicks"); got != "7" {
		t.Errorf("it took %s clicks, want 7", got)
	}

	b.Open(site + "/register")
	b.Expect("Đã trả kết quả", "đã thu trong kỳ: 6.000 đồng")
	b.Inspect("copy-register")
}
