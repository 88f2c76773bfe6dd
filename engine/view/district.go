package view

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// Districts is a list of districts.
type Districts struct {
	Districts []District `json:"districts"`
	AsOf      AsOf       `json:"as_of"`
}

// ShowDistricts returns the named districts, or all if none is named.
func ShowDistricts(ctx context.Context, eng *engine.Engine, lang i18n.Lang, names ...string) (l Districts, err error) {
	l.Districts = []District{}
	one := ""
	if len(names) == 1 {
		one = names[0]
	}
	if len(names) == 0 {
		if names, err = eng.Districts(ctx); err != nil {
			return l, err
		}
	}
	for _, name := range names {
		d, err := eng.District(ctx, name)
		if err != nil {
			return l, err
		}
		v := newDistrict(&d, lang)
		var bound []string
		for i := range d.Runs {
			for _, role := range d.Runs[i].Roles {
				bound = append(bound, role.Units...)
			}
		}
		if v.Elsewhere, err = externalTitles(ctx, eng, lang, append(slices.Clone(d.Continues), d.ContinuedBy), bound); err != nil {
			return l, err
		}
		l.Districts = append(l.Districts, v)
	}
	l.AsOf, err = fetchAsOf(ctx, eng, one)
	return l, err
}

// District is the organisation of a district, with its calendar and the procedures it runs.
type District struct {
	District string `json:"district"`
	Title    string `json:"title"`
	// Continues lists the districts whose cases this one took over. ContinuedBy is the
	// district that took over this one's.
	Continues   []string `json:"continues,omitempty"`
	ContinuedBy string   `json:"continued_by,omitempty"`

	Position int64           `json:"position"` // of the register
	Calendar string          `json:"calendar"`
	Units    []Unit          `json:"units"`
	Leave    []Leave         `json:"leave"`
	Planned  []calendar.Date `json:"planned"` // dates on which stored district files take effect
	// Names maps officer ids to known names, former officers included.
	Names map[string]string `json:"names"`
	Roles map[string]string `json:"role_titles"`
	// Elsewhere holds the titles of other districts, and of their units, that this one refers
	// to.
	Elsewhere  map[string]string   `json:"elsewhere"`
	Procedures []DistrictProcedure `json:"procedures"`
}

// Leave is an officer's absence. Both dates are included.
type Leave struct {
	Officer    string          `json:"officer"`
	From       calendar.Date   `json:"from"`
	To         calendar.Date   `json:"to"`
	Hours      []calendar.Span `json:"hours,omitempty"` // empty: all day
	Substitute string          `json:"substitute,omitempty"`
}

// Unit is an office. Officers maps each officer to their roles.
type Unit struct {
	ID       string              `json:"id"`
	Title    string              `json:"title"`
	Parent   *string             `json:"parent"`
	Level    *string             `json:"level"`
	Division string              `json:"division"`
	Head     *string             `json:"head"`
	Officers map[string][]string `json:"officers"`
}

// DistrictProcedure is a procedure as a district runs it: the units bound to each role, and
// the allowances that the district tightened.
type DistrictProcedure struct {
	Procedure    string              `json:"procedure"`
	Version      int                 `json:"version"`
	Identity     string              `json:"identity"`
	Title        string              `json:"title"`
	Roles        map[string][]string `json:"roles"`
	Within       map[string][]string `json:"within"`
	WithinTitles map[string]string   `json:"within_titles"`
	Unverified   []string            `json:"unverified"` // points that no jurist has confirmed

	tightened []string // Within as text
}

// externalTitles returns the titles of other districts and of their units, keyed as a district
// file names them: "ward" and "ward:desk". It skips empty names, and local units, which have
// no colon.
func externalTitles(ctx context.Context, eng *engine.Engine, lang i18n.Lang, districts, units []string) (map[string]string, error) {
	titles := map[string]string{}
	for _, name := range slices.Concat(districts, units) {
		district, unit, isUnit := strings.Cut(name, ":")
		if name == "" || titles[name] != "" || !isUnit && !slices.Contains(districts, name) {
			continue
		}
		names, err := eng.Names(ctx, district)
		if err != nil {
			return nil, err
		}
		if titles[name] = names.District.In(lang); !isUnit {
			continue
		}
		org, err := eng.Organisation(ctx, district)
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return nil, err
		}
		if err == nil && org.Unit(unit) != nil {
			unit = org.Unit(unit).Title.In(lang)
		}
		titles[name] = unit + " (" + titles[name] + ")"
	}
	return titles, nil
}

