package console

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// frameView is what stands around every page.
type frameView struct {
	Title      string
	Place      string
	Who, Unit  string
	Tabs       []tabView
	Day, Clock string
	Sought     string // what somebody looks for
	Story      *storyView
	Help       string // what the page is for, on a first visit
	Helps      string // the address at which it is asked for again, "" where there is none
	Other      string // the address of this page in the other language
	Demo       bool   // nobody has a password
}

// tabView is a page that stands in the frame.
type tabView struct {
	Address, Title string
	Here           bool
}

// tabs are the pages that stand in the frame, each with a sentence for a first visit, and
// those without a title that belong to the one before.
var tabs = []struct {
	address     string
	title, help i18n.Text
}{
	{"/", text("Việc của tôi", "My work"), text("Hồ sơ xếp theo thời gian còn lại, việc gấp ở trên; nút tô đậm là bước thường làm tiếp theo.", "Cases stand by the time left, the urgent ones on top; the filled button is the usual next move.")},
	{"/reception", text("Tiếp nhận", "Reception"), text("Chọn thủ tục, điền từ trên xuống; tiếp nhận xong thì giấy hẹn sẵn sàng để in.", "Choose the procedure and fill in from top to bottom; the receipt is then ready to print.")},
	{"/city", text("Điều hành", "Overview"), text("Bên trái là hồ sơ cần đôn đốc hôm nay, bên phải là việc làm tốt; bấm vào một dòng để xem hồ sơ.", "On the left what to ask about today, on the right what went well; a row opens its case.")},
	{"/procedures", text("Thủ tục", "Procedures"), text("Mỗi thủ tục vẽ thành một con đường: vạch đậm đi thẳng đến kết quả, vòng bên trái là trả lại.", "Each procedure is drawn as a road: the heavy line leads to the result, arcs on the left lead back.")},
	{"/editor", i18n.Text{}, text("Viết thủ tục vào tệp: trang vẽ ngay con đường của nó và chỉ ra chỗ sai. Chưa công bố thì chưa ràng buộc ai.", "Write the procedure into the file: the page draws its road at once, and shows what is wrong. Nobody is bound before it is published.")},
	{"/editor/walk", i18n.Text{}, text("Chọn ai làm và lúc nào, rồi bấm một bước: hồ sơ thử đi tiếp như thật, thời hạn cũng tính như thật.", "Choose who acts and when, then press a move: the trial case goes on as a real one would, and so do its time limits.")},
	{"/audit", text("Kiểm tra", "Audit"), text("Kiểm tra xem có ai sửa nhật ký không; trang này chỉ đọc, không ghi gì.", "See whether anybody altered the journal; this page only reads.")},
}

// helped is the cookie that remembers which pages have explained themselves.
const helped = "helped"

// help is the sentence of a page on a first visit, or when somebody asks for it.
func (v *visit) help(tab int, says i18n.Text) string {
	seen := ""
	if c, err := v.r.Cookie(helped); err == nil {
		seen = c.Value
	}
	mark := strconv.Itoa(tab)
	if !strings.Contains(seen, mark) {
		setCookie(v.w, helped, seen+mark, "/", aboutAYear)
	} else if !v.r.URL.Query().Has("help") {
		return ""
	}
	return says.In(v.lang)
}

// frame is that of a page under a tab, "" for none.
func (v *visit) frame(title, tab string) frameView {
	f := frameView{
		Title: title, Demo: v.Demo, Story: v.told(), Place: v.home.Name, Who: v.home.Name,
		Day: view.LongDate(v.home.Calendar.DateOf(v.now)).In(v.lang), Clock: v.home.Calendar.Local(v.now).Format("15:04"),
	}
	if v.home.Names != nil {
		f.Who, f.Place = v.home.Names.Officer(v.who.Officer), v.home.Names.District.In(v.lang)
	}
	if i := slices.IndexFunc(v.home.Units, func(u organisation.Unit) bool {
		return slices.ContainsFunc(u.Officers, func(o organisation.Officer) bool { return o.ID == v.who.Officer })
	}); i >= 0 {
		f.Unit = v.home.Units[i].Title.In(v.lang)
	}
	q := url.Values{}
	if v.r.Method == "GET" {
		q = v.r.URL.Query()
	}
	for i, t := range tabs {
		here := t.address == tab
		if here {
			q.Set("help", "")
			f.Helps = address(v.r.URL.Path, q)
			q.Del("help")
			if f.Story == nil {
				f.Help = v.help(i, t.help)
			}
		}
		switch {
		case t.address == "/reception" && len(v.opens) == 0 || t.address == "/audit" && v.authorise(access.Audit, v.who.District) != nil:
		case t.title.IsZero():
			last := &f.Tabs[len(f.Tabs)-1]
			last.Here = last.Here || here
		default:
			f.Tabs = append(f.Tabs, tabView{t.address, t.title.In(v.lang), here})
		}
	}
	f.Other = v.otherLanguageURL(q)
	return f
}

// upper begins a text with a capital letter.
func upper(s string) string {
	r, n := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(r)) + s[n:]
}

// sentence capitalises a phrase and ends it with a full stop.
func sentence(s string) string { return upper(s) + "." }

// lower goes on within a sentence, unless the word is written in capitals.
func lower(s string) string {
	r, n := utf8.DecodeRuneInString(s)
	if next, _ := utf8.DecodeRuneInString(s[n:]); unicode.IsUpper(next) {
		return s
	}
	return string(unicode.ToLower(r)) + s[n:]
}

// brief is a title without what stands in parentheses behind it.
func brief(title string) string {
	title, _, _ = strings.Cut(title, " (")
	return title
}

// compareTitles orders titles alphabetically, ignoring case and diacritics.
func compareTitles(a, b string) int { return strings.Compare(i18n.Fold(a), i18n.Fold(b)) }

// dayLabel returns a date with its short weekday.
func dayLabel(d calendar.Date, lang i18n.Lang) string {
	return i18n.ShortWeekday(d.Weekday()).In(lang) + " " + view.ShortDate(d).In(lang)
}
