package behaviour

import (
	"context"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

const numberedPermit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Act]}
roles: {office: Office}
data: {result_number: {type: string, title: Permit number}}
open: {title: Receive, by: office, to: sign}
states:
  sign: {owner: office, duty: Sign, within: 2 working days, transitions: {sign: {title: Sign, needs: [result_number], issues: result, to: done}}}
  done: {title: Done, outcome: done}
`

const numberingWard = `language: 1
district: ward
calendar: weekdays
units: {office: {title: Office, head: ha, officers: {ha: [office], lan: [office]}}}
roles: {office: office}
procedures: {permit: {}}
`

// rivalledStore lets a rival act just before its next commit, when that commit's checks have already passed.
type rivalledStore struct {
	store.Store
	rival atomic.Pointer[func()]
	// dropsClaims makes the store behave as in release 0.11.0, which had no claims.
	dropsClaims bool
}

func (s *rivalledStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if rival := s.rival.Swap(nil); rival != nil {
		(*rival)()
	}
	if s.dropsClaims {
		changes = slices.Clone(changes)
		for i := range changes {
			changes[i].Claim = store.Claim{}
		}
	}
	return s.Store.Commit(ctx, changes)
}

func (s *rivalledStore) Close() error { return nil } // the other server owns the store

// numberRace has two servers on one store. Hà works at the server that is overtaken, and Lan at the other.
type numberRace struct {
	slow, quick *testcity.City
	store       *rivalledStore
}

func newNumberRace(t *testing.T, s store.Store, permit string) *numberRace {
	files := fstest.MapFS{"permit.yaml": {Data: []byte(permit)}}
	race := &numberRace{store: &rivalledStore{Store: s}}
	race.quick = testcity.OpenCity(t, engine.Config{Store: s, Calendars: procedures.Calendar, Files: files})
	testcity.Must(t, race.quick.Advance(t.Context(), testcity.Monday))
	race.quick.Load(numberingWard)
	race.slow = testcity.OpenCity(t, engine.Config{Store: race.store, Calendars: procedures.Calendar, Files: files})
	testcity.Must(t, race.quick.Advance(t.Context(), testcity.Monday.Add(time.Minute)))
	return race
}

func (r *numberRace) open(district string) string {
	opened, err := r.quick.AsOfficer(district, "ha").OpenCase(r.quick.T.Context(), engine.Opening{Procedure: "permit"})
	testcity.Must(r.quick.T, err)
	return opened.Case
}

// run has Hà and Lan enter a number for one case each, at the same moment. Lan commits first. It returns Hà's error.
func (r *numberRace) run(district, ofHa, ofLan string, input map[string]any) error {
	t := r.quick.T
	rival := func() {
		sign := engine.Command{Event: "sign", Input: map[string]any{"result_number": "7/GP"}}
		if _, err := r.quick.AsOfficer(district, "lan").Do(t.Context(), ofLan, sign); err != nil {
			t.Errorf("the first to commit got %v", err)
		}
	}
	r.store.rival.Store(&rival)
	return testcity.ErrOf(r.slow.AsOfficer(district, "ha").Do(t.Context(), ofHa, engine.Command{Event: "sign", Input: input}))
}

func testSimultaneousResultNumbers(t *testing.T, newStore func(*testing.T) store.Store) {
	for name, tt := range map[string]struct {
		permit string
		input  map[string]any
		want   string // the code of Hà's refusal
	}{
		"same number":  {numberedPermit, map[string]any{"result_number": "7 / gp"}, "number_taken"},
		"confidential": {numberedPermit + "confidential: true\n", map[string]any{"result_number": "7/GP"}, "number_taken"},
		"other number": {numberedPermit, map[string]any{"result_number": "8/GP"}, ""},
		"one decision": {numberedPermit, map[string]any{"result_number": "7/GP", "reason": "One for both"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			race := newNumberRace(t, newStore(t), tt.permit)
			err := race.run("ward", race.open("ward"), race.open("ward"), tt.input)
			if (err == nil) != (tt.want == "") || (err != nil && testcity.RefusalCode(err) != tt.want) {
				t.Errorf("the second to commit got %v, want %q", err, tt.want)
			}
			race.quick.CheckAudit()
		})
	}

	t.Run("merged districts", func(t *testing.T) {
		race := newNumberRace(t, newStore(t), numberedPermit)
		inherited := race.open("ward")
		race.quick.Load(testcity.Replaced(numberingWard, "district: ward", "district: town\ncontinues: [ward]"))
		testcity.Must(t, race.quick.Advance(t.Context(), testcity.Monday.Add(time.Hour)))

		err := race.run("town", inherited, race.open("town"), map[string]any{"result_number": "7/GP"})
		if testcity.RefusalCode(err) != "number_taken" {
			t.Errorf("the second to commit got %v", err)
		}
	})

	// Without the store's check both officers get the number, as they could in release 0.11.0.
	t.Run("doubled by an earlier release", func(t *testing.T) {
		race := newNumberRace(t, newStore(t), numberedPermit)
		race.store.dropsClaims = true
		sign := engine.Command{Event: "sign", Input: map[string]any{"result_number": "7/GP"}}
		testcity.Must(t, race.run("ward", race.open("ward"), race.open("ward"), sign.Input))
		race.quick.CheckAudit()

		_, err := race.quick.AsOfficer("ward", "ha").Do(t.Context(), race.open("ward"), sign)
		if testcity.RefusalCode(err) != "number_taken" {
			t.Errorf("a third use got %v", err)
		}
	})
}

func TestSimultaneousResultNumbersInMemory(t *testing.T) {
	testSimultaneousResultNumbers(t, func(*testing.T) store.Store { return memory.New(memory.Config{Virtual: true}) })
}

func TestSimultaneousResultNumbersOnSQLite(t *testing.T) {
	testSimultaneousResultNumbers(t, func(t *testing.T) store.Store {
		s, err := sqlite.Open(t.Context(), sqlite.Config{Path: filepath.Join(t.TempDir(), "ward.db"), Mode: sqlite.Create, Virtual: true})
		testcity.Must(t, err)
		return s
	})
}

func TestSimultaneousResultNumbersOnPostgreSQL(t *testing.T) {
	testenv.NeedFull(t)
	testSimultaneousResultNumbers(t, func(t *testing.T) store.Store {
		s, err := postgres.Open(t.Context(), postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create, Virtual: true})
		testcity.Must(t, err)
		return s
	})
}
