package memberimport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const (
	provinceFile = `language: 1
district: tinh
province: tinh
calendar: vietnam
units: {vp: {title: Văn phòng, level: province, officers: {lan: [administrator, auditor]}}}
roles: {administrator: vp, auditor: vp}
wards:
  units:
    ubnd: {title: Ủy ban, level: commune}
    van-hoa: {title: Phòng Văn hóa, parent: ubnd}
  roles: {signer: ubnd, van_hoa: van-hoa}
`
	districtSheet = `Mã cơ quan,Tên cơ quan,Cấp,Nhóm,land_office
00004,Xã Tân An,,,H26.1: Tân An
00008,Xã Tân Ân,,remote,H26.1: Tân Ân
H26.1,Đất đai,tỉnh,,H26.1: Tân An
`
	staffSheet = `Mã cơ quan,Tài khoản,Họ và tên,Đơn vị,Vai trò,Email
00004,yen,Lê Yến,Ủy ban,signer administrator,yen@xa.example
00004,anh,Vũ Anh,Ủy ban,signer,
00004,yen,Lê Yến,phòng văn hoá,head,
00008,cuc,Hồ Cúc,Ủy ban,signer,
H26.1,binh,Đỗ Bình,Tân An,officer,
H26.1,son,Mai Sơn,Tân Ân,officer,
`
	firstWard, secondWard, landOffice = "xa-tan-an-00004", "xa-tan-an-00008", "dat-dai-h26-1"
)

// fixture is a province that has no member districts yet, with a Loader that acts as its administrator.
type fixture struct {
	Loader
	t     *testing.T
	store *failingStore
}

// failingStore fails to change the configuration of one district.
type failingStore struct {
	*memory.Store
	district string
}

func (s *failingStore) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if district == s.district {
		return errors.New("killed")
	}
	return s.Store.Append(ctx, district, expect, records, items...)
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, store: &failingStore{Store: memory.New(memory.Config{Virtual: true}), district: "none"}}
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: f.store, Calendars: procedures.Calendar, Language: i18n.VI,
	})
	f.must(err)
	f.must(eng.Advance(t.Context(), time.Date(2026, 2, 2, 1, 0, 0, 0, time.UTC)))

	lan := eng.As(view.Identity{District: "tinh", Officer: "lan"})
	f.Loader = Loader{Engine: eng, Client: lan}
	f.loadFile(provinceFile)
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) loadFile(text string) {
	f.t.Helper()
	file := source.File{Name: "file", Text: []byte(text)}
	_, err := admin.For(f.Engine.Operator()).LoadDistricts(f.t.Context(), []source.File{file}, admin.LoadOptions{})
	f.must(err)
}

// load loads the texts as files named a, b and so on. It returns the number of records that were added, and the
// loader's notes.
func (f *fixture) load(texts ...string) (records int, notes string, err error) {
	var files []source.File
	for i, text := range texts {
		files = append(files, source.File{Name: string(rune('a' + i)), Text: []byte(text)})
	}
	result, remarks, err := f.Load(f.t.Context(), files...)
	for _, district := range result.Districts {
		records += district.Records
	}
	return records, strings.Join(remarks.Lines(i18n.EN), "\n"), err
}

func (f *fixture) mustLoad(texts ...string) (records int, notes string) {
	f.t.Helper()
	records, notes, err := f.load(texts...)
	f.must(err)
	return records, notes
}

func (f *fixture) file(district string) *organisation.File {
	f.t.Helper()
	file, err := f.export(f.t.Context(), district)
	f.must(err)
	return file
}

func (f *fixture) expectDistricts(want ...string) {
	f.t.Helper()
	all, err := f.readDistricts(f.t.Context())
	f.must(err)
	if got := slices.Sorted(maps.Keys(all)); !slices.Equal(got, want) {
		f.t.Fatalf("the districts are %v, want %v", got, want)
	}
}

