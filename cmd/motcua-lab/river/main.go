// River measures how many empty jobs per second the job queue River works off, for comparison with motcua's tasks.
// `motcua-lab bench --tasks N --river FILE` runs it. It is a module of its own, so that motcua does not depend on River.
//
// Usage:
//
//	DATABASE_URL=postgres://… river -jobs 5000 -workers 32
//
// It prints the rate, and leaves River's tables in the database.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type emptyJob struct{}

func (emptyJob) Kind() string { return "empty" }

func main() {
	jobs := flag.Int("jobs", 5000, "the number of jobs")
	workers := flag.Int("workers", 32, "how many jobs run at once")
	flag.Parse()

	took, err := measure(context.Background(), *jobs, *workers)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(float64(*jobs) / took.Seconds())
}

// measure queues the jobs, and returns the time from starting the workers until the last job's completion is stored.
func measure(ctx context.Context, jobs, concurrency int) (time.Duration, error) {
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return 0, err
	}
	defer pool.Close()

	driver := riverpgxv5.New(pool)
	migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return 0, err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return 0, err
	}

	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(context.Context, *river.Job[emptyJob]) error { return nil }))
	client, err := river.NewClient(driver, &river.Config{
		Queues:  map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: concurrency}},
		Workers: workers,
		Logger:  slog.New(slog.DiscardHandler),
		// By default River fetches every 100 ms, which would limit each worker to ten jobs per second.
		FetchCooldown:     river.FetchCooldownMin,
		FetchPollInterval: 10 * time.Millisecond,
	})
	if err != nil {
		return 0, err
	}

	batch := make([]river.InsertManyParams, jobs)
	for i := range batch {
		batch[i].Args = emptyJob{}
	}
	if _, err := client.InsertMany(ctx, batch); err != nil {
		return 0, err
	}
	completed, unsubscribe := client.SubscribeConfig(&river.SubscribeConfig{
		ChanSize: jobs, Kinds: []river.EventKind{river.EventKindJobCompleted},
	})
	defer unsubscribe()

	began := time.Now()
	if err := client.Start(ctx); err != nil {
		return 0, err
	}
	for range jobs {
		select {
		case <-completed:
		case <-time.After(time.Minute):
			return 0, errors.New("no job was completed for a minute")
		}
	}
	return time.Since(began), client.Stop(ctx)
}
