package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// openFollowing opens a permit at an instant, optionally following a case.
func (c *city) openFollowing(follows string, at time.Time) view.CaseDetail {
	c.t.Helper()
	o := opening("")
	o.Follows, o.At = follows, at
	a, err := c.OpenCase(c.t.Context(), o)
	if err != nil {
		c.t.Fatal(err)
	}
	return c.caseOf("ward", a.Case)
}

func TestTheAgeSurvivesRefiling(t *testing.T) {
	c := virtualCity(t)
	first := c.open("").Case
	c.do(first, "withdraw", "applicant", monday.Add(time.Hour))
	second := c.openFollowing(first, monday.AddDate(0, 0, 1))
	// It is left alone until it lapses, without a sweep.
	c.do(second.ID, "pass", "an", monday.AddDate(0, 0, 1))
	c.do(second.ID, "sign", "chi", monday.AddDate(0, 0, 2))
	third := c.openFollowing(second.ID, monday.AddDate(0, 0, 20))
	if third.AgeDays != 20 || !third.Received.Equal(monday) || !third.Opened.Equal(monday.AddDate(0, 0, 20)) {
		t.Errorf("age %d, received %v, opened %v", third.AgeDays, third.Received, third.Opened)
	}
	b := c.journal("ward", third.ID)[0].Opening.Predecessor
	if b.Outcome != "lapsed" || b.Unit != "office" || b.Inferred {
		t.Errorf("%+v", b)
	}
	if v := c.caseOf("ward", first); v.AgeDays != 0 {
		t.Errorf("the first was %d days old at its end", v.AgeDays)
	}
	c.checkAudit()
}

func TestAnAuditReadsAgainWhatAnOpeningSaysOfAnotherCase(t *testing.T) {
	c := virtualCity(t)
	first := c.open("").Case
	second := c.openFollowing(first, monday.AddDate(0, 0, 1))
	// The same opening once more, made by a store that lies about the receipt.
	e := c.journal("ward", second.ID)[0]
	o := *e.Opening
	o.Case, o.Predecessor.FirstOpened = "00000000-0000-7000-8000-000000000002", monday.Add(time.Hour)
	e.Opening, e.Command = &o, o.Case
	var lie casefile.Case
	if err := casefile.Apply(&lie, &e); err != nil {
		t.Fatal(err)
	}
	rec, err := record.EncodeEntry([32]byte{}, &e)
	if err != nil {
		t.Fatal(err)
	}
	row, err := record.EncodeCase(&lie, rec.Hash)
	if err != nil {
		t.Fatal(err)
	}
	like, err := store.Case(t.Context(), c.store, "ward", uuid.MustParse(second.ID))
	if err != nil {
		t.Fatal(err)
	}
	row.Wake = like.Wake
	out, err := c.store.Commit(t.Context(), []store.Change{{Register: e.Register, Row: row, Entries: []store.Record{rec}}})
	if err != nil || out[0].Kind != store.Won {
		t.Fatal(out, err)
	}
	v, err := audit.Store(t.Context(), c.store, nil)
	if err != nil || v.OK || v.FirstDiscrepancy.Case != o.Case || v.FirstDiscrepancy.English != "the previous case was not in the state that this entry records" {
		t.Errorf("%+v, %v", v.FirstDiscrepancy, err)
	}
}

