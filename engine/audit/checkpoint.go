package audit

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
)

// Checkpoint is a signed checkpoint of one district's log and register.
type Checkpoint struct {
	// District is the id of the district.
	District string `json:"district"`
	CheckpointSizes
	// Root is the RFC 6962 root of the log, in base64.
	Root string `json:"root"`
	// Epoch is the id of the latest restore or other break in the history. It is omitted if there is none.
	Epoch string `json:"epoch,omitempty"`
	// Key is the public key that verifies the signature.
	Key string `json:"key"`
	// Signed is the seal itself, a C2SP checkpoint. Keep this text: the fields above only repeat it.
	Signed string `json:"checkpoint"`
	// Proof is the RFC 6962 consistency proof from the earlier size of the log that was asked for,
	// in base64. It is empty if none was, or if the log is not longer than that.
	Proof []string `json:"proof"`
	// ConfigLogProof is the same for the register.
	ConfigLogProof []string `json:"config_log_proof"`
}

// CheckpointSizes says how much a seal covers.
type CheckpointSizes struct {
	// Entries is the number of entries of the district's log.
	Entries int64 `json:"size"`
	// Records is the number of records of its register.
	Records int64 `json:"config_log_size"`
}

// CheckpointedLogs lists the districts that have a seal.
type CheckpointedLogs struct {
	// Districts are their ids, sorted. They include districts that another has taken over.
	Districts []string `json:"districts"`
}

// Checkpointer makes the seals of an engine's districts. Its methods check no right, so that a witness needs no login that
// the operator could withdraw. A seal reveals only how many entries and records there are.
//
// A Sealer is safe for concurrent use. It makes one seal at a time, so that its anonymous callers together cannot
// occupy more than one processor. A server should therefore keep one Sealer for all requests.
type Checkpointer struct {
	host *core.Engine
	slot chan struct{} // a semaphore of one slot
}

// NewCheckpointer returns a Sealer for the store of an engine.
func NewCheckpointer(e *engine.Engine) *Checkpointer {
	return &Checkpointer{core.Unwrap(e), make(chan struct{}, 1)}
}

// Logs lists the districts that have a seal. That includes districts that have merged into another, because each log
// continues to be sealed by itself. Logs fails only if the store does.
func (s *Checkpointer) Logs(ctx context.Context) (CheckpointedLogs, error) {
	all, err := s.host.Store.Directory(ctx)
	doc := CheckpointedLogs{Districts: []string{}}
	for _, d := range all {
		doc.Districts = append(doc.Districts, d.Name)
	}
	return doc, errmap.Wrap(err)
}

// Checkpoint returns the current seal of a district's log and register; see package seal. since has the sizes of an earlier
// seal, or is zero. If the log or the register was not empty then and has grown since, the response proves that it
// extends what was sealed. For an audit copy, Seal returns the seal that the original store made for the copy.
//
// Seal writes nothing. Once [engine.Engine.Run] or [engine.Engine.RunOnce] has caught up, it need not read the whole
// log. It returns [errs.ErrNotFound] if the district is unknown.
func (s *Checkpointer) Checkpoint(ctx context.Context, district string, since CheckpointSizes) (Checkpoint, error) {
	// Wait for the slot, which keeps anonymous callers from occupying every processor. Unlike a mutex, it lets a caller
	// who has given up stop waiting.
	select {
	case s.slot <- struct{}{}:
		defer func() { <-s.slot }()
	case <-ctx.Done():
		return Checkpoint{}, errmap.Wrap(ctx.Err())
	}

	trees, isAuditCopy, err := s.host.Districts.Trees(ctx, district)
	if err != nil {
		return Checkpoint{}, err
	}
	made, err := trees.Checkpoint(ctx, isAuditCopy)
	if err != nil {
		return Checkpoint{}, errmap.Wrap(err)
	}

	proof, err := trees.ProveSince(since.Entries, since.Records)
	if err != nil {
		return Checkpoint{}, errmap.Wrap(err)
	}
	return Checkpoint{
		District:        made.District,
		CheckpointSizes: CheckpointSizes{Entries: made.Log.N, Records: made.ConfigLog.N},
		Root:            made.Log.Hash.String(),
		Epoch:           made.Epoch,
		Key:             made.Key,
		Signed:          made.Text,
		Proof:           proof.Log,
		ConfigLogProof:  proof.ConfigLog,
	}, nil
}
