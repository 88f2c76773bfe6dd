package lists

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestItemsKeepTheirNumbersForLife(t *testing.T) {
	w := newTown(t).open(highSt, millLane)
	w.wantValue("premises", "[map[address:1 High St area:120 keeper:Bob Ray n:1] map[address:2 Mill Lane area:80 n:2]]")
	w.wantValue("fee_due", "150")

	// Mill Lane is recognised by its cells, although it now comes first.
	w.amend(input{"premises": []input{{"area": "80.0"}, dockRoad}})
	w.wantValue("premises", "[map[address:2 Mill Lane area:80 n:2] map[address:3 Dock Road area:250.5 n:3]]")
	w.wantValue("fee_due", "200")

	w.amend(nil, "premises.3")
	w.amend(input{"premises": []input{{"n": 2, "keeper": "Eve Day"}, dockRoad}})
	w.amend(input{"premises.4.area": 10}, "premises.2.keeper")
	w.wantValue("premises", "[map[address:2 Mill Lane area:80 n:2] map[address:3 Dock Road area:10 n:4]]")
}

func TestCommandAcceptsTheValuesThatACaseShows(t *testing.T) {
	w := newTown(t, "{subject: item.address}", "{subject: item.address, keeper: item.keeper}",
		"needs: [subject]", `needs: [subject, "keeper?"]`,
		"  found:", "  keeper: {type: string, personal: true, title: Keeper}\n  found:")
	w.open(highSt).consult("fire").pass("visit.1")
	values := w.show().Values
	w.amend(input{"premises": values["premises"]})
	w.wantValue("premises", values.Text("premises"))
	w.wantValue("offices", "[fire]")
	w.wantRequests("inspect", "opinion.1 fire, visit.1 standards done")

	err := w.try("", engine.Command{Actor: "cleo", Event: engine.Correct, Input: because(input{"premises": values["premises"]})})
	wantRefusal(t, err, "“Premises”")
	w.amend(input{"premises.1.keeper": "Eve Day"})
	w.wantRequests("inspect", "opinion.1 fire, visit.1 standards done, visit.1 standards")
}

func TestBadListIsRefusedAndNamed(t *testing.T) {
	w := newTown(t).open(highSt, millLane)
	w.amend(nil, "premises.2")
	for _, c := range []struct {
		given   input
		cleared []string
		want    string
	}{
		{input{"premises": "1 High St"}, nil, "set single cells such as premises.1.address"},
		{input{"premises": []input{}}, nil, "at least 1 item"},
		{nil, []string{"premises"}, "at least 1 item"},
		{input{"premises": slices.Repeat([]input{millLane}, 201)}, nil, "at most 200 items"},
		{input{"premises": []input{{"n": 1}, {"n": 1}}}, nil, "item 1 is listed twice"},
		{input{"premises": []input{{"n": 2}}}, nil, "give a new item the number 3"},
		{input{"premises": []input{{"n": 1, "area": []int{1}}}}, nil, "this is a list"},
		{input{"premises.2.area": 5}, nil, "there is no item 2"},
		{input{"premises.0.area": 5}, nil, "there is no item 0"},
		{input{"premises.3.area": 5}, nil, "Premises, no. 3: Address"},
		{input{"premises.1.area": "wide"}, nil, "Premises, no. 1: Floor area"},
		{input{"premises.1.aera": 5}, nil, "premises.1.aera"},
		{nil, []string{"premises.1.area"}, "every item needs it"},
		{nil, []string{"premises.2"}, "no item 2 to remove"},
		{input{"premises.1.area": 5}, []string{"premises.1"}, "not both"},
	} {
		wantRefusal(t, w.try("", engine.Command{Actor: "cleo", Event: "amend", Input: c.given, Clear: c.cleared}), c.want)
	}
	wantRefusal(t, w.try("", engine.Command{Actor: "cleo", Event: "consult", Input: input{"offices": "fire, fire"}}), "twice")
	w.wantValue("premises", "[map[address:1 High St area:120 keeper:Bob Ray n:1]]")
}

func TestApplicantCannotFillInTheOfficesColumn(t *testing.T) {
	w := newTown(t)
	_, err := w.OpenCase(t.Context(), engine.Opening{Procedure: "trade-licence", Command: engine.Command{
		Actor: engine.ActorApplicant,
		Input: input{"applicant_name": "Ann Lee", "premises": []input{{"address": "1 High St", "area": 9, "hazards": 0}}},
	}})
	wantRefusal(t, err, "Hazards found")
}

func TestCorrectionIsRefusedIfItsListHasChangedBeforeTheConfirmation(t *testing.T) {
	w := newTown(t).open(highSt)
	w.do("", "cleo", engine.Correct, because(input{"premises": []input{{"n": 1}, millLane}}))
	w.amend(input{"premises": []input{{"n": 1}, dockRoad}})
	wantRefusal(t, w.try("", engine.Command{Actor: "mia", Event: engine.Confirm}), "in the meantime")
	w.wantValue("fee_due", "250")
}

func TestRetryOfAListIsRecognised(t *testing.T) {
	w := newTown(t).open(highSt)
	send := func(added input) (engine.Result, error) {
		return w.Do(t.Context(), w.id, engine.Command{ID: "a", Actor: "cleo", Event: "amend", Input: input{"premises": []input{highSt, added}}})
	}
	Must(t, ErrOf(send(millLane)))
	if again, err := send(millLane); err != nil || !again.Replayed {
		t.Errorf("the retry gives %+v, %v; want the first result", again, err)
	}
	if _, err := send(dockRoad); err == nil {
		t.Error("another list was accepted under the same command ID")
	}
}

// Four co-owners must each consent, and one of them is under age.
func TestConditionsCountAndFormulasReadPersonalItems(t *testing.T) {
	w := newTown(t,
		"  fee_due:", `  owners: {type: list, title: Owners' dates of birth, of: {type: date, personal: true}}
  has_minor: {type: boolean, title: An owner is under age, computed: "data.owners.exists(o, years(o, received) < 18)"}
  fee_due:`,
		"      consult:", `      name: {title: Name the owners, needs: [owners]}
      consent: {title: Consent}
      sign: {title: Sign, when: "has(data.owners) && count.consent >= size(data.owners)", to: granted}
      consult:`).open(highSt)

	w.do("", "cleo", "name", input{"owners": []string{"1970-01-01", "2015-05-05", "1980-02-02", "1990-03-03", "1991-01-01"}})
	w.wantValue("has_minor", "true")
	w.do("", "cleo", "name", nil, "owners.2")
	w.wantValue("has_minor", "false")

	for range 4 {
		wantRefusal(t, w.try("", engine.Command{Actor: "cleo", Event: "sign"}), "the number of items in “Owners' dates of birth”")
		w.do("", "cleo", "consent", nil)
	}
	w.do("", "cleo", "sign", nil)
}

func TestReprintedReceiptIsMarkedOnceATransitionHasChangedItsList(t *testing.T) {
	w := newTown(t).open(highSt).consult("fire")
	mark := func() string {
		receipt, err := w.InDistrict("ward").Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: w.id})
		Must(t, err)
		return receipt.Corrected
	}
	w.pass("visit.1")
	w.amend(input{"premises": []input{highSt}})
	if got := mark(); got != "" {
		t.Errorf("the receipt of an unchanged list is marked %q", got)
	}
	w.amend(input{"premises.1.address": "5 High St"})
	if mark() == "" {
		t.Error("the receipt shows another address without a mark")
	}
}
