package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// openReceivedEarlier opens a case and states its earlier receipt. These are two commands, and the
// id of the second derives from the first, so that a retry completes what was interrupted.
func (x executor) openReceivedEarlier(ctx context.Context, r *request) (Result, error) {
	receipt, err := x.tryReceipt(ctx, r)
	if err != nil {
		return Result{}, err
	}
	opened, err := x.execute(ctx, r)
	if err != nil {
		return Result{}, err
	}
	stated, err := x.execute(ctx, receipt.request)
	if err != nil {
		return Result{}, err
	}
	if stated.after != nil {
		opened.after = stated.after
		opened.head = stated.head
		opened.machine = stated.machine
	}
	return opened, nil
}

// addReceiptPreview adds to the option of an opening what its earlier receipt would do, or why
// that would be refused.
func (x executor) addReceiptPreview(ctx context.Context, r *request, o *view.Option) error {
	receipt, err := x.tryReceipt(ctx, r)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		o.Possible, o.Refusal = false, &refused.Detail
		return nil
	}
	o.Preview = receipt.preview
	return err
}

// triedReceipt is the command that states the earlier receipt of a new case, and what it would do.
type triedReceipt struct {
	request *request
	preview *view.Preview // nil if the opening itself would be refused
}

// tryReceipt takes the earlier receipt out of an opening, and decides both without writing anything.
// The reason stays in the opening only if the procedure asks for one there.
func (x executor) tryReceipt(ctx context.Context, r *request) (t triedReceipt, err error) {
	empty, err := x.Node.Cases.Peek(ctx, r.target())
	if err != nil {
		return t, x.requestError(ctx, r, err)
	}
	m := empty.Machine
	t.request = &request{
		cmd: Command{
			Event: ReceivedEarlier, Actor: r.cmd.Actor, For: r.cmd.For,
			Values: map[string]string{Stated: r.opening.Received, Reason: r.cmd.Values[Reason]},
		},
		channel: r.channel, disabled: r.disabled, id: uuid.NewSHA1(r.id, []byte(ReceivedEarlier)), now: r.now, key: r.key, random: r.random,
	}
	if r.cmd.For == Applicant { // the desk files for the applicant, but vouches for the receipt itself
		t.request.cmd.For = ""
	}
	if !slices.ContainsFunc(m.Open.Needs, func(n procedure.Need) bool { return n.Name == Reason }) {
		r.cmd.Values = maps.Clone(r.cmd.Values)
		delete(r.cmd.Values, Reason)
	}

	d, err := x.Read.DescribeFully(ctx, txn.StoredCase{Case: empty.Case, Machine: m})
	if err != nil {
		return t, err
	}
	now := directory.AfterLastRecord(d.Register, r.now)
	decide := func(trial request, before *casefile.Case) (*casefile.Case, error) {
		trial.private = nil
		cmd, err := trial.prepare(empty.Case, m, empty.Calendar)
		if err != nil {
			return nil, err
		}
		var buf casefile.Decision
		return buf.After(), casefile.DecideIn(m, d.Register, d.Register.Timeline, before, cmd, now, &buf)
	}
	opening := *r
	opening.cmd.Event = casefile.EventOpen
	if d.File, err = decide(opening, empty.Case); err != nil {
		return t, nil // the opening, or its form, says why
	}
	trial := *t.request
	if cmd, err := new(trial).prepare(empty.Case, m, empty.Calendar); err == nil { // else the refusal below says why
		if err := checkReceipt(cmd, m, empty.Calendar); err != nil {
			return t, err
		}
	}
	options, err := trial.forms(d)
	if err != nil {
		return t, errmap.Wrap(err)
	}
	refusal := options[0].Refusal
	if refusal == nil && r.id != uuid.Nil && strings.TrimSpace(trial.cmd.Values[Reason]) == "" { // a draft may still lack it
		_, err = decide(trial, d.File)
		errors.As(err, &refusal)
	}
	if refusal != nil { // it may have been accepted before it was switched off
		return t, x.unlessRetry(ctx, t.request, x.refusalError(ctx, r, m, refusal))
	}
	t.preview = d.Options(options)[0].Preview
	return t, nil
}

