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

// withCause appends the cause to a message. Drivers and operating systems report only in English, so their text goes on
// a second line, unless the translated explanation is complete.
func withCause(message i18n.Text, cause error) i18n.Text {
	if cause == nil {
		return message
	}
	explanation, isComplete := explainCause(cause)
	if !explanation.IsZero() {
		message = i18n.Textf("%v: %v", "%v: %v", message, explanation)
	}
	if isComplete {
		return message
	}
	return i18n.Textf("%v\n  chi tiết kỹ thuật: %s", "%v\n  technical detail: %s", message, cause.Error())
}

// explainCause translates a system error, if it is a known one. The explanation is complete if the original text adds
// nothing.
func explainCause(err error) (explanation i18n.Text, isComplete bool) {
	if translated, ok := errors.AsType[i18n.Error](err); ok {
		return translated.Text(), true
	}
	var sqlite interface{ Code() int }
	code := 0
	if errors.As(err, &sqlite) {
		code = sqlite.Code() & 0xff // the primary result code
	}
	var unknown *net.DNSError
	var unreached *net.OpError
	state := sqlState(err)
	for _, r := range []struct {
		is         bool
		vi, en     string
		isComplete bool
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
			return i18n.Text{VI: r.vi, EN: r.en}, r.isComplete
		}
	}
	return explanation, false
}
