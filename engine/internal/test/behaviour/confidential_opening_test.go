package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// Anh is the only officer who can conclude a denunciation. Khuê and Sơn are auditors.
const denouncingWard = `language: 1
district: ward
calendar: weekdays
units:
  top: {title: Committee, head: anh, officers: {anh: {name: Nguyễn Đức Anh, roles: [decider]}, bach: {name: Bách, roles: [signer]}}}
  desk:
    title: Reception
    parent: top
    officers: {hoa: {name: Trần Thị Hoa, roles: [reception]}, kien: {name: Lê Trung Kiên, roles: [reception, auditor]}}
  team:
    title: Verifiers
    parent: top
    officers: {nhi: {name: Phạm Yến Nhi, roles: [inspector]}, dat: {name: Vũ Tiến Đạt, roles: [inspector]}}
  audit: {title: Audit, officers: {khue: [auditor], son: [auditor]}}
roles: {reception: desk, inspector: team, decider: top}
procedures: {denunciation: {}}
`

type denunciations struct{ *testcity.City }

// newDenunciations returns [denouncingWard] with the shipped procedure, after making the given replacements in it.
func newDenunciations(t *testing.T, replacements ...string) denunciations {
	find := func(name string) ([]byte, error) {
		text, err := procedures.Load(name)
		return []byte(strings.NewReplacer(replacements...).Replace(string(text))), err
	}
	c := testcity.OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Procedures: find, Language: "en",
	})
	testcity.Must(t, c.Advance(t.Context(), testcity.Monday))
	c.Load(denouncingWard)
	testcity.Must(t, c.Advance(t.Context(), testcity.Monday.Add(time.Minute)))
	return denunciations{c}
}

func denunciationOf(accused string, exclude ...string) engine.Opening {
	input := map[string]any{
		"denouncer": "Âu Thị Một", "accused": accused, "several_places": false, "denunciation": engine.OnPaper,
	}
	return engine.Opening{Procedure: "denunciation", Command: engine.Command{Input: input, Exclude: exclude}}
}

func (c denunciations) open(opening engine.Opening) string {
	c.T.Helper()
	opened, err := c.AsOfficer("ward", "hoa").OpenCase(c.T.Context(), opening)
	testcity.Must(c.T, err)
	return opened.Case
}

// send sends event as officer. input alternates keys and values.
func (c denunciations) send(id, officer, event string, input ...string) error {
	cmd := engine.Command{Event: event, Input: map[string]any{}}
	for pair := range slices.Chunk(input, 2) {
		cmd.Input[pair[0]] = pair[1]
	}
	return testcity.ErrOf(c.AsOfficer("ward", officer).Do(c.T.Context(), id, cmd))
}

func (c denunciations) wantHidden(id, officer string) {
	c.T.Helper()
	client := c.AsOfficer("ward", officer)
	if _, err := client.Case(c.T.Context(), id); !errors.Is(err, errs.ErrNotFound) {
		c.T.Errorf("%s asks for the case, and gets the error %v", officer, err)
	}
	for _, query := range []view.Query{{}, {Mine: officer}, {Text: "Âu Thị Một"}, {Procedure: "denunciation"}} {
		list, err := client.Cases(c.T.Context(), query)
		testcity.Must(c.T, err)
		if slices.ContainsFunc(list.Cases, func(listed view.ListedCase) bool { return listed.ID == id }) {
			c.T.Errorf("%s finds the case with %+v", officer, query)
		}
	}
}

func idsOfPeople(people []view.Person) string {
	var ids []string
	for _, person := range people {
		ids = append(ids, person.ID)
	}
	return strings.Join(ids, " ")
}

