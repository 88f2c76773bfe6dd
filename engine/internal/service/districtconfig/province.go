package districtconfig

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/input"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// DistrictDiagnostics validates the districts named in a command's input fields. own is the ID of the case's own
// district. The result has an error message for each invalid field, by field name. These fields are checked separately
// from the rest of the input, because the check reads other districts.
//
// A field may name any district of the case's province, or hold the word "other" for an office elsewhere. A field that
// chooses which district to consult may not name the case's own district. Districts that have been merged count as one
// district.
func (svc *Service) DistrictDiagnostics(
	ctx context.Context, own string, machine *procedure.Machine, values input.Input,
) (map[string]i18n.Text, error) {
	diags := map[string]i18n.Text{}
	for _, field := range procedure.WithColumns(machine.Fields) {
		if field.Type != procedure.District {
			continue
		}
		for _, text := range slices.Compact(slices.Sorted(slices.Values(values.TextsOf(machine, field.Name)))) {
			value := strings.TrimSpace(text)
			if value == procedure.OtherDistrict { // an office outside the province's districts
				continue
			}

			relation, err := svc.relationOf(ctx, own, value)
			if err != nil {
				return nil, err
			}

			switch key := DiagnosticKey(field.Name, text); {
			// An unknown district gets the same message, so that the message reveals nothing about other provinces.
			case relation == unrelated:
				diags[key] = i18n.T("choose a district of this province, or “other”")
			case relation == sameLineage && choosesWhomToAsk(machine, field.Name):
				diags[key] = i18n.T("an office cannot ask itself; choose another district of this province, or “other”")
			}
		}
	}
	return diags, nil
}

// DiagnosticKey returns the key under which [Service.DistrictDiagnostics] reports text as the value of the named field or
// cell. A cell is identified by its column and text, because a new item has no number yet.
func DiagnosticKey(field, text string) string {
	if !procedure.IsCell(field) {
		return field
	}
	return procedure.ColumnOf(field) + "=" + text
}

// choosesWhomToAsk reports whether an officer uses the named field of a procedure to choose which other district to ask
// for an opinion. Such a field must not name the case's own district.
//
// A field that is entered when the case is opened does not count. It states a fact, such as where a plot of land lies,
// and so may name the case's own district.
func choosesWhomToAsk(m *procedure.Machine, field string) bool {
	if procedure.HasNeed(m.Open.Needs, procedure.FieldOf(field)) {
		return false
	}

	isAsked := func(child procedure.Child) bool { return child.IsOpinion() && child.IsAtField && child.At == field }
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool { return slices.ContainsFunc(s.Opens, isAsked) })
}

// relation says how two districts are related.
type relation uint8

const (
	unrelated relation = iota // the other district is unknown, or shares no province
	sameProvince
	sameLineage
)

// relationOf returns how two districts are related:
//
//   - sameLineage if they are the same district or have been merged;
//   - otherwise sameProvince if they are in the same province;
//   - otherwise unrelated.
//
// An unknown second district counts as unrelated, but an unknown first district is an error.
func (svc *Service) relationOf(ctx context.Context, own, other string) (relation, error) {
	ownLineage, ownOrg, err := svc.LineageOf(ctx, own)
	if err != nil {
		return unrelated, err
	}

	lineage, org, err := svc.LineageOf(ctx, other)
	if errors.Is(err, errs.ErrNotFound) {
		return unrelated, nil
	}
	if err != nil {
		return unrelated, err
	}

	switch {
	case lineage == ownLineage:
		return sameLineage, nil
	case org.Province() != "" && org.Province() == ownOrg.Province():
		return sameProvince, nil
	}
	return unrelated, nil
}

