package engine

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// checkCalendar notes why a ward cannot take the calendar, and reports whether it has it already.
func (r *rollout) checkCalendar(ctx context.Context, w *wardRollout) (isSame bool, err error) {
	old := w.state.LatestCalendar()
	if on := max(w.on, old.DateOf(r.now)); !r.now.IsZero() && !r.Calendar.Covers(on) {
		return false, &Error{Kind: ErrInvalid, Message: i18n.Textf("%v không có ngày %s", "%v does not cover %s", r.subjectText(), view.FormatDate(on))}
	}
	if day := max(old.Data().From, r.Calendar.Data().From); !old.Midnight(day).Equal(r.Calendar.Midnight(day)) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.T("lịch này theo múi giờ khác", "the calendar is for another time zone"))
	}
	cal, _, err := r.registry.Rebased(ctx, w.state, w.Calendar)
	if errors.Is(err, ErrInvalid) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.ErrorText(err))
		return false, nil
	}
	if err != nil || cal.Version() == old.Version() {
		return err == nil, err
	}
	was, is := old.Data(), r.Calendar.Data()
	if tenant.CalendarEdition(was) == tenant.CalendarEdition(is) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.Textf("bản «%s» đang có hiệu lực với nội dung khác; ghi «edition» mới cho lịch đã sửa",
			"edition «%s» is in force with other contents; give the changed calendar a new «edition»", is.Edition))
	}
	if is.From > was.From || is.To < was.To {
		w.warnings = append(w.warnings, i18n.Textf("lịch này chỉ có từ %s đến %s, còn lịch trước có từ %s đến %s; ngoài khoảng đó không tính được thời hạn",
			"the calendar covers only %s to %s, and the one before covered %s to %s; no limit can be counted outside it",
			view.FormatDate(is.From), view.FormatDate(is.To), view.FormatDate(was.From), view.FormatDate(was.To)))
	}
	return false, nil
}
