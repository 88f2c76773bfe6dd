package city

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// disruption is something that befalls a ward while its people work. It is nobody's deed,
// and nobody answers for what it cost. What they leave undone besides is found as ever.
// Each has a ward of its own.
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

// A union is that of a ward with its neighbour, which has people of its own.
const (
	union     = "union"
	neighbour = "neighbour"
)

// DisruptedDistricts are the files of the wards in which they are played.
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

// drawNeglect draws what somebody does with a letter: leaves it alone for too long, seems
// to, or neither.
func (c *City) drawNeglect() func(*process) {
	anywhere := slices.DeleteFunc(slices.Clone(stagnationScenarios), func(k scenario) bool { return k.feasible != nil })
	k := pick(c, anywhere)
	switch chance := c.between(1, 100); {
	case chance <= c.Rate:
		return c.scriptFor(casting{&k, false})
	case chance <= c.Rate+max(c.Rate, c.ControlRate):
		return c.scriptFor(casting{&k, true})
	}
	return routine
}

// postPattern is the role of an officer in the file of such a ward.
var postPattern = regexp.MustCompile(`([a-z]+): \[(writer|signer)\]`)

// headPattern is the head of a unit there.
var headPattern = regexp.MustCompile(`head: [a-z]+`)

// neighbours are the two wards that become one.
func (c *City) neighbours() []*district {
	i := slices.IndexFunc(c.districts, func(d *district) bool { return d.role == neighbour })
	return c.districts[i-1 : i+1]
}

// merge makes two offices one overnight.
func (w *workload) merge() {
	w.text = mergeOffices(w.text)
	w.err = w.reload(w.district)
}

// unite makes two wards one overnight, and two offices of each. The new ward has the people
// of both; what is filed from then on is filed there, and what lies in the old ones goes on.
func (w *workload) unite() {
	both := w.neighbours()
	name := "phuong-hop-nhat"
	text := strings.Replace(mergeOffices(both[0].text), "district: "+both[0].name, "district: "+name+"\ncontinues: ["+both[0].name+", "+both[1].name+"]", 1)
	for _, role := range []string{"writer", "signer"} {
		joined := "" // the people of the neighbour, before the first of the ward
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

// mergeOffices is the file of a ward in which the two offices that write letters are one.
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
		gone, people = append(gone, id), append(people, strings.TrimSuffix(officers, "}}\n"))
	}
	all, bound := strings.Join(gone, ", "), "writer: ["+strings.Join(gone, ", ")+"]"
	unit := fmt.Sprintf("  hop-nhat: {title: Văn phòng hợp nhất | Merged office, parent: ubnd, level: commune, head: chi, succeeds: [%s], officers: {%s}}\nroles:\n", all, strings.Join(people, ", "))
	return strings.NewReplacer("roles:\n", unit, bound, "writer: [hop-nhat]").Replace(strings.Join(rest, ""))
}

// vacate has all who may sign leave the service. Others are appointed two weeks later.
func (w *workload) vacate() {
	before := w.text
	w.text = strings.NewReplacer("head: an, officers: {an: [signer], binh: [signer]}", "officers: {}", ", head: an}", "}").Replace(w.text)
	w.err = w.reload(w.district)
	from, until := w.now, w.now.AddDate(0, 0, 14)
	w.markVacant("lanh-dao", from, until)
	w.schedule(until, func() {
		w.text = strings.NewReplacer("an: [signer]", "lan: [signer]", "binh: [signer]", "minh: [signer]", "head: an", "head: lan").Replace(before)
		w.err = w.reload(w.district)
	})
}

// fallIll has one office ill for a week, all of it, and of the other all but its head;
// some have named who stands in for them, who may be ill, too.
func (w *workload) fallIll() {
	d, from := w.district, w.cal.DateOf(w.now)+1
	for i, who := range []string{"chi", "dung", "en", "hai", "khoi"} {
		l := organisation.Leave{Officer: who, From: from, To: from + 6, Substitute: []string{"", "en", "", "giang", ""}[i]}
		item := fmt.Sprintf("{officer: %s, from: %q, to: %q}", l.Officer, l.From, l.To)
		if l.Substitute != "" {
			item = strings.TrimSuffix(item, "}") + ", substitute: " + l.Substitute + "}"
		}
		d.file.Leave, d.text = append(d.file.Leave, l), addListItem(d.text, "leave", item)
	}
	w.err = w.reload(w.district)
	midnight := Start.Add(time.Duration(from-w.cal.DateOf(Start)) * 24 * time.Hour)
	w.markVacant("van-phong", midnight, midnight.AddDate(0, 0, 7))
}

// markVacant notes that nobody is in a unit for a time.
func (d *district) markVacant(unit string, from, to time.Time) {
	if d.vacancies == nil {
		d.vacancies = map[string][]calendar.Pause{}
	}
	d.vacancies[unit] = append(d.vacancies[unit], calendar.Pause{From: from, To: to})
}

// isVacant reports whether nobody was in a unit at an instant.
func (d *district) isVacant(unit string, at time.Time) bool {
	return slices.ContainsFunc(d.vacancies[unit], func(p calendar.Pause) bool { return !at.Before(p.From) && !at.After(p.To) })
}

// worldCopy returns a numbered copy of a district of world/, with a workload of its own.
func worldCopy(original string, n int, role string, schedule func(*workload)) File {
	text, name := numberedCopy(worldFile(original).Text, original, strconv.Itoa(n))
	return File{Name: name + ".yaml", Text: text, Quiet: true, role: role, setUp: func(d *district) {
		schedule(&workload{site{d, d.city.models[d.file.Procedures[0].Name]}, d.city, Start})
	}}
}
