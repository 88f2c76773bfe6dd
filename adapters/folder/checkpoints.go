package folder

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/i18n"
)

// Checkpoints is the path of a folder in which an auditor saves checkpoints. A checkpoint is a signed hash of a
// district's logs, and lets a later audit detect tampering. Checkpoints implements [checkpoint.Archive].
//
// Each district has a subfolder. Each checkpoint is a file that is named after the time, in UTC, at which it was
// received. The name also marks a checkpoint that contradicts an earlier checkpoint:
//
//	phuong-hoan-kiem/20261203T070000.000000Z.seal
//	phuong-hoan-kiem/20261203T080000.000000Z.contradicts.seal
//
// Saved files are never changed or removed. Files without the extension ".seal" are ignored. The methods return file
// system errors as they are, and an [i18n.Error] for a file that is not a valid checkpoint of its district.
type Checkpoints string

const (
	timeLayout    = "20060102T150405.000000Z"
	ending        = ".seal"
	contradicting = ".contradicts" + ending
)

// Districts implements [checkpoint.Archive]. It returns the sorted IDs of the districts that have a saved checkpoint.
// It returns an error if the folder does not exist.
func (f Checkpoints) Districts() (districts []string, err error) {
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return nil, err
	}

	// Skip stray files, and subfolders that contain no checkpoints.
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

// Checkpoints implements [checkpoint.Archive]. It returns all saved checkpoints of a district, oldest first.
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

// Last returns the saved checkpoint against which the district's next checkpoint will be verified. This is the newest
// checkpoint that is not marked as contradicting an earlier checkpoint. The result is the zero value if there is none.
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

// Keep verifies and saves a newly received checkpoint, which is a signed hash of a district's logs. It checks that the
// logs have only grown since the earlier checkpoint that [Checkpoints.Last] returns. The proof parameter is the
// consistency proof between the two checkpoints, or nil if none was received.
//
// A failed check is reported in the result's Status, not as an error. The new checkpoint is then saved as evidence, but
// later checkpoints are still verified against the earlier one.
//
// The check can also fail for an honest reason, because restoring the database from a backup loses the newest entries.
// If the new checkpoint declares such a restore, the failure is still reported, but later checkpoints are verified
// against the new one.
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
	if last.Text != "" { // otherwise this is the district's first checkpoint
		doc.Earlier = &last.Received
		// Each restore gives the database a new ID, called its epoch, so a new non-empty epoch declares a restore.
		// Trust that only if both checkpoints are signed with the same key. Otherwise anybody could replace the
		// checkpoint that is used for verification.
		declaresRestore := next.Epoch != last.Epoch && next.Epoch != "" && next.Key == last.Key
		contradiction := next.Extends(last.Signed, proof)
		switch {
		case contradiction != nil && declaresRestore:
			// Keep the normal file extension, so that later checkpoints are verified against this checkpoint.
			doc.Status = checkpoint.StatusContradicts
			doc.Message = i18n.T("%v; the district reports that its data was restored from a backup", contradiction)
		case contradiction != nil:
			doc.Status = checkpoint.StatusContradicts
			doc.Message = i18n.ErrorText(contradiction)
			suffix = contradicting
		case proof == nil && next.Body != last.Body:
			// If the log has grown and there is no proof, Extends succeeds but has not verified the log. An unchanged
			// checkpoint needs no proof.
			doc.Status = checkpoint.StatusUnproved
		default:
			doc.Status = checkpoint.StatusProved
		}
	}

	// Keep the file names unique and in order of arrival, even if the clock was set back.
	if len(names) > 0 {
		// Ignore a parse error, because the zero time causes no adjustment. It can occur only for a ".contradicts.seal"
		// file, whose name f.last does not validate.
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

// files returns the file names of a district's saved checkpoints, oldest first. It returns nil if the district has no
// subfolder.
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

// read loads a saved checkpoint from the named file in the district's subfolder. The Received and Contradicts fields
// come from the file name. It returns an error if the checkpoint is invalid, the name has no valid time, or the
// checkpoint belongs to another district.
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
	// Reject a file whose name has no time, because an audit selects checkpoints by that time. Reject a file in the
	// wrong subfolder, because it would be mistaken for another district's history.
	isRenamed := err != nil
	isMoved := kept.District != district
	if isRenamed || isMoved {
		return checkpoint.Kept{}, i18n.NewError("%s: the checkpoint file was renamed or moved; restore its original name and folder", path)
	}
	return kept, nil
}

// receivedAt parses a checkpoint's file name, and returns the time at which the checkpoint was received.
func receivedAt(name string) (time.Time, error) {
	return time.Parse(timeLayout, strings.TrimSuffix(strings.TrimSuffix(name, contradicting), ending))
}

// writeCheckpoint writes text to the file at path, atomically and durably. It creates missing folders.
func writeCheckpoint(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	draft, err := os.CreateTemp(filepath.Dir(path), "draft-*")
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name()) // after a successful rename, there is nothing to remove

	// CreateTemp makes the file readable only by its owner. A checkpoint is not secret, so give it the usual
	// permissions.
	_, err = draft.WriteString(text)
	if err := errors.Join(err, draft.Chmod(0o644), draft.Sync(), draft.Close()); err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), path); err != nil {
		return err
	}

	// Sync the parent folder too, because the district's folder may have just been created.
	districtDir := filepath.Dir(path)
	if err := syncDirAt(districtDir); err != nil {
		return err
	}
	return syncDirAt(filepath.Dir(districtDir))
}

// syncDirAt syncs the folder at path to disk, so that files which were created or renamed in it survive a crash.
func syncDirAt(path string) error {
	root, err := os.OpenRoot(path)
	if err != nil {
		return err
	}
	defer root.Close()
	return syncDir(root, ".")
}