// roleTitles returns the titles of all roles in a district.
func roleTitles(d *engine.District, lang i18n.Lang) map[string]string {
	titles := map[string]string{
		organisation.Auditor: auditor.In(lang), organisation.Administrator: administrator.In(lang),
	}
	for i := range d.Runs {
		for _, role := range d.Runs[i].Roles {
			titles[role.Role] = role.Title.In(lang)
		}
	}
	return titles
}

func newDistrict(d *engine.District, lang i18n.Lang) District {
	v := District{
		District: d.Name, Title: d.Names.District.In(lang), Continues: d.Continues,
		ContinuedBy: d.ContinuedBy, Position: d.Position, Calendar: d.Calendar.Version(),
		Units: []Unit{}, Leave: []Leave{}, Names: map[string]string{}, Roles: roleTitles(d, lang),
		Planned: nonNil(d.Planned), Procedures: []DistrictProcedure{},
	}
	for id, p := range d.Names.Officers {
		if p.Name != "" {
			v.Names[id] = p.Name
		}
	}
	for _, u := range d.Units {
		x := Unit{
			ID: u.ID, Title: u.Title.In(lang), Parent: orNull(u.Parent), Level: orNull(u.Level),
			Division: u.Division, Head: orNull(u.Head), Officers: map[string][]string{},
		}
		for _, o := range u.Officers {
			x.Officers[o.ID] = nonNil(o.Roles)
		}
		v.Units = append(v.Units, x)
	}
	for _, l := range d.Leave {
		v.Leave = append(v.Leave, Leave{Officer: l.Officer, From: l.From, To: l.To, Hours: l.Hours, Substitute: l.Substitute})
	}
	for _, r := range d.Runs {
		x := DistrictProcedure{
			Procedure: r.Procedure, Version: r.Version, Identity: r.Identity, Title: r.Title.In(lang), Roles: map[string][]string{},
			Within: map[string][]string{}, WithinTitles: map[string]string{}, Unverified: nonNil(r.Unverified),
		}
		for _, t := range r.Within {
			x.Within[t.Name], x.WithinTitles[t.Name] = formatLimits(t.Tightening), t.Title.In(lang)
			x.tightened = append(x.tightened, describeTightened(t, lang))
		}
		for _, role := range r.Roles {
			x.Roles[role.Role] = nonNil(role.Units)
		}
		v.Procedures = append(v.Procedures, x)
	}
	return v
}

// describeTightened describes a tightened allowance under its title.
func describeTightened(s engine.TightenedLimit, lang i18n.Lang) string {
	return "«" + s.Title.In(lang) + "»: " + describeLimits(s.Items, lang)
}

func describeLimits(limits []organisation.TightenedLimit, lang i18n.Lang) string {
	return joinMapped(limits, "; ", func(l organisation.TightenedLimit) string {
		return textIf(l.When != "", l.When+": ") + l.Limit.Text().In(lang)
	})
}

// formatLimits formats each limit of a tightened allowance as a district file does.
func formatLimits(t organisation.Tightening) []string {
	return mapSlice(t.Items, func(l organisation.TightenedLimit) string {
		return textIf(l.When != "", l.When+": ") + l.Limit.String()
	})
}

// Text describes each district in turn.
func (l Districts) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if len(l.Districts) == 0 {
		return p.Say("Chưa nạp địa phương nào.\n", "No district is loaded.\n")
	}
	for i := range l.Districts {
		l.Districts[i].write(&p)
	}
	return p.String()
}

