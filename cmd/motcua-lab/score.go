package main

import (
	"slices"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/view"
)

// caseFinding is a finding with its case. The case is "" for a finding about an office.
type caseFinding struct {
	District string `json:"district"`
	Case     string `json:"case"`
	// Cases are the cases that a finding about an office cites.
	Cases []string `json:"cases,omitempty"`
	view.Finding
}

// indicatorScore compares the findings of an indicator with the labels of a simulation.
type indicatorScore struct {
	Indicator string `json:"indicator"`
	// Planted counts the labels of misconduct, and Controls those of lawful look-alikes.
	Planted  int `json:"planted"`
	Controls int `json:"twins"`
	// Ambiguous counts the labels that count neither way.
	Ambiguous int `json:"doubtful"`
	// Found is the sum of true and false positives.
	Found          int `json:"found"`
	TruePositives  int `json:"true_positives"`
	FalsePositives int `json:"false_positives"`
	FalseNegatives int `json:"false_negatives"`
	// Precision is null if nothing was found, and Recall if nothing was planted.
	Precision *float64 `json:"precision"`
	Recall    *float64 `json:"recall"`
}

// scorecard holds the scores of several indicators and the mistakes behind them.
type scorecard struct {
	scores []indicatorScore // in the order of the indicators
	// missed is misconduct that was not found; wrong are findings without misconduct.
	missed []city.Label
	wrong  []caseFinding
}

// scoreFindings compares findings with labels. Ambiguous labels count neither way.
func scoreFindings(indicators []string, labels []city.Label, found []caseFinding) (card scorecard) {
	for _, id := range indicators {
		card.scoreIndicator(id, labels, found)
	}
	return card
}

// scoreIndicator appends the score of one indicator, and the mistakes behind it.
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
		case countsFor(label, found) != id: // the other indicator of the label counts it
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

	// A finding is not wrong if it matches a label, even an ambiguous one, or if it is about a habit of an office and
	// isCoincidence explains it. A control excuses no finding, because nothing matches it.
	for j := range found {
		if found[j].Indicator == id && !isMatched[j] && !isCoincidence(&found[j], labels) {
			score.FalsePositives++
			v.wrong = append(v.wrong, found[j])
		}
	}

	score.computeRates()
	v.scores = append(v.scores, score)
}

// isLabelFor reports whether an indicator is that of a label, or its alternative.
func isLabelFor(label *city.Label, id string) bool {
	return id == label.Indicator || id == label.Alternative
}

// countsFor returns the one indicator in whose score a label counts: its alternative if that found it, and otherwise
// its own. So no indicator is credited with the finding of another, and what neither finds is one miss.
func countsFor(label *city.Label, found []caseFinding) string {
	for i := range found {
		if found[i].Indicator == label.Alternative && matches(label, &found[i]) {
			return label.Alternative
		}
	}
	return label.Indicator
}

// isCoincidence reports whether every case that a finding about an office cites has an ambiguous label for it. Their
// scripts were drawn independently, but no journal can tell that from a habit.
func isCoincidence(f *caseFinding, labels []city.Label) bool {
	for _, id := range f.Cases {
		one := caseFinding{Case: id, Finding: f.Finding}
		if !slices.ContainsFunc(labels, func(l city.Label) bool { return matches(&l, &one) }) {
			return false
		}
	}
	return len(f.Cases) > 0
}

// matches reports whether a finding is about the misconduct of a label, which a control never has. The label must be
// for the finding's indicator and case, their periods must overlap, and the finding must blame one of the label's
// units. If the label names none, the finding must blame nobody, unless the label is ambiguous.
func matches(label *city.Label, found *caseFinding) bool {
	// The label and the finding of an office's habit have no case, so the district must be the same instead.
	isSameCase := label.Case == found.Case && (label.Case != "" || label.District == found.District)
	if label.Control || !isLabelFor(label, found.Indicator) || !isSameCase {
		return false
	}

	// The period of the finding is extended to include At, the instant at which the finding arose, because the act that
	// the label covers may lie outside that period. For an overdue limit, the period ends at the due instant.
	endsBeforeLabel := found.At.Before(label.From) && found.To.Before(label.From)
	startsAfterLabel := label.To.Before(found.At) && label.To.Before(found.From)
	if endsBeforeLabel || startsAfterLabel {
		return false
	}

	if len(label.Units) > 0 {
		return slices.ContainsFunc(found.Parties, func(p finding.Party) bool { return slices.Contains(label.Units, p.Unit) })
	}

	// An ambiguous label without units excuses the finding whomever that blames. Any other label without units is for
	// something that no single unit did, so blaming one is wrong.
	return label.Ambiguous != "" || len(found.Parties) == 0
}

// add adds the scores of another city, for the same indicators.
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

// computeRates derives Found, Precision and Recall from the counts.
func (s *indicatorScore) computeRates() {
	s.Found = s.TruePositives + s.FalsePositives
	s.Precision = share(s.TruePositives, s.Found)
	s.Recall = share(s.TruePositives, s.Planted)
}

func share(part, whole int) *float64 {
	if whole == 0 {
		return nil
	}
	r := float64(part) / float64(whole)
	return &r
}
