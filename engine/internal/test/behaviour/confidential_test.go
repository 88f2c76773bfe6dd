package behaviour

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// confidentialFile is like ProcedureFile, but makes every procedure confidential.
func confidentialFile(name string) ([]byte, error) {
	text, err := ProcedureFile(name)
	return bytes.Replace(text, []byte("\nroles:"), []byte("\nconfidential: true\nroles:"), 1), err
}

// newConfidential returns a probed city whose cases are confidential. Binh has the role "desk", but is excluded from
// every case. Son chairs the committee above the desk, and Lan works at the desk in another role.
func newConfidential(t *testing.T, withCases bool) *probed {
	ward := Replaced(StaffedWard, "  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], binh: [desk]}}",
		"  committee: {title: Ủy ban | Committee, head: son, officers: {son: []}}\n"+
			"  desk: {title: Một cửa | Desk, parent: committee, head: an, officers: {an: [desk], binh: [desk], lan: [boss]}}")
	p := probedWith(t, ward, confidentialFile, withCases)
	for _, c := range p.FindCases("ward", view.Query{}) {
		_, err := p.AsOfficer("ward", "an").Do(t.Context(), c.ID, engine.Command{
			Event: engine.Exclude,
			Input: map[string]any{"officer": "binh", engine.KeyReason: "because"},
		})
		Must(t, err)
	}
	return p
}

var anyReason = map[string]any{engine.KeyReason: "because"}

func TestConfidentialCaseAppearsNonexistentToOfficersWithoutAccess(t *testing.T) {
	t.Parallel()
	outsiders := []string{"binh", "son", "lan", "hoa"}
	if !testenv.Full() {
		outsiders = outsiders[:1]
	}
	for _, officer := range outsiders {
		t.Run(officer, func(t *testing.T) {
			full, empty := newConfidential(t, true), newConfidential(t, false)
			var names []string
			for _, c := range full.FindCases("ward", view.Query{}) {
				names = append(names, c.ID, c.Number)
			}
			clients := func(p *probed) map[string]*engine.Client {
				all := full.copies(p.AsOfficer("ward", officer))
				return map[string]*engine.Client{"now": all["InLanguage"], "then": all["At, in the ward"], "at an entry": all["AtEntry, of "+full.id]}
			}
			// A query for the case by ID or number is answered as if the case had never been opened.
			refs, isOfCase := []string{full.id, full.number, "0001", full.number + ".1"}, func(q *question) bool { return q.is(ofCase) }
			sameReplies(t, full.probe(clients(full), refs, isOfCase), empty.probe(clients(empty), refs, isOfCase), func(line string) bool {
				return strings.Contains(line, ".Positions") || strings.HasPrefix(line, "As of")
			})
			// No other query mentions the case.
			for _, r := range full.probe(map[string]*engine.Client{"now": full.AsOfficer("ward", officer), "then": clients(full)["then"]}, nil,
				func(q *question) bool { return !q.is(ofCase) }) {
				text := r.text()
				if len(markersIn(text)) > 0 || slices.ContainsFunc(names, func(name string) bool { return strings.Contains(text, name) }) {
					t.Fatalf("%s shows it:\n%s", r.what, text)
				}
			}
		})
	}
}

func TestOnlyThoseWhoWorkOnAConfidentialCaseReadIt(t *testing.T) {
	t.Parallel()
	p := newConfidential(t, true)
	for who, reads := range map[[2]string]bool{{"ward", "an"}: true, {"ward", "dung"}: true, {"ward", "em"}: false, {"province", "huong"}: false} {
		client := p.AsOfficer(who[0], who[1]).InDistrict("ward")
		if doc, err := client.Case(t.Context(), p.id); err != nil || len(doc.History) < 5 {
			t.Errorf("%s does not see its entries: %v", who[1], err)
		}
		var all strings.Builder
		for _, r := range p.probe(map[string]*engine.Client{who[1]: client}, []string{p.id}, reading) {
			all.WriteString(r.text())
		}
		if seen := markersIn(all.String()); reads != (len(seen) > 0) {
			t.Errorf("%s sees %q", who[1], seen)
		}
	}
	p.CheckAudit()
}

