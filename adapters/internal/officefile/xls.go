package officefile

import (
	"bytes"
	"encoding/binary"
	"io"
	"math"
	"strconv"
	"unicode/utf16"

	"github.com/richardlehane/mscfb"

	"github.com/motcua/motcua/engine/i18n"
)

// ReadXLS reads an Excel 97-2003 binary workbook (BIFF8, [MS-XLS]): texts, numbers, the
// stored values of formulas and merged cells. Nothing in it is executed.
func ReadXLS(content []byte) (*Book, error) {
	streams, err := mscfb.New(bytes.NewReader(content))
	if err != nil {
		return nil, ErrDamaged
	}

	for stream, err := streams.Next(); err == nil; stream, err = streams.Next() {
		switch stream.Name {
		case "Workbook":
			// A stream can be longer than its file only if its sectors form a cycle.
			return readWorkbookStream(io.LimitReader(stream, int64(len(content))))
		case "EncryptedPackage":
			return nil, errLocked
		}
	}
	return nil, i18n.NewError("the .xls file is too old or is not a spreadsheet; open it in Excel and save it as .xlsx")
}

// readWorkbookStream reads the stream of an .xls file that holds its records.
func readWorkbookStream(stream io.Reader) (*Book, error) {
	// The library's time is quadratic in the size of one read, so keep reads small. The wrapper hides the
	// buffer's ReadFrom, which would choose the size itself.
	var records bytes.Buffer
	if _, err := io.CopyBuffer(struct{ io.Writer }{&records}, stream, make([]byte, 32<<10)); err != nil {
		return nil, ErrDamaged
	}

	w := &workbook{book: &Book{}, sheets: map[int]Sheet{}}
	if err := w.read(records.Bytes()); err != nil {
		return nil, err
	}
	if err := w.book.fillMerged(); err != nil {
		return nil, err
	}
	return w.book, nil
}

var errLocked = i18n.NewError("the file is password-protected; save it without a password")

// BIFF8 record types.
const (
	recFormula  = 0x0006
	recEnd      = 0x000A
	recPassword = 0x002F
	recContinue = 0x003C
	recSheet    = 0x0085
	recRKs      = 0x00BD
	recRich     = 0x00D6
	recMerged   = 0x00E5
	recTexts    = 0x00FC
	recShared   = 0x00FD
	recNumber   = 0x0203
	recLabel    = 0x0204
	recString   = 0x0207
	recRow      = 0x0208
	recRK       = 0x027E
	recBegin    = 0x0809
)

// workbook is the state of reading a BIFF8 record stream.
type workbook struct {
	book   *Book
	sheets map[int]Sheet // still empty, by stream offset
	shared []string
	depth  int // of nested substreams: charts are inside sheets
	// The position of the last cell, for a formula whose text follows in the next record.
	line, column int
}

// read reads all records. They form substreams: one for the workbook as a whole, and then one for each sheet.
func (w *workbook) read(stream []byte) error {
	for at := 0; at < len(stream); {
		id, parts, next := continuedRecordAt(stream, at)
		if next < 0 { // the record is truncated
			return ErrDamaged
		}

		switch {
		case id == recBegin:
			w.depth++
			// The workbook's own substream is no sheet, so w.sheets lacks its offset. Nor is a nested one, like a chart.
			if sheet, ok := w.sheets[at]; ok && w.depth == 1 {
				w.book.addSheet(sheet.Name)
				w.book.current().IsHidden = sheet.IsHidden
			}
		case id == recEnd:
			w.depth--
		case w.depth == 1: // deeper records belong to an embedded object, such as a chart
			if err := w.readRecord(id, &recordReader{parts: parts}); err != nil {
				return err
			}
		}
		if err := w.book.checkSize(); err != nil {
			return err
		}
		at = next
	}

	if w.depth != 0 { // a substream lacks its end or its beginning
		return ErrDamaged
	}
	return nil
}

