package behaviour

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// adoptLicence puts a version of the licence in force at an instant. edits are pairs of old and new text.
func adoptLicence(c *City, version int, at time.Time, edits ...string) {
	c.T.Helper()
	Must(c.T, c.Advance(c.T.Context(), at))
	text := strings.NewReplacer(append(edits, "version: 1", "version: "+strconv.Itoa(version))...).Replace(licence)
	_, err := admin.For(c.Client).Publish(c.T.Context(), source.File{Name: "licence.yaml", Text: []byte(text)})
	Must(c.T, err)
	_, err = admin.For(c.Client).Adopt(c.T.Context(), admin.Adoption{Procedure: "licence", Version: version})
	Must(c.T, err)
}

func withdrawLicence(c *City, version int) {
	c.T.Helper()
	_, err := admin.For(c.Operator()).Adopt(c.T.Context(), admin.Adoption{Procedure: "licence", Version: version, Withdraw: true})
	Must(c.T, err)
}

var (
	halfTheTime = []string{"}, 4 working days]", "}, 2 working days]"}
	needsAPlan  = []string{"needs: [form, name, size]", "needs: [form, plan, name, size]"}
)

// receivedOn returns an opening for a licence that was received on paper at an earlier time.
func receivedOn(received string, at time.Time) engine.Opening {
	o := openLicence(3, at)
	o.Received, o.Input[engine.KeyReason] = received, "mất điện"
	return o
}

func mustOpen(c *City, o engine.Opening) string {
	c.T.Helper()
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	return opened.Case
}

func mustVoid(c *City, id string, at time.Time) {
	c.T.Helper()
	expect(c, "", id, because(engine.Void, "binh", at))
	c.MustDo(id, engine.Confirm, "chi", at)
}

// wantVersion checks the procedure version of a licence, and that both its current and its original due date fall on
// the given day of March.
func wantVersion(c *City, id string, version, dueDay int) {
	c.T.Helper()
	got := c.Row("ward", id)
	if legal := got.DeclaredTimer("legal"); got.Version != version || legal.Due.Day() != dueDay || !legal.FirstDue.Equal(legal.Due) {
		c.T.Errorf("version %d, due %v, at first %v; want version %d, due on the %dth", got.Version, legal.Due, legal.FirstDue, version, dueDay)
	}
}

func TestTimeOfReceiptSelectsProcedureVersion(t *testing.T) {
	c := licenceCity(t)
	neighbour := mustOpen(c, openLicence(3, march(6, 9)))
	voided := mustOpen(c, openLicence(3, march(6, 9)))
	adoptLicence(c, 2, march(9, 0), halfTheTime...)
	wantVersion(c, neighbour, 1, 12)

	const friday = "2026-03-06T09:00"
	stated, declined := mustOpen(c, receivedOn(friday, march(9, 8))), mustOpen(c, receivedOn(friday, march(9, 8)))
	later := mustOpen(c, openLicence(3, march(9, 8)))
	wantVersion(c, declined, 1, 13)
	c.MustDo(stated, engine.Confirm, "chi", march(9, 9))
	wantVersion(c, stated, 1, 12)

	expect(c, "", later, because(engine.ReceivedEarlier, "binh", march(9, 9), engine.KeyStated, friday))
	wantVersion(c, later, 2, 11)
	answer, err := c.Describe(t.Context(), c.MustDo(later, engine.Confirm, "chi", march(9, 10)))
	if Must(t, err); answer.Version != 1 {
		t.Errorf("the answer shows version %d", answer.Version)
	}
	wantVersion(c, later, 1, 12)
	slip, err := c.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: later})
	if Must(t, err); !strings.Contains(slip.Due, "12") || !strings.Contains(slip.Limit, "4") {
		t.Errorf("the receipt promises %q, within %q", slip.Due, slip.Limit)
	}

	mustVoid(c, voided, march(9, 10))
	again := openLicence(3, march(9, 11))
	again.Follows = voided
	form, err := c.OpeningOptions(t.Context(), again)
	if Must(t, err); form.Version != 1 {
		t.Errorf("the replacement gets the form of version %d", form.Version)
	}
	wantVersion(c, mustOpen(c, again), 1, 12)

	expect(c, "", declined, because(engine.Decline, "chi", march(12, 9)))
	if wantVersion(c, declined, 2, 11); !c.Row("ward", declined).DeclaredTimer("legal").Expired {
		t.Error("the false receipt has won time")
	}
	c.CheckAudit()
}