func TestExcludedOfficerCannotTakePartInConfidentialCase(t *testing.T) {
	p := newConfidential(t, true)
	try := func(want casefile.Code, cmd engine.Command) {
		t.Helper()
		_, err := p.Do(t.Context(), p.id, cmd)
		if refused, ok := errors.AsType[*errs.RefusedError](err); want == "" && err != nil || want != "" && (!ok || refused.Detail.Code != want) {
			t.Fatalf("%s by %s: %v, want %q", cmd.Event, cmd.Actor, err, want)
		}
	}
	hidden := func(cmd engine.Command) {
		t.Helper()
		if _, err := p.Do(t.Context(), p.id, cmd); !errors.Is(err, errs.ErrNotFound) {
			t.Fatalf("%s by %s: %v", cmd.Event, cmd.Actor, err)
		}
	}
	hidden(engine.Command{Event: engine.Claim, Actor: "binh"})
	hidden(engine.Command{Event: engine.Assign, Actor: "son", Input: map[string]any{"officer": "an"}})
	try(casefile.CodeNeeds, engine.Command{Event: engine.Assign, Actor: "an", Input: map[string]any{"officer": "binh"}})
	last := engine.Command{Event: engine.Exclude, Actor: "an", Input: map[string]any{"officer": "an"}}
	if form, err := p.Options(t.Context(), p.id, last); err != nil || form.Options[0].Access.Blocked == nil {
		t.Errorf("the form does not warn that nobody would be left: %+v, %v", form, err)
	}
	try("", engine.Command{Event: "pass", Actor: "an"})
	try("", engine.Command{Event: engine.Claim, Actor: "chi"})
	try("", engine.Command{
		Event: engine.Exclude, Actor: "an",
		Input: map[string]any{"officer": "chi", engine.KeyReason: "because"},
	})
	if assignee := p.Row("ward", p.id).Assignee; assignee.Unit != "office" || assignee.Officer != "" {
		t.Errorf("it is held by %+v", assignee)
	}
	// A second reader of the case must confirm the request. A head who is not a reader cannot.
	try("", engine.Command{Event: journal.EventVoid, Actor: "dung", Input: anyReason})
	hidden(engine.Command{Event: journal.EventConfirm, Actor: "son"})
	hidden(engine.Command{Event: journal.EventConfirm, Actor: "chi"})
	try(casefile.CodeNotYours, engine.Command{Event: journal.EventConfirm, Actor: "dung"})
	try("", engine.Command{Event: journal.EventConfirm, Actor: "an"})
	p.CheckAudit()
}

func TestConfigLoadResultOmitsConfidentialCaseUnassignedByStaffChange(t *testing.T) {
	p := newConfidential(t, true)
	p.MustDo(p.id, "pass", "an", probeTime)
	p.MustDo(p.id, engine.Claim, "chi", probeTime)
	Must(t, p.Advance(t.Context(), probeTime.AddDate(0, 0, 1)))
	files := []source.File{DistrictFile(Replaced(p.file, "chi: [boss], ", ""))}
	doc, err := admin.For(p.AsOfficer("ward", "gam")).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	Must(t, err)
	if assignee := p.Row("ward", p.id).Assignee; assignee.Officer != "" || len(doc.Districts[0].Reorganised) > 0 {
		t.Errorf("it is held by %+v, and she is told of %+v", assignee, doc.Districts[0].Reorganised)
	}
}

