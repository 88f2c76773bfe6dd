package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// permitWithDraft takes the drawing at the desk, and has a document that the office writes itself.
var permitWithDraft = strings.NewReplacer(
	"documents: {", "documents: {draft: Dự thảo | Draft, ", "needs: [owner],", `needs: [owner, "drawing?"], issues: receipt,`,
	"needs: [floors]", `needs: [floors, "draft?"]`, "needs: [reason, lacks],", "needs: [reason, lacks], issues: supplement_request,",
).Replace(permit)

// Supplying the document must not require any other document again.
func TestClerkCanRequestUnlistedDocumentsByNameAndRecordThemAsSupplied(t *testing.T) {
	p := newFixtureWith(t, permitWithDraft)
	p.expect(p.get("an", "/reception?procedure=permit"), http.StatusOK, `name="document.drawing" type="file" multiple`, `name="paper.drawing"`)
	opened, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an",
		Input: map[string]any{"owner": "Đỗ Minh", "drawing": engine.OnPaper},
	}})
	p.check(err)
	at := "/cases/" + opened.Number
	form := p.get("an", at+"?do=ask")
	p.expect(form, http.StatusOK, `name="lacks" value="drawing"`, `name="lacks.items"`)
	if strings.Contains(form.text, `value="draft"`) {
		t.Error("the request offers the office's own draft")
	}
	p.press("an", form, opened.Number, "ask", url.Values{"lacks.items": {"Hợp đồng thuê đất\r\n\r\nSổ đỏ"}, "value.reason": {"Đất đi thuê"}})
	p.expect(p.get("an", at+"/supplement_request"), http.StatusOK, "<li>Hợp đồng thuê đất</li><li>Sổ đỏ</li>")
	form = p.get("an", at+"?do=bring")
	p.expect(form, http.StatusOK, "Hợp đồng thuê đất", `name="document.item-1"`, `name="paper.item-2"`)
	if page := p.get("chi", at); strings.Contains(page.text, "Sổ đỏ") {
		t.Error("the words of an item are not private")
	}
	p.press("an", form, opened.Number, "bring", url.Values{"paper.item-1": {"on"}, "paper.item-2": {"on"}})
	p.expect(p.get("an", at), http.StatusOK, "<b>Kiểm tra, trình ký", "Sổ đỏ (bản giấy)")
}
