package upgrade

import (
	"errors"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
)

const titleSearch = `language: 1
procedure: title-search
version: 1
title: Tra cứu | Title search
legal: {basis: [Quy chế]}
roles: {one_stop: Một cửa | One-stop desk}
open: {title: Nộp | File, by: one_stop, to: search}
states:
  search:
    owner: one_stop
    duty: Tra cứu | Search the registry
    task: registry
    attempts: 2
    within: 2 days
    transitions:
      found: {title: Có | Found, by: program, to: done}
      failed: {title: Lỗi | No answer, after: failure, to: by_hand}
      take_over: {title: Tự làm | Take over, to: by_hand}
  by_hand: {owner: one_stop, duty: Tự tra cứu | Search by hand, within: 2 days, transitions: {searched: {title: Xong | Done, to: done}}}
  done: {title: Xong | Done, outcome: done}
`

// leaseTasks leaves one case whose task has given up, and one whose second attempt a worker has leased.
func (g generator) leaseTasks() {
	get(admin.For(g.eng.Operator()).Publish(g.ctx, source.File{Name: "title-search.yaml", Text: []byte(titleSearch)}))
	yen := admin.For(g.as("yen"))
	text := replace(get(yen.DistrictFile(g.ctx)).File, "\nprocedures:\n", "\nprocedures:\n  title-search: {version: 1}\n")
	get(yen.LoadDistricts(g.ctx, []source.File{{Name: "ward.yaml", Text: []byte(text)}}, admin.LoadOptions{}))
	g.wait(time.Minute)

	worker := g.eng.Operator().InDistrict("ward")
	fail := func() {
		lease := get(worker.LeaseTasks(g.ctx, "registry", 1, time.Hour)).Leases[0]
		get(worker.FailTask(g.ctx, "registry", lease.ID, errors.New("the registry answered 500")))
		g.wait(time.Minute)
	}

	g.openCase("task-failed", "an", engine.Opening{Procedure: "title-search"}, nil)
	fail()
	fail()

	g.openCase("task-leased", "an", engine.Opening{Procedure: "title-search"}, nil)
	fail()
	g.want.Lease = get(worker.LeaseTasks(g.ctx, "registry", 1, 24*time.Hour)).Leases[0].ID
}