// The command line calls the engine as the operator, and names the officer in each command.
func TestOperatorActingAsOfficerReachesConfidentialCaseOnlyIfThatOfficerHasAccess(t *testing.T) {
	t.Parallel()
	p := newConfidential(t, true)
	for officer, want := range map[string]error{"an": nil, "binh": errs.ErrNotFound} {
		note := engine.Command{Event: engine.Note, Actor: officer, Input: anyReason}
		if _, err := p.Options(t.Context(), p.id, note); !errors.Is(err, want) {
			t.Errorf("the options of %s: %v", officer, err)
		}
		if _, err := p.InDistrict("ward").Do(t.Context(), p.id, note); !errors.Is(err, want) {
			t.Errorf("a note by %s: %v", officer, err)
		}
	}
	work, err := p.InDistrict("ward").Cases(t.Context(), view.Query{Mine: "binh"})
	if Must(t, err); len(work.Cases) > 0 {
		t.Errorf("the work of binh: %+v", work.Cases)
	}
}

// An administrator takes away the last reader of a case, and gives the role to a new officer.
func TestAuditorCanAdmitReaderToConfidentialCaseWithNoneLeft(t *testing.T) {
	for name, auditor := range map[string]func(*City) (*engine.Client, string){
		"em":             func(c *City) (*engine.Client, string) { return c.AsOfficer("ward", "em"), "" },
		"province:huong": func(c *City) (*engine.Client, string) { return c.AsOfficer("province", "huong").InDistrict("ward"), "" },
		"the operator":   func(c *City) (*engine.Client, string) { return c.Client, "em" },
	} {
		t.Run(name, func(t *testing.T) {
			ctx, c := t.Context(), CityRunning(t, ConfidentialPermit)
			id, moi := c.Open("").Case, c.AsOfficer("ward", "moi")
			client, actor := auditor(c)
			admit := engine.Command{
				Event: engine.Admit, Actor: actor,
				Input: map[string]any{"officer": "moi", engine.KeyReason: "because"},
			}
			staff := func(desk string, hours time.Duration) {
				Must(t, c.Advance(ctx, Monday.Add(hours*time.Hour)))
				c.Load(Replaced(StaffedWard, "head: an, officers: {an: [desk], binh: [desk]}", "officers: {"+desk+"}"))
				Must(t, c.Advance(ctx, Monday.Add(hours*time.Hour+time.Minute)))
				Must(t, c.RunOnce(ctx))
			}
			staff("an: [desk], moi: [desk]", 1)
			if _, err := client.Do(ctx, id, admit); !errors.Is(err, errs.ErrRefused) {
				t.Errorf("while An is a reader: %v", err)
			}
			staff("moi: [desk], tan: [desk]", 2)
			if _, err := moi.Do(ctx, id, engine.Command{
				Event: engine.Admit,
				Input: map[string]any{"officer": "moi", engine.KeyReason: "because"},
			}); !errors.Is(err, errs.ErrNotFound) {
				t.Errorf("the new officer admits herself: %v", err)
			}
			work, err := c.AsOfficer("ward", "em").Cases(ctx, view.Query{Mine: "em"})
			if Must(t, err); len(work.Cases) != 1 || *work.Cases[0].Why != view.WhyVacant {
				t.Errorf("the auditor's work: %+v", work.Cases)
			}
			offered, err := client.Options(ctx, id, engine.Command{Actor: actor})
			possible := slices.DeleteFunc(offered.Options, func(o view.Option) bool { return !o.Possible })
			if Must(t, err); len(possible) != 1 || possible[0].Event != engine.Admit {
				t.Errorf("the auditor is offered %+v", possible)
			}
			done, err := client.Do(ctx, id, admit)
			if Must(t, err); entryOf(done).Actor != cmp.Or(actor, name) {
				t.Errorf("the entry names %q", entryOf(done).Actor)
			}
			Must(t, ErrOf(client.Describe(ctx, done)))
			doc, err := moi.Case(ctx, id)
			if Must(t, err); !doc.IsReadable || doc.Assignee.Vacant || len(doc.Readers) != 1 || doc.Readers[0].ID != "moi" {
				t.Errorf("she sees %+v, with the readers %v", doc.Assignee, doc.Readers)
			}
			Must(t, ErrOf(moi.Do(ctx, id, engine.Command{Event: "pass"})))
			c.CheckAudit()
			Must(t, ErrOf(moi.Do(ctx, id, engine.Command{
				Event: engine.Admit,
				Input: map[string]any{"officer": "tan", engine.KeyReason: "because"},
			}))) // a reader's own right
			v, err := audit.Replay(ctx, c.Store, audit.Options{})
			listed := slices.DeleteFunc(v.Findings, func(f auditview.AuditFinding) bool { return f.Check != auditview.CheckAdmission })
			if Must(t, err); len(listed) != 1 || listed[0].By != entryOf(done).Actor || listed[0].Count != 1 {
				t.Errorf("the audit lists %+v", listed)
			}
		})
	}
}

