package journal

import (
	"crypto/sha256"
	"fmt"
	"reflect"

	"github.com/motcua/motcua/engine/i18n"
)

// Hash is what the next frame of a chain bears inside its bytes.
func Hash(frame []byte) [32]byte { return sha256.Sum256(frame) }

// Link is one kept frame of a chain: the bytes that were hashed, and what a
// store repeats of them.
type Link struct {
	Seq   int64
	Bytes []byte
	Hash  [32]byte
}

// HeaderFunc tells what a frame says of its own place in a chain: its number and the
// hash of the frame before it (zero for the first).
type HeaderFunc func(frame []byte) (seq int64, prev [32]byte, err error)

// ChainError names the first link of a chain that is not what it was.
type ChainError struct {
	Seq    int64 // the number the link should have
	Reason i18n.Text
}

func (e *ChainError) Error() string { return fmt.Sprintf("entry %d: %s", e.Seq, e.Reason.EN) }

// Missing says that a link is not where its number belongs.
var Missing = i18n.Text{VI: "thiếu mục này", EN: "it is missing"}

// Differs says that what is kept under a name is not what it must be.
func Differs(name string, is, must any) i18n.Text {
	return i18n.Textf("%s là %v, đúng ra là %v", "%s is %v, not %v", column(name), shown(is), shown(must))
}

// column is what people call a column of a store; its name, if it is not told here.
func column(name string) i18n.Text {
	if t, ok := columns[name]; ok {
		return t
	}
	return i18n.Text{VI: "«" + name + "»", EN: "«" + name + "»"}
}

var columns = map[string]i18n.Text{
	"at":            {VI: "thời điểm", EN: "the time"},
	"bytes":         {VI: "dấu đối chiếu của nội dung", EN: "the fingerprint of the content"},
	"calendar":      {VI: "phiên bản lịch", EN: "the version of the calendar"},
	"case_id":       {VI: "mã nội bộ của hồ sơ", EN: "the internal id of the case"},
	"command_id":    {VI: "mã của lệnh", EN: "the id of the command"},
	"district":      {VI: "địa phương", EN: "the district"},
	"state":         {VI: "bước đang ở", EN: "the state"},
	"doc":           {VI: "dấu đối chiếu của tình trạng hồ sơ", EN: "the fingerprint of how the case stands"},
	"follows":       {VI: "hồ sơ trước đó", EN: "the earlier case"},
	"hash":          {VI: "dấu đối chiếu", EN: "the fingerprint"},
	"identity":      {VI: "mã nội dung của thủ tục", EN: "the identity of the procedure"},
	"key":           {VI: "phiên bản", EN: "the version"},
	"kind":          {VI: "loại", EN: "the kind"},
	"last_at":       {VI: "thời điểm ghi sau cùng", EN: "the time of the last entry"},
	"number":        {VI: "mã hồ sơ", EN: "the number of the case"},
	"officer":       {VI: "công chức đang giữ", EN: "the officer who holds it"},
	"outcome":       {VI: "kết quả", EN: "the outcome"},
	"position":      {VI: "vị trí trong sổ", EN: "the place in the log"},
	"prev":          {VI: "dấu đối chiếu của mục trước", EN: "the fingerprint of the entry before"},
	"procedure":     {VI: "thủ tục", EN: "the procedure"},
	"register":      {VI: "vị trí trong sổ đăng ký", EN: "the place in the register"},
	"register_size": {VI: "số mục của sổ đăng ký", EN: "the number of records in the register"},
	"secret":        {VI: "độ dài của khóa bí mật", EN: "the length of the secret"},
	"seq":           {VI: "số thứ tự", EN: "the number of the entry"},
	"unit":          {VI: "đơn vị đang giữ", EN: "the unit that holds it"},
	"version":       {VI: "phiên bản", EN: "the version"},
	"wake":          {VI: "thời điểm hệ thống xem lại", EN: "the time at which it is looked at again"},
	"wording":       {VI: "dấu đối chiếu của lời văn", EN: "the fingerprint of the wording"},
}

// Unreadable says that what is kept cannot be read, and why.
func Unreadable(err error) i18n.Text {
	return i18n.Textf("không đọc được: %v", "it cannot be read: %v", err)
}

// shown is a value as it can be read; of a hash the beginning.
func shown(v any) any {
	if r := reflect.ValueOf(v); !r.IsValid() || r.IsZero() && !r.CanInt() && !r.CanUint() {
		return i18n.Text{VI: "trống", EN: "empty"}
	}
	if hash, ok := v.([32]byte); ok {
		return fmt.Sprintf("%x…", hash[:8])
	}
	return v
}

// Chain checks links one by one, in order. The zero Chain, with Seal set, is
// at the start of a chain. It keeps two values, whatever the length.
type Chain struct {
	Header HeaderFunc
	seq    int64
	prev   [32]byte
}

// Add checks the next link: its number follows the last one without a gap, the
// hash is that of its bytes, and the bytes bear the same number and the hash
// of the link before. The error is a *ChainError; the chain then stays where
// it was.
func (c *Chain) Add(l Link) error {
	want := c.seq + 1
	bad := func(why i18n.Text) error { return &ChainError{Seq: want, Reason: why} }
	if l.Seq != want {
		return bad(Missing)
	}
	if hash := Hash(l.Bytes); hash != l.Hash {
		return bad(Differs("hash", l.Hash, hash))
	}
	seq, prev, err := c.Header(l.Bytes)
	if err != nil {
		return bad(Unreadable(err))
	}
	if seq != l.Seq {
		return bad(Differs("seq", l.Seq, seq))
	}
	if prev != c.prev {
		return bad(Differs("prev", prev, c.prev))
	}
	c.seq, c.prev = want, l.Hash
	return nil
}

// Seq returns the number of the last link, 0 before the first.
func (c *Chain) Seq() int64 { return c.seq }

// Head returns the hash of the last link, zero before the first.
func (c *Chain) Head() [32]byte { return c.prev }

// commitDomain keeps commitments apart from every other use of SHA-256.
const commitDomain = "motcua-commitment-1\n"

// Commit returns the salted commitment that stands in a journal for a value
// that must not: SHA-256 over a domain, the salt, the name and the value. The
// salt must be random and used for this value only; who has salt and value can
// check the commitment, who has neither learns nothing from it.
func Commit(salt [32]byte, name string, value []byte) [32]byte {
	return digest(commitDomain, salt, name, value)
}

// digestDomain keeps digests of commands apart from commitments.
const digestDomain = "motcua-command-1\n"

// Digest returns the salted digest of a command's content, by which the same
// command sent again is told from another under the same id.
func Digest(salt [32]byte, content []byte) [32]byte {
	return digest(digestDomain, salt, "", content)
}

func digest(domain string, salt [32]byte, name string, value []byte) (sum [32]byte) {
	h := sha256.New()
	w := Writer{b: make([]byte, 0, 64)}
	w.Item(1, name)
	h.Write([]byte(domain))
	h.Write(salt[:])
	h.Write(w.b)
	h.Write(value)
	h.Sum(sum[:0])
	return sum
}
