package journal

import (
	"crypto/sha256"
	"fmt"
	"reflect"

	"github.com/motcua/motcua/engine/i18n"
)

// Hash returns the hash of a frame, which the next frame of the chain contains.
func Hash(frame []byte) [32]byte { return sha256.Sum256(frame) }

// Link is one stored frame of a chain: the hashed bytes, with the sequence number and
// hash that the store keeps next to them.
type Link struct {
	Seq   int64
	Bytes []byte
	Hash  [32]byte
}

// HeaderFunc reads a frame's own sequence number and the hash of the previous frame,
// which is zero in the first.
type HeaderFunc func(frame []byte) (seq int64, prev [32]byte, err error)

// ChainError names the first link of a chain that was altered or lost.
type ChainError struct {
	Seq    int64 // the sequence number that the link should have
	Reason i18n.Text
}

func (e *ChainError) Error() string { return fmt.Sprintf("entry %d: %s", e.Seq, e.Reason.EN) }

// Missing is the reason for a link that is not at its sequence number.
var Missing = i18n.Text{VI: "thiếu mục này", EN: "it is missing"}

// Differs returns the reason for a stored column that does not have the value it must
// have.
func Differs(name string, got, want any) i18n.Text {
	return i18n.Textf("%s là %v, đúng ra là %v", "%s is %v, not %v", columnTitle(name), displayValue(got), displayValue(want))
}

// columnTitle returns the display name of a store's column, or the quoted name if it has
// none.
func columnTitle(name string) i18n.Text {
	if t, ok := columnTitles[name]; ok {
		return t
	}
	return i18n.Text{VI: "«" + name + "»", EN: "«" + name + "»"}
}

var columnTitles = map[string]i18n.Text{
	"at":            {VI: "thời điểm", EN: "the time"},
	"bytes":         {VI: "dấu đối chiếu của nội dung", EN: "the content fingerprint"},
	"calendar":      {VI: "phiên bản lịch", EN: "the calendar version"},
	"case_id":       {VI: "mã nội bộ của hồ sơ", EN: "the internal case id"},
	"command_id":    {VI: "mã của lệnh", EN: "the command id"},
	"district":      {VI: "địa phương", EN: "the district"},
	"state":         {VI: "bước đang ở", EN: "the state"},
	"doc":           {VI: "dấu đối chiếu của tình trạng hồ sơ", EN: "the fingerprint of the case's status"},
	"due_at":        {VI: "hạn xử lý", EN: "the due date"},
	"late_at":       {VI: "thời điểm bắt đầu quá hạn", EN: "the time from which it is overdue"},
	"late":          {VI: "dấu «trễ hạn»", EN: "the mark «settled late»"},
	"month":         {VI: "tháng giải quyết", EN: "the month of settlement"},
	"settled_at":    {VI: "thời điểm giải quyết xong", EN: "the time of settlement"},
	"found":         {VI: "danh sách dấu hiệu", EN: "the list of findings"},
	"asked":         {VI: "danh sách những người phải giải trình", EN: "the list of those who owe an answer"},
	"follows":       {VI: "hồ sơ trước đó", EN: "the previous case"},
	"hash":          {VI: "dấu đối chiếu", EN: "the fingerprint"},
	"identity":      {VI: "mã nội dung của thủ tục", EN: "the procedure identity"},
	"key":           {VI: "phiên bản", EN: "the version"},
	"kind":          {VI: "loại", EN: "the kind"},
	"last_at":       {VI: "thời điểm ghi sau cùng", EN: "the time of the last entry"},
	"number":        {VI: "mã hồ sơ", EN: "the case number"},
	"officer":       {VI: "công chức đang giữ", EN: "the holding officer"},
	"outcome":       {VI: "kết quả", EN: "the outcome"},
	"position":      {VI: "vị trí trong sổ", EN: "the position in the log"},
	"prev":          {VI: "dấu đối chiếu của mục trước", EN: "the fingerprint of the previous entry"},
	"procedure":     {VI: "thủ tục", EN: "the procedure"},
	"register":      {VI: "vị trí trong sổ đăng ký", EN: "the position in the register"},
	"register_size": {VI: "số mục của sổ đăng ký", EN: "the number of records in the register"},
	"secret":        {VI: "độ dài của khóa bí mật", EN: "the length of the secret"},
	"seq":           {VI: "số thứ tự", EN: "the entry number"},
	"unit":          {VI: "đơn vị đang giữ", EN: "the holding unit"},
	"version":       {VI: "phiên bản", EN: "the version"},
	"wake":          {VI: "thời điểm hệ thống xem lại", EN: "the time of the next check"},
	"wording":       {VI: "dấu đối chiếu của lời văn", EN: "the fingerprint of the wording"},
}

// Unreadable returns the reason for stored bytes that cannot be decoded.
func Unreadable(err error) i18n.Text {
	return i18n.Textf("không đọc được: %v", "it cannot be read: %v", err)
}

// displayValue prepares a value for a message. A hash is shortened to its first 8 bytes.
func displayValue(v any) any {
	if is, ok := v.(bool); ok {
		return map[bool]i18n.Text{true: {VI: "có", EN: "set"}, false: {VI: "không", EN: "unset"}}[is]
	}
	if r := reflect.ValueOf(v); !r.IsValid() || r.IsZero() && !r.CanInt() && !r.CanUint() {
		return i18n.Text{VI: "trống", EN: "empty"}
	}
	if hash, ok := v.([32]byte); ok {
		return fmt.Sprintf("%x…", hash[:8])
	}
	return v
}

// Chain verifies links one by one, in order and in constant memory. A Chain with only
// Header set expects the first link.
type Chain struct {
	Header HeaderFunc
	seq    int64
	prev   [32]byte
}

// Add verifies the next link: its number follows without a gap, its hash is that of its
// bytes, and the bytes contain the same number and the previous link's hash. The error
// is a *ChainError, and leaves the chain unchanged.
func (c *Chain) Add(l Link) error {
	want := c.seq + 1
	broken := func(reason i18n.Text) error { return &ChainError{Seq: want, Reason: reason} }
	if l.Seq != want {
		return broken(Missing)
	}
	if hash := Hash(l.Bytes); hash != l.Hash {
		return broken(Differs("hash", l.Hash, hash))
	}
	seq, prev, err := c.Header(l.Bytes)
	if err != nil {
		return broken(Unreadable(err))
	}
	if seq != l.Seq {
		return broken(Differs("seq", l.Seq, seq))
	}
	if prev != c.prev {
		return broken(Differs("prev", prev, c.prev))
	}
	c.seq, c.prev = want, l.Hash
	return nil
}

// Seq returns the number of the last link, or 0 before the first.
func (c *Chain) Seq() int64 { return c.seq }

// Head returns the hash of the last link, or zero before the first.
func (c *Chain) Head() [32]byte { return c.prev }
