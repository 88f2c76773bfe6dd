package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// ChainCase is an earlier case of the matter, with what the snapshot in the journal lacks.
type ChainCase struct {
	journal.EarlierCase
	// DistrictTitle is the name of its district.
	DistrictTitle string
	// Received is when that district received it.
	Received time.Time
	// FirstDues are the due dates that its timers had when they started. It is nil if the case cannot be read.
	FirstDues []time.Time
}

// addChain begins the path with one bar for each earlier case, in a lane for its district. The units, officers and
// charges of those cases are for their own districts to see.
func (b *timelineBuilder) addChain() {
	arrival := b.c.File.CountsFrom()

	var end time.Time
	for _, earlier := range b.c.EarlierCases {
		// Segments must not overlap, but a stated time of receipt may precede the end of the case before.
		start := calendar.Later(end, calendar.Earliest(earlier.Received, arrival))
		end = calendar.Later(start, calendar.Earliest(earlier.Ended, arrival))

		lane := b.laneOf(laneKey{title: earlier.DistrictTitle}, end)
		b.Lanes[lane].Used += b.c.History.Calendar.Between(start, end)
		b.Segments = append(b.Segments, view.TimelineSegment{
			Lane:  lane,
			From:  start,
			To:    end,
			Title: i18n.Capitalise(procedure.Keyword(string(earlier.Outcome)).In(b.c.Lang)),
		})
	}

	isHome := func(c ChainCase) bool { return c.District == b.c.File.District }
	isAway := func(c ChainCase) bool { return !isHome(c) }
	if home := slices.IndexFunc(b.c.EarlierCases, isHome); home >= 0 && slices.ContainsFunc(b.c.EarlierCases[home:], isAway) {
		b.homeLane = laneKey{title: b.c.EarlierCases[home].DistrictTitle}
	}
}

// markTransfersBack marks as returns the transfers that took the matter to a district which had had it before.
func (b *timelineBuilder) markTransfersBack() {
	for i, earlier := range b.c.EarlierCases {
		if earlier.Outcome != procedure.Transferred || i+1 == len(b.Segments) {
			continue
		}

		next := &b.Segments[i+1]
		isInSameLane := func(s view.TimelineSegment) bool { return s.Lane == next.Lane }
		next.Returned = slices.ContainsFunc(b.Segments[:i], isInSameLane)
	}
}

// heading says where the time went. The account covers only this case, so it cannot clear the earlier ones.
func (b *timelineBuilder) heading() string {
	if len(b.c.EarlierCases) == 0 {
		return b.c.timelineHeading()
	}

	hasLostTime := len(b.shown.Shares) > 0 || len(chargesOf(b.shown)) > 0
	if !hasLostTime {
		return b.chainHeading()
	}
	return b.c.tr("%s. Since then, %s", b.chainHeading(), i18n.Uncapitalise(b.c.timelineHeading()))
}

// chainHeading counts the earlier cases, and their working time.
func (b *timelineBuilder) chainHeading() string {
	chain := b.c.EarlierCases

	var spent time.Duration
	for _, bar := range b.Segments[:len(chain)] {
		spent += b.c.History.Calendar.Between(bar.From, bar.To)
	}

	wasFiledAgain := slices.ContainsFunc(chain, func(c ChainCase) bool { return c.Outcome != procedure.Transferred })
	if wasFiledAgain {
		return b.c.tr("%d earlier {case|cases} took %s", len(chain), calendar.DurationText(spent))
	}
	return b.c.tr("Transferred %d {time|times}: it took %s to get here", len(chain), calendar.DurationText(spent))
}
