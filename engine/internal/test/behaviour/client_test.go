package behaviour

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// The tests of this file check access control. They call every method of Client on one ward, in which unique strings
// (markers) are stored wherever personal data can occur, and search the responses for those strings.

// The markers are in lower case and without diacritics, so that a copy which was normalised for searching matches too.
const (
	markedName       = "zzname"
	markedApplicant  = "zzapplicant"
	markedAttachment = "zzpaper"
	markedReason     = "zzreason"
	markedNote       = "zznote"
	markedAnswer     = "zzanswer"
)

// shownMarkers are the markers that an authorised reader sees. Opening.Applicant is never shown.
var shownMarkers = []string{markedName, markedAttachment, markedReason, markedNote, markedAnswer}

func markersIn(text string) []string {
	text = strings.ToLower(text)
	return slices.DeleteFunc(append(slices.Clone(shownMarkers), markedApplicant), func(m string) bool { return !strings.Contains(text, m) })
}

// probeTime is the current time in a probed city. Its case was opened on Monday.
var probeTime = Monday.AddDate(0, 0, 14)

// probed is a city on which the access-control tests call the methods of Client.
type probed struct {
	*City
	attachments *memory.Attachments
	file        string // the ward's district file
	procedures  func(name string) ([]byte, error)
	// id and number identify a case of the ward that contains all markers. refs lists the ways to refer to that case
	// and its child, and some near misses.
	id, number string
	refs       []string
}

// newProbed returns a city with the staffed ward, the police, the province and the other ward. The officer Khanh has
// left the ward. The binh parameter is the display name of the officer "binh". If withCases is false, the city has no
// cases.
func newProbed(t *testing.T, binh string, withCases bool) *probed {
	return probedWith(t, Replaced(StaffedWard, "binh: [desk]", "binh: {name: "+binh+", roles: [desk]}"), ProcedureFile, withCases)
}

// probedWith is like newProbed, but takes the ward's district file and the procedures. The functions in more may store
// further data.
func probedWith(t *testing.T, ward string, procedures func(string) ([]byte, error), withCases bool, more ...func(*probed)) *probed {
	p := &probed{attachments: &memory.Attachments{}, file: ward, procedures: procedures}
	p.reopen(t, memory.New(memory.Config{Virtual: true}), 1)
	Must(t, p.Advance(t.Context(), Monday.Add(-time.Hour)))
	for _, text := range []string{Inspectorate, Police, OtherWard, Replaced(p.file, "an: [desk],", "an: [desk], khanh: [desk],")} {
		p.Load(text)
	}
	if withCases {
		p.plant()
	}
	for _, plant := range more {
		plant(p)
	}
	Must(t, p.Advance(t.Context(), probeTime.Add(-time.Hour)))
	p.Load(p.file)
	Must(t, p.Advance(t.Context(), probeTime))
	Must(t, p.RunOnce(t.Context()))
	p.reopen(t, p.Store, 2) // so that new IDs do not depend on the data stored so far
	return p
}

func (p *probed) reopen(t *testing.T, s store.Store, seed byte) {
	p.City = OpenCity(t, engine.Config{
		Store: s, Attachments: p.attachments, Procedures: p.procedures, Calendars: procedures.Calendar, Random: rand.NewChaCha8([32]byte{seed}),
		Plugins: []engine.Plugin{audit.New()},
	})
}

// plant opens a case that contains every marker, and a second case that follows it.
func (p *probed) plant() {
	t := p.T
	o := PermitOpening("")
	o.Actor, o.Applicant, o.Input["name"], o.Input["form"] = "khanh", markedApplicant, markedName, receive(p.City, "%PDF-"+markedAttachment).ID
	opened, err := p.OpenCase(t.Context(), o)
	Must(t, err)
	p.id, p.number = opened.Case, opened.Number
	do := func(cmd engine.Command, reason string, days int) {
		t.Helper()
		cmd.Input, cmd.At = map[string]any{engine.KeyReason: reason}, Monday.AddDate(0, 0, days)
		Must(t, p.Advance(t.Context(), cmd.At))
		_, err := p.Do(t.Context(), p.id, cmd)
		Must(t, err)
	}
	do(engine.Command{Event: engine.Note, Actor: "an"}, markedNote, 0)
	do(engine.Command{Event: "consult", Actor: "an"}, "", 0)
	do(engine.Command{Event: "back", Actor: "chi"}, markedReason, 7)
	do(engine.Command{Event: engine.Release, Actor: "an"}, "", 7) // left unassigned, the case gets a finding
	Must(t, p.Advance(t.Context(), Monday.AddDate(0, 0, 10)))
	do(engine.Command{Event: engine.AnswerFinding, Actor: "an"}, markedAnswer, 10)

	o.At, o.Follows, o.Input["form"] = time.Time{}, p.id, receive(p.City, markedAttachment).ID
	_, err = p.OpenCase(t.Context(), o)
	Must(t, err)

	number := p.number
	p.refs = []string{
		p.id, strings.ToUpper(p.id), p.id[:8], p.id[len(p.id)-8:], number, strings.ToUpper(number), number[len(number)-4:], number[len(number)-11:],
		number + ".1", p.Row("ward", p.id).Children[0].ID,
	}
}

// written returns a text that describes the stored state of the given districts, and the number of published
// procedures. Tests compare it before and after a call to detect writes.
func (p *probed) written(districts ...string) string {
	ctx := p.T.Context()
	all, err := p.Store.Districts(ctx)
	Must(p.T, err)
	definitions, err := p.Store.ListDefinitions(ctx, 0)
	Must(p.T, err)
	parts := []any{len(definitions), slices.DeleteFunc(all, func(d store.District) bool { return !slices.Contains(districts, d.Name) })}
	for _, district := range districts {
		items, err := p.Store.Items(ctx, "", district)
		Must(p.T, err)
		parts = append(parts, items)
	}
	return fmt.Sprint(parts...)
}

// everything is like written, but covers all districts, the store's clock and the number of unused uploads.
func (p *probed) everything() string {
	now, _, err := p.Store.Now(p.T.Context())
	Must(p.T, err)
	attachments, err := p.attachments.Unattached(p.T.Context(), time.Now().Add(time.Hour))
	Must(p.T, err)
	return fmt.Sprint(now, len(attachments), p.written("ward", "police", "province", "other"))
}

// question is one way to call a method of Client.
type question struct {
	// name is the method's name. It may be followed by a comma and a note on what is special about the call.
	name  string
	kinds questionKind
	ask   func(ctx context.Context, c *engine.Client, ref string) (any, error)
}

type questionKind int

