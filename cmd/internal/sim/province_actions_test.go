package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store/storetest"
)

// provinceActions holds the actions that a province's script can contain, by name. An action ignores a step that makes
// no sense.
var provinceActions = map[string]func(*province, step){
	"adopt":      (*province).adopt,
	"withdraw":   (*province).withdraw,
	"hours":      (*province).changeHours,
	"holiday":    (*province).addHoliday,
	"reorganise": (*province).reorganise,
	"storm":      (*province).closeWards,
	"shorten":    (*province).shortenHours,
	"found":      (*province).found,
	"merge":      (*province).merge,
	"leave":      (*province).leave,
	"join":       (*province).join,
	"staff":      (*province).hire,
	"deviate":    (*province).deviate,
	"outage":     (*province).beginOutage,
	"mend":       (*province).endOutage,
	"restart":    (*province).restart,
	"wait":       (*province).wait,
	"work":       (*province).work,
	// These are in identical_test.go.
	"apply":   (*province).applyEverywhere,
	"settled": (*province).checkSettled,
	"audit":   (*province).auditEachAlone,
}

// drawProvinceScript draws the steps of a run. Each run leaves out some actions, so that the others meet more often.
func drawProvinceScript(d dice) (steps script) {
	enabled := shuffled(d, strings.Fields(
		"withdraw withdraw hours holiday reorganise storm shorten found merge leave staff deviate outage outage restart work"))
	enabled = append(enabled[:pick(d, 5, 8, len(enabled))], "adopt", "adopt", "wait", "wait", "apply")
	if slices.Contains(enabled, "leave") {
		enabled = append(enabled, "join", "join")
	}
	if slices.Contains(enabled, "outage") {
		enabled = append(enabled, "mend")
	}

	for range stepsPerRun {
		steps = append(steps, drawProvinceStep(d, step(pick(d, enabled...))))
	}
	return steps
}

func drawProvinceStep(d dice, s step) step {
	wards := shuffled(d, []string{"a", "b", "c", pick(d, "d", "e", "f")})
	some := strings.Join(wards[1:2+d.IntN(2)], ",")
	later := d.maybe(3, pick(d, "1", "2", "4"))

	switch s.action() {
	case "mend", "restart", "work":
		return s
	case "wait":
		return s.with("days", pick(d, 1, 1, 2, 3))
	case "apply":
		return s.with("ago", pick(d, "", "3m", "24h", "72h"))
	case "outage":
		return s.with("district", pick(d, keeper, wards[0], wards[0], wards[0]))
	case "deviate":
		return s.with("ward", wards[0]).with("what", pick(d, sortedKeys(deviations)...)).with("on", later)
	case "adopt":
		s = s.with("version", pick(d, 2, 2, 3, 4)).with("wards", d.maybe(2, some)).with("on", later)
	case "withdraw":
		s = s.with("version", pick(d, 2, 3, 4)).with("on", later)
	case "hours":
		s = s.with("days", pick(d, 4, 5, 5)).with("until", pick(d, 16, 17, 18))
	case "holiday":
		s = s.with("day", d.IntN(8)-2)
	case "storm":
		s = s.with("wards", some).with("day", d.IntN(6)-2)
	case "found":
		s = s.with("ward", pick(d, "d", "e", "f")).with("wards", d.maybe(2, some))
	case "merge":
		s = s.with("ward", wards[0]).with("wards", wards[1])
	case "shorten", "leave", "join", "staff":
		s = s.with("ward", wards[0])
	}

	switch d.IntN(6) {
	case 0:
		return s.with("kill", 1+d.IntN(3)).with("at", "Append").with("written", d.maybe(2, "yes"))
	case 1:
		return s.with("kill", 1+d.IntN(160))
	}
	return s
}

// act makes a change to the configuration. With kill=N, the process dies at the Nth call of the store, and the change
// is made again after a restart. If the province has already recorded the change, it is not repeated, so the wards must
// catch up by themselves.
func (p *province) act(s step, change func() error) error {
	if p.down == keeper {
		p.endOutage(s)
	}
	if !s.has("kill") || p.down != "" {
		return change()
	}

	before := p.countDecisions()
	p.faulty.Inject(storetest.Fault{Call: s.number("kill"), Op: s.get("at"), After: s.has("written"), Persistent: true})
	p.failsOnPurpose = true
	err := change()
	p.failsOnPurpose = false
	time.Sleep(time.Minute) // whatever the process had begun dies with it
	p.restart(s)
	if err == nil || p.countDecisions() > before {
		return nil
	}
	return change()
}

