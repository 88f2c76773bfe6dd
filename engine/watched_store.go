package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// mergeLists names the system of each list, joins the files of one name and day, and sorts them by their keys.
func mergeLists(system string, lists []watch.List) ([]tenant.List, error) {
	merged := map[register.List]tenant.List{}
	for _, l := range lists {
		if slices.ContainsFunc(l.Dossiers, func(d watch.Dossier) bool { return d.Code == "" }) {
			return nil, errs.New(ErrInvalid, "danh sách có hồ sơ không có mã", "a list has a dossier without a code")
		}
		n := tenant.List{cmp.Or(system, l.Source()), l}
		n.Dossiers = slices.Concat(merged[n.ID()].Dossiers, l.Dossiers)
		n.Doubts = slices.Concat(merged[n.ID()].Doubts, l.Doubts)
		merged[n.ID()] = n
	}
	return slices.SortedFunc(maps.Values(merged), func(a, b tenant.List) int { return strings.Compare(a.ID().Key(), b.ID().Key()) }), nil
}

// storeLists stores what mergeLists returns, and records the lists that are new or changed. A list that
// is replaced stays, without its applicants.
func (e *Engine) storeLists(ctx context.Context, district, by string, lists []tenant.List) error {
	var replaced []string
	err := e.registry.AppendEvidence(ctx, district, by, func(s *register.State) (records []register.Record, err error) {
		current, erased := s.Lists()
		var notes []store.Note
		replaced = nil
		for _, n := range lists {
			stored, err := n.Encode(erased)
			if err != nil {
				return nil, errs.Invalid(err)
			}
			id := n.ID()
			id.Dossiers, id.Digest = len(n.Dossiers), stored.Digest()
			notes = append(notes, kv.List.Item(id.Digest, stored.Pack()))
			if old := current[id.Key()]; old != id.Digest {
				records, replaced = append(records, register.Evidence(register.ListKind, id.Key(), id)), append(replaced, old)
			}
		}
		return records, kv.Write(ctx, e.store, district, notes...)
	})
	if err != nil || !slices.ContainsFunc(replaced, func(digest string) bool { return digest != "" }) {
		return err
	}
	return e.registry.PruneApplicants(ctx, district)
}

// List returns a list of an official system as it was loaded, also if it has been replaced since. It has
// no applicants. digest is that in the district's register, or its first 12 or more digits. The error is
// ErrNotFound if there is no such list, and ErrCorrupt if it no longer has that digest.
func (c *Client) List(ctx context.Context, digest string) (doc view.StoredList, err error) {
	ctx, q, err := c.begin(ctx)
	if err != nil {
		return doc, err
	}
	ward, err := q.DistrictFor(ctx, OpAudit)
	if err != nil {
		return doc, err
	}
	logs, err := q.registry.Logs(ctx, ward)
	for _, log := range logs {
		notes, err := kv.List.Items(ctx, q.store, log)
		if err != nil {
			return doc, tenant.Wrap(err)
		}
		i := slices.IndexFunc(notes, func(n store.Note) bool { return strings.HasPrefix(n.Name, digest) })
		if i < 0 || len(digest) < view.ShortDigest {
			continue
		}
		stored, err := register.UnpackList(notes[i].Value)
		var n tenant.List
		if err == nil && stored.Digest() != notes[i].Name {
			err = errors.New("the list does not have its digest")
		}
		if err = cmp.Or(err, json.Unmarshal(stored.Public, &n)); err != nil {
			return doc, tenant.Wrap(notes[i].Unreadable(err))
		}
		n.Dossiers = append([]watch.Dossier{}, n.Dossiers...) // never nil
		return view.StoredList{District: log, System: n.System, Digest: notes[i].Name, List: n.List}, nil
	}
	return doc, cmp.Or[error](err, errs.New(ErrNotFound, "không có danh sách mang mã băm ấy", "no list has that digest").
		WithHint("lấy mã băm trong các thay đổi của địa phương", "take the digest from the district's history"))
}
