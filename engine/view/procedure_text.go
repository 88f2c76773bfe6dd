package view

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// procedurePrinter writes a procedure as text.
type procedurePrinter struct {
	Printer
	roles     []Named
	inputs    []Named // documents and fields
	states    []Named
	moves     []Named
	clocks    []Named
	useTitles bool // refer to states by title, where their names are not shown
}

// newProcedurePrinter collects the titles of the procedures. Where several have a title for
// one name, the first wins.
func newProcedurePrinter(lang i18n.Lang, procedures ...Procedure) *procedurePrinter {
	w := &procedurePrinter{Printer: Printer{Lang: lang}}
	for _, p := range procedures {
		w.roles = append(w.roles, p.Roles...)
		for _, d := range p.Documents {
			w.inputs = append(w.inputs, d.Named)
		}
		for _, f := range p.Data {
			w.inputs = append(w.inputs, f.Named)
		}
		for _, k := range p.Clocks {
			w.clocks = append(w.clocks, k.Named)
		}
		for _, s := range p.States {
			w.states = append(w.states, s.Named)
			for _, m := range s.Moves {
				w.moves = append(w.moves, Named{m.Event, m.Title})
			}
		}
	}
	return w
}

// Text returns the procedure as a jurist reads it: the legal basis, the clocks, and each state
// with its holder, duty, allowance and moves.
func (p Procedure) Text(lang i18n.Lang) string {
	w := newProcedurePrinter(lang, p)
	w.writeHeader(p)
	for _, k := range p.Clocks {
		w.writeClock(k)
	}
	w.Line("\n%s", w.Say("TIẾP NHẬN HỒ SƠ", "OPENING"))
	w.writeMove(p.Open)
	if l := p.LoopPolicy; l != nil {
		w.Line("")
		w.Line(w.Say("Trả qua trả lại giữa hai đơn vị: nhiều nhất %d lần. %s", "Returns between two units: at most %d. %s"),
			l.AtMost, l.Refuse.In(w.Lang))
	}
	w.Line("\n%s", w.Say("TRẠNG THÁI", "STATES"))
	for _, s := range p.States {
		w.writeState(s)
	}
	return w.String()
}

func (w *procedurePrinter) line(indent int, format string, args ...any) {
	w.WriteString(strings.Repeat("  ", indent))
	w.Line(format, args...)
}

// writeField writes a labelled list of values, or nothing if it is empty.
func (w *procedurePrinter) writeField(indent int, vi, en string, values ...string) {
	if text := strings.Join(values, "; "); text != "" {
		w.line(indent, "%s: %s", w.Say(vi, en), text)
	}
}

func (w *procedurePrinter) writeHeader(p Procedure) {
	w.Line("%s", p.Title.In(w.Lang))
	code := textIf(p.Code != "", w.Say(", mã ", ", code ")+p.Code)
	w.Line(w.Say("%s, phiên bản %d%s", "%s, version %d%s"), p.Procedure, p.Version, code)
	w.Line("")
	w.writeField(0, "Căn cứ", "Basis", p.Legal.Basis...)
	w.writeField(0, "Nguồn", "Source", p.Legal.Source)
	if from := p.Legal.From; from != nil {
		w.Line("%s %s", w.Say("Áp dụng cho hồ sơ tiếp nhận từ ngày", "For cases received from"), FormatDate(*from))
	}
	if to := p.Legal.To; to != nil {
		w.Line("%s %s", w.Say("Áp dụng cho hồ sơ tiếp nhận đến hết ngày", "For cases received until"), FormatDate(*to))
	}
	w.writeField(0, "CHƯA XÁC MINH", "UNVERIFIED", p.Legal.Unverified...)
	for _, d := range p.Legal.Differs {
		w.Line("%s (%s): %s", w.Say("Khác quy định chung", "Differs from the general rule"), d.Name, d.Title.In(w.Lang))
	}
	w.writeField(0, "Phí", "Fee", w.text(p.Fee))
	if p.Confidential {
		w.Line("%s", w.Say("Bảo mật: chỉ người được giao xử lý mới thấy hồ sơ", "Confidential: only those who work on a case can see it"))
	}
	w.writeField(0, "Vai trò", "Roles", mapSlice(p.Roles, func(n Named) string { return n.Title.In(w.Lang) + " (" + n.Name + ")" })...)
	var papers []string
	for _, f := range p.Documents {
		s := f.Title.In(w.Lang) + " (" + f.Name
		if len(f.ResultOf) > 0 {
			s += w.Say(", kết quả của ", ", result of ") + strings.Join(f.ResultOf, w.Say(" hoặc ", " or "))
		}
		papers = append(papers, s+")")
	}
	w.writeField(0, "Giấy tờ", "Documents", papers...)
	var fields []string
	for _, f := range p.Data {
		s := fmt.Sprintf("%s (%s: %s", f.Title.In(w.Lang), f.Name, f.Type)
		if len(f.Values) > 0 {
			s += " " + f.valueList(f.Values, w.Lang)
		}
		if f.Personal {
			s += w.Say(", cá nhân", ", personal")
		}
		fields = append(fields, s+")")
	}
	w.writeField(0, "Dữ kiện", "Data", fields...)
	w.Line("%s: %s", w.Say("Định danh", "Identity"), p.Identity)
	w.Line("%s: %s", w.Say("Lời", "Wording"), p.Wording)
	if len(p.Clocks) > 0 {
		w.Line("\n%s", w.Say("THỜI HẠN", "TIME LIMITS"))
	}
}

