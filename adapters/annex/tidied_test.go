package annex_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// decidingLines maps the line of each table's title to the line of its deciding step, by file. The values were written
// down without seeing the import's proposals. Do not change a value to suit the import.
var decidingLines = map[string]map[int]int{
	"bac-ninh-1490": {1: 13},
	"bac-ninh-1582": {1: 13, 17: 29, 33: 41, 45: 57, 61: 73, 77: 89},
	"cao-bang-1948": {1: 9, 13: 21, 25: 33, 37: 45, 49: 57, 61: 67, 72: 78, 83: 89, 94: 100},
	"cao-bang-2022": {
		1: 7, 12: 18, 21: 29, 34: 42, 47: 55, 60: 68, 73: 81, 86: 94, 99: 107, 112: 120, 125: 133,
		138: 146, 151: 159, 164: 171, 174: 180, 185: 191, 196: 201, 205: 218, 223: 238, 243: 247, 252: 257,
	},
	"cao-bang-2028": {
		23: 29, 55: 60, 84: 91, 95: 102, 106: 113, 117: 123, 128: 134, 139: 145, 150: 155, 159: 165, 169: 176,
	},
	"cao-bang-2031": {1: 9, 13: 19, 24: 30, 35: 41},
	"dong-nai-2776": {
		1: 6, 10: 15, 19: 24, 28: 33, 37: 42, 46: 51, 55: 60, 64: 69, 73: 78, 82: 87, 91: 96, 100: 105, 109: 114,
		118: 122, 126: 130,
	},
	"dong-nai-2811":  {1: 7, 10: 16},
	"ha-tinh-2904":   {1: 9, 12: 20},
	"ha-tinh-2916":   {1: 12, 15: 26},
	"ha-tinh-3005":   {1: 9, 13: 21},
	"lang-son-2487":  {1: 9, 13: 32, 36: 44, 48: 72, 76: 84, 88: 96, 100: 108, 112: 126},
	"nghe-an-3760":   {1: 7, 12: 18, 23: 29, 34: 40, 45: 51},
	"nghe-an-3854":   {1: 16, 22: 37},
	"nghe-an-3857":   {1: 7},
	"son-la-2929":    {1: 10, 14: 23, 27: 31, 47: 55, 59: 62},
	"son-la-2969":    {1: 9, 14: 22},
	"vinh-long-2682": {1: 6},
}

// tidiedTable holds the expected values for one table. They were obtained without the import.
type tidiedTable struct {
	Line  int
	Codes []string
	Steps []struct{ Role, Time string }
	Total *struct {
		N    float64
		Unit string
	}
	AddsUp *bool `json:"adds_up"`
	// Fits is false for a table that is no plain list of steps, such as one with a branch.
	Fits bool `json:"fits_a_list_of_steps"`
}

// tidiedAnnexes returns the files of real annexes whose tables were split and cleaned by hand.
func tidiedAnnexes(t testing.TB) []string {
	files, _ := filepath.Glob(testenv.Shared(t, "definitions") + "/*tables/*.csv") // the pattern is valid
	return files
}

func TestSampleAnnexCSVTablesImportAsProceduresDescribedInCompanionJSONFiles(t *testing.T) {
	files := tidiedAnnexes(t)
	if len(files) == 0 {
		t.Fatal("the real samples have no tidied tables")
	}

	for _, file := range files {
		content, err := os.ReadFile(file)
		must(t, err)
		report := read(t, content)

		var facts struct{ Procedures []tidiedTable }
		text, err := os.ReadFile(strings.TrimSuffix(file, "csv") + "json")
		must(t, err)
		must(t, json.Unmarshal(text, &facts))

		name := strings.TrimSuffix(filepath.Base(file), ".csv")
		equal(t, name+": tables", len(report.Procedures)+len(report.LeftOut), len(facts.Procedures))
		for _, want := range facts.Procedures {
			t.Run(fmt.Sprint(name, ":", want.Line), func(t *testing.T) {
				checkTidiedTable(t, report, want, decidingLines[name][want.Line])
			})
		}
	}
}

// checkTidiedTable compares one procedure of a report with its expected values. decidingLine is 0 if the deciding step
// is not known.
func checkTidiedTable(t *testing.T, report *annex.Report, want tidiedTable, decidingLine int) {
	i := slices.IndexFunc(report.Procedures, func(p annex.Procedure) bool { return p.Line == want.Line })
	if i < 0 {
		isNamed := slices.ContainsFunc(report.LeftOut, func(l annex.LeftOut) bool { return l.Line == want.Line })
		if want.Fits || !isNamed {
			t.Errorf("it is not imported; left out are %v", report.LeftOut)
		}
		return
	}
	p := report.Procedures[i]
	machine := compile(t, p)

	addsUp := want.AddsUp != nil && *want.AddsUp
	if !addsUp && !p.IsWithheld {
		t.Error("it is written, although its steps do not add up to a total")
	}
	if !want.Fits {
		return
	}

	var gotTimes, wantTimes []string
	for _, step := range p.Steps {
		if step.WaitsFor == "" {
			gotTimes = append(gotTimes, step.Time)
		}
	}
	for _, step := range want.Steps {
		wantTimes = append(wantTimes, step.Time)
	}
	equal(t, "the times of the rows", gotTimes, wantTimes)
	if want.Total != nil {
		equal(t, "the total", limit(t, totalOf(p)), limit(t, fmt.Sprintf("%v %ss", want.Total.N, want.Total.Unit)))
	}
	if len(want.Codes) > 0 {
		equal(t, "the code", machine.Code, strings.Join(want.Codes, ", "))
	}

	if decidingLine == 0 {
		t.Fatal("nobody has written down which of its rows decides")
	}
	proposed := p.Steps[slices.IndexFunc(p.Steps, func(s annex.Step) bool { return s.Decides })]
	isAsked := slices.ContainsFunc(report.Questions, func(d annex.Question) bool {
		return d.Code == annex.QuestionDecides && slices.Contains(d.Lines, proposed.Line)
	})
	if !isAsked {
		equal(t, "the line that decides without a doubt", proposed.Line, decidingLine)
	}
	checkNoEarlyResult(t, p, proposed.Line)
}
