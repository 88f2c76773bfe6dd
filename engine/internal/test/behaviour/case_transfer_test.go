package behaviour

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const kioskProcedure = `language: 1
procedure: kiosk
version: 1
title: Kiosk
legal: {basis: [A decree]}
roles: {one_stop: Desk}
data:
  owner: {title: Owner, type: string, personal: true}
  area: {title: Area, type: integer}
documents: {plan: Plan}
timers:
  legal: {title: Legal, basis: [A decree], within: 5 working days}
open: {title: Receive, by: [one_stop, applicant], needs: [owner, area, "plan?"], issues: receipt, when: data.area < 100, to: check}
states:
  check:
    owner: one_stop
    duty: Check
    within: 2 working days
    transitions:
      measure: {title: Measure, needs: [area]}
      ask: {title: Ask, needs: [reason, lacks], issues: supplement_request, to: lacking}
      grant: {title: Grant, to: ready}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
  lacking:
    owner: one_stop
    duty: Wait
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Supplied, needs: ["plan?"], to: check}
      lapse: {title: Lapse, after: expiry, to: refused}
  ready:
    owner: one_stop
    duty: Hand over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Give, issues: result, to: granted}
      archive: {title: Archive, after: expiry, to: granted}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
`

// arrivals is a store that passes the opening entry of each successor (the case that a transfer opens) to intercept
// before committing it. That function may change the entry or return an error.
type arrivals struct {
	store.Store
	intercept func(*journal.Entry) error
}

func (s *arrivals) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	for _, change := range changes {
		entry, _ := record.DecodeEntry(change.Entries[0]) // the engine has just encoded it
		if s.intercept == nil || !entry.OpensSuccessor() {
			continue
		}
		if err := s.intercept(&entry); err != nil {
			return []store.Outcome{{Kind: store.Failed, Err: err}}, nil
		}
		change.Entries[0], _ = record.EncodeEntry([32]byte{}, &entry)
	}
	return s.Store.Commit(ctx, changes)
}

// kiosks is a province whose wards east and west run the procedure kiosk.
type kiosks struct {
	*City
	arrivals *arrivals
}

func withKiosks(t *testing.T, test func(*testing.T, kiosks)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := &arrivals{Store: memory.New(memory.Config{})}
		c := OpenCity(t, engine.Config{
			Store: s, Calendars: procedures.Calendar, Language: i18n.EN, Attachments: folder.NewAttachments(t.TempDir()),
		})
		for _, ward := range []string{"east", "west"} {
			c.Load(Replaced(officeFile(ward, "commune"), "officers: {mai", "head: mai, officers: {mai"))
			adoptIn(c, ward, kioskProcedure)
		}
		time.Sleep(time.Second)
		test(t, kiosks{c, s})
	})
}

func (k kiosks) open(ward string, plan any) string {
	k.T.Helper()
	return k.refile(ward, "", plan)
}

// refile opens a case that follows the case earlier. If earlier is empty, the new case follows none.
func (k kiosks) refile(ward, earlier string, plan any) string {
	k.T.Helper()
	cmd := engine.Command{Input: map[string]any{"owner": "Lan", "area": 9, "plan": plan}}
	opening := engine.Opening{Procedure: "kiosk", Applicant: "lan-1", Follows: earlier, Command: cmd}
	opened, err := k.AsOfficer(ward, "mai").OpenCase(k.T.Context(), opening)
	Must(k.T, err)
	return opened.Case
}

func (k kiosks) upload(content string) string {
	file, err := k.AsOfficer("east", "mai").Upload(k.T.Context(), strings.NewReader("%PDF-1.7 "+content))
	Must(k.T, err)
	return file.ID
}

func (k kiosks) do(ward, id, event string, input map[string]any) error {
	return ErrOf(k.AsOfficer(ward, "mai").Do(k.T.Context(), id, engine.Command{Event: event, Input: input}))
}

func toDistrict(id string) map[string]any {
	return map[string]any{"district": id, "reason": "Not ours"}
}

