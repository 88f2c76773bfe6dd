package eventlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"
)

// scanner splits XML into tags. It supports what logs need: elements and their
// attributes. Comments, processing instructions and text, which no log uses, are
// skipped. It holds one tag at a time, of at most max bytes.
type scanner struct {
	r        *bufio.Reader
	max      int // bytes of one token
	maxDepth int

	line, col       int // of the next byte
	tagLine, tagCol int // of the current tag

	raw   []byte // the current tag without < and >; reused
	name  []byte // the current tag's local name, within raw
	attrs []xmlAttr
	text  []byte // backing store of decoded values

	open   []byte // the names of the open elements, concatenated
	starts []int  // where each begins in open
	seen   bool   // an element was seen
	empty  bool   // the current tag is self-closing and its tokenClose is pending
	begun  bool   // input has been read
}

// xmlAttr is an attribute of a tag with its decoded value. Both slices are valid until
// the next tag.
type xmlAttr struct{ name, value []byte }

type tokenKind uint8

const (
	tokenEnd   tokenKind = iota // end of file
	tokenOpen                   // <name …>, and the first half of <name …/>
	tokenClose                  // </name>, and the second half of <name …/>
)

func newScanner(r io.Reader, maxToken, maxDepth int) *scanner {
	return &scanner{r: bufio.NewReaderSize(r, 64<<10), max: maxToken, maxDepth: maxDepth, line: 1, col: 1}
}

// next reads the next tag. After tokenOpen, name and attrs describe it.
func (s *scanner) next() (tokenKind, error) {
	// A self-closing tag gives two tokens, so that callers need not tell <a/> from <a></a>. This is the second.
	if s.empty {
		s.empty = false
		s.pop()
		return tokenClose, nil
	}

	for {
		atEnd, err := s.skipText()
		if err != nil {
			return 0, err
		}
		if atEnd {
			return tokenEnd, s.finish()
		}
		if err := s.readTag(); err != nil {
			return 0, err
		}

		switch s.raw[0] {
		case '?':
			if err := s.parseDeclaration(); err != nil {
				return 0, s.locate(err)
			}
		case '!':
			// A comment or a CDATA section: readTag refuses anything else.
		case '/':
			return tokenClose, s.parseEndTag()
		default:
			return tokenOpen, s.parseStartTag()
		}
	}
}

func (s *scanner) pop() {
	last := len(s.starts) - 1
	s.open = s.open[:s.starts[last]]
	s.starts = s.starts[:last]
}

// locate gives an *Error the position of the current tag, unless it has one.
func (s *scanner) locate(err error) error {
	if err == nil {
		return nil
	}
	if logErr, ok := errors.AsType[*Error](err); ok && logErr.Line == 0 {
		logErr.Line = s.tagLine
		logErr.Col = s.tagCol
	}
	return err
}

// mark sets the position of the current tag, which is the one that errors report.
func (s *scanner) mark(line, col int) {
	s.tagLine = line
	s.tagCol = col
}

// finish checks, at the end of the file, that there was a root element and that it was closed.
func (s *scanner) finish() error {
	s.mark(s.line, s.col)
	switch {
	case len(s.starts) > 0:
		name := s.open[s.starts[len(s.starts)-1]:]
		return s.locate(newError("the file ends unexpectedly: <%s> is not closed", name))
	case !s.seen:
		return s.locate(newError("there is no XML element"))
	}
	return nil
}

// skipText skips the text before the next tag, and the < of that tag. atEnd is true at the end of the file.
func (s *scanner) skipText() (atEnd bool, err error) {
	s.mark(s.line, s.col)
	size := 0
	for {
		// ReadSlice returns what it has read even with an error, so the chunk counts even at the end of the file.
		chunk, err := s.r.ReadSlice('<')
		// Only the first chunk of a file can have a byte order mark, or the signature of another format.
		// The chunk is empty if the file is, or if the first read failed.
		if !s.begun && len(chunk) > 0 {
			s.begun = true
			chunk, err = s.checkStart(chunk, err)
			// The end of the file and a full buffer are handled below, once the chunk has been checked.
			if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, bufio.ErrBufferFull) {
				return false, err
			}
		}
		s.advance(chunk)
		size += len(chunk)

		text := bytes.TrimSuffix(chunk, []byte("<"))
		isOutsideRoot := len(s.starts) == 0
		if isOutsideRoot && len(bytes.Trim(text, " \t\r\n")) > 0 {
			s.mark(s.line, s.col)
			return false, s.locate(newError("this is not XML: there is text outside the root element"))
		}
		// The text is not kept, but it is held to the same limit as a tag.
		if size > s.max {
			return false, s.tooLong()
		}

		switch {
		case err == nil:
			return false, nil
		case errors.Is(err, bufio.ErrBufferFull):
			// The text goes on in the next chunk.
		case errors.Is(err, io.EOF):
			return true, nil
		default:
			return false, s.readError(err)
		}
	}
}

