package httpapi

import (
	"github.com/motcua/motcua/engine"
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

func (c *call) publishProcedure(in *struct {
	RawBody []byte `contentType:"application/yaml"`
}) (doc view.Catalogue, err error) {
	return c.client.Publish(c.ctx(), engine.File{Name: "procedure.yaml", Text: in.RawBody})
}
