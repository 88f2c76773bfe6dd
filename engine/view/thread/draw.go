package thread

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Size is the room for a whole thread. A small drawing is made as such, never
// by shrinking a large one: letters keep their size.
type Size struct {
	width, gutter, pitch, thickness px // gutter is for the names of the units
	compact                         bool
}

var (
	Wide  = Size{width: 13100, gutter: 2360, pitch: 440, thickness: 80}              // 1310 pixels, over the width of a page
	Phone = Size{width: 3580, gutter: 700, pitch: 340, thickness: 60, compact: true} // 358 pixels, with short names and no numbers
)

// Draw draws a whole thread: days, lanes with their names, the line with its
// entries, limits, now and findings. Its height follows from the lanes.
func Draw(t *Thread, cal *calendar.Calendar, size Size, l i18n.Lang) string {
	s := drawing{Size: size, t: t, lang: l, axis: threadAxis(t, cal, size.gutter, size.width-80)}
	s.assignLanes(cal)
	s.drawDays()
	s.drawLanes()
	s.drawMarkers()
	s.drawConsultations()
	s.drawLine()
	s.drawFindings()
	s.drawEntries()
	s.fadeLater()
	s.WriteString(s.overlay.String())
	class := "thread"
	if size.compact {
		class += " brief"
	}
	return s.svg(class, size.width, s.height, t.Label)
}

// top is where the lanes begin, under the days.
const top px = 300

// drawing is a drawing in the making.
type drawing struct {
	canvas
	Size
	t         *Thread
	lang      i18n.Lang
	axis      *Axis
	lanes     []string // names from top to bottom
	unitY     []px     // where the lane of each unit lies
	officeY   []px     // where that of each office asked lies
	bottom    px       // of the lanes
	height    px
	taken     []box  // by words and rings
	verticals []box  // by uprights, which rings may cover but numbers may not stand on
	overlay   canvas // drawn last: numbered rings
}

// box is room that is taken: what comes later gives way.
type box struct{ left, top, right, bottom px }

func (b box) overlaps(o box) bool {
	return b.left < o.right && o.left < b.right && b.top < o.bottom && o.top < b.bottom
}

func (s *drawing) isFree(b box) bool { return !slices.ContainsFunc(s.taken, b.overlaps) }

// drawDays draws the days with their names, and then the folds.
func (s *drawing) drawDays() {
	for i, d := range s.axis.columns {
		if d.foldedDays > 0 {
			s.path("fold", "M%v %vV%vM%v %[2]vV%[3]v", d.x+60, top, s.bottom, d.end-60)
			continue
		}
		class := "rule"
		if i > 0 && d.first > s.axis.columns[i-1].last+1 {
			class = "rule gap"
		}
		s.path(class, "M%v %vV%v", d.x, top-60, s.bottom)
		_, month, day := d.first.Civil()
		date := sprintf(s.lang, "%02d/%02d", "%d %.3s", day, month)
		words, name := date, d.first.Weekday() // as fully as it fits; in no room at all, the date of some days
		for _, w := range []string{i18n.Weekday(name).In(s.lang) + " " + date, i18n.ShortWeekday(name).In(s.lang) + " " + date, date, strconv.Itoa(day)} {
			if textWidth(w, textSize)+80 <= d.end-d.x {
				words = w
				break
			}
		}
		s.drawHeading(d.x+50, words)
	}
	s.path("rule", "M%v %vV%v", s.axis.end(), top-60, s.bottom)
	for _, d := range s.axis.columns {
		if words := sprintf(s.lang, "%d ngày", "%d days", d.foldedDays); d.foldedDays > 0 {
			s.drawHeading((d.x+d.end-textWidth(words, textSize))/2, words)
		}
	}
}

// drawHeading writes words over the lanes, if nothing else stands there.
func (s *drawing) drawHeading(x px, words string) {
	b := box{x - 20, top - 230, x + textWidth(words, textSize) + 20, top - 60}
	if b.right <= s.width && s.isFree(b) {
		s.taken = append(s.taken, b)
		s.text("day", x, top-100, words)
	}
}

// drawLanes writes the units: over their lanes or, where there is little room, beside them in
// two lines.
func (s *drawing) drawLanes() {
	for i, name := range s.lanes {
		y := s.laneY(i)
		if !s.compact {
			s.path("lane", "M0 %vH%v", y, s.axis.end())
			name = truncate(name, textSize, s.gutter-30)
			s.text("name", 0, y-70, name)
			s.taken = append(s.taken, box{0, y - 190, textWidth(name, textSize), y - 30})
			continue
		}
		s.path("lane", "M%v %vH%v", s.gutter, y, s.axis.end())
		first, second := twoLines(name, numberSize, s.gutter-30)
		if second != "" {
			s.text("name figure", 0, y+120, second)
			y -= 80
		}
		s.text("name figure", 0, y+40, first)
	}
	if s.compact {
		s.taken = append(s.taken, box{0, top, s.gutter - 20, s.bottom})
	}
}

// drawVertical draws a line between two heights.
func (s *drawing) drawVertical(class string, x, from, to px) {
	s.path(class, "M%v %vV%v", x, from, to)
	s.verticals = append(s.verticals, box{x - 10, min(from, to), x + 10, max(from, to)})
}

// drawLine draws where the dossier was, and the uprights between the lanes.
func (s *drawing) drawLine() {
	for i, v := range s.t.Segments {
		y := s.unitY[v.Lane]
		s.segment(s.axis, v, y, s.thickness)
		if i == 0 || s.unitY[s.t.Segments[i-1].Lane] == y || s.axis.x(s.t.Segments[i-1].To) != s.axis.x(v.From) {
			continue
		}
		x, from := s.axis.x(v.From), s.unitY[s.t.Segments[i-1].Lane]
		s.drawVertical("move", x, from, y)
		if tip := "l-5 8z"; v.Returned {
			if y < from {
				tip = "l-5-8z"
			}
			s.path("head", "M%v %vh10"+tip, x-50, (from+y)/2-sign(y-from)*40)
		}
	}
}

// drawConsultations draws the offices that were asked at the same time.
func (s *drawing) drawConsultations() {
	for i, a := range s.t.Consultations {
		from, to, y, by := s.axis.x(a.From), s.axis.x(s.consultationEnd(a)), s.officeY[i], s.unitY[a.By]
		s.path("asked", "M%v %vH%v", from, y, to)
		s.drawVertical("move", from, by, y)
		if !a.To.IsZero() {
			s.drawVertical("move", to, y, by)
		}
	}
}

// consultationEnd is when an office answered, or as far as the drawing knows.
func (s *drawing) consultationEnd(a Consultation) time.Time {
	switch {
	case !a.To.IsZero():
		return a.To
	case !s.t.Now.IsZero():
		return s.t.Now
	}
	return s.axis.columns[len(s.axis.columns)-1].to
}

func sign(v px) px {
	if v < 0 {
		return -1
	}
	return 1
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
	return s.laneY(len(s.lanes) - 1)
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