func TestOpeningThatNamesAnOfficerIsRefusedUntilItIsAnswered(t *testing.T) {
	c := newDenunciations(t)
	hoa := c.AsOfficer("ward", "hoa")
	for _, tt := range []struct {
		accused            string
		exclude, namesakes []string
		named, readers     string // whom the refusal names, or who reads the opened case
	}{
		{accused: "Vũ Văn C", readers: "hoa kien"},
		{accused: "Bách", readers: "hoa kien"},
		{accused: "Trần Thị Hoàng", readers: "hoa kien"},
		{accused: "Lê Trung Kiên", named: "kien"},
		{accused: "ông LE  TRUNG KIEN, và Vũ Tiến Đạt.", named: "dat kien"},
		{accused: "Lê Trung Kiên và Vũ Tiến Đạt", exclude: []string{"dat"}, named: "kien"},
		{accused: "Lê Trung Kiên", exclude: []string{"kien"}, readers: "hoa"},
		{accused: "Lê Trung Kiên", namesakes: []string{"kien"}, readers: "hoa kien"},
		{accused: "The man at the desk", exclude: []string{"kien", "kien"}, readers: "hoa"},
		{accused: "Trần Thị Hoa", namesakes: []string{"hoa"}, named: "hoa"},
		{accused: "Trần Thị Hoa", exclude: []string{"hoa"}, readers: "kien"},
	} {
		opening := denunciationOf(tt.accused, tt.exclude...)
		opening.Namesakes = tt.namesakes
		opened, err := hoa.OpenCase(t.Context(), opening)
		if tt.named == "" {
			testcity.Must(t, err)
			if got := c.CaseOf("ward", opened.Case); idsOfPeople(got.Readers) != tt.readers || len(got.History) != 1 {
				t.Errorf("%+v: the readers are %v after %d entries", tt, got.Readers, len(got.History))
			}
			continue
		}

		refused, ok := errors.AsType[*errs.RefusedError](err)
		if !ok || refused.Detail.Code != errs.CodeOfficerNamed || strings.Join(refused.Detail.Names, " ") != tt.named {
			t.Fatalf("%+v: got %v", tt, err)
		}
		if text := err.Error() + refused.Detail.Reason; strings.Contains(text, "Kiên") || strings.Contains(text, "kien") {
			t.Errorf("the error is not safe to log: %s", text)
		}
	}

	if _, err := hoa.OpenCase(t.Context(), denunciationOf("X", "nobody")); testcity.RefusalCode(err) != "needs" {
		t.Errorf("excluding an unknown officer gave %v", err)
	}
	c.CheckAudit()
}

// Kiên is an auditor too, and would otherwise see the case without its personal values.
func TestOfficerExcludedAtOpeningNeverSeesTheCase(t *testing.T) {
	c := newDenunciations(t)
	opening := denunciationOf("Lê Trung Kiên", "kien")
	opening.ID = "once"
	id := c.open(opening)
	c.wantHidden(id, "kien")
	testcity.Must(t, c.RunOnce(t.Context()))
	c.wantHidden(id, "kien")

	if again := c.open(opening); again != id {
		t.Errorf("a retry opened case %s", again)
	}
	opening.Exclude = []string{"kien", "dat"}
	if _, err := c.AsOfficer("ward", "hoa").OpenCase(t.Context(), opening); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("a retry with another exclusion gave %v", err)
	}
}

func TestApplicantsCaseIsWithheldFromTheOfficersThatItNames(t *testing.T) {
	c := newDenunciations(t,
		"by: reception, needs: [denunciation, ", `by: [reception, applicant], needs: ["denunciation?", `,
		"several_places: {type: boolean,", "several_places: {type: boolean, by: applicant,")

	for accused, readers := range map[string]string{"le trung kien": "hoa", "Lê Trung Kiên, Trần Thị Hoa": ""} {
		opening := denunciationOf(accused)
		opening.Actor = engine.ActorApplicant
		delete(opening.Input, "denunciation")
		form, err := c.OpeningOptions(t.Context(), opening)
		testcity.Must(t, err)
		if form.Concerned != nil || form.Options[0].Access != nil || !form.Options[0].Possible {
			t.Errorf("the applicant's form is %+v", form)
		}

		filed, err := c.OpenCase(t.Context(), opening)
		testcity.Must(t, err)
		got := c.CaseOf("ward", filed.Case)
		if idsOfPeople(got.Readers) != readers || (got.Blocked != nil) != (readers == "") {
			t.Errorf("%s: the readers are %v, and blocked is %+v", accused, got.Readers, got.Blocked)
		}
		c.wantHidden(got.ID, "kien")

		if readers == "" { // the case waits for an auditor
			testcity.Must(t, c.send(got.ID, "khue", engine.LiftExclusion, "officer", "hoa", "reason", "A namesake"))
			testcity.Must(t, c.send(got.ID, "hoa", "propose"))
		}
	}
	c.CheckAudit()
}

