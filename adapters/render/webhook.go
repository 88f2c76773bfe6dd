package render

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// webhookText returns only the secret, so that a script can use the output as it is.
func webhookText(w view.Webhook, _ i18n.Lang) string { return w.Secret + "\n" }

// webhooksText returns a table with one row per webhook, and below it what is wrong with any.
func webhooksText(v view.Webhooks, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if len(v.Webhooks) == 0 {
		p.Line("%s", p.Say("Chưa có webhook nào.", "There are no webhooks."))
		return p.String()
	}
	rows := Table{{
		p.Say("Mã", "ID"), p.Say("Địa chỉ", "Address"), p.Say("Địa phương", "District"), p.Say("Thủ tục", "Procedures"),
		p.Say("Thêm ngày", "Added"), p.Say("Mục đang xếp hàng", "Entries queued"), p.Say("Hồ sơ chờ gửi lại", "Parked cases"),
		p.Say("Bị từ chối", "Rejected"),
	}}
	for _, w := range v.Webhooks {
		procedures := strings.Join(w.Procedures, ", ") + textIf(len(w.Procedures) == 0, p.Say("tất cả", "all"))
		rows.Row(w.ID, w.URL, w.DistrictTitle, procedures, view.FormatTime(w.Added, w.Zone), strconv.FormatInt(w.Behind, 10), strconv.Itoa(w.Parked),
			strconv.Itoa(w.Rejected))
	}
	p.Table("", len(rows[0]), rows...)
	for _, w := range v.Webhooks {
		if f := w.Rejection; f != nil {
			p.Line(p.Say("%s có sự kiện bị từ chối từ %s, chỉ gửi lại khi được yêu cầu: %s", "%s has rejected events since %s, which are posted again only on request: %s"),
				w.ID, view.FormatTime(f.Since, w.Zone), f.Error)
		}
		if w.IsSuspended {
			p.Line(p.Say("%s tạm ngừng vì người thêm hoặc sửa nó không còn là quản trị viên; sửa webhook để tiếp quản, và cấp khóa ký mới",
				"%s is suspended, because the person who added or changed it is no longer an administrator; change it to take it over, and make a new secret"), w.ID)
		} else if f := w.Failure; f != nil {
			p.Line(p.Say("%s có hồ sơ chờ gửi lại từ %s, sẽ thử lại lúc %s; lần trước %s", "%s has a case parked since %s, to be tried again at %s; last time: %s"),
				w.ID, view.FormatTime(f.Since, w.Zone), view.FormatTime(f.NextTry, w.Zone), f.Error)
		}
		if w.IsPartial {
			p.Line(p.Say("%s có từ trước khi sáp nhập nên chỉ nhận một phần hồ sơ; thêm webhook mới cho cả địa phương",
				"%s is from before a merger and gets only some of the cases; add a new one for the whole district"), w.ID)
		}
	}
	return p.String()
}
