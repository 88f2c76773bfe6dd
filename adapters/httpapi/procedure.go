package httpapi

import (
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) listProcedures(*struct{}) (view.Catalogue, error) {
	all, err := c.Catalogue(c.ctx())
	return view.NewCatalogue(all, c.lang), err
}

func (c *call) showProcedure(in *struct {
	Procedure string `path:"procedure" maxLength:"64" doc:"The name of a procedure" example:"certified-copy"`
	Version   int    `query:"version" minimum:"1" doc:"The version; defaults to the latest"`
}) (doc view.Procedure, err error) {
	m, d, err := c.Procedure(c.ctx(), in.Procedure, in.Version)
	if err != nil {
		return doc, err
	}
	return view.NewProcedure(m, d), nil
}

func (c *call) lintProcedure(in *struct {
	RawBody []byte `contentType:"application/yaml"`
}) (doc view.Lint, err error) {
	f := engine.File{Name: "procedure.yaml", Text: in.RawBody}
	m, d, faults, err := c.Lint(c.ctx(), f)
	if err == nil {
		doc.Add(f.Name, m, d, faults)
	}
	return doc, err
}

func (c *call) publishProcedure(in *struct {
	RawBody []byte `contentType:"application/yaml"`
}) (doc view.Catalogue, err error) {
	if err := c.authorise("", ""); err != nil {
		return doc, err
	}
	published, err := c.PublishCatalogue(c.ctx(), engine.File{Name: "procedure.yaml", Text: in.RawBody})
	if err != nil {
		return doc, err
	}
	return view.ShowPublished(c.ctx(), c.Engine, c.lang, published)
}
