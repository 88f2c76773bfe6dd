package configlog_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
)

var start = time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)

func file(units, version int) *organisation.File {
	f := &organisation.File{District: "d", Calendar: "plain"}
	for i := range units {
		f.Units = append(f.Units, organisation.Unit{ID: fmt.Sprint("unit-", i), Head: "an", Officers: []organisation.Officer{{ID: "an"}}})
	}
	f.Procedures = []organisation.Procedure{{Name: "p", Version: version}}
	return f
}

func plain(t interface{ Fatal(...any) }, edition string, closed ...calendar.Date) *calendar.Calendar {
	days, _ := calendar.ParseWeekdays("mon-fri")
	d := calendar.Data{
		Name: "plain", Edition: edition, Offset: 7 * 60,
		From: calendar.DateOf(2026, 1, 1), To: calendar.DateOf(2026, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 8 * 60, To: 12 * 60}}}},
	}
	for _, c := range closed {
		d.Closures = append(d.Closures, calendar.Closure{Date: c})
	}
	c, err := calendar.New(d)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// load records a file and returns the new state with all records.
func load(t interface{ Fatal(...any) }, s *configlog.State, f *organisation.File, c *calendar.Calendar, at time.Time) (*configlog.State, []configlog.Record) {
	records, err := s.RecordsForFile(f, c, nil, configlog.CommandLine, at)
	if err != nil {
		t.Fatal(err)
	}
	next, err := s.With(records)
	if err != nil {
		t.Fatal(err)
	}
	return next, records
}

func TestLoadingSameDistrictFileAgainWritesNoRecords(t *testing.T) {
	cal := plain(t, "1")
	s, first := load(t, &configlog.State{District: "d"}, file(3, 1), cal, start)
	if len(first) != 1+3+1 {
		t.Errorf("%d records, want a calendar, three units and a procedure", len(first))
	}
	_, second := load(t, s, file(3, 1), cal, start.Add(time.Hour))
	if len(second) != 0 {
		t.Errorf("loaded again: %d records", len(second))
	}
}

// For any sequence of files, folding all records, in steps or at once, gives the last
// file, and each instant has the file that was in force then.
func TestReplayingConfigLogReproducesLastLoadedFile(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := &configlog.State{District: "d"}
		var all []configlog.Record
		var last *organisation.File
		var cal *calendar.Calendar
		for i := range rapid.IntRange(1, 5).Draw(t, "loads") {
			last = file(rapid.IntRange(0, 4).Draw(t, "units"), rapid.IntRange(1, 3).Draw(t, "version"))
			cal = plain(t, rapid.SampledFrom([]string{"1", "2"}).Draw(t, "edition"))
			before := all
			var more []configlog.Record
			s, more = load(t, s, last, cal, start.Add(time.Duration(i)*time.Hour))
			all = append(before, more...)
		}
		whole, err := configlog.Fold("d", all)
		if err != nil {
			t.Fatal(err)
		}
		for name, got := range map[string]*configlog.State{"in steps": s, "at once": whole} {
			if diff := cmp.Diff(last.Facts(), got.Timeline.Facts()); diff != "" {
				t.Fatalf("facts folded %s (-want +got):\n%s", name, diff)
			}
			if got.LatestCalendar().Version() != cal.Version() || got.Position != int64(len(all)) || got.Head != s.Head {
				t.Fatalf("%s: calendar %s, position %d", name, got.LatestCalendar().Version(), got.Position)
			}
		}
	})
}

func TestCalendarTakesEffectJustAfterTimeItWasLoaded(t *testing.T) {
	one, two := plain(t, "1"), plain(t, "2", calendar.DateOf(2026, 5, 4))
	s, _ := load(t, &configlog.State{District: "d"}, file(1, 1), one, start)
	s, _ = load(t, s, file(1, 1), two, start.Add(time.Hour))
	for _, c := range []struct {
		at   time.Time
		want *calendar.Calendar
	}{{start, nil}, {start.Add(1), one}, {start.Add(time.Hour), one}, {start.Add(time.Hour + 1), two}} {
		if got := s.CalendarAt(c.at); (got == nil) != (c.want == nil) || got != nil && got.Version() != c.want.Version() {
			t.Errorf("calendar at %v: %v", c.at, got)
		}
	}
	if s.Calendar(one.Version()) == nil || s.Calendar("gone") != nil {
		t.Error("calendars by version")
	}
	if v := s.Timeline.At(start.Add(time.Hour + 1)); v.Position() != s.Position {
		t.Errorf("a calendar does not move the position: %d", v.Position())
	}
}