func TestConfidentialCaseNoAssigneeMayReadAppearsInWorkListOfEarlierOfficer(t *testing.T) {
	ctx, c := t.Context(), CityRunning(t, ConfidentialPermit)
	id, an := c.Open("").Case, c.AsOfficer("ward", "an")
	c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
	Must(t, c.Advance(ctx, Monday.Add(2*time.Hour)))
	merged := strings.NewReplacer(
		"parent: desk, head: dung, officers: {chi: [boss], dung: [boss]}", "officers: {moi: [boss]}",
		"district: ward", "district: merged\ncontinues: [ward]",
	).Replace(StaffedWard)
	c.Load(merged)
	Must(t, c.Advance(ctx, Monday.Add(3*time.Hour)))
	Must(t, c.RunOnce(ctx))
	for officer, want := range map[string]int{"an": 1, "em": 0, "moi": 0} {
		if work, err := c.AsOfficer("merged", officer).Cases(ctx, view.Query{Mine: officer}); err != nil || len(work.Cases) != want {
			t.Errorf("the work of %s: %+v, %v", officer, work.Cases, err)
		}
	}
	Must(t, ErrOf(an.Do(ctx, id, engine.Command{
		Event: engine.Admit,
		Input: map[string]any{"officer": "moi", engine.KeyReason: "because"},
	})))
	Must(t, ErrOf(c.AsOfficer("merged", "moi").Do(ctx, id, engine.Command{Event: "sign"})))
	c.CheckAudit()
}

// newPair returns two copies of a ward. Both have the same ordinary cases, and the first also has cases of the
// confidential procedure "secret". The secrets result has their IDs and numbers. Binh is excluded from each secret
// case. After those cases were opened, Moi has joined the desk, and Hoa stands in for An.
func newPair(t *testing.T) (with, without *probed, secrets []string) {
	files := func(name string) ([]byte, error) {
		if name == "secret" {
			return []byte(Replaced(ConfidentialPermit, "procedure: permit", "procedure: secret")), nil
		}
		return ProcedureFile(name)
	}
	ward := strings.NewReplacer(
		"procedures: {", "procedures: {secret: {version: 1}, ",
		"parent: desk, head: dung", "parent: committee, head: dung",
		"  desk: {title: Một cửa | Desk, head: an,",
		"  committee: {title: Ủy ban | Committee, head: son, officers: {son: []}}\n  desk: {title: Một cửa | Desk, parent: committee, head: an,",
	).Replace(StaffedWard)
	plantSecrets := func(p *probed, steps ...string) {
		o := PermitOpening("")
		o.Procedure, o.At, o.Applicant, o.Input["name"] = "secret", time.Time{}, markedApplicant, markedName
		o.Input["form"] = receive(p.City, "%PDF-"+markedAttachment).ID
		opened, err := p.OpenCase(t.Context(), o)
		Must(t, err)
		secrets = append(secrets, opened.Case, opened.Number)
		if entryOf(opened).Opening.Follows == "" { // a case that follows another inherits the exclusion
			Must(t, ErrOf(p.Do(t.Context(), opened.Case, engine.Command{
				Event: engine.Exclude, Actor: "an",
				Input: map[string]any{"officer": "binh", engine.KeyReason: "because"},
			})))
		}
		for _, step := range steps {
			actor, event, _ := strings.Cut(step, " ")
			cmd := engine.Command{Event: event, Actor: actor}
			if event == "back" || event == engine.Void {
				cmd.Input = anyReason
			}
			Must(t, ErrOf(p.Do(t.Context(), opened.Case, cmd)))
		}
	}
	build := func(hasSecrets bool) *probed {
		return probedWith(t, ward, files, false, func(p *probed) {
			Must(t, p.Store.SetSecret(t.Context(), "ward", bytes.Repeat([]byte{7}, 32))) // from which the codes on receipts derive
			Must(t, p.Advance(t.Context(), Monday))
			if hasSecrets {
				plantSecrets(p, "an pass", "chi back", "an pass", "chi back", "an claim") // a loop, which will be overdue
				plantSecrets(p, "an pass", "chi sign", "an give")
			}
			p.reopen(t, p.Store, 3) // so that the ordinary cases get the same ids
			p.plant()
			for day := 11; hasSecrets && day <= 13; day++ {
				Must(t, p.Advance(t.Context(), Monday.AddDate(0, 0, day)))
				plantSecrets(p, "an "+engine.Void, "khanh "+engine.Confirm)
			}
			p.file = Replaced(p.file, "binh: [desk]", "binh: [desk], moi: [desk]") +
				"leave:\n  - {officer: an, from: '2026-03-16', to: '2026-03-16', substitute: hoa}\n"
		})
	}
	return build(true), build(false), secrets
}

