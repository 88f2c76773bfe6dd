package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
)

// IsEmpty reports whether the store has no district, as before the first set-up. It uses no cache. If the store lists
// districts and none of them answers, IsEmpty returns false and [errs.ErrUnavailable].
func IsEmpty(ctx context.Context, e *engine.Engine) (bool, error) {
	return core.Unwrap(e).Districts.IsEmpty(ctx)
}

// Lag says how far a reader has processed a district's log. Readers do the work that follows a commit: the
// reader "deliver" opens and joins child cases, and the reader "summary" writes summaries.
type Lag struct {
	District, Reader string
	// Position is the last entry that the reader has processed. Behind is the number of entries after it.
	Position, Behind int64
}

// LogProgress says where the logs of districts end, and how far their readers have got.
type LogProgress struct {
	// Positions are the positions of the last entries, by district.
	Positions map[string]int64
	// Lags has one element for each reader in each district.
	Lags []Lag
	// Missing are the districts that failed or did not answer within a second, sorted by id.
	Missing []string
}

// Progress returns the progress of the logs of the named districts, or of all districts if none is named. It reads no
// case, and returns an error only if none of the districts answers.
func Progress(ctx context.Context, e *engine.Engine, districts ...string) (p LogProgress, err error) {
	logs, err := core.Unwrap(e).Node.Scheduler.Progress(ctx, districts...)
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
