package view

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// procedurePrinter writes a procedure for people, line by line.
type procedurePrinter struct {
	Printer
	roles     []Named
	inputs    []Named // documents and fields
	states    []Named
	moves     []Named
	clocks    []Named
	useTitles bool // steps are called by their titles, for their names stand nowhere
}

func newProcedurePrinter(p Procedure, lang i18n.Lang) *procedurePrinter {
	w := &procedurePrinter{Printer: Printer{Lang: lang}, roles: slices.Clone(p.Roles)}
	for _, f := range p.Documents {
		w.inputs = append(w.inputs, f.Named)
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
	return w
}

// Text is the page a jurist reads: what the procedure rests on, its
// time limits, and for every state who holds the case, what they owe, by when,
// and the ways on.
func (p Procedure) Text(lang i18n.Lang) string {
	w := newProcedurePrinter(p, lang)
	w.writeHeader(p)
	for _, k := range p.Clocks {
		w.writeClock(k)
	}
	w.line(0, "")
	w.line(0, "%s", w.Say("TIẾP NHẬN HỒ SƠ", "OPENING"))
	w.writeMove(p.Open)
	if l := p.LoopPolicy; l != nil {
		w.line(0, "")
		w.line(0, w.Say("Trả qua trả lại giữa hai đơn vị: nhiều nhất %d lần. %s", "Returns between two units: at most %d. %s"), l.AtMost, l.Refuse.In(w.Lang))
	}
	w.line(0, "")
	w.line(0, "%s", w.Say("TRẠNG THÁI", "STATES"))
	for _, s := range p.States {
		w.writeState(s)
	}
	return w.String()
}

func (w *procedurePrinter) line(indent int, format string, args ...any) {
	fmt.Fprintf(w, strings.Repeat("  ", indent)+format+"\n", args...)
}

// writeList writes a labelled list, nothing when it is empty.
func (w *procedurePrinter) writeList(indent int, vi, en string, items []string) {
	if len(items) > 0 {
		w.line(indent, "%s: %s", w.Say(vi, en), strings.Join(items, "; "))
	}
}

func (w *procedurePrinter) writeHeader(p Procedure) {
	w.line(0, "%s", p.Title.In(w.Lang))
	code := ""
	if p.Code != "" {
		code = w.Say(", mã ", ", code ") + p.Code
	}
	w.line(0, w.Say("%s, phiên bản %d%s", "%s, version %d%s"), p.Procedure, p.Version, code)
	w.line(0, "")
	w.writeList(0, "Căn cứ", "Basis", p.Legal.Basis)
	w.writeList(0, "Nguồn", "Source", some(p.Legal.Source))
	if from := p.Legal.From; from != nil {
		w.line(0, "%s %s", w.Say("Áp dụng cho hồ sơ tiếp nhận từ ngày", "For cases received from"), formatDate(*from))
	}
	if to := p.Legal.To; to != nil {
		w.line(0, "%s %s", w.Say("Áp dụng cho hồ sơ tiếp nhận đến hết ngày", "For cases received until"), formatDate(*to))
	}
	w.writeList(0, "CHƯA XÁC MINH", "UNVERIFIED", p.Legal.Unverified)
	for _, d := range p.Legal.Differs {
		w.line(0, "%s (%s): %s", w.Say("Khác quy định chung", "Differs from the general rule"), d.Name, d.Title.In(w.Lang))
	}
	if p.Fee != nil {
		w.line(0, "%s: %s", w.Say("Phí", "Fee"), p.Fee.In(w.Lang))
	}
	w.writeList(0, "Vai trò", "Roles", w.names(p.Roles))
	var papers []string
	for _, f := range p.Documents {
		s := f.Title.In(w.Lang) + " (" + f.Name
		if len(f.ResultOf) > 0 {
			s += w.Say(", kết quả của ", ", result of ") + strings.Join(f.ResultOf, w.Say(" hoặc ", " or "))
		}
		papers = append(papers, s+")")
	}
	w.writeList(0, "Giấy tờ", "Documents", papers)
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
	w.writeList(0, "Dữ kiện", "Data", fields)
	w.line(0, "%s: %s", w.Say("Định danh", "Identity"), p.Identity)
	w.line(0, "%s: %s", w.Say("Lời", "Wording"), p.Wording)
	if len(p.Clocks) > 0 {
		w.line(0, "")
		w.line(0, "%s", w.Say("THỜI HẠN", "CLOCKS"))
	}
}

func (w *procedurePrinter) names(list []Named) []string {
	var names []string
	for _, n := range list {
		names = append(names, n.Title.In(w.Lang)+" ("+n.Name+")")
	}
	return names
}

func (w *procedurePrinter) writeClock(k ProcedureClock) {
	w.line(1, "%s  %s: %s", k.Name, k.Title.In(w.Lang), k.Allowance.In(w.Lang))
	w.writeList(3, "Căn cứ", "Basis", k.Basis)
	if len(k.Starts) == 0 {
		w.line(3, "%s", w.Say("Bắt đầu: khi tiếp nhận hồ sơ", "Starts: at the opening"))
	}
	w.writeList(3, "Bắt đầu khi vào", "Starts on entering", k.Starts)
	w.writeList(3, "Tạm dừng ở", "Paused in", k.PausedIn)
	w.writeList(3, "Kết thúc khi vào", "Stops on entering", k.Stops)
	w.writeList(3, "Nhắc", "Warnings", k.WarnAt)
}

func (w *procedurePrinter) writeState(s State) {
	w.line(0, "")
	if s.Outcome != "" {
		w.line(1, "%s  %s [%s: %s]", s.Name, s.Title.In(w.Lang), w.Say("kết thúc", "final"), w.keywords([]string{s.Outcome})[0])
		w.writeNationalStatus(s)
		return
	}
	title := ""
	if s.Title != *s.Duty {
		title = "  " + s.Title.In(w.Lang)
	}
	w.line(1, "%s%s", s.Name, title)
	w.line(3, "%s: %s", w.Say("Người xử lý", "Holder"), w.role(s.Owner))
	w.line(3, "%s: %s", w.Say("Việc phải làm", "Duty"), s.Duty.In(w.Lang))
	w.line(3, "%s: %s", w.Say("Thời hạn", "Within"), s.Allowance.In(w.Lang))
	w.writeNationalStatus(s)
	w.writeList(3, "Chờ", "Waits for", w.keywords(some(s.WaitsFor)))
	w.writeList(3, "Nhắc", "Warnings", s.WarnAt)
	w.writeList(3, "Chuyển tiếp cho", "May hand over to", w.roleTitles(s.ForwardTo))
	for _, c := range s.Opens {
		at, when := "", ""
		if c.At != "" {
			at = w.Say(" tại ", " at ") + w.role(c.At)
		}
		if c.When != "" {
			when = w.Say(" nếu ", " if ") + c.when.In(w.Lang)
		}
		w.line(3, "%s: %s (%s)%s%s", w.Say("Lập hồ sơ thành phần", "Opens child"), c.Name, c.Procedure, at, when)
	}
	for _, m := range s.Moves {
		w.writeMove(m)
	}
}

func (w *procedurePrinter) writeNationalStatus(s State) {
	if s.NationalStatus > 0 {
		w.line(3, "%s: %d %s", w.Say("Trạng thái trên Cổng Dịch vụ công quốc gia", "Status on the national portal"),
			s.NationalStatus, procedure.NationalStatus(s.NationalStatus).Text().In(w.Lang))
	}
}

func (w *procedurePrinter) writeMove(m Move) {
	var notes []string
	note := func(vi, en, s string) {
		if s != "" {
			notes = append(notes, w.Say(vi, en)+s)
		}
	}
	if m.After != nil {
		note("tự động ", "by itself ", m.After.In(w.Lang))
	} else {
		note("người làm: ", "by: ", strings.Join(w.roleTitles(m.By), ", "))
	}
	note("không phải người đã: ", "not by who did: ", strings.Join(w.eventTitles(m.NotBy), ", "))
	note("nếu ", "if ", m.when.In(w.Lang))
	note("cần: ", "needs: ", strings.Join(w.needTitles(m.Needs), ", "))
	if m.AtMost > 0 {
		note("nhiều nhất: ", "at most: ", fmt.Sprint(m.AtMost))
	}
	note("phiếu: ", "issues: ", strings.Join(w.keywords(m.Issues), ", "))
	note("gia hạn: ", "extends: ", strings.Join(w.extends(m), ", "))
	if m.Suspends != nil {
		note("tạm đình chỉ: ", "suspends: ", m.Suspends.In(w.Lang))
	}
	w.line(3, "- %s  %s%s (%s)", m.Event, m.Title.In(w.Lang), w.target(m.Branches), strings.Join(notes, "; "))
	if len(m.Branches) > 1 {
		for _, b := range m.Branches {
			w.branch(b)
		}
	}
}

// extends says by how much a move extends which time limits.
func (w *procedurePrinter) extends(m Move) []string {
	var list []string
	for _, e := range m.extensions {
		list = append(list, fmt.Sprintf(w.Say("“%s” thêm %s", "“%s” by %s"), w.title(w.clocks, e.Clock), e.Limit.Text().In(w.Lang)))
	}
	slices.Sort(list)
	return list
}

// target says where a move without choose leads.
func (w *procedurePrinter) target(branches []Branch) string {
	if len(branches) != 1 {
		return ""
	}
	return w.arrow(branches[0])
}

func (w *procedurePrinter) arrow(b Branch) string {
	back := ""
	if b.SendsBack {
		back = w.Say(" [trả lại]", " [return]")
	}
	switch {
	case b.Refuse != nil:
		return w.Say(" từ chối: ", " refused: ") + b.Refuse.In(w.Lang)
	case b.To == "":
		return w.Say(" (ở nguyên)", " (stays)") + back
	}
	if w.useTitles {
		return " → «" + w.stateTitle(b.To) + "»" + back
	}
	return " → " + b.To + back
}

func (w *procedurePrinter) branch(b Branch) { w.line(5, "%s", w.branchText(b)) }

// branchText says where a move leads under a condition, and what it then needs.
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
		line += w.Say("; cần: ", "; needs: ") + strings.Join(w.needTitles(b.Needs), ", ")
	}
	if len(b.Issues) > 0 {
		line += w.Say("; phiếu: ", "; issues: ") + strings.Join(w.keywords(b.Issues), ", ")
	}
	return line
}

