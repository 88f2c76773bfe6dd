package officefile

import (
	"bytes"
	"io"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

// markup is the current token of an XML document that [walk] is parsing. Tag names are in lower case and have
// no namespace prefix, so <w:pPr> has the name "ppr".
type markup struct {
	*html.Tokenizer
	kind  html.TokenType
	name  []byte
	empty bool // whether the tag is self-closing, like <name/>, and so has no end tag
	depth int  // the number of elements that are open after the token
	attrs []attribute
}

type attribute struct{ key, value []byte }

// maxAttributes is the maximum number of attributes that are kept for one tag. The tags that this package needs have
// far fewer.
const maxAttributes = 100

// maxAttribute is the length in bytes at which an XML attribute value is cut off. This package needs only short names
// and paths.
const maxAttribute = 500

// walk tokenises the document in r, and calls visit for each token. The token is valid only during the call.
// walk stops at the first error from visit and returns that error. It returns [ErrDamaged] if the document cannot be
// read, and [ErrLarge] if it is nested too deeply.
func walk(r io.Reader, visit func(*markup) error) error {
	m := &markup{Tokenizer: html.NewTokenizer(r)}
	m.SetMaxBuf(maxToken)
	m.AllowCDATA(true)
	for m.depth <= maxDepth {
		m.kind = m.Next()
		switch m.kind {
		case html.ErrorToken:
			if m.Err() == io.EOF { //nolint:errorlint // a wrapped EOF is a read that failed, not the end
				return nil
			}
			// A read has failed, as on a corrupt part of an archive, or one token is longer than maxToken.
			return ErrDamaged
		case html.StartTagToken:
			m.depth++
			m.readTag()
		case html.EndTagToken:
			m.depth = max(m.depth-1, 0)
			m.readTag()
		case html.SelfClosingTagToken:
			m.readTag()
		}
		if err := visit(m); err != nil {
			return err
		}
	}
	return ErrLarge
}

// readTag stores the name and attributes of the tag that the tokenizer has just read, and notes whether the tag is
// self-closing. It drops the name's namespace prefix.
func (m *markup) readTag() {
	name, more := m.TagName()
	if _, after, found := bytes.Cut(name, []byte(":")); found {
		name = after
	}
	m.name = name
	m.empty = m.kind == html.SelfClosingTagToken
	m.attrs = m.attrs[:0]
	for more && len(m.attrs) < maxAttributes {
		var a attribute
		a.key, a.value, more = m.TagAttr()
		a.value = a.value[:min(len(a.value), maxAttribute)]
		m.attrs = append(m.attrs, a)
	}
	m.NextIsNotRawText() // parse the content of <style> as tags, not as CSS
}

func (m *markup) isText() bool { return m.kind == html.TextToken }

func (m *markup) opens(name string) bool {
	return string(m.name) == name && (m.kind == html.StartTagToken || m.kind == html.SelfClosingTagToken)
}

func (m *markup) closes(name string) bool {
	return string(m.name) == name && m.kind == html.EndTagToken
}

// attr returns the value of the current tag's attribute with the given lower-case name, or "" if there is no such
// attribute. Namespace prefixes are ignored, so "val" matches w:val.
func (m *markup) attr(name string) string {
	for _, a := range m.attrs {
		if key := a.key; string(key[bytes.IndexByte(key, ':')+1:]) == name {
			return string(a.value)
		}
	}
	return ""
}

// number returns the named attribute of the current tag as an integer. It returns fallback if the attribute is missing
// or is not an integer.
func (m *markup) number(name string, fallback int) int {
	if s := strings.TrimSpace(m.attr(name)); s != "" {
		if n, err := strconv.Atoi(s); err == nil {
			return n
		}
	}
	return fallback
}
