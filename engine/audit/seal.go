package audit

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// Sealer makes the seals of an engine's districts. It is safe for concurrent use, and makes one seal at a
// time: its callers are anonymous, so together they get only one processor. A server should therefore
// keep one Sealer for all requests.
type Sealer struct {
	host *core.Host
	turn chan struct{} // a semaphore of one slot
}

// NewSealer returns a Sealer for the store of an engine.
func NewSealer(e *engine.Engine) *Sealer { return &Sealer{core.HostOf(e), make(chan struct{}, 1)} }

// Logs lists the districts that have a seal. That includes those which another has taken over,
// because each log goes on being sealed by itself. Anybody may ask.
func (s *Sealer) Logs(ctx context.Context) (view.SealedLogs, error) {
	all, err := s.host.Store.Directory(ctx)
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
// [Engine.RunOnce] has caught up, its cost does not grow with the log. An audit copy gives the seal
// that the original made for it. An unknown district is ErrNotFound.
func (s *Sealer) Seal(ctx context.Context, district string, since view.SealSizes) (doc view.Seal, err error) {
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return doc, tenant.Wrap(ctx.Err())
	}
	trees, isAuditCopy, err := s.host.Trees(ctx, district)
	if err != nil {
		return doc, err
	}
	made, err := trees.Seal(ctx, isAuditCopy)
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	proof, err := trees.ProveSince(since.Entries, since.Records)
	return view.Seal{
		District: made.District, SealSizes: view.SealSizes{Entries: made.Log.N, Records: made.Register.N},
		Root: made.Log.Hash.String(), Epoch: made.Epoch, Key: made.Key, Signed: made.Text,
		Proof: proof.Log, RegisterProof: proof.Register,
	}, tenant.Wrap(err)
}
