package admin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// Approval describes the approval of a database that was restored or moved, or has lost work.
type Approval struct {
	Epochs   []view.Epoch `json:"epochs"`   // the epochs that await approval, or that were just approved; empty if there are none
	Messages int          `json:"messages"` // how many applicants are sent a message after the approval: the status of an open case, or a notification that was waiting
	Base     string       `json:"base"`     // identifies the epochs; send it with the approval, so that a later epoch is not approved by accident
	IsDone   bool         `json:"done"`     // whether this request has recorded the approval
}

// Effects says what the approval does, in full sentences.
func (a Approval) Effects() i18n.Text {
	return i18n.T("After the approval, tokens work, and notifications and webhooks are sent. The server again keeps the newest 14 of its own nightly backups, and deletes no other backup. Messages that tell applicants the status of their case: %d.", a.Messages)
}

// Precautions says what to do before the approval, in one sentence each.
func (Approval) Precautions() []i18n.Text {
	return []i18n.Text{
		i18n.T("Approve only the one database that is in use, never a copy for testing."),
		i18n.T("Before you approve, repeat any lost revocations: revoke those tokens, reset those passwords and remove those officers from their posts again."),
		i18n.T("If officers were excluded from confidential cases and that change was lost, exclude them again at once, because they can now read those cases."),
		i18n.T("Repeat any lost changes to webhooks, because their old addresses and secrets are back. If you add a webhook again, its receiver must fetch its cases again."),
		i18n.T("Repeat the lost actions on cases, including reopenings. Otherwise an applicant may be notified again of a result that was withdrawn."),
		i18n.T("Stop the payment program's refunds, and have the cashier enter the lost payments. Until then, a payment may be refused even though the fee was paid only once."),
		i18n.T("After the approval, enter the lost applications again with their original time of receipt. A head must also excuse the lost time with a ruling; otherwise that time is charged to the officers."),
		i18n.T("If the restore reported missing attachments, bring them back first, or applicants will be told to download files that are not there."),
	}
}

// Approval says what [Client.Approve] would approve, and how many messages that would cause. It changes nothing. The
// response has no epochs if nothing awaits approval.
//
// It covers the lineage of the client's district or, if the client names none, all lineages in which the caller has
// [auth.OpEpochApprove]. Messages are counted only by an engine that has the plugin of package notification.
// Districts that do not answer are left out; the operator then also gets an [errs.ErrUnavailable] that names them.
func (c Client) Approval(ctx context.Context) (Approval, error) {
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return Approval{}, err
	}
	doc, _, err := call.approval(ctx)
	return doc, cmp.Or(err, call.unlessOperatorMisses())
}

// Approve confirms that a database which was restored or moved, or has lost work, is the one in use. Until then its
// districts send nothing, call no handler or worker, and accept no token; see package backup. Each register records
// who approved. Approve revives the tokens and webhooks of the backup, and notifies applicants of the restored
// status. So first repeat the work that was lost; see [Approval.Precautions].
//
// It covers the same districts as [Client.Approval], and does nothing if none awaits approval. base is the Base of
// that response, or "" to approve whatever waits now. The error is [errs.ErrConflict] if something else waits by
// now. After an error some districts may be approved; call Approve again for the rest. The error that names
// districts which did not answer comes with the response for the others.
func (c Client) Approve(ctx context.Context, base string) (Approval, error) {
	// checkCtx has a cache of registers, which may miss another engine's new record. The writes use ctx.
	checkCtx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return Approval{}, err
	}
	doc, waiting, err := call.approval(checkCtx)
	if err != nil {
		return Approval{}, err
	}
	// If nothing waits, there is nothing to approve by accident, so a repeated call succeeds with its old base.
	if len(waiting) > 0 && base != "" && base != doc.Base {
		return Approval{}, errApprovalIsStale()
	}

	// A failure ends the call after its batch. What was approved stays so, and the next call finds the rest waiting.
	for batch := range slices.Chunk(waiting, approvalsAtOnce) {
		var appends sync.WaitGroup
		failures := make([]error, len(batch))
		for i, seen := range batch {
			by, err := call.Rights.AuthorIn(checkCtx, seen.District)
			if err != nil {
				failures[i] = err
				continue
			}
			appends.Go(func() { failures[i] = call.recordApproval(ctx, seen, by) })
		}

		appends.Wait()
		if err := errors.Join(failures...); err != nil {
			return Approval{}, err
		}
	}

	// The response was made before the approval, and must show the epochs as they are after it.
	for i := range doc.Epochs {
		doc.Epochs[i].AwaitsApproval = false
	}
	doc.IsDone = len(waiting) > 0
	return doc, call.unlessOperatorMisses()
}

