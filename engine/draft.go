package engine

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The limits of one officer's drafts.
const (
	draftLife     = 7 * 24 * time.Hour
	maxDrafts     = 50
	maxDraftBytes = 64 << 10
)

// draft is the value of an item of [kv.Draft].
type draft struct {
	At      time.Time           `json:"at"`
	Officer string              `json:"officer"`
	Form    map[string][]string `json:"form"`
}

// SaveDraft keeps a form that the caller has filled in for an event of a case, but not sent. A nil
// form deletes the draft. Nobody else can read a draft. It is deleted after a week, or when
// anything in the case is erased.
//
// The error is ErrInvalid for an event that is not among the case's next ones or a form of more
// than 64 KiB, and ErrQuota if the caller has 50 other drafts.
func (c *Client) SaveDraft(ctx context.Context, ref, event string, form map[string][]string) error {
	ctx, q, err := c.begin(ctx, core.ChangeIgnoringClock)
	if err != nil {
		return err
	}
	k, err := q.Find.OwnCase(ctx, ref, auth.OpCaseDo)
	if err != nil {
		return err
	}
	q.At, err = q.Now(ctx)
	if err != nil {
		return err
	}
	name := txn.DraftName(k.Case, q.Who.Officer, event)
	if form == nil {
		if old, err := q.readDraft(ctx, k, event); old == nil {
			return err
		}
		return errmap.Wrap(kv.Draft.Delete(ctx, q.Store, k.District, name))
	}
	if err := c.checkIsNext(ctx, k, event); err != nil {
		return err
	}
	item := kv.Draft.JSON(name, draft{q.At, q.Who.Officer, form})
	if len(item.Value) > maxDraftBytes {
		return errs.New(ErrInvalid, "the draft is longer than 64 KB").
			WithHint("shorten it, or upload the long text as a file")
	}
	expired, err := q.makeRoomForDraft(ctx, k.District, name)
	if err != nil {
		return err
	}
	return errmap.Wrap(kv.Write(ctx, q.Store, k.District, append(expired, item)...))
}

// checkIsNext returns ErrInvalid unless an event is among the next ones of a case.
func (c *Client) checkIsNext(ctx context.Context, k store.Key, event string) error {
	ctx, q, err := c.begin(ctx, core.CaseQuery)
	if err != nil {
		return err
	}
	d, err := q.Read.Case(ctx, k)
	if err != nil {
		return err
	}
	next, err := q.commands().nextMoves(ctx, d)
	if err == nil && !slices.ContainsFunc(next, func(o view.Option) bool { return o.Event == event }) {
		return errs.New(ErrInvalid, "the case has no such move now, so no draft can be kept for it")
	}
	return err
}

// makeRoomForDraft checks that the caller may keep a draft under a name. It returns the items that delete the
// district's expired drafts.
func (c call) makeRoomForDraft(ctx context.Context, district, name string) (expired []store.Item, err error) {
	all, err := kv.Draft.Items(ctx, c.Store, district)
	own := 0
	for _, n := range all {
		switch old, unreadable := kv.Decode[draft](n); {
		case n.Name == name: // it is being replaced
		case unreadable != nil || c.At.Sub(old.At) > draftLife:
			expired = append(expired, kv.Draft.Deletion(n.Name))
		case old.Officer == c.Who.Officer:
			own++
		}
	}
	if own >= maxDrafts {
		return nil, &Error{
			Kind: ErrQuota, Message: i18n.T("one person can keep only %d drafts", maxDrafts),
			Hint: i18n.T("send some of them; a draft is deleted after a week"),
		}
	}
	return expired, errmap.Wrap(err)
}

// Draft returns the form that the caller has kept with [Client.SaveDraft], or nil.
func (c *Client) Draft(ctx context.Context, ref, event string) (map[string][]string, error) {
	ctx, q, err := c.begin(ctx, core.Present)
	if err != nil {
		return nil, err
	}
	k, err := q.commands().findCaseToChange(ctx, ref) // most forms have no draft, and then their case is not read
	if err != nil {
		return nil, err
	}
	q.At, err = q.Now(ctx)
	if err != nil {
		return nil, err
	}
	belongs, err := q.Rights.BelongsTo(ctx, k.District)
	if err != nil {
		return nil, err
	}
	if !belongs && !q.IsOperator { // in another district their id is somebody else's
		return nil, nil
	}
	d, err := q.readDraft(ctx, k, event)
	if d == nil || q.At.Sub(d.At) > draftLife {
		return nil, err
	}
	if isHidden, err := q.Rights.Hides(ctx, k); err != nil || isHidden {
		return nil, err
	}
	return d.Form, nil
}

// readDraft returns the caller's draft, expired or not. It returns nil if none can be read.
func (c call) readDraft(ctx context.Context, k store.Key, event string) (*draft, error) {
	value, err := kv.Draft.Bytes(ctx, c.Store, k.District, txn.DraftName(k.Case, c.Who.Officer, event))
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	var d draft
	if json.Unmarshal(value, &d) != nil {
		return nil, nil
	}
	return &d, nil
}