// maxContinued is the most parts of a record. A full part has 8 kB, so no sound file within MaxFile has as many.
const maxContinued = 100_000

// continuedRecordAt is like [recordAt], but also takes the CONTINUE records that follow.
func continuedRecordAt(stream []byte, at int) (id int, parts [][]byte, next int) {
	id, data, next := recordAt(stream, at)
	if next < 0 {
		return 0, nil, -1
	}

	parts = [][]byte{data}
	for next < len(stream) {
		followingID, more, after := recordAt(stream, next)
		if followingID != recContinue || after < 0 {
			break
		}
		if len(parts) == maxContinued {
			return 0, nil, -1
		}
		parts = append(parts, more)
		next = after
	}
	return id, parts, next
}

// recordAt returns the record at an offset and the offset of the next, or -1 if the record's data is truncated. A
// remainder that is too short for a header is skipped, because some writers pad the end with zeros.
func recordAt(stream []byte, at int) (id int, data []byte, next int) {
	if at+4 > len(stream) {
		return 0, nil, len(stream)
	}
	id = int(binary.LittleEndian.Uint16(stream[at:]))
	next = at + 4 + int(binary.LittleEndian.Uint16(stream[at+2:]))
	if next > len(stream) {
		return 0, nil, -1
	}
	return id, stream[at+4 : next], next
}

// readRecord reads a record of the workbook or of a sheet. Records count rows from 0, whereas lines count from 1.
func (w *workbook) readRecord(id int, record *recordReader) error {
	switch id {
	case recPassword: // the rest of the workbook is encrypted
		return errLocked
	case recSheet:
		if len(w.sheets) == maxSheets {
			return ErrLarge
		}
		offset := record.u32()
		isHidden := record.u16()&3 != 0 // 1 is hidden, and 2 is "very hidden"
		nameLength := record.u8()
		nameFlags := record.u8()
		w.sheets[offset] = Sheet{Name: record.chars(nameLength, nameFlags), IsHidden: isHidden}
	case recRow:
		line := record.u16() + 1
		record.skip(10) // to the row's flags
		if isHidden := record.u16()&0x20 != 0; isHidden {
			w.book.hide(line)
		}
	case recTexts:
		if err := w.readSharedTexts(record); err != nil {
			return err
		}
	case recString: // the text result of the preceding formula
		if err := w.book.Put(w.line, w.column, record.text()); err != nil {
			return err
		}
	case recMerged:
		w.readMerged(record)
	case recShared, recLabel, recRich, recNumber, recRK, recRKs, recFormula:
		w.line = record.u16() + 1
		w.column = record.u16()
		return w.readCell(id, record)
	}

	if record.short {
		return ErrDamaged
	}
	return nil
}

// readSharedTexts reads the table of texts that cells refer to by index.
func (w *workbook) readSharedTexts(record *recordReader) error {
	record.skip(4) // how often the texts are used
	size := 0
	for left := record.u32(); left > 0 && !record.short; left-- {
		text := record.text()
		w.shared = append(w.shared, text)
		size += len(text) + stringOverhead
		if size > maxText {
			return ErrLarge
		}
	}
	return nil
}

// readMerged reads a list of merged cells, and keeps those that span several rows.
func (w *workbook) readMerged(record *recordReader) {
	for left := record.u16(); left > 0 && !record.short; left-- {
		firstRow := record.u16()
		lastRow := record.u16()
		column := record.u16()
		record.skip(2) // the last column
		if lastRow > firstRow {
			w.book.merge(MergedCell{Column: column, From: firstRow + 1, To: lastRow + 1})
		}
	}
}

