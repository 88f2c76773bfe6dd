//i18n:keep sample

package testcity

import (
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
)

// Ward is the configuration file of the test district "ward", which runs the procedure "permit". Its officers are named
// An (head of the desk), Binh (who works at the desk) and Chi (who signs the permits).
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

// Police is the configuration file of the test district "police". Its officer Dung gives the opinions that the district
// "ward" asks for.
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

// StaffedWard is an alternative configuration file for the test district "ward", with an officer for each kind of
// permission:
//
//   - An heads the desk, and Binh works there.
//   - Dung heads the unit "office", which is below the desk, and Chi works there.
//   - Hoa heads the archive, which is never assigned a case.
//   - Em is the auditor, and Gam is the administrator.
//   - Huong of the [Inspectorate] may audit the ward, but Khoa of the same district may not.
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

// Inspectorate is the configuration file of the test district "province", which has the auditors Huong and Khoa. Only
// Huong's unit may audit [StaffedWard].
const Inspectorate = `language: 1
district: province
calendar: vietnam
units:
  inspectors: {title: Thanh tra | Inspectors, officers: {huong: [auditor]}}
  treasury: {title: Kho bạc | Treasury, head: khoa, officers: {khoa: [auditor]}}
roles: {}
procedures: {}
`

// OtherWard is the configuration file of the test district "other". Its officers have the same IDs as those of
// [StaffedWard], but are different people.
var OtherWard = strings.NewReplacer(
	"district: ward", "district: other",
	"  auditor: [\"province:inspectors\"]\n", "",
).Replace(StaffedWard)

// WardWithMail is a variant of the test district [Ward] for tests of notifications. The officers have names and email
// addresses. The front desk has contact details, and is subordinate to the unit "office".
var WardWithMail = strings.NewReplacer(
	"head: an,", "head: an, parent: office, phone: 0900 000 100, address: 12 phố Chợ,", "calendar:", "title: Phường An Hòa | An Hoa ward\ncalendar:",
	"an: [desk]", "an: {name: Nguyễn An, email: an@ward.example, roles: [desk]}",
	"binh: [desk]", "binh: {name: Lê Bình, email: binh@ward.example, roles: [desk]}",
	"chi: [boss]", "chi: {name: Phạm Chi, email: chi@ward.example, roles: [boss]}",
).Replace(Ward)

// MergedWard is the configuration file of the test district "city-ward". Loading it merges the district [Ward] into
// "city-ward".
var MergedWard = strings.NewReplacer(
	"district: ward", "district: city-ward\ncontinues: ward",
).Replace(Ward)

// PowerCut is a fragment of a district's configuration file that closes the offices on Wednesday 4 March 2026. To use
// it, replace "units:" in the file with PowerCut.
const PowerCut = `closures:
  - {date: "2026-03-04", title: Mất điện | Power cut}
units:`

// DistrictFile wraps the YAML text of a district's configuration in a file named "district.yaml".
func DistrictFile(text string) source.File {
	return source.File{Name: "district.yaml", Text: []byte(text)}
}

// Load creates or updates a district from the YAML text of its configuration. It fails the test if the configuration is
// rejected.
func (c *City) Load(text string) admin.DistrictEffect {
	c.T.Helper()
	loaded, err := c.TryLoad(text, admin.LoadOptions{})
	Must(c.T, err)
	return loaded
}

// LoadReopening loads a district file like [City.Load], but lets the file cancel a closure by omitting it. The engine
// allows that only in a file that was exported from the current configuration, which it recognises by a "base:" line.
// LoadReopening therefore copies that line from a fresh export.
func (c *City) LoadReopening(text string) admin.DistrictEffect {
	c.T.Helper()
	district := source.District("", []byte(text)).District
	exported, err := admin.For(c.Operator().InDistrict(district)).DistrictFile(c.T.Context())
	Must(c.T, err)
	return c.Load(text + "\nbase: " + exported.Base + "\n")
}

// TryLoad creates or updates a district from the YAML text of its configuration, as the operator. Unlike [City.Load],
// it returns any error instead of failing the test.
func (c *City) TryLoad(text string, o admin.LoadOptions) (admin.DistrictEffect, error) {
	loaded, err := admin.For(c.InDistrict("")).LoadDistricts(c.T.Context(), []source.File{DistrictFile(text)}, o)
	if err != nil {
		return admin.DistrictEffect{}, err
	}
	return loaded.Districts[0], nil
}
