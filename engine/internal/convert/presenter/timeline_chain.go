package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// ChainCase describes an earlier case that the current case continues, because the application was transferred from
// another district or filed again. It extends the record in the current case's journal with details that are needed for
// display.
type ChainCase struct {
	journal.EarlierCase
	// DistrictTitle is the display name of the earlier case's district.
	DistrictTitle string
	// Received is when that district received the application.
	Received time.Time
	// FirstDues holds the due date that each of the earlier case's timers had when it started. It is nil if the earlier
	// case cannot be read.
	FirstDues []time.Time
}

// addChain starts the timeline chart with the earlier cases of the application, which exist if it was transferred or
// filed again. Each earlier case is drawn as a single bar in a lane named after its district. Its units, officers and
// delays are not shown, because those details are for that district only.
//
// If the application left this district and has come back, the district already has a lane. addChain then sets
// b.homeLane, so that the current case is drawn in that lane too.
func (b *timelineBuilder) addChain() {
	arrival := b.c.File.CountsFrom()

	var end time.Time
	for _, earlier := range b.c.EarlierCases {
		// Segments must not overlap, but a case's stated time of receipt may be before the end of the previous case.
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
	if home := slices.IndexFunc(b.c.EarlierCases, isHome); home >= 0 &&
		slices.ContainsFunc(b.c.EarlierCases[home:], isAway) {
		b.homeLane = laneKey{title: b.c.EarlierCases[home].DistrictTitle}
	}
}

// markTransfersBack sets Returned on each timeline segment that begins with a transfer back to a district that had the
// application before. For example, on the route from district A to B and back to A, it marks the second stay in A.
//
// Each transfer opens a new case. The timeline must begin with one segment for each of the application's earlier cases,
// as added by addChain.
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

// heading returns the title of the timeline chart, which says which steps took too long. The title of a late case
// leaves that to the case's shares.
//
// If the application was transferred or filed again, the title begins with the time that its earlier cases took. Those
// cases are not analysed for delays, so such a title never says that there was no delay.
func (b *timelineBuilder) heading() string {
	isLate := len(b.c.Shares()) > 0
	switch isFirstCase := len(b.c.EarlierCases) == 0; {
	case isFirstCase && isLate:
		return b.c.tr("The course of the case")
	case isFirstCase:
		return b.c.timelineHeading()
	case isLate || len(chargesOf(b.shown)) == 0:
		return b.chainHeading()
	}
	return b.c.tr("%s. Since then, %s", b.chainHeading(), i18n.Uncapitalise(b.c.timelineHeading()))
}

// chainHeading returns a sentence that says how many earlier cases the application had and how much working time they
// took. An application has earlier cases if it was transferred or filed again. Call chainHeading after addChain, which
// adds their segments.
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
	if b.homeLane != (laneKey{}) {
		return b.c.tr("Transferred %d times: it was back at this office %s after it was first received",
			len(chain), calendar.DurationText(spent))
	}
	return b.c.tr("Transferred %d {time|times}: it took %s to reach this office", len(chain), calendar.DurationText(spent))
}