// readCell reads the value of a cell, or of several adjacent cells.
func (w *workbook) readCell(id int, record *recordReader) error {
	const formatSize = 2 // each value follows the index of its format

	// One record holds the numbers of several adjacent cells. The loop reads whole values only, and so leaves the last
	// two bytes, which give the last column.
	if id == recRKs {
		for column := w.column; record.left() >= formatSize+4; column++ {
			record.skip(formatSize)
			if err := w.book.Put(w.line, column, formatRK(record.u32())); err != nil {
				return err
			}
		}
		return nil
	}

	record.skip(formatSize)
	text := ""
	switch id {
	case recShared:
		index := record.u32()
		if index >= len(w.shared) {
			return ErrDamaged
		}
		text = w.shared[index]
	case recLabel, recRich:
		text = record.text()
	case recNumber:
		text = formatNumber(record.f64())
	case recRK:
		text = formatRK(record.u32())
	case recFormula:
		// 0xFFFF in the top bits marks a result that is no number. If it is a text, a later record has it. A boolean or
		// an error leaves the cell empty.
		if value := record.f64(); math.Float64bits(value)>>48 != 0xFFFF {
			text = formatNumber(value)
		}
	}

	if record.short {
		return ErrDamaged
	}
	return w.book.Put(w.line, w.column, text)
}

func formatNumber(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// formatRK formats an RK number: 30 bits that are an integer or the top of a float64,
// optionally multiplied by 100.
func formatRK(n int) string {
	v := math.Float64frombits(uint64(n&^3) << 32)
	if n&2 != 0 {
		v = float64(int32(uint32(n)) >> 2)
	}
	if n&1 != 0 {
		v /= 100
	}
	return formatNumber(v)
}

// recordReader reads a record together with its CONTINUE records.
type recordReader struct {
	parts [][]byte
	short bool // a read went past the end
}

func (p *recordReader) left() int { return len(p.parts[0]) }

// bytes returns the next n bytes, which must lie in one part. Otherwise it sets short
// and returns zeros.
func (p *recordReader) bytes(n int) []byte {
	for len(p.parts[0]) == 0 && len(p.parts) > 1 {
		p.parts = p.parts[1:]
	}
	if n < 0 || len(p.parts[0]) < n {
		p.parts = [][]byte{nil}
		p.short = true
		return make([]byte, 8) // enough for the widest number
	}

	b := p.parts[0][:n]
	p.parts[0] = p.parts[0][n:]
	return b
}

func (p *recordReader) u8() int  { return int(p.bytes(1)[0]) }
func (p *recordReader) u16() int { return int(binary.LittleEndian.Uint16(p.bytes(2))) }
func (p *recordReader) u32() int { return int(binary.LittleEndian.Uint32(p.bytes(4))) }
func (p *recordReader) f64() float64 {
	return math.Float64frombits(binary.LittleEndian.Uint64(p.bytes(8)))
}

// skip skips n bytes, even across parts.
func (p *recordReader) skip(n int) {
	for n > len(p.parts[0]) && len(p.parts) > 1 {
		n -= len(p.parts[0])
		p.parts = p.parts[1:]
	}
	p.bytes(n)
}

// text reads a string and skips its formatting runs and phonetic data.
func (p *recordReader) text() string {
	length, flags := p.u16(), p.u8()
	trailer := 0
	if flags&8 != 0 {
		trailer += 4 * p.u16()
	}
	if flags&4 != 0 {
		trailer += p.u32()
	}
	text := p.chars(length, flags)
	p.skip(trailer)
	return text
}

// chars reads length characters of one or two bytes each. Where a string continues in
// the next part, that part starts with new flags.
func (p *recordReader) chars(length, flags int) string {
	units := make([]uint16, 0, length)
	for len(units) < length && !p.short {
		if len(p.parts[0]) == 0 && len(p.parts) > 1 {
			p.parts = p.parts[1:]
			flags = p.u8()
		}
		if flags&1 != 0 {
			units = append(units, uint16(p.u16()))
		} else {
			units = append(units, uint16(p.u8()))
		}
	}
	return string(utf16.Decode(units))
}
