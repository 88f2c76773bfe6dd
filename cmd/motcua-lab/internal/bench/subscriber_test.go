package bench

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

func TestBenchmarkReportsEventSubscriberOverheadAndLatency(t *testing.T) {
	last, all := 0, 0
	r, err := Run(t.Context(), Options{
		Stores: []string{"sqlite"}, Subscriber: true, Callers: []int{4}, Time: 50 * time.Millisecond, Rounds: 1,
		Progress: func(done, of int) { last, all = done, of },
	})
	if err != nil || len(r.Rows) != 0 || len(r.Subscribers) != 1 || last != all {
		t.Fatalf("%+v after %d of %d steps: %v", r, last, all, err)
	}
	if s := r.Subscribers[0]; s.Ratio != s.With/s.Without || s.P50 <= 0 || s.P99 < s.P50 || !strings.Contains(r.Text(i18n.EN), "with a subscriber") {
		t.Errorf("subscriber = %+v; want Ratio = With/Without, 0 < P50 <= P99 and a mention in the report", s)
	}
}
