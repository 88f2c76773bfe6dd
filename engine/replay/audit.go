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
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Source is what an audit reads: the store's own rows, in its own order,
// without a way to write.
type Source interface {
	Districts() ([]store.District, error)
	Register(district string) iter.Seq2[store.RegisterRecord, error]
	// Cases yields the case rows of a district by id, Journal the entries of
	// the case of a row by seq, Log those of a district by position.
	Cases(district string) iter.Seq2[store.Row, error]
	Journal(row *store.Row) iter.Seq2[store.Record, error]
	Log(district string) iter.Seq2[store.Record, error]
	// Summaries yields what lists say of the cases of a district.
	Summaries(district string) iter.Seq2[store.Summary, error]
	// IsCurrent reports whether the row whose Journal was read last is as of what that gave, and
	// not later: the case may have gone on, or been opened, while it was audited.
	IsCurrent(row *store.Row) bool
	// NumberResolves reports whether the number of a row leads to its case.
	NumberResolves(row *store.Row) (bool, error)
	// Private returns what lies beside the journal of the case of a row, Secret
	// the district's.
	Private(row *store.Row) ([]store.PrivateValue, error)
	Secret(district string) ([]byte, error)
	// Definitions are the procedures in the order they were put; Compile compiles
	// the one at i.
	Definitions() ([]store.Definition, error)
	Compile(all []store.Definition, i int) (*procedure.Machine, error)
	// Clock is the store's clock, and whether it is virtual.
	Clock() (now time.Time, virtual bool, err error)
	// PaperDigest returns the SHA-256 of the file to which an entry commits, nil if it is not
	// there.
	PaperDigest(to casefile.Commitment) (digest []byte, err error)
	// IsAuditCopy reports whether this is a copy without personal values and secrets.
	IsAuditCopy() (bool, error)
	// Check returns a *store.CorruptError for what no other read meets.
	Check() error
}

// Verdict is what an audit found. It stops at the first fault.
type Verdict struct {
	OK bool `json:"ok"`
	// Cases and Entries are how many were found good.
	Cases   int64 `json:"cases"`
	Entries int64 `json:"entries"`
	// Erased is how many personal values are gone that an entry says were erased.
	Erased int64 `json:"erased"`
	// Withheld is how many were left out of a copy for an audit.
	Withheld int64 `json:"withheld"`
	// Papers is how many documents were found as they were handed in, MissingPapers of
	// how many no file is here.
	Papers        int64 `json:"documents"`
	MissingPapers int64 `json:"documents_elsewhere"`
	// FirstMissingPaper names the first of those, nil for none.
	FirstMissingPaper *Discrepancy `json:"first_elsewhere,omitempty"`
	// Fingerprint is the SHA-256, in hex, of all that was read but what lies beside
	// the journals: two who have the same one have audited the same.
	Fingerprint string `json:"fingerprint"`
	// FirstDiscrepancy is nil when all is well.
	FirstDiscrepancy *Discrepancy `json:"first_bad"`
}

// Discrepancy is the first thing that is not as it was written.
type Discrepancy struct {
	// District is empty for what belongs to none that is there: a definition, the
	// clock, a row of a district without one.
	District string `json:"district"`
	// Case is its id; empty for a record of the district's register or a place
	// of its log that belongs to no case.
	Case string `json:"case"`
	// Number is what people call the case, as its row has it; empty where no row is read.
	Number string `json:"number,omitempty"`
	// Seq is the entry of the case; for a case row that of its last entry; for a
	// register its position.
	Seq int64 `json:"seq"`
	// Message is what is wrong; Why is the same in English.
	Message i18n.Text `json:"says"`
	English string    `json:"why"`
}

// Error says it in one line.
func (b *Discrepancy) Error() string {
	what := "case " + b.Case
	switch {
	case b.Case == "" && b.District == "":
		return b.English
	case b.Case == "":
		what = "district " + b.District
	}
	return fmt.Sprintf("%s, entry %d: %s", what, b.Seq, b.English)
}

// Audit recomputes everything that the source holds of every case from the
// bytes of its journal: the chain of hashes, every column that repeats
// something of the bytes, the register that decisions were made under, the
// decisions themselves (the same command at the same instant, or a sweep, must
// give the same bytes, due instants and all), the case row as the fold of the
// entries, the next wake-up, what lists say of who holds a case and how it
// stands, commitments to what lies beside, the places in the district's log
// without a gap, the numbers of cases, the procedures that decided, and whether any
// row belongs nowhere. What the register has in force must be there.
//
// It cannot know a whole history rewritten with hashes of its own: that is for
// signed checkpoints. Dates, findings and counts that are kept for lists and reports are not
// compared. The error is the source's, which could not be read; what is wrong with the
// data stands in the verdict.
func Audit(s Source) (Verdict, error) {
	a := newAudit(s, store.District{})
	err := a.run()
	return a.finish(err, a.fingerprint.Sum(nil))
}

