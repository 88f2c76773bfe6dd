package eventlog

import (
	"strings"
	"testing"
)

func TestDateParserAcceptsTwelveHourTimesAndTimeWrittenBeforeDate(t *testing.T) {
	for text, want := range map[string]string{
		"13/1/2026 8:05 CH":     "2026-01-13T20:05:00",
		"13/1/2026 12:05:07 am": "2026-01-13T00:05:07",
		"13/1/2026 12:05PM":     "2026-01-13T12:05:00",
		"08:05 13/01/2026":      "2026-01-13T08:05:00",
		"13/1/2026 13:05 PM":    "",
	} {
		if got, ok := DateOrder("dd/mm/yyyy").reformat(text); ok != (want != "") || ok && got != want {
			t.Errorf("%q is read as %q, %v", text, got, ok)
		}
	}
}

func TestCSVSeparatorDeclaredInSepLineIsDetectedWithAnyLineEnding(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		traces, _, err := openAll(strings.NewReader("sep=;"+end+"id;a,b,id"+end+"1;x,y,z"+end), "log.csv", Options{Case: "id"})
		if err != nil || traces[0].ID() != "1" || traces[0].Events[0].Line != 3 {
			t.Errorf("%q: %v, %v; want case 1 in line 3", end, traces, err)
		}
	}
}
