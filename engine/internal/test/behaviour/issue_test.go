package behaviour

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// releasing edits the permit so that its signature issues a redacted copy, which the desk has filed earlier.
var releasing = strings.NewReplacer(
	"documents: {", "documents: {original: Bản gốc | Original, redacted: Bản đã che | Redacted copy, ",
	"everywhere:\n", "everywhere:\n  file: {title: Lưu | File, by: desk, needs: [\"original?\", \"redacted?\"]}\n",
	"not_by: [pass], ", "not_by: [pass], issues: [notice, redacted], ",
).Replace(ProcedureTexts["permit"])

func TestApplicantGetsDocumentVersionAttachedAtSigningNotLaterUpload(t *testing.T) {
	ctx := t.Context()
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: new(memory.Attachments)}, releasing)
	Must(t, c.Advance(ctx, Monday))
	citizen := login(c, portal, "citizen")
	number, id := applyOnline(t, c, citizen)
	file := func(name, content string) {
		t.Helper()
		a, err := c.Upload(ctx, strings.NewReader(content))
		Must(t, errors.Join(err, ErrOf(c.Do(ctx, id, engine.Command{Event: "file", Actor: "an", Input: map[string]any{name: a.ID}}))))
	}
	sign := func() error { return ErrOf(c.Do(ctx, id, engine.Command{Event: "sign", Actor: "chi"})) }
	read := func(name string) string { return readPaper(t, citizen, number, name) }

	file("original", "secret")
	c.Act(id, "pass", "an")
	if err := sign(); RefusalCode(err) != string(casefile.CodeNeeds) {
		t.Errorf("without the file: %v", err)
	}
	file("redacted", "first try")
	erasure := Erasure("redacted")
	erasure.Actor = "chi"
	Must(t, ErrOf(c.Do(ctx, id, erasure)))
	if err := sign(); RefusalCode(err) != string(casefile.CodeNeeds) {
		t.Errorf("with an erased file: %v", err)
	}
	if file("redacted", "reviewed"); read("redacted") != "" {
		t.Error("the applicant reads the file before it is issued")
	}
	Must(t, sign())
	if file("redacted", "later"); read("redacted") != "reviewed" || read("original") != "" {
		t.Errorf("the applicant reads %q and %q", read("redacted"), read("original"))
	}
	c.CheckAudit()
}

func TestReplacingAnotherOfficersDecisionFileNeedsHeadsConfirmation(t *testing.T) {
	replace := func(c *beesCase, actor, name string) (isPending bool) {
		c.T.Helper()
		c.do(actor, engine.Correct, engine.Command{Input: map[string]any{name: ScanID, engine.KeyReason: "wrong file"}})
		entries := c.Entries("ward", c.read().ID)
		return entries[len(entries)-1].Kind == journal.CorrectionRequested
	}
	filing := func(name string) engine.Command { return engine.Command{Input: map[string]any{name: ScanID}} }

	c := openBees(t, beesFile)
	c.do("chi", "examine", filing("draft"))
	if !replace(c, "dao", "draft") {
		t.Error("the desk replaces the examiner's draft alone")
	}

	c = openBees(t, beesFile)
	c.do("chi", "examine", engine.Command{})
	c.do("dao", "consult", engine.Command{})
	c.do("binh", "review", engine.Command{})
	if !replace(c, "dao", "draft") {
		t.Error("the desk adds a draft alone")
	}

	c = openBees(t, beesFile)
	c.do("chi", "propose_refusal", engine.Command{Input: map[string]any{engine.KeyReason: "no"}})
	c.do("an", "sign_refusal", engine.Command{})
	sealing := filing("signed")
	sealing.Input[engine.KeyReason] = "no"
	c.do("em", "seal_refusal", sealing)
	if !replace(c, "dao", "signed") {
		t.Error("the desk replaces the signed refusal alone")
	}

	for _, x := range []struct {
		issues, actor, document string
		isPending               bool
	}{
		{"redacted", "an", "redacted", false}, // An has filed it
		{"redacted", "chi", "redacted", true},
		{"redacted", "chi", "form", false},
		{"form", "an", "form", false},
		{"form", "chi", "form", true},
	} {
		c = &beesCase{City: CityRunning(t, strings.Replace(releasing, "[notice, redacted]", "[notice, "+x.issues+"]", 1)), now: Monday}
		c.id = c.Open("").Case
		c.do("an", "file", filing("redacted"))
		c.do("an", "pass", engine.Command{})
		if got := replace(c, x.actor, x.document); got != x.isPending {
			t.Errorf("%+v: pending is %v", x, got)
		}
		c.CheckAudit()
	}
}

func TestTimeLimitInMonthsWarnsOnScheduleWithLeadTimeInHoursDaysOrWeeks(t *testing.T) {
	// The case is opened on Monday 2 March and due on Thursday 2 April, or 42 days later after the pause.
	for _, x := range []struct{ warning, plain, paused string }{
		{"5 days", "03-27 08:00", "05-08 08:00"}, // brought forward from a Saturday
		{"1 week", "03-26 08:00", "05-07 08:00"},
		{"3 working days", "03-30 08:00", "05-11 08:00"},
		{"60 hours", "03-31 12:00", "05-12 12:00"},
	} {
		for pause, want := range map[int]string{0: x.plain, 42: x.paused} {
			c := CityRunning(t, strings.NewReplacer(
				"within: 5 working days,", "within: 1 month,",
				"1 working day after", x.warning+" before",
				"legal: 3 working days", "legal: 1 month",
				"confidential: true", "",
				"    within: 3 working days\n", "    within: 60 days\n",
			).Replace(ConfidentialPermit))
			id := c.Open("").Case
			if pause > 0 {
				c.MustDo(id, "consult", "an", Monday.AddDate(0, 0, 1))
				c.MustDo(id, "answered", "an", Monday.AddDate(0, 0, 1+pause))
			}
			Must(t, c.Advance(t.Context(), Monday.AddDate(0, 3, 0)))
			var got []string
			for _, e := range c.Entries("ward", id) {
				if e.Kind == journal.Warned {
					got = append(got, e.At.In(time.FixedZone("", 7*60*60)).Format("01-02 15:04"))
				}
			}
			if strings.Join(got, ", ") != want {
				t.Errorf("%s before, after a pause of %d days: warned at %v, want %s", x.warning, pause, got, want)
			}
		}
	}
}
