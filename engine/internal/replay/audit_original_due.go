package replay

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// noteOriginalDue counts the first promise of the case and its buck-passing, if it was received in the audit's period.
// A voided case counts too, or a void would hide it. A confidential one is in no figure, but may have to be explained.
func (ca *caseAudit) noteOriginalDue() {
	if !ca.isOfPeriod() {
		return
	}
	if !ca.m.Confidential {
		ca.notePassing()
	}

	promise := ca.history.OriginalDue()
	if promise == nil {
		return
	}
	if status := ca.history.CountedOriginalDue(); status != "" && !ca.m.Confidential && !ca.isCountedAcrossVoid() {
		ca.figures.OriginalDues[status]++
	}
	// The sample keeps every case, because a receiver can take time on its own word too.
	if promise.Status != casefile.OriginalDueUnconfirmed {
		return
	}

	ca.unconfirmed.add(ca, 1, math.MaxInt)
	for _, postponement := range promise.Postponements {
		if postponement.AttestedBy == journal.AttestedByOffice && !postponement.IsAll {
			ca.deducted += postponement.Time
		}
	}
}

// isCountedAcrossVoid reports whether the case's first promise counts in its replacement, or in the case that it
// replaces. The two share one promise. A late void keeps it, or a replacement with a longer limit would hide the
// lateness.
func (ca *caseAudit) isCountedAcrossVoid() bool {
	// The promise of such a case is kept on paper, and uncountingActs lists its void.
	isReplaced := ca.replacement != finding.NotReplaced
	if !isReplaced && ca.c.WentBackToPaper(ca.history.Calendar) {
		return true
	}

	isReplacement := ca.earlier != nil && !ca.c.Predecessor.ReceivedAt.IsZero()
	if isReplacement && ca.earlier.HasMissedLimit() {
		return true
	}
	return isReplaced && !ca.c.HasMissedLimit()
}

// notePassing keeps the buck-passing of the case for countPassing.
func (ca *caseAudit) notePassing() {
	isBuckPassing := func(indicator string) bool { return finding.FamilyOf(indicator) == finding.BuckPassing }
	if !slices.ContainsFunc(strings.Fields(ca.summary.Found), isBuckPassing) {
		return
	}

	passers := finding.PassersOf(ca.history, ca.found)
	ca.passed = append(ca.passed, record.NewPassing(ca.history.Calendar.DateOf(ca.c.CountsFrom()), passers))
}

// countPassing adds buck-passing to the figures. It follows all districts, because a case may name any of them.
func (a *audit) countPassing() {
	count := func(standing record.ExplanationStatus, unexplained, explained *int64) {
		switch standing {
		case record.Unexplained:
			*unexplained++
		case record.Explained:
			*explained++
		}
	}

	for _, passing := range a.passed {
		count(passing.For(), &a.verdict.Passed.BuckPassing, &a.verdict.Passed.Explained)
		for _, district := range passing.Districts() {
			row := a.figuresOf(district)
			count(passing.For(district), &row.BuckPassing, &row.Explained)
		}
	}
}

// figuresOf returns the row of a district in the verdict. It adds one if the district was not audited.
func (a *audit) figuresOf(district string) *auditview.AuditFigures {
	i := slices.IndexFunc(a.verdict.Figures, func(f auditview.AuditFigures) bool { return f.District == district })
	if i < 0 {
		i = len(a.verdict.Figures)
		row := auditview.AuditFigures{District: district, OriginalDues: map[casefile.OriginalDueStatus]int64{}}
		a.verdict.Figures = append(a.verdict.Figures, row)
	}
	return &a.verdict.Figures[i]
}

// isOfPeriod reports whether the case was received in the audit's period, or the audit has none.
func (ca *caseAudit) isOfPeriod() bool {
	if ca.verdict.Period == "" {
		return true
	}
	first, last, isValid := ca.verdict.Period.Dates()
	received := ca.history.Calendar.DateOf(ca.c.CountsFrom())
	return !isValid || (first <= received && received <= last)
}

// reportOriginalDues adds one finding with all the district's cases whose first promise is unconfirmed.
func (a *audit) reportOriginalDues() {
	all := &a.unconfirmed
	if all.count == 0 {
		return
	}
	slices.Sort(all.cases)
	shown := tally{cases: all.cases[:min(len(all.cases), maxActCases)]}

	count := i18n.T("%d {case is|cases are} on time only by the office's own unconfirmed record", all.count)
	message := i18n.Join([]i18n.Text{count, i18n.Verbatim(shown.list(maxActCases))}, "")
	if a.deducted > 0 {
		message = i18n.T("%v; working time gained or moved: %v", message, calendar.DurationText(a.deducted))
	}
	a.reportTally(auditview.CheckOriginalDue, all, message)
}