const (
	ofCase   questionKind = 1 << iota // the call is made with each case reference
	changing                          // the call writes
	refused                           // the call fails for every caller in these tests
)

func (q *question) is(kind questionKind) bool { return q.kinds&kind != 0 }

// questions returns the calls with which a client is probed. Those that write come last.
func (p *probed) questions() []question {
	type (
		ctx    = context.Context
		client = *engine.Client
	)
	cases := func(q view.Query) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, _ string) (any, error) { return c.Cases(ctx, q) }
	}
	search := func(marker string) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, _ string) (any, error) {
			found, err := c.Cases(ctx, view.Query{Text: marker})
			if len(found.Cases) > 0 { // finding a case by a value reveals the value
				return marker, err
			}
			return found, err
		}
	}
	reportOn := func(q report.ReportQuery) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, _ string) (any, error) { return report.For(c).Report(ctx, q) }
	}
	resolve := func(noun errs.Noun, in engine.Scope, typed string) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, _ string) (any, error) { return c.Resolve(ctx, noun, in, typed) }
	}
	resolveIn := func(noun errs.Noun, typed string) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, ref string) (any, error) {
			return c.Resolve(ctx, noun, engine.Scope{Case: ref}, typed)
		}
	}
	slip := func(kind view.SlipKind) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, ref string) (any, error) {
			day := calendar.DateOf(Monday.Date())
			return c.Slip(ctx, engine.SlipQuery{Kind: kind, Case: ref, From: day, Until: day + 30})
		}
	}
	options := func(cmd engine.Command) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, ref string) (any, error) {
			return c.Options(ctx, ref, cmd)
		}
	}
	answered := func(ctx ctx, c client, r engine.Result, err error) (any, error) {
		if err != nil {
			return r, err
		}
		doc, err := c.Describe(ctx, r)
		return []any{r, doc}, err
	}
	do := func(cmd engine.Command) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, ref string) (any, error) {
			r, err := c.Do(ctx, ref, cmd)
			return answered(ctx, c, r, err)
		}
	}
	open := func(ctx ctx, c client, follows string) (any, error) {
		o := PermitOpening("")
		o.Actor, o.At, o.Follows, o.Applicant = "", time.Time{}, follows, markedApplicant
		if attachment, err := c.Upload(ctx, strings.NewReader("form")); err == nil {
			o.Input["form"] = attachment.ID
		}
		r, err := c.OpenCase(ctx, o)
		return answered(ctx, c, r, err)
	}
	load := func(text string, o admin.LoadOptions) func(ctx, client, string) (any, error) {
		return func(ctx ctx, c client, _ string) (any, error) {
			return admin.For(c).LoadDistricts(ctx, []source.File{DistrictFile(text)}, o)
		}
	}
	why := map[string]any{engine.KeyReason: "so"}
	draft := source.File{Name: "draft.yaml", Text: []byte(Replaced(ProcedureTexts["permit"], "version: 1", "version: 2")), Beside: ProcedureFile}
	national := source.File{Name: "copy.yaml", Beside: procedures.Load}
	national.Text, _ = procedures.Load("certified-copy") // Publish fails without it
	return []question{
		{"Describe, of a forged result", ofCase, func(ctx ctx, c client, ref string) (any, error) {
			return c.Describe(ctx, engine.Result{District: "ward", Case: ref, Replayed: true, Seq: 2})
		}},
		{"Describe, of a result that names another district", ofCase | refused, func(ctx ctx, c client, ref string) (any, error) {
			return c.Describe(ctx, engine.Result{District: "other", Case: ref, Seq: 1})
		}},
		{"Audit", 0, func(ctx ctx, c client, _ string) (any, error) {
			return audit.For(c).Audit(ctx, "", audit.ClientOptions{})
		}},
		{"Request", changing, func(ctx ctx, c client, _ string) (any, error) { return audit.For(c).Request(ctx) }},
		{"Latest", 0, func(ctx ctx, c client, _ string) (any, error) { return audit.For(c).Latest(ctx) }},
		{"Prove", ofCase, func(ctx ctx, c client, ref string) (any, error) {
			return audit.For(c).Prove(ctx, ref, audit.ProofOptions{})
		}},
		{"Audit, of a case", ofCase, func(ctx ctx, c client, ref string) (any, error) {
			return audit.For(c).Audit(ctx, ref, audit.ClientOptions{})
		}},
		{"Procedure, its figures", 0, func(ctx ctx, c client, _ string) (any, error) {
			return report.For(c).Procedure(ctx, "permit", "")
		}},
		{"Cases, a sample", 0, func(ctx ctx, c client, _ string) (any, error) {
			return c.Cases(ctx, view.Query{Report: view.ReportFilter{Sample: &view.Sampling{Size: 5, Seed: "1"}}})
		}},
		{"Calendar", 0, func(ctx ctx, c client, _ string) (any, error) { return c.Calendar(ctx, "") }},
		{"Calendar, by version", refused, func(ctx ctx, c client, _ string) (any, error) { return c.Calendar(ctx, "none") }},
		{"Can", 0, func(ctx ctx, c client, _ string) (any, error) { return nil, c.Can(ctx, auth.OpDistrictList, "") }},
		{"Case", ofCase, func(ctx ctx, c client, ref string) (any, error) { return c.Case(ctx, ref) }},
		{"Cases", 0, cases(view.Query{Applicants: true, Details: true})},
		{"AllCases", 0, func(ctx ctx, c client, _ string) (any, error) {
			return collect(c.AllCases(ctx, view.Query{Applicants: true, Details: true, Limit: 2}))
		}},
		{"Cases, the open ones", 0, cases(view.Query{Open: true})},
		{"Cases, a page", 0, cases(view.Query{Limit: 1, Procedure: "permit", State: "check", Unit: "desk"})},
		{"Cases, of an officer", 0, cases(view.Query{Officer: "Binh"})},
		{"Cases, the work of An", 0, cases(view.Query{Mine: "an", Applicants: true, Details: true})},
		{"Cases, the work of Hoa", 0, cases(view.Query{Mine: "hoa", Applicants: true, Details: true})},
		{"Cases, by name", 0, search(markedName)},
		{"Cases, by applicant", 0, search(markedApplicant)},
		{"Cases, by text", ofCase, func(ctx ctx, c client, ref string) (any, error) { return c.Cases(ctx, view.Query{Text: ref}) }},
		{"Cases, by id", ofCase, func(ctx ctx, c client, ref string) (any, error) {
			return c.Cases(ctx, view.Query{IDs: []string{ref}, Applicants: true, Details: true})
		}},
		{"Cases, after a forged cursor", 0, cases(view.Query{After: "opened:1:ward:x", Applicants: true})},
		{"Coverage", 0, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).Coverage(ctx) }},
		{"District", 0, func(ctx ctx, c client, _ string) (any, error) { return c.District(ctx) }},
		{"DistrictHistory", 0, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).DistrictHistory(ctx) }},
		{"Districts", 0, func(ctx ctx, c client, _ string) (any, error) { return c.Districts(ctx) }},
		{"SimilarCases", 0, func(ctx ctx, c client, _ string) (any, error) {
			input := map[string]any{"name": markedName, "size": 3, "form": engine.OnPaper}
			return c.SimilarCases(ctx, engine.Opening{Procedure: "permit", Command: engine.Command{Input: input}})
		}},
		{"Deadlines", ofCase, func(ctx ctx, c client, ref string) (any, error) { return c.Deadlines(ctx, ref, "") }},
		{"Feed", 0, func(ctx ctx, c client, _ string) (any, error) { return c.Feed(ctx, view.FeedID{}, 100) }},
		{"FeedStart", 0, func(ctx ctx, c client, _ string) (any, error) { return c.FeedStart(ctx, nil) }},
		{"Journal", ofCase, func(ctx ctx, c client, ref string) (any, error) {
			var all []journal.Entry
			for entry, err := range audit.For(c).Journal(ctx, ref, -1) {
				if err != nil {
					return all, err
				}
				all = append(all, entry)
			}
			return all, nil
		}},
		{"Lint", 0, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).Lint(ctx, draft) }},
		{"Options", ofCase, options(engine.Command{})},
		{"Options, to erase", ofCase, options(engine.Command{
			Event: engine.Erase,
			Input: map[string]any{"field": "name"},
		})},
		{"OpeningOptions", 0, func(ctx ctx, c client, _ string) (any, error) {
			return c.OpeningOptions(ctx, engine.Opening{Procedure: "permit", Applicant: markedApplicant})
		}},
		{"Overview", 0, func(ctx ctx, c client, _ string) (any, error) {
			return report.For(c).Overview(ctx, report.OverviewQuery{})
		}},
		{"Attachment", ofCase, func(ctx ctx, c client, ref string) (any, error) {
			attachment, err := c.Attachment(ctx, ref, "form")
			if err != nil {
				return attachment, err
			}
			defer attachment.Close()
			return io.ReadAll(attachment)
		}},
		{"Procedure", 0, func(ctx ctx, c client, _ string) (any, error) { return c.Procedure(ctx, "permit", 0) }},
		{"Procedures", 0, func(ctx ctx, c client, _ string) (any, error) { return c.Procedures(ctx) }},
		{"WorkLog", 0, func(ctx ctx, c client, _ string) (any, error) { return report.For(c).WorkLog(ctx, "", "2026-03") }},
		{"WorkLog, of Chi", 0, func(ctx ctx, c client, _ string) (any, error) { return report.For(c).WorkLog(ctx, "chi", "2026-03") }},
		{"ReceiptCode", ofCase, func(ctx ctx, c client, ref string) (any, error) { return c.ReceiptCode(ctx, ref) }},
		{"Report", 0, reportOn(report.ReportQuery{All: true})},
		{"Report, of an owner", 0, reportOn(report.ReportQuery{Owner: "an", Unit: "desk"})},
		{"Resolve, a case", ofCase, func(ctx ctx, c client, ref string) (any, error) {
			return c.Resolve(ctx, errs.NounCase, engine.Scope{}, ref)
		}},
		{"Resolve, a district", 0, resolve(errs.NounDistrict, engine.Scope{}, "ward")},
		{"Resolve, the implied district", 0, resolve(errs.NounDistrict, engine.Scope{}, "")},
		{"Resolve, the district of an officer", 0, resolve(errs.NounDistrict, engine.Scope{Officer: "khanh"}, "")},
		{"Resolve, the district of a case", ofCase, resolveIn(errs.NounDistrict, "")},
		{"Resolve, an officer", 0, resolve(errs.NounOfficer, engine.Scope{}, binhOfTheWard)},
		{"Resolve, an officer of a case", ofCase, resolveIn(errs.NounOfficer, binhOfTheWard)},
		{"Resolve, a move", ofCase, resolveIn(errs.NounTransition, "Pass")},
		{"Resolve, a finding", ofCase | refused, resolveIn(errs.NounFinding, "none")},
		{"Slip, the receipt", ofCase, slip(view.SlipReceipt)},
		{"Slip, the control sheet", ofCase, slip(view.SlipControl)},
		{"Slip, the logbook", 0, slip(view.SlipLogbook)},
		{"Trial", 0, func(ctx ctx, c client, _ string) (any, error) {
			trial, err := admin.For(c).Trial(ctx, memory.New(memory.Config{Virtual: true}), draft)
			if err != nil {
				return nil, err
			}
			return trial.Operator().Cases(ctx, view.Query{Applicants: true})
		}},

		{"Do, a claim that is overtaken", ofCase | changing | refused, do(engine.Command{Event: engine.Claim, IfMatch: "1-0123456789abcdef"})},
		{"Do, an unknown erasure", ofCase | changing | refused, do(engine.Command{
			Event: engine.Erase,
			Input: map[string]any{"field": "none", engine.KeyReason: "so"},
		})},
		{"Do, an extension", ofCase | changing, do(engine.Command{
			Event: engine.Extend,
			Input: map[string]any{"field": "legal", engine.KeyReason: "so"},
		})},
		{"Do, a note", ofCase | changing, do(engine.Command{ID: "1", Event: engine.Note, Input: why})},
		{"Do, a claim for An", ofCase | changing | refused, do(engine.Command{Event: engine.Claim, For: "an"})},
		{"Do, an assignment to Hoa", ofCase | changing | refused, do(engine.Command{
			Event: engine.Assign,
			Input: map[string]any{"officer": "hoa"},
		})},
		{"Do, a forwarding to the archive", ofCase | changing | refused, do(engine.Command{
			Event: engine.Forward,
			Input: map[string]any{"unit": "archive", engine.KeyReason: "so"},
		})},
		{"DoEach", ofCase | changing, func(ctx ctx, c client, ref string) (any, error) {
			results, err := c.DoEach(ctx, engine.Batch{Command: engine.Command{ID: "2", Event: engine.Note, Input: why}, Cases: []engine.BatchCase{{Ref: ref}}})
			if err != nil {
				return nil, err
			}
			return answered(ctx, c, results[0].Result, results[0].Err)
		}},
		{"Migrate", changing | refused, func(ctx ctx, c client, _ string) (any, error) { return c.Migrate(ctx, migration(1, 7, true)) }},
		{"Reassign", changing, func(ctx ctx, c client, _ string) (any, error) {
			return c.Reassign(ctx, engine.Reassignment{From: "an", To: "hoa"})
		}},
		{"OpenCase", changing, func(ctx ctx, c client, _ string) (any, error) { return open(ctx, c, "") }},
		{"OpenCase, a follower", ofCase | changing, open},
		{"SaveDraft", ofCase | changing, func(ctx ctx, c client, ref string) (any, error) {
			return nil, c.SaveDraft(ctx, ref, "consult", map[string][]string{"reason": {"so"}})
		}},
		{"Draft", ofCase, func(ctx ctx, c client, ref string) (any, error) { return c.Draft(ctx, ref, "consult") }},
		{"Upload", changing, func(ctx ctx, c client, _ string) (any, error) { return c.Upload(ctx, strings.NewReader("form")) }},
		{"Slip, the apology", ofCase | refused, slip(view.SlipApology)},
		{"LoadDistricts", changing, load(p.file, admin.LoadOptions{})},
		{"LoadDistricts, a dry run", changing, load(Replaced(p.file, "calendar: vietnam", "calendar: weekdays"), admin.LoadOptions{DryRun: true})},
		{"DistrictFile", 0, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).DistrictFile(ctx) }},
		{"CloseDays", changing, func(ctx ctx, c client, _ string) (any, error) {
			storm := admin.Closure{Districts: []string{"ward"}, From: April, Reason: i18n.Verbatim("Storm")}
			return admin.For(c).CloseDays(ctx, storm)
		}},
		{"RecordLeave", changing, func(ctx ctx, c client, _ string) (any, error) {
			return admin.For(c).RecordLeave(ctx, admin.LeaveChange{Leave: engine.Leave{Officer: "binh", From: April, To: April}, DryRun: true})
		}},
		{"FreeLogin", 0, func(ctx ctx, c client, _ string) (any, error) {
			return admin.For(c).FreeLogin(ctx, "Đỗ Thị My", func(string) bool { return false })
		}},
		{"Join", changing | refused, func(ctx ctx, c client, _ string) (any, error) {
			return admin.For(c).Join(ctx, admin.Joining{Districts: []string{"ward"}})
		}},
		{"CancelPlan", changing | refused, func(ctx ctx, c client, _ string) (any, error) {
			return admin.For(c).CancelPlan(ctx, "2026-04-01")
		}},
		// A scheduled file must list the day that CloseDays has closed.
		{"LoadDistricts, for a date", changing, load(p.file+"\nclosures: [{date: '"+April.String()+"', title: Storm}]\n", admin.LoadOptions{On: April})},
		{"LoadDistricts, that continues the ward", changing | refused, load(OtherWard+"continues: [ward]\n", admin.LoadOptions{})},
		{"ConfirmClock", changing | refused, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).ConfirmClock(ctx, probeTime, nil) }},
		{"Approval", 0, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).Approval(ctx) }},
		{"Approve", changing, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).Approve(ctx, "") }},
		{"Settings", 0, func(ctx ctx, c client, _ string) (any, error) { return notification.For(c).Settings(ctx, "") }},
		{"Settings, of Chi", 0, func(ctx ctx, c client, _ string) (any, error) { return notification.For(c).Settings(ctx, "chi") }},
		{"Calls", 0, func(ctx ctx, c client, _ string) (any, error) { return notification.For(c).Calls(ctx) }},
		{"RecordCall", ofCase | changing, func(ctx ctx, c client, ref string) (any, error) {
			return nil, notification.For(c).RecordCall(ctx, ref, "")
		}},
		{"SetSettings", changing, func(ctx ctx, c client, _ string) (any, error) {
			return notification.For(c).SetSettings(ctx, notification.NotificationSettings{Topics: notification.OfficerTopics})
		}},
		{"List", 0, func(ctx ctx, c client, _ string) (any, error) { return webhook.For(c).List(ctx) }},
		{"Add", changing, func(ctx ctx, c client, _ string) (any, error) {
			_, err := webhook.For(c).Add(ctx, webhook.Endpoint{URL: "https://portal.example"}) // its id and secret are random
			return nil, err
		}},
		{"Change", changing | refused, func(ctx ctx, c client, _ string) (any, error) {
			return nil, ErrOf(webhook.For(c).Change(ctx, "none", webhook.Change{}))
		}},
		{"Remove", changing | refused, func(ctx ctx, c client, _ string) (any, error) { return nil, ErrOf(webhook.For(c).Remove(ctx, "none")) }},
		{"Undelivered", refused, func(ctx ctx, c client, _ string) (any, error) { return webhook.For(c).Undelivered(ctx, "none") }},
		{"Retry", changing | refused, func(ctx ctx, c client, _ string) (any, error) { return nil, webhook.For(c).Retry(ctx, "none") }},
		{"LeaseTasks", changing | refused, func(ctx ctx, c client, _ string) (any, error) {
			return nil, ErrOf(c.LeaseTasks(ctx, "none", 1, time.Minute))
		}},
		{"ExtendLease", changing | refused, func(ctx ctx, c client, _ string) (any, error) {
			return nil, ErrOf(c.ExtendLease(ctx, "none", "none", time.Minute))
		}},
		{"FailTask", changing | refused, func(ctx ctx, c client, _ string) (any, error) {
			return nil, ErrOf(c.FailTask(ctx, "none", "none", errors.New("down")))
		}},
		{"EraseOfficer", changing, func(ctx ctx, c client, _ string) (any, error) { return nil, admin.For(c).EraseOfficer(ctx, "binh") }},
		{"Adopt", changing, func(ctx ctx, c client, _ string) (any, error) {
			return admin.For(c).Adopt(ctx, admin.Adoption{Procedure: "permit"})
		}},
		{"Adopt, a withdrawal in the ward for a date", changing, func(ctx ctx, c client, _ string) (any, error) {
			ending := admin.Adoption{Procedure: "permit", Version: 1, Withdraw: true, Districts: []string{"ward"}, On: April}
			return admin.For(c).Adopt(ctx, ending)
		}},
		{"Publish", changing, func(ctx ctx, c client, _ string) (any, error) { return admin.For(c).Publish(ctx, national) }},
	}
}

