package decider

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// journalOf plays a case that is claimed and released n times and returns its
// entries as a store keeps them.
func journalOf(tb testing.TB, n int) (id, district string, links []canonical.Link) {
	w, _, now := leanWorld(tb)
	w.c.Fold = w.c.Clone().Fold
	var prev [32]byte
	for i := range 2 * n {
		line := "duc claim"
		if i%2 == 1 {
			line = "duc release"
		}
		now = now.Add(time.Millisecond)
		if err := Decide(w.m, w.cal, w.org, w.c, w.cmd(line), now, &w.buf); err != nil {
			tb.Fatal(err)
		}
		for k := range w.buf.Entries {
			e := w.buf.Entries[k]
			b := journal.EncodeEntry(nil, prev, &e)
			prev = canonical.Hash(b)
			links = append(links, canonical.Link{Seq: e.Seq, Bytes: b, Hash: prev})
			if err := casefile.Apply(w.c, &e); err != nil {
				tb.Fatal(err)
			}
		}
	}
	return w.c.ID, w.c.District, links
}

// BenchmarkReplay decodes and folds a journal, and compares that with only hashing the
// same bytes.
func BenchmarkReplay(b *testing.B) {
	start, _, _ := leanWorld(b)
	_, _, links := journalOf(b, 500)
	size := 0
	for _, l := range links {
		size += len(l.Bytes)
	}
	name := fmt.Sprintf("%d entries", len(links))
	b.Run("decode and apply/"+name, func(b *testing.B) {
		b.SetBytes(int64(size))
		for b.Loop() {
			c := start.c.Clone()
			for i := range links {
				_, e, err := journal.DecodeEntry(links[i].Bytes)
				if err != nil {
					b.Fatal(err)
				}
				if err := casefile.Apply(c, &e); err != nil {
					b.Fatal(err)
				}
			}
		}
	})
	b.Run("ceiling: bare SHA-256/"+name, func(b *testing.B) {
		b.SetBytes(int64(size))
		for b.Loop() {
			for i := range links {
				if canonical.Hash(links[i].Bytes) != links[i].Hash {
					b.Fatal("another hash")
				}
			}
		}
	})
}
