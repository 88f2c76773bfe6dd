package enginetest

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// Difference is a line of a scenario whose results are not the ones that are written below it.
type Difference struct {
	Line     int      `json:"line"`     // counted from 1
	Text     string   `json:"text"`     // the line itself
	Expected []string `json:"expected"` // results that are written, but did not occur
	Actual   []string `json:"actual"`   // results that occurred, but are not written
	// Hints explain a differing refusal, for example by naming the inputs or events that the command could use.
	Hints []string `json:"hints,omitempty"`
}

// Check runs the scenario in text, and compares its results with the written ones. The scenario's other files are read
// from the folder of file. Check ignores what may change between releases: it compares refusals by code, findings by
// indicator, and journal entries only below a line where some are written.
//
// The result updated is text with the differences corrected. If a refusal differs, Check stops there, and updated is
// nil, so that a mistyped command cannot become a passing test.
//
// If a line cannot be run, Check returns an error together with the differences that came before the line.
func Check(
	ctx context.Context, file string, text []byte, config Config,
) (diffs []Difference, updated []byte, err error) {
	script, err := parseScript(file, text)
	if err != nil {
		return nil, nil, err
	}
	r, err := newRunner(ctx, script, config)
	if err != nil {
		return nil, nil, err
	}

	for _, l := range script.steps {
		actual, err := r.play(ctx, l)
		if err != nil {
			return diffs, nil, script.errorAt(l, err)
		}
		actual = l.relevant(actual)

		diff := Difference{
			Line:     l.number,
			Text:     strings.TrimSpace(l.text),
			Expected: l.subtract(l.results, actual),
			Actual:   l.subtract(actual, l.results),
		}
		differing := slices.Concat(diff.Expected, diff.Actual)
		if slices.ContainsFunc(differing, l.isRefusal) {
			diff.Hints, err = r.hints(ctx, l)
			return append(diffs, diff), nil, err
		}
		if len(differing) > 0 {
			diffs = append(diffs, diff)
			l.results = actual
		}
	}
	return diffs, script.format(), r.audit(ctx)
}

var (
	// detailResult matches the results that a scenario may leave out: journal entries, and a district file's warnings.
	detailResult = regexp.MustCompile(`^(@\S+\s+)?\d+\s+\d+[/-]|^answered before:|^warning(:|$)`)
	// explanation matches a result that ends with a message, and captures the part before the message.
	explanation = regexp.MustCompile(`^(refused \S+|not done|warning|lacks \S+):.*`)
	isoDate     = regexp.MustCompile(`\b(\d{4})-(\d\d)-(\d\d)[T ]`)
)

// relevant returns the results that must be compared with those written below l.
func (l *line) relevant(results []string) []string {
	if slices.ContainsFunc(l.results, detailResult.MatchString) {
		return results
	}
	return slices.DeleteFunc(results, detailResult.MatchString)
}

// isRefusal reports whether result refuses l. Below a command, everything but a detail counts, even a misspelt refusal.
func (l *line) isRefusal(result string) bool {
	return !l.isQuery() && !detailResult.MatchString(result)
}

// essence returns the part of a result of l that is compared.
func (l *line) essence(result string) string {
	result = strings.Join(strings.Fields(i18n.Normalise(result)), " ")
	if l.isQuery() && l.verb == "findings" && !detailResult.MatchString(result) {
		indicator, _, _ := strings.Cut(result, " ")
		return indicator
	}
	return isoDate.ReplaceAllString(explanation.ReplaceAllString(result, "$1"), "$3/$2/$1 ")
}

// subtract returns the results that have no counterpart in others.
func (l *line) subtract(results, others []string) []string {
	unmatched := map[string]int{}
	for _, other := range others {
		unmatched[l.essence(other)]++
	}

	rest := []string{}
	for _, result := range results {
		if essence := l.essence(result); unmatched[essence] > 0 {
			unmatched[essence]--
		} else {
			rest = append(rest, result)
		}
	}
	return rest
}

// hints lists the words that the command on l could use, if the command was refused. They are needed because the
// engine's messages name things by their titles, whereas a scenario needs their keys.
func (r *runner) hints(ctx context.Context, l *line) (hints []string, err error) {
	if r.refusal == nil {
		return []string{i18n.T("the command was accepted").In(r.config.Language)}, nil
	}
	add := func(heading i18n.Text, words []string) {
		if len(words) > 0 {
			hints = append(hints, heading.In(r.config.Language)+": "+strings.Join(words, ", "))
		}
	}

	if refused, ok := errors.AsType[*errs.RefusedError](r.refusal); ok && len(refused.Fields) > 0 {
		add(i18n.T("check these inputs"), faultyInputs(refused))
		return hints, nil
	}
	if refusal, ok := errors.AsType[*casefile.Refusal](r.refusal); ok && l.verb != "open" {
		add(i18n.T("events possible now"), refusal.Allowed)
	}

	district, err := r.client.InDistrict(r.district).District(ctx)
	if err != nil {
		return nil, err
	}
	officers := map[string][]string{}
	for _, unit := range district.Units {
		maps.Copy(officers, unit.Officers)
	}
	add(i18n.T("officers of the district"), slices.Sorted(maps.Keys(officers)))
	return hints, nil
}

// faultyInputs returns the inputs that caused a refusal, as a scenario writes them.
func faultyInputs(refused *errs.RefusedError) (words []string) {
	machine := refused.Detail.Machine
	for _, bad := range refused.Fields {
		if machine != nil && machine.Document(bad.Field) != nil {
			words = append(words, "doc:"+bad.Field)
		} else {
			words = append(words, bad.Field+"=…")
		}
	}
	return words
}