func TestChildCaseIsWithheldFromTheOfficersThatItsValuesName(t *testing.T) {
	c := newDenunciations(t, "    within: 2 working days\n", `    within: 2 working days
    opens: {advice: {at: inspector, within: 2 working days, with: {accused: accused}}}
`, "      propose: {", "      advised: {title: Advised, after: all children, to: decide_acceptance}\n      propose: {")
	opening := denunciationOf("Vũ Tiến Đạt")
	opening.Namesakes = []string{"dat"}
	parent := c.open(opening)
	testcity.Must(t, c.RunOnce(t.Context()))

	child := c.Row("ward", parent).Children[0].ID
	if got := c.CaseOf("ward", child); idsOfPeople(got.Readers) != "nhi" {
		t.Errorf("the child's readers are %v", got.Readers)
	}
	c.wantHidden(child, "dat")
	c.CheckAudit()
}

func TestFormOfConfidentialCaseNamesTheNewReaders(t *testing.T) {
	c := newDenunciations(t)
	form, err := c.AsOfficer("ward", "hoa").OpeningOptions(t.Context(), denunciationOf("Vũ Tiến Đạt"))
	testcity.Must(t, err)
	if got := form.Options[0].Access.Readers; idsOfPeople(got) != "hoa kien" || form.Concerned.Named[0].Value != "dat" {
		t.Errorf("the opening adds %v, and names %v", got, form.Concerned.Named)
	}

	id := c.open(denunciationOf("Vũ Tiến Đạt", "dat"))
	wantReaders := func(officer, event, want string) {
		t.Helper()
		form, err := c.AsOfficer("ward", officer).Options(t.Context(), id, engine.Command{Event: event})
		testcity.Must(t, err)
		if got := form.Options[0].Access; idsOfPeople(got.Readers) != want || got.Blocked != nil {
			t.Errorf("%s gives %+v, want the readers %q", event, got, want)
		}
	}
	wantReaders("hoa", "not_competent", "")
	wantReaders("hoa", "propose", "anh")
	testcity.Must(t, c.send(id, "hoa", "propose"))
	wantReaders("anh", "accept", "nhi")
}

func TestOnlyAnAuditorLiftsAnExclusionThatBlocksAStep(t *testing.T) {
	c := newDenunciations(t)
	id := c.open(denunciationOf("Âu Văn Hai"))
	testcity.Must(t, c.send(id, "hoa", "propose"))
	testcity.Must(t, c.send(id, "anh", "accept", "acceptance", engine.OnPaper))

	exclusion := engine.Command{Event: engine.Exclude, Input: map[string]any{"officer": "anh"}}
	form, err := c.AsOfficer("ward", "dat").Options(t.Context(), id, exclusion)
	testcity.Must(t, err)
	blocked := testcity.Deref(form.Options[0].Access.Blocked)
	if want := []string{"conclude", "withdrawal"}; !slices.Equal(blocked.States, want) {
		t.Errorf("the form warns of %q, want %q", blocked.States, want)
	}

	testcity.Must(t, c.send(id, "dat", engine.Exclude, "officer", "anh", "reason", "I think so"))
	testcity.Must(t, c.send(id, "hoa", engine.Exclude, "officer", "dat", "reason", "Biased"))
	testcity.Must(t, c.send(id, "hoa", engine.Exclude, "officer", "son", "reason", "A cousin"))
	c.wantHidden(id, "anh")
	if got := testcity.Deref(c.CaseOf("ward", id).Blocked).Message; !strings.Contains(got, "“Conclude”") {
		t.Errorf("the case says %q", got)
	}

	lift := func(by, officer, reason string) error {
		return c.send(id, by, engine.LiftExclusion, "officer", officer, "reason", reason)
	}
	for why, err := range map[string]error{
		"by a reader":                     lift("nhi", "anh", "He must decide"),
		"by a reader who is an auditor":   lift("kien", "anh", "He must decide"),
		"by an excluded auditor":          lift("son", "anh", "He must decide"),
		"by the excluded officer":         lift("anh", "anh", "I must decide"),
		"without a reason":                lift("khue", "anh", ""),
		"of somebody who blocks no step":  lift("khue", "dat", "Why not"),
		"by an admission of the excluded": c.send(id, "nhi", engine.Admit, "officer", "anh", "reason", "He must decide"),
	} {
		if !errors.Is(err, errs.ErrRefused) && !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("lifting %s gave %v", why, err)
		}
	}

	testcity.Must(t, lift("khue", "anh", "It does not concern him"))
	testcity.Must(t, c.send(id, "nhi", "report", "report", engine.OnPaper))
	testcity.Must(t, c.send(id, "anh", "conclude", "conclusion", engine.OnPaper))
	c.wantHidden(id, "dat")
	c.CheckAudit()
}

