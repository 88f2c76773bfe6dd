package finding_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
)

// See [world.do] for the notation of stories.

func TestOpenCaseIsLoopingIfItKeepsComingBackOrHasUnsettledLoop(t *testing.T) {
	const (
		round    = "\n03/03/2026 09:00 a forward unit=e reason\n03/03/2026 09:00 e forward unit=a reason"
		returned = "\n03/03/2026 09:00 a not_ours reason\n03/03/2026 09:00 office place unit=a"
		shown    = "\n03/03/2026 09:00 a show"
	)
	for _, c := range []struct {
		name, story string
		want        bool
	}{
		{"never passed", "", false},
		{"forwarded and back", round, true},
		{"a new step ends that dispute", round + shown, false},
		{"returned twice without progress", returned + returned, true},
	} {
		w := newTask(t)
		w.play(begun + c.story)
		wantEqual(t, c.name, finding.IsLooping(w.machine, w.c, w.findings), c.want)
	}
}