// expectSample checks the districts that districtSheet and staffSheet describe.
func (f *fixture) expectSample() {
	f.t.Helper()
	f.expectDistricts(landOffice, "tinh", firstWard, secondWard)

	first := f.file(firstWard)
	yen := organisation.Person{Name: "Lê Yến", Login: "yen", Email: "yen@xa.example"}
	if first.Code != "00004" || first.People()["yen"] != yen || first.Unit("ubnd").Head != "yen" {
		f.t.Errorf("the first ward is\n%s", source.FormatDistrict(first))
	}
	for district, parts := range map[string][]string{
		secondWard: {"Xã Tân Ân", "remote", landOffice + ":tan-an-2", "Hồ Cúc", "Phòng Văn hóa"},
		landOffice: {"Mai Sơn", "land_office", "level: province"},
	} {
		text := string(source.FormatDistrict(f.file(district)))
		for _, part := range parts {
			if !strings.Contains(text, part) {
				f.t.Errorf("%s lacks %q:\n%s", district, part, text)
			}
		}
	}
}

// expectRefusal loads sheets and expects an error. The lines of the error, after its heading, must begin with the
// strings in want.
func (f *fixture) expectRefusal(sheets []string, want ...string) {
	f.t.Helper()
	_, _, err := f.load(sheets...)
	if !errors.Is(err, errs.ErrInvalid) {
		f.t.Fatalf("the error is %v", err)
	}
	text := i18n.ErrorText(err)
	if !slices.EqualFunc(strings.Split(text.EN, "\n")[1:], want, strings.HasPrefix) {
		f.t.Errorf("got\n%s\nwant\n%s", text.EN, strings.Join(want, "\n"))
	}
	for line := range strings.SplitSeq(text.VI, "\n") {
		_, remedy, _ := strings.Cut(line, "; ")
		if strings.Contains(text.EN, remedy) {
			f.t.Errorf("no remedy in Vietnamese: %s", line)
		}
	}
}

func TestLoadGivesSameResultWithEnglishHeadingsSemicolonsTitleRowsOrExtraColumns(t *testing.T) {
	english := strings.NewReplacer("Mã cơ quan", "CODE", "Tên cơ quan", "Title", "Cấp", "Cấp / Level", "Nhóm", "Classes",
		"Tài khoản", "Login", "Họ và tên", "Name", "Đơn vị", "Unit", "Vai trò", "Roles")
	for name, change := range map[string]func(string) string{
		"English":       english.Replace,
		"decomposed":    norm.NFD.String,
		"dropped zeros": strings.NewReplacer("0000", "").Replace,
		"semicolons":    strings.NewReplacer(",", ";", "\n", "\r\n", "Mã", "\uFEFFMã").Replace,
		"titles":        func(s string) string { return "UBND TỈNH\nDanh sách; 2026\n\n" + s + ",,,\n" },
		"numbers":       func(s string) string { return strings.Replace(s, "\n", "\n(1),(2),(3)\n", 1) },
		"own column":    func(s string) string { return "stt," + strings.ReplaceAll(s, "\n", "\n7,") },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.mustLoad(change(staffSheet), change(districtSheet))
			f.expectSample()
			if records, notes := f.mustLoad(districtSheet, staffSheet); records != 0 || notes != "" {
				t.Errorf("loading again adds %d records, and notes %q", records, notes)
			}
		})
	}
}

func TestBlankWorkbookCanBeFilledInAndLoaded(t *testing.T) {
	f := newFixture(t)
	var blank bytes.Buffer
	f.must(WriteBlank(&blank, f.file("tinh").Wards, i18n.VI))
	workbook, err := excelize.OpenReader(&blank)
	f.must(err)
	f.must(workbook.SetCellStr("Cơ quan", "E1", "land_office"))
	for i, text := range []string{districtSheet, staffSheet} {
		for j, line := range strings.Split(text, "\n")[1:] {
			f.must(workbook.SetSheetRow(workbook.GetSheetName(i), "A"+strconv.Itoa(j+2), new(strings.Split(line, ","))))
		}
	}
	save := func(isVisible bool) string {
		f.must(workbook.SetRowVisible("Cơ quan", 3, isVisible))
		content, err := workbook.WriteToBuffer()
		f.must(err)
		return content.String()
	}

	f.expectRefusal([]string{save(false)}, "a, Cơ quan, row 3: the row is hidden")
	f.mustLoad(save(true))
	f.expectSample()
}

