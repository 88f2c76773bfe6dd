package behaviour

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

// similarNumbers returns the numbers of the cases that a client is shown as similar to an opening.
func similarNumbers(t testing.TB, client *engine.Client, o engine.Opening) (numbers []string) {
	t.Helper()
	similar, err := client.SimilarCases(t.Context(), o)
	Must(t, err)
	for _, other := range similar {
		numbers = append(numbers, other.Number)
	}
	return numbers
}

// wantSimilar checks the numbers of the cases that a client is shown as similar to an opening.
func wantSimilar(t testing.TB, client *engine.Client, o engine.Opening, want ...string) {
	t.Helper()
	if got := similarNumbers(t, client, o); !slices.Equal(got, want) {
		t.Errorf("the cases similar to %q %v are %q, want %q", o.Applicant, o.Input, got, want)
	}
}

// warningOf returns the warning that Describe gives a client for a result, or "".
func warningOf(t testing.TB, client *engine.Client, result engine.Result) string {
	t.Helper()
	answer, err := client.Describe(t.Context(), result)
	Must(t, err)
	return Deref(answer.Warning)
}

func TestCasesCountAsSimilarIfTheyShareNameApplicantIDOrUploadedFile(t *testing.T) {
	c := VirtualCity(t)
	with := func(name, applicant, content string) engine.Opening {
		o := PermitOpening("")
		o.Input["name"], o.Applicant, o.Input["form"] = name, applicant, receive(c, content).ID
		return o
	}
	first, err := c.OpenCase(t.Context(), with("Mai Thị Hoa", "001190012345", "her scan"))
	Must(t, err)

	wantSimilar(t, c.Client, with("mai thi hoa", "", "another"), first.Number)
	wantSimilar(t, c.Client, with("Mai Thị Hao", "001 190 012 345", "another"), first.Number)
	wantSimilar(t, c.Client, with("Mai Thị Hao", "", "her scan"), first.Number)
	wantSimilar(t, c.Client, with("Mai Thị", "00119", "another"))
	wantSimilar(t, c.Client, with("Hoa Thị Mai", "", "another"))

	second, err := c.OpenCase(t.Context(), with("Lê Na", "", "her scan"))
	Must(t, err)
	if warning := warningOf(t, c.Client, second); !strings.Contains(warning, first.Number) {
		t.Errorf("the warning is %q, want it to name %s", warning, first.Number)
	}

	Must(t, ErrOf(c.Do(t.Context(), first.Case, Erasure("form"))))
	wantSimilar(t, c.Client, with("Mai Thị Hao", "", "her scan"), second.Number)
	c.CheckAudit()
}

func TestNamesThatDifferInTheirMarksAreNotSimilar(t *testing.T) {
	for _, test := range []struct {
		first, second string
		isSimilar     bool
	}{
		{"Nguyễn Văn Hùng", "Nguyễn Văn Hưng", false},
		{"Lê Đức", "Lê Dức", false},
		{"Lê Thanh Hòa", "Lê Thành Hoa", false},
		{"Nguyễn Văn Hùng", "NGUYỄN VĂN HÙNG", true},
		{"Nguyen Van Hung", "Nguyễn Văn Hưng", true},
		{"Trần Thúy Hòa", "Trần Thuý Hoà", true},
	} {
		c := VirtualCity(t)
		named := func(name string) engine.Opening {
			o := PermitOpening("")
			o.Input["name"], o.Applicant, o.Input["form"] = name, "", engine.OnPaper
			return o
		}
		Must(t, ErrOf(c.OpenCase(t.Context(), named(test.first))))
		if got := similarNumbers(t, c.Client, named(test.second)); (got != nil) != test.isSimilar {
			t.Errorf("%s is similar to %s: %t, want %t", test.second, test.first, got != nil, test.isSimilar)
		}
	}
}

