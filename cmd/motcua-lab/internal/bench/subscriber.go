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

// measureSubscriber returns one result for each number of callers.
func measureSubscriber(ctx context.Context, opts Options, db database, steps *progress) ([]SubscriberResult, error) {
	var results []SubscriberResult
	for _, callers := range opts.Callers {
		var without, with, ratios, p50, p99 []float64
		for round := range opts.Rounds {
			// A name that was used before would resume where it stopped, and get the entries of the runs in between.
			name := fmt.Sprintf("on-%d-%d", callers, round)
			for i := range 2 {
				subscribes := (i+round)%2 == 1 // the order alternates from round to round
				rate, delays, err := runSubscribed(ctx, opts, db, callers, name, subscribes)
				if err != nil {
					return nil, err
				}

				if subscribes {
					with = append(with, rate)
					p50 = append(p50, delays.quantile(50))
					p99 = append(p99, delays.quantile(99))
				} else {
					without = append(without, rate)
				}
			}
			ratios = append(ratios, with[round]/without[round])
			steps.step()
		}

		results = append(results, SubscriberResult{
			Store:   db.name(),
			Callers: callers,
			Without: median(without),
			With:    median(with),
			Ratio:   median(ratios),
			P50:     median(p50),
			P99:     median(p99),
		})
	}
	return results, nil
}

// runSubscribed runs a load on a new engine, with a subscription of that name if subscribes is set. It returns the
// moves per second, and the delays of the events, of which there are none without a subscription.
func runSubscribed(
	ctx context.Context, opts Options, db database, callers int, name string, subscribes bool,
) (rate float64, delays sample, err error) {
	eng, st, err := openEngine(ctx, db, nil)
	if err != nil {
		return 0, sample{}, err
	}
	defer st.Close()

	for i := range subscriberDistricts {
		if err := loadDistrict(ctx, eng, fmt.Sprint("subscribed-", i), districtFile); err != nil {
			return 0, sample{}, err
		}
	}
	// Write the summaries that an earlier run has left undone, so that this one does not pay for them.
	if err := eng.RunOnce(ctx); err != nil {
		return 0, sample{}, err
	}

	var recorder delayRecorder
	if subscribes {
		if err := eng.On(ctx, name, recorder.handle); err != nil {
			return 0, sample{}, err
		}
	}
	running, cancel := context.WithCancel(ctx)
	stopped := make(chan error, 1)
	go func() { stopped <- eng.Run(running) }()
	stopEngine := func() error {
		cancel()
		return <-stopped
	}

	load, err := runLoad(ctx, callers, opts.Time/4, opts.Time, advanceOwnCase(ctx, eng, callers))
	if err != nil {
		return 0, sample{}, errors.Join(err, stopEngine())
	}

	// The time that the subscriber needs to catch up counts as part of the load. The generous timeout is there so that
	// a lost event fails the benchmark instead of hanging it.
	loadEnded := time.Now()
	if subscribes {
		if err := recorder.await(ctx, load.total, time.Minute+100*opts.Time); err != nil {
			return 0, sample{}, errors.Join(err, stopEngine())
		}
	}
	load.duration += time.Since(loadEnded)

	if err := stopEngine(); err != nil {
		return 0, sample{}, err
	}
	if load.catchUp, err = catchUp(ctx, eng); err != nil {
		return 0, sample{}, err
	}
	return load.rate(), sample{latencies: recorder.delays}, nil
}

// advanceOwnCase returns an action that writes the next entry of the caller's own case. A case ends with its entry
// number entriesPerPastCase, and the caller then opens another in the next district.
func advanceOwnCase(ctx context.Context, eng *engine.Engine, callers int) func(caller int) error {
	cases := make([]benchCase, callers)
	entries := make([]int, callers)
	return func(caller int) error {
		own := &cases[caller]
		written := entries[caller]
		entries[caller]++

		switch written % entriesPerPastCase {
		case 0:
			own.district = fmt.Sprint("subscribed-", (caller+written/entriesPerPastCase)%subscriberDistricts)
			return own.open(ctx, eng)
		case entriesPerPastCase - 1:
			return own.do(ctx, direct(eng), "grant", "binh")
		}
		return own.transition(ctx, direct(eng))
	}
}

// delayRecorder is a subscriber that records how long after its entry each event arrives.
type delayRecorder struct {
	mu     sync.Mutex
	delays []time.Duration
}

func (r *delayRecorder) handle(_ context.Context, event view.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.delays = append(r.delays, time.Since(event.Entry.At))
	return nil
}

func (r *delayRecorder) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.delays)
}

// await waits until a number of events have arrived. It fails after the timeout, or when ctx ends.
func (r *delayRecorder) await(ctx context.Context, events int, timeout time.Duration) error {
	began := time.Now()
	for r.count() < events {
		if time.Since(began) > timeout {
			return fmt.Errorf("only %d of %d events were delivered", r.count(), events)
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		sleep(ctx, time.Millisecond)
	}
	return nil
}

// printSubscribers prints one row for each store and number of callers.
func printSubscribers(p *render.Printer, all []SubscriberResult) {
	if len(all) == 0 {
		return
	}
	p.Line("\n%s", p.Tr("Transitions per second without and with a subscriber, and the time from a command to its handler"))
	w := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, p.Tr("\tcallers\twithout\twith\tratio\tp50 ms\tp99 ms\t"))
	for _, r := range all {
		fmt.Fprintf(w, "%s\t%d\t%.0f\t%.0f\t%.2f\t%.1f\t%.1f\t\n", r.Store, r.Callers, r.Without, r.With, r.Ratio, r.P50, r.P99)
	}
	w.Flush()
}
