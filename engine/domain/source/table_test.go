package source_test

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

func shortFiles(t testing.TB) [][]byte {
	everyKey, err := os.ReadFile("../../../procedures/testdata/short/every-key.yaml")
	if err != nil {
		t.Fatal(err)
	}
	shipped, _ := procedures.Load("alcohol-retail-licence")
	across, err := os.ReadFile("../../../procedures/testdata/short/across.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return [][]byte{everyKey, shipped, procedures.Skeleton("starter", i18n.VI), across}
}

func sortRole(who string) string {
	return map[string]string{"Trưởng phòng": "head", "Chủ tịch": "signer"}[who]
}

// Writing a table back to its file changes only the edited cells. All other rules, texts and comments stay as they
// were.
func TestTableEditorPreservesUneditedRulesTextsAndComments(t *testing.T) {
	for _, file := range shortFiles(t) {
		table := source.ReadTable(file, i18n.EN)
		if got := table.File(sortRole); !bytes.Equal(got, file) {
			t.Errorf("an untouched table gives\n%s", got)
		}
		table.Version = "7"
		got, want := table.File(sortRole), source.Read(file).Definition
		if want.Version = 7; !bytes.Equal(source.Format(source.Read(got).Definition), source.Format(want)) {
			t.Errorf("more than the version has changed:\n%s", got)
		}
		for line := range strings.Lines(string(file)) {
			if _, comment, _ := strings.Cut(line, "# "); !bytes.Contains(got, []byte(comment)) {
				t.Errorf("the comment %q is lost:\n%s", comment, got)
			}
		}
	}
}

func TestTableEditsProduceValidProcedureFile(t *testing.T) {
	files := shortFiles(t)
	for name, c := range map[string]struct {
		file       int
		edit       func(*source.Table)
		has, lacks string // parts of the file, separated by semicolons
	}{
		"a removed step":              {0, func(x *source.Table) { x.Steps[6] = source.TableStep{} }, "not_by: submit", "review;back_"},
		"the step that must not sign": {1, func(x *source.Table) { x.Steps = x.Steps[1:] }, "head@kinh_te:", "not_by;officer@kinh_te:"},
		"a shared limit follows its step": {0, func(x *source.Table) {
			x.Steps[1], x.Steps[2] = x.Steps[2], x.Steps[1]
			x.Steps[3].Within = "Như bước 3"
		},
			"within: as ask;within: as appraise", "bước 3"},
		"a free role takes the title": {2, func(x *source.Table) {
			x.Steps = append(x.Steps, source.TableStep{Who: "Trưởng phòng", Duty: "Xem"}, source.TableStep{Who: "Chủ tịch", Duty: "Duyệt"})
		}, "head: Trưởng phòng;chu_tich: Chủ tịch;duyet_1:;owner: signer", "signer: Chủ tịch"},
		"a hand-over with a limit": {1, func(x *source.Table) { x.Steps[3].Within = "2 giờ" }, "thu_phi_tra_giay_phep:", "collect:"},
		"a step after the hand-over": {
			1,
			func(x *source.Table) { x.Steps = append(x.Steps, source.TableStep{Who: "Văn thư", Duty: "Lưu"}) },
			"thu_phi_tra_giay_phep:;luu_1:",
			"collect:",
		},
		"a known role": {2, func(x *source.Table) { x.Steps[1].Who = " văn\u200b thư" }, "owner: clerk", "\nroles:"},
		"papers and fields": {2, func(x *source.Table) {
			x.Documents = append(x.Documents[:1], source.TableItem{Title: "Ảnh", IsOptional: true})
			x.Fields = append(x.Fields, source.TableItem{Title: "Diện tích (m²)", Type: "decimal"})
		}, `needs: [application, "anh_1?", applicant_name, dien_tich];type: decimal`, "draft:;[draft]"},
		"a paper joins the list": {1, func(x *source.Table) {
			x.Documents[1].IsOptional, x.Documents[2] = false, source.TableItem{Title: "Bản vẽ"}
		},
			`needs: [application, registration, supply_contract, shop_name, "applicant_name?", ban_ve];result_of`, "premises"},
		"a new office": {3, func(x *source.Table) { x.Steps[6].Office = "Kho bạc" }, "kho_bac: Kho bạc;at: kho_bac", "tax"},
		"a known office": {3, func(x *source.Table) { x.Steps[2].Office, x.Steps[8].Office = "", "xã có khu vực biển" },
			"confirm: {owner;Draft the decision, at: place", "xa_co"},
		"a wait": {3, func(x *source.Table) {
			x.Steps[5].WaitsFor, x.Steps[5].Who = "", "Văn thư"
			x.Steps[8].WaitsFor = "applicant"
		}, "posting: {within;Draft the decision, waits_for: applicant", "waits_for: date"},
		"an issued document":        {1, func(x *source.Table) { x.Steps[0].Issues = "supply_contract" }, "issues: supply_contract", "supply_contract?"},
		"a removed issued document": {3, func(x *source.Table) { x.Documents[1].Title = "" }, "agree:", "consent"},
		"a time in a class": {3, func(x *source.Table) {
			x.Steps[0].WithinIn["island"], x.Steps[1].WithinIn["island"], x.Classes[0].Total = "2 ngày", "", "18 ngày làm việc"
		}, "within_in: {island: 2 ngày};within_in: {island: 18 ngày làm việc}", "5 ngày"},
		"a class replaces another": {3, func(x *source.Table) {
			x.Classes = []source.TableClass{{Name: "island"}, {Title: "Miền núi", Total: "20 ngày làm việc"}}
		}, "classes: {mien_nui: Miền núi};within_in: {mien_nui: 20", "island:"},
		"a class with an endless name": {3, func(x *source.Table) {
			x.Classes = append(x.Classes, source.TableClass{Name: strings.Repeat("x", 2000), Title: "Miền núi"})
		}, "mien_nui: Miền núi", "xxx"},
		"the top": {2, func(x *source.Table) {
			x.Fee, x.Codes, x.Unverified, x.Online = "50000", []string{"1.000001", ""}, nil, true
		},
			`fee: 50000;code: ["1.000001"];online: true`, "unverified:"},
	} {
		table := source.ReadTable(files[c.file], i18n.VI)
		c.edit(table)
		got := string(table.File(sortRole))
		contains := func(part string) bool { return strings.Contains(got, part) }
		m, _, diags := source.Procedure("", []byte(got), procedures.Load)
		if m == nil || slices.ContainsFunc(strings.Split(c.lacks, ";"), contains) ||
			slices.ContainsFunc(strings.Split(c.has, ";"), func(part string) bool { return !contains(part) }) {
			t.Errorf("%s: the edited file has faults %v:\n%s\nwant it to compile, with all of %q and none of %q", name, diags, got, c.has, c.lacks)
		}
	}
}

func TestTableEditorSavesWhichStepDecidesCase(t *testing.T) {
	const named = "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [Luật]}\nfollows: one-stop-3\nwithin: 3 ngày\nsteps:\n" +
		"  a: {owner: officer, duty: Xét}\n  b: {owner: signer, duty: Trình, decides: true}\n  c: {owner: officer@tinh, written: UBND tỉnh, duty: Duyệt}\n"
	twice := strings.Replace(named, "Xét", "Xét, decides: true", 1)
	choose := func(x *source.Table) {
		for i := range x.Steps {
			x.Steps[i].Decides = i == 2
		}
	}
	swap := func(x *source.Table) { x.Steps[0], x.Steps[1] = x.Steps[1], x.Steps[0] }
	remove := func(x *source.Table) { x.Steps = slices.Delete(x.Steps, 1, 2) }
	chooseEmpty := func(x *source.Table) {
		x.Steps[1].Decides = false
		x.Steps = append(x.Steps, source.TableStep{Decides: true})
	}
	for name, c := range map[string]struct {
		file string
		edit func(*source.Table)
		want string // who decides, and the number of errors
	}{
		"another choice":               {named, choose, "UBND tỉnh 0"},
		"a choice moves with its step": {named, swap, "Lãnh đạo 0"},
		"a removed choice":             {named, remove, " 1"},
		"an empty row cannot decide":   {named, chooseEmpty, "Lãnh đạo 0"},
		"a mistake stays":              {twice, swap, " 1"},
		"until somebody chooses":       {twice, choose, "UBND tỉnh 0"},
	} {
		table := source.ReadTable([]byte(c.file), i18n.VI)
		c.edit(table)
		file := table.File(sortRole)
		_, _, diags := source.Procedure("", file, nil)
		got := fmt.Sprintf("%s %d", source.ReadTable(file, i18n.VI).Decider, diags.ErrorCount())
		if got != c.want {
			t.Errorf("%s: got %q, want %q\n%s", name, got, c.want, file)
		}
	}
}

func TestTableSumAddsStepTimesAndComparesWithTotal(t *testing.T) {
	for _, c := range []struct {
		total, steps, sum string
		order             int
	}{
		{"3 ngày làm việc", "0,5 ngày;04 giờ;2 ngày;Không tính thời gian;như bước 1;", "3 ngày làm việc", 0},
		{"3 ngày", "1,5 ngày;1/4 ngày", "1,75 ngày", -1},
		{"16 giờ làm việc", "2 working days;30 phút", "16,5 giờ làm việc", 1},
		{"3 ngày", "1.5 days;1 day;4 hours", "3 ngày", 0},
		{"3 ngày", "3 ngày;4 hours cut-off 15:00", "3 ngày", 0}, // hours have no cut-off, so that cell is no limit
		{"3 tháng", "90 ngày", "", 0},
		{"3 ngày", "trong ngày;2 ngày", "", 0},
	} {
		table := source.Table{Total: c.total}
		for within := range strings.SplitSeq(c.steps, ";") {
			table.Steps = append(table.Steps, source.TableStep{Within: within})
		}
		if sum, order, ok := table.Sum(); sum.VI != c.sum || order != c.order || ok != (c.sum != "") {
			t.Errorf("%s of %s: %v, %d, %v", c.steps, c.total, sum, order, ok)
		}
	}
}

// FuzzTable checks that any text typed into a table gives a file that can be read as a table again. Plain text must
// come back unchanged.
func FuzzTable(f *testing.F) {
	for i, file := range shortFiles(f) {
		f.Add(file, []string{`a: "b" #c`, "no", "{[1, 2", "at: x"}[i])
	}
	f.Fuzz(func(t *testing.T, file []byte, typed string) {
		table := source.ReadTable(file, i18n.VI)
		if table == nil || len(file)+len(typed) > 8000 {
			return
		}
		table.Title, table.Total, table.Basis = typed, typed, []string{typed}
		table.Steps = append(table.Steps, source.TableStep{Office: typed, Who: typed, Within: typed, Duty: "a"})
		table.Classes = append(table.Classes, source.TableClass{Name: typed, Title: typed, Total: typed})
		table.Documents = append(table.Documents, source.TableItem{Title: typed, IsOptional: true})
		written := table.File(sortRole)
		again := source.ReadTable(written, i18n.VI)
		isPlain := strings.Trim(typed, "abcdefghijklmnopqrstuvwxyz0123456789:\"#{[,' ") == "" && strings.Join(strings.Fields(typed), " ") == typed
		if again == nil || isPlain && again.Steps[len(again.Steps)-1].Within != typed && !strings.HasPrefix(typed, "as ") {
			t.Fatalf("%q gives\n%s", typed, written)
		}
	})
}

func TestAmendKeepsPublishedSettingsThatDraftOmits(t *testing.T) {
	const draft = "language: 1\nprocedure: new\nversion: 1\ntitle: Mới\nlegal: {basis: [Luật]}\n" +
		"follows: one-stop-3\nwithin: 3 ngày\n" +
		"steps: {a: {owner: officer, duty: Xét}, b: {owner: signer, duty: Ký, decides: true}}\n"
	const longForm = "language: 1\nprocedure: long\nversion: 4\nconfidential: true\n" +
		"documents: {a: A, b: B}\nopen: {to: a, needs: [a]}\n"
	const nextVersion = 7

	// Documents are given by name. The template adds "draft" and "signed".
	type settings struct {
		name, documents, fee string
		version              int
		isConfidential       bool
	}
	for want, published := range map[settings][]byte{
		{
			name: "every-key", version: nextVersion, documents: "application proposal draft signed",
			fee: "1.200.000 đồng",
		}: shortFiles(t)[0],
		{name: "long", version: nextVersion, documents: "a draft signed", isConfidential: true}: []byte(longForm),
	} {
		_, d, diags := source.Procedure("", source.Amend(published, nil, []byte(draft), nextVersion).File, nil)
		var documents []string
		for _, document := range d.Documents {
			documents = append(documents, document.Name)
		}

		got := settings{d.Name, strings.Join(documents, " "), d.Fee.VI, d.Version, d.Confidential}
		if got != want || diags.ErrorCount() > 0 {
			t.Errorf("got %+v, want %+v: %v", got, want, diags)
		}
	}
}

func TestAmendKeepsPublishedLegalBasisIfDraftHasNone(t *testing.T) {
	const draft = "language: 1\nprocedure: new\nversion: 1\ntitle: Mới\nfollows: one-stop-3\nwithin: 3 ngày\nsteps: {a: {owner: signer, duty: Ký, decides: true}}\n"
	amended := source.Amend([]byte(draft+"legal: {basis: [Luật]}\n"), nil, []byte(draft), 2).File
	if table := source.ReadTable(amended, i18n.VI); table == nil || fmt.Sprint(table.Basis) != "[Luật]" {
		t.Errorf("the basis is lost in\n%s", amended)
	}
}

func TestTableShowsLimitsInReadersLanguageAndKeepsTheirWording(t *testing.T) {
	const file = `follows: one-stop-3
within: 05 ngày làm việc
steps:
  check: {owner: officer, within: "1,5 ngày", duty: Check}
  post: {owner: officer, within: 15 ngày, waits_for: date, duty: Post}
  survey: {owner: officer, within: 2 days, duty: Survey}
  sign: {owner: signer, within: 1 working hour, duty: Sign}
`
	for lang, want := range map[i18n.Lang]string{
		i18n.EN: "5 working days; 1.5 working days; 15 days; 2 days; 1 working hour",
		i18n.VI: "05 ngày làm việc; 1,5 ngày; 15 ngày; 2 days; 1 giờ làm việc", // "2 ngày" would be working days
	} {
		table := source.ReadTable([]byte(file), lang)
		got := table.Total
		for _, step := range table.Steps {
			got += "; " + step.Within
		}
		if got != want {
			t.Errorf("the limits in %s are %q, want %q", lang, got, want)
		}

		table.Title = "Edited"
		for _, kept := range []string{"05 ngày làm việc", "1,5 ngày", "15 ngày", "1 working hour"} {
			if edited := string(table.File(nil)); !strings.Contains(edited, kept) {
				t.Errorf("an edit in %s lost %q:\n%s", lang, kept, edited)
			}
		}
	}
}