// isLogPosition reports whether a line of a reply shows a position in a log, or the hash of a log.
var isLogPosition = regexp.MustCompile(`^document\S*\.(Positions?|UpTo|Fingerprint)\b|^document\.\d+\.ID \d+$|^As of|^Random sample from|^Fingerprint`).MatchString

// The outsiders are the excluded officer, the chairman above him, the administrator, an officer who joined later, and a
// substitute.
func TestUnauthorisedOfficersGetSameResponsesWhetherOrNotConfidentialCasesExist(t *testing.T) {
	t.Parallel()
	outsiders := []string{"binh", "son", "gam", "moi", "hoa"}
	if !testenv.Full() {
		outsiders = outsiders[:1]
	}
	for _, officer := range outsiders {
		t.Run(officer, func(t *testing.T) {
			with, without, secrets := newPair(t)
			refs := []string{with.number, "0001", "0002", secrets[0], secrets[1], strings.ToLower(secrets[1])}
			clients := func(p *probed) map[string]*engine.Client {
				c := p.AsOfficer("ward", officer)
				return map[string]*engine.Client{"now": c, "then": c.At(Monday.Add(time.Hour))}
			}
			sameReplies(t, with.probe(clients(with), refs, always), without.probe(clients(without), refs, always), isLogPosition)
		})
	}
}

func TestDistrictReportsAndMetricsExcludeConfidentialCasesEvenForAuthorisedCallers(t *testing.T) {
	t.Parallel()
	with, without, secrets := newPair(t)
	clients := func(p *probed) map[string]*engine.Client {
		return map[string]*engine.Client{"a reader": p.AsOfficer("ward", "an"), "an auditor": p.AsOfficer("ward", "em"), "the operator": p.Client}
	}
	isTotal := func(q *question) bool {
		method, _, _ := strings.Cut(q.name, ",")
		return slices.Contains([]string{"Overview", "Report", "WorkLog"}, method) || q.name == "Slip, the logbook"
	}
	sameReplies(t, with.probe(clients(with), nil, isTotal), without.probe(clients(without), nil, isTotal), isLogPosition)
	metrics, err := report.Totals(t.Context(), with.Engine)
	if want, wantErr := report.Totals(t.Context(), without.Engine); errors.Join(err, wantErr) != nil || metrics != want {
		t.Errorf("the metrics count %+v, want %+v: %v", metrics, want, errors.Join(err, wantErr))
	}

	for officer, want := range map[string]int{"em": len(secrets) / 2, "an": 0, "son": 0} {
		doc, err := report.For(with.AsOfficer("ward", officer)).Report(t.Context(), report.ReportQuery{Procedure: "secret"})
		Must(t, err)
		if d := doc.Districts[0]; (d.Cases.Received > 0) != (want > 0) || (len(d.Findings) > 0) != (want > 0) {
			t.Errorf("the report of %s on the procedure counts %+v, with %d findings", officer, d.Cases, len(d.Findings))
		}

		figures, err := report.For(with.AsOfficer("ward", officer)).Procedure(t.Context(), "secret", "2026")
		Must(t, err)
		if (len(figures.Transitions) > 0) != (want > 0) || (figures.Pending > 0 && want == 0) {
			t.Errorf("the map of %s counts %d pending cases, and the moves %+v", officer, figures.Pending, figures.Transitions)
		}
	}
	audited := func(officer string) int {
		doc, err := audit.For(with.AsOfficer("ward", officer)).Audit(t.Context(), "", audit.ClientOptions{})
		Must(t, err)
		return int(doc.Cases)
	}
	if auditor, head := audited("em"), audited("son"); auditor != head+len(secrets)/2 {
		t.Errorf("the auditor counts %d cases and a head %d", auditor, head)
	}
	with.CheckAudit()
}

