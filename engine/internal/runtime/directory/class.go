package directory

import (
	"context"
	"errors"
	"time"
)

// ClassesOf returns the classes of a district at the given time. A class is a category, such as "remote", for which a
// procedure can set different time limits. It returns nil if the district is not in this store.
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
