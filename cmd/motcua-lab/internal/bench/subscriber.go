package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// SubscriberResult is what a subscription costs one running node, and how soon its handler is called. The
// callers never pause, and take cases from their opening to their end. Findings are on.
type SubscriberResult struct {
	Store   string `json:"store"`
	Callers int    `json:"callers"`
	// Without and With are the moves per second, and Ratio is the second to the first of the same round. All
	// are medians. The time that the subscriber needs to catch up after the load counts as part of it.
	Without float64 `json:"per_second_without"`
	With    float64 `json:"per_second_with"`
	Ratio   float64 `json:"ratio"`
	// P50 and P99 are the milliseconds from the instant of an entry to its handler. They include the commit.
	P50 float64 `json:"handler_p50_ms"`
	P99 float64 `json:"handler_p99_ms"`
}

const subscriberDistricts = 20

func measureSubscriber(ctx context.Context, o Options, p database, steps *progress) (all []SubscriberResult, err error) {
	for _, callers := range o.Callers {
		var rates [2][]float64 // without and with
		var ratios, p50, p99 []float64
		for round := range o.Rounds {
			for i := range 2 {
				with := (i + round) % 2
				rate, delays, err := runSubscribed(ctx, o, p, callers, fmt.Sprintf("on-%d-%d", callers, round), with == 1)
				if err != nil {
					return nil, err
				}
				if rates[with] = append(rates[with], rate); with == 1 {
					p50 = append(p50, delays.quantile(50))
					p99 = append(p99, delays.quantile(99))
				}
			}
			ratios = append(ratios, rates[1][round]/rates[0][round])
			steps.step()
		}
		all = append(all, SubscriberResult{p.name(), callers, median(rates[0]), median(rates[1]), median(ratios), median(p50), median(p99)})
	}
	return all, nil
}

// runSubscribed runs a load on a new engine, perhaps with a subscription of a new name. It returns the moves per
// second, and the delays of the events.
func runSubscribed(ctx context.Context, o Options, p database, callers int, name string, subscribes bool) (rate float64, delays sample, err error) {
	s, err := p.open(ctx)
	if err != nil {
		return 0, delays, err
	}
	defer s.Close()
	e, err := engine.Open(ctx, engine.Config{Store: s, Calendars: procedures.Calendar, Procedures: func(string) ([]byte, error) { return []byte(procedureFile), nil }})
	if err != nil {
		return 0, delays, err
	}
	for i := range subscriberDistricts {
		if err := loadDistrict(ctx, e, fmt.Sprint("subscribed-", i), districtFile); err != nil {
			return 0, delays, err
		}
	}
	if err := e.RunOnce(ctx); err != nil { // the summaries of the last round
		return 0, delays, err
	}
	var mu sync.Mutex
	handled := func() int {
		mu.Lock()
		defer mu.Unlock()
		return len(delays.latencies)
	}
	if subscribes {
		err := e.On(ctx, name, func(_ context.Context, event view.Event) error {
			mu.Lock()
			defer mu.Unlock()
			delays.latencies = append(delays.latencies, time.Since(event.Entry.At))
			return nil
		})
		if err != nil {
			return 0, delays, err
		}
	}
	running, stop := context.WithCancel(ctx)
	stopped := make(chan error, 1)
	go func() { stopped <- e.Run(running) }()

	cases := make([]benchCase, callers)
	entries := make([]int, callers)
	l, err := runLoad(ctx, callers, o.Time/4, o.Time, func(caller int) error {
		k, n := &cases[caller], entries[caller]
		switch entries[caller]++; n % entriesPerPastCase {
		case 0:
			k.district = fmt.Sprint("subscribed-", (caller+n/entriesPerPastCase)%subscriberDistricts)
			return k.open(ctx, e)
		case entriesPerPastCase - 1:
			return k.do(ctx, direct(e), "grant", "binh")
		}
		return k.move(ctx, direct(e))
	})
	ended := time.Now()
	for ; err == nil && subscribes && handled() < l.total; sleep(ctx, time.Millisecond) {
		if err = ctx.Err(); time.Since(ended) > time.Minute+100*o.Time {
			err = fmt.Errorf("only %d of %d events were delivered", handled(), l.total)
		}
	}
	rate = float64(l.measured) / (l.duration + time.Since(ended)).Seconds()
	stop()
	err = errors.Join(err, <-stopped)
	return rate, delays, err
}

// printSubscribers prints one row for each store and number of callers.
func printSubscribers(p *render.Printer, all []SubscriberResult) {
	if len(all) == 0 {
		return
	}
	p.Line("\n%s", p.Say("Moves per second without and with a subscriber, and the time from a command to its handler"))
	w := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, p.Say("\tcallers\twithout\twith\tratio\tp50 ms\tp99 ms\t"))
	for _, r := range all {
		fmt.Fprintf(w, "%s\t%d\t%.0f\t%.0f\t%.2f\t%.1f\t%.1f\t\n", r.Store, r.Callers, r.Without, r.With, r.Ratio, r.P50, r.P99)
	}
	w.Flush()
}