// AuditCase audits one case of a district as Audit does, but for what shows only beside
// others: its place in the log, its number among those of the day, and what lists say of
// it. The fingerprint is the hash of its last entry, which binds all before it.
func AuditCase(s Source, d store.District, row *store.Row) (Verdict, error) {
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

// audit is one audit under way.
type audit struct {
	Source
	districtScope
	verdict          Verdict
	machines         map[string]*procedure.Machine // by identity, in the wording put last
	versions         map[version]bool
	latest           time.Time               // latest instant of all districts
	childNumbers     map[string]store.Number // of the parts of cases, by id
	wantChildNumbers []childNumber
	buf              casefile.Decision
	fingerprint      hash.Hash                    // of all that was read
	erased           map[casefile.Commitment]bool // values that entries say were erased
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
func (a *audit) finish(err error, fingerprint []byte) (Verdict, error) {
	a.verdict.OK = err == nil
	a.verdict.Fingerprint = hex.EncodeToString(fingerprint)
	if d, ok := errors.AsType[*Discrepancy](err); ok {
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
		return a.discrepancy("", 0, i18n.Text{VI: "không có hồ sơ nào nên chưa kiểm tra được gì", EN: "there is no case in it, so nothing was audited"})
	}
	return nil
}

// auditStore runs the store's own check, which finds rows that belong nowhere.
func (a *audit) auditStore() error { return a.attribute(a.Check(), "", 0) }

// auditClock checks that a virtual clock has not gone back.
func (a *audit) auditClock() error {
	now, virtual, err := a.Clock()
	if err != nil || !virtual || !now.Before(a.latest) {
		return err
	}
	return a.discrepancy("", 0, i18n.Textf("đồng hồ ảo chỉ %s, trước thời điểm cuối cùng đã ghi %s", "the virtual clock stands at %s, before the latest instant %s", now, a.latest))
}

// discrepancy is the first fault found.
func (a *audit) discrepancy(id string, seq int64, says i18n.Text) *Discrepancy {
	bad := &Discrepancy{District: a.district.Name, Case: id, Seq: seq, Message: says, English: says.EN}
	if n, known := a.numbers[id]; known {
		bad.Number = n.String()
	}
	return bad
}

// attribute turns a row that a store cannot read into a fault of the case; the
// errors of a store that cannot be read at all stay errors.
func (a *audit) attribute(err error, id string, seq int64) error {
	corrupt, ok := errors.AsType[*store.CorruptError](err)
	if !ok {
		return err
	}
	if id == "" && corrupt.Case != [16]byte{} {
		id = corrupt.Case.String()
	}
	return &Discrepancy{
		District: cmp.Or(a.district.Name, corrupt.District), Case: id, Seq: cmp.Or(corrupt.Seq, seq),
		Message: corrupt.Why, English: corrupt.Why.EN,
	}
}

// version is a published version of a procedure.
type version struct{ name, number string }

// auditDefinitions compiles every definition again: it must give what the row
// says.
func (a *audit) auditDefinitions() error {
	all, err := a.Definitions()
	if err != nil {
		return a.attribute(err, "", 0)
	}
	for i := range all {
		d := &all[i]
		wrong := func(why i18n.Text) error {
			return a.discrepancy("", int64(i)+1, i18n.Textf("định nghĩa của %q phiên bản %s: %v", "definition of %q version %s: %v", d.Procedure, d.Version, why))
		}
		m, err := a.Compile(all, i)
		switch {
		case err != nil:
			return wrong(journal.Unreadable(err))
		case m.Name != d.Procedure:
			return wrong(journal.Differs("procedure", d.Procedure, m.Name))
		case strconv.Itoa(m.Version) != d.Version:
			return wrong(journal.Differs("version", d.Version, m.Version))
		case m.Identity != d.Identity:
			return wrong(journal.Differs("identity", d.Identity, m.Identity))
		case m.Wording != d.Wording:
			return wrong(journal.Differs("wording", d.Wording, m.Wording))
		}
		fmt.Fprintf(a.fingerprint, "definition %s %s\n", m.Identity, m.Wording)
		a.machines[m.Identity], a.versions[version{d.Procedure, d.Version}] = m, true
	}
	return nil
}

// missingDefinition says that a version, or an identity, of a procedure is not there.
func missingDefinition(procedure, version string) i18n.Text {
	return i18n.Textf("thiếu định nghĩa %s của thủ tục %q", "definition %s of procedure %q is missing", version, procedure)
}

// childNumber is the number that a part of a case must have.
type childNumber struct {
	district, id string
	number       store.Number
}

// auditChildNumbers checks the numbers of the parts of cases, in whatever district they are.
func (a *audit) auditChildNumbers() error {
	for _, p := range a.wantChildNumbers {
		if got, there := a.childNumbers[p.id]; there && got != p.number {
			a.district = store.District{Name: p.district}
			return a.discrepancy(p.id, 1, journal.Differs("number", got, p.number))
		}
	}
	return nil
}
