package replay_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/service/storeaudit"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// A fault is one alteration of a [variedWard], and the discrepancy that an audit must report first. want has the form
// that [storedData.describe] returns, in which … stands for any text.
type fault struct {
	name  string
	alter func(s *storedData)
	want  string
}

// forged returns an alteration that rewrites one entry of a case, with valid hashes.
func forged(name string, seq int64, alter func(e *journal.Entry)) func(*storedData) {
	return func(s *storedData) { s.forge(name, seq, alter) }
}

// matches reports whether text equals pattern, in which … stands for any text.
func matches(text, pattern string) bool {
	parts := strings.Split(pattern, "…")
	rest, ok := strings.CutPrefix(text, parts[0])
	for _, part := range parts[1:] {
		_, after, found := strings.Cut(rest, part)
		rest, ok = after, ok && found
	}
	return ok && (rest == "" || strings.HasSuffix(pattern, "…"))
}

const (
	unreadable      = "the journal entry cannot be decoded: …"
	notThatCase     = "what this entry records about the earlier case that it continues does not match that case"
	misplaced       = "the entry is at the wrong position in the district's log"
	unknownCase     = "01990000-0000-7000-8000-000000000001"
	onlyForAuditors = "/0: the audit found a discrepancy whose details only an auditor may see; tell an auditor"
)

var storeFaults = []fault{
	{
		"a definition does not compile", func(s *storedData) { s.definitions[0].Source = []byte("[") },
		`/1: definition of "survey" version 1: …`,
	},
	{
		"a definition has another name", func(s *storedData) { s.definitions[0].Procedure = "other" },
		"/1: …the procedure is other, not survey",
	},
	{
		"a definition has another version", func(s *storedData) { s.definitions[0].Version = "7" },
		"/1: …the version is 7, not 1",
	},
	{
		"a definition has other rules", func(s *storedData) { s.definitions[0].RulesHash = "0" },
		"/1: …the hash of the procedure's rules is 0, not …",
	},
	{
		"a definition has other texts", func(s *storedData) { s.definitions[0].TextsHash = "0" },
		"/1: …the hash of the procedure's texts is 0, not …",
	},
	{
		"an adopted definition is gone", func(s *storedData) { s.definitions = s.definitions[1:] },
		`/…: version 1 of procedure "survey" is missing from the database`,
	},
	{"the clock is as slow as is tolerated", func(s *storedData) { s.now = s.district.Last.Add(-5 * time.Minute) }, ""},
	{"an entry is from the future", func(s *storedData) {
		s.now = s.district.Last.Add(-6 * time.Minute)
		s.summaries, s.summarised.Log = 0, 0 // the summaries would be from the future too
		for _, c := range s.cases {
			c.Summary = store.Summary{}
		}
	}, "/0: an entry is dated 05/03/2026 11:00…, which is in the future…"},
	{
		"the mark of a backup is damaged",
		func(s *storedData) { s.items[kv.Restore] = []store.Item{{Value: []byte("{")}} },
		"/0: the record that marks this database as a backup is damaged…",
	},
	{"the list of cases is damaged", func(s *storedData) {
		damage := map[string]error{"Cases": &store.CorruptError{Why: i18n.Verbatim("a bad page")}}
		s.onRead = func(method string) error { return damage[method] }
	}, "/0: a bad page"},
	{"the list of national codes is damaged", alone("late", func(s *storedData) {
		damage := map[string]error{"Codes": &store.CorruptError{Why: i18n.Verbatim("a bad page")}}
		s.onRead = func(method string) error { return damage[method] }
	}), "/0: a bad page"},
}

