package applicant_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
)

// ward runs procedures that ship. Its first officer has the name that [visitor.office] uses.
const ward = `language: 1
district: ward
province: shire
calendar: vietnam
units:
  hall: {title: Hall, head: anh, officers: {alice: [one_stop, officer, clerk, archivist, cashier], anh: [signer]}}
roles: {one_stop: [hall], van_phong: [hall], officer: [hall], signer: [hall], clerk: [hall],
  archivist: [hall], cashier: [hall]}
procedures: {birth-bundle: {}, birth-registration: {}, record-answer: {}, archive-search: {}}
`

// fileInWard applies for a procedure that ships, with a scan for each of some documents.
func fileInWard(t *testing.T, procedure string, answers input, documents ...string) *visitor {
	w := newWorld(t)
	w.city.Load(ward)
	w.wait(time.Minute)

	for _, name := range documents {
		answers[name] = w.scan(w.login("ann"))
	}
	return w.file(applicant.Application{District: "ward", Procedure: procedure, Input: answers}, false)
}

func TestApplicantOfBundledProcedureGetsResultOrRefusalOfEveryPart(t *testing.T) {
	answers := input{"requester": "Ann", "child_name": "Bo", "wants_identity_card": true, "result_by": "online"}
	v := fileInWard(t, "birth-bundle", answers, "declaration", "birth_notice")
	v.office("accept", nil)
	v.act("alice", v.child("birth"), "submit", input{"personal_number": "001226000001", "draft": v.pdf("draft")})
	v.do(v.action("confirmed"), nil)
	v.act("anh", v.child("birth"), "sign", nil)
	v.wantLacking("signed", v.child("birth"), "stamped", nil)
	v.act("alice", v.child("birth"), "stamped", input{"signed": v.pdf("birth")})

	v.want("withdrawals once the birth is registered", len(v.seen().Actions), 0)

	v.act("alice", v.child("card"), "record_result", nil)
	v.office("give_early", input{"card_result": v.pdf("card")})
	v.want("after an early result", []any{v.seen().Status, v.papers()}, "[in_progress card, draft, receipt]")

	v.act("alice", v.child("residence"), "record_result", nil)
	v.act("alice", v.child("identity"), "record_refusal", input{"reason": marker})
	v.want("before the hand-over", v.seen().Message, "You can download what has been issued so far. "+
		"The office may add more files, so please check this page again until the case is closed.")
	v.want("the title of the part's result", v.seen().Papers[2].Title, "Signed result of the birth registration")

	v.office("give_result", input{
		"residence_result": v.pdf("residence"),
		"signed_refusal":   v.pdf("refusal"),
		"reason":           "No identity card: the photograph is unusable",
	})
	v.want("the reason", v.seen().Reason, "No identity card: the photograph is unusable")
	v.want("the papers", v.papers(), "card, residence, refusal, notice, notice, birth, draft, receipt")
}

func TestRefusalMessageSaysRefusedAndExplainsRemedy(t *testing.T) {
	const refused = "Your application has been refused. "
	const remedy = " You may apply again, or complain about the refusal; the desk will tell you how."
	for _, x := range []struct {
		resultBy string
		hasFile  bool
		want     string
	}{
		{"online", true, "You can download the written refusal."},
		{"online", false, "Please bring your receipt to collect the written refusal from: Hall."},
		{"desk", true, "Please bring your receipt to collect the written refusal from: Hall."},
	} {
		answers := input{"requester": "Ann", "child_name": "Bo", "wants_identity_card": false, "result_by": x.resultBy}
		v := fileInWard(t, "birth-bundle", answers, "declaration", "birth_notice")
		v.office("accept", nil)
		v.act("alice", v.child("birth"), "propose_refusal", input{"reason": marker})
		v.act("anh", v.child("birth"), "sign_refusal", nil)
		v.act("alice", v.child("birth"), "seal_refusal", input{"reason": marker})
		v.want("withdrawals once the birth is refused", len(v.seen().Actions), 0)

		refusal := input{"reason": "It is registered already"}
		if x.hasFile {
			refusal["signed_refusal"] = v.pdf("refusal")
		}
		v.office("refuse", refusal)
		v.want("the message", v.seen().Message, refused+x.want+remedy)
	}
}

func TestMisspelledInputSuggestsOnlyFieldsThatApplicantMayFill(t *testing.T) {
	w := newWorld(t)
	w.city.Load(ward)
	w.wait(time.Minute)

	typos := input{"child_nmae": "Bo", "must_verfy": true}
	_, err := w.login("ann").Apply(t.Context(), applicant.Application{
		District: "ward", Procedure: "birth-bundle", Input: typos,
	})
	w.want("its own key", strings.Contains(err.Error(), "nearest: “child_name”"), true)
	w.want("the suggestions", strings.Count(err.Error(), "nearest"), 1)
}

func TestApplicantForArchiveSearchSeesPaymentInstructionsAndThenFeeReceipt(t *testing.T) {
	v := fileInWard(t, "archive-search", input{"subject": "The mill"})
	v.office("charge", input{"fee_due": 15, "reason": "Pay at the till", "invoice": v.pdf("invoice")})
	v.want("how to pay", v.seen().Asks[0].Reason, "Pay at the till")
	v.wantSaid("Otherwise the case will be closed.")
	v.want("before the payment", v.papers(), "invoice, notice, receipt")

	v.office("paid", input{"fee_paid": 15, "fee_receipt": v.pdf("15 paid")})
	v.want("after it", v.papers(), "receipt, 15 paid, invoice, notice, receipt")
	v.want("withdrawals after it", len(v.seen().Actions), 0)
}

