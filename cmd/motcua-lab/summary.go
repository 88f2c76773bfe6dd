package main

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/i18n"
)

// findingCount says how many times one indicator reported something.
type findingCount struct {
	Indicator string           `json:"indicator"`
	Title     string           `json:"title"`
	Severity  finding.Severity `json:"severity"`
	Found     int              `json:"found"`
}

// summary is the output of `motcua-lab simulate`. Detectors, Missed and Wrong are filled in only with --score.
type summary struct {
	Seed      uint64           `json:"seed"`
	Runs      int              `json:"runs"`
	Weeks     int              `json:"weeks"`
	Cases     int              `json:"cases"`
	Commands  int              `json:"commands"`
	Findings  []findingCount   `json:"findings"`
	Detectors []indicatorScore `json:"detectors"`
	// Missed lists the misconduct that was not detected (false negatives). Wrong lists the findings that match no
	// misconduct (false positives).
	Missed []city.Label  `json:"missed,omitempty"`
	Wrong  []caseFinding `json:"wrong,omitempty"`
}

func (s *simulate) summarise(sum *outcome) summary {
	out := summary{
		Seed:     s.seed,
		Runs:     s.runs,
		Weeks:    s.weeks,
		Cases:    sum.cases,
		Commands: sum.commands,
		Findings: s.countFindings(sum.found),
	}
	if s.score {
		out.Detectors = sum.card.scores
		out.Missed = sum.card.missed
		out.Wrong = sum.card.wrong
	}
	return out
}

// countFindings returns the number of findings for each indicator, highest first. Indicators without findings are
// omitted.
func (s *simulate) countFindings(found []caseFinding) []findingCount {
	list := []findingCount{}
	for i := range found {
		at := slices.IndexFunc(list, func(t findingCount) bool { return t.Indicator == found[i].Indicator })
		if at < 0 {
			x := s.indicatorSet.Indicator(found[i].Indicator)
			list = append(list, findingCount{Indicator: x.ID, Title: x.Title.In(s.a.Lang), Severity: x.Severity})
			at = len(list) - 1
		}
		list[at].Found++
	}
	slices.SortFunc(list, func(a, b findingCount) int {
		return cmp.Or(cmp.Compare(b.Found, a.Found), strings.Compare(a.Indicator, b.Indicator))
	})
	return list
}

// Text formats s for a terminal. With --score it shows the accuracy of each indicator. Otherwise it shows how many
// findings each indicator reported.
func (s summary) Text(lang i18n.Lang) string {
	p := render.NewPrinter(lang)
	p.Line("%s", p.Tr("Simulated city, seed %d, %d weeks: %d cases, %d commands.\n",
		s.Seed, s.Weeks, s.Cases, s.Commands))
	if s.Detectors != nil {
		printScores(p, s.Detectors)
	} else {
		var t render.Table
		t.Row(p.Tr("found"), "", p.Tr("times"))
		for _, x := range s.Findings {
			t.Row(x.Indicator, x.Title, strconv.Itoa(x.Found))
		}
		p.Table("  ", 2, t...)
	}
	return p.String()
}

func printScores(p *render.Printer, scores []indicatorScore) {
	p.Line("%s\n", p.Tr("Planted: simulated misconduct. Controls: correct work that looks like it. Ambiguous: undecidable, so not counted."))

	var table render.Table
	table.Row(p.Tr("indicator"), p.Tr("planted"), p.Tr("controls"), p.Tr("ambiguous"), p.Tr("found"),
		p.Tr("right"), p.Tr("wrong"), p.Tr("missed"), p.Tr("precision"), p.Tr("recall"))
	for _, s := range scores {
		counts := []int{s.Planted, s.Controls, s.Ambiguous, s.Found, s.TruePositives, s.FalsePositives, s.FalseNegatives}
		row := []string{s.Indicator}
		for _, count := range counts {
			row = append(row, render.FormatCount(count))
		}
		table.Row(append(row, formatRatio(s.Precision), formatRatio(s.Recall))...)
	}
	p.Table("  ", 1, table...)
}

// formatRatio formats r with three decimals. It returns a dash if r is nil, which means that the ratio is undefined.
func formatRatio(r *float64) string {
	if r == nil {
		return "–"
	}
	return strconv.FormatFloat(*r, 'f', 3, 64)
}
