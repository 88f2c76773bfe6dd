package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

func TestResultThatIsSentOnlineCannotBeSignedWithoutItsFile(t *testing.T) {
	online := Recipient{ResultBy: procedure.ResultOnline, MayDownload: true}
	for _, tt := range []struct {
		name      string
		recipient Recipient
		hasFile   bool
		want      casefile.Code
	}{
		{"online, with the file", online, true, ""},
		{"online, on paper", online, false, casefile.CodeNeeds},
		{"online, but downloads are off", Recipient{ResultBy: procedure.ResultOnline}, false, ""},
		{"by post", Recipient{ResultBy: procedure.ResultByPost, MayDownload: true}, false, ""},
	} {
		w := newWorld(t, "extract")
		w.doAll(t, "02 09:00 duc open form copies=1 unit=north", "02 10:00 han submit")

		sign := w.cmd("le sign signed")
		sign.Recipient = &tt.recipient
		if tt.hasFile {
			sign.Documents[0].Files = journal.Files("").With(committed("scan"))
		}
		if got := codeOfRefusal(t, w.send(t, sign, inMarch("02 11:00"))); got != tt.want {
			t.Errorf("%s: the refusal is %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestDeliveryByPostNeedsAnAddress(t *testing.T) {
	for input, want := range map[string]casefile.Code{
		"result_by=post":             casefile.CodeNeeds,
		"result_by=post address=Elm": "",
		"result_by=counter":          "",
	} {
		w := newWorld(t, "extract")
		open := w.cmd("duc open form copies=1 unit=north " + input)
		open.Recipient = new(Recipient)
		if got := codeOfRefusal(t, w.send(t, open, inMarch("02 09:00"))); got != want {
			t.Errorf("with %s, the refusal is %q, want %q", input, got, want)
		}
	}
}
