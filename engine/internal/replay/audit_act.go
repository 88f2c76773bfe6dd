package replay

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// act is anything but ordinary work that gives a case more time, takes it out of a count, bypasses an office,
// excuses a delay, or removes evidence.
type act struct {
	actKey
	at time.Time
	// undo changes the premises of a recount, so that it counts without the act. It is nil for an act that is listed
	// without a recount.
	undo func(*casefile.Premises)
}

// actKey is what the acts on one line of the verdict have in common.
type actKey struct {
	check  view.Check
	record int64  // in the register, or 0 for an entry
	by     string // "" if the journal does not show who answers for it
	what   i18n.Text
	// isEvidence marks an act that is listed whatever its effect.
	isEvidence bool
}

// actLine is a line of the verdict.
type actLine struct {
	tally
	first time.Time
}

func recordAct(check view.Check, r *register.Record, what i18n.Text, undo func(*casefile.Premises)) act {
	return act{actKey{check: check, record: r.Position, by: r.By, what: what}, r.At, undo}
}

func entryAct(check view.Check, e *casefile.Entry, by string, what i18n.Text, undo func(*casefile.Premises)) act {
	return act{actKey{check: check, by: cmp.Or(by, register.CommandLine), what: what}, e.At, undo}
}

// evidenceAct returns an act that is listed whatever its effect.
func evidenceAct(check view.Check, e *casefile.Entry, by string, what i18n.Text) act {
	x := entryAct(check, e, by, what, nil)
	x.isEvidence = true
	return x
}

// findActs sets ca.acts to the acts that the verdict must list. It changes nothing else.
//
// An act that gives time is listed if the case would have a worse result without it. If no act has that effect
// alone, all are listed if they have it together.
func (ca *caseAudit) findActs() error {
	bypassing, err := ca.bypassingActs()
	if err != nil {
		return err
	}
	ca.acts = slices.Concat(ca.evidenceActs(), ca.liftingActs(), ca.rebindingActs(), bypassing, ca.vacancyActs())
	versions := append(ca.versionActs(), ca.copyActs()...)
	others := slices.Concat(ca.calendarActs(), ca.correctionActs(), ca.refilingActs())
	if len(versions)+len(others) == 0 {
		return nil
	}
	r := ca.newRecount()
	named := slices.DeleteFunc(slices.Clone(others), func(x act) bool { return !r.isWorseWithout(x) })
	// Without one version the case would have the one before, so only the latest that matters is named.
	if i := slices.IndexFunc(versions, func(x act) bool { return r.isWorseWithout(x) }); i >= 0 {
		named = append(named, versions[i])
	}
	if len(named) == 0 && len(others) > 1 && r.isWorseWithout(others...) {
		named = others
	}
	for i := 0; len(named) == 0 && len(others) > 0 && i < len(versions); i++ {
		if all := append(slices.Clip(others), versions[i]); r.isWorseWithout(all...) {
			named = all
		}
	}
	if ca.acts = append(ca.acts, named...); r.err != nil {
		return ca.discrepancy(ca.c.Seq, redecideFailed(r.err))
	}
	return nil
}

// evidenceActs returns the acts that are listed whatever their effect.
func (ca *caseAudit) evidenceActs() (acts []act) {
	for i := range ca.entries {
		switch e := &ca.entries[i]; {
		case e.Kind == casefile.Erased:
			acts = append(acts, evidenceAct(view.CheckErasure, e, e.Actor, textErased))
		case e.Migration != nil && len(e.Migration.Waived) > 0:
			x := e.Migration
			acts = append(acts, evidenceAct(view.CheckMigration, e, x.By, i18n.T("migrated «%s» from version %d to %d, and waived the step %s", ca.c.Procedure, x.From, x.Version, "«"+strings.Join(x.Waived, "», «")+"»")))
		case e.Kind == casefile.Admitted && !slices.Contains(ca.readersBefore(e), e.Actor):
			acts = append(acts, evidenceAct(view.CheckAdmission, e, e.Actor, i18n.T("admitted «%s» to a confidential case, as an auditor", e.Officer)))
		}
	}
	return acts
}

// readersBefore returns who could read a confidential case just before an entry.
func (ca *caseAudit) readersBefore(e *casefile.Entry) []string {
	var c casefile.Case
	for i := range ca.entries[:e.Seq-1] {
		_ = casefile.Apply(&c, &ca.entries[i]) // auditEntry has applied it
	}
	return casefile.Readers(ca.m, ca.state.Timeline, &c, e.At)
}

