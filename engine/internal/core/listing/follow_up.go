package listing

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// collectFollowUps collects the cases of a district that may match ReportFilter.FollowUp.
func (b *builder) collectFollowUps(ctx context.Context, district string) error {
	described, err := b.District(ctx, district)
	if err != nil {
		return err
	}

	// Findings go only to heads and their substitutes, so for anybody else no case needs to be read. This only saves
	// work: addFollowUps makes the exact test, which includes the caller's district.
	officer := b.Who.Officer
	org := described.Organisation()
	if !b.getsFindings(org) {
		return nil
	}

	// addStream has given the new streams matchesSummary. Narrow that, because each case that passes costs a read of
	// its journal.
	firstNew := len(b.streams)
	if err := b.collectFromSummaries(ctx, district); err != nil {
		return err
	}
	for _, stream := range b.streams[firstNew:] {
		stream.matches = func(summary *store.Summary) bool {
			return b.matchesSummary(summary) && mayFollowUp(org, officer, summary, b.At)
		}
	}
	return nil
}

// getsFindings reports whether the caller heads a unit, or stands in for somebody who does.
func (b *builder) getsFindings(org *organisation.View) bool {
	officer := b.Who.Officer
	return org.HeadsAnyUnit(officer) || slices.ContainsFunc(org.StandsInFor(officer, b.At), org.HeadsAnyUnit)
}

// mayFollowUp reports whether a summary can be of a case with a finding that goes to an officer. A summary merges the
// parties of all findings, so it rules a case out only if each unit alone has the same recipients as all together.
func mayFollowUp(org *organisation.View, officer string, summary *store.Summary, now time.Time) bool {
	// The summary marks a unit with a final "/". Any other party is an officer, or the mark record.AwaitsHead.
	var units, officers []string
	for party := range strings.FieldsSeq(summary.AwaitsAnswerFrom) {
		if unit, isUnit := strings.CutSuffix(party, "/"); isUnit {
			units = append(units, unit)
		} else {
			officers = append(officers, party)
		}
	}

	heads := org.HeadsOver(units, officers, now)
	if slices.Contains(heads, officer) {
		return true
	}

	// Findings on two sibling units go to the head of each, whereas heads has their common superior. Likewise, a
	// finding that names a unit's head goes to the next head above, but another on that unit does not, so each unit is
	// tried without the officers. An empty unit stands for a finding without parties, a finding about forwards, or a
	// party without a unit. The summary does not tell who gets those.
	mayGoElsewhere := func(unit string) bool {
		return unit == "" || !slices.Equal(org.HeadsOver([]string{unit}, nil, now), heads)
	}
	return slices.ContainsFunc(units, mayGoElsewhere)
}

// addFollowUps adds to a listed case the findings that go to the caller, and reports whether there are any.
func (b *builder) addFollowUps(ctx context.Context, item *Item) (bool, error) {
	own := item.Case
	if own.File.Ended() {
		return false, nil
	}
	who := b.Who
	if who.District != own.File.District && who.District != own.Organisation().ContinuedBy() {
		return false, nil // an officer with the same id there is somebody else
	}

	if err := b.read.AddJournal(ctx, own); err != nil {
		return false, err
	}
	item.View.FollowUp = own.FindingsFor(who.Officer)
	slices.SortStableFunc(item.View.FollowUp, compareFollowUps)
	return len(item.View.FollowUp) > 0, nil
}

// compareFollowUps orders findings as the table of indicators does, so loops come first.
func compareFollowUps(a, b view.Finding) int {
	return cmp.Compare(finding.Rank(a.Indicator), finding.Rank(b.Indicator))
}
