package annex_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

// originalCase holds the expected values for one variant (a "case") of a procedure in the real annex. They were found
// by reading the annex, not by the import. All integers are line numbers.
type originalCase struct {
	No          string
	Line        int
	Total       string
	RemoteTotal string `json:"remote_total"`
	Phases      []int
	Steps       []int
	Waits       []originalWait
	Decides     int
	TaxOffice   []int `json:"tax_office"`
	LandOffice  []int `json:"land_office"`
}

// originalWait is a wait that follows the step at the line After.
type originalWait struct {
	After  int
	For    string
	Within string
}

// readOriginal imports a real annex in Word format, with a province's 26 land procedures for communes. It returns the
// report and the expected values.
func readOriginal(t *testing.T) (*annex.Report, []originalCase) {
	name := testenv.Shared(t, "definitions/annexes") + "/quang-ninh-295-communes"
	content, err := os.ReadFile(name + ".docx")
	must(t, err)
	report, err := annex.Read(t.Context(), content, annex.Options{Lang: i18n.EN})
	must(t, err)

	var facts struct{ Cases []originalCase }
	text, err := os.ReadFile(name + ".json")
	must(t, err)
	must(t, json.Unmarshal(text, &facts))
	if len(report.Procedures) != len(facts.Cases) {
		t.Fatalf("want %d procedures:\n%s", len(facts.Cases), report.Text(i18n.EN))
	}
	return report, facts.Cases
}

// answerOriginal gives the five answers that the original annex needs, in the worksheet of its report.
func answerOriginal(report *annex.Report) {
	type place struct {
		kind annex.Kind
		line int
	}
	answers := map[place]annex.Row{
		{annex.KindColumns, 5}: {IsChecked: true},
		{annex.KindActor, 10}:  {At: "commune", Owner: "officer@kinh_te", IsChecked: true},
		{annex.KindActor, 11}:  {At: "commune", Owner: "head@kinh_te", IsChecked: true},
		{annex.KindTitle, 264}: {IsChecked: true},
		{annex.KindStep, 409}:  {At: "van_phong_dang_ky", Owner: "officer"},
	}

	for i := range report.Worksheet.Rows {
		row := &report.Worksheet.Rows[i]
		if answer, found := answers[place{row.Kind, row.Line}]; found {
			row.At = answer.At
			row.Owner = answer.Owner
			row.IsChecked = answer.IsChecked
		}
	}
}

// The tests of the engine, the editor and the whole program import questions.csv in place of a real annex. The file
// raises every kind of question except [annex.QuestionAmends], which needs a catalogue.
func TestImportOfQuestionsCSVRaisesEveryQuestionKindExceptAmends(t *testing.T) {
	content, err := os.ReadFile("testdata/questions.csv")
	must(t, err)
	report := read(t, content)

	const want = "actor [6]; column [4 13 22]; decides [27]; row [16]; sum [20]; time [15]; wait [24]"
	equal(t, "the questions", questions(report), want)
	equal(t, "procedures withheld", report.Withheld(), 3)
	equal(t, "parts left out", len(report.LeftOut), 0)
}

func TestSampleAnnexImportRaisesFiveQuestionsAboutActorsTimeColumnAndTotalTime(t *testing.T) {
	report, _ := readOriginal(t)

	// The questions concern the division, its head, a step without an actor, the second column of times, and case 11.
	// In remote areas the steps of case 11 add up to 20 days, although its total is 15.
	equal(t, "the questions", questions(report), "actor [10]; actor [11]; actor [409]; column [5]; sum [264]")
	equal(t, "procedures withheld", report.Withheld(), 26)
	equal(t, "parts left out", len(report.LeftOut), 0)
	equal(t, "the decision", report.Decision, "295/QĐ-VP.UBND.KSTT ngày 10/07/2026")
}

