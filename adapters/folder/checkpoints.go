package folder

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/i18n"
)

// Checkpoints is the path of a folder of seals. It implements [seal.Archive]. Its errors are a
// *fs.PathError, or an [i18n.Error] for a file that is not a seal of its district.
//
// Each district has a subfolder, and each seal a file that is named by the time of its receipt, in UTC:
//
//	phuong-hoan-kiem/20261203T070000.000000Z.seal
//	phuong-hoan-kiem/20261203T080000.000000Z.contradicts.seal
//
// No file is ever changed or removed. Files with other endings are ignored.
type Checkpoints string

const (
	timeLayout    = "20060102T150405.000000Z"
	ending        = ".seal"
	contradicting = ".contradicts" + ending
)

// Districts implements [seal.Archive]. The folder must exist.
func (f Checkpoints) Districts() (districts []string, err error) {
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return nil, err
	}

	// The folder may hold other things too. A stray file, or a subfolder without seals, is no district.
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		names, err := f.files(e.Name())
		if err != nil {
			return nil, err
		}
		if len(names) > 0 {
			districts = append(districts, e.Name())
		}
	}
	return districts, nil
}

// Checkpoints implements [seal.Archive].
func (f Checkpoints) Checkpoints(district string) ([]checkpoint.Kept, error) {
	names, err := f.files(district)
	if err != nil {
		return nil, err
	}

	all := make([]checkpoint.Kept, len(names))
	for i, name := range names {
		if all[i], err = f.read(district, name); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Last returns the seal that a district's next one must extend, or the zero value if it has none.
func (f Checkpoints) Last(district string) (checkpoint.Kept, error) {
	names, err := f.files(district)
	if err != nil {
		return checkpoint.Kept{}, err
	}
	return f.last(district, names)
}

func (f Checkpoints) last(district string, names []string) (checkpoint.Kept, error) {
	for _, name := range slices.Backward(names) {
		if !strings.HasSuffix(name, contradicting) {
			return f.read(district, name)
		}
	}
	return checkpoint.Kept{}, nil
}

// Keep verifies a seal against [Seals.Last] and stores it whatever the outcome, because a contradicting seal is
// evidence. proof is nil if the seal came without one.
//
// After a contradiction, later seals are still verified against the earlier one, so the alarm can recur. The exception
// is a contradicting seal that declares a restore: later seals are verified against that.
func (f Checkpoints) Keep(next checkpoint.Kept, proof *checkpoint.Consistency) (checkpoint.Witnessed, error) {
	doc := checkpoint.Witnessed{
		District: next.District,
		Status:   checkpoint.StatusFirst,
		Entries:  next.Log.N,
		Received: next.Received.UTC().Truncate(time.Microsecond),
	}

	names, err := f.files(next.District)
	if err != nil {
		return checkpoint.Witnessed{}, err
	}
	last, err := f.last(next.District, names)
	if err != nil {
		return checkpoint.Witnessed{}, err
	}

	suffix := ending
	if last.Text != "" { // otherwise this is the district's first seal
		doc.Earlier = &last.Received
		// A restore begins a new epoch. A seal without an epoch claims an unbroken history, and so declares none. Only
		// the key of the earlier seal can declare a restore, or anybody could replace the seal that later ones are
		// verified against.
		declaresRestore := next.Epoch != last.Epoch && next.Epoch != "" && next.Key == last.Key
		contradiction := next.Extends(last.Signed, proof)
		switch {
		case contradiction != nil && declaresRestore:
			// The file gets the usual ending, so later seals are verified against this one.
			doc.Status = checkpoint.StatusContradicts
			doc.Message = i18n.T("%v; the district reports that its data was restored from a backup", contradiction)
		case contradiction != nil:
			doc.Status = checkpoint.StatusContradicts
			doc.Message = i18n.ErrorText(contradiction)
			suffix = contradicting
		case proof == nil && next.Body != last.Body:
			// Without a proof, Extends lets a tree that has grown pass unchecked. An unchanged checkpoint needs none.
			doc.Status = checkpoint.StatusUnproved
		default:
			doc.Status = checkpoint.StatusProved
		}
	}

	// Names must stay distinct and in the order of receipt, even if the clock was set back.
	if len(names) > 0 {
		// f.last has checked the newest name, unless its seal is a contradicting one. If that name cannot be parsed,
		// latest is the zero time, and nothing is adjusted.
		if latest, _ := receivedAt(names[len(names)-1]); !doc.Received.After(latest) {
			doc.Received = latest.Add(time.Microsecond)
		}
	}
	doc.File = filepath.Join(string(f), next.District, doc.Received.Format(timeLayout)+suffix)
	if err := writeCheckpoint(doc.File, next.Text); err != nil {
		return checkpoint.Witnessed{}, err
	}
	return doc, nil
}

// files returns the names of a district's seals, the oldest first.
func (f Checkpoints) files(district string) (names []string, err error) {
	entries, err := os.ReadDir(filepath.Join(string(f), district))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ending) {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// read returns the seal in one of a district's files. The file's name says when the seal was received, and whether it
// contradicted an earlier one.
func (f Checkpoints) read(district, name string) (kept checkpoint.Kept, err error) {
	path := filepath.Join(string(f), district, name)
	text, err := os.ReadFile(path)
	if err != nil {
		return checkpoint.Kept{}, err
	}
	kept.Signed, err = checkpoint.Parse(string(text))
	if err != nil {
		return checkpoint.Kept{}, i18n.NewError("%s: %v", path, err)
	}

	kept.Contradicts = strings.HasSuffix(name, contradicting)
	kept.Received, err = receivedAt(name)
	// The time of receipt is recorded only in the name, and an audit selects seals by it. A seal in the wrong folder
	// would be taken for the history of another district.
	isRenamed := err != nil
	isMoved := kept.District != district
	if isRenamed || isMoved {
		return checkpoint.Kept{}, i18n.NewError("%s: the checkpoint file was renamed or moved; restore its original name and folder", path)
	}
	return kept, nil
}

// receivedAt returns the time in the name of a file.
func receivedAt(name string) (time.Time, error) {
	return time.Parse(timeLayout, strings.TrimSuffix(strings.TrimSuffix(name, contradicting), ending))
}

// writeCheckpoint writes a file durably, and completely or not at all.
func writeCheckpoint(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	draft, err := os.CreateTemp(filepath.Dir(path), "draft-*")
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name()) // it is gone already unless something failed

	// CreateTemp makes a file that only its owner can read. A seal is no secret, so it gets the usual permissions.
	_, err = draft.WriteString(text)
	if err := errors.Join(err, draft.Chmod(0o644), draft.Sync(), draft.Close()); err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), path); err != nil {
		return err
	}

	// The district's folder may be new, so its own entry is flushed too.
	districtDir := filepath.Dir(path)
	if err := syncDirAt(districtDir); err != nil {
		return err
	}
	return syncDirAt(filepath.Dir(districtDir))
}

// syncDirAt is [syncDir] for a folder that is given by its path.
func syncDirAt(path string) error {
	root, err := os.OpenRoot(path)
	if err != nil {
		return err
	}
	defer root.Close()
	return syncDir(root, ".")
}
