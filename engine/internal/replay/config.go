package replay

import (
	"cmp"
	"time"
)

// Config tunes one call of [Audit]. The zero value selects the defaults.
type Config struct {
	// ClockTolerance is the largest accepted difference between the clocks of the machines that write to a store, save
	// its checkpoints and audit it. It includes the time between dating a command and committing it. The default is
	// five minutes.
	ClockTolerance time.Duration

	// An audit reads and checks cases in batches, called pages. A page ends when it has PageCases cases or PageEntries
	// entries, by default 64 and 512. The result does not depend on these sizes.
	PageCases   int
	PageEntries int64
}

func (c Config) withDefaults() Config {
	c.ClockTolerance = cmp.Or(c.ClockTolerance, 5*time.Minute)
	c.PageCases = cmp.Or(c.PageCases, 64)
	c.PageEntries = cmp.Or(c.PageEntries, 512)
	return c
}
