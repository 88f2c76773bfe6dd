package replay_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

const permit = `
language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss}
data: {name: {type: string, personal: true, title: Tên | Name}}
timers:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: 2 working days}
open: {title: Nộp | Submit, by: [desk], needs: [name], to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 1 working day
    transitions:
      pass: {title: Trình | Pass, to: sign}
  sign:
    owner: boss
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
`

const wardFile = `
language: 1
district: ward
calendar: vietnam
units:
  desk:
    title: Một cửa | Desk
    head: an
    officers: {an: {name: Nguyễn An, roles: [desk]}, binh: {name: Trần Bình, roles: [desk]}}
  office: {title: Văn phòng | Office, head: chi, officers: {chi: [boss]}}
roles: {desk: [desk], boss: [office]}
procedures: {permit: {version: 1}}
`

// townFile is another district, which is organised like the ward and answers its requests.
var townFile = strings.Replace(wardFile, "district: ward", "district: town\nanswers: [ward]", 1)

// closedOn returns the district's file with closed days.
func closedOn(dates ...string) string {
	file := wardFile + "closures:\n"
	for _, date := range dates {
		file += "  - {date: " + strconv.Quote(date) + ", title: Bão | Storm, basis: [Thông báo 1]}\n"
	}
	return file
}

// monday is Monday 2 March 2026, 09:00 in Viet Nam.
var monday = time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)

const day = 24 * time.Hour

// secret is the secret of every district in these tests, so that rows can be moved between databases.
var secret = bytes.Repeat([]byte{7}, 32)

var vietnam = sync.OnceValues(func() (*calendar.Calendar, error) { return procedures.Calendar("vietnam") })

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// ward is an engine whose store has no virtual clock. Its system clock returns the field now, because a real operator
// can also set the clock at will.
type ward struct {
	testing.TB
	store       store.Store
	engine      *engine.Engine
	now         time.Time
	random      *rand.ChaCha8
	checkpoints archive // kept by the witness
	// configure, if set, changes the configuration of the engines that start from now on.
	configure func(*engine.Config)
}

func newWard(t testing.TB, s store.Store) *ward {
	w := &ward{TB: t, checkpoints: archive{}, random: rand.NewChaCha8([32]byte{})}
	w.start(s)
	return w
}

// start starts a new engine, which has nothing cached.
func (w *ward) start(s store.Store) {
	config := engine.Config{
		Store: s, SystemClock: func() time.Time { return w.now }, Skew: -1, Random: w.random, Language: i18n.EN,
		Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
		Calendars:  func(string) (*calendar.Calendar, error) { return vietnam() },
		Indicators: func() (*finding.IndicatorSet, error) { return nil, nil },
	}
	if w.configure != nil {
		w.configure(&config)
	}
	config.Builtins = engine.AllBuiltins()
	e, err := engine.Open(w.Context(), config)
	must(w, err)
	w.store, w.engine = s, e
}

// A step is one thing that happens in a history. Its ids and salts depend only on its name, so a
// history without one step has the same bytes for the others.
type step struct {
	name string
	at   time.Time
	do   func(w *ward) error
}

// try plays a step, and returns its refusal.
func (w *ward) try(s step) error {
	w.now = s.at
	w.random.Seed(sha256.Sum256([]byte(s.name)))
	return s.do(w)
}

// play plays steps that must be accepted.
func (w *ward) play(steps ...step) {
	w.Helper()
	for _, s := range steps {
		if err := w.try(s); err != nil {
			w.Fatalf("playing %q: %v", s.name, err)
		}
	}
}

func (w *ward) as(officer string, channel journal.Channel) *engine.Client {
	return w.engine.As(view.Identity{District: "ward", Officer: officer, Channel: channel})
}

func load(at time.Time, by, file string) step {
	return step{"load " + at.String(), at, func(w *ward) error {
		files := []source.File{{Name: "ward.yaml", Text: []byte(file)}}
		loaded, err := admin.For(w.engine.Operator()).LoadDistricts(w.Context(), files, admin.LoadOptions{By: by})
		if err != nil {
			return err
		}
		if err := w.store.SetSecret(w.Context(), loaded.Districts[0].District, secret); !errors.Is(err, store.ErrConflict) {
			return err
		}
		return nil // it has entries, so it has the secret already
	}}
}

// id returns the id of the case with a name, which is that of An's command to open it.
func id(name string) string { return record.ParseID("ward/an/" + name).String() }

