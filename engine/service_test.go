package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/view"
)

// portal may act for everybody whom an administrator can grant.
var portal = auth.Service{Name: "portal", Procedures: []string{"permit"}, ForOfficers: true, ForApplicants: true}

// through returns the client of a service of the ward that acts for an officer, or for "applicant:ID".
func through(c *City, s auth.Service, whom string) *engine.Client {
	who := engine.Identity{District: "ward", Service: &s, Officer: whom}
	if id, ok := strings.CutPrefix(whom, "applicant:"); ok {
		who.Officer, who.Applicant = "", id
	}
	return c.As(who).In(i18n.EN)
}

// apply opens a permit as the caller of a client, now.
func apply(t *testing.T, client *engine.Client, id string) (engine.Result, error) {
	o := PermitOpening(id)
	o.Actor, o.At, o.Applicant = "", time.Time{}, ""
	if attachment, err := client.Upload(t.Context(), strings.NewReader("form")); err == nil {
		o.Input["form"] = attachment.ID
	}
	return client.OpenCase(t.Context(), o)
}

// isAboutPosition reports whether a line tells the length of a log or register, as any seal does.
func isAboutPosition(line string) bool {
	return strings.Contains(line, ".Position") || strings.Contains(line, ".UpTo") || strings.Contains(line, "up to record") || strings.HasPrefix(line, "As of")
}

// Whatever a service asks about cases that are not its own, the answer is the same as if there were none.
func TestOtherCasesDoNotExistForAService(t *testing.T) {
	t.Parallel()
	elsewhere, trusted := portal, portal
	elsewhere.Procedures, trusted.ForHeads = []string{"certified-copy"}, true
	for name, c := range map[string]struct {
		service auth.Service
		whom    string
		city    func(*testing.T, bool) *probed
	}{
		"an applicant whom the desk has named alike": {service: portal, whom: "applicant:" + markedApplicant},
		"an officer, for another procedure":          {service: elsewhere, whom: "binh"},
		"the reader of a confidential case":          {trusted, "an", newConfidential},
	} {
		t.Run(name, func(t *testing.T) {
			if c.city == nil {
				c.city = func(t *testing.T, withCases bool) *probed { return newProbed(t, binhOfTheWard, withCases) }
			}
			full, empty := c.city(t, true), c.city(t, false)
			ask := func(p *probed) []reply {
				all := full.copies(through(p.City, c.service, c.whom))
				clients := map[string]*engine.Client{"now": all["Within, all"], "then": all["At, in the ward"]}
				return p.probe(clients, []string{full.id, full.number, full.number + ".1", listedCode}, func(q *question) bool {
					return q.is(ofCase) || !q.is(changing) && !strings.HasPrefix(q.name, "Coverage")
				})
			}
			before := full.written("ward", "police")
			sameReplies(t, ask(full), ask(empty), isAboutPosition)
			if after := full.written("ward", "police"); after != before {
				t.Errorf("the ward was changed:\n%s\n%s", before, after)
			}
		})
	}
}

