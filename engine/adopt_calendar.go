package engine

import (
	"context"
	"errors"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// rebased returns a ward's calendar with another base under its own hours and closures.
func (e *Engine) rebased(ctx context.Context, ward *register.State, data *calendar.Data) (_ *calendar.Calendar, kept keptOverlay, err error) {
	if kept, err = e.overlayOf(ctx, ward); err != nil {
		return nil, kept, err
	}
	return overlaid(data, kept.Overlay)
}

// overlaid returns a base calendar with a ward's overlay, and what it is made of.
func overlaid(base *calendar.Data, o calendar.Overlay) (*calendar.Calendar, keptOverlay, error) {
	cal, err := calendar.New(*base)
	if err == nil {
		cal, err = cal.Overlay(o)
	}
	if err != nil {
		return nil, keptOverlay{}, errs.Invalid(err)
	}
	return cal, keptOverlay{Version: cal.Version(), Name: base.Name, Base: base, Overlay: o}, nil
}

// checkCalendar notes why a ward cannot take the calendar, and reports whether it has it already.
func (r *rollout) checkCalendar(ctx context.Context, w *wardRollout) (isSame bool, err error) {
	old := w.state.LatestCalendar()
	if on := max(w.on, old.DateOf(r.now)); !r.now.IsZero() && !r.Calendar.Covers(on) {
		return false, &Error{Kind: ErrInvalid, Message: i18n.Textf("%v không có ngày %s", "%v does not cover %s", r.subjectText(), view.FormatDate(on))}
	}
	if day := max(old.Data().From, r.Calendar.Data().From); !old.Midnight(day).Equal(r.Calendar.Midnight(day)) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.T("lịch này theo múi giờ khác", "the calendar is for another time zone"))
	}
	cal, _, err := r.rebased(ctx, w.state, w.Calendar)
	if errors.Is(err, ErrInvalid) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.ErrorText(err))
		return false, nil
	}
	if err != nil || cal.Version() == old.Version() {
		return err == nil, err
	}
	was, is := old.Data(), r.Calendar.Data()
	if calendarEdition(was) == calendarEdition(is) {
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

// adoptedCalendar returns the base calendar that a file's ward has adopted, or nil. It warns if the file
// names another calendar, or has a later edition beside it.
func adoptedCalendar(file source.DistrictFile, local Lookup) (base *calendar.Data, warnings source.Faults) {
	if base = file.Inherited[organisation.BaseCalendar].Calendar; base == nil {
		return nil, nil
	}
	var named *calendar.Calendar
	if local != nil {
		if b, err := local(file.Calendar); err == nil && source.KindOf(b) == source.KindCalendar {
			named, _ = source.Calendar(file.Calendar, b)
		}
	}
	if file.Calendar != base.Name || named != nil && named.Data().Edition >= base.Edition && named.JSON() != jsonOf(base) {
		warnings = append(warnings, file.Warning("calendar", i18n.Textf(
			"lịch «%s» đã được áp dụng và vẫn giữ nguyên; muốn dùng lịch hay bản khác thì phải áp dụng nó",
			"calendar «%s» was adopted and stays in force; another calendar or edition must be adopted, too", calendarEdition(*base))))
	}
	return base, warnings
}

// baseName returns the name of the calendar on which a ward's calendar is based.
func baseName(d calendar.Data) string {
	name, _, _ := strings.Cut(d.Name, "+")
	return name
}

// calendarEdition returns "name@edition" of a base calendar, or of the base of a ward's.
func calendarEdition(d calendar.Data) string { return baseName(d) + "@" + d.Edition }
