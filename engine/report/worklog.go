package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// WorkLog is an officer's work in one month, as their self-assessment lists it.
type WorkLog struct {
	Officer     string `json:"officer"`                // the id of the officer
	OfficerName string `json:"officer_name,omitempty"` // the officer's name; omitted if unknown
	Month       string `json:"month"`                  // the month in local time, such as "2026-12"
	// Steps counts the items that are steps, whether or not the officer finished them.
	Steps int `json:"steps"`
	// UnitMedianSteps is the median of Steps among all who had a role in the officer's unit during the month, including
	// those who did no step. Of several units, it is the one with most of the officer's steps. It is null if the officer
	// had no role.
	UnitMedianSteps *float64 `json:"unit_median_steps"`
	WorkTotals
	Kinds []WorkCount     `json:"kinds"` // the counts for each move of each procedure
	Items []CompletedWork `json:"items"` // every piece of work, in the order in which the officer was done with it
	AsOf  view.AsOf       `json:"as_of"` // the time and the log positions that the response reflects
}

// WorkCount counts one kind of work: one move of one procedure, or its steps that the officer did not finish.
type WorkCount struct {
	Procedure string `json:"procedure"` // the name of the procedure
	Title     string `json:"title"`     // the title of that procedure
	Did       string `json:"did"`       // what the officer did, as in the items
	WorkTotals
}

// WorkTotals counts work by timeliness.
type WorkTotals struct {
	Count  int `json:"count"`   // the number of pieces of work; those beyond InTime and NoDue have an excess
	InTime int `json:"in_time"` // how many the officer held for no longer than was allowed
	NoDue  int `json:"no_due"`  // how many had no allowance
}

// CompletedWork is one piece of work: a case received, or a visit to a step that the officer held or ended. Officers
// list such work in their monthly self-assessment, by number, quality and progress (Decree 335/2025/NĐ-CP art. 14).
type CompletedWork struct {
	Case      string  `json:"case"`      // the id of the case; for a step of a voided case, that of any replacement
	Number    string  `json:"number"`    // its public case number
	District  string  `json:"district"`  // the id of the district in which it was opened
	Procedure string  `json:"procedure"` // the name of the procedure under which the work was done
	Title     string  `json:"title"`     // the title of that procedure
	Step      *string `json:"step"`      // the name of the step; null for the receipt of a case
	Duty      *string `json:"duty"`      // what the step required; null for the receipt of a case

	// Held is the working time for which the officer held the case in this visit, without leave and ruled time.
	Held float64 `json:"held_seconds"`
	// Allowed is the allowance of the step in the case's account. It is null for a receipt, a wait, or a step without one.
	Allowed *float64 `json:"allowed_seconds"`
	// Excess is the part of Held beyond Allowed, which the case's account charges to the officer.
	Excess float64 `json:"excess_seconds"`
	// StepExcess is the excess of the whole step, whoever is charged with it. It is 0 if Allowed is null.
	StepExcess float64 `json:"-"`
	// Received is when the officer first held the case in this visit or, if they never did, when the visit began.
	Received time.Time `json:"received"`
	// Due is the due date of the visit, which may have passed before the officer got the case. It is null if it had none.
	Due *time.Time `json:"due"`
	// DueIsProvisional reports that Due is in a year whose days off are not announced yet.
	DueIsProvisional bool `json:"due_is_provisional"`

	Finished bool                       `json:"finished"`           // whether the officer made the move that ended the visit; true for a receipt
	Did      string                     `json:"did"`                // the title of that move, or a text saying that they did not finish
	Done     *time.Time                 `json:"done"`               // when they made it; null if they did not
	Entry    *int64                     `json:"entry"`              // its sequence number; null if it is not in the journal of Case
	For      *string                    `json:"for"`                // whom they acted for: an officer's id, "applicant", or null
	ForName  string                     `json:"for_name,omitempty"` // the name of that person; omitted if unknown
	Issued   []procedure.IssuedDocument `json:"issued"`             // the documents that the move issued

	Zone calendar.Zone `json:"-"`
}

// WorkLog returns the cases that an officer received in a month, and the steps that they held or ended, whether or not
// they finished them. A step belongs to the month in which they ended it or, if they did not, last held it, with all
// the time that they held it. Confidential cases are left out.
//
// officer is an id or a name, or "" for the caller. month has the form "2026-12", or is "" for the current month.
//
// It needs the right [auth.OpWorkLog] for that officer: officers may see their own work, heads that of their units,
// and auditors everybody's. It returns [engine.ErrNotFound] if the officer is unknown, and [engine.ErrInvalid] if the
// month is malformed.
func (c Client) WorkLog(ctx context.Context, officer, month string) (doc WorkLog, err error) {
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return WorkLog{}, err
	}
	district, officer, err := call.Find.OfficerFor(ctx, auth.OpWorkLog, cmp.Or(officer, call.Who.Officer))
	if err != nil {
		return WorkLog{}, err
	}
	logs, err := call.Districts.Logs(ctx, district)
	if err != nil {
		return WorkLog{}, err
	}

	// The district and each of its predecessors has its own log, calendar and names of officers.
	work := monthlyWork{officer: officer, visits: map[visitID]workedVisit{}}
	var units []unitStaff
	officerName := ""
	for _, log := range logs {
		described, err := call.District(ctx, log)
		if err != nil {
			return WorkLog{}, err
		}

		cal := described.Calendar()
		month = cmp.Or(month, cal.Local(call.At).Format("2006-01"))
		period, err := monthBounds(cal, month)
		if err != nil {
			return WorkLog{}, err
		}

		if err := call.addWork(ctx, &work, log, period); err != nil {
			return WorkLog{}, err
		}

		// The district's own log comes first, so what a predecessor knows of the officer is only a fallback.
		officerName = cmp.Or(officerName, described.NameAt(officer, period.Until))
		if len(units) == 0 {
			units = unitsOfOfficer(described.Register.Timeline, officer, period)
		}
	}

	own := work.own()
	doc = sumWork(own)
	if len(units) > 0 {
		doc.UnitMedianSteps = new(work.medianSteps(mainUnit(units, own).officers))
	}
	doc.Officer = officer
	doc.OfficerName = officerName
	doc.Month = month
	doc.AsOf, err = call.Read.AsOf(ctx, district)
	if err != nil {
		return WorkLog{}, err
	}
	return doc, nil
}

