package sim

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"path"
	"regexp"
	"slices"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// mapping is a YAML mapping in a district file.
type mapping map[string]any

// at returns the mapping under a path of keys, or an empty one that is no part of the file.
func (m mapping) at(keys ...string) mapping {
	for _, key := range keys {
		next, ok := m[key].(map[string]any)
		if !ok {
			return mapping{}
		}
		m = next
	}
	return m
}

// add appends to the list under a key.
func (m mapping) add(key string, item any) {
	list, _ := m[key].([]any)
	m[key] = append(list, item)
}

// roleOf is the role that the officers of a unit of ward A have. Every other unit examines.
var roleOf = map[string]string{
	"desk":       "desk",
	"guard":      "desk",
	"board":      "signer",
	"reception":  "reception",
	"inspection": "inspector",
	"office":     "administrator",
}

// edits are the changes that an administrator makes to the file of ward A. Their steps name a unit, an officer and a day.
var edits = map[string]func(w *world, wr *write, file mapping){
	"hire": func(w *world, wr *write, file mapping) {
		unit := file.at("units", wr.step.get("unit"))
		if unit["officers"] == nil {
			unit["officers"] = map[string]any{}
		}
		unit.at("officers")[wr.step.get("officer")] = map[string]any{
			"name":  w.mark(wr, "name"),
			"roles": []any{cmp.Or(roleOf[wr.step.get("unit")], "examiner")},
		}
	},
	"dismiss": func(_ *world, wr *write, file mapping) {
		unit := file.at("units", wr.step.get("unit"))
		if delete(unit.at("officers"), wr.step.get("officer")); unit["head"] == wr.step.get("officer") {
			delete(unit, "head")
		}
	},
	"promote": func(_ *world, wr *write, file mapping) {
		file.at("units", wr.step.get("unit"))["head"] = wr.step.get("officer")
	},
	"name": func(w *world, wr *write, file mapping) {
		name, id := w.mark(wr, "name"), wr.step.get("officer")
		for unit := range file.at("units") {
			officer := file.at("units", unit, "officers", id)
			officer["name"], officer["email"] = name, fmt.Sprintf("%s.%d@xa-a.example", id, w.index+1)
		}
	},
	"retitle": func(w *world, wr *write, file mapping) {
		file.at("units", wr.step.get("unit"))["title"] = fmt.Sprintf("Phòng %[1]d | Office %[1]d", w.index+1)
	},
	"leave": func(w *world, wr *write, file mapping) {
		day := wr.step.number("day")
		file.add("leave", map[string]any{"officer": wr.step.get("officer"), "from": w.day(day), "to": w.day(day + 2), "substitute": "giang"})
	},
	"close": func(w *world, wr *write, file mapping) {
		file.add("closures", map[string]any{"date": w.day(wr.step.number("day")), "title": "Bão | Storm"})
	},
	// The office closes at another hour. With a day, the file says from when.
	"hours": func(w *world, wr *write, file mapping) {
		hours := []any{"08:00-12:00", "13:00-" + wr.step.get("until")}
		file["sessions"] = []any{map[string]any{"days": "mon-fri", "hours": hours}}
		if wr.step.has("day") {
			file["sessions_from"] = w.day(wr.step.number("day"))
		}
	},
	// An office is bound to another unit or, without one, becomes unbound.
	"bind": func(_ *world, wr *write, file mapping) {
		delete(file.at("roles"), wr.step.get("office"))
		if wr.step.has("to") {
			file.at("roles").add(wr.step.get("office"), wr.step.get("to"))
		}
	},
	"version": func(_ *world, wr *write, file mapping) {
		file.at("procedures", "permit")["version"] = 1 + (wr.step.number("day")+3)%3
	},
	// A new unit takes the place of another.
	"reorganise": func(w *world, wr *write, file mapping) {
		old, next := wr.step.get("unit"), fmt.Sprint("unit-", w.index+1)
		unit := file.at("units", old)
		unit["succeeds"], file.at("units")[next] = []any{old}, map[string]any(unit)
		delete(file.at("units"), old)
		for _, bound := range file.at("roles") {
			if i := slices.Index(bound.([]any), any(old)); i >= 0 {
				bound.([]any)[i] = next
			}
		}
	},
	// Ward A takes over ward B, with its unit.
	"merge": func(_ *world, _ *write, file mapping) {
		if file["continues"] == nil {
			file.add("continues", wardB)
			file.at("units")["all"] = map[string]any{
				"title": "Ủy ban | Committee", "parent": "board", "head": "phuc",
				"officers": map[string]any{"phuc": map[string]any{"roles": []any{"desk", "examiner", "signer"}}},
			}
			for _, role := range []string{"desk", "examiner", "signer"} {
				file.at("roles").add(role, "all")
			}
		}
	},
}