var districtFaults = []fault{
	{
		"the secret is short", func(s *storedData) { s.secret = s.secret[:16] },
		"/0: the length of the district's secret key is 16, not 32",
	},
	{
		"the last activity is misdated", func(s *storedData) { s.district.Last = monday },
		"/0: the time of the last entry is 02/03/2026…",
	},

	{
		"the configuration log is cut short", func(s *storedData) { s.configLog = s.configLog[:3] },
		"/4: the number of records in the configuration log is …, not 3",
	},
	{"a record is gone", func(s *storedData) { s.configLog = slices.Delete(s.configLog, 1, 2) }, "/2: it is missing"},
	{"a record is unreadable", func(s *storedData) { s.configLog[1].Bytes = []byte{0xff} }, "/2: " + unreadable},
	{
		"a record is another one", func(s *storedData) { s.configLog[1].Bytes = s.configLog[2].Bytes },
		"/2: the position in the log is 2, not 3",
	},
	{"a record has another hash", func(s *storedData) { s.configLog[1].Hash[0]++ }, "/2: the fingerprint is …"},
	{"a record has another time", func(s *storedData) { s.configLog[1].At = thursday }, "/2: the time is 05/03/2026…"},
	{
		"a record has another kind", func(s *storedData) { s.configLog[1].Kind = "other" },
		"/2: the kind is other, not …",
	},
	{"a record is rewritten with its hash", func(s *storedData) {
		isOfDesk := func(r store.ConfigLogRecord) bool { return bytes.Contains(r.Bytes, []byte("Desk")) }
		i := slices.IndexFunc(s.configLog, isOfDesk)
		s.configLog[i].Bytes = bytes.Replace(s.configLog[i].Bytes, []byte("Desk"), []byte("Dusk"), 1)
		s.configLog[i].Hash = canonical.Hash(s.configLog[i].Bytes)
	}, "/…: the hash of the previous entry is …"},

	{
		"a name is unreadable", func(s *storedData) { s.items[kv.Name][0].Value = []byte("{") },
		"/0: the stored name of “an” does not match…",
	},
	{
		"a plan is gone", func(s *storedData) { s.items[kv.Plan] = nil },
		"/0: the change scheduled for 01/12/2026 is missing, or does not match the configuration log",
	},
	{"the mark of keys is gone", func(s *storedData) { s.items[kv.Keys] = nil }, "/0: “keys” is “no”, not “yes”"},
	{"the metadata is altered", func(s *storedData) {
		metadata := &s.items[kv.Metadata][0]
		metadata.Value = bytes.Replace(metadata.Value, []byte("delta"), []byte("coast"), 1)
	}, "/0: the stored metadata of the configuration log does not match the log's records"},
	{"the metadata has other logins", func(s *storedData) { s.setLogins([]byte{1, 2}) }, "/0: the stored metadata…"},
	{"the metadata does not know the logins", func(s *storedData) { s.setLogins(nil) }, ""},
	{
		"the summaries are ahead of the log", func(s *storedData) { s.summarised.Log++ },
		"/0: in case lists, the position in the log is …",
	},
	{
		"a listed case has no journal", func(s *storedData) { s.summaries++ },
		"/0: in case lists, listed cases that have no journal: 1",
	},
}

// The log begins with the openings of "good" and "late", and ends with that of "again".
var logFaults = []fault{
	{
		"the end is gone", func(s *storedData) { s.district.Log += 2 },
		"/0: entries missing at the end of the district's log: 2",
	},
	{"an entry is beyond the end", func(s *storedData) { s.district.Log-- }, "again/1: the position in the log is …"},
	{
		"an entry is gone", func(s *storedData) { s.log = s.log[1:] },
		"late/1: entries missing immediately before this entry in the district's log: 1",
	},
	{"an entry has no number", func(s *storedData) { s.log[0].Seq = 0 }, "good/0: " + misplaced},
	{
		"a journal is out of order", func(s *storedData) { s.cases["good"].Journal[1].Position = 1 },
		"good/1: " + misplaced,
	},
	{
		"an entry differs from its journal", func(s *storedData) { s.log[0].Hash[0]++ },
		"/0: the entries in the cases' journals do not match the entries in the district's log",
	},
	{
		"a case has no row", func(s *storedData) { delete(s.cases, "late") },
		"late/1: the entry's case has no row in the database",
	},
	{"a case has no journal", func(s *storedData) { s.cases["late"].Journal = nil }, "late/1: it is missing"},
	{"a case is in neither", func(s *storedData) {
		s.cases["late"].Journal = nil
		s.log = slices.Delete(s.log, 1, 2)
	}, "late/1: it is missing"},
	{
		"a number is skipped", func(s *storedData) { s.cases["late"].Row.Number.Count = 9 },
		"late/1: the case number is ward-260302-0009, not ward-260302-0002",
	},
}

