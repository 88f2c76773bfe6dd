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

// upheaval is something that befalls a ward while its people work. It is nobody's deed,
// and nobody answers for what it cost. What they leave undone besides is found as ever.
// Each has a ward of its own.
type upheaval struct {
	name   string
	befall func(*office)
}

var upheavals = []upheaval{
	{"merger", (*office).merge},
	{"vacancy", (*office).vacate},
	{"flu", (*office).fallIll},
	{union, (*office).unite},
	{neighbour, func(*office) {}},
}

// A union is that of a ward with its neighbour, which has people of its own.
const (
	union     = "union"
	neighbour = "neighbour"
)

// DisruptedDistricts are the files of the wards in which they are played.
func DisruptedDistricts() (files []File) {
	for i := range upheavals {
		f := copyOf("phuong-bien-dong", i+1, upheavals[i].name)
		if f.Habit == neighbour {
			f.Text = post.ReplaceAll(f.Text, []byte("${1}-2: [$2]"))
			f.Text = headed.ReplaceAll(f.Text, []byte("${0}-2"))
		}
		files = append(files, f)
	}
	return files
}

// upheaval plans the letters of a ward, and what befalls it in the middle of them; false
// for a ward that nothing befalls.
func (c *City) upheaval(d *district) bool {
	i := slices.IndexFunc(upheavals, func(u upheaval) bool { return u.name == d.habit })
	if i < 0 {
		return false
	}
	o := &office{place{d, c.books[d.file.Procedures[0].Name]}, c, c.From}
	letters := 4 // a day, at most
	if d.habit == union || d.habit == neighbour {
		letters = 2 // the office that they will have in common gets those of both
	}
	o.each(c.Weeks-1, func(day int) {
		for range c.between(letters/2, letters) {
			o.letter(day, c.chance(30), c.neglect())
		}
	})
	// On an evening of the middle weeks, so that it begins the next day.
	d.turn = c.From.AddDate(0, 0, 7*(c.Weeks/2-1)+c.between(0, 3)).Add(18 * time.Hour)
	if d.habit == neighbour {
		d.turn = c.neighbours()[0].turn
	}
	c.plan(d.turn, func() { upheavals[i].befall(o) })
	return true
}

// neglect draws what somebody does with a letter: leaves it alone for too long, seems
// to, or neither.
func (c *City) neglect() func(*life) {
	anywhere := slices.DeleteFunc(slices.Clone(stagnation), func(k conduct) bool { return k.where != nil })
	k := one(c, anywhere)
	switch chance := c.between(1, 100); {
	case chance <= c.Rate:
		return c.play(card{&k, false})
	case chance <= c.Rate+max(c.Rate, c.ControlRate):
		return c.play(card{&k, true})
	}
	return usual
}

// post is the role of an officer in the file of such a ward.
var post = regexp.MustCompile(`([a-z]+): \[(writer|signer)\]`)

// headed is the head of a unit there.
var headed = regexp.MustCompile(`head: [a-z]+`)

// neighbours are the two wards that become one.
func (c *City) neighbours() []*district {
	i := slices.IndexFunc(c.districts, func(d *district) bool { return d.habit == neighbour })
	return c.districts[i-1 : i+1]
}

// merge makes two offices one overnight.
func (o *office) merge() {
	o.text = merged(o.text)
	o.err = o.reload(o.place.district)
}

// unite makes two wards one overnight, and two offices of each. The new ward has the people
// of both; what is filed from then on is filed there, and what lies in the old ones goes on.
func (o *office) unite() {
	both := o.neighbours()
	name := "phuong-hop-nhat"
	text := strings.Replace(merged(both[0].text), "district: "+both[0].name, "district: "+name+"\ncontinues: ["+both[0].name+", "+both[1].name+"]", 1)
	for _, role := range []string{"writer", "signer"} {
		joined := "" // the people of the neighbour, before the first of the ward
		for _, p := range post.FindAllString(both[1].text, -1) {
			if strings.Contains(p, role) {
				joined += p + ", "
			}
		}
		at := post.FindAllStringIndex(text, -1)
		i := slices.IndexFunc(at, func(at []int) bool { return strings.Contains(text[at[0]:at[1]], role) })
		text = text[:at[i][0]] + joined + text[at[i][0]:]
	}
	ward := &district{city: o.City, name: name, quiet: true, turn: o.now, text: text, file: source.District(name, []byte(text)).File}
	o.districts = append(o.districts, ward)
	o.err = o.reload(ward)
	for _, d := range both {
		if d.ward = ward; o.err == nil {
			o.err = d.learn(o.ctx)
		}
	}
}

// merged is the file of a ward in which the two offices that write letters are one.
func merged(text string) string {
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
func (o *office) vacate() {
	before := o.text
	o.text = strings.NewReplacer("head: an, officers: {an: [signer], binh: [signer]}", "officers: {}", ", head: an}", "}").Replace(o.text)
	o.err = o.reload(o.place.district)
	from, until := o.now, o.now.AddDate(0, 0, 14)
	o.empty("lanh-dao", from, until)
	o.plan(until, func() {
		o.text = strings.NewReplacer("an: [signer]", "lan: [signer]", "binh: [signer]", "minh: [signer]", "head: an", "head: lan").Replace(before)
		o.err = o.reload(o.place.district)
	})
}

// fallIll has one office ill for a week, all of it, and of the other all but its head;
// some have named who stands in for them, who may be ill, too.
func (o *office) fallIll() {
	d, from := o.place.district, o.cal.DateOf(o.now)+1
	for i, who := range []string{"chi", "dung", "en", "hai", "khoi"} {
		l := organisation.Leave{Officer: who, From: from, To: from + 6, Substitute: []string{"", "en", "", "giang", ""}[i]}
		item := fmt.Sprintf("{officer: %s, from: %q, to: %q}", l.Officer, l.From, l.To)
		if l.Substitute != "" {
			item = strings.TrimSuffix(item, "}") + ", substitute: " + l.Substitute + "}"
		}
		d.file.Leave, d.text = append(d.file.Leave, l), listed(d.text, "leave", item)
	}
	o.err = o.reload(o.place.district)
	midnight := o.From.Add(time.Duration(from-o.cal.DateOf(o.From)) * 24 * time.Hour)
	o.empty("van-phong", midnight, midnight.AddDate(0, 0, 7))
}

// empty notes that nobody is in a unit for a time.
func (d *district) empty(unit string, from, to time.Time) {
	if d.gaps == nil {
		d.gaps = map[string][]calendar.Pause{}
	}
	d.gaps[unit] = append(d.gaps[unit], calendar.Pause{From: from, To: to})
}

// deserted reports whether nobody was in a unit at an instant.
func (d *district) deserted(unit string, at time.Time) bool {
	return slices.ContainsFunc(d.gaps[unit], func(p calendar.Pause) bool { return !at.Before(p.From) && !at.After(p.To) })
}

// copyOf is the file of a district of the simulation under a name of its own, for what
// is played there.
func copyOf(world string, n int, habit string) File {
	text, err := World(world)
	if err != nil {
		panic(err) // it is part of the program
	}
	text, name := numbered(text, world, strconv.Itoa(n))
	return File{Name: name + ".yaml", Text: text, Quiet: true, Habit: habit}
}
