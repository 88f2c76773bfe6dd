package pagetest

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/motcua/motcua/engine"
)

func TestHeadErasesOneNoteFromTheHistory(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	for _, text := range []string{"Đã gọi điện", "Bà Lan nợ thuế"} {
		note := engine.Command{Event: engine.Note, Actor: "an", Input: map[string]any{engine.KeyReason: text}}
		_, err := p.in("xa-a").Do(t.Context(), number, note)
		p.check(err)
	}
	address := "/cases/" + number

	p.expectNone(p.get("binh", address+"?history"), "do=erase")
	p.expectNone(p.get("binh", address+"?do=erase&value.field=3"), `name="value.field"`)
	p.expect(p.get("an", address+"?history"), http.StatusOK, "?do=erase&", "value.field=3")
	p.expect(p.get("an", address+"?do=erase&value.field=3"), http.StatusOK, `name="value.field"`, "“Bà Lan nợ thuế”")

	form := url.Values{"do": {"erase"}, "etag": {p.etag(number)}, "value.field": {"3"}, "value.reason": {"Ghi nhầm"}}
	p.expect(p.submit("an", address, form), http.StatusOK)
	history := p.get("an", address+"?history")
	p.expect(history, http.StatusOK, "Đã gọi điện", "Ghi nhầm", "value.field=2")
	p.expectNone(history, "Bà Lan", "value.field=3", "value.field=4")
}
