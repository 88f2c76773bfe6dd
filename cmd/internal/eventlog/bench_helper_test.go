package eventlog

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"time"
)

// generatedHead is what other software writes before the first case.
const generatedHead = `<?xml version="1.0" encoding="UTF-8" ?>
<log xes.version="1.0" xes.features="nested-attributes" xmlns="http://www.xes-standard.org/">
	<extension name="Lifecycle" prefix="lifecycle" uri="http://www.xes-standard.org/lifecycle.xesext"/>
	<global scope="event">
		<string key="concept:name" value="UNKNOWN"/>
	</global>
`

// GenerateXES writes a deterministic XES log with the given number of cases and of events per case.
// Cases take a random walk, so that returns, ping-pong and ties occur. Each event has a time, an
// activity, one of 400 persons, one of 40 offices or EMPTY, a transition and an instance.
func GenerateXES(w io.Writer, cases, events int) error {
	b := bufio.NewWriterSize(w, 1<<16)
	dice := rand.New(rand.NewPCG(7, 11))
	b.WriteString(generatedHead)
	at := time.Date(2020, 1, 1, 7, 0, 0, 0, time.UTC)
	for c := range cases {
		fmt.Fprintf(b, "\t<trace>\n\t\t<string key=\"concept:name\" value=\"case-%d\"/>\n", c)
		at = at.Add(time.Duration(dice.IntN(600)) * time.Second)
		now, office := at, dice.IntN(40)
		for e := range events {
			if dice.IntN(2) == 0 {
				office = (office + dice.IntN(3) + 39) % 40
			}
			unit := fmt.Sprintf("Office %d", office)
			if dice.IntN(8) == 0 {
				unit = "EMPTY"
			}
			fmt.Fprintf(b, "\t\t<event>\n"+
				"\t\t\t<string key=\"org:group\" value=\"%s\"/>\n"+
				"\t\t\t<string key=\"concept:instance\" value=\"task-%d\"/>\n"+
				"\t\t\t<string key=\"org:resource\" value=\"Officer %d\"/>\n"+
				"\t\t\t<date key=\"time:timestamp\" value=\"%s\"/>\n"+
				"\t\t\t<string key=\"concept:name\" value=\"Step %d &amp; more\"/>\n"+
				"\t\t\t<string key=\"lifecycle:transition\" value=\"complete\"/>\n"+
				"\t\t</event>\n",
				unit, c*events+e, office*10+dice.IntN(10), now.Format("2006-01-02T15:04:05.000-07:00"), dice.IntN(25))
			now = now.Add(time.Duration(dice.IntN(5*86_400_000)) * time.Millisecond)
		}
		b.WriteString("\t</trace>\n")
	}
	b.WriteString("</log>\n")
	return b.Flush()
}