// actOnWards is like act, but first ends any outage, because the change needs the wards to respond. The wards may still
// be behind the province.
func (p *province) actOnWards(s step, change func() error) error {
	p.endOutage(s)
	return p.act(s, change)
}

// countDecisions counts the records in the province's configuration log, except those of the kind "copy", which only
// note the province's own standard.
func (p *province) countDecisions() (count int) {
	for record, err := range p.disk.ConfigLog(p.ctx, keeper, 0) {
		p.check(err)
		if record.Kind != "copy" {
			count++
		}
	}
	return count
}

// load exports the file of a district, edits it and loads it.
func (p *province) load(by *engine.Client, district string, on calendar.Date, edit func(mapping)) error {
	exported, err := admin.For(by.InDistrict(district)).DistrictFile(p.ctx)
	if err != nil {
		return err
	}

	file := mapping{}
	p.check(yaml.Unmarshal([]byte(exported.File), &file))
	edit(file)
	text, err := yaml.Marshal(file)
	p.check(err)
	return p.loadFile(by.InDistrict(district), source.File{Name: district, Text: text}, admin.LoadOptions{On: on})
}

// edit is like load, but follows the advice to export the file again if the first export is refused as outdated.
func (p *province) edit(by *engine.Client, district string, edit func(mapping)) error {
	err := p.load(by, district, 0, edit)
	if !errors.Is(err, errs.ErrConflict) {
		return err
	}

	// The export lacked a change by the province. Let the background work copy that change.
	if err := p.engine.RunOnce(p.ctx); err != nil {
		return err
	}
	return p.load(by, district, 0, edit)
}

// editing returns a function in which the province's administrator edits a district's file.
func (p *province) editing(district string, edit func(mapping)) func() error {
	return func() error { return p.edit(p.administrator(), district, edit) }
}

// members returns the wards in the step's argument "wards" that are members of the province, sorted.
func (p *province) members(s step) []string {
	return filter(slices.Sorted(strings.SplitSeq(s.get("wards"), ",")), p.model.isMember)
}

// date returns the date that is some days from today.
func (p *province) date(days int) calendar.Date {
	date, _ := calendar.ParseDate(dateOf(p.now.AddDate(0, 0, days)))
	return date
}

// schedule returns the date for which a step is scheduled, and the time at which it takes effect. The date is 0 if the
// step takes effect now.
func (p *province) schedule(s step) (calendar.Date, time.Time) {
	if !s.has("on") {
		return 0, p.now
	}
	return p.date(s.number("on")), midnightOf(p.now).AddDate(0, 0, s.number("on"))
}

func (p *province) sendAdoption(s step, req admin.Adoption) error {
	req.Procedure = "letter"
	req.Version = s.number("version")
	return p.act(s, func() error { return p.adoptAs(p.administrator().InDistrict(keeper), req) })
}

// adopt adopts a version, either as a pilot in some wards or in all of them.
func (p *province) adopt(s step) {
	wards := filter(p.members(s), func(ward string) bool { return !p.isDown(ward) })
	if s.has("wards") && len(wards) == 0 {
		return
	}

	on, from := p.schedule(s)
	err := p.sendAdoption(s, admin.Adoption{Districts: wards, On: on})
	meant := filter(p.model.liveWards(), func(name string) bool {
		return p.model.isMember(name) && !p.isDown(name) && (len(wards) == 0 || slices.Contains(wards, name))
	})
	wouldRun := func(name string) bool { return p.model.running(p.model.wards[name], from) <= s.number("version") }
	if errors.Is(err, errs.ErrInvalid) && !slices.ContainsFunc(meant, wouldRun) {
		return // higher versions hide it everywhere
	}
	runsOther := func(name string) bool { return p.model.running(p.model.wards[name], p.now) != s.number("version") }
	if errors.Is(err, errs.ErrInvalid) && on != 0 && !slices.ContainsFunc(meant, runsOther) {
		return // a later date cannot postpone what is in force
	}
	next := adoptionModel{version: s.number("version"), from: from, wards: wards}
	if errors.Is(err, errs.ErrInvalid) && p.model.blocksSchedule(next, p.now) {
		return
	}
	p.check(err)
	p.model.adopt(next, p.now)
}

