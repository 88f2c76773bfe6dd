package replay

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/motcua/motcua/engine/audit/auditview"
)

// noteLosses adds what each restore of the district has lost of its sealed history to the verdict.
//
// The code by which an auditor accepts a restore derives from the hash of its record. The id of the epoch would not do,
// because the operator can give it to a later restore as well.
func (a *audit) noteLosses() {
	for _, epoch := range a.state.Epochs() {
		lostEntries := a.checkpointedAndLost(epoch)
		var lostRecords int64
		for _, held := range a.checkpoints {
			// The restore's own record has taken the position of the first one that was lost.
			if held.lostConfigLog == epoch.Record {
				lostRecords = max(lostRecords, held.ConfigLog.N-epoch.Record+1)
			}
		}
		if lostEntries+lostRecords == 0 { // as after a move, or a restore that has lost only unsealed work
			continue
		}

		// Epochs with the same id are merged into one loss, whose code then covers all their records. The engine draws
		// a new id for each epoch of each district, so the epochs that it has written are not merged.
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
