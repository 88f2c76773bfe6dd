package replay

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"hash"
	"hash/maphash"
	"iter"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Source gives an audit read-only access to the rows of a store. Its methods must be safe for concurrent use.
type Source interface {
	Districts() ([]store.District, error)
	Register(district string) iter.Seq2[store.RegisterRecord, error]
	// Cases yields the case rows of a district, sorted by ID.
	Cases(district string) iter.Seq2[store.Row, error]
	// Read returns what is stored of some cases of one district, in their order.
	Read(rows []store.Row) ([]StoredCase, error)
	// Journal yields the entries of a case, sorted by seq.
	Journal(row *store.Row) iter.Seq2[store.Record, error]
	// Log yields the entries of a district after a position, sorted by position.
	Log(district string, after int64) iter.Seq2[store.Record, error]
	// Rows is [store.Cases.Rows].
	Rows(keys []store.Key) ([]store.Row, error)
	// Summarised returns the cursors of a district's summaries.
	Summarised(district string) (Summarised, error)
	// CountSummaries returns the stored count of a district's summaries.
	CountSummaries(district string) (int64, error)
	// ReplacementOf reports whether another case counts from the receipt of a voided one.
	ReplacementOf(state *register.State, c *casefile.Case) (finding.Replacement, error)
	// Names returns the items with the names of a district's officers.
	Names(district string) ([]store.Item, error)
	// Plans returns the items with a district's scheduled changes.
	Plans(district string) ([]store.Item, error)
	// HasRegisterGrown reports whether a register has grown since the audit began, so that what was read
	// of its district may be newer.
	HasRegisterGrown(district string) (bool, error)
	// Item returns the value of a district's item, or nil.
	Item(table kv.Table, district, name string) ([]byte, error)
	// IsLive reports whether others may write while the audit runs.
	IsLive() bool
	// HidesConfidential reports whether the verdict must tell nothing of confidential cases, except that one
	// has a discrepancy. They are audited all the same.
	HidesConfidential() bool
	// Secret returns the key of a district's applicant handles.
	Secret(district string) ([]byte, error)
	// Definitions returns the stored procedures in the order of their publication.
	Definitions() ([]store.Definition, error)
	// Compile compiles all[i].
	Compile(all []store.Definition, i int) (*procedure.Machine, error)
	// SharedCalendar returns the base calendar that the auditor's program has under a name, or nil.
	SharedCalendar(name string) *calendar.Calendar
	// ShippedFramework returns the indicators that the auditor's program ships under a name.
	ShippedFramework(name string) *finding.Framework
	// Clock returns the store's time and whether its clock is virtual, as that of a copy is.
	Clock() (now time.Time, virtual bool, err error)
	// Copy describes the store if it is a copy. Otherwise it returns the zero value.
	Copy() (store.Copy, error)
	// AttachmentDigest returns the SHA-256 of the attachment that an entry commits to, or nil if its
	// file is not available.
	AttachmentDigest(to casefile.Commitment) (digest []byte, err error)
	// HasAttachments reports whether the auditor has the place where attachments are kept.
	HasAttachments() bool
	// CheckDistrict is [store.Checker.CheckDistrict].
	CheckDistrict(district string) error
	// Check returns a *store.CorruptError for damage that no other method would encounter.
	Check() error
	// Run runs tasks concurrently. It calls the functions that they return on the caller's goroutine and in the
	// order of the tasks, until one fails, and returns that error.
	Run(tasks iter.Seq[Task]) error
	// Progress is told how much of the audit is done, on the caller's goroutine.
	Progress(done, of int64)
}

// Task is a part of an audit. It changes nothing that is shared; the function that it returns does.
type Task func() (finish func() error)

// StoredCase is all that a store has of one case.
type StoredCase struct {
	Row     store.Row
	Journal []store.Record
	store.Dependents
	// HasMovedOn reports that the case has moved, or was opened, since the audit began. The journal then ends
	// where it did at that time, and the rest may be newer.
	HasMovedOn bool
}

