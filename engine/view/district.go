package view

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Districts is a list of districts.
type Districts struct {
	Districts []District `json:"districts"` // those asked for, or all that the caller may see
	AsOf      AsOf       `json:"as_of"`     // the instant and the log positions that the document reflects
}

// District is the organisation of a district, with its calendar and the procedures it runs.
type District struct {
	District string `json:"district"` // the id of the district
	Title    string `json:"title"`    // its name, in the reader's language
	// Continues lists the ids of the districts whose cases this one took over. It is omitted if
	// there are none.
	Continues []string `json:"continues,omitempty"`
	// ContinuedBy is the id of the district that took over this one's cases. It is omitted if none
	// did.
	ContinuedBy string `json:"continued_by,omitempty"`
	// Epochs are the breaks in its history, such as restores, the oldest first. It is omitted if there
	// are none.
	Epochs []Epoch `json:"epochs,omitempty"`

	Position int64           `json:"position"` // the position of the latest record in its register
	Calendar string          `json:"calendar"` // the version of the calendar in force
	Units    []Unit          `json:"units"`    // its offices, with their officers
	Leave    []Leave         `json:"leave"`    // the recorded absences of its officers
	Planned  []calendar.Date `json:"planned"`  // the dates on which stored district files will take effect
	// Findings are the indicators that look at single cases, for an [InspectionQuery].
	Findings []Choice `json:"-"`
	// Names maps the ids of officers to their names where these are known, former officers included.
	Names map[string]string `json:"names"`
	// Roles maps the names of roles to their titles.
	Roles map[string]string `json:"role_titles"`
	// Elsewhere holds the names of the other districts, and of their units, that this one refers to.
	// Its keys are "district" and "district:unit".
	Elsewhere map[string]string `json:"elsewhere"`
	// Procedures are those for which the district opens new cases.
	Procedures []DistrictProcedure `json:"procedures"`
}

// OfficerName returns the name of an officer, or their id if it is unknown.
func (d *District) OfficerName(id string) string { return titleOf(d.Names, id) }

// Unit returns the unit with an id, or nil.
func (d *District) Unit(id string) *Unit {
	if i := slices.IndexFunc(d.Units, func(u Unit) bool { return u.ID == id }); i >= 0 {
		return &d.Units[i]
	}
	return nil
}

// Vacancy names the roles that nobody has in a unit. It returns "" if there are none.
func (d *District) Vacancy(unit string, lang i18n.Lang) string {
	if u := d.Unit(unit); u != nil && len(u.Vacant) > 0 {
		return i18n.Textf("Chưa ai có vai trò: %s", "Nobody has the role: %s", joinTitles(d.Roles, u.Vacant)).In(lang)
	}
	return ""
}

// LeaveOn returns an officer's leave that includes a date, or nil.
func (d *District) LeaveOn(officer string, day calendar.Date) *Leave {
	for i := range d.Leave {
		if l := &d.Leave[i]; l.Officer == officer && l.From <= day && day <= l.To {
			return l
		}
	}
	return nil
}

// Runs returns a procedure as the district runs it, or the zero value if it does not.
func (d *District) Runs(procedure string) DistrictProcedure {
	for _, p := range d.Procedures {
		if p.Procedure == procedure {
			return p
		}
	}
	return DistrictProcedure{}
}

// Leave is an officer's absence.
type Leave struct {
	Officer    string          `json:"officer"`              // the id of the officer who is away
	From       calendar.Date   `json:"from"`                 // the first day of the absence
	To         calendar.Date   `json:"to"`                   // the last day of the absence
	Hours      []calendar.Span `json:"hours,omitempty"`      // the hours away, such as "08:00-12:00"; omitted for whole days
	Substitute string          `json:"substitute,omitempty"` // the id of the officer who stands in; omitted if nobody does
}

// Unit is an office.
type Unit struct {
	ID       string              `json:"id"`       // identifies the unit within its district
	Title    string              `json:"title"`    // its name, in the reader's language
	Parent   *string             `json:"parent"`   // the id of the unit above it; null at the top
	Level    *string             `json:"level"`    // its administrative level, such as "commune"; null if none is given
	Division string              `json:"division"` // the group of units in which findings count it
	Head     *string             `json:"head"`     // the id of the officer who may assign its cases, or null
	Officers map[string][]string `json:"officers"` // the roles of each of its officers, by officer id
	// Vacant are the roles that the procedures in force need in it, and that nobody has. It is omitted if there are none.
	Vacant []string `json:"vacant,omitempty"`
}