func TestStaffSheetAcceptsRoleDisplayTitlesAndUnknownRoleErrorListsValidTitles(t *testing.T) {
	f := newFixture(t)
	f.loadFile(strings.Replace(provinceFile, "signer: ubnd", "signer: ubnd, van_thu: ubnd", 1))
	const districts, headings = "Code,Title\n4,Xã Tân An\n", "Code,Login,Name,Unit,Roles\n"
	f.expectRefusal([]string{districts, headings + "4,yen,Yến,Ủy ban,Citizen reception"},
		"b, row 2: the list of roles “Citizen reception” includes an unknown role; "+
			"use only roles that the district has bound to a unit, or these: One-stop desk, Responsible officer")

	staff := headings + `4,yen,Yến,Ủy ban,"bộ phận một cửa; Lãnh đạo phòng, Signatory, signer, van_thu"`
	f.mustLoad(districts, staff)
	got := strings.Join(f.file(firstWard).Unit("ubnd").Officers[0].Roles, " ")
	if got != "head one_stop signer van_thu" {
		t.Errorf("the roles are %s", got)
	}
	if records, notes := f.mustLoad(districts, staff); records != 0 || notes != "" {
		t.Errorf("a second load adds %d records, and says %q", records, notes)
	}

	ward, err := f.Engine.Operator().InDistrict(firstWard).InLanguage(i18n.VI).District(t.Context())
	f.must(err)
	if ward.Roles["one_stop"] != "Bộ phận Một cửa" || ward.Roles["head"] != "Lãnh đạo phòng" {
		t.Errorf("before any procedure is in force, the titles are %v", ward.Roles)
	}
}

func TestDistrictRowSetsDeskAddressAndTelephone(t *testing.T) {
	for desk, bindings := range map[string]string{"ubnd": "signer: ubnd", "van-hoa": "one_stop: van-hoa"} {
		f := newFixture(t)
		f.loadFile(strings.Replace(provinceFile, "signer: ubnd", bindings, 1))
		const start = "Code,Title,Desk address,Điện thoại nơi tiếp nhận,Telephone\n4,Xã Tân An,"

		if _, notes := f.mustLoad(start + "12 phố Chợ,900000100,"); !strings.Contains(notes, "lost its first 0") {
			t.Errorf("the notes are %q", notes)
		}
		f.mustLoad(start + ",0900 000 100,0911 111 111")
		if unit := f.file(firstWard).Unit(desk); unit.Address != "12 phố Chợ" || unit.Phone != "0900 000 100" {
			t.Errorf("the desk is %+v", unit)
		}
	}
}

