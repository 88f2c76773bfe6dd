package pagetest

import (
	"context"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
)

// bilingualShort and bilingualLong have two languages in every text that the editor has a cell for.
const (
	bilingualShort = `language: 1
procedure: stall
version: 1
title: Cấp phép quầy | Stall permit
legal:
  basis:
    - Luật Chợ # article 3
    - Nghị định 1
follows: one-stop-3
fee: 8.000 đồng/m2 | 8,000 VND per m2
within: 5 working days
roles: {cashier: Thu ngân | Till clerk, tax: Cơ quan thuế | Tax office}
classes: {island: Xã đảo | Islands}
documents:
  plan: Sơ đồ | Layout plan
  photo: {title: Ảnh quầy | Stall photo}
data:
  applicant_name: {type: string, personal: true, max: 80, title: Họ tên | Full name}
  area: {type: integer, title: Diện tích | Floor area}
  fee_due: {type: money, title: Số tiền | Amount due, computed: data.area * 8000}
steps:
  check: {owner: cashier, within: 1 working day, duty: Kiểm tra quầy | Inspect the stall}
  ask: {at: tax, pauses: true, within: Tùy nơi nhận | Up to them, duty: Cho ý kiến | Give an opinion}
  sign: {owner: signer, within: 1 working day, duty: Ký phép | Sign the permit, decides: true, not_by: check}
`
	bilingualLong = `language: 1
procedure: stall
version: 1
title: Cấp phép quầy | Stall permit
legal: {basis: [Act], decision: Quyết định A | Decision A}
fee: 8.000 đồng/m2 | 8,000 VND per m2
roles: {desk: Desk}
data:
  area: {type: integer, title: Area}
  fee_due: {type: money, title: Fee, computed: data.area * 8000}
open: {title: Receive, by: desk, needs: [area], to: check}
states:
  check: {national_status: 4, owner: desk, duty: Check, waits_for: applicant, within: Tùy nơi nhận | Up to them, transitions: {end: {title: End, to: done}, supply: {title: Supply, by: applicant, to: done}}}
  done: {national_status: 10, title: Done, outcome: done}
`
)

// cellsIn opens text in the editor's table or form in a language, and returns what a browser would send.
func (act *fixture) cellsIn(lang, text string) url.Values {
	return sent(act.editIn(lang, "/editor/check", url.Values{"text": {text}, "show": {"table"}}), "text")
}

// editIn posts a form from a browser that asks for the given language.
func (act *fixture) editIn(lang, address string, form url.Values) response {
	ctx := context.WithValue(act.t.Context(), userKey{}, "an")
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, address, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.AddCookie(&http.Cookie{Name: "lang", Value: lang})
	w := httptest.NewRecorder()
	act.ServeHTTP(w, r)
	return response{w, html.UnescapeString(w.Body.String())}
}

// retype changes the cell that shows old.
func (act *fixture) retype(form url.Values, old, typed string) {
	act.t.Helper()
	for _, values := range form {
		for i := range values {
			if values[i] == old {
				values[i] = typed
				return
			}
		}
	}
	act.t.Fatalf("no cell shows %q: %v", old, form)
}

func TestEditorChangesOnlyTheLanguageThatItShows(t *testing.T) {
	act := newFixture(t)
	for file, texts := range map[string][]string{
		bilingualShort: {
			"Cấp phép quầy | Stall permit", "8.000 đồng/m2 | 8,000 VND per m2", "Thu ngân | Till clerk", "Cơ quan thuế | Tax office",
			"Xã đảo | Islands", "Sơ đồ | Layout plan", "Ảnh quầy | Stall photo", "Diện tích | Floor area",
			"Kiểm tra quầy | Inspect the stall", "Tùy nơi nhận | Up to them",
		},
		bilingualLong: {"8.000 đồng/m2 | 8,000 VND per m2", "Quyết định A | Decision A", "Tùy nơi nhận | Up to them"},
	} {
		for _, text := range texts {
			vi, en, _ := strings.Cut(text, " | ")
			for _, edit := range []struct{ lang, shown, typed, want string }{
				{"vi", vi, vi + " mới", vi + " mới | " + en},
				{"en", en, en + " anew", vi + " | " + en + " anew"},
				{"en", en, "Khác | Other", "Khác | Other"},
			} {
				form := act.cellsIn(edit.lang, file)
				act.retype(form, edit.shown, edit.typed)
				// Another tab may have switched the language since.
				for _, lang := range []string{"vi", "en"} {
					saved := act.editIn(lang, "/editor/file", form).Body.String()
					if !strings.Contains(saved, edit.want) || !strings.Contains(saved, "computed:") {
						t.Errorf("after typing %q in %s, the file lacks %q or its formula:\n%s", edit.typed, edit.lang, edit.want, saved)
					}
				}
			}
		}
	}
}