var caseFaults = []fault{
	{"an entry is altered", func(s *storedData) {
		rec := &s.cases["good"].Journal[1]
		rec.Bytes = bytes.Replace(rec.Bytes, []byte("binh"), []byte("minh"), 1)
	}, "good/2: the fingerprint is …"},
	{
		"an entry is gone", func(s *storedData) { s.cases["late"].Journal = s.cases["late"].Journal[1:] },
		"late/1: it is missing",
	},
	{
		"the last entries are gone", func(s *storedData) { s.cases["late"].Journal = s.cases["late"].Journal[:2] },
		"late/3: it is missing",
	},
	{"the second of two expiries is gone", func(s *storedData) {
		late := s.cases["late"]
		late.Journal, late.HasMovedOn = late.Journal[:3], true
	}, "late/4: it is missing"},
	{
		"an entry is filed under another case", func(s *storedData) { s.cases["late"].Journal[1].Case[0]++ },
		"late/2: the internal case id is …",
	},
	{
		"an entry is filed under another command", func(s *storedData) { s.cases["late"].Journal[1].Command[0]++ },
		"late/2: the command id is …",
	},
	{
		"a command id is malformed", forged("late", 2, func(e *journal.Entry) { e.Command = "x" }),
		"late/2: " + unreadable,
	},

	{
		"the first entry is no opening", forged("late", 1, func(e *journal.Entry) { e.Kind = journal.Moved }),
		"late/1: the kind is moved, not opened",
	},
	{"the opening is empty", forged("late", 1, func(e *journal.Entry) { e.Opening = nil }), "late/1: the kind is …"},
	{
		"the opening is of another case", forged("late", 1, func(e *journal.Entry) { e.Opening.Case = unknownCase }),
		"late/1: the internal case id is …",
	},
	{
		"the opening is of another district", forged("late", 1, func(e *journal.Entry) { e.Opening.District = "town" }),
		"late/1: the internal case id is ward/…, not town/…",
	},
	{
		"the opening names unknown rules", forged("late", 1, func(e *journal.Entry) { e.Opening.RulesHash = "0" }),
		`late/1: version 0 of procedure "permit" is missing from the database`,
	},
	{
		"a migration names unknown rules", forged("keyed", 2, func(e *journal.Entry) { e.Migration.RulesHash = "0" }),
		`keyed/2: version 0 of procedure "permit" is missing from the database`,
	},
	{
		"a correction names unknown rules",
		forged("late", 2, func(e *journal.Entry) { e.Correction = &journal.Correction{RulesHash: "0"} }),
		`late/2: version 0 of procedure "permit" is missing from the database`,
	},
	{
		"an entry cites another configuration", forged("late", 2, func(e *journal.Entry) { e.ConfigLog = 1 }),
		"late/2: the position in the configuration log is 1, not …",
	},
	{
		"an entry is of a future edition",
		forged("late", 2, func(e *journal.Entry) { e.Rules = journal.RulesEdition + 1 }),
		"late/2: the entry was recorded under edition …, which this version of motcua does not know",
	},
	{
		"an expiry is passed off as a correction",
		forged("late", 3, func(e *journal.Entry) { e.Correction = &journal.Correction{RulesHash: "0"} }),
		"late/3: replaying the command gives…",
	},
	{
		"an entry cites another calendar", forged("late", 2, func(e *journal.Entry) { e.Calendar = "other" }),
		"late/2: the calendar version is other, not vietnam…",
	},
	{"a case arrived before the district had a calendar", forged("moved", 1, func(e *journal.Entry) {
		e.At, e.ConfigLog = monday.Add(-day), 0
	}), "moved/1: " + notThatCase},
	{"a case arrived that early from a journal that is lost", forged("moved", 1, func(e *journal.Entry) {
		e.At, e.ConfigLog, e.Opening.Predecessor.Seq = monday.Add(-day), 0, 99
	}), "moved/1: the calendar version is vietnam…, not empty"},
	{"a case follows a malformed id", func(s *storedData) {
		keyed := s.cases["keyed"]
		keyed.Journal, keyed.Row.Seq = keyed.Journal[:1], 1
		s.forge("keyed", 1, func(e *journal.Entry) { e.Opening.Follows = "x" })
	}, "keyed/1: " + unreadable},
	{
		"an entry is by somebody without the right", forged("late", 2, func(e *journal.Entry) { e.Actor = "chi" }),
		"late/2: the command that recorded this entry fails when it is replayed: …",
	},
	{
		"an entry has a later due date", forged("late", 2, func(e *journal.Entry) { e.TimerChanges[0].Due = thursday }),
		"late/2: replaying the command gives the entry “moved”…",
	},
	{
		"a timer expires early", forged("late", 3, func(e *journal.Entry) { e.At = e.At.Add(-time.Hour) }),
		"late/3: the journal has this entry, but replaying its command produces no entry",
	},

	{
		"the number is of another day", func(s *storedData) { s.cases["late"].Row.Number.Series = "ward-260301-" },
		"late/1: the case number is ward-260301-0002, not ward-260302-0002",
	},
	{
		"the number is that of a child",
		func(s *storedData) { s.cases["late"].Row.Number = s.cases["house.1"].Row.Number },
		"late/1: the case number is ward-260302-0003.1, not …",
	},
	{
		"the number has no count", func(s *storedData) { s.cases["late"].Row.Number.Count = 0 },
		"late/1: the case number is …, not ward-260302-0001",
	},
	{
		"the number leads nowhere", func(s *storedData) { s.cases["late"].NumberResolves = false },
		"late/1: looking up this case's number, ward-260302-0002, does not find this case",
	},
	{"the row is behind", func(s *storedData) { s.cases["good"].Row.Seq = 2 }, "good/3: the entry number is 2, not 3"},
	{
		"the row has another time", func(s *storedData) { s.cases["good"].Row.At = thursday },
		"good/3: the time is 05/03/2026…",
	},
	{
		"the row has another outcome", func(s *storedData) { s.cases["good"].Row.Outcome = "refused" },
		"good/3: the outcome is refused, not done",
	},
	{
		"the row follows no case", func(s *storedData) { s.cases["again"].Row.Follows = [16]byte{} },
		"again/1: the previous case is empty, not …",
	},
	{
		"the row never wakes", func(s *storedData) { s.cases["again"].Row.Wake = time.Time{} },
		"again/1: the time at which the case's next timer fires is empty, not …",
	},

	{
		"a summary is of an older release", func(s *storedData) { s.cases["good"].Summary.Edition = 0 },
		"good/3: in case lists, the case's stored summary was computed by an older release…",
	},
	{
		"a summary is ahead of its journal", func(s *storedData) { s.cases["good"].Summary.Seq = 4 },
		"good/3: in case lists, the entry number is 4, not 3",
	},
	{
		"a summary is of an older release, just after an upgrade",
		func(s *storedData) { s.cases["good"].Summary.Edition, s.summarised.ConfigLog = 0, 0 }, "",
	},
	{
		"a summary is of the oldest edition that is still valid",
		func(s *storedData) { s.cases["good"].Summary.Edition = record.LowestSummaryEdition }, "",
	},
	{
		"a summary lacks an entry that the cursor has passed", func(s *storedData) { s.cases["good"].Summary.Seq = 2 },
		"good/3: in case lists, the entry number is 2, not 3",
	},
	{
		"a summary has no entry at all", func(s *storedData) { s.cases["good"].Summary.Seq, s.summarised.Log = 0, 0 },
		"good/3: in case lists, the entry number is …, not 3",
	},
	{"a summary is not written yet", func(s *storedData) {
		s.cases["good"].Summary, s.summarised.Log = store.Summary{}, 0
		s.summaries--
	}, ""},
	{
		"a summary is gone, although the cursor has passed the opening",
		func(s *storedData) { s.cases["good"].Summary, s.summarised.Log = store.Summary{}, 1 },
		"good/3: in case lists, the case is missing from the case lists…",
	},
	{
		"a summary that may lag has another date of receipt",
		func(s *storedData) { s.cases["good"].Summary.Opened, s.summarised.Log = thursday, 0 },
		"good/3: in case lists, …is listed with a different date of receipt",
	},
	{
		"a late case has the figures of a punctual one",
		func(s *storedData) { s.cases["late"].Summary.Figures = s.cases["good"].Summary.Figures },
		"late/…: in case lists, the case's stored statistics do not match the time breakdown that its journal gives",
	},
	{"figures are an hour old, and are refreshed after the longest day", countedAnHourAgo(25 * time.Hour), ""},
	{"figures are refreshed after more than a day", countedAnHourAgo(26 * time.Hour), impossibleFigures},
	{"figures are never refreshed", func(s *storedData) {
		s.now, s.cases["moved"].Summary.RefreshAt = s.now.Add(time.Hour), time.Time{}
	}, impossibleFigures},
	{"figures are older than the last entry", func(s *storedData) {
		summary := &s.cases["moved"].Summary
		summary.CountedAt, summary.RefreshAt = summary.Changed.Add(-time.Hour), summary.Changed.Add(time.Hour)
	}, impossibleFigures},
	{"a summary is wrong, and the real clock is a little behind its case", func(s *storedData) {
		s.now = s.district.Last.Add(-time.Minute)
		s.cases["again"].Summary.State = "x"
	}, "again/1: in case lists, the state is x, not check"},
	{"a summary is wrong, and a virtual clock stands at its last entry", alone("again", func(s *storedData) {
		s.isVirtual, s.cases["again"].Summary.State = true, "x"
	}), "again/1: in case lists, the state is x, not check"},
	{"a summary is dated in the future", func(s *storedData) {
		summary := &s.cases["moved"].Summary
		summary.CountedAt = s.now.Add(time.Hour)
	}, "moved/…: in case lists, the case's stored statistics have an impossible date…"},

	{
		"a personal value is altered", func(s *storedData) { s.private("late", "name").Value = []byte("X") },
		`late/1: the personal data stored as "name" does not match what this entry recorded`,
	},
	{
		"a personal value is added", func(s *storedData) { s.private("late", "name").Name = "age" },
		`late/1: the personal data stored as "age" does not match what this entry recorded`,
	},
	{
		"a personal value is gone", func(s *storedData) { s.private("late", "name").Value = nil },
		`late/1: the personal data stored as "name" is missing, and no entry records its erasure`,
	},
	{
		"a personal value has lost its salt", func(s *storedData) { s.private("late", "name").Salt = nil },
		`late/1: the personal data stored as "name" is missing, and no entry records its erasure`,
	},
	{
		"an empty personal value is added",
		func(s *storedData) { *s.private("late", "name") = store.PrivateValue{Seq: 1, Name: "age"} },
		`late/1: the personal data stored as "age" does not match what this entry recorded`,
	},
	{
		"a search key is moved to another entry", func(s *storedData) { s.private("late", store.HandleName).Seq = 2 },
		"late/2: the search key …does not match the case's data",
	},
	{
		"a search key has another name",
		func(s *storedData) { s.private("late", store.HandleName).Name = store.SearchPrefix + "age" },
		"late/1: the search key …does not match the case's data",
	},
	{
		"a search key is altered", func(s *storedData) { s.private("late", store.HandleName).Value = []byte("X") },
		"late/1: the search key …does not match the case's data",
	},
	{
		"a search key hides data in a salt",
		func(s *storedData) { s.private("late", store.HandleName).Salt = []byte("X") },
		"late/1: the search key …does not match the case's data",
	},
	{
		"a search key is gone", func(s *storedData) { s.private("late", store.HandleName).Value = nil },
		"late/1: the search key …is missing, so the case cannot be found by it",
	},
	{
		"the store claims to be an audit copy", func(s *storedData) { s.copy = store.Copy{At: s.now, ForAudit: true} },
		"again/1: an audit copy must contain no personal data, but this copy contains some",
	},

	{"a case of unknown procedure may be confidential", func(s *storedData) {
		s.hidesConfidential = true
		s.cases["late"].Journal = s.cases["late"].Journal[1:]
	}, onlyForAuditors},
	{"a case that is known to be public is named", func(s *storedData) {
		s.hidesConfidential = true
		s.cases["late"].NumberResolves = false
	}, "late/1: looking up this case's number…"},
	{"a public case that has lost a value is named", func(s *storedData) {
		s.hidesConfidential = true
		s.private("late", "name").Value = nil
	}, `late/1: the personal data stored as "name" is missing…`},
	{"damage to the totals names no case, which might be confidential", func(s *storedData) {
		s.hidesConfidential = true
		damage := &store.CorruptError{Case: s.cases["late"].Row.Case, Seq: 3, Why: i18n.Verbatim("a wrong total")}
		s.onRead = func(method string) error { return map[string]error{"CheckDistrict": damage}[method] }
	}, "/0: a wrong total"},
	{"a discrepancy in no case is shown to any reader", func(s *storedData) {
		s.hidesConfidential = true
		s.summaries++
	}, "/0: in case lists, listed cases that have no journal: 1"},
}

