// River measures how many empty jobs per second the job queue River works off, for comparison with motcua's tasks.
// `motcua-lab bench --tasks N --river FILE` runs it. It is a module of its own, so that motcua does not depend on River.
//
// Usage:
//
//	DATABASE_URL=postgres://… river -jobs 5000 -workers 32
//
// With -chain, each job completes and inserts its successor in one transaction, as a step of a workflow would.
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

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

// chainLength is the number of jobs in a chain.
const chainLength = 5

type emptyJob struct {
	Successors int `json:"successors,omitempty"`
}

func (emptyJob) Kind() string { return "empty" }

func main() {
	jobs := flag.Int("jobs", 5000, "the number of jobs")
	workers := flag.Int("workers", 32, "how many jobs run at once")
	isChain := flag.Bool("chain", false, "complete each job and insert its successor in one transaction")
	flag.Parse()

	took, err := measure(context.Background(), *jobs, *workers, *isChain)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(float64(*jobs) / took.Seconds())
}

// measure queues the jobs, and returns the time from starting the workers until the last job's completion is stored.
func measure(ctx context.Context, jobs, concurrency int, isChain bool) (time.Duration, error) {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		return 0, err
	}
	config.MaxConns = 16 // as many as motcua has; the default is 4 on a small machine
	pool, err := pgxpool.NewWithConfig(ctx, config)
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
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[emptyJob]) error {
		if !isChain {
			return nil
		}
		return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return passOn(ctx, tx, job) })
	}))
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

	length := 1
	if isChain {
		length = chainLength
	}
	var batch []river.InsertManyParams
	for left := jobs; left > 0; left -= length {
		batch = append(batch, river.InsertManyParams{Args: emptyJob{Successors: min(left, length) - 1}})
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

// passOn completes job in tx, and inserts its successor, if it has one.
func passOn(ctx context.Context, tx pgx.Tx, job *river.Job[emptyJob]) error {
	if _, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job); err != nil {
		return err
	}
	if job.Args.Successors == 0 {
		return nil
	}
	_, err := river.ClientFromContext[pgx.Tx](ctx).InsertTx(ctx, tx, emptyJob{Successors: job.Args.Successors - 1}, nil)
	return err
}
