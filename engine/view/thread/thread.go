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
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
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

// Where there are more lanes than these, some share one.
const (
	maxUnitLanes   = 8
	maxOfficeLanes = 6 // by one unit
)

// assignLanes gives every unit its lane, in the order in which the dossier reached
// them, and every office that was asked one right under the unit that asked.
// In a crowd, units that had the dossier for less than an hour of working time
// share the last lane, and offices asked by one unit share one.
func (s *drawing) assignLanes(cal *calendar.Calendar) {
	s.unitY, s.officeY = make([]px, len(s.t.Lanes)), make([]px, len(s.t.Consultations))
	passed := s.transitUnits(cal)
	for i, l := range s.t.Lanes {
		if !passed[i] {
			s.unitY[i] = s.addLane(s.laneName(l))
			s.addOfficeLanes(i)
		}
	}
	shared := px(0)
	for i := range s.t.Lanes {
		if !passed[i] {
			continue
		}
		if shared == 0 {
			shared = s.addLane(sprintf(s.lang, "nơi khác", "others"))
		}
		s.unitY[i] = shared
		s.addOfficeLanes(i)
	}
	s.bottom = s.laneY(max(0, len(s.lanes)-1)) + 260
}

// addLane adds a lane and gives its height.
func (s *drawing) addLane(name string) px {
	s.lanes = append(s.lanes, name)
	return s.laneY(len(s.lanes)-1)
}

// laneY returns the y coordinate of the i-th lane from the top.
func (s *drawing) laneY(i int) px { return top + 300 + s.pitch*px(i) }

func (s *drawing) laneName(l Lane) string {
	if s.compact && l.Short != "" {
		return l.Short
	}
	return l.Title
}

func (s *drawing) addOfficeLanes(unit int) {
	var asked []int
	for i, a := range s.t.Consultations {
		if a.By == unit {
			asked = append(asked, i)
		}
	}
	shared := px(0)
	if len(asked) > maxOfficeLanes {
		shared = s.addLane(sprintf(s.lang, "%d nơi", "%d offices", len(asked)))
	}
	for _, i := range asked {
		if s.officeY[i] = shared; shared == 0 {
			s.officeY[i] = s.addLane(s.laneName(s.t.Consultations[i].Office))
		}
	}
}

// transitUnits tells which units only passed the dossier on, if there are so many
// that they have to share a lane.
func (s *drawing) transitUnits(cal *calendar.Calendar) []bool {
	passed := make([]bool, len(s.t.Lanes))
	if len(passed) <= maxUnitLanes {
		return passed
	}
	held := make([]time.Duration, len(passed))
	for _, v := range s.t.Segments {
		held[v.Lane] += cal.Between(v.From, v.To)
	}
	n := 0
	for i, h := range held {
		if passed[i] = h < time.Hour; passed[i] {
			n++
		}
	}
	if n < 2 {
		clear(passed)
	}
	return passed
}

// Row draws a thread in a list, as wide as the axis and height pixels high:
// the past up to now, then a thin line to the limit. It has no names and no
// points.
func (a *Axis) Row(t *Thread, height int) string {
	const thick px = 50
	var p canvas
	a.drawToday(&p)
	line := a.visible(t)
	if len(line) == 0 {
		return p.svg("thread row", a.end(), px(height)*10, t.Label)
	}
	var lanes []int
	for _, s := range line {
		if !slices.Contains(lanes, s.Lane) {
			lanes = append(lanes, s.Lane)
		}
	}
	pitch := min(90, (px(height)*10-120)/px(max(1, len(lanes)-1)))
	y := func(lane int) px {
		return (px(height)*10-pitch*px(len(lanes)-1))/2 + pitch*px(slices.Index(lanes, lane))
	}
	for i, s := range line {
		p.segment(a, s, y(s.Lane), thick)
		if i > 0 && line[i-1].Lane != s.Lane && a.x(line[i-1].To) == a.x(s.From) {
			p.path("move", "M%v %vV%v", a.x(s.From), y(line[i-1].Lane), y(s.Lane))
		}
	}
	if a.isBeforeStart(t.Segments[0].From) {
		p.path("more", "M5 %vl-4 4l4 4", y(line[0].Lane)-40)
	}
	a.drawLimit(&p, line, y)
	return p.svg("thread row", a.end(), px(height)*10, t.Label)
}

