package casefile

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// ReceiptVersions are the versions to which a case migrates when an earlier receipt is carried out, and
// when it is declined. Each is nil if the case keeps its version then.
type ReceiptVersions struct{ IfConfirmed, IfDeclined *procedure.Machine }

// For returns the version for an entry of the kind ReceivedEarlier or CorrectionDeclined.
func (v ReceiptVersions) For(kind Kind) *procedure.Machine {
	if kind == CorrectionDeclined {
		return v.IfDeclined
	}
	return v.IfConfirmed
}

// checkReceiveEarlier returns why the receipt of a case cannot be dated back, or a zero text. A request that was made
// while the case was open may still be confirmed after its end.
func checkReceiveEarlier(c *Case) i18n.Text {
	isRequested := c.Pending != nil && c.Pending.Event == EventReceivedEarlier
	switch {
	case c.Ended() && !isRequested:
		return textReceiptTooLate
	case c.Parent.Case != "":
		return textReceiptOfChild
	}
	return i18n.Text{}
}

// receiptFields asks for a time between the start of the calendar and the receipt that counts so far.
func (d *env) receiptFields(time.Time) []Field {
	earliest := d.cal.Midnight(d.cal.Data().From)
	latest := d.c.Arrived.Add(-calendar.Tick)
	return []Field{d.statedField(labelReceivedAt, earliest, latest)}
}

// statedField returns the required field for Command.Stated, with its inclusive bounds.
func (d *env) statedField(title i18n.Text, from, until time.Time) Field {
	return Field{
		Name:   StatedName,
		Title:  title,
		kind:   valueField,
		Type:   procedure.Instant,
		Need:   Required,
		Filled: !d.cmd.Stated.IsZero(),
		Min:    from.UTC().Format(time.RFC3339Nano),
		Max:    until.UTC().Format(time.RFC3339Nano),
	}
}

// receiveEarlier completes and emits the draft that dates the receipt of the case back. The time that this adds
// is charged to the holder that receiver returns, or to nobody if it belongs to the backlog; see isBacklog.
func (d *decider) receiveEarlier(e *Entry) error {
	asked := e.Correction
	if !asked.Stated.Before(d.c.Arrived) {
		return d.refuse(CodeNeeds, textNotEarlier(d.minute(d.c.Arrived)), StatedName)
	}
	if first := d.cal.Midnight(d.cal.Data().From); asked.Stated.Before(first) {
		return d.refuse(CodeNeeds, textBeforeCalendar(d.cal.Zone().Format(first, "{date}")), StatedName)
	}

	e.Gap = Gap{From: asked.Stated, To: d.c.Arrived}
	if !d.isBacklog(e) {
		e.Gap.Holder = d.receiver(asked)
	}

	d.setFacts(nil, "", e.At)
	for timer := range d.c.timersAndPeriods {
		if !d.isMovedByReceipt(timer, asked.Stated) {
			continue
		}
		if err := d.backdateTimer(e, d.draftTimer(e, timer.Name)); err != nil {
			return err
		}
	}

	return d.emitAndMigrate(e)
}

// isMovedByReceipt reports whether a timer is to count from a stated receipt.
func (d *env) isMovedByReceipt(t *sla.Timer, stated time.Time) bool {
	return t.FromReception && stated.Before(t.FirstStarted)
}

// isReception reports whether an entry, which is not applied yet, is the opening or the move that leaves the first
// state and issues the receipt.
func (c *Case) isReception(e *Entry) bool {
	if !c.Started() {
		return true
	}
	leavesFirstState := e.Kind == Moved && c.Visit.Run == 1
	return leavesFirstState && slices.Contains(e.Issued, procedure.Receipt)
}

// statedReceipt returns the earliest time of receipt that was stated for the case or taken over from
// a voided one, or zero if there is none.
func (c *Case) statedReceipt() time.Time {
	if c.Arrived.Before(c.Opened) {
		return calendar.Sooner(c.Arrived, c.Predecessor.Stated)
	}
	return c.Predecessor.Stated
}

// keptStart returns the earlier time from which a run of a timer that the draft starts is counted, or zero. A first
// run that reception starts counts from the receipt. Any other run may count from when the applicant came.
func (d *env) keptStart(e *Entry, run int) time.Time {
	switch {
	case run == 1 && !d.c.Started():
		return d.c.Predecessor.Receipt
	case run == 1 && d.c.isReception(e):
		return calendar.Sooner(d.c.statedReceipt(), d.unmatchedReceipt())
	}
	return e.StatedSupply()
}

