package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// licenceOf opens a licence whose applicant is identified only by the field "name", and returns its ID.
func licenceOf(c *City, name string, at time.Time) string {
	c.T.Helper()
	o := openLicence(3, at)
	o.Input["name"] = name
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	return opened.Case
}

func TestLateCaseCanBeVoidedAsDuplicateOnlyIfOtherCaseHasSameApplicant(t *testing.T) {
	c := licenceCity(t)
	first, other, again := licenceOf(c, "Mai Thị Hòa", march(2, 9)), licenceOf(c, "Lê Văn Tám", march(2, 10)), licenceOf(c, "mai thi hoa", march(2, 11))
	at := march(10, 9)
	expect(c, "final", other, because(engine.Void, "binh", at, engine.KeyDuplicateOf, first))
	expect(c, "", other, because(engine.Correct, "binh", at, "name", "Mai Thị Hòa"))
	expect(c, "final", other, because(engine.Void, "binh", at, engine.KeyDuplicateOf, first))

	expect(c, "", again, because(engine.Void, "binh", at, engine.KeyDuplicateOf, first))
	confirm := func() (string, bool) {
		doc, err := c.Options(t.Context(), again, engine.Command{Event: engine.Confirm, Actor: "chi"})
		Must(t, err)
		if !doc.Options[0].Possible {
			return "", false
		}
		return doc.Options[0].Preview.String(), true
	}
	if says, _ := confirm(); !strings.Contains(says, c.CaseOf("ward", first).Number) {
		t.Errorf("the head is not told which case it repeats: %s", says)
	}
	expect(c, "", first, because(engine.Void, "binh", at))
	c.MustDo(first, engine.Confirm, "chi", at)
	if _, isPossible := confirm(); isPossible {
		t.Error("both duplicates can be voided")
	}
	expect(c, "final", again, engine.Command{Event: engine.Confirm, Actor: "chi", At: at})
}

func TestReplacementCaseIsRefusedUntilVoidingOfOriginalIsConfirmed(t *testing.T) {
	c := licenceCity(t)
	mistake := licenceOf(c, "Mai Thị Hòa", Monday)
	expect(c, "", mistake, because(engine.Void, "binh", march(5, 9)))

	opening := openLicence(3, march(5, 9))
	opening.Input["name"] = "Mai Thị Hòa"
	similar, err := c.SimilarCases(t.Context(), opening)
	Must(t, err)
	if len(similar) != 1 || !similar[0].Open || !similar[0].AwaitsVoid {
		t.Fatalf("the similar cases are %+v, want the first case, which waits to be voided", similar)
	}
	mustOpen(c, opening) // an unlinked case need not wait

	opening.Follows = mistake
	if _, err := c.OpenCase(t.Context(), opening); !errors.Is(err, errs.ErrInvalid) {
		t.Fatalf("before the confirmation, the opening gives %v", err)
	}

	c.MustDo(mistake, engine.Confirm, "chi", march(5, 9))
	if from := c.Row("ward", mustOpen(c, opening)).CountsFrom(); !from.Equal(Monday) {
		t.Errorf("the replacement counts from %v", from)
	}
}