// visible gives the stretches that the axis shows, equal neighbours as one.
func (a *Axis) visible(t *Thread) []Segment {
	var line []Segment
	for _, s := range t.Segments {
		if !a.now.IsZero() && s.To.After(a.now) {
			s.To = a.now
		}
		if a.x(s.To) == 0 || s.To.Before(s.From) {
			continue // before the axis, or after now
		}
		if n := len(line) - 1; n >= 0 && line[n].Lane == s.Lane && line[n].Kind == s.Kind && a.x(line[n].To) == a.x(s.From) &&
			(line[n].Due.Equal(s.Due) || !isOverdue(line[n].Due, line[n].To) && !isOverdue(s.Due, s.From)) {
			line[n].To, line[n].Due = s.To, s.Due
			continue
		}
		line = append(line, s)
	}
	return line
}

// isOverdue reports whether a limit, if there is one, lies before an instant.
func isOverdue(due, at time.Time) bool { return !due.IsZero() && due.Before(at) }

// drawLimit marks the limit of the last stretch: where it was passed, or how far
// away it is.
func (a *Axis) drawLimit(p *canvas, line []Segment, y func(int) px) {
	last, until := line[len(line)-1], a.now
	if last.Due.IsZero() || last.Kind > Unknown {
		return
	}
	if until.IsZero() {
		until = last.To
	}
	x := a.x(last.Due)
	if last.Due.Before(until) {
		then := last
		if i := slices.IndexFunc(line, func(s Segment) bool { return s.To.After(last.Due) }); i >= 0 {
			then = line[i]
		}
		if !a.isBeforeStart(last.Due) {
			p.path("due late", "M%v %vv18", max(x, 10), y(then.Lane)-90)
		}
		return
	}
	if a.now.IsZero() {
		return
	}
	here := y(last.Lane)
	if a.isAfterEnd(last.Due) {
		p.path("left", "M%v %vH%vm-5-5l5 5l-5 5", a.x(a.now), here, x-10)
		return
	}
	x = min(x, a.end()-10)
	p.path("left", "M%v %vH%v", a.x(a.now), here, x)
	p.path("due", "M%v %vv16", x, here-80)
}

// segment draws a piece of the line, red from its limit on.
func (p *canvas) segment(a *Axis, s Segment, y, thick px) {
	from, to := a.x(s.From), a.x(s.To)
	if to-from < 8 { // what was short is still seen
		from = max(0, to-8)
	}
	late := to
	if s.Kind <= Unknown && !s.Due.IsZero() && s.Due.Before(s.To) {
		late = min(max(from, a.x(s.Due)), to)
	}
	if late > from {
		p.piece(s.Kind, "", from, late, y, thick)
	}
	if to > late {
		p.piece(s.Kind, " late", late, to, y, thick)
	}
}

var kindClasses = [...]string{"claimed", "open", "unseen", "applicant", "office", "suspended"}

func (p *canvas) piece(k Kind, late string, from, to, y, thick px) {
	if k == Unclaimed { // an outline, drawn inside its own thickness
		p.path(kindClasses[k]+late, "M%v %vH%vv%vH%[1]vz", from, y-thick/2+6, to, thick-12)
		return
	}
	p.path(kindClasses[k]+late, "M%v %vH%v", from, y, to)
}

// drawMarkers draws now and the limits, and writes under the lanes what they are.
func (s *drawing) drawMarkers() {
	type mark struct {
		at    px
		words string
		class string
	}
	var marks []mark
	s.height = s.bottom + 240
	s.drawResult()
	at, word := s.t.Now, sprintf(s.lang, "bây giờ", "now")
	if !s.t.ViewedAt.IsZero() {
		at, word = s.t.ViewedAt, sprintf(s.lang, "lúc đó", "then")
	}
	if !at.IsZero() {
		x := s.axis.x(at)
		s.path("now", "M%v %vV%v", x, top-60, s.bottom+40)
		marks = append(marks, mark{x, word + " " + s.axis.cal.Local(at).Format("15:04"), "strong"})
	}
	for _, l := range s.t.Limits {
		x, late := s.axis.x(l.At), ""
		if l.Late {
			late = " late"
		}
		s.drawVertical("due"+late, x, top+40, s.bottom+40)
		s.path("flag"+late, "M%v %vh-9v9h9z", x, top+40)
		marks = append(marks, mark{x, l.Text, "name" + late})
	}
	slices.SortStableFunc(marks, func(a, b mark) int { return cmp.Compare(a.at, b.at) })
	for _, m := range marks {
		words := truncate(m.words, textSize, s.width)
		long := textWidth(words, textSize)
		if x := m.at + 50; x+long <= s.width {
			s.text(m.class, x, s.placeCaption(x, x+long), words)
			continue
		}
		x := max(m.at-50, long)
		s.text(m.class+" end", x, s.placeCaption(x-long, x), words)
	}
}

