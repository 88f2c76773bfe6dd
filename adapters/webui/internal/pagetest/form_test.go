package pagetest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

var permitWithLimits = strings.NewReplacer(
	"title: Số tầng | Floors}", "title: Số tầng | Floors, min: 1, max: 7, help: Không tính tầng hầm. | Without the cellar.}\n"+
		"  plot: {type: string, title: Số thửa | Plot, pattern: '[0-9]+/[0-9]+', help: Viết như 12/3. | Like 12/3.}",
	"drawing: Bản vẽ | Drawing", "drawing: {title: Bản vẽ | Drawing, help: Có chữ ký của người thiết kế. | Signed by the designer.}",
	"needs: [owner]", "needs: [owner, floors, plot, drawing]",
	"needs: [floors]", "needs: [floors, plot]",
).Replace(permit)

func TestCaseFormsShowFieldHelpAndMarkEveryInvalidField(t *testing.T) {
	act := newFixtureWith(t, permitWithLimits)
	user := "an"
	b, site := act.browse(&user)
	b.Scripts(false)
	wantMarked := func(want string) {
		t.Helper()
		const marked = `[...document.querySelectorAll("label:has(.refusal) input")].map((e) => e.name + ":" + e.ariaInvalid).join(" ")`
		if got := b.Eval(marked); got != want {
			t.Errorf("marked: %s, want %s", got, want)
		}
	}

	b.Open(site + "/reception?procedure=permit")
	b.Expect("Từ 1 đến 7. Không tính tầng hầm.", "Viết như 12/3.", "Có chữ ký của người thiết kế.")
	b.Type("Chủ hộ", "Đỗ Minh")
	b.Type("Số tầng", "8")
	b.Type("Số thửa", "12")
	b.Submit("Tiếp nhận")
	wantMarked("number.floors:true value.plot:true paper.drawing:null")
	b.Expect("Cần xem lại:", "“Số tầng” không được lớn hơn 7.")
	b.Inspect("counter-bad-fields")

	opened, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an",
		Input: map[string]any{"owner": "Đỗ Minh", "floors": 7, "plot": "12/3", "drawing": engine.OnPaper},
	}})
	act.check(err)
	b.Open(site + "/cases/" + opened.Number + "?do=measure")
	b.Type("Số tầng", "0")
	b.Type("Số thửa", "mười hai")
	b.Submit("Xác nhận")
	wantMarked("number.floors:true value.plot:true")
	b.Inspect("move-bad-fields")
}

// The drawing is optional for the transition. But the first branch requires the drawing and issues it, and only a file
// can be issued.
func TestTransitionFormRequiresUploadOnlyIfApplicableBranchIssuesDocument(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "issues: receipt, to: sign}",
		`needs: ["drawing?"], choose: [{when: count.ask == 0, needs: [drawing], issues: drawing, to: sign}, {to: sign}]}`, 1))
	number := act.fileCase("Trần Thị Nở")
	isRequired := func() bool {
		submit := engine.Command{Event: "submit", Actor: "an"}
		doc, err := act.in("xa-a").Options(t.Context(), number, submit)
		act.check(err)
		return doc.Options[0].Form.Field("drawing").Required
	}

	page := act.get("an", "/cases/"+number+"?do=submit")
	act.expect(page, http.StatusOK, `name="document.drawing"`)
	if !isRequired() || strings.Contains(page.text, `name="paper.drawing"`) {
		t.Errorf("the first branch does not insist on a file:\n%s", page.text)
	}

	act.transition(number, "an", "ask")
	act.transition(number, "an", "bring")
	act.expect(act.get("an", "/cases/"+number+"?do=submit"), http.StatusOK, `name="paper.drawing"`)
	if isRequired() {
		t.Error("the second branch requires the drawing")
	}
}
