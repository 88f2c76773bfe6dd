package webui

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// unitGroup is a row of the table of units, with the rows into which it unfolds.
type unitGroup struct {
	partyRow
	Members []partyRow // the officers whose work logs the user may read, and the unit's remainder
	IsOpen  bool
}

// partyRow sets what a party holds now beside the excess that it was charged in the period.
type partyRow struct {
	Title, URL string // only an officer has a URL
	Tags       []rowTag
	Note       string // about an excess that the chart does not include
	workloadCells

	Steps   string // "19 of 68"; "" within a unit, and for a party that had no step
	Excess  figure // in seconds; its Text is "" for the waits, whose time is nobody's
	Percent int    // of the largest excess in the table
}

// unitGroups returns the units, the outside bodies and any other party with excess, by most excess and then most
// overdue cases, and last the other waits.
func (b *meetingBuilder) unitGroups() []unitGroup {
	var groups []unitGroup
	for i := range b.doc.Units {
		groups = append(groups, b.unitGroup(&b.doc.Units[i]))
	}
	for _, body := range b.doc.Bodies {
		groups = append(groups, unitGroup{partyRow: b.bodyRow(body)})
	}
	for _, row := range b.otherPartyRows() {
		groups = append(groups, unitGroup{partyRow: row})
	}
	slices.SortStableFunc(groups, func(x, y unitGroup) int {
		return cmp.Or(cmp.Compare(y.Excess.N, x.Excess.N), cmp.Compare(y.Overdue.N, x.Overdue.N))
	})
	scaleExcess(groups)

	// The meeting begins with the most excess, so the first row that has both excess and members is unfolded. An
	// outside body has no members, and neither has a unit in which the user may read nobody's work log.
	hasExcess := func(group unitGroup) bool { return group.Excess.N > 0 && len(group.Members) > 0 }
	if i := slices.IndexFunc(groups, hasExcess); i >= 0 {
		groups[i].IsOpen = true
	}

	if waits := b.doc.OtherWaits; waits.Pending > 0 {
		title := b.say("Waiting for an applicant, a date or a request")
		cells := b.workload(waits, engine.Query{Report: view.ReportFilter{OtherWaits: true}})
		groups = append(groups, unitGroup{partyRow: partyRow{Title: title, workloadCells: cells}})
	}
	return groups
}

// headedUnits returns the rows of the current week for the units that the user heads, unfolded. It returns nil if they
// may not see the overview.
func (req *request) headedUnits() ([]unitGroup, error) {
	doc, err := req.overview(req.home.District, report.OverviewQuery{Period: view.WeekOf(req.cal.DateOf(req.now))})
	if errors.Is(err, engine.ErrDenied) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	builder := meetingBuilder{request: req, doc: &doc, district: &req.home}

	var groups []unitGroup
	for _, unit := range req.home.Units {
		if !req.heads(unit) {
			continue
		}
		figures := doc.Unit(req.home.District, unit.ID)
		// The overview omits a unit without work, but its head still wants to see who is free.
		if figures.Unit == "" {
			figures = req.unitWithoutWork(&unit)
		}

		group := builder.unitGroup(&figures)
		group.IsOpen = true
		groups = append(groups, group)
	}
	scaleExcess(groups)
	return groups, nil
}

// unitWithoutWork returns a unit of the user's district and its officers, with all figures at zero.
func (req *request) unitWithoutWork(unit *view.Unit) report.UnitCount {
	figures := report.UnitCount{District: req.home.District, Unit: unit.ID, Title: unit.Title}
	for _, id := range slices.Sorted(maps.Keys(unit.Officers)) {
		figures.Officers = append(figures.Officers, report.OfficerCount{Officer: id, Name: req.home.OfficerName(id)})
	}
	return figures
}

// scaleExcess sets the lengths of the bars.
func scaleExcess(groups []unitGroup) {
	largest := 0
	for i := range groups {
		largest = max(largest, groups[i].Excess.N)
	}

	for i := range groups {
		group := &groups[i]
		group.Percent = percentOf(group.Excess.N, largest)
		for j := range group.Members {
			group.Members[j].Percent = percentOf(group.Members[j].Excess.N, largest)
		}
	}
}