// liftingActs returns the calendars that lifted the lateness of finished work. The journal shows their effect, so they
// need no recount. Steps have a line of their own, because a late step does not make a case late.
func (ca *caseAudit) liftingActs() (acts []act) {
	for _, r := range ca.history.Recounts {
		if r.Lifted == nil {
			continue
		}
		record := ca.calendarRecordOf(r.Entry)
		what := i18n.T("corrected the calendar")
		if i := slices.IndexFunc(ca.limitChanges.calendars, func(c calendarChange) bool { return c.record == record }); i >= 0 {
			what = ca.limitChanges.calendars[i].text
		}
		x := recordAct(view.CheckClosure, record, what, nil)
		if r.Timer == procedure.VisitClock {
			x.what = i18n.T("%v, so that a finished step is no longer late", what)
			x.isEvidence = true
		}
		acts = append(acts, x)
	}
	return acts
}

// calendarRecordOf returns the record of the calendar that a Recomputed entry brings.
func (ca *caseAudit) calendarRecordOf(e *casefile.Entry) *register.Record {
	i := e.Register - 1
	for i > 0 && ca.records[i].Kind != register.CalendarKind {
		i--
	}
	return &ca.records[i]
}

// isRecountedBy reports whether a calendar record gave finished work of the case a later due date.
func (ca *caseAudit) isRecountedBy(record *register.Record) bool {
	return slices.ContainsFunc(ca.history.Recounts, func(r history.Recount) bool { return ca.calendarRecordOf(r.Entry) == record })
}

// calendarActs returns the calendars that changed a date on which the case was open, and that have reached it.
func (ca *caseAudit) calendarActs() (acts []act) {
	from := cmp.Or(ca.c.Predecessor.Receipt, ca.c.Arrived)
	to := calendar.Later(ca.now, ca.c.At)
	if ca.c.Ended() {
		to = ca.c.Visit.Stopped
	}
	var changes []*calendarChange
	for i := range ca.limitChanges.calendars {
		c := &ca.limitChanges.calendars[i]
		if (c.record.At.Before(to) || ca.isRecountedBy(c.record)) && c.touches(from, to) {
			changes = append(changes, c)
		}
	}
	for i, c := range changes {
		acts = append(acts, recordAct(view.CheckClosure, c.record, c.text, func(p *casefile.Premises) {
			if p.Calendar == nil {
				p.Calendar = calendarWithout(changes[i:])
			} else { // an earlier one is undone too, and then all are
				p.Calendar = changes[0].before
			}
		}))
	}
	return acts
}

// versionActs returns the acts that gave the case its version and the limits of that version, the latest first.
func (ca *caseAudit) versionActs() (acts []act) {
	opening := &ca.entries[0]
	pinned, chosen := ca.machines[opening.Pins()], opening // by the time of receipt, and the last entry about that time
	var receipts []int64
	for i := range ca.entries {
		switch e := &ca.entries[i]; {
		case e.Kind == casefile.ReceivedEarlier:
			chosen, receipts = e, append(receipts, e.Seq)
		case e.Kind == casefile.CorrectionDeclined && e.Correction.Event == casefile.EventReceivedEarlier:
			chosen = e
		case e.Migration != nil && e.Migration.ForReceipt:
			pinned = ca.machines[e.Pins()]
		}
	}
	// The adoptions up to the opening end with the version in force, and those up to the receipt with the pinned one.
	adoptions := ca.limitChanges.adoptions[ca.c.Procedure]
	inForce := pinned
	for len(adoptions) > 0 && !adoptions[len(adoptions)-1].record.At.Before(opening.At) {
		adoptions = adoptions[:len(adoptions)-1]
	}
	if len(adoptions) > 0 && (chosen != opening || ca.c.Predecessor.Receipt.IsZero()) { // a replacement has the version of the first receipt
		inForce = adoptions[len(adoptions)-1].machine
	}
	for len(adoptions) > 0 && adoptions[len(adoptions)-1].machine.Version != pinned.Version {
		adoptions = adoptions[:len(adoptions)-1]
	}
	for i := 1; i < len(adoptions); i++ {
		if before, x := adoptions[i-1].machine, adoptions[i]; ca.hasOtherLimits(before, x.machine) {
			acts = append(acts, recordAct(view.CheckAdoption, x.record, x.text, underVersion(before, pinned)))
		}
	}
	if inForce.Version != pinned.Version && ca.hasOtherLimits(inForce, pinned) {
		what := textVersionOfReceipt
		switch chosen.Kind {
		case casefile.Opened:
			what = textVersionNotInForce
		case casefile.CorrectionDeclined:
			what = textVersionKept
		}
		acts = append(acts, entryAct(view.CheckCorrection, chosen, chosen.Actor, what, func(p *casefile.Premises) {
			underVersion(inForce, pinned)(p)
			p.Without = append(p.Without, receipts...)
		}))
	}
	former := ca.former
	for i := range ca.entries {
		e := &ca.entries[i]
		if e.Migration == nil {
			continue
		}
		if x := e.Migration; !x.ForReceipt {
			acts = append(acts, entryAct(view.CheckMigration, e, x.By, i18n.T("migrated «%s» from version %d to %d", ca.c.Procedure, x.From, x.Version), underVersion(former[0], former[0]))) // a migration keeps how the clocks run
		}
		former = former[1:]
	}
	slices.Reverse(acts)
	return acts
}