func (w *procedurePrinter) writeClock(k ProcedureClock) {
	w.line(1, "%s  %s: %s", k.Name, k.Title.In(w.Lang), k.Allowance.In(w.Lang))
	w.writeField(3, "Căn cứ", "Basis", k.Basis...)
	if len(k.Starts) == 0 {
		w.line(3, "%s", w.Say("Bắt đầu: khi tiếp nhận hồ sơ", "Starts: when the case is opened"))
	}
	w.writeField(3, "Bắt đầu khi vào", "Starts on entering", k.Starts...)
	w.writeField(3, "Tạm dừng ở", "Paused in", k.PausedIn...)
	w.writeField(3, "Kết thúc khi vào", "Stops on entering", k.Stops...)
	w.writeField(3, "Nhắc", "Warnings", k.WarnAt...)
}

func (w *procedurePrinter) writeState(s State) {
	w.Line("")
	if s.Outcome != "" {
		w.line(1, "%s  %s [%s: %s]", s.Name, s.Title.In(w.Lang), w.Say("kết thúc", "final"), w.keyword(s.Outcome))
		w.writeNationalStatus(s)
		return
	}
	w.line(1, "%s%s", s.Name, textIf(s.Title != *s.Duty, "  "+s.Title.In(w.Lang)))
	w.line(3, "%s: %s", w.Say("Người xử lý", "Holder"), w.role(s.Owner))
	w.line(3, "%s: %s", w.Say("Việc phải làm", "Duty"), s.Duty.In(w.Lang))
	w.line(3, "%s: %s", w.Say("Thời hạn", "Within"), s.Allowance.In(w.Lang))
	w.writeNationalStatus(s)
	w.writeField(3, "Chờ", "Waits for", w.keyword(s.WaitsFor))
	w.writeField(3, "Tác vụ", "Task", s.Task)
	w.writeField(3, "Nhắc", "Warnings", s.WarnAt...)
	w.writeField(3, "Chuyển tiếp cho", "May hand over to", mapSlice(s.ForwardTo, w.role)...)
	for _, c := range s.Opens {
		at := textIf(c.At != "", w.Say(" tại ", " at ")+w.role(c.At))
		when := textIf(c.When != "", w.Say(" nếu ", " if ")+c.when.In(w.Lang))
		w.line(3, "%s: %s (%s)%s%s", w.Say("Lập hồ sơ thành phần", "Opens child case"), c.Name, c.Procedure, at, when)
	}
	for _, m := range s.Moves {
		w.writeMove(m)
	}
}

func (w *procedurePrinter) writeNationalStatus(s State) {
	w.writeField(3, "Trạng thái trên Cổng Dịch vụ công quốc gia", "Status on the national portal", w.nationalStatus(s))
}

