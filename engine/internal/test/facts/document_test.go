package facts

import (
	"net/url"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/testcity"
)

func TestComplaintThatWasDecidedOnPaperCanBeSent(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("first-complaint")
	p.do(number, "hoa", "propose", nil)
	p.do(number, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	p.do(number, "dat", "report", input{"report": engine.OnPaper, "views_differ": false})
	p.do(number, "anh", "issue", input{"decision": engine.OnPaper})

	says(t, p.press("lan", number, "sent", nil), "Settled")
	p.mustPassAudit()
}

func TestPageSaysWhyADocumentWithoutAFileCannotBeIssued(t *testing.T) {
	p := newProvince(t, map[string]string{"permit": testcity.Replaced(permit, "issues: result", "issues: [result, old_permit]")})
	p.load(town)
	number := p.openIn("town", "permit", "cleo", input{"old_permit": engine.OnPaper})
	p.do(number, "cleo", "validate", nil)

	says(t, p.page("town", "ivan", "/cases/"+number), "the case has no file for that document")
	says(t, p.page("town", "cleo", "/cases/"+number), "!no file for that document")
}

func TestRefusalAtTheCounterPrintsNoValuesOfTheApplication(t *testing.T) {
	p := newProvince(t, nil)
	refusal := p.text(p.pages(hoanKiem, "gam"), p.receive(url.Values{"decline": {"1"}, "decline_reason": {"Là công ty"}}))
	says(t, refusal, "Hồ Văn Tám", "Là công ty", "!Quán Tám", "!5.000.000")
}

func TestCounterAsksForADocumentThatOnlySomeApplicantsNeed(t *testing.T) {
	p := newProvince(t, nil)
	const button = "Ask for other documents"
	says(t, p.page(hoanKiem, "gam", "/reception?procedure=birth-registration"), button)
	says(t, p.page(hoanKiem, "em", "/reception?procedure=certified-copy"), "!"+button)

	form := p.text(p.pages(hoanKiem, "gam"), p.receive(url.Values{"paper.application": {"on"}, "ask_for_other": {"request_supplement"}}))
	says(t, form, "Ask for what is missing (once) needs:", minutes)
}

func TestCasePageListsWhatIsStillMissing(t *testing.T) {
	p := newProvince(t, nil)
	number := p.askedForTwo()
	p.press("gam", number, "supplied", url.Values{"paper.family_minutes": {"on"}, "rest": {"later"}})
	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "Still to bring: "+lease)

	p.press("gam", number, "supplied", url.Values{"paper.item-1": {"on"}})
	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "!Still to bring")
}

func TestRequiredDocumentIsNeverOfferedAsNoLongerNeeded(t *testing.T) {
	p := newProvince(t, nil)
	request := p.text(p.pages(hoanKiem, "gam"), p.receive(url.Values{"ask_for_missing": {"1"}, "missing_reason": {"No form"}}))
	form := p.page(hoanKiem, "gam", "/cases/"+caseNumber.FindStringSubmatch(request)[1]+"?do=supplied")
	says(t, form, "Tick or attach", "!no longer needed", "!If a document is not ticked")

	p, number := newTown(t)
	p.do(number, "cleo", "ask", input{"lacks": []string{"old_permit"}, engine.KeyItems: []string{lease}, "reason": "Torn"})
	says(t, p.page("town", "cleo", "/cases/"+number+"?do=supplied"), "Go on without it (the case cannot go on without: Old permit)")
}