// unlessOperatorMisses fails if the operator has asked about all districts, and some have not answered.
func (c *call) unlessOperatorMisses() error {
	var names []string
	for _, m := range c.MissingDistricts() {
		names = append(names, m.District)
	}

	if !c.IsOperator || len(names) == 0 {
		return nil
	}
	return errmap.MissingError(names)
}

// approvalsAtOnce is how many registers are written at a time. On a server each write waits for the other nodes.
const approvalsAtOnce = 8

// approval returns the response of [Client.Approval], and the registers of the districts that wait. An error comes
// with the epochs that were found before it, which already show that the database awaits approval.
func (c *call) approval(ctx context.Context) (doc Approval, waiting []*configlog.State, err error) {
	doc.Epochs = []view.Epoch{}
	districts, err := c.Rights.DistrictsFor(ctx, auth.OpEpochApprove)
	if err != nil {
		return doc, nil, err
	}

	// The predecessors of a merged district have their own registers, which may await approval too.
	metadata, err := c.metadataOf(ctx, districts)
	var continued []string
	for _, meta := range metadata {
		continued = append(continued, meta.Continues...)
	}
	predecessors, predecessorsErr := c.metadataOf(ctx, continued)
	if err := cmp.Or(err, predecessorsErr); err != nil {
		return doc, nil, err
	}

	base := sha256.New()
	for _, meta := range append(metadata, predecessors...) {
		// Only the register of a district that waits is read, because those of a whole country would take long.
		if meta.UnapprovedSince.IsZero() {
			continue
		}
		state, err := c.Districts.ConfigLog(ctx, meta.District)
		if err != nil {
			return doc, nil, err
		}
		messages, err := c.Hooks.Resends(ctx, meta.District)
		if err != nil {
			return doc, nil, err
		}

		unapproved := slices.DeleteFunc(presenter.Epochs(state), func(e view.Epoch) bool { return !e.AwaitsApproval })
		doc.Epochs = append(doc.Epochs, unapproved...)
		doc.Messages += messages
		waiting = append(waiting, state)
		// LastSignOut is the epoch that awaits approval. It passes over a later promotion of a standby after which
		// nothing was seen to be missing, so such a promotion does not make the caller's base stale.
		io.WriteString(base, state.LastSignOut().ID)
	}

	doc.Base = hex.EncodeToString(base.Sum(nil)[:16])
	return doc, waiting, nil
}

// metadataOf returns the metadata of the named districts.
func (c *call) metadataOf(ctx context.Context, districts []string) ([]*configlog.Metadata, error) {
	if len(districts) == 0 {
		return nil, nil
	}

	logs, err := c.Node.Districts.Logs(ctx, districts...)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return c.Districts.ListMetadata(ctx, logs)
}

// recordApproval approves a district, unless it has begun another epoch since its register was seen.
func (c *call) recordApproval(ctx context.Context, seen *configlog.State, by string) error {
	epoch := seen.LastSignOut().ID
	defer c.Hooks.Wake(seen.District)

	return c.Districts.AppendEvidence(ctx, seen.District, by, func(s *configlog.State) ([]configlog.Record, error) {
		switch {
		case s.LastSignOut().ID != epoch:
			return nil, errApprovalIsStale()
		case !s.AwaitsApproval():
			return nil, nil
		}
		return []configlog.Record{configlog.Evidence(configlog.ApprovalKind, epoch, struct{}{})}, nil
	})
}

func errApprovalIsStale() error {
	return errs.New(errs.ErrConflict, "the details of the restore or failover have changed since you reviewed them").
		WithHint("review them again before you approve")
}