// day returns the date that is some days from today.
func (w *world) day(days int) string { return w.now.AddDate(0, 0, days).Format(time.DateOnly) }

// busyUnits returns the units of ward A that hold a case, or whose officers have sent a write.
func (w *world) busyUnits() []view.Unit {
	return filter(w.districts[wardA].Units, func(u view.Unit) bool {
		return len(w.labelsOf(func(c *view.CaseDetail) bool { return deref(c.Assignee).Unit == u.ID })) > 0 ||
			slices.ContainsFunc(w.sent, func(wr *write) bool { return wr.base == nil && u.Officers[wr.by] != nil })
	})
}

func drawEdit(w *world, d dice, s step) (step, bool) {
	what, unit := pick(d, w.swarm.edits...), pick(d, w.districts[wardA].Units...)
	if busy := w.busyUnits(); len(busy) > 0 && !d.oneIn(4) {
		unit = pick(d, busy...)
	}
	officer := pick(d, sortedKeys(unit.Officers)...)
	by := pick(d, append(staffOf(w.districts[wardA], "administrator"), cityAdministrator)...)
	if what == "merge" {
		by = cityAdministrator
	}
	switch s = s.with("what", what).with("by", by); what {
	case "hire":
		s = s.with("unit", unit.ID).with("officer", pick(d, "xuan", "xuan", "ich", "my"))
	case "name":
		s = s.with("officer", officer)
	case "dismiss", "promote":
		s = s.with("unit", unit.ID).with("officer", officer)
	case "retitle", "reorganise":
		s = s.with("unit", unit.ID)
	case "leave":
		s = s.with("officer", officer).with("day", d.IntN(3))
	case "close", "version":
		s = s.with("day", d.IntN(7)-3)
	case "hours":
		s = s.with("until", pick(d, "15:00", "17:00", "18:00")).with("day", d.maybe(2, fmt.Sprint(d.IntN(7)-3)))
	case "bind":
		s = s.with("office", pick(d, "brigade", "registry")).with("to", pick(d, "", "works", "city:registry", "city:police", "far:brigade"))
	}
	return w.maybeHeld(d, 4, s.with("on", d.maybe(5, pick(d, "1", "2")))), true
}

// edit exports the file of ward A, changes it, and loads it at once or for a later day.
func (w *world) edit(s step) {
	got := w.call(s.get("by"), http.MethodGet, "/districts/"+wardA+"/file", nil)
	if !got.ok() {
		return
	}
	exported := decode[admin.DistrictFile](w, got).File
	wr, file := &write{step: s, base: w.factsOf(exported)}, mapping{}
	w.check(yaml.Unmarshal([]byte(exported), &file))
	edits[s.get("what")](w, wr, file)
	text, err := yaml.Marshal(file)
	w.check(err)
	comments := regexp.MustCompile(`^(#.*\n)*`).FindString(exported)
	wr.request = request{by: s.get("by"), method: http.MethodPut, path: "/api/v1/districts/" + wardA, body: append([]byte(comments), text...)}
	if wr.edited = w.factsOf(string(text)); s.has("on") {
		wr.path += "?on=" + w.day(s.number("on"))
	}
	w.submit(wr)
}

// facts is a district file flattened into statements, such as "units/land/head" with the value "cuong". Each element of
// a list is a separate statement.
type facts map[string]string

func (w *world) factsOf(text string) facts {
	var file map[string]any
	w.check(yaml.Unmarshal([]byte(text), &file))
	all := facts{}
	all.add("", file)
	return all
}

func (f facts) add(key string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for name, inner := range value {
			f.add(path.Join(key, name), inner)
		}
	case []any:
		for _, element := range value {
			f[fmt.Sprint(key, "/", element)] = "listed"
		}
	default:
		f[key] = fmt.Sprint(value)
	}
}

// differences returns the keys of the statements in which two files differ, sorted.
func (f facts) differences(other facts) []string {
	keys := slices.Concat(sortedKeys(f), sortedKeys(other))
	slices.Sort(keys)
	return filter(slices.Compact(keys), func(key string) bool { return f[key] != other[key] })
}

func drawCancellation(w *world, _ dice, s step) (step, bool) {
	return s, len(w.districts[wardA].Planned) > 0
}

// cancelPlan cancels the first scheduled change of ward A's file.
func (w *world) cancelPlan(s step) {
	history := decode[adminview.ConfigLogHistory](w, w.call(cityAdministrator, http.MethodGet, "/districts/"+wardA+"/history", nil))
	if i := slices.IndexFunc(history.Plans, func(p adminview.Plan) bool { return p.ID != "" }); i >= 0 {
		w.change(s, http.MethodDelete, "/districts/"+wardA+"/plans/"+history.Plans[i].ID, nil)
	}
}

