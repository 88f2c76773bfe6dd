package officefile

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"math"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/richardlehane/mscfb"
)

// readXLS extracts the cell text from an Excel 97-2003 binary workbook (BIFF8, specified in [MS-XLS]). For a formula,
// it uses the result saved in the file, and never evaluates formulas or runs macros. It returns [ErrFormat] if the file
// is password-protected.
func readXLS(content []byte) (*Book, error) {
	streams, err := mscfb.New(bytes.NewReader(content))
	if err != nil {
		return nil, ErrDamaged
	}

	for stream, err := streams.Next(); err == nil; stream, err = streams.Next() {
		if stream.Name == "Workbook" {
			// Limit the stream to the file's size, because a malformed file can link its sectors in an endless cycle.
			return readWorkbookStream(io.LimitReader(stream, int64(len(content))))
		}
	}
	return nil, ErrFormat // an old Word document, or a file with a password
}

// readWorkbookStream parses the stream named "Workbook" in an .xls file, which holds all the sheets and cells, and
// returns their text.
func readWorkbookStream(stream io.Reader) (*Book, error) {
	// Read in small pieces, because the time that package mscfb takes is quadratic in the size of one read. The struct
	// wrapper hides the buffer's ReadFrom method, which would choose the read size itself.
	var records bytes.Buffer
	if _, err := io.CopyBuffer(struct{ io.Writer }{&records}, stream, make([]byte, 32<<10)); err != nil {
		return nil, ErrDamaged
	}

	w := &workbook{book: &Book{}, sheets: map[int]Sheet{}, numbers: newNumberFormats()}
	if err := w.read(records.Bytes()); err != nil {
		return nil, err
	}
	return w.book, w.book.fillMerged()
}

// Record types of the .xls file format (BIFF8). RK is the format's name for its compact 32-bit encoding of a number.
const (
	recFormula  = 0x0006
	recEnd      = 0x000A
	recDateMode = 0x0022
	recPassword = 0x002F
	recFont     = 0x0031
	recContinue = 0x003C
	recSheet    = 0x0085
	recRKs      = 0x00BD
	recRich     = 0x00D6
	recFormat   = 0x00E0
	recMerged   = 0x00E5
	recTexts    = 0x00FC
	recShared   = 0x00FD
	recNumber   = 0x0203
	recLabel    = 0x0204
	recBoolErr  = 0x0205
	recString   = 0x0207
	recRow      = 0x0208
	recRK       = 0x027E
	recCode     = 0x041E
	recBegin    = 0x0809
)

// workbook holds the state for converting the records of an .xls file into a [Book].
type workbook struct {
	book    *Book
	sheets  map[int]Sheet // name and visibility of each sheet, keyed by its offset in the stream
	shared  []richText
	fonts   []font
	formats []cellFormat
	numbers *numberFormats
	font    font // of the latest cell
	number  int  // the ID of the latest cell's number format
	depth   int  // number of open substreams; a chart's substream is nested in its sheet's
	// line and column locate the latest cell. They are kept because a formula's text result follows in a separate
	// record.
	line, column int
}

// cellFormat holds an index in workbook.fonts and the ID of a number format.
type cellFormat struct{ font, number int }

