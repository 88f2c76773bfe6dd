package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// The case reaches Land at hour 4. It is due at hour 88, and the request is taken back at hour 100.
func TestWaitForNeedlessDocumentsIsTheTimeOfWhoeverAsked(t *testing.T) {
	const inQueue = "0 em open\n4 em pass unit=land\n"
	deskMayAsk := edited(licence, "title: Ask,", "title: Ask, by: [desk],")

	for _, c := range []struct{ name, procedure, story, asker string }{
		{"the holder", licence, inQueue + `4 binh claim
			10 binh ask lacks=plan reason
			20 em claim
			21 em note reason
			100 binh take_back reason`, "binh"},
		{"an officer who left the case in the queue", licence, inQueue + `10 cuc ask lacks=plan reason
			100 an take_back reason`, "cuc"},
		{"an officer of another unit", deskMayAsk, inQueue + `4 binh claim
			10 em ask lacks=plan reason
			100 em take_back reason`, "em"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, c.procedure, wardFile)
			w.play(c.story)
			a := attribution.Of(w.history())
			checkSums(t, a)
			if late, blamed := hours(a.Lateness), nameOf(a.Shares[0].Party); late != "12" || blamed != c.asker {
				t.Errorf("%s hours late, mostly through %s; want 12 and %s", late, blamed, c.asker)
			}
		})
	}
}