// placeCaption finds the first line under the lanes with room for words, and gives its
// height.
func (s *drawing) placeCaption(left, right px) px {
	for y := s.bottom + 170; ; y += 180 {
		if b := (box{left - 30, y - 130, right + 30, y + 40}); s.isFree(b) {
			s.taken = append(s.taken, b)
			s.height = max(s.height, y+70)
			return y
		}
	}
}

// drawResult measures the time between the result and its limit: time saved is as
// long as time lost.
func (s *drawing) drawResult() {
	if s.t.Result.IsZero() || len(s.t.Limits) == 0 {
		return
	}
	done, due, late := s.axis.x(s.t.Result), s.axis.x(s.t.Limits[0].At), ""
	if s.t.Result.After(s.t.Limits[0].At) {
		late = " late"
	}
	left, right, y := min(done, due), max(done, due), s.bottom+120
	s.path("gain"+late, "M%v %vv12M%[1]v %[3]vH%v", done, y-60, y, due)
	words := truncate(s.t.ResultText, textSize, left-70)
	from := left - 70 - textWidth(words, textSize)
	if words != "" {
		s.text("strong"+late, from, y+50, words)
	}
	s.taken = append(s.taken, box{from, y - 80, right + 20, y + 90})
}

// drawEntries draws the points, and their numbers where there is room: under the line or, where
// an upright goes down from there, over it or beside.
func (s *drawing) drawEntries() {
	radius := px(31)
	if s.compact {
		radius = 23
	}
	for i, e := range s.t.Entries {
		x, y := s.axis.x(e.At), s.unitY[e.Lane]
		if e.Refused {
			end := y + sign(s.unitY[e.Toward]-y)*s.pitch*55/100
			s.drawVertical("refused", x, y, end)
			s.path("refused", "M%v %vh18", x-90, end)
		}
		s.circle("entry", x, y, radius)
		if i == len(s.t.Entries)-1 && s.t.Now.IsZero() {
			s.circle("end", x, y, radius+19)
		}
		if s.compact || e.Number == 0 {
			continue
		}
		number := strconv.FormatInt(e.Number, 10)
		half := textWidth(number, numberSize) / 2
		for _, to := range [][2]px{{0, 190}, {0, -100}, {half + 50, 190}, {half + 50, -100}} {
			at, base := x+to[0], y+to[1]
			if b := (box{at - half - 15, base - 100, at + half + 15, base + 5}); b.right <= s.width && s.isFree(b) && !slices.ContainsFunc(s.verticals, b.overlaps) {
				s.taken = append(s.taken, b)
				s.text("figure mid", at, base, number)
				break
			}
		}
	}
}

// fadeLater lays a veil over what came after the instant that somebody looks at.
func (s *drawing) fadeLater() {
	if !s.t.ViewedAt.IsZero() {
		s.path("later", "M%v %vH%vV%vH%[1]vz", s.axis.x(s.t.ViewedAt)+45, top-60, s.width, s.bottom+40)
	}
}

// drawFindings draws a numbered ring at the entry that proves a finding, and small
// ones at those it cites. A ring that finds no room is left out: the list of
// entries has them all.
func (s *drawing) drawFindings() {
	const radius px = 95
	for _, f := range s.t.Findings {
		for _, c := range f.Cites {
			e := s.t.Entries[c]
			s.circle("cited", s.axis.x(e.At), s.unitY[e.Lane], 65)
		}
		e := s.t.Entries[f.Entry]
		x, y := s.axis.x(e.At), s.unitY[e.Lane]
		for _, to := range [][2]px{{170, -170}, {390, -170}, {-170, -170}, {-390, -170}, {170, 170}, {390, 170}, {-170, 170}, {-390, 170}} {
			cx, cy := x+to[0], y+to[1]
			b := box{cx - radius - 15, cy - radius - 15, cx + radius + 15, cy + radius + 15}
			if b.left < 0 || b.right > s.width || !s.isFree(b) {
				continue
			}
			s.taken = append(s.taken, b)
			s.path("lead", "M%v %vL%v %v", x, y, cx, cy)
			s.overlay.circle("ring", cx, cy, radius)
			s.overlay.text("found mid", cx, cy+45, strconv.Itoa(f.Number))
			break
		}
	}
}
