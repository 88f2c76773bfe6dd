package report_test

import (
	"context"
	"iter"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
)

// A report on March depends on cases that were opened and ended in May, whether or not they have summaries yet.
func TestCaseCorrectionsInLaterMonthUpdateReportOnEarlierMonth(t *testing.T) {
	ctx := t.Context()
	c := VirtualCity(t)
	voided := c.Open("").Case
	may := march(31+30+12, 9)
	Must(t, c.Advance(ctx, may))
	Must(t, c.RunOnce(ctx))
	expectReceived := func(when string, want int) {
		t.Helper()
		for range 2 {
			got := c.WardReport(report.ReportQuery{From: "2026-03-01", To: "2026-03-31"}).Cases.New
			if got != want {
				t.Errorf("%s, March has received %d cases, want %d", when, got, want)
			}
			Must(t, c.RunOnce(ctx))
		}
	}
	correct := func(id, event string, values map[string]any) {
		t.Helper()
		_, err := c.Do(ctx, id, engine.Command{Event: event, Actor: "binh", Input: values})
		Must(t, err)
		c.MustDo(id, engine.Confirm, "an", may)
	}
	open := func(follows string) string {
		t.Helper()
		opening := PermitOpening("")
		opening.At = may
		opening.Actor = "binh"
		opening.Follows = follows
		opened, err := c.OpenCase(ctx, opening)
		Must(t, err)
		return opened.Case
	}

	backdated := open("")
	correct(backdated, engine.ReceivedEarlier, map[string]any{engine.KeyReason: "Nhận bản giấy", engine.KeyStated: "2026-03-20T09:00"})
	c.MustDo(backdated, "withdraw", "applicant", may)
	expectReceived("after an earlier receipt", 2)

	correct(voided, engine.Void, map[string]any{engine.KeyReason: "Nhập nhầm"})
	expectReceived("after a late case is voided", 2)

	c.MustDo(open(voided), "withdraw", "applicant", may)
	expectReceived("after a case of May has replaced it", 2) // in its place, and with its receipt
}

// loadCounter counts the cases whose journals are loaded, and the records that are read from the log.
type loadCounter struct {
	store.Store
	read atomic.Int64
}

func (s *loadCounter) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	s.read.Add(int64(len(keys)))
	return s.Store.Load(ctx, keys)
}

func (s *loadCounter) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for rec, err := range s.Store.Log(ctx, district, after) {
			s.read.Add(1)
			if !yield(rec, err) {
				return
			}
		}
	}
}

// A case of March stays open for good, and June is busy. Neither March nor November has anything to do with June.
func TestAReportReadsNoCaseOfAnotherPeriod(t *testing.T) {
	costs := func(casesInJune int) (read []int64) {
		s := &loadCounter{Store: memory.New(memory.Config{Virtual: true})}
		c := NewCity(t, s, nil)
		c.Open("")
		work := func(month time.Month, cases int) {
			Must(t, c.Advance(t.Context(), time.Date(2026, month, 3, 2, 0, 0, 0, time.UTC)))
			for range cases {
				c.Act(c.OpenNow(), "withdraw", "applicant")
			}
			Must(t, c.RunOnce(t.Context()))
		}
		work(time.June, casesInJune)
		work(time.November, 1)

		for _, query := range []report.ReportQuery{{From: "2026-03-01", To: "2026-03-31"}, {From: "2026-11-01"}} {
			s.read.Store(0)
			if cases := c.WardReport(query).Cases; cases.Received == 0 {
				t.Errorf("the report from %s has no case", query.From)
			}
			read = append(read, s.read.Load())
		}
		return read
	}

	if few, many := costs(2), costs(20); !slices.Equal(few, many) {
		t.Errorf("the reports read %v after 2 cases in June, and %v after 20", few, many)
	}
}