const binhOfTheWard = "Trần Văn Bình"

// copies returns the clients that can be derived from c by methods such as InDistrict and At. Each key begins with the
// method's name.
func (p *probed) copies(c *engine.Client) map[string]*engine.Client {
	all := map[string]*engine.Client{
		"InLanguage":           c.InLanguage(i18n.VI),
		"Remote":               c.Remote(),
		"InDistrict, the ward": c.InDistrict("ward"),
		"InDistrict, all":      c.InDistrict(""),
		"InDistrict, nowhere":  c.InDistrict("nowhere"),
		"At":                   c.At(probeTime.Add(-2 * time.Hour)),
		"At, in the ward":      c.At(Monday.Add(time.Hour)).InDistrict("ward"),
		"At, before all":       c.At(Monday.AddDate(-1, 0, 0)).InDistrict(""),
		"AtEntry, beyond it":   c.AtEntry(p.id, 99),
	}
	for _, ref := range []string{p.id, p.number} {
		all["AtEntry, of "+ref] = c.AtEntry(ref, 3)
	}
	return all
}

// reply is the outcome of a question.
type reply struct {
	*question
	what string // names the client, the question and the case reference
	doc  any
	err  error
}

// text returns a dump of every field of the response and of the error, together with the rendered text of the response.
func (r *reply) text() string {
	var b strings.Builder
	dump(&b, "document", reflect.ValueOf(r.doc))
	if r.err == nil {
		text, _ := render.TextOf(r.doc, i18n.EN) // some responses have only JSON
		b.WriteString(text)
	}
	dump(&b, "error", reflect.ValueOf(r.err))
	fmt.Fprintln(&b, r.err)
	return b.String()
}