// transfer transfers a case to another ward, and returns the ID of the case that is opened there.
func (k kiosks) transfer(from, id, to string) string {
	k.T.Helper()
	Must(k.T, k.do(from, id, engine.Transfer, toDistrict(to)))
	return k.Row(from, id).TransferredTo.Case
}

func TestTransferCopiesValuesAndDocumentsToReceivingDistrict(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		adoptIn(k.City, "east", Replaced(kioskProcedure, "version: 1", "version: 2"))
		time.Sleep(time.Second)
		first := k.open("east", k.upload("plan"))
		Must(t, k.do("east", first, "ask", map[string]any{"reason": "More", engine.KeyItems: []string{"A photo"}}))
		Must(t, k.do("east", first, "supplied", map[string]any{journal.ExtraDocumentName(1): k.upload("photo")}))
		time.Sleep(24 * time.Hour)
		second := k.transfer("east", first, "west")

		// An erasure in the first ward does not affect the successor's copy.
		erasure := Erasure("plan")
		erasure.Actor = "mai"
		Must(t, ErrOf(k.InDistrict("east").Do(t.Context(), first, erasure)))
		doc, err := k.AsOfficer("west", "mai").Case(t.Context(), second)
		Must(t, err)
		if doc.Version != 2 || doc.Values.Text("owner") != "Lan" || doc.Follows != nil || len(doc.Documents) != 2 {
			t.Fatalf("the successor has version %d, %v and %+v", doc.Version, doc.Values, doc.Documents)
		}
		for _, document := range doc.Documents {
			if !slices.Contains([]string{"Plan", "A photo"}, document.Title) || document.Files[0].Type == nil {
				t.Errorf("the successor has the document %+v", document)
			}
		}
		if found := k.FindCases("west", view.Query{Text: "Lan"}); len(found) != 1 {
			t.Errorf("a search for the applicant finds %d cases", len(found))
		}

		// An erased value is not copied by the next transfer.
		erasure.Input["field"] = "owner"
		Must(t, ErrOf(k.InDistrict("west").Do(t.Context(), second, erasure)))
		third := k.CaseOf("east", k.transfer("west", second, "east"))
		text := render.Text(third, i18n.EN)
		if len(third.EarlierCases) != 2 || third.Values.Text("owner") != "" || !strings.Contains(text, doc.Number+", transferred") {
			t.Errorf("the case has come back as:\n%s", text)
		}

		time.Sleep(time.Minute)
		Must(t, k.RunOnce(t.Context()))
		k.CheckAudit()
		for _, ward := range []string{"east", "west"} {
			checkBackupWarnings(k.City, ward)
			Must(t, ErrOf(report.For(k.InDistrict(ward)).Overview(t.Context(), report.OverviewQuery{})))
		}
	})
}

func TestDelayBeforeCaseTransferIsCountedOnlyAgainstSendingDistrict(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		id := k.open("east", nil)
		time.Sleep(30 * 24 * time.Hour)
		late := k.transfer("east", id, "west")
		Must(t, k.do("west", late, "grant", nil))
		prompt := k.transfer("east", k.open("east", nil), "west")
		Must(t, k.do("west", prompt, "grant", nil))
		Must(t, k.RunOnce(t.Context()))

		query := report.OverviewQuery{Period: view.WeeksUntil(calendar.DateOf(time.Now().Date())+1, 8)}
		for ward, want := range map[string]report.Counts{
			"east": {Received: 1, Missed: 1, OriginalDueCases: 1, BuckPassing: 1},
			"west": {Received: 1, OnTime: 1, OriginalDueCases: 1, OriginalDueKept: 1},
		} {
			for _, scope := range []string{ward, ""} {
				doc, err := report.For(k.InDistrict(scope)).Overview(t.Context(), query)
				Must(t, err)
				if got := doc.District(ward).Counts; got != want {
					t.Errorf("%s within %q has %+v, want %+v", ward, scope, got, want)
				}
			}
		}
	})
}