// keywords are the words of the language, for people.
var keywords = []struct{ word, vi, en string }{
	{"holder", "người đang xử lý", "the holder"},
	{"applicant", "người nộp", "the applicant"},
	{"parent", "hồ sơ mẹ", "the parent case"},
	{"agency", "cơ quan khác", "another agency"},
	{"child", "hồ sơ thành phần", "child cases"},
	{"date", "đến ngày", "a date"},
	{"visit", "thời hạn của bước này", "the limit of this step"},
	{"reason", "lý do", "the reason"},
	{"lacks", "giấy tờ còn thiếu", "the papers that are missing"},
	{"receipt", "giấy tiếp nhận hồ sơ và hẹn trả kết quả", "receipt"},
	{"supplement_request", "yêu cầu bổ sung, hoàn thiện hồ sơ", "request for a supplement"},
	{"refusal", "văn bản từ chối", "refusal"},
	{"apology", "phiếu xin lỗi và hẹn lại", "apology with a new date"},
	{"notice", "thông báo", "notice"},
	{"result", "kết quả", "result"},
	{"done", "xong", "done"},
	{"refused", "bị từ chối", "refused"},
	{"withdrawn", "đã rút", "withdrawn"},
	{"lapsed", "hết hạn", "lapsed"},
	{"transferred", "đã chuyển", "transferred"},
	{"cancelled", "đã hủy", "cancelled"},
	{engine.OutcomeEnded, "đã kết thúc", "ended"},
	{engine.OutcomeUnlisted, "không còn trong danh sách", "no longer listed"},
}

