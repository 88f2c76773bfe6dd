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
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// WorkLog is an officer's work in one month, as their self-assessment lists it.
type WorkLog struct {
	Officer     string `json:"officer"`                // the id of the officer
	OfficerName string `json:"officer_name,omitempty"` // the officer's name; omitted if unknown
	Month       string `json:"month"`                  // the month in local time, such as "2026-12"
	WorkTotals
	Kinds []WorkCount     `json:"kinds"` // the counts for each move of each procedure
	Items []CompletedWork `json:"items"` // every piece of work, in the order in which it was done
	AsOf  view.AsOf       `json:"as_of"` // the time and the log positions that the response reflects
}

// WorkCount counts one kind of work: one move of one procedure.
type WorkCount struct {
	Procedure string `json:"procedure"` // the name of the procedure
	Title     string `json:"title"`     // the title of that procedure
	Did       string `json:"did"`       // the title of the move
	WorkTotals
}

// WorkTotals counts work by timeliness.
type WorkTotals struct {
	Count      int `json:"count"`       // the number of pieces of work: the sum of InTime, Late, LateBefore and NoDue
	InTime     int `json:"in_time"`     // how many were done by their due date
	Late       int `json:"late"`        // how many reached the officer in time and were done late
	LateBefore int `json:"late_before"` // how many were already late when they came, which is not the officer's lateness
	NoDue      int `json:"no_due"`      // how many had no due date
}

// CompletedWork is one piece of work: a case received or a step completed. Officers list such work in their monthly
// self-assessment, by number, quality and progress (Decree 335/2025/NĐ-CP art. 14).
type CompletedWork struct {
	Case       string                     `json:"case"`               // the id of the case
	Number     string                     `json:"number"`             // its public case number
	District   string                     `json:"district"`           // the id of the district in which it was opened
	Procedure  string                     `json:"procedure"`          // the name of its procedure
	Title      string                     `json:"title"`              // the title of that procedure
	Duty       *string                    `json:"duty"`               // what the step required; null for the receipt of a case
	Did        string                     `json:"did"`                // the title of the move that the officer made
	Entry      int64                      `json:"entry"`              // the sequence number of that move in the case's journal
	For        *string                    `json:"for"`                // whom they acted for: an officer's id, "applicant", or null
	ForName    string                     `json:"for_name,omitempty"` // the name of that person; omitted if unknown
	Issued     []procedure.IssuedDocument `json:"issued"`             // the documents that the move issued
	Received   time.Time                  `json:"received"`           // when the step came to the officer or, if only their leave made it late, when that ended
	Due        *time.Time                 `json:"due"`                // the due date of the step; null if it had none or the office was waiting
	Done       time.Time                  `json:"done"`               // when the move was made
	Late       bool                       `json:"late"`               // whether Done is after Due
	LateBefore bool                       `json:"late_before"`        // whether it was already late when it reached the officer
	Worked     float64                    `json:"worked_seconds"`     // the working time for which they owed the step and were not on leave, in seconds
	// DueIsProvisional reports that Due is in a year whose days off are not announced yet.
	DueIsProvisional bool `json:"due_is_provisional"`

	Zone calendar.Zone `json:"-"`
}

// WorkLog returns the work that an officer completed in a month. officer is an id or a name, or "" for the caller.
// month has the form "2026-12", or is "" for the current month. Confidential cases are left out.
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
	var all []CompletedWork
	officerName := ""
	for _, log := range logs {
		described, err := call.District(ctx, log)
		if err != nil {
			return WorkLog{}, err
		}

		cal := described.Calendar()
		month = cmp.Or(month, cal.Local(call.At).Format("2006-01"))
		from, to, err := monthBounds(cal, month)
		if err != nil {
			return WorkLog{}, err
		}

		items, err := call.completedWork(ctx, log, officer, from, to)
		if err != nil {
			return WorkLog{}, err
		}
		all = append(all, items...)
		// The district's own log comes first, so a predecessor's name for the officer is only a fallback.
		officerName = cmp.Or(officerName, described.NameAt(officer, to))
	}

	doc = sumWork(all)
	doc.Officer = officer
	doc.OfficerName = officerName
	doc.Month = month
	doc.AsOf, err = call.Read.AsOf(ctx, district)
	if err != nil {
		return WorkLog{}, err
	}
	return doc, nil
}

// monthBounds returns the start of a month such as "2026-12", and the start of the next.
func monthBounds(cal *calendar.Calendar, month string) (from, to time.Time, err error) {
	first, ok := calendar.ParseDate(month + "-01")
	if !ok {
		return time.Time{}, time.Time{}, errs.New(errs.ErrInvalid, "cannot read month «%s»; write it like 2026-12", month)
	}

	year, number, _ := first.Civil()
	return cal.Midnight(first), cal.Midnight(calendar.DateOf(year, number+1, 1)), nil
}

// completedWork returns the work that an officer completed in [from, to), according to the log of one district. It
// leaves out confidential cases, as readLog does.
func (c *call) completedWork(
	ctx context.Context, district, officer string, from, to time.Time,
) (all []CompletedWork, err error) {
	// The log shows which cases the officer worked on. The work is then described from each whole case.
	workedOn := map[uuid.UUID]bool{}
	query := logQuery{district: district, from: from, to: to}
	err = c.readLog(ctx, query, func(id uuid.UUID, entry *casefile.Entry) error {
		if isCompletedWork(entry, officer, from, to) {
			workedOn[id] = true
		}
		return nil
	})
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	keys := store.Keys(district, slices.Collect(maps.Keys(workedOn)))
	for page := range slices.Chunk(keys, rowPage) {
		cases, err := c.Read.Cases(ctx, page)
		if err != nil {
			return nil, err
		}

		for _, loaded := range cases {
			items, err := completedWorkIn(loaded, officer, from, to)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			all = append(all, items...)
		}
	}
	return all, nil
}
