package server

import (
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine/calendar"
)

// DemoClock controls the speed of the demo's simulated city, and lets visitors pause it. Office hours pass
// [webui.DemoSpeed] times faster than real time, and all other time is skipped. A DemoClock is safe for concurrent use.
type DemoClock struct {
	mu      sync.Mutex
	resumed chan struct{} // closed when the pause ends; nil unless the clock is paused
}

// IsPaused reports whether the simulation is paused.
func (c *DemoClock) IsPaused() bool { return c.pause() != nil }

// SetPaused pauses or resumes the simulation. A pause is not immediate: it takes effect the next time that the
// simulation sleeps between two events.
func (c *DemoClock) SetPaused(paused bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case paused && c.resumed == nil:
		c.resumed = make(chan struct{})
	case !paused && c.resumed != nil:
		close(c.resumed)
		c.resumed = nil
	}
}

// pause returns a channel that is closed when the simulation resumes, or nil if the simulation is not paused.
func (c *DemoClock) pause() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.resumed
}

// wait slows the simulation down between two events, given their simulated times. It sleeps for the working time
// between the events, divided by [webui.DemoSpeed]. It then blocks for as long as the clock is paused. If there is no
// working time between the events, wait returns immediately, even during a pause.
//
// If the earlier event is outside office hours, wait first calls the advance function to move the simulated clock to
// the next opening time. Visitors therefore find the offices open during the sleep.
func (c *DemoClock) wait(
	ctx context.Context, cal *calendar.Calendar, last, next time.Time, advance func(context.Context, time.Time) error,
) error {
	working := cal.Between(last, next)
	if working <= 0 {
		return ctx.Err()
	}

	if err := advance(ctx, cal.NextOpen(last)); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case <-time.After(working / webui.DemoSpeed):
	}

	if resumed := c.pause(); resumed != nil {
		select {
		case <-ctx.Done():
		case <-resumed:
		}
	}
	return ctx.Err()
}
