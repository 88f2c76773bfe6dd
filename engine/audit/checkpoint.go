package audit

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// Checkpoint is a signed hash of one district's log of journal entries and of its configuration log. An independent
// witness saves checkpoints so that an audit can detect later changes to that history.
type Checkpoint struct {
	// District is the district's ID.
	District string `json:"district"`
	CheckpointSizes
	// Root is the RFC 6962 Merkle tree hash of the district's log of entries, in base64.
	Root string `json:"root"`
	// Epoch identifies the latest database restore or other break in the district's history. It is omitted if there has
	// been none.
	Epoch string `json:"epoch,omitempty"`
	// Key is the public key that verifies the signature.
	Key string `json:"key"`
	// Signed is the signed text, in the C2SP checkpoint format. Save this text: the fields above only repeat what it
	// says.
	Signed string `json:"checkpoint"`
	// Proof is an RFC 6962 consistency proof, as base64 hashes. It shows that the log of entries has only been appended
	// to since it had the earlier size given in the request. It is empty if no size was given, or if the log has not
	// grown beyond that size.
	Proof []string `json:"proof"`
	// ConfigLogProof is the corresponding consistency proof for the configuration log.
	ConfigLogProof []string `json:"config_log_proof"`
}

// CheckpointSizes gives the lengths of a district's log of journal entries and of its configuration log, at the time of
// a checkpoint. A checkpoint is a signed hash of these two logs.
type CheckpointSizes struct {
	// Entries is the number of journal entries in the district's log.
	Entries int64 `json:"size"`
	// Records is the number of records in the district's configuration log.
	Records int64 `json:"config_log_size"`
}

// CheckpointedLogs lists the districts for which a checkpoint can be requested.
type CheckpointedLogs struct {
	// Districts holds the district IDs, sorted. It includes districts that have been merged into another.
	Districts []string `json:"districts"`
}

// Checkpointer produces checkpoints: signed hashes of a district's logs, which an independent witness saves to detect
// tampering. Its methods check no permissions, so that a witness needs no login that the server's operator could
// revoke. A checkpoint reveals only how many entries and configuration records exist.
//
// A Checkpointer is safe for concurrent use. It computes one checkpoint at a time, so that anonymous callers cannot
// occupy more than one processor. A server should therefore share one Checkpointer among all requests.
type Checkpointer struct {
	host *apicall.Engine
	slot chan struct{} // a semaphore with one slot
}

// NewCheckpointer returns a Checkpointer for the districts in the engine's store.
func NewCheckpointer(e *engine.Engine) *Checkpointer {
	return &Checkpointer{apicall.Unwrap(e), make(chan struct{}, 1)}
}

// Logs lists the districts that can be passed to [Checkpointer.Checkpoint]. The list includes districts that have been
// merged into another, because such a district keeps its own logs. Logs fails only if the store cannot be read.
func (s *Checkpointer) Logs(ctx context.Context) (CheckpointedLogs, error) {
	all, err := s.host.Store.Directory(ctx)
	doc := CheckpointedLogs{Districts: []string{}}
	for _, d := range all {
		doc.Districts = append(doc.Districts, d.Name)
	}
	return doc, errmap.Wrap(err)
}

// Checkpoint returns a signed hash of a district's two logs as they are now: the log of journal entries and the
// configuration log. Package checkpoint defines the format. It returns [errs.ErrNotFound] if the district is unknown.
//
// The result can include a proof that the logs have only been appended to since an earlier checkpoint. To get it, set
// since to that checkpoint's sizes. Otherwise pass the zero value.
//
// If the store is a copy that was exported for an auditor, the result is the checkpoint that the original store signed
// for the copy.
//
// Checkpoint writes nothing. It does not need to read the whole log if the background work of [engine.Engine.Run] or
// [engine.Engine.RunOnce] is up to date.
func (s *Checkpointer) Checkpoint(ctx context.Context, district string, since CheckpointSizes) (Checkpoint, error) {
	// Compute one checkpoint at a time, so that anonymous callers cannot occupy every processor. Unlike a mutex, the
	// channel lets a cancelled caller stop waiting.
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
