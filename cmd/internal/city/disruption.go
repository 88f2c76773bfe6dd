package city

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
)

// disruption is an event, such as a merger or an outbreak of flu, that upsets the work of a simulated ward. It tests
// that the engine blames nobody for the time lost, but still detects real neglect. Each disruption is played in a
// separate ward.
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

// A simulated merger involves two wards. Each ward has its own [disruption], and these constants name the two.
const (
	union     = "union"
	neighbour = "neighbour"
)

// DisruptedDistricts returns the files of wards whose work is disrupted in the middle of the simulation. Each ward
// suffers one event: two offices merge, the signatories' posts become vacant, officers fall ill, or two wards unite.
// These wards are used to test that the engine blames nobody for such events, but still detects neglect.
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

// schedule plans the simulation of a ward that undergoes disruption d, such as a merger, about halfway through. On each
// working day the ward gets a few cases, all of them requests for a letter.
func (d disruption) schedule(w *workload) {
	letters := 4 // per day, at most
	if d.name == union || d.name == neighbour {
		letters = 2 // after the merger, one office gets the letters of both wards
	}
	w.eachWorkingDay(w.Weeks-1, func(day int) {
		for range w.between(letters/2, letters) {
			isHard := w.chance(30)
			w.scheduleLetter(day, isHard, w.drawNeglect(isHard))
		}
	})
	// Apply the disruption at 18:00, so that it takes effect on the next day.
	w.disruptedAt = Start.AddDate(0, 0, 7*(w.Weeks/2-1)+w.between(0, 3)).Add(18 * time.Hour)
	if d.name == neighbour {
		w.disruptedAt = w.neighbours()[0].disruptedAt
	}
	w.schedule(w.disruptedAt, func() { d.apply(w) })
}

// drawNeglect picks a random script for a case in a ward that tests a disruption, such as a merger. The script either
// neglects the case, delays it lawfully, or handles it normally.
//
// Set isHard for a case with a long time limit. Such a case never gets a lawful delay, because it could then wait for
// weeks while easier cases overtake it, which the engine reports as misconduct.
func (c *City) drawNeglect(isHard bool) func(*process) {
	candidates := slices.DeleteFunc(slices.Clone(stagnationScenarios), func(k scenario) bool { return k.feasible != nil })
	k := c.pick(candidates)
	switch chance := c.between(1, 100); {
	case chance <= c.Rate:
		return c.scriptFor(casting{&k, false})
	case !isHard && chance <= c.Rate+max(c.Rate, c.ControlRate):
		return c.scriptFor(casting{&k, true})
	}
	return routine
}

// postPattern matches an officer and their role, such as "an: [signer]", in the YAML file of a disrupted ward.
var postPattern = regexp.MustCompile(`([a-z]+): \[(writer|signer)\]`)

// headPattern matches the head of a unit, such as "head: an", in a simulated district's YAML file.
var headPattern = regexp.MustCompile(`head: [a-z]+`)

// neighbours returns the two wards that are merged in the "union" disruption.
func (c *City) neighbours() []*district {
	i := slices.IndexFunc(c.districts, func(d *district) bool { return d.role == neighbour })
	return c.districts[i-1 : i+1]
}

// merge simulates a reorganisation in which the ward's two letter-writing offices become one.
func (w *workload) merge() {
	w.text = mergeOffices(w.text)
	w.err = w.reload(w.district)
}

// unite simulates the merger of two wards into a new ward. The new ward is a copy of the first ward, with its two
// offices combined and the second ward's officers added. New cases go to the new ward, and open cases continue in the
// old wards.
func (w *workload) unite() {
	const name = "phuong-hop-nhat"
	oldWards := w.neighbours()
	first, second := oldWards[0], oldWards[1]

	heading := "district: " + name + "\ncontinues: [" + first.name + ", " + second.name + "]"
	text := strings.Replace(mergeOffices(first.text), "district: "+first.name, heading, 1)
	for _, role := range []string{"writer", "signer"} {
		text = copyOfficers(text, second.text, role)
	}

	// Mark the new ward as disrupted, like the old wards. In such a ward, long waits can make an office seem to do easy
	// cases first, and the simulation tolerates that finding; see waitUntil.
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

	// Refresh the old wards, because their open cases are now handled by the new ward's units and officers.
	for _, old := range oldWards {
		old.successor = newWard
		if w.err == nil { // do not overwrite an earlier error
			w.err = old.refresh(w.ctx)
		}
	}
}

// copyOfficers copies the officers with the given role from one district's YAML file (otherText) into another (text),
// and returns the edited text. They are inserted before the first officer who already has that role.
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

// mergeOffices simulates a merger of offices by editing a district's YAML file, and returns the edited file. One new
// unit replaces all the units that have officers in the role "writer". It takes over their officers and that role.
func mergeOffices(text string) string {
	var oldUnits, writers, keptLines []string
	for line := range strings.Lines(text) {
		before, officers, isUnit := strings.Cut(line, "officers: {")
		// This relies on each unit taking exactly one line of the file.
		if !isUnit || !strings.Contains(officers, "[writer]") {
			keptLines = append(keptLines, line)
			continue
		}
		id, _, _ := strings.Cut(strings.TrimSpace(before), ":")
		oldUnits = append(oldUnits, id)
		writers = append(writers, strings.TrimSuffix(officers, "}}\n"))
	}

	// Insert the new unit just before "roles:", and bind the role "writer" to it.
	oldIDs := strings.Join(oldUnits, ", ")
	newUnit := fmt.Sprintf("  hop-nhat: {title: Văn phòng hợp nhất | Merged office, parent: ubnd, level: commune, head: chi, "+
		"succeeds: [%s], officers: {%s}}\nroles:\n", oldIDs, strings.Join(writers, ", "))
	edits := strings.NewReplacer(
		"roles:\n", newUnit,
		"writer: ["+oldIDs+"]", "writer: [hop-nhat]",
	)
	return edits.Replace(strings.Join(keptLines, ""))
}

// vacate simulates a vacancy by editing the ward's configuration file. It removes all the officers who may sign
// letters, and appoints new signers two weeks later.
//
// The new signers get new IDs, because the engine refuses the ID of a former officer unless the file shows that the
// same person has returned.
func (w *workload) vacate() {
	staffed := w.text
	// The officer with the ID "an" is a signer and also heads two units. Clear both "head" entries, because a head must
	// be an officer somewhere in the file.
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

// fallIll simulates an outbreak of flu. From tomorrow, five of the six officers who draft the ward's letters are on
// leave for a week. One office is left empty, and the other has only its head. One of the ill officers has a substitute
// who is ill too.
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
