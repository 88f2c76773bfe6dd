package httpapi

import (
	"errors"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) listProcedures(*struct{}) (view.Catalogue, error) {
	return c.client.Procedures(c.ctx())
}

func (c *call) showProcedure(
	in *struct {
		Procedure string `path:"procedure" maxLength:"64" doc:"The name of a procedure" example:"certified-copy"`
		Version   int    `query:"version" minimum:"1" doc:"The version; defaults to the latest"`
	},
) (doc view.Procedure, err error) {
	return c.client.Procedure(c.ctx(), in.Procedure, in.Version)
}

func (c *call) lintProcedure(
	in *struct {
		RawBody []byte `contentType:"application/yaml"`
	},
) (doc admin.Lint, err error) {
	return admin.For(c.client).Lint(c.ctx(), source.File{Name: "procedure.yaml", Text: in.RawBody})
}

func (c *call) publishProcedure(
	in *struct {
		RawBody []byte `contentType:"application/yaml"`
	},
) (doc view.Catalogue, err error) {
	return admin.For(c.client).Publish(c.ctx(), source.File{Name: "procedure.yaml", Text: in.RawBody})
}

func (c *call) adopt(
	in *struct {
		Body struct {
			Procedure string   `json:"procedure,omitempty" maxLength:"64" doc:"The name of a published procedure" example:"extract"`
			Version   int      `json:"version,omitempty" minimum:"1" doc:"The procedure's version; defaults to the latest, but is required when withdrawing" example:"1"`
			Decision  string   `json:"decision,omitempty" maxLength:"200" doc:"In place of a procedure: the number of a decision, for all versions that name it"`
			Calendar  string   `json:"calendar,omitempty" maxLength:"262144" doc:"In place of a procedure: the text of a calendar file"`
			Districts []string `json:"districts,omitempty" maxItems:"10000" doc:"The ids of the districts, for example to try a version in a few wards first; defaults to all wards of each standard that the caller administers"`
			On        string   `json:"on,omitempty" maxLength:"10" doc:"The date from which it is in force; defaults to the date in the procedure, or now" example:"2027-01-01"`
			Variant   bool     `json:"variant,omitempty" doc:"Allow the procedure even if another has the same national code and level"`
			Withdraw  bool     `json:"withdraw,omitempty" doc:"Withdraw the version, decision or calendar; new cases get the highest version that remains"`
			Repeal    bool     `json:"repeal,omitempty" doc:"End every version of the procedure, or of the decision's procedures, because they have been abolished"`
			DryRun    bool     `json:"dry_run,omitempty" doc:"Only check. Unbound roles and other obstacles are then listed in the response instead of causing an error"`
		}
	},
) (doc admin.Effect, err error) {
	body := &in.Body
	switch {
	case body.Repeal && (body.Withdraw || body.Version != 0 || body.Calendar != ""):
		return admin.Effect{}, c.invalid("body.repeal", "a repeal ends every version of a procedure; to withdraw one version or a calendar, send only withdraw")
	case body.Withdraw && body.Procedure != "" && body.Version == 0: // Adopt would repeal the procedure
		return admin.Effect{}, c.invalid("body.version", "name the version to withdraw; to end every version of the procedure, send repeal instead of withdraw")
	}

	adoption := admin.Adoption{
		Procedure: body.Procedure,
		Version:   body.Version,
		Decision:  body.Decision,
		Districts: body.Districts,
		IsVariant: body.Variant,
		Withdraw:  body.Withdraw,
		Repeal:    body.Repeal,
		DryRun:    body.DryRun,
	}
	if body.On != "" {
		date, ok := calendar.ParseDate(body.On)
		if !ok {
			return admin.Effect{}, c.invalid("body.on", "write the date like 2027-01-01")
		}
		adoption.On = date
	}

	if body.Calendar != "" {
		// Adopt also checks the permission, but check it first so that an unauthorised caller cannot make the server
		// parse a file.
		if err := c.client.Can(c.ctx(), auth.OpProcedureAdopt, ""); err != nil {
			return admin.Effect{}, err
		}
		adoption.Calendar, err = source.Calendar("calendar.yaml", []byte(body.Calendar))
		if err != nil {
			return admin.Effect{}, err
		}
	}

	// InDistrict("") widens the scope to all districts. Otherwise a request that lists no districts would apply only to
	// the caller's district.
	//
	// If the adoption is refused, Adopt returns the obstacles together with ErrInvalid, and a dry run responds with
	// those obstacles. An ErrInvalid with an empty effect means that the request itself is invalid, for example because
	// no district uses the procedure.
	doc, err = admin.For(c.client.InDistrict("")).Adopt(c.ctx(), adoption)
	isRefused := errors.Is(err, errs.ErrInvalid) && len(doc.Districts)+len(doc.Problems)+len(doc.Unbound) > 0
	if adoption.DryRun && isRefused {
		return doc, nil
	}
	if err != nil {
		return admin.Effect{}, err
	}
	return doc, nil
}
