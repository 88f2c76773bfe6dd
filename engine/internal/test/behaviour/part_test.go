package behaviour

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// consulted is a permit that has asked the police for two opinions, and its applicant's receipt.
type consulted struct {
	*City
	police  *City
	id      string
	receipt view.ReceiptCode
	holder  *applicant.Client // the applicant who has the receipt
}

func cityOfParts(t *testing.T, texts map[string]string) *City {
	c := CityOfParts(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{}}, texts)
	Must(t, c.Advance(t.Context(), Monday))
	return c
}

// consultTwice has An open a permit now, and consult.
func consultTwice(c *City) *consulted {
	o := PermitOpening("")
	o.At = time.Time{}
	o.Input["form"] = engine.OnPaper
	o.Input["phone"] = "0900 111 222"
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	return consultIn(c, opened.Case)
}

func consultIn(c *City, id string) *consulted {
	c.Act(id, "consult", "an")
	Must(c.T, c.RunOnce(c.T.Context()))
	receipt, err := c.ReceiptCode(c.T.Context(), id)
	Must(c.T, err)
	return &consulted{City: c, police: c.AtPolice(), id: id, receipt: receipt, holder: withReceipt(c, id)}
}

func (c *consulted) child(i int) string { return c.Row("ward", c.id).Children[i].ID }

func (c *consulted) lookUp() applicant.Case {
	c.T.Helper()
	return seenBy(c.T, c.holder, c.receipt.Number)
}

// firstAsk returns the first of the requests that the applicant must answer.
func (c *consulted) firstAsk() applicant.Ask {
	c.T.Helper()
	asks := c.lookUp().Asks
	if len(asks) == 0 {
		c.T.Fatal("nothing is asked")
	}
	return asks[0]
}

// send answers a request to the applicant with newly uploaded files.
func (c *consulted) send(ask applicant.Ask) (applicant.Case, error) {
	return c.sendInput(ask, scansFor(c.T, c.holder, ask))
}

func (c *consulted) sendInput(ask applicant.Ask, input map[string]any) (applicant.Case, error) {
	return c.holder.Do(c.T.Context(), c.receipt.Number, ask.Actions[0].ID, input)
}

func (c *consulted) wantNothingMissing(when string) {
	c.T.Helper()
	if seen := c.lookUp(); len(seen.Asks) > 0 || seen.Status == applicant.Ready {
		c.T.Errorf("%s: the case is %s, and asks %+v", when, seen.Status, seen.Asks)
	}
}

func documentTitles(ask applicant.Ask) (titles []string) {
	for _, document := range ask.Documents {
		titles = append(titles, document.Title)
	}
	slices.Sort(titles)
	return titles
}

// endOfMarch returns the midnight that ends a day of March 2026 in Viet Nam.
func endOfMarch(day int) time.Time { return time.Date(2026, 3, day, 17, 0, 0, 0, time.UTC) }

func TestPublicLookupShowsDocumentsRequestedByChildCase(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	before := c.lookUp()
	_, err := c.police.Do(t.Context(), c.child(0), engine.Command{
		Event: "request", Actor: "dung",
		Input: map[string]any{
			"lacks":          []string{"plan"},
			"items":          []string{"A deed"},
			engine.KeyReason: "Trần Thị B showed Nguyễn An no exit",
		},
	})
	Must(t, err)
	ask := c.firstAsk()
	if strings.Join(documentTitles(ask), "+") != "A deed+Plan" || ask.Reason != "Trần Thị B showed Nguyễn An no exit" || !Deref(ask.Due).Equal(endOfMarch(12)) {
		t.Fatalf("the ask is %+v", ask)
	}
	rest := c.lookUp()
	if !strings.HasPrefix(rest.Message, "We need more from you") || strings.Contains(rest.Message, "Trần") {
		t.Errorf("the message is %q", rest.Message)
	}
	rest.Status, rest.Message, rest.Asks, rest.Papers = before.Status, before.Message, before.Asks, before.Papers
	got, _ := json.Marshal(rest)
	if want, _ := json.Marshal(before); string(got) != string(want) {
		t.Errorf("something else has changed:\n%s\n%s", got, want)
	}

	root := c.CaseOf("ward", c.id)
	if !root.Children[0].AwaitsApplicant || root.Children[1].AwaitsApplicant || !strings.Contains(render.Text(root, i18n.EN), "waiting for the applicant") {
		t.Errorf("the desk sees %+v", root.Children)
	}

	after, err := c.send(ask)
	Must(t, err)
	if c.Row("police", c.child(0)).State != "asked" || after.Number != c.receipt.Number || !Deref(after.Promised).Equal(*before.Promised) {
		t.Errorf("after the upload: %+v", after)
	}
	c.wantNothingMissing("after the upload")
	c.CheckAudit()
}

