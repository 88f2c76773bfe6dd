package city

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/organisation"
)

// listedProcedures are the procedures that the wards of a live city process in an official system. unit is a word in
// the title of the unit that examines them, and days is their time limit in working days.
var listedProcedures = []struct {
	field, title, unit string
	days               int
}{
	{"Bảo trợ xã hội", "Hưởng trợ cấp hưu trí xã hội", "Xã hội", 7},
	{"Bảo trợ xã hội", "Xác định mức độ khuyết tật", "Xã hội", 10},
	{"Giáo dục", "Chuyển trường đối với học sinh trung học cơ sở", "Xã hội", 3},
	{"Đất đai", "Đính chính giấy chứng nhận đã cấp", "Kinh tế", 8},
	{"Môi trường", "Đăng ký môi trường", "Kinh tế", 4},
}

// firstListed is where the daily numbers of the official system begin. People shorten numbers, so these differ from
// the ward's own.
const firstListed = 500

// officialSystem has the dossiers that one ward processes elsewhere. motcua sees only its daily lists.
type officialSystem struct {
	*district
	prefix   string // of its codes
	dossiers []listedCase
}

// listedCase is a dossier, with the days on which it goes to be signed and ends.
type listedCase struct {
	externallist.Case
	signing, end calendar.Date
	// It waits for documents on the day of asking, if that is not 0.
	asking calendar.Date
}

// scheduleLists has the official system of each ward export a list every working morning.
func (c *City) scheduleLists() {
	for i, d := range c.districts {
		if d.quiet {
			continue
		}
		c.rng = newRand(c.Seed, uint64(len(c.districts)+i+1)) // a stream of its own, so that the lists change no case
		s := &officialSystem{district: d, prefix: fmt.Sprintf("H99.20.%02d", i+1)}
		for day := range 7 * c.Weeks {
			c.schedule(Start.AddDate(0, 0, day).Add(8*time.Hour), s.export)
		}
	}
}

// export loads this morning's list, which has the open dossiers and those that ended since the last list. Then it
// receives today's dossiers.
func (s *officialSystem) export() {
	c := s.city
	today := s.cal.DateOf(c.now)
	if len(s.cal.Hours(today)) == 0 {
		return
	}

	list := s.listOf(today)
	s.dossiers = slices.DeleteFunc(s.dossiers, func(d listedCase) bool { return d.end < today })
	if len(list.Cases) > 0 {
		c.err = s.load(list)
	}

	for n := range c.between(3, 6) {
		s.receive(today, n+1)
	}
}

// listOf returns the dossiers as they stand on the morning of a day.
func (s *officialSystem) listOf(today calendar.Date) externallist.List {
	list := externallist.List{Day: today, File: "danh-sach-ho-so-" + today.String() + ".xlsx"}
	for _, d := range s.dossiers {
		switch {
		case d.end < today:
			d.Status = "Đã xử lý xong"
			d.Ended = externallist.Moment{Date: d.end, Clock: 15 * 60}
		case d.signing < today:
			d.Status = "Đang trình ký"
			d.Unit, d.Officer = s.holder("Lãnh đạo", int(d.signing))
		case d.asking == today:
			d.Status = "Yêu cầu bổ sung"
		}
		d.Condition = externallist.ConditionOf(d.Status, d.Ended)
		list.Cases = append(list.Cases, d.Case)
	}
	return list
}

// load brings the engine's clock up to now, and loads a list.
func (s *officialSystem) load(list externallist.List) error {
	if err := s.city.sweep(); err != nil {
		return err
	}
	_, err := external.For(s.client).Load(s.city.ctx, "iGate", []externallist.List{list})
	return err
}

// receive adds the nth dossier of a day. About one in six will be late.
func (s *officialSystem) receive(today calendar.Date, n int) {
	c := s.city
	kind := pick(c, listedProcedures)
	takes := c.between(2, kind.days)
	if c.chance(16) {
		takes = kind.days + c.between(1, 4)
	}

	dossier := listedCase{
		signing: s.addWorkingDays(today, takes-1),
		end:     s.addWorkingDays(today, takes),
		Case: externallist.Case{
			Code:      fmt.Sprintf("%s-%s-%04d", s.prefix, s.cal.Local(c.now).Format("060102"), firstListed+n),
			Procedure: kind.title,
			Field:     kind.field,
			Applicant: c.randomName(""),
			Status:    "Đang xử lý",
			Received:  externallist.Moment{Date: today, Clock: c.between(8*60, 11*60)},
			Due:       externallist.Moment{Date: s.addWorkingDays(today, kind.days), Clock: 17 * 60},
		},
	}
	dossier.Unit, dossier.Officer = s.holder(kind.unit, n)
	// Some dossiers wait for documents for a day, so that the lists show that status too.
	if c.chance(20) {
		dossier.asking = s.addWorkingDays(today, 2)
	}
	s.dossiers = append(s.dossiers, dossier)
}

// holder returns the title of a unit that has a word in it, and the name of its nth officer, as a list writes them.
func (s *officialSystem) holder(word string, n int) (unit, officer string) {
	i := slices.IndexFunc(s.units, func(u organisation.Unit) bool {
		return len(u.Officers) > 0 && strings.Contains(u.Title.VI, word)
	})
	if i < 0 {
		return "", ""
	}

	officers := s.units[i].Officers
	id := officers[n%len(officers)].ID
	return s.units[i].Title.VI, s.people[id].Name
}
