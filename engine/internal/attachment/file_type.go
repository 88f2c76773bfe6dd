package attachment

import (
	"archive/zip"
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// UnknownType is the media type of a file that is not recognised.
const UnknownType = "application/octet-stream"

// inlineTypes are the types that browsers display without running anything, by their magic
// bytes. A dot matches any byte.
var inlineTypes = []struct{ magic, name string }{
	{"\xff\xd8\xff", "image/jpeg"},
	{"\x89PNG\r\n\x1a\n", "image/png"},
	{"GIF87a", "image/gif"},
	{"GIF89a", "image/gif"},
	{"RIFF....WEBP", "image/webp"},
	{"%PDF-", "application/pdf"},
}

// zipMagic begins a ZIP archive, such as a file of Word or Excel.
const zipMagic = "PK\x03\x04"

// How much of a file shows its type.
const (
	headBytes = 12        // the longest magic
	tailBytes = 256 << 10 // a ZIP archive ends with the list of its parts, and this has room for over 2,000
)

// TypeDetector keeps what shows the type of the file that is written to it: the first bytes and, of a ZIP archive, the
// last ones. It unpacks nothing.
type TypeDetector struct {
	head, tail []byte
	size       int64 // of the file so far
}

// Write implements [io.Writer], and never fails.
func (d *TypeDetector) Write(b []byte) (int, error) {
	d.size += int64(len(b))
	inHead := min(len(b), headBytes-len(d.head))
	d.head = append(d.head, b[:inHead]...)
	if !d.beginsWith(zipMagic) {
		return len(b), nil
	}

	// Older bytes are dropped only from time to time, so that a long file is not copied over and over.
	if len(d.tail) > 2*tailBytes {
		d.tail = slices.Delete(d.tail, 0, len(d.tail)-tailBytes)
	}
	d.tail = append(d.tail, lastBytes(b[inHead:])...)
	return len(b), nil
}

// lastBytes returns the end of b, at most tailBytes long.
func lastBytes(b []byte) []byte { return b[max(0, len(b)-tailBytes):] }

// Sample feeds the detector the parts that it needs of a stored file, and rewinds the file.
func (d *TypeDetector) Sample(file io.ReadSeeker, size int64) error {
	if _, err := io.Copy(d, io.LimitReader(file, headBytes)); err != nil {
		return err
	}

	if d.beginsWith(zipMagic) && size > headBytes {
		d.size = max(headBytes, size-tailBytes) // the bytes that are skipped count too
		if _, err := file.Seek(d.size, io.SeekStart); err != nil {
			return err
		}
		if _, err := io.Copy(d, file); err != nil {
			return err
		}
	}

	_, err := file.Seek(0, io.SeekStart)
	return err
}

// ContentType returns the media type that the bytes show, and whether a browser may display such a file.
func (d *TypeDetector) ContentType() (name string, inline bool) {
	for _, known := range inlineTypes {
		if d.beginsWith(known.magic) {
			return known.name, true
		}
	}
	if d.beginsWith(zipMagic) {
		return officeType(fileEnd{tail: lastBytes(d.tail), size: d.size}), false
	}
	return UnknownType, false
}

// beginsWith reports whether the file begins with some magic bytes, in which a dot matches any byte.
func (d *TypeDetector) beginsWith(magic string) bool {
	if len(d.head) < len(magic) {
		return false
	}
	for i := range len(magic) {
		if magic[i] != '.' && magic[i] != d.head[i] {
			return false
		}
	}
	return true
}

// officeType tells a file of Word from one of Excel by the names of its parts, given the end of the archive. Any other
// archive is unknown, and so is one with the usual part for macros, which neither docx nor xlsx may have.
func officeType(end fileEnd) string {
	directory, err := zip.NewReader(end, end.size)
	if err != nil { // it is damaged, or too long for the tail
		return UnknownType
	}
	has := func(prefix string) bool {
		return slices.ContainsFunc(directory.File, func(part *zip.File) bool {
			return strings.HasPrefix(strings.ToLower(part.Name), prefix)
		})
	}

	switch {
	case !has("[content_types].xml"), has("word/vbaproject"), has("xl/vbaproject"):
		return UnknownType
	case has("word/document"): // Word on the web writes document2.xml
		return procedure.DOCX.MediaType()
	case has("xl/workbook.xml"):
		return procedure.XLSX.MediaType()
	}
	return UnknownType
}

// fileEnd is a file of which only the tail is known. Given no more than that, package zip cannot load a directory of
// millions of parts. It still reserves a pointer for each part that an archive claims to have, which takes at most
// about a quarter of the file's size.
type fileEnd struct {
	tail []byte
	size int64 // of the whole file
}

// ReadAt implements [io.ReaderAt]. The bytes before the tail read as zeros.
func (f fileEnd) ReadAt(b []byte, offset int64) (int, error) {
	inTail := offset - (f.size - int64(len(f.tail)))
	zeros := min(max(-inTail, 0), int64(len(b)))
	clear(b[:zeros])

	n, err := bytes.NewReader(f.tail).ReadAt(b[zeros:], max(inTail, 0))
	return int(zeros) + n, err
}