func drawForgetting(w *world, d dice, s step) (step, bool) {
	named := pick(d, filter(w.steps, func(s step) bool { return s.get("what") == "hire" || s.get("what") == "name" })...)
	return s.with("officer", named.get("officer")), named.has("officer")
}

// forget erases the name of an officer of ward A.
func (w *world) forget(s step) {
	w.change(s, http.MethodDelete, "/districts/"+wardA+"/names/"+s.get("officer"), nil)
}

func drawPublication(w *world, d dice, s step) (step, bool) {
	return s.with("procedure", pick(d, w.swarm.procedures...)), true
}

// publish checks version 4 of a procedure, and publishes it.
func (w *world) publish(s step) {
	text := w.procedureFile(s.get("procedure"), 4).Text
	w.call(cityAdministrator, http.MethodPost, "/procedures/lint", text)
	w.change(s, http.MethodPost, "/procedures", text)
}

func drawAdoption(w *world, d dice, s step) (step, bool) {
	s = s.with("procedure", pick(d, w.swarm.procedures...)).with("version", pick(d, 1, 2, 2, 3, 3, 4))
	if s.get("procedure") == "consent" && d.oneIn(3) { // its children then wait for their procedure
		return pick[step](d, "adopt procedure=opinion withdraw=yes", "adopt procedure=opinion version=2"), true
	}
	if p := s.get("procedure"); (p == "permit" || p == "survey") && d.oneIn(3) {
		s = s.with("decision", "yes")
	}
	if d.oneIn(4) {
		return s.with("withdraw", "yes"), true
	}
	return s.with("on", d.maybe(3, "1")), true
}

// adopt puts a version in force in the wards, or withdraws it. The procedure "opinion" is adopted only in the city.
// With the argument "decision", the step applies to that version of both the permit and the survey.
func (w *world) adopt(s step) {
	body := map[string]any{"procedure": s.get("procedure"), "withdraw": s.has("withdraw")}
	if s.get("procedure") == "opinion" {
		body["districts"] = []string{city}
	}
	if s.has("decision") {
		delete(body, "procedure")
		body["decision"] = s.get("version") + "/QĐ"
	} else if s.has("version") {
		body["version"] = s.number("version")
	} else {
		body["withdraw"], body["repeal"] = false, s.has("withdraw")
	}
	if s.has("on") {
		body["on"] = w.day(s.number("on"))
	}
	w.change(s, http.MethodPost, "/adoptions", body)
}

// versionIn returns the version of a procedure that is in force in a district, or 0.
func versionIn(d *view.District, name string) int {
	for _, p := range deref(d).Procedures {
		if p.Procedure == name {
			return p.Version
		}
	}
	return 0
}

func drawMigration(w *world, d dice, s step) (step, bool) {
	c := deref(w.cases[pick(d, sortedKeys(w.cases)...)])
	to := versionIn(w.answersFor(c.District), c.Procedure)
	return s.with("procedure", c.Procedure).with("from", c.Version).with("to", to), to != 0 && to != c.Version
}

// migrate migrates the open cases of a version to the version in force.
func (w *world) migrate(s step) {
	m := versionMoveBody{Procedure: s.get("procedure"), From: s.number("from"), To: s.number("to"), Reason: "The limit was wrong", Apply: true}
	if m.Procedure == "permit" {
		m.States = map[string]string{signingState(m.From): signingState(m.To), "lacking": ""}
	}
	w.change(s, http.MethodPost, "/cases/migrate", m)
}

// trial tries a draft in a copy of ward A: a case is opened, refused and left there for a day. Nobody outside may notice.
func (w *world) trial(step) {
	trial, err := admin.For(w.engine.Operator().InDistrict(wardA)).Trial(w.ctx, memory.New(memory.Config{Virtual: true}), w.procedureFile("permit", 4))
	if errors.Is(err, errs.ErrInvalid) { // the ward has nobody for a role
		return
	}
	w.check(err)
	client := trial.Operator().InDistrict(wardA)
	opened, err := client.OpenCase(w.ctx, engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: engine.ActorApplicant,
		Input: map[string]any{
			"unit":          "land",
			"form":          engine.OnPaper,
			"owner":         "Nobody",
			"floors":        "1",
			procedure.Phone: "trial@mail.example",
		},
	}})
	if err == nil {
		_, _ = client.Do(w.ctx, opened.Case, engine.Command{Event: "waive", Actor: "dung"}) // she may have left
	}
	w.check(trial.Advance(w.ctx, w.now.Add(26*time.Hour)))
}
