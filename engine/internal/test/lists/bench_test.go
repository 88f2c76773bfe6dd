package lists

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// BenchmarkItems times a case that has an inspection for each item. Opening includes opening those inspections. The
// other timings are those of a case in which half of them have been answered.
func BenchmarkItems(b *testing.B) {
	for _, size := range []int{2, 20, 200} {
		var premises []input
		for n := range size {
			premises = append(premises, input{"address": fmt.Sprint(n, " High St"), "area": 100 + n, "keeper": "Bob Ray"})
		}
		halfAnswered := func(b *testing.B) (*town, string) {
			w := newTown(b).open(premises...).consult()
			children := w.show().Children
			for _, child := range children[:size/2] {
				w.answer(child.ID)
			}
			return w, children[size-1].ID
		}

		b.Run(fmt.Sprint("open/", size), func(b *testing.B) {
			w := newTown(b)
			for b.Loop() {
				w.open(premises...).consult()
			}
		})
		b.Run(fmt.Sprint("answer/", size), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				w, request := halfAnswered(b)
				b.StartTimer()
				w.answer(request)
			}
		})
		b.Run(fmt.Sprint("page/", size), func(b *testing.B) {
			w, _ := halfAnswered(b)
			for b.Loop() {
				w.show()
			}
		})
		b.Run(fmt.Sprint("audit/", size), func(b *testing.B) {
			w, _ := halfAnswered(b)
			for b.Loop() {
				Must(b, ErrOf(audit.Replay(b.Context(), w.Store, audit.Options{})))
			}
		})
	}
}

func (w *town) answer(inspection string) {
	Must(w.T, ErrOf(w.Do(w.T.Context(), inspection, engine.Command{Actor: "ivan", Event: "pass", Input: input{"found": 1}})))
	Must(w.T, w.RunOnce(w.T.Context()))
}
