package decider

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// withFieldError marks a refusal as being about the one input that has the given key, so that a form can show the error
// next to that field. It replaces the refusal's Fields and returns the refusal. err must be a *casefile.Refusal.
func withFieldError(err error, key string, problem casefile.Problem) error {
	refusal := asRefusal(err)
	refusal.Fields = []casefile.FieldError{{Key: key, Problem: problem, Reason: refusal.Reason}}
	return refusal
}

// withProblem sets the kind of problem, such as Missing or NotAccepted, for every input that the refusal err lists, and
// returns the refusal. err must be a *casefile.Refusal with the code CodeNeeds.
func withProblem(err error, problem casefile.Problem) error {
	refusal := asRefusal(err)
	for i := range refusal.Fields {
		refusal.Fields[i].Problem = problem
	}
	return withArg(refusal, "problem", string(problem))
}

// problemOf classifies the refused input with the given key as Missing or Invalid. Callers can override the result with
// withProblem.
//
// Only three inputs can be Missing here: the command's Officer, Answer and Stated fields, when empty. For other inputs,
// a separate check reports missing values.
func (d *env) problemOf(key string) casefile.Problem {
	lacksOfficer := key == casefile.OfficerName && d.cmd.Officer == ""
	lacksAnswer := key == casefile.AnswerName && d.cmd.Answer == 0
	lacksTime := key == casefile.StatedName && d.cmd.Stated.IsZero()
	if lacksOfficer || lacksAnswer || lacksTime {
		return casefile.Missing
	}
	return casefile.Invalid
}

// joinRefusals combines the results of independent checks into one refusal that lists every bad input, so that the user
// can fix them all at once. Each input is listed once, with the first problem found. It returns nil if all results are
// nil.
//
// Only refusals about inputs can be combined. Any other refusal is returned alone if it comes first, and is otherwise
// dropped. An error that is not a refusal is returned as soon as it is found.
func joinRefusals(results ...error) error {
	var parts []*casefile.Refusal
	for _, result := range results {
		if result == nil {
			continue
		}

		refusal := asRefusal(result)
		isAboutInput := refusal != nil && len(refusal.Fields) > 0
		switch {
		case isAboutInput:
			parts = appendParts(parts, refusal)
		case refusal == nil || len(parts) == 0:
			return result
		}
	}

	switch len(parts) {
	case 0:
		return nil
	case 1: // keep its specific code and arguments, such as the units to choose from
		return parts[0]
	}
	joined := &casefile.Refusal{Code: casefile.CodeNeeds, Event: parts[0].Event, State: parts[0].State, Parts: parts}
	joined.SummariseParts()
	return joined
}

// appendParts adds a refusal to a list of refusals, unless the list already reports all of its faulty inputs. A
// combined refusal, as made by joinRefusals, is added one part at a time.
func appendParts(parts []*casefile.Refusal, refusal *casefile.Refusal) []*casefile.Refusal {
	if refusal.Parts != nil {
		for _, part := range refusal.Parts {
			parts = appendParts(parts, part)
		}
		return parts
	}

	isNew := func(bad casefile.FieldError) bool {
		return !slices.ContainsFunc(parts, func(part *casefile.Refusal) bool {
			return casefile.HasKey(part.Fields, bad.Key)
		})
	}
	if slices.ContainsFunc(refusal.Fields, isNew) {
		return append(parts, refusal)
	}
	return parts
}

// checkFieldErrors returns one refusal for all of d.cmd.FieldErrors, or nil if there are none. These are inputs that
// the caller found to be unusable before the decision, such as an upload that has expired.
func (d *env) checkFieldErrors() (refused error) {
	for _, fieldErr := range d.cmd.FieldErrors {
		title := d.titleOfKey(fieldErr.Key)
		if fieldErr.Problem == casefile.NotAccepted {
			refused = joinRefusals(refused, d.refuseUnwanted(textNotNeeded(title), fieldErr.Key))
		} else {
			invalid := d.refuse(casefile.CodeNeeds, textFieldError(title, fieldErr.Reason), fieldErr.Key)
			refused = joinRefusals(refused, withFieldError(invalid, fieldErr.Key, casefile.Invalid))
		}
	}
	return refused
}

// titleOfKey returns the display name of the command input with the given key, for use in a refusal. It handles
// built-in keys, such as "extend-" followed by a timer's name, as well as fields and documents. An unknown key is
// returned as it is.
func (d *env) titleOfKey(key string) i18n.Text {
	if timer, isAmount := strings.CutPrefix(key, casefile.ExtendPrefix); isAmount {
		return d.timerTitle(timer)
	}

	switch {
	case key == casefile.AmountName && (d.cmd.Event == journal.EventPay || d.cmd.Event == journal.EventRefund):
		return labelAmount
	case key == casefile.ItemsName:
		return labelLacks
	case key == casefile.RequestDue && journal.ManagesRequest(d.cmd.Event):
		return labelRequestDue
	case d.m.Timer(key) != nil && d.m.Field(key) == nil && d.m.Document(key) == nil:
		return i18n.Verbatim(key) // an input key never refers to the timer of the same name
	}
	return d.titleOf(key)
}