func TestSlipsPrintedForChildCaseShowParentsNumberAccessCodeAndProcedure(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(0), "request", "dung")
	Must(t, ErrOf(c.send(c.firstAsk())))
	own, err := c.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: c.id})
	Must(t, err)
	for kind, due := range map[view.SlipKind]string{view.SlipSupplement: "12/03/2026", view.SlipReceipt: own.Due} {
		slip, err := c.police.Slip(t.Context(), engine.SlipQuery{Kind: kind, Case: c.child(0)})
		Must(t, err)
		if slip.Case != c.receipt.Number || slip.Code != c.receipt.Code || slip.Procedure != own.Procedure ||
			slip.Phone != "0900 111 222" || !strings.Contains(slip.Due, due) {
			t.Errorf("Slip(%v) of the child = %+v, want the parent's number, code and procedure, the phone 0900 111 222 and the due date %s", kind, slip, due)
		}
	}
	slip, err := c.AsOfficer("police", "dung").Slip(t.Context(), engine.SlipQuery{Kind: view.SlipSupplement, Case: c.child(0)})
	if err != nil || slip.Case != c.receipt.Number || slip.Code != "" || slip.Phone != "" {
		t.Errorf("for an officer who may not read the permit: %+v, %v", slip, err)
	}
}

// With the applicant's receipt code, the consulted office could read the whole case and upload documents in the
// applicant's name.
func TestChildCaseGivesReceiptAccessCodeOnlyToCallersWhoMayReadParentCase(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	if got, err := c.AsOfficer("police", "dung").ReceiptCode(t.Context(), c.child(0)); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("the child's officer gets %+v, %v", got, err)
	}
	if got, err := c.police.ReceiptCode(t.Context(), c.child(0)); err != nil || got != c.receipt {
		t.Errorf("whoever may read both cases gets %+v, %v", got, err)
	}

	// Even a code that is derived from the district's secret for the child alone gives no access.
	ctx, call, err := apicall.Begin(t.Context(), apicall.Unwrap(c.Operator()), apicall.Query)
	Must(t, err)
	childAlone, err := call.ApplicationAt(ctx, record.CaseKey("police", c.child(0)))
	Must(t, err)
	derived, err := call.ReceiptCode(ctx, childAlone)
	Must(t, err)
	for _, number := range []string{c.receipt.Number, c.receipt.Number + ".1"} {
		if _, err := applicant.WithReceipt(t.Context(), c.Engine, number, derived); !errors.Is(err, errs.ErrUnauthenticated) {
			t.Errorf("%s, with the child's code: %v", number, err)
		}
	}
}

func TestApplicantAnswersTwoChildRequestsOneAtATime(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(1), "request", "dung")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 1)))
	c.police.Act(c.child(0), "request", "dung")
	first := c.firstAsk()
	if !Deref(first.Due).Equal(endOfMarch(12)) {
		t.Fatalf("first due %v", first.Due)
	}

	// Each answer has another plan, because the same files again would be a retry.
	var failures [4]error
	var inputs [len(failures)]map[string]any
	for i := range inputs {
		plan, err := c.holder.Upload(t.Context(), "plan.pdf", strings.NewReader(fmt.Sprint(scanOfPaper, i)))
		Must(t, err)
		inputs[i] = scansFor(t, c.holder, first)
		inputs[i]["plan"] = plan.ID
	}
	Together(len(failures), func(i int) (engine.Result, error) {
		_, failures[i] = c.sendInput(first, inputs[i])
		return engine.Result{}, nil
	})
	accepted := 0
	for _, err := range failures {
		if err == nil {
			accepted++
		} else if !errors.Is(err, errs.ErrConflict) || errors.As(err, new(*errs.RefusedError)) {
			t.Errorf("another answer at the same time: %v", err)
		}
	}
	if _, err := c.send(first); !errors.Is(err, errs.ErrConflict) || accepted != 1 {
		t.Errorf("%d accepted, and a later answer: %v", accepted, err)
	}

	second := c.firstAsk()
	if !Deref(second.Due).Equal(endOfMarch(13)) || c.Row("police", c.child(0)).State != "lacking" {
		t.Fatalf("second due %v", second.Due)
	}
	Must(t, ErrOf(c.send(second)))
	c.wantNothingMissing("after both uploads")
}

