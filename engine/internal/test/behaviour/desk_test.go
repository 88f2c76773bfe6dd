package behaviour

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const licenceForDesks = `language: 1
procedure: licence
version: 1
title: Giấy phép | Licence
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss}
data: {owner: {type: string, personal: true, title: Chủ | Owner}}
open: {title: Nộp | File, by: desk, needs: [owner], issues: receipt, to: decide}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], to: withdrawn}
states:
  decide:
    owner: boss
    duty: Ký | Sign
    within: 2 working days
    transitions: {sign: {title: Ký | Sign, to: collect}}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
      revoke: {title: Thu hồi | Revoke, by: boss, to: decide}
  done: {title: Đã cấp | Issued, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// wardOfProvince returns the file of a ward in the province "tinh", with An and Binh at the desk.
func wardOfProvince(name string) string {
	return fmt.Sprintf(`language: 1
district: %s
province: tinh
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, phone: phone of %[1]s, head: an, officers: {an: [desk], binh: [desk]}}
  office: {title: Văn phòng | Office, head: chi, officers: {chi: [boss]}}
roles: {desk: [desk], boss: [office]}
procedures: {licence: {version: 1}, secret: {version: 1}}
`, name)
}

// twoWards is a city whose wards "ward" and "near" receive applications for each other.
type twoWards struct {
	*testcity.City
	t *testing.T
}

func newTwoWards(t *testing.T) twoWards {
	c := testcity.OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			if name == "secret" {
				return []byte(strings.Replace(licenceForDesks, "procedure: licence", "procedure: secret\nconfidential: true", 1)), nil
			}
			return []byte(licenceForDesks), nil
		},
	})
	testcity.Must(t, c.Advance(t.Context(), testcity.Monday.Add(-time.Hour)))
	c.Load(wardOfProvince("ward"))
	c.Load(wardOfProvince("near"))
	testcity.Must(t, c.Advance(t.Context(), testcity.Monday))
	return twoWards{c, t}
}

func licenceFor(owner string) engine.Opening {
	return engine.Opening{Procedure: "licence", Applicant: owner, Command: engine.Command{Input: map[string]any{"owner": owner}}}
}

// receive opens a case in "ward", acting as the officer An of the district home.
func (d twoWards) receive(home, owner string) engine.Result {
	d.t.Helper()
	result, err := d.AsOfficer(home, "an").InDistrict("ward").OpenCase(d.t.Context(), licenceFor(owner))
	testcity.Must(d.t, err)
	return result
}

func (d twoWards) send(home, officer, id, event string) error {
	_, err := d.AsOfficer(home, officer).Do(d.t.Context(), id, engine.Command{Event: event})
	return err
}

func (d twoWards) count(client *engine.Client, q view.Query) int {
	d.t.Helper()
	list, err := client.Cases(d.t.Context(), q)
	testcity.Must(d.t, err)
	return len(list.Cases)
}

func isNotYours(err error) bool {
	refused, ok := errors.AsType[*errs.RefusedError](err)
	return ok && refused.Detail.Code == casefile.CodeNotYours
}

// Each ward has an officer called Chi, and only the one in "ward" has signed.
func TestOfficerFilterIgnoresOfficerWithSameIDInAnotherDistrict(t *testing.T) {
	d := newTwoWards(t)
	testcity.Must(t, d.send("ward", "chi", d.receive("near", "Minh").Case, "sign"))

	query := view.Query{Report: view.ReportFilter{TakenInBy: "near", WorkedIn: "2026", Worker: "chi"}}
	for district, want := range map[string]int{"ward": 1, "near": 0} {
		if got := d.count(d.Operator().InDistrict(district), query); got != want {
			t.Errorf("Chi of %s has worked on %d cases, want %d", district, got, want)
		}
	}
}

func TestDeskReceivingCaseForOtherDistrictMayHandOverResultButNotProcessCase(t *testing.T) {
	d := newTwoWards(t)
	id := d.receive("near", "Minh").Case
	desk := d.AsOfficer("near", "binh")
	if err := d.send("near", "an", id, "withdraw"); !isNotYours(err) || d.count(desk, view.Query{Mine: "binh"}) != 0 {
		t.Errorf("the desk has a part while the ward works on the case: %v", err)
	}
	if c, err := d.AsOfficer("ward", "binh").Case(t.Context(), id); err != nil || c.Applicant != "Minh" {
		t.Errorf("the competent desk, which makes the corrections, reads %q: %v", c.Applicant, err)
	}
	testcity.Must(t, d.send("ward", "chi", id, "sign"))
	if d.count(desk, view.Query{Mine: "binh"}) != 1 || d.count(d.AsOfficer("near", "chi"), view.Query{Mine: "chi"}) != 0 {
		t.Error("the result must be in the worklist of the desk, and of nobody else there")
	}
	for _, event := range append(journal.BuiltinEvents(), "revoke") {
		if err := d.send("near", "an", id, event); err == nil {
			t.Errorf("the desk sends %s", event)
		}
	}
	if err := desk.SaveDraft(t.Context(), id, "give", map[string][]string{}); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the desk keeps a draft under the id of another officer: %v", err)
	}
	slip, err := desk.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: id})
	if err != nil || slip.Signer != "an (near)" || slip.Desk.Phone != "phone of near" {
		t.Errorf("the receipt is signed by %q and names %+v: %v", slip.Signer, slip.Desk, err)
	}
	testcity.Must(t, d.send("near", "binh", id, "give"))
	if err := d.send("near", "binh", id, engine.TakeBack); !isNotYours(err) {
		t.Errorf("the desk takes its move back: %v", err)
	}
	testcity.Must(t, d.Advance(t.Context(), testcity.Monday.Add(time.Hour)))
	takenIn := view.ReportFilter{TakenInBy: "near"}
	if d.count(desk, view.Query{Report: takenIn}) != 1 || d.count(desk, view.Query{Open: true, Report: takenIn}) != 0 {
		t.Error("the ended case must be listed, but not as open")
	}
	_, err = audit.For(d.Client).Audit(t.Context(), "", audit.ClientOptions{})
	testcity.Must(t, err)
}

func TestCrossDistrictOpeningIsRefusedIfConfidentialKeyedBackdatedOrForColleague(t *testing.T) {
	d := newTwoWards(t)
	for name, change := range map[string]func(*engine.Opening){
		"confidential":     func(o *engine.Opening) { o.Procedure = "secret" },
		"with a key":       func(o *engine.Opening) { o.Key = "HS-1" },
		"received earlier": func(o *engine.Opening) { o.Received = "2026-03-02T08:30" },
		"for a colleague":  func(o *engine.Opening) { o.For = "binh" },
	} {
		o := licenceFor("Minh")
		change(&o)
		if _, err := d.AsOfficer("near", "an").InDistrict("ward").OpenCase(t.Context(), o); !isNotYours(err) && !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("%s: OpenCase in another ward = %v, want not_yours or ErrInvalid", name, err)
		}
	}
	service := view.Identity{District: "near", Officer: "binh", Service: &view.Service{Name: "portal", Procedures: []string{"licence"}, ForOfficers: true}}
	if _, err := d.As(service).InDistrict("ward").OpenCase(t.Context(), licenceFor("Minh")); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("a service: %v", err)
	}
	if n := d.count(d.Client, view.Query{}); n != 0 {
		t.Errorf("%d cases were opened", n)
	}
}

func TestOneCommandIDOpensDifferentCasesInTwoDistricts(t *testing.T) {
	d := newTwoWards(t)
	o := licenceFor("Minh")
	o.ID = "1"
	var results []engine.Result
	for _, district := range []string{"near", "ward", "ward"} {
		result, err := d.AsOfficer("near", "an").InDistrict(district).OpenCase(t.Context(), o)
		testcity.Must(t, err)
		results = append(results, result)
	}
	if results[0].Case == results[1].Case || !results[2].Replayed {
		t.Errorf("the cases are %s and %s, and the retry is replayed: %t", results[0].Case, results[1].Case, results[2].Replayed)
	}
}

func TestReceivingDeskCannotSeeRelatedCases(t *testing.T) {
	d := newTwoWards(t)
	withdrawn := d.receive("ward", "Minh")
	testcity.Must(t, d.send("ward", "an", withdrawn.Case, "withdraw"))
	original := d.receive("ward", "Lan")
	desk := d.AsOfficer("near", "an")
	wantSimilar(t, desk.InDistrict("ward"), licenceFor("Lan"))
	byOperator := licenceFor("Minh")
	byOperator.Actor = "near:an"
	again, err := d.OpenCase(t.Context(), byOperator)
	testcity.Must(t, err)
	testcity.Must(t, d.send("ward", "an", again.Case, "withdraw"))
	follower := licenceFor("Minh")
	follower.Follows = again.Case
	followed, err := d.AsOfficer("ward", "an").OpenCase(t.Context(), follower)
	testcity.Must(t, err)

	duplicate := d.receive("near", "Lan")
	void := engine.Command{Event: engine.Void, Input: map[string]any{engine.KeyDuplicateOf: original.Number, engine.KeyReason: "Entered twice"}}
	_, err = d.AsOfficer("ward", "binh").Do(t.Context(), duplicate.Case, void)
	testcity.Must(t, err)
	for _, id := range []string{again.Case, duplicate.Case} {
		c, err := desk.Case(t.Context(), id)
		testcity.Must(t, err)
		shown, err := json.Marshal(c)
		testcity.Must(t, err)
		for _, other := range []engine.Result{withdrawn, original, followed} {
			if strings.Contains(string(shown), other.Number) || strings.Contains(string(shown), other.Case) {
				t.Errorf("case %s tells the desk of %s", c.Number, other.Number)
			}
		}
	}
}

func TestDeskLosesAccessToOtherDistrictsCaseWhenRoleOrProvinceChanges(t *testing.T) {
	merged := func(name string) string {
		return strings.Replace(wardOfProvince("merged"), "province:", "continues: "+name+"\nprovince:", 1)
	}
	for name, c := range map[string]struct {
		file, home string
		isKept     bool
	}{
		"the officer leaves the desk":  {strings.Replace(wardOfProvince("near"), "binh: [desk]", "binh: [boss]", 1), "near", false},
		"the desk leaves the province": {strings.Replace(wardOfProvince("near"), "province: tinh\n", "", 1), "near", false},
		"the ward changes province":    {strings.Replace(wardOfProvince("ward"), "tinh", "other", 1), "near", false},
		"the desk's district merges":   {merged("near"), "merged", true},
		"the competent ward merges":    {merged("ward"), "near", true},
	} {
		t.Run(name, func(t *testing.T) {
			d := newTwoWards(t)
			opened := d.receive("near", "Minh")
			testcity.Must(t, d.send("ward", "chi", opened.Case, "sign"))
			testcity.Must(t, d.Advance(t.Context(), testcity.Monday.Add(time.Hour)))
			d.Load(c.file)
			testcity.Must(t, d.Advance(t.Context(), testcity.Monday.Add(2*time.Hour)))
			desk := d.AsOfficer(c.home, "binh")
			for _, q := range []view.Query{{Report: view.ReportFilter{TakenInBy: c.home}}, {Mine: "binh"}, {Text: "minh"}} {
				if n := d.count(desk, q); (n == 1) != c.isKept {
					t.Errorf("%d cases for %+v", n, q)
				}
			}
			if _, err := desk.At(testcity.Monday.Add(time.Minute)).Case(t.Context(), opened.Number); !c.isKept && !errors.Is(err, errs.ErrNotFound) {
				t.Errorf("the past of the case: %v", err)
			}
			if err := d.send(c.home, "binh", opened.Number, "give"); c.isKept && err != nil || !c.isKept && !errors.Is(err, errs.ErrNotFound) {
				t.Errorf("the hand-over: %v", err)
			}
			_, err := audit.For(d.InDistrict("")).Audit(t.Context(), opened.Case, audit.ClientOptions{})
			testcity.Must(t, err)
		})
	}
}

func TestExportedDistrictConfigIncludesProvince(t *testing.T) {
	exported, err := admin.For(newTwoWards(t).Client).DistrictFile(t.Context())
	if err != nil || !strings.Contains(exported.File, "\nprovince: tinh\n") {
		t.Errorf("DistrictFile = %q, %v; want the line “province: tinh”", exported.File, err)
	}
}

func TestReceivingDeskHandsOverSeveralResultsAtOnce(t *testing.T) {
	d := newTwoWards(t)
	batch := engine.Batch{Command: engine.Command{Event: "give"}}
	for _, opened := range []engine.Result{d.receive("near", "Minh"), d.receive("near", "Lan"), d.receive("ward", "Hoa")} {
		testcity.Must(t, d.send("ward", "chi", opened.Case, "sign"))
		batch.Cases = append(batch.Cases, engine.BatchCase{Ref: opened.Case})
	}
	desk := d.AsOfficer("near", "binh")
	if _, err := desk.DoEach(t.Context(), batch); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the desk finds a case that it did not take in: %v", err)
	}
	batch.Cases = batch.Cases[:2]
	results, err := desk.DoEach(t.Context(), batch)
	testcity.Must(t, err)
	testcity.Must(t, errors.Join(results[0].Err, results[1].Err))
}
