package behaviour

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// calendarWithHoliday closes the office on Tuesday 3 March 2026.
const calendarWithHoliday = ownCalendar + `closures: [{date: "2026-03-03", title: Holiday}]`

// startWithCalendar opens an engine that gets its calendar from Config.Calendars, and returns what it has logged.
func startWithCalendar(t *testing.T, s store.Store, revision, text string) (*engine.Engine, string, error) {
	var logged strings.Builder
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: s, Language: "en", Log: slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelWarn})),
		Files: fstest.MapFS{
			"licence.yaml": {Data: []byte(ownLicence)},
			"borough.yaml": {Data: []byte(ownBorough + "revision: " + revision)},
		},
		Calendars: func(string) (*calendar.Calendar, error) { return source.Calendar("plain.yaml", []byte(text)) },
	})
	return eng, logged.String(), err
}

func wantHoliday(t *testing.T, eng *engine.Engine) {
	t.Helper()
	cal, err := eng.Operator().InDistrict("borough").Calendar(t.Context(), "")
	Must(t, err)
	if hours := cal.Hours(calendar.DateOf(2026, 3, 3)); hours != nil {
		t.Errorf("the office works %v on the new holiday", hours)
	}
}

func TestChangeInConfigCalendarsNeedsNewRevision(t *testing.T) {
	s := memory.New(memory.Config{Virtual: true})
	for range 2 {
		if _, logged, err := startWithCalendar(t, s, "1", ownCalendar); err != nil || logged != "" {
			t.Fatalf("a start with the same calendar logs %q: %v", logged, err)
		}
	}

	_, _, err := startWithCalendar(t, s, "1", calendarWithHoliday)
	wantInvalid(t, err, "“revision: 2”")

	eng, _, err := startWithCalendar(t, s, "2", calendarWithHoliday)
	Must(t, err)
	wantHoliday(t, eng)
}

func TestConfigCalendarsReplacesCalendarFileOfEarlierRevision(t *testing.T) {
	s := memory.New(memory.Config{Virtual: true})
	start(t, s, release(1, ownBorough))

	eng, _, err := startWithCalendar(t, s, "2", calendarWithHoliday)
	Must(t, err)
	wantHoliday(t, eng)
}

// Release 0.8.0 did not record which calendar it had taken from Config.Calendars.
func TestChangeInConfigCalendarsIsNoticedAfterUpgrade(t *testing.T) {
	s := memory.New(memory.Config{Virtual: true})
	_, _, err := startWithCalendar(t, s, "1", ownCalendar)
	Must(t, err)
	digest, err := kv.Revision.Bytes(t.Context(), s, "borough", "1")
	Must(t, err)
	digest, _, _ = bytes.Cut(digest, []byte("@"))
	Must(t, kv.Revision.PutBytes(t.Context(), s, "borough", "1", digest))

	if _, logged, err := startWithCalendar(t, s, "1", calendarWithHoliday); err != nil || !strings.Contains(logged, "“revision: 2”") {
		t.Errorf("a start with another calendar logs %q: %v", logged, err)
	}
	if _, logged, err := startWithCalendar(t, s, "1", ownCalendar); err != nil || logged != "" {
		t.Errorf("a start with the same calendar logs %q: %v", logged, err)
	}

	_, _, err = startWithCalendar(t, s, "1", calendarWithHoliday)
	wantInvalid(t, err, "“revision: 2”")
}

func TestOpenLoadsDistrictFileInJSON(t *testing.T) {
	const borough = `{"language": 1, "district": "borough", "calendar": "plain", "roles": {"clerk": ["desk"]},
	"units": {"desk": {"title": "Desk", "head": "alice", "officers": {"alice": ["clerk"]}}}, "procedures": {"licence": {}}}`

	for _, name := range []string{"borough.yaml", "borough.json"} {
		files := release(1, ownBorough)
		delete(files, "borough.yaml")
		files[name] = &fstest.MapFile{Data: []byte(borough)}
		files["case.json"] = &fstest.MapFile{Data: []byte(`{"district": "borough"}`)}

		c, _ := start(t, memory.New(memory.Config{Virtual: true}), files)
		if got := versionInForce(c); got != 1 {
			t.Errorf("with %s, the borough runs version %d", name, got)
		}
	}
}
