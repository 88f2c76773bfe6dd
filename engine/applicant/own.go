package applicant

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/casereader"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
)

// tree is a case of the caller's, with the descendants that deal with its applicant.
type tree struct {
	root        *presenter.Case
	descendants []casereader.Descendant
}

// own reads those of a page of distinct cases that are the caller's, each with its history and personal values. It is
// the only way in which this package reads a case, other than as a descendant of such a case, and so its one check of
// rights. The cases must come from districts that the caller's service serves.
func (c *Client) own(ctx context.Context, call *core.Call, page []store.Key) ([]*presenter.Case, error) {
	sound, err := withoutDamaged(ctx, call, page)
	if err != nil {
		return nil, err
	}
	cases, err := call.Read.CasesForAccounts(ctx, sound)
	if err != nil {
		return nil, err
	}

	// An account's id is a personal value, so those values are needed to decide.
	if err := call.Read.AddPrivateToEach(ctx, cases); err != nil {
		return nil, err
	}
	cases = slices.DeleteFunc(cases, func(read *presenter.Case) bool { return !c.who.Owns(read) })

	// Only its readers may see the personal values of a confidential case. They include every reason, and the lists of
	// its files, so without them no officer's words can reach a response.
	for _, read := range cases {
		if read.Machine.Confidential {
			read.Private = nil
		}
	}
	return cases, nil
}

// withoutDamaged returns the cases of a page that can be read. A damaged one cannot show whose it is, so an error about
// it could reach a stranger. One may also be missing, as after a restore.
func withoutDamaged(ctx context.Context, call *core.Call, page []store.Key) ([]store.Key, error) {
	if err := call.ProjectCases(ctx, page...); err != nil { // this loads the whole page at once
		return nil, err
	}

	var sound []store.Key
	for _, key := range page {
		_, err := call.LoadCase(ctx, key)
		if errors.Is(err, errs.ErrCorrupt) || errors.Is(err, errs.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		sound = append(sound, key)
	}
	return sound, nil
}

// open begins a query, and reads the caller's case that ref names, with its descendants.
func (c *Client) open(ctx context.Context, ref string) (context.Context, *core.Call, *tree, error) {
	if err := c.requirePerson(); err != nil {
		return ctx, nil, nil, err
	}
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return ctx, nil, nil, err
	}

	named, err := c.candidates(ctx, call, ref)
	if err != nil {
		return ctx, nil, nil, withoutDetails(err)
	}
	read, err := c.readTree(ctx, call, named)
	return ctx, call, read, withoutDetails(err)
}

// candidates returns the cases that ref names in the caller's districts, whoever owns them.
func (c *Client) candidates(ctx context.Context, call *core.Call, ref string) ([]store.Key, error) {
	logs := []string{c.who.Receipt.District}
	if !c.who.IsReceipt() {
		served, err := call.DistrictsOf(ctx, c.who.Service)
		if err != nil {
			return nil, err
		}

		logs = nil
		for _, district := range served {
			logs = append(append(logs, district.District), district.Continues...)
		}
	}

	named, err := call.Find.CasesByNumberOrKey(ctx, ref, logs)
	if errors.Is(err, errs.ErrCorrupt) { // as in withoutDamaged
		return nil, nil
	}
	return named, err
}

// readTree reads the one case among some candidates that is the caller's, with its descendants.
func (c *Client) readTree(ctx context.Context, call *core.Call, candidates []store.Key) (*tree, error) {
	cases, err := c.own(ctx, call, candidates)
	if err != nil {
		return nil, err
	}
	if len(cases) == 0 {
		// The case may be in a district that does not answer, and its applicant must not be told that it is gone.
		if err := call.UnlessMissing(); err != nil {
			return nil, err
		}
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
	return &tree{root: root, descendants: descendants}, nil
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
