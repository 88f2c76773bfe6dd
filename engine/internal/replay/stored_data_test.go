package replay_test

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	past "github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/service/storeaudit"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// survey asks the office first to carry out a step, and then for its opinion.
const survey = `
language: 1
procedure: survey
version: 1
title: Đo đạc | Survey
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss}
data: {fee_due: {type: money, title: Phí | Fee, computed: 500 * 3}}
open: {title: Nộp | Submit, by: [desk], to: measure}
states:
  measure:
    at: boss
    owner: desk
    duty: Đo | Measure
    within: 1 working day
    steps: {visit: {owner: boss, within: 1 working day, duty: Đến đo | Visit}}
    transitions:
      measured: {title: Đã đo | Measured, to: consult}
  consult:
    owner: desk
    duty: Chờ | Wait
    waits_for: child
    within: 5 working days
    opens: {books: {at: boss, within: 2 working days}}
    transitions:
      hold: {title: Tạm dừng | Hold, suspends: 5 working days}
      heard: {title: Đã có ý kiến | Heard, after: all children, to: done}
  done: {title: Xong | Done, outcome: done}
`

// variedWard is an honest district with one of everything that an audit checks. Its cases are:
//
//   - "good", which is signed in time, and "again", which follows it;
//   - "late", which misses two limits at the same instant, and has a ruling;
//   - "house", with its requests "house.1" for a step and "house.2" for an opinion, which follows a suspension;
//   - "moved", which was transferred from the district town;
//   - "slip", which is voided;
//   - "keyed", which has a key, and is migrated to version 2.
type variedWard struct {
	*ward
	machines map[string]*procedure.Machine // by source text
}

// caseNames gives the name of each case of a [variedWard], by number.
var caseNames = map[string]string{
	"ward-260302-0001": "good", "ward-260302-0002": "late", "ward-260302-0004": "moved",
	"ward-260302-0003": "house", "ward-260302-0003.1": "house.1", "ward-260302-0003.2": "house.2",
	"ward-260305-0001": "keyed", "ward-260305-0002": "slip", "ward-260305-0003": "again",
}

func newVariedWard(t *testing.T) *variedWard {
	file := strings.Replace(wardFile, "{permit: {version: 1}}", "{permit: {version: 1}, survey: {version: 1}}", 1)
	file += "province: delta\n"
	w := &variedWard{ward: newWard(t, inMemory()), machines: map[string]*procedure.Machine{}}

	hour := func(n time.Duration) time.Time { return monday.Add(n * time.Hour) }
	by := func(name string) engine.Command { return engine.Command{Input: map[string]any{"name": name}} }
	w.play(
		publishText(hour(-3), survey),
		load(hour(-2), "an", strings.Replace(file, "district: ward", "district: town", 1)),
		load(hour(-1), "an", file),
		open(monday, "good"), open(monday, "late"),
		openAs(monday, "ward", "house", engine.Opening{Procedure: "survey"}),
		openAs(monday, "town", "moved", engine.Opening{Procedure: "permit", Command: by("Lê Hà")}),
		step{"transfer", monday, func(w *ward) error {
			input := map[string]any{"district": "ward", "reason": "not ours"}
			an := w.engine.As(view.Identity{District: "town", Officer: "an"})
			_, err := an.Do(w.Context(), "town-260302-0001", engine.Command{Event: engine.Transfer, Input: input})
			return err
		}},
		fireTimers(monday), witness(monday),
		transition(hour(1), "good", "pass", "binh"), transition(hour(2), "good", "sign", "chi"),
		answer(hour(2), 0, "visit"), fireTimers(hour(2)),
		transition(hour(2), "house", "hold", "an"), fireTimers(hour(2)),
		transition(hour(3), "house", engine.Resume, "an"), fireTimers(hour(3)),
		answer(hour(3), 1, "agree"), fireTimers(hour(3)),
		transition(hour(24), "late", "pass", "binh"), fireTimers(hour(72)), transition(hour(72), "late", "sign", "chi"),
		excuse(hour(72), "late", "chi", hour(25), hour(26)),
		openAs(thursday, "ward", "keyed", engine.Opening{Procedure: "permit", Key: "PP-1", Command: by("Vũ Nam")}),
		publishText(thursday, strings.Replace(permit, "version: 1", "version: 2", 1)),
		load(thursday, "an", strings.Replace(file, "permit: {version: 1}", "permit: {version: 2}", 1)),
		step{"migrate", thursday.Add(time.Minute), migrate},
		step{"plan", thursday.Add(time.Minute), func(w *ward) error {
			files := []source.File{{Name: "ward.yaml", Text: []byte(strings.Replace(file, "| Office", "| Board", 1))}}
			options := admin.LoadOptions{By: "an", On: calendar.DateOf(2026, 12, 1)}
			_, err := admin.For(w.engine.Operator()).LoadDistricts(w.Context(), files, options)
			return err
		}},
		open(thursday.Add(time.Hour), "slip"),
		command(thursday.Add(time.Hour), "slip", "an", auth.SignedIn, engine.Command{
			Event: engine.Void, Input: map[string]any{engine.KeyReason: "entered by mistake"},
		}),
		openAs(thursday.Add(time.Hour), "ward", "again", engine.Opening{
			Procedure: "permit", Applicant: "Lê Thị good", Follows: id("good"), Command: by("Lê Thị good"),
		}),
		fireTimers(thursday.Add(time.Hour)), witness(thursday.Add(time.Hour)),
	)
	return w
}

