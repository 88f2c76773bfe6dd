package decider

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
)

// blame says which input a refusal that refuse has returned is about, if its Names do not.
func blame(err error, key string, problem casefile.Problem) error {
	refusal := asRefusal(err)
	refusal.Fields = []casefile.FieldError{{Key: key, Problem: problem, Reason: refusal.Reason}}
	return refusal
}

// withProblem classifies the inputs that a refusal of CodeNeeds names.
func withProblem(err error, problem casefile.Problem) error {
	refusal := asRefusal(err)
	for i := range refusal.Fields {
		refusal.Fields[i].Problem = problem
	}
	return withArg(refusal, "problem", string(problem))
}

// problemOf classifies an input that has been refused. One check refuses both a wrong choice of an officer, an answer
// or a time and the lack of one.
func (d *env) problemOf(key string) casefile.Problem {
	lacksOfficer := key == casefile.OfficerName && d.cmd.Officer == ""
	lacksAnswer := key == casefile.AnswerName && d.cmd.Answer == 0
	lacksTime := key == casefile.StatedName && d.cmd.Stated.IsZero()
	if lacksOfficer || lacksAnswer || lacksTime {
		return casefile.Missing
	}
	return casefile.Invalid
}

// joinRefusals combines the results of independent checks, so that one refusal lists every bad input. It returns nil if
// all have passed. Each input is listed once, with the first problem that was found. A refusal that is about no input
// is returned alone if it is the first failure, and is otherwise left for the next attempt. An error that is no refusal
// means that a check could not be made, and is returned instead of the bad inputs.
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
	case 1: // it keeps its own code and arguments, such as the units to choose from
		return parts[0]
	}
	joined := &casefile.Refusal{Code: casefile.CodeNeeds, Event: parts[0].Event, State: parts[0].State, Parts: parts}
	joined.SummariseParts()
	return joined
}

// appendParts appends a refusal, or the parts of a joined one, unless the inputs in question are listed already.
func appendParts(parts []*casefile.Refusal, refusal *casefile.Refusal) []*casefile.Refusal {
	if refusal.Parts != nil {
		for _, part := range refusal.Parts {
			parts = appendParts(parts, part)
		}
		return parts
	}

	isNew := func(bad casefile.FieldError) bool {
		return !slices.ContainsFunc(parts, func(part *casefile.Refusal) bool { return casefile.HasKey(part.Fields, bad.Key) })
	}
	if slices.ContainsFunc(refusal.Fields, isNew) {
		return append(parts, refusal)
	}
	return parts
}

// checkFieldErrors refuses the inputs in which the caller has found a fault.
func (d *env) checkFieldErrors() (refused error) {
	for _, fieldErr := range d.cmd.FieldErrors {
		title := d.titleOfKey(fieldErr.Key)
		if fieldErr.Problem == casefile.NotAccepted {
			refused = joinRefusals(refused, d.refuseUnwanted(textNotNeeded(title), fieldErr.Key))
		} else {
			invalid := d.refuse(casefile.CodeNeeds, textFieldError(title, fieldErr.Reason), fieldErr.Key)
			refused = joinRefusals(refused, blame(invalid, fieldErr.Key, casefile.Invalid))
		}
	}
	return refused
}

// titleOfKey returns the title of any key of a command's input. A key that no procedure declares may be its own title.
func (d *env) titleOfKey(key string) i18n.Text {
	if timer, isAmount := strings.CutPrefix(key, casefile.ExtendPrefix); isAmount {
		return d.timerTitle(timer)
	}

	switch {
	case key == casefile.ItemsName:
		return labelLacks
	case key == casefile.RequestDue && journal.ManagesRequest(d.cmd.Event):
		return labelRequestDue
	case d.m.Timer(key) != nil && d.m.Field(key) == nil && d.m.Document(key) == nil:
		return i18n.Verbatim(key) // the key does not mean the timer of that name
	}
	return d.titleOf(key)
}
