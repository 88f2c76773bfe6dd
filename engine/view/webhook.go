package view

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Webhooks is a list of webhooks.
type Webhooks struct {
	Webhooks []Webhook `json:"webhooks"` // those that the caller may see, the oldest of each district first
}

// Webhook is an address to which the entries of a ward's cases are posted.
type Webhook struct {
	ID            string    `json:"id"`               // names the webhook; it is no secret
	District      string    `json:"district"`         // the id of the district that added it
	DistrictTitle string    `json:"district_title"`   // the name of that district
	URL           string    `json:"url"`              // the address, with "…" in place of its query, which may be secret
	Procedures    []string  `json:"procedures"`       // the names of the procedures whose cases it gets; empty for all
	Added         time.Time `json:"added"`            // when it was added; it gets what was committed since
	Secret        string    `json:"secret,omitempty"` // the key of its signatures; given only once, when it is added
	Parked        int       `json:"parked"`           // how many cases wait, because one of their events was not accepted
	// Behind is how many entries there are from the oldest that is neither accepted nor parked. It lags by
	// about two seconds. If it stays above 0, the receiver is slow or no server runs. The entries of parked
	// cases are not counted, so watch both numbers.
	Behind int64 `json:"behind"`
	// Failure is that of the parked case which has waited longest; omitted if none is parked.
	Failure *Parked `json:"failure,omitempty"`
	// IsPartial reports that wards have merged since it was added. It gets only the cases of the districts
	// that it had before; add a new one for the whole ward.
	IsPartial bool `json:"partial,omitempty"`

	Zone calendar.Zone `json:"-"` // of local time
}

// Text returns only the secret, so that a script can use the output as it is.
func (w Webhook) Text(i18n.Lang) string { return w.Secret + "\n" }

// Text returns a table with one row per webhook, and below it what is wrong with any.
func (v Webhooks) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if len(v.Webhooks) == 0 {
		p.Line("%s", p.Say("Chưa có webhook nào.", "There are no webhooks."))
		return p.String()
	}
	rows := Table{{
		p.Say("Mã", "ID"), p.Say("Địa chỉ", "Address"), p.Say("Địa phương", "District"), p.Say("Thủ tục", "Procedures"),
		p.Say("Thêm ngày", "Added"), p.Say("Mục đang xếp hàng", "Entries queued"), p.Say("Hồ sơ chờ gửi lại", "Parked cases"),
	}}
	for _, w := range v.Webhooks {
		procedures := strings.Join(w.Procedures, ", ") + textIf(len(w.Procedures) == 0, p.Say("tất cả", "all"))
		rows.Row(w.ID, w.URL, w.DistrictTitle, procedures, FormatTime(w.Added, w.Zone), strconv.FormatInt(w.Behind, 10), strconv.Itoa(w.Parked))
	}
	p.Table("", len(rows[0]), rows...)
	for _, w := range v.Webhooks {
		if f := w.Failure; f != nil {
			p.Line(p.Say("%s có hồ sơ chờ gửi lại từ %s, sẽ thử lại lúc %s; lần trước %s", "%s has a case parked since %s, to be tried again at %s; last time: %s"),
				w.ID, FormatTime(f.Since, w.Zone), FormatTime(f.NextTry, w.Zone), f.Error)
		}
		if w.IsPartial {
			p.Line(p.Say("%s có từ trước khi sáp nhập nên chỉ nhận một phần hồ sơ; thêm webhook mới cho cả địa phương",
				"%s is from before a merger and gets only some of the cases; add a new one for the whole ward"), w.ID)
		}
	}
	return p.String()
}
