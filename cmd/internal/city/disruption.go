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
			isHard := w.chance(30)
			w.scheduleLetter(day, isHard, w.drawNeglect(isHard))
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
// A hard letter plays no control. Most controls would leave it alone for weeks, and an office that does so with several
// while it answers the easy ones really has the habit easy-first.
func (c *City) drawNeglect(isHard bool) func(*process) {
	candidates := slices.DeleteFunc(slices.Clone(stagnationScenarios), func(k scenario) bool { return k.feasible != nil })
	k := pick(c, candidates)
	switch chance := c.between(1, 100); {
	case chance <= c.Rate:
		return c.scriptFor(casting{&k, false})
	case !isHard && chance <= c.Rate+max(c.Rate, c.ControlRate):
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

// unite merges two wards overnight. The new ward is a copy of the first with its two offices merged, and also has the
// writers and signers of the second. It receives all new cases. Open cases go on in the old wards.
func (w *workload) unite() {
	const name = "phuong-hop-nhat"
	oldWards := w.neighbours()
	first, second := oldWards[0], oldWards[1]

	heading := "district: " + name + "\ncontinues: [" + first.name + ", " + second.name + "]"
	text := strings.Replace(mergeOffices(first.text), "district: "+first.name, heading, 1)
	for _, role := range []string{"writer", "signer"} {
		text = copyOfficers(text, second.text, role)
	}

	// With disruptedAt, waitUntil labels its cases as those of a disrupted ward, like those of the old wards.
	newWard := &district{
		city:        w.City,
		name:        name,
		quiet:       true,
		disruptedAt: w.now,
		text:        text,
		file:        source.District(name, []byte(text)).File,
	}
	w.districts = append(w.districts, newWard)
	w.err = w.reload(newWard)

	// The load has also given the old wards the new ward's units and officers, who now work on their open cases.
	for _, old := range oldWards {
		old.successor = newWard
		if w.err == nil { // an earlier failure must not be overwritten
			w.err = old.refresh(w.ctx)
		}
	}
}

// copyOfficers returns a district file with the officers who have a role in another file. They are inserted before the
// file's own first officer of that role.
func copyOfficers(text, otherText, role string) string {
	copied := ""
	for _, post := range postPattern.FindAllString(otherText, -1) {
		if strings.Contains(post, role) {
			copied += post + ", "
		}
	}

	posts := postPattern.FindAllStringIndex(text, -1)
	first := slices.IndexFunc(posts, func(bounds []int) bool { return strings.Contains(text[bounds[0]:bounds[1]], role) })
	offset := posts[first][0]
	return text[:offset] + copied + text[offset:]
}

// mergeOffices merges the two offices that write letters in a district file.
func mergeOffices(text string) string {
	var oldUnits, writers, keptLines []string
	for line := range strings.Lines(text) {
		before, officers, isUnit := strings.Cut(line, "officers: {")
		// The offices are recognised by their writers. Each unit takes one line of the file.
		if !isUnit || !strings.Contains(officers, "[writer]") {
			keptLines = append(keptLines, line)
			continue
		}
		id, _, _ := strings.Cut(strings.TrimSpace(before), ":")
		oldUnits = append(oldUnits, id)
		writers = append(writers, strings.TrimSuffix(officers, "}}\n"))
	}

	// The new unit becomes the last one before the roles, and takes over the role of writer.
	oldIDs := strings.Join(oldUnits, ", ")
	newUnit := fmt.Sprintf("  hop-nhat: {title: Văn phòng hợp nhất | Merged office, parent: ubnd, level: commune, head: chi, "+
		"succeeds: [%s], officers: {%s}}\nroles:\n", oldIDs, strings.Join(writers, ", "))
	edits := strings.NewReplacer(
		"roles:\n", newUnit,
		"writer: ["+oldIDs+"]", "writer: [hop-nhat]",
	)
	return edits.Replace(strings.Join(keptLines, ""))
}

// vacate removes all officers who may sign. New ones are appointed two weeks later. They get new ids, because the
// engine refuses the id of an officer who has left unless the file shows that the same person returns.
func (w *workload) vacate() {
	staffed := w.text
	// The signer "an" heads both the leaders' unit and the committee above it. The second pair removes the latter post,
	// because the head of a unit must be an officer somewhere in the file.
	removeSigners := strings.NewReplacer(
		"head: an, officers: {an: [signer], binh: [signer]}", "officers: {}",
		", head: an}", "}",
	)
	w.text = removeSigners.Replace(staffed)
	w.err = w.reload(w.district)

	until := w.now.AddDate(0, 0, 14)
	w.markVacant("lanh-dao", w.now, until) // so that the labels do not count this time as the unit's neglect
	w.schedule(until, func() {
		appointOthers := strings.NewReplacer(
			"an: [signer]", "lan: [signer]",
			"binh: [signer]", "minh: [signer]",
			"head: an", "head: lan",
		)
		w.text = appointOthers.Replace(staffed)
		w.err = w.reload(w.district)
	})
}

// fallIll puts one whole office, and all but the head of the other, on leave for a week. One substitute is ill too.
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
