package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
)

// IsEmpty reports whether the store has no districts, as is the case before the first set-up. It uses no cache. If the
// store has districts but all are unreachable, IsEmpty returns false and [errs.ErrUnavailable].
func IsEmpty(ctx context.Context, e *engine.Engine) (bool, error) {
	return apicall.Unwrap(e).Districts.IsEmpty(ctx)
}

// Lag says how far a background job has processed a district's log, which lists the journal entries of all the
// district's cases. Reader names the job: "deliver" opens child cases and reports their results to the parent, and
// "summary" updates the cached case summaries.
type Lag struct {
	District, Reader string
	// Position is the log position of the last entry that the job has processed. Behind is the number of entries that
	// it has yet to process.
	Position, Behind int64
}

// LogProgress says how many entries each district's log has, and how far the background jobs have processed them. It is
// the result of [Progress].
type LogProgress struct {
	// Positions holds the position of the last entry in each log, by district ID.
	Positions map[string]int64
	// Lags has one element for each background job in each district.
	Lags []Lag
	// Missing lists the sorted IDs of the districts that failed or did not respond within a second.
	Missing []string
}

// Progress reports how far the background jobs have processed the journal entries of the named districts, or of all
// districts if none is named. Use it to monitor the backlog. It reads no cases, and returns an error only if none of
// the districts responds.
func Progress(ctx context.Context, e *engine.Engine, districts ...string) (p LogProgress, err error) {
	logs, err := apicall.Unwrap(e).Node.Scheduler.Progress(ctx, districts...)
	p.Positions = make(map[string]int64, len(logs))
	for _, log := range logs {
		p.Positions[log.District] = log.End
		p.Lags = append(p.Lags,
			Lag{District: log.District, Reader: "deliver", Position: log.Delivered, Behind: log.End - log.Delivered},
			Lag{District: log.District, Reader: "summary", Position: log.Summarised, Behind: log.End - log.Summarised},
		)
	}

	p.Missing, err = directory.Missing(err)
	return p, errmap.Wrap(err)
}