const impossibleFigures = "moved/…: in case lists, the case's stored statistics have an impossible date…"

// countedAnHourAgo returns an alteration after which the figures of the overdue case "moved" are an hour old, and are
// to be refreshed the given time after they were counted.
func countedAnHourAgo(refresh time.Duration) func(*storedData) {
	return func(s *storedData) {
		summary := &s.cases["moved"].Summary
		s.now, summary.RefreshAt = summary.CountedAt.Add(time.Hour), summary.CountedAt.Add(refresh)
	}
}

func (s *storedData) setLogins(logins []byte) {
	item := &s.items[kv.Metadata][0]
	var metadata configlog.Metadata
	must(s.t, json.Unmarshal(item.Value, &metadata))
	metadata.Logins = logins
	item.Value = marshal(s.t, metadata)
}

func (s *storedData) private(name, value string) *store.PrivateValue {
	values := s.cases[name].Private
	return &values[slices.IndexFunc(values, func(p store.PrivateValue) bool { return p.Name == value })]
}

// alone returns an alteration after which only the named case is audited, so that its relatives' own discrepancies do
// not come first.
func alone(name string, alter func(*storedData)) func(*storedData) {
	return func(s *storedData) {
		alter(s)
		s.only = name
	}
}

var relativeFaults = []fault{
	{
		"an ordinary case has askers", forged("late", 1, func(e *journal.Entry) { e.Opening.Askers = []string{"an"} }),
		"late/1: “askers” is an, not empty",
	},
	{
		"an ordinary case is at the desk",
		forged("late", 1, func(e *journal.Entry) { e.Opening.AtDesk = journal.OfficeUnbound }),
		"late/1: “at_desk” is …, not empty",
	},
	{
		"an ordinary case is given a limit",
		forged("late", 1, func(e *journal.Entry) { e.Opening.Limit.Until = "name" }),
		"late/1: “limit” is until name, not empty",
	},
	{
		"an ordinary case has an origin", forged("late", 1, func(e *journal.Entry) { e.Opening.Origin.Number = "1" }),
		"late/1: " + notThatCase,
	},
	{
		"the parent's id is malformed", forged("house.2", 1, func(e *journal.Entry) { e.Opening.Parent.Case = "x" }),
		"house.2/1: " + unreadable,
	},

	{
		"a request has more time", forged("house.1", 1, func(e *journal.Entry) { e.Opening.Limit.N++ }),
		"house.1/1: “limit” is …",
	},
	{"a request has a larger budget", forged("house.1", 1, func(e *journal.Entry) {
		e.Opening.Balance.Since, e.Opening.Balance.Allowed = monday, 9999
	}), "house.1/1: “balance” is …"},
	{
		"a request has a class", forged("house.1", 1, func(e *journal.Entry) { e.Classes = []string{"remote"} }),
		"house.1/1: “classes” is remote, not empty",
	},
	{
		"a request went to another unit", forged("house.1", 1, func(e *journal.Entry) { e.Opening.AskedUnit = "desk" }),
		"house.1/1: the assigned unit is desk, not office",
	},
	{
		"nobody asked for a step", forged("house.1", 1, func(e *journal.Entry) { e.Opening.Parent.Case = id("good") }),
		"house.1/1: this case is a request to carry out steps…the parent case made no such request",
	},
	{
		"nobody asked for an opinion",
		forged("house.2", 1, func(e *journal.Entry) { e.Opening.Parent.Case = id("good") }),
		"house.2/1: the parent case has not asked for this opinion",
	},
	{
		"an opinion is at the desk",
		forged("house.2", 1, func(e *journal.Entry) { e.Opening.AtDesk = journal.OfficeUnbound }),
		"house.2/1: “at_desk” is …, not empty",
	},
	{"an opinion from elsewhere is at the desk", forged("house.2", 1, func(e *journal.Entry) {
		e.Opening.Parent.District, e.Opening.AtDesk = "town", journal.OfficeUnbound
	}), "house.2/1: “at_desk” is …, not empty"},
	{
		"an opinion has other askers",
		forged("house.2", 1, func(e *journal.Entry) { e.Opening.Askers = []string{"binh"} }),
		"house.2/1: “askers” is binh, not …",
	},
	{
		"a child has another number", func(s *storedData) { s.cases["house.2"].Row.Number.Count = 3 },
		"house.2/1: the case number is ward-260302-0003.3, not ward-260302-0003.2",
	},
	{
		"a child says that it ended in silence", forged("house.2", 4, func(e *journal.Entry) { e.IsSilence = true }),
		"house/…: this entry and the child case disagree on whether…no answer came in time",
	},
	{
		"a child miscounts the notices that it followed",
		forged("house.2", 4, func(e *journal.Entry) { e.Child.Followed++ }),
		"house/…: this entry and the child case disagree…",
	},
	{
		"the parent is unreadable",
		alone("house.1", func(s *storedData) { s.cases["house"].Journal[0].Bytes = []byte{0xff} }),
		"house/1: " + unreadable,
	},

	{
		"an earlier case is described wrongly",
		forged("again", 1, func(e *journal.Entry) { e.Opening.Predecessor.Outcome = "refused" }),
		"again/1: " + notThatCase,
	},
	{
		"an earlier case's id is malformed", forged("again", 1, func(e *journal.Entry) { e.Opening.Follows = "x" }),
		"again/1: " + unreadable,
	},
	{
		"an earlier case is unreadable", func(s *storedData) { s.cases["good"].Journal[1].Bytes = []byte{0xff} },
		"good/2: " + unreadable,
	},
	{
		"an earlier case cannot be replayed", forged("good", 2, func(e *journal.Entry) { e.Seq = 7 }),
		"good/2: " + unreadable,
	},
	{"a computed value is wrong", forged("house", 1, func(e *journal.Entry) { e.Data[0].Value.Int = 100 }), "house/1: …"},
	{"a computed value is left out", forged("house", 1, func(e *journal.Entry) { e.Data = nil }), "house/1: …"},
	{"a computed value claims to be typed", forged("house", 1, func(e *journal.Entry) { e.Data[0].Source = "" }), "house/1: …"},
	{
		"a transferred case is described wrongly",
		forged("moved", 1, func(e *journal.Entry) { e.Opening.Predecessor.Outcome = "refused" }),
		"moved/1: " + notThatCase,
	},
	{"a transferred case has other rules", func(s *storedData) {
		latest := s.definitions[len(s.definitions)-1]
		s.forge("moved", 1, func(e *journal.Entry) { e.Opening.RulesHash = latest.RulesHash })
	}, "moved/1: " + notThatCase},
	{
		"a transferred case is passed off as opened at the desk",
		forged("moved", 1, func(e *journal.Entry) { e.Actor, e.Opening.Origin = "an", journal.Origin{} }),
		"moved/1: " + notThatCase,
	},
}

