package pagetest

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

func TestDeskHandsOverSignedDecisionWhoseStampIsNotRecorded(t *testing.T) {
	act := newEmptyWard(t)
	ward := act.in("phuong-hoan-kiem")
	granted, refused, unsigned := act.fileCopy("desk", ""), act.fileCopy("desk", ""), act.fileCopy("desk", "")
	do := func(number, officer, event string, input map[string]any) {
		_, err := ward.Do(t.Context(), number, engine.Command{Actor: officer, Event: event, Input: input})
		act.check(err)
	}
	act.signCopy(granted)
	do(granted, "kim", engine.Claim, nil)
	do(refused, "em", "propose_refusal", map[string]any{"reason": "Bị tẩy xóa", "refusal_record": engine.OnPaper})
	do(refused, "anh", "sign_refusal", nil)
	do(unsigned, "em", "submit", nil)

	for officer, want := range map[string][]string{"diep": {granted, refused}, "quynh": nil} {
		list, err := ward.Cases(t.Context(), view.Query{Mine: officer, Order: view.ByOpening})
		act.check(err)
		var got []string
		for _, c := range list.Cases {
			got = append(got, c.Number)
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("the worklist of %s is %q, want %q", officer, got, want)
		}
	}
	act.expect(act.get("kim", "/"), http.StatusOK, `value="stamped"`, `value="seal_refusal"`)

	page := act.get("diep", "/reception")
	act.expect(page, http.StatusOK, "Chờ trả kết quả 2", "Đã ký, chưa ghi nhận đóng dấu", "Trả tại quầy")
	act.expectNone(page, unsigned)
	page = act.press("diep", page, granted, "stamp_and_give", url.Values{"number.fee_paid": {"2.000"}})
	act.press("diep", page, refused, "seal_and_give", url.Values{"value.reason": {"Bị tẩy xóa"}})

	for number, want := range map[string]view.Outcome{granted: view.OutcomeDone, refused: view.OutcomeRefused} {
		c, err := ward.Case(t.Context(), number)
		act.check(err)
		if c.Outcome != want || c.HandedOver == nil {
			t.Errorf("%s has the outcome %q and was handed over at %v, want %q and a time", number, c.Outcome, c.HandedOver, want)
		}
	}
	act.expect(act.get("diep", "/cases/"+refused+"/refusal"), http.StatusOK, "Bị tẩy xóa", "Nguyễn Đức Anh")
}

// signedCopyForm is the counter's form for a certified copy, with the given inputs about its signature.
func signedCopyForm(id string, signature ...string) url.Values {
	form := url.Values{
		"procedure": {"certified-copy"}, "id": {id}, "value.requester": {"Khách " + id}, "number.copies": {"1"},
		"paper.original": {"on"}, "paper.copy": {"on"},
	}
	for pair := range slices.Chunk(signature, 2) {
		form.Set("signature."+pair[0], pair[1])
	}
	return form
}

// paidCopyForm is the counter's form for a certified copy that is signed and paid for at once.
func paidCopyForm(id, fee string) url.Values {
	form := signedCopyForm(id, "value.signed_by", "Nguyễn Đức Anh")
	form.Set("payment.fee_paid", fee)
	return form
}

func TestCounterLosesNoInputIfSignatureCannotBeRecorded(t *testing.T) {
	act := newEmptyWard(t)
	count := func(q view.Query) int {
		list, err := act.in("phuong-hoan-kiem").Cases(t.Context(), q)
		act.check(err)
		return len(list.Cases)
	}

	unsigned := signedCopyForm("a", "value.result_number", "4/SCT")
	unsigned.Set("payment.fee_paid", "4.000")
	page := act.post("em", "/reception", unsigned)
	act.expect(page, http.StatusUnprocessableEntity, "người đã ký", `value="4.000"`, `value="Khách a"`)
	if n := count(view.Query{}); n != 0 {
		t.Errorf("a number without a signer opened %d cases", n)
	}

	signature := []string{"value.signed_by", "Trần Xuân Bách", "value.result_number", "7/SCT"}
	for range 2 { // a double click
		act.expect(act.post("em", "/reception", signedCopyForm("b", signature...)), http.StatusSeeOther)
	}
	page = act.post("em", "/reception", signedCopyForm("c", signature...))
	act.expect(page, http.StatusUnprocessableEntity,
		"7/SCT”", `value="Khách c"`, `value="Trần Xuân Bách"`, `value="7/SCT"`, `name="signature.value.reason"`)
	if n := count(view.Query{}); n != 1 {
		t.Errorf("there are %d cases, want none for the number that is taken", n)
	}

	shared := signedCopyForm("c", append(signature, "value.reason", "Một quyết định cho hai hồ sơ")...)
	act.expect(act.post("em", "/reception", shared), http.StatusSeeOther)
	if ended, open := count(view.Query{Ended: true}), count(view.Query{Open: true}); ended != 2 || open != 0 {
		t.Errorf("%d cases have ended and %d are open, want both ended", ended, open)
	}
}

func TestOneOfficerCertifiesTenCopiesInARowWithOneFormEach(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	c := busyCounter{fixture: newEmptyWard(t)}
	b, home := c.browseMetered()
	b.Open(home + "&lang=vi")

	for i, name := range []string{"An", "Bình", "Chi", "Dũng", "Giang", "Hà", "Khoa", "Lan", "Minh", "Nam"} {
		b.Eval("sessionStorage.clear()")
		if i == 0 { // the procedure has no button until it has been used
			b.Type("Tìm thủ tục", "sao y")
			b.Submit("Tìm")
		} else {
			b.Submit("Chứng thực bản sao")
		}
		b.Type("Họ tên người yêu cầu", "Lê Văn "+name)
		b.Type("Số bản sao", strconv.Itoa(i+1))
		b.Click("Chọn đủ giấy tờ bắt buộc")
		b.Type("Người đã ký chứng thực", "Trần Xuân Bách")
		b.Type("Số phí thu lần này", fmt.Sprintf("%d.000", 2*(i+1)))
		if i == 0 {
			b.Inspect("counter-signed")
		}
		b.Submit("Tiếp nhận và trả kết quả")
		b.Expect("Đã ghi “Ghi nhận đã ký trên giấy", "Lê Văn "+name)
		if got := b.Eval("sessionStorage.actions"); got != "3" {
			t.Errorf("copy %d takes %s clicks, want 3", i+1, got)
		}
	}
	b.Submit("In giấy hẹn")
	b.Expect("Lê Văn Nam", "Phạm Thị Em")
	c.expect(c.get("em", "/register?on=2026-12"), http.StatusOK, "<b>110.000 đồng</b>") // 2,000 × (1 + … + 10)

	ward := c.in("phuong-hoan-kiem")
	onTime, err := ward.Cases(t.Context(), view.Query{Ended: true, Report: view.ReportFilter{OnTimeIn: "2026-12"}})
	c.check(err)
	if len(onTime.Cases) != 10 {
		t.Fatalf("%d copies have ended on time, want 10", len(onTime.Cases))
	}
	last, err := ward.Case(t.Context(), onTime.Cases[9].Number)
	c.check(err)
	for _, entry := range last.History {
		if entry.Actor != "em" {
			t.Errorf("the history says that %s made %s", entry.Actor, entry.Event)
		}
	}
}
