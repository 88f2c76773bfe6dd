package stories

import (
	"maps"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// The scores of the late stories. limits.md quotes them.
const (
	recordedRight   = 21
	recordedCharged = 0
	recordedNamed   = 0
)

func TestSharesOfDelayScoreNoWorseThanBaseline(t *testing.T) {
	testenv.NeedFull(t)

	var total, right, charged, named int
	for _, s := range readStories(t) {
		if s.innocent == nil {
			continue
		}
		cases, requests := play(t, s)
		shares := sharesOf(cases)
		isRight := shares.isLargest(s.culprit)
		wronged := slices.DeleteFunc(slices.Clone(s.innocent), func(officer string) bool {
			return !shares.hasFifth(officer) && !isNamedBy("overdue", officer, slices.Concat(cases, requests))
		})
		calledLate := slices.DeleteFunc(slices.Clone(s.innocent), func(officer string) bool {
			return !isCalledLate(officer, slices.Concat(cases, requests))
		})
		t.Logf("%-11s largest share right: %-5t innocent but charged: %v, or called late: %v",
			s.name, isRight, wronged, calledLate)

		total++
		if isRight {
			right++
		}
		if len(wronged) > 0 {
			charged++
		}
		if len(calledLate) > 0 {
			named++
		}
	}

	t.Logf("Of %d late stories, the largest share is right in %d, and an innocent officer is charged in %d.",
		total, right, charged)
	t.Logf("An idle finding or a step's expiry names an innocent officer in %d.", named)
	if right < recordedRight || charged > recordedCharged || named > recordedNamed {
		t.Errorf("want at least %d right, at most %d with an innocent officer charged, and at most %d with one named",
			recordedRight, recordedCharged, recordedNamed)
	}
}

type payer struct{ kind, unit, officer string }

// shares holds each party's seconds of delay, over all the cases of a story.
type shares map[payer]int64

func sharesOf(cases []view.CaseDetail) shares {
	all := shares{}
	for _, c := range cases {
		for _, share := range c.Breakdown.Shares {
			if p := share.Party; share.Seconds > 0 {
				all[payer{string(p.Kind), orEmpty(p.Unit), orEmpty(p.Officer)}] += share.Seconds
			}
		}
	}
	return all
}

func orEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// isLargest reports whether the largest share goes to culprit or to culprit's unit, without a tie with anybody else.
func (all shares) isLargest(culprit string) bool {
	if len(all) == 0 {
		return culprit == "none"
	}

	largest := slices.Max(slices.Collect(maps.Values(all)))
	for p, seconds := range all {
		isCulprit := isPasser(finding.Party{Unit: p.unit, Officer: p.officer}, []string{culprit})
		if culprit == "none" {
			isCulprit = p.unit == ""
		}
		if seconds == largest && !isCulprit {
			return false
		}
	}
	return true
}

// hasFifth reports whether officer is charged by name with at least a fifth of the delay.
func (all shares) hasFifth(officer string) bool {
	var own, total int64
	for p, seconds := range all {
		total += seconds
		if p.officer == officer {
			own += seconds
		}
	}
	return own > 0 && 5*own >= total
}

// isCalledLate reports whether an idle finding names officer, or a step expired while officer held the case.
func isCalledLate(officer string, cases []view.CaseDetail) bool {
	for _, c := range cases {
		for _, e := range c.History {
			isExpiry := e.Kind == journal.Expired && e.Deadline.IsStep && e.Deadline.Class == view.ClassOverdue
			if isExpiry && orEmpty(e.Assignee.Officer) == officer {
				return true
			}
		}
	}
	return isNamedBy("idle", officer, cases)
}

func isNamedBy(indicator, officer string, cases []view.CaseDetail) bool {
	isOfficer := func(p finding.Party) bool { return p.Officer == officer }
	names := func(f view.Finding) bool {
		return f.Indicator == indicator && slices.ContainsFunc(f.Parties, isOfficer)
	}
	return slices.ContainsFunc(cases, func(c view.CaseDetail) bool { return slices.ContainsFunc(c.Findings, names) })
}

// Most officers never claim a case, so that must not decide who pays.
func TestLateStoriesChargeTheSameUnitsWithoutTheirClaims(t *testing.T) {
	testenv.NeedFull(t)

	chargedUnits := func(s story) (units []string) {
		cases, _ := play(t, s)
		for p := range sharesOf(cases) {
			if p.unit != "" && !slices.Contains(units, p.unit) {
				units = append(units, p.unit)
			}
		}
		slices.Sort(units)
		return units
	}
	for _, s := range readStories(t) {
		if s.innocent == nil {
			continue
		}
		with := chargedUnits(s)
		s.steps = slices.DeleteFunc(s.steps, func(next step) bool { return next.event == "claim" })
		if without := chargedUnits(s); !slices.Equal(with, without) {
			t.Errorf("%s charges %v, but %v without its claims", s.name, with, without)
		}
	}
}
