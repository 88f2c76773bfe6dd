package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestEditorTableKeepsAListAndOffersNoOtherType(t *testing.T) {
	const list = "trees: {type: list, title: Cây | Trees, min: 1, of: {height: {type: decimal, title: Cao | Height}}}"
	text := strings.Replace(unmarkedAddress, "address: {type: string, title: Nơi có cây | Where the tree stands}", list, 1)

	p := newFixture(t)
	page := p.submit("an", "/editor", url.Values{"text": {text}, "show": {"table"}})
	p.expect(page, http.StatusOK, `<input type="hidden" name="cell.data.type" value="list">`)

	form := sent(page, "text")
	form["cell.data.title"][0] = "Người nộp"
	if saved := sent(p.submit("an", "/editor", form), "text").Get("text"); !strings.Contains(saved, list) || saved == text {
		t.Errorf("after another field got a new title, the file is\n%s", saved)
	}
}