// The officers write markers all over an applicant's own case. No question shows one, or names them.
func TestAnApplicantSeesNothingOfTheOffice(t *testing.T) {
	t.Parallel()
	p := newProbed(t, binhOfTheWard, false)
	pat, binh := through(p.City, portal, "applicant:pat"), p.AsOfficer("ward", "binh")
	opened, err := apply(t, pat, "")
	Must(t, err)
	for _, cmd := range []engine.Command{
		{Event: engine.Claim},
		{Event: engine.Note, Input: map[string]any{engine.Reason: markedNote}},
		{
			Event: engine.Correct,
			Input: map[string]any{
				"name":        markedName,
				engine.Reason: markedReason,
				"form":        receive(p.City, markedAttachment).ID,
			},
		},
	} {
		_, err := binh.Do(t.Context(), opened.Case, cmd)
		Must(t, err)
	}
	if doc, _ := binh.Case(t.Context(), opened.Case); doc.Pending != nil {
		_, err := p.AsOfficer("ward", "an").Do(t.Context(), opened.Case, engine.Command{Event: engine.Confirm})
		Must(t, err)
	}
	Must(t, p.Advance(t.Context(), probeTime.AddDate(0, 0, 10))) // so that there are findings

	p.id = opened.Case
	answered := map[string]bool{}
	for _, r := range p.probe(p.copies(pat), []string{opened.Number}, always) {
		text := strings.ReplaceAll(r.text(), markedApplicant, "")
		if len(markersIn(text)) > 0 || strings.Contains(text, " binh\n") || strings.Contains(text, binhOfTheWard) || strings.Contains(text, ".Findings") {
			t.Fatalf("%s shows too much:\n%s", r.what, text)
		}
		if method, _, _ := strings.Cut(r.name, ","); r.err == nil {
			answered[method] = true
		}
	}
	for _, method := range []string{"Case", "Cases", "Do", "DoEach", "Options", "Procedure", "ReceiptCode", "Upload"} {
		if !answered[method] {
			t.Errorf("%s never succeeds", method)
		}
		delete(answered, method)
	}
	if len(answered) > 0 {
		t.Errorf("these succeed too: %v", answered)
	}
	doc, err := pat.Case(t.Context(), opened.Number)
	if Must(t, err); len(doc.Values) != 1 || doc.Values["size"] != "3" || doc.Progress == nil || len(doc.Next) != 2 || doc.Next[0].Event != "withdraw" {
		t.Errorf("their case: %+v", doc)
	}
	if text := render.Text(doc, i18n.EN); strings.Contains(text, "not claimed") {
		t.Errorf("Binh has it, but they read:\n%s", text)
	}
	if _, err := pat.Options(t.Context(), opened.Case, engine.Opening{Command: engine.Command{Event: "pass"}}); RefusalCode(err) != "not_yours" {
		t.Errorf("the form of an officer's move: %v", err)
	}
}

func TestApplicantsOfAServiceAreApart(t *testing.T) {
	p := newProbed(t, binhOfTheWard, false)
	rival := portal
	rival.Name = "rival"
	pat := through(p.City, portal, "applicant:pat")
	opened, err := apply(t, pat, "1")
	Must(t, err)
	if e := opened.Entry; e.Actor != engine.Applicant || e.Service != "portal" || e.Channel != casefile.ChannelService {
		t.Errorf("the entry: %+v", e)
	}
	attachment, err := pat.Attachment(t.Context(), opened.Case, "form")
	Must(t, err)
	Must(t, attachment.Close())
	for name, other := range map[string]*engine.Client{
		"another applicant": through(p.City, portal, "applicant:sam"), "one who is spelt alike": through(p.City, portal, "applicant:Pat"),
		"the same id at another service": through(p.City, rival, "applicant:pat"),
	} {
		_, readErr := other.Case(t.Context(), opened.Case)
		_, moveErr := other.Do(t.Context(), opened.Case, engine.Command{Event: "withdraw"})
		list, err := other.Cases(t.Context(), engine.Query{})
		if !errors.Is(readErr, engine.ErrNotFound) || !errors.Is(moveErr, engine.ErrNotFound) || err != nil || len(list.Cases) > 0 {
			t.Errorf("%s: %v, %v, %v, %d cases", name, readErr, moveErr, err, len(list.Cases))
		}
	}
	for _, whom := range []string{"applicant:sam", "applicant:Pat"} {
		if own, err := apply(t, through(p.City, portal, whom), "1"); err != nil || own.Replayed || own.Case == opened.Case {
			t.Errorf("%s uses the same command id: %+v, %v", whom, own, err)
		}
	}
	if again, err := apply(t, pat, "1"); err != nil || !again.Replayed || again.Case != opened.Case {
		t.Errorf("a retry: %+v, %v", again, err)
	}
	if _, err := pat.OpenCase(t.Context(), engine.Opening{Procedure: "permit", Applicant: "sam"}); !errors.Is(err, engine.ErrDenied) {
		t.Errorf("in another's name: %v", err)
	}
	worker := portal
	worker.Tasks = []string{"check"}
	if _, err := through(p.City, worker, "").OpenCase(t.Context(), engine.Opening{Procedure: "permit"}); !errors.Is(err, engine.ErrDenied) || !strings.Contains(err.Error(), "only for a person") {
		t.Errorf("for nobody: %v", err)
	}
	if _, err := pat.Do(t.Context(), opened.Case, engine.Command{Event: "pass"}); RefusalCode(err) != "not_yours" {
		t.Errorf("an officer's move: %v", err)
	}
	_, err = pat.Do(t.Context(), opened.Number, engine.Command{Event: "withdraw", For: engine.Applicant})
	Must(t, err)
	if list, err := pat.Cases(t.Context(), engine.Query{Ended: true}); err != nil || len(list.Cases) != 1 {
		t.Errorf("their list: %+v, %v", list, err)
	}
	p.CheckAudit()
}

