package storecopy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// OccupiedError reports that a restore would overwrite a district, or add a whole backup to it.
type OccupiedError struct {
	District string
	// IsOther is true if the backup does not have that district.
	IsOther bool
}

func (e *OccupiedError) Error() string {
	return fmt.Sprintf("the store already has district %q", e.District)
}

// TiedError reports that a district cannot leave, because an open case waits for or answers to a case of
// a district that would stay behind.
type TiedError struct{ Number, Other string }

func (e *TiedError) Error() string {
	return fmt.Sprintf("open case %s has a relative in district %q", e.Number, e.Other)
}

// ErrAhead means that a district has entries that are dated in the future, which would stop the clock of
// every district that it joins.
var ErrAhead = errors.New("the backup is dated in the future")

// ErrDiffers means that a copy was not read back as it was written.
var ErrDiffers = fmt.Errorf("%w: the copy differs from the original", store.ErrCorrupt)

// Restore copies the store of the node from into that of n in one transaction, verifies it, and begins
// an epoch in each district. It copies the named districts, or all into an empty store. A district that
// has left the store of n goes on from where it was closed. A repeat copies only the attachments that are missing.
//
// It returns the registers in which an epoch began.
func Restore(
	ctx context.Context, n, from *node.Node, districts []string, opts store.BackupOptions,
) (result store.BackupResult, begun []*register.State, err error) {
	atomic, ok := n.Store.(store.Atomic)
	if !ok {
		return result, nil, fmt.Errorf("%w: this kind of store cannot restore in one transaction", store.ErrInvalid)
	}
	now, err := n.Clock.Now(ctx)
	if err != nil {
		return result, nil, err
	}
	err = atomic.Atomically(ctx, func(to store.Store) error {
		c := newCopier(from, to, districts, store.BackupOptions{Attachments: n.Attachments, Progress: opts.Progress})
		begun, err = c.restore(ctx, n, now)
		result = c.result
		return err
	})
	if err == nil && result.IsRepeat {
		c := newCopier(from, n.Store, districts, store.BackupOptions{Attachments: n.Attachments})
		err = c.copyMissingAttachments(ctx)
		result.Attachments = c.result.Attachments
		result.Missing = int64(len(c.missing))
		result.IsRepeat = c.result.Attachments == 0
		return result, nil, err
	}
	if err != nil {
		return result, nil, err
	}
	return result, begun, n.Epochs.AfterRestore(ctx)
}

// restore is the transaction of [Restore]. owner is the node of the receiving store.
func (c *copier) restore(ctx context.Context, owner *node.Node, now time.Time) (begun []*register.State, err error) {
	hasOthers, err := c.meet(ctx)
	if err != nil || c.result.IsRepeat {
		return nil, err
	}
	if err := c.run(ctx); err != nil {
		return nil, err
	}
	if hasOthers && !owner.Virtual && c.result.At.Sub(now) >= clock.MaxJump {
		return nil, ErrAhead
	}
	if err := Verify(ctx, c.to.Store, c.result, c.districts...); err != nil {
		return nil, err
	}
	e, err := epoch.ReadRestoreItem(ctx, c.from.Store, time.Minute)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	switch isMove := c.districts != nil || e.Cause == register.Left; {
	case isMove && c.isCalledOff:
		e.Cause = register.Reopened
	case isMove:
		e.Cause = register.Joined
	default:
		e.Cause = register.Restored
	}
	e.Since, e.Occasion = c.result.At, record.RandomID()
	receiver := node.New(node.Config{
		Store: c.to.Store, Log: owner.Log, LocalNow: owner.LocalNow, Skew: owner.Skew, Virtual: owner.Virtual,
	})
	if err := receiver.Epochs.BeginRestored(ctx, e, c.districts...); err != nil {
		return nil, err
	}
	for _, name := range c.names() {
		state, err := receiver.Registers.Refresh(ctx, name)
		if err != nil {
			return nil, err
		}
		if !state.HasLeft() {
			begun = append(begun, state)
		}
	}
	return begun, nil
}

// meet compares the districts that the receiving store has with those to copy. It prepares to go on
// with those that have left it, finds out whether this restore has been done before, and refuses
// anything else. hasOthers reports districts that the restore does not touch.
func (c *copier) meet(ctx context.Context) (hasOthers bool, err error) {
	wanted, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}
	listed, err := c.to.Store.Directory(ctx)
	if err != nil {
		return false, err
	}
	existing, err := c.to.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}
	var done []string
	for _, has := range existing {
		i := slices.IndexFunc(wanted, func(d store.District) bool { return d.Name == has.Name })
		if i < 0 {
			return false, &OccupiedError{District: has.Name, IsOther: true}
		}
		ours, err := c.from.Registers.Refresh(ctx, has.Name)
		if err != nil {
			return false, err
		}
		theirs, err := c.to.Registers.Refresh(ctx, has.Name)
		if err != nil {
			return false, err
		}
		// An epoch's id is random, so a register that has it descends from the one in which it began.
		isDescendant := slices.ContainsFunc(ours.Epochs(), func(e register.Epoch) bool { return e.ID == theirs.Epoch().ID })
		switch {
		case theirs.HasLeft() && isDescendant && c.districts == nil && ours.Head == theirs.Head && len(wanted) > 1:
			done = append(done, has.Name) // the backup has it closed, too
		case theirs.HasLeft() && isDescendant:
			c.isCalledOff = c.isCalledOff || ours.Epoch().ID == theirs.Epoch().ID
			err = c.resume(ctx, has, theirs)
		case has.Log == wanted[i].Log && theirs.Position > ours.Position && theirs.HeadBeforeEpochs() == ours.HeadBeforeEpochs():
			done = append(done, has.Name)
		default:
			err = &OccupiedError{District: has.Name}
		}
		if err != nil {
			return false, err
		}
	}
	if len(done) == 0 {
		return len(listed) > len(existing), nil
	}
	if c.result.IsRepeat = len(done) == len(wanted); !c.result.IsRepeat {
		return false, &OccupiedError{District: done[0]}
	}
	return false, c.describeRepeat(ctx, wanted)
}