// checkStart strips a byte order mark from the first chunk and recognises the commonest
// files that are not XML. If the file is none of those, it passes on readErr, which came with the chunk.
func (s *scanner) checkStart(chunk []byte, readErr error) ([]byte, error) {
	chunk = bytes.TrimPrefix(chunk, []byte(byteOrderMark))
	s.mark(1, 1)
	if problem := checkMagic(chunk); problem != nil {
		return nil, s.locate(problem)
	}
	return chunk, readErr
}

// readTag reads up to the > that ends the tag, comment or instruction whose < was just
// read.
func (s *scanner) readTag() error {
	s.mark(s.line, s.col-1)
	s.raw = s.raw[:0]

	// A > does not end the tag inside a quoted value or a comment, so a tag may take several chunks.
	var quote byte // the quotation mark that is open at the end of s.raw, or 0
	for {
		chunk, err := s.r.ReadSlice('>')
		s.raw = append(s.raw, chunk...)
		s.advance(chunk)
		if len(s.raw) > s.max {
			return s.tooLong()
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			if errors.Is(err, io.EOF) {
				return s.locate(newError("the file ends inside a tag"))
			}
			return s.readError(err)
		}
		reachedBracket := err == nil // and did not just fill the buffer

		// Comments, CDATA sections and instructions have terminators of their own, and may hold unpaired quotes.
		var mayEnd bool
		if bytes.HasPrefix(s.raw, []byte("!")) || bytes.HasPrefix(s.raw, []byte("?")) {
			mayEnd, err = isSpecialComplete(s.raw)
		} else {
			quote, err = trackQuotes(chunk, quote)
			mayEnd = quote == 0
		}
		if err != nil {
			return s.locate(err)
		}
		if reachedBracket && mayEnd {
			break
		}
	}

	s.raw = s.raw[:len(s.raw)-len(">")]
	if len(s.raw) == 0 {
		return s.locate(newError("empty tag <>"))
	}
	return nil
}

// trackQuotes returns the quotation mark that is open after a chunk of a tag, given the one that was open before it.
// 0 means none. A < is an error, whether quoted or not.
func trackQuotes(chunk []byte, quote byte) (byte, error) {
	for _, c := range chunk {
		switch {
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case c == quote:
			quote = 0
		case c == '<':
			return 0, newError("unexpected < inside an unclosed tag")
		}
	}
	return quote, nil
}

// isSpecialComplete reports whether raw, which begins with ! or ?, is a complete
// comment, CDATA section or instruction. Declarations are an error.
func isSpecialComplete(raw []byte) (done bool, err error) {
	ends := func(head, tail string) bool {
		return len(raw) >= len(head)+len(tail) && bytes.HasSuffix(raw, []byte(tail))
	}
	switch {
	case raw[0] == '?':
		return ends("?", "?>"), nil
	case bytes.HasPrefix(raw, []byte("!--")):
		return ends("!--", "-->"), nil
	case bytes.HasPrefix(raw, []byte("![CDATA[")):
		return ends("![CDATA[", "]]>"), nil
	case len(raw) < len("![CDATA[") && bytes.HasPrefix([]byte("![CDATA["), raw):
		return false, nil
	}
	return false, newError("declarations such as <!DOCTYPE and <!ENTITY are not allowed")
}

func (s *scanner) tooLong() error {
	return s.locate(newError("a tag or text is longer than %d bytes", s.max))
}

// readError converts an error of the underlying reader and gives it the current
// position.
func (s *scanner) readError(err error) error {
	if _, ok := errors.AsType[*Error](err); !ok {
		err = errRead(err)
	}
	s.mark(s.line, s.col)
	return s.locate(err)
}

// advance moves the position over chunk.
func (s *scanner) advance(chunk []byte) {
	if n := bytes.Count(chunk, []byte{'\n'}); n > 0 {
		s.line += n
		s.col = len(chunk) - bytes.LastIndexByte(chunk, '\n')
		return
	}
	s.col += len(chunk)
}

