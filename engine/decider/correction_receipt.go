package decider

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// ReceiptVersions are the versions to which a case migrates when an earlier receipt is carried out, and
// when it is declined. Each is nil if the case keeps its version then.
type ReceiptVersions struct{ IfConfirmed, IfDeclined *procedure.Machine }

// For returns the version for an entry of the kind ReceivedEarlier or CorrectionDeclined.
func (v ReceiptVersions) For(kind journal.Kind) *procedure.Machine {
	if kind == journal.CorrectionDeclined {
		return v.IfDeclined
	}
	return v.IfConfirmed
}

// checkReceiveEarlier returns why the receipt of a case cannot be dated back, or a zero text. A request that was made
// while the case was open may still be confirmed after its end.
func checkReceiveEarlier(c *casefile.Case) i18n.Text {
	isRequested := c.Pending != nil && c.Pending.Event == journal.EventReceivedEarlier
	switch {
	case c.Ended() && !isRequested:
		return textReceiptTooLate
	case c.Parent.Case != "":
		return textReceiptOfChild
	case c.CameByTransfer() && !slices.ContainsFunc(c.Fold.Supplies, casefile.Supply.IsCorrectable):
		return textReceiptOfSuccessor
	}
	return i18n.Text{}
}

// mayCorrectReceipt reports whether an officer is of the receiving unit. Its holder may have received a supplement.
func (d *env) mayCorrectReceipt(officer string) bool {
	if len(d.c.Fold.Supplies) == 0 || d.isEdition4() {
		return d.received(officer)
	}
	return d.receivedOrHolds(officer)
}

// receiptFields asks for a time between the start of the calendar and the entry of whatever was received last.
func (d *env) receiptFields(now time.Time) []Field {
	received, latest := d.c.Arrived, d.c.Opened
	for _, supplied := range d.c.Fold.Supplies {
		if supplied.IsCorrectable() {
			received = supplied.Came
			latest = supplied.Entered
		}
	}
	if latest.Equal(received) || latest.Equal(now) { // the time must be another, and past
		latest = latest.Add(-calendar.Tick)
	}

	label := labelReceivedAt
	if latest.After(d.c.Opened) {
		label = labelEitherReceivedAt
	}
	return []Field{d.statedField(label, d.cal.Midnight(d.cal.Data().From), latest)}
}

// statedField returns the required field for Command.Stated, with its inclusive bounds.
func (d *env) statedField(title i18n.Text, from, until time.Time) Field {
	return Field{
		Name:   casefile.StatedName,
		Title:  title,
		kind:   valueField,
		Type:   procedure.Instant,
		Need:   Required,
		Filled: !d.cmd.Stated.IsZero(),
		Min:    from.UTC().Format(time.RFC3339Nano),
		Max:    until.UTC().Format(time.RFC3339Nano),
	}
}

// receiveEarlier completes and emits the draft that corrects a time of receipt. The time until the opening
// is charged to the holder that receiver returns, or to nobody if it belongs to the backlog; see isBacklog.
func (d *decider) receiveEarlier(e *journal.Entry) error {
	asked := e.Correction
	d.setFacts(nil, "", e.At)
	switch {
	case d.isEdition4() && !asked.Stated.Before(d.c.Arrived):
		return d.refuse(casefile.CodeNeeds, textNotEarlier(d.minute(d.c.Arrived)), casefile.StatedName)
	case asked.Stated.After(d.c.Opened):
		return d.correctSupply(e)
	case d.c.CameByTransfer(): // its desk would be charged with the time that the other district took
		return d.refuse(casefile.CodeNeeds, textReceiptOfSuccessor, casefile.StatedName)
	case asked.Stated.Equal(d.c.Arrived):
		return d.refuse(casefile.CodeNeeds, textSameReceipt, casefile.StatedName)
	}
	if first := d.cal.Midnight(d.cal.Data().From); asked.Stated.Before(first) {
		return d.refuse(casefile.CodeNeeds, textBeforeCalendar(d.cal.Zone().Format(first, "{date}")), casefile.StatedName)
	}

	e.Gap = journal.Gap{From: asked.Stated, To: d.c.Arrived}
	if !d.isBacklog(e) {
		e.Gap.Assignee = d.receiver(asked)
	}

	for timer := range d.c.TimersAndPeriods {
		if !timer.FromReception || d.c.StartByReceipt(timer, e).Equal(timer.FirstStarted) {
			continue
		}
		if err := d.recalculateFromReceipt(e, timer.Name, 1); err != nil {
			return err
		}
	}

	return d.emitAndMigrate(e)
}

