package query

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/command"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The limits of one officer's drafts.
const (
	draftLifetime = 7 * 24 * time.Hour
	maxDrafts     = 50
	maxDraftBytes = 64 << 10
)

// draft is the value of an item of [kv.Draft].
type draft struct {
	At      time.Time           `json:"at"`
	Officer string              `json:"officer"`
	Form    map[string][]string `json:"form"`
}

// SaveDraft keeps a form that the caller has filled in but not sent. A nil form deletes the draft.
func SaveDraft(ctx context.Context, scope snapshot.Scope, ref, event string, form map[string][]string) error {
	// A draft enters no journal, so it can be saved while the clock is untrusted. It then gets the last trusted time.
	ctx, call, err := begin(ctx, scope, core.ChangeIgnoringClock)
	if err != nil {
		return err
	}
	key, err := call.Find.Case(ctx, ref, auth.OpCaseDo)
	if err != nil {
		return err
	}
	call.At, err = call.Now(ctx)
	if err != nil {
		return err
	}

	if form == nil { // this precedes checkIsNext, so that a draft can be deleted after the case has moved on
		return call.deleteDraft(ctx, key, event)
	}
	// The event becomes part of the draft's name, and a draft for a made-up event would have no form to show it.
	if err := checkIsNext(ctx, scope, key, event); err != nil {
		return err
	}

	name := txn.DraftName(key.Case, call.Who.Officer, event)
	item := kv.Draft.JSON(name, draft{At: call.At, Officer: call.Who.Officer, Form: form})
	if len(item.Value) > maxDraftBytes {
		return errs.New(errs.ErrInvalid, "the draft is longer than 64 KB").
			WithHint("shorten it, or upload the long text as a file")
	}

	expired, err := call.makeRoomForDraft(ctx, key.District, name)
	if err != nil {
		return err
	}
	return errmap.Wrap(kv.Write(ctx, call.Store, key.District, append(expired, item)...))
}

// deleteDraft deletes the caller's draft for an event of a case. If there is none, it writes nothing.
func (c reader) deleteDraft(ctx context.Context, key store.Key, event string) error {
	saved, err := c.readDraft(ctx, key, event)
	if err != nil {
		return err
	}
	if saved == nil {
		return nil
	}

	name := txn.DraftName(key.Case, c.Who.Officer, event)
	return errmap.Wrap(kv.Draft.Delete(ctx, c.Store, key.District, name))
}

// checkIsNext returns ErrInvalid unless an event is among the next ones of a case.
func checkIsNext(ctx context.Context, scope snapshot.Scope, key store.Key, event string) error {
	ctx, call, err := begin(ctx, scope, core.Query)
	if err != nil {
		return err
	}
	described, err := call.Read.Case(ctx, key)
	if err != nil {
		return err
	}

	next, err := command.NextTransitions(ctx, call.Call, described)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(next, func(option view.Option) bool { return option.Event == event }) {
		return errs.New(errs.ErrInvalid, "the draft cannot be saved, because this action is not available for the case now")
	}
	return nil
}

// makeRoomForDraft checks that the caller may keep a draft under a name. It returns the items that delete the
// district's other drafts that are expired or unreadable.
func (c reader) makeRoomForDraft(ctx context.Context, district, name string) (expired []store.Item, err error) {
	items, err := kv.Draft.Items(ctx, c.Store, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	own := 0
	for _, item := range items {
		if item.Name == name { // it is being replaced
			continue
		}

		saved, err := kv.Decode[draft](item)
		isUnreadable := err != nil
		switch {
		case isUnreadable || c.At.Sub(saved.At) > draftLifetime:
			expired = append(expired, kv.Draft.Deletion(item.Name))
		case saved.Officer == c.Who.Officer:
			own++
		}
	}

	if own >= maxDrafts {
		return nil, &errs.Error{
			Kind:    errs.ErrQuota,
			Message: i18n.T("one person can keep only %d drafts", maxDrafts),
			Hint:    i18n.T("submit some of your drafts, or wait: a draft is deleted after a week"),
		}
	}
	return expired, nil
}

// Draft returns the form that the caller has kept with [SaveDraft], or nil.
func Draft(ctx context.Context, scope snapshot.Scope, ref, event string) (map[string][]string, error) {
	ctx, call, err := begin(ctx, scope, core.Present)
	if err != nil {
		return nil, err
	}

	// Most forms have no draft, so the lookup should be cheap. For an id, FindCaseToChange can avoid reading the case.
	key, err := command.FindCaseToChange(ctx, call.Call, ref)
	if err != nil {
		return nil, err
	}
	call.At, err = call.Now(ctx)
	if err != nil {
		return nil, err
	}

	// Drafts are stored by officer id, and in another lineage the caller's id may be somebody else's. This is a
	// safeguard, because the lookup above needs the right to move cases, which officers have only in their own lineage.
	// The operator belongs to no district, but its drafts have the empty id, which is no officer's.
	belongs, err := call.Rights.BelongsTo(ctx, key.District)
	if err != nil {
		return nil, err
	}
	if !belongs && !call.IsOperator {
		return nil, nil
	}

	saved, err := call.readDraft(ctx, key, event)
	if err != nil {
		return nil, err
	}
	if saved == nil || call.At.Sub(saved.At) > draftLifetime { // an expired draft can stay until a SaveDraft clears it
		return nil, nil
	}

	// The caller may have lost access to a confidential case since they saved the draft.
	isHidden, err := call.Rights.Hides(ctx, key)
	if err != nil {
		return nil, err
	}
	if isHidden {
		return nil, nil
	}
	return saved.Form, nil
}

// readDraft returns the caller's draft, expired or not. It returns nil if none can be read.
func (c reader) readDraft(ctx context.Context, key store.Key, event string) (*draft, error) {
	name := txn.DraftName(key.Case, c.Who.Officer, event)
	value, err := kv.Draft.Bytes(ctx, c.Store, key.District, name)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	var saved draft
	if err := json.Unmarshal(value, &saved); err != nil {
		return nil, nil // there is no draft, or it is damaged
	}
	return &saved, nil
}