// hasOtherLimits reports whether the choice between two versions can change the result of the case.
func (ca *caseAudit) hasOtherLimits(before, after *procedure.Machine) bool {
	return len(before.Clocks) == 0 || !ca.c.Ended() || before.Confidential != after.Confidential || slices.ContainsFunc(before.Clocks, func(was *procedure.Clock) bool {
		is := after.Clock(was.Name)
		return is == nil || !was.RunsLike(is) || !was.Within.Equal(is.Within)
	})
}

// underVersion returns the premises under which a case that is pinned to one version has the clocks and limits of m.
func underVersion(m, pinned *procedure.Machine) func(*casefile.Premises) {
	return func(p *casefile.Premises) {
		p.Machine = m
		p.Clocks = slices.DeleteFunc(slices.Clone(m.Clocks), func(k *procedure.Clock) bool {
			own := pinned.Clock(k.Name)
			return own != nil && own.RunsLike(k)
		})
	}
}

// correctionActs returns the corrections that may have given the case more time, or taken it out of a count.
func (ca *caseAudit) correctionActs() (acts []act) {
	for i := range ca.entries {
		e := &ca.entries[i]
		switch {
		case e.Kind == casefile.Corrected && slices.ContainsFunc(e.Data, func(d casefile.Datum) bool { return ca.m.Reads(d.Name) }):
			acts = append(acts, entryAct(view.CheckCorrection, e, e.Correction.By, textCorrected, func(p *casefile.Premises) {
				if p.Without = append(p.Without, e.Seq); p.Machine == nil && len(ca.former) == 0 {
					p.Machine = ca.m // so that the old values also choose the limits that started later
				}
			}))
		case e.Kind == casefile.Voided && e.Correction.DuplicateOf != "" && hasOverdueClock(ca.entries):
			acts = append(acts, entryAct(view.CheckCorrection, e, e.Correction.By, textVoidedAsDuplicate, nil))
		case e.Kind == casefile.Reopened && hasOverdueClock(ca.entries[e.TakesBack-1:i]) && !hasOverdueClock(ca.entries[i:]):
			acts = append(acts, entryAct(view.CheckCorrection, e, e.Actor, textReopened, nil))
		}
	}
	return acts
}

// hasOverdueClock reports whether entries record that a clock ran out, and do not lift that.
func hasOverdueClock(entries []casefile.Entry) bool {
	return slices.ContainsFunc(entries, func(e casefile.Entry) bool {
		return e.Kind == casefile.Expired && e.Deadline.Class == casefile.Overdue && e.Deadline.Timer != procedure.VisitClock &&
			!slices.ContainsFunc(entries, func(x casefile.Entry) bool { return x.Deadline.Lifts == e.Seq })
	})
}

// refilingActs returns the ending of an earlier case, if this one has taken its place.
func (ca *caseAudit) refilingActs() []act {
	earlier, opening := &ca.predecessor, &ca.entries[0]
	if earlier.Due.IsZero() || !earlier.IsRefiled(ca.state.Calendar(opening.Calendar), opening.At) {
		return nil
	}
	what := textRefiled
	if !earlier.Receipt.IsZero() {
		what = textEnteredAgain
	}
	x := entryAct(view.CheckRefiling, opening, earlier.EndedBy, what, func(p *casefile.Premises) {
		p.Predecessor = earlier
		p.EarlierClock = ca.earlier.Clock(earlier.Clock)
	})
	x.at = earlier.Ended
	return []act{x}
}