func TestSharedAddressOrPhoneDoesNotMakeCasesSimilar(t *testing.T) {
	const contact = "data:\n  address: {type: string, personal: true, title: Address}\n" +
		"  phone: {type: string, personal: true, title: Phone}\n"
	text := Replaced(permitWithNumber, "data:\n", contact)
	c := CityRunning(t, Replaced(text, "needs: [name,", "needs: [name, address, phone,"))
	ofHousehold := func(name string) engine.Opening {
		o := filer{name: name}.opening()
		o.Input["address"], o.Input["phone"] = "12 Hàng Bạc", "0900000417"
		return o
	}

	mustOpen(c, ofHousehold("Hà Văn Tư"))
	wantSimilar(t, c.Client, ofHousehold("Lý Thị Mơ"))
}

func TestSimilarCaseSearchFindsOnlyOpenAndRecentlyEndedCases(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	granted := tu.file(c, Monday)
	c.MustDo(granted.ID, "sign", "an", march(2, 10))
	wantSimilar(t, c.Client, tu.opening(), granted.Number) // until midnight
	open := tu.file(c, march(2, 11))
	voided := tu.file(c, march(2, 14))
	Must(t, voidFiled(c, voided.ID, ""))
	withdrawn := tu.file(c, march(2, 15))
	c.MustDo(withdrawn.ID, "withdraw", "an", march(3, 9))

	got, err := c.SimilarCases(t.Context(), tu.opening())
	Must(t, err)
	want := []view.SimilarCase{
		{Number: withdrawn.Number}, {Number: voided.Number, Voided: true}, {Number: open.Number, Open: true},
	}
	if !slices.Equal(got, want) {
		t.Errorf("the similar cases are %+v, want %+v", got, want)
	}

	// Thirty days after 3 March end on 2 April.
	c.MustDo(open.ID, "sign", "an", march(3, 10))
	Must(t, c.Advance(t.Context(), march(3, 8).AddDate(0, 0, 30)))
	wantSimilar(t, c.Client, tu.opening(), withdrawn.Number)
	Must(t, c.Advance(t.Context(), march(3, 10).AddDate(0, 0, 30)))
	wantSimilar(t, c.Client, tu.opening())
}

func TestNewCaseRecordsSimilarCasesExceptItsLinkedPredecessor(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	other := tu.file(c, Monday)
	withdrawn := tu.file(c, march(2, 10))
	c.MustDo(withdrawn.ID, "withdraw", "an", march(2, 11))

	refiled := tu.following(c, withdrawn.Number)
	if got := c.Entries("ward", refiled.ID)[0].Opening.Similar; !slices.Equal(got, []string{other.ID}) {
		t.Errorf("the opening records %q, want only %s", got, other.ID)
	}
	wantSimilar(t, c.Client, tu.opening(), refiled.Number, other.Number)
	c.CheckAudit()
}

func TestSimilarCaseSearchAndRefilingAuditFindCaseFromBeforeDistrictMerger(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	o := filer{name: "Hà Văn Tư"}.opening()
	o.Key, o.At = "PP-1", Monday
	first, err := c.OpenCase(t.Context(), o)
	Must(t, err)
	c.MustDo(first.Case, "withdraw", "an", march(2, 10))

	c.Load(Replaced(StaffedWard, "district: ward", "district: town\ncontinues: [ward]"))
	Must(t, c.Advance(t.Context(), march(9, 9)))
	town := c.InDistrict("town")
	o.At = time.Time{}

	for key, want := range map[string][]string{"": {first.Number}, "PP-2": {first.Number}, "PP-1": nil} {
		o.Key = key
		wantSimilar(t, town, o, want...)
	}

	o.Key = ""
	second, err := town.OpenCase(t.Context(), o)
	Must(t, err)
	if warning := warningOf(t, town, second); !strings.Contains(warning, first.Number) {
		t.Errorf("the warning is %q, want it to name %s", warning, first.Number)
	}
	if listed := listedUnder(c, auditview.CheckRefiling); !slices.Equal(listed, []string{second.Number}) {
		t.Errorf("the audit lists %q, want %s", listed, second.Number)
	}
}