// registerIfVersionChanged returns the register of a district if it has ever changed or dropped its version of a
// procedure. Otherwise it returns nil, and the time of receipt makes no difference.
func (x executor) registerIfVersionChanged(ctx context.Context, district, name string) *register.State {
	state, err := x.Node.Registers.Get(ctx, district)
	if err != nil || len(state.Timeline.Versions(name)) < 2 { // loading the case reports the error
		return nil
	}
	return state
}

// chooseVersion gives an opening the version of the receipt that it will count from: the stated one, or that
// of the voided case which it replaces. An earlier receipt never takes a case out of a confidential version.
func (x executor) chooseVersion(ctx context.Context, r *request) error {
	if r.opening.Received == "" && r.newCase.Predecessor.Receipt.IsZero() {
		return nil
	}
	state, err := x.Districts.Register(ctx, r.key.District)
	if err != nil {
		return err
	}
	cal, receipt := state.LatestCalendar(), r.now
	if p := &r.newCase.Predecessor; p.TakesOver(cal, r.now) {
		receipt = p.Receipt
	}
	if stated, ok := calendar.ParseInstant(r.opening.Received, cal.Zone()); ok && stated.Before(receipt) {
		receipt = stated
	}
	if !receipt.Before(r.now) {
		return nil
	}
	m, err := x.Districts.VersionAt(ctx, state, r.opening.Procedure, receipt)
	if m == nil {
		return err
	}
	if current := state.Timeline.At(r.now).Version(m.Name); current > 0 && !m.Confidential {
		if p, err := x.Districts.Procedure(ctx, m.Name, current); err != nil || p.Confidential {
			return err
		}
	}
	r.version = m.Version
	return err
}

// findReceiptVersions finds the versions to which an open case must migrate if the earlier receipt that is
// stated or pending is confirmed, and if it is declined.
func (x executor) findReceiptVersions(ctx context.Context, r *request, f *casefile.Case) (err error) {
	var stated time.Time
	state := x.registerIfVersionChanged(ctx, f.District, f.Procedure)
	switch {
	case state == nil:
		return nil
	case f.Pending != nil && f.Pending.Event == ReceivedEarlier:
		stated = f.Pending.Stated
	case r.cmd.Event == ReceivedEarlier:
		stated, _ = calendar.ParseInstant(r.cmd.Values[Stated], state.LatestCalendar().Zone())
	}
	if stated.IsZero() {
		return nil
	}
	counted := f.CountsFrom()
	if counted.Before(stated) {
		stated = counted
	}
	if r.versions.IfConfirmed, err = x.Districts.VersionToMigrateTo(ctx, state, f, stated); err != nil {
		return err
	}
	if state.Timeline.At(counted).Version(f.Procedure) != f.Version { // otherwise the request has not chosen the version
		r.versions.IfDeclined, err = x.Districts.VersionToMigrateTo(ctx, state, f, counted)
	}
	return err
}

// checkReceipt returns an ErrInvalid if a command says that an application was received before the date from
// which its version applies. That is so only if the district has never run a version for that day.
func checkReceipt(cmd *casefile.Command, m *procedure.Machine, cal *calendar.Calendar) error {
	m = cmp.Or(cmd.Versions.IfConfirmed, m)
	if cmd.Event != ReceivedEarlier || cmd.Stated.IsZero() || cal.DateOf(cmd.Stated) >= m.Legal.From {
		return nil
	}
	t := i18n.T("version %d of «%s» applies only from %s, so it cannot take a case that was received on %s", m.Version, m.Title, cal.Zone().FormatDate(m.Legal.From), cal.Zone().FormatDate(cal.DateOf(cmd.Stated)))
	return errs.New(ErrInvalid, "%s", t).WithHint("ask an administrator to put the version of that day in force while you enter this case")
}