// backlogWithin is how long after first adopting a procedure a district may enter the cases that it received before.
var backlogWithin = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// isBacklog reports whether the draft is the first to date the receipt back, and dates it before the district first
// adopted the procedure, for a case that was opened soon after that adoption. Nobody could have entered such a case
// sooner.
func (d *env) isBacklog(e *Entry) bool {
	isFirstStatement := d.c.Arrived.Equal(d.c.Opened)
	return isFirstStatement && d.isBacklogOpen(e.Correction.Stated, d.c.Opened)
}

// needsNoHead reports whether the draft enters a backlog while there is time to do so. Stated later, such a receipt
// could turn the office's own delay into nobody's, so a head confirms it.
func (d *env) needsNoHead(e *Entry) bool {
	return d.c.Pending == nil && d.isBacklog(e) && d.isBacklogOpen(e.Correction.Stated, e.At)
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
		adopted = d.registerRecordAfter(adopted)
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
func (d *decider) declineReceipt(e *Entry) error {
	// The migration may be refused after the draft is emitted, so try both on copies first.
	draft := *e
	draft.Correction = new(*e.Correction)
	trial := d.fork()
	_, cannotMigrate := errors.AsType[*Refusal](trial.emitAndMigrate(&draft))

	// A requester who is Alone has no head above them, and so counts as the head.
	keepsStatedVersion := cannotMigrate || trial.c.HasVersionOfStatedReceipt(d.org)
	isWithoutHead := e.Correction.isBy(e.Actor) && !e.Correction.Alone
	if keepsStatedVersion && isWithoutHead {
		return d.refuse(CodeNotMigrated, textOnlyHeadDeclines)
	}

	if cannotMigrate {
		return d.emit(e)
	}
	return d.emitAndMigrate(e)
}

// previewDeclinedReceipt tries on a copy of the case the draft that declines its earlier receipt.
func (d *env) previewDeclinedReceipt(e *Entry) (*Preview, error) {
	trial := d.fork()
	draft := trial.draft(e.At, CorrectionDeclined)
	trial.stampCommand(draft, e.For)
	draft.Correction = d.c.Pending.answer()

	if err := trial.declineReceipt(draft); err != nil {
		return nil, err
	}
	return &Preview{Event: EventReceivedEarlier, After: trial.c}, nil
}

// HasVersionOfStatedReceipt reports whether the case has its version only because of an earlier receipt
// that no head has confirmed.
func (c *Case) HasVersionOfStatedReceipt(org *organisation.Timeline) bool {
	hasMigrated := len(c.Former) > 0
	isChild := c.Parent.Case != ""
	isReceiptConfirmed := !c.Arrived.Equal(c.Opened)
	if org == nil || hasMigrated || isChild || isReceiptConfirmed {
		return false
	}
	if org.At(c.Opened).Version(c.Procedure) == c.Version {
		return false
	}

	// The replacement of a voided case may have any version that has been in force since that case was received.
	received := calendar.Sooner(c.Predecessor.Receipt, c.Opened)
	versions := org.VersionsBefore(c.Procedure, c.Opened)
	indexAtReceipt := max(0, len(org.VersionsBefore(c.Procedure, received))-1)
	return len(versions) > 1 && !slices.Contains(versions[indexAtReceipt:], c.Version)
}

// emitAndMigrate emits the draft that decides when the case was received, and migrates the case to the
// version of that time. It may refuse after it has emitted, so it must be tried on a fork first.
func (d *decider) emitAndMigrate(e *Entry) error {
	to := d.cmd.Versions.For(e.Kind)
	if to == nil || d.c.Ended() {
		return d.emit(e)
	}

	e.Correction.RulesHash = to.RulesHash
	e.Correction.TextsHash = to.TextsHash
	if err := d.emit(e); err != nil {
		return err
	}

	// The actor did not ask for a migration, so a refusal must say why one was tried.
	err := d.migrateForReceipt(to, e.Actor, e.At)
	if refusal, isRefused := errors.AsType[*Refusal](err); isRefused {
		return d.refuseMigration(refusal.Args["obstacle"], textOtherVersionThen(to.Version, refusal.Reason))
	}
	return err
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
	migration := d.draft(now, Migrated)
	if err := d.migrateTimers(migration, from, by); err != nil {
		return err
	}
	migration.Migration.ForReceipt = true
	if err := d.recountFirstDues(migration); err != nil {
		return err
	}

	if err := d.emit(migration); err != nil {
		return err
	}
	return d.fireTimersUnmoved(now)
}

// recountFirstDues lets the limits that the draft of a migration changes set the first due dates too. An ordinary
// migration keeps those.
func (d *decider) recountFirstDues(e *Entry) error {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		timer := d.c.Timer(change.Timer)
		setsFirstDue := timer.Run == 1 || timer.Name == sla.Step
		if change.Limit == timer.Limit || !setsFirstDue {
			continue
		}

		change.FirstLimit = change.BaseLimit
		dates, err := d.recountMigrated(timer, change)
		if err != nil {
			return err
		}
		change.FirstDue = dates.First
	}
	return nil
}

