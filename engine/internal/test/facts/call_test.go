package facts

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

// The province sends e-mail, and has no gateway for messages to telephones.
const mobile = "0912 345 678"

// acceptedWith returns an accepted application for a household business, whose applicant gave that contact.
func (p *province) acceptedWith(contact string) string {
	given := maps.Clone(applications["household-business"].input)
	given["phone"] = contact
	number := p.openIn(hoanKiem, "household-business", "gam", given)
	p.do(number, "gam", "accept", nil)
	return number
}

func (p *province) apologise(number string) {
	p.do(number, "ron", "apologise", input{"promised": "2026-03-11", "reason": "The tax office is slow"})
}

func (p *province) counter() string { return p.page(hoanKiem, "gam", "/reception") }

// ring presses "Called" at the counter, and returns the text of the counter.
func (p *province) ring(number string) string {
	return p.press("gam", number, "applicant.called", url.Values{"from": {"/reception"}})
}

func (p *province) callsOf(district, officer string) notification.Client {
	return notification.For(p.As(view.Identity{District: district, Officer: officer}))
}

func TestCounterListsWhomToRingUntilTheyAreCalled(t *testing.T) {
	p := newProvince(t, nil)
	number, mailed := p.acceptedWith(mobile), p.acceptedWith("mot@home.example")
	says(t, p.counter(), "!To ring")

	p.apologise(number)
	p.apologise(mailed)
	says(t, p.counter(), "To ring 1", mobile, "Tell the applicant that the case has a new due date", "11 Mar", "Called")
	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "please ring: "+mobile, "that the case has a new due date", "has not been notified")

	entries := p.show(number).Seq
	says(t, p.ring(number), "Recorded “Called the applicant”", "!To ring")
	says(t, p.page(hoanKiem, "ron", "/cases/"+number),
		"Hoàng Thị Gấm rang the applicant about the new date", "!has not been notified", "!please ring")
	if p.show(number).Seq != entries {
		t.Error("the call counts as work on the case")
	}

	p.grant(number)
	says(t, p.counter(), "To ring 1", "has a result for")
	says(t, p.ring(number), "!To ring", "Hoàng Thị Gấm: Called the applicant")
	p.do(number, "gam", "give_result", nil)
	says(t, p.counter(), "!To ring")
}

func TestCallerIsToldOfATransferAndOfAWithdrawnResult(t *testing.T) {
	p := newProvince(t, nil)
	number := p.acceptedWith(mobile)
	p.grant(number)
	p.ring(number)
	p.do(number, "gam", "reissue", input{"reason": "The name is wrong"})
	says(t, p.counter(), "To ring 1", "the earlier news of its result is withdrawn")

	p.transfer(p.acceptedWith(mobile))
	says(t, p.counter(), "was transferred to Xuan Huong ward")
}

func TestApplicantWhoseMailBouncesMustBeRung(t *testing.T) {
	p := newProvince(t, nil)
	number := p.acceptedWith("nobody@home.example")
	p.apologise(number)
	p.at("02/03 09:09")
	says(t, p.counter(), "!To ring")
	p.at("02/03 09:15")
	says(t, p.counter(), "To ring 1", "nobody@home.example")
	says(t, p.ring(number), "!To ring")

	p.grant(number)
	says(t, p.counter(), "To ring 1", "has a result for")
}

