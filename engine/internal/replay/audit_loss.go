package replay

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/motcua/motcua/engine/view"
)

// noteLosses adds what each restore of the district has lost of its sealed history to the verdict.
//
// The code by which an auditor accepts a restore derives from the hashes of its records in all districts. The id of
// the epoch would not do, because the operator can give it to a later restore as well.
func (a *audit) noteLosses() {
	for _, e := range a.state.Epochs() {
		entries, records := a.sealedAndLost(e), int64(0)
		for _, s := range a.seals {
			if s.lostRegister == e.Record {
				records = max(records, s.Register.N-e.Record+1)
			}
		}
		if entries+records == 0 {
			continue
		}
		i := slices.IndexFunc(a.verdict.Losses, func(l view.Loss) bool { return l.Epoch == e.ID })
		if i < 0 {
			i = len(a.verdict.Losses)
			a.verdict.Losses = append(a.verdict.Losses, view.Loss{Epoch: e.ID, At: e.At, Zone: a.zone})
		}
		l := &a.verdict.Losses[i]
		sum := sha256.Sum256(append([]byte(l.Code), a.records[e.Record-1].Hash[:]...))
		l.Code = hex.EncodeToString(sum[:10])
		l.Districts = append(l.Districts, a.district.Name)
		l.Entries, l.Records = l.Entries+entries, l.Records+records
	}
}