// A resident withdraws a request about potholes, and later asks about school meals under the same id.
func TestUnrelatedCaseOfSameApplicantDoesNotInheritAgeOrDueDateOfWithdrawnCase(t *testing.T) {
	text := Replaced(permitWithNumber, "name: {type: string, personal: true,", "name: {type: string, personal: false,")
	c := CityRunning(t, text)
	potholes := filer{id: "user-17", name: "Potholes"}.file(c, Monday)
	c.MustDo(potholes.ID, engine.Claim, "an", march(2, 10))
	c.MustDo(potholes.ID, "withdraw", "an", march(6, 16))

	meals := filer{id: "user-17", name: "School meals"}.file(c, march(23, 9))
	if meals.Follows != nil || meals.AgeDays != 0 || len(meals.Findings) > 0 {
		t.Errorf("the case follows %q, is %d days old, and has the findings %+v", Deref(meals.Follows), meals.AgeDays, meals.Findings)
	}
	// Four working days from Monday 23 March end on Friday the 27th.
	if promised := Deref(meals.OriginalDue).Due; !promised.Equal(march(27, 17)) {
		t.Errorf("the original due date is %v, want %v", promised, march(27, 17))
	}
	c.CheckAudit()
}

// onlinePermit is permitWithNumber, which applicants may also file by themselves.
var onlinePermit = Replaced(permitWithNumber, "by: [desk], needs", "by: [desk, applicant], needs")

func TestClerkFindsVoidedOnlineCaseAndApplicantKeepsAccessToItsReplacementCase(t *testing.T) {
	c := CityRunning(t, onlinePermit)
	Must(t, c.Advance(t.Context(), Monday))
	chin := filer{name: "Hà Thị Chín", number: "001190000031"}
	citizen := login(c, portal, "u-1")
	application := applicant.Application{District: "ward", Procedure: "permit", Key: "K-1", Input: chin.opening().Input}
	filed, err := citizen.Apply(t.Context(), application)
	Must(t, err)
	Must(t, voidFiled(c, filed.Number, ""))

	wantSimilar(t, c.AsOfficer("ward", "an"), chin.opening(), filed.Number)
	chin.following(c, filed.Number)

	receipt, err := applicant.WithReceipt(t.Context(), c.Engine, filed.Number, filed.Code)
	Must(t, err)
	for ref, client := range map[string]*applicant.Client{"K-1": citizen, filed.Number: receipt} {
		seen, err := client.Case(t.Context(), ref)
		Must(t, err)
		if seen.Status == applicant.Ended {
			t.Errorf("the applicant sees %s as ended, want the open replacement", ref)
		}
	}
}

// birthCity runs a procedure that names both the parent who files and the child.
func birthCity(t *testing.T) (c *City, register func(parent string, at time.Time) engine.Result) {
	text := Replaced(permitWithNumber, "data:\n", "data:\n  child: {type: string, personal: true, title: Child}\n")
	c = CityRunning(t, Replaced(text, "needs: [name,", "needs: [name, child,"))
	return c, func(parent string, at time.Time) engine.Result {
		o := filer{name: parent}.opening()
		o.Input["child"], o.At = "Hồ Gia Hân", at
		opened, err := c.OpenCase(t.Context(), o)
		Must(t, err)
		return opened
	}
}

func TestBirthFiledByBothParentsIsShownAndVoidedAsDuplicate(t *testing.T) {
	c, register := birthCity(t)
	father := register("Hồ Văn Lực", Monday)
	mother := register("Lê Thị Mận", Monday.Add(10*time.Minute))
	if warning := warningOf(t, c.Client, mother); !strings.Contains(warning, father.Number) {
		t.Errorf("the warning is %q, want it to name %s", warning, father.Number)
	}

	Must(t, voidFiled(c, mother.Case, father.Number))
	if !c.Row("ward", mother.Case).IsDuplicate() {
		t.Error("the mother's case is not voided as a duplicate")
	}
	c.CheckAudit()
}

// Both cases are due on Friday 6 March.
func TestOverdueCaseCannotBeVoidedAsDuplicateOfAnotherApplicantsCase(t *testing.T) {
	c, register := birthCity(t)
	father := register("Hồ Văn Lực", Monday)
	mother := register("Lê Thị Mận", Monday.Add(10*time.Minute))

	expect(c, "final", mother.Case, because(engine.Void, "an", march(9, 9), engine.KeyDuplicateOf, father.Number))
}

