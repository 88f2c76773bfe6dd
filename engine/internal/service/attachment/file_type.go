package attachment

import (
	"archive/zip"
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// UnknownType is the media type of a file that is not recognised.
const UnknownType = "application/octet-stream"

// inlineTypes lists the media types that browsers can display without running any code, each with the magic bytes at
// the start of such a file. A dot matches any byte.
var inlineTypes = []struct{ magic, name string }{
	{"\xff\xd8\xff", "image/jpeg"},
	{"\x89PNG\r\n\x1a\n", "image/png"},
	{"GIF87a", "image/gif"},
	{"GIF89a", "image/gif"},
	{"RIFF....WEBP", "image/webp"},
	{"%PDF-", "application/pdf"},
}

// zipMagic is the magic prefix of a ZIP archive, which is also the format of Word and Excel files.
const zipMagic = "PK\x03\x04"

// How many bytes from the start and the end of a file are used to detect its type.
const (
	headBytes = 12        // the length of the longest magic prefix
	tailBytes = 256 << 10 // enough for a ZIP directory, at the end of the archive, of over 2,000 files
)

// TypeDetector detects the media type of a file from its content. Write the whole file to it, or call
// [TypeDetector.Sample], and then call [TypeDetector.ContentType]. It keeps only the first bytes of the file and, for a
// ZIP archive, the last bytes. It decompresses nothing. The zero value is ready for use.
type TypeDetector struct {
	head, tail []byte
	size       int64 // bytes of the file seen so far
}

// Write passes the next part of the file to the detector. It implements [io.Writer], and never fails.
func (d *TypeDetector) Write(b []byte) (int, error) {
	d.size += int64(len(b))
	inHead := min(len(b), headBytes-len(d.head))
	d.head = append(d.head, b[:inHead]...)
	if !d.beginsWith(zipMagic) {
		return len(b), nil
	}

	// For a ZIP file, also keep the last tailBytes bytes. Let d.tail grow to twice that size before trimming it, to
	// avoid copying it on every write.
	if len(d.tail) > 2*tailBytes {
		d.tail = slices.Delete(d.tail, 0, len(d.tail)-tailBytes)
	}
	d.tail = append(d.tail, lastBytes(b[inHead:])...)
	return len(b), nil
}

// lastBytes returns the last tailBytes bytes of b, or all of b if it is shorter.
func lastBytes(b []byte) []byte { return b[max(0, len(b)-tailBytes):] }

// Sample feeds the detector just enough of a stored file for [TypeDetector.ContentType] to determine its type. It reads
// the start of the file and, for a ZIP archive, the end. It then rewinds the file. The size is the file's length in
// bytes.
func (d *TypeDetector) Sample(file io.ReadSeeker, size int64) error {
	if _, err := io.Copy(d, io.LimitReader(file, headBytes)); err != nil {
		return err
	}

	if d.beginsWith(zipMagic) && size > headBytes {
		d.size = max(headBytes, size-tailBytes) // count the skipped bytes too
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

// ContentType returns the media type of the file that the detector has been given, or [UnknownType]. The second result
// is true for images and PDFs, which a browser can safely display instead of downloading.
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

// beginsWith reports whether the file starts with the given magic bytes. A dot in magic matches any byte.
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

// officeType returns the media type of a Word (docx) or Excel (xlsx) file. Both are ZIP archives, so it tells them
// apart by the file names in the directory at the end of the archive. It returns UnknownType for any other archive.
// That includes an archive with a VBA macro project, which neither format allows.
func officeType(end fileEnd) string {
	directory, err := zip.NewReader(end, end.size)
	if err != nil { // the archive is damaged, or its directory does not fit in the tail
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

// fileEnd is an io.ReaderAt for a ZIP archive of which only the last bytes were kept. The earlier bytes read as zeros.
// That is enough to list the archive's files, because its directory is at the end.
//
// This also limits memory use, because a directory with millions of files does not fit in the tail and so cannot be
// loaded. Package zip still allocates a pointer for each file that the archive claims to have, up to about a quarter of
// the archive's size in all.
type fileEnd struct {
	tail []byte
	size int64 // the size of the whole archive
}

// ReadAt implements [io.ReaderAt]. Only the end of the file is available, in f.tail, so ReadAt returns zeros in place
// of all earlier bytes.
func (f fileEnd) ReadAt(b []byte, offset int64) (int, error) {
	inTail := offset - (f.size - int64(len(f.tail)))
	zeros := min(max(-inTail, 0), int64(len(b)))
	clear(b[:zeros])

	n, err := bytes.NewReader(f.tail).ReadAt(b[zeros:], max(inTail, 0))
	return int(zeros) + n, err
}