func TestSampleAnnexImportsAsExpectedProcedures(t *testing.T) {
	guessed, cases := readOriginal(t)
	answerOriginal(guessed)
	answered := readAgain(t, guessed)
	equal(t, "the questions after the answers", questions(answered), "")
	equal(t, "procedures written", len(answered.Procedures)-answered.Withheld(), 26)

	sameLimit := cmp.FilterPath(func(path cmp.Path) bool {
		return slices.Contains([]string{".Total", ".RemoteTotal", ".Within"}, path.Last().String())
	}, cmp.Transformer("limit", func(text string) calendar.Limit { return limit(t, text) }))

	for i, want := range cases {
		t.Run(want.No, func(t *testing.T) {
			got := factsOf(answered, answered.Procedures[i])
			got.No = want.No
			if diff := cmp.Diff(want, got, sameLimit, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			equal(t, "the level", answered.Procedures[i].Level, "commune")
			checkNoEarlyResult(t, answered.Procedures[i], want.Decides)

			// Even without answers the import guessed correctly, except for the office of the step without an actor.
			before := factsOf(guessed, guessed.Procedures[i])
			before.No = want.No
			before.LandOffice = got.LandOffice
			equal(t, "the guess", before, got)
		})
	}
}

// factsOf converts an imported procedure to an originalCase, for comparison with the expected values.
func factsOf(report *annex.Report, p annex.Procedure) originalCase {
	facts := originalCase{Line: p.Line, Total: totalOf(p), RemoteTotal: p.TotalIn["remote"]}
	for _, index := range p.Rows {
		row := report.Worksheet.Rows[index]
		if row.Kind == annex.KindPhase && strings.Contains(strings.Join(row.Cells, " "), "Giai đoạn") {
			facts.Phases = append(facts.Phases, row.Line)
		}
	}

	for _, step := range p.Steps {
		if step.WaitsFor != "" {
			after := facts.Steps[len(facts.Steps)-1]
			facts.Waits = append(facts.Waits, originalWait{after, step.WaitsFor, step.Within})
			continue
		}

		facts.Steps = append(facts.Steps, step.Line)
		if step.Decides {
			facts.Decides = step.Line
		}
		if step.At == "thue" {
			facts.TaxOffice = append(facts.TaxOffice, step.Line)
		} else if step.At != "" {
			facts.LandOffice = append(facts.LandOffice, step.Line)
		}
	}
	return facts
}

// Each case is damaged in an annex of its own, because importing all 26 for every step would take minutes.
func TestSampleProcedureWithMissingOrDuplicatedStepRowIsNotImported(t *testing.T) {
	report, _ := readOriginal(t)
	const beginning = "THỦ TỤC CẤP XÃ\nSTT\tTT\tCông việc\tBộ phận xử lý\tThời gian\n"

	var previous []string
	tried := map[string]bool{}
	for _, p := range report.Procedures {
		lines, timed := printWithoutQuestions(report, p)
		body := strings.Join(lines[1:], "")
		if tried[body] { // several cases differ only in their titles
			continue
		}
		tried[body] = true
		if intact := read(t, beginning+lines[0]+body); !writesStepAfter(intact, 0) {
			t.Fatalf("the case at line %d is not written even without damage:\n%s", p.Line, intact.Text(i18n.EN))
		}

		for _, i := range timed {
			// Without its first step, a case could pass for the rest of the case before it.
			var above []string
			if i == timed[0] {
				above = previous
			}
			for damage, damaged := range map[string][]string{
				"lost":     slices.Concat(above, lines[:i], lines[i+1:]),
				"repeated": slices.Concat(above, lines[:i+1], lines[i:]),
			} {
				titleLine := strings.Count(beginning, "\n") + len(above) + 1
				if writesStepAfter(read(t, beginning+strings.Join(damaged, "")), titleLine) {
					t.Errorf("the case at line %d is written although this step is %s: %s", p.Line, damage, lines[i])
				}
			}
		}
		previous = lines
	}
}

// printWithoutQuestions returns the rows of one procedure of the real annex as tab-separated lines, edited so that they
// raise none of the five questions. It also returns the indexes of the steps that have a time limit.
func printWithoutQuestions(report *annex.Report, p annex.Procedure) (lines []string, timed []int) {
	unknownDivision := regexp.MustCompile("(?i)cơ quan chuyên môn về nông nghiệp và môi trường")
	for _, index := range p.Rows {
		row := report.Worksheet.Rows[index]
		if row.Key == "" { // a wait that the import inserted
			continue
		}

		reading := report.Readings[index]
		actor := unknownDivision.ReplaceAllString(reading.Actor, "Phòng Kinh tế")
		hasLimit := slices.ContainsFunc(p.Steps, func(s annex.Step) bool { return s.Row == index && s.Within != "" })
		if row.Kind == annex.KindStep && hasLimit {
			timed = append(timed, len(lines))
		}
		label := ""
		if row.Kind == annex.KindStep || row.Kind == annex.KindTitle {
			label = strings.TrimSpace(row.Cells[1] + " " + stepLabel(row))
		}
		if row.Line == 409 { // the step without a label and an actor
			label = "Bước 9"
			actor = "Văn phòng Đăng ký đất đai"
		}
		lines = append(lines, strings.Join([]string{"", label, reading.Duty, actor, reading.Time}, "\t")+"\n")
	}
	return lines, timed
}

// stepLabel returns the cell of a row that says "Bước 3", or "".
func stepLabel(row annex.Row) string {
	for _, cell := range row.Cells {
		if strings.HasPrefix(cell, "Bước ") {
			return cell
		}
	}
	return ""
}

// writesStepAfter reports whether a procedure that is not withheld has a step below a line.
func writesStepAfter(report *annex.Report, line int) bool {
	return slices.ContainsFunc(report.Procedures, func(p annex.Procedure) bool {
		return !p.IsWithheld && p.Steps[len(p.Steps)-1].Line > line
	})
}