// dump writes one line for each exported field that is set, whatever its JSON tag. It leaves out
// compiled procedures, which anybody may read.
func dump(b *strings.Builder, path string, v reflect.Value) {
	if !v.IsValid() || v.IsZero() {
		return
	}
	switch x := v.Interface().(type) {
	case *procedure.Machine, view.Procedure:
		return
	case time.Time:
		fmt.Fprintln(b, path, x.UTC())
		return
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		dump(b, path, v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				dump(b, path+"."+field.Name, value)
			}
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			fmt.Fprintf(b, "%s %s\n", path, v)
			return
		}
		for i := range v.Len() {
			dump(b, path+"."+strconv.Itoa(i), v.Index(i))
		}
	case reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		for _, key := range keys {
			fmt.Fprintln(b, path, key)
			dump(b, fmt.Sprint(path, ".", key), v.MapIndex(key))
		}
	default:
		fmt.Fprintln(b, path, v)
	}
}

// probe calls each question that passes the filter keep on each client, and returns the replies. A question about a
// case is called once for each of refs. Without MOTCUA_TEST_FULL, each question goes to only a third of the clients
// from [probed.copies].
func (p *probed) probe(clients map[string]*engine.Client, refs []string, keep func(*question) bool) (replies []reply) {
	names := slices.Sorted(maps.Keys(clients))
	_, areCopies := clients["InDistrict, nowhere"]
	for i, q := range p.questions() {
		asked := refs
		if !q.is(ofCase) {
			asked = []string{""}
		}
		for j, name := range names {
			if !testenv.Full() && areCopies && (i+j)%3 != 0 {
				continue
			}
			for _, ref := range asked {
				if keep(&q) {
					doc, err := q.ask(p.T.Context(), clients[name], ref)
					replies = append(replies, reply{&q, name + ": " + q.name + " " + ref, doc, err})
				}
			}
		}
	}
	return replies
}

