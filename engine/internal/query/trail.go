package query

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// addTrail adds the earlier cases of the matter, and the successor of a transferred case. The case must stay readable
// while another district is down.
func (c reader) addTrail(ctx context.Context, doc *view.CaseDetail, file *casefile.Case) {
	for _, earlier := range file.Predecessor.Trail {
		linked := c.linkTo(ctx, earlier.District)
		linked.Number = earlier.Number
		doc.Trail = append(doc.Trail, view.EarlierCase{
			LinkedCase: linked,
			Outcome:    string(earlier.Outcome),
			Ended:      earlier.Ended,
		})
	}
	if !file.IsTransferred() {
		return
	}

	to := file.TransferredTo
	doc.TransferredTo = new(c.linkTo(ctx, to.District))
	if c.Answers(ctx, to.District) {
		numbers, _ := c.Numbers(ctx, []store.Key{record.CaseKey(to.District, to.Case)})
		doc.TransferredTo.Number = numbers[to.Case]
	}
}

// linkTo describes a case of a district, without its number.
func (c reader) linkTo(ctx context.Context, district string) view.LinkedCase {
	return view.LinkedCase{District: district, DistrictTitle: c.TitleOf(ctx, district).In(c.Lang)}
}

// districtsWithCopies returns the titles of the districts that still hold what an entry has erased, because the case
// was transferred from or to them. Each district answers for its own copy, so an erasure does not reach them.
func (c reader) districtsWithCopies(ctx context.Context, file *casefile.Case, erasure *casefile.Entry) []string {
	transferredTo := func(f *casefile.Case) casefile.CaseRef { return f.TransferredTo }
	transferredFrom := func(f *casefile.Case) casefile.CaseRef {
		if !f.CameByTransfer() {
			return casefile.CaseRef{}
		}
		return f.Predecessor.Previous().CaseRef
	}

	var titles []string
	for _, next := range []func(*casefile.Case) casefile.CaseRef{transferredFrom, transferredTo} {
		for ref := next(file); ref.Case != ""; {
			other, hasCopy := c.readCopy(ctx, record.CaseKey(ref.District, ref.Case), erasure)
			if hasCopy {
				titles = append(titles, c.linkTo(ctx, ref.District).DistrictTitle)
			}
			if other == nil {
				break
			}
			ref = next(other)
		}
	}
	slices.Sort(titles)
	return slices.Compact(titles)
}

// readCopy returns a case, and whether it has a value that another case has erased. A case that cannot be read is nil,
// and is presumed to have one.
func (c reader) readCopy(ctx context.Context, key store.Key, erasure *casefile.Entry) (*casefile.Case, bool) {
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

	return loaded.Case, slices.ContainsFunc(erasure.Documents, func(erased casefile.Document) bool {
		// A value that was corrected on the way has only its name in common. Reasons are not transferred.
		hasName := slices.ContainsFunc(private, func(p store.PrivateValue) bool { return p.Name == erased.Name })
		return record.Find(private, erased.Commitment) != nil || (hasName && erased.Name != procedure.NeedReason)
	})
}
