package replay

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// This file builds small audits by hand, for tests of a single check. Everything happens on 2 March 2026, in UTC.

func clockAt(hour, minute int) time.Time { return time.Date(2026, 3, 2, hour, minute, 0, 0, time.UTC) }

// A logChange returns the next records of a configuration log.
type logChange func(*configlog.State) ([]configlog.Record, error)

// factsAt has Chi record facts.
func factsAt(hour int, facts ...organisation.Fact) logChange {
	return func(s *configlog.State) ([]configlog.Record, error) {
		return s.RecordsForFacts(facts, "chi", clockAt(hour, 0))
	}
}

func factOf(kind organisation.Kind, key string, value any) organisation.Fact {
	body, _ := json.Marshal(value)
	return organisation.Fact{Kind: kind, Key: key, Body: string(body)}
}

// epochAt has Chi begin an epoch with an ID such as "epoch 10". The given number of entries survive, and so does all
// work that is at least an hour old.
func epochAt(hour int, cause configlog.Cause, entries int64) logChange {
	epoch := configlog.Epoch{ID: fmt.Sprint("epoch ", hour), Cause: cause, Position: entries, Since: clockAt(hour-1, 0)}
	return func(s *configlog.State) ([]configlog.Record, error) {
		return s.RecordsForEpoch(epoch, "chi", clockAt(hour, 0))
	}
}

// handmadeLog returns the configuration of a district that was created at midnight by record 1, and then changed.
func handmadeLog(t *testing.T, district string, changes ...logChange) (*configlog.State, []configlog.Record) {
	t.Helper()
	state := &configlog.State{District: district}
	var all []configlog.Record
	for _, change := range append([]logChange{factsAt(0, factOf(organisation.CodeFact, "", "H1"))}, changes...) {
		records, err := change(state)
		if err != nil {
			t.Fatal(err)
		}
		if state, err = state.With(records); err != nil {
			t.Fatal(err)
		}
		all = append(all, records...)
	}
	return state, all
}

// handmadeSource holds what an audit may consult outside its own district and case.
type handmadeSource struct {
	Source
	logs      map[string]*configlog.State      // by district
	journals  map[string][]journal.Entry       // by case ID; an entry without a Kind is damaged
	calendars map[string]*calendar.Calendar    // the shared calendars, by name
	sets      map[string]*finding.IndicatorSet // the shipped indicator sets, by name
	hides     bool
}

func (s *handmadeSource) Period() view.Period                             { return "" }
func (s *handmadeSource) HidesConfidential() bool                         { return s.hides }
func (s *handmadeSource) OtherConfigLog(district string) *configlog.State { return s.logs[district] }
func (s *handmadeSource) SharedCalendar(name string) *calendar.Calendar   { return s.calendars[name] }

func (s *handmadeSource) ShippedIndicatorSet(name string) *finding.IndicatorSet { return s.sets[name] }

func (s *handmadeSource) Rows(keys []store.Key) (rows []store.Row, _ error) {
	for _, key := range keys {
		seq := int64(len(s.journals[key.Case.String()]))
		rows = append(rows, store.Row{District: key.District, Case: key.Case, Seq: seq})
	}
	return rows, nil
}

func (s *handmadeSource) Journal(key store.Key) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for i, entry := range s.journals[key.Case.String()] {
			entry.Seq, entry.Rules = int64(i)+1, journal.RulesEdition
			if entry.Kind == "" {
				yield(store.Record{}, &store.CorruptError{Why: i18n.Verbatim("a bad page")})
				return
			}
			if !yield(record.EncodeEntry([32]byte{}, &entry)) {
				return
			}
		}
	}
}

// handmadeAudit returns an audit of the district ward that has read the configuration log, and the audit's source.
func handmadeAudit(t *testing.T, changes ...logChange) (*audit, *handmadeSource) {
	t.Helper()
	source := &handmadeSource{logs: map[string]*configlog.State{}, journals: map[string][]journal.Entry{}}
	a := newAudit(source, store.District{Name: "ward"}, Config{})
	a.state, a.records = handmadeLog(t, "ward", changes...)
	return a, source
}

// handmadeID returns the ID of the case with a name.
func handmadeID(name string) string { return record.ParseID(name).String() }

// handmadeCase begins the audit of a permit that has the ID handmadeID("own"), and a number such as W-0007.
func handmadeCase(a *audit, count int64) *caseAudit {
	row := store.Row{District: "ward", Case: record.ParseID("own"), Number: store.Number{Series: "W-", Count: count}}
	ca := a.newCaseAudit(&StoredCase{Row: row}, &scratch{})
	ca.m = &procedure.Machine{}
	ca.m.Name, ca.c.Procedure = "permit", "permit"
	ca.history = &history.History{Case: ca.c, Machine: ca.m, Calendar: &calendar.Calendar{}}
	return ca
}

// keptAt returns a checkpoint that covers the given numbers of journal entries and configuration records.
func keptAt(received time.Time, entries, records int64) checkpoint.Kept {
	kept := checkpoint.Kept{Received: received}
	kept.District, kept.Log.N, kept.ConfigLog.N = "ward", entries, records
	return kept
}

// handmadeArchive keeps checkpoints by district.
type handmadeArchive map[string][]checkpoint.Kept

func (a handmadeArchive) Districts() ([]string, error) { return slices.Sorted(maps.Keys(a)), nil }

func (a handmadeArchive) Checkpoints(district string) ([]checkpoint.Kept, error) {
	return a[district], nil
}

// holdCheckpoints gives the audit checkpoints that match the log, except for those that cover lost entries.
func holdCheckpoints(a *audit, all ...checkpoint.Kept) {
	for _, kept := range all {
		held := a.newHeldCheckpoint(kept)
		held.logMatches = held.lostLog == 0
		a.checkpoints = append(a.checkpoints, held)
	}
}

func withoutDate(text string) string { return strings.ReplaceAll(text, "02/03/2026 ", "") }

// wantDiscrepancy checks that err is a discrepancy of the given check with the given message, in which times have no
// date. If message is "", err must be nil.
func wantDiscrepancy(t *testing.T, name string, err error, check auditview.Check, message string) {
	t.Helper()
	d, isDiscrepancy := errors.AsType[*auditview.Discrepancy](err)
	switch {
	case message == "" && err == nil:
	case !isDiscrepancy:
		t.Errorf("%s: the check returns %v, want the discrepancy %q", name, err, message)
	case d.Check != check || withoutDate(d.English) != message:
		t.Errorf("%s: the check %q finds %q, want %q to find %q", name, d.Check, withoutDate(d.English), check, message)
	}
}

// wantFindings checks the messages of the audit's findings, in which times have no date. The numbers of any listed
// cases follow the message.
func wantFindings(t *testing.T, name string, a *audit, want ...string) {
	t.Helper()
	var got []string
	for _, found := range a.verdict.Findings {
		got = append(got, strings.Join(append([]string{withoutDate(found.Message.EN)}, found.Cases...), " "))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: the findings are\n%q, want\n%q", name, got, want)
	}
}