func TestConfidentialCasesAreNumberedInSeparateSequenceFromOrdinaryCases(t *testing.T) {
	t.Parallel()
	p, without, secrets := newPair(t)
	if p.number != "ward-260302-0001" || secrets[1] != "ward-260302M-0001" || secrets[3] != "ward-260302M-0002" {
		t.Fatalf("the numbers are %s and %q", p.number, secrets)
	}
	for _, typed := range []string{"ward-260302M-0001", "WARD-260302M-0001", "260302m-0001"} {
		if doc, err := p.AsOfficer("ward", "an").Case(t.Context(), typed); err != nil || doc.ID != secrets[0] {
			t.Errorf("a reader types %s: %v", typed, err)
		}
	}
	for typed, id := range map[string]string{"260302-0001": p.id, "ward 260302m 1": secrets[0], "ward-260302m-0001": secrets[0]} {
		receipt, err := p.ReceiptCode(t.Context(), id)
		Must(t, err)
		if _, err := applicant.WithReceipt(t.Context(), p.Engine, typed, receipt.Code); err != nil {
			t.Errorf("an applicant types %s: %v", typed, err)
		}
	}

	// Many confidential numbers may end like an ordinary number. They must not push the ordinary case out of the search
	// results.
	for day := range 6 {
		o := PermitOpening("")
		o.Procedure, o.At, o.Input["form"] = "secret", probeTime.AddDate(0, 0, day+1), engine.OnPaper
		Must(t, ErrOf(p.OpenCase(t.Context(), o)))
	}
	_, got := p.AsOfficer("ward", "son").Case(t.Context(), "0001")
	if _, want := without.AsOfficer("ward", "son").Case(t.Context(), "0001"); got == nil || got.Error() != want.Error() {
		t.Errorf("an outsider types 0001: %v, want %v", got, want)
	}
}

// A conflict over an external key, or a link to an ordinary case, would reveal that a confidential case exists.
func TestConfidentialCaseRejectsExternalKeyAndLinkToOrdinaryCase(t *testing.T) {
	t.Parallel()
	p, _, secrets := newPair(t)
	open := func(procedure, key, follows string) (engine.Result, error) {
		o := PermitOpening("")
		o.Procedure, o.Key, o.Follows, o.At, o.Applicant, o.Input["form"] = procedure, key, follows, time.Time{}, "another", engine.OnPaper
		return p.OpenCase(t.Context(), o)
	}
	mistake, err := open("permit", "", "")
	Must(t, err)
	Must(t, ErrOf(p.Do(t.Context(), mistake.Case, engine.Command{Event: engine.Void, Actor: "binh", Input: anyReason})))
	Must(t, ErrOf(p.Do(t.Context(), mistake.Case, engine.Command{Event: engine.Confirm, Actor: "an"})))
	for _, x := range [][3]string{
		{"secret", "letter-7", ""}, {"secret", "", mistake.Case}, {"permit", "", secrets[0]}, {"permit", "former-260302M-0009", ""},
	} {
		if _, err := open(x[0], x[1], x[2]); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("opening with procedure, key and predecessor %q = %v, want ErrInvalid", x, err)
		}
	}
	if again, err := open("secret", "", ""); err != nil || entryOf(again).Opening.Follows != "" {
		t.Errorf("the applicant's next case is %+v: %v", entryOf(again).Opening, err)
	}
}

