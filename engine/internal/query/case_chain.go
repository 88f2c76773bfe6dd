package query

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// addChain adds the earlier cases of the matter, and the successor of a transferred case. The case must stay readable
// while another district is down.
func (c reader) addChain(ctx context.Context, doc *view.CaseDetail, file *casefile.Case) {
	for _, earlier := range file.Predecessor.EarlierCases {
		linked := c.linkTo(ctx, earlier.District)
		linked.Number = earlier.Number
		doc.EarlierCases = append(doc.EarlierCases, view.EarlierCase{
			LinkedCase: linked,
			Outcome:    string(earlier.Outcome),
			Ended:      earlier.Ended,
		})
	}
	if file.IsTransferred() {
		doc.TransferredTo = new(c.linkToSuccessor(ctx, file))
	}
}

// linkToSuccessor describes the case that continues a transferred one.
func (c reader) linkToSuccessor(ctx context.Context, file *casefile.Case) view.LinkedCase {
	to := file.TransferredTo
	linked := c.linkTo(ctx, to.District)
	if c.Answers(ctx, to.District) {
		// After an error, the number is shown as not known.
		numbers, _ := c.Numbers(ctx, []store.Key{record.CaseKey(to.District, to.Case)})
		linked.Number = numbers[to.Case]
	}
	return linked
}

// readChain returns the earlier cases of the matter, for its timeline and its first promise.
func (c reader) readChain(ctx context.Context, file *casefile.Case) (chain []presenter.ChainCase) {
	for _, earlier := range file.Predecessor.EarlierCases {
		chain = append(chain, c.readEarlier(ctx, earlier))
	}
	return chain
}

// readEarlier completes the snapshot of an earlier case from the case itself. If that case cannot be read, Received is
// the start of its last step, which is the earliest time that the snapshot proves.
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

// linkTo describes a case of a district, without its number.
func (c reader) linkTo(ctx context.Context, district string) view.LinkedCase {
	return view.LinkedCase{District: district, DistrictTitle: c.TitleOf(ctx, district).In(c.Lang)}
}

// districtsWithCopies returns the titles of the districts in which another case of the application still holds what an
// entry has erased. Each district answers for its own copy, so an erasure does not reach them.
func (c reader) districtsWithCopies(ctx context.Context, file *casefile.Case, erasure *journal.Entry) []string {
	own := record.CaseKey(file.District, file.ID)
	pending := transferPartners(file)

	// The application leads across replacements, but ends before a case that cannot be read. So transfers are followed
	// too, and after an error they are all that is known.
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
	slices.Sort(titles)
	return slices.Compact(titles)
}

// transferPartners returns the cases from which and to which a case was transferred.
func transferPartners(file *casefile.Case) (partners []journal.CaseRef) {
	if file.CameByTransfer() {
		partners = append(partners, file.Predecessor.Previous().CaseRef)
	}
	if file.IsTransferred() {
		partners = append(partners, file.TransferredTo)
	}
	return partners
}

// readCopy returns a case, and whether it has a value that another case has erased. A case that cannot be read is nil,
// and is presumed to have one.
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
		// A value that was corrected on the way has only its name in common. Reasons are not transferred.
		hasName := slices.ContainsFunc(private, func(p store.PrivateValue) bool { return p.Name == erased.Name })
		return record.Find(private, erased.Commitment) != nil || (hasName && erased.Name != procedure.NeedReason)
	})
}