// checkpointFault is a fault that only a saved checkpoint shows.
type checkpointFault struct {
	name  string
	alter func(s *storedData, saved archive)
	check auditview.Check
	want  string
}

var checkpointFaults = []checkpointFault{
	{"nothing is altered", func(*storedData, archive) {}, "", ""},
	{
		"a district is deleted", func(_ *storedData, saved archive) { saved["town"] = saved["ward"] },
		auditview.CheckCheckpointOrigin, "/0: the district has checkpoints, but is not in this database",
	},
	{
		"a district is deleted, and its rows remain", func(s *storedData, saved archive) {
			saved["town"] = saved["ward"]
			strays := map[string]error{"Check": &store.CorruptError{Why: i18n.Verbatim("a row has no district")}}
			s.onRead = func(method string) error { return strays[method] }
		},
		auditview.CheckCheckpointOrigin, "/0: the district has checkpoints, but is not in this database",
	},
	{
		"the key has changed", func(s *storedData, saved archive) { signAgain(s.t, &saved["ward"][1]) },
		auditview.CheckCheckpointOrigin,
		"/0: the checkpoint received at 05/03/2026 11:00 is signed with a different key from the first checkpoint",
	},
	{"the checkpoint is of another database", func(s *storedData, saved archive) {
		saved["ward"] = saved["ward"][1:]
		saved["ward"][0].Log.Hash[0]++
		signAgain(s.t, &saved["ward"][0])
	}, auditview.CheckCheckpointLog, "/0: the district log was changed…may belong to another database…"},
	{"the copy is older than the checkpoint", func(s *storedData, saved archive) {
		s.copy.At = s.now
		saved["ward"][1].Log.N++
		saved["ward"][1].Received = s.now.Add(time.Hour)
	}, auditview.CheckCheckpointLog, "/0: the district log had …this is expected if this copy…is older…"},
	{
		"the configuration log has shrunk", func(_ *storedData, saved archive) { saved["ward"][1].ConfigLog.N++ },
		auditview.CheckCheckpointConfigLog, "/0: the configuration log had …this happened after 05/03/2026 11:00",
	},
	{
		"a restore is no longer recorded", func(_ *storedData, saved archive) { saved["ward"][0].Epoch = "1" },
		auditview.CheckCheckpointConfigLog,
		"/0: the configuration log was changed…this happened between 02/03/2026 09:00 and 05/03/2026 11:00",
	},
	{
		"a record is backdated", func(_ *storedData, saved archive) {
			saved["ward"][1].ConfigLog = saved["ward"][0].ConfigLog
		},
		auditview.CheckCheckpointTime,
		"/…: the entry is dated 05/03/2026 10:00, but was actually recorded after that time…",
	},
}

