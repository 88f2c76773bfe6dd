package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine/view"
)

func TestReceivingIncompleteApplicationOpensCaseAndPrintsRequestForMissingDocuments(t *testing.T) {
	c := busyCounter{fixture: newEmptyWard(t)}
	form := url.Values{
		"procedure": {"house-construction-permit"}, "id": {"visit"}, "ask_for_missing": {"1"},
		"value.owner_name": {"Mai Thị Hoa"}, "number.floors": {"3"}, "missing_reason": {"Quên mang theo"},
		"paper.application": {"on"}, "paper.land_title": {"on"}, "paper.drawings": {"on"},
	}
	c.expect(c.post("em", "/reception", form), http.StatusUnprocessableEntity, "không có gì để yêu cầu", ">Quên mang theo</textarea>")

	// The optional undertaking is not asked for, although it is unticked too.
	form.Del("paper.land_title")
	form.Del("paper.drawings")

	// The form has a single reason, which cannot explain both a request for a supplement and an earlier time of
	// receipt.
	form.Set("received", "2026-01-05T09:00")
	c.expect(c.post("em", "/reception", form), http.StatusUnprocessableEntity, "hãy xóa ô đó và yêu cầu bổ sung")
	form.Del("received")

	request := c.submit("em", "/reception", form)
	c.expect(request, http.StatusOK, "Giấy tờ chứng minh quyền sử dụng đất", "Bản vẽ thiết kế xây dựng", "Quên mang theo", `data-print="now"`)
	c.expectNone(request, "Đơn đề nghị cấp giấy phép", "cam kết")

	// A double click records the visit once.
	form.Set("follows", "none")
	c.submit("em", "/reception", form)
	listed, err := c.in("phuong-hoan-kiem").Cases(t.Context(), view.Query{})
	c.check(err)
	if len(listed.Cases) != 1 {
		t.Fatalf("%d cases were opened", len(listed.Cases))
	}
	c.expect(c.get("em", "/reception?q="+listed.Cases[0].Number), http.StatusOK, "Đã bổ sung")
}

func TestReceptionFormOffersToRequestMissingDocumentsOnlyWhileRequiredOneIsUnticked(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	c := busyCounter{fixture: newEmptyWard(t)}
	b, home := c.browseMetered()
	const ask = "Ask for what is missing"
	isOffered := func() bool { return strings.Contains(b.Eval("document.body.innerText"), ask) }

	b.Open(strings.Replace(home, "?signed-in", "reception?procedure=house-construction-permit&lang=en", 1))
	b.Type("Owner", "Mai Thị Hoa")
	b.Eval(`document.querySelector("[name$='.floors']").value = "3"`)
	b.Click("Application")
	b.Click("Proof of the right to use the land")
	b.Click("Construction drawings")
	if isOffered() {
		t.Error("it is offered although nothing is missing")
	}

	b.Click("Construction drawings")
	b.Inspect("counter-missing")
	b.Submit(ask)
	b.Expect("Bản vẽ thiết kế xây dựng", "Next person")
	b.Inspect("counter-request")
	if got := b.Eval("sessionStorage.prints"); got != "1" {
		t.Errorf("the print dialogue opened %s times", got)
	}
}
