package replay

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/motcua/motcua/engine/view/auditview"
)

// noteLosses adds an [auditview.Loss] to the audit's result for each restore from backup that provably lost history.
// The proof is a checkpoint: a hash of the district's logs, saved earlier by the auditor.
//
// A Loss fails the audit until the auditor acknowledges it by entering its Code. Each restore adds a record to the
// configuration log, and the Code is derived from that record's hash. The restore's ID would not be safe, because the
// operator could reuse it for a later restore.
func (a *audit) noteLosses() {
	for _, epoch := range a.state.Epochs() {
		lostEntries := a.checkpointedAndLost(epoch)
		var lostRecords int64
		for _, held := range a.checkpoints {
			// Count the lost records of the configuration log. The restore's own record has taken the position of the
			// first lost one, so they run from epoch.Record to the end of the checkpoint.
			if held.lostConfigLog == epoch.Record {
				lostRecords = max(lostRecords, held.ConfigLog.N-epoch.Record+1)
			}
		}
		if lostEntries+lostRecords == 0 { // a relocation, or a restore that lost nothing checkpointed
			continue
		}

		// Merge restores with the same ID into one loss, whose code covers all their records. The engine generates a
		// new ID for each restore of each district, so its own restores are never merged.
		i := slices.IndexFunc(a.verdict.Losses, func(loss auditview.Loss) bool { return loss.Epoch == epoch.ID })
		if i < 0 {
			i = len(a.verdict.Losses)
			a.verdict.Losses = append(a.verdict.Losses, auditview.Loss{Epoch: epoch.ID, At: epoch.At, Zone: a.zone})
		}
		loss := &a.verdict.Losses[i]

		recordHash := a.records[epoch.Record-1].Hash
		sum := sha256.Sum256(append([]byte(loss.Code), recordHash[:]...))
		loss.Code = hex.EncodeToString(sum[:10])
		loss.Districts = append(loss.Districts, a.district.Name)
		loss.Entries += lostEntries
		loss.Records += lostRecords
	}
}
