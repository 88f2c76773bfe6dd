package pagetest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// surveyOfSite is a child of the permit that may ask the applicant for a drawing.
const surveyOfSite = `language: 1
procedure: survey
version: 1
title: Khảo sát | Survey
legal: {basis: [Luật Xây dựng 2014]}
roles: {signer: Người ký | Signatory}
documents: {drawing: Bản vẽ lối thoát nạn | Drawing of the exits}
open: {title: Hỏi | Ask, by: parent, to: survey}
states:
  survey:
    owner: signer
    duty: Khảo sát | Survey
    within: 2 working days
    transitions:
      ask: {title: Yêu cầu bổ sung | Ask for papers, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      agree: {title: Đồng ý | Agree, to: done}
      stop: {title: Thôi | Stop, by: parent, to: stopped}
  supplement:
    owner: signer
    waits_for: applicant
    duty: Chờ bổ sung | Wait for papers
    within: 30 days
    transitions:
      bring: {title: Bổ sung | Bring them, by: [applicant, signer], needs: [drawing], to: survey}
      stop: {by: parent, to: stopped}
  done: {title: Đồng ý | Agreed, outcome: done}
  stopped: {title: Đã thôi | Stopped, outcome: cancelled}
`

func TestPrintedSlipOfChildCaseShowsParentCaseNumber(t *testing.T) {
	texts := map[string]string{"survey": surveyOfSite, "permit": strings.NewReplacer(
		"starts: [sign]", "starts: [examine]",
		"      measure:", "      consult: {title: Hỏi | Consult, to: consult}\n      measure:",
		"  supplement:\n", `  consult:
    owner: desk
    waits_for: child
    duty: Chờ khảo sát | Await the surveys
    within: 3 working days
    opens:
      first: {procedure: survey, at: signer}
      second: {procedure: survey, at: signer}
    transitions:
      answered: {title: Đã khảo sát | Surveyed, after: all children, to: examine}
  supplement:
`).Replace(permit)}
	p := newFixtureOf(t, func(name string) ([]byte, error) { return []byte(texts[name]), nil })
	p.load(strings.Replace(wardFile, "procedures: {", "procedures: {survey: {version: 1}, ", 1))
	number := p.fileCase("Đỗ Minh")
	p.transition(number, "an", "consult")
	p.check(p.RunOnce(t.Context()))
	for _, child := range []string{number + ".1", number + ".2"} {
		_, err := p.in("xa-a").Do(t.Context(), child, engine.Command{
			Event: "ask", Actor: "chi",
			Input: map[string]any{"lacks": []string{"drawing"}, "reason": "chưa rõ lối thoát nạn"},
		})
		p.check(err)
	}
	code, err := p.in("xa-a").ReceiptCode(t.Context(), number)
	p.check(err)
	slip := "/cases/" + number + ".1/supplement_request"
	p.expect(p.get("chi", slip), http.StatusOK, "<dd>"+number+"</dd>", "mã tra cứu trên giấy tiếp nhận", `href="/cases/`+number+`.1"`)
	p.expectNone(p.get("chi", slip), code.Code)
	p.expect(p.get("an", "/cases/"+number), http.StatusOK, "Một phần của hồ sơ này đang chờ người nộp")
	p.pictures("chi", slip)
	p.pictures("an", "/cases/"+number)
}
