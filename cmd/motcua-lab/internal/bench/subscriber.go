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

// SubscriberResult says how much an event subscription (see engine.Engine.On) slows a running engine, and how quickly
// the subscriber receives events. The load consists of concurrent callers that run cases from opening to end without
// pausing. The detection of misconduct is enabled.
type SubscriberResult struct {
	Store   string `json:"store"`
	Callers int    `json:"callers"`
	// Without and With are the transitions per second without and with a subscriber. Ratio is With / Without. All three
	// are medians of several rounds. With includes the time that the subscriber needs to catch up after the load.
	Without float64 `json:"per_second_without"`
	With    float64 `json:"per_second_with"`
	Ratio   float64 `json:"ratio"`
	// P50 and P99 are percentiles of the delay from an entry's timestamp to the call of the handler, in milliseconds.
	// The delay includes the commit.
	P50 float64 `json:"handler_p50_ms"`
	P99 float64 `json:"handler_p99_ms"`
}

const subscriberDistricts = 20

// measureSubscriber measures how much an event subscription slows the engine, by running the same load with and without
// a subscriber. It returns one result for each number of concurrent callers in opts.Callers.
func measureSubscriber(ctx context.Context, opts Options, db database, steps *progress) ([]SubscriberResult, error) {
	var results []SubscriberResult
	for _, callers := range opts.Callers {
		var without, with, ratios, p50, p99 []float64
		for round := range opts.Rounds {
			// Use a new subscription name each time. An existing subscription would resume where it stopped, and
			// receive the entries of the runs in between.
			name := fmt.Sprintf("on-%d-%d", callers, round)
			for i := range 2 {
				subscribes := (i+round)%2 == 1 // alternate the order in each round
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

// runSubscribed returns the transitions per second that a new engine makes for the given number of concurrent callers.
// If subscribes is true, the engine also has an event subscription with the given name. The second result then holds
// the time that each event took to reach the subscriber; otherwise it is empty.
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
	// Finish the background work that an earlier run has left, so that this run does not pay for it.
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

	load, err := runLoad(ctx, callers, opts.Time/4, opts.Time, advanceOwnCase(ctx, eng, callers, opts.By))
	if err != nil {
		return 0, sample{}, errors.Join(err, stopEngine())
	}

	// Count the time that the subscriber needs to catch up as part of the load. The generous timeout makes a lost event
	// fail the benchmark instead of hanging it.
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

// advanceOwnCase returns a function for [runLoad] to call repeatedly. Each concurrent caller takes its own cases from
// opening to end, one case at a time. Every call writes one journal entry. A case ends after entriesPerPastCase
// entries, and the caller then opens a new case in the next district.
func advanceOwnCase(ctx context.Context, eng *engine.Engine, callers int, by string) func(caller int) error {
	cases := make([]benchCase, callers)
	entries := make([]int, callers)
	return func(caller int) error {
		own := &cases[caller]
		written := entries[caller]
		entries[caller]++

		switch written % entriesPerPastCase {
		case 0:
			own.district = fmt.Sprint("subscribed-", (caller+written/entriesPerPastCase)%subscriberDistricts)
			return own.open(ctx, eng, by)
		case entriesPerPastCase - 1:
			return own.do(ctx, direct(eng), "grant", "binh")
		}
		return own.transition(ctx, direct(eng))
	}
}

// delayRecorder is an event subscriber that records how long after its journal entry each event arrives.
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

// await blocks until r has received the given number of events. It returns an error if the timeout passes or ctx ends
// first.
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

// printSubscribers prints the results of the event subscription benchmark as a table. It prints nothing if there are no
// results.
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
