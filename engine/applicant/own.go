package applicant

import (
	"context"
	"errors"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/casereader"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// tree is a case of the caller's, with the descendants that deal with its applicant.
type tree struct {
	call        *core.Call // the query that has read them
	root        *presenter.Case
	descendants []casereader.Descendant
}

// own reads those of a page of distinct cases that are the caller's, each with its history. The call reads with the
// operator's rights, so it is this check that keeps a stranger's case from the caller. For an account, the cases must
// come from districts that its service serves.
func (c *Client) own(ctx context.Context, call *core.Call, page []store.Key) ([]*presenter.Case, error) {
	candidates, err := loadSound(ctx, call, page)
	if err != nil {
		return nil, err
	}

	var owned []store.Key
	for _, candidate := range candidates {
		isOwn, err := call.IsApplicantsCase(ctx, candidate)
		if err != nil {
			return nil, err
		}
		if isOwn {
			owned = append(owned, record.CaseKey(candidate.District, candidate.ID))
		}
	}

	cases, err := call.Read.CasesForAccounts(ctx, owned)
	if err != nil {
		return nil, err
	}

	// Only its readers may see the personal values of a confidential case, which include the officers' reasons and the
	// lists of its files. So those values are added only to the other cases.
	isConfidential := func(read *presenter.Case) bool { return read.Machine.Confidential }
	return cases, call.Read.AddPrivateToEach(ctx, slices.DeleteFunc(slices.Clone(cases), isConfidential))
}

// loadSound loads the cases of a page, and leaves out the damaged and the missing ones. A damaged one cannot show whose
// it is, so an error about it could reach a stranger. One may be missing after a restore.
func loadSound(ctx context.Context, call *core.Call, page []store.Key) ([]txn.StoredCase, error) {
	if err := call.ProjectCases(ctx, page...); err != nil { // this loads the whole page at once
		return nil, err
	}

	var (
		sound     []txn.StoredCase
		described []*presenter.Case
	)
	for _, key := range page {
		stored, err := call.LoadCase(ctx, key)
		if errors.Is(err, errs.ErrCorrupt) || errors.Is(err, errs.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		sound = append(sound, stored)
		described = append(described, &presenter.Case{File: stored.Case, Machine: stored.Machine})
	}

	// own compares each case's account id, which is a personal value. LoadPrivate fetches the values into the query's
	// cache, with one read for each district instead of one for each case.
	return sound, call.Read.LoadPrivate(ctx, described)
}

// open begins a query, and reads the caller's case that ref names, with its descendants.
func (c *Client) open(ctx context.Context, ref string) (context.Context, *tree, error) {
	if err := c.requirePerson(); err != nil {
		return ctx, nil, err
	}
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return ctx, nil, err
	}

	read, err := c.find(ctx, call, ref)
	return ctx, read, withoutDetails(err)
}

// find reads the caller's case that ref names, with its descendants.
func (c *Client) find(ctx context.Context, call *core.Call, ref string) (*tree, error) {
	if c.who.IsReceipt() {
		return c.findOnReceipt(ctx, call, ref)
	}

	logs, err := c.logs(ctx, call)
	if err != nil {
		return nil, err
	}
	// This is taken before any case is read. Later it could name an office that a stranger's case has asked.
	unreachable := call.UnlessMissing()

	named, err := call.Find.CasesByNumberOrKey(ctx, ref, logs)
	if errors.Is(err, errs.ErrCorrupt) { // as in loadSound, the damaged case may be a stranger's
		return nil, errNoCase()
	}
	if err != nil {
		return nil, err
	}

	// The case may be in a district that does not answer, and its applicant must not be told that it is gone.
	read, err := c.readTree(ctx, call, named)
	if errors.Is(err, errs.ErrNotFound) && unreachable != nil {
		return nil, unreachable
	}
	return read, err
}

// findOnReceipt is find for a receipt, which has only one case to compare ref with. A search of its district could miss
// it: a confidential child has a receipt of its own, but its number has the code of its parent's office.
func (c *Client) findOnReceipt(ctx context.Context, call *core.Call, ref string) (*tree, error) {
	read, err := c.readTree(ctx, call, []store.Key{c.who.Receipt})
	if err != nil {
		return nil, err
	}

	ref = norm.NFC.String(strings.TrimSpace(ref))
	isItsKey := ref != "" && ref == read.root.File.Key
	if !isItsKey && !strings.EqualFold(ref, read.root.Number) {
		return nil, errNoCase()
	}
	return read, nil
}

// logs returns the districts whose logs may have cases of the caller's account, as far as they answer.
func (c *Client) logs(ctx context.Context, call *core.Call) ([]string, error) {
	served, err := call.DistrictsOf(ctx, c.who.Service)
	if err != nil {
		return nil, err
	}

	var logs []string
	for _, district := range served {
		logs = append(logs, district.District)
		logs = append(logs, district.Continues...)
	}
	return logs, nil
}

// readTree reads the one case among some candidates that is the caller's, with its descendants.
func (c *Client) readTree(ctx context.Context, call *core.Call, candidates []store.Key) (*tree, error) {
	cases, err := c.own(ctx, call, candidates)
	if err != nil {
		return nil, err
	}
	if len(cases) == 0 {
		return nil, errNoCase()
	}
	if len(cases) > 1 { // a key is unique only within a lineage
		return nil, errs.New(errs.ErrInvalid, "you have cases with that key in several districts").
			WithHint("use the case's number")
	}

	root := cases[0]
	if err := addParts(ctx, call, cases); err != nil {
		return nil, err
	}
	descendants, err := call.Read.Descendants(ctx, root)
	if err != nil {
		return nil, err
	}
	return &tree{call: call, root: root, descendants: descendants}, nil
}

// addParts adds to a page of the caller's cases what their summaries need of descendants: which of them wait for the
// applicant, and whether one has a file of the result. Those that wait get their personal values, which hold the
// reasons of their requests, unless the case is confidential.
func addParts(ctx context.Context, call *core.Call, page []*presenter.Case) error {
	var quotable []*presenter.Case
	for _, root := range page {
		if err := call.Read.AddParts(ctx, root); err != nil {
			return err
		}
		if root.Machine.Confidential {
			continue
		}

		for _, part := range root.Parts {
			quotable = append(quotable, part.Case)
		}
	}
	if err := call.Read.AddPrivateToEach(ctx, quotable); err != nil {
		return err
	}
	return call.Read.AddResultFiles(ctx, page...)
}
