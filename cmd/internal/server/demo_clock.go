package server

import (
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine/calendar"
)

// DemoClock is the pace of the sample city. Working time passes [webui.DemoSpeed] times as fast as
// real time, and all other time at once. It is safe for concurrent use.
type DemoClock struct {
	mu      sync.Mutex
	resumed chan struct{} // nil unless the clock is paused
}

// IsPaused reports whether the city stands still.
func (c *DemoClock) IsPaused() bool { return c.pause() != nil }

// SetPaused stops the city before its next event in working time, or lets it go on.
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

func (c *DemoClock) pause() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.resumed
}

// wait lets the working time from one event to the next pass, and then waits for as long as the clock is paused. So
// that visitors find the offices open meanwhile, it first has advance move the city's clock on to the next opening, if
// last is outside working hours. If there is no working time between the events, it returns at once, even during a
// pause.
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
