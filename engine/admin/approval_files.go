package admin

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/view"
)

// LostFiles describes the attachments to which no case refers after a restore. No erasure can reach them, so the
// approval moves them out of the live attachments. It never deletes them.
type LostFiles struct {
	Names []string `json:"names"` // the names under which the files are stored
	// MayBeNeeded reports that the approval leaves the files where they are, because they may belong to another
	// database, to a backup or to a damaged case.
	MayBeNeeded bool `json:"may_be_needed"`
	// MovedTo is the folder or the address to which this request has moved the files.
	MovedTo string `json:"moved_to,omitempty"`
}

// handleLostFiles looks for the files of the work that doc.Epochs have lost, and sets them aside if isApproving is
// true. The storage serves all districts, so this waits for the approval that leaves none unapproved, and only the
// operator gets doc.LostFiles.
func (c *call) handleLostFiles(ctx context.Context, doc *Approval, isApproving bool) error {
	marked, hasStorage := c.Config.Attachments.(*attachment.Marked)
	// What a copy lacks is not lost, because its original has it.
	hasLost := slices.ContainsFunc(doc.Epochs, func(e view.Epoch) bool { return e.IsLoss() && !e.IsCopy() })
	if !hasStorage || !hasLost {
		return nil
	}
	isLast, err := c.coversAllUnapproved(ctx, doc)
	if err != nil || !isLast {
		return err
	}

	lost, err := marked.FindLost(ctx)
	if err != nil {
		return err
	}
	files := LostFiles{Names: lost.Names, MayBeNeeded: lost.MayBeNeeded}
	if isApproving {
		files.MovedTo, err = marked.SetAside(ctx, lost)
	}
	if err != nil || len(files.Names) == 0 {
		return err
	}

	if isApproving {
		c.Config.Log.WarnContext(ctx, "no case refers to these attachments since the restore",
			"files", files.Names, "moved_to", files.MovedTo)
	}
	if c.IsOperator {
		doc.LostFiles = &files
	}
	return nil
}

// coversAllUnapproved reports whether doc lists every district that awaits approval. It returns false if a district is
// unreachable.
func (c *call) coversAllUnapproved(ctx context.Context, doc *Approval) (bool, error) {
	unapproved, err := c.Node.Districts.Unapproved(ctx)
	if missing, err := directory.Missing(err); err != nil || len(missing) > 0 {
		return false, errmap.Wrap(err)
	}
	isOmitted := func(meta *configlog.Metadata) bool {
		return !slices.ContainsFunc(doc.Epochs, func(e view.Epoch) bool { return e.District == meta.District })
	}
	return !slices.ContainsFunc(unapproved, isOmitted), nil
}
