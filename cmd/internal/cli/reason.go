package cli

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"strings"
	"syscall"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// withCause adds to a sentence why the machine could not. Drivers and operating systems
// speak English: what they say stands below, for whoever looks after the machine, unless
// the reason tells as much.
func withCause(says i18n.Text, cause error) i18n.Text {
	if cause == nil {
		return says
	}
	why, whole := explainCause(cause)
	if !why.IsZero() {
		says = i18n.Textf("%v: %v", "%v: %v", says, why)
	}
	if whole {
		return says
	}
	return i18n.Textf("%v\n  chi tiết kỹ thuật: %s", "%v\n  technical detail: %s", says, cause.Error())
}

// explainCause is an error of the machine in the reader's language, as far as it is known;
// whole, if nothing is lost by it.
func explainCause(err error) (why i18n.Text, whole bool) {
	var said interface{ Text() i18n.Text }
	if errors.As(err, &said) {
		return said.Text(), true
	}
	var sqlite interface{ Code() int }
	code := 0
	if errors.As(err, &sqlite) {
		code = sqlite.Code() & 0xff // without its refinement
	}
	var unknown *net.DNSError
	var unreached *net.OpError
	state := sqlState(err)
	for _, r := range []struct {
		is     bool
		vi, en string
		whole  bool
	}{
		{errors.Is(err, context.Canceled), "bị dừng", "it was stopped", true},
		{errors.Is(err, fs.ErrNotExist), "không có tệp hoặc thư mục này", "there is no such file or folder", true},
		{errors.Is(err, syscall.EISDIR), "đó là thư mục", "it is a folder", true},
		{errors.Is(err, syscall.ENOSPC), "ổ đĩa đã đầy", "the disk is full", true},
		{errors.Is(err, fs.ErrPermission), "tài khoản này không có quyền", "this account has no permission", true},
		{errors.Is(err, store.ErrReadOnly), "tài khoản này chỉ được đọc", "this account may only read it", true},
		{errors.Is(err, syscall.EROFS), "ổ đĩa chỉ cho đọc", "the disk can only be read", true},
		{errors.Is(err, syscall.EADDRINUSE), "địa chỉ này đang có chương trình khác dùng", "another program uses this address", true},
		{code == 13 || state == "53100", "ổ đĩa đã đầy", "the disk is full", true},
		{code == 5 || code == 6, "một chương trình khác đang giữ cơ sở dữ liệu; thử lại sau", "another program holds the database; try again later", true},
		{code == 14, "không có thư mục ấy, hoặc không có quyền ghi ở đó", "its folder is not there, or may not be written to", false},
		{strings.HasPrefix(state, "28"), "sai tên hoặc mật khẩu", "the name or the password is wrong", false},
		{errors.As(err, &unknown), "không tìm thấy máy chủ mang tên ấy", "no server of that name is found", false},
		{errors.As(err, &unreached), "không kết nối được với máy chủ", "the server cannot be reached", false},
		{errors.Is(err, context.DeadlineExceeded), "chờ quá lâu không có trả lời", "no answer came in time", false},
		{errors.Is(err, store.ErrCorrupt) || errors.Is(err, engine.ErrCorrupt), "dữ liệu hỏng, hoặc không phải cơ sở dữ liệu", "it is damaged, or no database", false},
	} {
		if r.is {
			return i18n.Text{VI: r.vi, EN: r.en}, r.whole
		}
	}
	return why, false
}
