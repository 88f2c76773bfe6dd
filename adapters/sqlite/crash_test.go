package sqlite

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
)

// crashFile names the environment variable that gives the crash test's child process the path of its database.
const crashFile = "MOTCUA_CRASH_FILE"

func TestMain(m *testing.M) {
	if path := os.Getenv(crashFile); path != "" {
		crashChild(path)
	}
	os.Exit(m.Run())
}

// crashChild commits from several callers until it is killed, and prints a
// line for each answer.
func crashChild(path string) {
	s, err := Open(ctx, Config{Path: path, Mode: Create})
	if err != nil {
		fmt.Println("failed", err)
		os.Exit(1)
	}
	err = s.Append(ctx, "d1", 0, []store.ConfigLogRecord{{Position: 1, At: start, Kind: "unit", Bytes: []byte("x")}})
	if err != nil && !errors.Is(err, store.ErrConflict) {
		fmt.Println("failed", err)
		os.Exit(1)
	}
	var mu sync.Mutex
	for range 4 {
		go func() {
			for {
				id := uuid.New()
				var batch []store.Change
				for range 1 + rand.Intn(3) {
					batch = append(batch, crashChange(id, int64(len(batch))))
				}
				out, err := s.Commit(ctx, batch)
				if err != nil {
					fmt.Println("failed", err)
					os.Exit(1)
				}
				mu.Lock()
				for i, o := range out {
					fmt.Printf("%s %s %d\n", o.Kind, batch[i].Entries[1].Command, o.Position)
				}
				mu.Unlock()
			}
		}()
	}
	select {}
}

// crashChange returns the nth change of a case. It has two entries, and only the second has a command ID.
func crashChange(id uuid.UUID, n int64) store.Change {
	c, first := change(id, 2*n+1, uuid.New()), change(id, 2*n, uuid.Nil)
	c.Expect, c.Since = first.Expect, first.Since
	c.Entries = []store.Record{first.Entries[0], c.Entries[0]}
	c.Private = []store.PrivateValue{{Seq: c.Row.Seq, Name: "name", Value: []byte("Lan")}}
	return c
}

// TestCrashKeepsEveryAcknowledgedChangeExactlyOnce kills a busy process at a random moment. Every acknowledged change must be there
// exactly once, at the acknowledged position, and no change may be there in part.
func TestCrashKeepsEveryAcknowledgedChangeExactlyOnce(t *testing.T) {
	testenv.NeedFull(t)
	rounds := 20
	if n, err := strconv.Atoi(os.Getenv("MOTCUA_CRASH_ROUNDS")); err == nil && n > 0 {
		rounds = n
	}
	seed := time.Now().UnixNano()
	rnd := rand.New(rand.NewSource(seed))
	path := filepath.Join(t.TempDir(), "crash.db")
	acked := map[uuid.UUID]int64{} // acknowledged position, by command
	for round := range rounds {
		// Vary the moment of the kill, from during the migrations to well into the commits.
		lifetime := time.Duration(rnd.Int63n(int64(150 * time.Millisecond)))
		if round%4 == 0 {
			lifetime = time.Duration(rnd.Int63n(int64(25 * time.Millisecond)))
		}
		told := killed(t, path, lifetime)
		maps.Copy(acked, told)
		if _, err := os.Stat(path); err != nil {
			continue // killed before it made the file
		}
		crashed(t, path, acked)
		if t.Failed() {
			t.Fatalf("round %d of seed %d", round, seed)
		}
	}
	if len(acked) == 0 {
		t.Fatal("nothing was ever acknowledged")
	}
	t.Logf("%d rounds, %d changes acknowledged", rounds, len(acked))
}

// killed runs the child process for lifetime, kills it, and returns the acknowledged commands. A short lifetime is
// measured from the start of the process, so that opening and migrating are interrupted too. A longer one is measured
// from the first acknowledgement, so that a slow machine gets that far.
func killed(t *testing.T, path string, lifetime time.Duration) map[uuid.UUID]int64 {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), crashFile+"="+path)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	told := map[uuid.UUID]int64{}
	first := make(chan struct{})
	done := make(chan error, 1)
	go func() {
		defer close(done)
		r := bufio.NewReader(out)
		for once := true; ; {
			line, err := r.ReadString('\n')
			if err != nil { // ignore an incomplete last line
				if err != io.EOF && !errors.Is(err, os.ErrClosed) {
					done <- err
				}
				return
			}
			f := strings.Fields(line)
			switch f[0] {
			case "won":
				position, err := strconv.ParseInt(f[2], 10, 64)
				if err != nil {
					done <- err
					return
				}
				told[uuid.MustParse(f[1])] = position
				if once {
					close(first)
					once = false
				}
			default:
				done <- fmt.Errorf("the child says %q", line)
			}
		}
	}()
	if lifetime > 25*time.Millisecond {
		select {
		case <-first:
		case <-time.After(20 * time.Second):
		}
	}
	time.Sleep(lifetime)
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	for err := range done {
		t.Error(err)
	}
	_ = cmd.Wait() // killed, as it should be
	return told
}

// crashed opens the file after a kill and compares it with the acknowledgements.
func crashed(t *testing.T, path string, acked map[uuid.UUID]int64) {
	t.Helper()
	s, err := Open(ctx, Config{Path: path})
	if err != nil {
		t.Errorf("open after the crash: %v", err)
		return
	}
	defer s.Close()
	var verdict string
	if err := s.readers.Get(&verdict, "pragma integrity_check"); err != nil || verdict != "ok" {
		t.Errorf("integrity: %s (%v)", verdict, err)
	}
	position, found, seqs := int64(0), map[uuid.UUID]int64{}, map[uuid.UUID]int64{}
	for r, err := range s.Log(ctx, "d1", 0) {
		if err != nil {
			t.Errorf("log: %v", err)
			return
		}
		position++
		seqs[r.Case]++
		if r.Position != position || r.Seq != seqs[r.Case] {
			t.Errorf("entry %d of %s at position %d, want %d at %d", r.Seq, r.Case, r.Position, seqs[r.Case], position)
			return
		}
		if r.Command != uuid.Nil {
			if _, twice := found[r.Command]; twice {
				t.Errorf("command %s is there twice", r.Command)
			}
			found[r.Command] = r.Position - 1 // of the first entry of its change
		}
	}
	for command, told := range acked {
		if at, ok := found[command]; !ok || at != told {
			t.Errorf("command %s was acknowledged at %d and is at %d (there: %v)", command, told, at, ok)
		}
	}
	for id, seq := range seqs {
		row, err := store.Case(ctx, s, "d1", id)
		if err != nil || row.Seq != seq || seq%2 != 0 {
			t.Errorf("case %s: row at %d (%v), journal at %d, of changes of two entries", id, row.Seq, err, seq)
		}
		private, err := store.PrivateOf(ctx, s, "d1", id)
		if err != nil || int64(len(private)) != seq/2 {
			t.Errorf("case %s: %d private values of %d changes (%v)", id, len(private), seq/2, err)
		}
	}
	districts, err := s.Districts(ctx)
	if err != nil || len(districts) > 1 || len(districts) == 1 && districts[0].Log != position {
		t.Errorf("districts %v (%v), log ends at %d", districts, err, position)
	}
}
