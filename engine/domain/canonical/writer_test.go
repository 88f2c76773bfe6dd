package canonical_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/canonical"
)

func TestWriterPanicsAtTagZeroAndAtAGroupOutOfOrder(t *testing.T) {
	for name, misuse := range map[string]func(*canonical.Writer){
		"tag 0": func(w *canonical.Writer) { w.Uint(0, 1) },
		"a group before the last field": func(w *canonical.Writer) {
			w.Uint(2, 1)
			w.Begin(1)
		},
		"a field before a group that was omitted": func(w *canonical.Writer) {
			w.EndOptional(w.Begin(2))
			w.Uint(1, 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("the writer did not panic")
				}
			}()
			misuse(canonical.NewWriter(nil))
		})
	}
}
