package behaviour

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The scenarios P20 and P21 in package enginetest have the rules of rounds and objections.

func TestChangedAnswerOfChildCaseAffectsParentOnlyIfParentsUnitHeadConfirms(t *testing.T) {
	decline := engine.Command{Event: engine.Decline, Actor: "chi", At: march(4, 9), Input: map[string]any{engine.KeyReason: "the permit is right"}}
	for name, x := range map[string]struct {
		decision      engine.Command
		answersBefore bool
		state, ground string
	}{
		"confirmed after the answer":  {confirm("chi", march(4, 9)), true, "refused", "hẹp"},
		"confirmed before the answer": {confirm("chi", march(4, 9)), false, "refused", "hẹp"},
		"declined after the answer":   {decline, true, "sign", ""},
		"declined before the answer":  {decline, false, "sign", ""},
	} {
		t.Run(name, func(t *testing.T) {
			// The added transition would fire on any answer, and take the parent to "refused".
			f := newCaseTree(t, "      sign: {title: Ký", "      heard: {title: Có ý kiến | Heard, after: any child, to: refused}\n      sign: {title: Ký")
			f.inChild(0, "agree", march(3, 9))
			f.inChild(1, "agree", march(3, 9))
			f.inChild(0, engine.Reopen, march(3, 10))
			if x.answersBefore {
				f.inChild(0, "object", march(3, 11))
			}
			if got := f.parent(); got.State != "sign" || len(got.Data) > 0 {
				t.Fatalf("before the head has decided, the case is in %s with %+v", got.State, got.Data)
			}
			f.do("", x.decision)
			if !x.answersBefore {
				f.inChild(0, "object", march(4, 10))
			}
			got := f.CaseOf("ward", f.id)
			if got.State != x.state || got.Values.Text("ground") != x.ground || !got.Children[0].ObjectionStands {
				t.Errorf("in %s with %v and %+v", got.State, got.Values, got.Children[0])
			}
			f.CheckAudit()
		})
	}
}

// An objection can miss its deadline through no fault of the office, as when a restore has lost it.
func TestOfficeCanReopenAndAnswerOpinionRequestThatExpiredUnanswered(t *testing.T) {
	f := newCaseTree(t, "      recall: {", "      silence: {title: Im lặng | Silence, after: expiry, to: agreed}\n      recall: {")
	f.inChild(1, "agree", march(3, 9))
	Must(t, f.Advance(t.Context(), march(9, 9)))
	f.inChild(0, engine.Reopen, march(9, 10))
	if request := f.CaseOf(f.parent().Children[0].District, f.parent().Children[0].ID); request.Outcome != "" || !request.AnyOverdue {
		t.Fatalf("the reopened request is in %s, and overdue: %t", request.State, request.AnyOverdue)
	}

	f.inChild(0, "object", march(9, 11))
	if got := f.parent(); got.State != "sign" || !got.Children[0].IsRollbackPending() {
		t.Fatalf("before the head has decided, the case is in %s with %+v", got.State, got.Children[0])
	}
	doubted, err := f.InLanguage(i18n.EN).InDistrict("ward").Case(t.Context(), f.id)
	Must(t, err)
	if !strings.Contains(doubted.Caveat, "The new answer is an objection") {
		t.Errorf("the warning is %q", doubted.Caveat)
	}
	f.do("", confirm("chi", march(9, 14)))
	if got := f.parent().State; got != "refused" {
		t.Errorf("after the head has confirmed, the case is in %s", got)
	}
	f.CheckAudit()
}