func TestCorrectingValueInParentCaseUpdatesOpenChildCaseButNotEndedOne(t *testing.T) {
	c := licenceCity(t)
	id := licenceOf(c, "Mai Thị Hao", Monday)
	c.MustDo(id, "consult", "chi", march(2, 10))
	Must(t, c.RunOnce(t.Context()))
	child := c.Row("ward", id).Children[0].ID
	due := c.Row("police", child).StepTimer.Due
	if got, err := c.Resolve(t.Context(), errs.NounCase, engine.Scope{}, "0001.1"); err != nil || got != child {
		t.Errorf("by the end of its number: %v", err)
	}
	correct := func(name string, hour int) {
		expect(c, "", id, because(engine.Correct, "binh", march(2, hour), "name", name))
		Must(t, c.RunOnce(t.Context()))
	}
	correct("Mai Thị Hoa", 11)
	correct("Mai Thị Hòa", 14)
	if got := c.CaseOf("police", child); got.Values.Text("about") != "Mai Thị Hòa" || !c.Row("police", child).StepTimer.Due.Equal(due) {
		t.Errorf("the child has %v", got.Values)
	}

	_, err := c.InDistrict("police").Do(t.Context(), child, engine.Command{Event: "agree", Actor: "dung", At: march(2, 15)})
	Must(t, err)
	Must(t, c.RunOnce(t.Context()))
	options, err := c.Options(t.Context(), id, because(engine.Correct, "binh", time.Time{}, "name", "Mai Hòa"))
	if Must(t, err); !strings.Contains(options.Options[0].Preview.String(), c.CaseOf("police", child).Number) {
		t.Errorf("the ended child is not named: %s", options.Options[0].Preview)
	}
	correct("Mai Hòa", 16)
	if got := EntryKinds(c.Entries("police", child)); got != "opened corrected corrected moved" {
		t.Errorf("the child's journal: %s", got)
	}
	c.CheckAudit()
}

func TestReopenedChildCaseKeepsLaterOfItsOwnAndParentsValueCorrections(t *testing.T) {
	for _, isOwnLater := range []bool{true, false} {
		c := licenceCity(t)
		id := licenceOf(c, "Mai Thị Hao", Monday)
		c.MustDo(id, "consult", "chi", march(2, 10))
		Must(t, c.RunOnce(t.Context()))
		child := c.Row("ward", id).Children[0].ID
		inChild := func(cmd engine.Command) {
			t.Helper()
			Must(t, errors.Join(ErrOf(c.InDistrict("police").Do(t.Context(), child, cmd)), c.RunOnce(t.Context())))
			if c.Row("police", child).Pending != nil {
				t.Fatal("a head must confirm")
			}
		}
		inChild(engine.Command{Event: "agree", Actor: "dung", At: march(2, 11)})
		want := "From the parent"
		if !isOwnLater {
			inChild(because(engine.Correct, "dung", march(2, 12), "about", "Own"))
		}
		expect(c, "", id, because(engine.Correct, "binh", march(2, 14), "name", want))
		if Must(t, c.RunOnce(t.Context())); isOwnLater {
			want = "Own"
			inChild(because(engine.Correct, "dung", march(2, 15), "about", want))
		}
		inChild(because(engine.Reopen, "dung", march(2, 16)))
		if got := c.CaseOf("police", child).Values.Text("about"); got != want {
			t.Errorf("the child has %q, want %q", got, want)
		}
		c.CheckAudit()
	}
}

func TestVoidingAndReplacingLateCaseDoesNotRemoveLateness(t *testing.T) {
	c := licenceCity(t)
	late := licenceOf(c, "Mai Thị Hòa", Monday)
	expect(c, "", late, because(engine.Void, "binh", march(10, 9)))
	c.MustDo(late, engine.Confirm, "chi", march(10, 9))
	o := openLicence(9, march(10, 10)) // the longer limit for this size has not run out
	o.Follows, o.Input["name"] = late, "Lê Văn Tám"
	if _, err := c.OpenCase(t.Context(), o); !errors.Is(err, errs.ErrInvalid) {
		t.Fatalf("another applicant follows it: %v", err)
	}
	o.Input["name"] = "Mai Thị Hòa"
	follower, err := c.OpenCase(t.Context(), o)
	Must(t, err)
	wantLate := func(want int) {
		t.Helper()
		report, err := report.For(c.Client).Report(t.Context(), report.ReportQuery{})
		if Must(t, err); report.Districts[0].Cases.Due.Late != want {
			t.Errorf("counted as %+v", report.Districts[0].Cases.Due)
		}
	}
	wantLate(0)
	c.MustDo(follower.Case, "withdraw", "binh", march(10, 11))
	wantLate(1)
}