// describeRepeat fills the result of a restore that has been done before. Equal lengths do not
// prove that, so it compares the logs.
func (c *copier) describeRepeat(ctx context.Context, districts []store.District) (err error) {
	for _, d := range districts {
		ours, theirs := newLogSum(), newLogSum()
		if err := errors.Join(ours.read(ctx, c.from.Store, d), theirs.read(ctx, c.to.Store, d)); err != nil {
			return err
		}
		if ours.chain(c.result.Sum, d.Name) != theirs.chain(c.result.Sum, d.Name) {
			return &OccupiedError{District: d.Name}
		}
		c.result.Sum = ours.chain(c.result.Sum, d.Name)
		c.result.Districts++
		c.result.Entries += d.Log
		for _, err := range store.All(ctx, c.from.Store, store.Query{District: d.Name}) {
			if err != nil {
				return err
			}
			c.result.Cases++
		}
	}
	c.result.At, err = c.from.Clock.Trusted(ctx)
	return err
}

// copyMissingAttachments copies the attachments that an earlier restore did not find, unless the receiving store
// has erased them.
func (c *copier) copyMissingAttachments(ctx context.Context) error {
	if c.from.Attachments == nil || c.options.Attachments == nil {
		return nil
	}
	districts, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return err
	}
	attachments := map[casefile.Commitment]bool{} // false once erased
	for _, d := range districts {
		err := eachEntry(ctx, c.to.Store, d.Name, 0, func(rec store.Record, e *casefile.Entry) error {
			for _, file := range record.FilesOf(e.Documents) {
				if _, isSeen := attachments[file]; e.Kind == casefile.Erased || !isSeen && rec.Position <= d.Log {
					attachments[file] = e.Kind != casefile.Erased
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	for file, isKept := range attachments {
		if isKept && err == nil {
			err = c.copyAttachment(ctx, file)
		}
	}
	// People may be at work, and an erasure may have come just before its attachment. So this is done even
	// if the copying has failed or was interrupted.
	ctx = context.WithoutCancel(ctx)
	for _, d := range districts {
		err = errors.Join(err, eachEntry(ctx, c.to.Store, d.Name, d.Log, func(rec store.Record, e *casefile.Entry) error {
			if e.Kind != casefile.Erased {
				return nil
			}
			return c.to.Cases.RemoveAttachments(ctx, c.options.Attachments, rec.Case, e)
		}))
	}
	return err
}

// eachEntry calls visit for the entries of a district's log after a position, until one fails.
func eachEntry(ctx context.Context, s store.Store, district string, after int64, visit func(store.Record, *casefile.Entry) error) error {
	for rec, err := range s.Log(ctx, district, after) {
		if err != nil {
			return err
		}
		e, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		if err := visit(rec, &e); err != nil {
			return err
		}
	}
	return nil
}

// resume makes the copy of a district begin where the receiving store's ends.
func (c *copier) resume(ctx context.Context, has store.District, state *register.State) error {
	l := c.logOf(has.Name)
	l.District, l.epoch = has, state.Epoch().At
	c.result.Entries += has.Log
	for row, err := range store.All(ctx, c.to.Store, store.Query{District: has.Name}) {
		if err != nil {
			return err
		}
		copied := l.caseOf(row.Case)
		copied.seq = row.Seq
		copied.at = row.At
		c.result.Cases++
	}
	// What the district has deleted meanwhile, such as a token or a name, must not return. Children that
	// others have asked of it still wait.
	if err := kv.Clear(ctx, c.to.Store, has.Name, kv.Child); err != nil {
		return err
	}
	return l.sum.read(ctx, c.from.Store, has)
}

// leave closes districts for good, unless a *TiedError forbids it.
func leave(ctx context.Context, n *node.Node, districts []string) error {
	for _, name := range districts {
		if n.Registers.HasLeft(ctx, name) {
			continue
		}
		for row, err := range store.All(ctx, n.Store, store.Query{District: name, Status: store.Open}) {
			if err != nil {
				return err
			}
			if err := checkUntied(&row, districts); err != nil {
				return err
			}
		}
	}
	for _, name := range districts {
		if _, err := n.Epochs.Begin(ctx, name, register.Left); err != nil {
			return err
		}
	}
	return nil
}

// checkUntied returns a *TiedError if an open case has a parent, or a child that has not answered,
// outside some districts.
func checkUntied(row *store.Row, districts []string) error {
	c, _, err := record.DecodeCase(row)
	if err != nil {
		return err
	}
	others := []string{c.Parent.District}
	for _, child := range c.Children {
		if child.Outcome == "" {
			others = append(others, child.District)
		}
	}
	for _, other := range others {
		if other != "" && !slices.Contains(districts, other) {
			return &TiedError{Number: row.Number.String(), Other: other}
		}
	}
	return nil
}
