package editor

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/source"
)

// A file can state its fee three times: in Vietnamese, in English and as a formula. Only the author knows whether an
// edit of one affects the others, so the editor asks, and publishes nothing until it has the answers. The form carries
// the open questions in the field "ask", and the button that answers one is called "answer".
const (
	askFormula = "formula" // whether the formula stays; the button "no_formula" removes it
	askAmounts = "amounts" // whether the two languages are right to name different amounts
)

// updateFeeQuestions applies the author's answer, if any, to the file in form, and lists the open questions there.
// before is the file's fee before the edits that form brought.
func updateFeeQuestions(form url.Values, before source.Fee) {
	if form.Has("no_formula") {
		form.Set("text", string(source.WithoutFeeFormula([]byte(form.Get("text")))))
	}

	fee := source.ReadFee([]byte(form.Get("text")))
	isChanged := !fee.Text.Equal(before.Text)
	var open []string
	ask := func(question string, isNew bool) {
		if (isNew || slices.Contains(form["ask"], question)) && form.Get("answer") != question {
			open = append(open, question)
		}
	}
	if fee.Formula != "" {
		ask(askFormula, isChanged)
	}
	if vi, en := amountsIn(fee.Text.VI), amountsIn(fee.Text.EN); vi != en {
		ask(askAmounts, vi != amountsIn(before.Text.VI) || en != amountsIn(before.Text.EN))
	}

	form["ask"] = open
	form.Del("answer")
	form.Del("no_formula")
}

// amount matches a number in the notation of either language, but not the 2 of "m2".
var amount = regexp.MustCompile(`\b\d[\d.,]*`)

// amountsIn returns the numbers in a text in a form that is the same for both languages. For example, "8.000 đồng, tối
// đa 40.000" and "at most 40,000; 8,000 each" both give "40000 8000".
func amountsIn(text string) string {
	numbers := amount.FindAllString(text, -1)
	for i := range numbers {
		numbers[i] = strings.NewReplacer(".", "", ",", "").Replace(numbers[i])
	}
	slices.Sort(numbers)
	return strings.Join(numbers, " ")
}
