package decider

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

var printWalks = flag.Bool("walks", false, "print all that the walks of testdata/golden/editions.txt record")

// Auditors replay old journals with new programs, so a released edition of the rules must decide for ever as it did.
// Each line of the golden file names a random walk (see editionWalk) by its edition, procedure, seed and number of
// steps. The rest of the line is the result: the numbers of entries and refusals, and the digest "decided".
//
// The digest covers the bytes of the entries, and the codes and fields of the refusals, but not the wording of
// messages. For a released edition, it may change only in a commit that changes nothing but the walks or their
// procedures. Any other difference means that a new rule has to go behind a new edition.
//
// To see a difference, run this at both commits and compare the output:
//
//	go test -run 'TestEachRulesEditionDecidesAsRecorded/9-permit-1$' -walks
//
// To add a walk, add a line with its first four columns, and run the test with -update.
func TestEachRulesEditionDecidesAsRecorded(t *testing.T) {
	const file = "testdata/golden/editions.txt"
	golden, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(strings.TrimSpace(string(golden)), "\n")
	hasWalks := map[journal.Edition]bool{}
	for i, want := range lines {
		var edition journal.Edition
		var seed, steps int
		var name string
		if _, err := fmt.Sscanf(want, "%d %s seed=%d steps=%d", &edition, &name, &seed, &steps); err != nil {
			t.Fatalf("%s:%d: %v", file, i+1, err)
		}
		hasWalks[edition] = true

		t.Run(fmt.Sprintf("%d-%s-%d", edition, name, seed), func(t *testing.T) {
			w := newEditionWalk(t, edition, name, seed)
			w.run(steps)
			lines[i] = fmt.Sprintf("%d %s seed=%d steps=%d entries=%d refusals=%d decided=%.6x",
				edition, name, seed, steps, w.entries, w.refusals, sha256.Sum256(w.decided))
			if lines[i] != want && !*update {
				t.Errorf("the walk differs from %s:\n got %s\nwant %s", file, lines[i], want)
			}
		})
	}

	// The newest edition can change until it is released, so it need not have walks.
	for edition := journal.FirstRulesEdition; edition < journal.RulesEdition; edition++ {
		if !hasWalks[edition] {
			t.Errorf("%s has no walk under edition %d", file, edition)
		}
	}
	if *update {
		if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// walkRecord holds all that a walk has decided. The digests depend on every byte of its format.
type walkRecord struct {
	decided           []byte
	entries, refusals int
}

// note adds a line to r.decided, with a "|" between the columns.
func (r *walkRecord) note(columns ...string) {
	line := strings.Join(columns, "|") + "\n"
	r.decided = append(r.decided, line...)
	if *printWalks {
		fmt.Print(line)
	}
}

func (r *walkRecord) noteCommand(id string, now time.Time, cmd *Command) {
	r.note("send", quoteUnlessEmpty(id), now.In(local).Format(time.RFC3339Nano), quoteUnlessEmpty(cmd.Actor),
		quoteUnlessEmpty(cmd.Event))
}

func (r *walkRecord) noteRefusal(refusal *casefile.Refusal) {
	r.refusals++
	var fields strings.Builder
	for _, field := range refusal.Fields {
		fields.WriteString("{")
		if field.Key != "" {
			fmt.Fprintf(&fields, "Key:%+q ", field.Key)
		}
		fmt.Fprintf(&fields, "Problem:%+q ", field.Problem)
		if !field.Reason.IsZero() {
			fields.WriteString("Reason:text ")
		}
		fields.WriteString("},")
	}
	r.note("refused", quoteUnlessEmpty(string(refusal.Code)), fields.String())
}

func (r *walkRecord) noteFailure(err error) {
	isNotRelated := ""
	if errors.Is(err, ErrNotRelated) {
		isNotRelated = "true"
	}
	r.note("failed", isNotRelated)
}

func (r *walkRecord) noteCandidates(officers []string) {
	var list strings.Builder
	for _, officer := range officers {
		fmt.Fprintf(&list, "%+q,", officer)
	}
	r.note("candidates", list.String())
}

func quoteUnlessEmpty(s string) string {
	if s == "" {
		return ""
	}
	return strconv.QuoteToASCII(s)
}