// Both cases are due on Friday 6 March.
func TestVoidingAsDuplicateOfAnotherApplicantsCaseCannotBeConfirmedOnceOverdue(t *testing.T) {
	c := licenceCity(t)
	first, other := licenceOf(c, "Mai Thị Hòa", march(2, 9)), licenceOf(c, "Lê Văn Tám", march(2, 10))
	void := because(engine.Void, "binh", march(6, 16), engine.KeyDuplicateOf, first)
	void.ID = "void"
	expect(c, "", other, void)

	expect(c, "final", other, engine.Command{Event: engine.Confirm, Actor: "chi", At: march(9, 9)})
	void.At = time.Time{}
	expect(c, "", other, void) // a retry of the request still gets its first answer
	c.CheckAudit()
}

// The first case is opened on Monday 2 March, and is due on Friday the 6th.
func TestAuditListsCaseRefiledWithoutLinkOnlyIfItPassesFirstCasesDueDate(t *testing.T) {
	for name, test := range map[string]struct {
		ending    string
		endsLast  bool // the first case ends after the second was opened
		isLinked  bool
		signed    time.Time // of the second case; zero if it is still open
		auditedAt time.Time
		isListed  bool
	}{
		"signed after the first due date":  {ending: "withdraw", signed: march(9, 9), isListed: true},
		"signed by the first due date":     {ending: "withdraw", signed: march(6, 16)},
		"open before the first due date":   {ending: "withdraw", auditedAt: march(6, 16)},
		"open after the first due date":    {ending: "withdraw", auditedAt: march(9, 9), isListed: true},
		"entered again before the ending":  {ending: "withdraw", endsLast: true, signed: march(9, 9), isListed: true},
		"voided and entered again":         {ending: engine.Void, signed: march(9, 9), isListed: true},
		"linked":                           {ending: "withdraw", isLinked: true, signed: march(9, 9)},
		"the first case got its result":    {ending: "sign", endsLast: true, signed: march(9, 9)},
		"the first case is still open too": {signed: march(9, 9)},
	} {
		t.Run(name, func(t *testing.T) {
			c := CityRunning(t, permitWithNumber)
			tu := filer{name: "Hà Văn Tư"}
			first := tu.file(c, Monday)
			Must(t, c.Advance(t.Context(), march(5, 9)))
			end := func(isNow bool) {
				if isNow && test.ending == engine.Void {
					Must(t, voidFiled(c, first.ID, ""))
				} else if isNow && test.ending != "" {
					c.Act(first.ID, test.ending, "an")
				}
			}

			end(!test.endsLast)
			follows := ""
			if test.isLinked {
				follows = first.Number
			}
			second := tu.following(c, follows)
			end(test.endsLast)

			if test.signed.IsZero() {
				Must(t, c.Advance(t.Context(), test.auditedAt))
			} else {
				c.MustDo(second.ID, "sign", "an", test.signed)
			}
			checkRefilingLine(c, test.isListed, first.Number, second.Number)
		})
	}
}

// checkRefilingLine checks whether the audit lists a pair of cases under the check refiling, without naming an officer.
func checkRefilingLine(c *City, isListed bool, earlier, later string) {
	c.T.Helper()
	verdict, err := audit.Replay(c.T.Context(), c.Store, audit.Options{})
	Must(c.T, err)
	lines := slices.DeleteFunc(verdict.Findings, func(f auditview.AuditFinding) bool { return f.Check != auditview.CheckRefiling })
	if !verdict.OK || (len(lines) > 0) != isListed {
		c.T.Fatalf("the audit says %q and lists %+v; want a line: %t", verdict.Verdict.EN, lines, isListed)
	}

	for _, line := range lines {
		hasBoth := strings.Contains(line.Message.EN, earlier) && slices.Contains(line.Cases, later)
		if !hasBoth || line.By != "" {
			c.T.Errorf("the line is %q by %q, want %s and %s by nobody", line.Message.EN, line.By, earlier, later)
		}
	}
}

