package attachment

import (
	"bytes"
	"encoding/binary"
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
// last ones. Its memory does not grow with the file, and it unpacks nothing.
type TypeDetector struct{ head, tail []byte }

// Write implements [io.Writer], and never fails.
func (d *TypeDetector) Write(b []byte) (int, error) {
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
		if _, err := file.Seek(max(headBytes, size-tailBytes), io.SeekStart); err != nil {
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
		return officeType(lastBytes(d.tail)), false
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
func officeType(tail []byte) string {
	names := partNames(tail)
	has := func(prefix string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, prefix) })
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

// partNames returns the names in the directory of a ZIP archive, in lower case, or nil if the directory is damaged or
// does not lie in the tail. Package archive/zip would do this too, but every program that embeds the engine would then
// link that package.
func partNames(tail []byte) (names []string) {
	// Each part has a header, which is followed by a name, an extra field and a comment of the lengths that it gives.
	const headerMagic, headerBytes, lengthsAt = "PK\x01\x02", 46, 28

	for rest := directoryOf(tail); len(rest) > 0; {
		if len(rest) < headerBytes || !bytes.HasPrefix(rest, []byte(headerMagic)) {
			return nil
		}
		length := func(nth int) int { return int(binary.LittleEndian.Uint16(rest[lengthsAt+2*nth:])) }
		nameEnd := headerBytes + length(0)
		next := nameEnd + length(1) + length(2)
		if next > len(rest) {
			return nil
		}

		names = append(names, strings.ToLower(string(rest[headerBytes:nameEnd])))
		rest = rest[next:]
	}
	return names
}

// directoryOf returns the directory of a ZIP archive, or nil if it does not lie in the tail. It comes just before the
// closing record, which gives its size. Some programs put a second such record, for large archives, in between.
func directoryOf(tail []byte) []byte {
	const (
		closingMagic, closingBytes, sizeAt  = "PK\x05\x06", 22, 12
		largeMagic, largeBytes, largeSizeAt = "PK\x06\x06", 76, 40 // with the record that locates it
	)
	end := bytes.LastIndex(tail, []byte(closingMagic))
	if end < 0 || len(tail)-end < closingBytes { // the file was cut short, or only begins like an archive
		return nil
	}

	size := uint64(binary.LittleEndian.Uint32(tail[end+sizeAt:]))
	if large := end - largeBytes; large >= 0 && bytes.HasPrefix(tail[large:], []byte(largeMagic)) {
		end = large
		size = binary.LittleEndian.Uint64(tail[large+largeSizeAt:])
	}
	if size > uint64(end) { // the directory would begin before the tail, because it is too long or its size is wrong
		return nil
	}
	return tail[end-int(size) : end]
}
