package upgrade

import (
	"bytes"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// The case ended-late was received on Monday 2 November and was due on the 9th. Release 0.2.0 ended it on Thursday the 12th.
func TestOnlyAClosureAfterTheUpgradeReachesAnEndedCase(t *testing.T) {
	f := loadFixture(t, openCasesFolder, sqliteBackend)
	s := f.migrate(t, f.address)
	recordOldClosure(t, s, 3, 4, 5)
	in := start(t, f, s)
	old := in.read(t, "ended-late")

	must(t, in.eng.Advance(t.Context(), november(20, 9)))
	must(t, in.eng.RunOnce(t.Context()))
	in.close(t, "2026-11-19", 3) // the first load also records the present indicators and the title
	c := in.read(t, "ended-late")
	equal(t, "the last entry after closures that do not reach the case", c.Seq, old.Seq)
	equal(t, "its clock", timeLimitOf(c.Clocks[0]), timeLimit{Due: new(november(9, 17)), First: new(november(9, 17)), Overdue: true})

	// The case is now counted under the whole calendar, in which four of its days are closed.
	must(t, in.eng.Advance(t.Context(), november(23, 9)))
	in.close(t, "2026-11-06", 1)
	c = in.read(t, "ended-late")
	equal(t, "its recounted clock", timeLimitOf(c.Clocks[0]), timeLimit{Due: new(november(13, 17)), First: new(november(9, 17))})

	must(t, in.eng.RunOnce(t.Context()))
	_, err := f.replay(t, s)
	must(t, err)
}

// november returns an hour of a day in November 2026 in Viet Nam.
func november(day, hour int) time.Time { return time.Date(2026, 11, day, hour-7, 0, 0, 0, time.UTC) }

// close adds a closed date to the ward's file, whose list of closures must not be empty.
func (in *installation) close(t *testing.T, date string, wantRecords int) {
	t.Helper()
	operator := admin.For(in.operator())
	exported, err := operator.DistrictFile(t.Context())
	must(t, err)
	text := bytes.Replace([]byte(exported.File), []byte("closures:\n"), []byte("closures:\n  - {date: \""+date+"\", title: Bão | Storm}\n"), 1)
	loaded, err := operator.LoadDistrict(t.Context(), engine.File{Name: "ward.yaml", Text: text}, admin.LoadOptions{})
	must(t, err)
	equal(t, "the records of the closure", loaded.Districts[0].Records, wantRecords)
}

// recordOldClosure closes the ward on some days of November, with the record that release 0.2.0 would have written.
func recordOldClosure(t *testing.T, s store.Store, days ...int) {
	t.Helper()
	var records []register.Record
	for row, err := range s.Register(t.Context(), "ward", 0) {
		must(t, err)
		r, err := register.Decode(row.Bytes)
		must(t, err)
		records = append(records, r)
	}
	state, err := register.Fold("ward", records)
	must(t, err)
	data := state.LatestCalendar().Data()
	for _, day := range days {
		data.Closures = append(data.Closures, calendar.Closure{Date: calendar.DateOf(2026, 11, day), Title: i18n.Text{VI: "Bão", EN: "Storm"}})
	}
	cal, err := calendar.New(data)
	must(t, err)
	added, err := state.RecordsForCalendar(cal, nil, register.CommandLine, november(19, 9))
	must(t, err)

	// The last field is the flag that 0.2.0 did not have: its tag, its length and its value.
	r, err := register.Decode(bytes.TrimSuffix(added[0].Bytes, []byte{10, 1, 1}))
	must(t, err)
	equal(t, "the old record has the flag", r.ReachesFinishedWork, false)
	must(t, s.Advance(t.Context(), r.At.Add(time.Hour)))
	must(t, s.Append(t.Context(), "ward", state.Position, []store.RegisterRecord{{Position: r.Position, At: r.At, Kind: r.Kind, Bytes: r.Bytes, Hash: r.Hash}}))
}
