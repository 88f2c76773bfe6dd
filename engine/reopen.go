package engine

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// isFollowed reports whether a case of the lineage follows the given one and was not voided.
func (c *call) isFollowed(ctx context.Context, k store.Key) (bool, error) {
	logs, err := c.districts.LineageLogs(ctx, k.District)
	if err != nil {
		return false, err
	}
	for _, log := range logs {
		ids, err := c.store.Followers(ctx, log, k.Case)
		if err != nil {
			return false, errmap.Wrap(err)
		}
		for _, id := range ids {
			if follower, err := c.loadCase(ctx, store.Key{District: log, Case: id}); err != nil || !follower.Voided {
				return err == nil, err
			}
		}
	}
	return false, nil
}

// addReceiptPreview adds to the option of an opening what its earlier receipt would do, or why
// that would be refused.
func (c *call) addReceiptPreview(ctx context.Context, r *request, o *view.Option) error {
	receipt, err := c.tryReceipt(ctx, r)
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
func (c *call) tryReceipt(ctx context.Context, r *request) (t triedReceipt, err error) {
	empty, err := c.node.Cases.Peek(ctx, r.target())
	if err != nil {
		return t, c.requestError(ctx, r, err)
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

	d, err := c.describeFully(ctx, txn.StoredCase{Case: empty.Case, Machine: m})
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
		return t, c.unlessRetry(ctx, t.request, c.refusalError(ctx, r, m, refusal))
	}
	t.preview = d.Options(options)[0].Preview
	return t, nil
}
