package engine_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// consulted is a permit that has asked the police for two opinions, and its applicant's receipt.
type consulted struct {
	*City
	police  *City
	id      string
	receipt view.ReceiptCode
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
	return &consulted{City: c, police: c.AtPolice(), id: id, receipt: receipt}
}

func (c *consulted) child(i int) string { return c.Row("ward", c.id).Children[i].ID }

func (c *consulted) lookUp() view.Progress {
	c.T.Helper()
	seen, err := c.Receipt(c.T.Context(), c.receipt.Number, c.receipt.Code, i18n.EN)
	Must(c.T, err)
	return seen
}

func (c *consulted) send(base string) (view.Progress, error) {
	return c.Supply(c.T.Context(), c.receipt.Number, c.receipt.Code, base, uploads("%PDF-1.7 a scan", "plan", "item-1"), i18n.EN)
}

func (c *consulted) wantNothingMissing(when string) {
	c.T.Helper()
	if seen := c.lookUp(); seen.Awaits != "" || len(seen.Lacks)+len(seen.Uploads) > 0 || seen.AwaitedBy != nil || seen.IsReady {
		c.T.Errorf("%s: awaits %q, lacks %q, ready %t", when, seen.Awaits, seen.Lacks, seen.IsReady)
	}
}

// endOfMarch returns the midnight that ends a day of March 2026 in Viet Nam.
func endOfMarch(day int) time.Time { return time.Date(2026, 3, day, 17, 0, 0, 0, time.UTC) }

func TestTheLookupShowsWhatAChildAsksFor(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	before := c.lookUp()
	_, err := c.police.Do(t.Context(), c.child(0), engine.Command{
		Event: "request", Actor: "dung",
		Input: map[string]any{
			"lacks":       []string{"plan"},
			"items":       []string{"A deed"},
			engine.Reason: "Trần Thị B showed Nguyễn An no exit",
		},
	})
	Must(t, err)
	seen := c.lookUp()
	if strings.Join(slices.Sorted(slices.Values(seen.Lacks)), "+") != "A deed+Plan" || len(seen.Uploads) != 2 || seen.Why != "… showed … no exit" || !Deref(seen.AwaitedBy).Equal(endOfMarch(12)) {
		t.Fatalf("lacks %q because %q by %v, uploads %v", seen.Lacks, seen.Why, seen.AwaitedBy, seen.Uploads)
	}
	rest := seen
	rest.Awaits, rest.Lacks, rest.Why, rest.AwaitedBy, rest.Uploads, rest.Base = "", before.Lacks, "", nil, nil, before.Base
	got, _ := json.Marshal(rest)
	if want, _ := json.Marshal(before); string(got) != string(want) {
		t.Errorf("something else has changed:\n%s\n%s", got, want)
	}

	root := c.CaseOf("ward", c.id)
	if !root.Children[0].AwaitsApplicant || root.Children[1].AwaitsApplicant || !strings.Contains(render.Text(root, i18n.EN), "waiting for the applicant") {
		t.Errorf("the desk sees %+v", root.Children)
	}

	after, err := c.send(seen.Base)
	Must(t, err)
	if c.Row("police", c.child(0)).State != "asked" || after.Number != c.receipt.Number || !Deref(after.Promised).Equal(*before.Promised) {
		t.Errorf("after the upload: %+v", after)
	}
	c.wantNothingMissing("after the upload")
	c.CheckAudit()
}

func TestTheSlipsOfAChildAreForTheApplicantsOwnCase(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(0), "request", "dung")
	Must(t, ErrOf(c.send("")))
	own, err := c.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: c.id})
	Must(t, err)
	for kind, due := range map[view.SlipKind]string{view.SlipSupplement: "12/03/2026", view.SlipReceipt: own.Due} {
		slip, err := c.police.Slip(t.Context(), engine.SlipQuery{Kind: kind, Case: c.child(0)})
		Must(t, err)
		if slip.Case != c.receipt.Number || slip.Code != "" || slip.Procedure != own.Procedure || slip.Phone != "0900 111 222" || !strings.Contains(slip.Due, due) {
			t.Errorf("%+v", slip)
		}
	}
	slip, err := c.AsOfficer("police", "dung").Slip(t.Context(), engine.SlipQuery{Kind: view.SlipSupplement, Case: c.child(0)})
	if err != nil || slip.Case != c.receipt.Number || slip.Code != "" || slip.Phone != "" {
		t.Errorf("for an officer who may not read the permit: %+v, %v", slip, err)
	}
}

// With the applicant's code, the asked office could read their case and upload documents in their name.
func TestAChildNeverHandsOutTheApplicantsCode(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	own, err := c.AsOfficer("police", "dung").ReceiptCode(t.Context(), c.child(0))
	Must(t, err)
	if own.Number != c.receipt.Number+".1" {
		t.Errorf("the child's number is %s", own.Number)
	}
	if _, err := c.Receipt(t.Context(), c.receipt.Number, own.Code, i18n.EN); !errors.Is(err, engine.ErrUnauthenticated) {
		t.Errorf("the applicant's case, with the child's code: %v", err)
	}
}

