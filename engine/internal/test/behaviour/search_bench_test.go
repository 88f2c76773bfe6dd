package behaviour

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// crowd is how many cases the ward of BenchmarkFind has: as many as a ward receives in a year.
const crowd = 8_000

// BenchmarkFind searches a ward's cases by name and by number.
func BenchmarkFind(b *testing.B) {
	for _, kind := range []string{"sqlite", "postgres"} {
		b.Run(kind, func(b *testing.B) {
			s, err := crashStores[kind].open(b.Context(), crashStores[kind].fresh(b), true)
			Must(b, err)
			defer s.Close()
			c := NewCity(b, s, nil)
			numbers := openCrowd(b, c)

			for _, q := range []struct {
				name, text string
				found      int
			}{
				{"a rare name", "Vương Thị Huệ", 1},
				{"one in a hundred", "Trần Thị Bình", 20},
				{"two in five", "Nguyễn Văn", 20},
				{"the end of a name", "thi binh", 20},
				{"a number", numbers[crowd/2], 1},
			} {
				b.Run(q.name, func(b *testing.B) {
					for b.Loop() {
						p, err := c.Cases(b.Context(), view.Query{Text: q.text, Limit: 20})
						if err != nil || len(p.Cases) != q.found {
							b.Fatalf("Cases(%q) = %d cases, %v; want %d", q.text, len(p.Cases), err, q.found)
						}
					}
				})
			}
		})
	}
}

// openCrowd opens the cases of BenchmarkFind, and returns their numbers. It uses many callers, so that the engine
// commits the cases in batches.
func openCrowd(b *testing.B, c *City) []string {
	const callers = 64
	numbers := make([]string, crowd)
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for n := caller; n < crowd; n += callers {
				o := PermitOpening("")
				o.At, o.Applicant = time.Time{}, ""
				o.Input["name"] = nameInCrowd(n)
				// Give each case its own file id. Cases that share a file are possible duplicates, and slow to open.
				o.Input["form"] = strings.Repeat(fmt.Sprintf("%05d", n), len(ScanID)/5) + "A"
				opened, err := c.OpenCase(b.Context(), o)
				if err != nil {
					b.Error(err)
					return
				}
				numbers[n] = opened.Number
			}
		})
	}
	all.Wait()
	Must(b, c.RunOnce(b.Context()))
	return numbers
}

func nameInCrowd(n int) string {
	switch {
	case n == 0:
		return "Vương Thị Huệ"
	case n%100 == 2:
		return "Trần Thị Bình"
	case n%5 < 2:
		return fmt.Sprintf("Nguyễn Văn %05d", n)
	}
	return fmt.Sprintf("Lê %05d", n)
}
