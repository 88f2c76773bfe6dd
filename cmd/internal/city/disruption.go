package city

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// disruption is an event that hits a ward while its people work. Nobody is to blame for the time it costs, but neglect
// beyond that must still be found. Each disruption has a ward of its own.
type disruption struct {
	name  string
	apply func(*workload)
}

var disruptions = []disruption{
	{"merger", (*workload).merge},
	{"vacancy", (*workload).vacate},
	{"flu", (*workload).fallIll},
	{union, (*workload).unite},
	{neighbour, func(*workload) {}},
}

// The ward of the union merges with the ward of the neighbour.
const (
	union     = "union"
	neighbour = "neighbour"
)

// DisruptedDistricts returns a ward for each disruption.
func DisruptedDistricts() (files []File) {
	for i, d := range disruptions {
		f := worldCopy("phuong-bien-dong", i+1, d.name, d.schedule)
		if d.name == neighbour {
			f.Text = postPattern.ReplaceAll(f.Text, []byte("${1}-2: [$2]"))
			f.Text = headPattern.ReplaceAll(f.Text, []byte("${0}-2"))
		}
		files = append(files, f)
	}
	return files
}

// schedule schedules the letters of the ward, and the disruption in the middle of them.
func (d disruption) schedule(w *workload) {
	letters := 4 // per day, at most
	if d.name == union || d.name == neighbour {
		letters = 2 // the office that the wards will share gets the letters of both
	}
	w.eachWorkingDay(w.Weeks-1, func(day int) {
		for range w.between(letters/2, letters) {
			w.scheduleLetter(day, w.chance(30), w.drawNeglect())
		}
	})
	// It happens on an evening, so that it takes effect the next day.
	w.disruptedAt = Start.AddDate(0, 0, 7*(w.Weeks/2-1)+w.between(0, 3)).Add(18 * time.Hour)
	if d.name == neighbour {
		w.disruptedAt = w.neighbours()[0].disruptedAt
	}
	w.schedule(w.disruptedAt, func() { d.apply(w) })
}

// drawNeglect draws the script of a letter: a stagnation scenario that is feasible anywhere, its control, or routine.
func (c *City) drawNeglect() func(*process) {
	candidates := slices.DeleteFunc(slices.Clone(stagnationScenarios), func(k scenario) bool { return k.feasible != nil })
	k := pick(c, candidates)
	switch chance := c.between(1, 100); {
	case chance <= c.Rate:
		return c.scriptFor(casting{&k, false})
	case chance <= c.Rate+max(c.Rate, c.ControlRate):
		return c.scriptFor(casting{&k, true})
	}
	return routine
}

// postPattern matches an officer and their role in the file of a disrupted ward.
var postPattern = regexp.MustCompile(`([a-z]+): \[(writer|signer)\]`)

// headPattern matches the head of a unit there.
var headPattern = regexp.MustCompile(`head: [a-z]+`)

// neighbours returns the two wards that unite.
func (c *City) neighbours() []*district {
	i := slices.IndexFunc(c.districts, func(d *district) bool { return d.role == neighbour })
	return c.districts[i-1 : i+1]
}

// merge merges two offices overnight.
func (w *workload) merge() {
	w.text = mergeOffices(w.text)
	w.err = w.reload(w.district)
}

// unite merges two wards, and two offices of each, overnight. The new ward has the officers of both and receives all
// new cases. Open cases go on in the old wards.
func (w *workload) unite() {
	both := w.neighbours()
	name := "phuong-hop-nhat"
	heading := "district: " + name + "\ncontinues: [" + both[0].name + ", " + both[1].name + "]"
	text := strings.Replace(mergeOffices(both[0].text), "district: "+both[0].name, heading, 1)
	for _, role := range []string{"writer", "signer"} {
		joined := "" // the neighbour's officers, inserted before the ward's first
		for _, p := range postPattern.FindAllString(both[1].text, -1) {
			if strings.Contains(p, role) {
				joined += p + ", "
			}
		}
		at := postPattern.FindAllStringIndex(text, -1)
		i := slices.IndexFunc(at, func(at []int) bool { return strings.Contains(text[at[0]:at[1]], role) })
		text = text[:at[i][0]] + joined + text[at[i][0]:]
	}
	ward := &district{city: w.City, name: name, quiet: true, disruptedAt: w.now, text: text, file: source.District(name, []byte(text)).File}
	w.districts = append(w.districts, ward)
	w.err = w.reload(ward)
	for _, d := range both {
		if d.successor = ward; w.err == nil {
			w.err = d.refresh(w.ctx)
		}
	}
}

// mergeOffices merges the two offices that write letters in a district file.
func mergeOffices(text string) string {
	var people, gone []string
	var rest []string
	for line := range strings.Lines(text) {
		before, officers, found := strings.Cut(line, "officers: {")
		id, _, _ := strings.Cut(strings.TrimSpace(before), ":")
		if !found || !strings.Contains(officers, "[writer]") {
			rest = append(rest, line)
			continue
		}
		gone = append(gone, id)
		people = append(people, strings.TrimSuffix(officers, "}}\n"))
	}
	all := strings.Join(gone, ", ")
	bound := "writer: [" + strings.Join(gone, ", ") + "]"
	unit := fmt.Sprintf("  hop-nhat: {title: Văn phòng hợp nhất | Merged office, parent: ubnd, level: commune, head: chi, "+
		"succeeds: [%s], officers: {%s}}\nroles:\n", all, strings.Join(people, ", "))
	return strings.NewReplacer("roles:\n", unit, bound, "writer: [hop-nhat]").Replace(strings.Join(rest, ""))
}

// vacate removes all officers who may sign. New ones are appointed two weeks later.
func (w *workload) vacate() {
	before := w.text
	w.text = strings.NewReplacer("head: an, officers: {an: [signer], binh: [signer]}", "officers: {}", ", head: an}", "}").Replace(w.text)
	w.err = w.reload(w.district)
	from, until := w.now, w.now.AddDate(0, 0, 14)
	w.markVacant("lanh-dao", from, until)
	w.schedule(until, func() {
		w.text = strings.NewReplacer("an: [signer]", "lan: [signer]", "binh: [signer]", "minh: [signer]",
			"head: an", "head: lan").Replace(before)
		w.err = w.reload(w.district)
	})
}

// fallIll puts one whole office, and all but the head of the other, on leave for a week. Some substitutes are ill too.
func (w *workload) fallIll() {
	d, from := w.district, w.cal.DateOf(w.now)+1
	for i, who := range []string{"chi", "dung", "en", "hai", "khoi"} {
		l := organisation.Leave{Officer: who, From: from, To: from + 6, Substitute: []string{"", "en", "", "giang", ""}[i]}
		item := fmt.Sprintf("{officer: %s, from: %q, to: %q}", l.Officer, l.From, l.To)
		if l.Substitute != "" {
			item = strings.TrimSuffix(item, "}") + ", substitute: " + l.Substitute + "}"
		}
		d.file.Leave = append(d.file.Leave, l)
		d.text = addListItem(d.text, "leave", item)
	}
	w.err = w.reload(w.district)
	midnight := Start.Add(time.Duration(from-w.cal.DateOf(Start)) * 24 * time.Hour)
	w.markVacant("van-phong", midnight, midnight.AddDate(0, 0, 7))
}