// The request is reopened on Monday 9 March, so the office has until Tuesday at 17:00.
func TestReopenedOpinionRequestExpiresAgainSoParentCaseProceeds(t *testing.T) {
	f := newCaseTree(t, "      recall: {", "      silence: {title: Im lặng | Silence, after: expiry, to: agreed}\n      recall: {")
	Must(t, f.Advance(t.Context(), march(9, 9)))
	f.inChild(0, engine.Reopen, march(9, 10))
	f.do("", confirm("chi", march(9, 14)))

	Must(t, f.Advance(t.Context(), march(10, 17)))
	if got := f.parent().State; got != "ask" {
		t.Errorf("at the last moment, the case is in %s", got)
	}
	Must(t, f.Advance(t.Context(), march(10, 18)))
	if got := f.parent(); got.State != "sign" || !got.Children[0].IsSilent() {
		t.Errorf("an hour later, the case is in %s with %+v", got.State, got.Children[0])
	}
	f.CheckAudit()
}

// Silence ends the request on 5 March. Two closed days make it due on the 9th, when the office no longer has it.
func TestReopeningExpiredOpinionRequestDoesNotChangeWhetherItWasOverdue(t *testing.T) {
	for name, x := range map[string]struct {
		closures string
		isLate   bool
	}{
		"without a closure": {"", true},
		"with a closure":    {`closures: [{date: "2026-03-03", to: "2026-03-04", title: Bão | Storm}]`, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newCaseTree(t, "      recall: {", "      silence: {title: Im lặng | Silence, after: expiry, to: agreed}\n      recall: {")
			check := func(when string) {
				found := f.CaseOf("police", f.parent().Children[0].ID).Findings
				if slices.ContainsFunc(found, func(y view.Finding) bool { return y.Indicator == "overdue" }) != x.isLate {
					t.Errorf("%s the reopening, the request has the findings %+v", when, found)
				}
			}
			Must(t, f.Advance(t.Context(), march(11, 8)))
			f.Load(Replaced(Police, "opinion", "advice") + x.closures)
			Must(t, f.Advance(t.Context(), march(11, 9)))
			check("before")

			f.inChild(0, engine.Reopen, march(11, 10))
			f.inChild(0, "object", march(11, 11))
			check("after")
			f.CheckAudit()
		})
	}
}

func TestAskedDistrictFindsChildCaseByNumberButNotItsParent(t *testing.T) {
	now := Monday
	c := CityWith(t, engine.Config{
		Store:       memory.New(memory.Config{}),
		SystemClock: func() time.Time { return now },
		Skew:        -1,
	}, ProcedureTexts["permit"])
	now = now.Add(time.Minute)
	parent := c.OpenNow()
	c.Act(parent, "consult", "an")
	Must(t, c.RunOnce(t.Context()))
	asking := c.CaseOf("ward", parent)

	_, err := c.InDistrict("police").Case(t.Context(), asking.Children[0].Number)
	Must(t, err)
	if _, err := c.InDistrict("police").Case(t.Context(), asking.Number); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the asking case: got %v, want ErrNotFound", err)
	}
}

func TestCaseViewMarksOpinionRequestsAsReplacedUnansweredOrStillObjecting(t *testing.T) {
	f := newCaseTree(t,
		`choose: [{when: "outcomes.all(o, o == 'done')", to: sign}, {to: refused}]`, `choose: [{when: "visits.ask > 5", to: refused}, {to: sign}]`,
		"      sign: {title: Ký", "      again: {title: Hỏi lại | Ask again, sends_back: true, to: ask}\n      sign: {title: Ký",
		"      recall: {", "      silence: {title: Im lặng | Silence, after: expiry, to: agreed}\n      recall: {")
	f.inChild(0, "object", march(3, 9))
	f.inChild(1, "agree", march(3, 9))
	f.do("", engine.Command{Event: "again", Actor: "chi", At: march(3, 10)})
	Must(t, f.Advance(t.Context(), march(9, 9)))

	doc := f.CaseOf("ward", f.id)
	for i, want := range [][3]bool{{true, false, true}, {true, false, false}, {false, true, false}, {false, true, false}} {
		if ch := doc.Children[i]; [3]bool{ch.Replaced, ch.Silent, ch.ObjectionStands} != want {
			t.Errorf("child %d is replaced: %t, silent: %t, and its objection stands: %t", i+1, ch.Replaced, ch.Silent, ch.ObjectionStands)
		}
	}
	doc, err := f.InLanguage(i18n.EN).InDistrict("ward").Case(t.Context(), f.id)
	Must(t, err)
	text := render.Text(doc, i18n.EN)
	for _, want := range []string{"objected on 03/03/2026, and the objection stands", "done; no longer the current request", "done, because no answer came in time"} {
		if !strings.Contains(text, want) {
			t.Errorf("the case does not say %q:\n%s", want, text)
		}
	}
	f.CheckAudit()
}