func publishText(at time.Time, text string) step {
	return step{"publish", at, func(w *ward) error {
		file := source.File{Name: "procedure.yaml", Text: []byte(text)}
		_, err := admin.For(w.engine.Operator()).Publish(w.Context(), file)
		return err
	}}
}

func openAs(at time.Time, district, name string, opening engine.Opening) step {
	return step{"open " + name, at, func(w *ward) error {
		if opening.Key == "" { // a key takes the place of the command's ID
			opening.ID = name
		}
		an := w.engine.As(view.Identity{District: district, Officer: "an", Channel: auth.SignedIn})
		_, err := an.OpenCase(w.Context(), opening)
		return err
	}}
}

// answer has Chi answer request number i of the case "house", counted from 0.
func answer(at time.Time, i int, event string) step {
	return step{event, at, func(w *ward) error {
		house, err := w.engine.Operator().Case(w.Context(), id("house"))
		if err != nil {
			return err
		}
		_, err = w.as("chi", auth.SignedIn).Do(w.Context(), house.Children[i].ID, engine.Command{Event: event})
		return err
	}}
}

// storedData is a [replay.Source] that holds a private copy of what the district ward has stored. A test can alter the
// copy in any way, including those that a database's constraints or another check would prevent.
type storedData struct {
	replay.Source // the honest store, for everything else
	t             *testing.T
	ward          *variedWard

	district    store.District
	configLog   []store.ConfigLogRecord
	definitions []store.Definition
	cases       map[string]*replay.StoredCase // by name
	names       map[string]string             // of the cases, by ID
	log         []store.Record
	items       map[kv.Table][]store.Item
	secret      []byte
	summarised  replay.Summarised
	summaries   int64
	copy        store.Copy
	now         time.Time
	isVirtual   bool
	checkpoints checkpoint.Archive

	only              string // the name of the case to audit, or "" for the whole district
	hidesConfidential bool
	// onRead is called with the name of the method before each read, and may make that read fail.
	onRead func(method string) error
}

func (w *variedWard) stored(t *testing.T) *storedData {
	reader := node.New(node.Config{Store: w.store})
	honest := storeaudit.LiveSource(t.Context(), w.store, reader, nil, storeaudit.Options{})
	s := &storedData{
		Source: honest, t: t, ward: w, secret: secret, now: w.now, onRead: func(string) error { return nil },
		configLog: collect(t, honest.ConfigLog("ward")), log: collect(t, honest.Log("ward", 0)),
		cases: map[string]*replay.StoredCase{}, names: map[string]string{}, items: map[kv.Table][]store.Item{},
	}

	districts, err := w.store.Districts(t.Context(), "ward")
	must(t, err)
	s.district = districts[0]
	definitions, err := honest.Definitions()
	must(t, err)
	s.definitions = slices.Clone(definitions)
	s.summarised, err = honest.Summarised("ward")
	must(t, err)
	s.summaries, err = honest.CountSummaries("ward")
	must(t, err)
	for _, table := range []kv.Table{kv.Name, kv.Plan, kv.Keys, kv.Metadata} {
		items, err := table.Items(t.Context(), w.store, "ward")
		must(t, err)
		s.items[table] = slices.Clone(items)
	}

	cases, err := honest.Read(collect(t, honest.Cases("ward")))
	must(t, err)
	for _, c := range cases {
		c.Journal, c.Private = slices.Clone(c.Journal), slices.Clone(c.Private)
		name := caseNames[c.Row.Number.String()]
		s.cases[name], s.names[c.Row.Case.String()] = &c, name
	}
	return s
}

func collect[T any](t *testing.T, all iter.Seq2[T, error]) (list []T) {
	for v, err := range all {
		must(t, err)
		list = append(list, v)
	}
	return list
}

func (s *storedData) audit() (auditview.Audit, error) {
	if s.only != "" {
		return replay.AuditCase(s, s.district, &s.cases[s.only].Row)
	}
	return replay.Audit(s, s.checkpoints, replay.Config{})
}

// describe returns the first discrepancy of an audit, or "" if there is none. "late/3: it is missing" is about entry 3
// of the case "late". Without a case, the number is that of a definition or a record of the configuration log, and "/0"
// stands for the whole district or store. A test compares the result with [matches].
func (s *storedData) describe(v auditview.Audit) string {
	d := v.FirstDiscrepancy
	if d == nil {
		return ""
	}
	return fmt.Sprintf("%s/%d: %s", cmp.Or(s.names[d.Case], d.Case), d.Seq, d.English)
}