// correctSupply completes and emits the draft that corrects when the applicant came. Waits do not overlap, so the stated
// time tells which of them is meant.
func (d *decider) correctSupply(e *journal.Entry) error {
	stated := e.Correction.Stated
	i := slices.IndexFunc(d.c.Fold.Supplies, func(s casefile.Supply) bool {
		return !stated.Before(s.Awaited) && !stated.After(s.Entered)
	})
	if i < 0 {
		return d.refuse(casefile.CodeNeeds, textAfterEntry(d.minute(d.c.Opened)), casefile.StatedName)
	}
	supplied := d.c.Fold.Supplies[i]
	if stated.Equal(supplied.Came) {
		return d.refuse(casefile.CodeNeeds, textSameSupply(d.minute(d.c.Opened)), casefile.StatedName)
	}

	e.Correction.Supply = supplied.Seq
	e.Gap = journal.Gap{From: stated, To: supplied.Came, Assignee: supplied.Assignee}
	for _, began := range supplied.Timers {
		if err := d.recalculateFromReceipt(e, began.Timer, began.Run); err != nil {
			return err
		}
	}
	return d.emitReceipt(e)
}

// keptStart returns the earlier time from which a run of a timer that the draft starts is counted, or zero. A first
// run that reception starts counts from the receipt. Any other run may count from when the applicant came.
func (d *env) keptStart(e *journal.Entry, timer string, run int) time.Time {
	switch {
	case run == 1 && !d.c.Started():
		return d.c.Predecessor.ReceivedAt
	case run == 1 && d.c.IsReception(e) && d.countsFromArrival(e) && !d.m.IsPeriod(timer):
		return d.c.Arrived
	case run == 1 && d.c.IsReception(e):
		return calendar.Earliest(d.c.StatedReceipt(), d.unmatchedReceipt())
	}
	return e.StatedSupply()
}

// backlogWithin is how long after first adopting a procedure a district may enter the cases that it received before.
var backlogWithin = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// isBacklog reports whether the draft dates the receipt before the district first adopted the procedure, for a case
// that was opened soon after that adoption. Nobody could have entered such a case sooner. A stated receipt that is
// dated further back does not become a backlog. Since rules edition 6, no correction ends a backlog, and postponing a
// receipt, as to the day on which the applicant supplied documents, makes none.
func (d *env) isBacklog(e *journal.Entry) bool {
	stated := e.Correction.Stated
	keepsItsKind := d.c.Fold.IsBacklog || stated.After(d.c.Arrived)
	if keepsItsKind && !d.isBeforeEdition6() {
		return d.c.Fold.IsBacklog
	}

	goesFurtherBack := d.c.Arrived.Before(d.c.Opened) && stated.Before(d.c.Arrived)
	return !goesFurtherBack && d.isBacklogOpen(stated, d.c.Opened)
}

// needsNoHead reports whether the draft enters a backlog while there is time to do so. Stated later, such a receipt
// could turn the office's own delay into nobody's, so a head confirms it.
func (d *env) needsNoHead(e *journal.Entry) bool {
	isFirstStatement := d.c.Pending == nil && d.c.Arrived.Equal(d.c.Opened)
	return isFirstStatement && d.isBacklog(e) && d.isBacklogOpen(e.Correction.Stated, e.At)
}

// isBacklogOpen reports whether a receipt precedes the district's first adoption of the procedure, and at is within
// backlogWithin of that adoption.
func (d *env) isBacklogOpen(receipt, at time.Time) bool {
	wasAdoptedBefore := len(d.org.VersionsBefore(d.m.Name, receipt)) > 0
	if wasAdoptedBefore {
		return false
	}

	// The adoption is the first record after which a version is in force. It is zero if there is none. At sees only
	// the records strictly before an instant, so a tick is added to include the one at adopted.
	adopted := d.org.NextChange(receipt)
	for !adopted.IsZero() && d.org.At(adopted.Add(calendar.Tick)).Version(d.m.Name) == 0 {
		adopted = d.configLogRecordAfter(adopted)
	}
	// There is no backlog if the district has never adopted the procedure, because no receipt is before the zero time,
	// or if the case was received at the very instant of the adoption.
	if !receipt.Before(adopted) {
		return false
	}

	last, _, err := d.cal.Due(backlogWithin, adopted, nil)
	if err != nil { // the calendar does not cover those days, so the exemption of a backlog cannot be shown to apply
		return false
	}
	return d.cal.DateOf(at) <= d.cal.DueDate(last) // the last day counts in full, even after closing time
}

