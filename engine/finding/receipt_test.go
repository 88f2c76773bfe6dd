package finding_test

import "testing"

// earlier is the story of a case that was entered at an instant, and received on paper before.
func earlier(entered, received string) string {
	return entered + " desk2 open\n" +
		entered + " desk2 correction.received_earlier reason stated=" + received + "\n" +
		entered + " appraiser correction.confirm"
}

func TestACaseEnteredOnTheNextWorkingDay(t *testing.T) {
	for name, story := range map[string]string{
		"the same day":                        earlier("06/03/2026 16:00", "06/03/2026_07:10"),
		"Friday, entered after Monday closed": earlier("09/03/2026 17:40", "06/03/2026_08:00"),
		"before the long holiday":             earlier("23/02/2026 10:00", "13/02/2026_16:00"),
		"on Saturday":                         earlier("09/03/2026 10:00", "07/03/2026_09:00"),
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(story)
			w.nothingBut()
		})
	}
}

// The three days for a request run from the receipt, and whoever used them up answers.
func TestARequestForAttachmentsCountsFromTheReceipt(t *testing.T) {
	const ask = " appraiser ask reason lacks=drawings"
	for name, c := range map[string]struct {
		story string
		want  []string
	}{
		"in time":                {earlier("03/03/2026 10:00", "02/03/2026_10:00") + "\n05/03/2026 10:00" + ask, nil},
		"the holder was slow":    {earlier("03/03/2026 10:00", "02/03/2026_10:00") + "\n06/03/2026 10:00" + ask, []string{"held appraiser/appraiser"}},
		"the desk had it longer": {earlier("06/03/2026 09:00", "02/03/2026_10:00") + "\n06/03/2026 10:00" + ask, []string{"held desk/desk2"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(c.story)
			w.wantParties("improper-supplement", c.want...)
		})
	}
	w := newWorld(t, "permit", standard(t))
	w.play(`
		02/03/2026 10:00 desk open
		02/03/2026 11:00 appraiser2 claim
		06/03/2026 09:00 desk correction.void reason
		06/03/2026 09:00 appraiser correction.confirm`)
	w.follow()
	w.play("06/03/2026 09:10 desk open\n06/03/2026 10:00" + ask)
	w.wantParties("improper-supplement", "held appraiser/appraiser2")
}
