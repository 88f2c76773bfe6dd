package tenant

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// fileBase returns the base of a district's file: the last change in its register, and a digest of its title, which
// no record holds.
func fileBase(s *register.State, title i18n.Text) string {
	return record.NewBase(s.Changed, s.ChangedHash).String() + "." + titleDigest(title)
}

func titleDigest(title i18n.Text) string {
	sum := sha256.Sum256([]byte(title.String()))
	return fmt.Sprintf("%x", sum[:4])
}

// rebase brings a file that names its base up to date: the result is the district's current file with the changes
// that lead from the base to the given file. It also sets opts.Position, so that the load notices a concurrent
// change. A file without a base, with errors, or of a new district stays as it is.
//
// It returns ErrConflict if the register does not have the base, or if the file conflicts with a later change.
func (r *Registry) rebase(ctx context.Context, file *source.File, opts *LoadOptions) (warnings source.Faults, err error) {
	edited := source.District(file.Name, file.Text)
	if edited.Base == "" || edited.Faults().Err() != nil {
		return nil, nil
	}
	current, position, err := r.CurrentFile(ctx, edited.District)
	if errors.Is(err, errs.ErrNotFound) {
		return nil, nil
	}
	if opts.Position = position; err != nil || current.Base == edited.Base {
		return nil, err
	}
	base, renamed, err := r.fileAtBase(ctx, edited.File, current)
	if err != nil {
		return nil, err
	}
	warnings = append(warnings, edited.Warning("base", i18n.T(
		"địa phương đã thay đổi sau khi xuất tệp này, nên chỉ áp dụng những chỗ đã sửa trong tệp; hãy xuất lại trước khi sửa tiếp",
		"the district has changed since this file was exported, so only the file's own changes apply; export it again before the next edit")))
	for _, officer := range renamed {
		warnings = append(warnings, edited.Warning("base", i18n.Textf(
			"tên, tên đăng nhập hoặc địa chỉ của «%s» đã đổi sau khi xuất tệp, nên không lấy theo tệp",
			"the name, login or address of «%s» has changed since the export, and is not taken from the file", officer)))
	}
	merged, conflicts, err := mergeFiles(source.FormatDistrict(base), file.Text, source.FormatDistrict(current))
	if len(conflicts) > 0 {
		return nil, errStaleFile(i18n.Textf("sau khi xuất tệp này, người khác cũng đã thay đổi %v",
			"since this file was exported, somebody else has also changed %v", joinTexts(conflicts)))
	}
	if err != nil {
		return nil, err
	}
	merged.Revision = edited.Revision
	file.Text = source.FormatDistrict(merged)
	for _, fault := range source.District(file.Name, file.Text).Faults() {
		if !fault.Warning {
			return nil, errStaleFile(i18n.Textf("tệp không còn khớp với những thay đổi sau khi xuất: %v",
				"the file does not fit the changes that were made since its export: %v", fault.Text()))
		}
	}
	return warnings, nil
}

func errStaleFile(why i18n.Text) error {
	return errs.New(errs.ErrConflict, why.VI, why.EN).WithHint("lấy tệp hiện tại rồi sửa lại", "get the current file and make your change again")
}

// mergeFiles is [organisation.Merge] and [organisation.Conflicts] for three texts. Parsing all three makes equal
// values look alike.
func mergeFiles(base, edited, current []byte) (merged *organisation.File, conflicts []i18n.Text, err error) {
	b, e, c := source.District("", base).File, source.District("", edited).File, source.District("", current).File
	conflicts = organisation.Conflicts(b, e, c)
	if merged, err = organisation.Merge(b, e, c); err != nil {
		return nil, conflicts, errs.Invalid(err)
	}
	return merged, conflicts, nil
}

func joinTexts(texts []i18n.Text) (all i18n.Text) {
	for i, t := range texts {
		if i > 0 {
			t = i18n.Textf("%v, %v", "%v, %v", all, t)
		}
		all = t
	}
	return all
}

// fileAtBase rebuilds the file from which edited was made.
//
// Former names are not kept, so nobody can tell whether the author has edited a name that was changed or erased in
// the meantime. Such a name counts as not edited. renamed are the officers for whom that makes a difference.
func (r *Registry) fileAtBase(ctx context.Context, edited, current *organisation.File) (base *organisation.File, renamed []string, err error) {
	point, title, _ := strings.Cut(edited.Base, ".")
	at, ok := record.ParseBase(point)
	records, err := r.Node.Districts.Records(ctx, edited.District, 0)
	if err != nil {
		return nil, nil, Wrap(err)
	}
	if !ok || at.Seq < 1 || at.Seq > int64(len(records)) || record.NewBase(at.Seq, records[at.Seq-1].Hash) != at {
		return nil, nil, errStaleFile(i18n.T("tệp được xuất từ một cơ sở dữ liệu khác, hoặc từ phần đã mất khi khôi phục",
			"the file was exported from another database, or from changes that a restore has lost"))
	}
	then, err := r.Node.Districts.Empty(edited.District).With(records[:at.Seq])
	if err != nil {
		return nil, nil, Wrap(err)
	}
	now := r.Node.Districts.Cached(edited.District)
	names, err := r.DisplayNames(ctx, edited.District)
	if err != nil {
		return nil, nil, err
	}
	people, inFile := map[string]organisation.Person{}, edited.People()
	for _, id := range slices.Sorted(maps.Keys(then.Names())) {
		person, isListed := inFile[id]
		switch commitment := then.Names()[id]; {
		case commitment == "":
		case commitment == now.Names()[id] || !isListed:
			people[id] = names.Officers[id]
		default:
			if people[id] = person; person != names.Officers[id] && current.HasOfficer(id) {
				renamed = append(renamed, id)
			}
		}
	}
	kept, err := r.overlayOf(ctx, now)
	if err != nil {
		return nil, nil, err
	}
	if cal := then.LatestCalendar(); cal != nil && cal.Version() != kept.Version {
		kept = r.deriveOverlay(edited.District, cal, kept.Base)
	}
	base, err = r.fileOf(ctx, then, people, kept)
	switch title {
	case titleDigest(current.Title):
		base.Title = current.Title
	case titleDigest(edited.Title):
		base.Title = edited.Title
	default: // both have changed it
		base.Title = i18n.Verbatim(title)
	}
	return base, renamed, err
}
