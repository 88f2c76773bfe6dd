package behaviour

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// openFollowing opens a permit at an instant, optionally following a case.
func openFollowing(c *City, follows string, at time.Time) view.CaseDetail {
	c.T.Helper()
	o := PermitOpening("")
	o.Follows, o.At = follows, at
	a, err := c.OpenCase(c.T.Context(), o)
	if err != nil {
		c.T.Fatal(err)
	}
	return c.CaseOf("ward", a.Case)
}

func TestTheAgeSurvivesRefiling(t *testing.T) {
	c := VirtualCity(t)
	first := c.Open("").Case
	c.MustDo(first, "withdraw", "applicant", Monday.Add(time.Hour))
	second := openFollowing(c, first, Monday.AddDate(0, 0, 1))
	// It is left alone until it lapses, without a sweep.
	c.MustDo(second.ID, "pass", "an", Monday.AddDate(0, 0, 1))
	c.MustDo(second.ID, "sign", "chi", Monday.AddDate(0, 0, 2))
	third := openFollowing(c, second.ID, Monday.AddDate(0, 0, 20))
	if third.AgeDays != 20 || !third.Received.Equal(Monday) || !third.Opened.Equal(Monday.AddDate(0, 0, 20)) {
		t.Errorf("age %d, received %v, opened %v", third.AgeDays, third.Received, third.Opened)
	}
	b := c.Entries("ward", third.ID)[0].Opening.Predecessor
	if b.Outcome != "lapsed" || b.Unit != "office" || b.Inferred {
		t.Errorf("predecessor = %+v, want one that lapsed at the office and is not inferred", b)
	}
	if v := c.CaseOf("ward", first); v.AgeDays != 0 {
		t.Errorf("the first was %d days old at its end", v.AgeDays)
	}
	c.CheckAudit()
}

func TestAnAuditReadsAgainWhatAnOpeningSaysOfAnotherCase(t *testing.T) {
	c := VirtualCity(t)
	first := c.Open("").Case
	second := openFollowing(c, first, Monday.AddDate(0, 0, 1))
	// The same opening once more, made by a store that lies about the receipt.
	e := c.Entries("ward", second.ID)[0]
	o := *e.Opening
	o.Case, o.Predecessor.FirstOpened = "00000000-0000-7000-8000-000000000002", Monday.Add(time.Hour)
	e.Opening, e.Command = &o, o.Case
	var lie casefile.Case
	if err := casefile.Apply(&lie, &e); err != nil {
		t.Fatal(err)
	}
	rec, err := record.EncodeEntry([32]byte{}, &e)
	if err != nil {
		t.Fatal(err)
	}
	row, err := record.RowOf(&lie)
	if err != nil {
		t.Fatal(err)
	}
	like, err := store.Case(t.Context(), c.Store, "ward", uuid.MustParse(second.ID))
	if err != nil {
		t.Fatal(err)
	}
	row.Wake = like.Wake
	out, err := c.Store.Commit(t.Context(), []store.Change{{Register: e.Register, Row: row, Entries: []store.Record{rec}}})
	if err != nil || out[0].Kind != store.Won {
		t.Fatalf("Commit of the forgery = %+v, %v; want Won", out, err)
	}
	v, err := audit.Replay(t.Context(), c.Store, audit.Options{})
	if err != nil || v.OK || v.FirstDiscrepancy.Case != o.Case ||
		v.FirstDiscrepancy.English != "the previous case was not in the state that this entry records" {
		t.Errorf("audit.Replay finds %+v, %v; want a discrepancy in case %s about the state of the previous case", v.FirstDiscrepancy, err, o.Case)
	}
}

