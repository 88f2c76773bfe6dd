package sqlite

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// If writing fails, the previous copy stays and nothing else is left behind.
func TestDatabaseCopyIsWrittenAtomically(t *testing.T) {
	name := filepath.Join(t.TempDir(), "copy.db")
	monday, tuesday := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC), time.Date(2026, 3, 3, 9, 0, 0, 0, time.UTC)
	broken := errors.New("broken off")
	killed := filepath.Join(filepath.Dir(name), ".motcua-1")
	if err := errors.Join(os.MkdirAll(killed, 0o700), os.Chtimes(killed, monday, monday)); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		at          time.Time
		fill, check error
		want        time.Time
	}{
		{monday, broken, nil, time.Time{}},
		{monday, nil, broken, time.Time{}},
		{monday, nil, nil, monday},
		{tuesday, broken, nil, monday},
		{tuesday, nil, broken, monday},
		{tuesday, nil, nil, tuesday},
	} {
		fill := func(s *Store) error { return errors.Join(s.MarkAsCopy(ctx, store.Copy{At: step.at}), step.fill) }
		check := func(s *Store) error {
			if c, err := s.CopyInfo(ctx); err != nil || c.At != step.at {
				t.Errorf("read back it is of %v, %v", c, err)
			}
			return step.check
		}
		err := WriteAtomically(ctx, Config{Path: name}, false, fill, check)
		if want := errors.Join(step.fill, step.check); (err != nil) != (want != nil) || want != nil && !errors.Is(err, broken) {
			t.Fatal(err)
		}
		files, err := os.ReadDir(filepath.Dir(name))
		if err != nil || len(files) > 1 || len(files) == 0 != step.want.IsZero() {
			t.Fatalf("%v lie there, %v", files, err)
		}
		if step.want.IsZero() {
			continue
		}
		s, err := Open(ctx, Config{Path: name, Mode: ReadOnly})
		if err != nil {
			t.Fatal(err)
		}
		if now, stands, err := s.Now(ctx); !now.Equal(step.want) || !stands || err != nil {
			t.Errorf("it shows %v, %v; want %v", now, err, step.want)
		}
		s.Close()
	}
}