// forge alters entry seq of a case, and gives it and the later entries valid hashes. It leaves the log alone.
func (s *storedData) forge(name string, seq int64, alter func(*journal.Entry)) {
	var prev [32]byte
	for i := range s.cases[name].Journal {
		rec := &s.cases[name].Journal[i]
		e, err := record.DecodeEntry(*rec)
		must(s.t, err)
		if e.Seq == seq {
			alter(&e)
		}
		rec.Bytes = journal.EncodeEntry(nil, prev, &e)
		rec.Hash = canonical.Hash(rec.Bytes)
		prev = rec.Hash
	}
}

// yieldAll iterates over list, or yields only the error if the read is made to fail.
func yieldAll[T any](s *storedData, method string, list []T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if err := s.onRead(method); err != nil {
			yield(*new(T), err)
			return
		}
		for _, v := range list {
			if !yield(v, nil) {
				return
			}
		}
	}
}

func (s *storedData) find(key store.Key) *replay.StoredCase {
	for _, c := range s.cases {
		if c.Row.Case == key.Case {
			return c
		}
	}
	return &replay.StoredCase{}
}

func (s *storedData) Districts() ([]store.District, error) {
	return []store.District{s.district}, s.onRead("Districts")
}

func (s *storedData) ConfigLog(string) iter.Seq2[store.ConfigLogRecord, error] {
	return yieldAll(s, "ConfigLog", s.configLog)
}

// Cases yields the rows in the order of the cases' names, so that a test can tell which case is audited first.
func (s *storedData) Cases(string) iter.Seq2[store.Row, error] {
	var rows []store.Row
	for _, name := range slices.Sorted(maps.Keys(s.cases)) {
		rows = append(rows, s.cases[name].Row)
	}
	return yieldAll(s, "Cases", rows)
}

func (s *storedData) Read(rows []store.Row) (cases []replay.StoredCase, err error) {
	for _, row := range rows {
		cases = append(cases, *s.find(record.KeyOf(&row)))
	}
	return cases, s.onRead("Read")
}

func (s *storedData) Journal(key store.Key) iter.Seq2[store.Record, error] {
	if key.District != "ward" {
		return s.Source.Journal(key)
	}
	return yieldAll(s, "Journal", s.find(key).Journal)
}

func (s *storedData) Rows(keys []store.Key) (rows []store.Row, err error) {
	if keys[0].District != "ward" {
		return s.Source.Rows(keys)
	}
	for _, key := range keys {
		rows = append(rows, s.find(key).Row)
	}
	return rows, s.onRead("Rows")
}

func (s *storedData) Log(_ string, after int64) iter.Seq2[store.Record, error] {
	return yieldAll(s, "Log", s.log[after:])
}

func (s *storedData) Item(table kv.Table, _, name string) ([]byte, error) {
	return kv.Values(s.items[table])[name], s.onRead("Item")
}

func (s *storedData) Summarised(string) (replay.Summarised, error) {
	return s.summarised, s.onRead("Summarised")
}

func (s *storedData) CountSummaries(string) (int64, error) {
	return s.summaries, s.onRead("CountSummaries")
}

func (s *storedData) Definitions() ([]store.Definition, error) {
	return s.definitions, s.onRead("Definitions")
}

func (s *storedData) Names(string) ([]store.Item, error) { return s.items[kv.Name], s.onRead("Names") }
func (s *storedData) Plans(string) ([]store.Item, error) { return s.items[kv.Plan], s.onRead("Plans") }
func (s *storedData) HasConfigLogGrown(string) (bool, error) {
	return false, s.onRead("HasConfigLogGrown")
}
func (s *storedData) Secret(string) ([]byte, error)   { return s.secret, s.onRead("Secret") }
func (s *storedData) Clock() (time.Time, bool, error) { return s.now, s.isVirtual, s.onRead("Clock") }
func (s *storedData) Copy() (store.Copy, error)       { return s.copy, s.onRead("Copy") }
func (s *storedData) CheckStorage() error             { return s.onRead("CheckStorage") }
func (s *storedData) CheckDistrict(string) error      { return s.onRead("CheckDistrict") }
func (s *storedData) Check() error                    { return s.onRead("Check") }
func (s *storedData) HidesConfidential() bool         { return s.hidesConfidential }

func (s *storedData) Codes() (map[string]string, error) { return nil, s.onRead("Codes") }

func (s *storedData) ReplacementOf(*configlog.State, *casefile.Case) (finding.Replacement, error) {
	return finding.NotReplaced, s.onRead("ReplacementOf")
}

func (s *storedData) Link(h *past.History) error { return cmp.Or(s.onRead("Link"), s.Source.Link(h)) }

// Compile compiles each honest definition only once, to keep the tests quick.
func (s *storedData) Compile(all []store.Definition, i int) (*procedure.Machine, error) {
	text := string(all[i].Source)
	if m := s.ward.machines[text]; m != nil {
		return m, nil
	}
	m, err := s.Source.Compile(all, i)
	s.ward.machines[text] = m
	return m, err
}

// Run runs one task at a time, so that the reads come in the same order in every audit.
func (s *storedData) Run(tasks iter.Seq[replay.Task]) error {
	for task := range tasks {
		if err := task()(); err != nil {
			return err
		}
	}
	return nil
}
