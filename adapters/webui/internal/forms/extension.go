package forms

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/view"
)

// An officer extends a time limit by choosing from a list, which shows the due date that each amount leads to. She is
// not asked about the current step as well. Its amount follows hers in the same value, after stepSeparator.
const stepSeparator = " | "

// completeExtensionForm turns the fields in which option extends time limits into lists. The longest extension is
// selected, because the procedure grants that unless told otherwise.
func completeExtensionForm(req *ui.Request, form *TransitionForm, option *view.Option) {
	isStepSettled := false
	for _, asked := range option.Form {
		field := form.FieldFor(asked.Name)
		if field == nil || len(asked.Extensions) == 0 {
			continue
		}

		field.Title = req.Tr("%s: extend by", field.Title)
		field.Input = "list"
		field.Optional = false
		for _, extension := range asked.Extensions {
			if extension.Step != "" && !isStepSettled {
				extension.Value += stepSeparator + extension.Step
			}
			field.Choices = append(field.Choices, extension.Choice)
		}
		isStepSettled = isStepSettled || asked.Extensions[0].Step != ""
		if field.Given == nil {
			field.Given = []string{field.Choices[len(field.Choices)-1].Value}
		}
	}

	if isStepSettled {
		form.Fields = slices.DeleteFunc(form.Fields, func(f Field) bool { return f.Key == engine.ExtendKey(sla.StepTimer) })
	}
}

// readStepExtension moves the amount for the current step out of the value that carries it, into an input of its own.
func readStepExtension(input map[string]any) {
	for key, value := range input {
		text, _ := value.(string)
		if amount, step, ok := strings.Cut(text, stepSeparator); ok && strings.HasPrefix(key, casefile.ExtendPrefix) {
			input[key] = amount
			input[engine.ExtendKey(sla.StepTimer)] = step
			return
		}
	}
}
