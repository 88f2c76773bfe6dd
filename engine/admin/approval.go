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
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// Approval describes the approval that a database needs after it was restored or relocated, or has lost work. Each such
// event begins a new epoch of the database. Until an administrator approves the epoch, no messages are sent and no
// tokens are accepted. If work was lost, the pages and the HTTP API also hold back the older confidential cases.
type Approval struct {
	Epochs []view.Epoch `json:"epochs"` // the epochs that await approval, or that were just approved; empty if there are none
	// Messages is the number of messages that applicants get after the approval. It includes status updates for open
	// cases, and notifications that were waiting.
	Messages int `json:"messages"`
	// Tokens lists the API tokens from before the epochs. The approval reinstates those that it names, and revokes the
	// others.
	Tokens []RestoredToken `json:"tokens"`
	// Webhooks lists the webhooks from before the epochs. The approval reinstates those that it names, and suspends the
	// others.
	Webhooks []RestoredWebhook `json:"webhooks"`
	// LostFiles lists the attachments of the cases that were lost. It is omitted if there are none, if other districts
	// still await approval, or if the caller is not the server's operator.
	LostFiles *LostFiles `json:"lost_files,omitempty"`
	// Base is a fingerprint of the listed epochs. Send it back when approving, so that a later epoch is not approved by
	// accident.
	Base   string `json:"base"`
	IsDone bool   `json:"done"` // whether this request recorded the approval
}

// Effects returns a text for display that explains what will happen once the restored database is approved.
func (a Approval) Effects() i18n.Text {
	effects := i18n.T("After the approval, notifications are sent, and the files that were erased meanwhile are deleted. The server resumes deleting its own nightly backups except the newest 14; it deletes no other backup.")
	messages := i18n.T("Number of messages that will tell applicants the status of their case: %d.", a.Messages)
	files := i18n.T("The files of lost cases are set aside, unless another database shares the attachments.")
	switch {
	case slices.ContainsFunc(a.Epochs, view.Epoch.IsCopy):
		files = i18n.T("A copy never deletes the files of its original, even when they are erased, until you give it the original's file name.")
	case !slices.ContainsFunc(a.Epochs, view.Epoch.IsLoss):
		return i18n.Join([]i18n.Text{effects, messages}, " ")
	}
	return i18n.Join([]i18n.Text{effects, files, messages}, " ")
}

// Precautions returns a checklist for display, which tells an administrator what to do before approving a restored
// database.
func (Approval) Precautions() []i18n.Text {
	return []i18n.Text{
		i18n.T("Approve only the one database that is in use, never a copy for testing."),
		i18n.T("Before you approve, repeat any security changes that the database has lost: reset passwords, repeat erasures and remove officers from their posts again."),
		i18n.T("Before you approve, have the server's operator repeat on the command line any lost exclusions from confidential cases. The pages hold those cases back only until the approval; repeat their other lost actions after it."),
		i18n.T("Reinstate only the tokens and webhooks that were still in use, and have not been changed since the backup. If you add a lost webhook again, the program that receives its events must fetch the cases again."),
		i18n.T("Repeat the lost actions on cases, including reopenings. Otherwise an applicant may be notified again of a result that was withdrawn."),
		i18n.T("Stop the payment program from making refunds until the cashier has re-entered the payments that the restore lost. Until then, motcua may refuse a valid payment, which must not be refunded."),
		i18n.T("After the approval, enter the lost applications again with their original time of receipt. A head must also excuse the resulting delay in each case; otherwise the delay is charged to the officers."),
		i18n.T("If the restore reported missing attachments, bring them back first, or applicants will be told to download files that are not there."),
	}
}

// Approval reports whether a restored or relocated database awaits approval by [Client.Approve]. It changes nothing.
// The result's Epochs field is empty if no approval is needed. If the engine sends notifications (see package
// notification), the result also counts the messages that will be sent after the approval.
//
// For the server's operator, Approval also looks for the files of lost cases, which reads all journals.
//
// It covers the client's district, including any districts that were merged into it. If the client has no district, it
// covers every district in which the caller has [auth.OpEpochApprove].
//
// Unreachable districts are omitted. If the caller is the server's operator, Approval also returns an
// [errs.ErrUnavailable] that names them.
func (c Client) Approval(ctx context.Context) (Approval, error) {
	ctx, call, err := c.begin(ctx, apicall.Present)
	if err != nil {
		return Approval{}, err
	}
	doc, _, err := call.approval(ctx)
	if err == nil && call.IsOperator {
		err = call.handleLostFiles(ctx, &doc, false)
	}
	return doc, cmp.Or(err, call.unreachableDistrictsError())
}

