package view

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
)

// CaseDetail is a case with its clocks, papers, family, findings and journal.
type CaseDetail struct {
	Case
	Identity   string      `json:"identity"`
	Applicant  string      `json:"applicant,omitempty"` // omitted unless the person may read it
	Recognised bool        `json:"recognised"`          // the case it follows was matched by applicant
	Clocks     []Clock     `json:"clocks"`
	Documents  []CasePaper `json:"documents"` // the latest paper of each document
	Children   []Child     `json:"children"`
	Followers  []string    `json:"followers"`
	// Numbers maps the ids in Follows and Followers to case numbers.
	Numbers  map[string]string `json:"numbers"`
	Next     []Option          `json:"next"`
	Findings []Finding         `json:"findings"`
	Cycles   []DependencyCycle `json:"cycles"` // missing documents that the applicant cannot obtain
	Journal  []Entry           `json:"journal"`
	Lists    []ListRow         `json:"lists"` // the daily rows of a watched dossier, which its findings cite
	AsOf     AsOf              `json:"as_of"`
	// Holders are in the order in which they first held the case. Their times add up to Time.
	Holders []HolderTime `json:"holders"`
	Time    int64        `json:"working_microseconds"`
}

// HolderTime is the working time for which a unit, or one of its officers, held a case.
type HolderTime struct {
	Unit        string  `json:"unit"`
	UnitTitle   string  `json:"unit_title"`
	Officer     *string `json:"officer"`                // null while unclaimed
	OfficerName string  `json:"officer_name,omitempty"` // as in Holder
	Worked      int64   `json:"worked_microseconds"`    // while the holder owed work
	Waited      int64   `json:"waiting_microseconds"`   // while the case waited or was suspended
}

// Clock is a time limit of a case that is running or has run. Title comes from the procedure.
type Clock struct {
	Name     string     `json:"name"`
	Title    string     `json:"title"`
	Running  bool       `json:"running"`
	Paused   bool       `json:"paused"`
	Overdue  bool       `json:"overdue"`
	Run      int        `json:"run"`
	First    *time.Time `json:"first"`
	Due      *time.Time `json:"due"`
	Target   *time.Time `json:"target"`
	Promised *time.Time `json:"promised"`
}

func newClock(k *engine.Clock, lang i18n.Lang) Clock {
	return Clock{
		Name: k.Name, Title: k.Title.In(lang), Running: k.On, Paused: k.Paused, Overdue: k.Overdue, Run: k.Run,
		First: timeOrNull(k.First), Due: timeOrNull(k.Due), Target: timeOrNull(k.Target), Promised: timeOrNull(k.Promised),
	}
}

// Child is a child case. Outcome is null while it is open.
type Child struct {
	Number        string  `json:"number"`
	ID            string  `json:"id"`
	Name          string  `json:"name"`
	Procedure     string  `json:"procedure"`
	Title         string  `json:"title,omitempty"` // of the procedure
	District      string  `json:"district"`
	DistrictTitle string  `json:"district_title,omitempty"` // omitted in entries
	State         *string `json:"state"`
	Outcome       *string `json:"outcome"`
	Vacant        bool    `json:"vacant"` // it is open, and nobody in its district can take it
}