func (d *District) write(p *Printer) {
	p.Line("%s — %s %s, %s %d", d.Title+textIf(d.Title != d.District, " ("+d.District+")"), p.Say("lịch", "calendar"),
		d.Calendar, p.Say("sổ đăng ký đến mục", "register up to record"), d.Position)
	if len(d.Continues) > 0 {
		p.Line("%s %s", p.Say("Tiếp nối:", "Continues:"), joinTitles(d.Elsewhere, d.Continues))
	}
	if d.ContinuedBy != "" {
		p.Line("%s %s", p.Say("Nay thuộc:", "Part of:"), d.Elsewhere[d.ContinuedBy])
	}
	p.Line("%s", p.Say("Đơn vị:", "Units:"))
	var rows [][]string
	units := maps.Clone(d.Elsewhere)
	for _, u := range d.Units {
		units[u.ID] = u.Title
		rows = append(rows, []string{u.ID, u.Title + textIf(u.Head != nil, p.Say(" — trưởng: ", " — head: ")+titleOf(d.Names, deref(u.Head)))})
		for id, roles := range sortedByKey(u.Officers) {
			rows = append(rows, []string{"  " + id, textIf(d.Names[id] != "", d.Names[id]+": ") + joinTitles(d.Roles, roles)})
		}
	}
	p.Table("  ", 2, rows...)
	if len(d.Leave) > 0 {
		p.Line("%s", p.Say("Nghỉ phép:", "Leave:"))
	}
	for _, l := range d.Leave {
		p.Line(p.Say("  %s  %s đến %s%s%s", "  %s  %s to %s%s%s"), titleOf(d.Names, l.Officer),
			formatDate(l.From), formatDate(l.To), formatSpans(l.Hours),
			textIf(l.Substitute != "", ", "+titleOf(d.Names, l.Substitute)+p.Say(" thay", " substitutes")))
	}
	for _, on := range d.Planned {
		p.Line("%s %s", p.Say("Có tệp chờ đến ngày", "A file is scheduled for"), formatDate(on))
	}
	p.Line("%s", p.Say("Thủ tục:", "Procedures:"))
	for _, r := range d.Procedures {
		p.Line("  %s v%d  %s", r.Procedure, r.Version, r.Title)
		rows = nil
		for role, bound := range sortedByKey(r.Roles) {
			rows = append(rows, []string{"  " + titleOf(d.Roles, role), joinTitles(units, bound)})
		}
		p.Table("  ", 2, rows...)
		for _, s := range r.tightened {
			p.Line("    %s %s", p.Say("rút ngắn", "shortened"), s)
		}
		for _, u := range r.Unverified {
			p.Line("    ! %s: %s", p.Say("chưa kiểm chứng", "unverified"), u)
		}
	}
	p.Line("")
}

// titleOf returns the title of name, or name itself if it has none.
func titleOf(titles map[string]string, name string) string { return cmp.Or(titles[name], name) }

// joinTitles lists the titles of names.
func joinTitles(titles map[string]string, names []string) string {
	return joinMapped(names, ", ", func(name string) string { return titleOf(titles, name) })
}

// findUnit returns a current or former unit of d, or nil.
func findUnit(d *engine.District, id string) *organisation.Unit {
	for _, list := range [][]organisation.Unit{d.Units, d.Former} {
		if i := slices.IndexFunc(list, func(u organisation.Unit) bool { return u.ID == id }); i >= 0 {
			return &list[i]
		}
	}
	return nil
}

// unitTitle returns the latest title of a unit, or its id if d never had it.
func unitTitle(d *engine.District, id string, lang i18n.Lang) string {
	if u := findUnit(d, id); u != nil {
		return u.Title.In(lang)
	}
	return id
}

// LoadResult reports the changes made by loading district files.
type LoadResult struct {
	Districts []LoadedDistrict `json:"districts"`
}

