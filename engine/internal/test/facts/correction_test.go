package facts

import (
	"net/url"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// backdate corrects the time of receipt to a [moment], and has that confirmed.
func (p *province) backdate(number, received string) {
	p.t.Helper()
	p.do(number, "gam", engine.ReceivedEarlier, input{engine.KeyStated: moment(received), "reason": "Typed in late"})
	p.do(number, p.show(number).Pending.Confirmers[0].ID, engine.Confirm, nil)
}

// The receipt promised Wednesday 4 March. Counted from the corrected time, the result was due on the 3rd.
func TestPapersOfABackdatedCaseCallNoDatePromisedThatNeverWas(t *testing.T) {
	p := newProvince(t, nil)
	p.at("04/03 09:00")
	number := p.birth()
	says(t, p.paper(number, "receipt"), "04/03/2026", "!Bản in lại")

	p.backdate(number, "03/03 10:00")
	says(t, p.paper(number, "receipt"), "03/03/2026", "Bản in lại, đã đính chính ngày 04/03/2026")

	p.do(number, "nga", "apologise", input{"promised": "2026-03-05", "reason": "The register was locked"})
	p.at("04/03 10:00")
	says(t, p.paper(number, "apology"), "Tính từ thời điểm thực tế", "03/03/2026", "05/03/2026", "!đã được hẹn trả", "!Bản in lại")
	says(t, p.lastMessage().Text, "05/03", "thay cho mọi ngày", "!03/03")
}

// 1 March is the 60th day after 31 December.
func TestHistoryGivesTheAnswerThatACorrectionKeptOutOfTheJournal(t *testing.T) {
	for born, change := range map[string]string{"2025-12-29": "yes → no", "2025-06-01": "yes → yes"} {
		p := newProvince(t, nil)
		number := p.openIn(hoanKiem, "birth-registration", "gam", input{
			"requester": "Âu Thị Bảy", "child_name": "Âu Văn An", "born": born, "declaration": engine.OnPaper,
		})
		p.do(number, "gam", "accept", nil)
		p.backdate(number, "27/02 10:00")
		history := func() string { return p.page(hoanKiem, "gam", "/cases/"+number+"?history") }
		says(t, history(), "after the birth: "+change+";", "!worked out again")

		p.register(number, true, nil)
		p.at("10/06 09:00")
		says(t, history(), "after the birth: "+change+";")
		p.do(number, "kim", engine.Erase, input{"field": "born", "reason": "The mother asked"})
		says(t, history(), "yes → worked out again", "!"+change+";")
	}
}

func TestPreviewSaysThatALaterTimeOfReceiptIsTheSupplements(t *testing.T) {
	p := newProvince(t, nil)
	number := p.askedForTwo()
	p.do(number, "gam", "supplied", input{"family_minutes": engine.OnPaper, "item-1": engine.OnPaper})
	p.at("04/03 10:00")

	query := url.Values{"do": {engine.ReceivedEarlier}, "value.stated": {"2026-03-03T10:00"}, "value.reason": {"Typed in late"}}
	says(t, p.page(hoanKiem, "gam", "/cases/"+number+"/correct?"+query.Encode()),
		"Receipt of the supplement", "03/03/2026 10:00", "time of receipt stays")
}

func TestSignerIsAskedWhileTheCorrectionOfAValueWaits(t *testing.T) {
	p := newProvince(t, nil)
	number := p.birth()
	p.register(number, true, nil)
	p.reissue(number)
	p.do(number, "nga", engine.Correct, input{"child_name": "Âu Văn An", "reason": "Mistyped"})
	p.do(number, "nga", "submit", input{"personal_number": "001226000001"})
	form := func() string { return p.page(hoanKiem, "anh", "/cases/"+number+"?do=sign") }
	const question = "Go on without waiting"
	says(t, form(), question, "Âu Văn Ann → Âu Văn An). The paper may be wrong")

	p.do(number, p.show(number).Pending.Confirmers[0].ID, engine.Confirm, nil)
	says(t, form(), "!"+question)
}

func TestTimeWithAWrongResultIsNotBlamedOnTheApplicant(t *testing.T) {
	p := newProvince(t, nil)
	number := p.birth()
	p.register(number, true, input{"collected_by": "Âu Thị Bảy"})
	p.at("02/03 10:00")
	says(t, p.lookUpPage(number), "The case is closed", "!do not have the result yet")

	p.at("04/03 09:00")
	p.reissue(number)
	p.at("04/03 10:00")
	says(t, p.page(hoanKiem, "nga", "/cases/"+number), "Closed with a wrong result", "!Waiting for the applicant")
	isGap := func(s view.TimelineSegment) bool {
		return s.Title == "Closed with a wrong result" && s.From.Equal(moment("02/03 09:00")) && s.To.Equal(moment("04/03 09:00"))
	}
	if segments := p.show(number).Timeline.Segments; !slices.ContainsFunc(segments, isGap) {
		t.Errorf("the chart has %+v", segments)
	}
}

func TestPaperIsMarkedAsCorrectedOnlyIfItsContentChanged(t *testing.T) {
	p := newProvince(t, nil)
	number := p.birth()
	p.do(number, "nga", "apologise", input{"promised": "2026-03-05", "reason": "The register was locked"})
	p.do(number, "nga", "submit", input{"personal_number": "001226000001"})

	const marked, unmarked = "Bản in lại", "!Bản in lại"
	for _, c := range []struct{ field, value, receipt, apology string }{
		{"personal_number", "001226000002", unmarked, unmarked},
		{"phone", "tam@home.example", marked, unmarked},
		{"child_name", "Âu Văn An", marked, marked},
	} {
		p.do(number, "gam", engine.Correct, input{c.field: c.value, "reason": "Mistyped"})
		if pending := p.show(number).Pending; pending != nil {
			p.do(number, pending.Confirmers[0].ID, engine.Confirm, nil)
		}
		says(t, p.paper(number, "receipt"), c.receipt)
		says(t, p.paper(number, "apology"), c.apology)
	}
}
