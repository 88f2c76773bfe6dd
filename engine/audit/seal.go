package audit

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/feature"
	"github.com/motcua/motcua/engine/view"
)

// Sealer makes the seals of an engine's districts. Its methods check no right, so that a witness needs no account that
// the operator could withdraw. A seal reveals only how many entries and records there are.
//
// A Sealer is safe for concurrent use. It makes one seal at a time, so that its anonymous callers together cannot
// occupy more than one processor. A server should therefore keep one Sealer for all requests.
type Sealer struct {
	host *feature.Host
	turn chan struct{} // a semaphore of one slot
}

// NewSealer returns a Sealer for the store of an engine.
func NewSealer(e *engine.Engine) *Sealer { return &Sealer{feature.HostOf(e), make(chan struct{}, 1)} }

// Logs lists the districts that have a seal. That includes districts that have merged into another, because each log
// continues to be sealed by itself. Logs fails only if the store does.
func (s *Sealer) Logs(ctx context.Context) (view.SealedLogs, error) {
	all, err := s.host.Districts.Store.Directory(ctx)
	doc := view.SealedLogs{Districts: []string{}}
	for _, d := range all {
		doc.Districts = append(doc.Districts, d.Name)
	}
	return doc, errmap.Wrap(err)
}

// Seal returns the current seal of a district's log and register; see package seal. since has the sizes of an earlier
// seal, or is zero. If it is not zero, the response includes the proofs that the new seal extends the earlier one. For
// an audit copy, Seal returns the seal that the original store made for the copy.
//
// Seal writes nothing. Once [engine.Engine.Run] or [engine.Engine.RunOnce] has caught up, its cost does not grow with
// the log. It returns [engine.ErrNotFound] if the district is unknown.
func (s *Sealer) Seal(ctx context.Context, district string, since view.SealSizes) (doc view.Seal, err error) {
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return doc, errmap.Wrap(ctx.Err())
	}
	trees, isAuditCopy, err := s.host.Districts.Trees(ctx, district)
	if err != nil {
		return doc, err
	}
	made, err := trees.Seal(ctx, isAuditCopy)
	if err != nil {
		return doc, errmap.Wrap(err)
	}
	proof, err := trees.ProveSince(since.Entries, since.Records)
	return view.Seal{
		District: made.District, SealSizes: view.SealSizes{Entries: made.Log.N, Records: made.Register.N},
		Root: made.Log.Hash.String(), Epoch: made.Epoch, Key: made.Key, Signed: made.Text,
		Proof: proof.Log, RegisterProof: proof.Register,
	}, errmap.Wrap(err)
}