// adoptText publishes text as the given version of the permit, and puts it in force an hour later than the previous
// version.
func adoptText(t *testing.T, c *City, version int, text string) {
	t.Helper()
	at := Monday.Add(time.Duration(version-1) * time.Hour)
	Must(t, c.Advance(t.Context(), at))
	file := source.File{Name: "permit.yaml", Text: []byte(Replaced(text, "version: 1", "version: "+strconv.Itoa(version)))}
	Must(t, ErrOf(admin.For(c.Client).Publish(t.Context(), file)))
	c.Load(wardOn(version))
	Must(t, c.Advance(t.Context(), at.Add(time.Minute)))
}

func TestBackdatedCaseIsConfidentialIfCurrentProcedureVersionIs(t *testing.T) {
	ctx, c := t.Context(), CityRunning(t, Replaced(ConfidentialPermit, "\nconfidential: true", ""))
	keyed, follower := PermitOpening(""), PermitOpening("follower")
	keyed.Key, keyed.At, follower.Follows, follower.At = "letter-7", time.Time{}, "letter-7", time.Time{}
	Must(t, c.Advance(ctx, Monday))
	first := map[*engine.Opening]string{}
	for _, o := range []*engine.Opening{&keyed, &follower} {
		opened, err := c.OpenCase(ctx, *o)
		Must(t, err)
		first[o] = opened.Case
	}
	adoptText(t, c, 2, ConfidentialPermit)
	for o, id := range first {
		if again, err := AnotherNode(t, c.Store, nil).OpenCase(ctx, *o); err != nil || !again.Replayed || again.Case != id {
			t.Errorf("the retry of %+v gets %s, want %s: %v", o, again.Case, id, err)
		}
	}

	// A dossier that was received under the ordinary version.
	o := PermitOpening("")
	o.At, o.Received, o.Input[engine.KeyReason] = time.Time{}, Monday.Add(time.Minute).Format(time.RFC3339), "it came by post"
	late, err := c.OpenCase(ctx, o)
	Must(t, err)
	if _, err := c.AsOfficer("ward", "hoa").Case(ctx, late.Case); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("an outsider reads %s: %v", late.Number, err)
	}
	Must(t, ErrOf(c.Do(ctx, late.Case, engine.Command{Event: engine.Confirm, Actor: "binh"})))

	// An ordinary case cannot be voided as the duplicate of a confidential one, because it would show that case's
	// number.
	adoptText(t, c, 3, Replaced(ConfidentialPermit, "\nconfidential: true", ""))
	void := engine.Command{Event: engine.Void, Actor: "an", Input: map[string]any{engine.KeyReason: "twice", engine.KeyDuplicateOf: late.Number}}
	if _, err := c.Do(ctx, c.OpenNow(), void); !errors.Is(err, errs.ErrRefused) {
		t.Errorf("voided as the duplicate of a confidential case: %v", err)
	}
	c.CheckAudit()
}

func TestOfficerExclusionIsInheritedByChildCase(t *testing.T) {
	ctx, c := t.Context(), CityRunning(t, ProcedureTexts["permit"]+"confidential: true\n")
	c.Load(strings.NewReplacer(`police: ["police:hq"]`, "police: [lab]\n  expert: [lab]", "procedures: {", "procedures: {opinion: {version: 1}, ",
		"units:", "units:\n  lab: {title: Giám định | Lab, officers: {kim: [police, expert], lam: [police, expert]}}").Replace(StaffedWard))
	parent := c.Open("")
	Must(t, ErrOf(c.Do(ctx, parent.Case, engine.Command{
		Event: engine.Exclude, Actor: "an",
		Input: map[string]any{"officer": "kim", engine.KeyReason: "because"},
	})))
	c.MustDo(parent.Case, "consult", "an", Monday.Add(time.Hour))
	Must(t, c.RunOnce(ctx))
	for officer, want := range map[string]error{"lam": nil, "kim": errs.ErrNotFound} {
		if _, err := c.AsOfficer("ward", officer).Case(ctx, parent.Number+".1"); !errors.Is(err, want) {
			t.Errorf("%s reads the child: got %v, want %v", officer, err, want)
		}
	}
	c.CheckAudit()
}

