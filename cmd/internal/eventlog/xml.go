package eventlog

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

// tagReader reads the start and end tags of an untrusted XML file. Unlike encoding/xml alone, it limits the length of
// each token and the depth of nesting.
type tagReader struct {
	in       *tokenLimiter
	decoder  *xml.Decoder
	maxDepth int

	start     xml.StartElement // the latest start tag
	line, col int              // where the latest token begins
	open      []xml.Name       // the elements that have started but not yet ended
	hasRoot   bool
}

type tokenKind uint8

const (
	tokenEnd   tokenKind = iota // end of file
	tokenOpen                   // <name …>, and the first half of <name …/>
	tokenClose                  // </name>, and the second half of <name …/>
)

// newTagReader returns a reader for the tags of an XML file that has been decoded to UTF-8.
func newTagReader(r io.Reader, limits Limits) *tagReader {
	in := &tokenLimiter{Reader: bufio.NewReader(r), limit: limits.Token}
	decoder := xml.NewDecoder(in)
	decoder.CharsetReader = acceptDecoded
	return &tagReader{in: in, decoder: decoder, maxDepth: limits.Depth}
}

// acceptDecoded is the CharsetReader of the XML decoder, which calls it when a file declares an encoding other than
// UTF-8. It accepts US-ASCII, which needs no conversion, and UTF-16, which has been converted.
func acceptDecoded(encoding string, in io.Reader) (io.Reader, error) {
	if !strings.EqualFold(encoding, "us-ascii") && !strings.EqualFold(encoding, "utf-16") {
		return nil, newError("the encoding %q is not supported: convert the file to UTF-8", clip(encoding))
	}
	return in, nil
}

// next reads the next start or end tag, and returns its kind, or tokenEnd at the end of the file. It skips comments,
// processing instructions and text, because XES keeps all its data in tags. It returns an error for malformed XML, and
// for declarations such as <!DOCTYPE>.
func (r *tagReader) next() (tokenKind, error) {
	for {
		r.line, r.col = r.decoder.InputPos()
		r.in.used = 0

		// Use RawToken, because Token would remember every namespace that the open elements declare, and there can be
		// millions.
		token, err := r.decoder.RawToken()
		if r.in.err != nil {
			return 0, r.locate(r.in.err)
		}
		if errors.Is(err, io.EOF) {
			return tokenEnd, r.finish()
		}
		if err != nil {
			return 0, r.locate(decodingError(err))
		}

		switch token := token.(type) {
		case xml.StartElement:
			return tokenOpen, r.enter(token)
		case xml.EndElement:
			return tokenClose, r.leave(token.Name)
		case xml.Directive:
			return 0, r.locate(newError("declarations such as <!DOCTYPE and <!ENTITY are not allowed"))
		case xml.CharData:
			if len(r.open) == 0 && len(bytes.TrimSpace(token)) > 0 {
				return 0, r.locate(newError("this is not XML: there is text outside the root element"))
			}
		}
	}
}

// enter handles a start tag, by pushing the element onto r.open. It returns an error if the element is a second root,
// or is nested too deeply.
func (r *tagReader) enter(start xml.StartElement) error {
	if len(r.open) == 0 && r.hasRoot {
		return r.locate(newError("there is a second element after the root"))
	}
	if len(r.open) >= r.maxDepth {
		return r.locate(newError("elements are nested more than %d deep", r.maxDepth))
	}

	r.start = start
	r.open = append(r.open, start.Name)
	r.hasRoot = true
	return nil
}

// leave handles an end tag, by popping the innermost element from r.open. It returns an error if the tag does not match
// that element.
func (r *tagReader) leave(name xml.Name) error {
	if len(r.open) == 0 {
		return r.locate(newError("</%s> has no opening tag", clip(name.Local)))
	}
	last := len(r.open) - 1
	if name != r.open[last] {
		return r.locate(newError("found </%s>, expected </%s>", clip(name.Local), clip(r.open[last].Local)))
	}

	r.open = r.open[:last]
	return nil
}

// finish checks that the document is complete once the end of the file has been reached. It returns an error if there
// was no root element, or if an element is still open.
func (r *tagReader) finish() error {
	if !r.hasRoot {
		return r.locate(newError("there is no XML element"))
	}
	if len(r.open) > 0 {
		innermost := r.open[len(r.open)-1]
		return r.locate(newError("the file ends unexpectedly: <%s> is not closed", clip(innermost.Local)))
	}
	return nil
}

// name returns the name of the latest start tag, without its namespace prefix.
func (r *tagReader) name() string { return r.start.Name.Local }

// attr returns the value of the named XML attribute in the latest start tag, and whether the tag has that attribute.
func (r *tagReader) attr(name string) (string, bool) {
	for _, attr := range r.start.Attr {
		if attr.Name.Local == name && attr.Name.Space != "xmlns" {
			return attr.Value, true
		}
	}
	return "", false
}

// locate sets the line and column of err to those of the latest token, and returns err.
func (r *tagReader) locate(err *Error) error { return err.at(r.line, r.col) }

// decodingError converts an error from the XML decoder, or from the readers that feed it, to an [*Error].
func decodingError(err error) *Error {
	if syntax, ok := errors.AsType[*xml.SyntaxError](err); ok {
		return newError("invalid XML: %s", clip(syntax.Msg))
	}
	return logError(err)
}

// clip truncates text to 60 bytes, so that untrusted input cannot make an error message very long.
func clip(text string) string { return text[:min(len(text), 60)] }

// tokenLimiter limits the bytes that an xml.Decoder may read for one token. The caller resets the byte count before
// each token. Only ReadByte needs to enforce the limit, because the decoder calls no other method.
type tokenLimiter struct {
	*bufio.Reader
	used, limit int
	// err records why reading stopped before the end of the file. Check it before the decoder's result, because the
	// decoder may return the partial text or report a syntax error instead.
	err *Error
}

func (l *tokenLimiter) ReadByte() (byte, error) {
	l.used++
	if l.used > l.limit {
		l.err = newError("a tag or text is longer than %d bytes", l.limit)
		return 0, l.err
	}

	b, err := l.Reader.ReadByte()
	if err != nil && !errors.Is(err, io.EOF) {
		l.err = decodingError(err)
	}
	return b, err
}
