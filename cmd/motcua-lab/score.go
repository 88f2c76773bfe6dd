package main

import (
	"slices"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

// caseFinding is a finding together with its district and case. Case is "" if the finding is about a pattern across
// many cases of one office.
type caseFinding struct {
	District string `json:"district"`
	Case     string `json:"case"`
	// Cases lists the cases that a finding about an office gives as evidence.
	Cases []string `json:"cases,omitempty"`
	view.Finding
}

// indicatorScore says how accurate one indicator was in a simulation. It compares the indicator's findings with the
// labels, which are the simulator's record of what really happened.
type indicatorScore struct {
	Indicator string `json:"indicator"`
	// Planted is the number of labels that record misconduct. Controls is the number that record lawful behaviour which
	// resembles misconduct.
	Planted  int `json:"planted"`
	Controls int `json:"twins"`
	// Ambiguous is the number of labels that may or may not be misconduct. They affect neither Precision nor Recall.
	Ambiguous int `json:"ambiguous"`
	// Found is TruePositives + FalsePositives.
	Found          int `json:"found"`
	TruePositives  int `json:"true_positives"`
	FalsePositives int `json:"false_positives"`
	FalseNegatives int `json:"false_negatives"`
	// Precision is TruePositives / Found, and Recall is TruePositives / Planted. Each is null if its divisor is zero.
	Precision *float64 `json:"precision"`
	Recall    *float64 `json:"recall"`
}

// scorecard holds the accuracy of several indicators in a simulation, and lists their mistakes.
type scorecard struct {
	scores []indicatorScore // one for each indicator, in the order in which they were scored
	// missed lists the misconduct that no indicator reported (false negatives). wrong lists the findings that match no
	// misconduct (false positives).
	missed []city.Label
	wrong  []caseFinding
}

// scoreFindings scores each of the named indicators. It compares the findings that the engine reported with the labels,
// which are the simulator's record of what really happened.
func scoreFindings(indicators []string, labels []city.Label, found []caseFinding) (card scorecard) {
	for _, id := range indicators {
		card.scoreIndicator(id, labels, found)
	}
	return card
}

// scoreIndicator scores one indicator, and appends the score and the indicator's mistakes to v. It compares the
// findings that the engine reported with the labels, which are the simulator's record of what really happened.
//
// Misconduct that no finding matches is a false negative. A finding that matches no label is a false positive, unless
// it reports a pattern that arose by chance.
func (v *scorecard) scoreIndicator(id string, labels []city.Label, found []caseFinding) {
	score := indicatorScore{Indicator: id}
	isMatched := make([]bool, len(found))
	for i := range labels {
		label := &labels[i]
		if !isLabelFor(label, id) {
			continue
		}

		isFound := false
		for j := range found {
			if matches(label, &found[j]) {
				isFound = true
				isMatched[j] = true
			}
		}

		switch {
		case countsFor(label, found) != id: // the label is counted in the score of its other indicator
		case label.Control:
			score.Controls++
		case label.Ambiguous != "":
			score.Ambiguous++
		case isFound:
			score.Planted++
			score.TruePositives++
		default:
			score.Planted++
			score.FalseNegatives++
			v.missed = append(v.missed, *label)
		}
	}

	// Count the false positives: findings that match no label, not even an ambiguous one, and did not arise by chance.
	// A label for lawful behaviour never matches, so it excuses no finding.
	for j := range found {
		if found[j].Indicator == id && !isMatched[j] && !isCoincidence(&found[j], labels) {
			score.FalsePositives++
			v.wrong = append(v.wrong, found[j])
		}
	}

	score.computeRates()
	v.scores = append(v.scores, score)
}

// isLabelFor reports whether the indicator with the given ID applies to a label. A label records one simulated act, and
// names up to two indicators that look for acts of that kind.
func isLabelFor(label *city.Label, id string) bool {
	return id == label.Indicator || id == label.Alternative
}

// countsFor returns the ID of the indicator in whose score a simulated act is counted. The label describes that act,
// such as a piece of misconduct.
//
// Some acts may be reported by either of two indicators, but each act must be scored only once. The result is
// label.Alternative if that indicator reported the act, and label.Indicator otherwise.
func countsFor(label *city.Label, found []caseFinding) string {
	for i := range found {
		if found[i].Indicator == label.Alternative && matches(label, &found[i]) {
			return label.Alternative
		}
	}
	return label.Indicator
}

// isCoincidence reports whether a finding about an office's pattern of misconduct arose by chance. The simulator picks
// each case's behaviour independently, so similar cases can pile up in one office. The engine cannot tell that from a
// real pattern, so the finding is not counted as a false positive.
//
// The labels are the simulator's record of what happened in each case. isCoincidence returns true if the finding cites
// cases as evidence, and the labels confirm the behaviour in every one of them.
func isCoincidence(f *caseFinding, labels []city.Label) bool {
	for _, id := range f.Cases {
		one := caseFinding{Case: id, Finding: f.Finding}
		if !slices.ContainsFunc(labels, func(l city.Label) bool { return matches(&l, &one) }) {
			return false
		}
	}
	return len(f.Cases) > 0
}

// matches reports whether one of the engine's findings corresponds to a label, which is the simulator's record of an
// act of misconduct. They match if they name the same indicator and case, overlap in time, and agree on who is to
// blame.
//
// A label with Control set records lawful behaviour, and never matches.
func matches(label *city.Label, found *caseFinding) bool {
	// A label or finding about a whole office has no case, so compare the districts instead.
	isSameCase := label.Case == found.Case && (label.Case != "" || label.District == found.District)
	if label.Control || !isLabelFor(label, found.Indicator) || !isSameCase {
		return false
	}

	// Extend the finding's period to include At, the time at which the finding arose, because the labelled act may lie
	// outside From and To. For example, the period of an overdue finding ends at the due time.
	endsBeforeLabel := found.At.Before(label.From) && found.To.Before(label.From)
	startsAfterLabel := label.To.Before(found.At) && label.To.Before(found.From)
	if endsBeforeLabel || startsAfterLabel {
		return false
	}

	if len(label.Units) > 0 {
		return slices.ContainsFunc(found.Parties, func(p finding.Party) bool { return slices.Contains(label.Units, p.Unit) })
	}

	// The label blames no unit, so a finding that blames anyone is wrong. The exception is an ambiguous act, which may
	// or may not be misconduct: accept any finding for it.
	return label.Ambiguous != "" || len(found.Parties) == 0
}

// add merges o, the scorecard of another simulation, into v. Both must list the same indicators in the same order.
func (v *scorecard) add(o scorecard) {
	for i := range o.scores {
		v.scores[i].add(&o.scores[i])
	}
	v.missed = append(v.missed, o.missed...)
	v.wrong = append(v.wrong, o.wrong...)
}

func (s *indicatorScore) add(o *indicatorScore) {
	s.Planted += o.Planted
	s.Controls += o.Controls
	s.Ambiguous += o.Ambiguous
	s.TruePositives += o.TruePositives
	s.FalsePositives += o.FalsePositives
	s.FalseNegatives += o.FalseNegatives
	s.computeRates()
}

// computeRates sets Found, Precision and Recall from the other fields.
func (s *indicatorScore) computeRates() {
	s.Found = s.TruePositives + s.FalsePositives
	s.Precision = share(s.TruePositives, s.Found)
	s.Recall = share(s.TruePositives, s.Planted)
}

// share returns part / whole, or nil if whole is 0.
func share(part, whole int) *float64 {
	if whole == 0 {
		return nil
	}
	r := float64(part) / float64(whole)
	return &r
}
