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

// array builds a one-dimensional array in PostgreSQL's binary format, for use as a statement parameter. The binary
// format is about 25% cheaper to process than the text format. Set elem to the element type, append elements with
// methods such as int and text, and then call bytes.
//
// The encoding is a header followed by the elements. Each element is a four-byte size (-1 for NULL) followed by the
// value.
type array struct {
	elem     oid.Oid
	sizeHint int    // expected total size of the elements in bytes, for preallocation
	n        uint32 // the number of elements
	nulls    uint32 // 1 if any element is NULL, otherwise 0
	body     []byte // space for the header, followed by the encoded elements
}

// newArray returns an empty array that will probably have the given number of elements.
func newArray(elem oid.Oid, length int) array {
	size := 16 // a UUID, or a short text
	if elem == oid.T_int8 || elem == oid.T_timestamptz {
		size = 8
	}
	return array{elem: elem, sizeHint: (4 + size) * length}
}

// headerSize is the size in bytes of a binary array's header. The header has five 32-bit words: number of dimensions,
// null flag, element type, length and lower bound.
const headerSize = 5 * 4

// bytes fills in the header and returns the array in PostgreSQL's binary format. The result shares memory with a.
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

// encodedArray is an array in PostgreSQL's binary format, ready to be passed as a statement parameter.
type encodedArray []byte

// Value implements [driver.Valuer].
func (a encodedArray) Value() (driver.Value, error) { return []byte(a), nil }

// text converts the array from PostgreSQL's binary format to its text format, such as {"1","2",NULL}. It is used for
// connections borrowed from Config.DB, which may be unable to send binary parameters.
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

// elementText converts one array element from PostgreSQL's binary format to its text format. The elem parameter is the
// element's type.
func elementText(elem oid.Oid, value []byte) string {
	switch elem {
	case oid.T_bool:
		return strconv.FormatBool(value[0] == 1)
	case oid.T_bytea:
		return `\x` + hex.EncodeToString(value)
	case oid.T_uuid: // PostgreSQL accepts a UUID without hyphens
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

// beginElement starts a new array element by appending its size in bytes, or -1 for NULL. The caller must then append
// the value to a.body.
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

// id appends a UUID to the array. It appends NULL for uuid.Nil.
func (a *array) id(u uuid.UUID) {
	if u == uuid.Nil {
		a.null()
		return
	}
	a.blob(u[:])
}

// epoch is the origin of PostgreSQL's timestamps, in microseconds since 1970.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()

// instant appends a timestamp to the array. It appends NULL for the zero time.
func (a *array) instant(t time.Time) {
	if t.IsZero() {
		a.null()
		return
	}
	a.int(t.UnixMicro() - epoch)
}

// intArray is a scan destination for a PostgreSQL integer array in text format, such as {1,2,3}.
type intArray []int64

// Scan implements [sql.Scanner]. It parses a PostgreSQL integer array in text format, such as {1,2,3}.
//
// The empty array "{}" is misread as a single zero. That is harmless, because intArray is used only for the result of a
// commit, which is never empty.
func (a *intArray) Scan(value any) error {
	if text, ok := value.(string); ok { // pgx returns a string
		value = []byte(text)
	}
	literal, ok := value.([]byte)
	if !ok || len(literal) < 2 || literal[0] != '{' {
		return fmt.Errorf("%w: got %T, expected an array of numbers", store.ErrCorrupt, value)
	}

	*a = make(intArray, 0, len(literal)/2) // each number takes at least a digit and a separator
	magnitude := int64(0)
	sign := int64(1)
	for _, char := range literal[1:] {
		switch {
		case char == '-': // valid in the format, although commits return no negative numbers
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

// idArray implements [sqlstore.Dialect.IDs]. It encodes district ids as one statement parameter of type bigint[]. Given
// an array, Citus can skip the shards that hold none of those districts.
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

// caseArray encodes case ids as a statement parameter of type uuid[].
func caseArray(ids []uuid.UUID) any {
	a := array{elem: oid.T_uuid}
	for _, id := range ids {
		a.blob(id[:])
	}
	return a.bytes()
}
