package attachment

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"testing"
	"testing/iotest"
)

const (
	word  = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
	excel = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
)

// archive returns a ZIP archive in which each part has the same content, uncompressed.
func archive(t testing.TB, content []byte, parts ...string) []byte {
	t.Helper()
	var file bytes.Buffer
	writer := zip.NewWriter(&file)
	for _, name := range parts {
		part, err := writer.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := part.Write(content); err != nil {
			t.Fatal(err)
		}
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// asZIP64 puts the two records of a large archive before the closing one, which then no longer locates the directory.
func asZIP64(file []byte) []byte {
	body, closing := file[:len(file)-22], slices.Clone(file[len(file)-22:])
	records := make([]byte, 56+20)
	copy(records, "PK\x06\x06")
	records[4] = 44                    // the length of the rest of this record
	copy(records[24:], closing[8:10])  // the number of parts on this disk
	copy(records[32:], closing[10:12]) // and on all disks
	copy(records[40:], closing[12:16]) // the size of the directory
	copy(records[48:], closing[16:20]) // and its offset

	copy(records[56:], "PK\x06\x07")
	binary.LittleEndian.PutUint64(records[64:], uint64(len(body)))
	records[72] = 1 // the number of disks

	copy(closing[12:], bytes.Repeat([]byte{0xff}, 8))
	return slices.Concat(body, records, closing)
}

func TestFileTypeIsDetectedFromContent(t *testing.T) {
	const types = "[Content_Types].xml"
	letter := archive(t, nil, types, "word/document.xml")
	longLetter := archive(t, make([]byte, 1<<20), types, "word/document.xml")
	manyParts := append(slices.Repeat([]string{"a"}, 10_000), types, "word/document.xml")
	table := archive(t, nil, "xl/workbook.xml", types)

	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"a PDF":                      {[]byte("%PDF-1.7"), "application/pdf"},
		"a page that mentions a PDF": {[]byte("<html>%PDF-1.7"), UnknownType},
		"a letter":                   {letter, word},
		"a table":                    {table, excel},
		"a long letter":              {longLetter, word},
		"a long letter as ZIP64":     {asZIP64(longLetter), word},
		"too many parts":             {archive(t, nil, manyParts...), UnknownType},
		"a table around a letter":    {archive(t, letter, types, "xl/workbook.xml", "xl/embeddings/a.docx"), excel},
		"a table as ZIP64":           {asZIP64(table), excel},
		"a letter with macros":       {archive(t, nil, types, "word/document.xml", "word/vbaProject.bin"), UnknownType},
		"slides":                     {archive(t, nil, types, "ppt/presentation.xml"), UnknownType},
		"an archive of a letter":     {archive(t, letter, "letter.docx"), UnknownType},
		"a program before a letter":  {append([]byte("MZ"), letter...), UnknownType},
		"a letter that was cut":      {letter[:len(letter)-5], UnknownType},
		"only the magic":             {[]byte("PK\x03\x04"), UnknownType},
	} {
		var whole, streamed, stored TypeDetector
		_, _ = whole.Write(c.file)
		_, _ = io.Copy(&streamed, iotest.HalfReader(bytes.NewReader(c.file)))
		file := bytes.NewReader(c.file)
		if err := stored.Sample(file, file.Size()); err != nil || file.Len() != len(c.file) {
			t.Errorf("%s: %v, with %d bytes left to read", name, err, file.Len())
		}

		for _, detector := range []*TypeDetector{&whole, &streamed, &stored} {
			if got, _ := detector.ContentType(); got != c.want || len(detector.tail) > 3*tailBytes {
				t.Errorf("%s is %s, by %d bytes", name, got, len(detector.tail))
			}
		}
	}
}

// Whatever the lengths in an archive claim, nothing is read outside it.
func TestDamagedArchiveCausesNoOutOfBoundsRead(t *testing.T) {
	file := asZIP64(archive(t, nil, "[Content_Types].xml", "word/document.xml"))
	for i := range file {
		for _, b := range []byte{0, 1, 0x7f, 0xff} {
			damaged := slices.Clone(file)
			damaged[i] = b
			if got := officeType(fileEnd{tail: damaged, size: int64(len(damaged))}); got != word && got != UnknownType {
				t.Errorf("with byte %d changed, it is %s", i, got)
			}
		}
	}
}
