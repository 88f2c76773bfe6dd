package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

type (
	// BackupOptions says what is copied into a backup, or out of one.
	BackupOptions = store.BackupOptions
	// BackupResult describes a finished copy.
	BackupResult = store.BackupResult
)

// Backup copies the whole store, or one ward, as of one instant into an empty store of any kind:
// journals, registers, procedures and, unless the copy is for an audit, personal values, accounts
// and secrets. Others may write meanwhile and are not blocked.
//
// The copy is an ordinary store. While it is only read, it answers as of that instant; a writer
// begins an epoch and continues from there. So it can take the place of a lost store, or be given to
// [Engine.Restore]. An interrupted copy is useless; see sqlite.WriteAtomically for a file that is
// complete or absent. A copy of an audit copy is an audit copy, too.
//
// If papers are to be copied, and the engine's lack the mark of [Engine.MarkPapers], it returns
// ErrUnavailable and does nothing.
//
// With Leave, the ward can only be read in the copy, until that is restored. Here it can only be read
// from then on, even if the copy fails; try again, or reopen it with [Engine.BeginEpoch]. Restoring the
// copy here does the same.
//
// Leaving is an ErrConflict while an open case of the ward has a parent,
// or waits for a child, in another.
func (e *Engine) Backup(ctx context.Context, to store.Store, opts BackupOptions) (BackupResult, error) {
	source, err := node.CopyInfo(ctx, e.store)
	if err != nil {
		return BackupResult{}, tenant.Wrap(err)
	}
	if opts.ForAudit = opts.ForAudit || source.ForAudit; opts.Leave && (opts.ForAudit || opts.District == "") {
		return BackupResult{}, errs.New(ErrInvalid, "chuyển đi thì cần nêu một địa phương, và bản sao phải đầy đủ",
			"only a ward that is named can leave, and only with a full copy")
	}
	logs, err := e.logsToCopy(ctx, opts.District)
	if err != nil {
		return BackupResult{}, err
	}
	if p, ok := e.config.Papers.(*markedPapers); ok && opts.Papers != nil && !opts.ForAudit {
		if err := p.checkForCopy(ctx); err != nil {
			return BackupResult{}, err
		}
	}
	result, err := e.node.Backup(ctx, to, logs, opts)
	return result, copyError(err)
}

// Restore copies a backup into the engine's store in one transaction, reads it back, and begins an
// epoch in each district; see [Engine.BeginEpoch]. It returns those epochs. If it fails, only some
// papers may have been added. If it has been done before and no entry was written since, it only
// copies the papers that are still missing and not erased; the result is a repeat if it has copied none.
//
// It overwrites nothing. Without opts.District the store must be empty. With it, the store may have
// other wards at work, but this one only as it was when it left. Anything else is an ErrInvalid, as is
// an audit copy, a procedure that the store has with other rules under the same version, and a store
// that is no [store.Atomic].
func (e *Engine) Restore(ctx context.Context, backup store.Store, opts BackupOptions) (result BackupResult, epochs []view.Epoch, err error) {
	from, err := runner{e}.Reader(ctx, backup, opts.Papers)
	if err != nil {
		return result, nil, err
	}
	info, err := node.CopyInfo(ctx, backup)
	if err == nil && info.ForAudit {
		err = errs.New(ErrInvalid, "bản sao để kiểm tra thiếu dữ liệu cá nhân nên không khôi phục được", "an audit copy lacks personal values, and cannot be restored")
	}
	if err != nil {
		return result, nil, tenant.Wrap(err)
	}
	logs, err := from.logsToCopy(ctx, opts.District)
	if err != nil {
		return result, nil, err
	}
	result, begun, err := e.node.Restore(ctx, from.node, logs, opts)
	if occupied, ok := errors.AsType[*node.OccupiedError](err); ok && !occupied.IsOther {
		return result, nil, e.explainOccupied(ctx, backup, occupied)
	}
	for _, state := range begun {
		epochs = append(epochs, describe.LastEpoch(state))
	}
	return result, epochs, copyError(err)
}

// explainOccupied says how a backup differs from the district that the store has, and what can be done.
func (e *Engine) explainOccupied(ctx context.Context, backup store.Store, occupied *node.OccupiedError) error {
	name := occupied.District
	isStale, staleErr := continues(ctx, e.store, backup, name)
	isNewer, newerErr := continues(ctx, backup, e.store, name)
	state, err := e.node.Districts.Refresh(ctx, name)
	if err := errors.Join(staleErr, newerErr, err); err != nil {
		return tenant.Wrap(err)
	}
	if isNewer {
		return copyError(occupied)
	}
	vi, en := "cơ sở dữ liệu đã có địa phương «"+name+"» nên không ghi gì: ", "the database already contains data of «"+name+"», and was not changed: "
	refusal := errs.New(ErrInvalid, vi+"hai bản đã rẽ nhánh, mỗi bản có phần mà bản kia không có, và không gộp lại được",
		en+"the two copies have diverged; each has a history that the other lacks, and they cannot be joined")
	if isStale {
		refusal = errs.New(ErrInvalid, vi+"tệp đã cũ hơn dữ liệu ở đây", en+"the file is older than what is here")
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

// logsToCopy returns the sorted districts of the ward that a district is part of, or nil for "".
func (e *Engine) logsToCopy(ctx context.Context, district string) ([]string, error) {
	if district == "" {
		return nil, nil
	}
	if _, err := e.registry.Register(ctx, district); err != nil {
		return nil, err
	}
	logs, err := e.registry.WardLogs(ctx, district)
	slices.Sort(logs)
	return logs, err
}

// copyError is wrap for a backup or a restore.
func copyError(err error) error {
	if occupied, ok := errors.AsType[*node.OccupiedError](err); ok {
		e := errs.New(ErrInvalid, "cơ sở dữ liệu đã có địa phương «"+occupied.District+"» nên không ghi gì",
			"the database already contains data of «"+occupied.District+"», and was not changed")
		if occupied.IsOther {
			return e.WithHint("dùng cơ sở dữ liệu trống, hoặc nêu địa phương cần thêm", "use an empty database, or name the ward to add")
		}
		return e.WithHint("dùng cơ sở dữ liệu trống", "use an empty database")
	}
	if tied, ok := errors.AsType[*node.TiedError](err); ok {
		return errs.New(ErrConflict, "hồ sơ "+tied.Number+" còn đang làm cùng «"+tied.Other+"» nên địa phương chưa chuyển đi được",
			"case "+tied.Number+" is still being worked on with «"+tied.Other+"», so the ward cannot leave yet").
			WithHint("kết thúc phần việc chung ấy trước", "finish that shared work first")
	}
	if locked, ok := errors.AsType[*node.LockedError](err); ok {
		return errs.Invalid(locked)
	}
	switch {
	case errors.Is(err, node.ErrAhead):
		return errs.New(ErrInvalid, "bản sao mang giờ sau giờ hiện tại", "the backup is dated in the future").
			WithHint("kiểm tra đồng hồ của cả hai máy", "check the clocks of both machines")
	case errors.Is(err, node.ErrDiffers):
		return errs.New(ErrCorrupt, "bản sao đọc lại không giống bản gốc", "the copy differs from the original when read back").
			WithHint("kiểm tra ổ đĩa rồi làm lại", "check the disk, then copy again")
	}
	return tenant.Wrap(err)
}

// VerifyBackup reads a copy back, and returns ErrCorrupt if it differs from what was copied.
func VerifyBackup(ctx context.Context, s store.Store, c BackupResult) error {
	return copyError(node.Verify(ctx, s, c))
}
