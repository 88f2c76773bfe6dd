package replay

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// districtScope is the part of an audit that starts afresh with each district.
type districtScope struct {
	district   store.District
	secret     []byte
	records    []register.Record
	state      *register.State
	names      map[string]register.Name  // by officer; nil unless all have been checked
	last       time.Time                 // latest instant seen so far
	numbers    map[[16]byte]store.Number // of the cases audited so far, by id
	openings   map[string]int64          // seen in the log so far, by series
	inCases    entrySet                  // the entries of the cases audited so far
	summarised Summarised
	listed     int64 // cases that have a summary
	hasKeys    bool  // a case calls for the item of kv.Keys
	figures    view.AuditFigures
	// The cases with a document whose file is gone, and those whose texts stayed in another database.
	withoutFiles, reworded tally
	uncounted              tally // cases whose lateness has long been missing from the summaries
	// The earliest entry of those cases that the summaries lack, and the latest entry of any case that they have.
	uncountedSince, countedUntil time.Time
	// A case row without a journal, and an entry that is after the next one of its case in the log.
	// They are reported unless the log explains them.
	orphan, misplaced error

	seals []heldSeal // in the order of their receipt
	times timeline

	limitChanges limitChanges
	actLines     map[actKey]*actLine
	commandLine  tally             // entries that were made there
	services     map[string]*tally // entries under officers' names, by the service that sent them
}

func newDistrictScope(d store.District) districtScope {
	return districtScope{
		district: d, numbers: map[[16]byte]store.Number{},
		figures: view.AuditFigures{District: d.Name}, openings: map[string]int64{}, services: map[string]*tally{}, actLines: map[actKey]*actLine{},
	}
}

// noteInstant advances a.last to at.
func (a *audit) noteInstant(at time.Time) {
	a.last = calendar.Later(a.last, at)
}

// auditSecret reads the district's secret, which is needed to check handles. If the district's
// row was altered, the secret is not found; another check reports that.
func (a *audit) auditSecret() (err error) {
	a.secret, err = a.Secret(a.district.Name)
	if err == nil && len(a.secret) != sha256.Size {
		return a.discrepancy("", 0, journal.Differs("secret", len(a.secret), sha256.Size))
	}
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

// auditRegister checks the district's register and folds it into a.state.
func (a *audit) auditRegister() error {
	var records []register.Record
	for row, err := range a.Register(a.district.Name) {
		seq := int64(len(records)) + 1
		if err != nil {
			return a.attribute(err, "", seq)
		}
		r, err := register.Decode(row.Bytes)
		switch {
		case err != nil:
			return a.discrepancy("", seq, journal.Unreadable(err))
		case row.Position != seq:
			return a.discrepancy("", seq, journal.Missing)
		case r.Position != row.Position:
			return a.discrepancy("", seq, journal.Differs("position", row.Position, r.Position))
		case r.Hash != row.Hash:
			return a.discrepancy("", seq, journal.Differs("hash", row.Hash, r.Hash))
		case !r.At.Equal(row.At):
			return a.discrepancy("", seq, journal.Differs("at", row.At, r.At))
		case r.Kind != row.Kind:
			return a.discrepancy("", seq, journal.Differs("kind", row.Kind, r.Kind))
		}
		a.noteInstant(r.At)
		records = append(records, r)
	}
	if n := int64(len(records)); n != a.district.Register {
		return a.discrepancy("", n+1, journal.Differs("register_size", a.district.Register, n))
	}
	state, err := (&register.State{District: a.district.Name, Parser: &a.pool}).With(records)
	var broken *journal.ChainError
	switch {
	case errors.As(err, &broken):
		return a.discrepancy("", broken.Seq, broken.Reason)
	case err != nil:
		return a.discrepancy("", int64(len(records)), journal.Unreadable(err))
	}
	for _, r := range records { // every version that was put in force must have its definition
		if r.Kind != string(organisation.ProcedureFact) || r.Body == "" {
			continue
		}
		rulesHash := a.versions[version{r.Key, r.Body}]
		if rulesHash == "" {
			return a.discrepancy("", r.Position, missingDefinition(r.Key, r.Body))
		}
		fmt.Fprintf(a.fingerprint, "definition %s\n", rulesHash)
	}
	a.records = records
	a.state = state
	a.zone = state.Zone()
	a.limitChanges = a.newLimitChanges()
	return nil
}

// A page is the cases that are read and audited together. It ends with that many cases or entries, whichever comes
// first. Only a test changes that.
var pageCases, pageEntries = 64, int64(512)

// auditCases checks every case of the district.
func (a *audit) auditCases() error {
	return a.Run(func(yield func(Task) bool) {
		var page []store.Row
		var entries int64
		flush := func() bool {
			rows := page
			page, entries = nil, 0
			return len(rows) == 0 || yield(func() func() error { return a.auditPage(rows) })
		}
		for row, err := range a.Cases(a.district.Name) {
			if err != nil {
				_ = flush() && yield(func() func() error { return failWith(a.attribute(err, "", 0)) })
				return
			}
			page, entries = append(page, row), entries+row.Seq
			if (len(page) == pageCases || entries >= pageEntries) && !flush() {
				return
			}
		}
		flush()
	})
}

func failWith(err error) func() error { return func() error { return err } }

// auditPage is the [Task] of auditing some cases, up to the first discrepancy.
func (a *audit) auditPage(rows []store.Row) (finish func() error) {
	stored, err := a.Read(rows)
	if errors.Is(err, store.ErrCorrupt) && len(rows) > 1 { // smaller pages show which case it is
		first := a.auditPage(rows[:len(rows)/2])
		second := a.auditPage(rows[len(rows)/2:])
		return func() error { return inOrder(first, second) }
	}
	if err != nil {
		return failWith(a.attribute(err, rows[0].Case.String(), rows[0].Seq))
	}
	var audited []*caseAudit
	var buf scratch
	for i := 0; err == nil && i < len(stored); i++ {
		audited = append(audited, a.newCaseAudit(&stored[i], &buf))
		err = audited[i].run()
	}
	return func() error {
		for _, ca := range audited {
			ca.note()
		}
		return err
	}
}

// maxNumbers is how many case numbers are remembered for the log. Those of further cases are read again.
const maxNumbers = 100_000

// numberedRows is Rows with only Number and a Seq that is not 0.
func (a *audit) numberedRows(keys []store.Key) ([]store.Row, error) {
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		number, isKnown := a.numbers[k.Case]
		if !isKnown {
			return a.Rows(keys)
		}
		rows[i].Number, rows[i].Seq = number, 1
	}
	return rows, nil
}

