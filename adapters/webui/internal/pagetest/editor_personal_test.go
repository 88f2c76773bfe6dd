package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

const unmarkedAddress = `language: 1
procedure: trees
version: 1
title: Chặt cây | Tree felling
legal: {decision: 15/QĐ-UBND}
follows: one-stop-3
within: 2 ngày
data:
  applicant_name: {type: string, personal: true, title: Họ tên | Name}
  address: {type: string, title: Nơi có cây | Where the tree stands}
steps:
  examine: {owner: officer, within: 1 ngày, duty: Thẩm định | Examine}
  sign: {owner: signer, within: 1 ngày, duty: Ký | Sign, decides: true, not_by: examine}
`

func TestEditorTableAsksWhetherAnUnmarkedAddressIsPersonal(t *testing.T) {
	p := newFixture(t)
	page := p.submit("an", "/editor", url.Values{"text": {unmarkedAddress}, "show": {"table"}})
	page = p.submit("an", "/editor", sent(page, "text")) // an untouched table answers nothing
	p.expect(page, http.StatusOK, "1 lỗi phải sửa", "“Nơi có cây” có vẻ là thông tin về một người",
		`name="cell.data.not_personal" value="1"`)

	for box, want := range map[string]string{"cell.data.personal": "personal: true", "cell.data.not_personal": "personal: false"} {
		form := sent(page, "text")
		form.Add(box, "1")
		answered := p.submit("an", "/editor", form)

		_, address, _ := strings.Cut(sent(answered, "text").Get("text"), "address:")
		if !strings.Contains(address, want) || strings.Contains(answered.text, "lỗi phải sửa") {
			t.Errorf("with %s ticked, the page is\n%s", box, answered.text)
		}
	}
}

func TestEditorsQuestionAboutAPersonalFieldInABrowser(t *testing.T) {
	user := "an"
	b, site := newFixture(t).browse(&user)
	for lang, label := range map[string]struct{ yaml, file, table, box, check string }{
		"en": {"Edit the YAML", "Procedure file", "Edit as a table", "not personal", "Check"},
		"vi": {"Sửa tệp YAML", "Tệp thủ tục", "Sửa ở dạng bảng", "không phải cá nhân", "Kiểm tra"},
	} {
		b.Open(site + "/editor?lang=" + lang)
		b.Submit(label.yaml)
		b.Type(label.file, unmarkedAddress)
		b.Submit(label.table)
		b.Inspect("personal-" + lang)

		b.Eval(`document.querySelector("[name='cell.data.not_personal']").click()`)
		b.Submit(label.check)
		if strings.Contains(b.Text(), label.box) {
			t.Errorf("the page still asks:\n%s", b.Text())
		}
	}
}