func TestAnApplicantIsRecognised(t *testing.T) {
	c := virtualCity(t)
	first := c.open("").Case
	c.do(first, "withdraw", "applicant", monday.Add(time.Hour))
	second := c.openFollowing("", monday.Add(2*time.Hour))
	if deref(second.Follows) != first || !second.Received.Equal(monday) || !c.journal("ward", second.ID)[0].Opening.Predecessor.Inferred {
		t.Errorf("it follows %q, received %v", deref(second.Follows), second.Received)
	}
	// A case that is open, was followed already or got its result is not followed.
	third := c.openFollowing("", monday.Add(3*time.Hour))
	c.do(third.ID, "pass", "an", monday.Add(4*time.Hour))
	c.do(third.ID, "sign", "chi", monday.Add(5*time.Hour))
	c.do(third.ID, "give", "an", monday.Add(6*time.Hour))
	fourth := c.openFollowing("", monday.Add(7*time.Hour))
	if third.Follows != nil || fourth.Follows != nil {
		t.Errorf("new matters follow %q and %q", deref(third.Follows), deref(fourth.Follows))
	}
	c.do(fourth.ID, "withdraw", "applicant", monday.AddDate(0, 0, 1))
	o := opening("")
	o.Applicant, o.At = "Trần Văn B", monday.AddDate(0, 0, 2)
	other, err := c.OpenCase(t.Context(), o)
	if err != nil || c.caseOf("ward", other.Case).Follows != nil {
		t.Errorf("another applicant follows, %v", err)
	}
	if late := c.openFollowing("", monday.AddDate(0, 0, 32)); late.Follows != nil {
		t.Errorf("months later it follows %q", deref(late.Follows))
	}
	c.checkAudit()
}

func TestErasureEndsRecognition(t *testing.T) {
	c := virtualCity(t)
	first := c.open("").Case
	c.do(first, "withdraw", "applicant", monday.Add(time.Hour))
	if _, err := c.Do(t.Context(), first, erasure(engine.Applicant)); err != nil {
		t.Fatal(err)
	}
	if second := c.openFollowing("", monday.Add(2*time.Hour)); second.Follows != nil {
		t.Errorf("it follows %q", deref(second.Follows))
	}
	c.checkAudit()
}

func TestAnApplicantIsRecognisedByTheOldNameAndTheCorrectedOne(t *testing.T) {
	for name, isSame := range map[string]bool{"Trần Thị B": true, "trần thị bê": true, "Trần Thị Bê Ba": false} {
		c := licenceCity(t)
		o := openLicence(3, monday)
		o.Applicant = o.Values["name"]
		first, err := c.OpenCase(t.Context(), o)
		must(t, err)
		c.expect("", first.Case, because(engine.Correct, "binh", march(2, 10), "name", "Trần Thị Bê"))
		c.do(first.Case, "withdraw", "binh", march(6, 16))
		o = openLicence(3, march(9, 9))
		o.Applicant, o.Values["name"] = name, name
		second, err := c.OpenCase(t.Context(), o)
		must(t, err)
		if isSame {
			c.wantBlame(second.Case, "refiled held office")
		} else {
			c.wantBlame(second.Case)
		}
		c.checkAudit()
	}
}

// The case, the report and the officer's work list agree on whether a late void stands.
func TestALateVoidIsFoundUntilACaseReplacesIt(t *testing.T) {
	c := licenceCity(t)
	id := c.licence()
	check := func(want bool) {
		t.Helper()
		must(t, c.Engine.RunOnce(t.Context()))
		report, err := report.For(c.Client).Report(t.Context(), view.ReportQuery{})
		must(t, err)
		listed, err := c.Cases(t.Context(), engine.Query{Mine: "em", Ended: true})
		must(t, err)
		inReport := slices.ContainsFunc(report.Districts[0].Findings, func(f view.CaseFinding) bool { return f.Indicator == "late-void" })
		if inReport != want || len(listed.Cases) > 0 != want {
			t.Errorf("in the report: %v; listed: %d; want %v", inReport, len(listed.Cases), want)
		}
	}
	c.do(id, engine.Claim, "em", march(2, 10))
	c.expect("", id, because(engine.Void, "binh", march(4, 16)))
	c.do(id, engine.Confirm, "chi", march(4, 16))
	c.wantBlame(id, "late-void held office")
	check(true)

	o := openLicence(3, march(5, 9))
	o.Follows = id
	_, err := c.OpenCase(t.Context(), o)
	must(t, err)
	c.wantBlame(id)
	check(false)
}