func TestEditorKeepsNoTranslationOfWhatWasReplaced(t *testing.T) {
	act := newFixture(t)
	for _, edit := range []struct{ shown, typed, gone string }{
		{"Up to them", "2 working days", "Tùy nơi nhận"},
		{"8,000 VND per m2", "9,000", "đồng/m2"},
		{"Tax office", "Treasury", "Cơ quan thuế"},
	} {
		form := act.cellsIn("en", bilingualShort)
		act.retype(form, edit.shown, edit.typed)
		if saved := act.editIn("en", "/editor/file", form).Body.String(); strings.Contains(saved, edit.gone) {
			t.Errorf("after typing %q, the file still has %q:\n%s", edit.typed, edit.gone, saved)
		}
	}

	form := sent(act.get("an", "/editor"), "text")
	form.Set("cell.title", "Cấp phép quầy")
	title := source.Read(act.post("an", "/editor/file", form).Body.Bytes()).Definition.Title
	if title.EN != "Cấp phép quầy" {
		t.Errorf("a new procedure has the title %q, want nothing of the template's", title)
	}
}

func TestEditorKeepsCommentsAndNamesTheRulesThatAnEditRemoves(t *testing.T) {
	act := newFixture(t)
	form := act.cellsIn("en", bilingualShort)
	form.Set("cell.basis", "Luật Chợ\r\nNghị định 2")
	form.Set("cell.remove", "0")
	form["cell.data.type"][0] = "date"

	page := act.editIn("en", "/editor/check", form)
	page = act.editIn("en", "/editor/check", sent(page, "text"))
	act.expect(page, http.StatusOK, "# article 3",
		"<p>Sign the permit: the rule on who must not do this step", "<p>Full name: its maximum")
}

func TestEditorAsksAboutFormulaAndOtherLanguageOfFeeBeforePublishing(t *testing.T) {
	for name, file := range map[string]string{"table": bilingualShort, "form": bilingualLong} {
		t.Run(name, func(t *testing.T) {
			act := newStandardProvince(t, 1)
			user := jurist
			b, site := act.browse(&user)
			b.Scripts(false)
			editor := act.post(jurist, "/editor", url.Values{"text": {file}, "show": {"table"}}).Header().Get("Location")
			expectFormula := func(want string) {
				t.Helper()
				if got := b.Eval(`document.querySelector("[name=text]").value.includes("computed:")`); got != want {
					t.Errorf("the file has its formula: %s, want %s", got, want)
				}
			}

			b.Open(site + editor + "&lang=en")
			b.Type("Fee", "8,000 VND per m²")
			b.Submit("Publish")
			b.Expect("Nothing is published yet", "Is its formula still right?")
			b.Submit("Keep the formula")
			expectFormula("true")

			b.Type("Fee", "9,000 VND per m²")
			b.Submit("Check")
			b.Submit("Publish")
			b.Expect("Is its formula still right?", "different amounts", "8.000 đồng/m2")
			b.Inspect("fee-questions-en-" + name)
			b.Submit("Remove the formula")
			expectFormula("false")
			b.Open(b.Eval("location.href") + "&lang=vi")
			b.Inspect("fee-questions-vi-" + name)
			b.Open(b.Eval("location.href") + "&lang=en")
			b.Submit("Publish")
			b.Expect("Nothing is published yet")

			b.Type("The fee in Vietnamese", "9.000 đồng/m²")
			b.Submit("Publish")
			b.Submit("Publish to every district")
			b.Expect("in force")
			published, err := act.Operator().Procedure(t.Context(), "stall", 1)
			act.check(err)
			if got, want := published.Fee.String(), "9.000 đồng/m² | 9,000 VND per m²"; got != want {
				t.Errorf("the published fee is %q, want %q", got, want)
			}
		})
	}
}
