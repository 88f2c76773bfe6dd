package external

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Load stores lists of an official system, so that its dossiers appear among the client's own
// cases. If system is empty, it is the office that issued the codes in a list. Lists may arrive
// late or repeatedly: a list replaces the stored one with the same system, day and file name. The
// register records who loaded each list, and its digest; [Client.List] still finds a replaced one.
// It returns what each list did, with the warnings of [Client.CheckLists], and the counts of all watched
// dossiers of the district.
//
// Only the operator may store a list of a future date, which makes dossiers look late until then.
func (c Client) Load(ctx context.Context, system string, lists []externallist.List) (doc view.ExternalLists, err error) {
	ctx, q, err := c.begin(ctx, core.Change)
	if err != nil {
		return doc, err
	}
	return q.load(ctx, system, lists, true)
}

// CheckLists is [Client.Watch] without storing anything, so the counts are those of the stored lists.
// It warns of a list that seems to be another ward's, is incomplete or repeats an earlier day. lists may be empty.
func (c Client) CheckLists(ctx context.Context, system string, lists []externallist.List) (doc view.ExternalLists, err error) {
	ctx, q, err := c.begin(ctx, core.UnheldChange)
	if err != nil {
		return doc, err
	}
	return q.load(ctx, system, lists, false)
}

func (c *call) load(ctx context.Context, system string, lists []externallist.List, stores bool) (doc view.ExternalLists, err error) {
	name, err := c.DistrictFor(ctx, engine.OpCaseExternal)
	if err != nil {
		return doc, err
	}
	d, err := c.District(ctx, name)
	if err != nil {
		return doc, err
	}
	now, err := c.Now(ctx)
	if err != nil {
		return doc, err
	}
	for _, l := range lists {
		if !c.IsOperator && l.Day > d.Calendar().DateOf(now) {
			return doc, errs.New(errs.ErrInvalid, "ngày «"+l.Day.String()+"» của danh sách chưa đến", "the list's date «"+l.Day.String()+"» is in the future")
		}
	}
	incoming, err := mergeLists(norm.NFC.String(system), lists)
	if err != nil {
		return doc, err
	}
	checked, err := c.checkLists(ctx, d, incoming)
	if err != nil {
		return doc, err
	}
	if stores {
		by, err := c.AuthorIn(ctx, name)
		if err == nil {
			err = c.storeLists(ctx, name, by, incoming)
		}
		if err != nil {
			return doc, err
		}
	}
	all, err := c.ExternalCasesAt(ctx, name, time.Time{})
	return view.ExternalLists{
		District: name, Title: d.Title(), Systems: describe.CountSystems(all, ""), Lists: checked, Unmatched: describe.UnmatchedNames(all),
	}, err
}

// mergeLists names the system of each list, joins the files of one name and day, and sorts them by their keys.
func mergeLists(system string, lists []externallist.List) ([]tenant.List, error) {
	merged := map[register.List]tenant.List{}
	for _, l := range lists {
		if slices.ContainsFunc(l.Cases, func(d externallist.Case) bool { return d.Code == "" }) {
			return nil, errs.New(errs.ErrInvalid, "danh sách có hồ sơ không có mã", "a list has a dossier without a code")
		}
		n := tenant.List{cmp.Or(system, l.Source()), l}
		n.Cases = slices.Concat(merged[n.ID()].Cases, l.Cases)
		n.Doubts = slices.Concat(merged[n.ID()].Doubts, l.Doubts)
		merged[n.ID()] = n
	}
	return slices.SortedFunc(maps.Values(merged), func(a, b tenant.List) int { return strings.Compare(a.ID().Key(), b.ID().Key()) }), nil
}

// storeLists stores what mergeLists returns, and records the lists that are new or changed. A list that
// is replaced stays, without its applicants.
func (c *call) storeLists(ctx context.Context, district, by string, lists []tenant.List) error {
	var replaced []string
	err := c.AppendEvidence(ctx, district, by, func(s *register.State) (records []register.Record, err error) {
		current, erased := s.Lists()
		var items []store.Item
		replaced = nil
		for _, n := range lists {
			stored, err := n.Encode(erased)
			if err != nil {
				return nil, errs.Invalid(err)
			}
			id := n.ID()
			id.Cases, id.Digest = len(n.Cases), stored.Digest()
			items = append(items, kv.List.Item(id.Digest, stored.Pack()))
			if old := current[id.Key()]; old != id.Digest {
				records, replaced = append(records, register.Evidence(register.ListKind, id.Key(), id)), append(replaced, old)
			}
		}
		return records, kv.Write(ctx, c.Store, district, items...)
	})
	if err != nil || !slices.ContainsFunc(replaced, func(digest string) bool { return digest != "" }) {
		return err
	}
	return c.PruneApplicants(ctx, district)
}
