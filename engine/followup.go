package engine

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

// collectFollowUps collects the cases of a district that may match Query.FollowUp.
func (l *lister) collectFollowUps(ctx context.Context, district string) error {
	d, err := l.District(ctx, district)
	if err != nil {
		return err
	}
	officer := l.client.who.Officer
	org := d.Organisation()
	if !org.HeadsAnyUnit(officer) && !slices.ContainsFunc(org.StandsInFor(officer, l.now), org.HeadsAnyUnit) {
		return nil
	}
	before := len(l.streams)
	if err := l.collectFromSummaries(ctx, district); err != nil {
		return err
	}
	for _, stream := range l.streams[before:] {
		stream.matches = func(s *store.Summary) bool { return l.matchesSummary(s) && mayFollowUp(org, officer, s, l.now) }
	}
	return nil
}

// mayFollowUp reports whether a summary can be of a case with a finding that goes to an officer. A summary merges the
// parties of all findings, so it decides only if each unit alone has the same recipients as all parties together.
func mayFollowUp(org *organisation.View, officer string, s *store.Summary, now time.Time) bool {
	var units, named []string
	for party := range strings.FieldsSeq(s.AwaitsAnswerFrom) {
		if unit, isUnit := strings.CutSuffix(party, "/"); isUnit {
			units = append(units, unit)
		} else {
			named = append(named, party)
		}
	}
	heads := org.HeadsOver(units, named, now)
	return slices.Contains(heads, officer) || slices.ContainsFunc(units, func(unit string) bool {
		return unit == "" || !slices.Equal(org.HeadsOver([]string{unit}, nil, now), heads)
	})
}

// addFollowUps adds to a listed case the findings that go to the caller, and reports whether there are any.
func (l *lister) addFollowUps(ctx context.Context, item *listItem) (bool, error) {
	c := item.own
	if c == nil || c.File.Ended() {
		return false, nil
	}
	who := &l.client.who
	if who.District != c.File.District && who.District != c.Organisation().ContinuedBy() {
		return false, nil // an officer with the same id there is somebody else
	}
	if err := l.AddJournal(ctx, c); err != nil {
		return false, err
	}
	item.view.FollowUp = c.FindingsFor(who.Officer)
	slices.SortStableFunc(item.view.FollowUp, compareFollowUps)
	return len(item.view.FollowUp) > 0, nil
}

// compareFollowUps orders findings as the table of indicators does, so loops come first.
func compareFollowUps(a, b view.Finding) int {
	return cmp.Compare(finding.Rank(a.Indicator), finding.Rank(b.Indicator))
}