// signAgain signs a saved checkpoint with a key that is not the district's.
func signAgain(t *testing.T, kept *checkpoint.Kept) {
	signed, err := kept.Sign([]byte("another secret"))
	must(t, err)
	kept.Signed = signed
}

func TestAuditNamesTheCaseAndEntryOfEachFault(t *testing.T) {
	w := newVariedWard(t)
	check := func(t *testing.T, s *storedData, want string) auditview.Audit {
		v, err := s.audit()
		must(t, err)
		if got := s.describe(v); !matches(got, want) || v.OK != (want == "") {
			t.Errorf("the audit finds %q and OK = %v, want %q", got, v.OK, want)
		}
		return v
	}

	for _, f := range slices.Concat(storeFaults, districtFaults, logFaults, caseFaults, relativeFaults) {
		t.Run(f.name, func(t *testing.T) {
			s := w.stored(t)
			f.alter(s)
			check(t, s, f.want)
		})
	}
	for _, f := range checkpointFaults {
		t.Run(f.name, func(t *testing.T) {
			s, saved := w.stored(t), archive{"ward": slices.Clone(w.checkpoints["ward"])}
			s.checkpoints = saved
			f.alter(s, saved)
			if d := check(t, s, f.want).FirstDiscrepancy; d != nil && d.Check != f.check {
				t.Errorf("the check %q failed, want %q", d.Check, f.check)
			}
		})
	}
}