func (p *province) withdraw(s step) {
	on, until := p.schedule(s)
	err := p.sendAdoption(s, admin.Adoption{Withdraw: true, On: on})
	if errors.Is(err, errs.ErrInvalid) && p.model.revivesOutdated(s.number("version"), until, p.now) {
		return
	}
	if !errors.Is(err, errs.ErrNotFound) {
		p.check(err)
	}
	p.model.withdraw(s.number("version"), until, p.now)
}

// writeTo gives a district file the hours of the week.
func (week officeWeek) writeTo(file mapping) {
	days := map[int]string{4: "mon-thu", 5: "mon-fri"}[week.days]
	file["sessions"] = []any{mapping{"days": days, "hours": []any{fmt.Sprintf("08:00-%d:00", week.closingHour)}}}
}

func (p *province) changeHours(s step) {
	week := officeWeek{decided: dateOf(p.now), days: s.number("days"), closingHour: s.number("until")}
	p.check(p.act(s, p.editing(keeper, week.writeTo)))
	p.model.weeks = append(p.model.weeks, week)
}

// shortenHours makes one ward close at 15:00.
func (p *province) shortenHours(s step) {
	if name := s.get("ward"); p.model.isMember(name) {
		week := officeWeek{decided: dateOf(p.now), days: 5, closingHour: 15}
		p.check(p.actOnWards(s, p.editing(name, week.writeTo)))
		p.model.wards[name].weeks = append(p.model.wards[name].weeks, week)
	}
}

// closing returns a function that closes some districts for a day.
func (p *province) closing(day calendar.Date, districts ...string) func() error {
	closure := admin.Closure{Districts: districts, From: day, Reason: i18n.Verbatim("Bão")}
	return func() error {
		return p.rehearsed(0, func(isDryRun bool) (admin.Effect, error) {
			closure.DryRun = isDryRun
			return admin.For(p.administrator()).CloseDays(p.ctx, closure)
		})
	}
}

func (p *province) addHoliday(s step) {
	day := p.date(s.number("day"))
	p.check(p.act(s, p.closing(day, keeper)))
	p.model.daysOff = append(p.model.daysOff, day.String())
}

func (p *province) closeWards(s step) {
	wards := p.members(s)
	if len(wards) == 0 {
		return
	}

	day := p.date(s.number("day"))
	p.check(p.actOnWards(s, p.closing(day, wards...)))
	for _, name := range wards {
		p.model.wards[name].daysOff = append(p.model.wards[name].daysOff, day.String())
	}
}

func (p *province) centreID() string { return fmt.Sprint("centre-", p.centre) }

// reorganise replaces the standard unit with a successor.
func (p *province) reorganise(s step) {
	old := p.centreID()
	p.centre++
	p.check(p.act(s, p.editing(keeper, func(file mapping) {
		file["wards"] = mapping{
			"units": mapping{p.centreID(): mapping{"title": "Trung tâm | Centre", "level": "commune", "succeeds": []any{old}}},
			"roles": mapping{"desk": p.centreID(), "administrator": p.centreID()},
		}
	})))
}

// found creates a ward. With the argument "wards", the new ward is a merger of those wards.
func (p *province) found(s step) {
	name := s.get("ward")
	if p.model.wards[name] != nil {
		return
	}
	file := p.file("ward", "$WARD", name, "$CENTRE", p.centreID())
	continued := p.members(s)
	if len(continued) > 0 {
		file.Text = fmt.Appendf(file.Text, "continues: [%s]\n", strings.Join(continued, ", "))
	}

	p.check(p.actOnWards(s, func() error {
		return p.loadFile(p.administrator(), file, admin.LoadOptions{})
	}))
	p.model.wards[name] = &wardModel{lineage: map[string]time.Time{name: {}}}
	p.model.merge(name, continued, time.Time{})
}