func always(*question) bool    { return true }
func reading(q *question) bool { return !q.is(changing) }
func writing(q *question) bool { return q.is(changing) }

// When a method is added to Client, or to the client of a feature package, this test fails until probed.questions or
// probed.copies covers it.
func TestEveryClientMethodHasAccessControlProbe(t *testing.T) {
	p := newProbed(t, binhOfTheWard, true)
	names := slices.Collect(maps.Keys(p.copies(p.Client)))
	for _, q := range p.questions() {
		names = append(names, q.name)
	}
	for _, client := range []any{p.Client, admin.Client{}, audit.Client{}, notification.Client{}, report.Client{}, webhook.Client{}} {
		for method := range reflect.TypeOf(client).Methods() {
			if !slices.ContainsFunc(names, func(name string) bool { return name == method.Name || strings.HasPrefix(name, method.Name+", ") }) {
				t.Errorf("%T.%s is not probed", client, method.Name)
			}
		}
	}
}

// This is the control for the other tests of this file: for authorised callers, the questions succeed and show every
// marker.
func TestAccessControlProbesSucceedAndRevealCaseDataForAuthorisedCallers(t *testing.T) {
	t.Parallel()
	p := newProbed(t, binhOfTheWard, true)
	readers := map[string]*engine.Client{
		"an":    p.AsOfficer("ward", "an"),
		"em":    p.AsOfficer("ward", "em"),
		"huong": p.AsOfficer("province", "huong").InDistrict("ward"),
	}
	for name, client := range readers {
		var all strings.Builder
		for _, r := range p.probe(map[string]*engine.Client{name: client}, []string{p.id}, reading) {
			all.WriteString(r.text())
		}
		if seen := markersIn(all.String()); !slices.Equal(seen[:min(len(seen), len(shownMarkers))], shownMarkers) {
			t.Errorf("%s sees only %q", name, seen)
		}
	}
	for _, ref := range []string{strings.ToUpper(p.id), p.number, strings.ToUpper(p.number), "260302-0001"} {
		if v, err := readers["an"].Case(t.Context(), ref); err != nil || v.ID != p.id {
			t.Errorf("%s names case %q: %v", ref, v.ID, err)
		}
	}
	readers["gam"], readers["the operator"] = p.AsOfficer("ward", "gam"), p.Client
	errs := map[string][]error{}
	for _, r := range p.probe(readers, []string{p.id}, func(q *question) bool { return !q.is(refused) }) {
		errs[r.name] = append(errs[r.name], r.err)
	}
	for name, all := range errs {
		if !slices.Contains(all, nil) {
			t.Errorf("%s succeeds for nobody: %v", name, all)
		}
	}
}

// sameReplies fails the test if the replies from two cities differ. It skips the lines for which ignore returns true.
func sameReplies(t *testing.T, a, b []reply, ignore func(line string) bool) {
	t.Helper()
	lines := func(r *reply) []string { return slices.DeleteFunc(strings.Split(r.text(), "\n"), ignore) }
	for i := range a {
		if x, y := lines(&a[i]), lines(&b[i]); !slices.Equal(x, y) {
			t.Fatalf("%s tells the two cities apart:\n%s", a[i].what, cmp.Diff(x, y))
		}
	}
}

func never(string) bool { return false }