// LoadedDistrict reports the changes made by one file: the number of records added to the
// register, and its new position.
type LoadedDistrict struct {
	District string `json:"district"`
	Title    string `json:"title"`
	Records  int    `json:"records"`
	Position int64  `json:"position"`
	Calendar string `json:"calendar"`
	// Continued reports the same for each district that this one continues.
	Continued []ContinuedDistrict `json:"continued,omitempty"`
	// On is the date on which the file takes effect, or null if it was recorded at once.
	// Planned lists the dates of all stored files.
	On      *calendar.Date  `json:"on"`
	Planned []calendar.Date `json:"planned"`
	// Reorganised lists the open cases whose holder changed as a result.
	Reorganised []ReorganisedCase `json:"reorganised"`
	Warnings    []string          `json:"warnings"`
}

// ContinuedDistrict is a continued district whose register the same file changed.
type ContinuedDistrict struct {
	District string `json:"district"`
	Title    string `json:"title"`
	Records  int    `json:"records"`
	Position int64  `json:"position"`
}

// ReorganisedCase is a case that moved to another unit, or back to its unit's queue.
type ReorganisedCase struct {
	Case   string `json:"case"`
	Number string `json:"number"`
	From   Holder `json:"from"`
	To     Holder `json:"to"`
}

// Add adds the result of loading one file.
func (l *LoadResult) Add(ctx context.Context, eng *engine.Engine, lang i18n.Lang, d *engine.LoadResult) error {
	names, err := eng.Names(ctx, d.District)
	if err != nil {
		return err
	}
	x := LoadedDistrict{
		District: d.District, Title: names.District.In(lang), Records: d.Records, Position: d.Position, Calendar: d.Calendar,
		On: orNull(d.On), Planned: nonNil(d.Planned), Reorganised: []ReorganisedCase{},
		Warnings: mapSlice(d.Warnings, func(f source.Fault) string { return f.In(lang) }),
	}
	for _, c := range d.Continued {
		old, err := eng.Names(ctx, c.District)
		if err != nil {
			return err
		}
		x.Continued = append(x.Continued, ContinuedDistrict{c.District, old.District.In(lang), c.Records, c.Position})
	}
	var now engine.District
	if len(d.Reassigned) > 0 {
		if now, err = eng.District(ctx, d.District); err != nil {
			return err
		}
	}
	holder := func(h *casefile.Holder) Holder {
		return Holder{
			Unit: h.Unit, UnitTitle: unitTitle(&now, h.Unit, lang), Role: h.Role,
			Officer: orNull(h.Officer), OfficerName: names.Officers[h.Officer].Name,
		}
	}
	for i := range d.Reassigned {
		r := &d.Reassigned[i]
		x.Reorganised = append(x.Reorganised, ReorganisedCase{r.Case, r.Number, holder(&r.From), holder(&r.To)})
	}
	l.Districts = append(l.Districts, x)
	return nil
}

// Text summarises the changes of each district.
func (l LoadResult) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	for _, d := range l.Districts {
		if d.On != nil {
			p.Line(p.Say("%s: tệp chờ đến ngày %s; khi đó mới ghi vào sổ đăng ký", "%s: the file is scheduled for %s and will be recorded then"),
				d.Title, formatDate(*d.On))
			continue
		}
		p.Line(p.Say("%s: %s, sổ đăng ký đến mục %d, lịch %s", "%s: %s, register up to record %d, calendar %s"),
			d.Title, p.Count(d.Records, "thay đổi", "change", "changes"), d.Position, d.Calendar)
		for _, c := range d.Continued {
			p.Line(p.Say("  tiếp nối %s: %s", "  continues %s: %s"), c.Title, p.Count(c.Records, "thay đổi", "change", "changes"))
		}
		for _, r := range d.Reorganised {
			p.Line(p.Say("  hồ sơ %s: %s → %s", "  case %s: %s → %s"), r.Number, r.From.label(), r.To.label())
		}
		for _, on := range d.Planned {
			p.Line(p.Say("  tệp chờ đến ngày %s sẽ thay toàn bộ nội dung này; nếu tệp ấy còn thiếu thay đổi vừa nạp, hãy sửa và nạp lại với --on",
				"  the file scheduled for %s will replace all of this; if it lacks these changes, add them and load it again with --on"),
				formatDate(on))
		}
	}
	return p.String()
}