// Audit verifies a store by recomputing it from the bytes of its journals and registers. It
// checks:
//
//   - the hash chains, and every column that repeats part of the hashed bytes;
//   - the definitions of procedures, including that every version in force has one, and every case its texts;
//   - every decision: the same command or sweep at the same instant, under the same register,
//     must give the same bytes;
//   - each case row against the fold of its entries, including its next wake-up;
//   - each summary against the one that a node would write, the counts of the summaries, and the sweep bounds;
//   - officers' names against the commitments in the register, and lists and scheduled changes against their digests;
//   - the private values and attachments against their commitments;
//   - that nothing is dated in the future, that commands are in the order of time, and that the
//     clock is real or virtual as the first record of each register says;
//   - the case numbers, that no row is an orphan, and that each district's log has no gaps and
//     consists of the entries of its cases.
//
// That cannot detect a history that was rewritten with fresh hashes. If seals is not nil, Audit
// also checks that each log and register begins with what each seal covers, and that no later
// command or record is dated before the seal was received.
//
// The verdict also lists the acts without which a case would be late, those that bypass a consulted office or leave
// nobody responsible for a delay, and those that remove evidence.
//
// Cases are audited in parallel, but the verdict is the same as if they were taken in the order of their ids.
// Its memory grows with the registers, the seals, the erasures, the listed cases and the external cases, but not with the logs.
//
// The error means that the source could not be read. A discrepancy is reported in the verdict.
func Audit(s Source, seals seal.Archive) (view.Audit, error) {
	a := newAudit(s, store.District{})
	a.archive = seals
	err := a.run()
	return a.finish(err, a.fingerprint.Sum(nil))
}

// AuditCase audits one case of a district. Unlike [Audit], it does not check what involves
// other cases: positions and times in the log, the sequence of case numbers, and names. The
// fingerprint is the hash of the last entry, which covers all earlier ones.
func AuditCase(s Source, d store.District, row *store.Row) (view.Audit, error) {
	a := newAudit(s, d)
	err := inOrder(a.readClock, a.auditDefinitions, a.auditSecret, a.auditRegister, a.readSummaryCursors,
		func() error { return a.auditPage([]store.Row{*row})() }, a.auditMissingValues)
	a.reportCases()
	return a.finish(err, a.head[:])
}