func TestTransferredCaseShowsObjectionRaisedInSendingDistrict(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		adoptIn(k.City, "east", strings.NewReplacer(
			"version: 1", "version: 2",
			"{one_stop: Desk}", "{one_stop: Desk, signer: Board}",
			"duty: Check\n", "duty: Check\n    opens: {view: {at: signer, within: 1 working day}}\n",
			"      measure:", "      heard: {title: Heard, after: all children}\n      measure:",
		).Replace(kioskProcedure))
		time.Sleep(time.Second)
		first := k.open("east", nil)
		Must(t, k.RunOnce(t.Context()))
		objection := engine.Command{Event: "object", Input: anyReason}
		Must(t, ErrOf(k.AsOfficer("east", "son").Do(t.Context(), k.Row("east", first).Children[0].ID, objection)))
		Must(t, k.RunOnce(t.Context()))

		doc, err := k.AsOfficer("west", "mai").Case(t.Context(), k.transfer("east", first, "west"))
		Must(t, err)
		const want = "Board (east) objected to the earlier case"
		if text := render.Text(doc, i18n.EN); !strings.Contains(text, want) {
			t.Errorf("the successor does not say %q:\n%s", want, text)
		}
		Must(t, k.RunOnce(t.Context()))
		if back := k.CaseOf("east", k.transfer("west", doc.ID, "east")); len(back.EarlierObjections) != 1 {
			t.Errorf("after a second transfer, the objections are %+v", back.EarlierObjections)
		}

		time.Sleep(time.Minute)
		Must(t, k.RunOnce(t.Context()))
		k.CheckAudit()
	})
}

func TestInvalidTransferAndChangesToTransferredCaseAreRefused(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		k.Load(officeFile("idle", "commune"))
		k.Load(Replaced(officeFile("far", "commune"), "north", "south"))
		adoptIn(k.City, "far", kioskProcedure)
		id := k.open("east", nil)
		want := func(code, id, event string, input map[string]any) {
			t.Helper()
			if err := k.do("east", id, event, input); RefusalCode(err) != code {
				t.Errorf("%s with %v: %v, want %s", event, input, err, code)
			}
		}

		for _, to := range []string{"", "east", "idle", "far", "nowhere"} {
			want("needs", id, engine.Transfer, toDistrict(to))
		}
		form, err := k.AsOfficer("east", "mai").Options(t.Context(), id, engine.Command{Event: engine.Transfer})
		Must(t, err)
		if choices := form.Options[0].Form.Field("district").Choices; len(choices) != 1 || choices[0].Value != "west" {
			t.Errorf("the form offers %v", choices)
		}

		k.transfer("east", id, "west")
		want("closed", id, engine.TakeBack, nil)
		want("closed", id, engine.Transfer, toDistrict("west"))
		want("final", id, engine.Reopen, anyReason)
		want("final", id, engine.Void, anyReason)

		ready := k.open("east", nil)
		if chain := k.CaseOf("east", ready).EarlierCases; len(chain) > 0 {
			t.Errorf("a new case continues %v, which has a successor", chain)
		}
		Must(t, k.do("east", ready, "grant", nil))
		want("final", ready, engine.Transfer, toDistrict("west"))
	})
}

func TestRefiledCaseKeepsOriginalDueDateAfterTransferredCopyIsVoided(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", nil)
		want := k.CaseOf("east", first).OriginalDue.Due
		second := k.transfer("east", first, "west")
		Must(t, k.do("west", second, engine.Void, anyReason))
		Must(t, ErrOf(k.AsOfficer("west", "son").Do(t.Context(), second, engine.Command{Event: engine.Confirm})))
		time.Sleep(48 * time.Hour)
		Must(t, k.RunOnce(t.Context()))

		again := k.CaseOf("east", k.refile("east", first, nil))
		if len(again.EarlierCases) != 1 || !again.OriginalDue.Due.Equal(want) {
			t.Errorf("the refiling has the trail %v and the first promise %v, want one case and %v", again.EarlierCases, again.OriginalDue.Due, want)
		}
		k.CheckAudit()
	})
}