// wrongPosition is the message for an entry that is out of the order of its case.
var wrongPosition = i18n.T("it is at the wrong position in the district's log")

// entrySet stands for some stored entries, in any order. Its sum is keyed, so a forger cannot make two sets agree.
type entrySet struct {
	count int64
	sum   uint64
}

func (s *entrySet) add(seed maphash.Seed, rec *store.Record) {
	type columns struct {
		id            [16]byte
		seq, position int64
		hash          [32]byte
		bytes         uint64
	}
	s.count++
	s.sum += maphash.Comparable(seed, columns{rec.Case, rec.Seq, rec.Position, rec.Hash, maphash.Bytes(seed, rec.Bytes)})
}

// readLog calls visit for each entry of the district's log in turn, until it fails. Pages are read in parallel as far as
// the cases have shown the log to reach. Whatever follows may be of any length, so it is not kept in memory.
func (a *audit) readLog(visit func(*record.Leaf) error) error {
	read := func(log iter.Seq2[store.Record, error], visit func(*record.Leaf) error) error {
		var l record.Leaf
		var err error
		for l, err = range record.Leaves(a.district.Name, log, a.numberedRows) {
			if err != nil {
				return a.attribute(err, l.Case.String(), l.Seq)
			}
			if err := visit(&l); err != nil {
				return err
			}
		}
		return nil
	}
	readPage := func(after int64) func() error {
		page := make([]record.Leaf, 0, pageEntries)
		err := read(upTo(after+pageEntries, a.Log(a.district.Name, after)), func(l *record.Leaf) error {
			page = append(page, *l)
			return nil
		})
		return func() error {
			for i := range page {
				if err := visit(&page[i]); err != nil {
					return err
				}
			}
			return err
		}
	}
	pages := a.inCases.count / pageEntries
	err := a.Run(func(yield func(Task) bool) {
		for i := range pages {
			if !yield(func() func() error { return readPage(i * pageEntries) }) {
				return
			}
		}
	})
	if err != nil {
		return err
	}
	return read(a.Log(a.district.Name, pages*pageEntries), visit)
}

// upTo ends a log at a position. It does not ask for the next entry, which would read another page from the store.
func upTo(end int64, log iter.Seq2[store.Record, error]) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for rec, err := range log {
			if err == nil && rec.Position > end || !yield(rec, err) || rec.Position == end {
				return
			}
		}
	}
}