// monthBounds returns the period of a month such as "2026-12".
func monthBounds(cal *calendar.Calendar, month string) (store.TimeRange, error) {
	first, ok := calendar.ParseDate(month + "-01")
	if !ok {
		return store.TimeRange{}, errs.New(errs.ErrInvalid, "cannot read month «%s»; write it like 2026-12", month)
	}

	year, number, _ := first.Civil()
	return store.TimeRange{From: cal.Midnight(first), Until: cal.Midnight(calendar.DateOf(year, number+1, 1))}, nil
}

// addWork adds the work of a month in the log of one district.
func (c *call) addWork(ctx context.Context, work *monthlyWork, district string, month store.TimeRange) error {
	ids, err := c.casesOpenDuring(ctx, district, month)
	if err != nil {
		return errmap.Wrap(err)
	}

	for page := range slices.Chunk(store.Keys(district, ids), rowPage) {
		cases, err := c.Read.CasesForAccounts(ctx, page)
		if err != nil {
			return err
		}
		for _, loaded := range cases {
			work.add(loaded, month)
		}
	}
	return nil
}

// casesOpenDuring returns the sorted ids of the cases whose accounts may reach into a period. The entries of the period
// would not show them all, because a case that is shelved gets none. It leaves out confidential cases, as readLog does.
func (c *call) casesOpenDuring(ctx context.Context, district string, period store.TimeRange) ([]uuid.UUID, error) {
	// isOpen has the cases that had begun by the end of the period. It is false for those that had ended, and got their
	// last entry, before it.
	isOpen := map[uuid.UUID]bool{}
	// withLater includes a replacement that was opened after the period, but has taken over time that lies in it.
	query := logQuery{district: district, from: period.From, to: period.Until, withLater: true}
	err := c.readLog(ctx, query, func(id uuid.UUID, entry *casefile.Entry) error {
		_, hasBegun := isOpen[id]
		if opening := entry.Opening; opening != nil {
			// A replacement begins with the time of the voided case.
			hasBegun = !calendar.Sooner(entry.At, opening.Predecessor.Receipt).After(period.Until)
		}

		if hasBegun {
			isHeld := !entry.Holder.IsZero() // only a case that has ended has no holder
			isOpen[id] = isHeld || !entry.At.Before(period.From)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	maps.DeleteFunc(isOpen, func(_ uuid.UUID, isOpen bool) bool { return !isOpen })
	return slices.SortedFunc(maps.Keys(isOpen), func(a, b uuid.UUID) int { return slices.Compare(a[:], b[:]) }), nil
}

// unitStaff is a unit with everybody who had a role in it at some time of a month.
type unitStaff struct {
	id       string
	officers []string
}

// unitsOfOfficer returns the units in which an officer had a role at some time of a month. A colleague who did no step
// is among their staff, or an officer who does all the work of a unit would seem to do the usual amount. One without a
// role, such as a head who only assigns cases, is not.
func unitsOfOfficer(org *organisation.Timeline, officer string, month store.TimeRange) []unitStaff {
	var units []unitStaff
	for _, inForce := range viewsDuring(org, month) {
		for _, unit := range inForce.Units() {
			i := indexOrLen(units, func(known unitStaff) bool { return known.id == unit.ID })
			if i == len(units) {
				units = append(units, unitStaff{id: unit.ID})
			}
			units[i].add(unit.Officers)
		}
	}
	return slices.DeleteFunc(units, func(unit unitStaff) bool { return !slices.Contains(unit.officers, officer) })
}

// add adds those of some officers who have a role.
func (u *unitStaff) add(officers []organisation.Officer) {
	for _, officer := range officers {
		if len(officer.Roles) > 0 && !slices.Contains(u.officers, officer.ID) {
			u.officers = append(u.officers, officer.ID)
		}
	}
}

// mainUnit returns the first of some units in which most of an officer's work was done.
func mainUnit(units []unitStaff, own []datedWork) unitStaff {
	steps := map[string]int{}
	for i := range own {
		steps[own[i].unit]++
	}
	return slices.MaxFunc(units, func(a, b unitStaff) int { return cmp.Compare(steps[a.id], steps[b.id]) })
}
