package pagetest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
)

const letter = `language: 1
procedure: letter
version: 1
title: Thư | Letter
legal: {basis: [Luật]}
roles: {one_stop: Một cửa | Desk}
open: {title: Nộp | File, by: one_stop, to: work}
states:
  work: {owner: one_stop, duty: Ký | Sign, within: 3 working days, transitions: {sign: {title: Ký | Sign, to: done}}}
  done: {title: Xong | Done, outcome: done}
`

func TestProvinceDayOffPreviewListsAffectedCasesOfWards(t *testing.T) {
	const wards = 12
	b, p := browsertest.Start(t), newStandardProvince(t, wards)
	files := []source.File{{Name: "letter.yaml", Text: []byte(letter)}}
	_, err := admin.For(p.Operator()).Adopt(t.Context(), admin.Adoption{Files: files})
	p.check(err)
	for i := 1; i <= wards; i++ {
		clerk := p.As(view.Identity{District: fmt.Sprint("xa-", i), Officer: "an"})
		_, err := clerk.OpenCase(t.Context(), engine.Opening{Procedure: "letter"})
		p.check(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, jurist)))
	}))
	t.Cleanup(server.Close)

	for _, c := range []struct{ lang, date, preview, confirm, places, cases, recorded string }{
		{"en", "2026-11-17", "Preview", "Confirm", "14 districts (", "12 open cases affected", "is recorded"},
		{"vi", "2026-11-18", "Xem trước", "Xác nhận", "14 địa phương (", "12 hồ sơ", "Đã ghi"},
	} {
		b.Open(server.URL + "/admin/closure?lang=" + c.lang)
		b.Eval(fmt.Sprintf(`document.querySelector("[name=date]").value = %q`, c.date))
		b.Eval(`document.querySelector("[name=reason]").value = "Mất điện"`)
		b.Submit(c.preview)
		b.Expect(c.places, c.cases, "Mất điện", "Xã 2: 1")
		b.Inspect("effect-preview-" + c.lang)

		b.Submit(c.confirm)
		b.Expect(c.recorded, c.places, c.cases, "Mất điện", "Xã 2: 1")
		b.Inspect("effect-result-" + c.lang)
	}
}

func TestDistrictConfigFormRejectsProcedureFileAndSaysWhatItIs(t *testing.T) {
	p := newStandardProvince(t, 1)
	p.expect(p.post(jurist, "/admin/file", url.Values{"text": {letter}}), http.StatusUnprocessableEntity, "là tệp thủ tục")
}