// nationalStatus returns the number and title of the state's national status, or "".
func (w *procedurePrinter) nationalStatus(s State) string {
	if s.NationalStatus == 0 {
		return ""
	}
	return fmt.Sprintf("%d %s", s.NationalStatus, procedure.NationalStatus(s.NationalStatus).Text().In(w.Lang))
}

func (w *procedurePrinter) writeMove(m Move) {
	var notes []string
	note := func(vi, en, s string) {
		if s != "" {
			notes = append(notes, w.Say(vi, en)+s)
		}
	}
	if m.After != nil {
		note("tự động ", "automatically ", m.After.In(w.Lang))
	} else {
		note("người làm: ", "by: ", joinMapped(m.By, ", ", w.role))
	}
	note("không phải người đã: ", "not by the person who did: ", joinMapped(m.NotBy, ", ", w.eventTitle))
	note("nếu ", "if ", m.when.In(w.Lang))
	note("cần: ", "needs: ", joinMapped(m.Needs, ", ", w.needTitle))
	if m.AtMost > 0 {
		note("nhiều nhất: ", "at most: ", fmt.Sprint(m.AtMost))
	}
	note("", "", textIf(m.NoTakeBack, w.Say("không lấy lại được", "cannot be taken back")))
	note("phiếu: ", "issues: ", joinMapped(m.Issues, ", ", w.keyword))
	note("gia hạn: ", "extends: ", strings.Join(w.extends(m), ", "))
	note("tạm đình chỉ: ", "suspends: ", w.text(m.Suspends))
	w.line(3, "- %s  %s%s (%s)", m.Event, m.Title.In(w.Lang), w.target(m.Branches), strings.Join(notes, "; "))
	if len(m.Branches) > 1 {
		for _, b := range m.Branches {
			w.line(5, "%s", w.branchText(b))
		}
	}
}

// extends describes the extensions that a move grants.
func (w *procedurePrinter) extends(m Move) []string {
	var list []string
	for _, e := range m.extensions {
		list = append(list, fmt.Sprintf(w.Say("“%s” thêm %s", "“%s” by %s"), w.title(w.clocks, e.Clock), e.Limit.Text().In(w.Lang)))
	}
	slices.Sort(list)
	return list
}

// target describes the target of a move that has a single branch.
func (w *procedurePrinter) target(branches []Branch) string {
	if len(branches) != 1 {
		return ""
	}
	return w.arrow(branches[0])
}

func (w *procedurePrinter) arrow(b Branch) string {
	back := textIf(b.SendsBack, w.Say(" [trả lại]", " [return]"))
	switch {
	case b.Refuse != nil:
		return w.Say(" từ chối: ", " refused: ") + b.Refuse.In(w.Lang)
	case b.To == "":
		return w.Say(" (ở nguyên)", " (stays)") + back
	case w.useTitles:
		return " → «" + w.stateTitle(b.To) + "»" + back
	}
	return " → " + b.To + back
}

// branchText describes the condition, target and needs of a branch.
func (w *procedurePrinter) branchText(b Branch) string {
	when := w.Say("còn lại", "otherwise")
	if b.When != "" {
		when = w.Say("nếu ", "if ") + b.when.In(w.Lang)
	}
	if b.Refuse != nil {
		when += ","
	}
	line := when + w.arrow(b)
	if len(b.Needs) > 0 {
		line += w.Say("; cần: ", "; needs: ") + joinMapped(b.Needs, ", ", w.needTitle)
	}
	if len(b.Issues) > 0 {
		line += w.Say("; phiếu: ", "; issues: ") + joinMapped(b.Issues, ", ", w.keyword)
	}
	return line
}

// title returns the title of name among names, falling back to the keywords.
func (w *procedurePrinter) title(names []Named, name string) string {
	for _, n := range names {
		if n.Name == name {
			return n.Title.In(w.Lang)
		}
	}
	return w.keyword(name)
}

func (w *procedurePrinter) role(role string) string { return w.title(w.roles, role) }

func (w *procedurePrinter) eventTitle(name string) string {
	return "«" + w.title(w.moves, name) + "»"
}

func (w *procedurePrinter) needTitle(need string) string {
	name, optional := strings.CutSuffix(need, "?")
	return w.title(w.inputs, name) + textIf(optional, w.Say(" (nếu có)", " (if any)"))
}