// checkSilentOn fails the test if the JSON of shown contains the number or the ID of the case hidden.
func checkSilentOn(t *testing.T, hidden engine.Result, what string, shown any) {
	t.Helper()
	text, err := json.Marshal(shown)
	Must(t, err)
	if strings.Contains(string(text), hidden.Number) || strings.Contains(string(text), hidden.Case) {
		t.Errorf("%s reveals %s: %s", what, hidden.Number, text)
	}
}

func TestSimilarCaseSearchStaysWithinDistrict(t *testing.T) {
	k := newBooths(t, boothProcedure)
	k.refusedInEast()

	wantSimilar(t, k.InDistrict("west"), vendor.booth())
	if opening := entryOf(k.open("west", vendor.booth(), "")).Opening; len(opening.Similar) > 0 {
		t.Errorf("the opening records %q, want no case of another district", opening.Similar)
	}
}

func TestClerkOpeningCaseForAnotherDistrictIsNotShownItsSimilarCases(t *testing.T) {
	d := newTwoWards(t)
	hidden := d.receive("ward", "Lan")
	desk := d.AsOfficer("near", "an").InDistrict("ward")
	wantSimilar(t, desk, licenceFor("Lan"))

	opened, err := desk.OpenCase(t.Context(), licenceFor("Lan"))
	Must(t, err)
	if got := entryOf(opened).Opening.Similar; !slices.Equal(got, []string{hidden.Case}) {
		t.Errorf("the opening records %q, want %s", got, hidden.Case)
	}

	answer, err := desk.Describe(t.Context(), opened)
	Must(t, err)
	detail, err := desk.Case(t.Context(), opened.Case)
	Must(t, err)
	checkSilentOn(t, hidden, "what the desk reads", []any{opened, answer, detail})

	// A proof has the bytes of the opening, and so the ids that it records.
	if _, err := audit.For(desk).Prove(t.Context(), opened.Case, audit.ProofOptions{}); err == nil {
		t.Error("the desk gets a proof, want an error")
	}
}

func TestAServiceIsShownOnlyTheSimilarCasesOfItsOwnProcedures(t *testing.T) {
	texts := map[string]string{
		"permit":  permitWithNumber,
		"licence": Replaced(permitWithNumber, "procedure: permit", "procedure: licence"),
		"opinion": ProcedureTexts["opinion"],
	}
	findProcedure := func(name string) ([]byte, error) {
		if text := texts[name]; text != "" {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	}
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Procedures: findProcedure,
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Inspectorate)
	c.Load(Replaced(StaffedWard, "procedures: {", "procedures: {licence: {version: 1}, "))
	c.Load(Police)

	tu := filer{name: "Hà Văn Tư"}
	permit := tu.file(c, Monday)
	Must(t, voidFiled(c, permit.ID, ""))

	serviceFor := func(names ...string) *engine.Client {
		service := &view.Service{Name: "inbox", Procedures: names, ForHeads: true}
		return c.As(view.Identity{District: "ward", Officer: "an", Service: service})
	}
	opening := tu.opening()
	opening.Procedure, opening.Actor = "licence", ""
	wantSimilar(t, serviceFor("licence", "permit"), opening, permit.Number)

	limited := serviceFor("licence")
	wantSimilar(t, limited, opening)
	opened, err := limited.OpenCase(t.Context(), opening)
	Must(t, err)
	if warning := warningOf(t, limited, opened); strings.Contains(warning, permit.Number) {
		t.Errorf("the warning %q names a case of a procedure that the service may not see", warning)
	}
}

