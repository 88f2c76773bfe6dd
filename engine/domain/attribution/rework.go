package attribution

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/loop"
)

// All visits to a step share one time budget, so whoever must repeat a step would pay for having the case sent back.
// This file prevents that. Time is rework if it is:
//
//   - the answer to a return, given within [loop.Grace];
//   - any other repeat of a step after a return or on a repeated request, done within the step's whole budget; or
//   - a stay of at most [loop.Grace] after a forward that came back.
//
// A holder who takes longer keeps every hour. Rework is charged to [Span.Payer], which is the sender if the sender is
// named for an empty pass. Otherwise a unit that sent the case away keeps its own rework, and the rest goes to
// [LoopParty].

// detour is a return or a forward, and the visit during which it was made.
type detour struct {
	entry *history.Entry
	visit *StateVisit
}

// sender returns the unit or office that sent the case away, or "" for the zero detour.
func (d detour) sender() string {
	if d.entry == nil {
		return ""
	}
	return d.entry.Before.Assignee.Party()
}

// lap is the part of a case from one return to the next. The zero lap precedes the first return.
type lap struct {
	detour
	first *StateVisit // the visit to which the case was returned
}

func (v *StateVisit) endsWithReturn() bool { return v.End != nil && v.End.Route.IsReturn() }

func (a *Breakdown) addLaps() {
	a.PromptFor = math.MaxInt64
	for i := 1; i < len(a.Visits); i++ {
		before, visit := a.Visits[i-1], a.Visits[i]
		visit.lap = before.lap
		if before.endsWithReturn() {
			visit.lap = lap{detour: detour{before.End, before}, first: visit}
		}
	}
}

// markRework sets Payer in the spans of row that are rework. The row's budget must be set.
func (a *Breakdown) markRework(row *Row) {
	if !row.HasBudget || row.Spans[0].Visit == nil || row.Spans[0].ProlongsWait() {
		return
	}

	// A request that repeats a step of its parent got only what the earlier requests left.
	balance := a.history.Case.Balance
	parentsBudget := time.Duration(balance.Allowed) * time.Minute

	for i, spans := range runs(row.Spans, func(s *Span) lap { return s.Visit.lap }) {
		switch {
		case i > 0:
			a.markRepeat(spans, max(row.Allowed, parentsBudget))
		case !balance.IsZero():
			a.markIfPrompt(spans, parentsBudget, detour{}, spans[0].Assignee.Unit)
		}
		a.markForwardedStays(spans)
	}
	a.addRework(row)
}

// markRepeat marks the spans in which a step with the given budget was repeated during one lap.
func (a *Breakdown) markRepeat(spans []*Span, budget time.Duration) {
	first, last := spans[0].Visit, spans[len(spans)-1].Visit
	limit, isReceiver := budget, first == first.lap.first
	if isReceiver {
		limit = loop.Grace
	}

	// A unit that sends the case further back keeps its time. Otherwise it could turn a slow answer into a prompt one,
	// by returning the case halfway through.
	keeper := first.lap.sender()
	if last.endsWithReturn() && (!isReceiver || last.End.Assignee.Party() != keeper) {
		keeper = last.End.Before.Assignee.Unit
	}

	// A unit that the case only passed through on a forward is judged by markForwardedStays.
	isPassingThrough := func(s *Span) bool { return s.isPassedOn && s.Assignee.Unit != spans[0].Assignee.Unit }
	a.markIfPrompt(slices.DeleteFunc(slices.Clone(spans), isPassingThrough), limit, first.lap.detour, keeper)
}

// markForwardedStays marks the stays of the units that got the case by a forward, and promptly sent it on its way back.
func (a *Breakdown) markForwardedStays(spans []*Span) {
	stays := runs(spans, func(s *Span) string { return s.Assignee.Unit })
	if len(stays) < 3 { // there and back
		return
	}
	lastUnit := spans[len(spans)-1].Assignee.Unit

	// In A→B→A→B→A, only A has sent the case round. B has merely declined it.
	var path loop.Path
	beganLoop := map[string]bool{}
	for _, stay := range stays {
		unit, loops := stay[0].Assignee.Unit, path.Loops
		path.Visit(loop.Place{Unit: unit})
		beganLoop[unit] = beganLoop[unit] || path.Loops > loops
	}

	hadCase := map[string]bool{}
	isBack := func(stay []*Span) bool { return hadCase[stay[0].Assignee.Unit] }
	for i, stay := range stays {
		unit, cause := stay[0].Assignee.Unit, detour{stay[0].forward, stay[0].Visit}
		// A unit that began a loop keeps its time, unless the unit that declined the case has it after all.
		keepsTime := beganLoop[unit] && cause.sender() != lastUnit
		if cause.entry != nil && !keepsTime && slices.ContainsFunc(stays[i+1:], isBack) {
			a.markIfPrompt(stay, loop.Grace, cause, "")
		}
		hadCase[unit] = true
	}
}

