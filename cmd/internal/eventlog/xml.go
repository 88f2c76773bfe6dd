package eventlog

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

// tagReader reads the tags of an untrusted XML file. It bounds the length of a token and the depth of nesting, which
// encoding/xml does not.
type tagReader struct {
	in       *tokenLimiter
	decoder  *xml.Decoder
	maxDepth int

	start     xml.StartElement // the latest start tag
	line, col int              // where the latest token begins
	open      []xml.Name       // the elements that have not ended
	hasRoot   bool
}

type tokenKind uint8

const (
	tokenEnd   tokenKind = iota // end of file
	tokenOpen                   // <name …>, and the first half of <name …/>
	tokenClose                  // </name>, and the second half of <name …/>
)

// newTagReader returns a reader for a file in UTF-8, or an error if the file begins like another format.
func newTagReader(r io.Reader, limits Limits) (*tagReader, error) {
	buffered := bufio.NewReader(r)
	skipByteOrderMark(buffered)
	head, _ := buffered.Peek(4) // an error is left to a later read
	if problem := checkMagic(head); problem != nil {
		return nil, problem.at(1, 1)
	}

	in := &tokenLimiter{Reader: buffered, limit: limits.Token}
	decoder := xml.NewDecoder(in)
	decoder.CharsetReader = acceptASCII
	return &tagReader{in: in, decoder: decoder, maxDepth: limits.Depth}, nil
}

// acceptASCII is called for a declared encoding other than UTF-8. It accepts only ASCII, which needs no conversion.
func acceptASCII(encoding string, in io.Reader) (io.Reader, error) {
	if !strings.EqualFold(encoding, "us-ascii") {
		return nil, newError("the encoding %q is not supported: convert the file to UTF-8", clip(encoding))
	}
	return in, nil
}

// next reads the next tag. It skips comments, processing instructions and text, which no log uses.
func (r *tagReader) next() (tokenKind, error) {
	for {
		r.line, r.col = r.decoder.InputPos()
		r.in.used = 0

		// Unlike RawToken, Token would keep every namespace that the open elements declare, which can be millions.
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

// enter opens an element.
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

// leave closes the innermost element, which must have that name.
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

// finish checks, at the end of the file, that there was a root element and that it was closed.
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

// attr returns the value of an XML attribute of the latest start tag.
func (r *tagReader) attr(name string) (string, bool) {
	for _, attr := range r.start.Attr {
		if attr.Name.Local == name && attr.Name.Space != "xmlns" {
			return attr.Value, true
		}
	}
	return "", false
}

// locate gives an error the position of the latest token.
func (r *tagReader) locate(err *Error) error { return err.at(r.line, r.col) }

// decodingError describes an error of the decoder, or of a reader below it.
func decodingError(err error) *Error {
	if own, ok := errors.AsType[*Error](err); ok {
		return own
	}
	if syntax, ok := errors.AsType[*xml.SyntaxError](err); ok {
		return newError("invalid XML: %s", clip(syntax.Msg))
	}
	return errRead(err)
}

// clip shortens input that is quoted in a message.
func clip(text string) string { return text[:min(len(text), 60)] }

// tokenLimiter bounds the bytes read for one token. An xml.Decoder reads it only through ReadByte.
type tokenLimiter struct {
	*bufio.Reader
	used, limit int
	// err is why reading stopped before the end of the file. The decoder would first return the text up to there, or
	// blame its syntax.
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