// declineReceipt emits the draft that declines an earlier receipt. A case that cannot leave the version
// of that receipt stays on it, but only if a head declines. Otherwise whoever opens a case could choose
// its version unseen.
func (d *decider) declineReceipt(e *journal.Entry) error {
	// The migration may be refused after the draft is emitted, so try both on copies first.
	draft := *e
	draft.Correction = new(*e.Correction)
	trial := d.fork()
	_, cannotMigrate := errors.AsType[*casefile.Refusal](trial.emitAndMigrate(&draft))

	// A requester who is Alone has no head above them, and so counts as the head.
	keepsStatedVersion := cannotMigrate || trial.c.HasVersionOfStatedReceipt(d.org)
	isWithoutHead := e.Correction.IsBy(e.Actor) && !e.Correction.Alone
	if keepsStatedVersion && isWithoutHead {
		return d.refuse(casefile.CodeNotMigrated, textOnlyHeadDeclines)
	}

	if cannotMigrate {
		return d.emit(e)
	}
	return d.emitAndMigrate(e)
}

// previewDeclinedReceipt tries on a copy of the case the draft that declines its earlier receipt.
func (d *env) previewDeclinedReceipt(e *journal.Entry) (*Preview, error) {
	trial := d.fork()
	draft := trial.draft(e.At, journal.CorrectionDeclined)
	trial.stampCommand(draft, e.For)
	draft.Correction = d.c.Pending.Answer()

	if err := trial.declineReceipt(draft); err != nil {
		return nil, err
	}
	return &Preview{Event: journal.EventReceivedEarlier, After: trial.c}, nil
}

// emitAndMigrate emits the draft that decides when the case was received, and migrates the case to the
// version of that time. It may refuse after it has emitted, so it must be tried on a fork first.
func (d *decider) emitAndMigrate(e *journal.Entry) error {
	to := d.cmd.Versions.For(e.Kind)
	if to == nil || d.c.Ended() {
		return d.emitReceipt(e)
	}

	e.Correction.RulesHash = to.RulesHash
	e.Correction.TextsHash = to.TextsHash
	if err := d.emitReceipt(e); err != nil {
		return err
	}

	// The actor did not ask for a migration, so a refusal must say why one was tried.
	err := d.migrateForReceipt(to, e.Actor, e.At)
	if refusal, isRefused := errors.AsType[*casefile.Refusal](err); isRefused {
		return d.refuseMigration(refusal.Args["obstacle"], textOtherVersionThen(to.Version, refusal.Reason))
	}
	return err
}

// emitReceipt emits the draft that decides a time of receipt, and lifts the expiries that a later time refutes.
func (d *decider) emitReceipt(e *journal.Entry) error {
	if err := d.emit(e); err != nil {
		return err
	}
	if !e.PostponesReceipt() {
		return nil
	}
	return d.retractCorrected()
}

// migrateForReceipt migrates the case to the version that its time of receipt calls for. Unlike in an ordinary
// migration, the first due dates may change too, and the case may turn out to be overdue. If the engine would then move
// the case at once, it refuses, although it has emitted the migration by then: a correction must not trigger an
// automatic move.
func (d *decider) migrateForReceipt(to *procedure.Machine, by string, now time.Time) error {
	d.setView(now)

	// The version need not be in force any more, but the district must have run it once. An audit supplies whatever
	// version the journal names, so it is also checked to be another version of the same procedure.
	isOtherVersion := to.Name == d.m.Name && to.Version != d.m.Version
	if !isOtherVersion || !slices.Contains(d.org.VersionsBefore(d.m.Name, now), to.Version) {
		return d.refuseMigration("not_in_force", textNeverRan)
	}
	if obstacle, why := d.obstacle(to); obstacle != "" {
		return d.refuseMigration(obstacle, why)
	}

	from := d.m
	d.m = to
	migration := d.draft(now, journal.Migrated)
	if err := d.migrateTimers(migration, from, by); err != nil {
		return err
	}
	migration.Migration.ForReceipt = true
	if err := d.recalculateFirstDues(migration); err != nil {
		return err
	}

	if err := d.emit(migration); err != nil {
		return err
	}
	return d.fireTimersUnmoved(now)
}