func TestApplicantOfALapsedCaseIsListedAndCanBeCalled(t *testing.T) {
	p := newProvince(t, nil)
	number := p.acceptedWith(mobile)
	p.do(number, "ron", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	p.at("10/04 09:00")

	says(t, p.counter(), "To ring 1", "is closed: Lapsed")
	says(t, p.ring(number), "!To ring")
}

func TestNobodyIsRungAboutWhatTheyLearntAtTheCounter(t *testing.T) {
	p := newProvince(t, nil)
	given := maps.Clone(applications["certified-copy"].input)
	given["phone"] = mobile
	p.do(p.openIn(hoanKiem, "certified-copy", "em", given), "em", "signed_on_paper", input{"signed_by": "Trần Xuân Bách"})
	p.do(p.acceptedWith(mobile), "gam", "withdraw", nil)

	supplied := p.acceptedWith(mobile)
	p.do(supplied, "ron", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	says(t, p.counter(), "To ring 1", "needs more documents")
	p.ring(supplied)
	p.do(supplied, "gam", "supplied", input{"application": engine.OnPaper})
	says(t, p.counter(), "!To ring")
}

func TestCallDoesNotSuppressAMessageThatCanBeSent(t *testing.T) {
	p := newProvince(t, nil)
	number := p.acceptedWith("mot@home.example")
	p.grant(number)
	p.ring(number)
	p.at("02/03 09:30")
	says(t, p.lastMessage().Subject, "có kết quả")
}

func TestCallIsNotRecordedForNewsThatTheCallerHasNotSeen(t *testing.T) {
	p := newProvince(t, nil)
	number := p.acceptedWith(mobile)
	p.apologise(number)
	seen := p.show(number).ETag
	p.grant(number)

	if err := p.callsOf(hoanKiem, "gam").RecordCall(t.Context(), number, seen); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("the error is %v, want a conflict", err)
	}
	says(t, p.counter(), "To ring 1")
}

func TestOnlyTheDeskOfTheCaseIsAskedToRing(t *testing.T) {
	p := newProvince(t, nil)
	number := p.acceptedWith(mobile)
	p.apologise(number)

	for _, client := range []notification.Client{p.callsOf(hoanKiem, "nga"), p.callsOf(xuanHuong, "an")} {
		if calls, err := client.Calls(t.Context()); err != nil || len(calls) > 0 {
			t.Errorf("the calls are %+v, and the error %v", calls, err)
		}
		if err := client.RecordCall(t.Context(), number, p.show(number).ETag); err == nil {
			t.Error("an officer who may not read the case has recorded a call")
		}
	}
}

// The documents are due on 1 April, and the applicant is reminded before that.
func TestReminderThatCannotBeSentMustBeRung(t *testing.T) {
	p := newProvince(t, nil)
	number := p.acceptedWith(mobile)
	p.do(number, "ron", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	p.ring(number)
	p.at("03/03 09:00")
	says(t, p.counter(), "!To ring")

	p.at("01/04 09:00")
	says(t, p.counter(), "To ring 1", "needs more documents")
	says(t, p.ring(number), "!To ring")
}

func TestNobodyIsAskedToRingAboutAConfidentialCase(t *testing.T) {
	for isConfidential, want := range map[bool]int{false: 1, true: 0} {
		text := strings.Replace(licence, "roles:", fmt.Sprintf("confidential: %t\nroles:", isConfidential), 1)
		p := newProvince(t, map[string]string{"licence": text})
		p.load(borough)
		number := p.openIn("borough", "licence", "cleo", input{"phone": mobile})
		p.do(number, "cleo", "suspend", input{"reason": "A court must rule first"})

		if calls, err := p.callsOf("borough", "cleo").Calls(t.Context()); err != nil || len(calls) != want {
			t.Errorf("confidential: %t; the calls are %+v, and the error %v", isConfidential, calls, err)
		}
	}
}

// bundle opens a child case, whose procedure card can ask the applicant for a photo.
const bundle = `language: 1
procedure: licence
version: 1
title: Bundle
legal: {basis: [Act]}
roles: {one_stop: Desk, signer: Signer}
timers: {decision: {title: Decision, basis: [Act], within: 10 working days}}
open: {title: Receive, by: one_stop, issues: receipt, to: parts}
states:
  parts:
    owner: one_stop
    duty: Follow up
    within: 8 working days
    waits_for: child
    opens: {card: {procedure: card, at: signer}}
    transitions: {all: {title: All done, after: all children, to: done}}
  done: {title: Done, outcome: done}
`

const card = `language: 1
procedure: card
version: 1
title: Card
legal: {basis: [Act]}
roles: {one_stop: Desk, signer: Signer}
documents: {photo: Photo}
open: {title: Receive, by: parent, to: check}
states:
  check:
    owner: signer
    duty: Check
    within: 2 working days
    transitions:
      grant: {title: Grant, needs: ["reason?"], to: done}
      ask: {title: Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: wait}
  wait:
    owner: one_stop
    duty: Wait for the photo
    within: 30 days
    waits_for: applicant
    transitions: {supplied: {title: Supplied, by: [applicant, one_stop], needs: [photo], to: check}}
  done: {title: Done, outcome: done}
`

// newBundle returns a borough in which a bundle is open, and the bundle's number. child is the procedure of its child.
func newBundle(t *testing.T, parent, child string) (*province, string) {
	p := newProvince(t, map[string]string{"licence": parent, "card": child})
	p.load(strings.Replace(borough, "{licence: {}}", "{licence: {}, card: {}}", 1))
	number := p.openIn("borough", "licence", "cleo", input{"phone": mobile})
	p.must(p.RunOnce(t.Context()))
	return p, number
}

// The clock stands still, so the list can follow the child only by reading it.
func TestListOfCallsFollowsAChildCaseAtOnce(t *testing.T) {
	p, number := newBundle(t, bundle, card)
	counter := func() string { return p.page("borough", "cleo", "/reception") }
	says(t, counter(), "!To ring")

	p.do(number+".1", "mia", "ask", input{"lacks": []string{"photo"}, "reason": "Blurred"})
	says(t, counter(), "To ring 1", "needs more documents")

	p.do(number+".1", "cleo", "supplied", input{"photo": engine.OnPaper})
	says(t, counter(), "!To ring")
}

func TestCallAboutACaseThatEndedIsListedForThirtyDays(t *testing.T) {
	p := newProvince(t, nil)
	p.transfer(p.acceptedWith(mobile))
	p.at("01/04 08:59")
	says(t, p.counter(), "was transferred")
	p.at("01/04 09:01")
	says(t, p.counter(), "!was transferred")
}
