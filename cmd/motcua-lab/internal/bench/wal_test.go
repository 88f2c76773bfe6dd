package bench

import (
	"os"
	"testing"
)

// Until the WAL is reset, its file grows by the bytes that are counted.
func TestWALCounterTotalMatchesGrowthOfSQLiteWALFile(t *testing.T) {
	place, err := openDatabase(t.Context(), "sqlite", tiny)
	if err != nil {
		t.Fatal(err)
	}
	defer place.close()
	p := place.(*sqliteDB)
	p.wal.reset()
	if p.wal.total() != 0 {
		t.Error("counted before there was anything")
	}
	e, s, err := openEngine(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := loadDistrict(t.Context(), e, "d", districtFile); err != nil {
		t.Fatal(err)
	}
	size := func() int64 {
		info, err := os.Stat(p.address() + "-wal")
		if err != nil {
			t.Fatal(err)
		}
		return info.Size()
	}
	p.wal.reset()
	before := size()
	for range 20 {
		if _, err := e.Operator().InDistrict("d").OpenCase(t.Context(), opening("bench")); err != nil {
			t.Fatal(err)
		}
	}
	if grown := size() - before; p.wal.total() != grown || grown < 20*4096 {
		t.Errorf("counted %d bytes, the file grew by %d", p.wal.total(), grown)
	}
}

func TestWALCounterAddsNewFramesToTotalAfterSQLiteResetsWAL(t *testing.T) {
	path := t.TempDir() + "/x.db"
	w := walCounter{path: path}
	defer w.close()
	write := func(frame byte) {
		head := make([]byte, 40)
		head[15], head[16] = 0x10, frame // pages of 4096
		if err := os.WriteFile(path+"-shm", head, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	w.poll() // there is no log yet
	for _, step := range []struct {
		frame byte
		want  int64
	}{{3, 3}, {10, 10}, {2, 12}, {2, 12}} {
		write(step.frame)
		w.poll()
		if got := w.total() / (frameHeaderSize + 4096); got != step.want {
			t.Errorf("at frame %d: %d frames counted, want %d", step.frame, got, step.want)
		}
	}
}