// recalculateFirstDues lets the limits that the draft of a migration changes set the first due dates too. An ordinary
// migration keeps those.
func (d *decider) recalculateFirstDues(e *journal.Entry) error {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		timer := d.c.Timer(change.Timer)
		setsFirstDue := timer.Run == 1 || timer.Name == sla.StepTimer
		if change.Limit == timer.Limit || !setsFirstDue {
			continue
		}

		change.FirstLimit = change.BaseLimit
		dates, err := d.recalculateMigrated(timer, change)
		if err != nil {
			return err
		}
		change.FirstDue = dates.First
	}
	return nil
}

// recalculateFromReceipt adds the changes of a timer, of which one run depends on the receipt that the draft corrects.
func (d *decider) recalculateFromReceipt(e *journal.Entry, name string, run int) error {
	timer := d.draftTimer(e, name)
	change := sla.Change{
		Timer:     name,
		Kind:      sla.Backdate,
		OldDue:    timer.Due,
		OldTarget: timer.Target,
		FirstDue:  timer.FirstDue,
		Due:       timer.Due,
		Target:    timer.Target,
	}

	firstStarted := timer.FirstStarted
	d.c.MoveToReceipt(timer, e)
	dates, err := d.recalculate(timer, d.c.State)
	if err != nil {
		return err
	}
	if !timer.FirstStarted.Equal(firstStarted) {
		change.FirstDue = e.DueByReceipt(timer.FirstDue, dates.First)
	}
	// A later run counts from its own start, and an "until" limit ends on the date of its field, so the receipt does not
	// affect their due dates.
	if timer.Run == run && timer.Limit.Until == "" {
		change.Due = e.DueByReceipt(timer.Due, dates.Due)
		change.Target = e.DueByReceipt(timer.Target, dates.Target)
		change.Later = calendar.IsLater(change.Due, timer.Due) || (e.PostponesReceipt() && timer.Paused())
		change.DueAhead = change.Later && calendar.IsLater(change.Due, e.At)
	}

	e.TimerChanges = append(e.TimerChanges, change)
	if err := d.recalculatePastLimits(e, timer, run); err != nil {
		return err
	}
	if name != d.m.TotalName() || !timer.Active || change.Due.Equal(change.OldDue) || d.isEdition4() {
		return nil
	}
	return d.refitRest(e, change.Due)
}

// refitRest lets a current step that has the rest of the total end on the total's corrected due date. The step stays
// as it is during a pause, and if the total had run out before it began.
func (d *decider) refitRest(e *journal.Entry, totalDue time.Time) error {
	totalPast := d.draftTimer(e, d.m.TotalName()).Past
	step := d.draftTimer(e, sla.StepTimer)
	limits := d.budget(sla.StepTimer).Limits
	hasRest := step.LimitIndex < len(limits) && limits[step.LimitIndex].Limit.IsRest
	if !hasRest || !step.Active {
		return nil
	}
	if e.PostponesReceipt() && !d.isBeforeEdition6() {
		refitPastRest(e, step, totalPast)
	}
	if step.Paused() {
		return nil
	}

	minutes := d.counter().WorkingMinutes(step.Started, totalDue)
	for _, pause := range step.Pauses {
		minutes -= d.counter().WorkingMinutes(pause.From, calendar.Earliest(pause.To, totalDue))
	}
	if minutes < 1 {
		return nil
	}

	step.Limit = sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}}
	dates, err := d.recalculate(step, d.c.State)
	if err != nil {
		return err
	}

	// An earlier receipt excuses nobody, so it does not put off a date that was missed.
	putsOffMissedDate := step.Expired && calendar.IsLater(dates.Due, step.Due)
	if putsOffMissedDate && !e.PostponesReceipt() && !d.isBeforeEdition6() {
		return nil
	}

	// An expiry of the step's present limit is left to retractCorrected.
	runsAgain := step.Expired && dates.Due.After(e.At) && !d.c.Fold.HasOwnExpiry(step)
	e.TimerChanges = append(e.TimerChanges, sla.Change{
		Timer:      sla.StepTimer,
		Kind:       sla.Correct,
		Limit:      step.Limit,
		LimitIndex: step.LimitIndex,
		BaseLimit:  step.Limit,
		OldDue:     step.Due,
		OldTarget:  step.Target,
		Due:        dates.Due,
		Target:     dates.Target,
		Later:      calendar.IsLater(dates.Due, step.Due),
		DueAhead:   runsAgain && !d.isBeforeEdition6(),
	})
	return nil
}

