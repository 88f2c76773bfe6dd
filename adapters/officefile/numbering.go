package officefile

import (
	"strconv"
	"strings"
)

// This file computes the numbers of paragraphs in Word's numbered lists. A Word document stores only the list and the
// nesting level of each paragraph, and Word computes the numbers when it displays the page. The rules are in ECMA-376,
// part 1, section 17.9.

const (
	// listLevels is the number of nesting levels in a Word list.
	listLevels = 9
	// maxLists limits how many lists, list formats and list styles are kept for one document. Paragraphs that use any
	// further list get no number.
	maxLists = 10_000
	// maxPattern is the maximum length in bytes of a number pattern such as "%1.%2". A longer pattern is ignored.
	maxPattern = 100
	// maxStart is the highest number at which a level can start.
	maxStart = 32_767
)

// numbering holds the definitions and running counters of a Word document's numbered lists. It is needed to compute
// paragraph numbers such as "2.1", which Word does not store in the text.
type numbering struct {
	schemes map[string]*listScheme // list formats, keyed by Word's abstractNumId
	lists   map[string]*list       // keyed by Word's numId
	styles  map[string]listItem    // the list and level that a paragraph style assigns, keyed by style id
}

// listItem identifies the numbered list and nesting level of a paragraph in a Word document.
type listItem struct {
	list  string // the list's id (numId in Word's XML), or "" if the paragraph names no list
	level int    // 0 is the outermost level
}

// listScheme holds the number format and the counter for each nesting level of a Word list. Word's XML calls it an
// abstractNum. Lists that share a scheme also share its counters, so a later list continues the numbering of an earlier
// list.
type listScheme [listLevels]listLevel

// listLevel holds the number format and the counter for one nesting level of a numbered list in Word.
type listLevel struct {
	format  string // such as "decimal" or "bullet"
	pattern string // such as "Step %1.%2", where %1 is the number at the outermost level
	start   int    // the first number

	hasBegun bool // whether the level has had a paragraph since the last paragraph of an outer level
	last     int  // the number of the level's latest paragraph, if hasBegun is true
}

// list is one numbered list in a Word document. It takes its number format from a shared [listScheme], but may override
// the numbers at which its levels start.
type list struct {
	scheme string // id of the listScheme (abstractNumId in Word's XML)
	// starts maps a nesting level to the number at which this list starts that level. The list's first paragraph at
	// such a level restarts the count.
	starts map[int]int
	isUsed [listLevels]bool // whether the list has had a paragraph at each level
}

// readNumbering reads the definitions of the numbered lists in a .docx archive. If the document defines no lists,
// the result is empty but not nil.
func readNumbering(zipped *archive) (*numbering, error) {
	n := &numbering{schemes: map[string]*listScheme{}, lists: map[string]*list{}, styles: map[string]listItem{}}
	if err := zipped.walkPart(numberingPart, n.listVisitor()); err != nil {
		return nil, err
	}
	if err := zipped.walkPart(stylesPart, n.styleVisitor()); err != nil {
		return nil, err
	}
	return n, nil
}

// listVisitor returns a callback that reads the list definitions from the tokens of a Word document's numbering.xml. An
// <abstractNum> element defines a scheme, which is the number format of each nesting level. A <num> element defines a
// list that uses a scheme. The callback stores them in n.schemes and n.lists.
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
			// A later <num> may redefine a level, which is not supported. Direct such changes to a throwaway scheme, so
			// that they cannot alter the scheme that was just read.
			scheme = &listScheme{}
		case token.opens("lvl"), token.opens("lvloverride"): // a level of a scheme, or a list's override of a level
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

// styleVisitor returns a token callback that parses a Word document's styles.xml. If a style puts its paragraphs in a
// numbered list, the callback records the list and level in n.styles. Headings are usually numbered through their
// style.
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

// levelOf returns the list nesting level in the named attribute of token, clamped to Word's range of 0 to 8.
func levelOf(token *markup, attribute string) int {
	return min(max(token.number(attribute, 0), 0), listLevels-1)
}

// startOf returns the starting number of a list level from token's "val" attribute, clamped to the range 0 to maxStart.
// The default is 1.
func startOf(token *markup) int { return min(max(token.number("val", 1), 0), maxStart) }

// next advances the counter of a numbered Word list, and returns the label for the list's next paragraph, such as
// "2.1". The item parameter gives the paragraph's list and nesting level. next returns "" if the list is unknown or the
// level uses bullets.
func (n *numbering) next(item listItem) string {
	used := n.lists[item.list]
	if used == nil || n.schemes[used.scheme] == nil {
		return ""
	}
	scheme := n.schemes[used.scheme]
	level := &scheme[item.level]

	// A list can override the start number of a level. The override applies to the list's first paragraph at that
	// level, and whenever the level restarts within the list.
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
	for deeper := item.level + 1; deeper < listLevels; deeper++ { // restart deeper levels: 1.3, 2, 2.1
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

// number formats the current number at one level of a Word list. For example, 4 becomes "4", "d" or "IV", depending on
// the level's format. A level that has had no paragraph yet shows its start number. Digits are used if the format is
// unknown, or if the number lies outside A to Z or I to XXXIX.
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
