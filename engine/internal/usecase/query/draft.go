package query

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/usecase/command"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Limits on drafts, which are forms that an officer has saved but not submitted. maxDrafts applies to each officer in a
// district, and the other limits apply to each draft.
const (
	draftLifetime = 7 * 24 * time.Hour
	maxDrafts     = 50
	maxDraftBytes = 64 << 10
)

// draft is a form that an officer has saved but not submitted. It is stored as JSON in the [kv.Draft] table.
type draft struct {
	At      time.Time           `json:"at"`
	Officer string              `json:"officer"`
	Form    map[string][]string `json:"form"`
}

// SaveDraft saves a form that the caller has filled in but not submitted, so that they can continue later. The ref
// parameter identifies the case, and the event parameter names the form's action. The new draft replaces the caller's
// previous draft for that action. A nil form deletes the draft.
func SaveDraft(ctx context.Context, scope snapshot.Scope, ref, event string, form map[string][]string) error {
	// The engine refuses most writes after the system clock has jumped. A draft is not written to the journal, so allow
	// it anyway. It then gets the last trusted time.
	ctx, call, err := begin(ctx, scope, apicall.ChangeIgnoringClock)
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

	if form == nil { // a draft may be deleted even if its action is no longer available
		return call.deleteDraft(ctx, key, event)
	}
	// Accept only an action that the case currently offers, because the draft of any other action would never be shown.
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

// deleteDraft deletes the form that the caller saved for event on a case. If there is no such draft, it does not write
// to the store.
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

// checkIsNext returns ErrInvalid unless event names one of the actions that the case currently lists for the caller.
// SaveDraft uses it to avoid saving a form that could never be shown.
func checkIsNext(ctx context.Context, scope snapshot.Scope, key store.Key, event string) error {
	ctx, call, err := begin(ctx, scope, apicall.Query)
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

// makeRoomForDraft prepares to save a draft under the given name. It returns ErrQuota if the caller already has
// maxDrafts other unexpired drafts. Otherwise it returns deletions for all the expired or unreadable drafts in the
// district, which SaveDraft writes together with the new draft.
func (c reader) makeRoomForDraft(ctx context.Context, district, name string) (expired []store.Item, err error) {
	items, err := kv.Draft.Items(ctx, c.Store, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	own := 0
	for _, item := range items {
		if item.Name == name { // about to be replaced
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

// Draft returns the form that the caller saved with [SaveDraft] for event on a case. It returns nil if there is no
// draft, or if the draft has expired.
func Draft(ctx context.Context, scope snapshot.Scope, ref, event string) (map[string][]string, error) {
	ctx, call, err := begin(ctx, scope, apicall.Present)
	if err != nil {
		return nil, err
	}

	// Most forms have no draft, so keep the lookup cheap. Given a case id, FindCaseToChange can avoid reading the case.
	key, err := command.FindCaseToChange(ctx, call.Call, ref)
	if err != nil {
		return nil, err
	}
	call.At, err = call.Now(ctx)
	if err != nil {
		return nil, err
	}

	// As a safeguard, require the caller to belong to the case's district. Drafts are stored by officer id, and two
	// districts may use the same id for different people. The server's operator is exempt, because no officer shares
	// its empty id.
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
	if saved == nil || call.At.Sub(saved.At) > draftLifetime { // expired drafts remain until SaveDraft removes them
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

// readDraft returns the form that the caller saved for event on a case, even if the draft has expired. It returns nil
// if the draft is missing or damaged.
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