// refitPastRest lets the missed limits of a step with the rest of the total end with the total's recounted ones, where
// one extension has replaced both. Otherwise the step would stay late by the receipt that the draft refutes.
func refitPastRest(e *journal.Entry, step *sla.Timer, totalPast []sla.PastLimit) {
	for i, past := range step.Past {
		isReplacedWithIt := func(other sla.PastLimit) bool { return other.Seq == past.Seq }
		k := slices.IndexFunc(totalPast, isReplacedWithIt)
		if k < 0 || past.Run != step.Run || !past.EndedLate() {
			continue
		}

		if due := totalPast[k].Due; due.After(past.Due) {
			recalculation := sla.Change{Timer: sla.StepTimer, Kind: sla.Recalculate, Run: step.Run, Past: i + 1, OldDue: past.Due, Due: due}
			e.TimerChanges = append(e.TimerChanges, recalculation)
		}
	}
}

// recalculatePastLimits adds the recount of the limits of a run that were replaced before the receipt was stated.
// Otherwise a restart or an extension would hide whether they had run out.
func (d *decider) recalculatePastLimits(e *journal.Entry, t *sla.Timer, run int) error {
	for i := range t.Past {
		past := &t.Past[i]
		if past.Run != run || past.Limit.Until != "" {
			continue
		}

		recalculated, err := d.counter().Due(past.Timer())
		if err != nil {
			return err
		}
		if due := e.DueByReceipt(past.Due, recalculated); !due.Equal(past.Due) {
			recalculation := sla.Change{Timer: t.Name, Kind: sla.Recalculate, Run: run, Past: i + 1, OldDue: past.Due, Due: due}
			e.TimerChanges = append(e.TimerChanges, recalculation)
		}
	}
	return nil
}

// receiver returns the officer who opened the case, in the unit and role in which they did so. If
// no officer opened it, the one who asked for the correction stands in their place.
func (d *env) receiver(asked *journal.Correction) journal.Assignee {
	for _, action := range d.c.Fold.Actions {
		if action.Event != journal.EventOpen {
			break // the opening comes first
		}
		if opener := postOf(d.m, d.org.At(d.c.Opened), action.Person, d.m.Open.By); !opener.IsZero() {
			return opener
		}
	}

	// The requester's post is the one that they had when they asked.
	org := d.view
	if d.c.Pending != nil {
		org = d.org.At(d.c.Pending.At)
	}
	return postOf(d.m, org, cmp.Or(asked.For, asked.By), d.m.Open.By)
}

// postOf returns an officer in the first of the roles that they have in a unit bound to it, or zero.
func postOf(m *procedure.Machine, org *organisation.View, officer string, roles []string) journal.Assignee {
	for _, role := range roles {
		for _, unit := range org.BoundUnits(m.Name, role) {
			if org.HasRole(officer, unit, role) {
				return journal.Assignee{Unit: unit, Role: role, Officer: officer}
			}
		}
	}
	return journal.Assignee{}
}

var (
	labelReceivedAt       = i18n.T("When the case was received")
	labelEitherReceivedAt = i18n.T("When the application or the supplement was received")

	textSameReceipt        = i18n.T("that time of receipt is recorded already")
	textReceiptTooLate     = i18n.T("the case has ended, so its time of receipt cannot be changed unless the case is reopened first")
	textReceiptOfSuccessor = i18n.T("a transferred case counts from its arrival in this district; its original time of receipt is already recorded")
	textReceiptOfChild     = i18n.T("a child case counts from when it was requested; if needed, correct the time of receipt in its parent case")
	textNeverRan           = i18n.T("the district has never used that version of the procedure")
	textOnlyHeadDeclines   = i18n.T("only the head can decline this earlier time of receipt, because the case uses the procedure version of that time and cannot migrate to another version")
)

func textOtherVersionThen(version int, why i18n.Text) i18n.Text {
	return i18n.T("a case received at that time must follow version %d of the procedure, but this case cannot migrate to it: %s. Void the case, and enter it again with that time of receipt", version, why)
}

func textNotEarlier(arrived string) i18n.Text {
	return i18n.T("the case is recorded as received at %s; give an earlier time", arrived)
}

func textSameSupply(opened string) i18n.Text {
	return i18n.T("the supplement is already recorded as received at that time; to correct the application's time of receipt, give a time no later than %s", opened)
}

func textBeforeCalendar(first string) i18n.Text {
	return i18n.T("the calendar begins on %s; check the year", first)
}

func textAfterEntry(opened string) i18n.Text {
	return i18n.T("the time of receipt cannot be later than the time of entry; for the application, give a time no later than %s; for a supplement, give a time between when it was requested and when it was entered", opened)
}