func TestCallerWithoutPostIsDeniedEveryOperation(t *testing.T) {
	t.Parallel()
	full, empty := newProbed(t, binhOfTheWard, true), newProbed(t, "Lê Bình", false)
	before, refs := full.everything(), []string{full.id, full.number}
	for name, c := range map[string]struct {
		who     view.Identity
		unknown bool
	}{
		"the zero identity":    {view.Identity{}, true},
		"no district":          {view.Identity{Officer: "an"}, true},
		"no officer":           {view.Identity{District: "ward", Channel: auth.CommandLine}, true},
		"an unknown district":  {view.Identity{District: "nowhere", Officer: "an"}, false},
		"an unknown officer":   {view.Identity{District: "ward", Officer: "nobody"}, false},
		"an officer who left":  {view.Identity{District: "ward", Officer: "khanh"}, false},
		"the applicant":        {view.Identity{District: "ward", Officer: engine.ActorApplicant}, false},
		"a delegate's id here": {view.Identity{District: "ward", Officer: "huong"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			replies := full.probe(full.copies(full.As(c.who)), refs, always)
			for _, r := range replies {
				isPast := r.is(changing) && strings.HasPrefix(r.what, "At") && errors.Is(r.err, errs.ErrInvalid)
				isKept := errors.Is(r.err, errs.ErrUnauthenticated)
				if !c.unknown {
					isKept = errors.Is(r.err, errs.ErrDenied) || errors.Is(r.err, errs.ErrNotFound)
				}
				if text := r.text(); !isKept && !isPast || strings.HasPrefix(text, "document") {
					t.Fatalf("%s replies:\n%s\nwant access refused and no document", r.what, text)
				}
			}
			sameReplies(t, replies, empty.probe(full.copies(empty.As(c.who)), refs, always), never)
		})
	}
	if after := full.everything(); after != before {
		t.Errorf("they wrote:\n%s\n%s", before, after)
	}
}

// Whatever an officer of another ward asks, the answer is the same as if this ward had no cases and other people.
func TestOfficerOfAnotherWardLearnsNothingAboutCasesOrStaff(t *testing.T) {
	t.Parallel()
	outsiders := [][2]string{{"other", "an"}, {"other", "em"}, {"other", "gam"}, {"province", "khoa"}}
	if !testenv.Full() {
		outsiders = outsiders[:1]
	}
	for _, who := range outsiders {
		t.Run(who[1], func(t *testing.T) {
			full, empty := newProbed(t, binhOfTheWard, true), newProbed(t, "Lê Bình", false)
			before := full.written("ward", "police")
			sameReplies(t,
				full.probe(full.copies(full.AsOfficer(who[0], who[1])), full.refs, always),
				empty.probe(full.copies(empty.AsOfficer(who[0], who[1])), full.refs, always), never)
			if after := full.written("ward", "police"); after != before {
				t.Errorf("the ward was changed:\n%s\n%s", before, after)
			}
		})
	}
}

// An administrator gets the same responses as if the ward had no cases, with two exceptions. One is the length of the
// log. The other is the number of open cases under each version, which an administrator needs in order to replace a
// version.
func TestAnAdministratorSeesNoCase(t *testing.T) {
	t.Parallel()
	full := newProbed(t, binhOfTheWard, true)
	empty := probedWith(t, full.file, ProcedureFile, false, func(p *probed) {
		Must(t, p.Advance(t.Context(), Monday.AddDate(0, 0, 10)))
	})
	sameReplies(t,
		full.probe(full.copies(full.AsOfficer("ward", "gam")), full.refs, always),
		empty.probe(full.copies(empty.AsOfficer("ward", "gam")), full.refs, always),
		func(line string) bool {
			return strings.Contains(line, ".Positions") || strings.HasPrefix(line, "As of") ||
				strings.Contains(line, ".OpenCases ") || strings.HasPrefix(line, "Open cases")
		})
}

// Hoa can see every case of her ward, but her unit was never assigned one, so she may read no personal values. No
// command of hers may change that.
func TestColleagueOutsideCaseUnitsSeesNoPersonalValues(t *testing.T) {
	t.Parallel()
	p := newProbed(t, binhOfTheWard, true)
	hoa := p.AsOfficer("ward", "hoa")
	if v, err := hoa.Case(t.Context(), p.id); err != nil || len(v.History) < 5 {
		t.Fatalf("she does not see the case: %v", err)
	}
	clients, refs := p.copies(hoa), []string{p.id, p.number + ".1"}
	replies := p.probe(clients, refs, reading)
	for _, q := range p.questions() {
		if q.is(changing) { // read after each write, because the next write may undo it
			replies = append(replies, p.probe(clients, refs, func(x *question) bool { return x.name == q.name })...)
			replies = append(replies, p.probe(map[string]*engine.Client{"after " + q.name: hoa}, refs, func(x *question) bool {
				return reading(x) && strings.HasPrefix(x.name, "Case")
			})...)
		}
	}
	for _, r := range replies {
		if seen := markersIn(r.text()); len(seen) > 0 {
			t.Fatalf("%s shows %q:\n%s", r.what, seen, r.text())
		}
	}
}

// The police have a child case. They can read the values that were passed to the child, and nothing else of its parent.
func TestConsultedOfficeSeesOnlyParentDataPassedToIt(t *testing.T) {
	t.Parallel()
	p := newProbed(t, binhOfTheWard, true)
	var all strings.Builder
	for _, r := range p.probe(p.copies(p.AsOfficer("police", "dung")), p.refs, always) {
		all.WriteString(r.text())
	}
	if seen := markersIn(all.String()); !slices.Equal(seen, []string{markedName}) {
		t.Errorf("they see %q", seen)
	}
}

func TestClientAsOfAnotherTimeCannotWrite(t *testing.T) {
	p := newProbed(t, binhOfTheWard, true)
	clients := map[string]*engine.Client{}
	for name, c := range map[string]*engine.Client{"an": p.AsOfficer("ward", "an"), "gam": p.AsOfficer("ward", "gam"), "the operator": p.Client} {
		clients[name+", yesterday"] = c.At(probeTime.AddDate(0, 0, -1))
		clients[name+", tomorrow"] = c.At(probeTime.AddDate(0, 0, 1))
		clients[name+", at an entry"] = c.AtEntry(p.id, 1).InDistrict("ward").InLanguage(i18n.VI)
	}
	before := p.everything()
	for _, r := range p.probe(clients, []string{p.id}, writing) {
		// Upload is allowed, because a call of Options may need the upload's ID
		if !errors.Is(r.err, errs.ErrInvalid) && r.name != "Upload" {
			t.Errorf("%s = %v, want ErrInvalid", r.what, r.err)
		}
	}
	if after := p.everything(); after != before {
		t.Errorf("it wrote:\n%s\n%s", before, after)
	}
}

