package main

import (
	"slices"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/finding"
)

// caseFinding is one, and in which case.
type caseFinding struct {
	District string `json:"district"`
	Case     string `json:"case"`
	// Cases are those that a finding about an office cites.
	Cases []string `json:"cases,omitempty"`
	finding.Finding
}

// indicatorScore says how well an indicator finds what was done.
type indicatorScore struct {
	Indicator string `json:"indicator"`
	// Planted are the deeds, Twins the honest ones that look like them.
	Planted  int `json:"planted"`
	Controls int `json:"twins"`
	// Ambiguous are what nobody can tell whether it was a deed.
	Ambiguous int `json:"doubtful"`
	// Found are the deeds found and the findings of what nobody did.
	Found          int `json:"found"`
	TruePositives  int `json:"true_positives"`
	FalsePositives int `json:"false_positives"`
	FalseNegatives int `json:"false_negatives"`
	// Precision is null when nothing was found, Recall when nothing was done.
	Precision *float64 `json:"precision"`
	Recall    *float64 `json:"recall"`
}

// scorecard is how findings and deeds agree.
type scorecard struct {
	scores []indicatorScore // in the order of the indicators
	// missed are deeds that nothing found, Wrong findings of what nobody did.
	missed []city.Label
	wrong  []caseFinding
}

// scoreFindings compares what some indicators found with what was done. What is in doubt
// counts neither way.
func scoreFindings(indicators []string, labels []city.Label, found []caseFinding) (v scorecard) {
	for _, id := range indicators {
		s := indicatorScore{Indicator: id}
		right := map[int]bool{}
		for i := range labels {
			l := &labels[i]
			if l.Indicator != id {
				continue
			}
			seen := false
			for j := range found {
				if matches(l, &found[j]) {
					seen, right[j] = true, true
				}
			}
			switch {
			case l.Control:
				s.Controls++
			case l.Ambiguous != "":
				s.Ambiguous++
			case seen:
				s.Planted, s.TruePositives = s.Planted+1, s.TruePositives+1
			default:
				s.Planted, s.FalseNegatives = s.Planted+1, s.FalseNegatives+1
				v.missed = append(v.missed, *l)
			}
		}
		for j := range found {
			if found[j].Indicator == id && !right[j] && !isCoincidence(&found[j], labels) {
				s.FalsePositives++
				v.wrong = append(v.wrong, found[j])
			}
		}
		s.computeRates()
		v.scores = append(v.scores, s)
	}
	return v
}

// isCoincidence reports whether each case that the finding of a habit cites was noted as a
// possible part of one, at that time. Their scripts were drawn one by one, but no journal
// tells that from a habit.
func isCoincidence(f *caseFinding, labels []city.Label) bool {
	for _, id := range f.Cases {
		one := caseFinding{Case: id, Finding: f.Finding}
		if !slices.ContainsFunc(labels, func(l city.Label) bool { return matches(&l, &one) }) {
			return false
		}
	}
	return len(f.Cases) > 0
}

// matches reports whether a finding is of the deed of a label: the times meet, and it
// answers for somebody whose deed it was; for nobody where it was nobody's.
func matches(l *city.Label, f *caseFinding) bool {
	isSameSubject := l.Indicator == f.Indicator && l.Case == f.Case && (l.Case != "" || l.District == f.District)
	isDisjoint := f.At.Before(l.From) && f.To.Before(l.From) || l.To.Before(f.At) && l.To.Before(f.From)
	if l.Control || !isSameSubject || isDisjoint {
		return false
	}
	nobody := true
	for _, p := range f.Parties {
		if p.Part != finding.Received && p.Part != finding.Routed {
			if nobody = false; slices.Contains(l.Units, p.Unit) {
				return true
			}
		}
	}
	return l.Ambiguous != "" || nobody && len(l.Units) == 0
}

// add counts another city under the same indicators as well.
func (v *scorecard) add(o scorecard) {
	for i := range o.scores {
		v.scores[i].add(&o.scores[i])
	}
	v.missed, v.wrong = append(v.missed, o.missed...), append(v.wrong, o.wrong...)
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

// computeRates reckons what follows from the counts.
func (s *indicatorScore) computeRates() {
	s.Found = s.TruePositives + s.FalsePositives
	s.Precision, s.Recall = share(s.TruePositives, s.Found), share(s.TruePositives, s.Planted)
}

func share(part, whole int) *float64 {
	if whole == 0 {
		return nil
	}
	r := float64(part) / float64(whole)
	return &r
}