// read parses all the records of an .xls workbook into w.book. The file groups its records in sections called
// substreams, each of which runs from a recBegin record to a recEnd record. The first substream describes the whole
// workbook, and then each sheet has one of its own.
func (w *workbook) read(stream []byte) error {
	for at := 0; at < len(stream); {
		id, parts, next := continuedRecordAt(stream, at)
		if next < 0 { // the record is truncated
			return ErrDamaged
		}

		switch {
		case id == recBegin:
			w.depth++
			// Start a sheet only for a top-level substream that is listed in w.sheets. That excludes the workbook's own
			// substream, and nested substreams such as charts.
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
		if w.depth > maxDepth {
			return ErrLarge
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

// maxContinued is the maximum number of pieces into which one long .xls record may be split. A full piece has 8 kB, so
// no valid file within MaxFile reaches this limit.
const maxContinued = 100_000

// continuedRecordAt reads the .xls record that starts at stream[at], together with the CONTINUE records that hold the
// rest of a long record. It returns the record's type, the data of each piece, and the offset of the next record. The
// offset is -1 if the record is truncated or has too many pieces.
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

// recordAt reads the .xls record that starts at stream[at]. It returns the record's type, its data, and the offset of
// the next record. The offset is -1 if the data is truncated. A remainder shorter than the 4-byte header is skipped,
// because some programs pad the stream with zeros.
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

// readRecord parses one record of an .xls file, and stores what it holds: a sheet's name, a hidden row, the string
// table, a cell or merged cells. The id parameter is the record's type; unknown types are ignored. The file counts rows
// from 0, whereas a [Book] counts them from 1.
func (w *workbook) readRecord(id int, record *recordReader) error {
	switch id {
	case recPassword: // the rest of the workbook is encrypted
		return ErrFormat
	case recSheet:
		if len(w.sheets) == maxSheets {
			return ErrLarge
		}
		offset := record.u32()
		isHidden := record.u16()&3 != 0 // 1 is hidden, and 2 is "very hidden"
		nameLength := record.u8()
		nameFlags := record.u8()
		w.sheets[offset] = Sheet{Name: string(utf16.Decode(record.chars(nameLength, nameFlags))), IsHidden: isHidden}
	case recFont:
		record.skip(2) // the height
		isStruck := record.u16()&8 != 0
		record.skip(4) // the colour and the weight
		script := record.u16()
		w.fonts = append(w.fonts, font{isStruck: isStruck, isRaised: script == 1, isLowered: script == 2})
		if len(w.fonts) == 4 { // the format never uses the index 4
			w.fonts = append(w.fonts, font{})
		}
	case recFormat:
		w.formats = append(w.formats, cellFormat{font: record.u16(), number: record.u16()})
	case recCode:
		w.numbers.define(record.u16(), string(utf16.Decode(record.text().units)))
	case recDateMode:
		w.numbers.is1904 = record.u16() == 1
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
		if err := w.book.put(w.line, w.column, w.shown(record.text())); err != nil {
			return err
		}
	case recMerged:
		w.readMerged(record)
	case recShared, recLabel, recRich, recNumber, recRK, recRKs, recBoolErr, recFormula:
		w.line = record.u16() + 1
		w.column = record.u16()
		return w.readCell(id, record)
	}

	if record.short {
		return ErrDamaged
	}
	return nil
}

// readSharedTexts reads an .xls workbook's string table into w.shared. Text cells refer to these strings by index. It
// returns [ErrLarge] if the table exceeds maxText.
func (w *workbook) readSharedTexts(record *recordReader) error {
	record.skip(4) // the total number of references to the strings
	size := 0
	for left := record.u32(); left > 0 && !record.short; left-- {
		text := record.text()
		w.shared = append(w.shared, text)
		size += 2*len(text.units) + 8*len(text.runs) + 3*stringOverhead
		if size > maxText {
			return ErrLarge
		}
	}
	return nil
}

// readMerged parses an .xls record that lists ranges of merged cells. It adds them to w.book.
func (w *workbook) readMerged(record *recordReader) {
	for left := record.u16(); left > 0 && !record.short; left-- {
		firstRow := record.u16()
		lastRow := record.u16()
		column := record.u16()
		record.skip(2) // the last column
		w.book.merge(MergedCell{Column: column, From: firstRow + 1, To: lastRow + 1})
	}
}

// readCell parses the value of an .xls cell, and stores it in w.book as text. The id parameter is the type of the
// cell's record. The caller must already have read the cell's position into w.line and w.column.
func (w *workbook) readCell(id int, record *recordReader) error {
	const formatSize = 2 // each value is preceded by a 2-byte format index

	// A recRKs record holds the numbers of several adjacent cells. Its last two bytes give the last column, and are
	// left unread because they are too short for a value.
	if id == recRKs {
		for column := w.column; record.left() >= formatSize+4; column++ {
			w.readFormat(record)
			if err := w.book.put(w.line, column, w.shownNumber(decodeRK(record.u32()))); err != nil {
				return err
			}
		}
		return nil
	}

	w.readFormat(record)
	text := ""
	switch id {
	case recShared:
		index := record.u32()
		if index >= len(w.shared) {
			return ErrDamaged
		}
		text = w.shown(w.shared[index])
	case recLabel, recRich:
		text = w.shown(record.text())
	case recNumber:
		text = w.shownNumber(record.f64())
	case recRK:
		text = w.shownNumber(decodeRK(record.u32()))
	case recBoolErr:
		text = w.shownCode(record.u8(), record.u8() == 1)
	case recFormula:
		// 0xFFFF in the top 16 bits means that the formula's result is not a number. The lowest byte then gives its
		// kind: 1 for a boolean, and 2 for an error. A text result follows in a recString record.
		value := record.f64()
		switch bits := math.Float64bits(value); {
		case bits>>48 != 0xFFFF:
			text = w.shownNumber(value)
		case byte(bits) == 1, byte(bits) == 2:
			text = w.shownCode(int(byte(bits>>16)), byte(bits) == 2)
		}
	}

	if record.short {
		return ErrDamaged
	}
	return w.book.put(w.line, w.column, text)
}

// readFormat reads the index of a cell's format, and sets w.font and w.number from that format.
func (w *workbook) readFormat(record *recordReader) {
	w.font, w.number = font{}, 0
	if index := record.u16(); index < len(w.formats) {
		w.font, w.number = w.fontAt(w.formats[index].font), w.formats[index].number
	}
}

func (w *workbook) fontAt(index int) font {
	if index >= len(w.fonts) {
		return font{}
	}
	return w.fonts[index]
}

// richText is a string of an .xls file. It starts in its cell's font, which each of runs changes.
type richText struct {
	units []uint16 // UTF-16
	runs  []fontRun
}

type fontRun struct{ start, font uint16 }

// shown returns what text contributes to the latest cell.
func (w *workbook) shown(text richText) string {
	var shown strings.Builder
	current, start := w.font, 0
	for _, run := range text.runs {
		if end := min(int(run.start), len(text.units)); end >= start {
			shown.WriteString(current.apply(string(utf16.Decode(text.units[start:end]))))
			current, start = w.fontAt(int(run.font)), end
		}
	}
	return w.numbers.text(shown.String()+current.apply(string(utf16.Decode(text.units[start:]))), w.number)
}

func (w *workbook) shownNumber(v float64) string {
	return w.font.apply(w.numbers.number(formatNumber(v), w.number))
}

// shownCode returns the text of a boolean or an error, given its code.
func (w *workbook) shownCode(code int, isError bool) string {
	if !isError {
		return w.font.apply(formatBool(code != 0))
	}
	names := map[int]string{0: "#NULL!", 7: "#DIV/0!", 15: "#VALUE!", 23: "#REF!", 29: "#NAME?", 36: "#NUM!"}
	return w.font.apply(unread(cmp.Or(names[code], "#N/A")))
}

func formatBool(b bool) string { return strings.ToUpper(strconv.FormatBool(b)) }

func formatNumber(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// decodeRK returns the number in an RK value, the 32-bit number encoding of .xls files. If bit 1 is set, the top
// 30 bits are a signed integer. Otherwise they are the top bits of a float64. If bit 0 is set, the number is then
// divided by 100.
func decodeRK(n int) float64 {
	v := math.Float64frombits(uint64(n&^3) << 32)
	if n&2 != 0 {
		v = float64(int32(uint32(n)) >> 2)
	}
	if n&1 != 0 {
		v /= 100
	}
	return v
}

// recordReader reads values in sequence from the data of one .xls record. The file splits a long record into pieces, so
// parts holds the unread bytes of each piece.
type recordReader struct {
	parts [][]byte
	short bool // whether a read ran out of data
}

// left returns the number of unread bytes in the current piece of the record.
func (p *recordReader) left() int { return len(p.parts[0]) }

// bytes consumes and returns the next n bytes of an .xls record. A long record is stored in several pieces, and one
// read cannot span two of them.
//
// If the current piece is too short, the method sets p.short, discards the rest of the record and returns zeros. The
// caller can thus check for an error once, after all its reads.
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

// skip discards the next n bytes of the record, which may span several elements of p.parts. It sets p.short if too few
// bytes remain.
func (p *recordReader) skip(n int) {
	for n > len(p.parts[0]) && len(p.parts) > 1 {
		n -= len(p.parts[0])
		p.parts = p.parts[1:]
	}
	p.bytes(n)
}

// text reads a string from an .xls record. The string begins with its length and a byte of flags. The flags say whether
// changes of font (flag 8) or pronunciation data (flag 4) follow the characters. The latter is skipped.
func (p *recordReader) text() richText {
	length, flags := p.u16(), p.u8()
	var runs, trailer int
	if flags&8 != 0 {
		runs = p.u16()
	}
	if flags&4 != 0 {
		trailer = p.u32()
	}

	text := richText{units: p.chars(length, flags)}
	for ; runs > 0 && !p.short; runs-- {
		text.runs = append(text.runs, fontRun{start: uint16(p.u16()), font: uint16(p.u16())})
	}
	p.skip(trailer)
	return text
}

// chars reads the characters of a string from an .xls record. The length parameter counts UTF-16 code units. The flags
// parameter is a byte from the string's header: each unit takes two bytes if bit 0 is set, and otherwise one byte.
//
// A long record is split into pieces. If the string continues in the next piece, that piece starts with a new flags
// byte.
func (p *recordReader) chars(length, flags int) []uint16 {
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
	return units
}