func open(at time.Time, name string) step {
	return step{"open " + name, at, func(w *ward) error {
		_, err := w.as("an", auth.SignedIn).OpenCase(w.Context(), engine.Opening{
			Procedure: "permit", Applicant: "Lê Thị " + name, Command: engine.Command{ID: name, Input: map[string]any{"name": "Lê Thị " + name}},
		})
		return err
	}}
}

func command(at time.Time, name, officer string, channel journal.Channel, cmd engine.Command) step {
	return step{cmd.Event + " " + name, at, func(w *ward) error {
		_, err := w.as(officer, channel).Do(w.Context(), id(name), cmd)
		return err
	}}
}

func transition(at time.Time, name, event, officer string) step {
	return command(at, name, officer, auth.SignedIn, engine.Command{Event: event})
}

func erase(at time.Time, name, head string) step {
	return command(at, name, head, auth.SignedIn, engine.Command{
		Event: engine.Erase,
		Input: map[string]any{"field": "name", engine.KeyReason: "asked to"},
	})
}

// fireTimers returns a step that runs the background work, which fires due timers and writes summaries.
func fireTimers(at time.Time) step {
	return step{"fire timers", at, func(w *ward) error { return w.engine.RunOnce(w.Context()) }}
}

// witness returns a step in which the witness takes a checkpoint of every district.
func witness(at time.Time) step {
	return step{"witness", at, func(w *ward) error {
		logs, err := audit.NewCheckpointer(w.engine).Logs(w.Context())
		for _, district := range logs.Districts {
			doc, err := audit.NewCheckpointer(w.engine).Checkpoint(w.Context(), district, audit.CheckpointSizes{})
			if err != nil {
				return err
			}
			s, err := checkpoint.Parse(doc.Signed)
			if err != nil {
				return err
			}
			w.checkpoints[district] = append(w.checkpoints[district], checkpoint.Kept{Signed: s, Received: at})
		}
		return err
	}}
}

// recordRestore returns a step that records a restore from backup, and declares the current log to be what survived.
func recordRestore(at time.Time, by string) step { return recordRestoreTo(at, by, math.MaxInt64) }

// recordRestoreTo is like recordRestore, but declares that the log survived only up to position.
func recordRestoreTo(at time.Time, by string, position int64) step {
	return step{"restore", at, func(w *ward) error {
		districts := node.New(node.Config{Store: w.store}).ConfigLogs
		state, err := districts.Refresh(w.Context(), "ward")
		must(w, err)
		found, err := w.store.Districts(w.Context(), "ward")
		must(w, err)
		epoch := configlog.Epoch{ID: strconv.FormatInt(at.Unix(), 16), Cause: configlog.Restored, Position: min(position, found[0].Log), Since: found[0].Last}
		records, err := state.RecordsForEpoch(epoch, by, at)
		must(w, err)
		_, err = districts.Append(w.Context(), state, records)
		return err
	}}
}

// archive keeps checkpoints in memory, by district.
type archive map[string][]checkpoint.Kept

func (a archive) Districts() ([]string, error) { return slices.Sorted(maps.Keys(a)), nil }

func (a archive) Checkpoints(district string) ([]checkpoint.Kept, error) { return a[district], nil }

// auditOf audits a store against checkpoints, which may be nil.
func auditOf(t testing.TB, s store.Store, checkpoints checkpoint.Archive) auditview.Audit {
	t.Helper()
	v, err := audit.Replay(t.Context(), s, audit.Options{Checkpoints: checkpoints})
	must(t, err)
	return v
}

func inMemory() store.Store { return memory.New(memory.Config{}) }

// week returns a history with three checkpoints. The case "late" is signed a day late, "good" is signed in time, and
// "idle" is overdue at the end.
func week() []step {
	return []step{
		load(monday.Add(-time.Hour), "an", wardFile),
		open(monday, "good"), open(monday.Add(time.Minute), "late"), open(monday.Add(2*time.Minute), "idle"),
		transition(monday.Add(time.Hour), "good", "pass", "binh"), transition(monday.Add(2*time.Hour), "late", "pass", "binh"),
		witness(monday.Add(3 * time.Hour)),
		transition(monday.Add(day), "good", "sign", "chi"),
		witness(monday.Add(day + time.Hour)),
		transition(monday.Add(3*day), "late", "sign", "chi"),
		fireTimers(thursday), witness(thursday),
	}
}

// thursday is the time of the last checkpoint in week.
var thursday = monday.Add(3*day + time.Hour)

// without returns a copy of steps that omits each step whose name ends with one of the endings.
func without(steps []step, endings ...string) []step {
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
		return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(s.name, ending) })
	})
}