// ShowCase returns everything about a case that person may read. If district is empty, it is
// looked up.
func ShowCase(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district, id, person string) (v CaseDetail, err error) {
	c, err := findCase(ctx, eng, district, id)
	if err != nil {
		return v, err
	}
	v = CaseDetail{
		Case: newCase(&c, lang), Identity: c.Identity, Recognised: c.Recognised,
		Clocks: []Clock{}, Documents: []CasePaper{}, Children: []Child{}, Followers: []string{}, Numbers: map[string]string{},
		Next: []Option{}, Findings: []Finding{}, Cycles: []DependencyCycle{}, Journal: []Entry{}, Lists: []ListRow{}, Holders: []HolderTime{},
	}
	if v.AsOf, err = fetchAsOf(ctx, eng, c.District); err != nil {
		return v, err
	}
	if c.Watched != nil {
		v.addWatched(&c, lang)
		return v, nil
	}
	if v.Applicant, err = eng.ApplicantName(ctx, c.District, c.ID, person); err != nil {
		return v, err
	}
	for _, k := range c.Clocks {
		v.Clocks = append(v.Clocks, newClock(&k, lang))
	}
	if v.Documents, err = fetchPapers(ctx, eng, lang, c.District, c.ID); err != nil {
		return v, err
	}
	names, err := FetchNames(ctx, eng, &c)
	if err != nil {
		return v, err
	}
	if err := v.addFamily(ctx, eng, lang, &c, &names); err != nil {
		return v, err
	}
	if err := v.addNext(ctx, eng, lang, &c, person); err != nil {
		return v, err
	}
	holders, total, err := eng.HolderTimes(ctx, c.District, c.ID)
	if err != nil {
		return v, err
	}
	v.Time = total.Microseconds()
	for _, h := range holders {
		v.Holders = append(v.Holders, HolderTime{
			Unit: h.Unit, UnitTitle: h.UnitTitle.In(lang), Officer: orNull(h.Officer), OfficerName: names.People.Officers[h.Officer].Name,
			Worked: h.Worked.Microseconds(), Waited: h.Waited.Microseconds(),
		})
	}
	findings, err := eng.Findings(ctx, c.District, c.ID)
	if err != nil {
		return v, err
	}
	cycles, err := eng.DependencyCycles(ctx, c.District, c.ID)
	if err != nil {
		return v, err
	}
	v.Cycles = newDependencyCycles(c.Procedure, c.Title, cycles, lang)
	// The journal is read after the findings, so that it holds every answer they cite.
	if v.Journal, err = names.fetchJournal(ctx, eng, &c, lang, person); err != nil {
		return v, err
	}
	for i := range findings {
		v.Findings = append(v.Findings, newFinding(&findings[i], lang, v.Journal))
	}
	return v, nil
}

// findCase returns a case, looking its district up if district is empty.
func findCase(ctx context.Context, eng *engine.Engine, district, id string) (c engine.Case, err error) {
	if district == "" {
		if district, err = eng.DistrictOf(ctx, "", id); err != nil {
			return c, err
		}
	}
	return eng.Case(ctx, district, id)
}

// addFamily adds the children and followers of c, and the numbers of related cases.
func (v *CaseDetail) addFamily(ctx context.Context, eng *engine.Engine, lang i18n.Lang, c *engine.Case, names *Names) error {
	for i, ch := range c.Children {
		vacant := false
		if ch.Open() {
			child, err := eng.Case(ctx, ch.District, ch.ID)
			if err != nil && !errors.Is(err, engine.ErrNotFound) {
				return err
			}
			vacant = err != nil || child.Vacant
		}
		childDistrict, err := eng.Names(ctx, ch.District)
		if err != nil {
			return err
		}
		v.Children = append(v.Children, Child{
			Number: childNumber(c, i), ID: ch.ID, Name: ch.Name,
			Procedure: ch.Procedure, Title: names.Labels.Children[ch.Procedure].Title.In(lang),
			District: ch.District, DistrictTitle: childDistrict.District.In(lang),
			State: orNull(ch.EndState), Outcome: orNull(string(ch.Outcome)), Vacant: vacant,
		})
	}
	followers, err := eng.Followers(ctx, c.District, c.ID)
	if err != nil {
		return err
	}
	v.Followers = nonNil(followers)
	v.Numbers, err = eng.CaseNumbers(ctx, c.District, append(followers, c.Follows)...)
	return err
}

// addNext adds the next moves of c, each with its form as person would fill it in.
func (v *CaseDetail) addNext(ctx context.Context, eng *engine.Engine, lang i18n.Lang, c *engine.Case, person string) error {
	if len(c.Next) == 0 {
		return nil
	}
	options, err := eng.Options(ctx, engine.Opening{Command: engine.Command{District: c.District, Case: c.ID, Actor: person}})
	if err != nil {
		return err
	}
	for _, o := range options {
		if slices.ContainsFunc(c.Next, func(n engine.Option) bool { return n.Event == o.Event }) {
			v.Next = append(v.Next, newOption(&o, lang))
		}
	}
	return nil
}