// The first and the last call of each method of the source fail in turn, or every call with MOTCUA_TEST_FULL.
func TestAuditNeverPassesIfItCannotReadTheStore(t *testing.T) {
	w := newVariedWard(t)
	var reads []string
	s := w.stored(t)
	s.onRead = func(method string) error {
		reads = append(reads, method)
		return nil
	}
	if v, err := s.audit(); err != nil || !v.OK {
		t.Fatalf("the audit of the honest district finds %q, %v", s.describe(v), err)
	}

	errOutage := errors.New("the database is down")
	for i, method := range reads {
		isFirstOrLast := slices.Index(reads, method) == i || !slices.Contains(reads[i+1:], method)
		if !isFirstOrLast && !testenv.Full() {
			continue
		}
		// The method keeps failing, because an audit reads a damaged batch again in smaller parts.
		failWith := func(err error) (auditview.Audit, error) {
			count := 0
			s.onRead = func(called string) error {
				if count++; count > i && called == method {
					return err
				}
				return nil
			}
			return s.audit()
		}

		if v, err := failWith(errOutage); !errors.Is(err, errOutage) {
			t.Errorf("read %d, %s, fails: the audit finds %q, %v; want the error", i, method, s.describe(v), err)
		}
		v, err := failWith(&store.CorruptError{Why: i18n.Verbatim("a bad page")})
		isReported := strings.HasSuffix(s.describe(v), ": a bad page") && !v.OK
		// Damage to the secret, the clock or the mark of a copy may end the audit without a verdict.
		isReturned := slices.Contains([]string{"Secret", "Clock", "Copy"}, method) && errors.Is(err, store.ErrCorrupt)
		if !isReported && !isReturned {
			t.Errorf("read %d, %s, meets damage: the audit finds %q, %v; want a discrepancy", i, method, s.describe(v),
				err)
		}
	}
}

