package replay

import (
	"crypto/sha256"
	"encoding/hex"
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/view/auditview"
)

// The restores at 10:00 (record 2) and at 12:00 (record 3) keep 100 entries. The one at 14:00 loses nothing that a
// checkpoint covered.
func TestEachRestoreThatLostCheckpointedHistoryIsALossWithTheCodeOfItsRecord(t *testing.T) {
	a, _ := handmadeAudit(t, epochAt(10, configlog.Restored, 100),
		epochAt(12, configlog.Restored, 100), epochAt(14, configlog.Restored, 200))
	holdCheckpoints(a, keptAt(clockAt(8, 0), 120, 4), keptAt(clockAt(9, 0), 110, 2), keptAt(clockAt(11, 0), 101, 3))
	a.noteLosses()

	code := func(earlier string, record int) string {
		sum := sha256.Sum256(append([]byte(earlier), a.records[record-1].Hash[:]...))
		return hex.EncodeToString(sum[:10])
	}
	ward := []string{"ward"}
	want := []auditview.Loss{
		{Code: code("", 2), Epoch: "epoch 10", At: clockAt(10, 0), Districts: ward, Entries: 20, Records: 3},
		{Code: code("", 3), Epoch: "epoch 12", At: clockAt(12, 0), Districts: ward, Entries: 1, Records: 1},
	}
	if !reflect.DeepEqual(a.verdict.Losses, want) {
		t.Fatalf("the losses are\n%+v, want\n%+v", a.verdict.Losses, want)
	}

	// The same restore in another district adds to the loss, and changes its code.
	a.district.Name, a.checkpoints = "yard", nil
	holdCheckpoints(a, keptAt(clockAt(9, 0), 105, 2))
	a.noteLosses()
	want[0].Code, want[0].Districts = code(want[0].Code, 2), []string{"ward", "yard"}
	want[0].Entries, want[0].Records = 25, 4
	if !reflect.DeepEqual(a.verdict.Losses, want) {
		t.Errorf("with a second district, the losses are\n%+v, want\n%+v", a.verdict.Losses, want)
	}
}
