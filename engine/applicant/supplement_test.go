package applicant_test

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// askedForPlanAgain returns an applicant whose plan has the pages "1", "2" and so on, and who is asked for it again.
func askedForPlanAgain(t *testing.T, pages int) *visitor {
	w := newWorld(t)
	var plan []string
	for i := range pages {
		plan = append(plan, w.pdf(fmt.Sprint(i+1)))
	}
	answers := input{"form": engine.OnPaper, "name": "Ann", "plan": plan}
	opening := engine.Opening{Procedure: "licence", Command: engine.Command{Actor: "alice", Input: answers}}
	opened, err := w.city.Operator().InDistrict("town").OpenCase(t.Context(), opening)
	w.ok(err)

	v := w.holder(opened.Number)
	v.accept()
	v.office("request", input{"reason": "Page 2 is blurred", "lacks": "plan"})
	return v
}

// pagesOfPlan returns the content of each file that the examiner sees in the plan.
func (v *visitor) pagesOfPlan() (pages []string) {
	v.Helper()
	detail, err := v.city.Operator().Case(v.Context(), v.number)
	v.ok(err)
	for _, document := range detail.Documents {
		if document.Name != "plan" {
			continue
		}
		for i := range document.Files {
			file, err := v.city.Operator().Attachment(v.Context(), v.number, fmt.Sprint("plan.", i+1))
			v.ok(err)
			content, err := io.ReadAll(file)
			v.ok(err)
			v.ok(file.Close())
			pages = append(pages, strings.TrimPrefix(string(content), "%PDF-1.7 "))
		}
	}
	return pages
}

func TestSupplementAddsFilesAndCorrectionReplacesThem(t *testing.T) {
	v := askedForPlanAgain(t, 3)
	v.want("the form", v.helpOfField("town", "alice", "supplied", "plan"), "New files are added to those sent earlier.")
	action, page := v.action("supplied"), input{"plan": v.scan(v.client)}
	v.do(action, page)
	v.do(action, page)
	v.want("after a supplement and its retry", v.pagesOfPlan(), "[scan 1 1 2 3]")

	v.office("request", input{"reason": "Page 4 is missing", "lacks": "plan"})
	v.office(engine.Correct, input{"plan": v.pdf("whole"), "reason": marker})
	v.want("after a correction", v.pagesOfPlan(), "[whole]")
	v.office("supplied", input{"plan": []string{v.pdf("whole"), v.pdf("4")}})
	v.want("with a file that came twice", v.pagesOfPlan(), "[whole 4]")
}

func TestSupplementingErasedDocumentKeepsOnlyNewlySuppliedFile(t *testing.T) {
	v := askedForPlanAgain(t, 3)
	v.office(engine.Erase, input{"field": "plan", "reason": marker})
	v.office("supplied", input{"plan": v.pdf("new")})
	v.want("the pages", v.pagesOfPlan(), "[new]")
}

func TestDocumentAtMaxFilesRejectsUploadButAcceptsPaperSupplement(t *testing.T) {
	v := askedForPlanAgain(t, record.MaxFiles)
	_, err := v.try(v.action("supplied"), input{"plan": v.scan(v.client)})
	v.want("one file too many", badFields(err), "[plan:invalid]")

	v.office("supplied", input{"plan": engine.OnPaper})
	v.want("the files", len(v.pagesOfPlan()), record.MaxFiles)
	for _, entry := range v.city.Entries("town", v.city.CaseOf("town", v.number).ID) {
		v.want("documents that count as unchanged", entry.Unchanged, "[]")
	}
}
