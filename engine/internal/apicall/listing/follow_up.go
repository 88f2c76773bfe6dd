package listing

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// collectFollowUps gathers a district's candidate cases for a list with ReportFilter.FollowUp set. The head of a unit
// uses that list to see which cases have delays or buck-passing that they must follow up.
func (b *builder) collectFollowUps(ctx context.Context, district string) error {
	described, err := b.District(ctx, district)
	if err != nil {
		return err
	}

	// Findings are escalated only to heads and their substitutes, so skip the search for anybody else. This is only an
	// optimisation: addFollowUps makes the exact check, which includes the caller's district.
	officer := b.Who.Officer
	org := described.Organisation()
	if !b.getsFindings(org) {
		return nil
	}

	// collectFromSummaries appends streams of candidate cases to b.streams. Give them a stricter filter than the usual
	// matchesSummary, because each case that passes costs a read of its journal.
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

// getsFindings reports whether findings can be escalated to the caller. That is so if the caller is the head of a unit,
// or a substitute for a head.
func (b *builder) getsFindings(org *organisation.View) bool {
	officer := b.Who.Officer
	return org.HeadsAnyUnit(officer) || slices.ContainsFunc(org.StandsInFor(officer, b.At), org.HeadsAnyUnit)
}

// mayFollowUp reports whether the given officer may have to follow up a finding in a case. Each finding is escalated to
// a head above the units and officers that it names.
//
// mayFollowUp looks only at the case's stored summary, which does not say which finding names whom. A false result is
// therefore certain, but a true result must be confirmed by loading the case.
func mayFollowUp(org *organisation.View, officer string, summary *store.Summary, now time.Time) bool {
	// AwaitsAnswerFrom lists the units and officers that the case's findings name, separated by spaces. A unit is
	// written with a trailing "/". Anything else is an officer, or a marker such as record.AwaitsHead.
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

	// The check above assumed a single finding that names everybody. There may be several findings, each escalated to
	// the head of a different unit. So return true if any one unit has different heads from the whole group.
	//
	// Also return true for an empty unit name, which marks a finding whose recipient the summary cannot show.
	mayGoElsewhere := func(unit string) bool {
		return unit == "" || !slices.Equal(org.HeadsOver([]string{unit}, nil, now), heads)
	}
	return slices.ContainsFunc(units, mayGoElsewhere)
}

// addFollowUps reports whether the caller, as the head of a unit, must follow up any findings in a case. It stores
// those findings in item.View.FollowUp.
func (b *builder) addFollowUps(ctx context.Context, item *Item) (bool, error) {
	own := item.Case
	if own.File.Ended() {
		return false, nil
	}
	who := b.Who
	if who.District != own.File.District && who.District != own.Organisation().ContinuedBy() {
		return false, nil // in another district, the caller's id means somebody else
	}

	if err := b.read.AddJournal(ctx, own); err != nil {
		return false, err
	}
	item.View.FollowUp = own.FindingsFor(who.Officer)
	slices.SortStableFunc(item.View.FollowUp, compareFollowUps)
	return len(item.View.FollowUp) > 0, nil
}

// compareFollowUps orders findings by the rank of the rule that detected them. Findings about a case that goes round in
// a loop come first.
func compareFollowUps(a, b view.Finding) int {
	return cmp.Compare(finding.Rank(a.Indicator), finding.Rank(b.Indicator))
}
