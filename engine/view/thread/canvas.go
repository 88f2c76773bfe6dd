package thread

import (
	_ "embed" // the style
	"encoding/xml"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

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
