package external

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ExternalList returns a list of an official system as it was loaded, also if it has been replaced since. It has
// no applicants. digest is that in the district's register, or its first 12 or more digits. The error is
// ErrNotFound if there is no such list, and ErrCorrupt if it no longer has that digest.
func (c Client) ExternalList(ctx context.Context, digest string) (doc view.StoredList, err error) {
	ctx, q, err := c.begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	district, err := q.DistrictFor(ctx, engine.OpAudit)
	if err != nil {
		return doc, err
	}
	logs, err := q.Logs(ctx, district)
	for _, log := range logs {
		items, err := kv.List.Items(ctx, q.Store, log)
		if err != nil {
			return doc, tenant.Wrap(err)
		}
		i := slices.IndexFunc(items, func(n store.Item) bool { return strings.HasPrefix(n.Name, digest) })
		if i < 0 || len(digest) < view.ShortDigest {
			continue
		}
		stored, err := register.UnpackList(items[i].Value)
		var n tenant.List
		if err == nil && stored.Digest() != items[i].Name {
			err = errors.New("the list does not have its digest")
		}
		if err = cmp.Or(err, json.Unmarshal(stored.Public, &n)); err != nil {
			return doc, tenant.Wrap(items[i].Unreadable(err))
		}
		n.Cases = append([]externallist.Case{}, n.Cases...) // never nil
		return view.StoredList{District: log, System: n.System, Digest: items[i].Name, List: n.List}, nil
	}
	return doc, cmp.Or[error](err, errs.New(errs.ErrNotFound, "không có danh sách mang mã băm ấy", "no list has that digest").
		WithHint("lấy mã băm trong các thay đổi của địa phương", "take the digest from the district's history"))
}