// Text starts with the holder, duty and deadline, and ends with the journal.
func (v CaseDetail) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if v.Watched != nil {
		v.writeWatched(&p)
		return p.String()
	}
	p.Line("%s — %s (%s)", v.Number, v.Title, v.DistrictTitle)
	rows := v.summaryRows(&p)
	if v.Applicant != "" {
		rows = append(rows, []string{p.Say("Người nộp:", "Applicant:"), v.Applicant})
	}
	rows = append(rows, []string{
		p.Say("Ngày tiếp nhận:", "Received:"), formatTime(*v.Received, v.Offset) + " (" + p.Count(v.AgeDays, "ngày", "day", "days") + ")",
	})
	p.Table("", 2, slices.Concat(rows, v.clockRows(&p), v.paperRows(&p), v.familyRows(&p))...)
	if len(v.Next) > 0 {
		p.Line("%s", p.Say("Có thể làm tiếp:", "Next:"))
	}
	rows = nil
	for _, n := range v.Next {
		needs := textIf(len(n.Needs) > 0, " ["+strings.Join(n.Needs, ", ")+"]")
		rows = append(rows, []string{n.Event, n.Title + " — " + strings.Join(n.ByTitles, "; ") + needs})
	}
	p.Table("  ", 2, rows...)
	v.writeFindings(&p, false, p.Say("Dấu hiệu cần kiểm tra:", "Signs to check (not a verdict):"))
	v.writeFindings(&p, true, p.Say("Biểu dương:", "Well done:"))
	for _, x := range v.Cycles {
		p.Line("%s %s: %s", p.Say("Người nộp không thể có", "The applicant cannot get"), x.DocumentTitle, x.Message)
	}
	v.writeHolderTimes(&p)
	p.Line("%s", p.Say("Nhật ký:", "Journal:"))
	p.writeJournal(v.Journal, v.Offset)
	return p.String()
}

// writeFindings lists either the praise or the other findings, if there are any.
func (v *CaseDetail) writeFindings(p *Printer, praise bool, heading string) {
	findings := slices.DeleteFunc(slices.Clone(v.Findings), func(f Finding) bool { return (f.Severity == finding.Praise) != praise })
	if len(findings) > 0 {
		p.Line("%s", heading)
	}
	for _, f := range findings {
		p.Line("  %s: %s (%s)", f.Title, f.Message, p.citations(f.Entries))
		p.writeAnswers(&f, "    ", v.Offset)
	}
}

// writeHolderTimes writes the table of working time by holder. It rounds the running sum, so
// that the minutes shown add up to the total.
func (v *CaseDetail) writeHolderTimes(p *Printer) {
	if len(v.Holders) == 0 {
		return
	}
	p.Line("%s", p.Say("Thời gian làm việc theo nơi xử lý (giờ:phút):", "Working time by holder (hours:minutes):"))
	rows := [][]string{{
		p.Say("ĐƠN VỊ", "UNIT"), p.Say("CÔNG CHỨC", "OFFICER"), p.Say("XỬ LÝ", "WORKED"),
		p.Say("CHỜ NƠI KHÁC", "WAITED ON OTHERS"), p.Say("CỘNG", "TOTAL"),
	}}
	var sum, shown int64
	minutes := func(part int64) time.Duration {
		sum += part
		n := (sum+microsPerMinute/2)/microsPerMinute - shown
		shown += n
		return time.Duration(n) * time.Minute
	}
	row := func(unit, officer string, worked, waited time.Duration) {
		rows = append(rows, []string{unit, officer, FormatHours(worked), FormatHours(waited), FormatHours(worked + waited)})
	}
	var allWorked, allWaited time.Duration
	for _, h := range v.Holders {
		officer := cmp.Or(h.OfficerName, deref(h.Officer), p.Say("chưa phân công", "not claimed"))
		worked := minutes(h.Worked)
		waited := minutes(h.Waited)
		row(h.UnitTitle, officer, worked, waited)
		allWorked, allWaited = allWorked+worked, allWaited+waited
	}
	row(p.Say("Cộng", "Total"), "", allWorked, allWaited)
	p.Table("  ", 2, rows...)
}

