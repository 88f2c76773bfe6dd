package node

import (
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/internal/runtime/overlay"
)

func TestQueryNodeNeverSharesCaseCacheAndSharesConfigLogCacheUnlessQueryingPast(t *testing.T) {
	n := New(Config{Store: memory.New(memory.Config{}), LocalNow: time.Now})
	for _, isPast := range []bool{false, true} {
		query := n.Over(overlay.NewOverlay(n.Store, time.Now(), isPast), isPast)
		if query.Machines != n.Machines || query.Directory != n.Directory {
			t.Errorf("past %v: the procedures and the directory are not shared", isPast)
		}
		if isShared := query.ConfigLogs == n.ConfigLogs; isShared == isPast {
			t.Errorf("past %v: the registers are shared: %v", isPast, isShared)
		}
		if query.Cases == n.Cases || query.Districts == n.Districts {
			t.Errorf("past %v: the query would bypass its overlay", isPast)
		}
	}
}

// Every query calls Over, so its cost matters.
func BenchmarkOver(b *testing.B) {
	n := New(Config{Store: memory.New(memory.Config{}), LocalNow: time.Now})
	overlay := overlay.NewOverlay(n.Store, time.Now(), false)
	b.ReportAllocs()
	for b.Loop() {
		n.Over(overlay, false)
	}
}