func TestInvalidSheetsReportAllDiagnosticsAndLoadNothing(t *testing.T) {
	f := newFixture(t)
	f.expectRefusal([]string{districtSheet + `4,Xã Trùng
11,
12,Xã B,,,99: Tân An
13,Xã C,,,H26.1: Nam
14,Xã D,,,Tân An
15,Sở E,province
1-6,Xã G
17,Xã H,,xa-xôi
`, staffSheet + `77,a,A,Ủy ban,signer
8,Yen,B,Ủy ban,signer
8,lan,C,Ủy ban,signer
8,cuc,Hồ Cúc,Ủy ban,head
8,d,D,Phòng Lạ,head
8,e.e,E,Ủy ban,singer
8,g g,G,Ủy ban,head
8,h,H,Ủy ban,head,nowhere
8,i,I,Ủy ban,head,,clerk
8,k,K,Ủy ban,
`},
		"a, row 5: the code “4” is also in a, row 2",
		"a, row 6: the cell “Title” is empty",
		"a, row 7: no district has the code “99”",
		"a, row 8: the district named in this cell has no unit “Nam”; write one of its units: Tân An; Tân Ân",
		"a, row 9: “Tân An” names no unit",
		"a, row 10: this department has no rows in the staff sheet",
		"a, row 11: code “1-6”",
		"a, row 12: the district's class “xa-xôi”",
		"b, row 8: no district has the code “77”",
		"b, row 9: the login “Yen” also appears in b, row 2",
		"b, row 10: the login “lan” is in use",
		"b, row 11: the login “cuc” is already listed for this unit, in b, row 5",
		"b, row 12: the district named in this cell has no unit “Phòng Lạ”",
		"b, row 13: the list of roles “singer” includes an unknown role",
		`b, row 14: "g g" cannot be`,
		"b, row 15: ",
		"b, row 16: “clerk” is in a column without a heading",
		"b, row 17: the cell “Roles” is empty",
	)
	f.expectRefusal([]string{districtSheet, "Code,Login,Name,Unit\n"}, "b, row 1: the column “Roles” is missing")
	f.expectDistricts("tinh")
}

func TestReloadingOldWorkbookKeepsLaterStaffChanges(t *testing.T) {
	f := newFixture(t)
	f.mustLoad(districtSheet+"9,Xã Mới\n", staffSheet)
	ward := f.file(firstWard)
	ward.RemoveOfficer("anh")
	f.loadFile(string(source.FormatDistrict(ward)))

	renamed := strings.Replace(districtSheet, "Xã Tân An", "Phường Tân An", 1)
	_, notes := f.mustLoad(renamed, staffSheet+"9,moi,Lý Mới,Ủy ban,signer\n")
	ward = f.file(firstWard)
	if ward.HasOfficer("anh") || ward.Title.VI != "Phường Tân An" || !strings.HasPrefix(notes, "b, row 3: the row was not loaded") {
		t.Errorf("the notes are %q, and the ward is\n%s", notes, source.FormatDistrict(ward))
	}
	if !f.file("xa-moi-00009").HasOfficer("moi") {
		t.Error("the ward without staff took none")
	}

	f.expectRefusal([]string{"Code,Title\n90,Xã Mới\n"}, "a, row 2: the district “Xã Mới” already exists")
}

func TestReloadingOldWorkbookDoesNotRevertDistrictDetailsChangedSince(t *testing.T) {
	const headings = "Code,Title,Classes,Desk address,Desk telephone,land_office\n"
	const old = headings + "4,Xã Tân An,remote,1 phố Cũ,0900 000 100,4: Ủy ban\n"
	f := newFixture(t)
	f.mustLoad(old)
	f.mustLoad(headings + "4,Phường Tân An,island,2 phố Mới,0900 000 200,4: Phòng Văn hóa\n")

	if records, notes := f.mustLoad(old); records != 0 || strings.Count(notes, "has since replaced it") != 5 {
		t.Errorf("the old workbook adds %d records, and the notes are %q", records, notes)
	}
}

func TestReloadingOldWorkbookDoesNotUndoLaterMergerOfWards(t *testing.T) {
	f := newFixture(t)
	f.mustLoad(districtSheet, staffSheet)
	f.loadFile("language: 1\ndistrict: gop\nprovince: tinh\ncontinues: [" + firstWard + ", " + secondWard + "]\n")

	if records, notes := f.mustLoad(districtSheet, staffSheet); records != 0 || strings.Count(notes, "now part of") != 2 {
		t.Errorf("%d records, and the notes %q", records, notes)
	}
}

func TestInterruptedLoadCanBeRepeated(t *testing.T) {
	for _, district := range []string{landOffice, firstWard, secondWard} {
		f := newFixture(t)
		f.store.district = district
		if _, _, err := f.load(districtSheet, staffSheet); err == nil {
			t.Fatal("the load was not interrupted")
		}
		f.store.district = "none"
		f.mustLoad(districtSheet, staffSheet)
		f.expectSample()
	}
}

