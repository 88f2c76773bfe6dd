package behaviour

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// callersOfNode is how many openings are under way at once on each of three nodes.
const callersOfNode = 34

// openMany is the main function of a node that is killed. Its callers open cases without pause, and print the numbers
// that they get.
func openMany(db string) error {
	ctx := context.Background()
	nanos, err := strconv.ParseInt(os.Getenv(crashStart), 10, 64)
	if err != nil {
		return err
	}
	e, _, err := openFastEngine(ctx, os.Getenv(crashStore), db, false, time.Unix(0, nanos))
	if err != nil {
		return err
	}
	var line sync.Mutex
	for range callersOfNode {
		go func() {
			for {
				a, err := openNow(ctx, e, "")
				if err != nil {
					continue
				}
				line.Lock()
				fmt.Println(a.Command, a.Number)
				line.Unlock()
			}
		}()
	}
	select {}
}

// openNow opens a case at the engine's current time. If id is empty, it generates a command ID.
func openNow(ctx context.Context, e *engine.Engine, id string) (engine.Result, error) {
	if id == "" {
		var err error
		if id, err = e.NewID(ctx); err != nil {
			return engine.Result{}, err
		}
	}
	o := PermitOpening(id)
	o.At, o.Applicant = time.Time{}, ""
	return e.Operator().InDistrict("ward").OpenCase(ctx, o)
}

// A hundred openings are always running on three nodes of one database, and the nodes
// are killed. Each day's numbers have no gap and no duplicate, which the audit checks,
// and a retry gets the number that was acknowledged.
func TestCaseNumbersStayGaplessAndUniqueWhenNodesAreKilled(t *testing.T) {
	h := newHarness(t, "postgres")
	told := map[string]string{} // case numbers by command ID
	for range 2 {
		var nodes sync.WaitGroup
		var mu sync.Mutex
		for n := range 3 {
			nodes.Go(func() {
				cmd := exec.CommandContext(t.Context(), os.Args[0])
				cmd.Env = append(os.Environ(),
					crashOpen+"=1",
					crashStore+"="+h.kind,
					crashDB+"="+h.db,
					crashStart+"="+strconv.FormatInt(h.start.UnixNano(), 10),
				)
				cmd.Stderr = os.Stderr
				out, err := cmd.StdoutPipe()
				if err == nil {
					err = cmd.Start()
				}
				if err != nil {
					t.Error(err)
					return
				}
				const spared = 20 // openings before the countdown, so that a slow machine makes enough too
				for heard, lines := 0, bufio.NewScanner(out); lines.Scan(); heard++ {
					if heard == spared {
						time.AfterFunc(time.Duration(300+150*n)*time.Millisecond, func() { _ = cmd.Process.Kill() })
					}
					var id, number string
					if _, err := fmt.Sscan(lines.Text(), &id, &number); err != nil {
						break // the last line, torn by the kill
					}
					mu.Lock()
					told[id] = number
					mu.Unlock()
				}
				if err := cmd.Wait(); err == nil {
					t.Error("a node ended by itself")
				}
			})
		}
		testenv.WaitFor(t, "each node to open 20 cases and be killed", nodes.Wait)
	}
	e, s, err := openFastEngine(t.Context(), h.kind, h.db, false, h.start)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c := CityOf(t, e, s)
	c.CheckAuditWith(fastAudit)
	cases, again := map[string]bool{}, 0
	for id, number := range told {
		found, err := c.Resolve(t.Context(), errs.NounCase, engine.Scope{}, number)
		if err != nil || cases[found] {
			t.Fatalf("number %s: case %s, %v", number, found, err)
		}
		cases[found] = true
		if again++; again > 20 {
			continue
		}
		if a, err := openNow(t.Context(), e, id); err != nil || a.Number != number || !a.Replayed {
			t.Errorf("%s was told, the same command now gets %s, %v", number, a.Number, err)
		}
	}
	if len(told) < 100 {
		t.Errorf("only %d openings were acknowledged", len(told))
	}
	t.Logf("%d openings acknowledged", len(told))
}