func TestOnlyTheUploaderHandsAFileIn(t *testing.T) {
	p := newProbed(t, binhOfTheWard, false)
	rival := portal
	rival.Name = "rival"
	pat, binh := through(p.City, portal, "applicant:pat"), p.AsOfficer("ward", "binh")
	for _, c := range []struct{ uploader, owner *engine.Client }{{pat, pat}, {binh, through(p.City, portal, "binh")}} {
		attachment, err := c.uploader.Upload(t.Context(), strings.NewReader("a passport"))
		Must(t, err)
		o := PermitOpening("")
		o.Actor, o.At, o.Applicant, o.Input["form"] = "", time.Time{}, "", attachment.Named("passport.pdf").ID
		for i, thief := range []*engine.Client{through(p.City, portal, "applicant:sam"), through(p.City, rival, "applicant:pat"), p.AsOfficer("ward", "an"), p.AsOfficer("police", "binh")} {
			if _, err := thief.OpenCase(t.Context(), o); err == nil || i < 3 && !strings.Contains(err.Error(), "uploaded by someone other") {
				t.Errorf("thief %d: %v", i, err)
			}
		}
		_, err = c.owner.OpenCase(t.Context(), o)
		Must(t, err)
	}
}

// withDecision lets the desk decide a permit at once, or file a report for the office's own use.
var withDecision = strings.NewReplacer(
	"documents: {", "documents: {letter: Văn bản | Letter, report: Báo cáo | Report, ",
	"      pass: {", `      study: {title: Xét | Study, needs: [report, reason]}
      grant: {title: Cấp | Grant, needs: [letter, reason], issues: result, to: granted}
      refuse: {title: Từ chối | Refuse, needs: [letter, reason], issues: refusal, to: notify}
      pass: {`,
	"  sign:\n", `  notify:
    {owner: desk, duty: Báo | Notify, within: 1 working day, moves: {told: {title: Đã báo | Told, needs: [reason], to: turned_down}}}
  granted: {title: Đã cấp | Granted, outcome: done}
  turned_down: {title: Bị từ chối | Refused, outcome: refused}
  sign:
`)

func TestAnApplicantGetsTheDecisionAndNoMore(t *testing.T) {
	ctx := t.Context()
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{}}, withDecision.Replace(ProcedureTexts["permit"]))
	Must(t, c.Advance(ctx, Monday))
	pat, binh := through(c, portal, "applicant:pat"), c.AsOfficer("ward", "binh")
	for decision, why := range map[string]string{"grant": "", "refuse": "Too big for …"} {
		opened, err := apply(t, pat, "")
		Must(t, err)
		do := func(event, document, reason string) {
			t.Helper()
			cmd := engine.Command{Event: event, Input: map[string]any{engine.Reason: reason}}
			if document != "" {
				attachment, err := binh.Upload(ctx, strings.NewReader(document))
				Must(t, err)
				cmd.Input[document] = attachment.ID
			}
			_, err := binh.Do(ctx, opened.Case, cmd)
			Must(t, err)
		}
		do("study", "report", "between us")
		if do(decision, "letter", "Too big for Trần Thị B"); decision == "refuse" {
			do("told", "", "between us")
		}
		doc, err := pat.Case(ctx, opened.Case)
		Must(t, err)
		code, err := pat.ReceiptCode(ctx, opened.Case)
		Must(t, err)
		public, err := c.Receipt(ctx, code.Number, code.Code, i18n.EN)
		if Must(t, err); doc.Progress.Why != why || public.Why != why || len(doc.Documents) != 2 {
			t.Errorf("%s: they read %q, by the receipt %q, and have %+v", decision, doc.Progress.Why, public.Why, doc.Documents)
		}
		if text := render.Text(doc, i18n.EN); !strings.Contains(text, why) || strings.Contains(text, "between us") {
			t.Errorf("%s, in words:\n%s", decision, text)
		}
		letter, err := pat.Attachment(ctx, opened.Case, "letter")
		Must(t, err)
		Must(t, letter.Close())
		if _, err := pat.Attachment(ctx, opened.Case, "report"); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("%s: the office's report: %v", decision, err)
		}
		for seq := range doc.Seq {
			if _, err := pat.Attachment(ctx, opened.Case, fmt.Sprint("report@", seq+1)); !errors.Is(err, engine.ErrNotFound) {
				t.Errorf("%s: the office's report by entry %d: %v", decision, seq+1, err)
			}
		}
		if _, err := binh.Do(ctx, opened.Case, engine.Command{Event: engine.TakeBack}); err == nil || !strings.Contains(err.Error(), "reopen") {
			t.Errorf("%s is taken back: %v", decision, err)
		}
	}
}