func TestLoadRequiresAdministratorOfTargetProvince(t *testing.T) {
	f := newFixture(t)
	f.loadFile(strings.NewReplacer("tinh", "khac", "lan:", "mai:").Replace(provinceFile))
	if _, _, err := f.load(districtSheet, staffSheet); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("without a province: %v", err)
	}
	f.Province = "khac"
	if _, _, err := f.load(districtSheet, staffSheet); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("into another's province: %v", err)
	}

	f.Province = "tinh"
	f.mustLoad(districtSheet, staffSheet)
	f.Client = f.Engine.As(view.Identity{District: firstWard, Officer: "yen"})
	if _, _, err := f.load(districtSheet); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("by a ward's administrator: %v", err)
	}
}

// FuzzSheets checks that any sheets without diagnostics yield distinct district files. The files must have every post
// in the sheets, and no cell may inject other YAML.
func FuzzSheets(f *testing.F) {
	f.Add(districtSheet, staffSheet)
	f.Add("Code;Title;a_b\n1;\"x: {y}\n|\";1:Ủy ban\n", "sep=\t\nCode\tLogin\tName\tUnit\tRoles\n01\t#\t*\tuy ban\t[\n")
	province := source.District("", []byte(provinceFile)).File

	f.Fuzz(func(t *testing.T, districts, staff string) {
		rows := readBook([]source.File{{Name: "a", Text: []byte(districts)}, {Name: "b", Text: []byte(staff)}})
		planned := newPlan(rows, province, nil)
		planned.fill()
		if lines := planned.diagnostics.Lines(i18n.VI); lines != nil {
			if strings.Contains(strings.Join(lines, ""), "\n") {
				t.Errorf("a fault has several lines: %q", lines)
			}
			return
		}

		ids := map[string]bool{}
		posts := 0
		for _, m := range planned.members {
			read := source.District("", source.FormatDistrict(m.file))
			if read.Diagnostics().Err() != nil { // the loader's check would report it
				return
			}
			if ids[read.District] || read.Province != "tinh" || !maps.Equal(read.People(), m.file.People()) {
				t.Fatalf("the file is\n%s", source.FormatDistrict(m.file))
			}
			ids[read.District] = true
			for _, unit := range read.Units {
				posts += len(unit.Officers)
			}
		}
		if len(ids) != len(rows.districts) || posts != len(rows.staff) {
			t.Errorf("%d of %d districts, and %d of %d posts", len(ids), len(rows.districts), posts, len(rows.staff))
		}
	})
}

func TestOldWorkbookNamesFormerOfficerAndDateOfLeaving(t *testing.T) {
	f := newFixture(t)
	f.mustLoad(districtSheet, staffSheet)
	f.must(f.Engine.Advance(t.Context(), time.Date(2026, 3, 9, 18, 0, 0, 0, time.UTC))) // 10 March in Viet Nam
	ward := f.file(firstWard)
	ward.RemoveOfficer("anh")
	f.loadFile(string(source.FormatDistrict(ward)))

	for _, f.Options.DryRun = range []bool{true, false} {
		records, notes := f.mustLoad(districtSheet, staffSheet)
		if want := "Vũ Anh left “Xã Tân An” on 10/03/2026"; records != 0 || !strings.Contains(notes, want) {
			t.Errorf("%d records and the notes %q, want no records and %q", records, notes, want)
		}
	}
}

func TestErrorValueInStaffSheetIsRefused(t *testing.T) {
	_, notes, err := newFixture(t).load(districtSheet, strings.Replace(staffSheet, "Vũ Anh", "#N/A", 1))
	if got := fmt.Sprint(notes, err); err == nil || !strings.Contains(got, "“Name”, a cell shows the error “#N/A”") {
		t.Errorf("got %s", got)
	}
}
