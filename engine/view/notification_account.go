package view

import (
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// AccountNotification tells an officer of a change with which somebody could sign in as them, or use their powers.
type AccountNotification struct {
	Name string // of the officer
	// Login is the login that they had before it or their e-mail address was changed.
	Login string
	// Substitute is the name of whoever may now act for them, on the dates From to To.
	Substitute string
	From, To   calendar.Date
	// Units are the titles of those in which By has given themselves more power. Without any of the three, the
	// notification is of an invitation that can replace their password.
	Units []string
	By    string // the name of whoever did it
	At    time.Time
	Zone  calendar.Zone
}

// Notification returns the topic, the subject and the text.
func (n AccountNotification) Notification(lang i18n.Lang) Notification {
	p := &Printer{Lang: lang}
	subject := p.Say("Có phiếu đặt lại mật khẩu của bạn", "A slip to reset your password was issued")
	detail := p.Say("Ai có phiếu ấy đều đặt được mật khẩu mới và làm việc dưới tên bạn.", "Whoever has that slip can set a new password and act in your name.")
	switch {
	case n.Substitute != "":
		subject = p.Say("Có người được cử làm thay bạn", "A substitute was named for you")
		detail = fmt.Sprintf(p.Say("Bạn được ghi là vắng từ %s đến %s. Trong thời gian đó %s được làm việc và ký thay bạn.",
			"You are recorded as away from %s to %s. In that time %s may act and sign for you."), n.Zone.FormatDate(n.From), n.Zone.FormatDate(n.To), n.Substitute)
	case len(n.Units) > 0:
		subject = p.Say("Một quản trị viên đã tự giao thêm quyền cho mình", "An administrator gave themselves more power")
		detail = fmt.Sprintf(p.Say("Người đó có vai trò mới, hoặc quyền của người đứng đầu, ở: %s. Chi tiết có trong lịch sử thay đổi.",
			"They have a new role, or the powers of a head, in: %s. The history of changes has the details."), strings.Join(n.Units, "; "))
	case n.Login != "":
		subject = p.Say("Tên đăng nhập hoặc e-mail của bạn đã bị đổi", "Your login or e-mail address was changed")
		detail = p.Say("Thư này gửi đến địa chỉ bạn có trước đó. Tên đăng nhập khi ấy: ", "This goes to the address that you had before. Your login then: ") + n.Login + "."
	}
	p.Line(p.Say("Chào %s,\n", "Hello %s,\n"), n.Name)
	p.Line(p.Say("%s lúc %s. Người thực hiện: %s.\n%s\n", "%s at %s. Done by: %s.\n%s\n"), subject, FormatTime(n.At, n.Zone), n.By, detail)
	p.Line("%s", p.Say("Nếu bạn không yêu cầu việc này, hãy báo ngay cho lãnh đạo hoặc một quản trị viên khác.",
		"If you did not ask for this, tell a leader or another administrator at once."))
	return Notification{Topics: []Topic{TopicAccount}, Language: lang, Subject: subject, Text: p.String()}
}