func TestOnlyClosuresAnnouncedAfterTheFactCountAsCalendarCorrections(t *testing.T) {
	may4, may5 := calendar.DateOf(2026, 5, 4), calendar.DateOf(2026, 5, 5)
	ahead, afterwards := plain(t, "2", may5), plain(t, "3", may4, may5)
	first, _ := load(t, &configlog.State{District: "d"}, file(1, 1), plain(t, "1"), start)
	second, _ := load(t, first, file(1, 1), ahead, start.Add(time.Hour))
	third, _ := load(t, second, file(1, 1), afterwards, ahead.Midnight(may5))
	if day := second.FirstCorrectedDay(0); !day.IsZero() {
		t.Errorf("a closure that is announced in advance corrects %v", day)
	}
	if day := third.FirstCorrectedDay(first.Position); !day.Equal(ahead.Midnight(may4)) {
		t.Errorf("the first corrected day begins at %v", day)
	}
	if day := third.FirstCorrectedDay(third.Position); !day.IsZero() {
		t.Errorf("no record corrects %v", day)
	}
}

func TestLoadingDistrictFileFailsIfBackdatedForOtherDistrictOrWithDuplicateUnit(t *testing.T) {
	s, _ := load(t, &configlog.State{District: "d"}, file(1, 1), plain(t, "1"), start)
	if _, err := s.RecordsForFile(file(2, 1), plain(t, "1"), nil, configlog.CommandLine, start.Add(-1)); !errors.Is(err, configlog.ErrBackdated) {
		t.Errorf("in the past: %v", err)
	}
	other, twice := file(2, 1), file(2, 1)
	other.District = "e"
	twice.Units = append(twice.Units, twice.Units[0])
	for name, f := range map[string]*organisation.File{"another district": other, "a unit twice": twice} {
		if _, err := s.RecordsForFile(f, plain(t, "1"), nil, configlog.CommandLine, start.Add(time.Hour)); !errors.Is(err, configlog.ErrInvalidFile) {
			t.Errorf("RecordsForFile with %s = %v, want ErrInvalidFile", name, err)
		}
	}
	records, err := s.RecordsForFile(file(2, 1), plain(t, "1"), nil, configlog.CommandLine, start.Add(1999*time.Nanosecond))
	if err != nil || len(records) != 1 || !records[0].At.Equal(start.Add(time.Microsecond)) {
		t.Errorf("an instant is cut to microseconds: %v, %v", records, err)
	}
}

// twoLoads returns the configuration log of two loads. The first has a calendar, two units and a procedure. The second
// adds a new version of the procedure and a third unit.
func twoLoads(t *testing.T) []configlog.Record {
	s, a := load(t, &configlog.State{District: "d"}, file(2, 1), plain(t, "1"), start)
	_, b := load(t, s, file(3, 2), plain(t, "1"), start.Add(time.Hour))
	return append(a, b...)
}

func named(t *testing.T, what string, records []configlog.Record, seq int64) {
	t.Helper()
	var bad *canonical.ChainError
	if _, err := configlog.Fold("d", records); !errors.As(err, &bad) || bad.Seq != seq {
		t.Errorf("%s: %v, want record %d named", what, err, seq)
	}
}

