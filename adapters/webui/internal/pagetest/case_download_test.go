package pagetest

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// download returns the rows of the workbook of a list, with their cells joined by "|". The headings come first, and
// then the cases by number. It fails if a cell is a formula.
func (act *fixture) download(officer, query string) (rows []string) {
	act.t.Helper()
	got := act.get(officer, "/cases.xlsx?"+query)
	if got.Code != http.StatusOK || got.Header().Get("Cache-Control") != "no-store" {
		act.t.Fatalf("the download has the status %d and the headers %v:\n%s", got.Code, got.Header(), got.text)
	}
	book, err := excelize.OpenReader(got.Body)
	act.check(err)
	sheet := book.GetSheetName(0)
	cells, err := book.GetRows(sheet)
	act.check(err)

	for i, row := range cells {
		for j := range row {
			address, err := excelize.CoordinatesToCellName(j+1, i+1)
			act.check(err)
			if formula, _ := book.GetCellFormula(sheet, address); formula != "" {
				act.t.Errorf("%s has the formula %q", address, formula)
			}
		}
		rows = append(rows, strings.Join(row, "|"))
	}
	slices.Sort(rows[1:])
	return rows
}

func (act *fixture) expectDownload(officer, query string, want ...string) {
	act.t.Helper()
	if got := act.download(officer, query); !slices.Equal(got[1:], want) {
		act.t.Errorf("%s downloads %s as\n%s\nwant the rows\n%s", officer, query, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// adoptPermit puts the next version of the permit in force, after replacing pairs of texts in its file.
func (act *fixture) adoptPermit(pairs ...string) {
	act.t.Helper()
	text := strings.NewReplacer(append(pairs, "version: 1", "version: 2")...).Replace(permit)
	adoption := admin.Adoption{Files: []source.File{{Name: "permit.yaml", Text: []byte(text)}}}
	_, err := admin.For(act.Operator()).Adopt(act.t.Context(), adoption)
	act.check(err)
}

func TestBusinessRegistrationCasesCanBeExportedToExcelAndFoundByBusinessName(t *testing.T) {
	act := newStandardProvince(t, 1)
	files := []source.File{act.shippedFile("household-business"), act.shippedFile("alcohol-retail-licence")}
	_, err := admin.For(act.Operator()).Adopt(t.Context(), admin.Adoption{Files: files, Bindings: map[string][]string{"kinh_te": {"kt"}}})
	act.check(err)
	open := func(procedure string, input map[string]any) string {
		input["application"] = engine.OnPaper
		opened, err := act.in("xa-1").OpenCase(t.Context(), engine.Opening{Procedure: procedure, Command: engine.Command{Actor: "an", Input: input}})
		act.check(err)
		return opened.Number
	}
	business := open("household-business", map[string]any{"owner_name": "Mai Hoa", "business_name": "Hộ kinh doanh Sao Khuê", "capital": 5000000})
	shop := open("alcohol-retail-licence", map[string]any{"shop_name": "Quán Gió Chiều", "premises": engine.OnPaper, "supply_contract": engine.OnPaper})
	_, err = act.in("xa-1").Do(t.Context(), business, engine.Command{Event: "accept", Actor: "an"})
	act.check(err)

	const filter = "procedure=household-business&received_in=2026-11"
	act.expect(act.get("xa-1:an", "/cases?limit=1&"+filter), http.StatusOK, `href="/cases.xlsx?`+filter+`"`)
	rows := act.download("xa-1:an", filter)
	if len(rows) != 2 {
		t.Fatalf("the rows are %q, want the headings and one case", rows)
	}
	// Three working days from Monday 16 November end on Thursday.
	for _, part := range []string{business + "|16/11/2026|19/11/2026|", "|Mai Hoa|Mai Hoa|Hộ kinh doanh Sao Khuê|5,000,000"} {
		if !strings.Contains(rows[1], part) {
			t.Errorf("the row %q lacks %q", rows[1], part)
		}
	}
	if !strings.Contains(rows[0], "|Người nộp|Họ tên chủ hộ|Tên hộ kinh doanh|Vốn kinh doanh|") {
		t.Errorf("the headings are %q", rows[0])
	}

	for text, want := range map[string]string{"sao+khue": business, "ho+kinh+doanh+sao": business, "Quan+Gio": shop} {
		if got := act.get("xa-1:an", "/cases?q="+text).Header().Get("Location"); got != "/cases/"+want {
			t.Errorf("the search for %s leads to %q, want the case %s", text, got, want)
		}
	}
}

// unsubmitted is the text of the cells between the number and the applicant, for a permit that was filed on 16 November
// and has not been submitted.
const unsubmitted = "|16/11/2026||Kiểm tra, trình ký|"

func TestCaseListExportShowsPlaceholdersForErasedValuesAndThoseUserMayNotRead(t *testing.T) {
	act := newFixture(t)
	kept, erased := act.fileCase("Trần Thị Nở"), act.fileCase("Lê Văn Tám")
	_, err := act.in("xa-a").Do(t.Context(), kept, engine.Command{Event: "measure", Actor: "an", Input: map[string]any{"floors": 3}})
	act.check(err)
	act.transition(erased, "an", "ask") // its reason is no value of the form
	act.transition(erased, "an", "withdraw")
	erasure := map[string]any{engine.KeyField: "owner", engine.KeyReason: "Theo đề nghị"}
	_, err = act.in("xa-a").Do(t.Context(), erased, engine.Command{Event: engine.Erase, Actor: "an", Input: erasure})
	act.check(err)

	act.expectDownload("an", "procedure=permit",
		kept+unsubmitted+"Trần Thị Nở|Trần Thị Nở|3", erased+"|16/11/2026||Đã rút|(đã xóa)|(đã xóa)")

	// Chi's unit has held neither case, so the case page hides the personal values from her too.
	act.expectNone(act.get("chi", "/cases/"+kept), "Trần Thị Nở")
	act.expectDownload("chi", "procedure=permit",
		kept+unsubmitted+"(không được xem)|(không được xem)|3", erased+"|16/11/2026||Đã rút|(không được xem)|(không được xem)")
}

func TestCaseListExportKeepsFormulasAndLeadingZerosAsText(t *testing.T) {
	act := newFixture(t)
	const formula = `=HYPERLINK("http://example.org")`
	first, second := act.fileCase(formula), act.fileCase("001099000123")
	act.expectDownload("an", "procedure=permit",
		first+unsubmitted+formula+"|"+formula, second+unsubmitted+"001099000123|001099000123")
}

func TestCaseListExportExcludesCasesOfOtherWards(t *testing.T) {
	act := newProvince(t, 2)
	number := act.fileCase("Trần Thị Nở")
	act.expectDownload("xa-2:an", "procedure=permit")
	act.expectDownload("xa-2:an", "procedure=permit&q="+number)

	page, file := act.get("xa-2:an", "/cases?procedure=permit&district=xa-a"), act.get("xa-2:an", "/cases.xlsx?procedure=permit&district=xa-a")
	if file.Code != page.Code || file.Code == http.StatusOK {
		t.Errorf("another ward's download has the status %d and its list %d, want the same refusal", file.Code, page.Code)
	}
	act.expect(act.get("", "/cases.xlsx?procedure=permit"), http.StatusSeeOther)
}

func TestCaseListExportOmitsConfidentialCasesEvenForUsersWhoMayReadThem(t *testing.T) {
	act := newFixture(t)
	public := act.fileCase("Trần Thị Nở")
	act.adoptPermit("roles:", "confidential: true\nroles:", "data:\n", "data:\n  accused: {type: string, title: Người bị tố cáo}\n")
	confidential := act.fileCase("Lê Văn Tám")

	act.expect(act.get("an", "/cases?procedure=permit"), http.StatusOK, confidential)
	act.expectDownload("an", "procedure=permit", public+unsubmitted+"Trần Thị Nở|Trần Thị Nở")
}

func TestCaseListExportHasOneColumnPerFormFieldAcrossProcedureVersions(t *testing.T) {
	act := newFixture(t)
	older := act.fileCase("Trần Thị Nở")
	act.transition(older, "an", "submit")
	act.transition(older, "chi", "sign")
	act.adoptPermit("floors: {type: integer, title: Số tầng | Floors}", "area: {type: integer, title: Diện tích}", "[floors]", "[area]")
	act.fileCase("Lê Văn Tám")

	rows := act.download("an", "procedure=permit")
	if len(rows) != 3 || !strings.HasSuffix(rows[0], "|Người nộp|Chủ hộ|Diện tích|Số tầng") {
		t.Fatalf("the rows are %q", rows)
	}
	// An ended case keeps its due date: five working days from Monday 16 November.
	if want := older + "|16/11/2026|23/11/2026|Đã cấp|Trần Thị Nở|Trần Thị Nở"; rows[1] != want {
		t.Errorf("the ended case is %q, want %q", rows[1], want)
	}
}

func TestCaseListExportShowsValueOnlyUnderTitleOfItsOwnVersion(t *testing.T) {
	act := newFixture(t)
	measure := func(owner string, n int) string {
		number := act.fileCase(owner)
		cmd := engine.Command{Event: "measure", Actor: "an", Input: map[string]any{"floors": n}}
		_, err := act.in("xa-a").Do(t.Context(), number, cmd)
		act.check(err)
		return number
	}
	older := measure("Nở", 3)
	act.adoptPermit("Số tầng | Floors", "Số phòng | Rooms")
	newer := measure("Tám", 12)

	if rows := act.download("an", "procedure=permit"); !strings.HasSuffix(rows[0], "|Chủ hộ|Số phòng|Số tầng") {
		t.Errorf("the headings are %q", rows[0])
	}
	act.expectDownload("an", "procedure=permit", older+unsubmitted+"Nở|Nở||3", newer+unsubmitted+"Tám|Tám|12")
}

func TestCaseListExportIsRefusedWithoutProcedureFilter(t *testing.T) {
	act := newFixture(t)
	act.fileCase("Trần Thị Nở")
	act.expectNone(act.get("an", "/cases"), "/cases.xlsx")
	act.expect(act.get("an", "/cases.xlsx"), http.StatusBadRequest, "chọn một thủ tục")
}

func TestDownloadOfMoreThan5000CasesIsRefused(t *testing.T) {
	testenv.NeedFull(t)
	act := newFixture(t)
	for range 5000 {
		act.fileCase("Trần Thị Nở")
	}
	if rows := act.download("an", "procedure=permit&limit=10"); len(rows) != 1+5000 {
		t.Errorf("the download has %d rows, want the headings and 5000 cases", len(rows))
	}

	act.fileCase("Lê Văn Tám")
	act.expect(act.get("an", "/cases.xlsx?procedure=permit"), http.StatusBadRequest, "hãy thu hẹp danh sách")
}
