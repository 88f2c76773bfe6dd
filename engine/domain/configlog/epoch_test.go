package configlog_test

import (
	"errors"
	"regexp"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
)

func begin(t *testing.T, s *configlog.State, id string, cause configlog.Cause, at time.Time) *configlog.State {
	t.Helper()
	records, err := s.RecordsForEpoch(configlog.Epoch{ID: id, Cause: cause, Position: 7, Since: start}, "an", at)
	if err == nil {
		s, err = s.With(records)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestCaseNumbersGetUniqueMarkerForRestOfDayAfterRestore(t *testing.T) {
	backup, _ := load(t, &configlog.State{District: "d"}, file(1, 1), plain(t, "1"), start)
	noon := start.Add(4 * time.Hour)
	once, twice := begin(t, backup, "one", configlog.Restored, noon), begin(t, backup, "two", configlog.Restored, noon)
	if e := once.Epoch(); e.ID != "one" || e.By != "an" || !e.At.Equal(noon) || e.Record != once.Position || e.Position != 7 {
		t.Errorf("the epoch is %+v", e)
	}
	evening := start.Add(15*time.Hour + 59*time.Minute)
	if got := once.Series(evening, false); !regexp.MustCompile(`^d-260302-R\d{6}-$`).MatchString(got) || got == twice.Series(evening, false) {
		t.Errorf("one backup, restored twice, numbers in %s and %s", got, twice.Series(evening, false))
	}
	for at, want := range map[time.Time]string{noon: "d-260302-", evening.Add(time.Minute): "d-260303-"} {
		if got := once.Series(at, false); got != want {
			t.Errorf("at %s: series %s, want %s", at, got, want)
		}
	}
}

func TestDistrictThatLeftDatabaseRejectsConfigLoadsUntilItRejoins(t *testing.T) {
	s, _ := load(t, &configlog.State{District: "d"}, file(1, 1), plain(t, "1"), start)
	s = begin(t, s, "one", configlog.Left, start)
	if _, err := s.RecordsForFile(file(2, 1), plain(t, "1"), nil, "an", start); !errors.Is(err, configlog.ErrLeft) {
		t.Errorf("a file is answered with %v", err)
	}
	s = begin(t, s, "two", configlog.Joined, start)
	if !s.Epoch().At.After(s.Epochs()[0].At) {
		t.Error("two epochs have one instant")
	}
	load(t, s, file(2, 1), plain(t, "1"), s.At)
}
