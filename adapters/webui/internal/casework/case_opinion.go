package casework

import (
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// addOpinionForms sets page.Opinions to a form for each answer, if c asks for an opinion that the user can give. The
// forms follow the application's details. If the page has one of them open already, as after a refusal, that form is
// used, so that the user's input is kept.
func addOpinionForms(req *ui.Request, page *CasePage, c *view.CaseDetail) {
	for i := range c.Next {
		option := &c.Next[i]
		if !option.IsOpinion || !option.Possible {
			continue
		}

		form := page.Form
		if form != nil && form.Event == option.Event {
			page.Form = nil
		} else {
			form = &forms.TransitionForm{TransitionButton: forms.NewTransitionButton(&c.Case, option)}
			forms.AddFields(req, form, option, nil)
		}
		isFile := func(field forms.Field) int { return ui.Btoi(field.Input == "file") }
		slices.SortStableFunc(form.Fields, func(a, b forms.Field) int { return isFile(a) - isFile(b) })
		page.Opinions = append(page.Opinions, form)
		page.IsWorkFirst = true
		page.AnswersFor = ui.Deref(ui.Deref(c.Assignee).Office).Title
	}
}

// addApplicationValues adds the values of the application to the page of a request for an opinion, if the user is to
// answer it and may see the application's own page. Call it after addOpinionForms.
func addApplicationValues(req *ui.Request, page *CasePage, c *view.CaseDetail) error {
	if len(page.Opinions) == 0 || !c.IsParentVisible {
		return nil
	}
	application, err := req.Client.Case(req.Ctx(), *c.Parent)
	if err != nil {
		return err
	}

	for _, v := range application.Fields {
		v = v.WithoutColumns(func(cell view.Value) bool { return cell.IsPersonal })
		isShown := slices.ContainsFunc(page.Values, func(row valueRow) bool { return row.Title == v.Title })
		if !isShown && !v.IsPersonal && v.Value != "" {
			page.Values = append(page.Values, valueRow{Title: v.Title, Value: v.Value, Items: v.Items()})
		}
	}
	return nil
}

// conditionNotes returns what other offices wrote when they agreed, so that it is read before the case is decided.
func conditionNotes(req *ui.Request, c *view.CaseDetail) (notes []objectionNote) {
	for _, child := range slices.Concat(c.EarlierConditions, c.Children) {
		if child.ConditionStands {
			files := fileLinks(req, c, child.AnswerFiles)
			notes = append(notes, objectionNote{Title: child.Agreement, Words: child.Condition, Files: files})
		}
	}
	return notes
}