// DistrictProcedure is a procedure as a district runs it: the units bound to each role, and
// the allowances that the district tightened.
type DistrictProcedure struct {
	Procedure string              `json:"procedure"` // the name of the procedure
	Version   int                 `json:"version"`   // the version under which the district opens new cases
	Identity  string              `json:"identity"`  // the SHA-256, in hexadecimal, of that version's rules
	Title     string              `json:"title"`     // the title of the procedure
	Roles     map[string][]string `json:"roles"`     // the units bound to each role; "district:unit" is one of another district
	Allowances
	Unverified []string `json:"unverified"` // the points of its legal basis that no jurist has confirmed
	// MayOpen reports that the caller has a role that opens cases of it.
	MayOpen bool `json:"-"`
}

// Allowances are the time limits of a procedure that a district has tightened, by the name of
// their clock or state.
type Allowances struct {
	// Within holds the limits that the district has tightened, by the name of their clock or state.
	// They are written as in a district file.
	Within map[string][]string `json:"within"`
	// WithinTitles holds the title of each clock or state in Within.
	WithinTitles map[string]string `json:"within_titles"`
	// Tightened describes each in words, under its title.
	Tightened []string `json:"-"`
}

// Text describes each district in turn.
func (l Districts) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if len(l.Districts) == 0 {
		return p.Say("Chưa nạp địa phương nào.\n", "No district is loaded.\n")
	}
	p.WriteString(l.AsOf.Missing.Text(lang))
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
		if vacancy := d.Vacancy(u.ID, p.Lang); vacancy != "" {
			rows = append(rows, []string{"  !", vacancy})
		}
	}
	p.Table("  ", 2, rows...)
	if len(d.Leave) > 0 {
		p.Line("%s", p.Say("Nghỉ phép:", "Leave:"))
	}
	for _, l := range d.Leave {
		p.Line(p.Say("  %s  %s đến %s%s%s", "  %s  %s to %s%s%s"), titleOf(d.Names, l.Officer),
			FormatDate(l.From), FormatDate(l.To), FormatSpans(l.Hours),
			textIf(l.Substitute != "", ", "+titleOf(d.Names, l.Substitute)+p.Say(" thay", " substitutes")))
	}
	for _, on := range d.Planned {
		p.Line("%s %s", p.Say("Có tệp chờ đến ngày", "A file is scheduled for"), FormatDate(on))
	}
	p.Line("%s", p.Say("Thủ tục:", "Procedures:"))
	for _, r := range d.Procedures {
		p.Line("  %s v%d  %s", r.Procedure, r.Version, r.Title)
		rows = nil
		for role, bound := range sortedByKey(r.Roles) {
			rows = append(rows, []string{"  " + titleOf(d.Roles, role), joinTitles(units, bound)})
		}
		p.Table("  ", 2, rows...)
		for _, s := range r.Tightened {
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

// DistrictFile is a district in the form in which it is loaded.
type DistrictFile struct {
	District string `json:"district"` // the id of the district
	Position int64  `json:"position"` // the position of the latest record in its register
	File     string `json:"file"`     // the district file, in YAML
	// Adopted names the procedures that were adopted or withdrawn, which no file can add or drop.
	Adopted []string `json:"adopted,omitempty"`
}

// Text returns the file, with its position in a comment.
func (f DistrictFile) Text(lang i18n.Lang) string {
	return i18n.Textf("# Theo sổ đăng ký đến mục %d.\n", "# From the register up to record %d.\n", f.Position).In(lang) + f.File
}

// LoadResult reports the changes made by loading district files.
type LoadResult struct {
	Districts []LoadedDistrict `json:"districts"` // one element for each file
}

// LoadedDistrict reports the changes made by one file.
type LoadedDistrict struct {
	District string `json:"district"` // the id of the district that the file describes
	Title    string `json:"title"`    // its name, in the reader's language
	Records  int    `json:"records"`  // the number of records added to its register; 0 if nothing changed
	Position int64  `json:"position"` // the position of the register's latest record
	Calendar string `json:"calendar"` // the version of the calendar that results from the file
	// DryRun reports that nothing was recorded: the rest says what would happen to the cases that are
	// open now, and Position is that of the register as it is.
	DryRun bool `json:"dry_run,omitempty"`
	// Changes describes each difference in a sentence. It is omitted if the file was recorded at once.
	Changes []string `json:"changes,omitempty"`
	// Continued lists the districts that this one continues and whose registers the file changed
	// too.
	Continued []ContinuedDistrict `json:"continued,omitempty"`
	// On is the date on which the file takes effect, or null if it was recorded at once.
	On *calendar.Date `json:"on"`
	// Planned lists the dates on which the district's stored files will take effect.
	Planned []calendar.Date `json:"planned"`
	// Reorganised lists the open cases whose holder changed as a result.
	Reorganised []ReorganisedCase `json:"reorganised"`
	// MovedDues lists the dues of open cases that moved as a result.
	MovedDues []RecomputedDue `json:"moved_dues"`
	// Unattended lists the open cases whose officer will be away, or whose unit will have nobody for
	// them. Only a dry run has it.
	Unattended []UnattendedCase `json:"unattended,omitempty"`
	// Warnings are the faults of the file that did not prevent loading it, in words.
	Warnings []string `json:"warnings"`
	// Cautions are the Warnings without their places in the file.
	Cautions []string `json:"-"`
	// IsEarly reports that the file names a procedure which takes effect only later.
	IsEarly bool `json:"-"`
}

// ContinuedDistrict is a continued district whose register the same file changed.
type ContinuedDistrict struct {
	District string `json:"district"` // the id of the continued district
	Title    string `json:"title"`    // its name, in the reader's language
	Records  int    `json:"records"`  // the number of records added to its register
	Position int64  `json:"position"` // the position of the register's latest record
}

// ReorganisedCase is a case that moved to another unit, or back to its unit's queue.
type ReorganisedCase struct {
	Case   string `json:"case"`   // the id of the case
	Number string `json:"number"` // its public case number
	From   Holder `json:"from"`   // who held it before the file took effect
	To     Holder `json:"to"`     // who holds it now
}

// UnattendedCase is an open case that stays where it is, though whoever should work on it does not.
type UnattendedCase struct {
	Case    string     `json:"case"`    // the id of the case
	Number  string     `json:"number"`  // its public case number
	Holder  Holder     `json:"holder"`  // who holds it
	Due     *time.Time `json:"due"`     // its next due, or null
	Message string     `json:"message"` // who is missing and who stands in, in the reader's language
}

// RecomputedDue is a due of an open case that a change of the calendar moved.
type RecomputedDue struct {
	Case    string     `json:"case"`    // the id of the case
	Number  string     `json:"number"`  // its public case number
	Clock   string     `json:"clock"`   // the name of the clock, or "visit" for the limit of the step
	From    *time.Time `json:"from"`    // the due before the file took effect; null if none could be counted
	To      *time.Time `json:"to"`      // the due now; null if none can be counted
	Message string     `json:"message"` // the limit and both dates, in the reader's language
}

// Text summarises the changes of each district.
func (l LoadResult) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	for _, d := range l.Districts {
		switch {
		case d.DryRun:
			p.Line(p.Say("%s: chạy thử, chưa ghi gì; %s so với sổ đăng ký đến mục %d", "%s: dry run, nothing recorded; %s from the register up to record %d"),
				d.Title, p.Count(len(d.Changes), "thay đổi", "change", "changes"), d.Position)
		case d.On != nil:
			p.Line(p.Say("%s: tệp chờ đến ngày %s; khi đó mới ghi vào sổ đăng ký", "%s: the file is scheduled for %s and will be recorded then"),
				d.Title, FormatDate(*d.On))
		default:
			p.Line(p.Say("%s: %s, sổ đăng ký đến mục %d, lịch %s", "%s: %s, register up to record %d, calendar %s"),
				d.Title, p.Count(d.Records, "thay đổi", "change", "changes"), d.Position, d.Calendar)
		}
		for _, change := range d.Changes {
			p.Line("  %s", change)
		}
		for _, c := range d.Continued {
			p.Line(p.Say("  tiếp nối %s: %s", "  continues %s: %s"), c.Title, p.Count(c.Records, "thay đổi", "change", "changes"))
		}
		for _, r := range d.Reorganised {
			p.Line(p.Say("  hồ sơ %s: %s → %s", "  case %s: %s → %s"), r.Number, r.From.label(), r.To.label())
		}
		for _, m := range d.MovedDues {
			p.Line(p.Say("  hồ sơ %s đổi hạn. %s", "  case %s has a new due date. %s"), m.Number, m.Message)
		}
		for _, u := range d.Unattended {
			p.Line(p.Say("  hồ sơ %s: %s", "  case %s: %s"), u.Number, u.Message)
		}
		for _, w := range d.Warnings {
			p.Line(p.Say("  cảnh báo: %s", "  warning: %s"), w)
		}
	}
	return p.String()
}