func TestMistypedTimeOfReceiptCanBeCorrectedOnceManagerConfirms(t *testing.T) {
	c := licenceCity(t)
	id := licenceOf(c, "Mai Thị Hòa", march(3, 8))
	expect(c, "", id, because(engine.ReceivedEarlier, "binh", march(3, 9), engine.KeyStated, "2026-02-03T09:00"))
	c.MustDo(id, engine.Confirm, "chi", march(3, 9))
	expect(c, "", id, because(engine.ReceivedEarlier, "binh", march(3, 10), engine.KeyStated, "2026-03-02T10:00"))
	if !c.CaseOf("ward", id).Result.Overdue {
		t.Error("the case is in time before the head confirms, want it overdue")
	}
	c.MustDo(id, engine.Confirm, "chi", march(3, 11))
	wantInTimeByReceipt(c, id, march(2, 10), march(6, 17))
}

func TestTooEarlyArrivalDateOfSuppliedDocumentsCanBeCorrected(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	expect(c, "", id, WithInput(because("request", "chi", march(6, 9)), engine.KeyLacks, []string{"plan"}))
	supplied := engine.Command{Event: "supplied", Actor: "binh", At: march(9, 10)}
	expect(c, "", id, WithInput(WithInput(supplied, "plan", ScanID), engine.KeyStated, "2026-03-06T10:00"))
	expect(c, "", id, because(engine.ReceivedEarlier, "binh", march(9, 11), engine.KeyStated, "2026-03-09T09:00"))
	c.MustDo(id, engine.Confirm, "chi", march(9, 11))
	wantInTimeByReceipt(c, id, march(9, 9), march(9, 17))
}

// wantInTimeByReceipt checks that a case is on time because its time of receipt was corrected to a later one, and that
// the audit reports the time gained.
func wantInTimeByReceipt(c *City, id string, received, due time.Time) {
	c.T.Helper()
	got := c.CaseOf("ward", id)
	c.CheckBreakdown(&got)
	c.CheckProofs(&got)
	if got.Result.Overdue || got.Breakdown.LateSeconds > 0 || !got.Result.RunningDue().Equal(due) {
		c.T.Errorf("the result is due %v and %d s late, want %v and in time", got.Result.RunningDue(), got.Breakdown.LateSeconds, due)
	}

	var unrecorded []time.Time
	for _, span := range got.Breakdown.Spans {
		if span.Reason == "unrecorded" || span.Reason == "backlog" {
			unrecorded = append(unrecorded, span.From)
		}
	}
	if len(unrecorded) != 1 || !unrecorded[0].Equal(received) {
		c.T.Errorf("the account has unrecorded time from %v, want only from %v", unrecorded, received)
	}

	verdict, err := audit.Replay(c.T.Context(), c.Store, audit.Options{})
	Must(c.T, err)
	tellsGain := func(f auditview.AuditFinding) bool {
		return f.Check == auditview.CheckOriginalDue && strings.Contains(f.Message.EN, "working time added")
	}
	if !verdict.OK || !slices.ContainsFunc(verdict.Findings, tellsGain) {
		c.T.Errorf("the audit gives %+v, want it to pass and list the time gained", verdict)
	}
}

func TestPreviewShowsHowMistypedTimeChangesTimeOfReceipt(t *testing.T) {
	c := licenceCity(t)
	id := licenceOf(c, "Mai Thị Hòa", march(3, 8))
	cmd := because(engine.ReceivedEarlier, "binh", march(3, 9), engine.KeyStated, "2026-02-03T09:00")
	options, err := c.InLanguage("en").Options(t.Context(), id, cmd)
	Must(t, err)

	i := slices.IndexFunc(options.Options, func(o view.Option) bool { return o.Event == cmd.Event })
	got := options.Options[i].Preview.Effects[0]
	if want := "03/03/2026 08:00 → 03/02/2026 09:00"; got.Title != "Receipt of the application" || got.Text != want {
		t.Errorf("Options previews %+v, want the receipt of the application as %q", got, want)
	}
}
