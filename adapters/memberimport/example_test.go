package memberimport_test

import (
	"context"
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/memberimport"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

// This example creates a ward from two sheets, one of districts and one of staff. The ward gets the standard units of
// its province.
func ExampleLoader_Load() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{}), Calendars: procedures.Calendar, Language: "vi",
	})
	if err != nil {
		log.Fatal(err)
	}

	province := source.File{Name: "tinh.yaml", Text: []byte(`language: 1
district: tinh
province: tinh
calendar: weekdays
units: {vp: {title: Văn phòng, level: province, officers: {lan: administrator}}}
roles: {administrator: vp}
wards:
  units: {ubnd: {title: Ủy ban, level: commune}}
  roles: {signer: ubnd}
`)}
	files := []source.File{province}
	if _, err := admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{}); err != nil {
		log.Fatal(err)
	}

	districts := source.File{Name: "districts.csv", Text: []byte("Mã cơ quan,Tên cơ quan\n00004,Xã Tân An\n")}
	staff := source.File{Name: "staff.csv", Text: []byte(`Mã cơ quan,Tài khoản,Họ và tên,Đơn vị,Vai trò
00004,yen,Lê Yến,Ủy ban,signer administrator
`)}
	loader := memberimport.Loader{Engine: eng, Client: eng.Operator()}
	effect, _, err := loader.Load(ctx, districts, staff)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(len(effect.Districts), "district is new:", effect.Districts[0].IsNew)
	// Output: 1 district is new: true
}