// parseStartTag parses the name and attributes of the tag in raw.
func (s *scanner) parseStartTag() error {
	raw := s.raw
	s.empty = raw[len(raw)-1] == '/'
	if s.empty {
		raw = raw[:len(raw)-1]
	}

	name, rest := cutName(raw)
	if !validName(name) {
		return s.locate(newError("%q is not a valid element name", clip(name)))
	}
	if len(s.starts) == 0 && s.seen {
		return s.locate(newError("there is a second element after the root"))
	}
	if len(s.starts) >= s.maxDepth {
		return s.locate(newError("elements are nested more than %d deep", s.maxDepth))
	}

	s.seen = true
	s.starts = append(s.starts, len(s.open))
	s.open = append(s.open, name...)
	s.name = localName(name)
	return s.locate(s.parseAttributes(rest))
}

// parseEndTag matches an end tag with its start.
func (s *scanner) parseEndTag() error {
	name := bytes.TrimRight(s.raw[1:], " \t\r\n")
	if len(s.starts) == 0 {
		return s.locate(newError("</%s> has no opening tag", clip(name)))
	}
	if want := s.open[s.starts[len(s.starts)-1]:]; !bytes.Equal(want, name) {
		return s.locate(newError("found </%s>, expected </%s>", clip(name), clip(want)))
	}
	s.pop()
	return nil
}

// parseAttributes parses what follows the name of a tag into s.attrs.
func (s *scanner) parseAttributes(rest []byte) error {
	s.attrs = s.attrs[:0]
	s.text = s.text[:0]
	for {
		trimmed := trimLeft(rest)
		if len(trimmed) == 0 {
			return nil
		}
		if len(trimmed) == len(rest) {
			return newError("a space is missing before %q", clip(rest))
		}

		// XML allows white space on both sides of the =.
		name, afterName := cutName(trimmed)
		afterName = trimLeft(afterName)
		if !validName(name) || len(afterName) == 0 || afterName[0] != '=' {
			return newError("%q is not a valid XML attribute", clip(trimmed))
		}
		quoted := trimLeft(afterName[1:])
		if len(quoted) == 0 || (quoted[0] != '"' && quoted[0] != '\'') {
			return newError("the value of %q is not quoted", clip(name))
		}

		quote, content := quoted[0], quoted[1:]
		end := bytes.IndexByte(content, quote)
		if end < 0 { // this can happen only in <?xml …?>, where readTag does not pair the quotes
			return newError("the value of %q has no closing quote", clip(name))
		}
		value, err := s.decodeValue(content[:end])
		if err != nil {
			return err
		}

		for _, earlier := range s.attrs {
			if bytes.Equal(earlier.name, name) {
				return newError("the XML attribute %q appears twice", clip(name))
			}
		}
		s.attrs = append(s.attrs, xmlAttr{name: name, value: value})
		rest = content[end+1:]
	}
}

// attr returns the value of the XML attribute with a local name.
func (s *scanner) attr(name string) ([]byte, bool) {
	for _, a := range s.attrs {
		if string(localName(a.name)) == name && !bytes.HasPrefix(a.name, []byte("xmlns:")) {
			return a.value, true
		}
	}
	return nil, false
}

// decodeValue decodes references and rejects characters that XML forbids. Literal tabs
// and line ends become spaces (XML 1.0 section 3.3.3). If raw is printable ASCII without
// references, it returns raw itself.
func (s *scanner) decodeValue(raw []byte) ([]byte, error) {
	isPlain := true
	for _, c := range raw {
		isControl := c < ' '
		if isControl && !isXMLSpace(c) {
			return nil, newError("the control character %#02x is not allowed in XML", c)
		}
		if c == '&' || isControl || c >= utf8.RuneSelf {
			isPlain = false
		}
	}
	if isPlain {
		return raw, nil
	}

	if !utf8.Valid(raw) {
		return nil, errNotUTF8()
	}
	if bytes.Contains(raw, []byte("\uFFFE")) || bytes.Contains(raw, []byte("\uFFFF")) {
		return nil, newError("a character is not allowed in XML")
	}

	from := len(s.text)
	for i := 0; i < len(raw); {
		switch c := raw[i]; {
		case c == '&':
			char, length, err := decodeReference(raw[i:])
			if err != nil {
				return nil, err
			}
			s.text = utf8.AppendRune(s.text, char)
			i += length
		case c < ' ':
			s.text = append(s.text, ' ')
			i++
			if c == '\r' && i < len(raw) && raw[i] == '\n' { // CR LF is one line end
				i++
			}
		default:
			s.text = append(s.text, c)
			i++
		}
	}
	return s.text[from:len(s.text):len(s.text)], nil
}