func TestBackdatingReceiptToIncompatibleProcedureVersionRequiresVoidingCase(t *testing.T) {
	c := licenceCity(t)
	adoptLicence(c, 2, march(9, 0), "stops: [collect]", "stops: [collect, ask]")
	later := mustOpen(c, openLicence(3, march(9, 8)))
	_, err := c.Do(t.Context(), later, because(engine.ReceivedEarlier, "binh", march(9, 9), engine.KeyStated, "2026-03-06T09:00"))
	if RefusalCode(err) != "not_migrated" || !strings.Contains(err.Error(), "Void the case") {
		t.Errorf("stated later: %v", err)
	}

	stated := mustOpen(c, receivedOn("2026-03-06T09:00", march(9, 9)))
	expect(c, "not_migrated", stated, because(engine.Decline, "binh", march(9, 10)))
	declined, err := c.Do(t.Context(), stated, because(engine.Decline, "chi", march(9, 10)))
	Must(t, err)
	if answer, err := c.Describe(t.Context(), declined); err != nil || answer.Version != 1 || !strings.Contains(answer.Caveat, "Void the case") {
		t.Errorf("declined: %+v, %v", answer, err)
	}
	mustVoid(c, stated, march(9, 11))
	again := openLicence(3, march(9, 11))
	again.Follows = stated
	wantVersion(c, mustOpen(c, again), 2, 13)
	c.CheckAudit()
}

func TestBackdatedCaseUsesProcedureVersionThenInForceUnlessWithdrawn(t *testing.T) {
	c := licenceCity(t)
	adoptLicence(c, 2, march(3, 0), needsAPlan...)
	adoptLicence(c, 3, march(4, 0))
	adoptLicence(c, 4, march(5, 0))
	want := func(received string, version int, asksForPlan bool) {
		t.Helper()
		now, err := c.Now(t.Context())
		Must(t, err)
		o := receivedOn(received, now.Add(time.Hour))
		Must(t, c.Advance(t.Context(), o.At))
		form, err := c.OpeningOptions(t.Context(), o)
		Must(t, err)
		if (form.Options[0].Form.Field("plan") != nil) != asksForPlan {
			t.Errorf("received %s: the form is %+v", received, form.Options[0].Form)
		}
		if asksForPlan {
			o.Input["plan"] = engine.OnPaper
		}
		o.Input["form"] = engine.OnPaper
		if got := c.Row("ward", mustOpen(c, o)).Version; got != version {
			t.Errorf("received %s: version %d, want %d", received, got, version)
		}
	}
	Must(t, c.Advance(t.Context(), march(6, 8)))
	want("2026-01-05T09:00", 1, false) // before the district existed
	want("2026-03-03T09:00", 2, true)
	withdrawLicence(c, 2)
	want("2026-03-03T09:00", 3, false)
	withdrawLicence(c, 4)
	want("2026-03-05T09:00", 3, false)
	withdrawLicence(c, 0)
	want("2026-03-04T09:00", 3, false)
	if _, err := c.OpenCase(t.Context(), receivedOn("2026-03-09T08:00", march(9, 9))); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("received after the procedure was abolished: %v", err)
	}
	c.CheckAudit()
}