func TestClosingReasonIsHiddenFromApplicantIfNoNoticeIsIssued(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("grant", input{"signed": v.pdf("licence")})
		v.office("give", input{"reason": marker})
		v.want("the reason", v.seen().Reason, "")
	})
}

// wantSaid checks that the message of the case has some words.
func (v *visitor) wantSaid(words string) {
	message := v.seen().Message
	v.want(message+" has "+words, strings.Contains(message, words), true)
}

// acceptedBirth returns a registration of a birth that was filed online, and that the desk has accepted.
func acceptedBirth(t *testing.T, resultBy string) *visitor {
	answers := input{"requester": "Ann", "child_name": "Bo", "result_by": resultBy, "address": "3 Mill Lane"}
	v := fileInWard(t, "birth-registration", answers, "declaration", "birth_notice")
	v.office("accept", nil)
	return v
}

func TestBirthRegistrationApplicantSeesCorrectedDraftAndIsWarnedWhenResultIsReissued(t *testing.T) {
	v := acceptedBirth(t, "online")
	v.office("submit", input{"personal_number": "001226000001", "draft": v.pdf("draft")})
	v.wantSaid("we will record “Silence is consent”")

	v.do(v.action("correct"), input{"reason": "The name is Bao"})
	v.office("submit", input{"personal_number": "001226000001", "draft": v.pdf("corrected")})
	v.want("the latest paper", v.read(v.seen().Papers[0]), "corrected")

	v.do(v.action("confirmed"), nil)
	v.act("anh", v.seen().Number, "sign", nil)
	v.office("stamped", input{"signed": v.pdf("birth")})
	v.office("reissue", input{"reason": marker})
	v.wantSaid("do not use any copy of that decision. The case is being processed.")
}

func TestApplicantSeesRefusalDocumentLabelledAsRefusalRatherThanResult(t *testing.T) {
	v := acceptedBirth(t, "post")
	v.act("anh", v.number, engine.Erase, input{"field": "address", "reason": marker})
	v.want("the address is lacking", v.seen().LacksAddress, true)

	v.office("propose_refusal", input{"reason": "It is registered already"})
	v.act("anh", v.seen().Number, "sign_refusal", nil)
	v.office("seal_refusal", input{"reason": marker, "signed": v.pdf("refusal")})
	v.want("the reason", v.seen().Reason, "It is registered already")
	v.want("the file", v.seen().Papers[1].Title, "Signed refusal – Birth registration")
	v.wantSaid("To get the written refusal by post")
	v.office("give_refusal", nil)
}

func TestApplicantIsReferredToDeskWhenOnlineResultFileWasErased(t *testing.T) {
	v := acceptedBirth(t, "online")
	v.office("submit", input{"personal_number": "001226000001", "draft": v.pdf("draft")})
	v.do(v.action("confirmed"), nil)
	v.act("anh", v.seen().Number, "sign", nil)
	v.office("stamped", input{"signed": v.pdf("birth")})
	v.act("anh", v.number, engine.Erase, input{"field": "signed", "reason": marker})
	v.office("give_result", nil)
	v.wantSaid("no file of the result. If you do not have the result yet, please contact the desk.")
}

// wantLacking checks that the office's command is refused for one input.
func (v *visitor) wantLacking(key, ref, event string, answers input) {
	_, err := v.city.Operator().Do(v.Context(), ref, engine.Command{Event: event, Actor: "alice", Input: answers})
	refused, ok := errors.AsType[*errs.RefusedError](err)
	if !ok || len(refused.Fields) != 1 || refused.Fields[0].Field != key {
		v.Fatalf("%s gave %v, want a refusal for %s", event, err, key)
	}
}

func TestOnlineDeliveryRequiresResultFileAndPostalDeliveryRequiresAddress(t *testing.T) {
	v := acceptedBirth(t, "online")
	v.want("the fee", strings.HasPrefix(v.seen().Fee, "Free when registered in time"), true)
	v.office("submit", input{"personal_number": "001226000001", "draft": v.pdf("draft")})
	v.do(v.action("confirmed"), nil)
	v.act("anh", v.number, "sign", nil)
	v.wantLacking("signed", v.number, "stamped", nil)
	v.wantLacking("signed", v.number, "stamped", input{"signed": engine.OnPaper})

	v.act("anh", v.number, engine.Erase, input{"field": "address", "reason": marker})
	v.wantLacking("address", v.number, engine.Correct, input{"result_by": "post", "reason": marker})
	v.office(engine.Correct, input{"result_by": "post", "address": "4 Mill Lane", "reason": marker})
	v.act("anh", v.number, engine.Confirm, nil)
	v.office("stamped", nil)

	v.wantLacking("signed", v.number, engine.Correct, input{"result_by": "online", "reason": marker})
	v.office(engine.Correct, input{"result_by": "online", "signed": v.pdf("birth"), "reason": marker})
	v.act("anh", v.number, engine.Confirm, nil)
	v.wantSaid("you can download it")

	posted := v.application(v.login("bo"), "town")
	posted.Input["result_by"] = "post"
	_, err := v.login("bo").Apply(t.Context(), posted)
	v.want("an application without an address", strings.Contains(fmt.Sprint(err), "enter the address"), true)
}