// decodeReference decodes a reference such as &lt; or &#10; at the start of raw and
// returns its length.
func decodeReference(raw []byte) (char rune, length int, err error) {
	const maxLength = 16 // enough for "&#x10FFFF;", so a semicolon further on is taken for unrelated text
	end := bytes.IndexByte(raw[:min(len(raw), maxLength)], ';')
	if end < 0 {
		return 0, 0, newError("& must be written as &amp;")
	}
	name := raw[1:end]
	length = end + 1

	switch string(name) {
	case "lt":
		return '<', length, nil
	case "gt":
		return '>', length, nil
	case "amp":
		return '&', length, nil
	case "quot":
		return '"', length, nil
	case "apos":
		return '\'', length, nil
	}

	// What is left must be a numeric reference. XML predefines only the five names above, and any other would need a
	// declaration, which the scanner refuses.
	char, ok := parseCharacterNumber(string(name))
	if !ok {
		return 0, 0, newError("the entity &%s; is not allowed", string(name))
	}
	return char, length, nil
}

// parseCharacterNumber parses the name of a numeric reference, such as #10 or #xA. It returns false for any other
// name, and for a character that XML forbids.
func parseCharacterNumber(name string) (rune, bool) {
	digits, isNumeric := strings.CutPrefix(name, "#")
	if !isNumeric {
		return 0, false
	}
	base := 10
	if hex, isHex := strings.CutPrefix(digits, "x"); isHex {
		digits = hex
		base = 16
	}

	code, err := strconv.ParseUint(digits, base, 32)
	if err != nil {
		return 0, false
	}
	return rune(code), code <= utf8.MaxRune && isXMLChar(rune(code))
}

// isXMLChar reports whether XML 1.0 allows the character.
func isXMLChar(r rune) bool {
	if r < ' ' {
		return r == '\t' || r == '\n' || r == '\r'
	}
	isSurrogate := r >= 0xD800 && r <= 0xDFFF
	isNonCharacter := r == 0xFFFE || r == 0xFFFF
	return !isSurrogate && !isNonCharacter && r <= utf8.MaxRune
}

// isXMLSpace reports whether XML counts the byte as white space.
func isXMLSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\r' || c == '\n' }

// parseDeclaration checks the encoding in <?xml …?> and ignores other instructions.
func (s *scanner) parseDeclaration() error {
	name, rest := cutName(s.raw[1:])
	if string(name) != "xml" {
		return nil
	}
	if err := s.parseAttributes(bytes.TrimSuffix(rest, []byte("?"))); err != nil {
		return err
	}

	for _, attr := range s.attrs {
		isSupported := bytes.EqualFold(attr.value, []byte("utf-8")) || bytes.EqualFold(attr.value, []byte("us-ascii"))
		if string(attr.name) == "encoding" && !isSupported {
			return newError("the encoding %q is not supported: convert the file to UTF-8", clip(attr.value))
		}
	}
	return nil
}

// cutName splits a tag after its leading name. Like trimLeft it is a plain loop, because
// it runs for every tag and package bytes would build a character set on each call.
func cutName(raw []byte) (name, rest []byte) {
	for i, c := range raw {
		switch c {
		case ' ', '\t', '\r', '\n', '=', '/', '?':
			return raw[:i], raw[i:]
		}
	}
	return raw, nil
}

// trimLeft removes leading white space.
func trimLeft(b []byte) []byte {
	for len(b) > 0 && isXMLSpace(b[0]) {
		b = b[1:]
	}
	return b
}

// validName reports whether name can be that of an element or an attribute. It is more lenient than XML, and takes
// every character beyond ASCII for a letter.
func validName(name []byte) bool {
	if len(name) == 0 || !utf8.Valid(name) {
		return false
	}

	for i, c := range name {
		switch {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c == '_', c == ':', c >= utf8.RuneSelf:
			// These may stand anywhere in a name.
		case c >= '0' && c <= '9', c == '-', c == '.':
			if i == 0 {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// localName strips the namespace prefix.
func localName(name []byte) []byte { return name[bytes.IndexByte(name, ':')+1:] }

// clip shortens input that is quoted in a message.
func clip(b []byte) []byte { return b[:min(len(b), 60)] }
