//i18n:keep sample

package testcity

import (
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/procedure/source"
)

// Ward is the file of the district "ward", which runs the permit. An heads the desk, Binh works there, and Chi signs.
const Ward = `
language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], binh: [desk]}}
  office: {title: Văn phòng | Office, head: chi, officers: {chi: [boss]}}
roles:
  desk: [desk]
  boss: [office]
  police: ["police:hq"]
procedures:
  permit: {version: 1}
`

// Police is the file of the district "police", where Dung gives the opinions that the ward asks for.
const Police = `
language: 1
district: police
answers: [ward]
calendar: vietnam
units:
  hq: {title: Công an | Police, head: dung, officers: {dung: [expert]}}
roles: {expert: [hq]}
procedures:
  opinion: {version: 1}
`

// StaffedWard is a file of the district "ward" with an officer for each kind of right. An heads the desk and Binh
// works there. Dung heads the office, which is below the desk, and Chi works there. Hoa heads the archive, which holds
// no case. Em is the auditor and Gam the administrator. Huong of the province may audit the ward; Khoa may not.
const StaffedWard = `language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], binh: [desk]}}
  office: {title: Văn phòng | Office, parent: desk, head: dung, officers: {chi: [boss], dung: [boss]}}
  archive: {title: Lưu trữ | Archive, head: hoa, officers: {hoa: [desk]}}
  control: {title: Kiểm soát | Control, officers: {em: [auditor], gam: [administrator]}}
roles:
  desk: [desk]
  boss: [office]
  police: ["police:hq"]
  auditor: ["province:inspectors"]
procedures: {permit: {version: 1}}
`

// Inspectorate is the file of the district "province", which has the auditors Huong and Khoa.
const Inspectorate = `language: 1
district: province
calendar: vietnam
units:
  inspectors: {title: Thanh tra | Inspectors, officers: {huong: [auditor]}}
  treasury: {title: Kho bạc | Treasury, head: khoa, officers: {khoa: [auditor]}}
roles: {}
procedures: {}
`

// OtherWard is the file of the district "other", whose officers have the same ids as those of [StaffedWard].
var OtherWard = strings.NewReplacer(
	"district: ward", "district: other",
	"  auditor: [\"province:inspectors\"]\n", "",
).Replace(StaffedWard)

// WardWithMail is [Ward] with names and addresses, and with Chi's office above the desk.
var WardWithMail = strings.NewReplacer(
	"head: an,", "head: an, parent: office, phone: 0900 000 100, address: 12 phố Chợ,", "calendar:", "title: Phường An Hòa | An Hoa ward\ncalendar:",
	"an: [desk]", "an: {name: Nguyễn An, email: an@ward.example, roles: [desk]}",
	"binh: [desk]", "binh: {name: Lê Bình, email: binh@ward.example, roles: [desk]}",
	"chi: [boss]", "chi: {name: Phạm Chi, email: chi@ward.example, roles: [boss]}",
).Replace(Ward)

// MergedWard is the file of the district "city-ward", which continues [Ward].
var MergedWard = strings.NewReplacer(
	"district: ward", "district: city-ward\ncontinues: ward",
).Replace(Ward)

// PowerCut replaces "units:" in a district file to close the district on Wednesday 4 March 2026.
const PowerCut = `closures:
  - {date: "2026-03-04", title: Mất điện | Power cut}
units:`

// DistrictFile returns the text of a district as a file.
func DistrictFile(text string) source.File {
	return source.File{Name: "district.yaml", Text: []byte(text)}
}

// Load loads the file of any district, which must be accepted.
func (c *City) Load(text string) admin.DistrictEffect {
	c.T.Helper()
	loaded, err := c.TryLoad(text, admin.LoadOptions{})
	Must(c.T, err)
	return loaded
}

// LoadReopening is Load for a file that omits closures in order to reopen their days. Only an export can do that, so it
// gives the file the base of its district's current export.
func (c *City) LoadReopening(text string) admin.DistrictEffect {
	c.T.Helper()
	district := source.District("", []byte(text)).District
	exported, err := admin.For(c.Operator().InDistrict(district)).DistrictFile(c.T.Context())
	Must(c.T, err)
	return c.Load(text + "\nbase: " + exported.Base + "\n")
}

// TryLoad loads the file of any district as the operator, and returns the error of [admin.Client.LoadDistricts].
func (c *City) TryLoad(text string, o admin.LoadOptions) (admin.DistrictEffect, error) {
	loaded, err := admin.For(c.InDistrict("")).LoadDistricts(c.T.Context(), []source.File{DistrictFile(text)}, o)
	if err != nil {
		return admin.DistrictEffect{}, err
	}
	return loaded.Districts[0], nil
}
