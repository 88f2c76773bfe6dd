package postgres

import (
	"database/sql/driver"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/engine/store"
)

// array is a one-dimensional array in PostgreSQL's binary format. It takes a quarter less work than
// the text format. After a header, each element is its size in four bytes, or -1 for NULL, followed by its value.
type array struct {
	elem     oid.Oid
	sizeHint int    // expected size of the elements in bytes, to avoid regrowing
	n        uint32 // the number of elements
	nulls    uint32 // 1 when an element is NULL
	body     []byte // the header, which the method bytes fills in, and the elements
}

// headerSize covers five words: dimensions, null flag, element type, length and lower bound.
const headerSize = 5 * 4

// bytes returns the encoded array.
func (a *array) bytes() encodedArray {
	if a.body == nil {
		a.body = make([]byte, headerSize)
	}

	const dimensions, lowerBound = 1, 1
	header := [...]uint32{dimensions, a.nulls, uint32(a.elem), a.n, lowerBound}
	for i, word := range header {
		binary.BigEndian.PutUint32(a.body[4*i:], word)
	}
	return a.body
}

// encodedArray is an array as the argument of a statement.
type encodedArray []byte

// Value implements [driver.Valuer].
func (a encodedArray) Value() (driver.Value, error) { return []byte(a), nil }

// text returns the array in the text format, for a connection that cannot send the binary one.
func (a encodedArray) text() string {
	elem := oid.Oid(binary.BigEndian.Uint32(a[8:])) // the third word of the header

	literal := []byte{'{'}
	for rest := a[headerSize:]; len(rest) > 0; {
		if len(literal) > 1 {
			literal = append(literal, ',')
		}

		size := int32(binary.BigEndian.Uint32(rest))
		rest = rest[4:]
		if size < 0 {
			literal = append(literal, "NULL"...)
			continue
		}

		element := elementText(elem, rest[:size])
		literal = fmt.Appendf(literal, `"%s"`, escapeElement.Replace(element))
		rest = rest[size:]
	}
	return string(append(literal, '}'))
}

var escapeElement = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// elementText converts one element from the binary format of its type to the text format.
func elementText(elem oid.Oid, value []byte) string {
	switch elem {
	case oid.T_bool:
		return strconv.FormatBool(value[0] == 1)
	case oid.T_bytea:
		return `\x` + hex.EncodeToString(value)
	case oid.T_uuid: // PostgreSQL accepts it without hyphens
		return hex.EncodeToString(value)
	case oid.T_int8:
		return strconv.FormatInt(int64(binary.BigEndian.Uint64(value)), 10)
	case oid.T_timestamptz:
		micros := int64(binary.BigEndian.Uint64(value))
		return time.UnixMicro(micros + epoch).UTC().Format(time.RFC3339Nano)
	default: // text is the same in both formats
		return string(value)
	}
}

// beginElement counts an element and writes its size, which is -1 for NULL. The caller appends the value.
func (a *array) beginElement(size int) {
	if a.body == nil {
		a.body = make([]byte, headerSize, headerSize+max(a.sizeHint, 4+size))
	}
	a.n++
	a.body = binary.BigEndian.AppendUint32(a.body, uint32(size))
}

func (a *array) null() {
	a.nulls = 1
	a.beginElement(-1)
}

func (a *array) int(v int64) {
	a.beginElement(8)
	a.body = binary.BigEndian.AppendUint64(a.body, uint64(v))
}

func (a *array) bool(b bool) {
	a.beginElement(1)
	if b {
		a.body = append(a.body, 1)
	} else {
		a.body = append(a.body, 0)
	}
}

func (a *array) text(s string) {
	a.beginElement(len(s))
	a.body = append(a.body, s...)
}

func (a *array) blob(b []byte) {
	a.beginElement(len(b))
	a.body = append(a.body, b...)
}

// id adds an id; uuid.Nil is NULL.
func (a *array) id(u uuid.UUID) {
	if u == uuid.Nil {
		a.null()
		return
	}
	a.blob(u[:])
}

// epoch is the origin of PostgreSQL's timestamps, in microseconds since 1970.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()

// instant adds an instant; the zero time is NULL.
func (a *array) instant(t time.Time) {
	if t.IsZero() {
		a.null()
		return
	}
	a.int(t.UnixMicro() - epoch)
}

// intArray scans an array of integers in the text format: {1,2,3}.
type intArray []int64

// Scan implements [sql.Scanner]. It reads "{}" as one zero, which does no harm: it serves the result of a commit, and
// that has numbers for at least one change.
func (a *intArray) Scan(value any) error {
	if text, ok := value.(string); ok { // as pgx gives it
		value = []byte(text)
	}
	literal, ok := value.([]byte)
	if !ok || len(literal) < 2 || literal[0] != '{' {
		return fmt.Errorf("%w: got %T, expected an array of numbers", store.ErrCorrupt, value)
	}

	*a = make(intArray, 0, len(literal)/2) // a number takes at least a digit and a separator
	magnitude := int64(0)
	sign := int64(1)
	for _, char := range literal[1:] {
		switch {
		case char == '-': // the format allows it, although a commit returns just kinds, seqs, positions and counts
			sign = -1
		case char >= '0' && char <= '9':
			magnitude = 10*magnitude + int64(char-'0')
		case char == ',' || char == '}':
			*a = append(*a, sign*magnitude)
			magnitude = 0
			sign = 1
		default:
			return fmt.Errorf("%w: %.40q is not an array of numbers", store.ErrCorrupt, literal)
		}
	}
	return nil
}

// idArray implements [sqlstore.Dialect.IDs]. Citus skips shards only if the parameter is an array.
func idArray(ids []int64) any {
	list := array{elem: oid.T_int8}
	for _, id := range ids {
		list.int(id)
	}

	if len(ids) == 0 {
		return list.bytes()
	}
	return districtIDs{first: ids[0], encoded: list.bytes()}
}

// caseArray returns case ids as the parameter of a statement.
func caseArray(ids []uuid.UUID) any {
	a := array{elem: oid.T_uuid}
	for _, id := range ids {
		a.blob(id[:])
	}
	return a.bytes()
}