func TestTransferRefusedByReceivingDistrictReopensOriginalCase(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		id := k.open("east", nil)
		due := k.Row("east", id).Timers[0].Due
		Must(t, k.do("east", id, "measure", map[string]any{"area": 200})) // too large for an opening
		k.transfer("east", id, "west")
		if c := k.Row("east", id); c.Ended() || !c.Timers[0].Due.Equal(due) || len(k.Rows("west")) > 0 {
			t.Fatalf("the case has not come back as it was: %s", EntryKinds(k.Entries("east", id)))
		}

		// The scheduler now repeats the first delivery, which must not touch the second transfer.
		Must(t, k.do("east", id, "measure", map[string]any{"area": 20}))
		k.transfer("east", id, "west")
		Must(t, k.RunOnce(t.Context()))
		if k.CaseOf("east", id).TransferredTo == nil || len(k.Rows("west")) != 1 {
			t.Errorf("west has %d cases after: %s", len(k.Rows("west")), EntryKinds(k.Entries("east", id)))
		}
		k.CheckAudit()
	})
}

func TestDelayedTransferOpensReceivingCaseAtTimeOfArrival(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		k.arrivals.intercept = func(*journal.Entry) error { return store.ErrUnavailable }
		first := k.open("east", nil)
		second := k.transfer("east", first, "west")
		if to := k.CaseOf("east", first).TransferredTo; to.District != "west" || to.Number != "" {
			t.Errorf("a case on its way is transferred to %+v", to)
		}
		for _, ward := range []string{"east", "west"} {
			empty := memory.New(memory.Config{})
			_, err := backup.Write(t.Context(), k.Engine, empty, backup.Options{District: ward, Leave: true})
			if !errors.Is(err, errs.ErrConflict) {
				t.Errorf("%s leaves while the case is on its way: %v", ward, err)
			}
		}

		time.Sleep(24 * time.Hour)
		k.arrivals.intercept = nil
		Must(t, k.RunOnce(t.Context()))
		if opened := k.Row("west", second).Opened; !opened.Equal(time.Now()) {
			t.Errorf("the successor opened at %s, want now", opened)
		}
		k.CheckAudit()
	})
}

func TestAuditChecksCaseChainAgainstOtherDistrict(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		k.arrivals.intercept = func(opening *journal.Entry) error {
			opening.Opening.Predecessor.EarlierCases[0].Unit = "land"
			return nil
		}
		k.transfer("east", k.open("east", nil), "west")

		verdict, err := audit.Replay(t.Context(), k.Store, audit.Options{})
		Must(t, err)
		if verdict.OK || !strings.Contains(verdict.FirstDiscrepancy.English, "the earlier case that it continues") {
			t.Errorf("a forged trail gives %+v", verdict.FirstDiscrepancy)
		}
	})
}

func TestEarlierCaseListMarksOnlyRefilingWithChangedDocumentAsRenewed(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		var id string
		for _, plan := range []string{"first", "first", "second"} {
			id = k.refile("east", id, k.upload(plan))
			Must(t, k.do("east", id, "refuse", anyReason))
			time.Sleep(time.Hour)
			Must(t, k.RunOnce(t.Context()))
		}
		if chain := k.Row("east", id).Predecessor.EarlierCases; len(chain) != 2 || chain[0].IsRenewed || !chain[1].IsRenewed {
			t.Errorf("the trail is %+v", chain)
		}
		k.CheckAudit()
	})
}

func TestApplicantsOriginalReceiptAndLoginShowCaseAfterTransferToAnotherDistrict(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		ctx := t.Context()
		portal := &view.Service{Name: "portal", Province: "north", ForApplicants: true}
		login := applicant.WithLogin(k.Engine, portal, "lan")
		input := map[string]any{"owner": "Lan", "area": 9}
		filed, err := login.Apply(ctx, applicant.Application{District: "east", Procedure: "kiosk", Input: input})
		Must(t, err)
		second := k.transfer("east", k.CaseOf("east", filed.Number).ID, "west")
		Must(t, k.do("west", second, "ask", map[string]any{"reason": "No plan", "lacks": []string{"plan"}}))
		number := k.CaseOf("west", second).Number

		receipt, err := applicant.WithReceipt(ctx, k.Engine, filed.Number, filed.Code)
		Must(t, err)
		got, err := receipt.Case(ctx, filed.Number)
		Must(t, err)
		isAtWest := got.District == "west" && got.Number == filed.Number
		if !isAtWest || got.Status != applicant.Waiting || got.Code != filed.Code || got.Asks[0].Reason != "No plan" {
			t.Errorf("the first receipt shows %+v", got)
		}

		Must(t, ErrOf(login.Case(ctx, number)))
		namesake := &view.Service{Name: "portal", District: "west", ForApplicants: true}
		if _, err := applicant.WithLogin(k.Engine, namesake, "lan").Case(ctx, number); !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("a login of another service reads the successor: %v", err)
		}
	})
}

