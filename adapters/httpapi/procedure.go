package httpapi

import (
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) listProcedures(*struct{}) (view.Catalogue, error) {
	return c.client.Procedures(c.ctx())
}

func (c *call) showProcedure(in *struct {
	Procedure string `path:"procedure" maxLength:"64" doc:"The name of a procedure" example:"certified-copy"`
	Version   int    `query:"version" minimum:"1" doc:"The version; defaults to the latest"`
}) (doc view.Procedure, err error) {
	return c.client.Procedure(c.ctx(), in.Procedure, in.Version)
}

func (c *call) lintProcedure(in *struct {
	RawBody []byte `contentType:"application/yaml"`
}) (doc view.Lint, err error) {
	return c.client.Lint(c.ctx(), engine.File{Name: "procedure.yaml", Text: in.RawBody})
}

func (c *call) lookBack(in *struct {
	District string `query:"district" maxLength:"64" doc:"Only this district; defaults to all whose reports the caller may see"`
	From     string `query:"from" format:"date" doc:"The first day on which a case was opened; by default the period has 90 days" example:"2026-10-01"`
	To       string `query:"to" format:"date" doc:"The last such day; defaults to today" example:"2026-12-31"`
	RawBody  []byte `contentType:"application/yaml"`
}) (doc view.LookBack, err error) {
	var o engine.LookBackOptions
	o.From, _ = calendar.ParseDate(in.From) // the format was checked; none gives 0
	o.To, _ = calendar.ParseDate(in.To)
	return c.client.Within(in.District).LookBack(c.ctx(), engine.File{Name: "procedure.yaml", Text: in.RawBody}, o)
}

func (c *call) publishProcedure(in *struct {
	RawBody []byte `contentType:"application/yaml"`
}) (doc view.Catalogue, err error) {
	return c.client.Publish(c.ctx(), engine.File{Name: "procedure.yaml", Text: in.RawBody})
}