func TestAnApplicantIsRecognised(t *testing.T) {
	c := VirtualCity(t)
	first := c.Open("").Case
	c.MustDo(first, "withdraw", "applicant", Monday.Add(time.Hour))
	second := openFollowing(c, "", Monday.Add(2*time.Hour))
	if Deref(second.Follows) != first || !second.Received.Equal(Monday) || !c.Entries("ward", second.ID)[0].Opening.Predecessor.Inferred {
		t.Errorf("it follows %q, received %v", Deref(second.Follows), second.Received)
	}
	// A case that is open, was followed already or got its result is not followed.
	third := openFollowing(c, "", Monday.Add(3*time.Hour))
	c.MustDo(third.ID, "pass", "an", Monday.Add(4*time.Hour))
	c.MustDo(third.ID, "sign", "chi", Monday.Add(5*time.Hour))
	c.MustDo(third.ID, "give", "an", Monday.Add(6*time.Hour))
	fourth := openFollowing(c, "", Monday.Add(7*time.Hour))
	if third.Follows != nil || fourth.Follows != nil {
		t.Errorf("new matters follow %q and %q", Deref(third.Follows), Deref(fourth.Follows))
	}
	c.MustDo(fourth.ID, "withdraw", "applicant", Monday.AddDate(0, 0, 1))
	o := PermitOpening("")
	o.Applicant, o.At = "Trần Văn B", Monday.AddDate(0, 0, 2)
	other, err := c.OpenCase(t.Context(), o)
	if err != nil || c.CaseOf("ward", other.Case).Follows != nil {
		t.Errorf("another applicant follows, %v", err)
	}
	if late := openFollowing(c, "", Monday.AddDate(0, 0, 32)); late.Follows != nil {
		t.Errorf("months later it follows %q", Deref(late.Follows))
	}
	c.CheckAudit()
}

func TestErasureEndsRecognition(t *testing.T) {
	c := VirtualCity(t)
	first := c.Open("").Case
	c.MustDo(first, "withdraw", "applicant", Monday.Add(time.Hour))
	if _, err := c.Do(t.Context(), first, Erasure(engine.ActorApplicant)); err != nil {
		t.Fatal(err)
	}
	if second := openFollowing(c, "", Monday.Add(2*time.Hour)); second.Follows != nil {
		t.Errorf("it follows %q", Deref(second.Follows))
	}
	c.CheckAudit()
}

func TestAnApplicantIsRecognisedByTheOldNameAndTheCorrectedOne(t *testing.T) {
	for name, isSame := range map[string]bool{"Trần Thị B": true, "trần thị bê": true, "Trần Thị Bê Ba": false} {
		c := licenceCity(t)
		o := openLicence(3, Monday)
		o.Applicant = o.Input["name"].(string)
		first, err := c.OpenCase(t.Context(), o)
		Must(t, err)
		expect(c, "", first.Case, because(engine.Correct, "binh", march(2, 10), "name", "Trần Thị Bê"))
		c.MustDo(first.Case, "withdraw", "binh", march(6, 16))
		o = openLicence(3, march(9, 9))
		o.Applicant, o.Input["name"] = name, name
		second, err := c.OpenCase(t.Context(), o)
		Must(t, err)
		if follows := c.CaseOf("ward", second.Case).Follows; (follows != nil) != isSame {
			t.Errorf("the case of %s follows %v", name, follows)
		}
		c.CheckAudit()
	}
}

func TestARetryGetsItsAnswerAfterTheFollowedCaseOfAnotherApplicantIsVoided(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	earlier := filer{name: "Hà Văn Tư"}.file(c, march(2, 9)).ID
	o := filer{name: "Lê Thị Mai"}.opening()
	o.ID, o.Follows = "second", earlier
	first := mustOpen(c, o)

	expect(c, "", earlier, because(engine.Void, "an", march(2, 11)))
	if c.Row("ward", earlier).Pending != nil {
		c.MustDo(earlier, engine.Confirm, "chi", march(2, 11))
	}
	if again, err := c.OpenCase(t.Context(), o); err != nil || !again.Replayed || again.Case != first {
		t.Errorf("the retry gives %q, replayed %v: %v", again.Case, again.Replayed, err)
	}
}