func TestAServiceCannotSignForItself(t *testing.T) {
	p := newProbed(t, binhOfTheWard, false)
	trusted, narrow := portal, portal
	trusted.ForHeads, narrow.ForOfficers, narrow.ForApplicants = true, false, false
	opened, err := apply(t, through(p.City, portal, "binh"), "1")
	Must(t, err)
	do := func(s auth.Service, whom, event string) error {
		_, err := through(p.City, s, whom).Do(t.Context(), opened.Case, engine.Command{Event: event})
		return err
	}
	Must(t, do(portal, "binh", "pass"))
	for name, err := range map[string]error{
		"a head": do(portal, "dung", "sign"), "the auditor": do(trusted, "em", "sign"), "the administrator": do(trusted, "gam", "sign"),
		"one who left": do(trusted, "khanh", "sign"), "the applicant as an officer": do(trusted, engine.Applicant, "withdraw"),
		"an officer without the grant": do(narrow, "chi", "sign"), "an applicant without it": do(narrow, "applicant:pat", "withdraw"),
		"nobody": do(trusted, "", "sign"), "an audit as a head": through(p.City, trusted, "dung").Can(t.Context(), auth.OpAudit, ""),
	} {
		if !errors.Is(err, engine.ErrDenied) {
			t.Errorf("%s: %v", name, err)
		}
	}

	// Chi is no head, but signing needs a second person.
	doc, err := through(p.City, portal, "chi").Case(t.Context(), opened.Case)
	Must(t, err)
	isOffered := slices.ContainsFunc(doc.Next, func(o view.Option) bool { return o.Event == "sign" && o.Possible })
	if err := do(portal, "chi", "sign"); RefusalCode(err) != "separation_of_duties" || isOffered {
		t.Errorf("both pairs of eyes: %v, offered: %t", err, isOffered)
	}
	if message := doc.Journal[1].Message; !strings.Contains(message, binhOfTheWard) || !strings.Contains(message, "via the service portal") {
		t.Errorf("the journal says: %s", message)
	}
	p.Load(p.file + "leave: [{officer: dung, from: \"2026-03-16\", to: \"2026-03-20\", substitute: chi}]\n")
	Must(t, p.Advance(t.Context(), probeTime.Add(time.Hour)))
	if err := do(portal, "chi", engine.Claim); !errors.Is(err, engine.ErrDenied) {
		t.Errorf("a head's substitute: %v", err)
	}
	Must(t, do(trusted, "chi", "sign"))

	audit, err := audit.Store(t.Context(), p.Store, nil)
	Must(t, err)
	if !audit.OK || !slices.ContainsFunc(audit.Findings, func(f view.AuditFinding) bool { return f.Check == view.CheckService && f.Count == 3 }) {
		t.Errorf("the audit: %+v", audit)
	}
}

// The officers of a ward that continues the service's district were never entrusted to it.
func TestAServiceDoesNotFollowAMerger(t *testing.T) {
	c := StaffedCity(t)
	Must(t, through(c, portal, "binh").Can(t.Context(), auth.OpCaseList, ""))
	c.Load(Replaced(StaffedWard, "district: ward", "district: town\ncontinues: ward"))
	for _, whom := range []string{"binh", "applicant:pat"} {
		if _, err := through(c, portal, whom).Within("town").Cases(t.Context(), engine.Query{}); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("%s: %v", whom, err)
		}
	}
}