// Every alteration of a stored record is reported at that record.
func TestAlteredConfigLogRecordIsReportedAtItsPosition(t *testing.T) {
	for name, alter := range map[string]func([]configlog.Record) ([]configlog.Record, int64){
		"dropped":          func(r []configlog.Record) ([]configlog.Record, int64) { return append(r[:1:1], r[2:]...), 2 },
		"swapped":          func(r []configlog.Record) ([]configlog.Record, int64) { r[1], r[2] = r[2], r[1]; return r, 2 },
		"other district":   func(r []configlog.Record) ([]configlog.Record, int64) { r[2].District = "e"; return r, 3 },
		"other instant":    func(r []configlog.Record) ([]configlog.Record, int64) { r[4].At = start; return r, 5 },
		"other key":        func(r []configlog.Record) ([]configlog.Record, int64) { r[1].Key = "unit-9"; return r, 2 },
		"other last body":  func(r []configlog.Record) ([]configlog.Record, int64) { r[5].Body = "{}"; return r, 6 },
		"other last hash":  func(r []configlog.Record) ([]configlog.Record, int64) { r[5].Hash[0] ^= 1; return r, 6 },
		"other last bytes": func(r []configlog.Record) ([]configlog.Record, int64) { r[5].Bytes[40] ^= 1; return r, 6 },
	} {
		records, seq := alter(twoLoads(t))
		named(t, name, records, seq)
	}
	// Flip each bit of each record, and keep the record's stored hash.
	whole := twoLoads(t)
	for i, r := range whole {
		for bit := range len(r.Bytes) * 8 {
			b := bytes.Clone(r.Bytes)
			b[bit/8] ^= 1 << (bit % 8)
			got, err := configlog.Decode(b)
			if err != nil {
				continue
			}
			got.Hash = r.Hash
			records := slices.Clone(whole)
			records[i] = got
			var bad *canonical.ChainError
			if _, err := configlog.Fold("d", records); !errors.As(err, &bad) || bad.Seq != int64(i)+1 {
				t.Fatalf("bit %d of record %d: %v", bit, i+1, err)
			}
		}
	}
}

// An invalid record with valid bytes and hash is reported, even if a later one of the
// same instant corrects it.
func TestConfigLogRecordWithInvalidContentIsReportedDespiteValidHash(t *testing.T) {
	for name, c := range map[string]struct {
		seq   int64
		alter func(*configlog.Record)
	}{
		"back in time":          {5, func(r *configlog.Record) { r.At = start.Add(-1000) }},
		"another district":      {3, func(r *configlog.Record) { r.District = "e" }},
		"another calendar's":    {1, func(r *configlog.Record) { r.Key = "plain@2" }},
		"no calendar":           {1, func(r *configlog.Record) { r.Body = "{" }},
		"a calendar taken back": {1, func(r *configlog.Record) { r.Body = "" }},
		"no such kind":          {2, func(r *configlog.Record) { r.Kind = "colour" }},
		"no JSON":               {3, func(r *configlog.Record) { r.Body = "{" }},
		"taken back, not there": {6, func(r *configlog.Record) { r.Body = "" }},
		"put right later":       {3, func(r *configlog.Record) { r.Kind, r.Key, r.Body = "procedure", "p", `"one"` }},
	} {
		records := twoLoads(t)
		for i := range records {
			if r := &records[i]; r.Position == c.seq {
				c.alter(r)
			}
			if i > 0 {
				records[i].Prev = records[i-1].Hash
			}
			records[i].SetHash()
		}
		named(t, name, records, c.seq)
	}
}

func TestConfigLogRecordIsUnchangedByEncodingAndDecoding(t *testing.T) {
	_, records := load(t, &configlog.State{District: "d"}, file(2, 1), plain(t, "1"), start)
	for _, r := range records {
		got, err := configlog.Decode(r.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(r, got, cmpopts.IgnoreUnexported(r)); diff != "" {
			t.Errorf("decoded record (-want +got):\n%s", diff)
		}
	}
	if _, err := configlog.Decode([]byte{1, 99, 1, 1}); !errors.Is(err, canonical.ErrNotCanonical) {
		t.Errorf("bytes of nothing: %v", err)
	}
}

func FuzzDecode(f *testing.F) {
	s := &configlog.State{District: "d"}
	records, _ := s.RecordsForFile(file(1, 1), plain(f, "1"), nil, configlog.CommandLine, start)
	for _, r := range records {
		f.Add(r.Bytes)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := configlog.Decode(b)
		if err != nil {
			return
		}
		again := r
		again.SetHash()
		if !bytes.Equal(again.Bytes, b) || again.Hash != r.Hash {
			t.Errorf("%x decodes, and is %x again", b, again.Bytes)
		}
		if s, err := configlog.Fold("d", []configlog.Record{r}); err == nil && s.Head != r.Hash {
			t.Error("folded under another hash")
		}
	})
}
