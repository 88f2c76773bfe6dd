package behaviour

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// crashReceipts names the file to which the subscribers of all processes append what they accept.
const crashReceipts = "MOTCUA_CRASH_RECEIPTS"

// subscribeCrashing opens an engine with a subscriber and a worker. Both call mischief first, which may fail, panic or
// hang. The lease parameter sets Config.Lease.
func subscribeCrashing(ctx context.Context, kind, db, receipts string, lease time.Duration, mischief func(id string, seq int64) error) (*engine.Engine, error) {
	s, err := crashStores[kind].open(ctx, db, false)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { s.Close() })
	e, err := engine.Open(ctx, engine.Config{
		Store:          s,
		Poll:           20 * time.Millisecond,
		Lease:          lease,
		HandlerTimeout: lease * 3 / 2,
		Builtins:       engine.AllBuiltins(),
	})
	if err != nil {
		return nil, err
	}
	out, err := os.OpenFile(receipts, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { out.Close() })
	return e, errors.Join(
		e.On(ctx, "mail", func(_ context.Context, e view.Event) (err error) {
			if err = mischief(e.Case, e.Entry.Seq); err == nil {
				err = writeReceipt(out, e)
			}
			return err
		}),
		e.Work(ctx, "registry", func(_ context.Context, c view.CaseDetail) (engine.Command, error) { return found, mischief(c.ID, 0) }),
	)
}

// receiptSize is the length of every line of the receipts file. A kill can cut a write short at the boundary of a
// page, so the size divides that of a page, and no line crosses one.
const receiptSize = 128

// writeReceipt appends the line of an event in one write.
func writeReceipt(out *os.File, e view.Event) error {
	receipt := fmt.Sprintf("%s %d %s", e.Case, e.Entry.Seq, e.ID)
	if len(receipt) >= receiptSize {
		return fmt.Errorf("the receipt %q does not fit in a line", receipt)
	}
	_, err := fmt.Fprintf(out, "%-*s\n", receiptSize-1, receipt)
	return err
}

// isPoison reports whether the handlers must fail on an entry until the last process has been killed.
func isPoison(id string, seq int64) bool { return seq == 2 && id[len(id)-1] < '2' }

// subscriberNode is the main function of a process that is killed. Its handlers fail, panic and hang. It prints a line
// when it has opened a case.
func subscriberNode(db string) error {
	ctx := context.Background()
	e, err := subscribeCrashing(ctx, os.Getenv(crashStore), db, os.Getenv(crashReceipts), 200*time.Millisecond, func(id string, seq int64) error {
		switch n := rand.IntN(40); {
		case n == 0:
			select {}
		case n == 1 || isPoison(id, seq):
			panic("poison")
		case n < 5:
			return errors.New("down")
		}
		time.Sleep(rand.N(5 * time.Millisecond))
		return nil
	})
	if err != nil {
		return err
	}
	go func() { _ = e.Run(ctx) }() // it ends with the process
	client, o := e.Operator().InDistrict("ward"), PermitOpening("")
	for o.At = (time.Time{}); ; time.Sleep(40 * time.Millisecond) {
		if a, err := client.OpenCase(ctx, o); err == nil { // the checks read from the log what was committed
			fmt.Println()
			_, _ = client.Do(ctx, a.Case, engine.Command{Event: engine.Claim, Actor: "an"})
			_, _ = client.Do(ctx, a.Case, engine.Command{Event: "verify", Actor: "an"})
		}
		_ = errors.Join(e.Retry(ctx, "mail"), e.Retry(ctx, "registry"))
	}
}