func TestRecordedSimilarCasesAreNotExposedInResponsesOrEvents(t *testing.T) {
	c := CityRunning(t, onlinePermit)
	Must(t, c.Advance(t.Context(), Monday))
	events := map[string][]view.Event{}
	Must(t, c.On(t.Context(), "records", func(_ context.Context, e view.Event) error {
		events[e.Case] = append(events[e.Case], e)
		return nil
	}))
	opening := filer{name: "Hà Văn Tư"}.opening()
	namesake, err := c.OpenCase(t.Context(), opening)
	Must(t, err)

	citizen := login(c, portal, "tu")
	filed, err := citizen.Apply(t.Context(), applicant.Application{District: "ward", Procedure: "permit", Input: opening.Input})
	Must(t, err)
	Must(t, c.RunOnce(t.Context()))
	detail := c.CaseOf("ward", filed.Number)
	if got := c.Entries("ward", detail.ID)[0].Opening.Similar; !slices.Equal(got, []string{namesake.Case}) {
		t.Fatalf("the opening records %q, want %s", got, namesake.Case)
	}
	if len(events[detail.ID]) == 0 {
		t.Fatal("the new case has no event")
	}

	seen, err := citizen.Case(t.Context(), filed.Number)
	Must(t, err)
	checkSilentOn(t, namesake, "what the applicant reads", []any{filed, seen})
	checkSilentOn(t, namesake, "the case with its journal", detail)
	checkSilentOn(t, namesake, "an event", events[detail.ID])

	proof, err := audit.For(c.Client).Prove(t.Context(), filed.Number, audit.ProofOptions{})
	Must(t, err)
	file, err := json.Marshal(proof)
	Must(t, err)
	verified, err := audit.VerifyProof(file, nil)
	Must(t, err)
	if !verified.OK {
		t.Errorf("the proof fails: %+v", verified)
	}
	checkSilentOn(t, namesake, "the verified proof", verified)
}

func TestConfidentialCaseIsListedAsSimilarOnlyToItsReadersAndNeverInJournal(t *testing.T) {
	c := CityRunning(t, Replaced(permitWithNumber, "by: [desk], needs", "by: [desk, boss], needs")+"confidential: true")
	Must(t, c.Advance(t.Context(), Monday))
	opening := filer{name: "Hà Văn Tư"}.opening()
	opening.Actor = ""
	reader, outsider := c.AsOfficer("ward", "an"), c.AsOfficer("ward", "chi")
	secret, err := reader.OpenCase(t.Context(), opening)
	Must(t, err)

	wantSimilar(t, reader, opening, secret.Number)
	wantSimilar(t, outsider, opening)
	second, err := outsider.OpenCase(t.Context(), opening)
	Must(t, err)
	checkSilentOn(t, secret, "the warning", warningOf(t, outsider, second))
	checkSilentOn(t, secret, "the journal", entryOf(second).Opening)
}

func TestFailedSimilarCaseSearchOpensNoCaseAndAsksForRetry(t *testing.T) {
	for _, op := range []string{"SearchAny", "Rows", "Private", "Load"} {
		t.Run(op, func(t *testing.T) {
			k := newBooths(t, boothProcedure)
			refused := k.refusedInEast()
			opening := vendor.booth()
			opening.ID = "again"

			k.faulty.Inject(storetest.Fault{Call: 1, Op: op})
			_, err := k.InDistrict("east").OpenCase(t.Context(), opening)
			failure, _ := errors.AsType[*errs.Error](err)
			if !errors.Is(err, errs.ErrUnavailable) || !strings.Contains(failure.Hint.EN, "again") {
				t.Fatalf("OpenCase = %v, want ErrUnavailable with the advice to retry", err)
			}
			if cases := len(k.Rows("east")); cases != 1 {
				t.Errorf("the district has %d cases, want only the refused one", cases)
			}

			if got := entryOf(k.open("east", opening, "")).Opening.Similar; !slices.Equal(got, []string{refused.Case}) {
				t.Errorf("the retry records %q, want %s", got, refused.Case)
			}
		})
	}
}

func TestOpeningSearchesForAllSpellingsInOneRead(t *testing.T) {
	seen := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := NewCity(t, seen, nil)
	seen.Inject(storetest.Fault{})
	c.Open("")

	searches := slices.DeleteFunc(seen.Calls(), func(op string) bool { return !strings.HasPrefix(op, "Search") })
	if len(searches) != 1 {
		t.Errorf("the opening calls %q, want one search", searches)
	}
}
