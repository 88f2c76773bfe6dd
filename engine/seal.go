package engine

import (
	"context"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// SealedLogs lists the districts that have a seal. That includes those which another has taken over,
// because each log goes on being sealed by itself. Anybody may ask.
func (e *Engine) SealedLogs(ctx context.Context) (view.SealedLogs, error) {
	all, err := e.store.Directory(ctx)
	doc := view.SealedLogs{Districts: []string{}}
	for _, d := range all {
		doc.Districts = append(doc.Districts, d.Name)
	}
	return doc, tenant.Wrap(err)
}

// Seal returns the seal of a district's log and register as they are now; see package seal. With the
// sizes of an earlier seal, it adds the proofs that the new one extends it.
//
// Anybody may ask, so that a witness needs no account that the operator could withdraw. A seal
// reveals only how many entries and records there are. It writes nothing, and once [Engine.Run] or
// [Engine.Settle] has caught up, its cost does not grow with the log. An audit copy gives the seal
// that the original made for it. An unknown district is ErrNotFound.
func (e *Engine) Seal(ctx context.Context, district string, since view.SealSizes) (doc view.Seal, err error) {
	select { // callers are anonymous, so together they get one processor
	case e.sealing <- struct{}{}:
		defer func() { <-e.sealing }()
	case <-ctx.Done():
		return doc, tenant.Wrap(ctx.Err())
	}
	trees, isAuditCopy, err := e.trees(ctx, district)
	if err != nil {
		return doc, err
	}
	s, err := trees.Seal(ctx, isAuditCopy)
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	proof, err := trees.ProveSince(since.Entries, since.Records)
	return view.Seal{
		District: s.District, SealSizes: view.SealSizes{Entries: s.Log.N, Records: s.Register.N},
		Root: s.Log.Hash.String(), Epoch: s.Epoch, Key: s.Key, Signed: s.Text,
		Proof: proof.Log, RegisterProof: proof.Register,
	}, tenant.Wrap(err)
}

// trees returns the trees over a district as it is now, and whether the store is an audit copy.
func (e *Engine) trees(ctx context.Context, district string) (t *node.Trees, isAuditCopy bool, err error) {
	var found []store.District
	if store.CheckNotes(district, nil) == nil { // otherwise no store could hold the name
		if found, err = e.store.Districts(ctx, district); err != nil {
			return nil, false, tenant.Wrap(err)
		}
	}
	if len(found) == 0 {
		return nil, false, errs.NoDistrict(district)
	}
	info, err := node.CopyInfo(ctx, e.store)
	if err == nil {
		t, err = node.ReadTrees(ctx, e.store, found[0])
	}
	return t, info.ForAudit, tenant.Wrap(err)
}