func TestTwoChildrenAreAnsweredOneAtATime(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(1), "request", "dung")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 1)))
	c.police.Act(c.child(0), "request", "dung")
	first := c.lookUp()
	if !Deref(first.AwaitedBy).Equal(endOfMarch(12)) {
		t.Fatalf("first due %v", first.AwaitedBy)
	}
	var errs [4]error
	Together(len(errs), func(i int) (engine.Result, error) {
		_, errs[i] = c.send(first.Base)
		return engine.Result{}, nil
	})
	accepted := 0
	for _, err := range errs {
		if err == nil {
			accepted++
		} else if !errors.Is(err, engine.ErrConflict) || errors.As(err, new(*engine.RefusedError)) {
			t.Errorf("a repeated upload: %v", err)
		}
	}
	if _, err := c.send(first.Base); !errors.Is(err, engine.ErrConflict) || accepted != 1 {
		t.Errorf("%d accepted, and a later retry: %v", accepted, err)
	}
	second := c.lookUp()
	if !Deref(second.AwaitedBy).Equal(endOfMarch(13)) || c.Row("police", c.child(0)).State != "lacking" {
		t.Fatalf("second due %v", second.AwaitedBy)
	}
	Must(t, ErrOf(c.send(second.Base)))
	c.wantNothingMissing("after both uploads")
}

func TestAnUploadGoesToTheRequestThatTheApplicantSaw(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(1), "request", "dung")
	seen := c.lookUp()
	c.police.Act(c.child(0), "request", "dung") // it is due on the same day, and now comes first
	if c.lookUp().Base == seen.Base {
		t.Fatal("the look-up has not changed")
	}
	Must(t, ErrOf(c.send(seen.Base)))
	if a, b := c.Row("police", c.child(0)).State, c.Row("police", c.child(1)).State; a != "lacking" || b != "asked" {
		t.Errorf("the children are in %s and %s", a, b)
	}
}

func TestAGrandchildAsksTheApplicant(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(1), "refer", "dung")
	Must(t, c.RunOnce(t.Context()))
	study := c.Row("police", c.child(1)).Children[0].ID
	c.police.Act(study, "request", "dung")
	slip, err := c.police.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipSupplement, Case: study})
	if err != nil || slip.Case != c.receipt.Number || !c.CaseOf("ward", c.id).Children[1].AwaitsApplicant {
		t.Errorf("%+v, %v", slip, err)
	}
	Must(t, ErrOf(c.send(c.lookUp().Base)))
	if state := c.Row("police", study).State; state != "asked" {
		t.Errorf("the study is in %s", state)
	}
}

func TestSomeChildrenAskNothingOfTheApplicant(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(0), "finish", "dung")
	c.wantNothingMissing("a child waits to hand over")
	c.police.Act(c.child(1), "request", "dung")
	seen := c.lookUp()
	c.Act(c.id, "again", "an")
	consultIn(c.City, c.id)
	c.wantNothingMissing("the child was replaced")
	if _, err := c.send(seen.Base); err == nil {
		t.Error("a replaced child took documents")
	}
	c.police.Act(c.child(2), "request", "dung")
	c.Act(c.id, "withdraw", "an")
	c.wantNothingMissing("the case has ended")
}

func TestTheCasesOwnRequestComesFirst(t *testing.T) {
	c := consultTwice(cityOfParts(t, PartTexts()))
	c.police.Act(c.child(0), "request", "dung")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 1)))
	c.Act(c.id, "again", "an")
	c.Act(c.id, "request", "an")
	seen := c.lookUp()
	after, err := c.send(seen.Base)
	if err != nil || !Deref(seen.AwaitedBy).Equal(endOfMarch(13)) || !Deref(after.AwaitedBy).Equal(endOfMarch(12)) {
		t.Errorf("due %v and then %v: %v", seen.AwaitedBy, after.AwaitedBy, err)
	}
}

func TestAConfidentialCaseShowsNoWordsOfItsChild(t *testing.T) {
	texts := PartTexts()
	for name := range texts {
		texts[name] += "confidential: true\n"
	}
	c := consultTwice(cityOfParts(t, texts))
	c.police.Act(c.child(0), "request", "dung")
	if seen := c.lookUp(); !slices.Contains(seen.Lacks, "Other document no. 1") || seen.Why != "" {
		t.Errorf("lacks %q because %q", seen.Lacks, seen.Why)
	}
}

func TestAnApplicantAtAPortalSeesWhatAChildAsksFor(t *testing.T) {
	city := cityOfParts(t, PartTexts())
	applicant := through(city, portal, "applicant:lan")
	opened, err := apply(t, applicant, "")
	Must(t, err)
	c := consultIn(city, opened.Case)
	c.police.Act(c.child(0), "request", "dung")
	doc, err := applicant.Case(t.Context(), c.id)
	Must(t, err)
	if len(doc.Progress.Lacks) != 2 || doc.Progress.Why != "bà … khai thiếu" || len(doc.Children) > 0 || doc.Base == doc.Progress.Base {
		t.Errorf("%+v", doc.Progress)
	}
	Must(t, ErrOf(c.send(doc.Progress.Base)))
}

func TestALookupOutlastsTheDistrictOfAChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{}))}
		city := CityOfParts(t, engine.Config{Store: s, Attachments: &memory.Attachments{}}, PartTexts())
		time.Sleep(time.Second)
		c := consultTwice(city)
		c.police.Act(c.child(0), "request", "dung")
		seen := c.lookUp()
		s.Inject(storetest.Fault{District: "police"})
		if down := c.lookUp(); !down.IsIncomplete || seen.IsIncomplete || down.Promised == nil {
			t.Errorf("%+v", down)
		}
		if _, err := c.send(seen.Base); !errors.Is(err, engine.ErrUnavailable) {
			t.Errorf("an upload: %v", err)
		}
		s.Inject(storetest.Fault{})
		time.Sleep(time.Minute)
		Must(t, ErrOf(c.send(seen.Base)))
	})
}

// The police run a confidential version of the opinion, which was published after the permit.
func TestAConfidentialChildIsNotShownInAnOpenCase(t *testing.T) {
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
		t.Errorf("%+v, %v", slip, err)
	}
	if shown := c.CaseOf("ward", c.id).Children[0].Account; shown != nil {
		t.Errorf("the ordinary case shows the steps of its confidential child: %+v", shown)
	}
}