// recount counts one case again without some of its acts.
type recount struct {
	*caseAudit
	entries []casefile.Entry // with those that have fallen due, but are not written yet
	now     time.Time
	err     error // the first
}

func (ca *caseAudit) newRecount() *recount {
	r := &recount{caseAudit: ca, entries: ca.entries, now: calendar.Later(ca.now, ca.c.At)}
	if !ca.c.Ended() || len(ca.history.Recounts) > 0 {
		var due casefile.Decision
		r.err = casefile.DecideIn(ca.m, ca.state, ca.state.Timeline, ca.c, nil, r.now, &due)
		r.entries = slices.Concat(ca.entries, due.Entries)
	}
	return r
}

// result is how a case counts in the figures, from the best to the worst.
type result int

const (
	onTime      result = iota // or uncounted
	stepOverdue               // it is on the overdue list for its present step alone
	late
)

// isWorseWithout reports whether the case would have a worse result without some acts.
func (r *recount) isWorseWithout(acts ...act) bool {
	var p casefile.Premises
	for _, x := range acts {
		if x.undo == nil {
			return true
		}
		x.undo(&p)
	}
	runs, err := casefile.Recount(p, r.state, r.entries, r.now)
	r.err = cmp.Or(r.err, err)
	var is, would, isStep, wouldStep result
	for _, run := range runs {
		if run.Timer != procedure.VisitClock || len(r.m.Clocks) == 0 {
			is = max(is, resultIf(run.WasLate, late))
			would = max(would, resultIf(run.WouldBeLate, late))
		} else if !r.c.Ended() {
			isStep = resultIf(run.WasLate, stepOverdue)
			wouldStep = resultIf(run.WouldBeLate, stepOverdue)
		}
	}
	if r.m.Confidential && p.Machine != nil && !p.Machine.Confidential { // no figure counts it as it is
		is, isStep = onTime, onTime
	}
	return max(would, wouldStep) > max(is, isStep)
}

func resultIf(isLate bool, then result) result {
	if isLate {
		return then
	}
	return onTime
}

// noteAct adds the case to the line of an act, once.
func (ca *caseAudit) noteAct(i int) {
	x := &ca.acts[i]
	if slices.ContainsFunc(ca.acts[:i], func(earlier act) bool { return earlier.actKey == x.actKey }) {
		return
	}
	line := cmp.Or(ca.actLines[x.actKey], &actLine{first: x.at})
	if ca.actLines[x.actKey] = line; x.at.Before(line.first) {
		line.first = x.at
	}
	line.add(ca, 1, math.MaxInt)
}

// maxActCases is how many of its cases the line of an act names. The JSON has all.
const maxActCases = 20

// reportActs adds one line for each act of the district, in the order of time.
func (a *audit) reportActs() {
	for _, k := range slices.SortedFunc(maps.Keys(a.actLines), func(x, y actKey) int {
		return cmp.Or(a.actLines[x].first.Compare(a.actLines[y].first), cmp.Compare(x.record, y.record), cmp.Compare(x.by, y.by), cmp.Compare(x.what.EN, y.what.EN))
	}) {
		line := a.actLines[k]
		slices.Sort(line.cases)
		shown := tally{cases: line.cases[:min(len(line.cases), maxActCases)]}
		effect := i18n.T("cases that would be late without that")
		if k.isEvidence {
			effect = i18n.T("count::cases")
		}
		a.report(view.AuditFinding{
			Check: k.check, By: k.by, At: &line.first, Record: k.record, Count: line.count, Cases: line.cases,
			Message: i18n.T("%v: %v; %v: %d%s", a.origin(line.first, k.by, k.record), k.what, effect, line.count, shown.list(maxActCases)),
		})
	}
}

var (
	textErased            = i18n.T("erased personal values")
	textCorrected         = i18n.T("corrected a value that decides the time limit")
	textReopened          = i18n.T("reopened a case, which undid its lateness")
	textVersionOfReceipt  = i18n.T("stated an earlier receipt, which gave a case an earlier version")
	textVersionKept       = i18n.T("declined an earlier receipt, but the case kept the version of that time")
	textVersionNotInForce = i18n.T("opened a case under an earlier version than the one in force")
	textVoidedAsDuplicate = i18n.T("voided an overdue case as a duplicate")
	textEnteredAgain      = i18n.T("voided a case, which was entered again with a longer time limit")
	textRefiled           = i18n.T("ended a case as withdrawn or refused, which was then filed again")
)
