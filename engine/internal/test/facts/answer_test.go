package facts

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// askForSupport returns a task in which Xuan, of the lead unit, has asked the unit of Thuy for its opinion.
func (p *province) askForSupport() string {
	number := p.openIn(hoanKiem, "assigned-task", "anh", input{"subject": "Survey", "due": "2026-03-30"})
	p.do(number, "anh", "place", input{engine.KeyUnit: "van-hoa"})
	p.do(number, "vy", "take", nil)
	p.askAgain(number)
	return number
}

func (p *province) askAgain(number string) {
	p.do(number, "xuan", "ask_support", input{"question_text": "Your figures?", "supporters": 1, "unit-first": "do-thi"})
}

func TestLeadUnitReadsEachAnswerInWords(t *testing.T) {
	p := newProvince(t, nil)
	number := p.askForSupport()
	if err := p.try(number+".1", "thuy", "answer", nil); !errors.Is(err, errs.ErrRefused) {
		t.Errorf("an empty answer gives the error %v, want a refusal", err)
	}
	p.do(number+".1", "thuy", "answer", input{"opinion_text": "Twelve lanes"})
	p.askAgain(number)
	p.do(number+".2", "thuy", "answer", input{"opinion_text": "Nine are paved"})

	says(t, p.page(hoanKiem, "xuan", "/cases/"+number), "Text of the opinion Twelve lanes", "Nine are paved")
	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "!Twelve lanes")
	shown := p.show(number)
	says(t, render.Text(shown, i18n.EN), "Twelve lanes")
	says(t, render.Text(shown.ForApplicant(nil), i18n.EN), "!Twelve lanes")
	if values := shown.Children[0].AnswerValues; len(values) != 1 {
		t.Errorf("the answer has %+v, want only its text", values)
	}

	p.do(number+".1", "sang", engine.Erase, input{"field": "opinion_text", "reason": "On request"})
	says(t, p.page(hoanKiem, "xuan", "/cases/"+number), "!Twelve lanes", "Nine are paved")
	p.mustPassAudit()
}

func TestAnswerOfAChildCaseIsReadOnlyIfItIsForTheOffice(t *testing.T) {
	forOffice := strings.Replace(card, "by: [applicant, one_stop]", "by: one_stop", 1)
	secret := strings.NewReplacer("roles:", "confidential: true\nroles:")
	for _, test := range []struct{ parent, child, want string }{
		{bundle, forOffice, "It is genuine"},
		{bundle, card, "!It is genuine"},
		{secret.Replace(bundle), secret.Replace(forOffice), "!It is genuine"},
	} {
		p, number := newBundle(t, test.parent, test.child)
		p.do(number+".1", "mia", "grant", input{"reason": "It is genuine"})
		says(t, p.page("borough", "cleo", "/cases/"+number), test.want)
	}
}
