package query

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// addChain fills in the links from a case to the other cases of the same application. An application gets a new case
// whenever it is transferred or filed again. The links lead to the earlier cases and, if this case was transferred, to
// the next one.
//
// It returns no error, because an outage in another district must not make this case unreadable.
func (c reader) addChain(ctx context.Context, doc *view.CaseDetail, described *presenter.Case) {
	file := described.File
	for _, earlier := range file.Predecessor.EarlierCases {
		linked := c.linkTo(ctx, earlier.District)
		linked.Number = earlier.Number
		doc.EarlierCases = append(doc.EarlierCases, view.EarlierCase{
			LinkedCase: linked,
			Outcome:    view.Outcome(earlier.Outcome),
			Ended:      earlier.Ended,
		})
	}
	if !file.IsTransferred() {
		return
	}

	doc.TransferredTo = new(c.linkToSuccessor(ctx, file))
	_ = c.addSuccessor(ctx, described) // without the successor, the date is merely left out
	if successor := described.Successor; successor != nil && !successor.Due().Told.IsZero() {
		doc.TransferredTo.Due = described.DueInWords(successor.Due().Told)
	}
}

// earlierPayment returns a warning if the described case has no payment of its own, but replaces a voided case that has
// one, so that the applicant is not asked to pay twice. It looks through any replacements that were voided in between.
// The result is "" otherwise, and also if the voided case is hidden from the caller or cannot be read.
func (c reader) earlierPayment(ctx context.Context, described *presenter.Case) string {
	file := described.File
	if file.Ended() || file.HasOwnPayment() {
		return ""
	}

	for file.Predecessor.Outcome == procedure.Cancelled {
		key := record.CaseKey(cmp.Or(file.Predecessor.District, file.District), file.Follows)
		if !c.Answers(ctx, key.District) {
			return ""
		}
		earlier, err := c.Read.Case(ctx, key)
		if err != nil || !earlier.File.Voided || earlier.File.IsDuplicate() {
			return ""
		}
		isHidden, err := c.Rights.IsHidden(ctx, earlier.Machine, earlier.File)
		if err != nil || isHidden {
			return ""
		}

		if warning := earlier.PaymentWarning(); warning != "" {
			return warning
		}
		file = earlier.File
	}
	return ""
}

// withEarlierPayment returns caveat, followed by the warning of [reader.earlierPayment] if there is one.
func (c reader) withEarlierPayment(ctx context.Context, caveat string, described *presenter.Case) string {
	warning := c.earlierPayment(ctx, described)
	if caveat == "" || warning == "" {
		return caveat + warning
	}
	return caveat + ". " + warning
}

// linkToSuccessor returns a link to the new case that was opened when a case was transferred to another district. The
// link's Number is "" if the new case does not exist yet or cannot be read.
func (c reader) linkToSuccessor(ctx context.Context, file *casefile.Case) view.LinkedCase {
	to := file.TransferredTo
	linked := c.linkTo(ctx, to.District)
	if c.Answers(ctx, to.District) {
		// Ignore errors, so that the number is merely shown as unknown.
		numbers, _ := c.Numbers(ctx, []store.Key{record.CaseKey(to.District, to.Case)})
		linked.Number = numbers[to.Case]
	}
	return linked
}

// readChain loads the earlier cases of an application that was transferred or filed again. They are needed to show the
// current case's timeline and its original due date.
//
// Use the result only for display. A case's stored statistics must not depend on the journals of these earlier cases.
func (c reader) readChain(ctx context.Context, file *casefile.Case) (chain []presenter.ChainCase) {
	for _, earlier := range file.Predecessor.EarlierCases {
		chain = append(chain, c.readEarlier(ctx, earlier))
	}
	return chain
}

// readEarlier loads display details of an earlier case of the same application, such as when it was received. earlier
// is a short record of the earlier case, taken from the current case's journal.
//
// If the earlier case cannot be read, its time of receipt is unknown. Received is then approximated by the start of its
// last step, which the short record gives.
func (c reader) readEarlier(ctx context.Context, earlier journal.EarlierCase) presenter.ChainCase {
	read := presenter.ChainCase{
		EarlierCase:   earlier,
		DistrictTitle: c.linkTo(ctx, earlier.District).DistrictTitle,
		Received:      calendar.Earliest(earlier.Since, earlier.Ended),
	}
	if !c.Answers(ctx, earlier.District) {
		return read
	}

	loaded, err := c.LoadCase(ctx, record.CaseKey(earlier.District, earlier.Case))
	if err != nil {
		return read
	}
	read.Received = loaded.CountsFrom()
	for i := range loaded.Timers {
		read.FirstDues = append(read.FirstDues, loaded.Timers[i].FirstDue)
	}
	return read
}

// linkTo returns a link to a case in the given district. Only the district's id and name are set, and not the case
// number.
func (c reader) linkTo(ctx context.Context, district string) view.LinkedCase {
	return view.LinkedCase{District: district, DistrictTitle: c.TitleOf(ctx, district).In(c.Lang)}
}

