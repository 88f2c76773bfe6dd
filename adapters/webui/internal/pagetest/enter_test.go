package pagetest

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/view"
)

func TestCounterRecordsNothingWhileWrittenReasonContradictsButton(t *testing.T) {
	complete := url.Values{
		"procedure": {"household-business"}, "value.owner_name": {"Au Van Loi"}, "value.business_name": {"Quan Loi"},
		"number.capital": {"1000000"}, "paper.application": {"on"},
	}
	const reason = "The shop is in another ward"
	for name, more := range map[string]url.Values{
		"Enter after a refusal":          {"decline_reason": {reason}},
		"checking later after a refusal": {"decline_reason": {reason}, "later": {"1"}},
		"a request after a refusal":      {"decline_reason": {reason}, "ask_for_missing": {"1"}},
		"Enter after a request":          {"missing_reason": {reason}},
	} {
		t.Run(name, func(t *testing.T) {
			act := newEmptyWard(t)
			form := maps.Clone(complete)
			maps.Copy(form, more)
			act.expect(act.post("gam", "/reception", form), http.StatusUnprocessableEntity, "xóa lý do đó", reason, "Quan Loi")

			listed, err := act.in("phuong-hoan-kiem").Cases(t.Context(), view.Query{})
			act.check(err)
			if len(listed.Cases) > 0 {
				t.Error("a case was opened")
			}
		})
	}
}

func TestEnterAfterWritingRefusalAsksWithoutScripts(t *testing.T) {
	user := "gam"
	b, site := newEmptyWard(t).browse(&user)
	b.Scripts(false)
	for _, x := range []struct{ lang, decline, reason, button string }{
		{"en", "Decline to receive", "Reason to print on the refusal", "Decline and print"},
		{"vi", "Không tiếp nhận hồ sơ", "Lý do in trên phiếu từ chối", "Không tiếp nhận và in"},
	} {
		b.Open(site + "/reception?procedure=household-business&lang=" + x.lang)
		b.Eval(`document.querySelectorAll(".opening input[type=text][required]").forEach((e) => (e.value = e.name.startsWith("number") ? "1000000" : "Loi ` + x.lang + `"))`)
		b.Eval(`document.getElementsByName("paper.application")[0].checked = true`)
		b.Click(x.decline)
		b.Type(x.reason, "The shop is in another ward")
		b.Eval(`document.getElementsByName("value.owner_name")[0].focus()`)
		b.Press("Enter")
		b.Press("Enter")
		b.Inspect("counter-decline-" + x.lang)

		b.Submit(x.button)
		b.Expect("The shop is in another ward")
		if path := b.Eval("location.pathname"); !strings.HasSuffix(path, "/"+string(view.SlipRefusal)) {
			t.Errorf("declining leads to %s, want the refusal", path)
		}
	}
}

func TestEnterChoosesNoneOfSeveralBulkActions(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Trần Thị Nở")
	user := "an"
	b, site := act.browse(&user)
	b.Scripts(false)
	b.Open(site + "/?lang=en")
	b.Click("Select")
	b.Submit("Continue")

	before := act.etag(number)
	b.Eval(`document.getElementsByName("case")[0].focus()`)
	b.Press("Enter")
	b.Expect("Nothing is recorded until you confirm")
	b.Inspect("bulk-choice")
	if act.etag(number) != before {
		t.Error("Enter recorded an action")
	}
}
