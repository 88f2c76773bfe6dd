package main

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/procedures"
)

// exampleProvince holds the files that `motcua district load --help` shows. A comment names each file. The lines
// are not indented, so that they can be copied into the files as they are.
//
//i18n:keep sample
const exampleProvince = `# tinh.yaml
language: 1
district: tinh
title: Tỉnh Mẫu
province: tinh
calendar: vietnam
units: {vp: {title: Văn phòng, level: province, officers: {lan: [administrator, auditor]}}}
roles: {administrator: vp, auditor: vp}
wards:
  units: {ubnd: {title: Ủy ban}, mot-cua: {title: Một cửa, parent: ubnd}}
  roles: {signer: ubnd, one_stop: mot-cua, clerk: mot-cua}
  procedures: {certified-copy: {}}

# an-hoa.yaml
language: 1
district: an-hoa
title: Xã An Hòa
province: tinh
units:
  ubnd: {head: anh, officers: {anh: [signer]}}
  mot-cua: {head: diep, officers: {diep: [one_stop, clerk]}}

# binh-an.yaml
language: 1
district: binh-an
title: Xã Bình An
province: tinh
units:
  ubnd: {head: son, officers: {son: [signer]}}
  mot-cua: {head: nga, officers: {nga: [one_stop, clerk]}}`

// exampleHolidays holds the lines that add a year's holidays to a district file.
//
//i18n:keep sample
const exampleHolidays = `# tinh.yaml
announced: [2028]
closures:
- {date: "2028-01-01", to: "2028-01-03", title: Tết Dương lịch}
- {date: "2028-01-24", to: "2028-01-28", title: Tết Nguyên đán}
- {date: "2028-04-03", to: "2028-04-04", title: Giỗ Tổ Hùng Vương}
- {date: "2028-04-30", to: "2028-05-02", title: 30/4 và 1/5}
- {date: "2028-09-01", to: "2028-09-04", title: Quốc khánh}
- {date: "2028-11-24", title: Ngày Văn hóa}
worked:
- {date: "2028-04-08", for: "2028-04-03", title: Làm bù}`

// districtLoadHelp describes `motcua district load`, with enough detail to set up a province without a guide.
func districtLoadHelp(app *app) string {
	intro := app.Tr("Create or change districts. A province's file lists under “wards” the units, roles and procedures\n" +
		"that all its wards share, and each ward's file adds the staff. To set up a province with two wards,\n" +
		"save these three files in a folder, and load the folder:")
	changes := app.Tr("To change a district, export its file with motcua district export DISTRICT, edit it, and load it again.\n" +
		"To merge wards, load the file of the ward that takes over, with a line such as\n" +
		"“continues: [an-hoa, binh-an]”. To add a year's holidays, see motcua catalogue adopt --help.")

	var lines []string
	for names := range slices.Chunk(procedures.Names(), 4) {
		lines = append(lines, strings.Join(names, ", "))
	}
	builtIn := app.Tr("Built-in procedures:") + "\n" + strings.Join(lines, ",\n") + "."
	return strings.Join([]string{intro, exampleProvince, builtIn, changes}, "\n\n")
}

// holidaysHelp says how to add a year's holidays. Users try to do that by adopting a calendar.
func holidaysHelp(app *app) string {
	return app.Tr("A calendar replaces the holidays of all years, so do not adopt one to add a single year. Instead, run\n"+
		"motcua district export PROVINCE, add lines like these to the file, and load it with\n"+
		"motcua district load FILE. List all the year's days off, because they replace the estimated ones.") +
		"\n\n" + exampleHolidays
}
