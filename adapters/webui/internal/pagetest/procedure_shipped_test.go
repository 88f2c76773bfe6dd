package pagetest

import (
	"bytes"
	"context"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const (
	provinceAdministrator = "tinh-mau:lan"
	shippedWard           = "xa-an-00004"
	shippedNeighbour      = "xa-binh-00005"
	shippedDepartment     = "dat-dai-900"

	shippedDistricts = `Code,Title,Level,one_stop,van_phong_dang_ky
00004,Xã An
00005,Xã Bình
900,Đất đai,province,900: Chi nhánh,900: Chi nhánh
`
	shippedStaff = `Code,Login,Name,Unit,Roles
00004,anh,Đỗ Anh,Ủy ban nhân dân,"signer, decider"
00004,em,Đỗ Em,Trung tâm Phục vụ hành chính công,one_stop
00004,hanh,Đỗ Hạnh,Văn phòng HĐND và UBND,"head, inspector, administrator"
00004,minh,Đỗ Minh,Văn phòng HĐND và UBND,officer
00004,kim,Đỗ Kim,Văn phòng HĐND và UBND,"clerk, reception"
00004,phong,Đỗ Phong,Phòng Kinh tế,head
00004,quynh,Đỗ Quỳnh,Phòng Kinh tế,officer
00004,vy,Đỗ Vy,Phòng Văn hóa - Xã hội,head
00004,xuan,Đỗ Xuân,Phòng Văn hóa - Xã hội,officer
00005,son,Vũ Sơn,Văn phòng HĐND và UBND,"officer, administrator"
900,thinh,Lê Thịnh,Chi nhánh,head
900,van,Lê Vân,Chi nhánh,officer
900,tram,Lê Trâm,Chi nhánh,one_stop
`
)

// newShippedProvince returns the province of the set-up page, with a ward and a department from a workbook.
func newShippedProvince(t *testing.T) *fixture {
	act, address := newSetup(t)
	form := url.Values{"title": {"Tỉnh Mẫu"}, "name": {"Mai Thị Lan"}, "login": {"lan"}}
	act.expect(act.post("", address+"&province", form), http.StatusSeeOther)

	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	for _, sheet := range [][2]string{{"districts.csv", shippedDistricts}, {"staff.csv", shippedStaff}} {
		file, err := parts.CreateFormFile("workbook", sheet[0])
		act.check(err)
		_, err = file.Write([]byte(sheet[1]))
		act.check(err)
	}
	act.check(parts.Close())

	ctx := context.WithValue(t.Context(), userKey{}, provinceAdministrator)
	upload := httptest.NewRequestWithContext(ctx, http.MethodPost, "/admin/members", &body)
	upload.Header.Set("Content-Type", parts.FormDataContentType())
	recorder := httptest.NewRecorder()
	act.ServeHTTP(recorder, upload)
	act.expect(response{recorder, recorder.Body.String()}, http.StatusOK, "3 cơ quan trong tỉnh")
	return act
}

// adoptShipped previews and confirms the adoption of a shipped procedure or, for "", of all that are for wards.
func (act *fixture) adoptShipped(officer, name string, answers url.Values) {
	act.t.Helper()
	address := "/decision?shipped=" + name
	preview := act.post(officer, address, filledIn(act.get(officer, address), answers))
	digest := confirmation.FindStringSubmatch(preview.text)
	if digest == nil {
		act.t.Fatalf("the preview cannot be confirmed:\n%s", preview.text)
	}

	form := filledIn(preview, answers)
	form.Set("sure", digest[1])
	act.expect(act.post(officer, address, form), http.StatusOK, "Đã ghi cho")
}

func TestEveryBuiltInProcedureCanBeRolledOutAndCompletedInDefaultProvinceSetup(t *testing.T) {
	act := newShippedProvince(t)
	act.expect(act.get(provinceAdministrator, "/procedures"), http.StatusOK, "Áp dụng 27 thủ tục")
	act.expectNone(act.get(shippedWard+":hanh", "/procedures"), "?shipped")
	act.expectNone(act.get(provinceAdministrator, "/decision?shipped"), "bind.van_phong", "bind.chu_tri")
	act.adoptShipped(provinceAdministrator, "", nil)
	act.adoptShipped(provinceAdministrator, "land-transfer", url.Values{"district": {shippedDepartment}})
	act.expectNone(act.get(provinceAdministrator, "/procedures"), "?shipped")
	act.expect(act.get(provinceAdministrator, "/admin"), http.StatusOK, "3 cơ quan trong tỉnh", "28 thủ tục")

	w := &walker{fixture: act, now: monday, done: map[string]bool{}, taken: map[string]int{}}
	w.detours = map[string]string{"assigned-task": "ask_support"}
	for _, name := range procedures.Names() {
		text, err := procedures.Load(name)
		act.check(err)
		w.definitions = append(w.definitions, source.Read(text).Definition)
	}

	for _, d := range w.definitions {
		if slices.Equal(d.Open.By, []string{procedure.ByParent}) {
			continue
		}
		w.district, w.staff = shippedWard, strings.Fields("em anh hanh minh kim phong quynh vy xuan")
		if d.Level == "province" {
			w.district, w.staff = shippedDepartment, strings.Fields("tram van thinh")
		}
		t.Run(d.Name, func(t *testing.T) {
			w.t = t
			w.finish(w.receive(d.Name))
		})
	}

	for _, name := range procedures.Names() {
		if !w.done[name] {
			t.Errorf("no case of %s reached its result", name)
		}
	}

	w.district, w.staff = shippedWard, strings.Fields("em anh minh kim")
	w.walkVerifications(t)
}

// verifications maps shipped procedures to the transition with which they ask another commune to verify facts.
var verifications = map[string]string{
	"birth-registration": "verify", "death-registration": "verify", "marital-status-certificate": "inquire",
	"marriage-foreign-element": "verify", "marriage-registration": "verify",
}

// walkVerifications takes each of the verifications to its result, whatever the other commune does.
func (w *walker) walkVerifications(t *testing.T) {
	w.detours = verifications
	neighbour := *w
	neighbour.district, neighbour.staff = shippedNeighbour, []string{"son"}

	for _, other := range []struct {
		name, commune string
		staff         *walker
		heldIn        string
		outcome       procedure.Outcome
	}{
		{"answers", shippedNeighbour, &neighbour, shippedNeighbour, procedure.Done},
		{"is silent", shippedNeighbour, nil, shippedNeighbour, procedure.Cancelled},
		{"answers on paper", procedure.OtherDistrict, nil, shippedWard, procedure.Done},
	} {
		w.commune, w.neighbour = other.commune, other.staff
		for _, name := range slices.Sorted(maps.Keys(verifications)) {
			t.Run(name+" asks a commune that "+other.name, func(t *testing.T) {
				w.t = t
				w.verify(name, other.heldIn, other.outcome)
			})
		}
	}
}

// verify takes a new case to its result, and checks where its requests were held and how they ended.
func (w *walker) verify(name, heldIn string, outcome procedure.Outcome) {
	id := w.receive(name)
	w.finish(id)

	requests := w.read(id).Children
	if len(requests) == 0 {
		w.t.Fatal("no commune was asked")
	}
	for _, request := range requests {
		if request.District != heldIn || request.Outcome != view.Outcome(outcome) {
			w.t.Errorf("the request is %+v, want it %s in %s", request, outcome, heldIn)
		}
	}
}

func TestAssignedTaskProcedureNeedsUnitInputOnlyWhenTaskIsPlacedOrForwarded(t *testing.T) {
	act := newShippedProvince(t)
	act.adoptShipped(provinceAdministrator, "assigned-task", nil)
	ward := act.in(shippedWard)
	opening := engine.Opening{Procedure: "assigned-task", Key: "task", Command: engine.Command{
		Actor: "anh", Input: map[string]any{"subject": "Báo cáo", "due": "2026-12-30", "assignment": engine.OnPaper},
	}}
	_, err := ward.OpenCase(t.Context(), opening)
	act.check(err)

	for _, command := range []engine.Command{
		{Actor: "kim", Event: "place", Input: map[string]any{"unit": "kinh-te"}},
		{Actor: "phong", Event: "take"},
		// Once the task has changed hands, the head of its new unit approves.
		{Actor: "quynh", Event: "forward", Input: map[string]any{"unit": "van-hoa", "reason": "Việc xã hội"}},
		{Actor: "xuan", Event: "submit", Input: map[string]any{"report": engine.OnPaper}},
		{Actor: "vy", Event: "approve"},
	} {
		_, err := ward.Do(t.Context(), "task", command)
		act.check(err)
	}
}

func TestAddingBuiltInProceduresAsksAdministratorForRoleMappingsProvinceConfigLacks(t *testing.T) {
	act := newShippedProvince(t)
	province := admin.For(act.in("tinh-mau"))
	exported, err := province.DistrictFile(t.Context())
	act.check(err)
	file := source.District("", []byte(exported.File)).File
	lacking := []string{"chu_tri", "phoi_hop", "reception", "inspector", "decider"}
	for _, role := range lacking {
		file.Wards.Roles = organisation.WithBinding(file.Wards.Roles, role, nil)
	}
	act.load(string(source.FormatDistrict(file)))

	_, err = province.Adopt(t.Context(), admin.Adoption{Procedure: "denunciation"})
	if err == nil || !strings.Contains(err.Error(), "“decider”") {
		t.Errorf("the adoption does not name what is lacking: %v", err)
	}
	page := act.get(provinceAdministrator, "/decision?shipped")
	for _, role := range lacking {
		act.expect(page, http.StatusOK, `name="bind.`+role)
	}

	act.adoptShipped(provinceAdministrator, "", nil)
	ward, err := act.in(shippedWard).District(t.Context())
	act.check(err)
	if units := ward.Runs("assigned-task").Roles["head@chu_tri"]; len(units) != 3 {
		t.Errorf("a task can go to %v, want the three divisions", units)
	}
}

func TestAdministratorOfStandaloneWardCanAddBuiltInProcedure(t *testing.T) {
	act := newFixtureOf(t, procedures.Load)
	act.load(`{language: 1, district: xa-a, calendar: vietnam, roles: {one_stop: ubnd, signer: ubnd}, procedures: {},
  units: {ubnd: {title: UBND, head: khoa, officers: {khoa: [administrator, signer], an: [one_stop, clerk]}}}}`)
	act.expect(act.get("khoa", "/procedures"), http.StatusOK, "?shipped=certified-copy")
	act.expect(act.get("an", "/decision?shipped=certified-copy"), http.StatusForbidden)

	act.adoptShipped("khoa", "certified-copy", url.Values{"bind.clerk": {"ubnd"}})
	act.expect(act.get("an", "/reception?procedure=certified-copy"), http.StatusOK, "Số bản sao")
	act.expect(act.get("khoa", "/decision?shipped=certified-copy"), http.StatusNotFound)
}

func TestRolloutWarnsIfProvinceConfigHasNoUnitToAnswerRequestsFromOtherWards(t *testing.T) {
	const warning = "“officer”"
	act := newShippedProvince(t)
	preview := func(name string) response {
		address := "/decision?shipped=" + name
		return act.post(provinceAdministrator, address, filledIn(act.get(provinceAdministrator, address), nil))
	}
	act.expectNone(preview("birth-registration"), warning)

	province := admin.For(act.in("tinh-mau"))
	exported, err := province.DistrictFile(t.Context())
	act.check(err)
	file := source.District("", []byte(exported.File)).File
	file.Base = ""
	file.Wards.Roles = organisation.WithBinding(file.Wards.Roles, "officer", nil)
	act.load(string(source.FormatDistrict(file)))
	act.expect(preview("birth-registration"), http.StatusOK, warning)
	act.expectNone(preview("certified-copy"), warning)

	file.WardProcedures = []organisation.Procedure{{Name: "birth-registration"}}
	files := []source.File{{Name: "province.yaml", Text: source.FormatDistrict(file)}}
	effect, err := province.LoadDistricts(t.Context(), files, admin.LoadOptions{})
	act.check(err)
	if got := strings.Join(effect.Districts[0].Warnings, "\n"); !strings.Contains(got, warning) {
		t.Errorf("an adoption by the file warns only of %q", got)
	}
}

// verifyBirthAlone has the ward xa-a verify a birth with a commune that does not use motcua.
func (act *fixture) verifyBirthAlone() {
	text, err := procedures.Load("birth-registration")
	act.check(err)
	w := &walker{
		fixture: act, district: "xa-a", staff: []string{"an", "khoa"}, detours: verifications,
		definitions: []*procedure.Definition{source.Read(text).Definition},
		now:         monday, done: map[string]bool{}, taken: map[string]int{},
	}
	w.verify("birth-registration", "xa-a", procedure.Done)
}

func TestStandaloneWardCanAddAndRunProcedureThatConsultsAnotherCommune(t *testing.T) {
	act := newFixtureOf(t, procedures.Load)
	act.load(`{language: 1, district: xa-a, calendar: vietnam, procedures: {certified-copy: {}},
  roles: {one_stop: ubnd, signer: ubnd, clerk: ubnd},
  units: {ubnd: {title: UBND, head: khoa, officers: {khoa: [administrator, signer], an: [one_stop, clerk, officer]}}}}`)
	act.adoptShipped("khoa", "birth-registration", url.Values{"bind.van_phong": {"ubnd"}})
	act.verifyBirthAlone()
}