// cutOffMinutes is how long after a cut-off an application may have been held back until then.
const cutOffMinutes = 30

// cutOffActs returns the opening of a punctual case that an officer entered just after a cut-off, if the case needed
// the day that this gained. Its first promise cannot show that, because the first due date includes the day.
func (ca *caseAudit) cutOffActs() []act {
	opening := &ca.entries[0]
	if !opening.ByOfficer() || ca.history.Case.HasMissedLimit() {
		return nil
	}

	cal := ca.history.Calendar
	for _, change := range opening.TimerChanges {
		limit := change.Limit.Limit
		if change.Kind != sla.Start || change.IsPeriod || limit.CutOff <= 0 {
			continue
		}
		cutOff := cal.Zone().At(cal.DateOf(opening.At), limit.CutOff)
		if delay := opening.At.Sub(cutOff); delay < 0 || delay >= cutOffMinutes*time.Minute {
			continue
		}

		due, _, err := cal.Due(limit, cutOff.Add(-calendar.Tick), nil)
		if err != nil { // the calendar does not cover those days, so it proves no gain
			continue
		}
		if cmp.Or(ca.history.Resolved, ca.state.KnownUntil(ca.now)).After(due) {
			what := i18n.T("entered an application less than %d minutes after the daily cut-off time, so that its time limit counts from the next day", cutOffMinutes)
			return []act{evidenceAct(auditview.CheckReceipt, opening, opening.Actor, what)}
		}
	}
	return nil
}

// continuingActs returns the opening of a case that continues one which was just granted, perhaps before the work was
// done. Its first promise cannot show that, because a grant passes none on.
func (ca *caseAudit) continuingActs() []act {
	opening := &ca.entries[0]
	if !ca.c.Predecessor.ContinuesGrant(ca.history.Calendar, opening.At) {
		return nil
	}
	what := i18n.T("entered a just-granted application again as a new case, with a new time limit")
	return []act{evidenceAct(auditview.CheckReceipt, opening, opening.Actor, what)}
}

// childActs returns the time that a child has gained on its office's word. A child has no first promise to show that.
func (ca *caseAudit) childActs() []act {
	gain := ca.history.TimeGainedAsChild()
	if gain == 0 {
		return nil
	}
	what := i18n.T("a child case got more time, which nobody outside its own office has confirmed")
	return []act{{actKey: actKey{check: auditview.CheckOwnWord, what: what}, at: ca.c.Opened, gain: gain}}
}

// correctionActs returns the corrections that may have given a step more time, which no first promise shows. It leaves
// out a case that is listed for its first promise anyway.
func (ca *caseAudit) correctionActs() []act {
	var acts []act
	isReadByRules := func(fieldValue journal.FieldValue) bool { return ca.m.Reads(fieldValue.Name) }

	for i := range ca.entries {
		entry := &ca.entries[i]
		if entry.Kind != journal.Corrected || ca.history.OriginalDueStatus() == casefile.OriginalDueUnconfirmed {
			continue
		}

		undo := func(assumptions *decider.Assumptions) {
			assumptions.Without = append(assumptions.Without, entry.Seq)
			assumptions.Machine = ca.m // so that the old values also choose the limits that started later
		}
		if slices.ContainsFunc(entry.Data, isReadByRules) || entry.AllowsMoreTime() {
			acts = append(acts, entryAct(auditview.CheckCorrection, entry, entry.Correction.By, textCorrected, undo))
		}
	}
	return acts
}

// uncountingActs returns the corrections that took recorded lateness out of the on-time rate.
func (ca *caseAudit) uncountingActs() []act {
	var acts []act
	isLate := ca.history.Case.HasMissedLimit()
	for i := range ca.entries {
		switch entry := &ca.entries[i]; entry.Kind {
		case journal.Voided:
			// These two leave the rate at once. Any other late case counts until it is replaced.
			switch {
			case ca.c.IsDuplicate() && isLate:
				void := entryAct(auditview.CheckCorrection, entry, entry.Correction.By, textVoidedAsDuplicate, nil)
				acts = append(acts, void)
			case ca.c.WentBackToPaper(ca.history.Calendar):
				void := entryAct(auditview.CheckCorrection, entry, entry.Correction.By, textVoidedBacklog, nil)
				acts = append(acts, void)
			}

		case journal.Reopened:
			// The reopening has cancelled the entry that made the case late, and the case has not become late again.
			restored := ca.history.Entries[entry.TakesBack-1].Before
			undoesLateness := ca.history.Entries[i].Before.HasMissedLimit() && !restored.HasMissedLimit()
			if undoesLateness && !isLate {
				acts = append(acts, entryAct(auditview.CheckCorrection, entry, entry.Actor, textReopened, nil))
			}
		}
	}
	return acts
}
