package main

import (
	"slices"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/finding"
)

// Finding is one, and in which case.
type Finding struct {
	District string `json:"district"`
	Case     string `json:"case"`
	// Cases are those that a finding about an office cites.
	Cases []string `json:"cases,omitempty"`
	finding.Finding
}

// Score says how well an indicator finds what was done.
type Score struct {
	Indicator string `json:"indicator"`
	// Planted are the deeds, Twins the honest ones that look like them.
	Planted int `json:"planted"`
	Twins   int `json:"twins"`
	// Doubtful are what nobody can tell whether it was a deed.
	Doubtful int `json:"doubtful"`
	// Found are the deeds found and the findings of what nobody did.
	Found          int `json:"found"`
	TruePositives  int `json:"true_positives"`
	FalsePositives int `json:"false_positives"`
	FalseNegatives int `json:"false_negatives"`
	// Precision is null when nothing was found, Recall when nothing was done.
	Precision *float64 `json:"precision"`
	Recall    *float64 `json:"recall"`
}

// Verdict is how findings and deeds agree.
type Verdict struct {
	Scores []Score // in the order of the indicators
	// Missed are deeds that nothing found, Wrong findings of what nobody did.
	Missed []city.Label
	Wrong  []Finding
}

// Judge compares what some indicators found with what was done. What is in doubt
// counts neither way.
func Judge(indicators []string, labels []city.Label, found []Finding) (v Verdict) {
	for _, id := range indicators {
		s := Score{Indicator: id}
		right := map[int]bool{}
		for i := range labels {
			l := &labels[i]
			if l.Indicator != id {
				continue
			}
			seen := false
			for j := range found {
				if shows(l, &found[j]) {
					seen, right[j] = true, true
				}
			}
			switch {
			case l.Control:
				s.Twins++
			case l.Ambiguous != "":
				s.Doubtful++
			case seen:
				s.Planted, s.TruePositives = s.Planted+1, s.TruePositives+1
			default:
				s.Planted, s.FalseNegatives = s.Planted+1, s.FalseNegatives+1
				v.Missed = append(v.Missed, *l)
			}
		}
		for j := range found {
			if found[j].Indicator == id && !right[j] && !byChance(&found[j], labels) {
				s.FalsePositives++
				v.Wrong = append(v.Wrong, found[j])
			}
		}
		s.rate()
		v.Scores = append(v.Scores, s)
	}
	return v
}

// byChance reports whether each case that the finding of a habit cites was noted as a
// possible part of one, at that time. Their scripts were drawn one by one, but no journal
// tells that from a habit.
func byChance(f *Finding, labels []city.Label) bool {
	for _, id := range f.Cases {
		one := Finding{Case: id, Finding: f.Finding}
		if !slices.ContainsFunc(labels, func(l city.Label) bool { return shows(&l, &one) }) {
			return false
		}
	}
	return len(f.Cases) > 0
}

// shows reports whether a finding is of the deed of a label: the times meet, and it
// answers for somebody whose deed it was; for nobody where it was nobody's.
func shows(l *city.Label, f *Finding) bool {
	if l.Control || l.Case == "" && l.District != f.District || l.Case != f.Case || l.Indicator != f.Indicator || f.At.Before(l.From) && f.To.Before(l.From) || l.To.Before(f.At) && l.To.Before(f.From) {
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

// Add counts another city under the same indicators as well.
func (v *Verdict) Add(o Verdict) {
	for i := range o.Scores {
		v.Scores[i].add(&o.Scores[i])
	}
	v.Missed, v.Wrong = append(v.Missed, o.Missed...), append(v.Wrong, o.Wrong...)
}

func (s *Score) add(o *Score) {
	s.Planted += o.Planted
	s.Twins += o.Twins
	s.Doubtful += o.Doubtful
	s.TruePositives += o.TruePositives
	s.FalsePositives += o.FalsePositives
	s.FalseNegatives += o.FalseNegatives
	s.rate()
}

// rate reckons what follows from the counts.
func (s *Score) rate() {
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