// merge merges a ward into another that already exists.
func (p *province) merge(s step) {
	name, other := s.get("ward"), s.get("wards")
	if !p.model.isMember(name) || !p.model.isMember(other) {
		return
	}

	p.check(p.actOnWards(s, p.editing(name, func(file mapping) {
		if listed, _ := file["continues"].([]any); !slices.Contains(listed, any(other)) {
			file.add("continues", other)
		}
	})))
	p.model.merge(name, []string{other}, p.now)
}

func (p *province) leave(s step) {
	if name := s.get("ward"); p.model.isMember(name) {
		p.check(p.actOnWards(s, p.editing(name, deviations["province"])))
		p.model.wards[name].isIndependent = true
	}
}

// join brings back a ward that has left, unless that would move a due date or cause a vacancy.
func (p *province) join(s step) {
	name := s.get("ward")
	ward := p.model.wards[name]
	if !deref(ward).isIndependent {
		return
	}

	err := p.actOnWards(s, func() error {
		if err := p.load(p.engine.Operator(), name, 0, func(file mapping) { file["province"] = keeper }); err != nil {
			return err
		}
		return p.rehearsed(0, func(isDryRun bool) (admin.Effect, error) {
			joining := admin.Joining{Districts: []string{name}, DryRun: isDryRun}
			return admin.For(p.engine.Operator()).Join(p.ctx, joining)
		})
	})
	if errors.Is(err, errs.ErrInvalid) && strings.Contains(err.Error(), "cannot join") {
		return
	}
	p.check(err)
	ward.isIndependent = false
	ward.joined = p.now
}

// hire has a ward's administrator add an officer, which the province's standard allows.
func (p *province) hire(s step) {
	name := s.get("ward")
	if !p.model.isMember(name) {
		return
	}

	p.check(p.actOnWards(s, func() error {
		return p.edit(p.officer(name, "quan"), name, func(file mapping) {
			file.at("units", p.centreID(), "officers")[p.now.Format("clerk-1504")] = []any{"desk"}
		})
	}))
}

// deviations holds the edits with which a ward's administrator tries to depart from the province's standard.
var deviations = map[string]func(file mapping){
	"hours":    officeWeek{days: 4, closingHour: 11}.writeTo,
	"closure":  func(file mapping) { file.add("closures", mapping{"date": "2027-06-01", "title": "Hội | Fair"}) },
	"calendar": func(file mapping) { file["calendar"] = "plain" },
	"version":  func(file mapping) { file["procedures"] = mapping{"letter": mapping{"version": 3}} },
	"class":    func(file mapping) { file.add("classes", "island") },
	"province": func(file mapping) { delete(file, "province") },
}

// deviate has a ward's administrator try an edit and an adoption, even while the province is down. Both must fail.
func (p *province) deviate(s step) {
	name := s.get("ward")
	if !p.model.isMember(name) {
		return
	}

	by := p.officer(name, "quan")
	on, _ := p.schedule(s)
	if err := p.load(by, name, on, deviations[s.get("what")]); err == nil {
		p.fail("the file of the administrator of ward %s is accepted", name)
	}
	if err := p.adoptAs(by, admin.Adoption{Procedure: "letter", Version: 4, On: on}); err == nil {
		p.fail("the administrator of ward %s adopts a version", name)
	}
}

// isDown reports whether the outage concerns a ward or one of its predecessors.
func (p *province) isDown(ward string) bool {
	_, isDown := p.model.wards[ward].lineage[p.down]
	return isDown
}

func (p *province) beginOutage(s step) {
	p.down = s.get("district")
	p.faulty.Inject(storetest.Fault{District: p.down})
}

func (p *province) endOutage(step) {
	p.beginOutage("")
	p.pass(0)
}

func (p *province) wait(s step) { p.pass(time.Duration(s.number("days")) * 24 * time.Hour) }

// work does the background work, which may fail only during an outage.
func (p *province) work(step) {
	if err := p.engine.RunOnce(p.ctx); p.down == "" {
		p.check(err)
	}
}