func TestOfficerExclusionPropagatesToOpenChild(t *testing.T) {
	ctx, c := t.Context(), CityRunning(t, ProcedureTexts["permit"]+"confidential: true\n")
	c.Load(strings.NewReplacer(`police: ["police:hq"]`, "police: [lab]\n  expert: [lab]", "procedures: {", "procedures: {opinion: {version: 1}, ",
		"units:", "units:\n  lab: {title: Giám định | Lab, officers: {kim: [police, expert], lam: [police, expert]}}").Replace(StaffedWard))
	parent := c.Open("")
	c.MustDo(parent.Case, "consult", "an", Monday.Add(time.Hour))
	Must(t, c.RunOnce(ctx))
	Must(t, ErrOf(c.AsOfficer("ward", "kim").Do(ctx, parent.Number+".1", engine.Command{Event: engine.Claim})))
	Must(t, ErrOf(c.Do(ctx, parent.Case, engine.Command{
		Event: engine.Exclude, Actor: "an",
		Input: map[string]any{"officer": "kim", engine.KeyReason: "because"},
	})))
	if _, err := c.AsOfficer("ward", "kim").Do(ctx, parent.Number+".1", engine.Command{Event: "agree"}); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the excluded officer decides the child before any background work: %v", err)
	}
	Must(t, c.RunOnce(ctx))
	if _, err := c.AsOfficer("ward", "kim").Case(ctx, parent.Number+".1"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the excluded officer reads the child: %v", err)
	}
	if shown, err := c.AsOfficer("ward", "binh").Case(ctx, parent.Case); err != nil || shown.Children[0].IsVisible {
		t.Errorf("the child is called visible to somebody who is none of its readers: %v", err)
	}
	if shown, err := c.AsOfficer("ward", "lam").Case(ctx, parent.Number+".1"); err != nil || shown.IsParentVisible {
		t.Errorf("the parent is called visible to somebody who is none of its readers: %v", err)
	}
	Must(t, ErrOf(c.AsOfficer("ward", "lam").Do(ctx, parent.Number+".1", engine.Command{Event: "agree"})))
	c.CheckAudit()
}

func TestOfficerExclusionPropagatesToDeferredChild(t *testing.T) {
	ctx, c := t.Context(), CityRunning(t, ProcedureTexts["permit"]+"confidential: true\n")
	ward := strings.NewReplacer(`police: ["police:hq"]`, "police: [lab]\n  expert: [lab]",
		"units:", "units:\n  lab: {title: Giám định | Lab, officers: {kim: [police, expert], lam: [police, expert]}}").Replace(StaffedWard)
	c.Load(ward)
	parent := c.Open("")
	c.MustDo(parent.Case, "consult", "an", Monday.Add(time.Hour))
	Must(t, ErrOf(c.Do(ctx, parent.Case, engine.Command{
		Event: engine.Exclude, Actor: "an",
		Input: map[string]any{"officer": "kim", engine.KeyReason: "because"},
	})))
	Must(t, c.RunOnce(ctx))
	c.Load(Replaced(ward, "procedures: {", "procedures: {opinion: {version: 1}, "))
	Must(t, c.RunOnce(ctx))
	Must(t, ErrOf(c.AsOfficer("ward", "lam").Case(ctx, parent.Number+".1")))
	if _, err := c.AsOfficer("ward", "kim").Case(ctx, parent.Number+".1"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the excluded officer reads the child: %v", err)
	}
	c.CheckAudit()
}
