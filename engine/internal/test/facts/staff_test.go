package facts

import (
	"testing"

	"github.com/motcua/motcua/engine"
)

// Seven working days from Monday 2 March end on the 11th.
func TestOfficersAreNotToldThatTheDateOfAcceptanceIsThatOfTheResult(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("first-complaint")
	says(t, p.page(hoanKiem, "hoa", "/cases/"+number), "Time limit to accept", "!Result due", "!The applicant's due date")
	says(t, p.page(hoanKiem, "hoa", "/"), "Time limit to accept ends 11", "!Result due")
	says(t, p.show(number).DueRows[0].Title, "Time limit to accept")

	p.do(number, "hoa", "propose", nil)
	p.do(number, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	says(t, p.page(hoanKiem, "hoa", "/cases/"+number), "The applicant's due date")
}

func TestHeadsRowDescribesTheCorrectionThatAwaitsHerAndNotALaterAction(t *testing.T) {
	p := newProvince(t, nil)
	p.at("04/03 08:05")
	number := p.open("certified-copy")
	p.do(number, "em", engine.ReceivedEarlier, input{engine.KeyStated: moment("03/03 09:00"), "reason": "Power cut"})
	request := p.row(number).Latest.Brief.Action
	p.do(number, "em", engine.Note, input{"reason": "The applicant rang"})

	says(t, p.page(hoanKiem, "diep", "/"), "Correction to confirm", request[1:])
}