func TestApplicantsReplyGoesToDisplayedRequestEvenIfRequestOrderChanges(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(1), "request", "dung")
	seen := c.firstAsk()
	c.police.Act(c.child(0), "request", "dung") // it is due on the same day, and now comes first
	if c.firstAsk().Actions[0].ID == seen.Actions[0].ID {
		t.Fatal("the first ask has not changed")
	}
	Must(t, ErrOf(c.send(seen)))
	if a, b := c.Row("police", c.child(0)).State, c.Row("police", c.child(1)).State; a != "lacking" || b != "asked" {
		t.Errorf("the children are in %s and %s", a, b)
	}
}

func TestGrandchildCaseCanAskApplicantForDocuments(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(1), "refer", "dung")
	Must(t, c.RunOnce(t.Context()))
	study := c.Row("police", c.child(1)).Children[0].ID
	c.police.Act(study, "request", "dung")
	slip, err := c.police.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipSupplement, Case: study})
	if err != nil || slip.Case != c.receipt.Number || !c.CaseOf("ward", c.id).Children[1].AwaitsApplicant {
		t.Errorf("Slip of the grandchild = %+v, %v; want it for case %s, whose second child awaits the applicant", slip, err, c.receipt.Number)
	}
	Must(t, ErrOf(c.send(c.firstAsk())))
	if state := c.Row("police", study).State; state != "asked" {
		t.Errorf("the study is in %s", state)
	}
}

func TestApplicantIsNotAskedByFinishedReplacedOrOrphanedChild(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(0), "finish", "dung")
	c.wantNothingMissing("a child waits to hand over")
	c.police.Act(c.child(1), "request", "dung")
	ask := c.firstAsk()
	scans := scansFor(t, c.holder, ask)
	c.Act(c.id, "again", "an")
	consultIn(c.City, c.id)
	c.wantNothingMissing("the child was replaced")
	if _, err := c.sendInput(ask, scans); err == nil {
		t.Error("a replaced child took documents")
	}
	c.police.Act(c.child(2), "request", "dung")
	c.Act(c.id, "withdraw", "an")
	c.wantNothingMissing("the case has ended")
}

func TestApplicantSeesEarliestChildRequestFirst(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(0), "request", "dung")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 1)))
	c.Act(c.id, "again", "an")
	c.Act(c.id, "request", "an")

	childs := c.firstAsk()
	Must(t, ErrOf(c.send(childs)))
	if own := c.firstAsk(); !Deref(childs.Due).Equal(endOfMarch(12)) || !Deref(own.Due).Equal(endOfMarch(13)) {
		t.Errorf("due %v and then %v", childs.Due, own.Due)
	}
}

func TestConfidentialCaseHidesTitlesAndReasonOfChildRequest(t *testing.T) {
	texts := PartTexts()
	for name := range texts {
		texts[name] += "confidential: true\n"
	}
	c := consultTwice(cityOfParts(t, texts))
	c.police.Act(c.child(0), "request", "dung")
	if ask := c.firstAsk(); !slices.Contains(documentTitles(ask), "Other document no. 1") || ask.Reason != "" {
		t.Errorf("the ask is %+v", ask)
	}
}

