package folder

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/view"
)

// Seals is the path of a folder of seals. It implements [seal.Archive]. Its errors are a
// *fs.PathError, or an [i18n.Error] for a file that is not a seal of its district.
//
// Each district has a subfolder, and each seal a file that is named by the time of its receipt, in UTC:
//
//	phuong-hoan-kiem/20261203T070000.000000Z.seal
//	phuong-hoan-kiem/20261203T080000.000000Z.contradicts.seal
//
// No file is ever changed or removed. Files with other endings are ignored.
type Seals string

const (
	timeLayout    = "20060102T150405.000000Z"
	ending        = ".seal"
	contradicting = ".contradicts" + ending
)

// Districts implements [seal.Archive]. The folder must exist.
func (f Seals) Districts() (districts []string, err error) {
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return nil, err
	}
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

// Seals implements [seal.Archive].
func (f Seals) Seals(district string) ([]seal.Kept, error) {
	names, err := f.files(district)
	all := make([]seal.Kept, len(names))
	if err != nil {
		return all, err
	}
	for i, name := range names {
		if all[i], err = f.read(district, name); err != nil {
			return all, err
		}
	}
	return all, nil
}

// Last returns the seal that a district's next one must extend, or the zero value if it has none.
func (f Seals) Last(district string) (seal.Kept, error) {
	names, err := f.files(district)
	if err != nil {
		return seal.Kept{}, err
	}
	return f.last(district, names)
}

func (f Seals) last(district string, names []string) (seal.Kept, error) {
	for _, name := range slices.Backward(names) {
		if !strings.HasSuffix(name, contradicting) {
			return f.read(district, name)
		}
	}
	return seal.Kept{}, nil
}

// Keep verifies a seal against [Seals.Last] and stores it, whatever the outcome. proof is nil if
// the seal came without one.
//
// After a contradiction, later seals are still verified against the earlier one, so the alarm
// persists. It stops only if the district has recorded a restore, which an audit then reports.
func (f Seals) Keep(s seal.Kept, proof *seal.Consistency) (view.WitnessedSeal, error) {
	doc := view.WitnessedSeal{District: s.District, Status: view.SealFirst, Entries: s.Log.N, Received: s.Received.UTC().Truncate(time.Microsecond)}
	names, err := f.files(s.District)
	if err != nil {
		return doc, err
	}
	last, err := f.last(s.District, names)
	if err != nil {
		return doc, err
	}
	suffix := ending
	if last.Text != "" {
		doc.Status, doc.Earlier = view.SealProved, &last.Received
		switch err := s.Extends(last.Seal, proof); {
		case err != nil && s.Epoch != last.Epoch && s.Epoch != "" && s.Key == last.Key:
			doc.Status = view.SealContradicts
			doc.Message = i18n.T("%v; the district declares a restore", err)
		case err != nil:
			doc.Status = view.SealContradicts
			doc.Message = i18n.ErrorText(err)
			suffix = contradicting
		case proof == nil && s.Checkpoint != last.Checkpoint:
			doc.Status = view.SealUnproved
		}
	}
	if len(names) > 0 { // names must stay distinct and in the order of receipt, even if the clock was set back
		if latest, _ := receivedAt(names[len(names)-1]); !doc.Received.After(latest) {
			doc.Received = latest.Add(time.Microsecond)
		}
	}
	doc.File = filepath.Join(string(f), s.District, doc.Received.Format(timeLayout)+suffix)
	return doc, writeSeal(doc.File, s.Text)
}

// files returns the names of a district's seals, the oldest first.
func (f Seals) files(district string) (names []string, err error) {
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

func (f Seals) read(district, name string) (k seal.Kept, err error) {
	path := filepath.Join(string(f), district, name)
	text, err := os.ReadFile(path)
	if err != nil {
		return k, err
	}
	if k.Seal, err = seal.Parse(string(text)); err != nil {
		return k, i18n.NewError("%s: %v", path, err)
	}
	k.Contradicts = strings.HasSuffix(name, contradicting)
	k.Received, err = receivedAt(name)
	if err != nil || k.District != district {
		return k, i18n.NewError("%s: the file was renamed or moved", path)
	}
	return k, nil
}

// receivedAt returns the time in the name of a file.
func receivedAt(name string) (time.Time, error) {
	return time.Parse(timeLayout, strings.TrimSuffix(strings.TrimSuffix(name, contradicting), ending))
}

// writeSeal makes a file durable under its name, completely or not at all.
func writeSeal(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	draft, err := os.CreateTemp(filepath.Dir(path), "draft-*")
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name()) // it is gone already unless something failed
	_, err = draft.WriteString(text)
	if err := errors.Join(err, draft.Chmod(0o644), draft.Sync(), draft.Close()); err != nil {
		return err
	}
	return os.Rename(draft.Name(), path)
}
