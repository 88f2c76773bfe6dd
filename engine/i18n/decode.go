package i18n

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader returns a reader of the text in r, in UTF-8 without a byte order mark. r must hold UTF-8, or UTF-16 with a
// byte order mark. At the first byte that is neither, the reader fails with [encoding.ErrInvalidUTF8].
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, transform.Chain(unicode.BOMOverride(transform.Nop), encoding.UTF8Validator))
}

// Decode is like [NewReader], for the whole content of a file. An error names the first line that cannot be decoded.
func Decode(content []byte) ([]byte, error) {
	text, err := io.ReadAll(NewReader(bytes.NewReader(content)))
	if err != nil {
		return nil, errorAt(1+bytes.Count(text, []byte("\n")), "the text is not in UTF-8; save the file in that encoding")
	}
	return text, nil
}
