package directory

import (
	"context"
	"errors"
	"time"
)

// ClassesOf returns the classes that a district has for a command at an instant. One that this store lacks has none.
func (read ConfigLogReader) ClassesOf(ctx context.Context, district string, at time.Time) ([]string, error) {
	state, err := read(ctx, district)
	if errors.Is(err, ErrNoDistrict) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return state.Timeline.At(AfterLastRecord(state, at)).Classes(), nil
}
