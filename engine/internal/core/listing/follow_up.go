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

// collectFollowUps collects the cases of a district that may match Query.FollowUp.
func (b *builder) collectFollowUps(ctx context.Context, district string) error {
	d, err := b.District(ctx, district)
	if err != nil {
		return err
	}
	officer := b.Who.Officer
	org := d.Organisation()
	if !org.HeadsAnyUnit(officer) && !slices.ContainsFunc(org.StandsInFor(officer, b.At), org.HeadsAnyUnit) {
		return nil
	}
	before := len(b.streams)
	if err := b.collectFromSummaries(ctx, district); err != nil {
		return err
	}
	for _, stream := range b.streams[before:] {
		stream.matches = func(s *store.Summary) bool { return b.matchesSummary(s) && mayFollowUp(org, officer, s, b.At) }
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
func (b *builder) addFollowUps(ctx context.Context, item *Item) (bool, error) {
	c := item.Own
	if c == nil || c.File.Ended() {
		return false, nil
	}
	who := b.Who
	if who.District != c.File.District && who.District != c.Organisation().ContinuedBy() {
		return false, nil // an officer with the same id there is somebody else
	}
	if err := b.read.AddJournal(ctx, c); err != nil {
		return false, err
	}
	item.View.FollowUp = c.FindingsFor(who.Officer)
	slices.SortStableFunc(item.View.FollowUp, compareFollowUps)
	return len(item.View.FollowUp) > 0, nil
}

// compareFollowUps orders findings as the table of indicators does, so loops come first.
func compareFollowUps(a, b view.Finding) int {
	return cmp.Compare(finding.Rank(a.Indicator), finding.Rank(b.Indicator))
}
