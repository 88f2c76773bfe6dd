package replay

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// districtScope is the part of an audit that starts afresh with each district.
type districtScope struct {
	district    store.District
	secret      []byte
	state       *register.State
	last        time.Time                // latest instant seen so far
	entryCounts map[string]int64         // by case ID ID
	summaries   map[string]store.Summary // by case ID
	numbers     map[string]store.Number  // of cases that are numbered in a series, by ID
	openings    map[string]int64         // seen in the log so far, by series
	orphan      error                    // a case row without a journal; reported unless the log explains it
}

func newDistrictScope(d store.District) districtScope {
	return districtScope{
		district:    d,
		entryCounts: map[string]int64{},
		summaries:   map[string]store.Summary{},
		numbers:     map[string]store.Number{},
		openings:    map[string]int64{},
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
	state, err := register.Fold(a.district.Name, records)
	var broken *journal.ChainError
	switch {
	case errors.As(err, &broken):
		return a.discrepancy("", broken.Seq, broken.Reason)
	case err != nil:
		return a.discrepancy("", int64(len(records)), journal.Unreadable(err))
	}
	for _, r := range records { // every version that was put in force must have its definition
		if r.Kind == string(organisation.ProcedureFact) && r.Body != "" && !a.versions[version{r.Key, r.Body}] {
			return a.discrepancy("", r.Position, missingDefinition(r.Key, r.Body))
		}
	}
	a.state = state
	return nil
}

// auditCases checks every case of the district.
func (a *audit) auditCases() error {
	for s, err := range a.Summaries(a.district.Name) {
		if err != nil {
			return a.attribute(err, "", 0)
		}
		a.summaries[s.Case.String()] = s
	}
	for row, err := range a.Cases(a.district.Name) {
		if err != nil {
			return a.attribute(err, "", 0)
		}
		if err := a.auditCase(&row); err != nil {
			return err
		}
	}
	return nil
}

// auditLog checks that the positions in the district's log are consecutive and that every
// entry belongs to a case. It also adds the district to the fingerprint.
//
// An entry beyond the end of the log was moved there, so it is reported instead of the gap it
// left.
func (a *audit) auditLog() error {
	fmt.Fprintf(a.fingerprint, "district %q\n", a.district.Name)
	a.fingerprint.Write(a.state.Head[:])
	want, lastSeq := int64(1), map[string]int64{}
	var first error
	for rec, err := range a.Log(a.district.Name) {
		id := rec.Case.String()
		if err != nil {
			return a.attribute(err, id, rec.Seq)
		}
		switch {
		case rec.Position > a.district.Log:
			return a.discrepancy(id, rec.Seq, journal.Differs("position", rec.Position, a.district.Log))
		case first != nil:
		case a.entryCounts[id] == 0:
			first = a.discrepancy(id, rec.Seq, i18n.Text{VI: "thiếu dòng của hồ sơ", EN: "its case row is missing"})
		case rec.Seq != lastSeq[id]+1:
			first = a.discrepancy(id, lastSeq[id]+1, i18n.Text{VI: "không đúng chỗ trong nhật ký của địa phương", EN: "it is at the wrong position in the district's log"})
		case rec.Position != want:
			first = a.discrepancy(id, rec.Seq, i18n.Textf("số mục bị mất ngay trước mục này trong nhật ký của địa phương: %d",
				"entries missing immediately before it in the district's log: %d", rec.Position-want))
		}
		if rec.Seq == 1 && first == nil {
			first = a.auditCount(id)
		}
		a.fingerprint.Write(rec.Hash[:])
		lastSeq[id] = rec.Seq
		want = rec.Position + 1
	}
	switch {
	case first != nil:
		return first
	case a.orphan != nil:
		return a.orphan
	case want-1 != a.district.Log:
		return a.discrepancy("", 0, i18n.Textf("số mục bị mất ở cuối nhật ký của địa phương: %d",
			"entries missing at the end of the district's log: %d", a.district.Log-want+1))
	}
	return nil
}

// auditCount checks that a case has the next number of its series. It is called for each
// opening, in log order.
func (a *audit) auditCount(id string) error {
	got, known := a.numbers[id]
	if !known {
		return nil
	}
	a.openings[got.Series]++
	if want := (store.Number{Series: got.Series, Count: a.openings[got.Series]}); got != want {
		return a.discrepancy(id, 1, journal.Differs("number", got, want))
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