func TestOnlyOfficerOfCurrentStepCanBeExcludedAndReplaced(t *testing.T) {
	c := newDenunciations(t)
	id := c.open(denunciationOf("The chair"))
	testcity.Must(t, c.send(id, "hoa", "propose"))
	testcity.Must(t, c.send(id, "hoa", engine.Exclude, "officer", "anh", "reason", "It is about him"))
	c.wantHidden(id, "anh")

	c.Load(testcity.Replaced(denouncingWard, "roles: [signer]", "roles: [decider]"))
	testcity.Must(t, c.Advance(t.Context(), testcity.Monday.Add(time.Hour)))
	if c.CaseOf("ward", id).Blocked == nil {
		t.Error("an appointment alone unblocks the case")
	}
	testcity.Must(t, c.send(id, "hoa", engine.Admit, "officer", "bach", "reason", "He decides instead"))
	if blocked := c.CaseOf("ward", id).Blocked; blocked != nil {
		t.Errorf("after the admission, the case says %q", blocked.Message)
	}
	testcity.Must(t, c.send(id, "bach", "accept", "acceptance", engine.OnPaper))
	c.CheckAudit()
}

func TestCorrectionThatNamesAnOfficerExcludesThemInItsOwnCommit(t *testing.T) {
	c := newDenunciations(t)
	id := c.open(denunciationOf("Somebody"))
	correct := func(accused string, exclude, namesakes []string) string {
		return testcity.RefusalCode(testcity.ErrOf(c.AsOfficer("ward", "kien").Do(t.Context(), id, engine.Command{
			Event: engine.Correct, Exclude: exclude, Namesakes: namesakes, IfMatch: c.CaseOf("ward", id).ETag,
			Input: map[string]any{"accused": accused, "reason": "The name was missing"},
		})))
	}
	hoa, kien := []string{"hoa"}, []string{"kien"}

	if correct("Trần Thị Hoa", hoa, nil) == "" {
		t.Error("the correction was requested, although nobody would be left to confirm it")
	}
	testcity.Must(t, c.send(id, "kien", engine.Admit, "officer", "bach", "reason", "To confirm"))
	for want, got := range map[string][]string{
		"officer_named": {correct("TRAN THI HOA", nil, nil), correct("Lê Trung Kiên", nil, kien), correct("Lê Trung Kiên", kien, nil)},
		"needs":         {correct("Somebody else", hoa, nil)},
	} {
		if slices.ContainsFunc(got, func(code string) bool { return code != want }) {
			t.Errorf("got the refusals %q, want %q", got, want)
		}
	}
	if got := c.CaseOf("ward", id); len(got.Excluded) > 0 || got.Pending != nil {
		t.Fatalf("the refused corrections left %v and %v", got.Excluded, got.Pending)
	}

	correct("Trần Thị Hoa", hoa, nil)
	c.wantHidden(id, "hoa")
	testcity.Must(t, c.send(id, "bach", engine.Confirm))
	c.CheckAudit()
}