// silenceHider is a store that clears IsSilence in the entries read from a log, so that a parent records an office's
// silence as an agreement.
type silenceHider struct{ store.Store }

func (s silenceHider) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for rec, err := range s.Store.Log(ctx, district, after) {
			if e, _ := record.DecodeEntry(rec); err == nil && e.IsSilence {
				e.IsSilence = false
				var forged store.Record
				forged, err = record.EncodeEntry([32]byte{}, &e)
				rec.Bytes, rec.Hash = forged.Bytes, forged.Hash
			}
			if !yield(rec, err) {
				return
			}
		}
	}
}

func TestAuditDetectsExpiredOpinionRequestRecordedAsAnswered(t *testing.T) {
	s, now := memory.New(memory.Config{}), Monday
	c := CityWith(t, engine.Config{
		Store:       silenceHider{s},
		SystemClock: func() time.Time { return now },
		Skew:        -1,
	}, ProcedureTexts["permit"])
	now = now.Add(time.Minute)
	parent := c.OpenNow()
	c.Act(parent, "consult", "an")
	Must(t, c.RunOnce(t.Context()))
	now = march(9, 9)
	// Another node ends the child, so that the first learns of it from the log.
	other := OpenCity(t, engine.Config{Store: s, SystemClock: func() time.Time { return now }, Skew: -1})
	_, err := other.InDistrict("police").Do(t.Context(), c.Row("ward", parent).Children[0].ID, engine.Command{Event: "agree", Actor: "dung"})
	if RefusalCode(err) != "closed" {
		t.Fatal(err)
	}
	Must(t, c.RunOnce(t.Context()))
	if child := c.Row("ward", parent).Children[0]; child.EndState != "silent" || child.IsSilent() {
		t.Fatalf("the forgery failed: %+v", child)
	}
	v, err := audit.Replay(t.Context(), s, audit.Options{})
	Must(t, err)
	if v.OK || !strings.Contains(v.FirstDiscrepancy.Message.EN, "because no answer came in time") {
		t.Errorf("audit.Replay finds %+v, want a discrepancy about silence", v.FirstDiscrepancy)
	}
}

func TestMigrationSkipsCaseIfNewVersionWouldDropAnotherOfficesObjection(t *testing.T) {
	edits := []string{
		`choose: [{when: "outcomes.all(o, o == 'done')", to: sign}, {to: refused}]`,
		`choose: [{when: "visits.ask > 5", to: refused}, {to: sign}]`,
	}
	f := newCaseTree(t, edits...)
	f.inChild(0, "object", march(3, 9))
	f.inChild(1, "agree", march(3, 9))
	renamed := strings.NewReplacer(append(edits, "version: 1", "version: 2", "      fire: {", "      safety: {")...).Replace(works)
	Must(t, ErrOf(admin.For(f.Client).Publish(t.Context(), source.File{Name: "works.yaml", Text: []byte(renamed)})))
	f.Load(Replaced(licenceWard("office", ", em: [boss]", nil), "licence: {version: 1}", "works: {version: 2}"))
	Must(t, f.Advance(t.Context(), march(3, 10)))
	doc, err := f.InDistrict("ward").Migrate(t.Context(), engine.Migration{Procedure: "works", From: 1, To: 2, Reason: "renamed"})
	Must(t, err)
	if shown := fmt.Sprintf("%+v", doc); f.parent().Version != 1 || !strings.Contains(shown, "Code:objection") {
		t.Errorf("Migrate = %s, want the case kept at version 1 by the objection", shown)
	}
}