// Approve confirms that this database is the one in use. Approval is needed after the database was restored or
// relocated, or has lost work. Until then its districts send nothing, call no handler or worker, and accept no token;
// see package backup.
//
// Redo any lost work before approving, because approval notifies applicants of the status of their cases; see
// [Approval.Precautions]. Each district's configuration log records who approved.
//
// The database may have lost the revocation of a token, or the removal of a webhook. So reinstate lists the IDs of the
// tokens and webhooks that are to work again. Approve revokes the other tokens in Approval.Tokens, and suspends the
// other webhooks in Approval.Webhooks. It returns [errs.ErrNotFound] for an unknown ID, and changes nothing.
//
// The approval of the last waiting district also sets aside the files of lost cases, and logs their names; see
// [LostFiles]. If the attachment storage fails, nothing is approved.
//
// First call [Client.Approval] to list the pending approvals, and pass the Base field of its result to Approve. If that
// list has changed between the two calls, Approve returns [errs.ErrConflict]. Pass "" to skip this check. Approve does
// nothing if no district awaits approval.
//
// After an error, some districts may already be approved; call Approve again for the rest. If the error only reports
// unreachable districts, the result describes the other districts.
func (c Client) Approve(ctx context.Context, base string, reinstate ...string) (Approval, error) {
	// Use checkCtx only for reading. It caches configuration logs, so it could miss a record that another engine has
	// just written.
	checkCtx, call, err := c.begin(ctx, apicall.Change)
	if err != nil {
		return Approval{}, err
	}
	doc, waiting, err := call.approval(checkCtx)
	if err != nil {
		return Approval{}, err
	}
	// Accept a stale base if nothing awaits approval, so that a repeated call succeeds.
	if len(waiting) > 0 && base != "" && base != doc.Base {
		return Approval{}, errApprovalIsStale()
	}

	if err := call.chooseReinstated(checkCtx, &doc, reinstate); err != nil {
		return Approval{}, err
	}
	// Do this before the approval is recorded, because otherwise a failure would never be retried.
	if err := call.handleLostFiles(checkCtx, &doc, true); err != nil {
		return Approval{}, err
	}
	// End the other tokens and webhooks first, so that they do not work even for a moment.
	if err := call.dropUnnamed(ctx, &doc); err != nil {
		return Approval{}, err
	}

	// Stop after the first batch that has a failure. The districts approved so far stay approved, and the next call
	// handles the rest.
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

	call.Node.Cases.RemoveHeldFiles(ctx)

	// The response was built before the approval, so update it.
	for i := range doc.Epochs {
		doc.Epochs[i].AwaitsApproval = false
	}
	doc.IsDone = len(waiting) > 0
	return doc, call.unreachableDistrictsError()
}

// unreachableDistrictsError tells the server's operator that a call has skipped some districts because they were
// unreachable. It returns an ErrUnavailable that names those districts. It returns nil if all districts responded, or
// if the caller is not the operator.
func (c *call) unreachableDistrictsError() error {
	var names []string
	for _, m := range c.MissingDistricts() {
		names = append(names, m.District)
	}

	if !c.IsOperator || len(names) == 0 {
		return nil
	}
	return errmap.MissingError(names)
}

// approvalsAtOnce is the number of districts that [Client.Approve] writes to concurrently. Each write can be slow,
// because it waits for the other server nodes.
const approvalsAtOnce = 8

// approval finds the districts that await approval after a database restore or relocation. It returns the response for
// [Client.Approval], and the configuration of each waiting district. After an error, doc still lists what was found so
// far, which is enough to show that approval is needed.
func (c *call) approval(ctx context.Context) (doc Approval, waiting []*configlog.State, err error) {
	doc = Approval{Epochs: []view.Epoch{}, Tokens: []RestoredToken{}, Webhooks: []RestoredWebhook{}}
	districts, err := c.Rights.DistrictsFor(ctx, auth.OpEpochApprove)
	if err != nil {
		return doc, nil, err
	}

	// Districts that were merged into these have their own configuration logs, which may await approval too.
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
		// Read the configuration log only if the district awaits approval, because reading a whole country's logs would
		// be slow.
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
		if err := c.addRestored(ctx, &doc, state); err != nil {
			return doc, nil, err
		}
		waiting = append(waiting, state)
		// Hash the ID of the district's latest restore, relocation or loss of work, so that Approve can detect a newer
		// one.
		io.WriteString(base, state.LastSignOut().ID)
	}

	doc.Base = hex.EncodeToString(base.Sum(nil)[:16])
	return doc, waiting, nil
}

// metadataOf returns a summary of each named district's configuration. It returns nil if districts is empty.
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

// recordApproval records in a district's configuration log that a restored database is approved for use. It takes the
// district's configuration as read before the approval, and the approver. Nothing is written if the district is already
// approved.
//
// It returns ErrConflict if the database has been restored or relocated again since that configuration was read.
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
		WithHint("review the details of the restore or failover again before you approve the database")
}
