package city

import (
	"fmt"

	"github.com/motcua/motcua/procedures"
)

// commune is a small district of the demos. The communes differ in their size, and in how often a draft has to wait
// for the chair, who signs everything. That gives the overview something to compare.
type commune struct {
	id, title               string
	chair, clerk, registrar string // their names
	// size is the number of its arrivals, as a percentage of Config.Daily.
	size int
	// absence is the percentage of drafts that reach the chair while they are out of the office.
	absence int
}

var communes = []commune{
	{"xa-song-xanh", "Xã Sông Xanh | Song Xanh commune", "Lê Văn Hòa", "Đỗ Thị Nhung", "Vũ Minh Quân", 45, 0},
	{"xa-doi-che", "Xã Đồi Chè | Doi Che commune", "Phạm Đức Thọ", "Ngô Thu Hiền", "Bùi Văn Lực", 40, 75},
	{"xa-ben-do", "Xã Bến Đò | Ben Do commune", "Trần Thị Loan", "Hồ Văn Khải", "Đặng Thu Trà", 35, 15},
	{"xa-dong-lua", "Xã Đồng Lúa | Dong Lua commune", "Hoàng Văn Tín", "Phan Thị Huệ", "Lý Ngọc Diệu", 20, 15},
	{"xa-nui-may", "Xã Núi Mây | Nui May commune", "Nông Văn Páo", "Lò Thị Sen", "Hà Văn Kiên", 4, 15},
}

// communeFile is the district file of a commune. It takes the id, the title and the three names.
const communeFile = `language: 1
district: %s
title: %s
province: tinh-mau
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
units:
  ubnd:
    title: Lãnh đạo xã | Leaders of the commune
    level: commune
    head: chu-tich
    officers: {chu-tich: {name: %s, roles: [signer]}}
  mot-cua:
    title: Bộ phận Một cửa | One-stop desk
    parent: ubnd
    level: commune
    head: tiep-nhan
    officers: {tiep-nhan: {name: %s, roles: [one_stop, clerk]}}
  tu-phap:
    title: Tư pháp - Hộ tịch | Justice and civil status
    parent: ubnd
    level: commune
    head: ho-tich
    officers: {ho-tich: {name: %s, roles: [civil_status]}}
roles:
  administrator: ["thanh-pho:kiem-soat-thu-tuc"]
  auditor: ["thanh-pho:thanh-tra-thanh-pho", "thanh-pho:uy-ban"]
  one_stop: [mot-cua]
  clerk: [mot-cua]
  civil_status: [tu-phap]
  signer: [ubnd]
procedures:
  certified-copy: {}
  civil-status-extract: {}
`

// DemoSize returns the number of districts in a demo that has each sample ward and each small commune once.
func DemoSize() int { return len(procedures.Wards()) + len(communes) }

// DemoDistricts returns n districts for a demo, the city's offices and a provincial land office. It is like
// [SampleDistricts], but takes the small communes before it copies a ward. Their delays have no scenario, so a scored
// city must not include them.
func DemoDistricts(n int) ([]File, error) {
	small := communes[:min(max(n-len(procedures.Wards()), 0), len(communes))]
	files, err := SampleDistricts(n - len(small))
	if err != nil {
		return nil, err
	}

	for _, m := range small {
		text := fmt.Appendf(nil, communeFile, m.id, m.title, m.chair, m.clerk, m.registrar)
		files = append(files, File{Name: m.id + ".yaml", Text: text, Quiet: true, setUp: m.scheduleArrivals})
	}
	return withLandOffice(files), nil
}

// scheduleArrivals schedules the applications that the commune receives on its working days.
func (m commune) scheduleArrivals(d *district) {
	c := d.city
	sites := c.sitesByFrequency(d)

	hundredths := 0 // of an application; a small commune does not get one every day
	for day := range 7 * c.Weeks {
		midnight := Start.AddDate(0, 0, day)
		if d.workingMinutes(midnight, midnight.AddDate(0, 0, 1)) == 0 {
			continue
		}

		for hundredths += c.Daily * m.size; hundredths >= 100; hundredths -= 100 {
			script := routine
			if c.chance(m.absence) {
				script = func(p *process) { p.tryScript(waitForChair) }
			}
			c.scheduleArrival(pick(c, sites), midnight, script)
		}
	}
}

// waitForChair leaves a draft unsigned for one to two working days.
func waitForChair(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && isReview(p.current()) })
	p.mustWait(delay{workingDay, 2 * workingDay})
}
