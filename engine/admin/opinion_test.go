package admin_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/procedures"
)

// permitWithOpinions asks the police, whose silence agrees, and the roads office, which must answer.
var permitWithOpinions = strings.NewReplacer(
	"police: Công an | Police}", "police: Công an | Police, roads: Giao thông | Roads}",
	"opinion: {procedure: opinion, at: police, with: {question: form, about: name}}",
	"police: {at: police, within: 2 working days, silence: agrees, with: {question: form, about: name}}\n      roads: {at: roads, within: 1 working day}",
).Replace(ProcedureTexts["permit"])

// wardWithOpinions binds the role roads for the permit only, and says nothing of the derived procedures.
var wardWithOpinions = strings.NewReplacer(
	"roles:\n", `  station: {title: Công an phường | Police station, head: dung, officers: {dung: [police]}}
  streets: {title: Tổ giao thông | Streets, head: em, officers: {em: [roads]}}
roles:
`,
	`["police:hq"]`, "[station]",
	"{version: 1}", "{version: 1, roles: {roads: [streets]}}",
).Replace(Ward)

func cityWithOpinions(t *testing.T, permit string) *City {
	c := OpenCity(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	loadWithPermit(c, wardWithOpinions, permit)
	return c
}

func loadWithPermit(c *City, district, permit string) {
	c.T.Helper()
	file := DistrictFile(district)
	file.Beside = func(name string) ([]byte, error) {
		if name == "permit" {
			return []byte(permit), nil
		}
		return nil, nil
	}
	Must(c.T, ErrOf(admin.For(c.Within("")).LoadDistrict(c.T.Context(), file, admin.LoadOptions{})))
}

// askOpinions lets An ask for both opinions at 10:00 on Monday, and returns the ids of the two requests.
func askOpinions(c *City, parent string) (police, roads string) {
	c.T.Helper()
	c.MustDo(parent, "consult", "an", Monday.Add(time.Hour))
	Must(c.T, c.RunOnce(c.T.Context()))
	children := c.Row("ward", parent).Children
	return children[0].ID, children[1].ID
}

func TestAnOpinionNeedsNoProcedureOfItsOwn(t *testing.T) {
	c := cityWithOpinions(t, permitWithOpinions)
	parent := c.Open("").Case
	next := strings.NewReplacer("version: 1", "version: 2", "roads, within: 1 working day", "roads, within: 9 working days")
	loadWithPermit(c, next.Replace(wardWithOpinions), next.Replace(permitWithOpinions))
	police, roads := askOpinions(c, parent)

	c = AnotherNode(t, c.Store, nil) // it has compiled nothing yet
	if v := c.Row("ward", roads); v.Procedure != "permit--roads" || v.Version != 1 || v.Holder.Unit != "streets" {
		t.Errorf("the request is under %s version %d at %q", v.Procedure, v.Version, v.Holder.Unit)
	}
	if got := c.CaseOf("ward", police).Values["about"]; got != "Trần Thị B" {
		t.Errorf("the police are asked about %q", got)
	}
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 3))) // both limits have passed by Thursday
	if a, b, p := c.Row("ward", police), c.Row("ward", roads), c.Row("ward", parent); a.State != "silent" || b.State != "asked" || p.State != "ask" {
		t.Errorf("police %s, roads %s, permit %s", a.State, b.State, p.State)
	}
	if _, err := c.Do(t.Context(), roads, engine.Command{Event: "object", Actor: "em"}); RefusalCode(err) == "" {
		t.Errorf("an objection without a reason: %v", err)
	}
	c.MustDo(roads, "agree", "em", time.Time{})
	c.MustDo(parent, "sign", "chi", Monday.AddDate(0, 0, 4))
	c.CheckAudit()
	if got := c.MustBackUp(backup.Options{}).CaseOf("ward", roads).Procedure; got != "permit--roads" {
		t.Errorf("in a backup: %s", got)
	}
}