// auditLog checks that the positions in the district's log are consecutive, and that its entries are those that were
// audited with the cases. Seals cover the former and people read the latter, and a forged database can tell the
// two reads apart. It also adds the district to the fingerprint, and records what auditSeals and auditTimes need.
//
// An entry beyond the end of the log was moved there, so it is reported instead of the gap it
// left.
func (a *audit) auditLog() error {
	fmt.Fprintf(a.fingerprint, "district %q\n", a.district.Name)
	head := a.state.HeadBeforeEpochs() // so that a restore or a move keeps the fingerprint
	a.fingerprint.Write(head[:])
	roots := newRootTaker(a.seals)
	a.times = a.newTimeline()
	want := int64(1)
	var first error
	var inLog entrySet
	err := a.readLog(func(l *record.Leaf) error {
		switch {
		case l.Position > a.district.Log:
			return a.entryDiscrepancy(l, journal.Differs("position", l.Position, a.district.Log))
		case first != nil:
		case !l.HasRow:
			first = a.entryDiscrepancy(l, i18n.T("its case row is missing"))
		case l.Seq < 1: // no journal has it
			first = a.entryDiscrepancy(l, wrongPosition)
		case l.Position != want:
			first = a.entryDiscrepancy(l, i18n.T("entries missing immediately before it in the district's log: %d", l.Position-want))
		default:
			first = cmp.Or(a.auditCount(l), a.noteTime(l))
		}
		a.fingerprint.Write(l.Hash[:])
		roots.add(l)
		inLog.add(a.seed, &l.Record)
		want = l.Position + 1
		if l.Position%pageEntries == 0 {
			a.advance(logSteps * pageEntries)
		}
		return nil
	})
	switch err = cmp.Or(err, first, a.misplaced, a.orphan); {
	case err != nil:
		return err
	case want-1 != a.district.Log:
		return a.discrepancy("", 0, i18n.T("entries missing at the end of the district's log: %d", a.district.Log-want+1))
	case inLog != a.inCases:
		return a.discrepancy("", 0, i18n.T("the entries that the cases show are not those of the district's log"))
	}
	return nil
}

// auditCount checks that an opening has the next number of its series. It is called for each
// entry, in log order.
func (a *audit) auditCount(l *record.Leaf) error {
	if _, _, isChild := l.Number.Parent(); isChild || l.Seq != 1 {
		return nil
	}
	a.openings[l.Number.Series]++
	if want := (store.Number{Series: l.Number.Series, Count: a.openings[l.Number.Series]}); l.Number != want {
		return a.entryDiscrepancy(l, journal.Differs("number", l.Number, want))
	}
	return nil
}

// auditLastInstant compares the district row's latest instant with its register and journals.
func (a *audit) auditLastInstant() error {
	if !a.last.Equal(a.district.Last) {
		return a.discrepancy("", 0, journal.Differs("last_at", a.district.Last, a.last))
	}
	a.latest = calendar.Later(a.latest, a.last)
	return nil
}

// auditNames checks that the stored names of officers are exactly those to which the register
// commits. An audit copy has none.
func (a *audit) auditNames() error {
	items, err := a.Names(a.district.Name)
	if err != nil {
		return a.attribute(err, "", 0)
	}
	if hasGrown, err := a.HasRegisterGrown(a.district.Name); err != nil || hasGrown {
		return a.attribute(err, "", 0)
	}
	missing := maps.Clone(a.state.Names())
	names := map[string]register.Name{}
	for _, item := range items {
		var name register.Name
		if json.Unmarshal(item.Value, &name) != nil || name.Commitment() != missing[item.Name] {
			return failed(view.CheckNames, a.discrepancy("", 0, i18n.T("the name that is stored for «%s» is not the one that the register has recorded", item.Name)))
		}
		delete(missing, item.Name)
		names[item.Name] = name
	}
	if len(missing) == 0 {
		a.names = names
	}
	if len(missing) == 0 || a.isAuditCopy {
		return nil
	}
	return failed(view.CheckNames, a.discrepancy("", 0, i18n.T("the name of «%s» is missing, and the register records no erasure", slices.Sorted(maps.Keys(missing))[0])))
}

// auditMetadata compares the stored metadata with the register, unless queries ignore it because it is
// unreadable or of another position.
func (a *audit) auditMetadata() error {
	value, err := a.Item(kv.Metadata, a.district.Name, "")
	var got register.Metadata
	if err != nil || json.Unmarshal(value, &got) != nil || got.Position != a.state.Position {
		return a.attribute(err, "", 0)
	}
	want := a.state.Metadata()
	if got.Logins != nil && a.names != nil {
		want.SetLogins(a.state, a.names)
	} else {
		want.Logins = got.Logins
	}
	if wanted, err := json.Marshal(want); err != nil || bytes.Equal(value, wanted) {
		return err
	}
	return failed(view.CheckSummary, a.discrepancy("", 0, i18n.T("the stored metadata of the register does not match the register")))
}