// remainsOf lists what erasure, an entry of the described case, has left, so that the user can be told who can erase
// it. The erasure is committed, so a failure to read the case only makes the list shorter.
func (c reader) remainsOf(ctx context.Context, described *presenter.Case, erasure *journal.Entry) presenter.Remains {
	file := described.File
	remains := presenter.Remains{Copies: c.districtsWithCopies(ctx, file, erasure)}

	isOfTexts := record.ErasesEntryTexts(erasure)
	isReason := func(erased journal.Document) bool { return erased.Name == procedure.NeedReason }
	isOfAllReasons := slices.ContainsFunc(erasure.Documents, isReason)
	for i := range file.Children {
		switch child := &file.Children[i]; {
		case child.IsDeclined(): // it was never opened
		case child.District != file.District:
			remains.Offices = append(remains.Offices, c.linkTo(ctx, child.District).DistrictTitle)
		case isOfTexts, isOfAllReasons && c.childKeepsReasons(ctx, child, erasure.At):
			remains.Offices = append(remains.Offices, described.UnitTitle(child.Unit))
		}
	}
	slices.Sort(remains.Offices)
	remains.Offices = slices.Compact(remains.Offices)

	if isOfTexts {
		key := record.CaseKey(file.District, file.ID)
		caseJournal, journalErr := c.Node.Cases.ReadJournal(ctx, key)
		private, privateErr := store.PrivateOf(ctx, c.Store, key.District, key.Case)
		keepsReasons, _ := c.Node.Cases.KeepsReasons(ctx, file, erasure.At)
		if keepsReasons && journalErr == nil && privateErr == nil {
			remains.Reasons = described.ProtectedReasons(caseJournal.Entries, private)
		}
	}
	return remains
}

// childKeepsReasons reports whether child was open or could be reopened at the given time, or cannot be read.
func (c reader) childKeepsReasons(ctx context.Context, child *casefile.Child, at time.Time) bool {
	loaded, err := c.Node.Cases.ReadCase(ctx, record.CaseKey(child.District, child.ID))
	if err != nil {
		return true
	}
	keeps, err := c.Node.Cases.KeepsReasons(ctx, loaded.Case, at)
	return keeps || err != nil
}

// districtsWithCopies returns the names of the districts that may still hold personal data after it was erased from a
// case. The erasure parameter is the journal entry that erased the data.
//
// A transfer copies an application's data to a new case in another district. Each district is responsible for its own
// copy, so the user must be told where else to ask for erasure.
func (c reader) districtsWithCopies(ctx context.Context, file *casefile.Case, erasure *journal.Entry) []string {
	own := record.CaseKey(file.District, file.ID)
	pending := transferPartners(file)

	// Also start from the cases that ApplicationAt lists, which include replacements of voided cases. That list may be
	// incomplete or fail to load, so the loop below still follows each case's transfers.
	application, _ := c.ApplicationAt(ctx, own)
	for _, other := range application.Cases {
		pending = append(pending, journal.CaseRef{District: other.District, Case: other.ID})
	}

	var titles []string
	seen := map[store.Key]bool{own: true}
	for ; len(pending) > 0; pending = pending[1:] {
		key := record.CaseKey(pending[0].District, pending[0].Case)
		if seen[key] {
			continue
		}
		seen[key] = true

		other, hasCopy := c.readCopy(ctx, key, erasure)
		if hasCopy {
			titles = append(titles, c.linkTo(ctx, key.District).DistrictTitle)
		}
		if other != nil {
			pending = append(pending, transferPartners(other)...)
		}
	}
	slices.SortFunc(titles, alphabet.Order(c.Lang))
	return slices.Compact(titles)
}

// transferPartners returns the cases that are linked to a case by transfer: the case that it came from, and the case
// that continues it. Either may be absent.
func transferPartners(file *casefile.Case) (partners []journal.CaseRef) {
	if file.CameByTransfer() {
		partners = append(partners, file.Predecessor.Previous().CaseRef)
	}
	if file.IsTransferred() {
		partners = append(partners, file.TransferredTo)
	}
	return partners
}

// readCopy checks whether personal data that was erased from one case still exists in another case of the same
// application. Such copies arise when an application is transferred. key identifies that other case, and erasure is the
// journal entry that erased the data.
//
// It returns the other case, and whether that case holds a copy. If the case cannot be read, readCopy returns nil and
// true, because a copy cannot be ruled out.
func (c reader) readCopy(ctx context.Context, key store.Key, erasure *journal.Entry) (*casefile.Case, bool) {
	if !c.Answers(ctx, key.District) {
		return nil, true
	}
	loaded, err := c.Node.Cases.ReadCase(ctx, key)
	if err != nil {
		return nil, true
	}
	private, err := store.PrivateOf(ctx, c.Store, key.District, key.Case)
	if err != nil {
		return nil, true
	}

	return loaded.Case, slices.ContainsFunc(erasure.Documents, func(erased journal.Document) bool {
		// Match by name as well as by hash (Commitment), because the copy may have been corrected since the transfer.
		// Do not match officers' written reasons (NeedReason) by name, because a transfer does not copy them.
		hasName := slices.ContainsFunc(private, func(p store.PrivateValue) bool { return p.Name == erased.Name })
		return record.Find(private, erased.Commitment) != nil || (hasName && erased.Name != procedure.NeedReason)
	})
}
