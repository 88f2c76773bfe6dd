package behaviour

import (
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// portal is a service that may act for both officers and applicants.
var portal = view.Service{Name: "portal", Procedures: []string{"permit"}, ForOfficers: true, ForApplicants: true}

// through returns the client of a service of the ward that acts for an officer. If officer is empty, the service acts
// for nobody.
func through(c *City, s view.Service, officer string) *engine.Client {
	return c.As(view.Identity{District: "ward", Service: &s, Officer: officer}).InLanguage(i18n.EN)
}

// login returns the client of an applicant of a service.
func login(c *City, s view.Service, id string) *applicant.Client {
	return applicant.WithLogin(c.Engine, &s, id).InLanguage(i18n.EN)
}

// permitApplication returns an application for a permit in the ward, with a form that an applicant has uploaded.
func permitApplication(t *testing.T, uploader *applicant.Client) applicant.Application {
	t.Helper()
	form, err := uploader.Upload(t.Context(), "form.pdf", strings.NewReader(scanOfPaper))
	Must(t, err)

	input := PermitOpening("").Input
	input["form"] = form.ID
	return applicant.Application{District: "ward", Procedure: "permit", Input: input}
}

// applyOnline files a permit as an applicant, now. It also returns the id of the case, which they are not told.
func applyOnline(t *testing.T, c *City, client *applicant.Client) (number, id string) {
	t.Helper()
	filed, err := client.Apply(t.Context(), permitApplication(t, client))
	Must(t, err)
	return filed.Number, c.CaseOf("ward", filed.Number).ID
}

// readPaper returns the content of the file that an applicant is issued as a document, or "" if there is none.
func readPaper(t *testing.T, client *applicant.Client, number, document string) string {
	t.Helper()
	for _, paper := range seenBy(t, client, number).Papers {
		if paper.Document != document {
			continue
		}
		file, err := client.File(t.Context(), number, paper.ID)
		Must(t, err)
		content, err := io.ReadAll(file)
		Must(t, errors.Join(err, file.Close()))
		return string(content)
	}
	return ""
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

// isAboutPosition reports whether a line shows the length of a district's log or configuration log. That is no secret,
// because every checkpoint shows it too.
func isAboutPosition(line string) bool {
	return strings.Contains(line, ".Position") || strings.Contains(line, ".UpTo") || strings.Contains(line, "up to record") || strings.HasPrefix(line, "As of")
}

// Whatever a service asks about cases that are not its own, the answer is the same as if there were none.
func TestServiceCannotDetectCasesOutsideItsScope(t *testing.T) {
	t.Parallel()
	elsewhere, trusted := portal, portal
	elsewhere.Procedures, trusted.ForHeads = []string{"certified-copy"}, true
	for name, c := range map[string]struct {
		service view.Service
		whom    string
		city    func(*testing.T, bool) *probed
	}{
		"an officer, for another procedure": {service: elsewhere, whom: "binh"},
		"the reader of a confidential case": {trusted, "an", newConfidential},
	} {
		t.Run(name, func(t *testing.T) {
			if c.city == nil {
				c.city = func(t *testing.T, withCases bool) *probed { return newProbed(t, binhOfTheWard, withCases) }
			}
			full, empty := c.city(t, true), c.city(t, false)
			ask := func(p *probed) []reply {
				all := full.copies(through(p.City, c.service, c.whom))
				clients := map[string]*engine.Client{"now": all["InDistrict, all"], "then": all["At, in the ward"]}
				return p.probe(clients, []string{full.id, full.number, full.number + ".1"}, func(q *question) bool {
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

// The officers put markers (see client_test.go) throughout an applicant's own case. No response to the applicant may
// show a marker or name an officer.
func TestApplicantSeesNoInternalDataOrOfficerNames(t *testing.T) {
	t.Parallel()
	p := newProbed(t, binhOfTheWard, false)
	pat, binh := login(p.City, portal, "pat"), p.AsOfficer("ward", "binh")
	number, id := applyOnline(t, p.City, pat)
	for _, cmd := range []engine.Command{
		{Event: engine.Claim},
		{Event: engine.Note, Input: map[string]any{engine.KeyReason: markedNote}},
		{
			Event: engine.Correct,
			Input: map[string]any{
				"name":           markedName,
				engine.KeyReason: markedReason,
				"form":           receive(p.City, markedAttachment).ID,
			},
		},
	} {
		_, err := binh.Do(t.Context(), id, cmd)
		Must(t, err)
	}
	if doc, _ := binh.Case(t.Context(), id); doc.Pending != nil {
		_, err := p.AsOfficer("ward", "an").Do(t.Context(), id, engine.Command{Event: engine.Confirm})
		Must(t, err)
	}
	Must(t, p.Advance(t.Context(), probeTime.AddDate(0, 0, 10))) // so that there are findings

	seen := seenBy(t, pat, number)
	list, err := pat.Cases(t.Context())
	Must(t, err)
	shown, err := json.Marshal([]any{seen, list})
	Must(t, err)
	if text := string(shown); len(markersIn(text)) > 0 || strings.Contains(text, "binh") || strings.Contains(text, binhOfTheWard) {
		t.Errorf("they see too much:\n%s", text)
	}
	if len(seen.Actions) != 1 || seen.Actions[0].Event != "withdraw" {
		t.Errorf("they can %+v", seen.Actions)
	}
}

func TestApplicantsOfServiceAreIsolatedFromEachOther(t *testing.T) {
	ctx := t.Context()
	p := newProbed(t, binhOfTheWard, false)
	rival := portal
	rival.Name = "rival"
	withID := func(client *applicant.Client) applicant.Application {
		application := permitApplication(t, client)
		application.ID = "1"
		return application
	}

	pat := login(p.City, portal, "pat")
	application := withID(pat)
	filed, err := pat.Apply(ctx, application)
	Must(t, err)
	opening := p.Entries("ward", p.CaseOf("ward", filed.Number).ID)[0]
	if opening.Actor != engine.ActorApplicant || opening.Service != "portal" || opening.Channel != journal.ChannelService {
		t.Errorf("the entry: %+v", opening)
	}

	withdraw := filed.Actions[0].ID
	for name, other := range map[string]*applicant.Client{
		"another applicant":              login(p.City, portal, "sam"),
		"one who is spelt alike":         login(p.City, portal, "Pat"),
		"the same id at another service": login(p.City, rival, "pat"),
	} {
		_, readErr := other.Case(ctx, filed.Number)
		_, transitionErr := other.Do(ctx, filed.Number, withdraw, nil)
		list, err := other.Cases(ctx)
		if !errors.Is(readErr, errs.ErrNotFound) || !errors.Is(transitionErr, errs.ErrNotFound) || err != nil || len(list.Cases) > 0 {
			t.Errorf("%s: %v, %v, %v, %d cases", name, readErr, transitionErr, err, len(list.Cases))
		}
		if own, err := other.Apply(ctx, withID(other)); err != nil || own.Number == filed.Number {
			t.Errorf("%s uses the same command id: %s, %v", name, own.Number, err)
		}
	}
	if again, err := pat.Apply(ctx, application); err != nil || again.Number != filed.Number {
		t.Errorf("a retry: %s, %v", again.Number, err)
	}

	worker := portal
	worker.Tasks = []string{"check"}
	if _, err := through(p.City, worker, "").OpenCase(ctx, engine.Opening{Procedure: "permit"}); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("for nobody: %v", err)
	}

	Must(t, ErrOf(pat.Do(ctx, filed.Number, withdraw, nil)))
	if list, err := pat.Cases(ctx); err != nil || len(list.Cases) != 1 || list.Cases[0].Status != applicant.Ended {
		t.Errorf("their list: %+v, %v", list, err)
	}
	p.CheckAudit()
}

func TestApplicantCannotListOrReadCaseAfterTheirIdentityIsErased(t *testing.T) {
	p := newProbed(t, binhOfTheWard, false)
	pat := login(p.City, portal, "pat")
	number, id := applyOnline(t, p.City, pat)
	Must(t, ErrOf(pat.Do(t.Context(), number, seenBy(t, pat, number).Actions[0].ID, nil)))

	Must(t, ErrOf(p.Do(t.Context(), id, Erasure(engine.ActorApplicant))))
	if list, err := pat.Cases(t.Context()); err != nil || len(list.Cases) > 0 {
		t.Errorf("their list: %+v, %v", list, err)
	}
	if _, err := pat.Case(t.Context(), number); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the case: %v", err)
	}
	p.CheckAudit()
}

func TestOnlyUploaderCanSubmitUploadedFile(t *testing.T) {
	p := newProbed(t, binhOfTheWard, false)
	rival := portal
	rival.Name = "rival"
	pat := login(p.City, portal, "pat")
	patsApplication := permitApplication(t, pat)
	binhsFile, err := p.AsOfficer("ward", "binh").Upload(t.Context(), strings.NewReader(scanOfPaper))
	Must(t, err)

	asOfficer := func(client *engine.Client, file any) error {
		o := PermitOpening("")
		o.Actor, o.At, o.Applicant, o.Input["form"] = "", time.Time{}, "", file
		return ErrOf(client.OpenCase(t.Context(), o))
	}
	asApplicant := func(client *applicant.Client, file any) error {
		application := permitApplication(t, client)
		application.Input["form"] = file
		return ErrOf(client.Apply(t.Context(), application))
	}

	for _, file := range []any{patsApplication.Input["form"], binhsFile.Named("passport.pdf").ID} {
		for thief, err := range map[string]error{
			"another applicant":              asApplicant(login(p.City, portal, "sam"), file),
			"the same id at another service": asApplicant(login(p.City, rival, "pat"), file),
			"another officer":                asOfficer(p.AsOfficer("ward", "an"), file),
		} {
			if err == nil || !strings.Contains(err.Error(), "uploaded by someone other") {
				t.Errorf("handing the file in as %s = %v, want “uploaded by someone other”", thief, err)
			}
		}
		if asOfficer(p.AsOfficer("police", "binh"), file) == nil {
			t.Error("a namesake in another district has handed the file in")
		}
	}
	Must(t, ErrOf(pat.Apply(t.Context(), patsApplication)))
	Must(t, asOfficer(through(p.City, portal, "binh"), binhsFile.ID))
}

// withDecision lets the desk decide a permit at once, or file a report for the office's own use.
var withDecision = strings.NewReplacer(
	"documents: {", "documents: {letter: Văn bản | Letter, report: Báo cáo | Report, ",
	"      pass: {", `      study: {title: Xét | Study, needs: [report, reason]}
      grant: {title: Cấp | Grant, needs: [letter, reason], issues: result, to: granted}
      refuse: {title: Từ chối | Refuse, needs: [letter, reason], issues: refusal, to: notify}
      pass: {`,
	"  sign:\n", `  notify:
    {owner: desk, duty: Báo | Notify, within: 1 working day, transitions: {told: {title: Đã báo | Told, needs: [reason], to: turned_down}}}
  granted: {title: Đã cấp | Granted, outcome: done}
  turned_down: {title: Bị từ chối | Refused, outcome: refused}
  sign:
`)

func TestApplicantCanReadDecisionButNothingInternal(t *testing.T) {
	ctx := t.Context()
	config := engine.Config{
		Store:       memory.New(memory.Config{Virtual: true}),
		Attachments: &memory.Attachments{},
		Language:    i18n.VI,
	}
	c := CityWith(t, config, withDecision.Replace(ProcedureTexts["permit"]))
	Must(t, c.Advance(ctx, Monday))
	pat, binh := login(c, portal, "pat"), c.AsOfficer("ward", "binh")
	for decision, why := range map[string]string{"grant": "", "refuse": "Too big for Trần Thị B"} {
		number, id := applyOnline(t, c, pat)
		do := func(event, document, reason string) {
			t.Helper()
			cmd := engine.Command{Event: event, Input: map[string]any{engine.KeyReason: reason}}
			if document != "" {
				attachment, err := binh.Upload(ctx, strings.NewReader(document))
				Must(t, err)
				cmd.Input[document] = attachment.ID
			}
			_, err := binh.Do(ctx, id, cmd)
			Must(t, err)
		}
		do("study", "report", "between us")
		if do(decision, "letter", "Too big for Trần Thị B"); decision == "refuse" {
			do("told", "", "between us")
		}

		for reader, client := range map[string]*applicant.Client{"login": pat, "receipt": withReceipt(c, id)} {
			seen := seenBy(t, client, number)
			shown, err := json.Marshal(seen)
			if err != nil || seen.Reason != why || strings.Contains(string(shown), "between us") {
				t.Errorf("%s, by the %s: %s, %v", decision, reader, shown, err)
			}
		}
		if letter, report := readPaper(t, pat, number, "letter"), readPaper(t, pat, number, "report"); letter != "letter" || report != "" {
			t.Errorf("%s: they read %q and %q", decision, letter, report)
		}
		if _, err := binh.Do(ctx, id, engine.Command{Event: engine.TakeBack}); err == nil || !strings.Contains(err.Error(), "reopen") {
			t.Errorf("%s is taken back: %v", decision, err)
		}
	}
}

func TestExternalServiceCannotActForUsersOrSignBeyondItsPermissions(t *testing.T) {
	p := newProbed(t, binhOfTheWard, false)
	trusted, narrow := portal, portal
	trusted.ForHeads, narrow.ForOfficers, narrow.ForApplicants = true, false, false
	opened, err := apply(t, through(p.City, portal, "binh"), "1")
	Must(t, err)
	do := func(s view.Service, whom, event string) error {
		_, err := through(p.City, s, whom).Do(t.Context(), opened.Case, engine.Command{Event: event})
		return err
	}
	Must(t, do(portal, "binh", "pass"))
	for name, err := range map[string]error{
		"a head": do(portal, "dung", "sign"), "the auditor": do(trusted, "em", "sign"), "the administrator": do(trusted, "gam", "sign"),
		"one who left": do(trusted, "khanh", "sign"), "the applicant as an officer": do(trusted, engine.ActorApplicant, "withdraw"),
		"an officer without the grant": do(narrow, "chi", "sign"), "an applicant without it": ErrOf(login(p.City, narrow, "pat").Cases(t.Context())),
		"nobody": do(trusted, "", "sign"), "an audit as a head": through(p.City, trusted, "dung").Can(t.Context(), auth.OpAudit, ""),
	} {
		if !errors.Is(err, errs.ErrDenied) {
			t.Errorf("%s: the call through a service = %v, want ErrDenied", name, err)
		}
	}

	// Chi is no head, but signing needs a second person.
	doc, err := through(p.City, portal, "chi").Case(t.Context(), opened.Case)
	Must(t, err)
	isOffered := slices.ContainsFunc(doc.Next, func(o view.Option) bool { return o.Event == "sign" && o.Possible })
	if err := do(portal, "chi", "sign"); RefusalCode(err) != "separation_of_duties" || isOffered {
		t.Errorf("both pairs of eyes: %v, offered: %t", err, isOffered)
	}
	if message := doc.History[1].Message; !strings.Contains(message, binhOfTheWard) || !strings.Contains(message, "via the service portal") {
		t.Errorf("the journal says: %s", message)
	}
	p.Load(p.file + "leave: [{officer: dung, from: \"2026-03-16\", to: \"2026-03-20\", substitute: chi}]\n")
	Must(t, p.Advance(t.Context(), probeTime.Add(time.Hour)))
	if err := do(portal, "chi", engine.Claim); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("a head's substitute: %v", err)
	}
	Must(t, do(trusted, "chi", "sign"))

	audit, err := audit.Replay(t.Context(), p.Store, audit.Options{})
	Must(t, err)
	if !audit.OK || !slices.ContainsFunc(audit.Findings, func(f auditview.AuditFinding) bool { return f.Check == auditview.CheckService && f.Count == 3 }) {
		t.Errorf("the audit: %+v", audit)
	}
}

// After a merger, the service may not act for the officers or applicants of the merged ward, which never granted it
// access.
func TestServiceGainsNoAccessThroughDistrictMerger(t *testing.T) {
	c := StaffedCity(t)
	Must(t, through(c, portal, "binh").Can(t.Context(), auth.OpCaseList, ""))
	c.Load(Replaced(StaffedWard, "district: ward", "district: town\ncontinues: ward"))
	if _, err := through(c, portal, "binh").InDistrict("town").Cases(t.Context(), view.Query{}); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("for an officer: %v", err)
	}

	ofWard := portal
	ofWard.District = "ward"
	if served, err := login(c, ofWard, "pat").Districts(t.Context()); err != nil || len(served.Districts) > 0 {
		t.Errorf("for an applicant: %+v, %v", served, err)
	}
}