// Three nodes subscribe and work, and one after another is killed. No event is lost, none comes before the
// one that precedes it in its case, a repeat has the same id, and every task is done once.
func TestSubscribersSurviveKill9(t *testing.T) {
	testenv.NeedFull(t)
	kills := 4
	if os.Getenv(crashRounds) != "" {
		kills = roundsOf(t)
	}
	for _, kind := range []string{"sqlite", "postgres"} {
		t.Run(kind, func(t *testing.T) {
			ctx, db, receipts := t.Context(), crashStores[kind].fresh(t), filepath.Join(t.TempDir(), "receipts")
			s, err := crashStores[kind].open(ctx, db, true)
			Must(t, err)
			defer s.Close()
			CityWith(t, engine.Config{Store: s}, withTask.Replace(ProcedureTexts["permit"]))
			start := func() (kill func()) {
				cmd := exec.CommandContext(ctx, os.Args[0])
				cmd.Env, cmd.Stderr = append(os.Environ(), crashStore+"="+kind, crashDB+"="+db, crashReceipts+"="+receipts), os.Stderr
				out, err := cmd.StdoutPipe()
				Must(t, errors.Join(err, cmd.Start()))
				testenv.WaitFor(t, "a node to open its first case", func() { _, err = out.Read(make([]byte, 1)) })
				Must(t, err)
				return func() { _, _ = cmd.Process.Kill(), cmd.Wait() }
			}
			nodes := []func(){start(), start(), start()}
			for range kills {
				time.Sleep(rand.N(400 * time.Millisecond))
				i := rand.IntN(len(nodes))
				nodes[i]()
				nodes[i] = start()
			}
			for _, kill := range nodes {
				kill()
			}
			before, err := os.ReadFile(receipts)
			Must(t, err)

			e, err := subscribeCrashing(ctx, kind, db, receipts, time.Second, func(string, int64) error { return nil }) // nobody takes over from this one
			Must(t, err)
			c := CityOf(t, e, s)
			for try := 0; try == 0 || try < 5 && (err != nil || len(c.Parked()) > 0); try++ { // on a busy machine a handler or a claim may run out of time
				err = errors.Join(e.Retry(ctx, "mail"), e.Retry(ctx, "registry"), e.RunOnce(ctx))
			}
			Must(t, err)
			lengths := map[string]int64{}
			for _, row := range c.Rows("ward") {
				journalEntries := c.Entries("ward", row.ID)
				byProgram := slices.DeleteFunc(journalEntries, func(e journal.Entry) bool { return e.Actor != engine.ActorProgram })
				if row.Seq >= 3 && (len(byProgram) != 1 || row.State != "sign") {
					t.Errorf("case %s is in %s after %d moves of the program", row.ID, row.State, len(byProgram))
				}
				lengths[row.ID] = row.Seq
			}
			all, err := os.ReadFile(receipts)
			Must(t, errors.Join(err, checkReceipts(string(all), lengths)))
			t.Logf("%d cases; %d deliveries by the nodes, %d afterwards",
				len(lengths), strings.Count(string(before), "\n"), strings.Count(string(all[len(before):]), "\n"))
			c.CheckAudit()
		})
	}
}

// checkReceipts checks that every entry was delivered, in order within its case, and always under the same unique event
// ID. Each line has a case, a sequence number and an event ID. The lengths map has the length of each case's journal.
func checkReceipts(lines string, lengths map[string]int64) error {
	reached, ids, entries := map[string]int64{}, map[string]string{}, map[string]string{}
	for line := range strings.Lines(lines) {
		words := strings.Fields(line)
		seq, _ := strconv.ParseInt(words[1], 10, 64)
		entry, id := words[0]+" "+words[1], words[2]
		if seq > reached[words[0]]+1 {
			return fmt.Errorf("entry %s came after entry %d", entry, reached[words[0]])
		}
		if ids[entry] != "" && ids[entry] != id || entries[id] != "" && entries[id] != entry {
			return fmt.Errorf("entry %s has the id %s, which does not identify it", entry, id)
		}
		reached[words[0]], ids[entry], entries[id] = max(seq, reached[words[0]]), id, entry
	}
	if !maps.Equal(reached, lengths) {
		return fmt.Errorf("delivered up to %v, want %v", reached, lengths)
	}
	return nil
}

func TestDeliveryCheckerDetectsMissingReorderedOrInconsistentDeliveries(t *testing.T) {
	for lines, isSound := range map[string]bool{
		"a 1 x\na 2 y\na 1 x\na 2 y\n": true, "a 1 x\n": false, "a 2 y\na 1 x\n": false, "a 1 x\na 2 y\na 2 z\n": false, "a 1 x\na 2 x\n": false,
	} {
		if err := checkReceipts(lines, map[string]int64{"a": 2}); (err == nil) != isSound {
			t.Errorf("checkReceipts(%q) = %v, want an error: %t", lines, err, !isSound)
		}
	}
}