// AddDistrictChoices fills in the choices for every form field that asks for a district. It takes a case's district and
// the actions available on the case, and modifies the actions' forms in place.
//
// The choices are the districts of the same province, followed by "Somewhere else". An office cannot ask itself for an
// opinion, so a field for that purpose omits the case's own district.
func (svc *Service) AddDistrictChoices(
	ctx context.Context, own string, machine *procedure.Machine, lang i18n.Lang, options []view.Option,
) error {
	fields := map[*view.FormField]string{} // with the names by which the procedure's rules know them
	for _, option := range options {
		for i := range option.Form {
			field := &option.Form[i]
			if field.ValueType == procedure.District {
				fields[field] = field.Name
			}
			for j, column := range field.Columns {
				if column.ValueType == procedure.District {
					fields[&field.Columns[j]] = procedure.Cell{List: field.Name, Column: column.Name}.String()
				}
			}
		}
	}
	if len(fields) == 0 { // most forms have no such field, so avoid reading the districts
		return nil
	}

	lineage, _, err := svc.LineageOf(ctx, own)
	if err != nil {
		return err
	}
	choices, err := svc.districtChoices(ctx, own, lang, nil)
	if err != nil {
		return err
	}
	choices = append(choices, view.Choice{Value: procedure.OtherDistrict, Title: i18n.T("Somewhere else").In(lang)})

	isOwn := func(choice view.Choice) bool { return choice.Value == lineage }
	for field, name := range fields {
		field.Choices = choices
		if choosesWhomToAsk(machine, name) {
			field.Choices = slices.DeleteFunc(slices.Clone(choices), isOwn)
		}
	}
	return nil
}

// districtChoices returns the districts that a form can offer, sorted by title. The candidates are the given district
// (or its successor after a merger) and the other districts of its province.
//
// A candidate is omitted if it is unreachable, or if transferred is not nil and the candidate may not receive that
// case. Districts that only oversee other districts are omitted too, because they handle no cases.
func (svc *Service) districtChoices(
	ctx context.Context, own string, lang i18n.Lang, transferred *casefile.Case,
) ([]view.Choice, error) {
	lineage, org, err := svc.LineageOf(ctx, own)
	if err != nil {
		return nil, err
	}
	if transferred != nil && org.Province() == "" { // a transfer stays within a province
		return nil, nil
	}

	// Most changes, such as a new version of a procedure, do not affect the choices. A query about the past would
	// otherwise replay the log of every district that has changed since.
	all, err := svc.reachableMetadata(ctx, func(today *configlog.Metadata) time.Time {
		if transferred == nil {
			return today.OfferedSince("")
		}
		return today.OfferedSince(transferred.Procedure)
	})
	if err != nil {
		return nil, err
	}

	var choices []view.Choice
	for _, other := range all {
		// Two districts without a province are not in the same province. Such a district can still choose itself.
		isOfProvince := other.Province != "" && other.Province == org.Province()
		isSuitable := !other.OnlyOversees && (transferred == nil || mayReceive(other, transferred))
		if (other.District == lineage || isOfProvince) && isSuitable {
			title := cmp.Or(other.Title.In(lang), other.District)
			choices = append(choices, view.Choice{Value: other.District, Title: title})
		}
	}

	alphabet.Sort(lang, choices, func(c view.Choice) string { return c.Title })
	return choices, nil
}

// TransferObstacle checks whether a case can be transferred to the given district. The destination must be another
// district of the same province that runs the case's procedure. The result is a message for the user if the transfer is
// not possible, and the zero Text if it is.
func (svc *Service) TransferObstacle(ctx context.Context, file *casefile.Case, to string) (i18n.Text, error) {
	diag := i18n.T("choose another district of this province that runs this procedure")
	relation, err := svc.relationOf(ctx, file.District, to)
	if err != nil {
		return diag, err
	}
	if relation == unrelated {
		return diag, nil
	}

	state, err := svc.ConfigLog(ctx, to)
	if err != nil {
		return diag, err
	}
	if !mayReceive(state.Metadata(), file) {
		return diag, nil
	}
	return i18n.Text{}, nil
}

// AddTransferChoices fills in the list of destination districts in the form for transferring a case. options lists the
// actions available on the case. If a transfer is among them, its form is modified in place.
func (svc *Service) AddTransferChoices(
	ctx context.Context, file *casefile.Case, lang i18n.Lang, options []view.Option,
) error {
	i := slices.IndexFunc(options, func(o view.Option) bool { return o.Builtin && o.Event == journal.EventTransfer })
	if i < 0 {
		return nil
	}
	field := options[i].Form.Field(journal.DistrictName)
	if field == nil {
		return nil
	}

	choices, err := svc.districtChoices(ctx, file.District, lang, file)
	field.Choices = choices
	return err
}

// mayReceive reports whether a case may be transferred to the given district. That district must run the case's
// procedure. It must not be the case's own district, and must not have been merged away or relocated to another
// database. The caller checks that both districts are in the same province.
func mayReceive(other *configlog.Metadata, file *casefile.Case) bool {
	isOwn := other.District == file.District || slices.Contains(other.Continues, file.District)
	isClosed := other.HasLeft || other.ContinuedBy != ""
	return !isOwn && !isClosed && other.Run(file.Procedure).Version != 0
}