// The audit of one case reads its relatives to confirm a parent's notice, and to explain a summary that differs.
func TestOutageWhileARelativeIsReadNeitherClearsNorAccusesACase(t *testing.T) {
	w := newVariedWard(t)
	errOutage := errors.New("the database is down")

	for _, f := range []fault{
		{"an honest child", alone("house.2", func(*storedData) {}), ""},
		{
			"a parent with a wrong summary",
			alone("house", func(s *storedData) { s.cases["house"].Summary.State = "x" }),
			"house/…: in case lists, the state is x, not done",
		},
	} {
		s := w.stored(t)
		f.alter(s)
		var reads []string
		s.onRead = func(method string) error {
			reads = append(reads, method)
			return nil
		}
		if v, err := s.audit(); err != nil || !matches(s.describe(v), f.want) {
			t.Fatalf("%s: the audit finds %q, %v; want %q", f.name, s.describe(v), err, f.want)
		}

		for i, method := range reads {
			count := 0
			s.onRead = func(string) error {
				if count++; count == i+1 {
					return errOutage
				}
				return nil
			}
			if v, err := s.audit(); !errors.Is(err, errOutage) {
				t.Errorf("%s: read %d, %s, fails: the audit finds %q, %v; want the error",
					f.name, i, method, s.describe(v), err)
			}
		}
	}
}

// setBack is a store whose simulated clock shows the given time.
type setBack struct {
	store.Store
	now time.Time
}

func (s setBack) Now(context.Context) (time.Time, bool, error) { return s.now, true, nil }

func TestAuditFailsIfASimulatedClockIsSetBackAtAll(t *testing.T) {
	w := newWard(t, memory.New(memory.Config{Virtual: true}))
	cmd := engine.Command{At: monday, Input: map[string]any{"name": "Lê Hà"}}
	opening := engine.Opening{Procedure: "permit", Command: cmd}
	w.play(load(monday, "an", wardFile), openAs(monday, "ward", "good", opening))

	expect(t, auditOf(t, setBack{w.store, monday}, nil), "")
	expect(t, auditOf(t, setBack{w.store, monday.Add(-time.Second)}, nil), auditview.CheckRules,
		"the database's simulated time is", "which is earlier than its latest record")
}

func TestAuditHidesADiscrepancyInAConfidentialCaseFromAReaderWhoIsNoAuditor(t *testing.T) {
	w := newWard(t, inMemory())
	w.play(publishText(monday.Add(-2*time.Hour), permit+"confidential: true\n"))
	w.play(load(monday.Add(-time.Hour), "an", wardFile))
	w.start(forger{w.store, t, func(e *journal.Entry) { e.Calendar = "other" }})
	w.play(open(monday, "secret"))

	for hides, want := range map[bool]string{false: "the calendar version is other", true: "only an auditor may see"} {
		options := storeaudit.Options{HidesConfidential: hides}
		v, err := storeaudit.Replay(t.Context(), w.store, nil, replay.Config{}, options)
		must(t, err)
		if d := v.FirstDiscrepancy; d == nil || !strings.Contains(d.English, want) || (d.Case+d.Number == "") != hides {
			t.Errorf("with HidesConfidential = %v, the audit finds %+v; want %q", hides, d, want)
		}
	}
}

// The witness has a checkpoint of the town, but the copy has only the ward. While the ward has no case, the audit
// fails. Once it has one, the audit passes as partial.
func TestAuditCopyMayLackACheckpointedDistrictOnlyIfItHasACase(t *testing.T) {
	s := &scene{ward: newWard(t, inMemory())}
	s.play(load(monday.Add(-time.Hour), "an", strings.Replace(wardFile, "district: ward", "district: town", 1)))
	s.play(witness(monday.Add(-time.Hour)))
	s.start(inMemory())
	s.play(load(monday.Add(-time.Hour), "an", wardFile))

	const absent = "the district has checkpoints, but is not in this database"
	v := expect(t, s.auditCopy(), auditview.CheckCheckpointOrigin, absent)
	if d := v.FirstDiscrepancy; d != nil && d.District != "town" {
		t.Errorf("the discrepancy names the district %q, want the absent one, town", d.District)
	}

	s.play(open(monday, "good"))
	const partial = "PARTIAL: this copy lacks the districts town, for which there are checkpoints. " +
		"The rest is consistent"
	if verdict := expect(t, s.auditCopy(), "").Verdict.EN; !strings.HasPrefix(verdict, partial) {
		t.Errorf("if only the absent district has checkpoints, the verdict is %q, want %q", verdict, partial)
	}

	s.play(witness(monday))
	cover := expect(t, s.auditCopy(), "").Checkpoints
	if cover == nil || !slices.Equal(cover.Absent, []string{"town"}) {
		t.Errorf("the checkpoints cover %+v, want town to be absent", cover)
	}
}
