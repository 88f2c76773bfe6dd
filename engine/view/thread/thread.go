// Package thread draws the way of one dossier as an SVG picture: one line that
// runs through the units that held it, from left to right in working time.
//
// The line says by its form what state the dossier was in, and by its colour
// whether it was late; handovers are uprights between the lanes of the units.
// The same model is drawn over the width of a page (Draw), on a phone, or as a
// row of a list (Axis.Row), and it can be filled from our own journals, from
// logs of other systems and from daily lists alike. What is shown here is shown
// in words elsewhere: a drawing is never the only place of a fact.
//
// The package reads no journal, decides nothing and knows no page. It computes
// in tenths of a pixel, so every machine draws the same. Style has the rules of
// style that a page needs to show its drawings.
//
//	t := thread.Thread{Lanes: []thread.Lane{{Title: "Văn phòng"}}, Stretches: []thread.Segment{
//		{From: monday, To: tuesday, Kind: thread.Claimed, Due: monday.Add(6 * time.Hour)},
//	}}
//	svg := thread.Draw(&t, cal, thread.Wide, i18n.VI)
package thread

import (
	"time"
)

// Thread is the way of one dossier. Lanes are referred to by their index.
type Thread struct {
	// Lanes are the units, in the order in which the dossier first reached them.
	Lanes []Lane
	// Segments are the line, the earliest first. Where one begins at the instant
	// the last one ended, the line goes on, if need be to another lane.
	Segments []Segment
	// Consultations are other offices whose answer it waited for, all at the same time.
	Consultations []Consultation
	// Entries are the points on the line, the earliest first.
	Entries []Entry
	// Limits are the due instants to be marked.
	Limits []Limit
	// Findings are signs to check, each at the entry that proves it.
	Findings []Finding
	// Result is when the result was there, if its distance to the first limit is to
	// be measured; ResultText say how long that is, "sớm 10 giờ".
	Result     time.Time
	ResultText string
	// Now is the instant as of which this is drawn; zero for a dossier that has ended.
	Now time.Time
	// ViewedAt is an earlier instant that somebody looks at: what came later is faint. Zero: the
	// whole counts.
	ViewedAt time.Time
	// Label says the whole in a sentence, for whoever cannot see it.
	Label string
}

// Lane is a unit. Short names it on a phone; without one its title is cut.
type Lane struct{ Title, Short string }

// Kind is how a dossier spent a stretch of time.
type Kind uint8

// Only the first three can be late.
const (
	Claimed           Kind = iota // an officer has it: solid
	Unclaimed                     // the unit has it, and nobody claimed it: hollow
	Unknown                       // nobody knows who had it: a thin line
	WaitsForApplicant             // waits for the applicant, or for a date: dashed
	WaitsForOffice                // waits for another office: dotted
	Suspended                     // suspended, charged to nobody: sparse dots
)

// Segment is a time that a dossier spent in one lane and in one way.
type Segment struct {
	Lane     int
	From, To time.Time
	Kind     Kind
	// Due is the limit for this stretch, from which on it is late; zero for none.
	Due time.Time
	// Returned: the dossier was sent back here to be done again.
	Returned bool
}

// Consultation is another office that the unit of a lane asked. To is zero while it
// has not answered.
type Consultation struct {
	Office   Lane
	By       int
	From, To time.Time
}

// Entry is an entry of the journal.
type Entry struct {
	Lane   int
	At     time.Time
	Number int64 // in its journal; 0 is not written
	// Refused: the move did not go through. Toward is the lane it was meant for.
	Refused bool
	Toward  int
}

// Limit is a due instant with the words that say what is due: "hạn bước này hết
// thứ ba 15/12".
type Limit struct {
	At   time.Time
	Text string
	Late bool
}

// Finding is a sign to check, by the number it bears in the page. Entry and
// Cites are indexes of entries: the last that proves it, and the others.
type Finding struct {
	Number int
	Entry  int
	Cites  []int
}