// The queries run while timers are due and a child is requested, but before any background work has written them.
func TestQueriesWriteNothing(t *testing.T) {
	t.Parallel()
	p := newProbed(t, binhOfTheWard, true)
	p.MustDo(p.id, "consult", "an", probeTime)
	Must(t, p.Store.Advance(t.Context(), probeTime.AddDate(0, 1, 0)))
	p.reopen(t, readOnlyStore{p.Store, t}, 3)
	for _, r := range p.probe(p.copies(p.AsOfficer("ward", "an")), []string{p.id}, reading) {
		if errors.Is(r.err, errs.ErrUnavailable) || errors.Is(r.err, errs.ErrCorrupt) {
			t.Errorf("%s on a read-only store = %v, want neither ErrUnavailable nor ErrCorrupt", r.what, r.err)
		}
	}
}

func TestOfficerIsDeniedWhenNamingSomeoneElseAsActor(t *testing.T) {
	p := newProbed(t, binhOfTheWard, true)
	binh, gam, before := p.AsOfficer("ward", "binh"), p.AsOfficer("ward", "gam"), p.everything()
	for _, name := range []string{"an", "ward:an", engine.ActorApplicant, journal.Parent, configlog.CommandLine} {
		o := PermitOpening("")
		o.Actor, o.At = name, time.Time{}
		_, opened := binh.OpenCase(t.Context(), o)
		_, moved := binh.Do(t.Context(), p.id, engine.Command{Event: "withdraw", Actor: name})
		_, asked := binh.Options(t.Context(), p.id, engine.Command{Actor: name})
		_, loaded := admin.For(gam).LoadDistricts(t.Context(), []source.File{DistrictFile(StaffedWard)}, admin.LoadOptions{By: name})
		for i, err := range []error{opened, moved, asked, loaded} {
			if !errors.Is(err, errs.ErrDenied) {
				t.Errorf("as %s, call %d: %v", name, i, err)
			}
		}
	}
	if after := p.everything(); after != before {
		t.Errorf("they wrote:\n%s\n%s", before, after)
	}
	if r, err := binh.Do(t.Context(), p.id, engine.Command{Event: engine.Claim}); err != nil || entryOf(r).Actor != "binh" {
		t.Errorf("as himself: %+v, %v", entryOf(r), err)
	}
	_, err := admin.For(gam).LoadDistricts(t.Context(), []source.File{DistrictFile(Replaced(p.file, "| Archive", "| Records"))}, admin.LoadOptions{})
	history, historyErr := admin.For(gam).DistrictHistory(t.Context())
	if Must(t, errors.Join(err, historyErr)); history.Changes[len(history.Changes)-1].By != "gam" {
		t.Errorf("as herself: %+v", history.Changes[len(history.Changes)-1])
	}
}

// These names stand for the applicant, a parent case and the operator in journals and configuration logs.
func TestDistrictConfigWithReservedOfficerIDIsRejected(t *testing.T) {
	c := StaffedCity(t)
	for _, id := range []string{engine.ActorApplicant, journal.Parent, configlog.CommandLine} {
		if _, err := c.TryLoad(Replaced(StaffedWard, "binh:", strconv.Quote(id)+":"), admin.LoadOptions{}); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("loading an officer named %q = %v, want ErrInvalid", id, err)
		}
	}
}

// Publishing a procedure affects all districts, so the administrator of a single district may not do it.
func TestDistrictAdministratorCannotPublishProcedureByLoadingItBesideDistrictConfig(t *testing.T) {
	c := StaffedCity(t)
	for version, text := range map[string]string{
		"1": Replaced(ProcedureTexts["permit"], "Giấy phép | Permit", "Giấy lạ | Smuggled"),
		"2": Replaced(ProcedureTexts["permit"], "version: 1", "version: 2"),
	} {
		f := DistrictFile(Replaced(StaffedWard, "version: 1", "version: "+version))
		f.Beside = onlyPermit(version, text)
		for _, on := range []calendar.Date{0, April} {
			_, err := admin.For(c.AsOfficer("ward", "gam")).LoadDistricts(t.Context(), []source.File{f}, admin.LoadOptions{On: on})
			if p, lookErr := c.Procedure(t.Context(), "permit", 0); lookErr != nil || string(p.File) != ProcedureTexts["permit"] {
				t.Fatalf("version %s, on %v: it is published: %v, %v", version, on, err, lookErr)
			}
		}
	}
}

// On a virtual clock, a command may state its time, which advances the clock. An unauthorised command must not do so,
// because that could make a scheduled district file take effect.
func TestUnauthorisedCommandDoesNotAdvanceVirtualClock(t *testing.T) {
	p := newProbed(t, binhOfTheWard, true)
	_, err := p.TryLoad(Replaced(p.file, "| Archive", "| Records"), admin.LoadOptions{On: April})
	Must(t, err)
	before := p.everything()
	for _, officer := range []string{"nobody", "em"} {
		o := PermitOpening("")
		o.Actor, o.At = "", Monday.AddDate(0, 2, 0)
		_, opened := p.AsOfficer("ward", officer).OpenCase(t.Context(), o)
		_, moved := p.AsOfficer("ward", officer).Do(t.Context(), p.id, engine.Command{Event: engine.Claim, At: o.At})
		if after := p.everything(); opened == nil || moved == nil || after != before {
			t.Fatalf("%s: %v, %v; the store changed: %v", officer, opened, moved, after != before)
		}
	}
}

// A session from before a merger names the old district. It must still work on the cases of the merged ward.
func TestIdentityFromBeforeMergerWorksInMergedWard(t *testing.T) {
	c := StaffedCity(t)
	c.Load(Replaced(StaffedWard, "district: ward", "district: merged\ncontinues: [ward]"))
	opened, err := c.InDistrict("merged").OpenCase(t.Context(), PermitOpening(""))
	Must(t, err)
	for _, ref := range []string{opened.Case, opened.Number} {
		note := engine.Command{Event: engine.Note, Input: map[string]any{engine.KeyReason: "so"}}
		if _, err := c.AsOfficer("ward", "an").Do(t.Context(), ref, note); err != nil {
			t.Errorf("Do(%s) with the identity from before the merger = %v, want no error", ref, err)
		}
	}
}

