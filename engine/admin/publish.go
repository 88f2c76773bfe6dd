package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Publish stores files of procedures and of their children, all or none, and returns their
// versions. Children are looked up among the files, beside them, in the store, and with
// Config.Procedures, in that order. No ward runs a new version before [Client.Adopt].
//
// Faulty files give an ErrInvalid that carries all faults, as a *source.Error. So does a version
// that is in two files, or in the store with another identity (C40), because a procedure must not
// change under its cases. A new wording of the same identity is accepted.
func (c Client) Publish(ctx context.Context, files ...engine.File) (view.Catalogue, error) {
	ctx, q, err := c.begin(ctx, core.Change)
	if err == nil {
		err = q.Check(ctx, engine.OpProcedurePublish, "", "")
	}
	if err != nil {
		return view.Catalogue{}, err
	}
	national := slices.DeleteFunc(slices.Clone(files), func(f engine.File) bool { return q.IsOperator && !f.IsNational })
	published, err := q.Publish(ctx, files, missingStatuses(national)...)
	if err != nil {
		return view.Catalogue{}, err
	}
	doc, err := q.Catalogue(ctx)
	doc.Procedures = slices.DeleteFunc(doc.Procedures, func(v view.CatalogueVersion) bool {
		return !slices.ContainsFunc(published, func(p node.Published) bool { return p.Identity == v.Identity })
	})
	for _, p := range published {
		doc.Warnings = append(doc.Warnings, faultTexts(p.Warnings, q.Lang)...)
	}
	return doc, err
}

// Lint checks the file of a procedure as [Client.Publish] does, but stores nothing. It looks for
// children in the store and with Config.Procedures, not beside the file, and does not ask for
// national statuses. The faults are in the document; the error is a failure of the store, or ErrDenied.
func (c Client) Lint(ctx context.Context, f engine.File) (doc view.Lint, err error) {
	ctx, q, err := c.begin(ctx, core.Present)
	if err == nil {
		err = q.Check(ctx, engine.OpProcedureLint, "", "")
	}
	if err != nil {
		return doc, err
	}
	found, err := q.Node.Machines.Check(ctx, f, q.Config.Procedures)
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	doc.Add(f.Name, found.Machine, found.Definition, found.Warnings)
	return doc, nil
}

// missingStatuses returns a fault (C44) for each file with a state that lacks the status code
// which the national portal shows. That portal is Viet Nam's, so other procedures need none.
func missingStatuses(files []engine.File) source.Faults {
	var codes []i18n.Text
	for c := procedure.NationalStatus(1); !c.Text().IsZero(); c++ {
		codes = append(codes, i18n.Textf("%d %s", "%d %s", c, c.Text()))
	}
	var faults source.Faults
	for _, f := range files {
		d, at, _ := source.Parse(f.Name, f.Text)
		var missing []string
		for _, s := range d.States {
			if s.NationalStatus == 0 {
				missing = append(missing, s.Name)
			}
		}
		if missing == nil || !d.HasVietnamese() {
			continue
		}
		path, names := "states."+missing[0], "«"+strings.Join(missing, "», «")+"»"
		pos := at.At(path)
		faults = append(faults, source.Fault{File: f.Name, Line: pos.Line, Col: pos.Col,
			Fault: procedure.Fault{Code: "C44", Path: path + ".national_status", Args: missing},
			Message: i18n.Textf(
				"trong danh mục chung, mỗi trạng thái phải có mã trạng thái trên Cổng Dịch vụ công quốc gia (national_status); "+
					"còn thiếu ở %s; các mã: %s",
				"every state in the catalogue needs a status code for the national portal (national_status); "+
					"it is missing in %s; the codes are: %s", names, i18n.Join(codes, ", "))})
	}
	return faults
}