// title finds what people call a name, else the name itself.
func (w *procedurePrinter) title(names []Named, name string) string {
	for _, n := range names {
		if n.Name == name {
			return n.Title.In(w.Lang)
		}
	}
	return w.keyword(name)
}

// keyword is what people call a word of the language, or the outcome of a case.
func (p *Printer) keyword(name string) string {
	for _, w := range keywords {
		if w.word == name {
			return p.Say(w.vi, w.en)
		}
	}
	return name
}

func (w *procedurePrinter) role(role string) string { return w.title(w.roles, role) }

func (w *procedurePrinter) roleTitles(roles []string) []string {
	list := make([]string, len(roles))
	for i, r := range roles {
		list[i] = w.role(r)
	}
	return list
}

func (w *procedurePrinter) eventTitles(names []string) []string {
	list := make([]string, len(names))
	for i, name := range names {
		list[i] = "«" + w.title(w.moves, name) + "»"
	}
	return list
}

func (w *procedurePrinter) keywords(words []string) []string {
	list := make([]string, len(words))
	for i, s := range words {
		list[i] = w.title(nil, s)
	}
	return list
}

func (w *procedurePrinter) needTitles(needs []string) []string {
	list := make([]string, len(needs))
	for i, s := range needs {
		name, optional := strings.CutSuffix(s, "?")
		list[i] = w.title(w.inputs, name)
		if optional {
			list[i] += w.Say(" (nếu có)", " (if any)")
		}
	}
	return list
}

func some(s string) []string {
	if s == "" {
		return nil
	}
	return []string{s}
}