func (b *meetingBuilder) unitGroup(unit *report.UnitCount) unitGroup {
	group := unitGroup{partyRow: partyRow{
		Title:         unit.Label().In(b.lang),
		workloadCells: b.workload(unit.Workload, engine.Query{Unit: unit.Unit}),
		Steps:         b.stepsOver(unit.Steps),
		Excess:        b.excess(unit.ExcessSeconds, engine.Query{Report: view.ReportFilter{Charged: unit.Unit}}),
	}}

	// The overview compares the district's units, and names those that did well and those that did worse.
	switch {
	case slices.Contains(b.doc.Praised, unit.Unit):
		// The tag speaks only of the period's work, because the row may show an overdue case all the same: one whose
		// time was another's, or that counts in another period.
		group.Tags = []rowTag{{b.say("Well done in the period’s finished work"), "success"}}
	case slices.Contains(b.doc.FollowUp, unit.Unit):
		group.Tags = []rowTag{{b.say("To follow up"), "danger"}}
	}

	for _, officer := range unit.Officers {
		group.Members = append(group.Members, b.officerRow(unit.Unit, officer))
	}
	// Remainder is nil unless the user may read the work logs of all the unit's officers, because it could give away
	// the figures of an officer who is left out. A remainder with neither cases nor excess needs no row.
	if rest := deref(unit.Remainder); rest.Pending > 0 || rest.ExcessSeconds > 0 {
		group.Members = append(group.Members, partyRow{
			Title: b.say("The unit itself: what is no single officer’s"),
			workloadCells: b.workload(rest.Workload, engine.Query{
				Unit:   unit.Unit,
				Report: view.ReportFilter{Unassigned: true},
			}),
			Excess: b.excess(rest.ExcessSeconds, engine.Query{
				Report: view.ReportFilter{Charged: unit.Unit, Unassigned: true},
			}),
		})
	}
	return group
}

func (b *meetingBuilder) bodyRow(body report.BodyCount) partyRow {
	query := engine.Query{Report: view.ReportFilter{Agency: body.Title}}
	row := partyRow{
		Title:         body.Title,
		Tags:          []rowTag{{Text: b.say("tag::outside")}},
		workloadCells: b.workload(body.Workload, query),
		Steps:         b.stepsOver(body.Steps),
		Excess:        b.excess(body.ExcessSeconds+body.RequestSeconds, query),
	}
	if body.RequestSeconds > 0 {
		row.Note = b.say("Its excess on requests counts in its own figures, and not in the chart above.")
	}
	return row
}

// otherPartyRows returns the excess that is neither a unit's nor an outside body's, such as excused time. Without it
// the table would not add up to the chart. No list can be narrowed to such a party, so the figures have no links.
func (b *meetingBuilder) otherPartyRows() (rows []partyRow) {
	for _, lost := range b.doc.Lost {
		if lost.Party.Unit == nil && lost.Party.Agency == nil {
			excess := figure{N: int(lost.Seconds), Text: b.workingSpan(lost.Seconds, b.doc.Workday)}
			rows = append(rows, partyRow{Title: lost.Party.Title, Excess: excess})
		}
	}
	return rows
}

func (b *meetingBuilder) officerRow(unit string, officer report.OfficerCount) partyRow {
	row := partyRow{
		Title:         officer.Name,
		URL:           officerURL(b.district.District, officer.Officer, b.doc.Period),
		workloadCells: b.workload(officer.Workload, engine.Query{Unit: unit, Officer: officer.Officer}),
		Excess: b.excess(officer.ExcessSeconds, engine.Query{
			Report: view.ReportFilter{Charged: officer.Officer},
		}),
	}
	if leave := b.district.LeaveOn(officer.Officer, b.doc.Zone.DateOf(b.doc.Until)); leave != nil {
		row.Tags = []rowTag{{Text: b.say("away until %s", view.ShortDate(leave.To).In(b.lang))}}
	}
	return row
}

// stepsOver says how many of a party's steps had excess, or returns "" if it had no step.
func (b *meetingBuilder) stepsOver(steps report.Steps) string {
	if steps.Count == 0 {
		return ""
	}
	return b.decimal(steps.Over) + " " + b.wholeOf(steps.Count)
}
