package replay

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"iter"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Source gives an audit read-only access to the rows of a store.
type Source interface {
	Districts() ([]store.District, error)
	Register(district string) iter.Seq2[store.RegisterRecord, error]
	// Cases yields the case rows of a district, sorted by ID.
	Cases(district string) iter.Seq2[store.Row, error]
	// Journal yields the entries of a case, sorted by seq.
	Journal(row *store.Row) iter.Seq2[store.Record, error]
	// Log yields the entries of a district, sorted by position.
	Log(district string) iter.Seq2[store.Record, error]
	// Summaries yields the summary rows of a district's cases.
	Summaries(district string) iter.Seq2[store.Summary, error]
	// IsCurrent reports whether row, whose Journal was read last, is no newer than the entries
	// read. A case may move, or be opened, while the audit runs.
	IsCurrent(row *store.Row) bool
	// NumberResolves reports whether looking up the number of a row finds its case.
	NumberResolves(row *store.Row) (bool, error)
	// Private returns the private values of a case, which are stored outside the hash chain.
	Private(row *store.Row) ([]store.PrivateValue, error)
	// Secret returns the key of a district's applicant handles.
	Secret(district string) ([]byte, error)
	// Definitions returns the stored procedures in the order of their publication.
	Definitions() ([]store.Definition, error)
	// Compile compiles all[i].
	Compile(all []store.Definition, i int) (*procedure.Machine, error)
	// Clock returns the store's time and whether its clock is virtual.
	Clock() (now time.Time, virtual bool, err error)
	// PaperDigest returns the SHA-256 of the paper that an entry commits to, or nil if its
	// file is not available.
	PaperDigest(to casefile.Commitment) (digest []byte, err error)
	// IsAuditCopy reports whether the store is a copy without personal values and secrets.
	IsAuditCopy() (bool, error)
	// Check returns a *store.CorruptError for damage that no other method would encounter.
	Check() error
}

// Audit verifies a store by recomputing it from the bytes of its journals and registers. It
// checks:
//
//   - the hash chains, and every column that repeats part of the hashed bytes;
//   - the definitions of procedures, including that every version in force has one;
//   - every decision: the same command or sweep at the same instant, under the same register,
//     must give the same bytes;
//   - each case row against the fold of its entries, including its next wake-up;
//   - the holder and state in each summary;
//   - the private values and papers against their commitments;
//   - that nothing is dated in the future;
//   - the case numbers, that each district's log has no gaps, and that no row is an orphan.
//
// It does not compare the dates, findings and counts in summaries. It cannot detect a history
// that was rewritten entirely with fresh hashes; that would take signed checkpoints.
//
// The error means that the source could not be read. A discrepancy is reported in the verdict.
func Audit(s Source) (view.Audit, error) {
	a := newAudit(s, store.District{})
	err := a.run()
	return a.finish(err, a.fingerprint.Sum(nil))
}

// AuditCase audits one case of a district. Unlike [Audit], it does not check what involves
// other cases: positions in the log, the sequence of case numbers, and summaries. The
// fingerprint is the hash of the last entry, which covers all earlier ones.
func AuditCase(s Source, d store.District, row *store.Row) (view.Audit, error) {
	a := newAudit(s, d)
	err := inOrder(a.auditDefinitions, a.auditSecret, a.auditRegister, func() error { return a.auditCase(row) }, a.auditMissingValues)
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
	verdict          view.Audit
	machines         map[string]*procedure.Machine // by identity, with the latest wording
	versions         map[version]bool
	latest           time.Time               // latest instant of all districts
	childNumbers     map[string]store.Number // of child cases, by ID
	wantChildNumbers []childNumber           // derived from their parents
	buf              casefile.Decision
	fingerprint      hash.Hash                    // of everything read so far
	erased           map[casefile.Commitment]bool // values whose erasure an entry records
	missing          []missingValue
	head             [32]byte // of the journal audited last
}

