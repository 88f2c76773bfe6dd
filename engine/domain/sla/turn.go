package sla

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Holder is the officer whose turn it is to do a step. Officer is "" while the case is in the queue of Unit.
type Holder struct{ Unit, Officer string }

// Budget is the working time that a step offers to each holder. The step timer and the time breakdown both take a
// turn's time from [Budget.Allowance], so that people are charged only for the dates that they were shown.
type Budget struct {
	// Limit is the step's time limit or, if IsRest is set, the limit of the whole case.
	Limit time.Duration
	// IsRest means that the step gets the rest of the total. TotalLeft is then the time until the case is due.
	IsRest    bool
	TotalLeft time.Duration
}

// Allowance returns the length of a turn, of which its holder has already had the time used.
//
// A turn gets the step's whole limit, whatever other holders did before. In a step that gets the rest of the total, it
// ends when the case is due, but lasts at least a quarter of the total. For example, if the total is 80 hours and 30
// are left, a new turn gets 30. If 5 are left, it gets 20.
func (b Budget) Allowance(used time.Duration) time.Duration {
	if b.IsRest {
		return max(used+b.TotalLeft, Quarter(b.Limit).Truncate(time.Minute))
	}
	return b.Limit
}

// Quarter returns the part of a limit that counts as brief. A stay of up to that length in a unit's queue becomes part
// of the turn of whoever takes the case, and a loss of up to that length is charged to nobody.
func Quarter(limit time.Duration) time.Duration { return limit / 4 }

// IsInDays reports whether limit is "same day", or a number of days or months. Such a limit ends with a day, so it has
// more working hours if it starts in the morning than if it starts in the evening.
func IsInDays(limit calendar.Limit) bool {
	switch limit.Unit {
	case calendar.SameDay, calendar.WorkingDay, calendar.Day, calendar.Month:
		return true
	default:
		return false
	}
}

// shortestSameDayTurn is the fewest working minutes that a later turn in a "same day" step gets. It is a quarter of a
// working day, which is also what the usual cut-off at 15:00 leaves.
const shortestSameDayTurn = 120

// OfTurn returns the limit and the balance with which the step timer starts for holder. The balance b comes from
// [Counter.Balance] for visits, but its Used must be only the holder's own time.
//
// A limit in days is counted from the start of each turn. For example, a turn of 1 working day that begins on Tuesday
// at 8:30 is due at closing time on Wednesday, whenever the first turn began. A resumed turn keeps its hours, or gets
// more if the step's limit has grown since it began. If the step timer was extended, a turn instead gets the most hours
// that any turn has had, so that the extension is not lost.
//
// A new turn of "same day" lasts at least 2 working hours. If the office is open from 8:00 to 17:00, and the limit has
// no cut-off, a turn that begins at 16:30 is thus due at 9:30 on the next working day.
func (c Counter) OfTurn(b Balance, holder Holder, start time.Time, visits []StateVisit) (Limit, Balance) {
	if !IsInDays(b.Whole.Limit) {
		return b.Left(), b
	}

	var shortest int64
	if b.Whole.Unit == calendar.SameDay {
		shortest = shortestSameDayTurn
	}

	longest := shortest   // the most minutes that the limit gives any turn
	var own, queued int64 // the minutes of the holder's turn, and of the queue's turn, which the holder may take over
	for _, visit := range visits {
		if visit.Step != visits[0].Step {
			continue
		}
		allowed := visit.Spent + c.minutesOf(visit.Limit, visit.Started, visit.Pauses)
		if visit.Spent == 0 {
			whole := c.minutesOf(b.Whole.Limit, visit.Started, visit.Pauses)
			longest, allowed = max(longest, whole), max(allowed, whole)
		}
		switch visit.Holder {
		case holder:
			own = max(own, allowed)
		case Holder{Unit: holder.Unit}:
			queued = max(queued, allowed)
		}
	}

	switch {
	case b.Allowed > longest+1: // extended by more than the minute that Left gives a turn which is used up
	case b.Used == 0 && c.minutesOf(b.Whole.Limit, start, nil) < shortest:
		b = Balance{Since: start, Allowed: shortest}
	case b.Used == 0:
		return b.Whole, Balance{Since: start, Whole: b.Whole}
	default:
		b.Allowed = cmp.Or(own, queued, b.Allowed)
	}
	return b.Left(), b
}

// UsedBy returns how many working minutes holder has spent on their turn in step, according to visits. An officer who
// acts straight from the queue within a quarter of the limit takes over the queue's time, as if by a claim.
func (c Counter) UsedBy(holder Holder, step string, visits []StateVisit) int64 {
	used := map[Holder]int64{}
	for _, visit := range visits {
		if visit.Step != step {
			continue
		}
		used[visit.Holder] += c.minutesUntil(&visit, visit.Stopped)

		taker := Holder{Unit: visit.Holder.Unit, Officer: visit.TakenBy}
		if _, hasOwnTurn := used[taker]; visit.TakenBy == "" || hasOwnTurn {
			continue
		}
		allowed := visit.Spent + c.minutesOf(visit.Limit, visit.Started, visit.Pauses)
		if time.Duration(used[visit.Holder])*time.Minute <= Quarter(time.Duration(allowed)*time.Minute) {
			used[taker], used[visit.Holder] = used[visit.Holder], 0
		}
	}
	return used[holder]
}
