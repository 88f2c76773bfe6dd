package behaviour

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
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

func TestRefiledCaseCountsItsAgeFromReceiptOfFirstApplication(t *testing.T) {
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
	if b.Outcome != "lapsed" || b.Unit != "office" {
		t.Errorf("predecessor = %+v, want one that lapsed at the office", b)
	}
	if v := c.CaseOf("ward", first); v.AgeDays != 0 {
		t.Errorf("the first was %d days old at its end", v.AgeDays)
	}
	c.CheckAudit()
}

func TestAuditDetectsRefiledCaseWithForgedOpeningTimeOfEarlierCase(t *testing.T) {
	c := VirtualCity(t)
	first := c.Open("").Case
	second := openFollowing(c, first, Monday.AddDate(0, 0, 1))
	// Store a copy of the opening that states a false opening time for its predecessor.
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
	out, err := c.Store.Commit(t.Context(), []store.Change{{ConfigLog: e.ConfigLog, Row: row, Entries: []store.Record{rec}}})
	if err != nil || out[0].Kind != store.Won {
		t.Fatalf("Commit of the forgery = %+v, %v; want Won", out, err)
	}
	v, err := audit.Replay(t.Context(), c.Store, audit.Options{})
	if err != nil || v.OK || v.FirstDiscrepancy.Case != o.Case ||
		v.FirstDiscrepancy.English != "what this entry records about the earlier case that it continues does not match that case" {
		t.Errorf("audit.Replay finds %+v, %v; want a discrepancy in case %s about the state of the previous case", v.FirstDiscrepancy, err, o.Case)
	}
}

func TestSimilarCasesMatchesBothOldAndCorrectedApplicantName(t *testing.T) {
	c := licenceCity(t)
	first, err := c.OpenCase(t.Context(), openLicence(3, Monday))
	Must(t, err)
	expect(c, "", first.Case, because(engine.Correct, "binh", march(2, 10), "name", "Trần Thị Bê"))
	c.MustDo(first.Case, "withdraw", "binh", march(6, 16))

	for name, want := range map[string][]string{"Trần Thị B": {first.Number}, "trần thị bê": {first.Number}, "Trần Thị Bê Ba": nil} {
		o := openLicence(3, time.Time{})
		o.Applicant, o.Input["name"] = name, name
		o.Input["form"] = engine.OnPaper // the same file would match under any name
		wantSimilar(t, c.Client, o, want...)
	}
}

func TestRetriedOpeningReturnsSameCaseAfterLinkedEarlierCaseIsVoided(t *testing.T) {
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