// applyReceipt dates the receipt back. If the case has ended since it was requested, that also
// holds after a reopening.
func (c *Case) applyReceipt(e *Entry) {
	c.Arrived = e.Gap.From
	if before := c.beforeEnding(); before != nil {
		before.Arrived = c.Arrived
		before.applyTimerChanges(e) // cannot fail, because an ending starts no timer
	}
}

// backdateTimer adds the changes of a timer whose first run starts with the draft's gap. t comes from draftTimer.
func (d *decider) backdateTimer(e *Entry, t *sla.Timer) error {
	change := sla.Change{
		Timer:     t.Name,
		Kind:      sla.Backdate,
		OldDue:    t.Due,
		OldTarget: t.Target,
		Due:       t.Due,
		Target:    t.Target,
	}

	t.MoveFirstStart(e.Gap.From)
	dates, err := d.recount(t, d.c.State)
	if err != nil {
		return err
	}
	// An earlier receipt may only cost the office time, so no date moves later. A later run counts from its own start,
	// and an "until" limit ends on the date of its field, so the receipt does not affect their due dates.
	change.FirstDue = calendar.Sooner(dates.First, t.FirstDue)
	if t.Run == 1 && t.Limit.Until == "" {
		change.Due = calendar.Sooner(dates.Due, t.Due)
		change.Target = calendar.Sooner(dates.Target, t.Target)
	}

	e.TimerChanges = append(e.TimerChanges, change)
	return d.backdatePastLimits(e, t)
}

// backdatePastLimits adds the recount of the limits of run 1 that were replaced before the receipt was stated.
// Otherwise a restart or an extension would hide that they had run out.
func (d *decider) backdatePastLimits(e *Entry, t *sla.Timer) error {
	for i := range t.Past {
		past := &t.Past[i]
		if past.Run != 1 || past.Limit.Until != "" {
			continue
		}

		due, err := d.counter().Due(past.Timer())
		if err != nil {
			return err
		}
		if isLater(past.Due, due) {
			recount := sla.Change{Timer: t.Name, Kind: sla.Recount, Run: 1, Past: i + 1, OldDue: past.Due, Due: due}
			e.TimerChanges = append(e.TimerChanges, recount)
		}
	}
	return nil
}

// receiver returns the officer who opened the case, in the unit and role in which they did so. If
// no officer opened it, the one who asked for the correction stands in their place.
func (d *env) receiver(asked *Correction) Holder {
	for _, action := range d.c.fold.actions {
		if action.event != EventOpen {
			break // the opening comes first
		}
		if opener := postOf(d.m, d.org.At(d.c.Opened), action.person, d.m.Open.By); !opener.IsZero() {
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
func postOf(m *procedure.Machine, org *organisation.View, officer string, roles []string) Holder {
	for _, role := range roles {
		for _, unit := range org.BoundUnits(m.Name, role) {
			if org.HasRole(officer, unit, role) {
				return Holder{Unit: unit, Role: role, Officer: officer}
			}
		}
	}
	return Holder{}
}

var (
	labelReceivedAt = i18n.T("When the case was received")

	textReceiptTooLate   = i18n.T("the case has ended, so its time of receipt cannot be changed unless the case is reopened first")
	textReceiptOfChild   = i18n.T("a child case counts from when it was requested; state the earlier receipt in its parent if needed")
	textNeverRan         = i18n.T("the district has never run that version")
	textOnlyHeadDeclines = i18n.T("the case has the version of the stated time and cannot migrate to another, so only the head can decline this request")
)

func textOtherVersionThen(version int, why i18n.Text) i18n.Text {
	return i18n.T("a case that was received then must follow version %d of the procedure, but this one cannot migrate: %s. Void it, and enter it again with that time of receipt", version, why)
}

func textNotEarlier(arrived string) i18n.Text {
	return i18n.T("the case counts as received at %s; state an earlier time", arrived)
}

func textBeforeCalendar(first string) i18n.Text {
	return i18n.T("the calendar begins on %s; check the year", first)
}
