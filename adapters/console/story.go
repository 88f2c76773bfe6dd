package console

import (
	"context"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// story leads whoever tries a demonstration through some pages, as somebody to whom it
// could happen there.
type story struct {
	name        string
	title, says i18n.Text
	// who is a fitting officer of a district, "" if it has none.
	who   func(context.Context, *engine.Engine, *engine.District) (string, error)
	steps []step
}

// step is what to look at or to press next, and why.
type step struct {
	// page is the address of the page that it is about, "*" for any name, with a question
	// that must be asked of it, if any.
	page string
	// find finds that page where its address has a name. Nil: page is its address.
	find func(*visit) (string, error)
	says i18n.Text
}

// stories are told in this order. Words in quotation marks stand on the pages as they are.
var stories = []story{
	{"officer", text("Buổi sáng của một công chức", "An officer's morning"), text("việc nào gấp, vì sao, làm gì tiếp", "what is urgent, why, and what comes next"), busy, []step{
		{"/", nil, text("Việc gấp nhất đứng trên cùng, màu đỏ là đã trễ. Bấm vào tên một hồ sơ để biết vì sao.", "The most urgent case stands on top; red is late. Press the name of a case to see why.")},
		{"/cases/*", (*visit).urgent, text("Câu lớn nói ai phải làm gì, chậm nhất khi nào. Sổ bên dưới ghi ai đã làm gì; “Thời hạn” cho thấy hạn tính từ đâu.", "The large sentence says who has to do what, and by when. The book below tells who did what; “Time limits” shows where the date comes from.")},
		{"/", nil, text("Nút tô đậm là bước thường làm tiếp theo. Bấm thử một nút: hồ sơ sang người kế tiếp và bước ấy vào nhật ký.", "The filled button is the usual next move. Press one: the case goes on, and the journal has the move.")},
		{"/procedures", nil, text("Bước nào làm được, hạn bao lâu là do thủ tục quy định. Mở một thủ tục để xem cả con đường.", "What can be done, and in what time, is laid down by the procedure. Open one to see its whole road.")},
	}},
	{"leader", text("Năm phút của lãnh đạo", "A leader's five minutes"), text("cần đôn đốc việc gì, biểu dương ai", "what to ask about, and what to praise"), holding("signer"), []step{
		{"/city", nil, text("Bên trái là hồ sơ cần đôn đốc hôm nay, bên phải là việc làm tốt. Bấm vào dòng đầu bên trái để biết hồ sơ nằm ở đâu.", "On the left is what to ask about today, on the right what went well. Press the first row on the left to see where that case lies.")},
		{"/cases/*", (*visit).latest, text("Câu lớn nói đơn vị nào phải làm gì. “Giờ làm việc, theo người giữ” cho thấy thời gian đã đi đâu.", "The large sentence says which unit has to do what. “Working time, by holder” shows where the time went.")},
		{"/cases", nil, text("Đây là mọi hồ sơ đang trễ: con số nào ở trang Điều hành cũng mở ra được như vậy.", "These are all cases that are late: each figure of the overview opens its cases like this.")},
		{"/", nil, text("Đây là việc của chính lãnh đạo. “Ai đang giữ bao nhiêu” giúp phân công cho đều.", "This is the leader's own work. “Who has how much” helps to share work evenly.")},
	}},
	{"auditor", text("Mối nghi của người kiểm tra", "An auditor's doubt"), text("nhật ký có bị sửa không, hồ sơ này đã qua tay ai", "was the journal altered, and who had this case"), holding(organisation.Auditor), []step{
		{"/audit", nil, text("Có ai sửa nhật ký không? Bấm “Kiểm tra ngay”: mọi mục được quyết định lại từ đầu.", "Did anybody alter the journal? Press “Audit it now”: every entry is decided again.")},
		{"/audit?now", nil, text("Câu lớn là kết quả. “Bản sao để kiểm tra” mang về kiểm tra lại được ở máy khác. Bước tiếp là một hồ sơ đáng xem.", "The large sentence is the result. “A copy for an audit” can be audited again on another machine. Next comes a case worth a look.")},
		{"/cases/*", (*visit).doubtful, text("Dấu hiệu cần kiểm tra đứng cạnh các mục chứng minh nó. Đó là câu hỏi, chưa phải kết luận. Bấm “Xem lại từng mục”.", "A sign to check stands beside the entries that prove it. It is a question, not a verdict. Press “Replay it entry by entry”.")},
		{"/cases/*?entry", (*visit).proof, text("Hồ sơ như lúc đó: ai giữ, phải làm gì, hạn nào. Các nút đi dọc nhật ký, từng mục một.", "The case as it stood then: who had it, what they owed, and by when. The buttons walk along the journal, entry by entry.")},
	}},
	{"clerk", text("Một công chức soạn thủ tục đầu tiên", "A clerk's first procedure"), text("sửa một thời hạn, chạy thử, chưa ràng buộc ai", "change a time limit and try it, before anybody is bound"), holding(organisation.Administrator), []step{
		{"/procedures/*", (*visit).easy, text("Vạch đậm đi thẳng đến kết quả, bên cạnh là thời hạn của từng bước. Bấm “Sửa trên một bản sao”.", "The heavy line leads to the result, with the time for each step beside it. Press “Change a copy”.")},
		{"/editor", (*visit).copied, text("Đổi một con số sau “within:”, rồi bấm “Mở thử một hồ sơ”. Viết sai thì trang nói ngay ở dòng nào.", "Change a number after “within:”, then press “Try a case”. Where something is wrong, the page names the line.")},
		{"/editor/walk", (*visit).tried, text("Bấm “Xác nhận” để tiếp nhận hồ sơ thử, rồi đi từng bước đến kết quả; không có gì được lưu. Xong thì bấm “Sửa thủ tục”.", "Press “Confirm” to open a trial case, then walk it to its result; nothing is saved. Then press “Change the procedure”.")},
		{"/editor", (*visit).copied, text("“Tải tệp về” giữ lại bản vừa viết. “Công bố” đưa nó vào danh mục chung; nơi nào nêu nó trong tệp của mình mới áp dụng.", "“Download the file” keeps what was written. “Publish” puts it into the catalogue of all; it runs only in districts whose own file names it.")},
	}},
}

// Scenarios are what a demonstration invites to, each with somebody of the districts whom it
// fits: httpapi.Config.Scenarios. They are told if Config.Demo is set.
func Scenarios(eng *engine.Engine) func(context.Context) ([]httpapi.Scenario, error) {
	return func(ctx context.Context) (list []httpapi.Scenario, err error) {
		names, err := eng.Districts(ctx)
		if err != nil {
			return nil, err
		}
		found := make([]httpapi.Scenario, len(stories))
		for _, name := range names {
			d, err := eng.District(ctx, name)
			if err != nil {
				return nil, err
			}
			for i, s := range stories {
				if found[i].Officer != "" {
					continue
				}
				officer, err := s.who(ctx, eng, &d)
				if err != nil {
					return nil, err
				}
				as := d.Names.Officer(officer)
				found[i] = httpapi.Scenario{District: name, Officer: officer, Title: s.title, Summary: text(as+": "+s.says.VI, as+": "+s.says.EN), StartURL: s.address(1)}
			}
		}
		return slices.DeleteFunc(found, func(s httpapi.Scenario) bool { return s.Officer == "" }), nil
	}
}

// busy is who has the case that is due first.
func busy(ctx context.Context, eng *engine.Engine, d *engine.District) (string, error) {
	c, err := first(ctx, eng, engine.Query{District: d.Name, Open: true, Order: engine.ByDue}, worked)
	return c.Holder.Officer, err
}

// worked reports whether an officer has to do something about a case.
func worked(c *engine.Case) (bool, error) {
	return c.Holder.Officer != "" && c.WaitsFor == "" && !c.Suspended, nil
}

// holding finds somebody who has a role: one of the engine, or of the sample districts.
func holding(role string) func(context.Context, *engine.Engine, *engine.District) (string, error) {
	return func(_ context.Context, _ *engine.Engine, d *engine.District) (string, error) {
		for _, u := range d.Units {
			if able := u.OfficersInRole(role); len(able) > 0 {
				return able[0], nil
			}
		}
		return "", nil
	}
}

// first is the first of the cases that live here and, unless it is nil, fit; the zero Case
// if there is none.
func first(ctx context.Context, eng *engine.Engine, q engine.Query, fits func(*engine.Case) (bool, error)) (engine.Case, error) {
	q.Brief, q.Own = true, true
	for c, err := range eng.List(ctx, q) {
		if err != nil {
			return engine.Case{}, err
		}
		if fits == nil {
			return c, nil
		}
		if found, err := fits(&c); found || err != nil {
			return c, err
		}
	}
	return engine.Case{}, nil
}

// urgent is the case of the reader that is due first.
func (v *visit) urgent() (string, error) {
	return v.caseFor(engine.Query{Officer: v.who.Officer, Open: true, Order: engine.ByDue}, worked)
}

// latest is the case of the district that has been late for longest.
func (v *visit) latest() (string, error) {
	return v.caseFor(engine.Query{Open: true, Overdue: true, Order: engine.ByDue}, nil)
}

// doubtful is the oldest case that has a sign to check.
func (v *visit) doubtful() (string, error) {
	link, err := v.proof()
	link, _, _ = strings.Cut(link, "?")
	return link, err
}

// proof is that case as it stood when the sign came true.
func (v *visit) proof() (string, error) {
	var seq int64
	address, err := v.caseFor(engine.Query{}, func(c *engine.Case) (_ bool, err error) {
		seq, err = v.doubt(c)
		return seq > 0, err
	})
	if address != "" {
		address += "?entry=" + strconv.FormatInt(seq, 10)
	}
	return address, err
}

// doubt is the entry after the opening that proves the first sign to check, 0 if there is none.
func (v *visit) doubt(c *engine.Case) (int64, error) {
	found, err := v.Findings(v.ctx(), c.District, c.ID)
	for i := range found {
		if found[i].Severity != indicator.Praise && found[i].Seq > 1 {
			return found[i].Seq, err
		}
	}
	return 0, err
}

// caseFor is the address of the first case of the district that fits, "" if there is none.
func (v *visit) caseFor(q engine.Query, fits func(*engine.Case) (bool, error)) (string, error) {
	q.District = v.home.Name
	c, err := first(v.ctx(), v.Engine, q, fits)
	if err != nil || c.ID == "" {
		return "", err
	}
	return caseAddress(&c), nil
}

// easy, copied and tried are the pages of the easiest procedure, of its copy, and of a case
// of it that is tried.
func (v *visit) easy() (string, error)   { return v.easiest("/procedures/") }
func (v *visit) copied() (string, error) { return v.easiest("/editor?from=") }
func (v *visit) tried() (string, error)  { return v.easiest("/editor/walk?from=") }

// easiest ends an address with the procedure that has the fewest states, of those that begin
// at a counter.
func (v *visit) easiest(address string) (string, error) {
	name, fewest := "", 0
	for _, r := range v.home.Runs {
		m, _, err := v.Procedure(v.ctx(), r.Procedure, r.Version)
		if err != nil {
			return "", err
		}
		if n := len(m.States); !slices.Contains(m.Open.By, procedure.ByParent) && (fewest == 0 || n < fewest) {
			name, fewest = r.Procedure, n
		}
	}
	return address + name, nil
}

// storyView is the line that leads on.
type storyView struct {
	Step, Steps int
	Says        string
	Next        string // "" at the end
}

// inStory is the cookie that keeps where in which story somebody is, and who they are there.
const inStory = "story"

// follow goes to a step of a story, counted from 1, or to the next for which there is
// something to see.
func (v *visit) follow() error {
	s, n := part(v.r.PathValue("story"), v.r.PathValue("step"))
	if s == nil {
		return errNoPage
	}
	for ; n <= len(s.steps); n++ {
		address := s.steps[n-1].page
		if find := s.steps[n-1].find; find != nil {
			var err error
			if address, err = find(v); err != nil {
				return err
			}
		}
		if address != "" {
			v.keepStory(s, n)
			return v.redirect(address)
		}
	}
	return v.leave()
}

// leave ends the story.
func (v *visit) leave() error {
	v.keepStory(nil, 0)
	return v.redirect("/")
}

// part finds a step of a story; nil if there is none.
func part(name, step string) (*story, int) {
	i := slices.IndexFunc(stories, func(s story) bool { return s.name == name })
	n, err := strconv.Atoi(step)
	if i < 0 || err != nil || n < 1 || n > len(stories[i].steps) {
		return nil, 0
	}
	return &stories[i], n
}

// keepStory remembers a step, or forgets the story for nil.
func (v *visit) keepStory(s *story, n int) {
	if s == nil {
		setCookie(v.w, inStory, "", "/", -1)
		return
	}
	setCookie(v.w, inStory, s.name+"."+strconv.Itoa(n)+"."+v.who.Officer, "/", 0)
}

// told is the line of the story that the reader is in, nil for none. Who arrives where the
// next step is has done the one before. The last line is shown once.
func (v *visit) told() *storyView {
	c, err := v.r.Cookie(inStory)
	if err != nil || !v.Demo {
		return nil
	}
	kept := strings.SplitN(c.Value, ".", 3)
	if len(kept) < 3 || kept[2] != v.who.Officer {
		return nil
	}
	s, n := part(kept[0], kept[1])
	if s == nil {
		return nil
	}
	if n < len(s.steps) && s.steps[n].page != s.steps[n-1].page && s.steps[n].at(v.r.URL) {
		n++
		v.keepStory(s, n)
	}
	p := &storyView{Step: n, Steps: len(s.steps), Says: s.steps[n-1].says.In(v.lang)}
	if n == len(s.steps) {
		v.keepStory(nil, 0)
	} else {
		p.Next = s.address(n + 1)
	}
	return p
}

func (s *story) address(step int) string { return "/stories/" + s.name + "/" + strconv.Itoa(step) }

// at reports whether an address is that of the step's page.
func (s *step) at(u *url.URL) bool {
	page, asked, _ := strings.Cut(s.page, "?")
	fits, _ := path.Match(page, u.Path)
	return fits && (asked == "" || u.Query().Has(asked))
}
