package facts

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// grant takes an accepted application for a household business to where its result awaits collection.
func (p *province) grant(number string) {
	p.t.Helper()
	p.do(number, "ron", "submit", input{"tax_reply": engine.OnPaper})
	p.do(number, "phong", "sign", nil)
	p.do(number, "kim", "issued", nil)
}

func TestCounterListsUncollectedResultsOldestFirst(t *testing.T) {
	p := newProvince(t, nil)
	newer, older := p.accepted("household-business"), p.accepted("household-business")
	p.grant(older)
	p.at("04/03 09:00")
	p.grant(newer)

	first, rest, _ := strings.Cut(p.page(hoanKiem, "gam", "/reception"), "ready since 2 Mar")
	says(t, first, "To hand over 2", "!ready since")
	says(t, rest, "ready since 4 Mar")

	p.must(p.Advance(t.Context(), moment("04/03 09:00").AddDate(1, 0, 0)))
	says(t, p.page(hoanKiem, "gam", "/reception"), "ready since 02/03/2026")
}

func TestAddressOfAResultThatGoesByPostCannotBeRemoved(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "gam", engine.Correct, input{"result_by": "post", "address": "1 Hàng Bài", "reason": "She asked"})

	removal := engine.Command{Event: engine.Correct, Actor: "gam", Input: input{"reason": "Moved"}, Clear: []string{"address"}}
	_, err := p.in(hoanKiem).Do(t.Context(), number, removal)
	says(t, fmt.Sprint(err), "by post")
}
