package officefile

import (
	"strconv"
	"strings"
)

// Word stores no number in the text of a paragraph that belongs to an automatic list. It stores the list and the level,
// and counts while it draws the page. This file counts in the same way (ECMA-376, part 1, section 17.9).

const (
	// listLevels is the number of levels that a list has in Word.
	listLevels = 9
	// maxLists bounds the lists, and the styles with a list, that are kept of a document. Others get no numbers.
	maxLists = 10_000
	// maxPattern is the most bytes in the pattern of a level. A longer pattern is ignored.
	maxPattern = 100
	// maxStart is the highest number at which a level can start.
	maxStart = 32_767
)

// numbering holds the automatic lists of a document, and how far each has counted.
type numbering struct {
	schemes map[string]*listScheme // by abstractNumId
	lists   map[string]*list       // by numId
	styles  map[string]listItem    // by the id of a paragraph style that puts its paragraphs into a list
}

// listItem is the place of a paragraph in a list.
type listItem struct {
	list  string // a numId; "" if the paragraph names none
	level int    // from 0
}

// listScheme says how the levels of a list are written. Lists with the same scheme count on from each other.
type listScheme [listLevels]listLevel

// listLevel is one level of a scheme.
type listLevel struct {
	format  string // such as "decimal" or "bullet"
	pattern string // such as "Bước %1.%2", in which %1 stands for the number at the first level
	start   int    // the first number

	hasBegun bool // it has had a paragraph since the last one of a higher level
	last     int  // the number of its last paragraph, if it has begun
}

// list is one use of a scheme.
type list struct {
	scheme string // an abstractNumId
	// starts has, by level, the number that replaces the scheme's start for this list. The list's first paragraph at
	// such a level starts the count again.
	starts map[int]int
	isUsed [listLevels]bool // by level, whether the list has had a paragraph there
}

// readNumbering reads the lists of the document whose main part is given.
func readNumbering(zipped *archive, mainPart string) (*numbering, error) {
	parts, err := zipped.relations(mainPart)
	if err != nil {
		return nil, err
	}

	n := &numbering{schemes: map[string]*listScheme{}, lists: map[string]*list{}, styles: map[string]listItem{}}
	if parts["numbering"] == "" {
		return n, nil
	}
	if err := zipped.walkPart(parts["numbering"], n.listVisitor()); err != nil {
		return nil, err
	}
	if err := zipped.walkPart(parts["styles"], n.styleVisitor()); err != nil {
		return nil, err
	}
	return n, nil
}

// listVisitor returns a function that reads the tokens of the part that defines schemes and lists. In Word's XML, an
// abstractNum is a scheme, and a num is a list.
func (n *numbering) listVisitor() func(*markup) error {
	scheme := &listScheme{}
	current := &list{starts: map[int]int{}}
	level := 0

	return func(token *markup) error {
		switch {
		case token.opens("abstractnum"):
			scheme = &listScheme{}
			if len(n.schemes) < maxLists {
				n.schemes[token.attr("abstractnumid")] = scheme
			}
		case token.closes("abstractnum"):
			// A list may redefine a level. That is not read, and must not change the scheme that happens to be last.
			scheme = &listScheme{}
		case token.opens("lvl"), token.opens("lvloverride"): // a level of a scheme, or a list's changes to one
			level = levelOf(token, "ilvl")
		case token.opens("start"):
			scheme[level].start = startOf(token)
		case token.opens("numfmt"):
			scheme[level].format = token.attr("val")
		case token.opens("lvltext") && len(token.attr("val")) <= maxPattern:
			scheme[level].pattern = token.attr("val")
		case token.opens("num"):
			current = &list{starts: map[int]int{}}
			if len(n.lists) < maxLists {
				n.lists[token.attr("numid")] = current
			}
		case token.opens("abstractnumid"):
			current.scheme = token.attr("val")
		case token.opens("startoverride"):
			current.starts[level] = startOf(token)
		}
		return nil
	}
}

// styleVisitor returns a function that reads the tokens of the part that defines styles. Numbered headings usually get
// their list from their style.
func (n *numbering) styleVisitor() func(*markup) error {
	var style string
	var item listItem

	return func(token *markup) error {
		switch {
		case token.opens("style"):
			style = token.attr("styleid")
			item = listItem{}
		case token.opens("numid"):
			item.list = token.attr("val")
		case token.opens("ilvl"):
			item.level = levelOf(token, "val")
		case token.closes("style") && item.list != "" && len(n.styles) < maxLists:
			n.styles[style] = item
		}
		return nil
	}
}

// levelOf returns the level in an attribute, or the nearest one that a list has.
func levelOf(token *markup, attribute string) int {
	return min(max(token.number(attribute, 0), 0), listLevels-1)
}

// startOf returns the number at which a token starts a level, or the nearest one that is allowed.
func startOf(token *markup) int { return min(max(token.number("val", 1), 0), maxStart) }

// next counts a paragraph, and returns its number in the pattern of its level. It returns "" for a bullet, and for a
// paragraph in no known list.
func (n *numbering) next(item listItem) string {
	used := n.lists[item.list]
	if used == nil || n.schemes[used.scheme] == nil {
		return ""
	}
	scheme := n.schemes[used.scheme]
	level := &scheme[item.level]

	// A list's own start holds at its first paragraph of the level, and whenever the level starts again in that list.
	ownStart, hasOwnStart := used.starts[item.level]
	switch {
	case hasOwnStart && (!used.isUsed[item.level] || !level.hasBegun):
		level.last = ownStart
	case !level.hasBegun:
		level.last = level.start
	default:
		level.last++
	}

	used.isUsed[item.level] = true
	level.hasBegun = true
	for deeper := item.level + 1; deeper < listLevels; deeper++ { // 1.3 and 2 are followed by 2.1
		scheme[deeper].hasBegun = false
	}

	if level.format == "bullet" {
		return ""
	}
	text := level.pattern
	for i := range item.level + 1 {
		text = strings.ReplaceAll(text, "%"+strconv.Itoa(i+1), scheme[i].number())
	}
	return text
}

// number returns the level's current number in its format. A level that has had no paragraph shows its first number.
// Letters go from A to Z, and Roman numerals from I to XXXIX. A number outside that range, or in a format that is not
// known here, is written in digits.
func (l listLevel) number() string {
	value := l.start
	if l.hasBegun {
		value = l.last
	}

	isLetter := strings.HasSuffix(l.format, "Letter") && value >= 1 && value <= 26
	isRoman := strings.HasSuffix(l.format, "Roman") && value >= 1 && value < 40

	var text string
	switch {
	case l.format == "none": // Word's format for a level that shows only the text of its pattern
		return ""
	case isLetter:
		text = string(rune('A' + value - 1))
	case isRoman:
		units := [...]string{"", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX"}
		text = strings.Repeat("X", value/10) + units[value%10]
	default:
		return strconv.Itoa(value)
	}

	if strings.HasPrefix(l.format, "lower") {
		return strings.ToLower(text)
	}
	return text
}
