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
func ReadXLS(b []byte) (*Book, error) {
	files, err := mscfb.New(bytes.NewReader(b))
	if err != nil {
		return nil, ErrDamaged
	}
	for f, err := files.Next(); err == nil; f, err = files.Next() {
		switch f.Name {
		case "Workbook":
			// A stream can be longer than its file only if its sectors form a cycle. The library's
			// time is quadratic in the size of one read, so keep reads small.
			var stream bytes.Buffer
			if _, err := io.CopyBuffer(struct{ io.Writer }{&stream}, io.LimitReader(f, int64(len(b))), make([]byte, 32<<10)); err != nil {
				return nil, ErrDamaged
			}
			w := &workbook{book: &Book{}, sheets: map[int]Sheet{}}
			if err := w.read(stream.Bytes()); err != nil {
				return nil, err
			}
			return w.book, w.book.fillMerged()
		case "EncryptedPackage":
			return nil, errLocked
		}
	}
	return nil, i18n.NewError("the .xls file is too old or is not a spreadsheet; open it in Excel and save it as .xlsx")
}

var errLocked = i18n.NewError("the file is password-protected; save it without a password")

// BIFF8 record types.
const (
	recFormula  = 0x0006
	recEnd      = 0x000A
	recDateMode = 0x0022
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

func (w *workbook) read(stream []byte) error {
	for at := 0; at < len(stream); {
		id, data, next := recordAt(stream, at)
		if next < 0 {
			return ErrDamaged
		}
		parts := [][]byte{data}
		for next < len(stream) {
			follows, more, after := recordAt(stream, next)
			if follows != recContinue || after < 0 {
				break
			}
			parts, next = append(parts, more), after
		}
		var err error
		switch id {
		case recBegin:
			if w.depth++; w.depth == 1 {
				if s, ok := w.sheets[at]; ok {
					w.book.addSheet(s.Name)
					w.book.current().IsHidden = s.IsHidden
				}
			}
		case recEnd:
			w.depth--
		default:
			if w.depth == 1 {
				err = w.readRecord(id, &recordReader{parts: parts})
			}
		}
		if err != nil {
			return err
		}
		at = next
	}
	if w.depth != 0 {
		return ErrDamaged
	}
	return nil
}

// recordAt returns the record at an offset and the offset of the next, or -1 if the
// record is truncated. Some writers pad the end with zeros.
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

// readRecord reads a record of the workbook or of a sheet.
func (w *workbook) readRecord(id int, p *recordReader) error {
	switch id {
	case recPassword:
		return errLocked
	case recDateMode:
		w.book.Epoch = epoch1904 * min(p.u16(), 1)
	case recSheet:
		begin, flags := p.u32(), p.u16()
		w.sheets[begin] = Sheet{Name: p.chars(p.u8(), p.u8()), IsHidden: flags&3 != 0}
	case recRow:
		line := p.u16() + 1
		if p.skip(10); p.u16()&0x20 != 0 {
			w.book.hide(line)
		}
	case recTexts:
		p.skip(4)
		for n, size := p.u32(), 0; n > 0 && !p.short; n-- {
			text := p.text()
			w.shared = append(w.shared, text)
			if size += len(text) + 16; size > maxText {
				return ErrLarge
			}
		}
	case recString:
		return w.book.Put(w.line, w.column, p.text())
	case recMerged:
		for n := p.u16(); n > 0 && !p.short; n-- {
			from := p.u16()
			to := p.u16()
			column := p.u16()
			if p.skip(2); to > from {
				w.book.merge(Span{column, from + 1, to + 1})
			}
		}
	case recShared, recLabel, recRich, recNumber, recRK, recRKs, recFormula:
		w.line, w.column = p.u16()+1, p.u16()
		return w.readCell(id, p)
	}
	if p.short {
		return ErrDamaged
	}
	return nil
}

// readCell reads the value of a cell, or of several adjacent cells.
func (w *workbook) readCell(id int, p *recordReader) error {
	if id == recRKs {
		for column := w.column; p.left() >= 6; column++ {
			p.skip(2)
			if err := w.book.Put(w.line, column, formatRK(p.u32())); err != nil {
				return err
			}
		}
		return nil
	}
	p.skip(2)
	text := ""
	switch id {
	case recShared:
		n := p.u32()
		if n >= len(w.shared) {
			return ErrDamaged
		}
		text = w.shared[n]
	case recLabel, recRich:
		text = p.text()
	case recNumber:
		text = formatNumber(p.f64())
	case recRK:
		text = formatRK(p.u32())
	case recFormula:
		if v := p.f64(); math.Float64bits(v)>>48 != 0xFFFF { // 0xFFFF marks a text, which follows, or no value
			text = formatNumber(v)
		}
	}
	if p.short {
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
		p.parts, p.short = [][]byte{nil}, true
		return make([]byte, 8)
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