func newAudit(s Source, d store.District) *audit {
	return &audit{
		Source:        s,
		districtScope: newDistrictScope(d),
		machines:      map[string]*procedure.Machine{},
		versions:      map[version]bool{},
		childNumbers:  map[string]store.Number{},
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
	return a.verdict, err
}

func (a *audit) run() error {
	if err := a.auditDefinitions(); err != nil {
		return err
	}
	districts, err := a.Districts()
	if err != nil {
		return a.attribute(err, "", 0)
	}
	for _, d := range districts {
		a.districtScope = newDistrictScope(d)
		if err := inOrder(a.auditSecret, a.auditRegister, a.auditCases, a.auditLog, a.auditLastInstant); err != nil {
			return err
		}
	}
	a.districtScope = districtScope{}
	if err := inOrder(a.auditChildNumbers, a.auditStore, a.auditClock, a.auditMissingValues); err != nil {
		return err
	}
	if a.verdict.Entries == 0 {
		return a.discrepancy("", 0, i18n.Text{VI: "không có hồ sơ nào nên chưa kiểm tra được gì", EN: "there are no cases, so nothing was audited"})
	}
	return nil
}

// auditStore runs the store's own check, which finds rows that belong nowhere.
func (a *audit) auditStore() error { return a.attribute(a.Check(), "", 0) }

// clockTolerance is how far the clocks of an auditor and of a store's writers may differ.
const clockTolerance = 5 * time.Minute

// auditClock checks that nothing is dated after the store's time.
func (a *audit) auditClock() error {
	now, virtual, err := a.Clock()
	switch {
	case err != nil:
		return err
	case virtual && now.Before(a.latest):
		return a.discrepancy("", 0, i18n.Textf("đồng hồ ảo chỉ %s, trước thời điểm cuối cùng đã ghi %s",
			"the virtual clock shows %s, which is before the latest recorded time, %s", now, a.latest))
	case !virtual && a.latest.Sub(now) > clockTolerance:
		return a.discrepancy("", 0, i18n.Textf(
			"có mục ghi lúc %s, sau giờ hiện tại (%s); nếu đồng hồ máy này đúng thì mục ấy do đồng hồ sai ghi ra, và phải khôi phục bản sao lưu trước đó",
			"an entry is dated %s, which is after now (%s); if this machine's clock is right, a wrong one made it, and an earlier backup must be restored",
			a.latest.Truncate(time.Second), now.Truncate(time.Second)))
	}
	return nil
}

// discrepancy returns a discrepancy in the current district.
func (a *audit) discrepancy(id string, seq int64, message i18n.Text) *view.Discrepancy {
	d := &view.Discrepancy{District: a.district.Name, Case: id, Seq: seq, Message: message, English: message.EN}
	if n, known := a.numbers[id]; known {
		d.Number = n.String()
	}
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
		District: cmp.Or(a.district.Name, corrupt.District), Case: id, Seq: cmp.Or(corrupt.Seq, seq),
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
				i18n.Textf("định nghĩa của %q phiên bản %s: %v", "definition of %q version %s: %v", d.Procedure, d.Version, reason))
		}
		m, err := a.Compile(all, i)
		switch {
		case err != nil:
			return fail(journal.Unreadable(err))
		case m.Name != d.Procedure:
			return fail(journal.Differs("procedure", d.Procedure, m.Name))
		case strconv.Itoa(m.Version) != d.Version:
			return fail(journal.Differs("version", d.Version, m.Version))
		case m.Identity != d.Identity:
			return fail(journal.Differs("identity", d.Identity, m.Identity))
		case m.Wording != d.Wording:
			return fail(journal.Differs("wording", d.Wording, m.Wording))
		}
		fmt.Fprintf(a.fingerprint, "definition %s %s\n", m.Identity, m.Wording)
		a.machines[m.Identity], a.versions[version{d.Procedure, d.Version}] = m, true
	}
	return nil
}

// missingDefinition is the message for a version or identity of a procedure that is not
// stored.
func missingDefinition(procedure, version string) i18n.Text {
	return i18n.Textf("thiếu định nghĩa %s của thủ tục %q", "definition %s of procedure %q is missing", version, procedure)
}

// childNumber is the number that a child case must have.
type childNumber struct {
	district, id string
	number       store.Number
}

// auditChildNumbers checks the numbers of child cases. It runs last, because a child may be in
// any district.
func (a *audit) auditChildNumbers() error {
	for _, p := range a.wantChildNumbers {
		if got, ok := a.childNumbers[p.id]; ok && got != p.number {
			a.district = store.District{Name: p.district}
			return a.discrepancy(p.id, 1, journal.Differs("number", got, p.number))
		}
	}
	return nil
}