// inOrder runs the steps until one fails.
func inOrder(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// audit holds the state of one audit. Its methods return a *Discrepancy, or an error of the
// source.
type audit struct {
	Source
	districtScope
	verdict             view.Audit
	machines            map[string]*procedure.Machine // by rules hash, with the latest texts
	textsHashes         map[[2]string]bool            // that are stored, by rules hash and texts hash
	versions            map[version]string            // their rules hashes
	latest              time.Time                     // latest instant of all districts
	now                 time.Time                     // of the store
	isVirtual           bool                          // the clock on which the store's entries were made
	isCopy, isAuditCopy bool
	archive             seal.Archive // nil without seals
	cover               view.SealCover
	zone                calendar.Zone // for messages: that of the last register read
	done, total         int64         // steps of the progress
	pool                register.Pool
	seed                maphash.Seed                 // of every entrySet; no verdict depends on it
	fingerprint         hash.Hash                    // of everything read so far
	erased              map[casefile.Commitment]bool // values whose erasure an entry records
	missing             []missingValue
	head                [32]byte // of the journal audited last
}

func newAudit(s Source, d store.District) *audit {
	return &audit{
		Source:        s,
		districtScope: newDistrictScope(d),
		machines:      map[string]*procedure.Machine{},
		textsHashes:   map[[2]string]bool{},
		versions:      map[version]string{},
		verdict:       view.Audit{Findings: []view.AuditFinding{}, Figures: []view.AuditFigures{}},
		cover:         view.SealCover{Unsealed: []string{}, Absent: []string{}},
		seed:          maphash.MakeSeed(),
		fingerprint:   sha256.New(),
		erased:        map[casefile.Commitment]bool{},
	}
}

// finish completes the verdict. A discrepancy in err becomes part of it; other errors are returned.
func (a *audit) finish(err error, fingerprint []byte) (view.Audit, error) {
	a.verdict.OK = err == nil
	a.verdict.Fingerprint = hex.EncodeToString(fingerprint)
	if d, ok := errors.AsType[*view.Discrepancy](err); ok {
		a.verdict.FirstDiscrepancy, err = d, nil
	}
	if a.verdict.OK && a.cover.Count > 0 {
		a.verdict.Seals = &a.cover
	}
	if err != nil {
		return a.verdict, err
	}
	a.verdict, _ = a.verdict.Accept() // no restore has been accepted yet
	return a.verdict, nil
}

func (a *audit) run() error {
	if err := inOrder(a.readClock, a.auditDefinitions); err != nil {
		return err
	}
	districts, err := a.Districts()
	if err != nil {
		return a.attribute(err, "", 0)
	}
	for _, d := range districts {
		a.total += d.Log * (caseSteps + logSteps)
	}
	for _, d := range districts {
		a.districtScope = newDistrictScope(d)
		err := inOrder(a.auditSecret, a.auditRegister, a.readSeals, a.readSummaryCursors, a.auditCases, a.auditLog, a.auditLastInstant, a.auditCaseKeys,
			a.auditSeals, a.auditTimes, a.auditKindOfClock, a.auditNames, a.auditMetadata, a.auditLists, a.auditPlans, a.auditTotals)
		if err != nil {
			return err
		}
		a.advance(logSteps * (d.Log % pageEntries))
		a.noteLosses()
		a.reportMissing()
		a.reportRegister()
		a.reportCases()
	}
	a.districtScope = districtScope{}
	if err := inOrder(a.auditStore, a.auditBackupMark, a.auditClock, a.auditMissingValues, func() error { return a.auditSealedDistricts(districts) }); err != nil {
		return err
	}
	if a.verdict.Entries+a.verdict.Lists == 0 && len(a.verdict.Losses) == 0 {
		return a.discrepancy("", 0, i18n.T("there are no cases, so nothing was audited"))
	}
	return nil
}

// The steps of progress that an entry makes when its case is audited, and when the log is. They are about in the
// ratio of the time that each takes.
const caseSteps, logSteps = 4, 1

func (a *audit) advance(steps int64) {
	a.done += steps
	a.Progress(min(a.done, a.total), a.total)
}

// auditStore runs the store's own check, which finds rows that belong nowhere.
func (a *audit) auditStore() error { return a.attribute(a.Check(), "", 0) }

// ClockTolerance is how far the clocks of an auditor, a witness and a store's writers may differ. It
// includes the time from dating a command to committing it. Only a test whose clock runs fast changes it.
var ClockTolerance = 5 * time.Minute

// auditBackupMark checks that the item which marks a backup can be read, because no engine opens the store otherwise.
func (a *audit) auditBackupMark() error {
	if a.IsLive() {
		return nil
	}
	value, err := a.Item(kv.Restore, kv.WholeStore, "")
	if err != nil || value == nil {
		return a.attribute(err, "", 0)
	}
	if json.Unmarshal(value, new(register.Epoch)) != nil {
		return a.discrepancy("", 0, i18n.T("the record that marks this database as a backup is damaged, so it cannot be opened; use another backup"))
	}
	return nil
}

// readClock reads what the store says of its clock and of itself.
func (a *audit) readClock() (err error) {
	if a.now, a.isVirtual, err = a.Clock(); err != nil {
		return a.attribute(err, "", 0)
	}
	info, err := a.Copy()
	if a.isCopy, a.isAuditCopy = !info.At.IsZero(), info.ForAudit; a.isCopy {
		a.isVirtual = info.Virtual
	}
	return err
}

// auditClock checks that nothing is dated after the store's time.
func (a *audit) auditClock() error {
	now, virtual, err := a.Clock()
	switch {
	case err != nil:
		return err
	case virtual && now.Before(a.latest):
		return a.discrepancy("", 0, i18n.T("the virtual clock shows %s, which is before the latest recorded time, %s", a.zone.Local(now), a.zone.Local(a.latest)))
	case !virtual && a.latest.Sub(now) > ClockTolerance:
		return a.discrepancy("", 0, i18n.T("an entry is dated %s, which is after now (%s); if this machine's clock is right, a wrong one made it, and an earlier backup must be restored", a.zone.Local(a.latest).Truncate(time.Second), a.zone.Local(now).Truncate(time.Second)))
	}
	return nil
}

// discrepancy returns a discrepancy in the current district.
func (a *audit) discrepancy(id string, seq int64, message i18n.Text) *view.Discrepancy {
	return &view.Discrepancy{Check: view.CheckRules, District: a.district.Name, Case: id, Seq: seq, Message: message, English: message.EN}
}

// entryDiscrepancy returns a discrepancy at an entry of the log.
func (a *audit) entryDiscrepancy(l *record.Leaf, message i18n.Text) *view.Discrepancy {
	d := a.discrepancy(l.Case.String(), l.Seq, message)
	d.Number = l.Number.String()
	return d
}

// omitted is a check that audits leave out. Only the test that shows each check to be needed sets it.
var omitted view.Check

// failed returns d as the failure of a check.
func failed(check view.Check, d *view.Discrepancy) error {
	if check == omitted {
		return nil
	}
	d.Check = check
	return d
}

// attribute turns a *store.CorruptError into a discrepancy, located at id and seq unless the
// error knows better. It returns other errors unchanged.
func (a *audit) attribute(err error, id string, seq int64) error {
	corrupt, ok := errors.AsType[*store.CorruptError](err)
	if !ok {
		return err
	}
	if id == "" && corrupt.Case != [16]byte{} {
		id = corrupt.Case.String()
	}
	return &view.Discrepancy{
		Check: view.CheckRules, District: cmp.Or(a.district.Name, corrupt.District), Case: id, Seq: cmp.Or(corrupt.Seq, seq),
		Message: corrupt.Why, English: corrupt.Why.EN,
	}
}

// version is a published version of a procedure.
type version struct{ name, number string }

// auditDefinitions compiles every stored definition and compares the result with its row.
func (a *audit) auditDefinitions() error {
	all, err := a.Definitions()
	if err != nil {
		return a.attribute(err, "", 0)
	}
	for i := range all {
		d := &all[i]
		fail := func(reason i18n.Text) error {
			return a.discrepancy("", int64(i)+1,
				i18n.T("definition of %q version %s: %v", d.Procedure, d.Version, reason))
		}
		m, err := a.Compile(all, i)
		switch {
		case err != nil:
			return fail(journal.Unreadable(err))
		case m.Name != d.Procedure:
			return fail(journal.Differs("procedure", d.Procedure, m.Name))
		case strconv.Itoa(m.Version) != d.Version:
			return fail(journal.Differs("version", d.Version, m.Version))
		case m.RulesHash != d.RulesHash:
			return fail(journal.Differs("rules_hash", d.RulesHash, m.RulesHash))
		case m.TextsHash != d.TextsHash:
			return fail(journal.Differs("texts_hash", d.TextsHash, m.TextsHash))
		}
		a.versions[version{d.Procedure, d.Version}] = m.RulesHash
		for _, known := range append([]*procedure.Machine{m}, m.Opinions...) {
			a.machines[known.RulesHash] = known
			a.textsHashes[[2]string{known.RulesHash, known.TextsHash}] = true
		}
	}
	return nil
}

// missingDefinition is the message for a version or rules hash of a procedure that is not
// stored.
func missingDefinition(procedure, version string) i18n.Text {
	return i18n.T("definition %s of procedure %q is missing", version, procedure)
}