func TestReplacementCaseInheritsExternalKeyOfVoidedCase(t *testing.T) {
	c := licenceCity(t)
	opening := func(key, follows string, size int) engine.Opening {
		o := openLicence(size, time.Time{})
		o.Key, o.Follows, o.Input["form"] = key, follows, engine.OnPaper
		return o
	}
	wantReplay := func(o engine.Opening, id string) {
		t.Helper()
		if again, err := c.OpenCase(t.Context(), o); err != nil || !again.Replayed || again.Case != id {
			t.Errorf("sent again: %s, %v; want the answer of %s", again.Case, err, id)
		}
	}
	Must(t, c.Advance(t.Context(), Monday))
	first := mustOpen(c, opening("HS-77", "", 3))
	mustVoid(c, "HS-77", march(2, 10))
	if _, err := c.OpenCase(t.Context(), opening("HS-77", "", 4)); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("without naming the voided case: %v", err)
	}
	wantNotice := func(want string) {
		t.Helper()
		again, err := c.OpenCase(t.Context(), opening("HS-77", "", 3))
		Must(t, err)
		answer, err := c.Describe(t.Context(), again)
		if Must(t, err); answer.Seq != 1 || answer.Warning == nil || !strings.Contains(*answer.Warning, want) {
			t.Errorf("the first answer does not say %q: %+v", want, answer)
		}
	}
	wantNotice("voided; to enter the application again, open a new case and link it to “HS-77”")
	second := mustOpen(c, opening("HS-77", "HS-77", 4))
	wantNotice("voided, and another case has replaced it")
	wantReplay(opening("HS-77", "", 3), first)
	wantReplay(opening("HS-77", "HS-77", 4), second)
	for _, follows := range []string{"HS-77", first} {
		if _, err := c.OpenCase(t.Context(), opening("HS-77", follows, 5)); !errors.Is(err, errs.ErrConflict) {
			t.Errorf("a second replacement: %v", err)
		}
	}

	mustVoid(c, "HS-77", march(2, 11))
	third := mustOpen(c, opening("", "HS-77", 5))
	wantReplay(opening("", "HS-77", 5), third)
	wantReplay(opening("HS-77", first, 4), second)
	if appeal := mustOpen(c, opening("", "HS-77", 6)); c.Row("ward", appeal).Key != "" {
		t.Error("a case has taken the key of one that is not voided")
	}
	if got := c.CaseOf("ward", "HS-77"); got.ID != third || got.Application.Key != "HS-77" {
		t.Errorf("the key leads to %s, not to %s", got.ID, third)
	}
	if got := c.CaseIDs(view.Query{Text: "HS-77"}); len(got) != 3 || !slices.Contains(got, third) {
		t.Errorf("a search finds %v", got)
	}
	c.CheckAudit()
}

// Otherwise the desk could state a false time of receipt, withdraw that statement, and keep the older procedure version
// without anybody noticing.
func TestOnlyManagerCanDeclineBackdatingIfCaseCannotMigrateToCurrentVersion(t *testing.T) {
	c := licenceCity(t)
	adoptLicence(c, 2, march(9, 0), halfTheTime...)
	open, ended := mustOpen(c, receivedOn("2026-03-06T09:00", march(9, 8))), mustOpen(c, receivedOn("2026-03-06T09:00", march(9, 8)))
	expect(c, "", open, because(engine.Decline, "binh", march(9, 9)))
	wantVersion(c, open, 2, 11)
	c.MustDo(ended, "withdraw", "binh", march(9, 9))
	expect(c, "not_migrated", ended, because(engine.Decline, "binh", march(9, 9)))

	withdrawLicence(c, 0)
	abolished := mustOpen(c, receivedOn("2026-03-06T09:00", march(9, 10)))
	expect(c, "not_migrated", abolished, because(engine.Decline, "binh", march(9, 10)))
	declined, err := c.Do(t.Context(), abolished, because(engine.Decline, "chi", march(9, 10)))
	Must(t, err)
	if answer, err := c.Describe(t.Context(), declined); err != nil || answer.Caveat == "" {
		t.Errorf("declined: %+v, %v", answer, err)
	}
	c.CheckAudit()
}

