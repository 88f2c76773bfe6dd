package backup

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
)

type (
	// Options says what is copied into a backup, or out of one.
	Options = store.BackupOptions
	// Result describes a finished copy.
	Result = store.BackupResult
)

// Write copies the whole store, or one ward, as of one instant into an empty store of any kind:
// journals, registers, procedures and, unless the copy is for an audit, personal values, accounts
// and secrets. Others may write meanwhile and are not blocked.
//
// The copy is an ordinary store. While it is only read, it answers as of that instant; a writer
// begins an epoch and continues from there. So it can take the place of a lost store, or be given to
// [Engine.Restore]. An interrupted copy is useless; see sqlite.WriteAtomically for a file that is
// complete or absent. A copy of an audit copy is an audit copy, too.
//
// If papers are to be copied, and the engine's lack the mark of [Engine.MarkAttachments], it returns
// ErrUnavailable and does nothing.
//
// With Leave, the ward can only be read in the copy, until that is restored. Here it can only be read
// from then on, even if the copy fails; try again, or reopen it with [Engine.BeginEpoch]. Restoring the
// copy here does the same.
//
// Leaving is an ErrConflict while an open case of the ward has a parent,
// or waits for a child, in another.
func Write(ctx context.Context, eng *engine.Engine, to store.Store, opts Options) (Result, error) {
	e := core.HostOf(eng)
	source, err := node.CopyInfo(ctx, e.Store)
	if err != nil {
		return Result{}, tenant.Wrap(err)
	}
	if opts.ForAudit = opts.ForAudit || source.ForAudit; opts.Leave && (opts.ForAudit || opts.District == "") {
		return Result{}, errs.New(errs.ErrInvalid, "chuyển đi thì cần nêu một địa phương, và bản sao phải đầy đủ",
			"only a ward that is named can leave, and only with a full copy")
	}
	logs, err := logsToCopy(ctx, e, opts.District)
	if err != nil {
		return Result{}, err
	}
	if p, ok := e.Config.Attachments.(*attachment.Marked); ok && opts.Attachments != nil && !opts.ForAudit {
		if err := p.CheckForCopy(ctx); err != nil {
			return Result{}, err
		}
	}
	result, err := e.Node.Backup(ctx, to, logs, opts)
	return result, copyError(err)
}

// logsToCopy returns the sorted districts of the ward that a district is part of, or nil for "".
func logsToCopy(ctx context.Context, e *core.Host, district string) ([]string, error) {
	if district == "" {
		return nil, nil
	}
	if _, err := e.Register(ctx, district); err != nil {
		return nil, err
	}
	logs, err := e.LineageLogs(ctx, district)
	slices.Sort(logs)
	return logs, err
}

// copyError is wrap for a backup or a restore.
func copyError(err error) error {
	if occupied, ok := errors.AsType[*node.OccupiedError](err); ok {
		e := errs.New(errs.ErrInvalid, "cơ sở dữ liệu đã có địa phương «"+occupied.District+"» nên không ghi gì",
			"the database already contains data of «"+occupied.District+"», and was not changed")
		if occupied.IsOther {
			return e.WithHint("dùng cơ sở dữ liệu trống, hoặc nêu địa phương cần thêm", "use an empty database, or name the ward to add")
		}
		return e.WithHint("dùng cơ sở dữ liệu trống", "use an empty database")
	}
	if tied, ok := errors.AsType[*node.TiedError](err); ok {
		return errs.New(errs.ErrConflict, "hồ sơ "+tied.Number+" còn đang làm cùng «"+tied.Other+"» nên địa phương chưa chuyển đi được",
			"case "+tied.Number+" is still being worked on with «"+tied.Other+"», so the ward cannot leave yet").
			WithHint("kết thúc phần việc chung ấy trước", "finish that shared work first")
	}
	if locked, ok := errors.AsType[*node.LockedError](err); ok {
		return errs.Invalid(locked)
	}
	switch {
	case errors.Is(err, node.ErrAhead):
		return errs.New(errs.ErrInvalid, "bản sao mang giờ sau giờ hiện tại", "the backup is dated in the future").
			WithHint("kiểm tra đồng hồ của cả hai máy", "check the clocks of both machines")
	case errors.Is(err, node.ErrDiffers):
		return errs.New(errs.ErrCorrupt, "bản sao đọc lại không giống bản gốc", "the copy differs from the original when read back").
			WithHint("kiểm tra ổ đĩa rồi làm lại", "check the disk, then copy again")
	}
	return tenant.Wrap(err)
}

// Verify reads a copy back, and returns ErrCorrupt if it differs from what was copied.
func Verify(ctx context.Context, s store.Store, c Result) error {
	return copyError(node.Verify(ctx, s, c))
}