func TestCommandIDsAreScopedPerOfficer(t *testing.T) {
	c := StaffedCity(t)
	c.Load(OtherWard)
	o := PermitOpening("1")
	o.Actor = ""
	opened := map[string]bool{}
	for _, who := range [][2]string{{"ward", "an"}, {"ward", "binh"}, {"other", "an"}} {
		first, err := c.AsOfficer(who[0], who[1]).OpenCase(t.Context(), o)
		again, againErr := c.AsOfficer(who[0], who[1]).OpenCase(t.Context(), o)
		if Must(t, errors.Join(err, againErr)); first.Replayed || opened[first.Case] || !again.Replayed || again.Case != first.Case {
			t.Errorf("%s: %+v, then %+v", who, first, again)
		}
		opened[first.Case] = true
	}

	// Nor can Binh replay or block a command of An by the id that the journal shows.
	id := c.Open("").Case
	note := engine.Command{ID: "2", Event: engine.Note, Input: map[string]any{engine.KeyReason: "so"}}
	first, err := c.AsOfficer("ward", "an").Do(t.Context(), id, note)
	Must(t, err)
	for _, note.ID = range []string{"2", first.Command, "ward/an/2"} {
		if r, err := c.AsOfficer("ward", "binh").Do(t.Context(), id, note); err != nil || r.Replayed || entryOf(r).Actor != "binh" {
			t.Errorf("Do with the command id %q = %+v, %v; want a new entry by binh", note.ID, r, err)
		}
	}
}

// readCounter is a store that counts the rows and journals that are read.
type readCounter struct {
	store.Store
	rows, journals, scans int
}

func (s *readCounter) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	rows, err := s.Store.Rows(ctx, keys)
	for i := range rows {
		if rows[i].Seq > 0 {
			s.rows++
		}
	}
	return rows, err
}

func (s *readCounter) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := s.Store.Load(ctx, keys)
	for i := range all {
		if all[i].Seq > 0 {
			s.journals++
		}
	}
	return all, err
}

func (s *readCounter) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	s.journals++
	return s.Store.Journal(ctx, district, id, after)
}

func (s *readCounter) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	s.scans++
	return s.Store.List(ctx, q)
}

func (s *readCounter) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	s.scans++
	return s.Store.Log(ctx, district, after)
}

func TestCaseQueryLoadsCaseOnlyOnce(t *testing.T) {
	c := StaffedCity(t)
	opened := c.Open("")
	c.MustDo(opened.Case, "pass", "an", Monday.Add(time.Hour))
	counter := &readCounter{Store: c.Store}
	counted := OpenCity(t, engine.Config{Store: counter, OperatorChannel: auth.CommandLine})
	check := func(when string, entries int) {
		t.Helper()
		for who, client := range map[string]*engine.Client{
			"a holder": counted.AsOfficer("ward", "chi"), "a colleague": counted.AsOfficer("ward", "hoa"),
			"a delegate": counted.AsOfficer("province", "huong"), "the operator": counted.Operator(),
		} {
			for _, ref := range []string{opened.Case, opened.Number, "0001"} {
				*counter = readCounter{Store: c.Store}
				v, err := client.Case(t.Context(), ref)
				rows := 0
				// A case ID does not say which district has the case. For a caller who sees several districts, one row
				// is read to find out.
				if seesSeveral := who == "a delegate" || who == "the operator"; seesSeveral && ref == opened.Case {
					rows = 1
				}
				if err != nil || len(v.History) != entries || counter.rows != rows || counter.journals != 1 || counter.scans != 0 {
					t.Errorf("%s, %s, by %s: %d entries from %d rows, %d journals and %d scans; %v",
						when, who, ref, len(v.History), counter.rows, counter.journals, counter.scans, err)
				}
			}
		}
	}
	check("when nothing is due", 2)
	Must(t, c.Store.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
	check("when a timer is due", 3)
	if got := EntryKinds(c.Entries("ward", opened.Case)); got != "opened moved" {
		t.Errorf("the timer was written: %s", got)
	}
}

// A child that is requested but not written yet is shown by its parent, so its number must find it.
func TestRequestedChildCaseIsFoundByNumberBeforeItIsWrittenToDatabase(t *testing.T) {
	c := VirtualCity(t)
	parent := c.Open("").Case
	c.MustDo(parent, "consult", "an", Monday.Add(time.Hour))
	child := c.CaseOf("ward", parent).Children[0]
	if v, err := c.AsOfficer("police", "dung").Case(t.Context(), child.Number); err != nil || v.State != "asked" || child.Vacant {
		t.Errorf("in %q, vacant %v, %v", v.State, child.Vacant, err)
	}
	if len(c.Rows("police")) > 0 {
		t.Error("the child was written")
	}
}

func TestTransitionAtItsUseLimitIsShownAsImpossibleToEveryone(t *testing.T) {
	c := StaffedCity(t)
	id := c.Open("").Case
	_, err := c.Do(t.Context(), id, engine.Command{Event: "more", Actor: "an", Input: map[string]any{engine.KeyReason: "busy"}})
	Must(t, err)
	for name, client := range map[string]*engine.Client{"operator": c.Operator(), "auditor": c.AsOfficer("ward", "em"), "holder": c.AsOfficer("ward", "an")} {
		v, err := client.Case(t.Context(), id)
		Must(t, err)
		if i := slices.IndexFunc(v.Next, func(o view.Option) bool { return o.Event == "more" }); i < 0 || v.Next[i].Possible {
			t.Errorf("options of the %s = %+v, want “more” listed as impossible", name, v.Next)
		}
	}
}

func TestInvalidProcedureLoadedWithDistrictFileIsReported(t *testing.T) {
	c := StaffedCity(t)
	faulty := Replaced(Replaced(ProcedureTexts["permit"], "version: 1", "version: 2"), "to: check}", "to: nowhere}")
	f := DistrictFile(Replaced(StaffedWard, "version: 1", "version: 2"))
	f.Beside = onlyPermit("2", faulty)
	if _, err := admin.For(c.Client).LoadDistricts(t.Context(), []source.File{f}, admin.LoadOptions{}); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("got %v", err)
	}
}

func TestCaseQueryWithEmptyIDListReturnsNoCases(t *testing.T) {
	c := StaffedCity(t)
	c.Open("")
	if list, err := c.Cases(t.Context(), view.Query{IDs: []string{}}); err != nil || len(list.Cases) > 0 {
		t.Errorf("%d cases, %v", len(list.Cases), err)
	}
}

func TestMutatingProcedureResponseDoesNotAffectEngine(t *testing.T) {
	c := StaffedCity(t)
	p, err := c.Procedure(t.Context(), "permit", 0)
	Must(t, err)
	clear(p.Open.By)
	c.Open("")
}

// onlyPermit returns a lookup that finds nothing but text, which declares a version of the procedure permit.
func onlyPermit(version, text string) source.Lookup {
	return func(name string) ([]byte, error) {
		if name != "permit" && name != "permit@"+version {
			return nil, fs.ErrNotExist
		}
		return []byte(text), nil
	}
}