// markIfPrompt marks the work in spans as rework after cause, unless it took longer than limit. Whatever the unit
// keeper did stays within that unit.
func (a *Breakdown) markIfPrompt(spans []*Span, limit time.Duration, cause detour, keeper string) {
	work := slices.DeleteFunc(slices.Clone(spans), func(s *Span) bool {
		return s.Reason != Held && s.Reason != Unassigned && s.Reason != Leave
	})
	left := limit
	for _, span := range work {
		left -= span.Time
	}
	if left < 0 {
		return
	}

	sender, isNamed := a.namedSenders()[cause.entry]
	for _, span := range work {
		switch {
		case span.Party.Unit == keeper && sender.Unit != keeper:
			span.Payer = span.Party.WithoutOfficer()
		case isNamed:
			span.Payer = sender
		default:
			span.Payer = Party{Kind: LoopParty}
		}
		span.cause = cause
		if span == &a.Spans[len(a.Spans)-1] {
			a.PromptFor = left
		}
	}
}

// namedSenders returns the district's units and officers whom a finding names for an empty pass, by the entry of each
// pass. It includes the passes of any voided case that this one replaces. The result is cached.
func (a *Breakdown) namedSenders() map[*history.Entry]Party {
	h := a.history
	if a.senders != nil || h.Machine == nil {
		return a.senders
	}

	a.senders = map[*history.Entry]Party{}
	if voided := h.Relatives[h.Case.Follows].History; voided != nil && !h.Case.Predecessor.ReceivedAt.IsZero() {
		maps.Copy(a.senders, Of(voided).namedSenders())
	}

	passes := PassesOf(h, func() *Breakdown { return a })
	for _, judgement := range passes.Judge(h.Case.Seq) {
		for _, evidence := range judgement.Evidence {
			pass, named := &passes[evidence.Index], judgement.Party
			if !pass.IsEmpty || named.Unit == "" || pass.isByOtherOffice() {
				continue
			}

			entry := &h.Entries[pass.Seq-1]
			sender := Party{Kind: UnitParty, District: h.DistrictAt(entry.At), Unit: named.Unit, Officer: named.Officer}
			if named.Officer != "" {
				sender.Kind = OfficerParty
			}
			a.senders[entry] = sender
		}
	}
	return a.senders
}

// runs splits spans wherever their key changes.
func runs[K comparable](spans []*Span, key func(*Span) K) (all [][]*Span) {
	start := 0
	for i := range spans {
		if i+1 == len(spans) || key(spans[i+1]) != key(spans[i]) {
			all = append(all, spans[start:i+1])
			start = i + 1
		}
	}
	return all
}

// IsRework reports whether s has working time that is charged to s.Payer instead of s.Party.
func (s *Span) IsRework() bool { return s.Time > 0 && s.Payer != (Party{}) }

// ownTime returns the part of s that can be charged to s.Party.
func (s *Span) ownTime() time.Duration {
	if s.IsRework() {
		return 0
	}
	return s.Time
}

// addRework totals the rework in row by payer, in the order in which they are charged: LoopParty first, and then the
// units, beginning with the last to join the case. A sender thus pays before its receiver. If they paid in proportion,
// a further return would raise what the receiver owes for its own earlier passes.
func (a *Breakdown) addRework(row *Row) {
	for _, span := range row.Spans {
		if span.IsRework() {
			row.Rework.Add(span.Payer, span.Time)
		}
	}

	joined := func(payer Party) int {
		if payer.Kind == LoopParty {
			return len(a.Spans)
		}
		return slices.IndexFunc(a.Spans, func(s Span) bool { return s.Assignee.Unit == payer.Unit })
	}
	slices.SortStableFunc(row.Rework, func(x, y Charge) int { return joined(y.Party) - joined(x.Party) })
}

// chargeRework charges overrun to the payers in r.Rework in turn, and takes each payer's last hours for the delay.
func (r *Row) chargeRework(overrun time.Duration) {
	for _, charge := range r.Rework {
		left := min(overrun, charge.Time)
		overrun -= left
		r.Reworked.Add(charge.Party, left)
		r.Charges.Add(charge.Party, left)

		for _, span := range slices.Backward(r.Spans) {
			if span.Payer != charge.Party || left == 0 {
				continue
			}
			span.Overrun = min(span.Time, left)
			left -= span.Overrun
			if span.Payer.Kind == OfficerParty { // count it for the visit in which the officer sent the case away
				holding := span.cause.visit.holdingOf(span.Payer)
				holding.Overrun += span.Overrun
				holding.Until = calendar.Later(holding.Until, whole(span.cause.entry.EffectiveAt()))
			}
		}
	}
}

// OverrunAfterReturn returns how much of the overrun in spans an officer incurred in repeating a step slowly, and the
// entry that sent the case back. A journal cannot tell whether such work was needed, so whoever reports the charge
// should mention the return. If several parties returned the case, only the last of them counts.
func OverrunAfterReturn(spans []*Span, officer string) (overrun time.Duration, returned *history.Entry) {
	var last detour
	for _, span := range slices.Backward(spans) {
		if span.Party.Officer != officer || span.Overrun == 0 || span.IsRework() {
			continue
		}

		current := span.Visit.lap
		isRepeat := current.first == span.Visit || current != span.Visit.Row.Spans[0].Visit.lap
		if isRepeat && last.entry == nil {
			last = current.detour
		}
		if isRepeat && current.sender() == last.sender() {
			overrun += span.Overrun
		}
	}
	return overrun, last.entry
}