func TestDenunciationOfTheChairCanBePassedOnFromEveryStep(t *testing.T) {
	steps := [][]string{
		{"hoa", "propose"},
		{"anh", "accept", "acceptance", engine.OnPaper},
		{"nhi", "withdrawn_by_denouncer", "reason", "She is afraid"},
		{"anh", "judge", "reason", "It is serious", "signs_remain", "true"},
		{"nhi", "report", "report", engine.OnPaper},
	}
	for last := range steps {
		t.Run("after "+steps[last][1], func(t *testing.T) {
			c := newDenunciations(t)
			id := c.open(denunciationOf("The chair"))
			for _, step := range steps[:last+1] {
				testcity.Must(t, c.send(id, step[0], step[1], step[2:]...))
			}
			refer := func(by string) error { return c.send(id, by, engine.Refer, "reason", "The province decides") }
			if err := refer("hoa"); !errors.Is(err, errs.ErrRefused) {
				t.Fatalf("passing on a case that the chair can decide gave %v", err)
			}

			testcity.Must(t, c.send(id, "hoa", engine.Exclude, "officer", "anh", "reason", "It is about him"))
			if got := testcity.Deref(c.CaseOf("ward", id).Blocked).Event; got != engine.Refer {
				t.Errorf("the way out is %q", got)
			}
			for _, outsider := range []string{"anh", "khue", "nhi"} {
				if refer(outsider) == nil {
					t.Fatalf("%s passed the case on", outsider)
				}
			}

			testcity.Must(t, refer("hoa"))
			got := c.CaseOf("ward", id)
			if got.State != "transferred" || got.Outcome != view.OutcomeTransferred || got.Result.Running {
				t.Errorf("the case is in %q with the outcome %q and the due date %+v", got.State, got.Outcome, got.Result)
			}
			notice, err := c.AsOfficer("ward", "hoa").Slip(t.Context(), engine.SlipQuery{Case: id, Kind: view.SlipNotice})
			testcity.Must(t, err)
			if want := "Thông báo: Chuyển cơ quan có thẩm quyền giải quyết"; notice.Title != want {
				t.Errorf("the notice has the title %q, want %q", notice.Title, want)
			}
			c.wantHidden(id, "anh")
			c.CheckAudit()
		})
	}
}

func TestReferralIsNotOfferedBesideTheProceduresOwnWayOut(t *testing.T) {
	c := newDenunciations(t)
	id := c.open(denunciationOf("The chair", "anh"))
	if err := c.send(id, "hoa", engine.Refer, "reason", "The province decides"); !errors.Is(err, errs.ErrRefused) {
		t.Errorf("the referral gave %v", err)
	}
	testcity.Must(t, c.send(id, "hoa", "not_competent", "reason", "The province decides"))
}

func TestMistakenReferralIsReopenedAtItsStep(t *testing.T) {
	c := newDenunciations(t)
	id := c.open(denunciationOf("The chair"))
	testcity.Must(t, c.send(id, "hoa", "propose"))
	testcity.Must(t, c.send(id, "hoa", engine.Exclude, "officer", "anh", "reason", "It is about him"))
	testcity.Must(t, c.send(id, "hoa", engine.Refer, "reason", "The province decides"))

	testcity.Must(t, c.send(id, "hoa", engine.Reopen, "reason", "It is about a namesake"))
	testcity.Must(t, c.send(id, "kien", engine.Confirm))
	testcity.Must(t, c.send(id, "khue", engine.LiftExclusion, "officer", "anh", "reason", "It does not concern him"))
	testcity.Must(t, c.send(id, "anh", "accept", "acceptance", engine.OnPaper))
	c.CheckAudit()
}

// The chair's step has five working days, of which four pass before reception acts.
func TestReferralIsNoBuckPassing(t *testing.T) {
	c := newDenunciations(t)
	id := c.open(denunciationOf("The chair"))
	testcity.Must(t, c.send(id, "hoa", "propose"))
	testcity.Must(t, c.send(id, "hoa", engine.Exclude, "officer", "anh", "reason", "It is about him"))
	testcity.Must(t, c.Advance(t.Context(), testcity.Monday.AddDate(0, 0, 4)))
	testcity.Must(t, c.send(id, "hoa", engine.Refer, "reason", "The province decides"))

	for _, found := range c.CaseOf("ward", id).Findings {
		if found.Family == view.FamilyBuckPassing {
			t.Errorf("the case has the finding %q", found.Message)
		}
	}
}

func TestReferralIsPossibleIfAConditionBarsTheProceduresOwnWayOut(t *testing.T) {
	c := newDenunciations(t, "needs: [reason], issues: notice, to: transferred",
		"when: data.several_places, needs: [reason], issues: notice, to: transferred")
	id := c.open(denunciationOf("The chair", "anh"))
	testcity.Must(t, c.send(id, "hoa", engine.Refer, "reason", "The province decides"))
}