const microsPerMinute = int64(time.Minute / time.Microsecond)

func (v *CaseDetail) clockRows(p *Printer) (rows [][]string) {
	for _, k := range v.Clocks {
		text := p.Say("đã kết thúc", "stopped")
		switch {
		case k.Running && k.Paused:
			text = p.Say("tạm dừng", "paused")
		case k.Running && k.Due != nil:
			text = p.Say("đến ", "until ") + formatDue(*k.Due, v.Offset)
		case k.Running:
			text = p.Say("đang tính, chưa có hạn", "running, no due date yet")
		}
		if k.Target != nil {
			text += p.Say("; địa phương: ", "; district: ") + formatDue(*k.Target, v.Offset)
		}
		if k.Promised != nil {
			text += p.Say("; hẹn lại: ", "; promised: ") + formatDue(*k.Promised, v.Offset)
		}
		text += textIf(k.Overdue, p.Say(" — quá hạn", " — overdue"))
		rows = append(rows, []string{p.Say("Thời hạn:", "Limit:"), cmp.Or(k.Title, k.Name) + ": " + text})
	}
	return rows
}

// familyRows returns rows for the parent, the children, the predecessor and the followers.
func (v *CaseDetail) familyRows(p *Printer) (rows [][]string) {
	if v.Parent != nil {
		rows = append(rows, []string{p.Say("Hồ sơ mẹ:", "Parent case:"), v.Number[:max(0, strings.LastIndex(v.Number, "."))]})
	}
	for _, ch := range v.Children {
		end := p.Say("đang giải quyết", "open")
		if ch.Outcome != nil {
			end = p.keyword(*ch.Outcome)
		}
		if ch.Vacant {
			end = p.Say("chưa có người nhận được; cần địa phương ấy phân công", "nobody there can take it; that district must assign someone")
		}
		rows = append(rows, []string{
			p.Say("Hồ sơ thành phần:", "Child case:"), cmp.Or(ch.Title, ch.Name) + " " + ch.Number + " (" + ch.DistrictTitle + "): " + end,
		})
	}
	if v.Follows != nil {
		rows = append(rows, []string{
			p.Say("Tiếp nối:", "Follows:"), v.Numbers[*v.Follows] +
				textIf(v.Recognised, p.Say(" (nhận ra qua người nộp)", " (matched by applicant)")),
		})
	}
	for _, id := range v.Followers {
		rows = append(rows, []string{p.Say("Có tiếp:", "Followed by:"), v.Numbers[id]})
	}
	return rows
}

// CasePaper is a document that was handed in. Type and Size are null if it was erased or its
// file is not here.
type CasePaper struct {
	Name   string  `json:"name"`
	Title  string  `json:"title"`
	Type   *string `json:"type"`
	Size   *int64  `json:"size"`
	Erased bool    `json:"erased"`
}

func fetchPapers(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district, id string) ([]CasePaper, error) {
	found, err := eng.Documents(ctx, district, id)
	all := []CasePaper{}
	for _, d := range found {
		p := CasePaper{Name: d.Name, Title: d.Title.In(lang), Type: orNull(d.Type), Erased: d.Erased}
		if p.Type != nil {
			p.Size = &d.Size
		}
		all = append(all, p)
	}
	return all, err
}

// paperRows returns one row that lists the documents, or none.
func (v *CaseDetail) paperRows(p *Printer) (rows [][]string) {
	var names []string
	for _, d := range v.Documents {
		state := textIf(d.Type == nil, p.Say(", không có tệp ở đây", ", no file here"))
		if d.Erased {
			state = p.Say(", đã xóa", ", erased")
		}
		names = append(names, d.Title+" ("+d.Name+state+")")
	}
	if len(names) > 0 {
		rows = append(rows, []string{p.Say("Giấy tờ:", "Documents:"), strings.Join(names, "; ")})
	}
	return rows
}
