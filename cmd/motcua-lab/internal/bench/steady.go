package bench

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// MemorySample is the server's memory at one point of a steady load.
type MemorySample struct {
	Seconds  float64 `json:"seconds"`
	Requests int     `json:"requests"` // answered so far
	Heap     int64   `json:"heap_bytes"`
	Resident int64   `json:"resident_bytes"`
}

const (
	memorySamples = 20 // per steady load
	feeds         = 10 // open at a time, each for some seconds
)

// runSteadyLoad imitates a working day: queries, uploads and moves, one at a time, while feeds connect and disconnect.
func (w *client) runSteadyLoad(ctx context.Context, c *fixture, ask []query, duration time.Duration) (all []MemorySample, err error) {
	ctx, stop := context.WithCancel(ctx)
	var listening sync.WaitGroup
	defer listening.Wait()
	defer stop()
	for range feeds {
		listening.Go(func() {
			for ctx.Err() == nil {
				some, hangUp := context.WithTimeout(ctx, time.Duration(1+rand.IntN(10))*time.Second)
				_ = w.sendAs(some, c.districts[rand.IntN(len(c.districts))], "an", http.MethodGet, "/api/v1/feed", "") // always ends by its timeout
				hangUp()
			}
		})
	}
	move := moveRandomCase(ctx, c.servedCases(), w.move)
	began, answered := time.Now(), 0
	for next := time.Duration(0); ; answered++ {
		if passed := time.Since(began); passed >= next {
			m, err := w.memory(ctx)
			if err != nil {
				return all, err
			}
			m.Seconds, m.Requests = passed.Seconds(), answered
			if all = append(all, m); passed >= duration {
				return all, nil
			}
			next = passed.Truncate(duration/memorySamples) + duration/memorySamples
		}
		switch n := answered % 20; {
		case n < len(ask):
			err = ask[n].http(ctx)
		case n == len(ask):
			err = w.sendAs(ctx, c.districts[0], "an", http.MethodPost, "/api/v1/documents", strings.Repeat(strconv.Itoa(answered), 10_000))
		default:
			err = move(0)
		}
		if err != nil {
			return all, err
		}
	}
}

func (w *client) memory(ctx context.Context) (m MemorySample, err error) {
	all, err := w.metrics(ctx, "go_memstats_heap_inuse_bytes", "process_resident_memory_bytes")
	return MemorySample{Heap: all[0], Resident: all[1]}, err
}

// metrics reads values from the server's /metrics.
func (w *client) metrics(ctx context.Context, names ...string) ([]int64, error) {
	values := make([]int64, len(names))
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, w.url+"/metrics", http.NoBody)
	if err != nil {
		return values, err
	}
	a, err := w.http.Do(r)
	if err != nil {
		return values, err
	}
	defer a.Body.Close()
	seen := 0
	for lines := bufio.NewScanner(a.Body); lines.Scan(); {
		name, value, _ := strings.Cut(lines.Text(), " ")
		if i := slices.Index(names, name); i >= 0 {
			n, _ := strconv.ParseFloat(value, 64) // the format is trusted
			values[i], seen = int64(n), seen+1
		}
	}
	if seen < len(names) {
		return values, fmt.Errorf("%s/metrics lacks %s", w.url, names)
	}
	return values, nil
}

// catchUp returns the seconds until the readers have caught up, or nil if that takes longer than most.
func (w *client) catchUp(ctx context.Context, most time.Duration) (*float64, error) {
	for began := time.Now(); time.Since(began) < most; sleep(ctx, 100*time.Millisecond) {
		behind, err := w.metrics(ctx, "motcua_behind_entries")
		if err != nil {
			return nil, err
		}
		if seconds := time.Since(began).Seconds(); behind[0] == 0 {
			return &seconds, nil
		}
	}
	return nil, nil
}
