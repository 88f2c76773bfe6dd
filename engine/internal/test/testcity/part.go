//i18n:keep sample

package testcity

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/procedures"
)

// PartTexts returns the YAML texts of three procedures, keyed by name, for tests of parallel and nested child cases:
//
//   - "permit": the transition "consult" opens two "opinion" child cases, and "again" then returns to the state
//     "check".
//   - "opinion": "request" gives the applicant ten days to supply documents, "finish" waits for the applicant to
//     collect the result, and "refer" opens a "study" child case.
//   - "study": the same as "opinion", but without "refer".
func PartTexts() map[string]string {
	study := strings.NewReplacer(
		"documents: {", "documents: {plan: Bản vẽ | Plan, ",
		"      agree:", `      request: {title: Yêu cầu | Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      finish: {title: Xong | Finish, to: collect}
      agree:`,
		"  agreed:", `  lacking:
    owner: expert
    duty: Chờ bổ sung | Await the papers
    waits_for: applicant
    within: 10 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, expert], needs: ["plan?"], issues: receipt, to: asked}
  collect:
    owner: expert
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 5 days
    transitions:
      give: {title: Trả | Give, to: agreed}
  agreed:`,
	).Replace(ProcedureTexts["opinion"])
	opinion := strings.NewReplacer(
		"      agree:", "      refer: {title: Hỏi tiếp | Refer, to: referred}\n      agree:",
		"  agreed:", `  referred:
    owner: expert
    duty: Chờ kết quả | Await the study
    waits_for: child
    within: 20 days
    opens:
      study: {procedure: study, at: expert, with: {question: question, about: about}}
    transitions:
      studied: {title: Đã có kết quả | Studied, after: all children, to: asked}
  agreed:`,
	).Replace(study)
	// Do not pause the permit's timer while it waits for the opinions. The applicant's due date then stays fixed, and
	// tests can check that a child's request for documents does not move it.
	permit := strings.NewReplacer(
		"    transitions:\n      answered:", `      second: {procedure: opinion, at: police, with: {question: form, about: name}}
    transitions:
      again: {title: Làm lại | Start again, to: check}
      answered:`,
		"paused_in: [ask, lacking]", "paused_in: [lacking]",
	).Replace(WithSupplement.Replace(ProcedureTexts["permit"]))

	return map[string]string{
		"permit":  permit,
		"opinion": opinion,
		"study":   Replaced(study, "procedure: opinion", "procedure: study"),
	}
}

// PoliceWithStudies is a variant of the test district [Police] that also runs the procedure "study" of [PartTexts].
var PoliceWithStudies = Police + "  study: {version: 1}\n"

// CityOfParts returns a test fixture for nested child cases, with the districts [WardWithMail] and [PoliceWithStudies].
// The store in config must be empty. The texts parameter supplies the procedures, and is normally the result of
// [PartTexts] or an edited copy.
func CityOfParts(t testing.TB, config engine.Config, texts map[string]string) *City {
	t.Helper()
	config.Calendars = procedures.Calendar
	config.Procedures = func(name string) ([]byte, error) {
		if text, ok := texts[name]; ok {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	}

	c := OpenCity(t, config)
	c.Load(WardWithMail)
	c.Load(PoliceWithStudies)
	return c
}

// AtPolice returns a copy of c whose client works in the district "police".
func (c *City) AtPolice() *City {
	police := *c
	police.Client = c.InDistrict("police")
	return &police
}
