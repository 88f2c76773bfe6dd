package command

import (
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// applicantMatcher loads the applicants of cases so that they can be compared. It is used when a caller says that a new
// case replaces a voided case, or that one case is a duplicate of another.
type applicantMatcher struct{ *apicall.Call }

func (x executor) applicants() applicantMatcher { return applicantMatcher(x) }

// awaitsVoid reports whether c may soon need a replacement case, because a request to void it awaits a unit head's
// confirmation. It returns false if c is to be voided as a duplicate, because a duplicate needs no replacement.
func awaitsVoid(c *casefile.Case) bool {
	isRequested := c.Pending != nil && journal.HasEffect(c.Pending.Event, journal.CancelsCase)
	return !c.Ended() && isRequested && c.Pending.DuplicateOf == ""
}

// applicant holds the values that identify a case's applicant, for comparison with another case. Each list has the
// value as first entered, followed by any corrections. Letter case, spacing and diacritics are normalised away.
type applicant struct {
	ids     []string // values of Opening.Applicant
	numbers []string // values of the form's first identity number field
	names   []string // each value twice: as it is, and then [record.Spaced]

	spellings []string // the names again, but keeping their diacritics
}

// add records a value from a case if it is the applicant's id, name or identity number, and otherwise ignores it.
// described is used only to find out which of the procedure's fields hold the name and the number.
func (a *applicant) add(described *presenter.Case, name, value string) {
	text := record.SearchText(value)
	if text == "" {
		return
	}

	switch name {
	case record.ApplicantName:
		a.ids = append(a.ids, text)
	case described.ApplicantField():
		a.names = append(a.names, text, record.SearchText(record.Spaced(value)))
		words := strings.Fields(strings.ToLower(norm.NFC.String(value)))
		a.spellings = append(a.spellings, strings.Join(words, " "))
	case described.ApplicantNumberField():
		a.numbers = append(a.numbers, text)
	}
}

func (a applicant) isUnknown() bool { return len(a.ids)+len(a.numbers)+len(a.names) == 0 }

// similarity says whether two cases seem to have the same applicant.
type similarity int

const (
	different  similarity = iota
	sameName              // the names match, and there are no ids or identity numbers to compare
	samePerson            // the ids or the identity numbers match
)

// compare tells whether a and b seem to be the same person. It uses only the most reliable value that both have: the
// id, or else the identity number, or else the name. If that value has been corrected, a match with any of its versions
// is enough.
func (a applicant) compare(b applicant) similarity {
	ifShared := func(ours, theirs []string, result similarity) similarity {
		if slices.ContainsFunc(ours, func(text string) bool { return slices.Contains(theirs, text) }) {
			return result
		}
		return different
	}

	switch {
	case len(a.ids) > 0 && len(b.ids) > 0:
		return ifShared(a.ids, b.ids, samePerson)
	case len(a.numbers) > 0 && len(b.numbers) > 0:
		return ifShared(a.numbers, b.numbers, samePerson)
	default:
		return ifShared(a.names, b.names, sameName)
	}
}

// compareWithCase tells whether a, the applicant of a new case, seems to be the same person as theirs, the applicant of
// an earlier case.
//
// It is like [applicant.compare], except when the earlier case replaced another and was then itself voided. A matching
// name is then enough, because the front desk may have confused two people of that name, and recorded the wrong id and
// identity number.
func (a applicant) compareWithCase(earlier *casefile.Case, theirs applicant) similarity {
	found := a.compare(theirs)
	if found == different && earlier.IsVoidedReplacement() {
		return a.compare(applicant{names: theirs.names})
	}
	return found
}

// isUnchangedFrom reports whether a new case has the same applicant as the voided case that it replaces. If so, the
// applicant can use the old printed receipt to read the new case. Because it grants access, this test is stricter than
// [applicant.compare]: any name or identity number that both cases have must also match.
func (a applicant) isUnchangedFrom(voided applicant) bool {
	agree := func(ours, theirs []string) bool {
		return len(ours) == 0 || len(theirs) == 0 || slices.Contains(theirs, ours[0])
	}

	switch a.compare(voided) {
	case samePerson:
		return agree(a.numbers, voided.numbers) && agree(a.names, voided.names)
	case sameName: // only the names are known, so diacritics matter: Lan and Lân are different people
		return agree(a.spellings, voided.spellings)
	default:
		return false
	}
}

// isAnonymous reports whether the case was filed with no applicant id and has no personal field values. It looks for
// their commitments, which stay in the journal. So a case whose personal values were erased is not anonymous.
func isAnonymous(file *casefile.Case) bool {
	isPersonal := func(fieldValue journal.FieldValue) bool { return !fieldValue.Commitment.IsZero() }
	return file.Applicant.IsZero() && !slices.ContainsFunc(file.Data, isPersonal)
}

// hasOtherApplicant reports whether two cases have different applicants. It is called when an officer asks to void one
// case as a duplicate of the other, and again when a unit head answers that request. If neither case names an
// applicant, the result is false.
//
// A correction counts only if it took effect before the duplicate was late, so that nobody can hide a late case by
// giving it another case's applicant, or the other way round.
func (m applicantMatcher) hasOtherApplicant(ctx context.Context, duplicate, original *presenter.Case) (bool, error) {
	late := duplicate.History.FirstMissedDue()
	later, err := m.applicantUntil(ctx, duplicate, late)
	if err != nil {
		return false, err
	}
	earlier, err := m.applicantUntil(ctx, original, late)
	if err != nil {
		return false, err
	}

	areBothUnknown := later.isUnknown() && earlier.isUnknown()
	return !areBothUnknown && later.compare(earlier) == different, nil
}

// applicantUntil loads the values that identified the applicant of c at its opening, and those that took effect by
// until. A zero until means the present.
func (m applicantMatcher) applicantUntil(ctx context.Context, c *presenter.Case, until time.Time) (applicant, error) {
	key := record.CaseKey(c.File.District, c.File.ID)
	private, err := store.PrivateOf(ctx, m.Store, key.District, key.Case)
	if err != nil {
		return applicant{}, errmap.Wrap(err)
	}

	private = slices.DeleteFunc(private, func(value store.PrivateValue) bool {
		applied := c.History.ValuesApplied(value.Seq)
		return value.Seq > 1 && (applied.IsZero() || (!until.IsZero() && applied.After(until)))
	})
	return m.applicantIn(ctx, txn.StoredCase{Case: c.File, Machine: c.Machine}, private)
}

// applicantOf loads the values that identify a case's applicant. It ignores values that were recorded after the journal
// entry numbered seq. Erased values are missing from the result.
func (m applicantMatcher) applicantOf(ctx context.Context, stored txn.StoredCase, seq int64) (applicant, error) {
	key := record.CaseKey(stored.District, stored.ID)
	private, err := store.PrivateOf(ctx, m.Store, key.District, key.Case)
	if err != nil {
		return applicant{}, errmap.Wrap(err)
	}

	isLater := func(value store.PrivateValue) bool { return value.Seq > seq }
	return m.applicantIn(ctx, stored, slices.DeleteFunc(private, isLater))
}

// applicantIn picks out the applicant's id, name and identity number from the personal values that are stored for a
// case.
func (m applicantMatcher) applicantIn(
	ctx context.Context, stored txn.StoredCase, private []store.PrivateValue,
) (applicant, error) {
	described := &presenter.Case{File: stored.Case, Machine: stored.Machine}
	if err := m.Read.AddProcedure(ctx, described); err != nil {
		return applicant{}, err
	}

	var who applicant
	for _, value := range private {
		who.add(described, value.Name, string(value.Value))
	}

	// The applicant's id is sometimes just a copy of the identity number or the name. If so, treat later corrections of
	// the number or name as corrections of the id too.
	for _, entered := range [...][]string{who.numbers, who.names} {
		isRepeatedByID := len(who.ids) > 0 && len(entered) > 0 && entered[0] == who.ids[0]
		if isRepeatedByID {
			who.ids = append(who.ids, entered[1:]...)
		}
	}
	return who, nil
}

// applicantOfOpening returns the values that identify the applicant in sub, a command that opens a new case. If the
// procedure cannot be loaded, it returns the zero applicant; the opening itself reports the error later.
func (m applicantMatcher) applicantOfOpening(ctx context.Context, sub *submission) applicant {
	if sub.opening.Applicant == "" && len(sub.input) == 0 {
		return applicant{}
	}

	// The case does not exist yet. Loading it only tells which version of the procedure it will get.
	tx, err := m.Node.Cases.Load(ctx, sub.target())
	if err != nil {
		return applicant{}
	}
	described := &presenter.Case{File: sub.newCase, Machine: tx.Loaded.Machine}
	tx.Close()

	if err := m.Read.AddProcedure(ctx, described); err != nil {
		return applicant{}
	}
	return sub.applicant(described)
}

// applicant extracts the applicant's id, name and identity number from s, which must be a command that opens a case.
// described is used only to find out which of the procedure's fields hold the name and the number.
func (s *submission) applicant(described *presenter.Case) applicant {
	var who applicant
	who.add(described, record.ApplicantName, s.opening.Applicant)
	for name, value := range s.input {
		who.add(described, name, value.Text())
	}
	return who
}