// wantCaveat checks that a case, its options and its row in a list have the same caveat, and that the caveat contains
// want. If want is empty, there must be no caveat.
func wantCaveat(c *City, id, want string) {
	c.T.Helper()
	got := c.CaseOf("ward", id).Caveat
	options, err := c.Options(c.T.Context(), id, engine.Command{})
	Must(c.T, err)
	list, err := c.Cases(c.T.Context(), view.Query{})
	Must(c.T, err)
	isListed := slices.ContainsFunc(list.Cases, func(row view.ListedCase) bool { return row.ID == id && row.Caveat == got })
	if !strings.Contains(got, want) || want == "" && got != "" || options.Caveat != got || !isListed {
		c.T.Errorf("the doubt is %q, with its options %q, listed: %v; want %q", got, options.Caveat, isListed, want)
	}
}

// wantPreview checks that the preview of a command contains each of the texts.
func wantPreview(c *City, id string, o engine.Opening, texts ...string) {
	c.T.Helper()
	doc, err := optionsOf(c.T.Context(), c.Client, id, o)
	if Must(c.T, err); doc.Options[0].Preview == nil {
		c.T.Fatalf("no preview: %+v", doc.Options[0])
	}
	for _, want := range texts {
		if got := doc.Options[0].Preview.String(); !strings.Contains(got, want) {
			c.T.Errorf("the preview lacks %q:\n%s", want, got)
		}
	}
}

func TestCaseWarnsWhenItsProcedureVersionRestsOnUnconfirmedBackdating(t *testing.T) {
	c := licenceCity(t)
	neighbour := mustOpen(c, openLicence(3, march(6, 9)))
	adoptLicence(c, 2, march(9, 0), halfTheTime...)
	Must(t, c.Advance(t.Context(), march(9, 8)))
	friday := func() engine.Opening { return receivedOn("2026-03-06T09:00", march(9, 8)) }
	by := func(event string) engine.Opening {
		return engine.Opening{Command: engine.Command{Event: event, Actor: "chi"}}
	}
	wantPreview(c, "", friday(), "Already follows version 1", "until this is confirmed, the time limits count")
	confirmed, declined, ended := mustOpen(c, friday()), mustOpen(c, friday()), mustOpen(c, friday())
	wantCaveat(c, neighbour, "")
	wantCaveat(c, confirmed, "version 1 of the procedure only because an officer stated that the application was received earlier")

	wantPreview(c, confirmed, by(engine.Confirm), "only if the stated time of receipt is confirmed")
	c.MustDo(confirmed, engine.Confirm, "chi", march(9, 9))
	wantCaveat(c, confirmed, "")

	wantPreview(c, declined, by(engine.Decline), "Migrates to version 2", "→ 11/03/2026")
	expect(c, "", declined, because(engine.Decline, "chi", march(9, 9)))
	wantCaveat(c, declined, "")

	c.MustDo(ended, "withdraw", "binh", march(9, 9))
	wantPreview(c, ended, by(engine.Decline), "Stays on version 1")
	expect(c, "", ended, because(engine.Decline, "chi", march(9, 9)))
	wantCaveat(c, ended, "ended under version 1")

	// The replacement of a voided case may state a receipt too.
	mustVoid(c, declined, march(9, 10))
	again := receivedOn("2026-03-06T09:00", march(9, 11))
	again.Follows = declined
	wantCaveat(c, mustOpen(c, again), "has yet to confirm")
	c.CheckAudit()
}

func TestABlankTimeOfReceiptOpensNoCase(t *testing.T) {
	c := licenceCity(t)
	_, err := c.OpenCase(t.Context(), receivedOn("  ", march(3, 9)))
	if opened := len(c.Rows("ward")); RefusalCode(err) != "needs" || opened != 0 {
		t.Errorf("%d cases were opened: %v", opened, err)
	}
}

func TestCommandIsAcceptedWithBlankInputWhoseKeyNamesTimerOrDocument(t *testing.T) {
	c := VirtualCity(t)
	for _, name := range []string{"visit", "form"} {
		pass := engine.Command{Event: "pass", Actor: "an", Input: map[string]any{name: " "}}
		if _, err := c.Do(t.Context(), c.Open("").Case, pass); err != nil {
			t.Errorf("Do with a blank %s = %v, want no error", name, err)
		}
	}
}
