package thread

import (
	_ "embed" // the style
	"encoding/xml"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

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

// sprintf chooses between two languages.
func sprintf(l i18n.Lang, vi, en string, args ...any) string {
	return fmt.Sprintf(i18n.Text{VI: vi, EN: en}.In(l), args...)
}

// Style is the style sheet of the drawings. Its first rule names the colours,
// which the rest of a page may use too.
//
//go:embed thread.css
var Style string

// px is a length in tenths of a pixel.
type px int

func (v px) String() string {
	s := ""
	if v < 0 {
		s, v = "-", -v
	}
	s += strconv.Itoa(int(v / 10))
	if v%10 != 0 {
		s += "." + strconv.Itoa(int(v%10))
	}
	return s
}

// canvas writes the elements of a drawing.
type canvas struct{ strings.Builder }

// path draws a path. Its data is a format for lengths.
func (p *canvas) path(class, data string, lengths ...any) {
	p.WriteString(`<path class="` + class + `" d="`)
	fmt.Fprintf(p, data, lengths...)
	p.WriteString(`"/>`)
}

func (p *canvas) circle(class string, x, y, r px) {
	fmt.Fprintf(p, `<circle class="%s" cx="%v" cy="%v" r="%v"/>`, class, x, y, r)
}

// text writes words from x on.
func (p *canvas) text(class string, x, y px, words string) {
	fmt.Fprintf(p, `<text class="%s" x="%v" y="%v">%s</text>`, class, x, y, escape(words))
}

// svg closes the drawing.
func (p *canvas) svg(class string, width, height px, label string) string {
	role := `aria-hidden="true"`
	if label != "" {
		role = `role="img" aria-label="` + escape(label) + `"`
	}
	return fmt.Sprintf(`<svg class="%s" viewBox="0 0 %v %v" width="%[2]v" height="%[3]v" %s>%s</svg>`, class, width, height, role, p.String())
}

func escape(s string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(s)) // a builder takes everything
	return b.String()
}

// Standalone makes a drawing a file of its own, with its style. fonts is a style sheet with
// Alegreya Sans; in a wider letter labels may touch.
func Standalone(drawing, fonts string) string {
	head, body, _ := strings.Cut(drawing, ">")
	return head + ` xmlns="http://www.w3.org/2000/svg"><style>` + fonts + Style + "</style>" + body + "\n"
}

// Sizes of letters in a drawing, as in the style sheet.
const (
	textSize   px = 150
	numberSize px = 130
)

// advances are the widths of the letters from the space to the tilde, in
// thousandths of their size: Alegreya Sans 700, the widest of those used.
var advances = [...]int{
	151, 264, 354, 549, 450, 854, 711, 205, 295, 300, 383, 480, 229, 304, 229, 284, 475, 475, 475, 475, 475, 475, 475, 475, 475, 475, 229, 229, 480, 480, 480, 340,
	844, 600, 579, 517, 655, 509, 456, 598, 696, 295, 335, 584, 433, 797, 695, 643, 553, 649, 590, 498, 503, 638, 587, 903, 623, 558, 547, 295, 284, 295, 441, 444,
	389, 481, 523, 385, 526, 472, 329, 500, 533, 261, 285, 495, 263, 807, 529, 494, 518, 519, 348, 384, 338, 522, 445, 698, 461, 447, 424, 295, 307, 295, 480,
}

// textWidth is how much room words take; accents take none, and letters of other
// scripts as much as they are high.
func textWidth(words string, size px) px {
	sum := 0
	for _, r := range norm.NFD.String(words) {
		switch {
		case r >= ' ' && r <= '~':
			sum += advances[r-' ']
		case r == 'đ' || r == 'Đ':
			sum += 680
		case r == '\u031b': // the horn of ơ and ư
			sum += 40
		case !unicode.Is(unicode.Mn, r):
			sum += 1000
		}
	}
	return px((sum*int(size) + 999) / 1000)
}

// twoLines breaks words at a space into two lines, of which the second is cut.
func twoLines(words string, size, room px) (first, second string) {
	if textWidth(words, size) <= room {
		return words, ""
	}
	for i, r := range words {
		if r == ' ' && textWidth(words[:i], size) <= room {
			first, second = words[:i], words[i+1:]
		}
	}
	if first == "" {
		return truncate(words, size, room), ""
	}
	return first, truncate(second, size, room)
}

// truncate shortens words that do not fit.
func truncate(words string, size, room px) string {
	if textWidth(words, size) <= room {
		return words
	}
	whole := []rune(norm.NFC.String(words))
	for n := len(whole) - 1; n > 0; n-- {
		if s := strings.TrimRight(string(whole[:n]), " ,-") + "…"; textWidth(s, size) <= room {
			return s
		}
	}
	return ""
}
