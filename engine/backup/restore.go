package backup

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Restore copies a backup into the engine's store in one transaction, reads it back, and begins an
// epoch in each district; see [Engine.BeginEpoch]. It returns those epochs. If it fails, only some
// papers may have been added. If it has been done before and no entry was written since, it only
// copies the papers that are still missing and not erased; the result is a repeat if it has copied none.
//
// It overwrites nothing. Without opts.District the store must be empty. With it, the store may have
// other wards at work, but this one only as it was when it left. Anything else is an ErrInvalid, as is
// an audit copy, a procedure that the store has with other rules under the same version, and a store
// that is no [store.Atomic].
func Restore(ctx context.Context, eng *engine.Engine, backup store.Store, opts Options) (result Result, epochs []view.Epoch, err error) {
	e := core.HostOf(eng)
	reader, err := e.Reader(ctx, backup, opts.Attachments)
	if err != nil {
		return result, nil, err
	}
	from := core.HostOf(reader)
	info, err := node.CopyInfo(ctx, backup)
	if err == nil && info.ForAudit {
		err = errs.New(errs.ErrInvalid, "bản sao để kiểm tra thiếu dữ liệu cá nhân nên không khôi phục được", "an audit copy lacks personal values, and cannot be restored")
	}
	if err != nil {
		return result, nil, tenant.Wrap(err)
	}
	logs, err := logsToCopy(ctx, from, opts.District)
	if err != nil {
		return result, nil, err
	}
	result, begun, err := e.Node.Restore(ctx, from.Node, logs, opts)
	if occupied, ok := errors.AsType[*node.OccupiedError](err); ok && !occupied.IsOther {
		return result, nil, explainOccupied(ctx, e, backup, occupied)
	}
	for _, state := range begun {
		epochs = append(epochs, describe.LastEpoch(state))
	}
	return result, epochs, copyError(err)
}

// explainOccupied says how a backup differs from the district that the store has, and what can be done.
func explainOccupied(ctx context.Context, e *core.Host, backup store.Store, occupied *node.OccupiedError) error {
	name := occupied.District
	isStale, staleErr := continues(ctx, e.Store, backup, name)
	isNewer, newerErr := continues(ctx, backup, e.Store, name)
	state, err := e.Node.Districts.Refresh(ctx, name)
	if err := errors.Join(staleErr, newerErr, err); err != nil {
		return tenant.Wrap(err)
	}
	if isNewer {
		return copyError(occupied)
	}
	vi, en := "cơ sở dữ liệu đã có địa phương «"+name+"» nên không ghi gì: ", "the database already contains data of «"+name+"», and was not changed: "
	refusal := errs.New(errs.ErrInvalid, vi+"hai bản đã rẽ nhánh, mỗi bản có phần mà bản kia không có, và không gộp lại được",
		en+"the two copies have diverged; each has a history that the other lacks, and they cannot be joined")
	if isStale {
		refusal = errs.New(errs.ErrInvalid, vi+"tệp đã cũ hơn dữ liệu ở đây", en+"the file is older than what is here")
	}
	reopenVI, reopenEN := "khôi phục tệp mà cơ sở dữ liệu này đã ghi khi địa phương chuyển đi; việc đã làm ở nơi kia phải nhập lại",
		"restore the file that this database wrote when the ward left; what was done in the other database must be entered again"
	switch {
	case isStale && state.HasLeft():
		return refusal.WithHint("dùng tệp được ghi khi địa phương rời nơi nó đang làm việc; nếu không có thì "+reopenVI,
			"use the file that is written on leaving the database where the ward works now; failing that, "+reopenEN)
	case state.HasLeft():
		return refusal.WithHint("để mở lại địa phương ở đây, "+reopenVI, "to open the ward here again, "+reopenEN)
	case isStale:
		return refusal.WithHint("cứ làm việc tiếp ở đây; muốn quay về như trong tệp thì dùng cơ sở dữ liệu trống",
			"go on working here; to go back to the state of the file, use an empty database")
	}
	return refusal.WithHint("làm việc tiếp ở đây, cho địa phương rời nơi kia, rồi nhập lại việc đã làm ở đó; muốn giữ bản trong tệp thì dùng cơ sở dữ liệu trống",
		"go on working here, have the ward leave the other database, and enter its work again; to keep the file's copy instead, use an empty database")
}

// continues reports whether a district's register and log in one store have the records with which they
// end in an earlier one.
func continues(ctx context.Context, later, earlier store.Store, district string) (bool, error) {
	found, err := earlier.Districts(ctx, district)
	if err != nil || len(found) == 0 {
		return false, err
	}
	var ends [2][]byte
	for i, s := range []store.Store{later, earlier} {
		for rec, err := range s.Register(ctx, district, max(found[0].Register-1, 0)) {
			if err != nil {
				return false, err
			}
			ends[i] = append(ends[i], rec.Bytes...)
			break
		}
		if found[0].Log == 0 {
			continue
		}
		for rec, err := range s.Log(ctx, district, found[0].Log-1) {
			if err != nil {
				return false, err
			}
			ends[i] = append(ends[i], rec.Bytes...)
			break
		}
	}
	return slices.Equal(ends[0], ends[1]), nil
}