func TestPortalApplicantSeesAndSuppliesDocumentsRequestedByChildCase(t *testing.T) {
	city := cityOfParts(t, PartTexts())
	lan := login(city, portal, "lan")
	_, id := applyOnline(t, city, lan)
	c := consultIn(city, id)
	c.holder = lan
	c.police.Act(c.child(0), "request", "dung")

	ask := c.firstAsk()
	if len(ask.Documents) != 2 || ask.Reason != "bà Trần Thị B khai thiếu" {
		t.Errorf("the applicant is asked for %+v, want 2 documents and the child's reason", ask)
	}
	Must(t, ErrOf(c.send(ask)))
	c.CheckAudit()
}

func TestPublicLookupWorksWhileChildsDistrictIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{}))}
		city := CityOfParts(t, engine.Config{Store: s, Attachments: &memory.Attachments{}}, PartTexts())
		time.Sleep(time.Second)
		c := consultTwice(city)
		c.police.Act(c.child(0), "request", "dung")
		seen := c.lookUp()
		scans := scansFor(t, c.holder, seen.Asks[0])
		s.Inject(storetest.Fault{District: "police"})
		if down := c.lookUp(); !down.Incomplete || seen.Incomplete || down.Promised == nil {
			t.Errorf("lookup while police is down = %+v (incomplete before: %t), want a promised date, and incomplete only now", down, seen.Incomplete)
		}
		if _, err := c.sendInput(seen.Asks[0], scans); !errors.Is(err, errs.ErrUnavailable) {
			t.Errorf("an upload: %v", err)
		}
		s.Inject(storetest.Fault{})
		time.Sleep(time.Minute)
		Must(t, ErrOf(c.sendInput(seen.Asks[0], scans)))
	})
}

// The police run a confidential version of the opinion, which was published after the permit.
func TestConfidentialChildIsHiddenInNonConfidentialParent(t *testing.T) {
	texts := PartTexts()
	city := cityOfParts(t, texts)
	for _, name := range []string{"opinion", "study"} {
		texts[name] = Replaced(texts[name], "version: 1", "version: 2\nconfidential: true")
	}
	city.Load(strings.ReplaceAll(PoliceWithStudies, "version: 1", "version: 2"))
	Must(t, city.Advance(t.Context(), Monday.Add(time.Hour)))
	c := consultTwice(city)
	c.police.Act(c.child(0), "request", "dung")
	c.wantNothingMissing("a confidential child asks")
	slip, err := c.police.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipSupplement, Case: c.child(0)})
	if err != nil || slip.Case != c.receipt.Number+".1" || c.CaseOf("ward", c.id).Children[0].AwaitsApplicant {
		t.Errorf("Slip of the confidential child = %+v, %v; want its own number, and no sign in the parent that it awaits the applicant", slip, err)
	}
	if shown := c.CaseOf("ward", c.id).Children[0].Breakdown; shown != nil {
		t.Errorf("the ordinary case shows the steps of its confidential child: %+v", shown)
	}
}

func TestReceiptAccessCodeIsShownOnlyToFrontDeskStaff(t *testing.T) {
	c := StaffedCity(t)
	c.Load(StaffedWard + "leave:\n  - {officer: binh, from: '2026-03-02', to: '2026-03-06', substitute: dung}\n")
	id := c.Open("").Case
	c.Act(id, "pass", "an")

	// All of them may read the case. It is assigned to Chi's unit, and Em and Huong are auditors.
	for who, getsCode := range map[string]bool{
		"ward/an": true, "ward/dung": true, "ward/chi": false, "ward/em": false, "province/huong": false,
	} {
		district, officer, _ := strings.Cut(who, "/")
		client := c.AsOfficer(district, officer).InDistrict("ward")
		receipt, err := client.ReceiptCode(t.Context(), id)
		if (receipt.Code != "") != getsCode || errors.Is(err, errs.ErrDenied) == getsCode {
			t.Errorf("ReceiptCode for %s = %q, %v; want a code: %t, or else ErrDenied", who, receipt.Code, err, getsCode)
		}
		slip, err := client.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: id})
		if err != nil || slip.Code != receipt.Code {
			t.Errorf("Slip for %s has the code %q, %v; want %q", who, slip.Code, err, receipt.Code)
		}
	}
}