func TestCaseTransferSurvivesOutageOfSendingDistrict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{}))}
		c := AnotherNode(t, s, nil)
		c.Load(officeFile("east", "commune"))
		c.Load(officeFile("west", "commune"))
		defer StartRun(t, c.Engine)()

		checkTransfersThroughAnOutage(c, "east", "west", func(district string) (restore func()) {
			s.Inject(storetest.Fault{District: district})
			return func() { s.Inject(storetest.Fault{}) }
		})
	})
}

// checkTransfersThroughAnOutage sends a case to west, which works on it while east is down, and then sends it back.
func checkTransfersThroughAnOutage(c *City, east, west string, takeDown func(district string) (restore func())) {
	k := kiosks{City: c}
	adoptIn(c, east, kioskProcedure)
	adoptIn(c, west, kioskProcedure)
	time.Sleep(time.Second) // a configuration record takes effect only after its timestamp
	first := k.open(east, nil)
	second := k.transfer(east, first, west)
	awaitState(c, west, second, "check")

	const outage = 10 * time.Second
	restore := takeDown(east)
	time.Sleep(outage)
	awaitState(c, west, second, "check")
	Must(c.T, k.do(west, second, "measure", map[string]any{"area": 12}))
	restore()

	awaitState(c, east, first, "check")
	awaitState(c, east, k.transfer(west, second, east), "check")
	time.Sleep(outage) // long enough for a duplicate delivery to show
	all := append(c.Rows(east), c.Rows(west)...)
	if open := slices.DeleteFunc(slices.Clone(all), (*casefile.Case).Ended); len(all) != 3 || len(open) != 1 {
		c.T.Errorf("two transfers leave %d cases, of which %d are open", len(all), len(open))
	}
	c.CheckAudit()
}

func TestTransferredCaseKeepsProcedureVersionIfReceiverHasNewerOne(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", k.upload("plan"))
		time.Sleep(time.Second)
		adoptIn(k.City, "west", Replaced(kioskProcedure, "version: 1", "version: 2"))
		time.Sleep(time.Hour)

		doc := k.CaseOf("west", k.transfer("east", first, "west"))
		if doc.Version != 1 || doc.Caveat != "" {
			t.Errorf("the successor has version %d and the doubt %q, want version 1 and none", doc.Version, doc.Caveat)
		}
	})
}

// An earlier time of receipt would charge the ward west with time spent in east, and could select another version of
// the procedure.
func TestTimeOfReceiptOfTransferredCaseCannotBeCorrectedToBeforeTransfer(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", k.upload("plan"))
		time.Sleep(time.Hour)
		second := k.transfer("east", first, "west")
		receivedAt := func(timeOfDay string) error {
			input := map[string]any{engine.KeyStated: "2026-03-02T" + timeOfDay, engine.KeyReason: "By the paper receipt"}
			return k.do("west", second, engine.ReceivedEarlier, input)
		}
		wantRefusal := func() {
			t.Helper()
			if err := receivedAt("09:00"); err == nil || !strings.Contains(err.Error(), "its time here counts from its arrival") {
				t.Errorf("stating the first receipt = %v, want a refusal", err)
			}
		}
		wantRefusal()

		// The time of a supplement can still be corrected.
		Must(t, k.do("west", second, "ask", map[string]any{engine.KeyReason: "Blurred", engine.KeyLacks: []string{"plan"}}))
		time.Sleep(time.Hour)
		Must(t, k.do("west", second, "supplied", map[string]any{"plan": engine.OnPaper}))
		wantRefusal()
		Must(t, receivedAt("10:30"))
		k.CheckAudit()
	})
}
